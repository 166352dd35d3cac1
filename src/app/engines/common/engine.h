// The one interface to a real proxy on this machine: its program, version, check, old workers and
// diagnoses. Each proxy implements it in a folder of app/engines.
//
// What needs no I/O stands in the generator's row, proxy::Generator: the text, the default commands
// for check and reload, the places of secrets, and the proof that a text is ours.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "admin/doctor/checks.h"
#include "admin/views/requests.h"
#include "app/config/config.h"
#include "app/engines/common/processes.h"
#include "base/result.h"
#include "problems/problem.h"
#include "proxy/generator/generator.h"
#include "proxy/rollout/view.h"
#include "runtime/host/descriptor.h"
#include "runtime/host/log_file.h"
#include "service/members/foreign_site.h"

namespace scrimp::app {

/// Version and features of the installed proxy. Some directives are written differently for newer
/// versions.
///
/// The program of the check command is asked once, at the start. The answer is kept in
/// RenderOptions, so that rendering stays a pure function. If the proxy is upgraded while the
/// balancer runs, the old syntax stays in use; newer versions accept it, with a warning at most.
struct ProxyBuild {
    std::uint32_t version = 0;       ///< See RenderOptions::proxy_version.
    bool knows_hybrid_keys = false;  ///< See RenderOptions.
    bool speaks_http3 = false;       ///< Also after a reload, and as its own user.
    bool has_limited_quic = false;   ///< See RenderOptions.
    friend bool operator==(const ProxyBuild&, const ProxyBuild&) = default;
};

/// The arguments of the verb `check-NAME`.
struct CheckRequest {
    std::string program;      ///< The proxy's executable.
    std::string main{};       ///< The operator's own configuration.
    std::string prefix{};     ///< The directory at which the proxy's relative paths begin.
    std::string candidate{};  ///< The file that is to replace `target`.
    std::string target{};

    /// `main`, as seen from the working directory.
    [[nodiscard]] std::string main_file() const;
};

struct CheckVerdict {
    bool is_accepted = false;
    std::string said;  ///< What the operator should read, in whole lines.
};

/// A file of the proxy's configuration that `scrimplb setup` writes or removes.
struct ProxyChange {
    std::string path;
    std::string text;     ///< Empty: the file is removed.
    std::string purpose;  ///< Follows the path in the report.
};

struct ForeignSites {
    std::vector<service::ForeignSite> all{};
    bool is_complete = true;  ///< False if this user may not read some file.
    std::optional<std::vector<std::uint16_t>> ports{};  ///< RenderOptions::foreign_ports.
    /// RenderOptions::request_capacity, which is read from the same files.
    std::uint32_t request_capacity = 0;
    /// True if the proxy can use the system's CA directory, and the operator's settings permit it.
    bool allows_ca_directory = false;
};

/// A log whose lines the proxy writes to a spool in memory instead.
struct DivertedLog {
    std::string path;
    runtime::SharedDescriptor spool;  ///< For a runtime::LogSpool.
    runtime::SharedDescriptor file;   ///< The file at `path`, open for appending.
};

/// One of the workers that accept the proxy's new connections.
struct CurrentWorker {
    pid_t id = 0;               ///< Zero if none was found.
    bool has_handover = false;  ///< See RenderOptions.
};

/// The workers that a reload has replaced.
struct ReplacedWorkers {
    bool take_requests = false;  ///< They are about to stop, so a change can wait for that.
    /// Completes "they can take requests". It is set for workers that do not hand over.
    std::string late_requests{};
};

/// Which old workers Engine::reclaim_memory() may end.
enum class Reclaim : bool { Any, Overdue };

/// The size at which EngineTraits::request_log is rotated. Twice as much of a log is searched.
inline constexpr std::int64_t request_log_bytes_max = 32 << 20;

/// For this long after the proxy has logged that it ran out of connections, that is reported. The
/// figures of failed requests cover the same time.
inline constexpr std::chrono::seconds reached_limit_window{60};

struct EngineTraits {
    std::string_view name;           ///< Of the generator, the program and its systemd unit.
    std::string_view build_word;     ///< The argument with which the program describes its build.
    std::string_view check_summary;  ///< For the list of verbs.
    std::string_view check_help;
    std::string_view main_file = {};  ///< That of Debian's package; empty: the proxy has none.
    bool takes_prefix = false;
    /// Whether the proxy reads its configuration as another user than root.
    bool reads_as_own_user = false;
    /// Whether the proxy's first process may run before any has the user of its workers.
    bool starts_without_workers = false;
    std::string_view request_log = {};  ///< The `access-log` that `scrimplb setup` writes.
    bool needs_log_rotation = false;    ///< Whether nothing else limits the size of that log.
    bool reloads_in_place = false;      ///< Whether a reload starts no new process.
};

class Engine {
  public:
    explicit Engine(const EngineTraits& traits) : traits_(traits) {}
    virtual ~Engine() = default;

    [[nodiscard]] const EngineTraits& traits() const { return traits_; }
    [[nodiscard]] std::string check_verb() const { return "check-" + std::string(traits_.name); }
    /// The paths that the check command of `config` names, else those of Debian's package.
    [[nodiscard]] CheckRequest paths(const Config& config) const;

