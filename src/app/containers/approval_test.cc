#include "app/containers/approval.h"

#include <gtest/gtest.h>

#include "app/containers/move_plan.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

class ContainerApproval : public testing::Test {
  protected:
    plan::Container& run(const std::string& project, const std::string& name, plan::Labels labels) {
        return containers_.emplace_back(
            plan::Container{.id = name,
                            .name = name,
                            .project = project,
                            .service = name,
                            .status = "running",
                            .labels = std::move(labels),
                            .exposed = {80},
                            .network = {.addresses = {{"web", "172.20.0.2"}}}});
    }

    plan::Container& run_traefik(const std::string& project) {
        plan::Container& proxy = run(project, project + "-proxy", {});
        proxy.proxy = {.kind = plan::ProxyKind::Traefik,
                       .traefik = {.static_settings = {{"entrypoints.websecure.address", ":443"}}}};
        return proxy;
    }

    static plan::Labels open_router(const std::string& rule) {
        return {{"traefik.http.routers.r.rule", rule}, {"traefik.http.routers.r.tls", "true"}};
    }

    static plan::Labels guarded_router(const std::string& rule) {
        plan::Labels labels = open_router(rule);
        labels["traefik.http.routers.r.middlewares"] = "lan";
        labels["traefik.http.middlewares.lan.ipallowlist.sourcerange"] = "10.0.0.0/8";
        return labels;
    }

    /// Does what the watcher does. Returns "NAME:PORT" for each application.
    std::string announced() {
        host_.move.first_run = first_run_of(containers_, file_, host_.move);
        std::vector<plan::Container> rest = containers_;
        (void)set_aside_unapproved(rest, containers_, host_.move);
        file_.containers = container_entries(rest, file_.containers, host_);
        std::string text;
        for (const ContainerEntry& entry : file_.containers) {
            for (const Json& keys : entry.applications) {
                text += (text.empty() ? "" : " ") + string_at(keys, "name") + ":" +
                        keys["application-port"].dump();
            }
        }
        return text;
    }

    void confirm(const std::string& name) {
        host_.move = record_move(containers_, file_.containers, host_, {name}).value();
    }

    std::vector<plan::Container> containers_;
    ContainerFile file_;
    ContainerHost host_{.is_balancer = true, .now = 1};
};

TEST_F(ContainerApproval, no_dialect_is_served_before_a_confirmation_which_never_expires) {
    for (const plan::Labels& labels :
         {open_router("Host(`a.org`)"),
          plan::Labels{{"env.virtual_host", "a.org"}, {"env.letsencrypt_host", "a.org"}},
          plan::Labels{{"caddy", "a.org"}, {"caddy.reverse_proxy", "{{upstreams 80}}"}}}) {
        for (const bool moved_unchecked : {false, true}) {
            containers_.clear();
            file_ = {};
            host_.move = {};
            host_.moved_unchecked = moved_unchecked;
            run("tool", "web", labels);
            EXPECT_EQ(announced(), "");
            EXPECT_TRUE(file_.containers.at(0).refusal.ends_with("balancer --confirm web"));
            confirm("web");
            EXPECT_EQ(announced(), "a.org:80");
            file_ = {};
            EXPECT_EQ(announced(), "a.org:80");
        }
    }
}

TEST_F(ContainerApproval, only_our_domains_or_enable_replace_the_approval) {
    plan::Labels& labels = run("tool", "web", open_router("Host(`a.org`)")).labels;
    labels["scrimplb.port"] = "80";
    EXPECT_EQ(announced(), "");
    labels["scrimplb.enable"] = "false";
    EXPECT_EQ(announced(), "");
    EXPECT_TRUE(file_.containers.empty());
    labels["scrimplb.enable"] = "true";
    EXPECT_EQ(announced(), "a.org:80");
    labels = guarded_router("Host(`a.org`)");
    labels["scrimplb.domains"] = "a.org";
    EXPECT_EQ(announced(), "a.org:9") << "the foreign guard would be lost";
}

