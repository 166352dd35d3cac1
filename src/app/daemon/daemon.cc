#include "app/daemon/daemon.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <iterator>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include <boost/asio/post.hpp>

#include "app/api/acme_driver.h"
#include "app/api/routes.h"
#include "app/api/survey_driver.h"
#include "app/cluster/log_text.h"
#include "app/cluster/public_members.h"
#include "app/config/made_name.h"
#include "app/config/sections.h"
#include "runtime/host/command.h"
#include "runtime/host/log.h"
#include "runtime/host/systemd.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using runtime::log_info;
using runtime::log_warning;

/// Time for what a stopping node still has under way, such as a reload. This is longer than any
/// healthy reload, and shorter than a supervisor's timeout.
constexpr Duration stop_longest = std::chrono::seconds{15};

/// Removes the conditions of applications that only this machine can reach, and returns their
/// ports.
std::set<std::uint16_t> take_local_ports(const Config& config, service::Conditions& conditions) {
    std::set<std::uint16_t> ports;
    std::erase_if(conditions, [&](const service::NamedCondition& each) {
        if (each.condition.reason != service::reason::only_local) return false;
        for (const service::Application& application : config.applications) {
            const bool is_it = application.name == each.application &&
                               (each.port == 0 || each.port == application.application_port);
            if (is_it) ports.insert(application.application_port);
        }
        return true;
    });
    return ports;
}

}  // namespace

Daemon::Daemon(const Config& config)
    : config_(config),
      signals_(loop_),
      patience_(loop_, [this](Instant) { loop_.stop(); }),
      files_(loop_, "the disk with " + config.state_dir, "a restart would lose the latest state"),
      memory_(
          loop_, files_, config.state_dir, config.state_name(),
          [this] {
              std::vector<service::SnapshotMember> members;
              if (session_) members = session_->members_to_remember();
              if (balancer_ && backend_ && session_) members.push_back(remember_ourselves());
              if (balancer_) balancer_->note_waiting(members);
              return members;
          },
          [this] { return balancer_ ? balancer_->registry().memory() : service::RoutingMemory(); },
          config.cluster_fingerprint()),
      status_(loop_, [this] { return status(); }),
      live_(loop_, config, [this](const Config& changed) { apply(changed); }),
      go_balancers_(config.node_name),
      surveyor_(loop_, config.node_name, [this] { return session_.get(); }),
      offline_(loop_, files_, config.state_dir, config.state_name()),
      balancers_(config.load_balancer ? config.node_name : ""),
      calls_(loop_, config.node_name, sender()),
      decisions_(files_, config.state_dir, config.state_name()) {
    wait_for_signal();  // First, so that no signal can kill the process unhandled.
}

Result<void> Daemon::prepare() {
    bad_configuration_ = true;
    if (Result<void> prepared = prepare_from_configuration(); !prepared) return prepared;
    bad_configuration_ = false;
    auto gossip = runtime::GossipDriver::open(loop_, config_.bind);
    if (!gossip) return tl::unexpected(gossip.error());
    gossip_ = *std::move(gossip);
    remembered_ = memory_.load();
    // A backend finds its cluster by its seeds. A balancer must let itself be found.
    if (!config_.load_balancer && store_) gossip_->ignore(memory_.former_members());
    members_.subscribe([this](const auto& event) { calls_.handle_event(event); });
    // First, since the balancer may forget what the member announced.
    members_.subscribe([this](const auto& event) { offline_.handle_event(event); });
    if (config_.load_balancer) {
        if (Result<void> prepared = prepare_balancer(); !prepared) return prepared;
    }
    if (config_.has_applications) prepare_backend();
    prepare_records();
    if (!config_.load_balancer) {
        for (const auto& each : remembered_.value_or(std::vector<service::SnapshotMember>())) {
            go_balancers_.remember(each.member_name, each.metadata);
        }
        members_.subscribe([this](const auto& event) {
            if (go_balancers_.handle_event(event)) announce();
        });
    }
    acme_ = make_acme_driver(loop_, config_, sender());
    members_.subscribe([this](const auto& event) { acme_->handle_event(event); });
    members_.subscribe([this](const auto&) {
        memory_.touch();
        status_.touch();
        if (seeds_) seeds_->driver().handle_lonely(session_->lonely());
    });
    open_router();
    status_.touch();
    advertised_address_->find(gossip_->bound().port,
                              [this](const OwnAddress& own) { handle_address(own); });
    return {};
}

