#include "app/balancer/balancer.h"

#include <gtest/gtest.h>

#include <filesystem>

#include <boost/asio/post.hpp>

#include "base/scratch_directory_test.h"
#include "runtime/host/files.h"
#include "runtime/loop/loop_test.h"
#include "runtime/loop/timer.h"
#include "service/application/metadata.h"
#include "service/application/option_rows.h"
#include "service/queries/list_fixture_test.h"
#include "text/json.h"

namespace scrimp::app {

namespace {

using service::SnapshotMember;

/// A balancer with the dummy generator and a target in a directory of its own.
class FirstTable : public ::testing::Test {
  protected:
    void SetUp() override {
        config_.load_balancer = true;
        config_.load_balancer_config.generator_target = directory_ + "/target";
    }

    void open(const std::optional<std::vector<SnapshotMember>>& remembered) {
        balancer_ = Balancer::open(loop_, files_, config_, remembered, budget_).value();
    }
    void put(const std::string& text) {
        ASSERT_TRUE(runtime::write_file(config_.load_balancer_config.generator_target, text));
    }
    [[nodiscard]] std::string target() const {
        return runtime::read_file(config_.load_balancer_config.generator_target, 1 << 20)
            .value()
            .value_or("(missing)");
    }

    [[nodiscard]] bool pin(const std::string& name, bool drop_guards = false) {
        std::optional<bool> is_pinned;
        balancer_->generations().pin(name, drop_guards,
                                     [&](const auto& pinned) { is_pinned = pinned.has_value(); });
        return runtime::run_until(loop_, [&] { return is_pinned.has_value(); }) && *is_pinned;
    }
    [[nodiscard]] bool unpin() {
        std::optional<bool> is_unpinned;
        balancer_->generations().unpin(
            [&](const auto& unpinned) { is_unpinned = unpinned.has_value(); });
        return runtime::run_until(loop_, [&] { return is_unpinned.has_value(); }) && *is_unpinned;
    }

    boost::asio::io_context loop_;
    runtime::FileThread files_{loop_, "the disk", "nothing is kept"};
    ScratchDirectory scratch_;
    std::string directory_ = scratch_.path();
    Config config_;
    runtime::LineBudget budget_;
    std::unique_ptr<Balancer> balancer_;
};

}  // namespace

TEST_F(FirstTable, is_written_at_once_where_there_is_no_target) {
    open(std::nullopt);
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return target() != "(missing)"; }));
}

TEST_F(FirstTable, leaves_a_running_configuration_alone_until_somebody_is_met) {
    put("running");
    open(std::nullopt);
    loop_.run_for(std::chrono::milliseconds{50});
    EXPECT_EQ(target(), "running");
    const Instant met = runtime::now();
    balancer_->routes().handle_met();
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return target() != "running"; }));
    EXPECT_GE(runtime::now() - met, first_table_settle);
}

TEST_F(FirstTable, does_not_put_an_old_memory_in_the_place_of_what_runs) {
    put("running");
    open(std::vector<SnapshotMember>{});
    loop_.run_for(std::chrono::milliseconds{50});
    EXPECT_EQ(target(), "running");
    const Instant met = runtime::now();
    balancer_->routes().handle_met();
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return target() != "running"; }));
    EXPECT_GE(runtime::now() - met, remembered_table_settle);
}

TEST_F(FirstTable, is_what_was_remembered_where_there_is_no_target) {
    open(std::vector<SnapshotMember>{});
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return target() != "(missing)"; }));
}

TEST_F(FirstTable, leaves_out_applications_that_want_a_port_of_the_node_itself) {
    const auto backend_on = [](const std::string& name, std::uint16_t port) {
        const service::Application application{
            .name = service::Name::parse(name).value(),
            .listen_port = port,
            .application_port = 8080,
            .protocol = service::Protocol::Http,
            .domains = {*service::Domain::parse(name + ".test")}};
        return SnapshotMember{
            "b-" + name, parse_endpoint("10.0.0.7:9999").value(),
            service::encode_metadata(service::Role::Backend, std::vector{application})
                .value()
                .bytes};
    };
    config_.bind.port = 9999;
    config_.admin_listen = parse_endpoint("127.0.0.1:9990").value();
    config_.load_balancer_config.generator = "nginx";
    config_.load_balancer_config.check_command = proxy::Command{};
    config_.load_balancer_config.reload_command = proxy::Command{};
    open(std::vector{backend_on("fine", 443), backend_on("greedy", 9999),
                     backend_on("curious", 9990)});
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return target() != "(missing)"; }));
    EXPECT_NE(target().find("fine.test"), std::string::npos);
    EXPECT_EQ(target().find("greedy.test"), std::string::npos);
    EXPECT_EQ(target().find("curious.test"), std::string::npos);
}

