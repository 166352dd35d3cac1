#include "service/application/access_control.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "base/endpoint.h"
#include "base/sorted.h"

namespace scrimp::service {
namespace {

bool is_within(const Network& inner, const Network& outer) {
    return inner.prefix >= outer.prefix && outer.contains(inner.base);
}

/// The intersection. Two networks either contain one another or have nothing in common.
std::vector<Network> in_both(const std::vector<Network>& a, const std::vector<Network>& b) {
    std::vector<Network> common;
    for (const Network& one : a) {
        for (const Network& other : b) {
            if (is_within(one, other)) {
                common.push_back(one);
            } else if (is_within(other, one)) {
                common.push_back(other);
            }
        }
    }
    sort_and_deduplicate(common);
    return common;
}

template <class Value>
std::vector<Value> united(const std::vector<Value>& a, const std::vector<Value>& b) {
    std::vector<Value> all;
    std::ranges::set_union(a, b, std::back_inserter(all));
    return all;
}

const std::vector<Network>& all_networks() {
    static const std::vector<Network> all = {{.base = *parse_ip("::")},
                                             {.base = *parse_ip("0.0.0.0")}};
    return all;
}

template <class Value>
std::vector<Value> shared_by(const std::vector<Value>& a, const std::vector<Value>& b) {
    std::vector<Value> common;
    std::ranges::set_intersection(a, b, std::back_inserter(common));
    return common;
}

/// Whether `satisfy` concerns one of its rules.
bool has_allow_or_login(const Options& options) {
    return !options.allow.empty() || has_login(options);
}

bool is_same_service(const ForwardAuth& a, const ForwardAuth& b) {
    return a.application == b.application && a.path == b.path;
}

/// Merges `forward-auth` and `client-ca`, and the exceptions from a login.
void merge_logins(Options& settled, std::span<const Options* const> announced) {
    std::optional<ForwardAuth> login;
    bool skips = true;
    bool is_either = true;
    for (const Options* const each : announced) {
        if (settled.client_ca.empty()) settled.client_ca = each->client_ca;
        skips = skips && (!has_login(*each) || skips_preflights(*each));
        is_either = is_either && (!has_allow_or_login(*each) || needs_either(*each));
        if (!each->forward_auth) continue;
        if (!login) login = each->forward_auth;
        login->headers = united(login->headers, each->forward_auth->headers);
        login->open_paths = shared_by(login->open_paths, each->forward_auth->open_paths);
    }
    if (login) settled.forward_auth = std::move(login);
    if (!has_login(settled)) return;
    if (skips_preflights(settled) != skips) settled.skip_auth_preflight = skips;
    if ((settled.satisfy == Satisfy::Any) != is_either) {
        settled.satisfy = is_either ? Satisfy::Any : Satisfy::All;
    }
}

}  // namespace

bool has_guard(const Options& options) {
    return has_allow_or_login(options) || !options.deny.empty() || !options.client_ca.empty();
}

bool has_guard_of_level_4(const Options& options) {
    return options.forward_auth || !options.client_ca.empty();
}

bool has_login(const Options& options) {
    return !options.basic_auth.empty() || options.forward_auth;
}

bool needs_either(const Options& options) {
    return options.satisfy == Satisfy::Any && !options.allow.empty() && has_login(options);
}

bool skips_preflights(const Options& options) {
    return has_login(options) && options.skip_auth_preflight.value_or(false);
}

bool has_same_guard(const Options& a, const Options& b) {
    return &a == &b || guard_difference(a, b).empty();
}

std::vector<std::string_view> guard_difference(const Options& a, const Options& b) {
    std::vector<std::string_view> keys;
    if (a.allow != b.allow) keys.push_back(option_key::allow);
    if (a.deny != b.deny) keys.push_back(option_key::deny);
    if (a.basic_auth != b.basic_auth) keys.push_back(option_key::basic_auth);
    if (a.forward_auth != b.forward_auth) keys.push_back(option_key::forward_auth);
    if (a.client_ca != b.client_ca) keys.push_back(option_key::client_ca);
    if (skips_preflights(a) != skips_preflights(b)) keys.push_back(option_key::skip_auth_preflight);
    if (needs_either(a) != needs_either(b)) keys.push_back(option_key::satisfy);
    return keys;
}

std::vector<std::string_view> weaker_rules(const Options& options, const Options& guard) {
    const auto covers = [](const std::vector<Network>& outer, const std::vector<Network>& inner) {
        return std::ranges::all_of(inner, [&](const Network& each) {
            return std::ranges::any_of(
                outer, [&](const Network& around) { return is_within(each, around); });
        });
    };
    std::vector<std::string_view> keys;
    if (refuses_everybody(options)) return keys;
    if (!guard.allow.empty() && (options.allow.empty() || !covers(guard.allow, options.allow))) {
        keys.push_back(option_key::allow);
    }
    if (!covers(options.deny, guard.deny)) keys.push_back(option_key::deny);
    if (!guard.basic_auth.empty() &&
        (options.basic_auth.empty() ||
         !std::ranges::includes(guard.basic_auth, options.basic_auth))) {
        keys.push_back(option_key::basic_auth);
    }
    if (const auto& login = guard.forward_auth;
        login && (!options.forward_auth || !is_same_service(*login, *options.forward_auth) ||
                  !std::ranges::includes(login->open_paths, options.forward_auth->open_paths))) {
        keys.push_back(option_key::forward_auth);
    }
    if (!guard.client_ca.empty() && options.client_ca != guard.client_ca) {
        keys.push_back(option_key::client_ca);
    }
    if (has_login(guard) && !skips_preflights(guard) && skips_preflights(options)) {
        keys.push_back(option_key::skip_auth_preflight);
    }
    if (has_allow_or_login(guard) && !needs_either(guard) && needs_either(options)) {
        keys.push_back(option_key::satisfy);
    }
    return keys;
}

Options place_options(const Options& options) {
    return {.paths = options.paths,
            .allow = options.allow,
            .deny = options.deny,
            .basic_auth = options.basic_auth,
            .skip_auth_preflight = options.skip_auth_preflight,
            .error_page = options.error_page,
            .forward_auth = options.forward_auth,
            .satisfy = options.satisfy,
            .client_ca = options.client_ca};
}

void refuse_everybody(Options& options) {
    options.allow.clear();
    options.deny = all_networks();
}

bool refuses_everybody(const Options& options) {
    return options.deny == all_networks();
}

void merge_guards(Options& settled, std::span<const Options* const> announced) {
    std::vector<Network> denied;
    std::optional<std::vector<Network>> allowed;
    std::optional<std::vector<Credential>> known;
    const std::vector<Credential>* first_known = nullptr;
    bool too_many = false;
    for (const Options* const each : announced) {
        denied = united(denied, each->deny);
        if (!each->allow.empty()) allowed = allowed ? in_both(*allowed, each->allow) : each->allow;
        too_many |= std::max(denied.size(), allowed ? allowed->size() : 0) > guard_networks_max;
        if (too_many) break;
        if (each->basic_auth.empty()) continue;
        if (first_known == nullptr) {
            first_known = &each->basic_auth;
            known = each->basic_auth;
            continue;
        }
        known = shared_by(*known, each->basic_auth);
    }
    settled.deny = std::move(denied);
    if (known) settled.basic_auth = known->empty() ? *first_known : *std::move(known);
    merge_logins(settled, announced);
    if (too_many || (allowed && allowed->empty())) return refuse_everybody(settled);
    if (allowed) settled.allow = *std::move(allowed);
}

void add_missing_rules(Options& settled, const Options& earlier) {
    const bool takes_allow = settled.allow.empty() && !earlier.allow.empty();
    const bool takes_login = (settled.basic_auth.empty() && !earlier.basic_auth.empty()) ||
                             (!settled.forward_auth && earlier.forward_auth);
    // An exception holds only if it did for the rules of both.
    if (takes_login && (!has_login(settled) || skips_preflights(settled))) {
        settled.skip_auth_preflight = earlier.skip_auth_preflight;
    }
    if ((takes_allow || takes_login) &&
        (!has_allow_or_login(settled) || settled.satisfy == Satisfy::Any)) {
        settled.satisfy = earlier.satisfy;
    }
    if (takes_allow) settled.allow = earlier.allow;
    if (settled.deny.empty()) settled.deny = earlier.deny;
    if (settled.basic_auth.empty()) settled.basic_auth = earlier.basic_auth;
    if (!settled.forward_auth) settled.forward_auth = earlier.forward_auth;
    if (settled.client_ca.empty()) settled.client_ca = earlier.client_ca;
}

}  // namespace scrimp::service
