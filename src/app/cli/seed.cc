// `scrimplb seed`: reads and writes the seeds of the configured providers. The node need not run.
#include <csignal>
#include <cstdio>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/verb.h"
#include "app/commands/commands.h"

namespace scrimp::app {
namespace {

constexpr const char* seed_footer =
    "Seeds are the balancer addresses that a node uses to join the cluster. This command works\n"
    "without a running node.\n"
    "Examples:\n"
    "  scrimplb seed list\n"
    "  scrimplb seed push 10.0.0.5\n";

struct SeedWords {
    std::string config_path{};
    std::string format = "text";
    std::string address{};
};

int list(const Config& config, const SeedWords& words) {
    const admin::SeedsView view = list_seeds(config);
    // If a provider did not answer, "no seeds" would be wrong.
    const bool knows_nothing = view.seeds.empty() && !view.faults.empty();
    const std::string text = words.format == "json" ? seeds_json(view) : seeds_text(view);
    if (words.format == "json" || !knows_nothing) {
        std::fwrite(text.data(), 1, text.size(), stdout);
    }
    for (const admin::SeedFault& fault : view.faults)
        report_error(fault.provider + ": " + fault.reason);
    return view.faults.empty() ? 0 : exit_failed;
}

int get(const Config& config, const SeedWords& words) {
    const Result<Endpoint> seed = find_living_seed(config, [](const std::string& sentence) {
        std::fprintf(stderr, "%s\n", sentence.c_str());
    });
    if (!seed) return report_error(seed.error().message);
    std::fputs(
        (words.format == "json" ? admin::seed_json(seed->text()) : seed->text() + "\n").c_str(),
        stdout);
    return 0;
}

int push(const Config& config, const SeedWords& words) {
    Result<Endpoint> seed = parse_ip(words.address, config.bind.port);
    if (!seed) seed = parse_endpoint(words.address);
    if (!seed || seed->is_unspecified()) {
        return report_error("'" + words.address +
                                "' is not an address that other machines can reach: give an IP "
                                "address, with :PORT if the port is not " +
                                std::to_string(config.bind.port),
                            exit_usage);
    }
    const Result<std::string> published = publish_seed(config, *seed);
    if (!published) return report_error(published.error().message);
    std::printf("%s\n", published->c_str());
    return 0;
}

}  // namespace

void add_seed_verbs(CLI::App& cli, Verbs& verbs) {
    CLI::App* const seed = cli.add_subcommand("seed", "List or publish seeds");
    seed->require_subcommand(1);
    seed->footer(seed_footer);
    const auto add = [&](const char* verb, const char* what,
                         int (*run)(const Config&, const SeedWords&)) {
        auto words = std::make_shared<SeedWords>();
        CLI::App* const command = seed->add_subcommand(verb, what);
        command
            ->add_option(
                "--config-file", words->config_path,
                "The configuration file (default: ./scrimp.json or /etc/scrimplb/scrimp.json)")
            ->type_name("PATH");
        verbs.push_back({command, [words, run] {
                             // The same signal handling as in the daemon, for the helper programs
                             // that are started.
                             std::signal(SIGPIPE, SIG_IGN);
                             std::signal(SIGCHLD, SIG_DFL);
                             const Result<Config> config =
                                 load_config(configuration_in_question(words->config_path));
                             if (!config) return report_error(config.error().message, exit_usage);
                             return run(*config, *words);
                         }});
        return std::pair(command, words);
    };
    const auto add_view = [&](const char* verb, const char* what, auto run) {
        const auto [command, words] = add(verb, what, run);
        add_format(*command, words->format);
    };
    add_view("list", "List the published seeds, newest first", list);
    add_view("get", "Print the first seed that responds", get);
    const auto [pushes, pushed] = add("push", "Publish a balancer's address", push);
    pushes->add_option("address", pushed->address, "The balancer's address")
        ->type_name("ADDRESS[:PORT]")
        ->required();
}

}  // namespace scrimp::app
