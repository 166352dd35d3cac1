#include "proxy/haproxy/lookup.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "base/strings.h"
#include "proxy/generator/place_pattern.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {
namespace {

/// Returns the number of labels after the `*` of a wildcard, or 0 for any other domain.
std::size_t labels_behind_star(std::string_view domain) {
    if (!domain.starts_with("*.")) return 0;
    return static_cast<std::size_t>(std::ranges::count(domain, '.'));
}

PathShape shape_of(std::string_view path) {
    const bool slash = path.ends_with('/');
    const auto slashes = static_cast<std::size_t>(std::ranges::count(path, '/'));
    return {.names = slashes - (slash ? 1 : 0), .slash = slash};
}

/// True if applications claim paths of the domain. The map's value for such a domain is its own
/// key.
constexpr std::string_view divided = "{ var(txn.scrimp_to) -m beg '#' }";

/// Precedes a case-insensitive path in a key. Other paths follow the domain directly.
constexpr char any_case_mark = '?';
/// Precedes the directory of an index file in a key. Only that exact URL matches, in any case.
constexpr char directory_mark = '=';
/// Precedes a path that also matches with any extension.
constexpr char format_mark = '~';

void look_for_path(Text& text, std::string_view map_path, std::string_view concat,
                   std::string_view also) {
    write_haproxy_variable(text, "to",
                           fmt::format("var(txn.scrimp_domain),concat({}),map({}) if {}{}", concat,
                                       map_path, divided, also));
}

/// Looks up as many segments of the variable txn.scrimp_`variable` as the shape has.
void look_for_shape(Text& text, std::string_view map_path, const PathShape& shape,
                    std::string_view variable, std::string_view mark) {
    const std::string url = fmt::format("var(txn.scrimp_{})", variable);
    write_haproxy_variable(text, "path",
                           fmt::format("{},field(1,/,{}) if {}", url, shape.names + 1, divided));
    look_for_path(
        text, map_path, fmt::format("{},txn.scrimp_path{}", mark, shape.slash ? ",/" : ""),
        shape.slash ? fmt::format(" {{ {},field({},/) -m found }}", url, shape.names + 2) : "");
}

/// Some servers cut the path at a `#` (CVE-2023-45539).
constexpr std::string_view has_fragment = "{ path,url_dec -m sub '#' }";

/// Matches an invalid escape, as in /admin/%zz. Some servers ignore it.
constexpr std::string_view undecodable = "{ path -m found } !{ path,url_dec -m found }";

/// Rejects paths such as `/x/../admin`, which could bypass the application that has `/admin`.
void write_path_lookup(Text& text, const HaproxyPort& facts, std::string_view map_path) {
    const std::string ambiguous =
        fmt::format("{{ path -i -m reg '{}|{}' }}", dot_segment_pattern, hidden_segment_pattern);
    for (const std::string_view which : {std::string_view(ambiguous), has_fragment, undecodable}) {
        text.line(
            fmt::format("    http-request return status 400 content-type text/plain string "
                        "'Bad Request' if {} {}",
                        divided, which));
    }
    write_haproxy_variable(text, "domain", fmt::format("var(txn.scrimp_to) if {}", divided));
    // Most servers read several slashes as one.
    write_haproxy_variable(text, "asked",
                           fmt::format("path,url_dec,regsub(//+,/,g) if {}", divided));
    if (facts.has_index_files) {
        write_haproxy_variable(text, "path",
                               fmt::format("var(txn.scrimp_asked),lower,rtrim(/) if {}", divided));
        look_for_path(text, map_path, fmt::format("{},txn.scrimp_path", directory_mark), "");
    }
    if (!facts.any_case.empty()) {
        // This is service::without_parameters().
        write_haproxy_variable(text, "bare",
                               fmt::format(R"('var(txn.scrimp_asked),lower,regsub("[/\x5c]+",/,g),)"
                                           R"(regsub(";[^/]*",,g)' if {})",
                                           divided));
    }
    for (const auto& shape : facts.shapes) {
        look_for_shape(text, map_path, shape, "asked", "");
        if (facts.any_case.contains(shape))
            look_for_shape(text, map_path, shape, "bare", {&any_case_mark, 1});
        for (const auto& [names, dots] : facts.formats) {
            if (shape != PathShape{names, false}) continue;
            write_haproxy_variable(
                text, "path",
                fmt::format("var(txn.scrimp_bare),field(1,/,{}),field(1,.,{}) if {}", names + 1,
                            dots + 1, divided));
            look_for_path(text, map_path, fmt::format("{},txn.scrimp_path", format_mark), "");
        }
    }
    look_for_path(text, map_path, "/", "");
}

}  // namespace

