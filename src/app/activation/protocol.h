// The protocol between an unprivileged daemon and scrimplb-activate, which runs as root: one
// request and one response over a Unix socket. Each is a line, followed by as many bytes as the
// line says.
//
//   scrimplb 1 check BYTES       would the proxy accept this text?
//   scrimplb 1 activate BYTES    replace the target with this text and reload the proxy
//   scrimplb 1 patch BYTES       replace the target, and change the proxy's servers in place
//   scrimplb 1 status 0          report what the target has
//   scrimplb 1 certificates 0    examine the certificates (app/certificates/findings.h)
//   scrimplb 1 request BYTES     make a key for this domain, and a request for a certificate
//   scrimplb 1 store BYTES       keep a certificate: its domain in a line, then its chain
//   scrimplb 1 sites 0           list the operator's own sites (app/balancer/proxy_files.h)
//   scrimplb 1 logs BYTES        list the requests that this admin::RequestQuery asks for
//   scrimplb 1 rotate 0          rotate the proxy's logs, if they are too large
//   scrimplb 1 divert 0          divert the proxy's logs; passes a spool and a file for each path
//   scrimplb 1 restore 0         let the proxy write its log files again
//   scrimplb 1 limit 0           report a limit on connections that the proxy has just reached
//   scrimplb 1 disconnect BYTES  close the proxy's connections to the upstream at this address
//   scrimplb 1 sweep BYTES       close the proxy's long-lived connections of this ConnectionSweep
//   scrimplb 1 reclaim 0         end the proxy's oldest workers, if a reload lacks memory
//   scrimplb 1 overdue 0         end workers that are old for four hours, if they need much memory
//   scrimplb 1 firewall BYTES    report which ports in these admin::FirewallRules are closed
//   scrimplb 1 bans BYTES        ban these addresses, one in each line, and no others
//
//   scrimplb 1 done BYTES        with the output of the commands
//   scrimplb 1 refused BYTES     nothing was changed: the user or the request is not allowed
//   scrimplb 1 failed BYTES      a command or a file operation failed; see docs/security.md
//
// By design no path, no command and no option can be sent. The client is here, too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "runtime/host/descriptor.h"

namespace scrimp::app {

/// Five thousand applications need 1.2 MB with nginx.
inline constexpr std::size_t activation_text_bytes_max = std::size_t{16} << 20;
inline constexpr std::size_t activation_head_bytes_max = 64;
/// Room for the facts of a thousand certificates with a hundred names each.
inline constexpr std::size_t activation_answer_bytes_max = std::size_t{4} << 20;
/// The longest `--timeout` of `scrimplb activation`.
inline constexpr std::int64_t activation_seconds_max = 3600;

enum class ActivationVerb : std::uint8_t {
    Check,
    Activate,
    Status,
    Patch,
    Certificates,
    Request,
    Store,
    Sites,
    Logs,
    Rotate,
    Limit,
    Disconnect,
    Reclaim,
    Overdue,
    Firewall,
    Sweep,
    Divert,
    Restore,
    Bans,
};

struct ActivationHead {
    ActivationVerb verb{};
    std::size_t bytes = 0;  ///< Length of the text that follows; 0 for Status.
    friend bool operator==(const ActivationHead&, const ActivationHead&) = default;
};

enum class ActivationFate : std::uint8_t { Done, Refused, Failed };

struct ActivationAnswer {
    ActivationFate fate{};
    std::string text;
    std::vector<runtime::SharedDescriptor> files{};  ///< Only for Divert.
    friend bool operator==(const ActivationAnswer&, const ActivationAnswer&) = default;
};

[[nodiscard]] std::string_view name_of(ActivationVerb verb);
[[nodiscard]] Result<ActivationVerb> parse_activation_verb(std::string_view word);

/// Includes the newline.
[[nodiscard]] std::string encode_activation_head(const ActivationHead& head);
/// `line` has no newline. The error is printable.
[[nodiscard]] Result<ActivationHead> parse_activation_head(std::string_view line);

/// Truncates the text to activation_answer_bytes_max.
[[nodiscard]] std::string encode_activation_answer(const ActivationAnswer& answer);
/// `bytes`: everything up to the end of the stream.
[[nodiscard]] Result<ActivationAnswer> parse_activation_answer(std::string_view bytes);

/// Sends one request, and blocks until it is answered.
[[nodiscard]] Result<ActivationAnswer> ask_helper(const std::string& socket, Duration longest,
                                                  ActivationVerb verb, const std::string& text);

// `scrimplb activation`: sends one request to scrimplb-activate. If `activation-socket` is
// configured, the daemon uses these commands as its check and reload commands, so timeouts, log
// lines and retries are those of any command. An operator can use them to test the helper.

[[nodiscard]] std::string activation_help();

/// Runs `scrimplb activation` with its arguments; returns the exit status.
int ask_activation(const std::vector<std::string>& words);

}  // namespace scrimp::app