Result<void> Daemon::prepare_balancer() {
    auto balancer = Balancer::open(loop_, files_, config_, remembered_, budget_,
                                   memory_.take_routing(), memory_.written_at());
    if (!balancer) return tl::unexpected(balancer.error());
    balancer_ = *std::move(balancer);
    reports_ = std::make_unique<BackendReports>(*balancer_, calls_);
    balancer_->subscribe(members_);
    // Our own applications are routed again, but we do not join ourselves.
    if (remembered_) {
        std::erase_if(*remembered_, [this](const service::SnapshotMember& each) {
            return each.member_name == config_.node_name;
        });
    }
    drain_responder_ =
        std::make_unique<DrainResponderDriver>(loop_, config_.node_name, *balancer_, sender());
    balancer_->set_moved([this] {
        settled_.handle_moved(balancer_->rollout());
        drain_responder_->check_served_table();
        if (records_) records_->touch();
        memory_.touch();  // The file includes the members that the balancer keeps.
    });
    return {};
}

void Daemon::prepare_backend() {
    backend_ = std::make_unique<Backend>(
        loop_, files_, config_,
        Backend::Callbacks{.announce = [this] { announce(); },
                           .ask =
                               [this](const std::string& balancer, ByteView question) {
                                   if (session_) session_->ask_about_us(balancer, question);
                               }});
    members_.subscribe([this](const auto& event) { backend_->handle_event(event); });
    deployments_ = std::make_unique<DeploymentDriver>(loop_, *backend_, balancers_, calls_);
    refusals_ = std::make_unique<BalancerReports>(loop_, balancers_, calls_);
}

/// What this node remembers of other machines, and exchanges with them.
void Daemon::prepare_records() {
    offline_.begin(remembered_.value_or(std::vector<service::SnapshotMember>()),
                   memory_.written_at(), [this](const std::string& member) {
                       return balancer_ ? served_rows(balancer_->registry(), member)
                                        : std::vector<admin::RouteRow>();
                   });
    if (memory_.is_of_other_cluster()) {
        offline_.clear();
        decisions_.save({});
    }
    records_ = std::make_unique<RecordsDriver>(
        loop_, RecordsDriver::Parts{calls_, balancers_, balancer_.get(), offline_, decisions_},
        memory_.is_of_other_cluster() ? std::vector<service::Decision>() : decisions_.load());
    members_.subscribe([this](const auto& event) {
        const bool is_new_balancer = balancers_.handle_event(event);
        records_->handle_event(event, is_new_balancer);
        if (is_new_balancer && refusals_) refusals_->ask_soon();
    });
}

Result<void> Daemon::prepare_from_configuration() {
    Result<OwnAnnouncement> own = make_announcement(config_, {});
    if (!own) return tl::unexpected(own.error());
    own_ = *std::move(own);
    if (!config_.providers.empty()) {
        auto store = providers::open_chain(config_.providers, loop_);
        if (!store) return fail(config_.path + ": " + store.error().message);
        store_ = *std::move(store);
    }
    if (config_.load_balancer && store_ && store_->publishes()) publisher_.emplace(*store_);
    auto advertised_address = AdvertisedAddress::open(loop_, config_);
    if (!advertised_address) return tl::unexpected(advertised_address.error());
    advertised_address_ = *std::move(advertised_address);
    return {};
}

/// Takes our first address, or a changed one.
void Daemon::handle_address(const OwnAddress& own) {
    if (stopping_) return;
    if (session_ && !moving_ && own.endpoint == address_.endpoint) {
        address_ = own;
        if (backend_) backend_->begin(own.endpoint, nullptr, own.local);
        return;
    }
    const std::string before = std::exchange(address_, own).endpoint.text();
    if (balancer_) balancer_->set_address(own.endpoint);
    const auto begin = [this] {
        if (!stopping_) enter(remembered_.value_or(std::vector<service::SnapshotMember>()));
    };
    // A backend enters the cluster after its first checks. Later calls only set its address.
    const bool is_first = !session_;
    if (backend_) backend_->begin(own.endpoint, begin, own.local);
    if (is_first) return backend_ ? void() : begin();
    log_info("our address was " + before + " and is " + own.endpoint.text() + " now (" +
             own.origin + "): leaving the cluster under the old one, to rejoin under the new one");
    // If this node is leaving already, it will rejoin under the latest address.
    if (std::exchange(moving_, true)) return;
    remembered_ = session_->members_to_remember();
    session_->leave();
}

