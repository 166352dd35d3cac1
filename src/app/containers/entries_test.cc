#include "app/containers/entries.h"

#include <gtest/gtest.h>

#include "text/json_fields.h"

namespace scrimp::app {
namespace {

class ContainerEntries : public testing::Test {
  protected:
    /// Each is later than those before it, and has the next port.
    service::Container& run(const std::string& name, service::Labels labels) {
        const auto port = static_cast<std::uint16_t>(1000 + ++made_);
        return containers_.emplace_back(
            service::Container{.id = std::to_string(port),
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

    const service::Labels open_ = {{"scrimplb.domains", "a.example"}};
    const service::Labels guarded_ = {{"scrimplb.domains", "a.example"},
                                      {"scrimplb.allow", "10.0.0.0/8"}};
    std::vector<service::Container> containers_;
    std::vector<ContainerEntry> entries_;
    ContainerHost host_{.now = 1};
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
                 {"traefik.http.routers.w.middlewares", "lan"}});
    run("rules", {{"traefik.http.middlewares.lan.ipallowlist.sourcerange", "10.0.0.0/8"}});
    EXPECT_EQ(announced(), "a.example:1001 guarded");
    run("other", {{"traefik.http.middlewares.lan.compress", "true"}});
    EXPECT_EQ(announced(), "a.example:9 guarded");
    containers_.back().status = "exited";
    EXPECT_EQ(announced(), "a.example:1001 guarded");
}

}  // namespace
}  // namespace scrimp::app
