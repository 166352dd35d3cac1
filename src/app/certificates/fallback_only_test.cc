// The activation helper examines only the fallback before it checks a configuration.
#include <gtest/gtest.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include "app/certificates/made_certificates_test.h"
#include "app/certificates/store.h"
#include "base/scratch_directory_test.h"
#include "runtime/host/descriptor.h"

namespace scrimp::app {
namespace {

/// The names of the files that were opened in the directories of an inotify queue.
std::set<std::string> opened_files(const runtime::Descriptor& queue) {
    std::set<std::string> names;
    std::array<char, 16384> events{};
    const ssize_t size = read(queue.number(), events.data(), events.size());
    for (ssize_t at = 0; at < size;) {
        inotify_event event{};
        std::memcpy(&event, events.data() + at, sizeof event);
        at += static_cast<ssize_t>(sizeof event);
        if (event.len > 0) names.emplace(events.data() + at);
        at += event.len;
    }
    return names;
}

TEST(FallbackOnly, finds_the_previous_fallback_without_reading_other_certificates) {
    const ScratchDirectory scratch;
    const std::filesystem::path folder = scratch.path();
    const CertificatePaths paths{.directory = folder / "sites",
                                 .copies = folder / "copies",
                                 .fallback_chain = folder / "fallback.pem",
                                 .fallback_key = folder / "fallback.key"};
    const Made site = make("DNS:shop.example");
    const Made fallback = make("DNS:fallback.example");
    std::filesystem::create_directory(paths.directory);
    std::ofstream(folder / "sites/shop.pem") << site.chain << site.key;
    std::ofstream(paths.fallback_chain) << fallback.chain;
    std::ofstream(paths.fallback_key) << fallback.key;
    LocalCertificates(paths).refresh();
    std::ofstream(paths.fallback_chain) << "damaged";

    const runtime::Descriptor queue(inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
    for (const std::string& directory : {paths.directory, paths.copies})
        ASSERT_GE(inotify_add_watch(queue.number(), directory.c_str(), IN_OPEN), 0);
    LocalCertificates restarted(paths);
    restarted.refresh_fallback();
    const auto copy = restarted.fallback_copy();
    ASSERT_TRUE(copy);
    EXPECT_NE(restarted.fault(), "");
    EXPECT_EQ(opened_files(queue),
              std::set<std::string>{std::filesystem::path(copy->chain_path).filename()});

    // The other copies are still found when they are needed.
    std::ofstream(folder / "sites/shop.pem") << site.chain << fallback.key;
    EXPECT_EQ(restarted.look("").value().certificates.all().size(), 1U);
}

}  // namespace
}  // namespace scrimp::app
