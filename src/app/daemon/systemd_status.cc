#include "app/daemon/systemd_status.h"

#include <utility>

#include "runtime/host/log.h"
#include "text/text_format.h"

namespace scrimp::app {

std::string status_text(std::optional<std::size_t> members, std::size_t applications,
                        const std::string& published) {
    const std::string line =
        (members ? counted(*members, "member") : "looking for our own address") + ", " +
        counted(applications, "application");
    return published.empty() ? line : line + "; " + published;
}

SystemdStatus::SystemdStatus(boost::asio::io_context& loop, std::function<std::string()> text)
    : text_(std::move(text)),
      timer_(loop, [this](Instant) { notify_systemd(); }),
      watchdog_(loop),
      supervised_(runtime::is_supervised()) {}

void SystemdStatus::touch() {
    if (!supervised_ || std::exchange(touched_, true)) return;
    timer_.arm(runtime::now() + pause);
}

void SystemdStatus::stop() {
    supervised_ = false;
    timer_.arm(never);
}

void SystemdStatus::notify_systemd() {
    touched_ = false;
    // The text may quote a provider or a peer, and a line break would start another assignment.
    std::string line = runtime::escape_line(text_());
    if (line != sent_) runtime::notify_supervisor("STATUS=" + line);
    sent_ = std::move(line);
    timer_.arm(runtime::now() + interval);
}

}  // namespace scrimp::app
