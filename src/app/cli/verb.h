// One verb of the command line: its parser and the function that runs it.
//
// cli.cc collects the verbs from each file, so a new verb needs one line there. CLI11 is slow to
// compile and stays out of headers.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace scrimp::app {

struct Verb {
    CLI::App* command;
    std::function<int()> run;  ///< Returns the exit status; called if the verb is named.
};
using Verbs = std::vector<Verb>;

/// `setup` and `invite`: make a machine part of a cluster.
void add_setup_verbs(CLI::App& cli, Verbs& verbs);
/// `serve`, `set`, `unset` and `unserve`: change the sites of this machine.
void add_site_verbs(CLI::App& cli, Verbs& verbs);

/// `share`, `unshare`, `ban` and `unban`: let visitors in, or keep them out.
void add_visitor_verbs(CLI::App& cli, Verbs& verbs);

/// `close-port`: closes an application's port in the firewall.
void add_close_port_verb(CLI::App& cli, Verbs& verbs);

/// `validate`: checks a configuration file.
void add_validate_verb(CLI::App& cli, Verbs& verbs);

void add_containers_verb(CLI::App& cli, Verbs& verbs);
/// `doctor` and `debug`: diagnose this machine, and collect everything in one file.
void add_doctor_verbs(CLI::App& cli, Verbs& verbs);

/// `members`, `routes` and `status`: views of the node on this machine.
void add_view_verbs(CLI::App& cli, Verbs& verbs);
/// `events` and `logs`: what the node and the proxy have logged.
void add_log_verbs(CLI::App& cli, Verbs& verbs);
/// `apps` and `weight`: list all applications, and set a backend's share of one.
void add_application_verbs(CLI::App& cli, Verbs& verbs);
/// `deploy`, `drain`, `undrain` and `maintenance`: control a backend on this machine, and what a
/// load balancer excludes.
void add_backend_verbs(CLI::App& cli, Verbs& verbs);
/// `leave`, `join`, `force-leave` and `reload`: control any node; and `revoke` and `release`.
void add_node_verbs(CLI::App& cli, Verbs& verbs);
/// `seed`: the seeds that the providers of a configuration file hold.
void add_seed_verbs(CLI::App& cli, Verbs& verbs);

/// `config`: the generations of the proxy's configuration.
void add_config_verbs(CLI::App& cli, Verbs& verbs);

/// `challenge`: answers to ACME challenges.
void add_challenge_verbs(CLI::App& cli, Verbs& verbs);

/// `rtt`, `reachability` and `keyring status`: answers collected from members.
void add_survey_verbs(CLI::App& cli, CLI::App& keyring, Verbs& verbs);

/// `token`: an operator's keys, and the permits that they sign.
void add_token_verbs(CLI::App& cli, Verbs& verbs);

/// Adds --format. `format` must outlive the parsing.
void add_format(CLI::App& command, std::string& format);

/// A transform for numeric options, which CLI11 would read as octal after a leading zero.
[[nodiscard]] std::string decimal_number(const std::string& typed);

/// Prints "scrimplb: SENTENCE" to standard error, with escaped letters restored. Returns `status`.
int report_error(const std::string& sentence, int status = exit_failed);

}  // namespace scrimp::app
