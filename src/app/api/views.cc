#include "app/api/views.h"

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/proxy_problems.h"
#include "admin/judgement/site_problems.h"
#include "admin/views/site_routes.h"
#include "app/api/node_problems.h"
#include "app/balancer/balancer.h"
#include "app/cluster/log_text.h"
#include "app/config/sections.h"
#include "app/tunnel/tunnel_driver.h"
#include "proxy/engines.h"
#include "runtime/host/own_container.h"
#include "runtime/loop/timer.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"
#include "service/sites/changed_applications.h"
#include "service/sites/snapshot.h"
#include "service/table/login_services.h"
#include "service/table/places.h"
#include "text/dates.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Warnings of the log that a status repeats: of the last hour, since most pass.
constexpr std::int64_t lately_seconds = 3600;
constexpr std::size_t lately_max = 5;

admin::MemberRow row_of(const swim::Member& member, const MemberReadings::Reading& reading,
                        const std::string& self) {
    const swim::Profile& profile = *member.profile;
    admin::MemberRow row;
    row.name = shown(profile.name);
    row.address = profile.endpoint.text();
    row.role = reading.role;
    row.applications = reading.applications;
    row.state = member.state;
    row.incarnation = member.incarnation;
    row.since = runtime::unix_seconds(member.changed_at);
    row.self = profile.name == self;
    return row;
}

/// The options as members of a JSON object, without secrets, and with the sizes of files.
std::string options_text(const service::Application& application) {
    if (!application.options) return {};
    service::Options shown = service::without_secrets(*application.options);
    std::string sizes;
    service::for_each_option(
        [&]<class Member, class Role>(const service::OptionRow<Member, Role>& row) {
            if constexpr (std::is_same_v<Member, std::string>) {
                if (!row.is_set(shown) || row.codec.type().kind != ValueKind::Path) return;
                (shown.*row.member).clear();
                sizes += fmt::format(R"(,"{}":"{} bytes")", row.key,
                                     (*application.options.*row.member).size());
            }
        });
    std::string text = service::render_options(shown) + sizes;
    if (!text.empty()) text.erase(0, 1);  // Removes the comma before the first member.
    return text;
}

/// Returns the names of the members that gossip neither suspects nor knows to be gone.
std::set<std::string> responsive_members(const AdminSources& sources) {
    std::set<std::string> names{shown(sources.live.config().node_name)};
    const ClusterSession* const session = sources.session();
    if (session == nullptr) return names;
    for (const swim::Member& member : session->members()) {
        if (member.state == swim::State::Alive) names.insert(shown(member.profile->name));
    }
    return names;
}

admin::UpstreamRow row_of(const service::UpstreamStatus& status,
                          const std::optional<Network>& tunnel,
                          const std::set<std::string>& responsive) {
    return {.member_name = status.member_name,
            .endpoint = status.endpoint.text(),
            .state = status.condition.state,
            .reason = status.condition.reason,
            .in_rotation = status.in_rotation,
            .weight = status.weight,
            .since = runtime::unix_seconds(status.since),
            .note = status.note + (status.until == never
                                       ? ""
                                       : " until " + rfc3339(runtime::unix_seconds(status.until))),
            .is_outlier = status.is_outlier,
            .device = admin::device_of(*status.application),
            .is_tunnelled = tunnel && tunnel->contains(status.endpoint),
            .is_machine_silent = !responsive.contains(status.member_name),
            .is_standby = service::is_standby(*status.application),
            .is_reserve = status.is_reserve,
            .is_damped = status.is_damped,
            .refusal = status.refusal == nullptr ? std::nullopt : std::optional(*status.refusal)};
}

void add_traffic(admin::RouteRow& route, const proxy::TrafficCounts& traffic) {
    const Instant now = runtime::now();
    route.traffic = traffic.figures(now, route.application, route.listen_port);
    for (admin::UpstreamRow& upstream : route.upstreams) {
        upstream.traffic =
            traffic.figures(now, route.application, route.listen_port, upstream.endpoint);
    }
}

