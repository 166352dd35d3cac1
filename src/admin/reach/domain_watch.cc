#include "admin/reach/domain_watch.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/judgement/typed_domain.h"
#include "base/assert.h"
#include "base/lines.h"
#include "base/sorted.h"
#include "base/strings.h"
#include "problems/site_kinds.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

std::string stored_addresses(const std::set<std::string>& addresses) {
    return fmt::format("{}", fmt::join(addresses, ", "));
}

std::set<std::string> parse_stored_addresses(std::string_view text) {
    std::set<std::string> addresses;
    while (!text.empty()) addresses.emplace(trimmed(take_until(text, ',')));
    return addresses;
}

/// Returns `latest` after setting it to `addresses`. An equal set is reused, which saves memory.
DomainWatch::Addresses shared_with(DomainWatch::Addresses& latest,
                                   std::set<std::string> addresses) {
    if (*latest != addresses) latest = DomainWatch::Addresses(std::move(addresses));
    return latest;
}

}  // namespace

bool DomainWatch::set_domains(const std::set<std::string>& domains) {
    const std::vector<Entry> before = std::exchange(domains_, {});
    domains_.reserve(domains.size());
    bool has_new = false;
    for (const std::string& each : domains) {
        const Entry* const known = find_sorted(before, each, &Entry::first);
        domains_.emplace_back(each, known == nullptr ? State() : known->second);
        has_new |= domains_.back().second.asked_at == Instant::min();
    }
    return has_new;
}

const DomainWatch::State& DomainWatch::state(const std::string& domain) const {
    const Entry* const found = find_sorted(domains_, domain, &Entry::first);
    SCRIMP_ASSERT(found != nullptr);
    return found->second;
}

service::Lookups DomainWatch::next_lookups(Instant now) {
    std::vector<std::pair<Instant, std::string>> order;
    std::size_t failing = 0;
    for (const auto& [domain, state] : domains_) {
        const bool is_urgent =
            (state.failures > 0 || problem(domain)) && ++failing <= lookups_per_round / 2;
        order.emplace_back(is_urgent ? Instant::min() : state.asked_at, domain);
    }
    std::ranges::sort(order);
    order.resize(std::min(order.size(), lookups_per_round));
    service::Lookups lookups;
    for (auto& [asked_at, domain] : order) {
        find_sorted(domains_, domain, &Entry::first)->second.asked_at = now;
        lookups.all.push_back({std::move(domain)});
    }
    return lookups;
}

void DomainWatch::handle_lookup(Instant now, const service::Lookup& lookup,
                                const std::set<std::string>& own) {
    Entry* const found = find_sorted(domains_, lookup.name, &Entry::first);
    if (found == nullptr) return;
    State& state = found->second;
    // This machine's own settings must not confirm a record that was deleted.
    const std::string published_key = "published " + lookup.name;
    baseline_.record(now, published_key, lookup.is_published == true);
    const bool is_deleted =
        lookup.is_published == false && baseline_.find(published_key) != nullptr;
    const std::set<std::string> found_addresses =
        is_deleted ? std::set<std::string>() : lookup.addresses;
    std::set<std::string> not_own;
    std::ranges::set_difference(found_addresses, own, std::inserter(not_own, not_own.end()));
    const bool exists = !found_addresses.empty();
    const bool is_own = exists && not_own.empty();
    const std::string addresses = stored_addresses(found_addresses);
    baseline_.record(now, "resolves " + lookup.name, exists, addresses);
    baseline_.record(now, "leads " + lookup.name, is_own, addresses);
    state.error = service::Shared(lookup.error);
    if (state.error) return;
    const bool has_changed = *state.addresses != found_addresses || *state.not_own != not_own;
    state.addresses = shared_with(latest_addresses_, found_addresses);
    state.not_own = shared_with(latest_not_own_, std::move(not_own));
    if (has_changed && state.stray) state.failures = 0;
    if (has_changed) state.stray = state.unchecked = {};
    state.is_resolved = true;
    state.is_own = is_own;
    state.is_unconfirmed = !lookup.is_published.has_value() && service::is_public_name(lookup.name);
    if (is_own || !exists) {
        state.leads_here = is_own;
        state.failures = 0;
    }
    state.needs_visit =
        exists && !is_own && (state.needs_visit || has_changed || state.failures > 0);
}

void DomainWatch::revisit() {
    for (auto& [domain, state] : domains_)
        state.needs_visit = !state.addresses->empty() && !state.is_own;
}

std::optional<std::string> DomainWatch::next_visit() const {
    const auto found =
        std::ranges::find_if(domains_, [](const auto& each) { return each.second.needs_visit; });
    return found == domains_.end() ? std::nullopt : std::optional(found->first);
}

void DomainWatch::handle_visit(Instant now, const std::string& domain,
                               std::optional<bool> leads_here, const VisitedAddresses& facts) {
    const Entry* const visited = find_sorted(domains_, domain, &Entry::first);
    if (visited == nullptr) return;
    for (auto& [name, state] : domains_) {
        if (!state.needs_visit || state.addresses != visited->second.addresses) continue;
        state.needs_visit = false;
        state.leads_here = leads_here == true;
        judge_addresses(now, state, facts);
        state.failures = state.stray || (leads_here == false && has_moved(name, state))
                             ? std::min(state.failures + 1, reach_failures_min)
                             : 0;
        baseline_.record(now, "leads " + name, state.leads_here,
                         stored_addresses(*state.addresses));
    }
}

