#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include "app/cli/ask_node.h"
#include "app/cli/command_flags.h"
#include "app/config/sections.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr const char* deploy_footer =
    "The command drains the application, waits for its running requests, runs your restart\n"
    "command, and waits until the application is healthy and receives requests again. If you\n"
    "run deploy on several machines at once, the machines take turns. If one fails, the\n"
    "deployment stops.\n"
    "Example:\n"
    "  scrimplb deploy shop -- systemctl restart shop\n";

constexpr const char* drain_footer =
    "With --wait, exit status 0 means that you can stop the application. If requests are still\n"
    "running after the timeout, the command ends the drain and fails.\n"
    "Example:\n"
    "  scrimplb drain shop --wait && systemctl restart shop && scrimplb undrain shop\n";

constexpr const char* maint_footer =
    "Without APP, the command affects all applications on this machine. Maintenance lasts\n"
    "across restarts. On a balancer, use --node to select a backend, even an offline one.\n"
    "Examples:\n"
    "  scrimplb maintenance on shop --reason 'new disk'\n"
    "  scrimplb maintenance off\n"
    "  scrimplb maintenance on --node b7 --all-balancers\n";

struct Words {
    AdminOptions admin{};
    std::string application{};
    std::string target{};
    std::string reason{};
    std::string node{};
    Duration timeout{};
    std::vector<std::string> command{};
    bool wait = false;
    bool force = false;
    bool all_balancers = false;
};

std::shared_ptr<AdminOptions> admin_of(const std::shared_ptr<Words>& words) {
    return {words, &words->admin};
}

CLI::App* add_command(CLI::App& parent, const char* verb, const char* what,
                      const std::shared_ptr<Words>& words) {
    CLI::App* const command = parent.add_subcommand(verb, what);
    command
        ->add_option("app", words->application,
                     "An application or a site (default: all applications)")
        ->type_name("APP");
    add_where(*command, admin_of(words));
    return command;
}

CLI::Option* add_timeout(CLI::App& command, Words& words) {
    return add_duration(command, "--timeout",
                        "The timeout of each step (default: the drain-timeout setting, or 30s)",
                        words.timeout, std::chrono::hours{24});
}

CLI::Option* add_force(CLI::App& command, Words& words) {
    return command.add_flag("--force", words.force,
                            "Go on if requests are still running after the timeout");
}

void add_target(CLI::App& command, Words& words) {
    command
        .add_option("--target", words.target,
                    "Only one of the application's targets, such as 8081 or 10.0.0.9:80")
        ->type_name("TARGET");
}

int act(const Words& words, const std::string& target, Json body,
        const std::function<void(const std::string&)>& run = nullptr) {
    if (!words.application.empty()) body["application"] = words.application;
    if (!words.target.empty()) body["target"] = words.target;
    if (words.timeout > Duration())
        body["timeout"] = fmt::format("{}ms", words.timeout / std::chrono::milliseconds{1});
    if (words.force) body["force"] = true;
    return act_and_print(words.admin, target, body, run);
}

/// Runs it with this process's terminal. Returns how it failed; empty after a success.
std::string run_in_foreground(std::vector<std::string> command) {
    std::vector<char*> argv;
    argv.reserve(command.size() + 1);
    for (std::string& word : command) argv.push_back(word.data());
    argv.push_back(nullptr);
    pid_t child = 0;
    if (const int error = posix_spawnp(&child, argv[0], nullptr, nullptr, argv.data(), environ)) {
        return std::string("could not be started: ") + std::strerror(error);
    }
    int status = 0;
    while (waitpid(child, &status, 0) < 0) {
        if (errno != EINTR) return std::string("could not be waited for: ") + std::strerror(errno);
    }
    if (WIFSIGNALED(status)) return "was ended by signal " + std::to_string(WTERMSIG(status));
    return WEXITSTATUS(status) == 0 ? ""
                                    : "failed with status " + std::to_string(WEXITSTATUS(status));
}

