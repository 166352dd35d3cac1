#include "service/routing/registry.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.h"
#include "service/routing/member_updates.h"
#include "service/routing/option_intake.h"
#include "service/routing/replanning.h"
#include "service/routing/stored_routing.h"

namespace scrimp::service {
namespace {

constexpr Duration changes_timeout = std::chrono::seconds{1};
/// A balancer without routes has no visitors to lose, so it also waits for a repeated fetch.
constexpr Duration first_changes_timeout = std::chrono::seconds{5};

swim::MemberEvent death_of(const std::string& name, const AnnouncedBackend& backend) {
    auto profile = std::make_shared<const swim::Profile>(
        swim::Profile{.name = name, .endpoint = backend.endpoint, .metadata = backend.metadata});
    return {swim::Change::Failed, {.profile = std::move(profile), .state = swim::State::Dead}};
}

}  // namespace

Registry::Registry(std::vector<std::uint16_t> reserved_ports, RoutingPolicy policy,
                   RotationConfig rotation)
    : facts_{{std::move(reserved_ports), std::move(policy), rotation}} {
    facts_.health.history.set_config(rotation);
}

void Registry::restore(Instant now, const std::vector<SnapshotMember>& members,
                       const RoutingMemory& memory, std::int64_t known_at) {
    advance(latest_, now);
    facts_.members.remembered_at = known_at;
    make_plan(std::make_shared<const RoutingTable>(restore_facts(facts_, now, members, memory)));
    if (!memory.logins) exempt_logins(facts_, *plan_);
    await_cluster(now);
}

void Registry::configure(Instant now, const std::function<void(RoutingSettings&)>& edit) {
    advance(latest_, now);
    RoutingSettings& settings = facts_.settings;
    const RoutingSettings before = settings;
    edit(settings);
    if (settings == before) return;
    if (settings.policy.overrides != before.policy.overrides) ++facts_.ledger.policy_revision;
    if (settings.admission != before.admission)
        facts_.members.admission = Admission(settings.admission);
    facts_.members.own_name = settings.own_name;
    facts_.health.history.set_config(settings.rotation);
    note_maintenance(facts_, now, before.maintenance);
    schedule_plan(now);
}

void Registry::handle_clock(Instant now, std::int64_t unix_seconds) {
    advance(latest_, now);
    facts_.members.clock = {unix_seconds, now};
}

void Registry::handle_event(Instant now, const swim::MemberEvent& event) {
    advance(latest_, now);
    SCRIMP_ASSERT(event.member.profile != nullptr);
    const swim::Profile& profile = *event.member.profile;
    Members& members = facts_.members;
    AddressClaims& addresses = *members.addresses;
    if (!members.first_event_at) members.first_event_at = now;
    if (std::exchange(awaits_first_event_, false)) grace_ends_ = now + confirmation_grace;
    const bool is_gone = event.change == swim::Change::Left || event.change == swim::Change::Failed;
    const AnnouncedBackend* const known = members.find(profile.name);
    // A member that is new or confirmed now may have withdrawn something, even if it says nothing.
    const bool is_back =
        !is_gone && (known == nullptr || !known->confirmed) && !facts_.ledger.sites.sites().empty();
    // Failovers depend on whether other balancers and former standbys are members.
    const bool affects_failovers =
        !facts_.ledger.failovers.empty() && (is_gone || known == nullptr);
    const bool is_changed = is_gone
                                ? remove_member(facts_, table(), now, profile.name, event.change)
                                : update_member(facts_, table(), now, profile);
    if (is_gone) {
        addresses.handle_gone(profile.name);
    } else if (event.change == swim::Change::Suspected) {
        addresses.handle_suspected(profile.name);
    } else {
        addresses.handle_member(now, profile.name, profile.endpoint);
    }
    await_changes(profile.name);
    const auto is_confirmed = [](const auto& each) { return each.second.confirmed; };
    if (grace_ends_ != never && std::ranges::all_of(members.backends, is_confirmed))
        grace_ends_ = never;
    // The member's first response brings a plan, which would otherwise have to wait for the pause.
    const bool is_awaited = !is_gone && addresses.is_awaited(profile.name);
    if (addresses.take_changed() || ((is_changed || is_back || affects_failovers) && !is_awaited))
        schedule_plan(now);
}

void Registry::handle_own(Instant now, const swim::Profile& own) {
    update(now, [&](RoutingFacts& facts) {
        const bool is_changed = update_member(facts, table(), now, own);
        facts.members.addresses->handle_self(now, own.name, own.endpoint);
        return facts.members.addresses->take_changed() || is_changed;
    });
}

void Registry::set_host(Instant now, OwnHost host) {
    update(now, [&](RoutingFacts& facts) {
        facts.members.addresses->set_host(now, std::move(host));
        return facts.members.addresses->take_changed();
    });
}

void Registry::handle_name_answered(Instant now, const std::string& member_name,
                                    const Endpoint& endpoint, std::optional<bool> is_there,
                                    bool is_probed) {
    update(now, [&](RoutingFacts& facts) {
        facts.members.addresses->handle_answer(now, member_name, endpoint, is_there, is_probed);
        return facts.members.addresses->take_changed();
    });
}

std::optional<std::size_t> Registry::handle_list(Instant now, const std::string& member_name,
                                                 const ListDigest& digest, const ListText& text,
                                                 const std::string& source) {
    advance(latest_, now);
    const AnnouncedBackend* const backend = members().find(member_name);
    if (backend == nullptr || backend->complete || !backend->told->rest ||
        backend->told->rest->digest != digest)
        return std::nullopt;
    schedule_plan(now);
    if (!update_list(facts_, table(), now, member_name, text, source)) return std::nullopt;
    return backend->in_force().applications.size();
}

void Registry::handle_changes(Instant now, const std::string& member, const std::string& digest,
                              std::vector<OptionChange> changes) {
    advance(latest_, now);
    if (!members().knows(member)) return;
    const bool was_awaited = awaits_changes_of(facts_, member);
    ReceivedChanges& received = facts_.ledger.received[member];
    if (!digest.empty()) received.fetched_digest = digest;
    received.unaccepted = std::move(changes);
    if (accept_changes(facts_, table()) || was_awaited) schedule_plan(now);
    const auto is_awaited = [this](const auto& each) {
        return awaits_changes_of(facts_, each.first);
    };
    if (std::ranges::none_of(members().backends, is_awaited))
        changes_awaited_until_ = Instant::min();
}

void Registry::handle_forgotten(Instant now, std::map<std::string, std::int64_t> members) {
    advance(latest_, now);
    std::map<std::string, std::int64_t>& forgotten = facts_.members.forgotten;
    if (members == forgotten) return;
    for (const auto& [member, until] : members) {
        if (!forgotten.contains(member) || forgotten.at(member) != until)
            facts_.ledger.failovers.forget_standby(member);
    }
    forgotten = std::move(members);
    report_missing([&](const std::string& name) { return facts_.members.is_forgotten(name, now); });
    schedule_plan(now);
}

void Registry::handle_blackout(Instant now) {
    advance(latest_, now);
    Members& members = facts_.members;
    members.remembered_at = members.clock.at(now);
    for (auto& [name, backend] : members.backends) {
        if (!backend.lives_on_the_past()) backend.list_until = now;
        backend.confirmed = false;
    }
    members.addresses->handle_blackout();
    await_cluster(now);
}

void Registry::settle(Instant now) {
    advance(latest_, now);
    if (plan_due_ != never) make_plan(plan_->table);
}

void Registry::update_now(Instant now, const std::function<bool(SiteLedger&)>& edit) {
    settle(now);
    if (edit(facts_.ledger)) make_plan(plan_->table);
}

bool Registry::release(Instant now, std::string_view subject) {
    settle(now);
    const auto is_released = [subject](const Application& each) {
        return is_called(each, subject);
    };
    SiteLedger& ledger = facts_.ledger;
    const bool had_failover = ledger.failovers.release(
        [&](const FailoverRecord& each) { return is_released(each.place); });
    const bool was_remembered =
        ledger.sites.release(members().clock.at(now), subject) || had_failover;
    const std::shared_ptr<const RoutingTable> before = plan_->table;
    // An application keeps the closed places that it has in the previous table.
    RoutingTable reopened = *before;
    if (std::erase_if(reopened.closed, is_released) > 0) {
        ++reopened.revision;
    } else if (!was_remembered) {
        return false;
    }
    make_plan(std::make_shared<const RoutingTable>(std::move(reopened)));
    return was_remembered || table().closed != before->closed;
}

void Registry::handle_deadline(Instant now) {
    advance(latest_, now);
    if (now >= grace_ends_) {
        grace_ends_ = never;
        report_missing([](const std::string&) { return true; });
    }
    facts_.members.addresses->handle_deadline(now);
    if (now < next_plan()) return;
    plan_due_ = never;
    changes_awaited_until_ = Instant::min();
    const auto applications = static_cast<Duration::rep>(members().application_count());
    pause_ends_ =
        now + std::min(rebuild_pause_least + (applications * rebuild_pause_each), rebuild_pause);
    make_plan(plan_->table);
}

std::optional<RegistryAction> Registry::poll_action() {
    const auto take_first = [](auto& queue) {
        RegistryAction action = std::move(queue.front());
        queue.pop_front();
        return action;
    };
    if (!unreported_.empty()) return take_first(unreported_);
    if (!missing_.empty()) return take_first(missing_);
    if (auto ask = facts_.members.addresses->poll_action()) return *std::move(ask);
    if (!std::exchange(has_table_changed_, false)) return std::nullopt;
    return TableChanged{};
}

Instant Registry::next_deadline() const {
    return std::min({grace_ends_, next_plan(), members().addresses->next_deadline()});
}

std::optional<std::uint64_t> Registry::settled_revision() const {
    if (plan_due_ != never) return std::nullopt;
    return table().revision;
}

std::optional<std::uint64_t> Registry::revision_with(const std::string& member_name,
                                                     const ListDigest& digest) const {
    const AnnouncedBackend* const backend = members().find(member_name);
    if (backend == nullptr || !backend->complete || members().addresses->is_awaited(member_name) ||
        awaits_changes_of(facts_, member_name) || digest_of(text_of(backend->metadata)) != digest)
        return std::nullopt;
    return settled_revision();
}

void Registry::schedule_plan(Instant now) {
    if (plan_due_ == never) plan_due_ = std::max(now, pause_ends_);
}

Instant Registry::next_plan() const {
    return std::max(std::min(plan_due_, plan_->valid_until), changes_awaited_until_);
}

void Registry::make_plan(const std::shared_ptr<const RoutingTable>& previous) {
    auto next = std::make_shared<const RoutingPlan>(replan(facts_, previous, latest_));
    std::ranges::set_difference(next->refusals, plan_->refusals, std::back_inserter(unreported_));
    const bool is_changed = next->table->revision != table().revision;
    plan_ = std::move(next);
    has_table_changed_ = has_table_changed_ || is_changed;
    // A rival may have taken over the site for which it has sent changes.
    if (is_changed && accept_changes(facts_, table())) schedule_plan(latest_);
}

/// From now on, all members are only remembered.
void Registry::await_cluster(Instant now) {
    awaits_first_event_ = !members().backends.empty();
    grace_ends_ = awaits_first_event_ ? now + confirmation_grace : never;
}

/// Delays the next plan if the member announces changes that are not fetched yet.
void Registry::await_changes(const std::string& name) {
    if (!awaits_changes_of(facts_, name) ||
        members().admission_of(name, *members().find(name)).closed())
        return;
    schedule_plan(latest_);
    if (changes_awaited_until_ != Instant::min()) return;
    changes_awaited_until_ =
        latest_ + (table().routes.empty() ? first_changes_timeout : changes_timeout);
}

void Registry::report_missing(const std::function<bool(const std::string&)>& is_meant) {
    for (const auto& [name, backend] : members().backends) {
        if (!backend.confirmed && is_meant(name)) missing_.push_back({death_of(name, backend)});
    }
}

}  // namespace scrimp::service
