#include "app/cluster/advertised_address.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/assert.h"
#include "problems/node_kinds.h"
#include "providers/providers.h"
#include "runtime/host/log.h"
#include "runtime/loop/socket_address.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using providers::InterfaceAddress;

/// RFC 1918.
bool is_private_ipv4(const Endpoint& address) {
    if (!address.is_ipv4()) return false;
    const std::uint8_t a = address.ip[12];
    const std::uint8_t b = address.ip[13];
    return a == 10 || (a == 172 && b >= 16 && b < 32) || (a == 192 && b == 168);
}

/// Those that others may be told of.
Result<std::vector<InterfaceAddress>> usable(const Networks& networks) {
    auto all = networks.addresses();
    if (!all) return all;
    std::erase_if(*all, [](const auto& each) { return !each.up || !each.global || !each.lasting; });
    return all;
}

/// The interfaces of the default routes.
std::set<std::string> main_interfaces(const Networks& networks,
                                      std::span<const InterfaceAddress> all) {
    std::set<std::string> names;
    // Of the blocks for documentation (RFC 5737, RFC 3849): on the way to anywhere else.
    for (const char* const elsewhere : {"192.0.2.1", "2001:db8::1"}) {
        const auto source = networks.source_to(*parse_ip(elsewhere, 9));
        if (!source) continue;
        for (const InterfaceAddress& each : all) {
            if (each.address.ip == source->ip) names.insert(each.interface);
        }
    }
    return names;
}

InterfaceChoice choice_of(const InterfaceAddress& chosen) {
    return {.address = {.ip = chosen.address.ip}, .origin = "interface " + chosen.interface};
}

/// A route may start at a temporary address. A lasting one of the same interface and family is as
/// good.
const InterfaceAddress* lasting_at(std::span<const InterfaceAddress> usable_ones,
                                   std::span<const InterfaceAddress> all, const Endpoint& source) {
    const auto is_source = [&](const auto& each) { return each.address.ip == source.ip; };
    const auto exact = std::ranges::find_if(usable_ones, is_source);
    if (exact != usable_ones.end()) return &*exact;
    const auto passing = std::ranges::find_if(all, is_source);
    if (passing == all.end()) return nullptr;
    const auto beside = std::ranges::find_if(usable_ones, [&](const auto& each) {
        return each.interface == passing->interface && each.address.is_ipv4() == source.is_ipv4();
    });
    return beside == usable_ones.end() ? nullptr : &*beside;
}

}  // namespace

Networks networks_of_this_machine(boost::asio::io_context& loop) {
    return {.addresses = providers::enumerate_network, .source_to = [&loop](const Endpoint& there) {
                return runtime::source_address_to(loop, there);
            }};
}

Result<InterfaceChoice> guess_address(const Networks& networks) {
    const auto all = usable(networks);
    if (!all) return tl::unexpected(all.error());
    const std::set<std::string> main = main_interfaces(networks, *all);
    const auto is_aside = [&](const InterfaceAddress& each) {
        return each.is_virtual && !main.contains(each.interface);
    };
    const auto rank = [&](const InterfaceAddress& each) {
        const int family = is_private_ipv4(each.address) ? 0 : each.address.is_ipv4() ? 1 : 2;
        return std::pair(is_aside(each), family);
    };
    const auto best = std::ranges::min_element(*all, {}, rank);
    if (best == all->end()) {
        return fail(
            "no interface has an address that others can reach; for a cluster on this "
            "machine alone set bind-address to 127.0.0.1");
    }
    InterfaceChoice choice = choice_of(*best);
    choice.is_aside = is_aside(*best);
    std::set<std::string> counted{best->interface};
    for (const InterfaceAddress& each : *all) {
        const bool is_rival = is_aside(each) == is_aside(*best) &&
                              each.address.is_ipv4() == best->address.is_ipv4() &&
                              counted.insert(each.interface).second;
        if (is_rival) choice.rivals.push_back(each.interface + " " + each.address.ip_text());
    }
    return choice;
}

std::optional<InterfaceChoice> address_towards(const Networks& networks,
                                               std::span<const Endpoint> peers,
                                               const Endpoint& own) {
    const auto all = networks.addresses();
    const auto good = usable(networks);
    if (!all || !good) return std::nullopt;
    std::optional<InterfaceChoice> first;
    for (const Endpoint& peer : peers) {
        const auto source = networks.source_to(peer);
        if (!source || source->ip == peer.ip) continue;  // The peer is on this machine.
        const InterfaceAddress* const found = lasting_at(*good, *all, *source);
        if (found == nullptr) continue;
        InterfaceChoice choice = choice_of(*found);
        choice.origin += ", which has the route to " + peer.ip_text();
        if (choice.address.ip == own.ip) return choice;
        if (!first) first = std::move(choice);
    }
    return first;
}

