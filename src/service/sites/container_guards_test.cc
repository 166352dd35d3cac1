#include "service/sites/container_guards.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "service/application/access_control.h"
#include "service/sites/changed_applications.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

class GuardedContainers : public testing::Test {
  protected:
    struct Container {
        std::string service;
        std::vector<std::string> sites;  ///< The members of each application's JSON object.
    };

    static Application container_site(std::string members) {
        std::ranges::replace(members, '\'', '"');
        Json object{{"listen-port", 443U}, {"application-port", 80U}, {"protocol", "http"}};
        object.update(parse_json("{" + members + "}").value());
        if (!object.contains("name")) object["name"] = object["domains"][0];
        return parse_application(object).value();
    }

    void run(const std::vector<Container>& containers) {
        files.clear();
        listed.clear();
        for (const Container& container : containers) {
            listed.push_back({container.service, {}});
            for (const std::string& each : container.sites) {
                listed.back().applications.insert(
                    files.emplace_back(container_site(each)).name.text());
            }
        }
        record();
    }

    void record() {
        std::set<std::string> names;
        for (const Application& each : files) names.insert(each.name.text());
        memory.merge(recorder.record(++now, files, memory, names));
        memory.merge(guards.update(now, files, listed, memory, recorder));
    }

    /// Runs `set` on the first application, or on its inner `path`.
    void set(const std::string& key, Options value, const std::string& path = "") {
        const SiteKey site = SiteKey::first_of(files.at(0));
        OptionChange change = change_from_file(files[0], {{site, key}});
        value.paths = path.empty() ? change.value().paths : std::vector{path};
        change.application.options = SharedOptions(std::move(value));
        change.is_inner = !path.empty();
        if (change.is_inner) change.within = site.path;
        recorder.begin_command({.imposed = {change}});
        record();
    }

    void set_user(const std::string& name, const std::string& path = "") {
        set("basic-auth", {.basic_auth = {{name, "$1$salt$abcdefghijklmnopqrstuv"}}}, path);
    }

    /// Restarts the node with only its configuration.
    void lose_state() {
        const StoredGuards stored =
            parse_stored_guards(render_stored_guards(guards.stored())).value();
        guards = {};
        memory = {};
        recorder = {"b2", "w" + std::to_string(now)};
        memory.merge(guards.restore(stored));
    }

    /// Returns each guarded site with its users, or with "nobody".
    [[nodiscard]] std::string guarded() const {
        std::set<std::string> lines;
        for (const Application& each : effective_applications(files, memory)) {
            if (!has_guard(*each.options)) continue;
            const bool is_closed = refuses_everybody(*each.options);
            for (const SiteKey& site : SiteKey::all_of(each)) {
                lines.insert(site.text() + " " +
                             (is_closed ? "nobody" : each.options->basic_auth.at(0).user));
            }
        }
        return fmt::format("{}", fmt::join(lines, ", "));
    }

    const std::string a = "'domains':['a.test']";
    const std::string b = "'domains':['b.test']";
    const std::string c = "'domains':['c.test']";
    std::vector<Application> files;
    std::vector<ListedContainer> listed;
    ChangeRecorder recorder{"b1", "w"};
    ContainerGuards guards;
    SiteMemory memory;
    std::int64_t now = 1;
};

TEST_F(GuardedContainers, keep_their_guards_on_any_domain_path_and_port) {
    const std::map<std::string, std::string> moves{
        {b, "b.test ann, b.test/admin bob"},
        {a + ",'listen-port':8443", "a.test ann, a.test/admin bob"},
        {b + ",'paths':['/wiki']", "b.test/wiki ann, b.test/wiki/admin bob"},
        {b + ",'paths':['/admin/x']", "b.test/admin/x bob"},
        {b + ",'protocol':'tcp','listen-port':2222", "port 2222 nobody"}};
    for (const bool loses_state : {false, true}) {
        for (const auto& [site, expected] : moves) {
            guards = {};
            lose_state();
            run({{"wiki", {a}}});
            set_user("ann");
            set_user("bob", "/admin");
            run({});
            if (loses_state) lose_state();
            run({{"wiki", {site}}});
            EXPECT_EQ(guarded(), expected);
        }
    }
}