void HaproxyPort::learn(const service::HostRoutes& host) {
    if (const auto depth = labels_behind_star(host.domain().text())) depths.insert(depth);
    for (const service::RouteMatcher& each : host.rules()) {
        if (service::passes_tls(*each.application)) {
            passes_tls = true;
            continue;
        }
        if (domains.empty() || domains.back() != &host.domain()) domains.push_back(&host.domain());
        if (each.is_closed()) pages_of_closed.insert(each.options().error_page);
        own_headers = own_headers || haproxy_has_own_headers(*each.application);
        silence_max = std::max(silence_max, each.options().read_timeout.value_or(Duration{}));
        if (each.path == "/") continue;
        shapes.insert(shape_of(each.path));
        has_index_files = has_index_files || each.directory;
        if (each.ignores_case) any_case.insert(shape_of(each.path));
        if (!each.has_formats) continue;
        const PathShape stem = shape_of(service::without_slash(each.path));
        shapes.insert(stem);
        formats.emplace(stem.names, std::ranges::count(each.path, '.'));
    }
}

void HaproxyPort::add(const HaproxyPort& other) {
    depths.insert(other.depths.begin(), other.depths.end());
    shapes.insert(other.shapes.begin(), other.shapes.end());
    any_case.insert(other.any_case.begin(), other.any_case.end());
    formats.insert(other.formats.begin(), other.formats.end());
    own_headers = own_headers || other.own_headers;
    passes_tls = passes_tls || other.passes_tls;
    has_index_files = has_index_files || other.has_index_files;
    pages_of_closed.insert(other.pages_of_closed.begin(), other.pages_of_closed.end());
    silence_max = std::max(silence_max, other.silence_max);
}

std::string haproxy_closed(std::string_view page) {
    return page.empty() ? "closed" : "closed-" + error_page_key(page);
}

/// If a domain is divided into paths, each path has a key that extends the domain's key.
void write_haproxy_map(Text& text, const service::RoutingTable& table,
                       const service::RouteIndex& index,
                       const std::vector<std::string>& backend_names) {
    const auto backend_of = [&](const service::RouteMatcher& matcher) {
        if (passes_tls(*matcher.application)) return std::string(haproxy_passed_on);
        if (matcher.is_closed()) return haproxy_closed(matcher.options().error_page);
        return backend_names[static_cast<std::size_t>(matcher.route - table.routes.data())];
    };
    std::map<std::string, std::map<std::string, std::string>> claims;
    for (const auto& [key, host] : index.hosts()) {
        if (key.second.empty() || host.rules().empty()) continue;
        auto& paths = claims[fmt::format("#{}/{}", key.first, key.second)];
        for (const service::RouteMatcher& each : host.rules()) {
            paths.emplace(each.path, backend_of(each));
            if (each.directory)
                paths.emplace(directory_mark + lower(*each.directory), backend_of(each));
            if (each.ignores_case && each.path != "/")
                paths.emplace(any_case_mark + lower(each.path), backend_of(each));
            if (each.has_formats) {
                paths.emplace(format_mark + lower(service::without_slash(each.path)),
                              backend_of(each));
            }
        }
    }
    for (const auto& [domain, paths] : claims) {
        if (paths.size() == 1 && paths.begin()->first == "/") {
            text.line(fmt::format(" {} {}", domain, paths.begin()->second));
            continue;
        }
        text.line(fmt::format(" {} {}", domain, domain));
        for (const auto& [path, name] : paths) {
            text.line(fmt::format(" {}{} {}", domain, path, name));
        }
    }
}

/// Wildcards need one rule for each number of labels, which are few.
void write_haproxy_lookup(Text& text, const HaproxyLookup& lookup, const HaproxyPort& facts) {
    const auto looked_up = [&lookup](std::string_view before, std::string_view variable) {
        return fmt::format("{},concat(/{},txn.scrimp_{}),map({})",
                           lookup.secured_port != 0 ? "var(txn.scrimp_port)"
                                                    : fmt::format("str('#{}')", lookup.port),
                           before, variable, lookup.map_path);
    };
    if (lookup.secured_port != 0) {
        write_haproxy_variable(text, "port", fmt::format("str('#{}')", lookup.port));
        write_haproxy_variable(
            text, "port", fmt::format("str('#{}') if {}", lookup.secured_port, haproxy_secured));
    }
    // The host is cut at a slash, because it could otherwise match the key of a path.
    write_haproxy_variable(text, "host", "req.hdr(host),host_only,lower,field(1,/),rtrim(.)");
    write_haproxy_variable(text, "to", looked_up("", "host"));
    for (const std::size_t depth : facts.depths) {
        write_haproxy_variable(text, "key",
                               fmt::format("var(txn.scrimp_host),field(-1,.,{})", depth));
        write_haproxy_variable(
            text, "to",
            fmt::format("{} if !{{ var(txn.scrimp_to) -m found }} "
                        "!{{ var(txn.scrimp_host),strcmp(txn.scrimp_key) eq 0 }}",
                        looked_up("*.", "key")));
    }
    if (!facts.shapes.empty()) write_path_lookup(text, facts, lookup.map_path);
}

std::string_view haproxy_unserved(const HaproxyPort& facts) {
    return facts.shapes.empty() ? "!{ var(txn.scrimp_to) -m found }"
                                : "!{ var(txn.scrimp_to) -m beg scrimp }";
}

}  // namespace scrimp::proxy
