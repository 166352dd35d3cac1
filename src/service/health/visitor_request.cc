#include "service/health/visitor_request.h"

#include <algorithm>
#include <string>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/local.h"

namespace scrimp::service {
namespace {

/// Only the balancers know whether a target with a host name must have a trusted certificate
/// (service/upstreams/trusted_targets.h). The check of the site's own machine may reach an
/// impostor.
bool may_reach_impostor(const Check& check, const Options& options) {
    const std::string& host = options.application_host;
    return check.tls && options.verify_backend != false && !host.empty() && host != "localhost" &&
           !parse_ip(host);
}

}  // namespace

Check with_proxy_headers(Check check, const Application& application) {
    constexpr std::uint16_t http_port = 80;
    constexpr std::uint16_t https_port = 443;
    const Options& options = *application.options;
    const auto exact = std::ranges::find_if(
        application.domains, [](const Domain& each) { return !each.text().starts_with('*'); });
    const std::string domain = exact == application.domains.end() ? "" : exact->text();
    const bool has_own_host = !check.host.empty();
    if (!has_own_host) check.host = options.host_header.empty() ? domain : options.host_header;
    if (check.kind != CheckKind::Http || !has_requests(application)) return check;
    const auto add = [&check](const std::string& name, const std::string& value) {
        const auto has_name = [&name](const CheckHeader& each) {
            return equal_but_for_case(each.name, name);
        };
        if (std::ranges::none_of(check.headers, has_name)) check.headers.push_back({name, value});
    };
    if (!options.request_headers.empty() && may_reach_impostor(check, options)) {
        // These headers may contain a secret, without which the target may reject the request.
        check.statuses.push_back({400, 499});
    } else {
        for (const Header& each : options.request_headers) add(each.name, each.value);
    }
    const bool has_tls = !is_plain(application, http_port);
    const std::string port = std::to_string(application.listen_port);
    add("X-Forwarded-Proto", has_tls ? "https" : "http");
    add("X-Forwarded-Port", port);
    if (!has_own_host && !domain.empty()) {
        add("X-Forwarded-Host", application.listen_port == (has_tls ? https_port : http_port)
                                    ? domain
                                    : domain + ":" + port);
    }
    // In `request-headers`, an empty value removes the header.
    std::erase_if(check.headers, [](const CheckHeader& each) { return each.value.empty(); });
    return check;
}

bool serves_front_page(const Application& application) {
    const auto& paths = application.options->paths;
    return paths.empty() || std::ranges::count(paths, "/") > 0;
}

bool allows_unasked_request(const Application& application) {
    return serves_front_page(application) || application.options->strip_prefix != true;
}

std::optional<Check> visitor_request(const Application& application, const char* user_agent,
                                     const std::string& ca_file) {
    const Options& options = *application.options;
    const bool has_target = uses_port(options) || !options.application_socket.empty();
    if (!has_target || !has_requests(application) || is_grpc(application.protocol) ||
        options.proxy_protocol == true ||
        (!allows_unasked_request(application) && has_guard(options)))
        return std::nullopt;
    Check check = with_proxy_headers({.kind = CheckKind::Http,
                                      .tls = speaks_tls(application.protocol),
                                      .port = application.application_port,
                                      .headers = {{"User-Agent", user_agent}},
                                      .statuses = {{200, 499}},
                                      .timeout = first_response_timeout},
                                     application);
    check.tls_name = options.tls_name;
    if (options.verify_backend == true) check.ca_file = ca_file;
    if (check.host.empty()) check.host = "any" + application.domains.front().text().substr(1);
    return check;
}

bool lacks_response(const CheckOutcome& outcome) {
    return outcome.reason.starts_with(reason::timeout) ||
           words_of_reason(outcome.reason).starts_with(closed_without_response);
}

Check lasting_connection(Check check) {
    check.kind = CheckKind::Tcp;
    check.tls = false;
    check.of_container = check.of_container.value_or(Condition{});
    return check;
}

}  // namespace scrimp::service
