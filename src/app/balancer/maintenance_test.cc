#include "app/balancer/maintenance.h"

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "runtime/loop/loop_test.h"
#include "runtime/loop/timer.h"
#include "service/queries/list_fixture_test.h"
#include "service/routing/registry.h"

namespace scrimp::app {
namespace {

/// b1 serves app-0 and app-7919, b2 the first of them.
class MaintenanceTest : public testing::Test {
  protected:
    MaintenanceTest() {
        join("b1", service::make_applications("app", 2));
        join("b2", service::make_applications("app", 1));
    }
    void join(const std::string& name, const std::vector<service::Application>& applications) {
        const Bytes metadata =
            service::encode_metadata(service::Role::Backend, applications)->bytes;
        registry_.handle_event(
            runtime::now(),
            service::event_of(swim::Change::Joined, name, "10.0.0." + name.substr(1), metadata));
        settle();
    }
    /// Until the next table is made, some milliseconds at most.
    void settle() {
        while (!registry_.settled_revision()) registry_.handle_deadline(runtime::now());
    }
    /// What the operator is told in the end.
    Result<std::string> set(BalancerMaintenance& maintenance, bool on,
                            const service::MaintenanceTarget& whom, const std::string& reason) {
        std::optional<Result<std::string>> answer;
        maintenance.set(on, whom, reason, false, [&answer](const auto& said) { answer = said; });
        EXPECT_TRUE(runtime::run_until(loop_, [&] { return answer.has_value(); }));
        return answer.value();
    }
    [[nodiscard]] std::string complaint(const service::MaintenanceTarget& whom) {
        const auto said = set(maintenance_, true, whom, "");
        return said ? "" : said.error().message;
    }

    ScratchDirectory scratch_;
    boost::asio::io_context loop_;
    runtime::FileThread files_{loop_, "the disk", "nothing is kept"};
    service::Registry registry_;
    BalancerMaintenance maintenance_{files_, scratch_.path(), "lb1", registry_};
};

TEST_F(MaintenanceTest, is_kept_across_a_restart_and_taken_back) {
    EXPECT_EQ(*set(maintenance_, true, {"b2"}, "slow"), "maintenance of b2 is on");
    EXPECT_EQ(*set(maintenance_, true, {"b1", "app-0"}, ""), "maintenance of 'app-0' on b1 is on");
    service::Registry registry;
    BalancerMaintenance again(files_, scratch_.path(), "lb1", registry);
    EXPECT_EQ(again.said(), maintenance_.said());
    EXPECT_EQ(again.said().all().at({"b2"}).reason, "Target.Maintenance: slow");
    // Nobody is there now; what was said may still be said otherwise, and taken back.
    EXPECT_TRUE(set(again, true, {"b2"}, "slower"));
    EXPECT_FALSE(set(again, true, {"b3"}, ""));
    EXPECT_TRUE(set(again, false, {"b2"}, ""));
    EXPECT_FALSE(set(again, false, {"b2"}, ""));
    EXPECT_EQ(again.said().all().size(), 1U);
}

TEST_F(MaintenanceTest, of_a_whole_machine_is_not_ended_for_one_application) {
    ASSERT_TRUE(set(maintenance_, true, {"b1", "app-0"}, ""));
    ASSERT_TRUE(set(maintenance_, true, {"b1"}, ""));
    const auto refused = set(maintenance_, false, {"b1", "app-0"}, "");
    ASSERT_FALSE(refused);
    EXPECT_TRUE(refused.error().message.ends_with("`scrimplb maintenance off --node b1`"));
    EXPECT_EQ(maintenance_.said().all().size(), 2U);
}

TEST_F(MaintenanceTest, knows_backends_and_what_they_announce) {
    EXPECT_EQ(complaint({"b22"}), "no backend is called 'b22'; did you mean 'b2'?");
    EXPECT_EQ(complaint({"b2", "app-1"}),
              "b2 announces no application 'app-1'; did you mean 'app-0'?");
    EXPECT_EQ(complaint({"b2", "app-7919"}), "b2 announces no application 'app-7919'");
    EXPECT_TRUE(maintenance_.said().all().empty());
}

TEST_F(MaintenanceTest, says_whom_nobody_serves_any_more) {
    const service::MaintenanceTarget b1{"b1"};
    ASSERT_TRUE(set(maintenance_, true, b1, ""));
    settle();
    EXPECT_EQ(applications_left_without_backend(registry_, b1), "no backend is left for app-7919");
    const service::MaintenanceTarget b2{"b2", "app-0"};
    ASSERT_TRUE(set(maintenance_, true, b2, ""));
    settle();
    EXPECT_EQ(applications_left_without_backend(registry_, b2), "no backend is left for app-0");
    ASSERT_TRUE(set(maintenance_, false, b1, ""));
    settle();
    EXPECT_EQ(applications_left_without_backend(registry_, b2), "");
}

TEST_F(MaintenanceTest, says_so_where_it_cannot_be_kept) {
    BalancerMaintenance forgetful(files_, "", "lb1", registry_);
    EXPECT_EQ(*set(forgetful, true, {"b1"}, ""),
              "maintenance of b1 is on until a restart: there is no state-dir to keep it in");
    BalancerMaintenance unable(files_, scratch_.path() / "none", "lb1", registry_);
    const auto said = set(unable, true, {"b1"}, "");
    ASSERT_FALSE(said);
    EXPECT_TRUE(
        said.error().message.starts_with("maintenance of b1 is on, but the change is not stored"));
    settle();
    EXPECT_EQ(applications_left_without_backend(registry_, {"b1"}),
              "no backend is left for app-7919")
        << "it is in force";
}

}  // namespace
}  // namespace scrimp::app
