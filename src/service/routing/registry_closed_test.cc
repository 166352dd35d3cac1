#include <gtest/gtest.h>

#include <memory>

#include "service/application/metadata.h"
#include "service/routing/closed_places_test.h"
#include "service/routing/peer_records.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"
#include "service/table/login_services.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using swim::Change;

struct Spec {
    std::string name;
    std::string domain = "shop.example";
    std::vector<std::string> paths{};
    bool guarded = false;
    bool has_login = false;
    bool is_plain = false;
};

Application make(const Spec& spec) {
    Options options{.paths = spec.paths};
    if (spec.guarded) options.allow = {*parse_network("10.0.0.0/8")};
    if (spec.is_plain) options.plain_http = true;
    if (spec.has_login) options.forward_auth = ForwardAuth{.application = "login"};
    return {.name = *Name::parse(spec.name),
            .listen_port = 443,
            .application_port = 8080,
            .domains = {*Domain::parse(spec.domain)},
            .options = SharedOptions(std::move(options))};
}

const Spec shop{.name = "shop", .paths = {"/"}};
const Spec whole_shop{.name = "shop"};
const Spec admin{.name = "admin", .paths = {"/admin"}, .guarded = true};
const Spec api{.name = "api", .paths = {"/api"}};

class ClosedPlaces : public testing::Test {
  protected:
    void hear(Change change, const std::string& name, const std::vector<Spec>& specs,
              const Conditions& conditions = {}) {
        std::vector<Application> applications;
        for (const Spec& spec : specs) applications.push_back(make(spec));
        hear_raw(change, name,
                 encode_metadata(Role::Backend, applications, {.conditions = conditions})->bytes);
    }
    void hear_raw(Change change, const std::string& name, const Bytes& metadata) {
        auto profile = std::make_shared<swim::Profile>();
        profile->name = name;
        profile->endpoint = *parse_ip("10.0.0." + name.substr(1), 9999);
        profile->metadata = metadata;
        swim::Member member;
        member.profile = std::move(profile);
        registry->handle_event(now, {.change = change, .member = member});
        pass(100ms);
    }
    void pass(Duration time) {
        now += time;
        registry->handle_clock(now, 1'000'000 + now.time_since_epoch() / 1s);
        registry->handle_deadline(now);
    }
    /// By the application's name; empty: 503.
    std::string who(const std::string& path, const std::string& host = "shop.example") const {
        const Application* const found = answering(registry->table(), host, path);
        return found == nullptr ? "" : found->name.text();
    }
    static Conditions in(Availability state, const std::string& name = "admin") {
        return {{*Name::parse(name), {state, ""}}};
    }

    Instant now = Instant{} + 1h;
    std::unique_ptr<Registry> registry = std::make_unique<Registry>();
};

TEST_F(ClosedPlaces, a_site_is_closed_unless_its_own_login_service_is_served) {
    const Spec login{.name = "login", .domain = "login.example"};
    const Spec namesake{.name = "login", .domain = "a.example"};
    hear(Change::Joined, "b1", {{.name = "shop", .has_login = true}});
    EXPECT_EQ(who("/"), "");
    hear(Change::Joined, "b2", {login});
    EXPECT_EQ(who("/"), "shop");
    hear(Change::Joined, "b3", {namesake});
    EXPECT_EQ(who("/"), "");
    hear(Change::Failed, "b2", {login});
    EXPECT_EQ(who("/"), "");
    hear(Change::Updated, "b3", {});
    hear(Change::Joined, "b2", {login, namesake});
    EXPECT_EQ(who("/"), "shop");
}

