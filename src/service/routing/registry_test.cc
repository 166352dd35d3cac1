#include "service/routing/registry.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/random.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using swim::Change;

struct Spec {
    std::string name = "shop";
    std::uint16_t listen_port = 443;
    std::uint16_t application_port = 8080;
    std::vector<std::string> domains = {"shop.example"};
    Protocol protocol = Protocol::Http;
};

Application make(const Spec& spec) {
    Application application{.name = *Name::parse(spec.name),
                            .listen_port = spec.listen_port,
                            .application_port = spec.application_port,
                            .protocol = spec.protocol,
                            .domains = {}};
    for (const auto& domain : spec.domains) {
        application.domains.push_back(*Domain::parse(domain));
    }
    std::ranges::sort(application.domains);
    return application;
}

Bytes announce(const std::vector<Spec>& specs) {
    std::vector<Application> applications;
    for (const Spec& spec : specs) applications.push_back(make(spec));
    return encode_metadata(Role::Backend, applications)->bytes;
}

/// A registry with a clock and short words for what the cluster says.
class Cluster {
  public:
    explicit Cluster(std::vector<std::uint16_t> reserved_ports = {})
        : registry(std::move(reserved_ports)) {}

    void hear(Change change, const std::string& name, const std::string& address,
              const Bytes& metadata) {
        auto profile = std::make_shared<swim::Profile>();
        profile->name = name;
        profile->endpoint = *parse_ip(address, 9999);
        profile->metadata = metadata;
        swim::Member member;
        member.profile = std::move(profile);
        registry.handle_event(now, {.change = change, .member = member});
    }
    void tell(Change change, const std::string& name, const std::string& address,
              const Bytes& metadata) {
        now += 1s;
        hear(change, name, address, metadata);
        if (registry.next_deadline() <= now) registry.handle_deadline(now);
    }
    void join(const std::string& name, const std::string& address, const Bytes& metadata) {
        tell(Change::Joined, name, address, metadata);
    }

    /// "shop:443 b1@10.0.0.1:8080 b2@…", a line a route.
    [[nodiscard]] std::string table() const {
        std::string text;
        for (const Route& route : registry.table().routes) {
            text +=
                route.application.name.text() + ":" + std::to_string(route.application.listen_port);
            for (const Upstream& upstream : route.upstreams) {
                text += " " + upstream.member_name + "@" + upstream.endpoint.text();
            }
            text += "\n";
        }
        return text;
    }

    /// All actions since the last call; a change of the table reads "changed".
    std::vector<std::string> actions() {
        std::vector<std::string> texts;
        while (const auto action = registry.poll_action()) {
            if (const auto* refusal = std::get_if<Refusal>(&*action)) {
                texts.push_back(refusal->member_name + " " + refusal->application + " " +
                                refusal->reason);
            } else if (const auto* unheard = std::get_if<MissingBackend>(&*action)) {
                texts.push_back(unheard->death.member.profile->name + " is not heard of");
            } else {
                texts.emplace_back("changed");
            }
        }
        return texts;
    }

    Registry registry;
    Instant now{};
};

using Texts = std::vector<std::string>;

TEST(Registry, pools_backends_of_equal_applications_and_sorts_them) {
    Cluster cluster;
    cluster.join("b2", "10.0.0.2", announce({{}}));
    cluster.join("b1", "10.0.0.1", announce({{}, {.name = "admin", .domains = {"a.example"}}}));
    EXPECT_EQ(cluster.table(),
              "admin:443 b1@10.0.0.1:8080\n"
              "shop:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080\n");
    EXPECT_EQ(cluster.registry.table().revision, 2u);
    EXPECT_EQ(cluster.actions(), Texts{"changed"});
}

TEST(Registry, is_the_same_table_in_whatever_order_members_come) {
    const std::vector<std::pair<std::string, Bytes>> members = {
        {"b1", announce({{}})},
        {"b2", announce({{}})},
        {"b3", announce({{.application_port = 9090}})},
        {"b4", announce({{.name = "admin", .domains = {"a.example"}}})}};
    Cluster forth;
    Cluster back;
    for (std::size_t i = 0; i < members.size(); ++i) {
        for (auto* cluster : {&forth, &back}) {
            const auto& [name, metadata] =
                cluster == &forth ? members[i] : members[members.size() - 1 - i];
            cluster->join(name, "10.0.0." + name.substr(1), metadata);
        }
    }
    EXPECT_EQ(forth.table(), back.table());
    EXPECT_EQ(forth.registry.plan().refusals, back.registry.plan().refusals);
}

