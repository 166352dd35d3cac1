#include "plan/input/target.h"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "service/input/site.h"
#include "text/canonical.h"
#include "text/url.h"

namespace scrimp::plan {
namespace {

using service::Protocol;

std::optional<Target> parse_path_target(std::string_view typed, const FileSystem& files) {
    const bool is_marked = skip(typed, "unix:") || skip(typed, "unix/");
    if (typed.empty() || (!is_marked && has_scheme(typed))) return std::nullopt;
    while (typed.starts_with("//")) typed.remove_prefix(1);
    const std::string path = files.absolute(typed);
    const FileKind kind = parse_port(typed) && !is_marked ? FileKind::Other : files.kind_of(path);
    if (is_marked || kind == FileKind::Socket) return SocketTarget{path};
    if (kind == FileKind::Directory) return FolderTarget{path};
    if (typed.ends_with(".sock")) return SocketTarget{path};
    if (typed.starts_with('/') || typed.starts_with('.')) return FolderTarget{path};
    return std::nullopt;
}

/// Takes "SCHEME://" from the start of the text, or Docker's "/tcp" or "/udp" from its end.
Result<void> take_protocol(std::string_view& text, PortTarget& target) {
    if (const auto scheme = take_scheme(text)) {
        const Result<Protocol> protocol = service::parse_protocol(*scheme);
        if (!protocol) return tl::unexpected(protocol.error());
        target.protocol = *protocol;
    }
    const std::size_t slash = text.find('/');
    if (slash == std::string_view::npos) return {};
    const std::string suffix = lower(text.substr(slash + 1));
    text = text.substr(0, slash);
    if (suffix.empty()) return {};
    if (target.protocol || (suffix != "tcp" && suffix != "udp"))
        return fail("a target has no path, because the application receives the visitor's path");
    target.protocol = suffix == "tcp" ? Protocol::Tcp : Protocol::Udp;
    return {};
}

Result<std::string> parse_target_host(std::string_view host) {
    if (host.empty()) return "";
    if (const auto ip = parse_ip(host)) {
        if (!ip->is_ipv4() && !host.starts_with('['))
            return fail("write an IPv6 address in brackets, as in [fd00::7]:8080");
        return ip->ip_text();
    }
    if (parse_port(host))
        return fail("name only one port: the one at which this machine reaches the application");
    if (host.size() > 1 && host.ends_with('.')) host.remove_suffix(1);
    const auto name = service::Domain::parse(host);
    if (!name || host.starts_with('*') || host.find_first_not_of("0123456789.") == host.npos)
        return fail(in_quotes(host) + " is not an IP address or a host name");
    return name->text();
}

}  // namespace

Result<PortTarget> parse_port_target(std::string_view text) {
    PortTarget target;
    if (const Result<void> taken = take_protocol(text, target); !taken)
        return tl::unexpected(taken.error());
    const bool is_web = target.protocol == Protocol::Http || target.protocol == Protocol::Https;
    const std::size_t colon = text.ends_with(']') ? std::string_view::npos : text.rfind(':');
    if (colon == std::string_view::npos && is_web && !text.empty() && !parse_port(text)) {
        target.port = target.protocol == Protocol::Http ? service::standard_http_port
                                                        : service::standard_https_port;
    } else {
        const auto port = parse_port(text.substr(colon + 1));
        if (!port) return fail("name the port on which the application listens, such as 8080");
        target.port = *port;
        text = text.substr(0, colon == std::string_view::npos ? 0 : colon);
    }
    return parse_target_host(text).map([&target](const std::string& host) {
        target.host = host;
        return target;
    });
}

std::string FileSystem::absolute(std::string_view path) const {
    return (std::filesystem::path(working_directory) / path).lexically_normal();
}

Result<Target> parse_target(std::string_view typed, const FileSystem& files) {
    const std::string plain = canonical::plain_text(typed);
    if (std::optional<Target> path = parse_path_target(plain, files)) return *path;
    if (plain.find('@') != std::string::npos) {
        return fail(
            "a target has no user name. To send credentials to the application, set Authorization "
            "in request-headers");
    }
    const Result<PortTarget> target = parse_port_target(plain);
    if (target) return *target;
    return fail((plain.empty() ? "" : in_quotes(plain) + ": ") + target.error().message);
}

std::string target_text(const Target& target) {
    if (const auto* const folder = std::get_if<FolderTarget>(&target)) return folder->path;
    if (const auto* const socket = std::get_if<SocketTarget>(&target))
        return "unix:" + socket->path;
    const auto& [protocol, host, port] = std::get<PortTarget>(target);
    const std::string scheme = protocol ? fmt::format("{}://", service::name_of(*protocol)) : "";
    if (host.empty()) return fmt::format("{}{}", scheme, port);
    return fmt::format("{}{}:{}", scheme, parse_ip(host).map(&Endpoint::host_text).value_or(host),
                       port);
}

Result<std::vector<Target>> parse_targets(std::string_view typed, const FileSystem& files) {
    const Result<Target> single = parse_target(typed, files);
    const bool ends_with_port = typed.find(',') != std::string_view::npos &&
                                parse_port(typed.substr(typed.find_last_of(",:") + 1));
    if (single && !ends_with_port && !std::holds_alternative<PortTarget>(*single))
        return std::vector{*single};
    std::string list(typed);
    std::ranges::replace(list, ' ', ',');
    std::vector<Target> targets;
    for (std::string_view rest = list; !rest.empty();) {
        const std::string_view word = take_until(rest, ',');
        if (word.empty()) continue;
        const Result<Target> target = parse_target(word, files);
        if (!target && targets.empty()) break;
        if (!target) return tl::unexpected(target.error());
        const auto* const port = std::get_if<PortTarget>(&*target);
        if (port == nullptr) return fail("a folder or a socket must be a site's only target");
        if (std::ranges::count(targets, target_text(*target), target_text) > 0)
            return fail(target_text(*target) + " is listed twice");
        if (targets.size() == targets_max)
            return fail(fmt::format("a command accepts at most {} targets", targets_max));
        targets.push_back(*target);
        if (port->protocol != std::get<PortTarget>(targets.front()).protocol)
            return fail("all targets of a site need the same scheme");
    }
    if (targets.size() > 1) return targets;
    return single.map([](const Target& target) { return std::vector{target}; });
}

bool is_port_list(std::string_view typed) {
    const auto targets = parse_targets(trimmed(typed, ","),
                                       {"/", [](const std::string&) { return FileKind::Other; }});
    return targets && std::holds_alternative<PortTarget>(targets->front());
}

}  // namespace scrimp::plan