void Daemon::enter(std::vector<service::SnapshotMember> known) {
    log_info("listening on " + gossip_->bound().text() + ", reached at " +
             address_.endpoint.text() + " (" + address_.origin + ")");
    const swim::Config& gossip = live_.config().gossip;
    if (!gossip.envelope.keys.empty()) log_info("gossip is " + sealing_text(gossip.envelope));
    if (config_.load_balancer && !address_.endpoint.is_loopback()) {
        if (const std::string text = plaintext_text(gossip); !text.empty()) log_warning(text);
    }
    if (!is_allowed(address_.endpoint, gossip.allowed_networks)) {
        log_warning("gossip-config.allowed-cidrs does not include our own address, " +
                    address_.endpoint.ip_text() + ": members with the same list refuse us");
    }
    if (config_.load_balancer && store_ && !publisher_ &&
        config_.providers.front().name != "dummy") {
        log_info("seeds: the provider is read-only, so " + address_.endpoint.text() +
                 " is not added");
    }
    remembered_.reset();
    announce();
    const std::uint32_t incarnation = session_ ? session_->incarnation() : 0;
    // The old session must live until the gossip driver has switched to the new one.
    const std::unique_ptr<ClusterSession> before = std::exchange(
        session_,
        std::make_unique<ClusterSession>(loop_, live_.config(), *gossip_, address_.endpoint, own_,
                                         known, incarnation, budget_, listeners()));
    session_->begin();
    if (balancer_) {
        balancer_->set_asker([this](const service::AskName& ask) {
            session_->ask_name(ask.member_name, ask.endpoint);
        });
    }
    if (before) return seeds_->driver().handle_moved(address_.endpoint, endpoints_of(known));
    begin_seeding(known);
    runtime::notify_supervisor("READY=1");
}

void Daemon::begin_seeding(const std::vector<service::SnapshotMember>& known) {
    seeds_ =
        std::make_unique<Seeding>(loop_, config_, address_.endpoint, known,
                                  SeedingParts{.store = store_.get(),
                                               .publisher = publisher_ ? &*publisher_ : nullptr,
                                               .advertised_address = *advertised_address_,
                                               .gossip = *gossip_,
                                               .published = [this] { status_.touch(); }});
    seeds_->driver().start();
}

Listeners Daemon::listeners() {
    return {
        .member = [this](const swim::MemberEvent& event) { members_.publish(event); },
        .learned =
            [this](const service::ListLearned& learned) {
                if (balancer_) balancer_->handle_list(learned);
                memory_.touch();
            },
        .drain = [this](const auto& message) { handle_drain(message); },
        .challenge = [this](const auto& message) { acme_->handle_message(message); },
        .survey = [this](const auto& message) { surveyor_.handle_message(message); },
        .call = [this](const service::PeerCall& call) { calls_.handle_call(call); },
        .joined = [this](const swim::JoinFinished& join) { handle_joined(join); },
        .left = [this] { handle_left(); },
        .called =
            [this](const swim::PushPullEnded& call) {
                if (call.error.empty() && balancer_) balancer_->handle_met();
                syncs_.handle_ended(call);
            },
        .named =
            [this](const swim::NameAnswered& answer) {
                if (balancer_) balancer_->handle_name_answered(answer);
            },
        .doubted =
            [this](const swim::Doubted& doubt) {
                if (balancer_) balancer_->handle_doubt(doubt.member.profile->name);
            },
        .name_taken = [this](const Endpoint& holder) { take_other_name(holder); },
        .keeps =
            [this](const std::string& member) { return balancer_ && balancer_->keeps(member); }};
}

void Daemon::handle_drain(const service::DrainMessage& message) {
    const auto* const asked = std::get_if<service::ServingQuestion>(&message);
    if (asked && drain_responder_) drain_responder_->handle_question(*asked);
    if (!asked && backend_) backend_->handle_answer(std::get<service::ServingAnswer>(message));
}

void Daemon::handle_joined(const swim::JoinFinished& join) {
    if (join.reached > 0 && balancer_) balancer_->handle_met();
    if (join.reached > 0) {
        // Where a balancer is announced tells more than a seed, which may be typed.
        std::vector<Endpoint> peers;
        for (const auto& balancer : session_->balancers()) peers.push_back(balancer->endpoint);
        std::ranges::copy(seeds_->tried(), std::back_inserter(peers));
        advertised_address_->handle_peers(std::move(peers));
    }
    seeds_->driver().handle_joined(join.reached, join.attempted, join.last_error);
}

