#include "app/daemon/daemon.h"

#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "app/cluster/public_members.h"
#include "app/daemon/lifecycle.h"
#include "app/daemon/running_node.h"
#include "app/daemon/trim_schedule.h"
#include "app/state/migration.h"
#include "app/state/state_directory.h"
#include "runtime/host/command.h"
#include "runtime/host/descriptor.h"
#include "runtime/host/log.h"

namespace scrimp::app {
namespace {

/// Returns the total size of all memory pages that the process has started to use.
std::int64_t touched_bytes() {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    return std::int64_t{usage.ru_minflt} * ::sysconf(_SC_PAGESIZE);
}

}  // namespace

Daemon::Daemon(const Config& config)
    : timer_(loop_,
             [this](Instant now) {
                 lifecycle_->handle_deadline(now);
                 run_actions();
             }),
      lifecycle_(
          std::make_unique<Lifecycle>(config.has_applications, !identity_of(config).empty())),
      node_(std::make_unique<RunningNode>(loop_, config, *lifecycle_, [this] { run_actions(); })) {
    // Before prepare(), so that no signal can kill the process unhandled.
    boost::system::error_code ignored;
    for (const int signal : {SIGTERM, SIGINT, SIGHUP}) signals_.add(signal, ignored);
    wait_for_signal();
}

Daemon::~Daemon() = default;

Result<void> Daemon::prepare() {
    const Result<void> configured = node_->configure();
    bad_configuration_ = !configured;
    return configured ? node_->start() : configured;
}

void Daemon::run() {
    TrimSchedule schedule(runtime::now(), touched_bytes());
    while (!loop_.stopped()) {
        const std::size_t handlers = schedule.awaits_pause(touched_bytes())
                                         ? loop_.run_one_for(TrimSchedule::pause)
                                         : loop_.run_one();
        if (!schedule.is_due(runtime::now(), /*has_paused=*/handlers == 0)) continue;
        ::malloc_trim(0);
        schedule = TrimSchedule(runtime::now(), touched_bytes());
    }
    node_->close();
}

bool Daemon::is_renamed() const {
    return lifecycle_->restarts();
}

void Daemon::wait_for_signal() {
    signals_.async_wait([this](const boost::system::error_code& error, int signal) {
        if (error) return;
        if (signal == SIGHUP) {
            lifecycle_->handle_hangup();
        } else {
            lifecycle_->handle_stop_signal(runtime::now(), signal == SIGINT ? "SIGINT" : "SIGTERM");
        }
        run_actions();
        wait_for_signal();
    });
}

/// A step may give the Lifecycle an event before it returns. This function then runs within itself.
void Daemon::run_actions() {
    while (const std::optional<LifecycleAction> action = lifecycle_->poll_action()) {
        std::visit(
            Overloaded{[this](LifecycleStep step) { node_->perform(step); },
                       [this](const TakeOtherName& name) { node_->rename(name.holder); },
                       [](const LifecycleNotice& notice) { runtime::log_info(notice.text); }},
            *action);
    }
    timer_.arm(lifecycle_->next_deadline());
}

int run_daemon(Config config) {
    runtime::set_log_level(config.log_level);
    runtime::write_log_in_background();
    runtime::raise_descriptor_limit();
    // A write to a closed connection or pipe must fail, not kill the process.
    std::signal(SIGPIPE, SIG_IGN);
    // The parent process may ignore SIGCHLD, and we would inherit that. Then the exit status of
    // commands would be lost.
    std::signal(SIGCHLD, SIG_DFL);
    if (const Result<void> usable =
            check_state_directory(config.state_dir, config.state_name()).and_then([&config] {
                return migrate_state(config.state_dir, config.state_name());
            });
        !usable) {
        runtime::flush_log();
        std::fprintf(stderr, "scrimplb: %s\n", usable.error().message.c_str());
        return 1;
    }
    decide_public_members(config);
    Daemon daemon(config);
    runtime::log_event(runtime::LogLevel::Info,
                       std::string("scrimplb " SCRIMP_VERSION " starts as ") +
                           (config.load_balancer ? "load balancer " : "backend ") +
                           config.node_name + ", configured by " + config.path,
                       news_event());
    for (const std::string& warning : config.warnings) runtime::log_warning(warning);
    if (const Result<void> prepared = daemon.prepare(); !prepared) {
        runtime::flush_log();
        std::fprintf(stderr, "scrimplb: %s\n", prepared.error().message.c_str());
        return daemon.configuration_is_at_fault() ? 2 : 1;
    }
    daemon.run();
    if (daemon.is_renamed()) {
        runtime::flush_log();
        const Error error = runtime::restart_program();
        std::fprintf(stderr, "scrimplb: %s\n", error.message.c_str());
        std::_Exit(1);
    }
    // All logs and files are written. Destructors would wait for a seed store that hangs in a dead
    // network file system.
    runtime::flush_log();
    std::fflush(nullptr);
    std::_Exit(0);
}

}  // namespace scrimp::app
