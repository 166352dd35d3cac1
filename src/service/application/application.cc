#include "service/application/application.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "base/ascii.h"
#include "base/endpoint.h"
#include "base/host_name.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/local.h"
#include "service/application/option_values.h"
#include "service/application/options_json.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

constexpr std::size_t name_chars_max = 63;

/// Long enough to recognise a text, short enough for a log line.
constexpr std::size_t quoted_chars_max = 80;

/// No name of an application contains it.
constexpr char instance_mark = ':';

bool sends_proxy_protocol(const Application& application) {
    return application.options->proxy_protocol.value_or(false);
}

std::string quoted(std::string_view text) {
    return in_quotes(text, quoted_chars_max);
}

/// The fault of one label; nothing if it is valid.
std::optional<std::string> fault_of_label(std::string_view label) {
    if (label.empty()) return "has an empty label";
    if (label.size() > host_label_chars_max) return "has a label of more than 63 characters";
    if (label == "*") return "has a misplaced *; a wildcard must look like *.example.com";
    for (const char c : label) {
        if (static_cast<unsigned char>(c) >= 0x80) return "is not ASCII; write it in punycode";
        if (!ascii::is_alphanumeric_or("-_", c)) {
            return "has characters other than letters, digits, '-', '_' and '.'";
        }
    }
    if (label.front() == '-' || label.back() == '-') {
        return "has a label that starts or ends with '-'";
    }
    return std::nullopt;
}

/// Puts the key before the error message about its value.
template <class T>
Result<T> at_key(std::string_view key, Result<T> result) {
    if (result) return result;
    return fail(std::string(key) + ": " +
                printable_message(result.error().message, 2 * quoted_chars_max));
}

Result<std::vector<Domain>> parse_domains(const Json& value) {
    if (!value.is_array())
        return fail("must be a list of strings, not " + std::string(kind_of(value)));
    if (value.empty()) return fail("must name at least one domain");
    if (value.size() > domains_max) {
        return fail("has " + std::to_string(value.size()) + " entries, at most " +
                    std::to_string(domains_max) + " are allowed");
    }
    std::vector<Domain> domains;
    for (const Json& entry : value) {
        const Result<std::string> text = read_text(entry);
        if (!text) return tl::unexpected(text.error());
        Result<Domain> domain = Domain::parse(*text);
        if (!domain) return tl::unexpected(domain.error());
        domains.push_back(*std::move(domain));
    }
    std::ranges::sort(domains);
    const auto [first, last] = std::ranges::unique(domains);
    domains.erase(first, last);
    return domains;
}

/// Reads the optional keys, which the original Scrimp LB does not know.
Result<void> read_extras(const Json& value, Application& application) {
    if (const Json* weight = find_member(value, weight_key)) {
        const auto read = at_key(weight_key, read_weight(*weight));
        if (!read) return tl::unexpected(read.error());
        application.weight = *read;
    }
    if (const Json* label = find_member(value, label_key)) {
        auto read = at_key(label_key, read_text(*label).and_then(parse_label));
        if (!read) return tl::unexpected(read.error());
        application.label = Shared(*std::move(read));
    }
    Result<Options> options = parse_options(value);
    if (!options) return tl::unexpected(options.error());
    const Json* const prefix = find_member(value, folder_prefix_key);
    if (prefix != nullptr && !options->folder.empty()) {
        auto read = at_key(folder_prefix_key, read_text(*prefix).and_then(parse_path));
        if (!read) return tl::unexpected(read.error());
        options->folder_prefix = *std::move(read);
    }
    application.options = SharedOptions(*std::move(options));
    return {};
}

}  // namespace

Result<Name> Name::parse(std::string_view text) {
    if (text.empty()) return fail("must not be empty");
    if (text.size() > name_chars_max) {
        return fail(quoted(text) + " has " + std::to_string(text.size()) +
                    " characters, at most 63 are allowed");
    }
    if (!ascii::is_alphanumeric_or("._-", text)) {
        return fail(quoted(text) + " has characters other than letters, digits, '.', '_' and '-'");
    }
    if (!ascii::is_alphanumeric_or("", text.front())) {
        return fail(quoted(text) + " does not start with a letter or a digit");
    }
    return Name(std::string(text));
}