std::vector<std::string> names_of(const proxy::Certificate& certificate) {
    std::vector<std::string> names;
    for (const service::Domain& domain : certificate.domains) names.push_back(domain.text());
    return names;
}

/// Adds the earliest expiry, the first fault and the first gap of the route's certificates.
void add_certificates(admin::RouteRow& route, const AdminSources& sources) {
    for (const std::string& text : route.domains) {
        const auto domain = service::Domain::parse(text);
        if (!domain) continue;
        if (!route.certificate_fault) {
            route.certificate_fault = sources.balancer->proxy().certificates().problem_for(*domain);
        }
        const admin::SiteCertificate site = sources.certificates->of(*domain);
        if (!route.certificate_gap) route.certificate_gap = site.problem;
        if (site.shown == nullptr) continue;
        const std::int64_t end = site.shown->not_after;
        if (end <= route.certified_until.value_or(end)) {
            route.certified_until = end;
            const auto& names = site.shown->domains;
            route.certified_name = names.empty() ? site.shown->name : names.front().text();
        }
        route.is_certificate_overdue |=
            proxy::is_overdue(site.shown->not_before, end, runtime::unix_seconds());
    }
}

admin::CertificateRow row_of(const proxy::Certificate& certificate) {
    return {.name = certificate.name,
            .domains = names_of(certificate),
            .fingerprint = certificate.fingerprint,
            .not_after = certificate.not_after,
            .not_before = certificate.not_before};
}

/// Adds up the largest count of each application, because each guarded path has its own row.
template <class Row, class Count>
std::size_t sum_per_application(const std::vector<Row>& rows, Count count) {
    const auto key = [](const Row& row) {
        return std::tie(row.application, row.listen_port, row.domains);
    };
    std::map<decltype(key(rows.front())), std::size_t> largest;
    for (const Row& row : rows) {
        std::size_t& known = largest[key(row)];
        known = std::max<std::size_t>(known, count(row));
    }
    std::size_t sum = 0;
    for (const auto& each : largest) sum += each.second;
    return sum;
}

admin::TrafficStatus traffic_of(const admin::RoutesView& routes) {
    const auto in_rotation = [](const admin::RouteRow& route) {
        return static_cast<std::size_t>(
            std::ranges::count_if(route.upstreams, &admin::UpstreamRow::in_rotation));
    };
    const auto sum = [&routes](auto count) { return sum_per_application(routes.routes, count); };
    return {.applications = sum([](const auto&) { return 1U; }),
            .upstreams = sum([](const auto& route) { return route.upstreams.size(); }),
            .in_rotation = sum(in_rotation),
            .refusals = routes.refusals.size(),
            .revision = routes.revision,
            .closed = routes.closed};
}

admin::RolloutStatus rollout_of(const proxy::RolloutView& view, bool is_silent) {
    admin::RolloutStatus status{.phase = view.phase,
                                .generation = view.generation,
                                .revision = view.revision,
                                .latest = view.latest,
                                .reloads = view.reloads,
                                .old_workers = view.old_workers.workers,
                                .waits_for = view.waits_for,
                                .pinned = view.pinned,
                                .failure = view.failure,
                                .unheard = is_silent,
                                .cause = view.cause,
                                .balancer = view.balancer};
    for (const proxy::LeftOut& left : view.left_out) {
        status.left_out.push_back(admin::left_out_row(left));
    }
    return status;
}