bool has_address(const Networks& networks, const Endpoint& address) {
    const auto all = usable(networks);
    // What cannot be listed is not gone.
    return !all || std::ranges::any_of(
                       *all, [&](const auto& each) { return each.address.ip == address.ip; });
}

using runtime::log_info;
using runtime::log_warning;

Result<std::unique_ptr<AdvertisedAddress>> AdvertisedAddress::open(boost::asio::io_context& loop,
                                                                   const Config& config) {
    std::unique_ptr<providers::AddressSource> source;
    if (!config.resolver.empty()) {
        const Result<const providers::Resolver*> row = providers::find_resolver(config.resolver);
        if (!row) return fail(config.path + ": resolver: " + row.error().message);
        auto opened = (*row)->open(config.resolver_config, loop);
        if (!opened) return fail(config.path + ": resolver-config: " + opened.error().message);
        source = *std::move(opened);
    }
    AddressCheckTimes times;
    // Each publication makes a request too. This interval is for longer pauses, after failures.
    const LoadBalancerConfig& balancer = config.load_balancer_config;
    if (config.load_balancer) times.watch += balancer.push_period + balancer.push_jitter;
    return std::make_unique<AdvertisedAddress>(loop, config, std::move(source), times,
                                               networks_of_this_machine(loop));
}

AdvertisedAddress::AdvertisedAddress(boost::asio::io_context& loop, const Config& config,
                                     std::unique_ptr<providers::AddressSource> source,
                                     AddressCheckTimes times, Networks networks)
    : config_(config),
      times_(times),
      timer_(loop, [this](Instant) { handle_timer(); }),
      failures_("own address: " + (source ? "asking the resolver " + config.resolver
                                          : std::string("looking for an interface"))),
      networks_(std::move(networks)),
      changes_(loop, [this] { handle_networks_changed(); }),
      source_(std::move(source)) {}

void AdvertisedAddress::find(std::uint16_t port, std::function<void(const OwnAddress&)> told) {
    SCRIMP_ASSERT(!told_);
    port_ = port;
    told_ = std::move(told);
    try_to_find();
}

bool AdvertisedAddress::resolver_decides() const {
    return source_ && !stated_address(config_, port_);
}

bool AdvertisedAddress::interfaces_decide() const {
    return !source_ && !stated_address(config_, port_);
}

void AdvertisedAddress::handle_timer() {
    is_settling_ = false;
    if (!own_) return try_to_find();
    source_ ? ask() : review();
}

void AdvertisedAddress::try_to_find() {
    if (const auto stated = stated_address(config_, port_)) return adopt(*stated);
    source_ ? ask() : check_interfaces();
}

/// Searches for a first address, or for one in place of an address that is gone.
void AdvertisedAddress::check_interfaces() {
    const Instant now = runtime::now();
    Result<InterfaceChoice> choice = guess_address(networks_);
    if (own_ && choice && choice->is_aside) {
        // The network comes back sooner than anybody reaches us through a container bridge.
        choice = fail("only " + choice->address.ip_text() + " is left (" + choice->origin + ")");
    }
    if (choice) {
        if (const auto line = failures_.handle_worked(now)) log_info(*line);
        return adopt_choice(*choice);
    }
    const std::string gone = own_ ? own_->endpoint.ip_text() + " is gone, and " : "";
    if (const auto line = failures_.handle_failed(now, gone + choice.error().message)) {
        log_warning(*line);
    }
    timer_.arm(now + times_.retry);
}

void AdvertisedAddress::handle_peers(std::vector<Endpoint> peers) {
    if (stopped_ || !own_ || !interfaces_decide()) return;
    peers_ = std::move(peers);
    peers_are_new_ = true;
    timer_.arm(runtime::now());  // Not from within the session that has joined.
}

void AdvertisedAddress::handle_networks_changed() {
    if (stopped_ || !told_) return;
    const Instant now = runtime::now();
    if (!own_) return timer_.arm(now);
    if (!interfaces_decide() && !resolver_decides()) {
        if (local_address_of(own_->endpoint) != own_->local) adopt(*own_);
        return;
    }
    // Further changes must not put the check off.
    if (has_address(networks_, own_->local) || std::exchange(is_settling_, true)) return;
    timer_.arm(now + times_.settle);
}

