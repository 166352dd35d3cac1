#include "service/routing/claims.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// The wall clock may jump, so its deadlines are checked at least this often.
constexpr std::int64_t permit_check_seconds = 60;
constexpr std::int64_t vacancy_check_seconds_min = 60;
constexpr std::int64_t vacancy_check_seconds_max = 3600;

/// Returns true if a remembered path has a password or a link that the site around it has revoked
/// since.
bool has_revoked_user(const RuleRecord& rule, const SiteMemory& sites) {
    SiteOption option{SiteKey::first_of(rule.application), rule.key};
    if (rule.is_announced || (rule.key != option_key::basic_auth && rule.key != option_key::share))
        return false;
    while (!option.site.path.empty() && sites.find(option) == nullptr)
        option.site.path.resize(option.site.path.rfind('/'));
    const OptionInForce* const found = sites.find(option);
    return found != nullptr &&
           found->change.history.revokes_any(digests_of(*rule.application.options));
}

/// Returns the options that the backend itself announces for this application, if they have a
/// guard.
const Options* announced_guards(const AnnouncedBackend& backend, const Application& application) {
    const std::vector<Application>& all = backend.announced().applications;
    for (const auto& each :
         std::ranges::equal_range(all, application.name, {}, &Application::name)) {
        if (each.application_port == application.application_port && has_guard(*each.options) &&
            SiteKey::all_of(each) == SiteKey::all_of(application))
            return &*each.options;
    }
    return nullptr;
}

class ClaimCollector {
  public:
    explicit ClaimCollector(Planning& planning)
        : planning_(planning), facts_(planning.facts), refusals_(planning.refusals) {}

    Claims collect() && {
        for (const auto& [name, backend] : facts_.members.backends) add_member(name, backend);
        add_vacant_sites();
        add_remembered_guards();
        if (!facts_.health.is_assumed_healthy) decide_failovers();
        list_unused_rules();
        return std::move(claims_);
    }

  private:
    /// The result is not empty, and lives as long as the claims.
    std::vector<const Application*> parts_of(const std::string& name,
                                             const Application& application) {
        std::vector<const Application*> parts;
        for (Application& part : overridden_parts(facts_, name, application, &used_rules_))
            parts.push_back(&claims_.applications.emplace_back(std::move(part)));
        if (parts.empty()) parts.push_back(&application);
        return parts;
    }

    void add_unrouted(const StandingGuard& guard, ClosingRight right) {
        claims_.unrouted.push_back({guard, has_guard(*guard.application->options), right});
    }

    void refuse_unreadable(const AnnouncedBackend& backend) {
        const std::string& member = backend.shown_name;
        for (const std::string* fault : {&backend.fault, &backend.list_fault}) {
            if (!fault->empty()) refusals_.add(member, "", *fault);
        }
        for (const Announcement* const each : {backend.told.get(), &backend.in_force()}) {
            for (const Rejection& rejection : each->rejections) {
                refusals_.add(member, rejection.application,
                              {rejection.kind, refusal_details(rejection.kind, rejection.reason)});
            }
            if (!backend.list) break;
        }
    }

    /// An application that admission rejects claims nothing. If only the member's address is wrong,
    /// its places are closed.
    void add_member(const std::string& name, const AnnouncedBackend& backend) {
        using enum ClosingRight;
        refuse_unreadable(backend);
        const std::string& member = backend.shown_name;
        const Announcement& announcement = backend.in_force();
        const AdmissionDecision decision = facts_.members.admission_of(name, backend);
        if (const auto expires = decision.expires()) {
            const std::int64_t left = *expires - facts_.members.clock.unix_seconds;
            expire_in(left > 0 ? std::min(left, permit_check_seconds) : permit_check_seconds);
        }
        const auto rejection_of = [&decision](const Application& each) {
            return decision.closed() ? decision.closed() : decision.refusal(each);
        };
        for (const Application& each : announcement.misread) {
            add_unrouted({&each, &member, false, !refuses_everybody(*each.options)},
                         rejection_of(each) ? None : FreePlaces);
        }
        std::optional<RefusalCause> whole = decision.closed();
        if (!whole) whole = facts_.members.addresses->refusal(name);
        for (const Application& announced : announcement.applications) {
            const std::optional<RefusalCause> rejection = rejection_of(announced);
            for (const Application* const part : parts_of(name, announced)) {
                whole ? add_unrouted({part, &member}, rejection ? None : OwnPlaces)
                      : add_application(name, backend, *part, rejection);
            }
        }
        // A member without applications, such as another balancer, has nothing to refuse.
        if (whole && !whole->reason.empty() && !announcement.applications.empty())
            refusals_.add(member, "", *whole);
    }

