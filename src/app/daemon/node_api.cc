// Connects the HTTP routes of a RunningNode to its parts.
#include "app/config/sections.h"
#include "app/daemon/running_node.h"
#include "app/monitor/history_routes.h"
#include "app/state/state_directory.h"
#include "plan/sites/file_review.h"
#include "service/sites/changed_applications.h"

namespace scrimp::app {

void RunningNode::open_api() {
    const auto notify = [this] {
        if (balancing_.notifier) balancing_.notifier->touch();
    };
    const auto own_applications = [this] {
        return service::effective_applications(live_.config().applications,
                                               peers_.records->changes());
    };
    api_.logins = std::make_unique<LoginDriver>(LoginDriver::Parts{
        api_.router, live_, routes(), own_applications, peers_.balancers, peers_.calls, notify});
    const AdminSources sources = admin_sources();
    add_pages(api_.router, sources);
    add_metrics_page(api_.router, sources);
    add_backend_pages(api_.router, backend(), serving_.deployments.get(), serving_.refusals.get(),
                      balancer() ? maintenance_of_node(loop_, *routes(), *deliveries(),
                                                       *peers_.records, peers_.offline)
                                 : nullptr,
                      own_applications);
    if (balancer()) add_release(api_.router, *routes(), *deliveries(), *peers_.records);
    if (balancer()) serve_purges(peers_.calls, *routes(), *deliveries());
    add_purge_route(api_.router, peers_.balancers, peers_.calls,
                    [this] { return absent_balancers(); });
    if (balancer()) serve_failbacks(peers_.calls, *routes(), *deliveries());
    add_failback_route(api_.router, peers_.balancers, peers_.calls,
                       [this] { return absent_balancers(); });
    peers_.bans = std::make_unique<BanDriver>(
        BanDriver::Parts{api_.router, sources, peers_.balancers, peers_.calls,
                         [this] { return absent_balancers(); }});
    start_notifications(sources);
    api_.exposure = std::make_unique<ExposureDriver>(
        ExposureDriver::Parts{api_.router, sources, peers_.balancers, peers_.calls, notify},
        api_.alerts->open_alerts());
    start_monitoring(sources);
    add_site_route(api_.router, sources, peers_.balancers, peers_.calls);
    add_connections_route(api_.router, sources, files_, peers_.balancers, peers_.calls);
    api_.evaluations =
        std::make_unique<EvaluationDriver>(api_.router, sources, peers_.balancers, peers_.calls);
    add_weight_page(api_.router, backend(), serving_.refusals.get());
    add_node_pages(api_.router, node_actions());
    add_challenge_pages(api_.router, *peers_.acme);
    add_survey_page(api_.router, peers_.survey, sources);
    add_verb_pages(api_.router, config_.path);
    events_.add_pages(api_.router);
    add_index_page(api_.router, config_.load_balancer ? "load-balancer" : "backend");
    api_.router.open(admin_socket_of(config_));
    if (config_.admin_listen) api_.router.open(*config_.admin_listen, config_.admin_token_file);
}

std::vector<admin::OfflineRow> RunningNode::absent_balancers() const {
    std::vector<admin::OfflineRow> rows = peers_.offline.absent_balancers();
    std::erase_if(rows, [this](const auto& row) { return peers_.records->is_forgotten(row.name); });
    return rows;
}

void RunningNode::start_notifications(const AdminSources& sources) {
    const auto absent = [this] { return absent_balancers(); };
    api_.alerts = std::make_unique<NotifySender>(api_.router, live_, files_);
    if (balancer()) {
        balancing_.notifier = std::make_unique<NotifyDriver>(loop_, sources, peers_.balancers,
                                                             peers_.calls, absent, *api_.alerts);
    } else {
        serving_.outages = std::make_unique<OutageDriver>(
            loop_, OutageDriver::Parts{sources, files_, peers_.balancers, peers_.calls, absent,
                                       *api_.alerts});
    }
}

void RunningNode::start_monitoring(const AdminSources& sources) {
    if (balancer()) {
        balancing_.reach = std::make_unique<ReachDriver>(
            ReachDriver::Parts{api_.router, config_, files_, balancer()->request_log().thread(),
                               balancer()->registry(), balancer()->proxy(),
                               balancer()->router_watch(), *peers_.acme, peers_.calls, [this] {
                                   return peers_.balancers.all().size() > 1 ||
                                          !peers_.offline.absent_balancers().empty();
                               }});
        balancer()->use_baseline(balancing_.reach->baseline(),
                                 [this] { balancing_.reach->store_baseline(); });
        start_visits();
        balancing_.history = std::make_unique<HistoryDriver>(loop_, sources, files_, peers_.calls);
    }
    add_history_routes(api_.router, sources, balancing_.history.get());
    if (!backend()) return;
    permit_visits(peers_.calls, live_, *backend());
    const auto address_of = [this](const std::string& name) -> std::string {
        if (!session()) return "";
        for (const auto& each : session()->balancers()) {
            if (each->name == name) {
                return (tunnel() ? tunnel()->entrance_of(each->endpoint) : each->endpoint)
                    .ip_text();
            }
        }
        return "";
    };
    serving_.prober = std::make_unique<OutsideProber>(
        OutsideProber::Parts{loop_, live_, peers_.balancers, peers_.calls, address_of});
}

void RunningNode::start_visits() {
    const auto changed = [this] {
        routes()->touch_upstreams();
        balancing_.history->touch();
        balancing_.notifier->touch();
    };
    const auto own_address = [this] { return session() ? session()->own_address().ip_text() : ""; };
    balancing_.visits = std::make_unique<VisitDriver>(VisitDriver::Parts{
        loop_, config_.load_balancer_config.render, *routes(), peers_.calls,
        balancing_.reach->baseline(), api_.alerts->open_alerts(),
        [this] { balancing_.reach->store_baseline(); }, changed,
        std::bind_front(&ProxyDriver::handle_early_hints, &balancer()->proxy()), own_address});
    VisitDriver* const visits = balancing_.visits.get();
    balancer()->listeners().requests = std::bind_front(&VisitDriver::handle_requests, visits);
    balancing_.reports->set_asked(std::bind_front(&VisitDriver::handle_asked, visits));
    balancing_.reports->set_evidence(std::bind_front(&VisitDriver::evidence, visits));
}

AdminSources RunningNode::admin_sources() {
    return {
        .session = [this] { return session(); },
        .balancer = balancer(),
        .certificates = balancing_.certificates.get(),
        .backend = backend(),
        .live = live_,
        .address = [this] { return session() ? endpoint().text() : ""; },
        .publisher = publisher(),
        .stopping = [this] { return lifecycle_.is_stopping(); },
        .address_problem = [this] { return cluster_.address->problem(); },
        .disk_problem = [this] { return files_.problem(); },
        .offline = [this] { return peers_.offline.rows(); },
        .search_fault = [this] { return cluster_.seeding ? cluster_.seeding->search_fault() : ""; },
        .skipped_seeds =
            [this] {
                return cluster_.store ? cluster_.store->skipped() : std::vector<std::string>();
            },
        .refusals = serving_.refusals.get(),
        .events = events_.journal(),
        .open_logins = [this] { return api_.logins->open(); },
        .settled = api_.finished_rollout,
        .entrance = balancing_.entrance.get(),
        .damaged_files = find_damaged_files(config_.state_dir),
        .tunnel = tunnel(),
        .records = peers_.records.get(),
        .barriers =
            [this] {
                if (balancing_.reach) return balancing_.reach->barriers();
                return serving_.prober ? serving_.prober->barriers()
                                       : std::vector<admin::Barrier>();
            },
        .evidence = [this](const auto& status) { return balancing_.visits->evidence(status); },
        .resume_visits =
            [this](const std::string& application) {
                if (balancing_.visits) balancing_.visits->resume(application);
            },
        .alert_problem = [this] { return api_.alerts->problem(); },
        .outdated_nodes = [this] { return peers_.survey.versions().problems(); },
        .open_ports = [this] { return api_.exposure->problems(); },
        .open_port_alerts = [this] { return api_.exposure->alerts(); }};
}

NodeActions RunningNode::node_actions() {
    return {.loop = loop_,
            .session = [this] { return session(); },
            .syncs = cluster_.syncs,
            .port = cluster_.gossip->bound().port,
            .leave =
                [this](const auto& reply) {
                    api_.leave_progress.attend(reply);
                    lifecycle_.handle_leave_request(runtime::now());
                    run_actions_();
                },
            .reload = [this](const auto& report) { reload_and_report(report); },
            .misses =
                [this](const auto& name) {
                    const auto was_its = [&name](const service::SiteRecord& site) {
                        return std::ranges::count(site.members, name) > 0;
                    };
                    return peers_.offline.has(name) ||
                           (balancer() &&
                            std::ranges::any_of(balancer()->registry().plan().vacant, was_its));
                },
            .records = *peers_.records,
            .deliveries = deliveries(),
            .refusals = serving_.refusals.get(),
            .tunnel = tunnel(),
            .option_problems =
                [this] {
                    return plan::option_problems(live_.config().applications,
                                                 peers_.records->changes(), false);
                },
            .backend = backend()};
}

void RunningNode::reload_and_report(const NodeActions::Told& report) {
    if (lifecycle_.is_stopping()) {
        return report(fail("this node is about to exit, so it does not reload"));
    }
    reload([this, report, before = events_.journal().latest(),
            policy = live_.config().load_balancer_config.policy] {
        std::vector<std::string> lines = peers_.options->take_access_changes();
        if (balancer()) {
            std::ranges::move(plan::reload_lines(policy, balancer()->registry()),
                              std::back_inserter(lines));
        }
        std::string errors;
        for (const Problem& each : live_.problems()) errors = join_sentences(errors, each.text());
        if (!errors.empty()) {
            // The valid files were loaded all the same.
            for (const std::string& line : lines) errors.append("\n").append(line);
            return report(fail(errors));
        }
        std::ranges::move(events_.told_since(before), std::inserter(lines, lines.begin()));
        report(lines);
    });
}

}  // namespace scrimp::app
