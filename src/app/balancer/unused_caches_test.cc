#include "app/balancer/unused_caches.h"

#include <chrono>
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

class UnusedCaches : public testing::Test {
  protected:
    [[nodiscard]] std::filesystem::path path(const std::string& name) const {
        return scratch_.path() / name;
    }
    void store(const std::string& folder) const {
        std::filesystem::create_directories(path(folder + "/ab"));
        std::ofstream(path(folder + "/ab/copy")) << "a page";
    }
    [[nodiscard]] bool has_copy(const std::string& folder) const {
        return std::filesystem::exists(path(folder + "/ab/copy"));
    }
    [[nodiscard]] std::string zone(const std::string& folder) const {
        return "proxy_cache_path \"" + path(folder).string() + "\" levels=2;\n";
    }
    void activate(const std::string& next, const std::string& previous = "") const {
        remove_unused_caches(path("lb-cache").string(), next, previous);
    }

  private:
    ScratchDirectory scratch_;
};

TEST_F(UnusedCaches, are_emptied_and_no_other_folder_is) {
    const auto others = {"lb-cache-10", "lb-cache-passwords", "lb-cache-01", "lb-cache2", "db-1"};
    for (const char* folder : others) store(folder);
    for (const char* folder : {"lb-cache", "lb-cache-1", "lb-cache-40"}) store(folder);
    activate(zone("lb-cache-10"));
    for (const char* folder : others) EXPECT_TRUE(has_copy(folder)) << folder;
    for (const char* folder : {"lb-cache", "lb-cache-1", "lb-cache-40"})
        EXPECT_TRUE(std::filesystem::is_empty(path(folder))) << folder;
}

TEST_F(UnusedCaches, keep_their_empty_folder_for_a_day_after_the_proxy_has_used_it) {
    const auto let_days_pass = [this] {
        std::filesystem::last_write_time(
            path("lb-cache"),
            std::filesystem::file_time_type::clock::now() - std::chrono::hours{48});
    };
    std::filesystem::create_directory(path("lb-cache"));
    let_days_pass();
    activate("", zone("lb-cache"));
    activate("");
    ASSERT_TRUE(std::filesystem::exists(path("lb-cache")));
    let_days_pass();
    activate("");
    EXPECT_FALSE(std::filesystem::exists(path("lb-cache")));
}

TEST_F(UnusedCaches, are_deleted_without_following_a_link) {
    store("precious");
    store("lb-cache");
    std::filesystem::create_directory_symlink(path("precious"), path("lb-cache-1"));
    std::filesystem::create_directory_symlink(path("precious/ab"), path("lb-cache/cd"));
    std::filesystem::create_directory_symlink(path("precious"), path("lb-cache/ab/link"));
    activate("");
    EXPECT_TRUE(has_copy("precious"));
    EXPECT_TRUE(std::filesystem::is_empty(path("lb-cache")));
}

}  // namespace
}  // namespace scrimp::app