admin::OwnApplication own_row(const service::Application& application,
                              const service::CheckStatus& checkup, const Weights& weights) {
    admin::OwnApplication row{.name = application.name.text(),
                              .listen_port = application.listen_port,
                              .application_port = application.application_port,
                              .protocol = std::string(service::name_of(application.protocol)),
                              .state = checkup.condition.state,
                              .reason = checkup.condition.reason,
                              .since = runtime::unix_seconds(checkup.since),
                              .hindrance = checkup.hindrance,
                              .weight = application.weight,
                              .configured_weight = application.weight,
                              .guards = admin::guard_names(application),
                              .device = admin::device_of(application),
                              .is_standby = service::is_standby(application),
                              .paths = application.options->paths,
                              .is_plain = application.options->plain_http == true};
    for (const service::Domain& domain : application.domains) {
        row.domains.push_back(domain.text());
    }
    if (checkup.kind) row.check = service::name_of(*checkup.kind, checkup.tls);
    if (checkup.last) row.found = checkup.last->well ? "well" : checkup.last->reason;
    row.took = std::chrono::duration_cast<std::chrono::milliseconds>(checkup.took);
    const auto said = weights.find(row.name);
    if (said != weights.end()) row.weight = said->second;
    return row;
}

MemberReadings::Reading read_member_profile(const swim::Profile& profile) {
    const auto announced = service::decode_metadata(profile.metadata);
    if (!announced) return {};
    return {announced->role,
            announced->rest ? announced->rest->count : announced->applications.size()};
}

/// Balancers know a forwarded application by its port in the tunnel.
std::vector<admin::FaultRow> with_own_ports(std::vector<admin::FaultRow> faults,
                                            const TunnelDriver* tunnel) {
    if (tunnel == nullptr || faults.empty()) return faults;
    const std::vector<service::ForwardedPort> forwarded = tunnel->forwarded();
    for (admin::FaultRow& fault : faults) {
        const auto found = std::ranges::find(forwarded, fault.application_port,
                                             [](const auto& each) { return each.served.port; });
        if (found != forwarded.end()) fault.application_port = found->served.target->port;
    }
    return faults;
}

}  // namespace

std::vector<MemberReadings::Reading> MemberReadings::of(std::span<const swim::Member> members) {
    auto before = std::exchange(known_, {});
    std::vector<Reading> readings;
    readings.reserve(members.size());
    for (const swim::Member& member : members) {
        auto known = before.extract(member.profile);
        if (known) {
            readings.push_back(known.mapped());
            known_.insert(std::move(known));
        } else {
            readings.push_back(read_member_profile(*member.profile));
            known_.emplace(member.profile, readings.back());
        }
    }
    return readings;
}

void FinishedRollout::handle_moved(const proxy::RolloutView& rollout) {
    const std::uint64_t ended =
        std::accumulate(rollout.ended.begin(), rollout.ended.end(), std::uint64_t{0});
    const bool is_settled =
        rollout.phase == proxy::Phase::Idle || rollout.phase == proxy::Phase::Waiting;
    if (std::exchange(ended_, ended) == ended && !is_settled) return;
    left_out_ = rollout.left_out;
}

proxy::RolloutView FinishedRollout::applied_to(proxy::RolloutView rollout) const {
    rollout.left_out = left_out_;
    return rollout;
}

NodeViews::NodeViews(AdminSources sources)
    : sources_(std::move(sources)), started_(runtime::unix_seconds()) {}

admin::MembersView NodeViews::members() {
    admin::MembersView view{.now = runtime::unix_seconds()};
    const ClusterSession* const session = sources_.session();
    if (session == nullptr) return view;
    view.offline = sources_.offline();
    const std::span<const swim::Member> members = session->members();
    const std::vector<MemberReadings::Reading> read = readings_.of(members);
    for (std::size_t i = 0; i < members.size(); ++i) {
        view.members.push_back(row_of(members[i], read[i], sources_.live.config().node_name));
    }
    return view;
}

const service::RoutingTable* NodeViews::routing_table() const {
    return routes_anything() ? &sources_.balancer->registry().table() : nullptr;
}

admin::RoutesView NodeViews::routes() const {
    if (!routes_anything()) return {};
    Balancer& balancer = *sources_.balancer;
    admin::RoutesView view = route_rows(balancer.proxy().served_table());
    view.refusals = balancer.registry().plan().refusals;
    view.closed =
        closed_rows(balancer, sources_.settled.applied_to(balancer.proxy().rollout()).left_out,
                    view.routes, sources_.live.config().load_balancer_config.render.http_port);
    return view;
}

