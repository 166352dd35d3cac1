#include "app/tunnel/tunnel_driver.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "app/config/layout.h"
#include "app/state/state_files.h"
#include "problems/proxy_kinds.h"
#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/socket_address.h"
#include "service/application/metadata.h"
#include "service/tunnel/addresses.h"
#include "service/tunnel/hostname.h"

namespace scrimp::app {
namespace {

using service::TunnelPeer;

/// Changes are sent at once, or follow an event of gossip. This is for those that were missed.
constexpr Duration fetch_interval = std::chrono::minutes{1};
constexpr Duration fetch_retry = std::chrono::seconds{10};
/// An answer that is under way may be from before the change.
constexpr Duration fetch_again = std::chrono::seconds{1};
constexpr Duration listen_retry = std::chrono::seconds{1};

/// The call by which a balancer says that the balancers have changed.
constexpr const char* peers_topic = "tunnel-peers";

}  // namespace

Result<std::unique_ptr<TunnelDriver>> TunnelDriver::open(boost::asio::io_context& loop,
                                                         const Parts& parts) {
    Result<StoredTunnel> stored = load_tunnel_file(parts.live.config().state_dir);
    if (!stored) return tl::unexpected(stored.error());
    std::unique_ptr<TunnelDriver> driver(new TunnelDriver(loop, parts, *std::move(stored)));
    const TunnelSettings& tunnel = driver->settings_;
    return parts.gossip.listen_also(tunnel.address(), tunnel.network).map([&driver] {
        return std::move(driver);
    });
}

TunnelDriver::TunnelDriver(boost::asio::io_context& loop, const Parts& parts, StoredTunnel stored)
    : loop_(loop),
      parts_(parts),
      settings_(*parts.live.config().tunnel),
      peers_(settings_.network, settings_.public_key, stored.peers),
      own_{.name = parts.live.config().node_name,
           .endpoint = settings_.endpoint,
           .hostname = settings_.hostname},
      finder_(settings_.network, stored.working),
      resolver_(loop),
      given_ports_(std::move(stored.ports)),
      server_(loop),
      helper_(loop, packaged::tunnel_socket, [this] { handle_report(); }),
      listen_timer_(loop, [this](Instant) { listen(); }),
      fetch_timer_(loop, [this](Instant) { fetch_peers(); }),
      retired_timer_(loop, [this](Instant now) {
          retired_.expire(now);
          retired_timer_.arm(retired_.next_deadline());
          apply();
      }) {
    finder_.set_peers(peers_.others());
    update_aliases();
    if (settings_.endpoint) listen();
    parts_.calls.serve(peers_topic,
                       [this](const auto&, const auto&, const auto&) { fetch_peers(); });
}

void TunnelDriver::begin(const Endpoint& announced) {
    if (!std::exchange(has_begun_, true) && settings_.endpoint) {
        const auto is_whole = [this](ByteView bytes) {
            return bytes.front() == invitations_.mark ? bytes.size() >= invitations_.request_bytes
                                                      : service::is_whole_peers_request(bytes);
        };
        server_.serve(
            {service::peers_request_bytes_max, is_whole,
             [this](const Endpoint& from, ByteView bytes) { return answer(from, bytes); }});
    }
    if (settings_.endpoint) own_.gossip = announced;
    take({});
    apply();
    helper_.confirm([this](const std::string&) { fetch_peers(); });
}

/// The default port is in the ephemeral range, so an outgoing connection may hold it for a while.
/// WireGuard uses UDP and is not affected.
void TunnelDriver::listen() {
    const std::uint16_t port = settings_.endpoint->port;
    const Result<void> listens = server_.listen(Endpoint{.port = port});
    listen_problem_ = {};
    if (listens) return;
    listen_problem_ = {
        &problems::port_in_use, own_.name,
        fmt::format("No machine can join the tunnel, because {} {}.", own_.name,
                    listens.error().message),
        fmt::format("An outgoing connection may hold that port until a minute after its end. If "
                    "`ss -tlnp sport = :{}` shows a program, stop it.",
                    port)};
    listen_timer_.arm(runtime::now() + listen_retry);
}

void TunnelDriver::handle_event(const swim::MemberEvent& event) {
    const swim::Profile& member = *event.member.profile;
    const bool is_gone = swim::is_gone(event.member.state);
    if (!is_gone && peers_.rename(member.endpoint, printable(member.name))) store();
    // The last report may be from before the member was heard.
    const Endpoint reached = route_to(member.endpoint);
    const auto is_its_silence = [&](const service::PeerReport& peer) {
        return peer.is_silent &&
               service::tunnel_address(peer.key, settings_.network).ip == reached.ip;
    };
    if (!is_gone && std::ranges::any_of(helper_.report().peers, is_its_silence))
        helper_.refresh_report();
    const auto announced = service::decode_metadata(member.metadata);
    if (announced && announced->role == service::Role::LoadBalancer) fetch_peers();
}

void TunnelDriver::serve(std::vector<service::Application>& applications,
                         service::Conditions& conditions) {
    std::vector<service::ServedPort> forwarded;
    if (!settings_.endpoint) {
        const std::vector<service::ForwardedPort> before = given_ports_;
        forwarded = service::forward_applications(applications, conditions, given_ports_);
        if (given_ports_ != before) store();
    }
    ports_ = service::served_ports(applications, forwarded);
    const std::vector<service::ServedPort> were_open = retired_.open_ports();
    retired_.update(runtime::now(), applications, ports_);
    retired_timer_.arm(retired_.next_deadline());
    if (retired_.open_ports() != were_open) apply();
}

void TunnelDriver::revoke(TunnelPeer peer, const std::function<void(const Revoked&)>& done) {
    peer.is_revoked = true;
    peer.version = runtime::unix_seconds();
    take({peer});
    const std::vector<TunnelPeer> others = balancers();
    const auto result = std::make_shared<Revoked>();
    const auto end_step = [result, done, steps = std::make_shared<std::size_t>(others.size() + 2)](
                              const std::string& fault) {
        if (!fault.empty()) result->fault = fault;
        if (--*steps == 0) done(*result);
    };
    parts_.files.writes().flush(runtime::state::tunnel.path(parts_.live.config().state_dir),
                                [end_step](const Result<void>& stored) {
                                    end_step(stored ? "" : not_stored_text(stored.error()));
                                });
    helper_.confirm(end_step);
    for (const TunnelPeer& balancer : others) {
        exchange(balancer, peer, [result, end_step](const TunnelPeer& asked, bool has_answered) {
            if (!has_answered) result->silent.push_back(asked.name);
            end_step("");
        });
    }
}

const wire::Keyring& TunnelDriver::keys() const {
    return parts_.live.config().gossip.envelope.keys;
}

std::vector<TunnelPeer> TunnelDriver::balancers() const {
    std::vector<TunnelPeer> found = peers_.others();
    std::erase_if(found, [](const TunnelPeer& peer) { return !peer.is_balancer(); });
    return found;
}

Bytes TunnelDriver::answer(const Endpoint& from, ByteView request) {
    if (keys().empty()) return {};
    if (request.front() == invitations_.mark) return invitations_.answer(from, request);
    auto [bytes, changed] =
        service::answer_peers_request(request, peers_, keys(), runtime::kernel_nonces());
    if (changed.empty()) return bytes;
    peers_.set_own(runtime::unix_seconds(), own_);
    store();
    apply();
    for (const TunnelPeer& peer : changed) {
        tell_change(peer);
        for (const TunnelPeer& balancer : balancers()) {
            if (balancer.key != peer.key) exchange(balancer, peer, [](const TunnelPeer&, bool) {});
        }
    }
    return bytes;
}

void TunnelDriver::fetch_peers() {
    fetch_timer_.arm(runtime::now() + fetch_interval);
    for (const TunnelPeer& balancer : balancers()) {
        if (!fetching_.insert(balancer.key).second) {
            fetch_timer_.arm(runtime::now() + fetch_again);
            continue;
        }
        exchange(balancer, std::nullopt, [this](const TunnelPeer& asked, bool has_answered) {
            fetching_.erase(asked.key);
            if (!has_answered) fetch_timer_.arm(runtime::now() + fetch_retry);
        });
    }
}

void TunnelDriver::exchange(const TunnelPeer& balancer, const std::optional<TunnelPeer>& news,
                            const Exchanged& done) {
    if (keys().empty()) return done(balancer, false);
    const Bytes request =
        service::encode_peers_request({peers_.own(), news}, keys(), runtime::kernel_nonces());
    const auto answered = [this, balancer, request, done](const Result<Bytes>& bytes) {
        const auto answer = service::decode_peers_answer(bytes.value_or(Bytes()), request, keys());
        if (answer) take(answer->peers);
        done(balancer, answer && !answer->is_refused);
    };
    const Endpoint to{peers_.address_of(balancer).ip, balancer.endpoint->port};
    runtime::send_request(loop_, to, request, service::peers_answer_bytes_max, answered);
}

void TunnelDriver::take(const std::vector<TunnelPeer>& records) {
    bool has_changed = false;
    for (const TunnelPeer& peer : records) {
        if (peers_.merge(peer) != service::TunnelPeers::Merged::Changed) continue;
        tell_change(peer);
        has_changed = true;
    }
    if (!peers_.set_own(runtime::unix_seconds(), own_) && !has_changed) return;
    store();
    apply();
}

void TunnelDriver::tell_change(const TunnelPeer& peer) const {
    runtime::log_info("tunnel: " + peer.name + " at " + peers_.address_of(peer).ip_text() +
                      (peer.is_revoked ? " is revoked" : " is a peer"));
    if (!settings_.endpoint || !peer.is_balancer()) return;
    // A new balancer cannot reach a backend that does not know it, so gossip may be late.
    for (const std::string& member : parts_.calls.members())
        parts_.calls.call(member, peers_topic, {});
}

void TunnelDriver::handle_report() {
    const std::vector<service::WorkingEndpoint> before = finder_.working_endpoints();
    for (const std::string& name : finder_.handle_report(runtime::now(), helper_.report().peers))
        look_up(name);
    if (finder_.working_endpoints() != before) store();
    apply();
}

void TunnelDriver::look_up(const std::string& hostname) {
    const auto resolved = [this, hostname](
                              const boost::system::error_code& error,
                              const boost::asio::ip::tcp::resolver::results_type& results) {
        if (error == boost::asio::error::operation_aborted) return;
        constexpr std::size_t unresolved_names_max = 256;
        if (unresolved_.size() > unresolved_names_max) unresolved_.clear();
        if (!error) {
            unresolved_.erase(hostname);
        } else if (unresolved_.insert(hostname).second) {
            runtime::log_warning("tunnel: cannot resolve " + hostname + ": " + error.message() +
                                 "; the last working address is still used");
        }
        std::vector<Endpoint> addresses;
        addresses.reserve(results.size());
        for (const auto& each : results)
            addresses.push_back(runtime::endpoint_of(each.endpoint().address(), 0));
        finder_.handle_lookup(runtime::now(), hostname, addresses);
        apply();
    };
    resolver_.async_resolve(hostname, "", boost::asio::ip::resolver_base::flags(), resolved);
}

void TunnelDriver::apply() {
    finder_.set_peers(peers_.others());
    if (!has_begun_) return;
    update_aliases();
    service::WantedTunnel wanted{.ports = retired_.open_ports()};
    for (const TunnelPeer& peer : peers_.others())
        wanted.peers.push_back({peer.key, finder_.endpoint_to_try(peer)});
    helper_.want(std::move(wanted));
}

void TunnelDriver::update_aliases() {
    if (!parts_.live.config().has_only_tunnel()) return;
    aliases_.clear();
    for (const TunnelPeer& balancer : balancers()) {
        if (balancer.gossip && !settings_.network.contains(*balancer.gossip))
            aliases_.push_back({*balancer.gossip, peers_.address_of(balancer)});
    }
    parts_.gossip.set_aliases(aliases_);
}

void TunnelDriver::store() {
    const std::string& directory = parts_.live.config().state_dir;
    if (directory.empty()) return;
    parts_.files.writes().replace(
        runtime::state::tunnel.path(directory),
        render_tunnel_file({peers_.records(), given_ports_, finder_.working_endpoints()}));
}

Endpoint TunnelDriver::route_to(const Endpoint& announced) const {
    return runtime::reached_at(aliases_, announced);
}

std::vector<Endpoint> TunnelDriver::seeds() const {
    std::vector<Endpoint> seeds;
    if (settings_.endpoint || !parts_.live.config().has_only_tunnel()) return seeds;
    for (const TunnelPeer& balancer : balancers()) {
        if (balancer.gossip) seeds.push_back(*balancer.gossip);
    }
    return seeds;
}

Endpoint TunnelDriver::entrance_of(const Endpoint& announced) const {
    for (const TunnelPeer& balancer : balancers()) {
        if (peers_.address_of(balancer).ip == route_to(announced).ip)
            return *finder_.known_endpoint(balancer);
    }
    return announced;
}

std::vector<service::ForwardedPort> TunnelDriver::forwarded() const {
    std::vector<service::ForwardedPort> in_use = given_ports_;
    std::erase_if(in_use, [this](const service::ForwardedPort& each) {
        return !std::ranges::binary_search(ports_, each.served);
    });
    return in_use;
}

service::TunnelOffer TunnelDriver::offer() const {
    service::TunnelOffer offer{settings_.network, {*settings_.endpoint}};
    const auto add_hostname = [&offer](const TunnelPeer& peer) {
        if (peer.hostname.empty()) return;
        offer.hostnames.push_back(
            service::TunnelHostname{peer.hostname, peer.endpoint->port}.text());
    };
    add_hostname(own_);
    for (const TunnelPeer& balancer : balancers()) {
        offer.endpoints.push_back(*finder_.known_endpoint(balancer));
        add_hostname(balancer);
    }
    return offer;
}

admin::TunnelStatus TunnelDriver::status(
    const std::vector<std::shared_ptr<const swim::Profile>>& balancers) const {
    const auto text = [](const std::optional<Endpoint>& each) { return each ? each->text() : ""; };
    admin::TunnelStatus status{.address = settings_.address().ip_text(),
                               .endpoint = text(settings_.endpoint),
                               .mtu = settings_.mtu,
                               .problem = helper_.report().problem};
    if (!status.problem) status.problem = listen_problem_;
    std::map<std::string, service::PeerReport> reports;
    for (const service::PeerReport& each : helper_.report().peers) reports[each.key] = each;
    const std::vector<TunnelPeer> peers = peers_.others();
    for (const TunnelPeer& peer : peers) {
        const service::PeerReport& report = reports[peer.key];
        const std::int64_t age =
            std::max<std::int64_t>(runtime::unix_seconds() - report.handshake, 0);
        status.peers.push_back({peer.name, peers_.address_of(peer).ip_text(),
                                text(finder_.known_endpoint(peer)), text(peer.gossip),
                                report.handshake == 0 ? std::nullopt : std::optional(age),
                                report.is_silent, report.loses_large});
    }
    std::ranges::sort(status.peers, {}, &admin::TunnelPeerRow::name);
    if (settings_.endpoint && std::ranges::all_of(peers, &TunnelPeer::is_balancer)) return status;
    for (const auto& balancer : balancers) {
        if (std::ranges::count(peers, balancer->endpoint, &TunnelPeer::gossip) == 0)
            status.outside.push_back(printable(balancer->name));
    }
    return status;
}

}  // namespace scrimp::app
