#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "text/json.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* challenge_footer =
    "Use this command in the hooks of your own ACME client. With dehydrated, the hook is\n"
    "`exec scrimplb challenge dehydrated -- \"$@\"`.\n"
    "`add` exits with 1 if a balancer has not received the challenge, and names that balancer.\n"
    "Examples:\n"
    "  scrimplb challenge add TOKEN KEY-AUTHORIZATION\n"
    "  scrimplb challenge remove TOKEN\n"
    "  certbot certonly --manual --preferred-challenges http -d shop.example.com \\\n"
    "    --manual-auth-hook 'scrimplb challenge certbot add' \\\n"
    "    --manual-cleanup-hook 'scrimplb challenge certbot remove'\n";

struct ChallengeWords {
    AdminOptions admin{};
    std::string token{};
    std::string answer{};
    std::string action{};
    std::vector<std::string> arguments{};
};
using SharedWords = std::shared_ptr<ChallengeWords>;

/// Invalid UTF-8 is replaced by U+FFFD, so that the node can report the wrong argument.
int ask_challenge(const AdminOptions& admin, bool add, const std::string& token,
                  const std::string& answer) {
    Json body = {{"token", token}};
    if (add) body["answer"] = answer;
    return act_and_print(admin, add ? "/v1/challenges/add" : "/v1/challenges/remove", body);
}

std::string environment(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

/// certbot passes the token and answer to its hooks in environment variables.
int follow_certbot(const ChallengeWords& words) {
    const bool add = words.action == "add";
    const std::string token = environment("CERTBOT_TOKEN");
    const std::string answer = environment("CERTBOT_VALIDATION");
    if (token.empty() || (add && answer.empty())) {
        return report_error(
            std::string(token.empty() ? "CERTBOT_TOKEN" : "CERTBOT_VALIDATION") +
                " is not set: this is for certbot to call, as its --manual-auth-hook and "
                "--manual-cleanup-hook; by hand, `scrimplb challenge add` does the same",
            exit_usage);
    }
    return ask_challenge(words.admin, add, token, answer);
}

/// dehydrated passes a domain, a token and an answer after `deploy_challenge` and
/// `clean_challenge`; several of these with HOOK_CHAIN. It also calls its hook for other events,
/// which are ignored.
int follow_dehydrated(const ChallengeWords& words) {
    const bool add = words.action == "deploy_challenge";
    if (!add && words.action != "clean_challenge") return 0;
    if (words.arguments.empty() || words.arguments.size() % 3 != 0) {
        return report_error(
            words.action +
                ": must be followed by a domain, a token and an answer, or by several such "
                "triples, not by " +
                counted(words.arguments.size(), "word"),
            exit_usage);
    }
    int status = 0;
    for (std::size_t i = 0; i < words.arguments.size(); i += 3) {
        status = std::max(status, ask_challenge(words.admin, add, words.arguments[i + 1],
                                                words.arguments[i + 2]));
    }
    return status;
}

CLI::App* add_challenge_command(CLI::App& parent, const char* verb, const char* what,
                                const SharedWords& words) {
    CLI::App* const command = parent.add_subcommand(verb, what);
    add_where(*command, {words, &words->admin});
    return command;
}

}  // namespace

void add_challenge_verbs(CLI::App& cli, Verbs& verbs) {
    CLI::App* const challenge =
        cli.add_subcommand("challenge", "Serve an ACME HTTP-01 challenge on every balancer");
    challenge->require_subcommand(1);
    challenge->footer(challenge_footer);

    const auto added = std::make_shared<ChallengeWords>();
    CLI::App* const add = add_challenge_command(
        *challenge, "add", "Publish a challenge, and wait until every balancer serves it", added);
    add->add_option("token", added->token)->type_name("TOKEN")->required();
    add->add_option("answer", added->answer)->type_name("KEY-AUTHORIZATION")->required();
    verbs.push_back(
        {add, [added] { return ask_challenge(added->admin, true, added->token, added->answer); }});

    const auto removed = std::make_shared<ChallengeWords>();
    CLI::App* const remove = add_challenge_command(
        *challenge, "remove", "Remove a challenge from every balancer", removed);
    remove->add_option("token", removed->token)->type_name("TOKEN")->required();
    verbs.push_back(
        {remove, [removed] { return ask_challenge(removed->admin, false, removed->token, ""); }});

    const auto hooked = std::make_shared<ChallengeWords>();
    CLI::App* const certbot = add_challenge_command(
        *challenge, "certbot",
        "Run as certbot's manual hook, reading CERTBOT_TOKEN and CERTBOT_VALIDATION", hooked);
    certbot->add_option("action", hooked->action, "add or remove")
        ->required()
        ->check(CLI::IsMember({"add", "remove"}));
    verbs.push_back({certbot, [hooked] { return follow_certbot(*hooked); }});

    const auto chained = std::make_shared<ChallengeWords>();
    CLI::App* const dehydrated = add_challenge_command(
        *challenge, "dehydrated", "Run as dehydrated's hook, with the hook's arguments", chained);
    dehydrated->add_option("action", chained->action)->required();
    dehydrated->add_option("arguments", chained->arguments);
    verbs.push_back({dehydrated, [chained] { return follow_dehydrated(*chained); }});
}

}  // namespace scrimp::app