std::string Name::folded() const {
    return lower(text_);
}

Result<Domain> Domain::parse(std::string_view text) {
    if (text.empty()) return fail("must not be empty");
    if (text.size() > host_name_chars_max) {
        return fail(quoted(text) + " has " + std::to_string(text.size()) +
                    " characters, at most 253 are allowed");
    }
    std::string_view rest = text;
    if (rest.starts_with("*.")) rest.remove_prefix(2);
    while (true) {
        const std::size_t dot = rest.find('.');
        if (const auto fault = fault_of_label(rest.substr(0, dot))) {
            return fail(quoted(text) + " " + *fault);
        }
        if (dot == std::string_view::npos) return Domain(lower(text));
        rest.remove_prefix(dot + 1);
    }
}

std::string_view name_of(Protocol protocol) {
    return protocol_names[static_cast<std::size_t>(protocol)];
}

Result<Protocol> parse_protocol(std::string_view text) {
    const std::string small = lower(text.substr(0, quoted_chars_max));
    const auto found = std::ranges::find(protocol_names, small);
    if (found == protocol_names.end()) {
        return fail(quoted(text) + " is not a protocol; use http, https, grpc, grpcs, tcp or udp");
    }
    return static_cast<Protocol>(found - protocol_names.begin());
}

static std::optional<std::string> local_path_conflict(const Application& application) {
    const Options& options = *application.options;
    if (options.spa == true && options.folder.empty())
        return "spa: applies only to a site that serves a folder";
    if (!options.publish.empty() && options.folder.empty())
        return "publish: applies only to a site that serves a folder";
    for (const std::string& path : options.publish) {
        if (path != "/" && !path.ends_with("/.htaccess"))
            return "publish: name / or an .htaccess file, such as /family/.htaccess";
    }
    if (runs_php(options) && (options.folder.empty() || options.spa == true))
        return "php: needs the application's folder as its target, and cannot be combined with spa";
    if (local_path(options).empty()) return std::nullopt;
    const std::string key = local_path_key(options);
    if (application.application_port != discard_port || !options.application_host.empty() ||
        (!options.folder.empty() && !options.application_socket.empty())) {
        return key + ": name only one of application-port, folder and application-socket";
    }
    if (options.folder.empty() ? !has_requests(application)
                               : application.protocol != Protocol::Http) {
        return key + ": is for HTTP requests; leave out protocol and tls-passthrough";
    }
    if (options.sticky_cookie.empty()) return std::nullopt;
    return key + ": there is only one backend; leave out sticky-cookie";
}

static std::optional<std::string> stream_tls_conflict(const Application& application) {
    const Options& options = *application.options;
    if (options.tls != true) {
        if (options.client_ca.empty() || !is_stream(application.protocol)) return std::nullopt;
        return "client-ca: a client certificate needs TLS; use tcp with the option tls";
    }
    if (application.protocol != Protocol::Tcp)
        return "tls: applies only to tcp; an HTTP site has TLS by default";
    if (application.domains.size() == 1) return std::nullopt;
    return "tls: a TCP port has only one certificate; name one domain";
}