std::string Daemon::status() const {
    return status_text(session_ ? std::optional(session_->alive_count()) : std::nullopt,
                       balancer_ ? balancer_->applications() : live_.config().applications.size(),
                       publisher_ ? publisher_->status(runtime::now()) : "");
}

void Daemon::open_router() {
    const AdminSources sources{
        .session = [this] { return session_.get(); },
        .balancer = balancer_.get(),
        .backend = backend_.get(),
        .live = live_,
        .address = [this] { return session_ ? address_.endpoint.text() : ""; },
        .publisher = publisher_ ? &*publisher_ : nullptr,
        .stopping = [this] { return stopping_; },
        .address_doubt = [this] { return advertised_address_->doubt(); },
        .disk_fault = [this] { return files_.fault(); },
        .offline = [this] { return offline_.rows(); },
        .search_fault = [this] { return seeds_ ? seeds_->search_fault() : ""; },
        .skipped_seeds = [this] { return store_ ? store_->skipped() : std::vector<std::string>(); },
        .refusals = refusals_.get(),
        .events = events_.journal(),
        .settled = settled_};
    add_pages(router_, sources);
    add_metrics_page(router_, sources);
    add_backend_pages(router_, backend_.get(), deployments_.get(), balancer_ != nullptr);
    if (balancer_) {
        add_maintenance_routes(router_, *balancer_, *records_, offline_);
        notifier_ = std::make_unique<NotifyDriver>(loop_, sources, balancers_, calls_);
    }
    add_weight_page(router_, backend_.get());
    add_node_pages(router_, {.session = [this] { return session_.get(); },
                             .syncs = syncs_,
                             .port = gossip_->bound().port,
                             .leave =
                                 [this](const auto& reply) {
                                     progress_.attend(reply);
                                     if (!stopping_) stop("an operator");
                                 },
                             .reload = [this](const auto& told) { reload_and_tell(told); },
                             .misses =
                                 [this](const auto& name) {
                                     return offline_.has(name) ||
                                            (balancer_ && balancer_->remembers_sites_of(name));
                                 },
                             .records = *records_,
                             .balancer = balancer_.get(),
                             .refusals = refusals_.get()});
    add_challenge_pages(router_, *acme_);
    add_survey_page(router_, surveyor_, sources);
    add_verb_pages(router_, config_.path);
    events_.add_pages(router_);
    add_index_page(router_, config_.load_balancer ? "load-balancer" : "backend");
    router_.open(admin_socket_of(config_));
    if (config_.admin_listen) router_.open(*config_.admin_listen, config_.admin_token_file);
}

void Daemon::reload(const std::function<void()>& done) {
    const bool ready = session_ != nullptr;
    if (ready) runtime::notify_reloading(runtime::now());
    live_.reload([this, ready, done] {
        router_.reread_token(files_, [ready, done] {
            if (ready) runtime::notify_supervisor("READY=1");
            done();
        });
    });
}

void Daemon::reload_and_tell(const NodeActions::Told& told) {
    if (stopping_) return told(fail("this node is about to exit, so it does not reload"));
    reload([this, told, before = events_.journal().latest()] {
        std::string faults;
        for (const std::string& fault : live_.faults()) {
            faults.append(faults.empty() ? "" : "; ").append(fault);
        }
        if (!faults.empty()) return told(fail(faults));
        told(events_.told_since(before));
    });
}

/// Applies the settings that can change while the node runs.
void Daemon::apply(const Config& config) {
    if (balancer_) balancer_->apply(config);
    if (notifier_) notifier_->touch();
    apply_challenges(*acme_, config);
    if (session_) session_->set_envelope(config.gossip.envelope);
    const auto told = [this] {
        announce();
        status_.touch();
    };
    backend_ ? backend_->apply(config, told) : told();
}

/// Announces our applications and their conditions, if they have changed.
void Daemon::announce() {
    Result<OwnAnnouncement> own =
        make_announcement(live_.config(), backend_ ? backend_->conditions() : service::Conditions(),
                          backend_ ? backend_->weights() : Weights(), hide_from_go_balancers());
    // The configuration was checked when it was read, so this is unexpected. The old announcement
    // stays.
    if (!own) return log_warning(own.error().message);
    if (std::exchange(own_, *std::move(own)) != own_ && session_) session_->announce(own_);
    if (backend_) backend_->handle_announced(own_.metadata);
    // The proxy goes on while this node stops, and so do the applications on its machine.
    const bool is_reachable = !address_.endpoint.is_unspecified();
    if (backend_ && balancer_ && is_reachable && !stopping_) serve_ourselves();
}

