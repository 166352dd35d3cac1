#include "plan/sites/evaluation.h"

#include <algorithm>
#include <set>
#include <utility>

#include "admin/views/site_routes.h"
#include "plan/sites/access_changes.h"
#include "plan/sites/bypasses.h"
#include "service/routing/dry_run.h"
#include "service/routing/option_intake.h"
#include "service/sites/login_watch.h"
#include "service/table/places.h"
#include "service/table/route_index.h"

namespace scrimp::plan {
namespace {

std::vector<service::Application> with_proposal(std::span<const service::Application> current,
                                                const Proposal& proposal) {
    const std::set<std::string> names(proposal.names.begin(), proposal.names.end());
    std::vector<service::Application> applications = proposal.applications;
    for (const service::Application& each : current) {
        if (!names.contains(each.name.folded())) applications.push_back(each);
    }
    return applications;
}

/// Leaves out wildcards that only redirect.
std::vector<ServedSite> sites_on_domain(const ClusterView& view, const std::string& domain) {
    std::vector<ServedSite> served;
    if (domain.empty()) return served;
    std::vector<std::string> hosts = service::wildcards_around(domain);
    hosts.push_back(domain);
    for (const service::BackendView& machine : view.backends) {
        for (const service::Application& application : machine.applications) {
            for (const service::Domain& host : application.domains) {
                const bool is_catch_all =
                    host.text() != domain && !application.options->redirect_to.empty();
                if (is_catch_all || std::ranges::count(hosts, host.text()) == 0) continue;
                for (const std::string& path : service::paths_of(application)) {
                    const auto site = service::SiteKey::of(application, host, path);
                    const service::RouteMatcher* const owner = view.sites.find(site);
                    if (owner == nullptr || owner->is_closed()) continue;
                    if (served.size() == evaluated_sites_max) return served;
                    served.push_back({labeled(site, application), machine.member_name});
                }
            }
        }
    }
    return served;
}

/// Shortens a list that is too long, and keeps the entries for which `matters` holds.
template <class Entry, class Matters>
bool keep_important(std::vector<Entry>& entries, Matters matters) {
    if (entries.size() <= evaluated_sites_max) return true;
    const auto rest = std::ranges::stable_partition(entries, matters);
    const bool is_complete = entries.size() - rest.size() <= evaluated_sites_max;
    entries.resize(evaluated_sites_max);
    return is_complete;
}

Evaluation compare_views(const ClusterView& before, const ClusterView& after,
                         const std::string& member, const Proposal& proposal) {
    const auto changes = compare_access(before.sites, after.sites);
    const auto bypasses = find_bypasses(before, after, member, proposal);
    Evaluation evaluation{.changes = changes.value_or(std::vector<AccessChange>()),
                          .bypasses = bypasses.value_or(std::vector<Bypass>()),
                          .served = sites_on_domain(after, proposal.domain),
                          .neighbors = find_neighbors(after, member, proposal)};
    const bool has_all_openings = keep_important(
        evaluation.changes, [](const AccessChange& each) { return !each.weakened.empty(); });
    const bool has_all_routes = keep_important(evaluation.bypasses, &Bypass::is_new_route);
    if (!changes || !bypasses || !has_all_openings || !has_all_routes)
        evaluation.unchecked = "there are too many sites to compare them all";
    return evaluation;
}

std::vector<Rejection> new_rejections(const service::RoutingPlan& before,
                                      const service::RoutingPlan& after, const std::string& member,
                                      const Proposal& proposal) {
    std::vector<Rejection> rejections;
    for (const service::Refusal& refusal : after.refusals) {
        const bool is_proposed =
            refusal.application.empty()
                ? !proposal.applications.empty()
                : std::ranges::count(proposal.names, lower(refusal.application)) > 0;
        const bool is_old = std::ranges::binary_search(before.refusals, refusal);
        if (refusal.member_name == member && !refusal.is_served && is_proposed &&
            (proposal.lists_all_rejections || !is_old))
            rejections.push_back({refusal.application, refusal.reason, refusal.kind, is_old});
    }
    return rejections;
}

/// A site that waits for an offline backend has not ended.
std::set<service::SiteKey> ending_sites(const service::DryRun& before,
                                        const service::RoutingPlan& after) {
    if (before.facts.ledger.sites.changes_hash() == 0) return {};
    const service::RouteIndex earlier(*before.plan.table);
    const service::RouteIndex later(*after.table);
    std::set<service::SiteKey> ended;
    for (const service::OptionInForce* const each : before.facts.ledger.sites.in_force()) {
        if (receiver_of_change(earlier, each->change) != nullptr &&
            receiver_of_change(later, each->change) == nullptr)
            ended.insert(each->change.site());
    }
    for (const service::SiteRecord& each : after.vacant)
        ended.erase(service::SiteKey::first_of(each.application));
    return ended;
}

std::vector<service::Application> dependent_sites(const service::RoutingTable& table,
                                                  const Proposal& proposal) {
    std::vector<service::Application> sites;
    for (const service::Route& route : table.routes) {
        const auto& login = route.application.options->forward_auth;
        if (!login || std::ranges::count(proposal.names, login->application) == 0) continue;
        std::ranges::move(service::login_sites(route.application), std::back_inserter(sites));
        if (sites.size() >= service::login_sites_max) break;
    }
    return sites;
}

service::RoutingTable table_of_own(const std::vector<service::Application>& applications) {
    service::RoutingTable table;
    for (const service::Application& each : applications) table.routes.push_back({each, {}});
    return table;
}

/// Unlike table_of_own(), this has one route for all instances of an application, as on a balancer.
service::RoutingTable pooled_table(std::vector<service::Application> applications) {
    std::ranges::stable_sort(applications,
                             [](const auto& a, const auto& b) { return pool_order(a, b) < 0; });
    service::RoutingTable table;
    for (service::Application& each : applications) {
        each.weight = service::announced_weight_max;
        if (table.routes.empty() || !same_pool(table.routes.back().application, each))
            table.routes.push_back({each, {}});
        table.routes.back().upstreams.push_back(
            {each.options->application_host, {.port = each.application_port}});
    }
    return table;
}

}  // namespace

Evaluation evaluate(const service::Registry& registry, const std::string& member,
                    const Proposal& proposal) {
    const service::AnnouncedBackend* const backend = registry.members().find(member);
    const std::vector<service::Application> current = backend == nullptr
                                                          ? std::vector<service::Application>()
                                                          : backend->announced().applications;
    const auto before = dry_run(registry, member, current);
    if (!before) return {.unchecked = "it does not know this machine's applications yet"};
    std::vector<service::FileValue> replaced = values_replaced_by(before->facts, proposal.changes);
    std::vector<service::OptionChange> changes = proposal.changes;
    for (service::OptionChange& each : changes) {
        if (const auto* const known = registry.facts().ledger.sites.find(each.option()))
            each.history.add(known->change.history);
        service::add_replaced_values(each, replaced);
    }
    const auto after = dry_run(registry, member, with_proposal(current, proposal), changes);
    const service::RoutingTable table_before = before->plan.guarded_table();
    const service::RoutingTable table_after = after->plan.guarded_table();
    const std::string name = printable(member);
    Evaluation evaluation = compare_views(
        {service::RouteIndex(table_before), before->facts.members.views()},
        {service::RouteIndex(table_after), after->facts.members.views()}, name, proposal);
    evaluation.replaced = std::move(replaced);
    if (registry.facts().settings.policy.has_cache)
        evaluation.caches = compare_caches(table_before, table_after, proposal.outdated);
    evaluation.ended = ending_sites(*before, after->plan);
    evaluation.dependents = dependent_sites(table_after, proposal);
    evaluation.rejections = new_rejections(before->plan, after->plan, name, proposal);
    for (const auto& [service, site] : after->plan.missing_logins) {
        if (!before->plan.missing_logins.contains(service) &&
            std::ranges::count(proposal.names, service) > 0)
            evaluation.lost_logins.push_back({service, site.text()});
    }
    if (const auto domain = service::Domain::parse(proposal.domain);
        domain && proposal.listen_port != 0) {
        evaluation.has_prediction = true;
        evaluation.overruled =
            service::overruled_options(after->plan, member, *domain, proposal.listen_port);
        evaluation.closed = admin::closed_paths(*after->plan.table, *domain, proposal.listen_port);
    }
    return evaluation;
}

Evaluation evaluate_alone(const service::RoutingPolicy& policy,
                          std::vector<std::uint16_t> reserved_ports, const Proposal& proposal) {
    const swim::Profile own{
        .name = "balancer",
        .endpoint = parse_ip("192.0.2.1").value(),
        .metadata = service::encode_metadata(service::Role::LoadBalancer, {}).value().bytes};
    service::Registry registry(std::move(reserved_ports), policy);
    registry.configure(
        Instant(), [&own](service::RoutingSettings& settings) { settings.own_name = own.name; });
    registry.handle_own(Instant(), own);
    return evaluate(registry, own.name, proposal);
}

Evaluation evaluate_locally(std::vector<service::Application> applications,
                            const Proposal& proposal, service::SiteMemory changes) {
    const auto announced = service::with_paths_apart(std::move(applications));
    const auto current = service::effective_applications(announced, changes);
    changes.merge(proposal.changes);
    const auto proposed =
        service::effective_applications(with_proposal(announced, proposal), changes);
    const service::RoutingTable table_before = table_of_own(current);
    const service::RoutingTable table_after = table_of_own(proposed);
    const service::BackendView before{"", current, ""};
    const service::BackendView after{"", proposed, ""};
    Evaluation evaluation =
        compare_views({service::RouteIndex(table_before), {&before, 1}},
                      {service::RouteIndex(table_after), {&after, 1}}, "", proposal);
    evaluation.caches =
        compare_caches(pooled_table(current), pooled_table(proposed), proposal.outdated);
    return evaluation;
}

}  // namespace scrimp::plan
