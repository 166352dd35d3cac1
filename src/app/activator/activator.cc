#include "app/activator/activator.h"

#include <malloc.h>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/activation/protocol.h"
#include "app/activator/container_watch.h"
#include "app/activator/installer.h"
#include "app/balancer/rollout_setup.h"
#include "app/config/config.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/engines/common/run_check.h"
#include "app/engines/engines.h"
#include "problems/own_paths.h"
#include "proxy/engines.h"
#include "proxy/generator/generator.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/systemd.h"
#include "runtime/host/unix_stream.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

using std::chrono::seconds;

/// The text comes from memory over a local socket, which takes less than a second.
constexpr Duration request_longest = seconds{10};
constexpr Duration answer_longest = seconds{10};

/// For discarding the rest of a refused request; otherwise the client would lose the response.
constexpr Duration discard_longest = std::chrono::milliseconds{200};

/// Time without a request after which the process exits, so that it uses no memory between changes.
constexpr seconds idle_longest{60};

struct ActivateOptions {
    std::string config_path = packaged::main_file;
    std::string user = packaged::user;
};

void give_answer(runtime::UnixStream& stream, const ActivationAnswer& answer) {
    stream.set_deadline(runtime::now() + answer_longest);
    const auto sent = stream.write(encode_activation_answer(answer), answer.files);
    if (!sent) {
        return runtime::log_warning("cannot send the answer: " + sent.error().message);
    }
    stream.set_deadline(runtime::now() + discard_longest);
    stream.finish();
}