TEST_F(ClosedPlaces, an_authentication_service_may_guard_its_own_site) {
    const Spec login{.name = "Login", .domain = "login.example", .has_login = true};
    hear(Change::Joined, "b1", {{.name = "shop", .has_login = true}});
    hear(Change::Joined, "b2", {login});
    EXPECT_EQ(who("/"), "shop");
    EXPECT_EQ(who("/", "login.example"), "Login");
    const std::vector<Route>& routes = registry->table().routes;
    const LoginServices services(routes);
    for (const Route& route : routes) {
        EXPECT_TRUE(route.application.options->forward_auth);
        ASSERT_TRUE(services.of(route));
        EXPECT_EQ(routes[services.of(route).value_or(0)].application.name.text(), "Login");
    }
    hear(Change::Failed, "b2", {login});
    EXPECT_EQ(who("/"), "");
}

TEST_F(ClosedPlaces, a_shared_table_never_changes) {
    hear(Change::Joined, "b1", {shop});
    const auto served = registry->plan().table;
    hear(Change::Failed, "b1", {shop});
    const auto closed = registry->plan().table;
    EXPECT_TRUE(registry->release(now, "shop"));
    EXPECT_EQ(served->routes.size(), 1U);
    EXPECT_EQ(closed->closed.size(), 1U);
    EXPECT_TRUE(registry->table().closed.empty());
    EXPECT_GT(registry->table().revision, closed->revision);
}

TEST_F(ClosedPlaces, a_port_keeps_tls_or_plain_http_while_a_site_has_it) {
    const Spec plain{.name = "office", .domain = "office.example", .is_plain = true};
    hear(Change::Joined, "b1", {plain});
    hear(Change::Joined, "b2", {{.name = "shop"}});
    EXPECT_EQ(who("/"), "");
    EXPECT_EQ(plain_ports(registry->table(), 0).size(), 1U);
    hear(Change::Updated, "b1", {});
    EXPECT_EQ(who("/"), "shop");
    hear(Change::Updated, "b1", {plain});
    EXPECT_EQ(who("/"), "shop");
    EXPECT_EQ(registry->table().routes.size(), 1U);
    EXPECT_TRUE(plain_ports(registry->table(), 0).empty());
}

TEST_F(ClosedPlaces, an_application_in_maintenance_is_not_answered_by_the_one_around_it) {
    hear(Change::Joined, "b1", {shop, admin});
    EXPECT_EQ(who("/admin/x"), "admin");
    for (const Availability state : {Availability::Maintenance, Availability::Draining}) {
        hear(Change::Updated, "b1", {shop, admin}, in(state));
        EXPECT_EQ(who("/admin/x"), "");
        EXPECT_EQ(who("/admin"), "");
        EXPECT_EQ(who("/administrator"), "shop");
        EXPECT_EQ(who("/"), "shop");
    }
    hear(Change::Updated, "b1", {shop, admin});
    EXPECT_EQ(who("/admin/x"), "admin");
}

TEST_F(ClosedPlaces, a_domain_in_maintenance_is_not_answered_by_a_wildcard) {
    const Spec all{.name = "all", .domain = "*.apps.example"};
    const Spec one{.name = "admin", .domain = "admin.apps.example"};
    hear(Change::Joined, "b1", {all, one}, in(Availability::Maintenance));
    EXPECT_EQ(who("/", "admin.apps.example"), "");
    EXPECT_EQ(who("/", "blog.apps.example"), "all");
}

TEST_F(ClosedPlaces, a_guard_stays_closed_when_its_last_backend_has_gone) {
    for (const Change gone : {Change::Failed, Change::Left}) {
        hear(Change::Joined, "b1", {admin});
        hear(Change::Joined, "b2", {shop});
        hear_raw(gone, "b1", {});
        EXPECT_EQ(who("/admin"), "");
        pass(71h);
        EXPECT_EQ(who("/admin"), "");
        pass(2h);
        EXPECT_EQ(who("/admin"), "shop");
    }
}