int run_deploy(const Words& words) {
    return act(words, "/v1/deploy", Json::object(), [&words](const std::string& ticket) {
        Json body = {{"ticket", ticket}};
        if (std::string failure = run_in_foreground(words.command); !failure.empty()) {
            body["failure"] = std::move(failure);
        }
        const auto answer = find_admin_socket(words.admin.socket, words.admin.config_path)
                                .and_then([&body](const std::string& socket) {
                                    return runtime::ask_admin(socket, "POST", "/v1/deploy",
                                                              json_text(body), [](auto) {});
                                });
        if (answer && answer->status == 200) return;
        // The node would wait for ever. The end of this process ends the drain.
        std::fprintf(stderr, "scrimplb: the command has ended, but the node does not answer: %s\n",
                     answer ? answer->body.c_str() : answer.error().message.c_str());
        std::_Exit(exit_failed);
    });
}

}  // namespace

void add_backend_verbs(CLI::App& cli, Verbs& verbs) {
    const auto deploys = std::make_shared<Words>();
    CLI::App* const deployment =
        cli.add_subcommand("deploy", "Restart an application on this machine without downtime");
    deployment->add_option("app", deploys->application, "An application or a site")
        ->type_name("APP")
        ->required();
    deployment
        ->add_option("command", deploys->command,
                     "The command that restarts the application, after --")
        ->type_name("COMMAND")
        ->required();
    add_target(*deployment, *deploys);
    add_timeout(*deployment, *deploys);
    add_force(*deployment, *deploys);
    add_where(*deployment, admin_of(deploys));
    deployment->footer(deploy_footer);
    verbs.push_back({deployment, [deploys] { return run_deploy(*deploys); }});

    const auto drains = std::make_shared<Words>();
    CLI::App* const drain =
        add_command(cli, "drain", "Stop sending new requests to an application", drains);
    drain->add_flag("--wait", drains->wait, "Wait until the running requests have finished");
    add_target(*drain, *drains);
    add_timeout(*drain, *drains)->needs("--wait");
    add_force(*drain, *drains)->needs("--wait");
    drain->footer(drain_footer);
    verbs.push_back(
        {drain, [drains] { return act(*drains, "/v1/drain", {{"wait", drains->wait}}); }});

    const auto resumes = std::make_shared<Words>();
    CLI::App* const undrain = add_command(
        cli, "undrain", "End a drain, so that requests resume after a health check", resumes);
    undrain->alias("ready");
    add_target(*undrain, *resumes);
    undrain->footer("Example:\n  scrimplb undrain shop --wait\n");
    undrain->add_flag("--wait", resumes->wait, "Wait until the balancers send requests again");
    add_timeout(*undrain, *resumes)->needs("--wait");
    verbs.push_back(
        {undrain, [resumes] { return act(*resumes, "/v1/ready", {{"wait", resumes->wait}}); }});

    CLI::App* const maint =
        cli.add_subcommand("maintenance", "Take an application or a backend out of service");
    maint->alias("maint");
    maint->require_subcommand(1);
    maint->footer(maint_footer);
    for (const bool on : {true, false}) {
        const auto words = std::make_shared<Words>();
        CLI::App* const command = add_command(*maint, on ? "on" : "off",
                                              on ? "Start maintenance" : "End maintenance", words);
        if (on) {
            command
                ->add_option("--reason", words->reason,
                             "A note that `status` and the dashboard show")
                ->type_name("TEXT");
        }
        command->add_option("--node", words->node, "The backend, if you run this on a balancer")
            ->type_name("NODE");
        command->add_flag("--all-balancers", words->all_balancers,
                          "With --node, apply the change on every balancer");
        verbs.push_back({command, [words, on] {
                             Json body = {{"on", on}};
                             if (!words->reason.empty()) body["reason"] = words->reason;
                             if (!words->node.empty()) body["node"] = words->node;
                             if (words->all_balancers) body["all-balancers"] = true;
                             return act(*words, "/v1/maintenance", std::move(body));
                         }});
    }
}

}  // namespace scrimp::app
