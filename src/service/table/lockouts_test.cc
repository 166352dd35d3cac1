#include "service/table/lockouts.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "service/table/guard_record.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

class Lockouts : public testing::Test {
  protected:
    using Lines = std::vector<std::string>;

    static std::vector<Network> networks(std::string_view text) { return {*parse_network(text)}; }
    static Route route(std::string_view name, std::uint16_t port, Options options = {},
                       std::string_view domain = "shop.example") {
        return {.application = {.name = *Name::parse(name),
                                .listen_port = 443,
                                .application_port = port,
                                .domains = {*Domain::parse(domain)},
                                .options = SharedOptions(std::move(options))},
                .upstreams = {{"b1", *parse_endpoint("10.0.0.1:" + std::to_string(port))}}};
    }
    static ServedSites sites(std::vector<Route> routes, const std::vector<Route>& closed = {}) {
        RoutingTable table{.routes = std::move(routes)};
        ServedSites served;
        for (const Route& each : closed) {
            table.closed.push_back(place_of(each.application));
            served.guarded_closed.push_back(each.application);
        }
        served.table = std::make_shared<const RoutingTable>(std::move(table));
        return served;
    }
    /// Returns "SITE TARGET UNTIL" for the connections to close. The nth rollout begins at time n.
    Lines serve(ServedSites next) {
        Lines lines;
        for (const SiteConnections& each : watch_.handle_served(std::move(next), ++time_)) {
            lines.push_back(each.site.text() + " " + each.target.address + " " +
                            std::to_string(each.until));
            for (const Network& client : each.clients) lines.back() += " " + client.text();
        }
        return lines;
    }

    const Credential ann_{"ann", "one"};
    const Credential bob_{"bob", "two"};
    const Options office_{.allow = networks("10.0.0.0/8")};
    const Options login_{.forward_auth = ForwardAuth{.application = "sso", .path = "/check"}};
    const Route sso_ = route("sso", 4180, {}, "sso.example");
    const Route blog_ = route("blog", 2368, {}, "blog.example");
    LockoutWatch watch_{sites({}), {}};
    std::uint64_t time_ = 0;
};

TEST_F(Lockouts, a_guard_is_tightened_only_for_a_url_that_was_served) {
    const auto table = [](std::vector<Route> routes) { return sites(std::move(routes)).table; };
    const Route shop = route("shop", 80);
    Options guarded_path = office_;
    guarded_path.paths = {"/admin"};
    EXPECT_TRUE(tightens_guards(table({shop}), table({route("shop", 80, office_)})));
    EXPECT_TRUE(tightens_guards(table({shop}), table({route("admin", 80, guarded_path), shop})));
    EXPECT_FALSE(tightens_guards(table({route("shop", 80, office_)}), table({shop})));
    EXPECT_FALSE(tightens_guards(table({blog_}), table({blog_, route("shop", 80, office_)})));
    EXPECT_FALSE(tightens_guards(table({shop}), table({})));
}

TEST_F(Lockouts, a_stricter_guard_locks_out_and_a_weaker_one_does_not) {
    const std::vector<std::pair<Options, Options>> stricter = {
        {{}, office_},
        {{}, login_},
        {{}, {.basic_auth = {ann_}}},
        {{}, {.client_ca = "authority"}},
        {{}, {.deny = networks("10.1.0.0/16")}},
        {office_, {.allow = networks("10.1.0.0/16")}},
        {{.deny = networks("10.1.0.0/16")}, {.deny = networks("10.0.0.0/8")}},
        {{.basic_auth = {ann_, bob_}}, {.basic_auth = {ann_}}},
        {{.client_ca = "first second"}, {.client_ca = "first"}}};
    for (const auto& [before, after] : stricter) {
        EXPECT_TRUE(locks_out(before, after));
        EXPECT_FALSE(locks_out(after, before));
        EXPECT_FALSE(locks_out(after, Options(after)));
    }
    EXPECT_TRUE(locks_out({.basic_auth = {ann_}}, {.basic_auth = {{"ann", "new"}}}));
}

TEST_F(Lockouts, a_second_way_in_does_not_lock_out) {
    Options both = office_;
    both.basic_auth = {ann_};
    Options either = both;
    either.satisfy = Satisfy::Any;
    EXPECT_FALSE(locks_out(office_, either));
    EXPECT_FALSE(locks_out(both, either));
    EXPECT_TRUE(locks_out({}, either));
    EXPECT_TRUE(locks_out(either, both));
    EXPECT_TRUE(locks_out(either, office_));
}

TEST_F(Lockouts, only_the_changed_or_removed_site_loses_its_connections) {
    EXPECT_EQ(serve(sites({blog_, route("shop", 80)})), Lines{});
    EXPECT_EQ(serve(sites({blog_, route("shop", 80, office_)})),
              Lines{"shop.example 10.0.0.1:80 2"});
    EXPECT_EQ(serve(sites({blog_, route("renamed", 80, office_)})), Lines{});
    EXPECT_EQ(serve(sites({blog_})), Lines{"shop.example 10.0.0.1:80 4"});
}

TEST_F(Lockouts, an_address_rule_names_the_clients_that_it_locks_out) {
    const auto change = [this](const Options& before, const Options& after) {
        serve(sites({route("shop", 80, before)}));
        time_ = 0;
        return serve(sites({route("shop", 80, after)}));
    };
    const Lines everybody{"shop.example 10.0.0.1:80 1"};
    const Lines troll{"shop.example 10.0.0.1:80 1 192.0.2.7/32"};
    const Options denying{.deny = networks("192.0.2.7/32")};
    EXPECT_EQ(change({}, denying), troll);
    Options guest = office_;
    guest.allow.push_back(denying.deny.front());
    EXPECT_EQ(change(guest, office_), troll);
    EXPECT_EQ(change({}, {.deny = networks("192.0.0.0/8")}), everybody);
    EXPECT_EQ(change({}, {.deny = denying.deny, .basic_auth = {ann_}}), everybody);
}

