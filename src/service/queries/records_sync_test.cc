#include "service/queries/records_sync.h"

#include <array>
#include <functional>
#include <memory>

#include <gtest/gtest.h>

#include "base/random.h"
#include "service/routing/registry.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using swim::Change;

/// Two balancers on virtual time. Calls between them are delayed or lost.
class TwoBalancers : public testing::Test {
  protected:
    struct Process {
        Process(Instant now, const std::string& name)
            : balancers(name), sync(now, name, balancers, members) {}
        BalancerList balancers;
        std::set<std::string> members;
        Registry registry;
        RecordsSync sync;
    };
    struct Host {
        std::string name;
        std::shared_ptr<Process> process{};
        std::vector<Decision> stored{};
    };

    TwoBalancers() {
        restart(0);
        restart(1);
    }

    [[nodiscard]] std::int64_t unix_now() const {
        return 1'790'000'000 + now.time_since_epoch() / 1s;
    }
    Process& at(std::size_t i) { return *hosts.at(i).process; }

    void hear(std::size_t i, Change change, const std::string& name, const Bytes& metadata) {
        const swim::MemberEvent event{
            change,
            {.profile = std::make_shared<const swim::Profile>(swim::Profile{
                 .name = name,
                 .endpoint = parse_ip(std::string("10.0.0.") + name.back(), 9999).value(),
                 .metadata = metadata})}};
        at(i).members.erase(name);
        if (change == Change::Joined) at(i).members.insert(name);
        at(i).registry.handle_event(now, event);
        at(i).sync.handle_event(unix_now(), event, at(i).balancers.handle_event(event), false);
    }
    /// Balancer `i` learns that the backend announces shop.example.
    void announce(std::size_t i, const std::string& backend, const std::string& name,
                  Options options = {}) {
        const Application site{.name = Name::parse(name).value(),
                               .listen_port = 443,
                               .application_port = 8080,
                               .domains = {Domain::parse("shop.example").value()},
                               .options = SharedOptions(std::move(options))};
        hear(i, Change::Joined, backend, encode_metadata(Role::Backend, {site}).value().bytes);
    }
    /// It keeps its decisions, and loses its routes.
    void restart(std::size_t i) {
        hosts.at(i).process = std::make_shared<Process>(now, hosts.at(i).name);
        at(i).registry.handle_clock(now, unix_now());
        at(i).sync.restore(unix_now(), hosts.at(i).stored);
        if (!hosts.at(1 - i).process) return;
        const Bytes metadata =
            encode_metadata(Role::LoadBalancer, {}, {.acknowledges = true}).value().bytes;
        hear(1 - i, Change::Failed, hosts.at(i).name, metadata);
        for (const std::size_t each : {i, 1 - i}) {
            hear(each, Change::Joined, hosts.at(1 - each).name, metadata);
        }
    }

    void pass(Duration time) {
        for (const Instant end = now + time; now < end; now += 100ms) {
            while (!messages.empty() && messages.begin()->first <= now) {
                messages.extract(messages.begin()).mapped()();
            }
            run(0);
            run(1);
        }
    }
    void run(std::size_t i) {
        at(i).registry.handle_deadline(now);
        at(i).sync.handle_revision(now, at(i).registry.facts().ledger.revision());
        at(i).sync.handle_deadline(now);
        const auto send_news = [&](const SendNews& news) {
            if (news.member != hosts.at(1 - i).name || random.chance(loss)) return;
            at(1 - i).sync.handle_news(hosts.at(i).name);
        };
        const auto store = [&](const DecisionsChanged&) {
            hosts.at(i).stored = at(i).sync.decisions().all();
        };
        while (const auto action = at(i).sync.poll_action()) {
            std::visit(Overloaded{[&](const FetchRecords& asked) { fetch(i, asked); }, send_news,
                                  store, [](const FetchEnded&) {}},
                       *action);
        }
    }
    void fetch(std::size_t i, const FetchRecords& asked) {
        const Json body = at(1 - i).sync.records_for(hosts.at(i).name, &at(1 - i).registry);
        const bool is_lost = random.chance(loss);
        messages.emplace(now + random.below(Duration(2s)), [=, this, to = hosts.at(i).process] {
            to->sync.handle_answer(now, unix_now(), asked, is_lost ? nullptr : &body,
                                   &to->registry);
        });
    }
    const Application& routed(std::size_t i) {
        return at(i).registry.table().routes.at(0).application;
    }