/// Silence proves nothing if this machine may lack a route: it may have no IPv6, or be behind a
/// router without hairpin NAT. Another balancer that has stopped has its own problem.
void DomainWatch::judge_addresses(Instant now, State& state, const VisitedAddresses& facts) {
    state.stray = state.unchecked = {};
    if (!state.leads_here) return;
    const auto is_ipv6 = [](const std::string& each) { return each.find(':') != each.npos; };
    std::set<std::string> stray;
    std::set<std::string> unchecked;
    for (const std::string& address : *state.not_own) {
        const bool is_silent = facts.silent.contains(address);
        const bool is_foreign = facts.foreign.contains(address);
        const std::string key = "serves " + address;
        baseline_.record(now, key, facts.has_other_balancers && !is_silent && !is_foreign);
        const bool has_route = std::ranges::any_of(facts.own, [&](const std::string& each) {
            return is_ipv6(each) == is_ipv6(address) &&
                   (!is_private_address(each) || state.addresses->contains(each));
        });
        // Without a CDN or another balancer, an IPv6 address can only be one of this machine's.
        const bool must_be_own = is_ipv6(address) && !facts.has_other_balancers &&
                                 state.not_own->size() < state.addresses->size();
        const bool is_balancer = facts.has_other_balancers && baseline_.find(key) != nullptr;
        if (is_foreign || (is_silent && (has_route || must_be_own) && !is_balancer)) {
            stray.insert(address);
        } else if (is_silent) {
            unchecked.insert(address);
        }
    }
    state.stray = Addresses(std::move(stray));
    state.unchecked = Addresses(std::move(unchecked));
}

/// With the same addresses, a failed visit may be a router without hairpin NAT. A switch between
/// private and public addresses may be split DNS.
bool DomainWatch::has_moved(const std::string& domain, const State& state) const {
    const std::string* const before = baseline_.find("leads " + domain);
    if (before == nullptr) return false;
    const std::set<std::string> known = parse_stored_addresses(*before);
    const bool was_private = std::ranges::all_of(known, is_private_address);
    return std::ranges::any_of(*state.addresses, [&](const std::string& each) {
        return is_private_address(each) == was_private && !known.contains(each);
    });
}

Problem DomainWatch::problem(const std::string& domain) const {
    const State& state = this->state(domain);
    const bool is_deleted = state.is_resolved && state.addresses->empty();
    if (!is_deleted && state.failures < reach_failures_min) return {};
    if (state.stray) {
        const std::string& address = *state.stray->begin();
        const bool is_ipv6 = address.find(':') != std::string::npos;
        return {
            &problems::dns_record_lost, domain,
            fmt::format("An {} record of {} points to {}, which does not lead to a balancer, so "
                        "some visitors do not get the site.",
                        is_ipv6 ? "AAAA" : "A", typed_domain(domain), address),
            "Delete that record, or point it to a balancer."};
    }
    const std::string* before = baseline_.find("leads " + domain);
    if (before == nullptr) before = baseline_.find("resolves " + domain);
    if (before == nullptr) return {};
    return {
        &problems::dns_record_lost, domain,
        is_deleted
            ? fmt::format("{} no longer has a DNS record.", typed_domain(domain))
            : fmt::format(
                  "The DNS record of {} now points to {}, which does not lead to a balancer.",
                  typed_domain(domain), shortened_list(*state.addresses)),
        fmt::format(
            "Restore the record, which pointed to {}, and check that the domain has not expired.",
            shortened_list(parse_stored_addresses(*before)))};
}

bool DomainWatch::has_suspicion() const {
    return std::ranges::any_of(domains_, [](const auto& each) {
        return each.second.failures > 0 && each.second.failures < reach_failures_min;
    });
}

CheckResult DomainWatch::result() const {
    std::vector<std::string> unchecked;
    std::string error;
    for (const auto& [domain, state] : domains_) {
        if (const Problem found = problem(domain)) return {"dns", Verdict::Problem, found.cause};
        if (error.empty()) error = *state.error;
        if (error.empty() && state.is_unconfirmed)
            error = "this machine cannot query the name servers of " + typed_domain(domain);
        if (!state.leads_here) unchecked.push_back(typed_domain(domain));
        for (const std::string& each : *state.unchecked)
            unchecked.push_back(fmt::format("{} at {}", typed_domain(domain), each));
    }
    if (!error.empty()) return {"dns", Verdict::Unknown, "not checked: " + error};
    if (unchecked.empty()) return {"dns", Verdict::Ok, "every domain leads to a balancer"};
    return {"dns", Verdict::Unknown,
            fmt::format("not checked for {}, which this machine cannot reach by name",
                        shortened_list(unchecked, 3))};
}

std::optional<bool> visit_verdict(service::StepFate fate, bool is_cdn, bool is_published) {
    using enum service::StepFate;
    if (fate == Done) return true;
    if (!is_cdn && (fate == Unreachable || (fate == NotOurs && is_published))) return false;
    return std::nullopt;
}

}  // namespace scrimp::admin