    void add_application(const std::string& name, const AnnouncedBackend& backend,
                         const Application& application,
                         const std::optional<RefusalCause>& rejection) {
        const RoutingSettings& settings = facts_.settings;
        const std::string& member = backend.shown_name;
        const auto refuse = [&](const RefusalCause& cause) {
            refusals_.add(member, application.name.text(), cause);
        };
        if (std::ranges::count(settings.reserved_ports, application.listen_port) > 0) {
            return refuse({RefusalKind::ListenPort, std::to_string(application.listen_port) +
                                                        " is where the balancer itself listens"});
        }
        auto cause = unsupported(settings.policy, application);
        if (!cause) cause = device_refusal(settings.policy, application, name == settings.own_name);
        if (!cause) cause = rejection;
        if (cause) {
            refuse(*cause);
            return add_unrouted({&application, &member},
                                rejection ? ClosingRight::None : ClosingRight::FreePlaces);
        }
        if (settings.foreign.empty()) return add_upstream(name, backend, application);
        Application rest = application;
        const ForeignSite* const foreign = remove_foreign(settings.foreign, rest);
        if (foreign == nullptr) return add_upstream(name, backend, application);
        refuse(foreign->refusal());
        if (!rest.domains.empty())
            add_upstream(name, backend, claims_.applications.emplace_back(std::move(rest)));
    }

    void add_upstream(const std::string& name, const AnnouncedBackend& backend,
                      const Application& application) {
        const UpstreamHealth& health = facts_.health;
        const Instant now = planning_.now;
        const std::string& member = backend.shown_name;
        const Endpoint endpoint = backend.endpoint_of(application);
        if (health.is_assumed_healthy)
            return claims_.routable.push_back({&application, &member, endpoint, {}});
        const Condition* const maintenance =
            facts_.settings.maintenance.find(member, application.name.text());
        Condition condition = maintenance != nullptr
                                  ? *maintenance
                                  : condition_of(backend.in_force().conditions, application);
        const bool is_slow =
            has_timed_out(condition) && health.slow.keeps({application.name.folded(), endpoint});
        if (is_slow) {
            condition = {};
            planning_.expire_at(health.slow.kept_until({application.name.folded(), endpoint}));
        }
        const Observation seen =
            health.history.observe(now, name, application.name.text(), endpoint);
        const Prospect prospect = prospect_of(condition, seen, backend.confirmed,
                                              facts_.settings.rotation.ejects_outliers);
        Fitness fitness = fitness_of(now, condition, seen);
        fitness.is_slow = is_slow && is_chosen(fitness, Choice::Fit);
        fitness.is_unproven = fitness.state == Availability::Initial;
        if (fitness.state == Availability::Unhealthy && has_timed_out(condition) &&
            now < seen.changed_at + slow_proof_time) {
            fitness.is_unproven = true;
            planning_.expire_at(seen.changed_at + slow_proof_time);
        }
        fitness.is_restarting = prospect == Prospect::Restarting;
        fitness.can_hold = is_deploying(condition) && planning_.policy().holds_requests &&
                           can_hold_requests(application);
        claims_.routable.push_back({&application, &member, endpoint, fitness});
        claims_.targets.push_back({&application, &member, endpoint,
                                   health.of_target(application, endpoint, condition, seen)});
        candidates_.push_back({&application, &name, prospect, fitness.damped,
                               endpoint.ip != backend.endpoint.ip, endpoint});
        if (backend.changed && awaits_changes_of(facts_, name))
            candidates_.back().unmerged = announced_guards(backend, application);
    }