std::optional<std::string> option_conflict(const Application& application) {
    const Options& options = *application.options;
    if (auto conflict = local_path_conflict(application)) return conflict;
    if (auto conflict = stream_tls_conflict(application)) return conflict;
    if (passes_tls(application) && application.protocol != Protocol::Https) {
        return "tls-passthrough: the application terminates TLS itself; omit protocol, or set it "
               "to https";
    }
    if (passes_tls(application) &&
        (has_login(options) || !options.client_ca.empty() || options.share)) {
        return "tls-passthrough: the balancer sees no requests, so it cannot ask for a login or a "
               "certificate";
    }
    if (options.plain_http == true && (!has_requests(application) || !options.client_ca.empty())) {
        return "plain-http: is for HTTP requests without TLS; it cannot be combined with tcp, udp, "
               "tls-passthrough or client-ca";
    }
    const auto is_address = [](const Domain& domain) {
        return parse_ip(domain.text()).has_value();
    };
    if (is_stream(application.protocol) && !options.client_ca.empty()) return std::nullopt;
    if ((passes_tls(application) || !options.client_ca.empty()) &&
        std::ranges::any_of(application.domains, is_address)) {
        return std::string(passes_tls(application) ? option_key::tls_passthrough
                                                   : option_key::client_ca) +
               ": routes by SNI, which cannot contain an IP address; use a domain name";
    }
    const auto is_wildcard = [](const Domain& domain) { return domain.text().starts_with('*'); };
    if (!options.client_ca.empty() && std::ranges::any_of(application.domains, is_wildcard)) {
        return "client-ca: name each domain, without a wildcard";
    }
    if (options.strip_prefix == true && (options.paths.empty() || is_grpc(application.protocol))) {
        return "strip-prefix: needs paths, and the protocol http or https";
    }
    if (!options.client_ca.empty() && !options.paths.empty()) {
        return "client-ca: client certificates are checked in the TLS handshake, before the path "
               "is known; give the "
               "application a domain of its own, without paths";
    }
    if (options.redirect_to.empty()) return std::nullopt;
    const bool is_usual = application.listen_port == 443 || application.listen_port == 80;
    const std::string scheme = application.listen_port == 80 ? "http://" : "https://";
    for (const Domain& domain : application.domains) {
        if (is_usual && equal_but_for_case(options.redirect_to, scheme + domain.text())) {
            return "redirect-to: " + domain.text() + " would redirect to itself; name another site";
        }
    }
    return std::nullopt;
}

namespace {

SharedOptions with_guarded_paths(Options around, const std::vector<Options>& of_paths) {
    around.has_guarded_path = std::ranges::any_of(of_paths, [&around](const Options& inner) {
        const auto has_it = [&inner](const std::string& path) {
            return inner.paths.front().starts_with(path);
        };
        return (around.paths.empty() || std::ranges::any_of(around.paths, has_it)) &&
               !weaker_rules(around, inner).empty();
    });
    return SharedOptions(std::move(around));
}

}  // namespace

std::vector<Application> with_paths_apart(std::vector<Application> applications) {
    for (std::size_t i = 0, count = applications.size(); i < count; ++i) {
        const auto of_paths = std::exchange(applications[i].path_options, {});
        if (of_paths->empty()) continue;
        applications[i].path_entries = {};
        for (const Options& options : *of_paths) {
            applications.push_back(applications[i]);
            applications.back().options = with_guarded_paths(options, *of_paths);
        }
        Options rest = *applications[i].options;
        const auto taken = std::erase_if(rest.paths, [&of_paths](const std::string& path) {
            return std::ranges::any_of(
                *of_paths, [&path](const Options& each) { return each.paths.front() == path; });
        });
        if (taken > 0 && rest.paths.empty()) {
            // An application without paths would receive the whole domain.
            applications[i] = std::move(applications.back());
            applications.pop_back();
        } else {
            applications[i].options = with_guarded_paths(std::move(rest), *of_paths);
        }
    }
    return applications;
}

std::strong_ordering pool_order(const Application& a, const Application& b) {
    const auto claimed = [](const Application& each) {
        return std::tie(each.name, each.listen_port, each.protocol, each.domains,
                        each.options->paths);
    };
    if (const auto order = claimed(a) <=> claimed(b); order != 0) return order;
    return sends_proxy_protocol(a) <=> sends_proxy_protocol(b);
}

std::strong_ordering service_order(const Application& a, const Application& b) {
    const auto served = [](const Application& each) {
        return std::tie(each.name, each.listen_port, each.protocol);
    };
    if (const auto order = served(a) <=> served(b); order != 0) return order;
    return sends_proxy_protocol(a) <=> sends_proxy_protocol(b);
}

std::vector<std::string> instance_names(const std::vector<Application>& applications) {
    std::map<Name, std::size_t> counts;
    for (const Application& each : applications) ++counts[each.name];
    std::vector<std::string> names;
    names.reserve(applications.size());
    for (const Application& each : applications) {
        const std::string& name = each.name.text();
        const bool is_alone = counts.at(each.name) == 1;
        names.push_back(is_alone ? name : instance_name(each));
    }
    return names;
}

