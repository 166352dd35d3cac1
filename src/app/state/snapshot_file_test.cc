#include "app/state/state_files.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "base/scratch_directory_test.h"
#include "runtime/host/files.h"
#include "runtime/loop/loop_test.h"

namespace scrimp::app {

namespace {

using service::SnapshotMember;

class Snapshot : public ::testing::Test {
  protected:
    [[nodiscard]] SnapshotFile file(const std::string& directory) {
        return SnapshotFile(
            loop_, files_, directory, "web/1",
            [this] {
                ++asked_;
                return members_;
            },
            [this] { return routing_; });
    }
    [[nodiscard]] std::string path() const { return directory_ + "/web_1.members.json"; }
    [[nodiscard]] bool exists() const { return std::filesystem::exists(path()); }
    void set_rule(std::int64_t version) {
        const service::Application shop{.name = *service::Name::parse("shop"),
                                        .domains = {*service::Domain::parse("shop.example")}};
        routing_.records.rules = {{shop, "allow", version}};
    }
    /// Until all that was handed over is written.
    void settle() {
        bool is_done = false;
        files_.finish([&] { is_done = true; });
        EXPECT_TRUE(runtime::run_until(loop_, [&] { return is_done; }));
    }

    boost::asio::io_context loop_;
    runtime::FileThread files_{loop_, "the disk", "nothing is kept"};
    ScratchDirectory scratch_;
    std::string directory_ = scratch_.path();
    std::vector<SnapshotMember> members_{{"b1", *parse_endpoint("10.0.0.7:9999"), {}}};
    service::RoutingMemory routing_;
    int asked_ = 0;
};

}  // namespace

TEST_F(Snapshot, survives_the_process) {
    {
        SnapshotFile first = file(directory_);
        EXPECT_FALSE(first.load());
        first.touch();
        first.close();
        settle();
    }
    const auto members = file(directory_).load();
    ASSERT_TRUE(members && members->size() == 1);
    EXPECT_EQ(members->front().member_name, "b1");
    EXPECT_EQ(members->front().endpoint.text(), "10.0.0.7:9999");
}

TEST_F(Snapshot, takes_the_guards_of_a_former_name_once) {
    const auto rules_at_start = [this] {
        SnapshotFile own = file(directory_);
        (void)own.load();
        const service::RoutingMemory routing = own.take_routing();
        own.close();
        settle();
        EXPECT_FALSE(routing.lacks_changes);
        return routing.records.rules;
    };
    const auto shop = service::parse_application(Json::parse(R"({"name": "shop",
        "domains": ["shop.example"], "listen-port": 443, "application-port": 80,
        "protocol": "http", "allow": ["10.0.0.0/8"]})"));
    service::RoutingMemory former{.records = {.rules = service::rules_of(shop.value(), false)}};
    former.records.rules.at(0).holders["old"] = {"digest"};
    ASSERT_TRUE(
        runtime::replace_file(directory_ + "/old.members.json",
                              service::stamped(service::render_snapshot({}, former), {.at = 100})));

    const std::vector<service::RuleRecord> rules = rules_at_start();
    ASSERT_EQ(rules.size(), 1U);
    EXPECT_TRUE(rules[0].holders.contains("web/1"));
    EXPECT_TRUE(rules_at_start().empty());
}

TEST_F(Snapshot, gathers_many_changes_into_one_write) {
    SnapshotFile memory = file(directory_);
    for (int i = 0; i < 100; ++i) memory.touch();
    EXPECT_EQ(asked_, 0);
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return exists(); }));
    EXPECT_EQ(asked_, 1);
}

TEST_F(Snapshot, is_written_again_when_the_members_change_during_a_write) {
    SnapshotFile memory = file(directory_);
    memory.touch();
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return asked_ == 1; }));
    members_.push_back({"b2", *parse_endpoint("10.0.0.8:9999"), {}});
    memory.touch();
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return asked_ == 2; }));
    members_.push_back({"b3", *parse_endpoint("10.0.0.9:9999"), {}});
    memory.touch();
    memory.close();
    settle();
    const auto members = file(directory_).load();
    ASSERT_TRUE(members);
    EXPECT_EQ(members->size(), 3U);
}