    void add_vacant_sites() {
        const std::int64_t unix_now = facts_.members.clock.at(planning_.now);
        for (const auto& [key, state] : planning_.sites().sites()) {
            if (!state.vacancy) continue;
            expire_in(std::clamp(state.vacancy->since + site_keep_seconds - unix_now,
                                 vacancy_check_seconds_min, vacancy_check_seconds_max));
            if (!state.is_vacant()) continue;
            SiteRecord& site = planning_.plan.vacant.emplace_back(*state.vacancy);
            site.application = *parts_of("", state.vacancy->application).front();
            for (std::string& member : site.members) {
                member = printable(member);
                const Condition* const maintenance =
                    facts_.settings.maintenance.find(member, site.application.name.text());
                if (maintenance != nullptr) site.maintenance = words_of_reason(maintenance->reason);
            }
            Application& closed = claims_.applications.emplace_back(site.application);
            if (site.maintenance) {
                closed.options = closed.options.edited([&](Options& options) {
                    options.error_page = page_in_maintenance(options, planning_.policy());
                });
            }
            claims_.unrouted.push_back({{&closed, &claims_.names.emplace_back(), true},
                                        state.has_rule() || has_guard(*closed.options),
                                        ClosingRight::FreePlaces});
        }
    }

    void add_remembered_guards() {
        planning_.sites().visit_gaps([&](const RuleRecord& rule) {
            const std::string& member = claims_.names.emplace_back(
                rule.holders.empty() ? "an earlier backend"
                                     : printable(rule.holders.begin()->first));
            claims_.remembered_guards.push_back(
                {.application = parts_of("", rule.application).front(),
                 .member_name = &member,
                 .is_gone = true,
                 .is_known = rule.key != unreadable_rule,
                 .is_shadowed = rule.is_shadowed,
                 .has_revoked_user = has_revoked_user(rule, planning_.sites())});
        });
    }

    void decide_failovers() {
        const Members& members = facts_.members;
        const auto member_since = [&members](const std::string& name) {
            const AnnouncedBackend* const backend = members.find(name);
            return backend == nullptr ? std::nullopt : std::optional(backend->since);
        };
        std::set<std::string> incomplete;
        for (const auto& [name, backend] : members.backends) {
            // After a restart, even this balancer's own address has to be verified again.
            if (!backend.complete || !backend.confirmed || members.addresses->is_awaited(name))
                incomplete.insert(name);
        }
        Failovers& failovers = planning_.plan.edits->failovers.emplace(facts_.ledger.failovers);
        failovers.set_incomplete(std::move(incomplete));
        failovers.update(planning_.now, candidates_, facts_.settings.rotation.failback_delay,
                         member_since);
        planning_.expire_at(failovers.next_change());
        for (Claim& claim : claims_.routable) failovers.adjust(*claim.application, claim.fitness);
        for (const FailoverRecord* const record : failovers.without_primary()) {
            const std::string& primary =
                claims_.names.emplace_back(printable(record->primary_member));
            for (Application& each : effective_applications(record->guards, planning_.sites())) {
                const Application& guarded = claims_.applications.emplace_back(std::move(each));
                // Unlike the guard of another backend that is gone, it also limits the standby's.
                for (const Application* const part : parts_of("", guarded))
                    claims_.remembered_guards.push_back({part, &primary});
            }
        }
    }

    void list_unused_rules() {
        std::set<std::string> unused;
        const auto add = [&](const auto& rules) {
            for (const auto& [key, rule] : rules) {
                if (!used_rules_.contains(key)) unused.insert(key);
            }
        };
        add(planning_.policy().overrides);
        add(planning_.policy().spoken);
        add(planning_.policy().weights);
        planning_.plan.unused_rules.assign(unused.begin(), unused.end());
    }

    void expire_in(std::int64_t seconds) {
        planning_.expire_at(planning_.now + std::chrono::seconds{seconds});
    }

    Planning& planning_;
    const RoutingFacts& facts_;
    RefusalList& refusals_;
    Claims claims_;
    std::vector<Failovers::Candidate> candidates_;
    std::set<std::string> used_rules_;
};

}  // namespace

Claims collect_claims(Planning& planning) {
    return ClaimCollector(planning).collect();
}

}  // namespace scrimp::service