TEST_F(GuardedContainers, keep_the_url_of_an_inner_path_when_the_site_widens) {
    run({{"wiki", {a + ",'paths':['/wiki']"}}});
    set_user("bob", "/wiki/admin");
    run({{"wiki", {b}}});
    EXPECT_EQ(guarded(), "b.test/admin bob, b.test/wiki/admin bob");
}

TEST_F(GuardedContainers, do_not_share_guards_with_other_services_or_sites) {
    run({{"wiki", {a, c + ",'application-port':81"}}});
    set_user("ann");
    run({});
    run({{"blog", {"'domains':['blog.test']"}},
         {"wiki", {b, "'domains':['d.test'],'application-port':81"}}});
    EXPECT_EQ(guarded(), "b.test ann");
    run({{"wiki", {b, "'domains':['hook.test']"}}});
    EXPECT_EQ(guarded(), "b.test ann");
}

TEST_F(GuardedContainers, are_guarded_while_their_predecessor_still_runs) {
    run({{"wiki", {a}}});
    set_user("ann");
    run({{"wiki", {a}}, {"wiki", {b + ",'application-port':9"}}});
    run({{"wiki", {a}}, {"wiki", {b}}});
    EXPECT_EQ(guarded(), "a.test ann, b.test ann");
    run({{"wiki", {b}}});
    EXPECT_EQ(guards.stored().at("wiki").changes.size(), 1U);
}

TEST_F(GuardedContainers, keep_a_guard_that_was_unset_for_the_next_user_of_their_domain) {
    run({{"wiki", {a}}});
    set_user("ann");
    run({{"landing", {a}}});
    set("basic-auth", {});
    lose_state();
    run({{"landing", {a}}, {"wiki", {b}}});
    EXPECT_EQ(guarded(), "b.test ann");
}

TEST_F(GuardedContainers, take_their_guards_along_when_they_swap_domains) {
    run({{"blog", {b}}});
    set_user("bob");
    run({{"wiki", {a}}, {"blog", {b}}});
    set_user("ann");
    run({{"wiki", {b}}, {"blog", {a}}});
    EXPECT_EQ(guarded(), "a.test bob, b.test ann");
}

TEST_F(GuardedContainers, follow_a_renamed_service_that_keeps_its_domain) {
    run({{"old/wiki", {a}}});
    set_user("ann");
    run({{"new/wiki", {a}}});
    lose_state();
    run({{"new/wiki", {b}}});
    EXPECT_EQ(guarded(), "b.test ann");
}

TEST_F(GuardedContainers, lose_a_guard_with_unset_or_unserve) {
    run({{"wiki", {a}}});
    set_user("ann");
    run({{"wiki", {b}}});
    set("basic-auth", {});
    run({{"wiki", {a}}});
    EXPECT_EQ(guarded(), "");
    set_user("bob");
    guards.begin_command();
    run({});
    guards.forget_removed();
    EXPECT_TRUE(guards.stored().empty());
}

TEST_F(GuardedContainers, have_no_guards_in_a_file_with_a_malformed_record) {
    run({{"wiki", {a}}});
    set_user("ann");
    const std::string text = render_stored_guards(guards.stored());
    for (const std::string_view key : {"service", "changes", "writer", "basic-auth", "guards"}) {
        std::string damaged = text;
        damaged[damaged.find(key)] = 'X';
        EXPECT_FALSE(parse_stored_guards(damaged)) << key;
    }
    EXPECT_FALSE(parse_stored_guards(""));
}

}  // namespace
}  // namespace scrimp::service
