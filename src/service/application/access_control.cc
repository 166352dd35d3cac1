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

}  // namespace

bool has_guard(const Options& options) {
    return !options.allow.empty() || !options.deny.empty() || !options.basic_auth.empty();
}

bool skips_preflights(const Options& options) {
    return !options.basic_auth.empty() && options.skip_auth_preflight.value_or(false);
}

bool has_same_guard(const Options& a, const Options& b) {
    return &a == &b || (a.allow == b.allow && a.deny == b.deny && a.basic_auth == b.basic_auth &&
                        skips_preflights(a) == skips_preflights(b));
}

std::vector<std::string_view> guard_difference(const Options& a, const Options& b) {
    std::vector<std::string_view> keys;
    if (a.allow != b.allow) keys.push_back(option_key::allow);
    if (a.deny != b.deny) keys.push_back(option_key::deny);
    if (a.basic_auth != b.basic_auth) keys.push_back(option_key::basic_auth);
    if (skips_preflights(a) != skips_preflights(b)) keys.push_back(option_key::skip_auth_preflight);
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
    if (!guard.basic_auth.empty() && !skips_preflights(guard) && skips_preflights(options)) {
        keys.push_back(option_key::skip_auth_preflight);
    }
    return keys;
}

Options place_options(const Options& options) {
    return {.paths = options.paths,
            .allow = options.allow,
            .deny = options.deny,
            .basic_auth = options.basic_auth,
            .skip_auth_preflight = options.skip_auth_preflight,
            .error_page = options.error_page};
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
    bool all_skip_preflights = true;
    bool too_many = false;
    for (const Options* const each : announced) {
        denied = united(denied, each->deny);
        if (!each->allow.empty()) allowed = allowed ? in_both(*allowed, each->allow) : each->allow;
        too_many |= std::max(denied.size(), allowed ? allowed->size() : 0) > guard_networks_max;
        if (too_many) break;
        if (each->basic_auth.empty()) continue;
        all_skip_preflights = all_skip_preflights && skips_preflights(*each);
        if (first_known == nullptr) {
            first_known = &each->basic_auth;
            known = each->basic_auth;
            continue;
        }
        std::vector<Credential> common;
        std::ranges::set_intersection(*known, each->basic_auth, std::back_inserter(common));
        known = std::move(common);
    }
    settled.deny = std::move(denied);
    if (known) {
        settled.basic_auth = known->empty() ? *first_known : *std::move(known);
        if (skips_preflights(settled) != all_skip_preflights) {
            settled.skip_auth_preflight = all_skip_preflights;
        }
    }
    if (too_many || (allowed && allowed->empty())) return refuse_everybody(settled);
    if (allowed) settled.allow = *std::move(allowed);
}

void add_missing_rules(Options& settled, const Options& earlier) {
    if (settled.allow.empty()) settled.allow = earlier.allow;
    if (settled.deny.empty()) settled.deny = earlier.deny;
    if (!settled.basic_auth.empty()) return;
    settled.basic_auth = earlier.basic_auth;
    settled.skip_auth_preflight = earlier.skip_auth_preflight;
}

}  // namespace scrimp::service