admin::UpstreamRow NodeViews::upstream_row(const service::UpstreamStatus& status) const {
    admin::UpstreamRow row =
        row_of(status, tunnel_network(sources_.live.config()), responsive_members(sources_));
    row.evidence = sources_.evidence(status);
    return row;
}

admin::RoutesView NodeViews::route_rows(const service::RoutingTable* served) const {
    const service::Registry& registry = sources_.balancer->registry();
    admin::RoutesView view{.now = runtime::unix_seconds(), .revision = registry.table().revision};
    const admin::ServedGuards guards(served);
    const ProxyDriver& driver = sources_.balancer->proxy();
    const proxy::RolloutView rollout = driver.rollout();
    const admin::RunningProxy running{driver.served_table(), driver.has_configuration(),
                                      rollout.pinned.empty() && rollout.failure.empty()};
    const std::uint16_t http_port = sources_.live.config().load_balancer_config.render.http_port;
    const std::optional<Network> tunnel = tunnel_network(sources_.live.config());
    const std::set<std::string> responsive = responsive_members(sources_);
    for (const service::SitePlan& site : registry.plan().sites) {
        const service::Application& application = site.application();
        admin::RouteRow& route = view.routes.emplace_back(route_row(application));
        route.verdict = site.verdict;
        route.has_lost_guards =
            site.guard_reason == service::GuardReason::RecordLost && rollout.pinned.empty();
        route.has_guard_conflict = (site.guard_reason == service::GuardReason::Conflict ||
                                    site.guard_reason == service::GuardReason::NoCommonClient) &&
                                   rollout.pinned.empty();
        route.options = options_text(application);
        route.passes_tls = service::passes_tls(application);
        route.is_tls_stream = service::is_tls_stream(application);
        route.is_plain = service::is_plain(application, http_port);
        route.guards = guards.of(application);
        route.missing_standby = site.upstreams.front().missing_standby;
        route.awaits_failback = site.upstreams.front().awaits_failback;
        route.concurrency_limit = application.options->concurrency_limit.value_or(0);
        if (const auto& login = application.options->forward_auth) {
            route.login = login->application;
            route.has_open_part = service::has_requests_without_login(*application.options);
        }
        route.is_in_proxy = false;
        for (const service::UpstreamStatus& status : site.upstreams) {
            route.upstreams.push_back(row_of(status, tunnel, responsive));
            route.upstreams.back().evidence = sources_.evidence(status);
            route.is_in_proxy = route.is_in_proxy || running.routes(status);
        }
        if (rollout.serves_pinned && service::uses_port(*application.options))
            admin::show_pinned(driver.recalled_targets(), application.name, route.upstreams);
    }
    view.vacant = admin::vacant_rows(registry, guards);
    for (admin::VacantRow& row : view.vacant) {
        row.has_backend_left = !row.last_backend.empty() && !responsive.contains(row.last_backend);
    }
    for (admin::RouteRow& route : view.routes) {
        const auto protocol = service::parse_protocol(route.protocol);
        const bool in_clear =
            route.is_plain || (protocol && service::is_stream(*protocol)) || route.passes_tls;
        if (!in_clear || route.is_tls_stream) add_certificates(route, sources_);
    }
    if (served != nullptr) admin::mark_cached_rows(view, *served);
    if (const proxy::TrafficCounts* const traffic = sources_.balancer->traffic()) {
        for (admin::RouteRow& route : view.routes) add_traffic(route, *traffic);
        for (admin::VacantRow& row : view.vacant) add_traffic(row.route, *traffic);
    }
    return view;
}

