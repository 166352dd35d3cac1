#include "app/setup/systemctl.h"

#include <boost/asio/io_context.hpp>

#include "base/strings.h"
#include "runtime/host/command.h"
#include "text/text_format.h"

namespace scrimp::app {

/// A backend drains before it stops.
constexpr Duration systemctl_longest = std::chrono::minutes{2};
constexpr Duration journal_longest = std::chrono::seconds{10};
constexpr std::size_t logged_bytes_max = 300;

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
    // This match leaves out systemd's own lines, which only repeat that the unit has failed.
    // Without --reverse, journalctl 252 prints the first line of that time.
    const Result<std::string> logged =
        run_to_end({"journalctl", "--quiet", "--reverse", "--lines=1", "--output=cat",
                    "--since=-2min", "_SYSTEMD_UNIT=" + unit + ".service"},
                   journal_longest);
    const std::string last = one_line(logged.value_or(""), logged_bytes_max);
    return fail(std::string(trimmed(said.error().message)) +
                (last.empty() ? "" : "; it last logged: " + last) + "; see why: journalctl -u " +
                unit);
}

}  // namespace scrimp::app
