// A newcomer at another's address waits until it or the other has answered, and its own answer
// shows that the other is gone. So one table has both changes, and no request for the old
// application reaches the new one while a first reload is under way.
//
// A member that was remembered at its address counts as having answered: a restart of the balancer
// takes nobody out of service. So does every member if the balancer advertises loopback, since the
// whole cluster is on its machine.
//
// An agent answers only to its own name (swim/prober.h). A member that gave way to another
// is refused until it answers or is the only one at its address.
#include "service/members/address_claims.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "base/backoff.h"
#include "base/quoting.h"
#include "base/strings.h"

namespace scrimp::service {
namespace {

/// The pause between two questions, doubled each time. An answer lost by chance is soon made up
/// for, and members that never answer cost little.
constexpr Duration check_pause_min = std::chrono::seconds{5};
constexpr Duration check_pause_max = std::chrono::seconds{80};
/// The longest wait for an answer once another member has come to the address. The machine that was
/// asked may be gone, and the answer with it.
constexpr Duration overtaken_patience = std::chrono::seconds{1};

/// Where clouds tell a machine its credentials, beside link-local addresses: AWS, Google, Alibaba,
/// Azure and Oracle.
const std::array<Endpoint, 5> metadata_services = {
    *parse_ip("fd00:ec2::254"), *parse_ip("fd20:ce::254"), *parse_ip("100.100.100.200"),
    *parse_ip("168.63.129.16"), *parse_ip("192.0.0.192")};

bool is_among(const OwnHost& host, const Endpoint& endpoint) {
    return !host.advertises_loopback && !endpoint.is_loopback() &&
           std::ranges::binary_search(host.addresses, Endpoint{.ip = endpoint.ip});
}

std::string named(const std::string& name) {
    return in_quotes(name, 4 * name.size());
}

}  // namespace

bool is_no_host(const Endpoint& endpoint) {
    return endpoint.is_unspecified() || endpoint.is_link_local() ||
           endpoint.is_multicast_or_broadcast() ||
           std::ranges::find(metadata_services, endpoint.ip, &Endpoint::ip) !=
               metadata_services.end();
}

bool AddressClaims::is_own(const Endpoint& endpoint) const {
    return is_among(host_, endpoint);
}

bool AddressClaims::is_unproven(const Claim& claim) const {
    return !host_.advertises_loopback && !claim.is_known;
}

bool AddressClaims::is_in_question(const Claim& claim) const {
    if (claim.is_self || is_no_host(claim.endpoint)) return false;
    return is_own(claim.endpoint) || at_.count(claim.endpoint) > 1 || is_unproven(claim);
}

void AddressClaims::ask(Instant now, const std::string& name, Claim& claim) {
    if (std::exchange(claim.is_asked, true)) return;
    actions_.add({name, claim.endpoint});
    claim.is_outdated = false;
    claim.pause = Backoff{check_pause_min, check_pause_max}.after(claim.pause);
    claim.ask_again_at = now + claim.pause;
    asks_.set(name, claim.ask_again_at);
}

void AddressClaims::ask_all_at(Instant now, const Endpoint& endpoint) {
    const auto [first, last] = at_.equal_range(endpoint);
    for (auto each = first; each != last; ++each) {
        auto& [name, claim] = *each->second;
        claim.is_current = false;
        claim.is_outdated = claim.is_asked;
        // A member that did not answer is asked again by its own timer.
        if (claim.answers == false) continue;
        if (claim.is_asked && claim.ask_again_at > now + overtaken_patience) {
            claim.ask_again_at = now + overtaken_patience;
            asks_.set(name, claim.ask_again_at);
        }
        ask(now, name, claim);
    }
}

std::ptrdiff_t AddressClaims::count_asked_at(const Endpoint& endpoint) const {
    const auto [first, last] = at_.equal_range(endpoint);
    return std::count_if(first, last,
                         [](const auto& each) { return each.second->second.is_asked; });
}

/// One agent runs at an address. So the answer of one member counts against all that have not
/// answered since the latest came, however long their own questions take.
void AddressClaims::overtake_others(const Endpoint& endpoint) {
    const auto [first, last] = at_.equal_range(endpoint);
    for (auto each = first; each != last; ++each) {
        Claim& claim = each->second->second;
        if (claim.is_current || claim.is_self || claim.answers == false) continue;
        claim.answers = false;
        changed_ = true;
    }
}

/// Lets newcomers in that no longer wait for another's answer. `in_vain`: none will come.
void AddressClaims::end_waits(const Endpoint& endpoint, bool in_vain) {
    const std::ptrdiff_t asked = count_asked_at(endpoint);
    const auto [first, last] = at_.equal_range(endpoint);
    for (auto each = first; each != last; ++each) {
        Claim& claim = each->second->second;
        const bool is_waiting = asked > (claim.is_asked ? 1 : 0);
        if (!claim.awaits_others || (is_waiting && !in_vain)) continue;
        claim.awaits_others = false;
        changed_ = true;
    }
}

void AddressClaims::set_host(Instant now, OwnHost host) {
    if (host == host_) return;
    const OwnHost before = std::exchange(host_, std::move(host));
    changed_ = true;
    for (auto& [name, claim] : claims_) {
        claim.is_known = claim.is_known || before.advertises_loopback;
        if (!is_own(claim.endpoint) || is_among(before, claim.endpoint)) continue;
        if (is_no_host(claim.endpoint) || claim.is_self) continue;
        claim.answers.reset();  // The answer came from another machine.
        ask(now, name, claim);
    }
}

void AddressClaims::handle_member(Instant now, const std::string& name, const Endpoint& endpoint,
                                  bool confirmed) {
    const auto known = claims_.find(name);
    if (known != claims_.end() && known->second.endpoint != endpoint) handle_gone(name);
    const auto [place, is_new] = claims_.try_emplace(name, Claim{.endpoint = endpoint});
    Claim& claim = place->second;
    claim.is_confirmed = confirmed;
    claim.is_suspected = false;
    if (is_new) {
        claim.is_known = !confirmed;
        at_.emplace(endpoint, place);
    }
    if (is_in_question(claim)) {
        if (is_new) {
            ask_all_at(now, endpoint);
            claim.awaits_others = confirmed && count_asked_at(endpoint) > 1;
        } else if (claim.answers != true) {
            ask(now, name, claim);
        }
    }
    choose_holder(endpoint);
}

void AddressClaims::handle_self(Instant now, const std::string& name, const Endpoint& endpoint) {
    handle_member(now, name, endpoint);
    handle_answer(now, name, endpoint, true);
    claims_.at(name).is_self = true;
}

void AddressClaims::distrust(Instant now, const std::string& name) {
    const auto known = claims_.find(name);
    if (known == claims_.end()) return;
    known->second.is_known = false;
    changed_ = true;
    if (is_in_question(known->second)) ask(now, name, known->second);
}

void AddressClaims::handle_suspected(const std::string& name) {
    const auto known = claims_.find(name);
    if (known == claims_.end()) return;
    known->second.is_suspected = true;
    choose_holder(known->second.endpoint);
}

void AddressClaims::handle_gone(const std::string& name) {
    const auto known = claims_.find(name);
    if (known == claims_.end()) return;
    const Endpoint endpoint = known->second.endpoint;
    const auto [first, last] = at_.equal_range(endpoint);
    at_.erase(std::find_if(first, last, [&](const auto& each) { return each.second == known; }));
    const auto holder = holders_.find(endpoint);
    if (holder != holders_.end() && holder->second == known) holders_.erase(holder);
    claims_.erase(known);
    asks_.cancel(name);
    end_waits(endpoint);
    choose_holder(endpoint);
}

void AddressClaims::handle_answer(Instant now, const std::string& name, const Endpoint& endpoint,
                                  std::optional<bool> is_there, bool is_probed) {
    const auto known = claims_.find(name);
    if (known == claims_.end() || known->second.endpoint != endpoint) return;
    Claim& claim = known->second;
    if (claim.is_self) return;
    claim.is_asked = false;
    // The machine that answered may have been replaced while the answer was under way.
    if (claim.is_outdated && is_there != false) return ask(now, name, claim);
    if (is_probed || is_there == true) {
        changed_ = changed_ || !claim.is_known;
        claim.is_known = true;
    }
    const bool is_news =
        is_there && (claim.answers != is_there || claim.is_doubtful() == *is_there);
    // The first result may change the refusal, which was empty until now.
    changed_ = changed_ || is_news || !claim.answers;
    if (is_there == true) {
        asks_.cancel(name);
        claim.pause = {};
        claim.is_current = true;
        overtake_others(endpoint);
    }
    if (is_news) claim.answers = is_there;
    if (is_news && *is_there) {
        claim.is_confirmed = true;
        claim.is_suspected = false;
    }
    end_waits(endpoint);
    if (is_news || is_there == true) choose_holder(endpoint);
}

void AddressClaims::handle_blackout() {
    for (auto& [name, claim] : claims_) claim.is_confirmed = false;
}

void AddressClaims::handle_deadline(Instant now) {
    while (const std::optional<std::string> name = asks_.take_due(now)) {
        Claim& claim = claims_.at(*name);
        claim.is_asked = false;  // If no result has come by now, none will.
        end_waits(claim.endpoint, true);
        if (is_in_question(claim)) ask(now, *name, claim);
    }
}

std::optional<AskName> AddressClaims::poll_action() {
    return actions_.take();
}

/// Chooses the member that holds an address which several announce. The present holder stays unless
/// it is doubtful and another member is not.
void AddressClaims::choose_holder(const Endpoint& endpoint) {
    const auto [first, last] = at_.equal_range(endpoint);
    const auto holder = holders_.find(endpoint);
    if (first == last || std::next(first) == last) {
        if (holder == holders_.end()) return;
        holders_.erase(holder);
        changed_ = true;
        return;
    }
    changed_ = true;
    if (holder != holders_.end() && !holder->second->second.is_doubtful()) return;
    const auto sure = std::find_if(
        first, last, [](const auto& each) { return !each.second->second.is_doubtful(); });
    if (sure != last) holders_.insert_or_assign(endpoint, sure->second);
}

bool AddressClaims::holds_address(const Claim& claim) const {
    const auto holder = holders_.find(claim.endpoint);
    return holder != holders_.end() && &holder->second->second == &claim;
}

/// The member that holds the address of `claim` in its place, or null.
const std::string* AddressClaims::displacer_of(const Claim& claim) const {
    const auto holder = holders_.find(claim.endpoint);
    if (holder == holders_.end() || !claim.is_doubtful()) return nullptr;
    return &holder->second->second == &claim ? nullptr : &holder->second->first;
}

std::optional<std::string> AddressClaims::refusal(const std::string& name) const {
    const auto known = claims_.find(name);
    if (known == claims_.end() || known->second.is_self) return std::nullopt;
    const Claim& claim = known->second;
    const Endpoint& at = claim.endpoint;
    if (is_no_host(at)) {
        return "address: requests cannot be sent to " + at.ip_text();
    }
    if (const std::string* const other = displacer_of(claim)) {
        return "address: " + at.text() + " belongs to " + named(*other) + " now";
    }
    if (claim.awaits_others && !holds_address(claim)) return "";
    if (host_.advertises_loopback) return std::nullopt;
    if (at.is_loopback()) {
        return "address: at " + at.ip_text() +
               " this balancer would reach its own machine; the node needs an advertise-address";
    }
    if (claim.answers == true || !(is_own(at) || is_unproven(claim))) return std::nullopt;
    if (claim.is_asked && !claim.answers) return "";
    if (!is_own(at)) {
        return "address: the node does not answer at " + at.text() +
               "; correct its advertise-address, or open that port, TCP and UDP, to this balancer";
    }
    return "address: " + at.ip_text() +
           " belongs to this balancer's own machine, and the node does not answer there; it needs "
           "another advertise-address";
}

bool AddressClaims::is_displaced(const std::string& name) const {
    const auto known = claims_.find(name);
    return known != claims_.end() && displacer_of(known->second) != nullptr;
}

}  // namespace scrimp::service
