#include "app/setup/systemctl.h"

#include <boost/asio/io_context.hpp>

#include "runtime/host/command.h"

namespace scrimp::app {

/// A backend drains before it stops.
constexpr Duration systemctl_longest = std::chrono::minutes{2};

Result<void> systemctl(const char* verb, const std::string& unit) {
    boost::asio::io_context loop;
    Result<std::string> said;
    const runtime::Command command(loop, {"systemctl", verb, unit}, systemctl_longest,
                                   [&](Result<std::string> ended) {
                                       said = std::move(ended);
                                       loop.stop();
                                   });
    loop.run();
    if (said) return {};
    return fail(said.error().message + "; see why: journalctl -u " + unit);
}

}  // namespace scrimp::app
