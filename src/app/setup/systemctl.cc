#include "app/setup/systemctl.h"

#include <boost/asio/io_context.hpp>

#include "runtime/host/command.h"

namespace scrimp::app {

/// A backend drains before it stops.
constexpr Duration systemctl_longest = std::chrono::minutes{2};

Result<std::string> run_to_end(const std::vector<std::string>& argv, Duration longest) {
    boost::asio::io_context loop;
    Result<std::string> said;
    const runtime::Command command(loop, argv, longest, [&](Result<std::string> ended) {
        said = std::move(ended);
        loop.stop();
    });
    loop.run();
    return said;
}

Result<void> systemctl(const char* verb, const std::string& unit) {
    const Result<std::string> said = run_to_end({"systemctl", verb, unit}, systemctl_longest);
    if (said) return {};
    return fail(said.error().message + "; see why: journalctl -u " + unit);
}

}  // namespace scrimp::app
