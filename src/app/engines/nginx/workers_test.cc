#include "app/engines/nginx/workers.h"

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

TEST(OldConnections, are_ended_when_any_file_of_nginx_says_so) {
    const ScratchDirectory scratch;
    const std::string main = scratch.path() / "nginx.conf";
    const std::string other = scratch.path() / "limits.conf";
    const auto found = [&](const std::string& text) {
        EXPECT_TRUE(runtime::write_file(other, text));
        return find_shutdown_timeout(main, scratch.path() / "lb.conf");
    };
    EXPECT_FALSE(found("worker_shutdown_timeout 60s;")) << "there is no main file";
    ASSERT_TRUE(runtime::write_file(main, "include limits.conf; events {}"));
    EXPECT_FALSE(found("# worker_shutdown_timeout 60s;"));
    EXPECT_FALSE(found("worker_shutdown_timeout 2d;"));
    for (const auto& [value, duration] :
         std::map<std::string, Duration>{{"60", std::chrono::seconds{60}},
                                         {"5m", std::chrono::minutes{5}},
                                         {"\"1h 30m\"", std::chrono::minutes{90}}}) {
        const auto timeout = found("worker_shutdown_timeout " + value + ";");
        ASSERT_TRUE(timeout) << value;
        EXPECT_EQ(timeout->duration, duration) << value;
        EXPECT_EQ(timeout->file, other);
    }
}

}  // namespace
}  // namespace scrimp::app
