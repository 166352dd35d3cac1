#include "app/cluster/name_conflicts.h"

#include <algorithm>

namespace scrimp::app {

NameConflicts::NameConflicts(std::string name, const Endpoint& self, bool is_configured)
    : name_(std::move(name)), self_(self), is_configured_(is_configured) {}

void NameConflicts::handle_event(Instant now, const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    if (profile.name != name_ && !met_at_) met_at_ = now;
    cases_.erase({profile.name, profile.endpoint});  // It has the name now.
}

bool NameConflicts::is_ours(const Case& each) const {
    return each.conflict.existing.profile->name == name_;
}

bool NameConflicts::may_give_way(const Case& each) const {
    return is_ours(each) && !is_configured_ && !is_kept_ &&
           (!met_at_ || each.since - *met_at_ < new_for);
}

void NameConflicts::handle_conflict(Instant now, const swim::NameConflict& conflict) {
    const Claim claim{conflict.existing.profile->name, conflict.claimed_by};
    const auto known = cases_.find(claim);
    if (known != cases_.end()) {
        known->second.heard_at = now;
        return;
    }
    if (cases_.size() >= conflicts_max) return;
    Case fresh{.conflict = conflict, .since = now, .heard_at = now, .ask_at = now};
    if (!is_ours(fresh)) fresh.ask_at = now + told_after;
    cases_.emplace(claim, std::move(fresh));
}

void NameConflicts::keep_name() {
    if (met_at_ && status().contested_by.empty()) is_kept_ = true;
}

void NameConflicts::handle_deadline(Instant now) {
    for (auto& [claim, each] : cases_) {
        if (each.ask_at > now) continue;
        each.ask_at = now + ask_again;
        actions_.add(AskForName{claim.first, claim.second});
    }
}

void NameConflicts::handle_answer(Instant now, const swim::NameAnswered& answer) {
    const auto known = cases_.find({answer.name, answer.endpoint});
    if (known == cases_.end()) return;
    if (answer.is_there == true) {
        known->second.absent_since.reset();
        handle_real(now, known->second);
    } else {
        handle_absence(now, known->first, known->second);
    }
}

void NameConflicts::handle_absence(Instant now, const Claim& claim, Case& absent) {
    const bool is_over = absent.absent_since && absent.heard_at < absent.listened_at;
    if (!absent.absent_since) absent.absent_since = now;
    if (is_over || !is_ours(absent)) {
        cases_.erase(Claim(claim));
    } else if (now - *absent.absent_since >= hidden_after) {
        handle_real(now, absent);
    } else {
        absent.listened_at = now;
        absent.ask_at = now + heard_within;
        actions_.add(SyncWithMember{});
    }
}

void NameConflicts::handle_real(Instant now, Case& real) {
    const bool gives_way = may_give_way(real);
    const bool is_lower = self_ < real.conflict.claimed_by;
    const Duration wait = gives_way ? (is_lower ? lower_waits : Duration::zero()) : told_after;
    if (is_ours(real) && !gives_way) actions_.add(SyncWithNamesake{real.conflict.claimed_by});
    if (now - real.since < wait) {
        real.ask_at = real.since + wait;
        return;
    }
    if (gives_way) return actions_.add(TakeOtherName{real.conflict.claimed_by});
    if (!std::exchange(real.is_told, true)) actions_.add(ReportConflict{real.conflict});
}

Instant NameConflicts::next_deadline() const {
    Instant next = never;
    for (const auto& [claim, each] : cases_) next = std::min(next, each.ask_at);
    return next;
}

const swim::NameConflict* NameConflicts::standing() const {
    const Case* found = nullptr;
    for (const auto& [claim, each] : cases_) {
        if (each.is_told && (found == nullptr || is_ours(each))) found = &each;
    }
    return found == nullptr ? nullptr : &found->conflict;
}

NameStatus NameConflicts::status() const {
    NameStatus status{name_};
    for (const auto& [claim, each] : cases_) {
        if (is_ours(each) && !status.is_permanent)
            status = {name_, claim.second.ip_text(), each.is_told};
    }
    return status;
}

}  // namespace scrimp::app