TEST_F(FirstTable, is_not_said_to_be_served_while_a_generation_is_pinned) {
    config_.state_dir = directory_;
    open(std::nullopt);
    ASSERT_TRUE(
        runtime::run_until(loop_, [&] { return balancer_->deliveries().served().has_value(); }));
    ASSERT_FALSE(balancer_->generations().history().generations().empty());
    ASSERT_TRUE(pin(balancer_->generations().history().generations().front().name));
    EXPECT_FALSE(balancer_->deliveries().served());
    loop_.run_for(std::chrono::milliseconds{50});
    EXPECT_FALSE(balancer_->deliveries().served());
    ASSERT_TRUE(unpin());
    EXPECT_TRUE(
        runtime::run_until(loop_, [&] { return balancer_->deliveries().served().has_value(); }));
}

TEST_F(FirstTable, is_rolled_out_with_a_fault_that_status_tells_when_a_pinned_generation_is_lost) {
    config_.state_dir = directory_;
    open(std::nullopt);
    ASSERT_TRUE(
        runtime::run_until(loop_, [&] { return balancer_->deliveries().served().has_value(); }));
    const std::string name = balancer_->generations().history().generations().front().name;
    ASSERT_TRUE(pin(name));
    balancer_.reset();
    std::filesystem::remove(directory_ + "/history/" + name + ".conf");
    open(std::nullopt);
    ASSERT_EQ(balancer_->problems().size(), 1U);
    EXPECT_EQ(balancer_->problems().front().code(), "pin-lost");
    ASSERT_TRUE(unpin());
    EXPECT_TRUE(balancer_->problems().empty());
}

TEST_F(FirstTable, reports_dropped_guards_only_for_a_rollback_that_succeeds) {
    const auto serve = [this](swim::Change change, const std::string& options) {
        const auto application = service::parse_application(*parse_json(
            R"({"name": "wiki", "listen-port": "443", "application-port": "8080",
                "protocol": "http", "domains": ["wiki.example"])" +
            options + "}"));
        const std::uint64_t before = balancer_->registry().table().revision;
        const auto metadata =
            service::encode_metadata(service::Role::Backend, std::vector{application.value()});
        balancer_->routes().change([&](service::Registry* registry) {
            registry->handle_event(runtime::now(),
                                   service::event_of(change, "b1", "10.0.0.7", metadata->bytes));
        });
        EXPECT_TRUE(
            runtime::run_until(loop_, [&] { return balancer_->deliveries().served() > before; }));
        return balancer_->generations().history().generations().at(0).name;
    };
    config_.state_dir = directory_;
    config_.load_balancer_config.generator = "nginx";
    config_.load_balancer_config.check_command = proxy::Command{};
    config_.load_balancer_config.reload_command = proxy::Command{};
    open(std::nullopt);
    balancer_->routes().set_asker([this](const service::AskName& ask) {
        boost::asio::post(loop_, [this, ask] {
            balancer_->routes().handle_name_answered(
                {.name = ask.member_name, .endpoint = ask.endpoint, .is_there = true});
        });
    });
    const std::string unguarded = serve(swim::Change::Joined, "");
    serve(swim::Change::Updated, R"(, "allow": ["192.0.2.0/24"])");
    ASSERT_FALSE(pin(unguarded));
    ASSERT_TRUE(
        pin(balancer_->generations().history().generations().at(0).name));  // Waits for the disk.

    const std::string index = directory_ + "/history/index.json";
    std::filesystem::remove(index);
    std::filesystem::create_directories(index + "/obstacle");
    ASSERT_FALSE(pin(unguarded, true));
    EXPECT_TRUE(balancer_->openings().alerts().empty());
    std::filesystem::remove_all(index);
    ASSERT_TRUE(pin(unguarded, true));
    EXPECT_EQ(balancer_->openings().alerts().size(), 1U);
}

TEST_F(FirstTable, waits_after_a_loss_of_state_if_its_template_has_a_guard) {
    config_.state_dir = directory_;
    config_.load_balancer_config.generator = "custom";
    config_.load_balancer_config.render.template_text = "{{generation}}";
    const auto awaits_operator = [this] {
        balancer_.reset();
        balancer_ =
            Balancer::open(loop_, files_, config_, std::nullopt, budget_, {.lacks_changes = true})
                .value();
        return balancer_->routes().start().awaits_operator();
    };
    put("running");
    EXPECT_FALSE(awaits_operator());  // Another program has written the text.
    ASSERT_TRUE(runtime::write_file(proxy::last_good_path(directory_ + "/target"), "running"));
    EXPECT_TRUE(awaits_operator());
    service::for_each_guard([this](const auto& row) {
        config_.load_balancer_config.policy.unheeded.push_back(row.key);
    });
    EXPECT_FALSE(awaits_operator());
}

TEST_F(FirstTable, needs_a_target_that_can_be_read) {
    std::filesystem::create_directory(config_.load_balancer_config.generator_target);
    const auto opened = Balancer::open(loop_, files_, config_, std::nullopt, budget_);
    ASSERT_FALSE(opened);
    EXPECT_NE(opened.error().message.find("generator-target"), std::string::npos);
}

TEST_F(FirstTable, does_not_keep_a_stopping_balancer) {
    open(std::nullopt);
    bool stopped = false;
    balancer_->stop([&] { stopped = true; });
    EXPECT_TRUE(runtime::run_until(loop_, [&] { return stopped; }));
}

}  // namespace scrimp::app
