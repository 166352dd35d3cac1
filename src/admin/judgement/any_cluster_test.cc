// Whatever happens to backends and balancers, the sites that are called up are those that answer.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "admin/judgement/judgement.h"
#include "service/routing/closed_places_test.h"
#include "service/routing/cluster_model_test.h"

namespace scrimp::admin {
namespace {

RouteRow row_of(const service::Application& application) {
    return {.application = application.name.text(),
            .listen_port = application.listen_port,
            .protocol = "http",
            .domains = {application.domains.front().text()},
            .paths = application.options->paths};
}

/// Whether each listed site is up, by its place.
std::multimap<std::string, bool> judged_sites(const service::Registry& registry) {
    RoutesView view;
    for (const service::SitePlan& site : registry.plan().sites) {
        RouteRow& route = view.routes.emplace_back(row_of(site.application()));
        route.verdict = site.verdict;
        for (const service::UpstreamStatus& each : site.upstreams) {
            route.upstreams.push_back({each.member_name, each.endpoint.text(), each.condition.state,
                                       each.condition.reason, each.in_rotation});
            if (each.refusal != nullptr) route.upstreams.back().refusal = *each.refusal;
        }
    }
    for (const service::SiteRecord& site : registry.plan().vacant) {
        view.vacant.push_back({row_of(site.application), "", site.since, site.maintenance});
    }
    const Judgement judgement = judge({.routes = &view});
    std::multimap<std::string, bool> sites;
    for (const Site* const site : by_urgency(judgement.sites)) {
        sites.emplace(site->place, site->state != SiteState::Down);
    }
    return sites;
}

std::multimap<std::string, bool> answering_sites(const service::model::Cluster& cluster,
                                                 const service::Registry& registry) {
    std::multimap<std::string, bool> sites = {{"login.test:443", true}};
    for (std::size_t site = 0; site < service::model::sites; ++site) {
        if (!cluster.is_listed(site)) continue;
        const service::Application& application = cluster.all_sites()[site].application;
        const std::string& domain = application.domains.front().text();
        const auto& paths = application.options->paths;
        const std::string path = paths.empty() ? "/" : paths.front();
        sites.emplace(domain + ":443" + std::string(service::without_slash(path)),
                      service::answering(registry.table(), domain, path) != nullptr);
    }
    return sites;
}

class StatusOfAnyCluster : public testing::TestWithParam<std::uint64_t> {};

TEST_P(StatusOfAnyCluster, lists_each_site_once_and_as_up_exactly_if_it_answers) {
    service::model::Cluster cluster(GetParam());
    std::string history;
    for (int step = 0; step < 40; ++step) {
        const service::model::Step next = cluster.random_step();
        cluster.apply(next);
        history += next.text() + "; ";
        for (const service::Registry* const registry : cluster.registries()) {
            ASSERT_EQ(judged_sites(*registry), answering_sites(cluster, *registry)) << history;
        }
    }
}

INSTANTIATE_TEST_SUITE_P(Seeds, StatusOfAnyCluster, testing::Range<std::uint64_t>(101, 121));

}  // namespace
}  // namespace scrimp::admin