TEST_F(ClosedPlaces, force_leave_opens_a_site_without_a_guard_and_no_other) {
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {api, admin});
    hear_raw(Change::Left, "b1", {});
    EXPECT_EQ(who("/api"), "");
    EXPECT_EQ(registry->plan().vacant.size(), 2U);
    registry->handle_forgotten(now, {{"b1", 1'000'000 + now.time_since_epoch() / 1s}});
    pass(1s);
    EXPECT_EQ(who("/api"), "shop");
    EXPECT_EQ(who("/admin"), "");
}

TEST_F(ClosedPlaces, a_site_stays_in_maintenance_with_its_page_while_its_machine_reboots) {
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.policy = {.maintenance_page = "back soon"};
    });
    hear(Change::Joined, "b1", {admin}, in(Availability::Maintenance));
    hear_raw(Change::Left, "b1", {});
    EXPECT_TRUE(registry->plan().vacant.at(0).maintenance);
    EXPECT_EQ(registry->table().closed.at(0).options->error_page, "back soon");
}

TEST_F(ClosedPlaces, a_backend_with_an_unreadable_file_withdraws_nothing) {
    hear(Change::Joined, "b1", {shop, admin});
    hear_raw(Change::Left, "b1", {});
    hear_raw(Change::Joined, "b1",
             encode_metadata(Role::Backend, {make(shop)}, {.is_partial = true})->bytes);
    EXPECT_EQ(who("/"), "shop");
    EXPECT_EQ(who("/admin"), "");
    EXPECT_EQ(registry->plan().refusals.at(0).reason, partial_reason);
}

TEST_F(ClosedPlaces, a_rule_by_name_stays_with_its_domain_until_it_is_released) {
    const OptionsOverride office{.said = {.allow = {*parse_network("10.0.0.0/8")}}};
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.policy = {.overrides = {{"shop", office}, {"shpo", office}}};
    });
    const auto is_guarded = [this] {
        return !answering(registry->table(), "shop.example", "/")->options->allow.empty();
    };
    hear(Change::Joined, "b1", {whole_shop});
    hear(Change::Updated, "b1", std::vector<Spec>{});
    hear(Change::Updated, "b1", {{.name = "store"}});
    EXPECT_TRUE(is_guarded());
    EXPECT_TRUE(registry->plan().vacant.empty());
    EXPECT_EQ(registry->plan().unused_rules, std::vector<std::string>{"shpo"});
    EXPECT_TRUE(registry->release(now, "shop.example"));
    EXPECT_FALSE(is_guarded());
}

TEST_F(ClosedPlaces, a_rule_for_a_domain_leaves_the_other_domains_of_its_application_alone) {
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.policy = {
            .overrides = {{"admin.example", {.said = {.allow = {*parse_network("10.0.0.0/8")}}}}}};
    });
    Application both = make(whole_shop);
    both.domains = {*Domain::parse("admin.example"), *Domain::parse("shop.example")};
    hear_raw(Change::Joined, "b1", encode_metadata(Role::Backend, {both})->bytes);
    EXPECT_FALSE(answering(registry->table(), "admin.example", "/")->options->allow.empty());
    EXPECT_TRUE(answering(registry->table(), "shop.example", "/")->options->allow.empty());
    hear_raw(Change::Failed, "b1", {});
    EXPECT_EQ(registry->plan().vacant.size(), 2U);
}

TEST_F(ClosedPlaces, a_relayed_release_counts_only_from_a_node_that_is_admitted_for_the_domain) {
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {admin});
    hear_raw(Change::Failed, "b1", {});
    SiteRecords released = routing_memory(registry->facts(), registry->table()).records;
    released.sites.at(0).has_ended = released.rules.at(0).is_withdrawn = true;
    released.sites.at(0).version += 1;
    released.rules.at(0).version += 1;
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.admission = {
            .rules = {{.nodes = {"b2", "b8"}}, {.scope = {.domains = {"other.example"}}}}};
    });
    for (const char* const peer : {"b8", "b9"}) {
        hear_raw(Change::Joined, peer, encode_metadata(Role::LoadBalancer, {})->bytes);
    }
    EXPECT_EQ(merge_peer_records(*registry, now, "b9", {.sites = released}).size(), 2U);
    EXPECT_FALSE(may_take_out(*registry, "b9", {"b2"}));
    pass(1s);
    EXPECT_EQ(who("/admin"), "");
    EXPECT_TRUE(merge_peer_records(*registry, now, "b8", {.sites = released}).empty());
    EXPECT_TRUE(may_take_out(*registry, "b8", {"b2"}));
    pass(1s);
    EXPECT_EQ(who("/admin"), "shop");
}

