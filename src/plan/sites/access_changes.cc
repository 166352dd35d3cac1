#include "plan/sites/access_changes.h"

#include <algorithm>
#include <functional>
#include <map>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "service/application/access_control.h"
#include "service/application/option_values.h"
#include "service/application/page_path.h"
#include "service/input/site.h"
#include "service/table/folder_urls.h"
#include "service/table/places.h"
#include "service/table/route_samples.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

using service::Options;
using service::RouteMatcher;
using service::RouteSample;
using service::SiteKey;

constexpr std::size_t described_values_max = 4;

template <class Values, class Text>
std::string value_list(const Values& values, Text text_of) {
    std::vector<std::string> texts;
    texts.reserve(values.size());
    for (const auto& each : values) texts.push_back(std::invoke(text_of, each));
    return shortened_list(texts, described_values_max);
}

/// `names_users` adds the users of basic auth, for a change that would otherwise look like none.
std::string describe_guards(const Options& options, bool names_users) {
    if (service::refuses_everybody(options)) return "nobody";
    std::vector<std::string> logins;
    if (!options.basic_auth.empty()) {
        const std::string users = value_list(options.basic_auth, &service::Credential::user);
        logins.push_back(names_users ? fmt::format("basic auth ({})", printable(users))
                                     : "basic auth");
    }
    if (const auto& login = options.forward_auth) {
        const auto open = shortened_list(login->open_paths, described_values_max);
        logins.push_back(fmt::format("forward auth ({}{}{})", login->application,
                                     open.empty() ? "" : ", not for ", open));
    }
    std::string text = fmt::to_string(fmt::join(logins, " and "));
    if (service::skips_preflights(options)) text += " (not for CORS preflights)";
    const auto add = [&text](const std::string& part, const char* joint) {
        text = text.empty() ? part : part + joint + text;
    };
    if (!options.allow.empty()) {
        add(fmt::format("IP allow list ({})", value_list(options.allow, service::client_text)),
            service::needs_either(options) ? " or " : " and ");
    }
    if (has_links(options)) {
        add(fmt::format("link ({})", value_list(options.share.value(), &service::ShareLink::name)),
            " or ");
    } else if (needs_link(options)) {
        return "nobody (no link is left)";
    }
    if (!options.client_ca.empty()) add("client certificate", " and ");
    if (text.empty()) text = "everybody";
    if (!options.deny.empty()) text += " except " + value_list(options.deny, &Network::text);
    return text;
}

std::string describe_access(const RouteMatcher* receiver, bool names_users) {
    if (receiver == nullptr) return "not served";
    return receiver->is_closed() ? "closed (503)"
                                 : describe_guards(receiver->options(), names_users);
}

bool allows_all(const Options& options) {
    return std::ranges::count(options.allow, 0, &Network::prefix) > 0;
}

bool is_allow_or_login_key(std::string_view name) {
    namespace key = service::option_key;
    return name == key::allow || name == key::basic_auth || name == key::forward_auth;
}

bool adds_way_past_links(const Options& after, const Options& before) {
    return needs_link(before) && !refuses_everybody(before) && has_allow_or_login(after) &&
           !refuses_everybody(after);
}

std::optional<AccessChange> compare_sample(const SiteKey& host, const RouteSample& sample) {
    const RouteMatcher* const before = sample.before;
    const RouteMatcher* const after = sample.after;
    const bool was_served = before != nullptr && !before->is_closed();
    const bool is_served = after != nullptr && !after->is_closed();
    if (!was_served && !is_served) return std::nullopt;
    if (was_served && is_served && service::has_same_guard(before->options(), after->options()))
        return std::nullopt;
    AccessChange change{
        labeled({host.port, host.domain, sample.url}, *(is_served ? after : before)->application),
        describe_access(before, false), describe_access(after, false)};
    // A command that names a site also names the site's alternative URLs.
    change.site.key.path = sample.site_path;
    if (change.before == change.after) {
        change.before = describe_access(before, true);
        change.after = describe_access(after, true);
    }
    if (change.before == change.after) change.after += " (changed)";
    if (before != nullptr && is_served) {
        change.weakened = weakened_keys(after->options(), before->options());
        if (adds_way_past_links(after->options(), before->options())) {
            std::erase_if(change.weakened, is_allow_or_login_key);
            change.weakened.emplace_back(link_requirement);
        }
        const std::vector<std::string_view> missing =
            service::missing_guards(after->options(), before->options());
        change.loses_guard =
            service::without_slash(before->path).size() >
                service::without_slash(after->path).size() ||
            std::ranges::any_of(missing,
                                [&change](std::string_view key) {
                                    // Lists with nothing in common deny everybody, but nobody has
                                    // set that `deny`.
                                    return key != service::option_key::deny ||
                                           std::ranges::count(change.weakened, key) > 0;
                                }) ||
            (allows_all(after->options()) && !before->options().allow.empty() &&
             !allows_all(before->options()));
    }
    change.closes = was_served && after != nullptr && after->is_closed();
    if (sample.kind != RouteSample::Kind::Path && change.weakened.empty()) return std::nullopt;
    return change;
}

