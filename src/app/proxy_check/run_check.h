// Runs a proxy's own check and finds ports that another program holds. `check-caddy` (caddy.cc) and
// `check-haproxy` (haproxy.cc) are declared here; `check-nginx` needs more and has nginx.h.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/config/config.h"
#include "app/proxy_check/listening_ports.h"
#include "base/result.h"

namespace scrimp::app {

/// An option that takes a path, and the variable that receives it.
using PathOption = std::pair<std::string_view, std::string*>;

/// Parses `[--OPTION PATH]… CANDIDATE TARGET`; `--OPTION=PATH` works too. The error is a sentence.
[[nodiscard]] Result<void> parse_check_words(const std::vector<std::string>& arguments,
                                             const std::vector<PathOption>& options,
                                             std::string& candidate, std::string& target);

/// The exit code and output of a check.
struct Judgement {
    int status = 1;
    std::string output;
};

/// Runs a proxy's check and blocks until it ends. If `argv[0]` is just `proxy` and not on PATH,
/// /usr/sbin is searched too. Fails if the program cannot be run.
[[nodiscard]] Result<Judgement> run_proxy_check(const std::vector<std::string>& argv,
                                                const std::string& proxy);

/// Returns a sentence if another program than `proxy` holds one of `ports`, else an empty string.
/// `path` is the proxy's executable, which may have another name.
[[nodiscard]] std::string taken_port_of(const std::vector<ListenPort>& ports,
                                        const std::string& proxy, const std::string& path);

// The proxy on this machine that a node uses: its program, its main file, and how it was started.

/// The program that the check command names, else the generator's. Empty for the generators dummy
/// and custom, which may be used with any program.
[[nodiscard]] std::string proxy_program(const Config& config);

/// The main file that the check command names, else the default of Debian's package.
[[nodiscard]] std::string proxy_main_file(const Config& config);

/// The command line of each process with this name (/proc/PID/comm).
[[nodiscard]] std::vector<std::vector<std::string>> command_lines_of(const std::string& name);

// The verb `check-caddy`: would Caddy accept this configuration?
//
// The candidate is Caddy's complete configuration, so `caddy validate` checks it as it is. That
// sets up everything, certificates included, except listening. Caddy's own log lines are left out
// of the output, or they would appear at every rollout. Then the ports are checked, since a reload
// fails if another program holds one.

[[nodiscard]] std::string check_caddy_help();

/// `arguments` follow the verb. Writes text for a person to standard error. Returns the exit code:
/// 0 accepted, 1 refused, 2 misused.
[[nodiscard]] int check_caddy(const std::vector<std::string>& arguments);

// Finds the certificate that Caddy refuses: its message gives the reason, but not the file.

/// Runs Caddy's check on a configuration.
using AskCaddy = std::function<Result<Judgement>(const std::string& text)>;

/// Returns a line about one certificate that `configuration`, written by our generator, names and
/// that Caddy refuses; empty if Caddy accepts them all. Bisection finds it with twelve checks for a
/// thousand certificates.
[[nodiscard]] std::string refused_caddy_certificate(std::string_view configuration,
                                                    const AskCaddy& ask);

// `scrimplb check-haproxy`: would HAProxy accept this candidate in place of the target?
//
// The real `haproxy -c` checks the operator's main configuration with the candidate after it, in
// the order in which they will be loaded. The candidate refers to itself as a map, by the target's
// path (proxy/haproxy/haproxy.h). So the check runs on a copy beside the candidate that refers to
// its own path. This way the target need not exist, and neither it nor the running HAProxy is
// touched. Messages name the candidate, whose line numbers are the same. Ports held by another
// program are refused too: `haproxy -c` does not bind them, but the reload would fail.

/// The text of `scrimplb check-haproxy --help`.
[[nodiscard]] std::string check_haproxy_help();

/// `arguments` follow the word `check-haproxy`:
///     [--haproxy PATH] [--main PATH] CANDIDATE TARGET
/// Blocks until haproxy has ended and writes its messages to standard error. Returns the exit code:
/// 0 accepted, 1 refused, 2 misused.
[[nodiscard]] int check_haproxy(const std::vector<std::string>& arguments);

}  // namespace scrimp::app