TEST_F(ClosedPlaces, a_balancer_that_was_away_does_not_undo_a_quick_withdrawal) {
    hear(Change::Joined, "b1", {{.name = "shop", .guarded = true}});
    const RoutingMemory before = routing_memory(registry->facts(), registry->table());
    hear(Change::Updated, "b1", {whole_shop});
    const SiteRecords of_peer = routing_memory(registry->facts(), registry->table()).records;
    registry = std::make_unique<Registry>();
    pass(10s);
    registry->restore(now, {}, before);
    hear(Change::Joined, "b2", {whole_shop});
    hear_raw(Change::Joined, "b9", encode_metadata(Role::LoadBalancer, {})->bytes);
    merge_peer_records(*registry, now, "b9", {.sites = of_peer});
    pass(1s);
    EXPECT_TRUE(answering(registry->table(), "shop.example", "/")->options->allow.empty());
}

TEST_F(ClosedPlaces, a_living_backend_withdraws_a_place) {
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {shop, admin});
    hear(Change::Updated, "b1", {shop});
    EXPECT_EQ(who("/admin"), "shop");
    hear(Change::Updated, "b1", {shop, admin});
    hear_raw(Change::Failed, "b1", {});
    hear(Change::Joined, "b1", {shop});
    EXPECT_EQ(who("/admin"), "shop") << "it is back without";
    hear(Change::Updated, "b1", {admin});
    hear_raw(Change::Failed, "b1", {});
    hear(Change::Joined, "b1", std::vector<Spec>{});
    EXPECT_EQ(who("/admin"), "shop") << "it is back with nothing";
}

TEST_F(ClosedPlaces, an_announcement_at_fault_withdraws_nothing) {
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {shop, admin});
    hear_raw(Change::Updated, "b1", Bytes{std::byte{1}, std::byte{2}});
    EXPECT_EQ(who("/admin"), "");
    pass(100h);
    EXPECT_EQ(who("/admin"), "") << "it may announce it still";
}

TEST_F(ClosedPlaces, the_operator_releases_a_place_of_a_backend_that_has_gone) {
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {admin});
    EXPECT_FALSE(registry->release(now, "admin")) << "it is routed";
    hear(Change::Updated, "b1", {admin}, in(Availability::Maintenance));
    EXPECT_FALSE(registry->release(now, "admin")) << "it is announced";
    EXPECT_EQ(who("/admin"), "");
    hear_raw(Change::Failed, "b1", {});
    while (registry->poll_action()) {
    }
    const std::uint64_t before = registry->table().revision;
    EXPECT_TRUE(registry->release(now, "Admin"));
    EXPECT_EQ(who("/admin"), "shop");
    EXPECT_GT(registry->table().revision, before);
    EXPECT_TRUE(registry->poll_action().has_value());
    EXPECT_FALSE(registry->release(now, "admin"));
}

TEST_F(ClosedPlaces, what_this_balancer_cannot_serve_is_closed) {
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.policy = {.lacks = [](const Application& each) -> std::optional<std::string> {
            if (each.options->allow.empty()) return std::nullopt;
            return "allow: cannot be done";
        }};
    });
    hear(Change::Joined, "b1", {shop, admin});
    EXPECT_EQ(who("/admin"), "");
    EXPECT_EQ(who("/"), "shop");
}

