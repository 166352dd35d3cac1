// Carries a routing table into the running proxy, as a Machine:
//
//   settle > render > unchanged? > write beside > check > swap > reload > confirm > keep
//
// The candidate is a dot-file in the target's directory, so that it can be renamed atomically and
// no include of `*` or `*.conf` matches it.
//
// On a failure the last good text is restored (and reloaded, if the failed one had been swapped
// in). RolloutEnded has the reason, and the table is retried with back-off.
//
// A kill at any moment leaves a complete, checked target: only SwapFile changes it, and only to a
// text that the check accepted or that was there before.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "base/machine.h"
#include "proxy/generator/backend_trust.h"
#include "proxy/generator/generator.h"
#include "proxy/rollout/debounce.h"
#include "proxy/rollout/view.h"

namespace scrimp::proxy {

struct RolloutConfig {
    RenderOptions options;
    std::string target_path;  ///< Empty: no file is written and no command is run.
    /// The file that the proxy reads, if a helper installs it there; empty: target_path.
    std::string installed_path = {};
    /// Whether texts end with their input note, for such a helper (proxy/generator/input_note.h).
    bool adds_input_note = false;
    bool print = false;  ///< Emit PrintText with each new text (generator-stdout).
    Command check_command;
    Command reload_command;
    /// The proxy's socket for changes of servers without a reload; empty: every change is a reload.
    std::string runtime_socket = {};
    /// Makes such changes instead of the rollout, which may not use the socket; empty: there is
    /// none.
    Command patch_command = {};
    DebounceConfig debounce = {};
    /// nginx -t takes half a second for 5,000 applications; the rest is for a machine under load.
    Duration check_timeout = std::chrono::seconds{30};
    /// The command may parse the whole configuration. No other rollout can begin while it hangs.
    Duration reload_timeout = std::chrono::seconds{30};
    Duration confirm_timeout = std::chrono::seconds{10};
    Duration retry_min = std::chrono::seconds{1};
    Duration retry_max = std::chrono::seconds{60};
    /// Limit on earlier generations of workers that still run. Nothing: it goes by the free memory
    /// (old_workers.h). 0: they are not counted.
    std::optional<std::uint32_t> old_generations_max{};
    /// Longest time that a change waits for old workers to exit, unless it removes an upstream.
    /// With just as many as allowed it waits for seconds. If the proxy ends old workers
    /// earlier, as docs/nginx.md advises, this limit is never reached.
    Duration crowd_longest = std::chrono::minutes{5};
    /// The name by which messages refer to this balancer. It may be empty.
    std::string node_name = {};
};

struct WriteFile {
    std::string path;
    std::string text;
    friend bool operator==(const WriteFile&, const WriteFile&) = default;
};
struct RunCommand {
    Command argv;  ///< With placeholders replaced.
    Duration timeout;
    friend bool operator==(const RunCommand&, const RunCommand&) = default;
};
/// Does rename(2) and fsync of the directory.
struct SwapFile {
    std::string from;
    std::string to;
    friend bool operator==(const SwapFile&, const SwapFile&) = default;
};
/// Copies `from` over `to`. The outcome is the fingerprint of the copy.
struct CopyFile {
    std::string from;
    std::string to;
    friend bool operator==(const CopyFile&, const CopyFile&) = default;
};
/// Requests generation_path from the proxy on loopback. The outcome is the body.
struct AskGeneration {
    std::uint16_t port;
    friend bool operator==(const AskGeneration&, const AskGeneration&) = default;
};
/// Sends a line to the proxy's socket. The outcome is all that the proxy answers until it closes
/// the connection.
struct AskRuntime {
    std::string socket_path;
    std::string request;
    friend bool operator==(const AskRuntime&, const AskRuntime&) = default;
};
/// Counts the workers of earlier reloads that still run. handle_counted takes the count, and
/// handle_done a failure.
struct CountOldWorkers {
    /// Before counting, end the oldest workers until there is enough memory for a reload.
    bool reclaims_memory = false;
    friend bool operator==(const CountOldWorkers&, const CountOldWorkers&) = default;
};
/// Leaves exactly one file for each of `generations` in the folder. The proxy's workers of those
/// generations then ask their clients to close connections (proxy/nginx/closing.h).
struct AnnounceReload {
    std::string folder;
    std::vector<std::string> generations{};
    friend bool operator==(const AnnounceReload&, const AnnounceReload&) = default;
};
struct PrintText {
    std::string text;
    friend bool operator==(const PrintText&, const PrintText&) = default;
};
struct RolloutEnded {
    Verdict verdict;
    std::uint64_t revision;
    std::string generation;
    std::string detail{};  ///< The command's output, shortened; empty after a success.
    std::string why{};     ///< What changed in the table; only with Activated.
    /// The check's complete output, with its line breaks, if no single application is at fault.
    std::string refusal{};
    bool goes_on = false;  ///< One application is left out, and the rest is still rolled out.
    FailureCause cause{};  ///< Classifies `detail` if the whole rollout failed.
    friend bool operator==(const RolloutEnded&, const RolloutEnded&) = default;
};

/// One line for the log, not repeated: a warning of a check that accepted the text, or the reason
/// why a table waits.
struct RolloutNotice {
    std::string text;
    friend bool operator==(const RolloutNotice&, const RolloutNotice&) = default;
};

/// Every action except the last four is answered once. One such action is in flight at a time.
using RolloutAction =
    std::variant<WriteFile, RunCommand, SwapFile, CopyFile, AskGeneration, AskRuntime,
                 CountOldWorkers, AnnounceReload, PrintText, RolloutNotice, RolloutEnded>;

class Rollout {
  public:
    /// The texts are the current contents of target_path and of its last_good_path(); nothing if
    /// there is no such file. After a kill between swap and reload the proxy may not have loaded
    /// the target. So the rollout asks the proxy for its generation before it first reports
    /// "unchanged".
    Rollout(const Generator& generator, RolloutConfig config,
            const std::optional<std::string>& target_text,
            const std::optional<std::string>& last_good_text = std::nullopt);
    ~Rollout();

