// Carries out the steps of a Lifecycle on the parts of a RunningNode.
#include <chrono>
#include <utility>

#include "app/cluster/log_text.h"
#include "app/config/made_name.h"
#include "app/config/sections.h"
#include "app/daemon/running_node.h"
#include "runtime/host/systemd.h"

namespace scrimp::app {
namespace {

/// Tells the supervisor how long the next step of the stop may take.
void announce_stop(Duration longest) {
    const auto timeout =
        std::chrono::duration_cast<std::chrono::microseconds>(longest + Lifecycle::stop_longest);
    runtime::notify_supervisor("STOPPING=1\nEXTEND_TIMEOUT_USEC=" +
                               std::to_string(timeout.count()));
}

}  // namespace

void RunningNode::perform(LifecycleStep step) {
    switch (step) {
        case LifecycleStep::RouteAtAddress:
            if (balancer()) routes()->set_address(endpoint());
            return;
        case LifecycleStep::CheckAtAddress:
            return check_at_address();
        case LifecycleStep::Join:
            return join();
        case LifecycleStep::RememberMembers:
            cluster_.remembered = session()->members_to_remember();
            return;
        case LifecycleStep::LeaveCluster:
            return session()->leave();
        case LifecycleStep::Rejoin:
            if (balancer()) routes()->handle_blackout();
            if (backend()) backend()->handle_blackout();
            return join();
        case LifecycleStep::Reload:
            return reload([] {});
        case LifecycleStep::StopWatching:
            status_.stop();
            live_.stop();
            return cluster_.address->stop();
        case LifecycleStep::HandOver:
            return hand_over();
        case LifecycleStep::Drain:
            return drain();
        case LifecycleStep::ReportLeaving:
            api_.leave_progress.report("leaving the cluster");
            return runtime::notify_supervisor("STOPPING=1");
        case LifecycleStep::CloseState:
            snapshot_.close();
            peers_.offline.close();
            if (cluster_.seeding) cluster_.seeding->driver().stop();
            return;
        case LifecycleStep::Finish:
            return finish();
        case LifecycleStep::ExitNow:
            return loop_.stop();
    }
}

void RunningNode::check_at_address() {
    const auto checked = [this] {
        lifecycle_.handle_checked();
        run_actions_();
    };
    backend()->begin(endpoint(), checked, lifecycle_.address().local);
}

void RunningNode::join() {
    log_joining();
    const Members known = std::exchange(cluster_.remembered, {}).value_or(Members());
    announce();
    const std::uint32_t incarnation = session() ? session()->incarnation() : 0;
    // The old session must live until the gossip driver has switched to the new one.
    const std::unique_ptr<ClusterSession> before = std::exchange(
        cluster_.session, std::make_unique<ClusterSession>(loop_, live_.config(), *cluster_.gossip,
                                                           endpoint(), announcer_.current(), known,
                                                           incarnation, budget_, listeners()));
    if (tunnel()) tunnel()->begin(endpoint());
    session()->begin();
    if (balancer()) {
        routes()->set_asker([this](const service::AskName& ask) {
            session()->ask_name(ask.member_name, ask.endpoint);
        });
    }
    if (before) return cluster_.seeding->driver().handle_moved(endpoint(), endpoints_of(known));
    cluster_.seeding = std::make_unique<Seeding>(
        loop_, config_, endpoint(), known,
        SeedingParts{
            .store = cluster_.store.get(),
            .publisher = publisher(),
            .advertised_address = *cluster_.address,
            .gossip = *cluster_.gossip,
            .published = [this] { status_.touch(); },
            .further_seeds =
                [this] { return tunnel() ? tunnel()->seeds() : std::vector<Endpoint>(); }});
    cluster_.seeding->driver().start();
    runtime::notify_supervisor("READY=1");
}

void RunningNode::log_joining() const {
    runtime::log_info("listening on " + cluster_.gossip->bound().text() + ", reached at " +
                      endpoint().text() + " (" + lifecycle_.address().origin + ")");
    const swim::Config& gossip = live_.config().gossip;
    if (!gossip.envelope.keys.empty()) {
        runtime::log_info("gossip is " + sealing_text(gossip.envelope));
    }
    if (config_.load_balancer && !endpoint().is_loopback()) {
        if (const Problem problem = plaintext_problem(gossip)) runtime::log_warning(problem.text());
    }
    if (!is_allowed(endpoint(), gossip.allowed_networks)) {
        runtime::log_warning("gossip-config.allowed-cidrs does not include our own address, " +
                             endpoint().ip_text() +
                             ": members with the same setting will reject this node");
    }
    if (config_.load_balancer && cluster_.store && !cluster_.publisher &&
        config_.providers.front().name != "dummy") {
        runtime::log_event(
            runtime::LogLevel::Info,
            "seeds: the provider is read-only, so " + endpoint().text() + " is not added",
            routine_event());
    }
}

void RunningNode::reload(const std::function<void()>& done) {
    const bool ready = session() != nullptr;
    if (ready) runtime::notify_reloading(runtime::now());
    if (balancer()) balancer()->proxy().foreign_sites().read();
    live_.reload([this, ready, done] {
        api_.router.reread_token(files_, [ready, done] {
            if (ready) runtime::notify_supervisor("READY=1");
            done();
        });
    });
}

void RunningNode::hand_over() {
    announce_stop(service::hand_over_longest);
    api_.leave_progress.report("handing visitors over to the other balancers");
    balancing_.entrance->hand_over([this] {
        lifecycle_.handle_handed_over(runtime::now());
        run_actions_();
    });
}

/// The supervisor and the clients of POST /v1/leave get reports of the progress.
void RunningNode::drain() {
    announce_stop(backend()->drain_longest());
    backend()->begin_to_stop(!lifecycle_.is_asked_to_leave());
    backend()->drain(
        std::nullopt,
        [this](bool safe, const std::string& sentence) {
            const std::string line = "drain: " + sentence;
            safe ? runtime::log_info(line) : runtime::log_warning(line);
            api_.leave_progress.conclude(safe, sentence);
            lifecycle_.handle_drained(runtime::now());
            run_actions_();
        },
        [this](const std::string& sentence) {
            runtime::log_info("drain: " + sentence);
            api_.leave_progress.report("draining: " + sentence);
            runtime::notify_supervisor("STATUS=draining: " + sentence);
        });
}

void RunningNode::finish() {
    const auto stop_loop = [this] { api_.leave_progress.end([this] { loop_.stop(); }); };
    const auto finish_files = [this, stop_loop] {
        record_files();
        files_.finish(stop_loop);
    };
    if (balancing_.history) balancing_.history->stop();
    balancer() ? balancer()->stop(finish_files) : finish_files();
}

void RunningNode::rename(const Endpoint& holder) {
    const std::string& host = config_.state_name();
    const std::string name = make_name(host, config_.node_name, endpoint());
    runtime::log_warning(
        "the node at " + holder.text() + " is called " + config_.node_name +
        " as well; this node uses the name " + name +
        " from now on; to choose another name, set node-name in the configuration");
    if (const auto kept = keep_made_name(config_.state_dir, host, name); !kept) {
        runtime::log_warning("the name is not kept for the next start: " + kept.error().message);
    }
}

}  // namespace scrimp::app
