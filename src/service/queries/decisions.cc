#include "service/queries/decisions.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <tuple>

#include "service/sites/site_memory.h"
#include "swim/types.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static std::string_view name_of(Decision::Kind kind) {
    constexpr std::array names{"left", "forgotten", "maintenance"};
    return names[static_cast<std::size_t>(kind)];
}

static void visit_fields(StructFields& json, Decision& decision) {
    auto& [member, application] = decision.target;
    json.check(json.named("kind", decision.kind, Decision::Kind::Maintenance));
    json.required("node", member);
    json.unless_empty("application", application, any_text);
    json.required("on", decision.is_on);
    json.unless_empty("reason", decision.reason, {.chars = maintenance_words_max});
    json.required("version", decision.version);
    json.check(!member.empty() && member.size() <= 4 * swim::name_bytes_max);
    json.check(application.empty() || Name::parse(application));
}

namespace {

struct DecisionList {
    std::vector<Decision> decisions;
};

void visit_fields(StructFields& json, DecisionList& list) {
    json.unless_empty("decisions", list.decisions, {.entries = decisions_max});
}

bool lasts(const Decision& decision) {
    return decision.kind == Decision::Kind::Maintenance && decision.is_on;
}

bool has_expired(std::int64_t now, const Decision& decision) {
    // The end of a maintenance must outlast the longest absence of a balancer.
    return decision.kind != Decision::Kind::Maintenance &&
           decision.version / versions_per_second + site_keep_seconds <= now;
}

}  // namespace

void Decisions::decide(std::int64_t now, Decision decision) {
    const auto renew = [now](Decision& known) {
        known.version = std::max(known.version + 1, now * versions_per_second);
    };
    if (!decision.is_on && decision.target.application.empty()) {
        for (auto& [key, known] : all_) {
            if (known.kind != decision.kind || !known.is_on) continue;
            if (known.target.member_name != decision.target.member_name) continue;
            known.is_on = false;
            renew(known);
        }
    }
    Decision& known = all_[{decision.kind, decision.target}];
    decision.version = known.version;
    known = std::move(decision);
    renew(known);
    prune(now);
}

bool Decisions::handle_joined(std::int64_t now, const std::string& member) {
    bool was_gone = false;
    for (const Decision::Kind kind : {Decision::Kind::Left, Decision::Kind::Forgotten}) {
        const auto known = all_.find({kind, {member}});
        if (known == all_.end() || !known->second.is_on) continue;
        decide(now, {.kind = kind, .target = {member}, .is_on = false});
        was_gone = true;
    }
    return was_gone;
}

std::vector<Decision> Decisions::merge(std::int64_t now, const std::vector<Decision>& decisions) {
    std::vector<Decision> news;
    for (const Decision& each : decisions) {
        if (has_expired(now, each)) continue;
        const auto [at, is_new] = all_.try_emplace({each.kind, each.target}, each);
        Decision& known = at->second;
        const bool is_later = std::tie(each.version, each.is_on, each.reason) >
                              std::tie(known.version, known.is_on, known.reason);
        if (is_new || is_later) news.push_back(known = each);
    }
    std::ranges::stable_sort(news, {}, &Decision::version);
    prune(now);
    return news;
}

void Decisions::prune(std::int64_t now) {
    std::erase_if(all_, [now](const auto& each) { return has_expired(now, each.second); });
    if (all_.size() <= decisions_max) return;
    std::vector<Decision> by_worth = all();
    std::ranges::sort(by_worth, {},
                      [](const Decision& each) { return std::pair(lasts(each), each.version); });
    by_worth.resize(all_.size() - decisions_max);
    for (const Decision& each : by_worth) all_.erase({each.kind, each.target});
}

std::vector<Decision> Decisions::all() const {
    std::vector<Decision> decisions;
    decisions.reserve(all_.size());
    for (const auto& [key, decision] : all_) decisions.push_back(decision);
    return decisions;
}

std::map<std::string, std::int64_t> Decisions::machines(Decision::Kind kind) const {
    std::map<std::string, std::int64_t> found;
    for (const auto& [key, each] : all_) {
        if (each.kind != kind || !each.is_on) continue;
        found[each.target.member_name] = each.version / versions_per_second;
    }
    return found;
}

void write_decisions(Json& object, const std::vector<Decision>& decisions) {
    object = struct_json(DecisionList{decisions}, std::move(object));
}

std::vector<Decision> read_decisions(const Json& object, std::size_t* skipped) {
    DecisionList list;
    if (!StructFields::read(object, list, skipped) && skipped != nullptr) ++*skipped;
    return list.decisions;
}

}  // namespace scrimp::service
