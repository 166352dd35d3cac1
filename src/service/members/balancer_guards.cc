#include "service/members/balancer_guards.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"

namespace scrimp::service {

void visit_fields(StructFields& json, BalancerGuard& guard) {
    constexpr FieldLimits short_text{.chars = 255};
    json.required("subject", guard.subject, short_text);
    json.required("key", guard.key, short_text);
    json.required("digest", guard.digest, short_text);
}

std::vector<BalancerGuard> balancer_guards(const RoutingPolicy& policy) {
    std::vector<BalancerGuard> guards;
    for (const auto& [subject, rule] : policy.overrides) {
        for (const std::string_view key : said_keys(rule.said)) {
            if (!is_access_key(key)) continue;
            guards.push_back({subject, std::string(key),
                              digest_of(render_options(only_option(key, rule.said))).text()});
        }
        for (const std::string_view key : rule.unsaid) {
            if (is_access_key(key)) guards.push_back({subject, std::string(key)});
        }
    }
    return guards;
}

std::vector<std::string> differing_guards(std::span<const BalancerGuard> own,
                                          std::span<const BalancerGuard> other) {
    std::map<std::string, std::vector<std::string>> digests;
    for (const auto guards : {own, other}) {
        for (const BalancerGuard& each : guards) {
            digests[fmt::format("{} of {}", each.key, each.subject)].push_back(each.digest);
        }
    }
    std::vector<std::string> differing;
    for (const auto& [name, both] : digests) {
        const bool is_intended = std::ranges::any_of(both, &std::string::empty);
        if (!is_intended && (both.size() == 1 || both.front() != both.back()))
            differing.push_back(name);
    }
    return differing;
}

Json portable_guards(const RoutingPolicy& policy) {
    Json setting;
    for (const auto& [subject, rule] : policy.overrides) {
        if (!rule.said.client_ca.empty()) return {};
        const Json options = options_object(rule.said);
        for (const auto& [key, value] : options.items()) {
            if (is_access_key(key)) setting[subject][key] = value;
        }
    }
    return setting;
}

}  // namespace scrimp::service