    Instant now = Instant{} + 1h;
    Random random{49};
    double loss = 0;
    std::array<Host, 2> hosts{{{"lb8"}, {"lb9"}}};
    std::multimap<Instant, std::function<void()>> messages;
};

TEST_F(TwoBalancers, agree_on_the_latest_maintenance_despite_losses_and_restarts) {
    std::map<std::string, bool> latest;
    for (int round = 0; round < 40; ++round) {
        loss = 0.5;
        for (int step = 0; step < 10; ++step) {
            const std::string backend = "b" + std::to_string(1 + random.below(std::size_t{3}));
            latest[backend] = random.chance(0.5);
            at(random.below(std::size_t{2}))
                .sync.decide(now, unix_now(),
                             {Decision::Kind::Maintenance, {backend}, latest[backend]});
            pass(1s + random.below(Duration(10s)));
            if (random.chance(0.3)) restart(random.below(std::size_t{2}));
        }
        loss = 0;
        pass(65s);
        for (const Host& host : hosts) {
            const auto out = host.process->sync.decisions().machines(Decision::Kind::Maintenance);
            for (const auto& [backend, is_on] : latest) {
                ASSERT_EQ(out.contains(backend), is_on) << host.name << " in round " << round;
            }
        }
    }
}

TEST_F(TwoBalancers, share_the_guard_of_a_backend_that_only_one_has_seen) {
    loss = 1;
    announce(0, "b1", "shop", {.allow = {parse_network("10.0.0.0/8").value()}});
    announce(0, "b2", "shop");
    pass(10s);
    hear(0, Change::Failed, "b1", {});
    announce(1, "b2", "shop");
    pass(10s);
    ASSERT_TRUE(routed(1).options->allow.empty());
    loss = 0;
    pass(65s);
    EXPECT_FALSE(routed(1).options->allow.empty());
}

TEST_F(TwoBalancers, agree_on_one_of_two_claims_that_arrive_in_different_orders) {
    for (int round = 0; round < 20; ++round) {
        restart(0);
        restart(1);
        loss = 0.5;
        announce(0, "b1", "store");
        pass(random.below(Duration(2s)));
        announce(1, "b2", "shop");
        pass(200ms);
        announce(0, "b2", "shop");
        pass(random.below(Duration(5s)));
        announce(1, "b1", "store");
        pass(5s);
        loss = 0;
        pass(65s);
        ASSERT_EQ(routed(0).name.text(), routed(1).name.text()) << "in round " << round;
    }
}

TEST_F(TwoBalancers, keep_the_holder_of_a_site_when_one_starts_without_memory) {
    announce(1, "b1", "store");
    pass(10s);
    announce(1, "b2", "shop");
    for (const std::size_t i : {0U, 1U}) {
        restart(i);
        announce(i, "b1", "store");
        announce(i, "b2", "shop");
        pass(65s);
        EXPECT_EQ(routed(0).name.text(), "store");
        EXPECT_EQ(routed(1).name.text(), "store");
    }
    announce(0, "b3", "shop");
    pass(65s);
    EXPECT_EQ(routed(0).name.text(), "shop") << "more backends still win";
}

TEST_F(TwoBalancers, take_no_maintenance_from_a_backend_and_limit_its_fetches) {
    announce(0, "b1", "shop");
    EXPECT_FALSE(at(0).sync.handle_news("stranger"));
    for (int i = 0; i < 3; ++i) EXPECT_TRUE(at(0).sync.handle_news("b1"));
    EXPECT_FALSE(at(0).sync.handle_news("b1"));
    Json body;
    write_decisions(body, {{.kind = Decision::Kind::Maintenance, .target = {"b2"}, .version = 1}});
    at(0).sync.handle_answer(now, unix_now(), {"b1"}, &body, &at(0).registry);
    EXPECT_TRUE(at(0).sync.decisions().all().empty());
    EXPECT_TRUE(at(0).sync.handle_news("b1"));
}

}  // namespace
}  // namespace scrimp::service
