#include "app/containers/entries.h"

#include <gtest/gtest.h>

#include "text/json_fields.h"

namespace scrimp::app {
namespace {

class ContainerEntries : public testing::Test {
  protected:
    /// Each is later than those before it, and has the next port.
    plan::Container& run(const std::string& name, plan::Labels labels) {
        const auto port = static_cast<std::uint16_t>(1000 + ++made_);
        host_.move.confirmed.insert(name);
        return containers_.emplace_back(
            plan::Container{.id = std::to_string(port),
                            .name = name,
                            .created = std::to_string(port),
                            .status = "running",
                            .labels = std::move(labels),
                            .exposed = {80},
                            .network = {.published = {{"80/tcp", {"", port}}}}});
    }

    /// "a.example:1001 guarded" for each application.
    std::string announced() {
        entries_ = container_entries(containers_, entries_, host_);
        std::string text;
        for (const ContainerEntry& entry : entries_) {
            for (const Json& keys : entry.applications) {
                text += (text.empty() ? "" : ", ") + string_at(keys, "name") + ":" +
                        keys["application-port"].dump();
                if (keys.contains("allow") || keys.contains("forward-auth")) text += " guarded";
            }
        }
        return text;
    }

    const plan::Labels open_ = {{"scrimplb.domains", "a.example"}};
    const plan::Labels guarded_ = {{"scrimplb.domains", "a.example"},
                                   {"scrimplb.allow", "10.0.0.0/8"}};
    std::vector<plan::Container> containers_;
    std::vector<ContainerEntry> entries_;
    ContainerHost host_{.now = 1, .moved_unchecked = true};
    int made_ = 0;
};

TEST_F(ContainerEntries, the_guard_of_the_latest_container_outlives_it_for_three_days) {
    run("old", open_);
    run("new", guarded_);
    EXPECT_EQ(announced(), "a.example:1002 guarded, a.example:1001");
    containers_.pop_back();
    EXPECT_EQ(announced(), "a.example:9 guarded, a.example:1001");
    host_.now += std::int64_t{72} * 3600;
    EXPECT_EQ(announced(), "a.example:1001");
}

TEST_F(ContainerEntries, a_replica_that_is_gone_is_not_missed) {
    run("one", guarded_);
    run("two", guarded_).status = "exited";
    EXPECT_EQ(announced(), "a.example:1001 guarded");
    containers_.front().status = "exited";
    EXPECT_EQ(announced(), "a.example:9 guarded");
}

TEST_F(ContainerEntries, a_replacement_ends_the_former_sites_unless_it_is_refused) {
    run("web", guarded_);
    EXPECT_EQ(announced(), "a.example:1001 guarded");
    containers_.clear();
    run("web", {{"scrimplb.domains", "b.example"}, {"scrimplb.hsts", "perhaps"}});
    EXPECT_EQ(announced(), "a.example:9 guarded");
    containers_.clear();
    run("web", {{"scrimplb.domains", "b.example"}});
    EXPECT_EQ(announced(), "b.example:1003");
}

TEST_F(ContainerEntries, a_site_closes_when_the_container_with_its_middleware_goes) {
    run("wiki", {{"traefik.http.routers.w.rule", "Host(`a.example`)"},
                 {"traefik.http.routers.w.tls", "true"},
                 {"traefik.http.routers.w.middlewares", "sso"}});
    run("sso", {{"scrimplb.domains", "b.example"},
                {"traefik.http.middlewares.sso.forwardauth.address", "http://sso/check"}});
    EXPECT_EQ(announced(), "b.example:1002, a.example:1001 guarded");
    containers_.back().labels["scrimplb.port"] = "81";
    EXPECT_EQ(announced(), "b.example:9, a.example:9 guarded") << "another port is not the login";
    containers_.pop_back();
    EXPECT_EQ(announced(), "b.example:9, a.example:9 guarded");
}

TEST_F(ContainerEntries, another_container_cannot_replace_a_guard_by_its_name) {
    run("wiki", {{"traefik.http.routers.w.rule", "Host(`a.example`)"},
                 {"traefik.http.routers.w.tls", "true"},
                 {"traefik.http.routers.w.middlewares", "lan"}});
    run("rules", {{"traefik.http.middlewares.lan.ipallowlist.sourcerange", "10.0.0.0/8"}});
    EXPECT_EQ(announced(), "a.example:1001 guarded");
    run("other", {{"traefik.http.middlewares.lan.compress", "true"}});
    EXPECT_EQ(announced(), "a.example:9 guarded");
    containers_.back().status = "exited";
    EXPECT_EQ(announced(), "a.example:1001 guarded");
}

/// A router for a.example; `more` follows its Host. The middleware `lan` is a guard.
plan::Labels router(const std::string& name, const std::string& more,
                    const std::string& middlewares = "", const std::string& priority = "0") {
    const std::string prefix = "traefik.http.routers." + name;
    return {{prefix + ".rule", "Host(`a.example`)" + more},
            {prefix + ".middlewares", middlewares},
            {prefix + ".tls", "true"},
            {prefix + ".priority", priority},
            {"traefik.http.middlewares.lan.ipallowlist.sourcerange", "10.0.0.0/8"},
            {"traefik.http.middlewares.all.ipallowlist.sourcerange", "0.0.0.0/0"},
            {"traefik.http.middlewares.dav.redirectregex.regex", "dav"}};
}

plan::Labels operator+(plan::Labels some, plan::Labels more) {
    some.merge(more);
    return some;
}

constexpr const char* below_x = " && PathPrefix(`/x`)";

TEST_F(ContainerEntries, our_domains_drop_no_guard_and_the_advised_label_serves_the_site) {
    const plan::Labels caddy = {{"caddy", "a.example"}, {"caddy.reverse_proxy", "{{upstreams}}"}};
    const plan::Labels values = {
        {"allow", "10.0.0.0/8"},
        {"forward-auth", "sso/check"},
        {"basic-auth", "joe:$2y$05$scrimpscrimpscrimpscruo9c32aOEXmY48BIn3LELRYCXYOUl8Ja"}};
    const std::vector<std::pair<plan::Labels, std::string>> all = {
        {router("r", "", "dav,lan"), "allow"},
        {router("r", "") + router("x", below_x, "lan"), "allow"},
        {router("r", "") + router("x", " && Path(`/x`)", "lan"), "allow"},
        {router("r", " && ClientIP(`10.0.0.0/8`)"), "allow"},
        {router("r", " && !PathPrefix(`/x`)"), ""},
        {router("r", "", "sso@file"), ""},
        {{{"traefik.frontend.auth.basic.users", "joe"}}, "basic-auth"},
        {{{"env.virtual_host", "a.example"}, {"env.network_access", "internal"}}, "allow"},
        {caddy + plan::Labels{{"caddy.basic_auth.joe", "x"}}, "basic-auth"},
        {caddy + plan::Labels{{"caddy.route.0_forward_auth", "sso:80"}}, "forward-auth"},
        {caddy + plan::Labels{{"caddy.import", "private"}}, ""}};
    for (const auto& [theirs, key] : all) {
        for (const plan::Labels& ours : {open_, plan::Labels{{"scrimplb.new.domains", "b.example"}},
                                         open_ + plan::Labels{{"scrimplb.listen-port", "8443"}}}) {
            SCOPED_TRACE(Json(theirs + ours).dump());
            containers_.clear();
            entries_.clear();
            plan::Container& web = run("web", theirs + ours);
            EXPECT_EQ(announced().find(web.id), std::string::npos);
            EXPECT_TRUE(
                entries_.at(0).refusal.ends_with(key.empty() ? "other proxy" : "scrimplb." + key));
            if (key.empty()) continue;
            web.labels["scrimplb." + key] = values.at(key);
            EXPECT_NE(announced().find(web.id), std::string::npos);
        }
    }
}

TEST_F(ContainerEntries, our_domains_replace_labels_that_guard_nothing) {
    run("web", router("r", " || HostRegexp(`.+`)", "dav") + open_);
    EXPECT_EQ(announced(), "a.example:1001");
}

TEST_F(ContainerEntries, our_paths_do_not_move_a_guard_away) {
    run("web",
        router("a", below_x, "lan") + router("b", "") + plan::Labels{{"scrimplb.paths", "/y"}});
    EXPECT_EQ(announced(), "a.example-x:9");
}

TEST_F(ContainerEntries, a_path_is_open_only_if_its_router_has_the_higher_priority) {
    const std::vector<std::tuple<plan::Labels, plan::Labels, bool>> all = {
        {router("r", "", "lan"), router("x", below_x), true},
        {router("r", "", "lan", "100"), router("x", below_x), false},
        {router("r", "", "lan", "100"), router("x", below_x, "all"), false},
        {router("r", "", "lan", "100"), router("x", below_x, "lan"), true},
        {router("r", "", "lan", "100"), router("x", below_x, "", "100"), false},
        {router("r", "", "lan", "100"), router("x", below_x, "", "101"), true},
        {router("r", "", "lan"), router("x", below_x, "", "1"), false},
        {router("r", " || Host(`www.a.example`)", "lan"), router("x", below_x), false}};
    for (const auto& [outer, inner, is_served] : all) {
        for (const bool is_apart : {false, true}) {
            containers_.clear();
            entries_.clear();
            if (is_apart) run("outer", outer);
            const std::string port = run("inner", is_apart ? inner : outer + inner).id;
            EXPECT_EQ(announced().find("-x:" + port) != std::string::npos, is_served)
                << Json(outer + inner) << is_apart;
        }
    }
}

TEST_F(ContainerEntries, no_other_container_gets_the_requests_of_a_refused_guard) {
    run("web", router("r", ""));
    plan::Container& admin = run("admin", router("x", below_x, "sso@file"));
    EXPECT_EQ(announced(), "a.example-x:9, a.example:1001");
    EXPECT_EQ(announced(), "a.example-x:9, a.example:1001");
    admin.labels = router("x", below_x, "lan");
    EXPECT_EQ(announced(), "a.example-x:1002 guarded, a.example:1001");
    admin.labels = router("x", " && Method(`POST`)", "lan");
    entries_.clear();
    EXPECT_EQ(announced(), "");
    admin.labels["traefik.http.routers.x.rule"] = "HostRegexp(`^.+[.]example$`)";
    EXPECT_EQ(announced(), "");
    admin.labels["traefik.http.routers.x.rule"] = "HostRegexp(`^.+[.]b[.]example$`)";
    EXPECT_EQ(announced(), "a.example:1001");
}

TEST_F(ContainerEntries, a_node_with_its_own_network_ignores_published_ports) {
    host_.is_balancer = host_.has_own_network = true;
    const plan::ContainerNetwork network = run("one", open_).network;
    EXPECT_EQ(host_.address_of(network, "80/tcp", "").error().message,
              "shares no network with Scrimp LB's container");
    host_.has_own_network = false;
    EXPECT_EQ(host_.address_of(network, "80/tcp", "").value().port, 1001);
}

}  // namespace
}  // namespace scrimp::app