    void handle_table(Instant now, const service::RoutingTable& table);
    /// The same without a copy. The table must not change.
    void handle_shared_table(Instant now, std::shared_ptr<const service::RoutingTable> table);
    /// Sets RenderOptions::foreign and RenderOptions::foreign_ports for the next rollout.
    void set_foreign(std::vector<service::Domain> domains,
                     std::optional<std::vector<std::uint16_t>> ports = {});
    /// Sets RenderOptions::request_capacity for the next rollout.
    void set_request_capacity(std::uint32_t capacity);
    /// Sets RenderOptions::has_handover for the next rollout.
    void set_handover(bool has_handover);
    /// Decides RenderOptions::uses_ca_directory, from the next rollout on.
    void set_ca_directory(CaDirectory directory);
    /// Sets RenderOptions::relayed for the next rollout.
    void set_relayed(std::vector<Endpoint> upstreams);
    /// Sets RenderOptions::folders for the next rollout.
    void set_folders(service::FolderAccessMap folders);
    /// Sets RenderOptions::container_endpoints for the next table.
    void set_container_endpoints(std::vector<Endpoint> endpoints);
    /// These counts decide whether a reload is announced, and choose
    /// RenderOptions::busy_certificates whenever a text changes for another reason. They must
    /// outlive their use here. Null leaves the choice as it is.
    void set_traffic(const TrafficCounts* traffic);
    /// Renders the same table with these certificates from now on.
    void handle_certificates(Instant now, std::shared_ptr<const Certificates> certificates);
    /// Takes the outcome of the action in flight. A command's output is the value, or is in the
    /// error.
    void handle_done(Instant now, const Result<std::string>& outcome);
    /// Takes the outcome of CountOldWorkers.
    void handle_counted(Instant now, const OldWorkers& workers);
    void handle_deadline(Instant now);
    /// Rolls out a text that was rendered earlier as `generation`. Tables wait until handle_unpin.
    void handle_pin(Instant now, std::string generation, std::string text);
    /// Rolls out the latest table. Does nothing if no text is pinned.
    void handle_unpin(Instant now);
    /// Checks the applications that are left out again, without waiting for the next retry. If an
    /// attempt is running and does not serve the whole table, another one follows at once.
    void handle_recheck(Instant now);
    [[nodiscard]] std::optional<RolloutAction> poll_action();
    [[nodiscard]] Instant next_deadline() const;

    /// Successful reloads since the start.
    [[nodiscard]] std::uint64_t reloads() const;
    /// Changes since the start that were applied without a reload.
    [[nodiscard]] std::uint64_t patches() const;
    [[nodiscard]] RolloutView view() const;
    /// What tables are rendered with.
    [[nodiscard]] const RenderOptions& options() const;
    /// What the proxy has accepted of the latest table: its routes and closed places. Nothing while
    /// it serves a pinned text.
    [[nodiscard]] std::optional<service::RoutingTable> accepted() const;
    /// Returns the same table as accepted(), or null. It is copied only if routes were left out.
    [[nodiscard]] std::shared_ptr<const service::RoutingTable> shared_accepted() const;

  private:
    struct State;
    std::unique_ptr<State> state_;
};
static_assert(Machine<Rollout>);

}  // namespace scrimp::proxy