TEST_F(ClosedPlaces, an_application_with_an_option_that_cannot_be_read_is_closed) {
    hear(Change::Joined, "b2", {shop});
    const auto read = parse_announcement(
        R"({"type":"backend","applications":[{"name":"admin","listen-port":"443",)"
        R"("application-port":"80","protocol":"http","domains":["shop.example"],)"
        R"("paths":["/admin"],"basic-auth":["joe:$y$later"]}]})");
    ASSERT_TRUE(read);
    ASSERT_EQ(read->misread.size(), 1U);
    EXPECT_EQ(read->misread.front().options->paths, std::vector<std::string>{"/admin"});
}

TEST_F(ClosedPlaces, who_takes_the_whole_domain_does_not_open_a_guard_in_it) {
    hear(Change::Joined, "b1", {admin});
    hear(Change::Joined, "b2", {whole_shop});
    hear(Change::Joined, "b3", {whole_shop});
    EXPECT_EQ(who("/admin"), "") << "it was there before";
    EXPECT_EQ(who("/"), "shop");
    hear(Change::Updated, "b1", std::vector<Spec>{});
    EXPECT_EQ(who("/admin"), "shop");
    hear(Change::Updated, "b1", {admin});
    EXPECT_EQ(who("/admin"), "shop") << "nobody takes a part of what another has whole";
}

TEST_F(ClosedPlaces, a_refused_rival_does_not_open_a_guarded_path) {
    const Spec own_path{.name = "shop", .paths = {"/admin"}, .guarded = true};
    for (const bool is_rival_guarded : {false, true}) {
        for (const bool is_rival_early : {false, true}) {
            const Spec rival{"rival", "shop.example", {"/admin", "/api"}, is_rival_guarded};
            registry = std::make_unique<Registry>();
            hear(Change::Joined, "b1", {whole_shop, own_path});
            hear(Change::Joined, "b2", {whole_shop});
            if (is_rival_early) hear(Change::Joined, "b3", {rival});
            hear_raw(Change::Left, "b1", {});
            EXPECT_EQ(who("/admin"), "");
            hear(Change::Joined, "b3", {rival});
            EXPECT_EQ(who("/admin"), "");
            EXPECT_EQ(who("/api"), "shop");
            hear(Change::Updated, "b3", std::vector<Spec>{});
            EXPECT_EQ(who("/admin"), "");
            EXPECT_TRUE(registry->release(now, "shop.example/admin"));
            EXPECT_EQ(who("/admin"), "shop");
        }
    }
}

TEST_F(ClosedPlaces, who_may_not_announce_a_place_closes_none) {
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.admission = {.rules = {{.nodes = {"b2"}}}};
    });
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {admin, api});
    EXPECT_EQ(who("/admin"), "shop");
    EXPECT_EQ(who("/api"), "shop");
}

TEST_F(ClosedPlaces, one_that_ends_to_be_admitted_leaves_its_guard_closed) {
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {admin, api});
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.admission = {.rules = {{.nodes = {"b2"}}}};
    });
    pass(1s);
    EXPECT_EQ(who("/admin"), "");
    EXPECT_EQ(who("/api"), "shop");
}

TEST_F(ClosedPlaces, a_backend_that_is_not_where_it_says_keeps_its_guarded_places) {
    registry->set_host(now, {.advertises_loopback = false, .addresses = {*parse_ip("10.0.0.1")}});
    hear(Change::Joined, "b2", {shop});
    registry->handle_name_answered(now, "b2", *parse_ip("10.0.0.2", 9999), true);
    hear(Change::Joined, "b1", {admin, api});
    EXPECT_EQ(who("/admin"), "");
    EXPECT_EQ(who("/api"), "shop");
}