/// Logs what has changed.
std::vector<service::Name> Daemon::hide_from_go_balancers() {
    if (config_.load_balancer || !backend_) return {};
    auto hidden = go_balancers_.hide(service::applications_for_the_original(
        live_.config().applications, backend_->conditions()));
    std::vector<service::Name> names;
    const auto is_in = [](const auto& list, const service::Name& name) {
        return std::ranges::find(list, name, &service::GoBalancers::Hidden::application) !=
               list.end();
    };
    for (const auto& [application, balancer, backend] : hidden) {
        names.push_back(application);
        if (is_in(hidden_, application)) continue;
        log_warning("the Go program on " + shown(balancer) + " does not see '" +
                    application.text() + "' on this node: " + shown(backend) +
                    " serves it with another port or other domains, and two of one name would stop "
                    "its nginx; make them equal, or replace that balancer's program");
    }
    for (const auto& each : hidden_) {
        if (is_in(hidden, each.application)) continue;
        log_info("'" + each.application.text() + "' is no longer hidden from Go programs");
    }
    hidden_ = std::move(hidden);
    return names;
}

/// Routes the applications of this balancer's own machine.
void Daemon::serve_ourselves() {
    service::Conditions conditions = backend_->conditions();
    const std::set<std::uint16_t> local_ports = take_local_ports(live_.config(), conditions);
    const Result<OwnAnnouncement> own =
        make_announcement(live_.config(), conditions, backend_->weights());
    if (!own) return;
    balancer_->handle_own(
        {.name = config_.node_name, .endpoint = address_.endpoint, .metadata = own->metadata},
        own->list_text, local_ports);
}

service::SnapshotMember Daemon::remember_ourselves() const {
    service::SnapshotMember ourselves{config_.node_name, address_.endpoint, own_.metadata};
    if (!own_.list_text.empty()) {
        ourselves.list_text = std::make_shared<const std::string>(own_.list_text);
    }
    return ourselves;
}

std::function<void(const std::string&, ByteView)> Daemon::sender() {
    return [this](const std::string& member, ByteView payload) {
        if (session_) session_->send(member, payload);
    };
}

void Daemon::wait_for_signal() {
    boost::system::error_code ignored;
    for (const int signal : {SIGTERM, SIGINT, SIGHUP}) signals_.add(signal, ignored);
    signals_.async_wait([this](const boost::system::error_code& error, int signal) {
        if (error) return;
        handle_signal(signal);
        wait_for_signal();
    });
}

void Daemon::handle_signal(int signal) {
    if (signal != SIGHUP) return stop(signal == SIGINT ? "SIGINT" : "SIGTERM");
    if (stopping_) return;
    log_info("SIGHUP: reading the configuration again");
    reload();
}

void Daemon::stop(const std::string& signal) {
    renamed_ = false;
    if (leaving_) return log_info(signal + ": already leaving");
    if (std::exchange(stopping_, true)) return leave(signal + ": waiting no longer, ");
    status_.stop();
    live_.stop();
    advertised_address_->stop();
    if (!backend_ || !session_) return leave(signal + ": ");
    log_info(signal + ": draining");  // A change of address goes on; questions come from the new.
    drain_before_leaving(*backend_, stop_longest, progress_, [this] {
        if (!leaving_) leave("");
    });
}

void Daemon::leave(const std::string& why) {
    leaving_ = true;
    log_info(why + "leaving the cluster");
    progress_.report("leaving the cluster");
    runtime::notify_supervisor("STOPPING=1");
    memory_.close();
    offline_.close();
    patience_.arm(runtime::now() + stop_longest);
    if (!session_) return end();
    seeds_->driver().stop();
    if (!moving_) session_->leave();
}

/// Nobody has taken this node for a member, so there is nothing to drain, and a goodbye would be
/// for the one that has the name.
void Daemon::take_other_name(const Endpoint& holder) {
    if (std::exchange(stopping_, true)) return;
    const std::string& host = config_.state_name();
    const std::string name = make_name(host, config_.node_name, address_.endpoint);
    log_warning("the node at " + holder.text() + " is called " + config_.node_name +
                " as well; this one calls itself " + name +
                " from now on, and node-name in its file gives it another name");
    if (const auto kept = keep_made_name(config_.state_dir, host, name); !kept) {
        log_warning("the name is not kept for the next start: " + kept.error().message);
    }
    renamed_ = true;
    leaving_ = true;
    status_.stop();
    live_.stop();
    advertised_address_->stop();
    memory_.close();
    offline_.close();
    if (seeds_) seeds_->driver().stop();
    patience_.arm(runtime::now() + stop_longest);
    end();
}

