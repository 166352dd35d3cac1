#include "app/tunnel_helper/helper.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <utility>

#include <boost/asio/signal_set.hpp>

#include "app/config/config.h"
#include "app/config/layout.h"
#include "app/config/tunnel_key.h"
#include "app/tunnel_helper/echo_socket.h"
#include "app/tunnel_helper/forwarding.h"
#include "app/tunnel_helper/handover_file.h"
#include "app/tunnel_helper/interface.h"
#include "app/tunnel_helper/rule_keeper.h"
#include "problems/cluster_kinds.h"
#include "runtime/host/log.h"
#include "runtime/host/scoped_user.h"
#include "runtime/host/single_request.h"
#include "runtime/host/systemd.h"
#include "service/tunnel/addresses.h"
#include "service/tunnel/peer_watch.h"
#include "service/tunnel/rules.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// Between looks at the interface and the configuration while the daemon does not ask.
constexpr Duration tunnel_check_interval = std::chrono::seconds{10};

service::TunnelHost host_of(const Config& config) {
    const TunnelSettings& tunnel = *config.tunnel;
    return {tunnel.address(), config.bind.port,
            tunnel.endpoint ? std::optional(tunnel.endpoint->port) : std::nullopt};
}

std::filesystem::file_time_type configuration_time() {
    std::error_code missing;
    return std::filesystem::last_write_time(packaged::main_file, missing);
}

Result<void> check_tunnel_key(const TunnelSettings& settings) {
    return read_tunnel_public_key(packaged::tunnel_key).and_then([&](const std::string& key) {
        if (key == settings.public_key) return Result<void>();
        return Result<void>(fail(std::string(packaged::tunnel_key) + " is not the key of " +
                                 "tunnel.public-key: restore it, or run `scrimplb setup` again"));
    });
}

class TunnelHelper {
  public:
    explicit TunnelHelper(const Config& config)
        : settings_(*config.tunnel),
          host_(host_of(config)),
          signals_(loop_, SIGTERM, SIGINT),
          echoes_(loop_,
                  [this](const Endpoint& from, std::size_t bytes) { take_echo(from, bytes); }),
          server_(loop_),
          timer_(loop_, [this](Instant) { look(); }) {}

    /// Returns when the tunnel is to end.
    Result<void> run() {
        if (Result<void> started = start(); !started) return started;
        resume();
        signals_.async_wait([this](const boost::system::error_code&, int) { end({}); });
        server_.serve({service::tunnel_message_bytes_max,
                       [](ByteView bytes) { return text_of(bytes).ends_with('\n'); },
                       [this](const Endpoint&, ByteView bytes) { return answer(text_of(bytes)); }});
        runtime::log_info("the tunnel is up at " + host_.address.ip_text());
        runtime::notify_supervisor("READY=1");
        look();
        loop_.run();
        (void)unlink(packaged::tunnel_socket);
        hand_over();
        return outcome_;
    }

  private:
    Result<void> start() {
        auto rules = RuleKeeper::start(loop_, [this] {
            end(fail("nft has exited, so the tunnel's firewall rules are gone"));
        });
        if (!rules) return tl::unexpected(rules.error());
        rules_ = *std::move(rules);
        return check_tunnel_key(settings_)
            .and_then([this] { return rules_->run(service::tunnel_table(host_)); })
            .and_then([this] { return rules_->restore_fallback(); })
            .and_then([this] { return interface_.create(settings_, packaged::tunnel_key); })
            .and_then([this] { return echoes_.open(host_.address); })
            .and_then([this] { return listen(); });
    }

    /// Restores the previous helper's peers and ports. An echo request starts each handshake.
    void resume() {
        auto handover = take_handover_file(settings_.public_key);
        if (!handover) return;
        if (const auto applied = apply(std::move(handover->wanted), handover->peers); !applied)
            return runtime::log_warning("cannot restore the peers: " + applied.error().message);
        for (const service::PeerReport& peer : handover->peers) {
            if (!peer.heard_from) continue;
            echoes_.send(service::tunnel_address(peer.key, settings_.network),
                         EchoSocket::packet_bytes_min);
        }
    }

    void hand_over() {
        if (applied_.peers.empty()) return;
        // The addresses must be current, but no more echo requests are sent.
        (void)watch_.handle_dump(runtime::now(), TunnelInterface::dump().value_or(""));
        write_handover_file({settings_.public_key, runtime::unix_seconds(), applied_,
                             watch_.report(runtime::now())});
    }

    Result<void> listen() {
        const auto user = runtime::user_named(packaged::user);
        if (!user) return fail(std::string("there is no user ") + packaged::user);
        const mode_t before = umask(S_IXUSR | S_IXGRP | S_IRWXO);
        Result<void> listens = server_.listen(std::string(packaged::tunnel_socket));
        umask(before);
        if (!listens || chown(packaged::tunnel_socket, 0, user->group) == 0) return listens;
        return fail(std::string(packaged::tunnel_socket) + ": " + std::strerror(errno));
    }

