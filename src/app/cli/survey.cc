#include <memory>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

constexpr const char* rtt_footer =
    "Exit status 3 means that a node did not respond.\n"
    "Example:\n"
    "  scrimplb rtt b7\n";

constexpr const char* reachability_footer =
    "Run this on each node to test all connections. It also reports clocks that differ by more "
    "than\n"
    "a second, and application ports that a balancer cannot reach. A question mark in the output "
    "means\n"
    "that a node's version does not support the test. Exit status 3 means that a problem was "
    "found.\n"
    "Example:\n"
    "  scrimplb reachability\n";

constexpr const char* keyring_footer =
    "Use this to check that the next step of a key rotation is safe. It exits with 1 if a node "
    "lacks\n"
    "the key or does not respond. Without a fingerprint, it checks every key that is used to "
    "encrypt.\n"
    "Example:\n"
    "  scrimplb keyring status 46c2a1b0 && scrimplb keyring use 46c2a1b0\n";

struct SurveyOptions : AdminOptions {
    std::string name{};
};

/// Adds the options that all surveys share.
std::shared_ptr<SurveyOptions> add_words(CLI::App& command, const char* footer) {
    auto options = std::make_shared<SurveyOptions>();
    command.footer(footer);
    add_where(command, options);
    add_format(command, options->format);
    return options;
}

int ask_survey(const SurveyOptions& options, const std::string& view,
               const std::string& parameter) {
    std::string target = "/v1/survey?view=" + view;
    if (!options.name.empty()) target += "&" + parameter + "=" + percent_encoded(options.name);
    return ask_and_print(options, target);
}

}  // namespace

void add_survey_verbs(CLI::App& cli, CLI::App& keyring, Verbs& verbs) {
    CLI::App* const rtt = cli.add_subcommand("rtt", "Measure the round-trip time to each node");
    const auto timed = add_words(*rtt, rtt_footer);
    rtt->add_option("node", timed->name, "Measure only this node")->type_name("NODE");
    verbs.push_back({rtt, [timed] { return ask_survey(*timed, "rtt", "node"); }});

    CLI::App* const reachability =
        cli.add_subcommand("reachability", "Test UDP and TCP between this node and the others");
    const auto reached = add_words(*reachability, reachability_footer);
    verbs.push_back({reachability, [reached] { return ask_survey(*reached, "reachability", ""); }});

    CLI::App* const status = keyring.add_subcommand("status", "Show which nodes have each key");
    const auto kept = add_words(*status, keyring_footer);
    status->add_option("key", kept->name, "The key that every node should have")
        ->type_name("FINGERPRINT");
    verbs.push_back({status, [kept] {
                         const int code = ask_survey(*kept, "keyring", "key");
                         return code == exit_degraded ? exit_failed : code;
                     }});
}

}  // namespace scrimp::app
