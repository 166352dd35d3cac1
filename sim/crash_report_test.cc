#include "sim/crash_report.h"

#include <gtest/gtest.h>

#include <csignal>

#include "base/assert.h"

namespace scrimp::sim {
namespace {

TEST(LastWords, tell_of_a_failed_assertion_how_to_meet_it_again) {
    const auto fail = [] {
        write_crash_report();
        const RunningScenario other("another run");
        {
            const RunningScenario ended("a run that has ended");
        }
        const RunningScenario run("./dev sim storm --first-seed 7 --seeds 1");
        SCRIMP_ASSERT(false && "planted");
    };
    EXPECT_DEATH(fail(), "planted.*\n  replay: ./dev sim storm --first-seed 7 --seeds 1\n$");
}

TEST(LastWords, tell_who_ends_the_program_what_it_was_at) {
    const auto end = [] {
        write_crash_report();
        const RunningScenario one("one");
        const RunningScenario two("two");
        std::raise(SIGINT);
    };
    EXPECT_EXIT(end(), testing::KilledBySignal(SIGINT),
                "in the midst of:\n  replay: one\n  replay: two\n$");
}

}  // namespace
}  // namespace scrimp::sim
