#include "app/cli/cli.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <iostream>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/activation/protocol.h"
#include "app/cli/parser.h"
#include "app/cli/verb.h"
#include "app/commands/commands.h"
#include "app/config/config.h"
#include "app/daemon/daemon.h"
#include "app/engines/common/run_check.h"
#include "app/engines/engines.h"
#include "providers/providers.h"
#include "proxy/engines.h"
#include "runtime/host/own_container.h"
#include "runtime/host/scoped_user.h"

namespace scrimp::app {
namespace {

constexpr std::string_view activation_word = "activation";

std::string description() {
    const auto is_proxy = [](const proxy::Generator& row) { return row.serves_generation; };
    return "Scrimp LB is a load balancer for small clusters. Backends announce their "
           "applications,\n"
           "and the balancer configures a reverse proxy (" +
           proxy::generator_names(is_proxy) +
           ").\n"
           "Without a command, scrimplb runs the node until it receives SIGTERM or SIGINT.\n";
}

constexpr const char* examples =
    "Examples:\n"
    "  scrimplb setup balancer                 # set up this machine as a balancer\n"
    "  scrimplb serve shop.example.com 8080    # serve the application on port 8080\n"
    "  scrimplb logs shop.example.com -f       # follow the site's requests\n"
    "  scrimplb help serve                     # show the options of a command\n"
    "\n"
    "To open the dashboard, run `sudo usermod -aG scrimplb $USER` on this machine once. On your\n"
    "computer, run `ssh -L 9990:/run/scrimplb/admin.sock USER@MACHINE` and open "
    "http://localhost:9990/\n"
    "Members of that group can also drain and stop the node, and read its configuration.\n";

constexpr const char* general_rules =
    "\n"
    "Commands connect to the node on this machine. Use --socket or --config-file to select "
    "another.\n"
    "Flags accept one dash or two, and a value after a space or an equals sign.\n"
    "Exit status: 0 success, 1 failure, 2 invalid arguments or configuration, 3 a problem was "
    "found.\n";

constexpr const char* usual_config = "./scrimp.json";

int complain(const Error& error, int status) {
    std::fprintf(stderr, "scrimplb: %s\n", runtime::with_local_commands(error.message).c_str());
    return status;
}

int print_network() {
    const auto addresses = providers::enumerate_network();
    if (!addresses) return complain(addresses.error(), exit_failed);
    for (const providers::InterfaceAddress& found : *addresses) {
        std::printf("%s %s%s%s%s\n", found.interface.c_str(), found.address.ip_text().c_str(),
                    found.up ? "" : " down", found.loopback ? " loopback" : "",
                    found.global ? " global" : "");
    }
    std::fflush(stdout);
    return 0;
}

/// For a person who starts the program without a configuration.
int explain_next_step() {
    const std::string installed = configuration_in_question("");
    std::string next =
        "run `scrimplb setup`, or write the file as install.md describes and check it with: "
        "scrimplb validate";
    if (runtime::may_access(installed, F_OK)) {
        next = "the node of this machine is configured by " + installed +
               "; start it (with systemd: systemctl start scrimplb), then run: scrimplb status";
    }
    return complain({std::string("there is no ") + usual_config + ": " + next +
                     ". `scrimplb --help` lists the commands"},
                    exit_usage);
}

int run_node(const std::string& path, bool enumerate) {
    if (path == usual_config && !enumerate && !runtime::may_access(path, F_OK)) {
        return explain_next_step();
    }
    if (enumerate) {
        if (const int status = print_network(); status != 0) return status;
    }
    Environment environment = environment_of_this_host();
    environment.skips_bad_files = true;
    const Result<Config> config = load_config(path, environment);
    if (!config) return complain(config.error(), exit_usage);
    return run_daemon(*config);
}

CLI::App* add_keygen(CLI::App& cli, KeygenOptions& options) {
    CLI::App* const command = cli.add_subcommand("keygen", "Generate a key for encrypting gossip");
    command->footer("Example:\n  scrimplb keygen --output /etc/scrimplb/keyring.json\n");
    command->add_option("--bits", options.bits, "The key's size: 128, 192 or 256")
        ->transform(decimal_number)
        ->capture_default_str();
    command
        ->add_option("--output", options.output,
                     "Write a keyring file (default: print the key in base64)")
        ->type_name("FILE");
    return command;
}

CLI::App* add_keyring(CLI::App& cli, KeyringOptions& options) {
    CLI::App* const command = cli.add_subcommand("keyring", "Show or rotate the gossip keys");
    command->require_subcommand(1);
    command->footer(
        "A running node applies changes to its keyring file automatically.\n"
        "Examples:\n"
        "  scrimplb keyring list\n"
        "  scrimplb keyring status\n");
    const auto add = [&](const char* verb, const char* what) {
        CLI::App* const added = command->add_subcommand(verb, what);
        added
            ->add_option("--file", options.file,
                         "The keyring file (default: the one in the node's configuration)")
            ->type_name("FILE");
        return added;
    };
    add("list", "List the keys' fingerprints, starting with the key used to encrypt");
    add("install", "Add a base64 key from standard input")
        ->add_option("key", options.key)
        ->group("");  // Hidden: accepted only to explain the error.
    for (const auto& [verb, what] :
         {std::pair{"use", "Encrypt with the key that has this fingerprint"},
          std::pair{"remove", "Remove the key that has this fingerprint"}}) {
        add(verb, what)->add_option("key", options.key, "A fingerprint")->type_name("FINGERPRINT");
    }
    return command;
}

CLI::App* add_wire_decode(CLI::App& cli, WireDecodeOptions& options) {
    CLI::App* const wire = cli.add_subcommand("wire", "Decode captured gossip");
    wire->require_subcommand(1);
    wire->footer(
        "Example:\n  scrimplb wire decode --keyring /etc/scrimplb/keyring.json <packets\n");
    CLI::App* const decodes = wire->add_subcommand(
        "decode", "Read lines of `udp HEX` or `tcp HEX`, and print each as JSON");
    decodes->add_option("--keyring", options.keyring, "A keyring file")->type_name("FILE");
    decodes
        ->add_option("--key", options.keys,
                     "A decryption key, which is visible in the process list; may be repeated")
        ->type_name("HEX")
        ->allow_extra_args(false);
    decodes->add_option("--label", options.label, "The cluster's label")->type_name("TEXT");
    return decodes;
}

/// `help VERB` and `version` are the flags of those names.
std::vector<std::string> with_usual_flags(std::vector<std::string> words) {
    if (words.empty()) return words;
    if (words.front() == "version") return {"--version"};
    if (words.front() != "help") return words;
    if (words.back() == "--all" || words.back() == "-a") return {"--help-all"};
    words.erase(words.begin());
    words.emplace_back("--help");
    return words;
}

/// Runs a verb that parses its own arguments; empty if `words` name no such verb.
std::optional<int> run_plain_verb(const std::vector<std::string>& words) {
    if (words.empty()) return std::nullopt;
    const std::vector<std::string> arguments(words.begin() + 1, words.end());
    if (words.front() == activation_word) return ask_activation(arguments);
    if (const Engine* const engine = engine_of_verb(words.front())) {
        return run_check_verb(*engine, arguments);
    }
    return std::nullopt;
}

/// Returns the exit status, or nothing if the words ask for a node. The parser takes a quarter of a
/// node's memory, so it must be gone before that runs.
std::optional<int> run_verb(const std::vector<std::string>& words, std::string& config_path,
                            bool& enumerate) {
    CLI::App cli(description(), "scrimplb");
    const bool shows_all = !words.empty() && words.front() == "--help-all";
    cli.footer(runtime::with_local_commands(examples) + (shows_all ? general_rules : ""));
    cli.formatter(make_help_formatter(shows_all));
    // parse_command_line() decides which flags may be repeated.
    cli.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    cli.set_version_flag("--version", std::string("scrimplb " SCRIMP_VERSION));
    cli.add_flag_callback("--help-all", [] { throw CLI::CallForHelp(); }, "List all commands");
    cli.require_subcommand(0, 1);
    cli.add_option("--config-file", config_path, "The configuration file")
        ->type_name("PATH")
        ->capture_default_str();
    cli.add_flag("--enumerate-network", enumerate,
                 "Print all detected addresses, then run the node");

    WireDecodeOptions decode;
    CLI::App* const decodes = add_wire_decode(cli, decode);
    KeygenOptions made;
    CLI::App* const keygens = add_keygen(cli, made);
    KeyringOptions kept;
    CLI::App* const keyrings = add_keyring(cli, kept);
    Verbs verbs;
    add_setup_verbs(cli, verbs);
    add_site_verbs(cli, verbs);
    add_visitor_verbs(cli, verbs);
    add_close_port_verb(cli, verbs);
    add_validate_verb(cli, verbs);
    add_doctor_verbs(cli, verbs);
    add_containers_verb(cli, verbs);
    add_view_verbs(cli, verbs);
    add_log_verbs(cli, verbs);
    add_application_verbs(cli, verbs);
    add_config_verbs(cli, verbs);
    add_token_verbs(cli, verbs);
    add_backend_verbs(cli, verbs);
    add_node_verbs(cli, verbs);
    add_seed_verbs(cli, verbs);
    add_challenge_verbs(cli, verbs);
    add_survey_verbs(cli, *cli.get_subcommand("keyring"), verbs);

    // Listed here only for --help. run_plain_verb() runs them, since a path may look like an
    // option.
    for (const Engine* const engine : engines()) {
        cli.add_subcommand(engine->check_verb(), std::string(engine->traits().check_summary));
    }
    cli.add_subcommand(std::string(activation_word),
                       "Check or apply a proxy configuration through scrimplb-activate, the helper "
                       "that runs as root");

    if (const std::optional<int> status = parse_command_line(cli, words)) return status;
    for (const Verb& verb : verbs) {
        if (verb.command->parsed()) return verb.run();
    }
    if (keygens->parsed()) return keygen(made, std::cout, std::cerr);
    if (keyrings->parsed()) {
        if (kept.file.empty()) {
            const Result<Config> config = load_main_file(configuration_in_question(""));
            if (!config) return complain(config.error(), exit_usage);
            kept.file = config->keyring_file;
        }
        if (kept.file.empty()) {
            return complain({"the configuration names no keyring-file: name one with --file"},
                            exit_usage);
        }
        kept.verb = keyrings->get_subcommands().front()->get_name();
        return keyring(kept, std::cin, std::cout, std::cerr);
    }
    if (decodes->parsed()) return wire_decode(std::cin, std::cout, std::cerr, decode);
    return std::nullopt;
}

}  // namespace

int run_command_line(const std::vector<std::string>& typed) {
    const std::vector<std::string> words = with_usual_flags(typed);
    if (const auto code = run_plain_verb(words)) return *code;
    std::string config_path = usual_config;
    bool enumerate = false;
    if (const auto code = run_verb(words, config_path, enumerate)) return *code;
    return run_node(config_path, enumerate);
}

namespace {

struct VerbGroup {
    std::string_view title;
    std::vector<std::string> verbs;
};

std::vector<std::string> verbs_of_the_node() {
    std::vector<std::string> verbs;
    for (const Engine* const engine : engines()) verbs.push_back(engine->check_verb());
    verbs.emplace_back(activation_word);
    return verbs;
}

const std::array verb_groups{
    VerbGroup{"Sites and machines",
              {"setup", "serve", "set", "unset", "unserve", "invite", "close-port"}},
    VerbGroup{"Visitors", {"share", "unshare", "ban", "unban"}},
    VerbGroup{"Troubleshooting",
              {"status", "explain", "apps", "logs", "members", "events", "doctor"}},
    VerbGroup{"Deployments",
              {"deploy", "drain", "undrain", "maintenance", "weight", "purge", "failback"}},
    VerbGroup{"Reverse proxy", {"routes", "config", "release", "challenge"}},
    VerbGroup{"Cluster",
              {"join", "leave", "force-leave", "revoke", "reload", "seed", "rtt", "reachability"}},
    VerbGroup{"Keys and permits", {"keygen", "keyring", "token"}},
    VerbGroup{"Tools", {"validate", "containers", "debug", "wire"}},
    VerbGroup{"Used by the node", verbs_of_the_node()}};

const std::array first_verbs{VerbGroup{"Commands",
                                       {"setup", "serve", "set", "unserve", "invite", "status",
                                        "apps", "logs", "explain", "deploy", "doctor"}}};

class HelpFormatter : public CLI::Formatter {
  public:
    explicit HelpFormatter(bool shows_all) : shows_all_(shows_all) { column_width(18); }