TEST_F(ContainerApproval, a_migration_approves_what_its_proxy_served_and_nothing_later) {
    run_traefik("old").status = "exited";
    run("wiki", "wiki", open_router("Host(`a.org`)"));
    run("dns", "pihole", {{"env.virtual_host", "pi.hole"}});
    EXPECT_EQ(announced(), "a.org:80");
    run("tool", "tool", open_router("Host(`b.org`)"));
    EXPECT_EQ(announced(), "a.org:80");
    run_traefik("tool").proxy.traefik.static_settings["providers.docker.exposedbydefault"] =
        "false";
    EXPECT_EQ(announced(), "a.org:80");
}

TEST_F(ContainerApproval, the_proxy_of_a_project_that_never_ran_is_no_migration) {
    run_traefik("tool").status = "created";
    run("tool", "tool", open_router("Host(`b.org`)"));
    EXPECT_EQ(announced(), "");
}

TEST_F(ContainerApproval, the_first_sites_migrate_later_only_from_another_stopped_proxy) {
    for (const auto& [project, status, expected] :
         {std::tuple("old", "exited", "b.org:80"), std::tuple("old", "running", ""),
          std::tuple("tool", "running", ""), std::tuple("tool", "exited", "")}) {
        containers_.clear();
        file_ = {};
        host_.move = {};
        announced();
        run_traefik(project).status = status;
        announced();
        run("tool", "tool", open_router("Host(`b.org`)"));
        EXPECT_EQ(announced(), expected) << project << " " << status;
    }
}

TEST_F(ContainerApproval, an_unapproved_guard_applies_only_within_its_project) {
    run("shop", "shop", {{"scrimplb.domains", "a.org"}});
    run("tool", "all", guarded_router("HostRegexp(`.+`)"));
    run("tool", "same", guarded_router("Host(`a.org`)"));
    run("shop", "other", guarded_router("Host(`b.org`) && PathPrefix(`/x`)"));
    EXPECT_EQ(announced(), "a.org:80");
    run("shop", "admin", guarded_router("Host(`a.org`) && PathPrefix(`/admin/`)"));
    EXPECT_EQ(announced(), "a.org-admin:9 a.org:80");
}

TEST_F(ContainerApproval, a_confirmed_site_keeps_the_guard_that_another_project_has_on_it) {
    run("one", "web", open_router("Host(`a.org`)"));
    run("two", "admin", guarded_router("Host(`a.org`) && PathPrefix(`/admin/`)"));
    EXPECT_EQ(announced(), "");
    confirm("web");
    EXPECT_EQ(announced(), "a.org-admin:9 a.org:80");
}

TEST_F(ContainerApproval, an_upgrade_approves_what_was_served_or_recently_removed) {
    run_traefik("old");
    run("p", "wiki", open_router("Host(`a.org`)"));
    run("p", "shop", {{"scrimplb.domains", "b.org"}});
    run("p", "rejected", open_router("Host("));
    run("p", "closed", open_router("Host(`c.org`)"));
    const Json site = Json::array({Json::object()});
    file_.containers = {{.service = "p/wiki", .applications = site},
                        {.service = "p/shop", .applications = site},
                        {.service = "p/gone", .removed_at = 1, .applications = site},
                        {.service = "p/rejected", .refusal = "a typo"},
                        {.service = "p/closed", .refusal = "unknown", .is_unconfirmed = true}};
    const FirstRun first = first_run_of(containers_, file_, {});
    EXPECT_EQ(first.upgraded, (std::set<std::string>{"p/gone", "p/wiki"}));
    EXPECT_EQ(first.migrated, std::set<std::string>{"p/closed"});
    EXPECT_TRUE(first.known.contains("p/rejected"));
}

}  // namespace
}  // namespace scrimp::app
