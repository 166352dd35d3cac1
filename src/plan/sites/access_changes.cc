#include "plan/sites/access_changes.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "plan/input/site.h"
#include "service/application/access_control.h"
#include "service/routing/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

using service::Options;
using service::PathOwner;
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
        add(fmt::format("IP allow list ({})", value_list(options.allow, &Network::text)),
            service::needs_either(options) ? " or " : " and ");
    }
    if (!options.client_ca.empty()) add("client certificate", " and ");
    if (text.empty()) text = "everybody";
    if (!options.deny.empty()) text += " except " + value_list(options.deny, &Network::text);
    return text;
}

std::string describe_access(const PathOwner& owner, bool names_users) {
    if (owner.application == nullptr) return "not served";
    if (owner.route == nullptr) return "closed (503)";
    return describe_guards(*owner.application->options, names_users);
}

std::optional<AccessChange> compare_site(const SiteKey& site, const PathOwner& before,
                                         const PathOwner& after) {
    const bool has_both = before.application != nullptr && after.application != nullptr;
    if (before.route == nullptr && after.route == nullptr) return std::nullopt;
    const bool is_served_in_both = before.route != nullptr && after.route != nullptr;
    if (is_served_in_both &&
        service::has_same_guard(*before.application->options, *after.application->options))
        return std::nullopt;
    AccessChange change{labeled(site, *(after.route != nullptr ? after : before).application),
                        describe_access(before, false), describe_access(after, false)};
    if (change.before == change.after) {
        change.before = describe_access(before, true);
        change.after = describe_access(after, true);
    }
    if (change.before == change.after) change.after += " (changed)";
    if (has_both && after.route != nullptr)
        change.weakened = weakened_keys(*after.application->options, *before.application->options);
    return change;
}

/// Returns the number of compared paths.
std::size_t compare_host(const SiteKey& host, const service::HostIndex& before,
                         const service::HostIndex& after, std::vector<AccessChange>& changes) {
    std::set<std::string> paths;
    for (const service::HostPaths* const each : {before.of(host), after.of(host)}) {
        if (each == nullptr) continue;
        for (const auto& [path, owner] : each->owners) paths.insert(path);
    }
    std::map<std::string_view, std::optional<AccessChange>> compared;
    for (const std::string& path : paths) {
        const SiteKey site{host.port, host.domain, path};
        auto change = compare_site(site, before.receiver_of(site), after.receiver_of(site));
        const std::vector<std::string_view> around = service::paths_around(path);
        const auto parent = std::ranges::find_if(
            around, [&compared](std::string_view each) { return compared.contains(each); });
        const auto repeats = [&change](const std::optional<AccessChange>& outer) {
            return outer && outer->before == change->before && outer->after == change->after &&
                   outer->weakened == change->weakened;
        };
        if (change && (parent == around.end() || !repeats(compared[*parent])))
            changes.push_back(*change);
        compared[path] = std::move(change);
    }
    return paths.size();
}

}  // namespace

LabeledSite labeled(const SiteKey& site, const service::Application& application) {
    const std::string& domain =
        site.domain.empty() ? application.domains.front().text() : site.domain;
    return {site, site_text(application, domain, site.path)};
}

std::vector<std::string> weakened_keys(const Options& options, const Options& guard) {
    std::vector<std::string_view> keys = service::weaker_rules(options, guard);
    // Backends whose allow lists have nothing in common deny everybody, until they agree again.
    const bool was_disputed =
        service::refuses_everybody(guard) && guard.allow.empty() && !options.allow.empty();
    if (was_disputed)
        std::ranges::replace(keys, service::option_key::deny, service::option_key::allow);
    return {keys.begin(), keys.end()};
}

std::optional<std::vector<AccessChange>> compare_access(const service::HostIndex& before,
                                                        const service::HostIndex& after) {
    std::vector<AccessChange> changes;
    std::size_t compared = 0;
    for (const service::HostIndex* const index : {&before, &after}) {
        for (const auto& [host, paths] : index->all()) {
            if (index == &after && before.all().contains(host)) continue;
            compared += compare_host(host, before, after, changes);
            if (compared > comparisons_max) return std::nullopt;
        }
    }
    return changes;
}

}  // namespace scrimp::plan