/// Reads one request, and carries it out if its sender may ask.
ActivationAnswer answer_to(runtime::UnixStream& stream, Installer& installer) {
    ucred peer{};
    socklen_t size = sizeof peer;
    if (getsockopt(stream.descriptor(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) {
        return refused_answer(std::string("cannot identify the client: ") + std::strerror(errno));
    }
    if (peer.uid != 0 && peer.uid != installer.user()) {
        const std::string who = "user " + std::to_string(peer.uid);
        runtime::log_warning("refused " + who + " (process " + std::to_string(peer.pid) + ")");
        return refused_answer(who + " may not use this helper; --user names the allowed user");
    }
    const auto line = stream.read_line(activation_head_bytes_max);
    if (!line) return refused_answer("the request " + line.error().message);
    const auto head = parse_activation_head(*line);
    if (!head) return refused_answer(head.error().message);
    const auto text = stream.read(head->bytes);
    if (!text) return refused_answer("the text " + text.error().message);
    if (text->size() != head->bytes)
        return refused_answer("the text does not have its declared length");
    const ActivationAnswer answer = installer.act(head->verb, *text);
    if (answer.fate != ActivationFate::Done) {
        runtime::log_warning(std::string(name_of(head->verb)) + ": " + answer.text);
    }
    return answer;
}

/// Identifies a version of a file: it differs after a change or a replacement.
struct FileState {
    dev_t device = 0;
    ino_t inode = 0;
    std::pair<time_t, long> modified{};
    std::pair<time_t, long> changed{};
    friend bool operator==(const FileState&, const FileState&) = default;
};

/// All zero if the file does not exist.
FileState state_of(const std::string& path) {
    struct stat found{};
    if (path.empty() || stat(path.c_str(), &found) != 0) return {};
    return {.device = found.st_dev,
            .inode = found.st_ino,
            .modified = {found.st_mtim.tv_sec, found.st_mtim.tv_nsec},
            .changed = {found.st_ctim.tv_sec, found.st_ctim.tv_nsec}};
}

/// Fails if others than root can write to `path`. Root would run what they write there.
Result<void> check_owner(const std::string& path) {
    struct stat found{};
    if (stat(path.c_str(), &found) != 0) return fail(path + ": " + std::strerror(errno));
    if (found.st_uid != geteuid() || (found.st_mode & (S_IWGRP | S_IWOTH)) != 0) {
        // Taking a folder such as /tmp or a home directory would break its other uses.
        const bool is_shared = S_ISDIR(found.st_mode) && !is_own_path(path) &&
                               (found.st_uid != geteuid() || (found.st_mode & S_ISVTX) != 0);
        return fail(path +
                    " is writable by users other than root, who could make root run their "
                    "commands; " +
                    (is_shared ? "move the file to a folder that only root can write to"
                               : "run: chown root " + path + " && chmod go-w " + path));
    }
    return {};
}

/// A user with write access to the directory can replace the file.
Result<void> check_owner_of_folder(const std::string& path) {
    return check_owner(std::filesystem::absolute(path).parent_path().string());
}

Result<InstallerSettings> read_settings(const ActivateOptions& words) {
    const FileState before = state_of(words.config_path);
    for (const auto& owned :
         {check_owner_of_folder(words.config_path), check_owner(words.config_path)}) {
        if (!owned) return tl::unexpected(owned.error());
    }
    const auto config = load_main_file(words.config_path);
    if (!config) return tl::unexpected(config.error());
    if (state_of(words.config_path) != before) {
        return fail(words.config_path + " was changed while it was read; try again");
    }
    const LoadBalancerConfig& given = config->load_balancer_config;
    const proxy::Generator* const generator = proxy::find_generator(given.generator);
    if (!config->load_balancer || !generator->serves_generation || given.generator_target.empty()) {
        const auto is_served = [](const proxy::Generator& row) { return row.serves_generation; };
        return fail(
            words.config_path +
            ": must configure a load balancer with a generator-target; this helper serves " +
            proxy::generator_names(is_served));
    }
    for (const std::string& written : {given.generator_target, given.stream_target}) {
        if (written.empty()) continue;
        const auto owned = check_owner_of_folder(written);
        if (!owned) return tl::unexpected(owned.error());
    }
    const passwd* const user = getpwnam(words.user.c_str());
    if (user == nullptr) return fail("--user: there is no user '" + words.user + "'");
    InstallerSettings settings{
        .generator = generator,
        .engine = engine_of(*config),
        .files = ProxyFiles(*config),
        .config_path = words.config_path,
        .target = given.generator_target,
        .options = render_options(*config),
        .check_command = given.check_command.value_or(generator->default_check_command),
        .reload_command = given.reload_command.value_or(generator->helper_reload_command.empty()
                                                            ? generator->default_reload_command
                                                            : generator->helper_reload_command),
        .check_timeout = given.rollout.check_timeout,
        .reload_timeout = given.rollout.reload_timeout,
        .user = user->pw_uid,
        .group = user->pw_gid,
        .proxy_readers = proxy_readers(*config),
        .certificates = certificate_paths(*config),
        .application_directory = config->application_directory,
        .admin_socket = admin_socket_of(*config)};
    settings.options.certificate_copies = settings.certificates.copies;
    // The daemon keeps its socket when SIGHUP brings rules after which it accepts no challenges.
    settings.options.challenge_socket =
        challenge_socket_path(given.challenges, admin_socket_of(*config));
    return settings;
}

std::optional<runtime::UnixStream> accept_one(int socket) {
    const int accepted = accept4(socket, nullptr, nullptr, SOCK_CLOEXEC);
    if (accepted < 0) return std::nullopt;
    return runtime::UnixStream(accepted, runtime::now() + request_longest);
}

/// The program and its configuration file, as they were at the start.
struct Origins {
    std::string config_path;
    std::string program = runtime::own_program_path();
    FileState config_state = state_of(config_path);
    FileState program_state = state_of(program);

    [[nodiscard]] bool are_as_they_were() const {
        return state_of(config_path) == config_state && state_of(program) == program_state;
    }
};

/// Does not accept a request after a change of `origins`. The client stays in the queue, and
/// systemd starts a new process for it.
void serve_until_idle(int socket, Installer& installer, ContainerWatch& containers,
                      const Origins& origins) {
    while (true) {
        const std::optional<Duration> next_check = containers.check(installer);
        const bool is_asked = runtime::is_asked(socket, next_check.value_or(idle_longest));
        if (!is_asked && next_check) continue;
        if (!is_asked || !origins.are_as_they_were()) return;
        if (auto stream = accept_one(socket)) give_answer(*stream, answer_to(*stream, installer));
        ::malloc_trim(0);  // Otherwise glibc keeps the memory of the largest request.
    }
}

int complain_of_start(const Error& error, int status) {
    std::fprintf(stderr, "scrimplb-activate: %s\n", error.message.c_str());
    return status;
}

}  // namespace

int run_activate(const std::vector<std::string>& words) {
    // The default check command is "scrimplb", which for a child of this process is this program.
    if (const Engine* const engine = words.empty() ? nullptr : engine_of_verb(words.front())) {
        return run_check_verb(*engine, {words.begin() + 1, words.end()});
    }
    ActivateOptions given;
    CLI::App cli(
        "The step of Scrimp LB that needs root: checks and activates what the daemon "
        "generated. Started by its socket.",
        "scrimplb-activate");
    cli.set_version_flag("--version", std::string("scrimplb-activate " SCRIMP_VERSION));
    cli.add_option("--config-file", given.config_path, "The daemon's configuration")
        ->type_name("PATH")
        ->capture_default_str();
    cli.add_option("--user", given.user, "The user who may connect, besides root")
        ->type_name("NAME")
        ->capture_default_str();
    try {
        cli.parse(std::vector<std::string>(words.rbegin(), words.rend()));
    } catch (const CLI::ParseError& error) {
        return cli.exit(error) == 0 ? 0 : 2;
    }
    std::signal(SIGPIPE, SIG_IGN);
    std::signal(SIGCHLD, SIG_DFL);
    runtime::hold_back_signals();
    const auto socket = runtime::passed_socket();
    if (!socket) return complain_of_start(socket.error(), 2);
    const Origins origins{.config_path = given.config_path};
    auto settings = read_settings(given);
    if (!settings) {
        // Reports the error to the client. If it were left waiting, systemd would restart this
        // process at once.
        auto stream = runtime::is_asked(*socket, idle_longest) ? accept_one(*socket) : std::nullopt;
        if (stream) give_answer(*stream, failed_answer(settings.error().message));
        return complain_of_start(settings.error(), 2);
    }
    ContainerWatch containers({settings->generator, settings->target, settings->options,
                               settings->application_directory, settings->admin_socket});
    Installer installer(*std::move(settings));
    serve_until_idle(*socket, installer, containers, origins);
    return 0;
}

}  // namespace scrimp::app
