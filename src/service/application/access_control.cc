#include "service/application/access_control.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/endpoint.h"
#include "service/application/option_rows.h"

namespace scrimp::service {
namespace {

const std::vector<Network>& all_networks() {
    static const std::vector<Network> all = {{.base = *parse_ip("::")},
                                             {.base = *parse_ip("0.0.0.0")}};
    return all;
}

/// The keys of the guards for whose rows `holds` is true.
template <class Holds>
std::vector<std::string_view> guards_where(Holds holds) {
    return keys_where([&]<class Row>(const Row& row) {
        if constexpr (Row::is_guard) return holds(row);
        return false;
    });
}

bool has_guard_of(GuardKind kind, const Options& options) {
    bool has = false;
    for_each_guard([&](const auto& row) { has |= row.role.kind == kind && row.is_set(options); });
    return has;
}

/// Returns true if `options` may allow a client that this one rule of `guard` rejects.
template <class Row>
bool is_weaker_in(const Row& row, const Options& options, const Options& guard) {
    const bool has_both = row.is_set(guard) && row.is_set(options);
    const bool admits_more =
        has_both && row.role.admits_more(options.*row.member, guard.*row.member);
    const bool is_missing = row.is_set(guard) && !row.is_set(options);
    switch (row.role.kind) {
        case GuardKind::Absolute:
            break;
        case GuardKind::Address:
        case GuardKind::Login:
            if (needs_link(options)) return false;
            if (needs_link(guard)) return row.is_set(options);
            break;
        case GuardKind::Link:
            if (!row.is_set(guard)) return has_allow_or_login(guard) && has_links(options);
            return admits_more || (is_missing && !has_allow_or_login(options));
    }
    return admits_more || is_missing;
}

/// An exception holds only if it does for all backends whose rules it concerns.
void merge_exceptions(Options& settled, std::span<const Options* const> announced) {
    if (!has_login(settled)) return;
    const bool skips = std::ranges::all_of(announced, [](const Options* each) {
        return !has_login(*each) || skips_preflights(*each);
    });
    const bool is_either = std::ranges::all_of(announced, [](const Options* each) {
        return !has_allow_or_login(*each) || needs_either(*each);
    });
    if (skips_preflights(settled) != skips) settled.skip_auth_preflight = skips;
    if ((settled.satisfy == Satisfy::Any) != is_either) {
        settled.satisfy = is_either ? Satisfy::Any : Satisfy::All;
    }
}

}  // namespace

bool is_access_key(std::string_view key) {
    bool is = false;
    for_each_option([&](const auto& row) { is |= row.controls_access && row.key == key; });
    return is;
}

std::vector<std::string_view> guards_of(const Options& options) {
    return guards_where([&](const auto& row) { return row.is_set(options); });
}

std::uint64_t guard_level(const Options& options) {
    std::uint64_t level = 0;
    for_each_guard([&](const auto& row) {
        if (row.is_set(options)) level = std::max(level, row.level(options));
    });
    return level;
}

bool has_guard(const Options& options) {
    return guard_level(options) > 0;
}

bool has_login(const Options& options) {
    return has_guard_of(GuardKind::Login, options);
}

bool has_allow_or_login(const Options& options) {
    return has_guard_of(GuardKind::Address, options) || has_login(options);
}

bool has_links(const Options& options) {
    return options.share && !options.share->empty();
}

bool needs_link(const Options& options) {
    return options.share && !has_allow_or_login(options);
}

bool needs_either(const Options& options) {
    return options.satisfy == Satisfy::Any && has_guard_of(GuardKind::Address, options) &&
           has_login(options);
}

bool skips_preflights(const Options& options) {
    return has_login(options) && options.skip_auth_preflight.value_or(false);
}

bool has_same_guard(const Options& a, const Options& b) {
    return &a == &b || guard_difference(a, b).empty();
}

std::vector<std::string_view> guard_difference(const Options& a, const Options& b) {
    auto keys = guards_where([&](const auto& row) { return a.*row.member != b.*row.member; });
    if (skips_preflights(a) != skips_preflights(b)) keys.push_back(option_key::skip_auth_preflight);
    if (needs_either(a) != needs_either(b)) keys.push_back(option_key::satisfy);
    return keys;
}

std::vector<std::string_view> missing_guards(const Options& options, const Options& guard) {
    return guards_where([&](const auto& row) { return row.is_set(guard) && !row.is_set(options); });
}

std::vector<std::string_view> weaker_rules(const Options& options, const Options& guard) {
    if (refuses_everybody(options)) return {};
    auto keys = guards_where([&](const auto& row) { return is_weaker_in(row, options, guard); });
    if (has_login(guard) && !skips_preflights(guard) && skips_preflights(options)) {
        keys.push_back(option_key::skip_auth_preflight);
    }
    if (has_allow_or_login(guard) && !needs_either(guard) && needs_either(options)) {
        keys.push_back(option_key::satisfy);
    }
    return keys;
}

Options place_options(const Options& options) {
    Options place{.paths = options.paths, .error_page = options.error_page};
    for_each_option([&](const auto& row) {
        if (row.controls_access) place.*row.member = options.*row.member;
    });
    return place;
}

Options only_rule(const Options& options, std::string_view key) {
    Options rule{.paths = options.paths};
    for_each_guard([&](const auto& row) {
        if (row.key == key) rule.*row.member = options.*row.member;
    });
    if (has_login(rule)) rule.skip_auth_preflight = options.skip_auth_preflight;
    if (needs_either(options) && has_allow_or_login(rule)) rule.satisfy = Satisfy::Any;
    return rule;
}

void refuse_everybody(Options& options) {
    options.allow.clear();
    options.deny = all_networks();
}

bool refuses_everybody(const Options& options) {
    return options.deny == all_networks();
}

void add_bans(Options& path, const Options& around) {
    if (around.deny.empty() || refuses_everybody(path)) return;
    const std::array lists{&std::as_const(path.deny), &around.deny};
    const auto all = refuses_everybody(around) ? std::nullopt : guard_rule::deny.merge(lists);
    if (!all) return refuse_everybody(path);
    path.deny = *all;
}

void merge_guards(Options& settled, std::span<const Options* const> announced) {
    bool admits_nobody = false;
    for_each_guard([&]<class Member, class Rule>(const OptionRow<Member, Rule>& row) {
        std::vector<const Member*> values;
        for (const Options* const each : announced) {
            if (row.is_set(*each)) values.push_back(&(each->*row.member));
        }
        if (values.empty()) return;
        std::optional<Member> merged = row.role.merge(values);
        admits_nobody |= !merged;
        if (merged) settled.*row.member = *std::move(merged);
    });
    merge_exceptions(settled, announced);
    const auto passes_no_links = [](const Options* each) {
        return !each->share && has_allow_or_login(*each);
    };
    if (settled.share && std::ranges::any_of(announced, passes_no_links)) {
        settled.share->clear();
        admits_nobody |=
            std::ranges::any_of(announced, [](const Options* each) { return needs_link(*each); });
    }
    if (admits_nobody) refuse_everybody(settled);
}

void add_missing_rules(Options& settled, const Options& earlier) {
    Options taken;
    for_each_guard([&](const auto& row) {
        if (!row.is_set(settled)) taken.*row.member = earlier.*row.member;
    });
    // The links may belong to the site around a path, and must not pass the path's own guard.
    if (has_allow_or_login(settled)) taken.share.reset();
    // An exception holds only if it did for the rules of both.
    if (has_login(taken) && (!has_login(settled) || skips_preflights(settled))) {
        settled.skip_auth_preflight = earlier.skip_auth_preflight;
    }
    if (has_allow_or_login(taken) &&
        (!has_allow_or_login(settled) || settled.satisfy == Satisfy::Any)) {
        settled.satisfy = earlier.satisfy;
    }
    for_each_guard([&](const auto& row) {
        if (row.is_set(taken)) settled.*row.member = std::move(taken.*row.member);
    });
}

}  // namespace scrimp::service
