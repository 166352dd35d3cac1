#include <gtest/gtest.h>

#include "service/routing/probe_results.h"
#include "service/routing/registry_fixture_test.h"

namespace scrimp::service {
namespace {

/// Two applications on each of several backends, and what the balancer's operator says of them.
class MaintenanceListTest : public testing::Test {
  protected:
    void join(const std::string& name) {
        hearing.tell(Change::Joined, name, encode_metadata(Role::Backend, both)->bytes);
    }
    void say() {
        hearing.registry.configure(hearing.now,
                                   [&](RoutingSettings& settings) { settings.maintenance = said; });
        EXPECT_EQ(hearing.registry.settled_revision(), std::nullopt) << "the table is due anew";
        pass(1s);
        EXPECT_EQ(hearing.registry.settled_revision(), hearing.registry.table().revision);
    }
    void pass(Duration time) {
        hearing.now += time;
        hearing.registry.handle_deadline(hearing.now);
    }
    /// "app-0: b1 b2:25", those with less than full weight with it.
    [[nodiscard]] Texts routes() const {
        Texts texts;
        for (const Route& route : hearing.registry.table().routes) {
            std::string text = route.application.name.text() + ":";
            for (const Upstream& upstream : route.upstreams) {
                text += " " + upstream.member_name;
                if (upstream.weight < weight_usual) text += ":" + std::to_string(upstream.weight);
            }
            texts.push_back(text);
        }
        return texts;
    }
    [[nodiscard]] UpstreamStatus status(const std::string& member) const {
        for (const UpstreamStatus& each : hearing.registry.plan().upstreams) {
            if (each.member_name == member) return each;
        }
        ADD_FAILURE() << member;
        return {};
    }

    Hearing hearing;
    std::vector<Application> both = make_applications("app", 2);
    std::string first = both[0].name.text();
    std::string second = both[1].name.text();
    MaintenanceList said;
};

TEST_F(MaintenanceListTest, takes_a_member_out_of_one_application_or_of_all_and_back) {
    join("b1");
    join("b2");
    said.add({"b2", first}, "new disk");
    say();
    EXPECT_EQ(routes(), (Texts{first + ": b1", second + ": b1 b2"}));
    const UpstreamStatus out = status("b2");
    EXPECT_EQ(out.condition,
              (Condition{Availability::Maintenance, "Target.Maintenance: new disk"}));
    EXPECT_FALSE(out.in_rotation);
    EXPECT_EQ(out.since, hearing.now - 1s);
    EXPECT_NE(out.note, "");
    said.add({"b2"}, "");
    say();
    EXPECT_EQ(routes(), (Texts{first + ": b1", second + ": b1"}));
    EXPECT_TRUE(said.remove({"b2"})) << "with what was said of its applications";
    EXPECT_FALSE(said.remove({"b2"}));
    say();
    EXPECT_EQ(routes(), (Texts{first + ": b1 b2", second + ": b1 b2"}));
    EXPECT_TRUE(hearing.registry.plan().refusals.empty());
}

TEST_F(MaintenanceListTest, holds_for_who_comes_later_and_for_the_last_one) {
    said.add({"b1"}, "");
    say();
    join("b1");
    EXPECT_EQ(routes(), Texts{});
    join("b2");
    EXPECT_EQ(routes(), (Texts{first + ": b2", second + ": b2"}));
}

TEST_F(MaintenanceListTest, is_stronger_than_a_guard_that_keeps_the_unreachable) {
    join("b1");
    join("b2");
    said.add({"b2"}, "");
    say();
    note_probe(hearing.registry, hearing.now,
               UpstreamDown{"b2", hearing.registry.members().endpoints_of("b2").at(0),
                            std::string(reason::timeout), "kept"});
    pass(1s);
    EXPECT_EQ(routes(), (Texts{first + ": b1", second + ": b1"}));
}

TEST_F(MaintenanceListTest, lets_who_comes_back_start_slowly) {
    hearing.registry.configure(
        hearing.now, [&](RoutingSettings& settings) { settings.rotation = {.slow_start = 40s}; });
    join("b1");
    join("b2");
    pass(60s);
    said.add({"b2", first}, "");
    say();
    said.remove({"b2", first});
    say();
    EXPECT_EQ(routes(), (Texts{first + ": b1 b2:25", second + ": b1 b2"}));
}

}  // namespace
}  // namespace scrimp::service