std::string instance_name(std::string_view application, std::uint16_t port) {
    return std::string(application) + instance_mark + std::to_string(port);
}

std::string instance_name(const Application& application) {
    const std::string& host = application.options->application_host;
    return instance_name(application.name.text(), application.application_port) +
           (host.empty() ? "" : "@" + host);
}

std::string_view application_of_instance(std::string_view instance) {
    return instance.substr(0, instance.find(instance_mark));
}

Result<std::uint8_t> read_weight(const Json& value) {
    if (value.is_number_unsigned() && value >= 1U && value <= announced_weight_max) {
        return value.get<std::uint8_t>();
    }
    return fail("must be a number from 1 to " + std::to_string(announced_weight_max));
}

Result<Application> parse_application(const Json& value) {
    if (!value.is_object()) {
        return fail("an application must be an object, not " + std::string(kind_of(value)));
    }
    for (const std::string_view key : application_keys) {
        if (find_member(value, key) == nullptr) return fail(std::string(key) + ": is missing");
    }
    const auto at = [&value](std::string_view key) -> const Json& {
        return *find_member(value, key);
    };
    const auto name = at_key("name", read_text(at("name")).and_then(Name::parse));
    if (!name) return tl::unexpected(name.error());
    const auto listen_port = at_key("listen-port", read_port(at("listen-port")));
    if (!listen_port) return tl::unexpected(listen_port.error());
    const auto application_port = at_key("application-port", read_port(at("application-port")));
    if (!application_port) return tl::unexpected(application_port.error());
    const auto protocol = at_key("protocol", read_text(at("protocol")).and_then(parse_protocol));
    if (!protocol) return tl::unexpected(protocol.error());
    auto domains = at_key("domains", parse_domains(at("domains")));
    if (!domains) return tl::unexpected(domains.error());
    Application application{.name = *name,
                            .listen_port = *listen_port,
                            .application_port = *application_port,
                            .protocol = *protocol,
                            .domains = *std::move(domains)};
    const Result<void> extras = read_extras(value, application);
    if (!extras) return tl::unexpected(extras.error());
    const std::size_t paths = application.options->paths.size();
    const std::size_t domain_count = application.domains.size();
    if (paths * domain_count > places_max) {
        return fail(std::string(option_key::paths) + ": " + std::to_string(paths) +
                    " paths on each of " + std::to_string(domain_count) + " domains make " +
                    std::to_string(paths * domain_count) + ", at most " +
                    std::to_string(places_max) + " are allowed");
    }
    return application;
}

Result<Application> parse_place(const Json& value) {
    Json place = Json::object();
    Json guard = Json::object();
    if (value.is_object()) {
        for (const auto& [key, member] : value.items()) {
            const bool tells = std::ranges::count(application_keys, key) > 0;
            if (tells || key == option_key::paths) place[key] = member;
            if (is_access_key(key)) guard[key] = member;
        }
    }
    Result<Application> application = parse_application(place);
    if (!application || guard.empty()) return application;
    Options options = *application->options;
    if (const Result<Options> read = parse_options(guard)) {
        add_missing_rules(options, *read);
    } else {
        refuse_everybody(options);
    }
    application->options = SharedOptions(std::move(options));
    return application;
}

Result<PortRange> parse_port_range(std::string_view text) {
    const std::size_t dash = text.find('-');
    const Result<std::uint16_t> first = parse_port(text.substr(0, dash));
    const Result<std::uint16_t> last =
        dash == std::string_view::npos ? first : parse_port(text.substr(dash + 1));
    if (first && last && *first <= *last) return PortRange{*first, *last};
    return fail("is neither a port nor a range of ports like 8000-8999");
}

std::string port_range_text(const PortRange& range) {
    const std::string first = std::to_string(range.first);
    return range.first == range.last ? first : first + "-" + std::to_string(range.last);
}

}  // namespace scrimp::service
