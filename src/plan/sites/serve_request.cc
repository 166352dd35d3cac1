#include "plan/sites/serve_request.h"

#include <utility>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "plan/sites/site_plan.h"
#include "service/application/option_values.h"
#include "text/canonical.h"

namespace scrimp::plan {
namespace {

using service::Protocol;

tl::unexpected<Error> contradiction(std::string_view flag, const std::string& typed) {
    return fail(fmt::format("--{} contradicts {}. Remove one of them", flag, typed));
}

Result<void> settle_port(ServeRequest& request) {
    const service::Site& site = request.site;
    const auto flag =
        canonical::port(value_of(request.options, file_key::listen_port)).and_then(read_port);
    if (flag && site.port && *flag != site.port)
        return contradiction(file_key::listen_port, site.text());
    request.listen_port = flag.value_or(site.listen_port().value_or(service::standard_https_port));
    const auto plain = canonical::flag(value_of(request.options, service::option_key::plain_http))
                           .value_or(Json());
    if ((plain == true && site.scheme == service::Scheme::Https) ||
        (plain == false && site.scheme == service::Scheme::Http &&
         request.listen_port != service::standard_http_port))
        return contradiction(plain == true ? "plain-http" : "no-plain-http", site.text());
    const auto tls = canonical::flag(value_of(request.options, service::option_key::tls));
    if (tls == Json(false) && site.scheme == service::Scheme::Tls)
        return contradiction("no-tls", site.text());
    if (site.scheme == service::Scheme::Https && request.listen_port == service::standard_http_port)
        return fail("port 80 has no TLS. Use http://, or choose another port");
    return {};
}

Result<void> settle_protocol(ServeRequest& request) {
    auto* const port = request.target ? std::get_if<PortTarget>(&*request.target) : nullptr;
    const auto flag = read_text(value_of(request.options, file_key::protocol))
                          .map(canonical::plain_text)
                          .and_then(service::parse_protocol);
    std::optional<Protocol> protocol = port != nullptr ? port->protocol : std::nullopt;
    if (flag && protocol && *flag != protocol)
        return contradiction(file_key::protocol, target_text(*request.target));
    if (flag) protocol = *flag;
    const service::Site& site = request.site;
    // On the ports of HTTP, `--tls` is more likely meant for a web site, which has TLS anyway.
    if (!protocol && port != nullptr && site.scheme == service::Scheme::Unspecified &&
        canonical::flag(value_of(request.options, service::option_key::tls)) == Json(true) &&
        request.listen_port != service::standard_https_port &&
        request.listen_port != service::standard_http_port)
        protocol = port->protocol = Protocol::Tcp;
    request.protocol = protocol.value_or(site.protocol().value_or(Protocol::Http));
    const bool is_stream = service::is_stream(request.protocol);
    const bool fits = site.protocol() ? site.protocol() == request.protocol && port != nullptr
                                      : site.scheme == service::Scheme::Unspecified || !is_stream;
    if (!fits) {
        return fail(fmt::format("{} cannot be served by a target that speaks {}", site.text(),
                                service::name_of(protocol.value_or(Protocol::Http))));
    }
    if (is_stream && !request.paths.empty()) {
        return fail(fmt::format("{} has no paths, so name only the domain and the port",
                                service::name_of(request.protocol)));
    }
    if (site.protocol()) port->protocol = site.protocol();
    return {};
}

Result<void> settle_paths(ServeRequest& request) {
    const auto& codec = service::codec::paths;
    if (const auto prefix = request.site.prefix()) request.paths = {*prefix};
    if (!request.options.contains(service::option_key::paths)) return {};
    const auto flag =
        codec.spell(value_of(request.options, service::option_key::paths)).and_then(codec.read);
    if (!flag) return {};
    if (!request.paths.empty() && !share_paths(request.paths, *flag))
        return contradiction(service::option_key::paths, request.site.text());
    request.paths = *flag;
    return {};
}

Result<void> settle_target(ServeRequest& request) {
    if (!request.target) return {};
    const std::string typed = target_text(*request.target);
    for (const std::string_view flag :
         {service::option_key::folder, service::option_key::application_socket,
          service::option_key::redirect_to}) {
        const bool is_port = std::holds_alternative<PortTarget>(*request.target);
        // Released versions accept a port beside --redirect-to, as a file does.
        if (request.options.contains(flag) &&
            !(is_port && flag == service::option_key::redirect_to))
            return contradiction(flag, typed);
    }
    auto* const port = std::get_if<PortTarget>(&*request.target);
    const auto host = read_text(value_of(request.options, service::option_key::application_host));
    if (port == nullptr || !host) return {};
    const Result<Endpoint> ip = parse_ip(*host);
    if (!port->host.empty() && port->host != ip.map(&Endpoint::ip_text).value_or(lower(*host)))
        return contradiction(service::option_key::application_host, typed);
    if (ip && *ip == ip->on_loopback()) {
        port->host = ip->ip_text();
        set_value(request.options, service::option_key::application_host, nullptr);
    }
    return {};
}

}  // namespace

ApplicationEntry ServeRequest::entry() const {
    ApplicationEntry entry{options};
    if (target) entry.set_target(*target);
    entry.update(options);
    const auto add = [&entry](std::string_view name, const Json& value) {
        entry.values.emplace(name, value);
    };
    add(file_key::domains, site.domains);
    if (listen_port != service::standard_https_port || (site.port && service::is_stream(protocol)))
        add(file_key::listen_port, listen_port);
    if (site.scheme == service::Scheme::Http && listen_port != service::standard_http_port)
        add(service::option_key::plain_http, true);
    if (site.scheme == service::Scheme::Tls) add(service::option_key::tls, true);
    if (!paths.empty()) add(service::option_key::paths, paths);
    // With a folder at /docs, the URL /docs/a.html is the folder's a.html.
    if (entry.values.contains(service::option_key::folder) && !share_paths(paths, {}))
        add(service::option_key::strip_prefix, true);
    return entry;
}

Result<ServeRequest> make_serve_request(service::Site site, std::optional<Target> target,
                                        OptionValues options) {
    ServeRequest request{std::move(site), std::move(target), std::move(options)};
    for (const auto settle : {settle_port, settle_paths, settle_protocol, settle_target}) {
        if (const Result<void> settled = settle(request); !settled)
            return tl::unexpected(settled.error());
    }
    return request;
}

Result<ServeRequest> with_more_targets(ServeRequest request, const std::vector<Target>& targets) {
    for (std::size_t i = 1; i < targets.size(); ++i) {
        const Result<ServeRequest> other =
            make_serve_request(request.site, targets[i], request.options);
        if (!other) return other;
        request.more_targets.push_back(other->target.value_or(targets[i]));
    }
    return request;
}

}  // namespace scrimp::plan