    void end(Result<void> outcome) {
        if (!loop_.stopped()) outcome_ = std::move(outcome);
        loop_.stop();
    }

    Bytes answer(std::string_view request) {
        const Result<void> applied = parse_struct<service::WantedTunnel>(request).and_then(
            [this](service::WantedTunnel wanted) { return apply(std::move(wanted)); });
        look();
        service::TunnelReport report{watch_.report(runtime::now()), forwarding_problem_};
        if (!applied) {
            report.problem = {
                &problems::tunnel_down, service::tunnel_interface,
                as_sentence("The tunnel cannot be configured: " + applied.error().message),
                "Run `systemctl restart scrimplb-tunnel`."};
        }
        return to_bytes(json_text(struct_json(std::move(report))));
    }

    Result<void> apply(service::WantedTunnel wanted,
                       const std::vector<service::PeerReport>& last_seen = {}) {
        std::ranges::sort(wanted.peers);
        if (wanted == applied_) return {};
        std::map<Endpoint, std::string> keys{{host_.address, settings_.public_key}};
        std::vector<Endpoint> balancers;
        for (const service::WantedPeer& peer : wanted.peers) {
            const Endpoint address = service::tunnel_address(peer.key, settings_.network);
            if (!keys.emplace(address, peer.key).second)
                return fail("two keys have the address " + address.ip_text());
            if (peer.endpoint) balancers.push_back(address);
        }
        // Either may close something, so a failure of one does not keep the other back.
        const Result<void> ruled = rules_->run(service::tunnel_elements(balancers, wanted.ports));
        const Result<void> peered = interface_.set_peers(wanted.peers, last_seen);
        if (!ruled || !peered) return ruled ? peered : ruled;
        watch_.set_peers(runtime::now(), wanted.peers);
        keys_ = std::move(keys);
        applied_ = std::move(wanted);
        return {};
    }

    void look() {
        timer_.arm(runtime::now() + tunnel_check_interval);
        if (std::exchange(configured_at_, configuration_time()) != configured_at_) reconfigure();
        forwarding_problem_ = forwarding_.allow(applied_.ports);
        const Result<std::string> dump = rules_->restore_fallback().and_then(TunnelInterface::dump);
        if (!dump) return end(tl::unexpected(dump.error()));
        for (const auto& [key, is_large] : watch_.handle_dump(runtime::now(), *dump)) {
            echoes_.send(
                service::tunnel_address(key, settings_.network),
                is_large ? static_cast<std::size_t>(settings_.mtu) : EchoSocket::packet_bytes_min);
        }
    }

    void take_echo(const Endpoint& from, std::size_t bytes) {
        const auto found = keys_.find(from);
        if (found != keys_.end())
            watch_.handle_answer({found->second, bytes > EchoSocket::packet_bytes_min});
    }

    /// A file with a mistake changes nothing.
    void reconfigure() {
        const Result<Config> config = load_main_file(packaged::main_file);
        if (!config) return;
        if (!config->tunnel) {
            TunnelInterface::forget_network();
            applied_ = {};  // There is nothing to hand over.
            return end({});
        }
        if (host_of(*config) != host_) return end(fail("the tunnel's settings have changed"));
        if (std::exchange(settings_.mtu, config->tunnel->mtu) == config->tunnel->mtu) return;
        if (Result<void> set = TunnelInterface::set_mtu(settings_.mtu); !set) end(std::move(set));
    }

    boost::asio::io_context loop_{1};
    TunnelSettings settings_;
    service::TunnelHost host_;
    std::filesystem::file_time_type configured_at_{};
    boost::asio::signal_set signals_;
    std::unique_ptr<RuleKeeper> rules_;  ///< Before the interface, which it must outlive.
    Forwarding forwarding_;
    TunnelInterface interface_;
    service::WantedTunnel applied_;
    std::map<Endpoint, std::string> keys_;
    service::PeerWatch watch_;
    Problem forwarding_problem_;
    EchoSocket echoes_;
    runtime::RequestServer server_;
    runtime::DeadlineTimer timer_;
    Result<void> outcome_;
};

}  // namespace

int run_tunnel_helper(const std::vector<std::string>& words) {
    if (!words.empty()) {
        std::fputs("scrimplb-tunnel " SCRIMP_VERSION
                   " takes no arguments: `scrimplb setup` starts it as a systemd service\n",
                   stderr);
        return 2;
    }
    std::signal(SIGPIPE, SIG_IGN);
    const Result<void> ran = load_main_file(packaged::main_file).and_then([](const Config& config) {
        if (config.tunnel) return TunnelHelper(config).run();
        runtime::notify_supervisor("READY=1");
        return Result<void>();
    });
    if (!ran) std::fprintf(stderr, "scrimplb-tunnel: %s\n", ran.error().message.c_str());
    return ran ? 0 : 1;
}

}  // namespace scrimp::app
