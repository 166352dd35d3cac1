#include "service/queries/delivery_responder.h"

#include <memory>

#include <gtest/gtest.h>

#include "base/random.h"
#include "problems/proxy_kinds.h"
#include "service/queries/backend_report.h"
#include "service/queries/deliveries.h"
#include "service/queries/served_tables.h"
#include "service/routing/registry.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

/// Two balancers with their proxies, and three backends with a site each, on virtual time. Gossip
/// and rollouts take random times, and calls are delayed or lost.
class BalancersAndBackends : public testing::Test {
  protected:
    struct Daemon {
        Registry registry;
        ServedTables tables{100ms};
        DeliveryResponder responder{"", registry,
                                    [this](auto first) { return tables.of_table(first, {}); }};
        std::optional<RoutingTable> loading;
    };
    struct Balancer {
        std::unique_ptr<Daemon> daemon = std::make_unique<Daemon>();
        RoutingTable proxy;  ///< What visitors get. It outlasts a restart.
        bool is_broken = false;
    };
    struct Backend {
        std::shared_ptr<Deliveries> deliveries;
        Network allowed;
        Bytes metadata;
    };

    BalancersAndBackends() {
        for (const char* const name : {"lb8", "lb9"}) balancers[name];
        for (const char* const name : {"b1", "b2", "b3"}) restart_backend(name);
    }

    static swim::MemberEvent event(const std::string& name, const Bytes& metadata,
                                   swim::Change change = swim::Change::Joined) {
        const Endpoint address = parse_ip(std::string("10.0.0.") + name.back(), 9999).value();
        return {change,
                {.profile = std::make_shared<const swim::Profile>(
                     swim::Profile{.name = name, .endpoint = address, .metadata = metadata})}};
    }
    void restart_backend(const std::string& name) {
        backends[name].deliveries = std::make_shared<Deliveries>("");
        const Bytes metadata =
            encode_metadata(Role::LoadBalancer, {}, {.acknowledges = true}).value().bytes;
        for (const auto& each : balancers) {
            backends[name].deliveries->handle_event(now, event(each.first, metadata));
        }
        change_guard(name);
    }
    /// There are few values, so that earlier announcements return.
    void change_guard(const std::string& name) {
        Backend& backend = backends[name];
        backend.allowed =
            parse_network(std::to_string(1 + random.below(std::size_t{3})) + ".0.0.0/8").value();
        const Application site{.name = Name::parse(name).value(),
                               .listen_port = 443,
                               .application_port = 8080,
                               .domains = {Domain::parse(name + ".example").value()},
                               .options = SharedOptions(Options{.allow = {backend.allowed}})};
        backend.metadata = encode_metadata(Role::Backend, {site}).value().bytes;
        backend.deliveries->set_announced(now, digest_of(text_of(backend.metadata)));
    }

    void run_balancer(const std::string& name, Balancer& balancer) {
        auto& [registry, tables, responder, loading] = *balancer.daemon;
        for (const auto& [member, backend] : backends) {
            if (!random.chance(0.1)) continue;
            registry.handle_event(now,
                                  event(member, backend.metadata,
                                        registry.members().knows(member) ? swim::Change::Updated
                                                                         : swim::Change::Joined));
        }
        registry.handle_deadline(now);
        responder.handle_table();
        tables.handle_deadline(now);
        // After a start, the proxy keeps its configuration until the cluster is known.
        if (registry.table().routes.size() < backends.size()) return;
        if (!loading) loading = registry.table();
        if (!random.chance(0.1)) return;
        if (balancer.is_broken) {
            tables.handle_failed(loading->revision,
                                 {&problems::proxy_check_failed, "", "the check fails"});
        } else {
            balancer.proxy = *loading;
            tables.handle_accepted(now, loading->revision, std::to_string(loading->revision));
        }
        loading.reset();
        for (const std::string& member : responder.take_changed()) {
            if (!random.chance(loss)) backends[member].deliveries->handle_news(now, name);
        }
    }
    void call(const std::string& member, const AskDelivery& ask) {
        Daemon& daemon = *balancers[ask.balancer].daemon;
        Json body;
        if (daemon.registry.members().knows(member) && !random.chance(loss)) {
            body = struct_json(BackendReport{
                .delivery = daemon.responder.answer(member, ask.digest, ask.wants_retry)});
        }
        const Duration delay = body.is_null() ? 2s : random.below(Duration(500ms));
        answers.emplace(now + delay, [this, ask, body, to = backends[member].deliveries] {
            const auto report = read_struct<BackendReport>(body);
            report ? to->handle_report(now, ask.balancer, {report->delivery})
                   : to->handle_no_report(now, ask.balancer);
        });
    }
    void pass(Duration time) {
        for (const Instant end = now + time; now < end; now += 100ms) {
            while (!answers.empty() && answers.begin()->first <= now) {
                answers.extract(answers.begin()).mapped()();
            }
            for (auto& [name, balancer] : balancers) run_balancer(name, balancer);
            for (auto& [name, backend] : backends) {
                backend.deliveries->handle_deadline(now);
                while (const auto ask = backend.deliveries->poll_action()) call(name, *ask);
            }
        }
    }
    /// Waits as a command does.
    Delivery await(const std::string& name) {
        Deliveries& deliveries = *backends[name].deliveries;
        const Instant since = now;
        while (now < since + 60s && deliveries.outcome(since, std::nullopt).is_pending()) {
            deliveries.handle_waiting(now, since);
            pass(100ms);
        }
        return deliveries.outcome(since, std::nullopt);
    }
    bool is_in_force(const std::string& name) {
        const auto has_guard = [&](const Route& route) {
            return route.application.name.text() == name &&
                   route.application.options->allow == std::vector{backends[name].allowed};
        };
        return std::ranges::all_of(balancers, [&](const auto& each) {
            return std::ranges::any_of(each.second.proxy.routes, has_guard);
        });
    }

    Instant now = Instant{} + 1h;
    Random random{49};
    double loss = 0;
    std::map<std::string, Balancer> balancers;
    std::map<std::string, Backend> backends;
    std::multimap<Instant, std::function<void()>> answers;
};

TEST_F(BalancersAndBackends, a_command_succeeds_only_if_both_proxies_have_its_guard) {
    const auto any_backend = [this] {
        return "b" + std::to_string(1 + random.below(std::size_t{3}));
    };
    for (int round = 0; round < 200; ++round) {
        loss = round % 2 == 0 ? 0.4 : 0;
        change_guard(any_backend());
        pass(random.below(Duration(2s)));
        if (random.chance(0.2)) restart_backend(any_backend());
        if (random.chance(0.2)) {
            balancers[random.chance(0.5) ? "lb8" : "lb9"].daemon = std::make_unique<Daemon>();
        }
        const std::string name = any_backend();
        change_guard(name);
        const Delivery delivery = await(name);
        ASSERT_TRUE(!delivery.is_served() || is_in_force(name)) << "in round " << round;
        ASSERT_TRUE(delivery.is_served() || loss > 0)
            << delivery.problem.cause << " in round " << round;
    }
}

TEST_F(BalancersAndBackends, a_failed_rollout_concerns_only_the_backend_whose_change_it_has) {
    pass(30s);
    balancers["lb9"].is_broken = true;
    while (is_in_force("b1")) change_guard("b1");
    EXPECT_EQ(await("b1").state, Delivery::State::Stuck);
    EXPECT_TRUE(await("b2").is_served());
    balancers["lb9"].is_broken = false;
    pass(8s);
    EXPECT_TRUE(backends["b1"].deliveries->problems().empty());
}

}  // namespace
}  // namespace scrimp::service
