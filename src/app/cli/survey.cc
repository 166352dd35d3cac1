#include <memory>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"

namespace scrimp::app {
namespace {

constexpr const char* rtt_footer =
    "For members that do not run scrimplb, the time of the latest gossip ping is shown.\n"
    "Exit status: 0 all answered, 1 no answer or no such member, 3 a member did not answer.\n"
    "Examples:\n"
    "  scrimplb rtt\n"
    "  scrimplb rtt b7 --format json | jq '.members[].rtt_ms'\n";

constexpr const char* reachability_footer =
    "Every member is asked by UDP and by TCP, and answers by both. It may take two seconds.\n"
    "Exit status: 0 nothing is wrong, 1 no answer, 3 something is blocked or not understood, or a\n"
    "clock is wrong; the last lines say what to do.\n"
    "Examples:\n"
    "  scrimplb reachability\n"
    "  scrimplb reachability --format json | jq -r '.hints[] | .about + \": \" + .sentence'\n";

constexpr const char* keyring_footer =
    "Exit status: 0 every member has the named key (default: every key in use for encryption),\n1 "
    "a member lacks it or did not answer. After `keyring install` everywhere:\n"
    "  scrimplb keyring status 46c2a1b0 && scrimplb keyring use --file KEYRING 46c2a1b0\n";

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
    if (!options.name.empty())
        target += "&" + parameter + "=" + runtime::percent_encoded(options.name);
    return ask_and_print(options, target);
}

}  // namespace

void add_survey_verbs(CLI::App& cli, CLI::App& keyring, Verbs& verbs) {
    CLI::App* const rtt =
        cli.add_subcommand("rtt", "How long a packet takes to each member and back");
    const auto timed = add_words(*rtt, rtt_footer);
    rtt->add_option("node", timed->name, "Measure only this member")->type_name("NODE");
    verbs.push_back({rtt, [timed] { return ask_survey(*timed, "rtt", "node"); }});

    CLI::App* const reachability = cli.add_subcommand(
        "reachability", "Test UDP and TCP in both directions, and compare clocks and keys");
    const auto reached = add_words(*reachability, reachability_footer);
    verbs.push_back({reachability, [reached] { return ask_survey(*reached, "reachability", ""); }});

    CLI::App* const status = keyring.add_subcommand("status", "Which members have which key");
    const auto kept = add_words(*status, keyring_footer);
    status->add_option("key", kept->name, "The key that every member should have")
        ->type_name("FINGERPRINT");
    verbs.push_back({status, [kept] {
                         const int code = ask_survey(*kept, "keyring", "key");
                         return code == exit_degraded ? exit_failed : code;
                     }});
}

}  // namespace scrimp::app