TEST(Registry, keeps_suspects_and_drops_who_left_or_failed) {
    Cluster cluster;
    for (const char* name : {"b1", "b2", "b3"}) {
        cluster.join(name, std::string("10.0.0.") + name[1], announce({{}}));
    }
    (void)cluster.actions();
    cluster.tell(Change::Suspected, "b1", "10.0.0.1", announce({{}}));
    EXPECT_EQ(cluster.actions(), Texts{});
    cluster.tell(Change::Failed, "b1", "10.0.0.1", announce({{}}));
    cluster.tell(Change::Left, "b3", "10.0.0.3", announce({{}}));
    EXPECT_EQ(cluster.table(), "shop:443 b2@10.0.0.2:8080\n");
    cluster.tell(Change::Failed, "b2", "10.0.0.2", announce({{}}));
    EXPECT_EQ(cluster.table(), "");
    EXPECT_EQ(cluster.actions(), Texts{"changed"});
}

TEST(Registry, follows_a_member_that_moves_or_announces_anew) {
    Cluster cluster;
    cluster.join("b1", "10.0.0.1", announce({{}}));
    cluster.tell(Change::Updated, "b1", "10.0.0.9", announce({{}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.9:8080\n");
    cluster.tell(Change::Updated, "b1", "10.0.0.9", announce({{.application_port = 9090}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.9:9090\n");
    cluster.tell(Change::Updated, "b1", "fd00::7", announce({{}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@[fd00::7]:8080\n");
    cluster.tell(Change::Updated, "b1", "10.0.0.9", announce({}));
    EXPECT_EQ(cluster.table(), "");
}

TEST(Registry, says_nothing_when_nothing_changed) {
    Cluster cluster;
    cluster.join("b1", "10.0.0.1", announce({{}}));
    (void)cluster.actions();
    const auto revision = cluster.registry.table().revision;
    cluster.tell(Change::Recovered, "b1", "10.0.0.1", announce({{}}));
    EXPECT_EQ(cluster.actions(), Texts{});
    EXPECT_EQ(cluster.registry.table().revision, revision);
}

TEST(Registry, makes_one_table_of_a_burst_and_leaves_a_pause_behind_it) {
    Cluster cluster;
    cluster.hear(Change::Joined, "lb2", "10.0.0.8", encode_metadata(Role::LoadBalancer, {})->bytes);
    cluster.hear(Change::Joined, "stranger", "10.0.0.7", {});
    EXPECT_EQ(cluster.registry.next_deadline(), never);
    const Instant first = cluster.now;
    for (const char* name : {"b1", "b2", "b3"}) {
        cluster.hear(Change::Joined, name, std::string("10.0.0.") + name[1], announce({{}}));
        cluster.now += 1ms;
    }
    EXPECT_EQ(cluster.registry.next_deadline(), first);
    cluster.registry.handle_deadline(cluster.now);
    EXPECT_EQ(cluster.registry.table().revision, 1u);
    EXPECT_EQ(cluster.registry.table().routes.at(0).upstreams.size(), 3u);
    cluster.hear(Change::Left, "b3", "10.0.0.3", announce({{}}));
    EXPECT_EQ(cluster.registry.next_deadline(),
              cluster.now + rebuild_pause_least + 3 * rebuild_pause_each);
}

TEST(Registry, lets_backends_share_an_application_whatever_their_ports) {
    Cluster cluster;
    cluster.join("b1", "10.0.0.1", announce({{.application_port = 32768}}));
    cluster.join("b2", "10.0.0.2", announce({{.application_port = 32771}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:32768 b2@10.0.0.2:32771\n");
    EXPECT_TRUE(cluster.registry.plan().refusals.empty());
    // A container starts anew, on another port.
    cluster.tell(Change::Updated, "b1", "10.0.0.1", announce({{.application_port = 32800}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:32800 b2@10.0.0.2:32771\n");
}

TEST(Registry, lets_several_instances_of_one_backend_share_an_application) {
    Cluster cluster;
    const std::vector<Spec> instances = {
        {.application_port = 3001}, {.application_port = 3002}, {.application_port = 3003}};
    cluster.join("b1", "10.0.0.1", announce(instances));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:3001 b1@10.0.0.1:3002 b1@10.0.0.1:3003\n");
    std::vector<Application> applications;
    for (const Spec& each : instances) applications.push_back(make(each));
    const Conditions conditions = {
        {applications[1].name, {Availability::Unhealthy, "Target.Timeout"}, 3002}};
    cluster.tell(Change::Updated, "b1", "10.0.0.1",
                 encode_metadata(Role::Backend, applications, {.conditions = conditions})->bytes);
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:3001 b1@10.0.0.1:3003\n");
}

TEST(Registry, serves_each_domain_by_the_backends_that_announce_it) {
    const Bytes before = announce({{.domains = {"old.example", "shop.example"}}});
    const Bytes after = announce({{.domains = {"new.example", "shop.example"}}});
    Cluster cluster;
    for (const char* name : {"b1", "b2", "b3"}) {
        cluster.join(name, std::string("10.0.0.") + name[1], before);
    }
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080 b3@10.0.0.3:8080\n");
    cluster.tell(Change::Updated, "b2", "10.0.0.2", after);
    const auto serving = [&](const std::string& domain) {
        Texts members;
        for (const Route& route : cluster.registry.table().routes) {
            if (!std::ranges::binary_search(route.application.domains, *Domain::parse(domain))) {
                continue;
            }
            for (const Upstream& each : route.upstreams) members.push_back(each.member_name);
        }
        return members;
    };
    EXPECT_EQ(serving("shop.example"), (Texts{"b1", "b2", "b3"}));
    EXPECT_EQ(serving("old.example"), (Texts{"b1", "b3"}));
    EXPECT_EQ(serving("new.example"), (Texts{"b2"}));
    EXPECT_TRUE(cluster.registry.plan().refusals.empty());
    for (const UpstreamStatus& each : cluster.registry.plan().upstreams) {
        EXPECT_TRUE(each.in_rotation) << each.member_name;
    }
    cluster.tell(Change::Updated, "b1", "10.0.0.1", after);
    cluster.tell(Change::Updated, "b3", "10.0.0.3", after);
    EXPECT_EQ(cluster.registry.table().routes.size(), 1u);
}

TEST(Registry, names_both_sides_of_what_one_domain_cannot_have) {
    Cluster cluster;
    cluster.join("b1", "10.0.0.1", announce({{}}));
    cluster.join("b2", "10.0.0.2", announce({{.protocol = Protocol::Https}}));
    EXPECT_EQ(cluster.actions(),
              (Texts{"b2 shop protocol: https here, http as b1 announces; 'shop.example' on port "
                     "443 can have only one protocol, so use the same on all backends",
                     "changed"}));
}

TEST(Registry, gives_a_domain_to_most_backends_then_to_the_one_who_has_it_then_to_the_lesser) {
    Cluster cluster;
    const Bytes old_name = announce({{.name = "shop"}});
    const Bytes new_name = announce({{.name = "market"}});
    cluster.join("b1", "10.0.0.1", old_name);
    cluster.join("b2", "10.0.0.2", old_name);
    cluster.join("b3", "10.0.0.3", old_name);
    // The old name serves until most backends have the new one.
    cluster.tell(Change::Updated, "b1", "10.0.0.1", new_name);
    EXPECT_EQ(cluster.table(), "shop:443 b2@10.0.0.2:8080 b3@10.0.0.3:8080\n");
    cluster.tell(Change::Updated, "b2", "10.0.0.2", new_name);
    EXPECT_EQ(cluster.table(), "market:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080\n");
    // A tie leaves things as they are.
    cluster.join("b4", "10.0.0.4", old_name);
    EXPECT_EQ(cluster.table(), "market:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080\n");
    cluster.tell(Change::Failed, "b1", "10.0.0.1", new_name);
    cluster.tell(Change::Failed, "b2", "10.0.0.2", new_name);
    EXPECT_EQ(cluster.table(), "shop:443 b3@10.0.0.3:8080 b4@10.0.0.4:8080\n");
    EXPECT_TRUE(cluster.registry.plan().refusals.empty());
}

TEST(Registry, keeps_the_incumbent_of_a_tie_and_else_takes_the_lesser) {
    const Bytes lesser = announce({{.name = "a"}});
    const Bytes greater = announce({{.name = "b"}});
    Cluster cluster;
    cluster.join("b9", "10.0.0.9", greater);
    cluster.join("b1", "10.0.0.1", lesser);
    EXPECT_EQ(cluster.table(), "b:443 b9@10.0.0.9:8080\n");

    Cluster fresh;
    fresh.registry.restore(
        fresh.now, {{"b9", *parse_ip("10.0.0.9"), greater}, {"b1", *parse_ip("10.0.0.1"), lesser}});
    EXPECT_EQ(fresh.table(), "a:443 b1@10.0.0.1:8080\n");
}

TEST(Registry, refuses_a_later_claim_once_and_routes_it_when_the_holder_is_gone) {
    Cluster cluster;
    cluster.join("b1", "10.0.0.1", announce({{}}));
    cluster.join("b2", "10.0.0.2", announce({{.name = "thief"}}));
    EXPECT_EQ(cluster.actions(),
              (Texts{"b2 thief domains: 'shop.example' on port 443 is held by 'shop'", "changed"}));
    cluster.join("b3", "10.0.0.3", announce({{}}));
    EXPECT_EQ(cluster.actions(), Texts{"changed"});
    EXPECT_EQ(cluster.registry.plan().refusals.size(), 1u);
    cluster.tell(Change::Left, "b1", "10.0.0.1", announce({{}}));
    cluster.tell(Change::Left, "b3", "10.0.0.3", announce({{}}));
    EXPECT_EQ(cluster.table(), "thief:443 b2@10.0.0.2:8080\n");
    EXPECT_TRUE(cluster.registry.plan().refusals.empty());
}

TEST(Registry, gives_a_domain_on_a_port_to_one_application) {
    Cluster cluster;
    cluster.join("b1", "10.0.0.1", announce({{}}));
    cluster.join("b2", "10.0.0.2",
                 announce({{.name = "thief", .domains = {"other.example", "SHOP.example"}},
                           {.name = "fine", .listen_port = 8443},
                           {.name = "wild", .domains = {"*.example"}}}));
    EXPECT_EQ(cluster.table(),
              "fine:8443 b2@10.0.0.2:8080\n"
              "shop:443 b1@10.0.0.1:8080\n"
              "thief:443 b2@10.0.0.2:8080\n"
              "wild:443 b2@10.0.0.2:8080\n");
    const auto domains = cluster.registry.table().routes[2].application.domains;
    ASSERT_EQ(domains.size(), 1u);
    EXPECT_EQ(domains[0].text(), "other.example");
    ASSERT_EQ(cluster.registry.plan().refusals.size(), 1u);
    EXPECT_EQ(cluster.registry.plan().refusals[0],
              (Refusal{"b2", "thief", "domains: 'shop.example' on port 443 is held by 'shop'",
                       false, RefusalKind::DomainTaken}));
}

TEST(Registry, takes_names_that_differ_in_capitals_only_for_one) {
    Cluster cluster;
    cluster.join("b1", "10.0.0.1", announce({{}}));
    cluster.join("b2", "10.0.0.2", announce({{.name = "SHOP"}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080\n");
    EXPECT_TRUE(cluster.registry.plan().refusals.empty());
}

TEST(Registry, refuses_the_ports_the_balancer_listens_on) {
    Cluster cluster({80});
    cluster.join("b1", "10.0.0.1",
                 announce({{}, {.name = "plain", .listen_port = 80, .domains = {"p.example"}}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080\n");
    EXPECT_EQ(cluster.actions(),
              (Texts{"b1 plain listen-port: 80 is where the balancer itself listens", "changed"}));
}

TEST(Registry, names_node_and_reason_of_an_announcement_at_fault) {
    Cluster cluster;
    cluster.join("evil\n\x1b[2J", "10.0.0.6", to_bytes("no gzip"));
    EXPECT_EQ(cluster.actions(), Texts{"evil\\x0a\\x1b[2J  metadata: is not gzip, or cut short"});
    cluster.tell(Change::Recovered, "evil\n\x1b[2J", "10.0.0.6", to_bytes("no gzip"));
    EXPECT_EQ(cluster.actions(), Texts{});
}

TEST(Registry, reports_a_few_of_a_members_refusals_and_counts_the_rest) {
    Cluster cluster({443});
    std::vector<Spec> specs;
    for (int i = 0; i < 20; ++i) {
        specs.push_back({.name = "a" + std::to_string(i), .domains = {"a.example"}});
    }
    cluster.join("b1", "10.0.0.1", announce(specs));
    const Texts actions = cluster.actions();
    ASSERT_EQ(actions.size(), refusals_per_member_max);
    EXPECT_NE(std::ranges::find(actions, "b1 others 5 more applications are not routed"),
              actions.end());
}

TEST(Registry, begins_with_what_was_remembered_until_the_cluster_has_spoken) {
    Cluster cluster;
    cluster.registry.restore(cluster.now, {{"b1", *parse_ip("10.0.0.1"), announce({{}})},
                                           {"b2", *parse_ip("10.0.0.2"), announce({{}})},
                                           {"broken", *parse_ip("10.0.0.3"), Bytes(7)}});
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080\n");
    EXPECT_EQ(cluster.actions(), Texts{"changed"});
    // Nobody in sight for a day: what was good stays, unless its ports show that it is gone.
    EXPECT_EQ(cluster.registry.next_deadline(), cluster.now + confirmation_grace);
    cluster.now += 24h;
    cluster.registry.handle_deadline(cluster.now);
    EXPECT_EQ(cluster.actions(), (Texts{"b1 is not heard of", "b2 is not heard of"}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080\n");
    cluster.join("b1", "10.0.0.1", announce({{}}));
    EXPECT_EQ(cluster.actions(), Texts{});
    ASSERT_EQ(cluster.registry.next_deadline(), cluster.now + confirmation_grace);
    cluster.registry.handle_deadline(cluster.now + confirmation_grace - 1ns);
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080 b2@10.0.0.2:8080\n");
    cluster.now += confirmation_grace;
    cluster.registry.handle_deadline(cluster.now);
    EXPECT_EQ(cluster.actions(), Texts{"b2 is not heard of"}) << "but its port may answer";
    cluster.tell(Change::Failed, "b2", "10.0.0.2", announce({{}}));
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080\n");
    EXPECT_EQ(cluster.actions(), Texts{"changed"});
    EXPECT_EQ(cluster.registry.next_deadline(), never);
}

TEST(Registry, asks_for_no_deadline_once_all_that_was_remembered_is_confirmed) {
    Cluster cluster;
    cluster.registry.restore(cluster.now, {{"b1", *parse_ip("10.0.0.1"), announce({{}})},
                                           {"b2", *parse_ip("10.0.0.2"), announce({{}})}});
    cluster.join("b1", "10.0.0.1", announce({{}}));
    cluster.tell(Change::Failed, "b2", "10.0.0.2", announce({{}}));
    EXPECT_EQ(cluster.registry.next_deadline(), never);
    EXPECT_EQ(cluster.table(), "shop:443 b1@10.0.0.1:8080\n");
}

TEST(Registry, holds_its_promises_whatever_the_cluster_says) {
    Random random(20);
    Cluster cluster({80});
    std::map<std::string, std::set<std::string>> announced;  // member: names of applications
    std::uint64_t revision = 0;
    for (int step = 0; step < 400; ++step) {
        const std::string number = std::to_string(random.below(std::uint64_t{8}));
        const std::string member = "b" + number;
        const std::string address = "10.0.0.1" + number;
        if (random.chance(0.3)) {
            cluster.tell(random.chance(0.5) ? Change::Left : Change::Failed, member, address, {});
            announced.erase(member);
        } else {
            std::vector<Spec> specs(random.below(std::uint64_t{4}));
            announced[member].clear();
            for (Spec& spec : specs) {
                spec.name = random.chance(0.2) ? "A" : "a";
                if (random.chance(0.5)) spec.name += "b";
                spec.listen_port = random.chance(0.1) ? 80 : 443;
                spec.application_port = random.chance(0.5) ? 8080 : 9090;
                spec.domains = {random.chance(0.5) ? "x.example" : "y.example"};
                announced[member].insert(spec.name);
            }
            cluster.tell(Change::Updated, member, address, announce(specs));
        }
        const RoutingTable& table = cluster.registry.table();
        ASSERT_TRUE(std::ranges::is_sorted(table.routes));
        ASSERT_GE(table.revision, revision);
        revision = table.revision;
        std::set<std::pair<std::uint16_t, std::string>> domains;
        std::set<std::pair<std::string, std::string>> spoken_for;
        for (const Route& route : table.routes) {
            ASSERT_NE(route.application.listen_port, 80);
            for (const Domain& domain : route.application.domains) {
                ASSERT_TRUE(domains.emplace(route.application.listen_port, domain.text()).second);
            }
            ASSERT_FALSE(route.upstreams.empty());
            ASSERT_TRUE(std::ranges::is_sorted(route.upstreams));
            for (const Upstream& upstream : route.upstreams) {
                ASSERT_TRUE(announced.contains(upstream.member_name));
                spoken_for.emplace(upstream.member_name, route.application.name.folded());
            }
        }
        // Whatever is announced is routed or refused, never just forgotten.
        for (const Refusal& refusal : cluster.registry.plan().refusals) {
            spoken_for.emplace(refusal.member_name, lower(refusal.application));
        }
        for (const auto& [name, applications] : announced) {
            for (const std::string& application : applications) {
                ASSERT_TRUE(spoken_for.contains({name, lower(application)})) << name << application;
            }
        }
    }
    EXPECT_GT(revision, 100u);
}

}  // namespace
}  // namespace scrimp::service