    /// `text`: what the program prints for `build_word`. Unknown text gives the defaults.
    [[nodiscard]] virtual ProxyBuild parse_build(std::string_view text) const = 0;

    /// Asks the real proxy whether it would accept the candidate in place of the target, and blocks
    /// until it has answered. Neither the target nor the running proxy is changed.
    [[nodiscard]] virtual Result<CheckVerdict> check(const CheckRequest& request) const = 0;

    /// Adds what `scrimplb doctor` needs to know. `build`: as for parse_build(); empty if unknown.
    virtual void examine(const Config& config, std::string_view build,
                         admin::ProxyFacts& facts) const = 0;

    /// What the proxy of Debian's package needs before it can serve. Changes nothing. Fails, with
    /// the remedy, if something of the operator's own is in the way.
    [[nodiscard]] virtual Result<std::vector<ProxyChange>> plan_setup(
        const Config& config) const = 0;

    /// The packages of the distribution that the proxy needs for TCP and UDP and that are missing.
    [[nodiscard]] virtual std::vector<std::string> missing_stream_packages(
        const Config& /*config*/) const {
        return {};
    }

    /// The user and group that will read the generated files once the proxy runs. Nothing if only
    /// root reads them, or if the account does not exist.
    [[nodiscard]] virtual std::optional<ProcessOwner> configured_owner(
        const CheckRequest& paths) const;

    /// The operator's own sites that would compete with ours for a domain. `web` has our ports.
    [[nodiscard]] virtual ForeignSites find_sites(const CheckRequest& /*paths*/,
                                                  const proxy::RenderOptions& /*web*/) const {
        return {};
    }
    /// Reads `access-log` as runtime::read_log_backwards() does.
    [[nodiscard]] virtual Result<std::string> read_access_log(
        const std::string& log, const std::string& after, const runtime::LineVisitor& visit) const {
        return runtime::read_log_backwards(log, after, 2 * request_log_bytes_max, visit);
    }
    /// Gives each of the failed requests of that log the proxy's cause, or none.
    virtual void find_causes(const CheckRequest& paths, const std::string& log,
                             std::span<admin::LoggedRequest* const> failed) const = 0;
    /// A warning if the proxy's configuration allows only a few hundred connections.
    [[nodiscard]] virtual std::optional<Problem> find_low_limit(
        const CheckRequest& /*paths*/) const {
        return std::nullopt;
    }
    /// The file that find_reached_limit() reads; empty if the proxy has no such limit.
    [[nodiscard]] virtual std::string error_log(const CheckRequest& /*paths*/) const { return ""; }
    /// The limit on connections that the proxy has reached within reached_limit_window.
    [[nodiscard]] virtual std::optional<Problem> find_reached_limit(
        const CheckRequest& /*paths*/) const {
        return std::nullopt;
    }
    /// Makes the proxy write our sites' logs to spools. Needs root. A repeated call only opens the
    /// files again. After a failure, the proxy writes where it wrote before, or to the log files.
    [[nodiscard]] virtual Result<std::vector<DivertedLog>> divert_logs(
        const CheckRequest& /*paths*/, const std::string& /*access_log*/) const {
        return fail("this proxy writes its logs itself");
    }
    /// Makes the proxy write to the log files again. Lines in the spools stay there.
    virtual void restore_logs(const CheckRequest& /*paths*/) const {}
    /// The log files of the proxy's main configuration, which it does not rotate itself.
    [[nodiscard]] virtual std::vector<std::string> shared_logs(
        const CheckRequest& /*paths*/) const {
        return {};
    }
    /// Ends the oldest workers of the proxy on `port` until proxy::rollout::lacks_memory(), or
    /// must_end_overdue(), is false. Their connections are closed.
    [[nodiscard]] virtual Result<void> reclaim_memory(std::uint16_t /*port*/,
                                                      Reclaim /*which*/) const {
        return {};
    }
    /// Returns `known` without a search, as long as that worker is current.
    [[nodiscard]] virtual CurrentWorker current_worker(const CurrentWorker& /*known*/) const {
        return {};
    }
    /// Looks at the workers that started before a rollout, in milliseconds since the boot. The
    /// proxy, of this `version`, has confirmed that rollout `since_reload` ago.
    [[nodiscard]] virtual ReplacedWorkers replaced_workers(std::uint64_t /*started_by*/,
                                                           Duration /*since_reload*/,
                                                           std::uint32_t /*version*/) const {
        return {};
    }
    /// The workers from before a reload, of the proxy that listens on `port`.
    [[nodiscard]] virtual proxy::OldWorkers count_old_workers(std::uint16_t /*port*/) const {
        return {};
    }

    /// Call it some seconds after a reload. `paths` and `port` are those of the running proxy.
    [[nodiscard]] virtual std::optional<Problem> find_ending_connections(
        const CheckRequest& /*paths*/, std::uint16_t /*port*/) const {
        return std::nullopt;
    }

    /// Makes a rendered text name `copy` instead of the fallback certificate of `options`.
    virtual void use_copy(std::string& text, const proxy::RenderOptions& options,
                          const proxy::Certificate& copy) const = 0;

  private:
    EngineTraits traits_;
};

}  // namespace scrimp::app