TEST_F(Lockouts, a_tcp_site_names_even_large_networks) {
    Route game = route("game", 80, office_);
    game.application.protocol = Protocol::Tcp;
    serve(sites({game}));
    game.application.options = SharedOptions(Options{.allow = networks("10.0.0.0/9")});
    EXPECT_EQ(serve(sites({game})), Lines{"port 443 10.0.0.1:80 2 10.128.0.0/9"});
}

TEST_F(Lockouts, an_address_rule_keeps_the_former_targets_for_a_later_lockout) {
    serve(sites({route("shop", 80)}));
    serve(sites({route("shop", 81, {.deny = networks("192.0.2.7/32")})}));
    EXPECT_EQ(serve(sites({route("shop", 81, office_)})),
              (Lines{"shop.example 10.0.0.1:80 2", "shop.example 10.0.0.1:81 3"}));
}

TEST_F(Lockouts, a_removed_domain_spares_a_shared_target_unless_it_was_guarded) {
    serve(sites({route("old", 80, {}, "old.example"), route("shop", 80)}));
    EXPECT_EQ(serve(sites({route("shop", 80)})), Lines{});
    serve(sites({route("old", 80, office_, "old.example"), route("shop", 80)}));
    EXPECT_EQ(serve(sites({route("shop", 80)})), Lines{"old.example 10.0.0.1:80 4"});
}

TEST_F(Lockouts, a_path_with_its_own_target_does_not_affect_the_site_around_it) {
    Options admin{.paths = {"/admin"}};
    serve(sites({route("admin", 81, admin), route("shop", 80)}));
    admin.allow = office_.allow;
    EXPECT_EQ(serve(sites({route("admin", 81, admin), route("shop", 80)})),
              Lines{"shop.example/admin 10.0.0.1:81 2"});
    EXPECT_EQ(serve(sites({route("shop", 80)})), Lines{"shop.example/admin 10.0.0.1:81 3"});
    EXPECT_EQ(serve(sites({route("admin", 80, admin), route("shop", 80)})),
              Lines{"shop.example 10.0.0.1:80 4"});
}

TEST_F(Lockouts, a_later_lockout_includes_the_target_from_before_a_deployment) {
    serve(sites({route("shop", 80)}));
    EXPECT_EQ(serve(sites({route("shop", 81)})), Lines{});
    EXPECT_EQ(serve(sites({route("shop", 82)})), Lines{});
    watch_.forget(watch_.former().back());
    watch_ = LockoutWatch(watch_.served(), watch_.former());
    EXPECT_EQ(serve(sites({route("shop", 82, office_)})),
              (Lines{"shop.example 10.0.0.1:80 2", "shop.example 10.0.0.1:82 4"}));
    EXPECT_TRUE(watch_.former().empty());
}

TEST_F(Lockouts, a_drained_site_keeps_its_connections_until_its_guard_changes) {
    const Route shop = route("shop", 80, office_);
    serve(sites({shop}));
    EXPECT_EQ(serve(sites({}, {shop})), Lines{});
    EXPECT_EQ(serve(sites({shop})), Lines{});
    EXPECT_FALSE(watch_.watches_closed_site());
    EXPECT_EQ(serve(sites({}, {shop})), Lines{});
    EXPECT_TRUE(watch_.watches_closed_site());
    const Route stricter = route("shop", 80, {.allow = networks("10.1.0.0/16")});
    EXPECT_EQ(serve({watch_.served().table, {stricter.application}}),
              Lines{"shop.example 10.0.0.1:80 4"});
}

TEST_F(Lockouts, an_authentication_service_locks_out_unless_it_is_only_down) {
    const Route shop = route("shop", 80, login_);
    Route without_login = shop;
    without_login.lacks_login = true;
    serve(sites({shop, sso_}));
    EXPECT_EQ(serve(sites({without_login}, {sso_})), Lines{});
    EXPECT_EQ(serve(sites({}, {shop, sso_})), Lines{});
    EXPECT_EQ(serve(sites({sso_}, {shop})), Lines{});
    EXPECT_EQ(serve(sites({shop, sso_})), Lines{});
    // The service runs, but allows everybody.
    EXPECT_EQ(serve(sites({without_login, sso_})), Lines{"shop.example 10.0.0.1:80 6"});
    EXPECT_EQ(serve(sites({without_login, sso_})), Lines{});
    EXPECT_EQ(serve(sites({shop, sso_})), Lines{});
    EXPECT_EQ(serve(sites({}, {shop})),
              (Lines{"shop.example 10.0.0.1:80 9", "sso.example 10.0.0.1:4180 9"}));
}

TEST_F(Lockouts, a_change_while_the_node_was_stopped_is_found_in_the_guard_record) {
    const std::string record = render_guard_record({.routes = {blog_, route("shop", 80)}});
    watch_ = LockoutWatch({.table = std::make_shared<RoutingTable>(*parse_guard_record(record)),
                           .recorded_targets = *recorded_targets(record)},
                          {});
    EXPECT_EQ(serve(sites({blog_, route("shop", 81, office_)})),
              Lines{"shop.example 10.0.0.1:80 1"});
}

}  // namespace
}  // namespace scrimp::service