/// Checks an address that was taken from an interface.
void AdvertisedAddress::review() {
    if (stopped_ || !interfaces_decide()) return;
    const Instant now = runtime::now();
    const bool is_gone = !has_address(networks_, own_->endpoint);
    // A VPN that comes up later may change the route, but not where the others reach us.
    if (std::exchange(peers_are_new_, false) || is_gone) {
        const auto towards = address_towards(networks_, peers_, own_->endpoint);
        if (towards) {
            rivals_.clear();
            problem_ = {};
        }
        if (towards && towards->address.ip != own_->endpoint.ip) return adopt_choice(*towards);
    }
    if (is_gone) return check_interfaces();
    if (const auto line = failures_.handle_worked(now)) log_info(*line);
    if (rivals_.empty()) return;
    if (now < doubt_at_) return timer_.arm(doubt_at_);
    const std::string announced = own_->endpoint.ip_text();
    problem_ = {&problems::address_ambiguous, announced,
                "This machine is in several networks. It announces " + announced +
                    ", but the other nodes may need " + shortened_list(rivals_) + " instead.",
                "Set `advertise-address` to the address at which the other nodes reach it."};
    rivals_.clear();
    log_warning("own address: " + problem_.text());
}

void AdvertisedAddress::adopt_choice(const InterfaceChoice& choice) {
    rivals_ = choice.rivals;
    problem_ = {};
    doubt_at_ = runtime::now() + times_.doubt;
    if (!rivals_.empty()) timer_.arm(doubt_at_);
    adopt({.endpoint = {.ip = choice.address.ip, .port = port_}, .origin = choice.origin});
}

Endpoint AdvertisedAddress::local_address_of(const Endpoint& announced) const {
    const Endpoint address{.ip = announced.ip};
    if (address.is_loopback() || has_address(networks_, address)) return address;
    if (!config_.bind.is_unspecified()) return {.ip = config_.bind.ip};
    const Result<InterfaceChoice> choice = guess_address(networks_);
    return choice ? choice->address : address;
}

void AdvertisedAddress::adopt(OwnAddress own) {
    own.local = local_address_of(own.endpoint);
    own_ = std::move(own);
    told_(*own_);
}

void AdvertisedAddress::look_up(std::function<void(const Endpoint&)> done) {
    SCRIMP_ASSERT(own_.has_value());
    // Configured addresses do not change.
    if (config_.advertise || !source_) return done(own_->endpoint);
    waiting_.push_back(std::move(done));
    timer_.arm(runtime::now());  // Not called from within the resolver's callback.
}

void AdvertisedAddress::ask() {
    if (std::exchange(asking_, true)) return;
    source_->resolve([this](const Result<Endpoint>& answer) {
        asking_ = false;
        if (!stopped_) handle_answer(answer);
    });
}

void AdvertisedAddress::handle_answer(const Result<Endpoint>& answer) {
    const Instant now = runtime::now();
    const auto line = answer ? failures_.handle_worked(now)
                             : failures_.handle_failed(now, answer.error().message);
    if (line) answer ? log_info(*line) : log_warning(*line);
    if (answer) answer_ = Endpoint{.ip = answer->ip, .port = port_};
    const bool news = answer && resolver_decides() && is_news(now, *answer_);
    if (!own_ && !news) return timer_.arm(now + times_.retry);
    // A publication in between does not delay the confirming request.
    const Instant due = candidate_ ? candidate_since_ + times_.confirm : now + times_.watch;
    timer_.arm(due > now ? due : now + times_.confirm);
    if (news) adopt({.endpoint = *answer_, .origin = "resolver " + config_.resolver});
    // An unconfirmed change of address is not published.
    const Endpoint told = resolver_decides() ? own_->endpoint : answer_.value_or(own_->endpoint);
    for (const auto& done : std::exchange(waiting_, {})) done(told);
}

bool AdvertisedAddress::is_news(Instant now, const Endpoint& answer) {
    const bool differs = !own_ || answer != own_->endpoint;
    if (candidate_ == answer && now < candidate_since_ + times_.confirm) return false;
    if (!own_ || !differs || candidate_ == answer) {
        candidate_.reset();
        return differs;
    }
    candidate_ = answer;
    candidate_since_ = now;
    log_info("own address: the resolver " + config_.resolver + " answers " + answer.ip_text() +
             ", no longer " + own_->endpoint.ip_text() + "; asking again in " +
             rough_text(times_.confirm));
    return false;
}

void AdvertisedAddress::stop() {
    stopped_ = true;
    waiting_.clear();
    timer_.arm(never);
}

std::optional<OwnAddress> stated_address(const Config& config, std::uint16_t port) {
    if (config.advertise) {
        const std::uint16_t given = config.advertise->port;
        const Endpoint endpoint{.ip = config.advertise->ip, .port = given != 0 ? given : port};
        return OwnAddress{.endpoint = endpoint, .origin = "advertise-address"};
    }
    if (!config.bind.is_unspecified()) {
        return OwnAddress{.endpoint = {.ip = config.bind.ip, .port = port},
                          .origin = "bind-address"};
    }
    return std::nullopt;
}

}  // namespace scrimp::app