std::vector<admin::OwnApplication> NodeViews::own_applications() const {
    std::vector<admin::OwnApplication> rows;
    if (sources_.backend == nullptr || routes_anything()) return rows;
    const std::vector<service::CheckStatus> checkups = sources_.backend->checkups();
    const std::vector<service::Application>& applications = sources_.live.config().applications;
    const std::vector<std::string> names = service::instance_names(applications);
    for (std::size_t i = 0; i < names.size(); ++i) {
        const auto checkup =
            std::ranges::lower_bound(checkups, names[i], {}, &service::CheckStatus::application);
        if (checkup == checkups.end() || checkup->application != names[i]) continue;
        service::Application in_force = applications[i];
        if (sources_.records != nullptr) {
            for (const auto& part :
                 effective_applications({in_force}, sources_.records->changes())) {
                if (service::SiteKey::first_of(part) == service::SiteKey::first_of(in_force))
                    in_force.options = with_paths(part, in_force.options->paths).options;
            }
        }
        rows.push_back(own_row(in_force, *checkup, sources_.backend->weights()));
    }
    return rows;
}

admin::ApplicationsView NodeViews::applications() const {
    const admin::RoutesView routes = this->routes();
    const admin::StatusView status = this->status(routes);
    admin::ApplicationsView view =
        routes_anything()
            ? admin::routed_applications(routes, status.rollout->left_out, status.judged)
            : admin::ApplicationsView{
                  .now = status.now, .own = own_applications(), .own_sites = status.judged.sites};
    for (const ContainerStatus& each : sources_.live.config().containers.containers) {
        view.containers.push_back({each.name, each.applications, each.why, each.is_unhealthy});
    }
    return view;
}

admin::StatusView NodeViews::status(const admin::RoutesView& routes) const {
    const Config& config = sources_.live.config();
    admin::StatusView view{
        .version = SCRIMP_VERSION,
        .node_name = config.node_name,
        .role = config.load_balancer ? service::Role::LoadBalancer : service::Role::Backend,
        .now = runtime::unix_seconds(),
        .started = started_,
        .address = sources_.address(),
        .applications = config.applications.size(),
        .published = sources_.publisher == nullptr ? "" : sources_.publisher->record(),
        .is_published = sources_.publisher != nullptr && sources_.publisher->is_published()};
    view.lately = sources_.events.warnings(view.now - lately_seconds, lately_max);
    if (const ClusterSession* const session = sources_.session()) {
        for (const swim::Member& member : session->members()) {
            view.alive += swim::is_gone(member.state) ? 0U : 1U;
            view.suspect += member.state == swim::State::Suspect ? 1U : 0U;
        }
        if (sources_.tunnel != nullptr) {
            view.tunnel = sources_.tunnel->status(session->balancers());
        }
    }
    if (sources_.balancer != nullptr) {
        view.gossip = gossip_note(config, view.address);
        view.traffic = traffic_of(routes);
        view.rollout = rollout_of(sources_.settled.applied_to(sources_.balancer->proxy().rollout()),
                                  is_proxy_down(sources_.balancer->proxy(), config));
        for (const auto* each : sources_.certificates->in_use()) {
            view.certificates.push_back(row_of(*each));
            view.certificates.back().renewal_fault = sources_.certificates->renewal_fault(*each);
        }
        view.waiting_certificates = sources_.certificates->waiting();
        if (sources_.entrance != nullptr) view.entrance = sources_.entrance->rows();
        for (const auto& [whom, condition] : sources_.balancer->routes().maintenance().all()) {
            view.withheld.push_back({.application = whom.application,
                                     .state = condition.state,
                                     .reason = condition.reason,
                                     .node = whom.member_name});
        }
    }
    if (sources_.backend != nullptr) {
        for (const service::NamedCondition& each : sources_.backend->conditions()) {
            view.withheld.push_back({.application = each.application.text(),
                                     .state = each.condition.state,
                                     .reason = each.condition.reason});
        }
    }
    view.judged = judged(routes, view);
    if (view.traffic) {
        view.traffic->serving =
            sum_per_application(view.judged.sites, [](const auto& site) { return site.serving; });
    }
    return view;
}