void Daemon::handle_left() {
    log_info("this node has left the cluster");
    runtime::log_debug("left; " + session_->counters_text());
    syncs_.give_up();
    if (leaving_) return end();
    // Posted, because enter() destroys the session that is calling us.
    boost::asio::post(loop_, [this] {
        moving_ = false;
        if (leaving_) return end();
        std::vector<service::SnapshotMember> known = std::exchange(remembered_, {}).value();
        if (balancer_) balancer_->handle_blackout();
        if (backend_) backend_->handle_blackout();
        enter(std::move(known));
    });
}

void Daemon::end() {
    const auto stop = [this] { progress_.end([this] { loop_.stop(); }); };
    const auto finish = [this, stop] { files_.finish(stop); };
    balancer_ ? balancer_->stop(finish) : finish();
}

std::string status_text(std::optional<std::size_t> members, std::size_t applications,
                        const std::string& published) {
    const std::string line =
        (members ? counted(*members, "member") : "looking for our own address") + ", " +
        counted(applications, "application");
    return published.empty() ? line : line + "; " + published;
}

SystemdStatus::SystemdStatus(boost::asio::io_context& loop, std::function<std::string()> text)
    : text_(std::move(text)),
      timer_(loop, [this](Instant) { notify_systemd(); }),
      watchdog_(loop),
      supervised_(runtime::is_supervised()) {}

void SystemdStatus::touch() {
    if (!supervised_ || std::exchange(touched_, true)) return;
    timer_.arm(runtime::now() + pause);
}

void SystemdStatus::stop() {
    supervised_ = false;
    timer_.arm(never);
}

void SystemdStatus::notify_systemd() {
    touched_ = false;
    // The text may quote a provider or a peer, and a line break would start another assignment.
    std::string line = runtime::escape_line(text_());
    if (line != told_) runtime::notify_supervisor("STATUS=" + line);
    told_ = std::move(line);
    timer_.arm(runtime::now() + told_every);
}

void drain_before_leaving(Backend& backend, Duration afterwards, LeaveProgress& progress,
                          std::function<void()> then) {
    const auto patience =
        std::chrono::duration_cast<std::chrono::microseconds>(backend.drain_longest() + afterwards);
    runtime::notify_supervisor("STOPPING=1\nEXTEND_TIMEOUT_USEC=" +
                               std::to_string(patience.count()));
    backend.begin_to_stop();
    backend.drain(
        std::nullopt,
        [&progress, then = std::move(then)](bool safe, const std::string& sentence) {
            const std::string line = "drain: " + sentence;
            safe ? runtime::log_info(line) : runtime::log_warning(line);
            progress.conclude(safe, sentence);
            then();
        },
        [&progress](const std::string& sentence) {
            runtime::log_info("drain: " + sentence);
            progress.report("draining: " + sentence);
            runtime::notify_supervisor("STATUS=draining: " + sentence);
        });
}

int run_daemon(Config config) {
    runtime::set_log_level(config.log_level);
    runtime::write_log_in_background();
    // A write to a closed connection or pipe must fail, not kill the process.
    std::signal(SIGPIPE, SIG_IGN);
    // The parent process may ignore SIGCHLD, and we would inherit that. Then the exit status of
    // commands would be lost.
    std::signal(SIGCHLD, SIG_DFL);
    decide_public_members(config);
    Daemon daemon(config);
    runtime::log_info(std::string("scrimplb " SCRIMP_VERSION " starts as ") +
                      (config.load_balancer ? "load balancer " : "backend ") + config.node_name +
                      ", configured by " + config.path);
    for (const std::string& warning : config.warnings) runtime::log_warning(warning);
    if (const Result<void> prepared = daemon.prepare(); !prepared) {
        runtime::flush_log();
        std::fprintf(stderr, "scrimplb: %s\n", prepared.error().message.c_str());
        return daemon.configuration_is_at_fault() ? 2 : 1;
    }
    daemon.run();
    if (daemon.is_renamed()) {
        runtime::flush_log();
        const Error error = runtime::restart_program();
        std::fprintf(stderr, "scrimplb: %s\n", error.message.c_str());
        std::_Exit(1);
    }
    // All logs and files are written. Destructors would wait for a seed store that hangs in a dead
    // network file system.
    runtime::flush_log();
    std::fflush(nullptr);
    std::_Exit(0);
}

}  // namespace scrimp::app