TEST_F(ClosedPlaces, a_restart_of_the_balancer_opens_nothing) {
    hear(Change::Joined, "b2", {shop});
    hear(Change::Joined, "b1", {admin});
    hear_raw(Change::Failed, "b1", {});
    pass(10h);
    const RoutingMemory closed = routing_memory(registry->facts(), registry->table());
    registry = std::make_unique<Registry>();
    registry->handle_clock(now, 1'000'000 + now.time_since_epoch() / 1s);
    registry->restore(now, {}, closed);
    hear(Change::Joined, "b2", {shop});
    EXPECT_EQ(who("/admin"), "");
    pass(61h);
    EXPECT_EQ(who("/admin"), "") << "by the wall clock there is an hour left";
    pass(2h);
    EXPECT_EQ(who("/admin"), "shop");
}

TEST_F(ClosedPlaces, a_guard_stays_when_the_host_that_announces_it_goes) {
    Spec open = admin;
    open.guarded = false;
    const auto is_guarded = [this] {
        const Application* const found = answering(registry->table(), "shop.example", "/admin");
        return found != nullptr && !found->options->allow.empty();
    };
    for (const Change gone : {Change::Failed, Change::Left}) {
        hear(Change::Joined, "b1", {admin});
        hear(Change::Joined, "b2", {open});
        EXPECT_TRUE(is_guarded());
        ASSERT_EQ(registry->plan().refusals.size(), 1U);
        EXPECT_EQ(registry->plan().refusals[0].member_name, "b2");
        EXPECT_NE(registry->plan().refusals[0].reason.find("allow: b1 announces a different value"),
                  std::string::npos);
        hear_raw(gone, "b1", {});
        EXPECT_TRUE(is_guarded());
        ASSERT_EQ(registry->plan().refusals.size(), 1U);
        EXPECT_NE(registry->plan().refusals[0].reason.find("scrimplb release shop.example/admin"),
                  std::string::npos);
        pass(100h);
        EXPECT_TRUE(is_guarded());
        hear(Change::Joined, "b1", {open});
        EXPECT_FALSE(is_guarded()) << "all agree";
        EXPECT_TRUE(registry->plan().refusals.empty());
        hear(Change::Updated, "b1", {admin});
        hear_raw(gone, "b1", {});
        EXPECT_TRUE(is_guarded());
        EXPECT_TRUE(registry->release(now, "admin"));
        EXPECT_FALSE(is_guarded());
    }
}

TEST_F(ClosedPlaces, a_guard_stays_with_a_site_that_moves) {
    const auto is_guarded = [this] {
        return !answering(registry->table(), "shop.example", "/")->options->allow.empty();
    };
    for (const bool is_new_host_away : {false, true}) {
        hear(Change::Joined, "b1", {{.name = "shop", .guarded = true}});
        hear(Change::Joined, "b2", {whole_shop});
        if (is_new_host_away) hear_raw(Change::Failed, "b2", {});
        hear(Change::Updated, "b1", std::vector<Spec>{});
        pass(100h);
        hear(Change::Joined, "b2", {whole_shop});
        EXPECT_TRUE(is_guarded());
        hear(Change::Updated, "b1", {whole_shop});
        hear(Change::Updated, "b2", std::vector<Spec>{});
        EXPECT_TRUE(is_guarded()) << "it has moved back";
        hear(Change::Updated, "b1", std::vector<Spec>{});
        hear(Change::Updated, "b1", {whole_shop});
        EXPECT_FALSE(is_guarded()) << "the site had ended";
    }
}

TEST_F(ClosedPlaces, a_guard_stays_when_its_backend_returns_and_another_name_has_the_domain) {
    const Spec guarded{.name = "store", .guarded = true};
    hear(Change::Joined, "b1", {guarded});
    hear(Change::Joined, "b2", {whole_shop});
    hear_raw(Change::Left, "b1", {});
    hear(Change::Joined, "b1", {guarded});
    EXPECT_EQ(who("/"), "shop");
    EXPECT_FALSE(answering(registry->table(), "shop.example", "/")->options->allow.empty());
}