/// Returns true if a page takes over another URL of its file, and allows nobody whom it rejected
/// before.
bool only_gains_alias(const service::HostPair& hosts, const RouteSample& sample) {
    if (sample.kind != RouteSample::Kind::Alternative || sample.before == nullptr ||
        sample.after == nullptr)
        return false;
    const RouteMatcher& page = *sample.after;
    const RouteMatcher* const earlier = hosts.before->find(page.path);
    return earlier != nullptr && service::is_alias_of(page.path, sample.url) &&
           service::share_folder(*earlier, page) && service::share_folder(*sample.before, page) &&
           sample.before->contains(page.path) && !service::is_weaker(page, *earlier);
}

bool has_same_effect(const AccessChange& a, const AccessChange& b) {
    return std::tie(a.before, a.after, a.weakened) == std::tie(b.before, b.after, b.weakened);
}

/// Returns the number of compared sites.
std::size_t compare_host(const service::HostPair& hosts, std::vector<AccessChange>& changes) {
    std::map<std::string_view, std::vector<AccessChange>> by_site;
    // The change of the URLs below each path.
    std::map<std::string_view, std::optional<AccessChange>> below;
    const auto repeats_parent = [&below](std::string_view path, const AccessChange& change) {
        for (const std::string_view around : service::paths_around(path)) {
            const auto parent = below.find(around);
            if (around == path || parent == below.end()) continue;
            const std::optional<AccessChange>& outer = parent->second;
            return outer && has_same_effect(*outer, change);
        }
        return false;
    };
    for (const RouteSample& sample : service::sample_routes(hosts)) {
        std::optional<AccessChange> change = compare_sample(hosts.host, sample);
        below.try_emplace(sample.site_path, change);
        if (!change || repeats_parent(sample.site_path, *change)) continue;
        std::vector<AccessChange>& listed = by_site[sample.site_path];
        if (std::ranges::any_of(listed, std::bind_front(has_same_effect, *change))) continue;
        listed.push_back(*change);
        // A new rate limit on the public /feed takes /FEED from the guarded site around it. That is
        // shown, but must not stop the command.
        if (sample.kind == RouteSample::Kind::Capitals || only_gains_alias(hosts, sample))
            change->weakened.clear();
        changes.push_back(*std::move(change));
    }
    return below.size();
}

}  // namespace

LabeledSite labeled(const SiteKey& site, const service::Application& application) {
    const std::string& domain =
        site.domain.empty() ? application.domains.front().text() : site.domain;
    return {site, service::site_text(application, domain, site.path)};
}

std::vector<std::string> weakened_keys(const Options& options, const Options& guard) {
    std::vector<std::string_view> keys = service::weaker_rules(options, guard);
    // Lists that have nothing in common deny everybody, until one list replaces them.
    if (service::refuses_everybody(guard) && guard.allow.empty()) {
        namespace key = service::option_key;
        const bool has_users = !guard.basic_auth.empty() && !options.basic_auth.empty();
        if (has_users && (options.allow.empty() || options.basic_auth != guard.basic_auth)) {
            std::ranges::replace(keys, key::deny, key::basic_auth);
        } else if (!options.allow.empty()) {
            std::ranges::replace(keys, key::deny, key::allow);
        }
    }
    return {keys.begin(), keys.end()};
}

std::optional<std::vector<AccessChange>> compare_access(const service::RouteIndex& before,
                                                        const service::RouteIndex& after) {
    std::vector<AccessChange> changes;
    std::size_t compared = 0;
    for (const service::HostPair& hosts : service::paired_hosts(before, after)) {
        compared += compare_host(hosts, changes);
        if (compared > comparisons_max) return std::nullopt;
    }
    return changes;
}

}  // namespace scrimp::plan