    [[nodiscard]] std::string make_subcommands(const CLI::App* app,
                                               CLI::AppFormatMode mode) const override {
        if (app->get_parent() != nullptr) return Formatter::make_subcommands(app, mode);
        std::string text;
        std::vector<const CLI::App*> others = app->get_subcommands({});
        for (const VerbGroup& group :
             shows_all_ ? std::span<const VerbGroup>(verb_groups) : first_verbs) {
            text.append("\n").append(group.title).append(":\n");
            for (const std::string_view verb : group.verbs) {
                const auto found = std::ranges::find(
                    others, verb, [](const CLI::App* each) { return each->get_name(); });
                if (found == others.end()) continue;
                text += line_of(**found);
                others.erase(found);
            }
        }
        if (!shows_all_) return text;
        if (!others.empty()) text += "\nOthers:\n";
        for (const CLI::App* const verb : others) text += line_of(*verb);
        return text;
    }

    /// Shows `--` before a command to run. Without it, scrimplb would parse that command's flags.
    [[nodiscard]] std::string make_option_usage(const CLI::Option* option) const override {
        return (option->get_type_name() == "COMMAND" ? "-- " : "") +
               Formatter::make_option_usage(option);
    }

  private:
    [[nodiscard]] std::string line_of(const CLI::App& verb) const {
        std::string name = "  " + verb.get_name();
        name.resize(std::max(get_column_width(), name.size() + 2), ' ');
        const std::vector<std::string>& aliases = verb.get_aliases();
        return name + verb.get_description() +
               (aliases.empty() ? "" : " (also: " + aliases.front() + ")") + "\n";
    }

    bool shows_all_;
};

}  // namespace

std::shared_ptr<CLI::FormatterBase> make_help_formatter(bool shows_all) {
    return std::make_shared<HelpFormatter>(shows_all);
}

}  // namespace scrimp::app
