#include "service/table/route_samples.h"

#include <algorithm>
#include <utility>

#include "base/sorted.h"
#include "base/strings.h"
#include "service/application/page_path.h"

namespace scrimp::service {
namespace {

std::string in_capitals(std::string_view path) {
    std::string capitals(path);
    for (char& letter : capitals) {
        if (letter >= 'a' && letter <= 'z') letter = static_cast<char>(letter - 'a' + 'A');
    }
    return capitals;
}

const RouteMatcher* receiver_at(const HostRoutes* host, std::string_view url) {
    return host == nullptr ? nullptr : host->match(url);
}

bool is_alternative_url(const RouteMatcher* receiver, std::string_view url) {
    return receiver != nullptr && !receiver->contains(url);
}

std::vector<std::string> alternative_urls(const HostPair& hosts, const RouteMatcher& matcher) {
    if (!matcher.is_restricted()) return {};
    const std::string_view path = matcher.path;
    std::vector<std::string> urls = {lower(path)};
    // A case-insensitive /admin/x takes /Admin/x from the site /Admin.
    for (const std::string_view around : paths_around(path)) {
        for (const HostRoutes* const host : {hosts.before, hosts.after}) {
            const RouteMatcher* const outer = receiver_at(host, sample_url_below(around));
            if (outer != nullptr && outer->contains(path))
                urls.emplace_back(outer->path).append(path.substr(outer->path.size()));
        }
    }
    if (matcher.has_aliases) {
        urls.emplace_back(page_stem(path));
        urls.emplace_back(page_stem(path)).append(page_suffix);
        urls.push_back(urls.back() + std::string(precompressed_suffixes.front()));
    }
    if (matcher.has_formats) {
        // A site such as /users.json takes one of these URLs from the matcher.
        for (const HostRoutes* const host : {hosts.before, hosts.after}) {
            if (host == nullptr) continue;
            for (const RouteMatcher& other : host->matchers()) {
                if (!matcher.contains(other.path) && matcher.matches(other.path))
                    urls.emplace_back(other.path);
            }
        }
    }
    if (const auto directory = directory_of_page(path)) {
        urls.emplace_back(*directory);
        urls.emplace_back(*directory).append("/");
    }
    sort_and_deduplicate(urls);
    std::erase(urls, path);
    return urls;
}

void add_samples(const HostPair& hosts, const RouteMatcher& matcher,
                 std::vector<RouteSample>& samples) {
    using Kind = RouteSample::Kind;
    const auto add = [&](Kind kind, std::string_view url, std::string_view shown) {
        const RouteMatcher* const before = receiver_at(hosts.before, url);
        const RouteMatcher* const after = receiver_at(hosts.after, url);
        if (kind != Kind::Path && before != &matcher && after != &matcher) return;
        for (const RouteMatcher* const each : {before, after}) {
            // Such a URL is a sample of the site that it belongs to. A closed path takes it only as
            // a precaution, and loses nothing when it gives the URL back.
            if (is_alternative_url(each, url) && (kind != Kind::Alternative || each->is_closed()))
                return;
        }
        samples.push_back({kind, without_slash(matcher.path), std::string(shown), before, after});
    };
    if (matcher.is_for_data()) {
        // All of these files are taken from one path, so one of them represents the others.
        return add(Kind::Alternative, matcher.data_files.back(), matcher.data_files.back());
    }
    add(Kind::Path, sample_url_below(matcher.path), matcher.path);
    if (matcher.path == "/") return;
    add(Kind::Path, matcher.path, matcher.path);
    for (const std::string& url : alternative_urls(hosts, matcher))
        add(Kind::Alternative, url, url);
    if (!matcher.ignores_case) return;
    const std::string capitals = in_capitals(matcher.path);
    add(Kind::Capitals, sample_url_below(capitals), capitals);
}

}  // namespace

std::vector<HostPair> paired_hosts(const RouteIndex& before, const RouteIndex& after) {
    std::vector<HostPair> pairs;
    for (const RouteIndex* const index : {&before, &after}) {
        for (const auto& [key, routes] : index->hosts()) {
            if (index != &before && before.hosts().contains(key)) continue;
            const auto& [port, name] = key;
            pairs.push_back(
                {{port, std::string(name)}, before.host(port, name), after.host(port, name)});
        }
    }
    return pairs;
}

std::vector<RouteSample> sample_routes(const HostPair& hosts) {
    std::vector<RouteSample> samples;
    for (const HostRoutes* const host : {hosts.before, hosts.after}) {
        if (host == nullptr) continue;
        for (const RouteMatcher& matcher : host->matchers()) add_samples(hosts, matcher, samples);
    }
    std::ranges::stable_sort(
        samples, {}, [](const RouteSample& each) { return std::pair(each.site_path, each.kind); });
    return samples;
}

Route placeholder_route(std::uint16_t port, const Domain& domain, const std::string& path) {
    return {{.name = *Name::parse("unrouted"),
             .listen_port = port,
             .domains = {domain},
             .options = SharedOptions({.paths = {path}})},
            {}};
}

}  // namespace scrimp::service