admin::Judgement NodeViews::judged(const admin::RoutesView& routes,
                                   const admin::StatusView& status) const {
    admin::Situation situation{.now = status.now,
                               .node_name = status.node_name,
                               .is_known = !status.address.empty(),
                               .alive = status.alive,
                               .may_be_alone = routes_anything() && sources_.backend != nullptr,
                               .gossip_port = sources_.live.config().bind.port,
                               .unreadable = unreadable_packets(),
                               .search_error = sources_.search_fault(),
                               .tunnel = status.tunnel ? &*status.tunnel : nullptr,
                               .own = own_applications(),
                               .offline = sources_.offline(),
                               .reported = collect_node_problems(sources_, status),
                               .open_logins = sources_.open_logins(),
                               .barriers = sources_.barriers()};
    if (const ClusterSession* const session = sources_.session()) {
        situation.balancers = session->balancers().size();
    }
    if (const BalancerReports* const watch = sources_.refusals) {
        situation.own_refusals = watch->refusals();
        situation.own_faults = with_own_ports(watch->faults(), sources_.tunnel);
        situation.still_served = watch->still_served();
        situation.own_withheld = watch->withheld();
        situation.delivery = watch->delivery_problems();
    }
    if (routes_anything()) {
        situation.routes = &routes;
        situation.rollout = &*status.rollout;
        situation.proxy_failure = proxy_failure(*sources_.balancer, sources_.live.config());
        const std::string& name = sources_.live.config().load_balancer_config.generator;
        // The systemd unit of a known proxy has the name of its generator.
        if (proxy::find_generator(name)->serves_generation) situation.proxy = name;
    }
    admin::Judgement judgement = admin::judge(situation);
    const auto adapt = [](Problem& each) {
        each.fix = runtime::with_local_commands(std::move(each.fix));
    };
    for (admin::ReportedProblem& each : judgement.problems) adapt(each.problem);
    for (admin::Site& each : judgement.sites) adapt(each.problem);
    return judgement;
}

Problem NodeViews::unreadable_packets() const {
    const ClusterSession* const session = sources_.session();
    if (session == nullptr) return {};
    const auto unreadable = session->unreadable();
    const auto latest = std::ranges::max_element(unreadable, {}, &swim::HeardUnreadable::last);
    if (latest == unreadable.end() || runtime::now() - latest->last >= unreadable_keep) return {};
    return unreadable_problem(latest->peer, session->envelope());
}

admin::ReadinessView NodeViews::readiness() const {
    const ClusterSession* const session = sources_.session();
    admin::ReadinessView view{.is_balancer = sources_.balancer != nullptr,
                              .is_stopping = sources_.stopping(),
                              .alive = session == nullptr ? 0 : session->alive_count(),
                              .applications = sources_.live.config().applications.size()};
    if (Balancer* const balancer = sources_.balancer) {
        const service::RoutingTable* const served = balancer->proxy().served_table();
        const proxy::RolloutView rollout = sources_.settled.applied_to(balancer->proxy().rollout());
        view.is_served = balancer->proxy().is_served();
        view.is_proxy_silent = balancer->proxy().is_silent();
        view.is_all_refused = !balancer->registry().table().routes.empty() && served != nullptr &&
                              served->routes.empty() &&
                              !(rollout.failure.empty() && rollout.left_out.empty());
    }
    if (sources_.backend != nullptr) {
        view.taken_out = static_cast<std::size_t>(std::ranges::count_if(
            sources_.backend->conditions(), [](const service::NamedCondition& each) {
                return each.condition.state == service::Availability::Draining ||
                       each.condition.state == service::Availability::Maintenance;
            }));
    }
    return view;
}

std::vector<admin::ClosedRow> closed_rows(const Balancer& balancer,
                                          const std::vector<proxy::LeftOut>& left_out,
                                          const std::vector<admin::RouteRow>& routes,
                                          std::uint16_t http_port) {
    const service::Registry& registry = balancer.registry();
    return admin::closed_rows(registry.table(), registry.plan().vacant, left_out, routes,
                              http_port);
}

}  // namespace scrimp::app
