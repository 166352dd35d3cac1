// `scrimplb containers`: scrimplb-containers tells what it would make of this machine's containers.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/verb.h"
#include "app/config/layout.h"
#include "runtime/host/command.h"

namespace scrimp::app {
namespace {

constexpr const char* containers_footer =
    "The preview does not change any container or site, and works without a running node. It "
    "exits\n"
    "with 1 if a site would not be served. Set DOCKER_HOST to use another container engine.\n"
    "Examples:\n"
    "  scrimplb containers balancer\n"
    "  scrimplb containers balancer --confirm wiki shop\n";

struct PreviewOptions {
    std::string role{};
    std::vector<std::string> confirmed{};
    std::string config_path = packaged::main_file;
};

int run_preview(const PreviewOptions& asked) {
    const std::string name = "scrimplb-containers";
    std::string confirmed;
    for (const std::string& each : asked.confirmed)
        confirmed.append(confirmed.empty() ? "" : ",").append(each);
    execlp(runtime::program_path(name).c_str(), name.c_str(), "--preview", asked.role.c_str(),
           "--config-file", asked.config_path.c_str(), "--confirm", confirmed.c_str(), nullptr);
    std::fprintf(stderr, "scrimplb: %s\n", runtime::start_failure(name, errno).c_str());
    return exit_failed;
}

}  // namespace

void add_containers_verb(CLI::App& cli, Verbs& verbs) {
    auto asked = std::make_shared<PreviewOptions>();
    CLI::App* const verb = cli.add_subcommand(
        "containers", "Preview and approve containers with another proxy's labels");
    verb->footer(containers_footer);
    verb->add_option("role", asked->role, "This machine's future role")
        ->required()
        ->check(CLI::IsMember({"balancer", "backend"}));
    verb->add_option("--confirm", asked->confirmed,
                     "Approve these containers, and serve them as previewed, even if some of the "
                     "old proxy's access rules could not be imported")
        ->type_name("CONTAINER")
        ->check([](const std::string& name) {
            return name.empty() || name.starts_with('-') ? "name the containers to confirm" : "";
        });
    verb->add_option("--config-file", asked->config_path,
                     "The node's configuration file, if it has one")
        ->type_name("PATH");
    verbs.push_back({verb, [asked = std::move(asked)] { return run_preview(*asked); }});
}

}  // namespace scrimp::app
