#include "app/engines/nginx/handover.h"

#include <vector>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

using namespace std::chrono_literals;
using enum WorkerStage;

/// The rollout began at 2,000, and its worker started at 2,100.
ReplacedWorkers replaced(WorkerStage stage, Duration since, std::uint32_t version = 1'022'001) {
    const std::vector<NginxWorker> workers{{11, 10, 1000, stage}, {12, 10, 2100, Current}};
    return judge_replaced(workers, 2000, since, version);
}

TEST(NginxHandover, reads_the_stage_from_a_title) {
    EXPECT_EQ(parse_worker_title("nginx: cache manager process"), std::nullopt);
    EXPECT_EQ(parse_worker_title("nginx: worker process      "), Current);
    EXPECT_EQ(parse_worker_title("nginx: worker process (handover)  "), CurrentWithModule);
    EXPECT_EQ(parse_worker_title("nginx: worker process is shutting down"), Exiting);
    EXPECT_EQ(parse_worker_title("nginx: worker process is shutting down (do"), Exiting);
    EXPECT_EQ(parse_worker_title("nginx: worker process is shutting down (leaving)"), Leaving);
    EXPECT_EQ(parse_worker_title("nginx: worker process is shutting down (done)"), Done);
    EXPECT_EQ(parse_worker_title("nginx: worker process is shutting down (overdue)"), Overdue);
}

TEST(NginxHandover, needs_the_module_in_every_current_worker) {
    std::vector<NginxWorker> workers{{11, 10, 1000, Exiting}};
    EXPECT_EQ(choose_current(workers).id, 0);
    workers.push_back({12, 10, 2000, CurrentWithModule});
    EXPECT_TRUE(choose_current(workers).has_handover);
    workers.push_back({13, 10, 3000, Current});
    EXPECT_FALSE(choose_current(workers).has_handover);
}

TEST(NginxHandover, waits_until_a_worker_with_the_module_is_done) {
    EXPECT_TRUE(replaced(CurrentWithModule, 1s).take_requests);
    EXPECT_TRUE(replaced(Leaving, 1min).take_requests);
    for (const WorkerStage stage : {Done, Overdue}) {
        EXPECT_FALSE(replaced(stage, 1s).take_requests);
        EXPECT_EQ(replaced(stage, 1s).late_requests, "");
    }
}

TEST(NginxHandover, waits_without_the_module_only_while_nginx_keeps_idle_connections) {
    EXPECT_FALSE(replaced(Exiting, 1s).take_requests);
    EXPECT_TRUE(replaced(Exiting, 5s, 1'028'000).take_requests);
    EXPECT_FALSE(replaced(Exiting, 6s, 1'028'000).take_requests);
    EXPECT_EQ(replaced(Exiting, 1s).late_requests, "for up to 85 seconds");
    EXPECT_EQ(replaced(Exiting, 1s, 1'018'000).late_requests,
              "until worker_shutdown_timeout ends them");
}

TEST(NginxHandover, ignores_later_reloads_and_an_nginx_that_was_not_reloaded) {
    const std::vector<NginxWorker> workers{
        {12, 10, 2100, Leaving}, {13, 10, 3000, CurrentWithModule}, {21, 20, 500, Current}};
    EXPECT_FALSE(judge_replaced(workers, 2000, 1s, 1'022'001).take_requests);
}

}  // namespace
}  // namespace scrimp::app