TEST_F(ClosedPlaces, a_guard_of_a_host_that_is_off_outlasts_a_backend_that_stood_in) {
    hear(Change::Joined, "b1", {{.name = "shop", .guarded = true}});
    hear_raw(Change::Left, "b1", {});
    hear(Change::Joined, "b2", {whole_shop});
    hear(Change::Updated, "b2", std::vector<Spec>{});
    hear(Change::Updated, "b2", {whole_shop});
    EXPECT_FALSE(answering(registry->table(), "shop.example", "/")->options->allow.empty());
}

TEST_F(ClosedPlaces, a_guarded_path_stays_closed_when_the_site_around_it_moves) {
    hear(Change::Joined, "b1", {shop, admin});
    hear(Change::Joined, "b2", {shop});
    hear(Change::Updated, "b1", std::vector<Spec>{});
    hear(Change::Joined, "b3", {shop});
    hear(Change::Updated, "b2", std::vector<Spec>{});
    pass(100h);
    EXPECT_EQ(who("/"), "shop");
    EXPECT_EQ(who("/admin"), "");
    EXPECT_TRUE(registry->release(now, "shop.example/admin"));
    EXPECT_EQ(who("/admin"), "shop");
}

TEST_F(ClosedPlaces, a_host_that_left_in_order_does_not_undo_a_change_of_networks) {
    const auto with = [](const char* network) {
        Application application = make(admin);
        application.options =
            SharedOptions(Options{.paths = {"/admin"}, .allow = {*parse_network(network)}});
        return encode_metadata(Role::Backend, {application})->bytes;
    };
    const auto allowed = [this] {
        const Application* const found = answering(registry->table(), "shop.example", "/admin");
        return found == nullptr || found->options->allow.empty()
                   ? ""
                   : found->options->allow.front().text();
    };
    hear_raw(Change::Joined, "b1", with("10.0.0.0/8"));
    hear_raw(Change::Joined, "b2", with("192.0.2.0/24"));
    EXPECT_EQ(allowed(), "") << "nobody is in both";
    hear_raw(Change::Left, "b1", {});
    EXPECT_EQ(allowed(), "192.0.2.0/24");
}

TEST_F(ClosedPlaces, a_guard_also_applies_to_backends_with_another_port) {
    Application moved = make(admin);
    moved.application_port = 9090;
    moved.options = SharedOptions(Options{.paths = {"/admin"}});
    const Bytes metadata = encode_metadata(Role::Backend, {moved})->bytes;
    hear(Change::Joined, "b1", {admin});
    hear_raw(Change::Joined, "b2", metadata);
    hear_raw(Change::Joined, "b3", metadata);
    const Application* const found = answering(registry->table(), "shop.example", "/admin");
    ASSERT_NE(found, nullptr);
    EXPECT_EQ(found->application_port, found->listen_port) << "they have several";
    EXPECT_FALSE(found->options->allow.empty());
}

TEST_F(ClosedPlaces, a_guard_that_this_balancer_cannot_do_closes_what_others_leave_open) {
    registry->configure(now, [&](RoutingSettings& settings) {
        settings.policy = {.lacks = [](const Application& each) -> std::optional<std::string> {
            if (each.options->allow.empty()) return std::nullopt;
            return "allow: cannot be done";
        }};
    });
    Spec open = admin;
    open.guarded = false;
    hear(Change::Joined, "b1", {shop, admin});
    hear(Change::Joined, "b2", {open});
    EXPECT_EQ(who("/admin"), "");
    EXPECT_EQ(who("/"), "shop");
}

TEST_F(ClosedPlaces, a_port_of_tcp_is_nobody_elses_anyway) {
    Application stream = make(admin);
    stream.protocol = Protocol::Tcp;
    hear_raw(Change::Joined, "b1", encode_metadata(Role::Backend, {stream})->bytes);
    hear_raw(Change::Failed, "b1", {});
    EXPECT_TRUE(registry->table().closed.empty());
}

}  // namespace
}  // namespace scrimp::service