TEST_F(Snapshot, reports_access_rules_as_stuck_until_they_are_stored) {
    using enum service::Delivery::State;
    SnapshotFile memory = file(directory_ + "/state");
    std::vector<service::Delivery::State> reported;
    memory.set_rules_listener([&] { reported.push_back(memory.rules_delivery().state); });
    set_rule(1);
    memory.handle_rules(1);
    EXPECT_EQ(memory.rules_delivery().state, Pending);
    ASSERT_TRUE(runtime::run_until(loop_, [&] { return reported.size() == 1; }));
    EXPECT_EQ(memory.rules_delivery().problem.code(), "change-not-stored");
    EXPECT_NE(memory.rules_delivery().problem.cause.find("members.json"), std::string::npos);
    std::filesystem::create_directory(directory_ + "/state");
    memory.retry();
    EXPECT_EQ(memory.rules_delivery().state, Pending);
    ASSERT_TRUE(runtime::run_until(loop_, [&] { return reported.size() == 2; }));
    EXPECT_EQ(reported, (std::vector{Stuck, Served}));
}

TEST_F(Snapshot, a_failed_write_of_other_records_does_not_affect_stored_access_rules) {
    std::filesystem::create_directory(directory_ + "/state");
    SnapshotFile memory = file(directory_ + "/state");
    set_rule(1);
    memory.handle_rules(1);
    ASSERT_TRUE(runtime::run_until(loop_, [&] { return memory.rules_delivery().is_served(); }));
    std::filesystem::remove_all(directory_ + "/state");
    members_.clear();
    set_rule(2);  // A new version of the same rule, as when another backend announces it.
    memory.handle_rules(2);
    EXPECT_TRUE(memory.rules_delivery().is_served());
    const service::DeliveryReader flushed = memory.flush();
    ASSERT_TRUE(runtime::run_until(loop_, [&] { return !flushed().is_pending(); }));
    EXPECT_FALSE(flushed().is_served());
    EXPECT_TRUE(memory.rules_delivery().is_served());
}

TEST_F(Snapshot, has_nothing_to_store_without_a_directory) {
    SnapshotFile nowhere = file("");
    set_rule(1);
    nowhere.handle_rules(1);
    EXPECT_TRUE(nowhere.rules_delivery().is_served());
    EXPECT_TRUE(nowhere.flush()().is_served());
}

TEST_F(Snapshot, is_not_written_after_it_is_closed) {
    SnapshotFile memory = file(directory_);
    memory.close();
    memory.touch();
    loop_.poll();
    EXPECT_FALSE(exists());
}

TEST_F(Snapshot, creates_its_directory_but_none_above_it) {
    SnapshotFile memory = file(directory_ + "/state");
    EXPECT_FALSE(memory.load());
    const auto status = std::filesystem::status(directory_ + "/state");
    EXPECT_TRUE(std::filesystem::is_directory(status));
    EXPECT_EQ(status.permissions() & std::filesystem::perms::others_all,
              std::filesystem::perms::none);
    memory.touch();
    memory.close();
    settle();
    EXPECT_TRUE(std::filesystem::exists(directory_ + "/state/web_1.members.json"));

    SnapshotFile lost = file(directory_ + "/no/such");
    EXPECT_FALSE(lost.load());
    lost.touch();
    lost.close();
    settle();
    EXPECT_FALSE(std::filesystem::exists(directory_ + "/no"));
}

TEST_F(Snapshot, is_nothing_where_no_directory_is_given_or_the_file_is_spoilt) {
    SnapshotFile nowhere = file("");
    nowhere.touch();
    nowhere.close();
    EXPECT_FALSE(nowhere.load());
    ASSERT_TRUE(runtime::write_file(path(), "{\"version\":1,\"mem"));
    EXPECT_FALSE(file(directory_).load());
}

}  // namespace scrimp::app
