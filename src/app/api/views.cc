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

#include "admin/judgement/offline.h"
#include "admin/judgement/proxy_problems.h"
#include "admin/judgement/site_problems.h"
#include "admin/views/site_routes.h"
#include "app/api/node_problems.h"
#include "app/balancer/balancer.h"
#include "app/cluster/log_text.h"
#include "app/config/sections.h"
#include "app/tunnel/tunnel_driver.h"
#include "plan/sites/shared_options.h"
#include "proxy/engines.h"
#include "runtime/host/own_container.h"
#include "runtime/loop/timer.h"
#include "service/application/access_control.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"
#include "service/routing/login_services.h"
#include "service/routing/places.h"
#include "service/routing/route_index.h"
#include "service/routing/snapshot.h"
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
std::set<std::string> responsive_members(const ClusterSession* session) {
    std::set<std::string> names;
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
            .is_reserve = status.is_reserve};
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
            route.certificate_fault = sources.balancer->certificate_fault(*domain);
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

admin::TrafficStatus traffic_of(const admin::RoutesView& routes) {
    admin::TrafficStatus traffic{.applications = routes.routes.size(),
                                 .refusals = routes.refusals.size(),
                                 .revision = routes.revision,
                                 .closed = routes.closed};
    for (const admin::RouteRow& route : routes.routes) {
        traffic.upstreams += route.upstreams.size();
        traffic.in_rotation += static_cast<std::size_t>(
            std::ranges::count_if(route.upstreams, &admin::UpstreamRow::in_rotation));
    }
    return traffic;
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

std::vector<std::string> guard_names(const service::Application& application) {
    const std::vector<std::string_view> keys = service::guards_of(*application.options);
    std::vector<std::string> names(keys.begin(), keys.end());
    for (const service::Options& path : *application.path_options) {
        for (const std::string_view key : service::missing_guards(*application.options, path)) {
            names.push_back(fmt::format("{} at {}", key, path.paths.front()));
        }
    }
    return names;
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
                              .guards = guard_names(application),
                              .device = admin::device_of(application),
                              .is_standby = service::is_standby(application),
                              .paths = application.options->paths};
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

using NameOnPort = std::pair<std::string, std::uint16_t>;  ///< Identifies an application.

NameOnPort name_on_port(const service::Application& application) {
    return {application.name.text(), application.listen_port};
}

/// The table as the proxy has it, without the applications that it did not accept.
service::RoutingTable served_table(const Balancer& balancer,
                                   const std::vector<proxy::LeftOut>& left_out) {
    service::RoutingTable table = balancer.registry().table();
    const auto is_out = [&left_out](const service::Route& route) {
        return std::ranges::any_of(left_out, [&route](const proxy::LeftOut& each) {
            return NameOnPort(each.application, each.listen_port) ==
                   name_on_port(route.application);
        });
    };
    std::vector<const service::Route*> out;
    for (const service::Route& route : table.routes) {
        if (is_out(route)) out.push_back(&route);
    }
    table.closed = service::closed_with(std::move(table.closed), out);
    std::erase_if(table.routes, is_out);
    return table;
}

/// Describes an application that is still announced.
void describe_announced(admin::ClosedRow& row, const admin::RouteRow& route) {
    bool any_healthy = false;
    for (const admin::UpstreamRow& upstream : route.upstreams) {
        any_healthy = any_healthy || upstream.state == service::Availability::Healthy;
        row.since = std::max(row.since, upstream.since);
    }
    row.why = any_healthy ? "this balancer does not route it" : "no backend of it is in service";
    row.release = any_healthy ? "`scrimplb explain " + row.application + "` says why"
                              : "it opens when a backend is back in service";
}

/// Describes an application that no backend announces any more.
void describe_vacant(admin::ClosedRow& row, const service::SiteRecord& site) {
    row.why = site.members.empty() ? "it has no backend"
                                   : "its last backend, " + site.members.back() + ", has gone";
    row.since = site.since;
    row.until = site.since + service::site_keep_seconds;
    row.release =
        "`scrimplb release " + admin::release_subject(route_row(site.application)) + "` forgets it";
}

/// The guards that visitors meet. The proxy may lack the latest change.
class ServedGuards {
  public:
    /// `served` is null if it is not known.
    explicit ServedGuards(const service::RoutingTable* served) {
        if (served != nullptr) index_.emplace(*served);
    }

    /// If the proxy routes the site nowhere, the guards that `wanted` has.
    [[nodiscard]] std::vector<std::string> of(const service::Application& wanted) const {
        const service::RouteMatcher* const receiver =
            index_ ? index_->match_below(service::SiteKey::first_of(wanted)) : nullptr;
        return guard_names(receiver == nullptr || receiver->is_closed() ? wanted
                                                                        : *receiver->application);
    }

  private:
    std::optional<service::RouteIndex> index_;
};

/// One row for the sites of an application that lost the same backend.
std::vector<admin::VacantRow> vacant_rows(const service::Registry& registry,
                                          const ServedGuards& served) {
    std::map<std::tuple<NameOnPort, std::vector<std::string>, std::string>, admin::VacantRow> rows;
    if (registry.vacant_sites().empty()) return {};
    std::map<service::SiteKey, std::vector<std::string>> guards;
    for (const service::Application& site : registry.guarded_closed())
        guards[service::SiteKey::first_of(site)] = served.of(site);
    for (const service::SiteRecord& site : registry.vacant_sites()) {
        const std::string last = site.members.empty() ? "" : site.members.back();
        admin::RouteRow route = route_row(site.application);
        route.guards = guards[service::SiteKey::first_of(site.application)];
        const auto [row, is_new] =
            rows.try_emplace({name_on_port(site.application), route.paths, last}, route, last,
                             site.since, site.maintenance);
        if (!is_new) row->second.route.domains.push_back(route.domains.front());
    }
    std::vector<admin::VacantRow> all;
    all.reserve(rows.size());
    for (auto& [key, row] : rows) all.push_back(std::move(row));
    return all;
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

admin::RouteRow route_row(const service::Application& application) {
    admin::RouteRow row;
    row.application = application.name.text();
    row.listen_port = application.listen_port;
    row.protocol = service::name_of(application.protocol);
    for (const service::Domain& domain : application.domains) row.domains.push_back(domain.text());
    if (application.options) row.paths = application.options->paths;
    return row;
}

std::vector<admin::RouteRow> served_rows(const service::Registry& registry,
                                         const std::string& member) {
    std::vector<admin::RouteRow> rows;
    const auto applications = registry.applications_of(member);
    if (applications.empty()) return rows;
    const std::vector<service::BackendView> backends = registry.backends();
    for (const service::Application& application :
         applications.first(std::min(applications.size(), admin::offline_served_max))) {
        admin::RouteRow& row = rows.emplace_back(route_row(application));
        for (const service::BackendView& backend : backends) {
            row.backends_before += static_cast<std::size_t>(std::ranges::count_if(
                std::ranges::equal_range(backend.applications, application.name, {},
                                         &service::Application::name),
                [&](const service::Application& each) {
                    return service::is_at(each, application.listen_port,
                                          application.domains.front(),
                                          service::paths_of(application).front());
                }));
        }
    }
    return rows;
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
    const Balancer& balancer = *sources_.balancer;
    admin::RoutesView view = route_rows(balancer.registry().statuses(), balancer.served_table());
    for (const service::Refusal& refusal : balancer.registry().refusals()) {
        view.refusals.push_back({refusal.member_name, refusal.application, refusal.reason,
                                 refusal.is_served, refusal.kind});
    }
    view.closed =
        closed_rows(balancer, sources_.settled.applied_to(balancer.rollout()).left_out, view.routes,
                    sources_.live.config().load_balancer_config.render.http_port);
    return view;
}

admin::RoutesView NodeViews::route_rows(std::span<const service::UpstreamStatus> statuses,
                                        const service::RoutingTable* served) const {
    const service::Registry& registry = sources_.balancer->registry();
    admin::RoutesView view{.now = runtime::unix_seconds(), .revision = registry.table().revision};
    const ServedGuards guards(served);
    const admin::RunningProxy running{sources_.balancer->served_table(),
                                      sources_.balancer->has_configuration()};
    const std::uint16_t http_port = sources_.live.config().load_balancer_config.render.http_port;
    const std::optional<Network> tunnel = tunnel_network(sources_.live.config());
    std::set<std::string> responsive = responsive_members(sources_.session());
    responsive.insert(shown(sources_.live.config().node_name));
    const service::Application* latest = nullptr;
    for (const service::UpstreamStatus& status : statuses) {
        // The statuses are sorted by application, so those of one route are adjacent.
        const service::Application& shown = status.shown();
        if (latest == nullptr || !service::same_pool(*latest, shown)) {
            view.routes.push_back(route_row(shown));
            view.routes.back().options = options_text(shown);
            view.routes.back().is_in_proxy = false;
            view.routes.back().passes_tls = service::passes_tls(shown);
            view.routes.back().is_plain = service::is_plain(shown, http_port);
            view.routes.back().guards = guards.of(shown);
            view.routes.back().missing_standby = status.missing_standby;
            if (const auto& login = shown.options->forward_auth) {
                view.routes.back().login = login->application;
                view.routes.back().has_open_part =
                    service::has_requests_without_login(*shown.options);
            }
        }
        latest = &shown;
        admin::RouteRow& route = view.routes.back();
        route.upstreams.push_back(row_of(status, tunnel, responsive));
        route.is_in_proxy = route.is_in_proxy || running.routes(status);
    }
    view.vacant = vacant_rows(registry, guards);
    for (admin::VacantRow& row : view.vacant) {
        row.has_backend_left = !row.last_backend.empty() && !responsive.contains(row.last_backend);
    }
    for (admin::RouteRow& route : view.routes) {
        const auto protocol = service::parse_protocol(route.protocol);
        const bool in_clear =
            route.is_plain || (protocol && service::is_stream(*protocol)) || route.passes_tls;
        if (!in_clear) add_certificates(route, sources_);
    }
    if (const proxy::TrafficCounts* const traffic = sources_.balancer->traffic()) {
        for (admin::RouteRow& route : view.routes) add_traffic(route, *traffic);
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
        if (sources_.records != nullptr)
            in_force.options = plan::options_in_force(in_force, sources_.records->changes());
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
        view.rollout = rollout_of(sources_.settled.applied_to(sources_.balancer->rollout()),
                                  is_proxy_down(*sources_.balancer, config));
        for (const auto* each : sources_.certificates->in_use()) {
            view.certificates.push_back(row_of(*each));
            view.certificates.back().renewal_fault = sources_.certificates->renewal_fault(*each);
        }
        view.waiting_certificates = sources_.certificates->waiting();
        if (sources_.entrance != nullptr) view.entrance = sources_.entrance->rows();
        for (const auto& [whom, condition] : sources_.balancer->maintenance().all()) {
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
        for (const admin::Site& site : view.judged.sites) view.traffic->serving += site.serving;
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
    if (const Balancer* const balancer = sources_.balancer) {
        const service::RoutingTable* const served = balancer->served_table();
        const proxy::RolloutView rollout = sources_.settled.applied_to(balancer->rollout());
        view.is_served = balancer->is_served();
        view.is_proxy_silent = balancer->is_proxy_silent();
        view.is_all_refused = balancer->applications() > 0 && served != nullptr &&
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
    const bool any = !balancer.registry().table().closed.empty() || !left_out.empty();
    if (!any) return {};
    const service::RoutingTable table = served_table(balancer, left_out);
    std::map<NameOnPort, admin::ClosedRow> rows;
    for (const service::ClosedPlace& place : service::closed_places(table, http_port)) {
        const NameOnPort key = name_on_port(*place.application);
        admin::ClosedRow& row = rows[key];
        std::tie(row.application, row.listen_port) = key;
        row.places.push_back(place.domain->text() +
                             (place.path == "/" ? "" : std::string(place.path)));
    }
    if (rows.empty()) return {};
    for (const admin::RouteRow& route : routes) {
        const auto row = rows.find({route.application, route.listen_port});
        if (row != rows.end()) describe_announced(row->second, route);
    }
    for (const service::SiteRecord& site : balancer.registry().vacant_sites()) {
        const auto row = rows.find(name_on_port(site.application));
        if (row != rows.end() && row->second.why.empty()) describe_vacant(row->second, site);
    }
    std::vector<admin::ClosedRow> all;
    for (auto& [key, row] : rows) {
        // The announcement has settings that we do not know; the refusals give the details.
        if (row.why.empty()) row.why = "this balancer cannot read its announcement";
        all.push_back(std::move(row));
    }
    return all;
}

}  // namespace scrimp::app
