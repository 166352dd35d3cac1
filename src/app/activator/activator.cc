#include "app/activator/activator.h"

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
#include <boost/asio/io_context.hpp>

#include "app/activation/protocol.h"
#include "app/balancer/rollout_setup.h"
#include "app/certificates/files.h"
#include "app/config/config.h"
#include "app/config/sections.h"
#include "app/engines/common/run_check.h"
#include "app/engines/engines.h"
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

/// How long an activation may rely on the check of the same text. Files beside it hardly change in
/// that time.
constexpr Duration check_is_good_for = seconds{10};

struct ActivateSettings {
    const proxy::Generator* generator;
    const Engine* engine;
    std::string target;
    proxy::RenderOptions options;
    proxy::Command check_command;
    proxy::Command reload_command;
    Duration check_timeout{};
    Duration reload_timeout{};
    uid_t user = 0;
    /// nginx reads the target as root; the daemon reads it after it has lost its own copy.
    runtime::FileReaders target_readers{};
    FindReaders extra_file_readers{};
};

struct ActivateOptions {
    std::string config_path = "/etc/scrimplb/scrimp.json";
    std::string user = "scrimplb";
};

ActivationAnswer refused_answer(const std::string& why) {
    return {ActivationFate::Refused, why};
}
ActivationAnswer failed_answer(const std::string& why) {
    return {ActivationFate::Failed, why};
}

void give_answer(runtime::UnixStream& stream, const ActivationAnswer& answer) {
    stream.set_deadline(runtime::now() + answer_longest);
    const auto sent = stream.write(encode_activation_answer(answer));
    if (!sent) {
        return runtime::log_warning("cannot send the answer: " + sent.error().message);
    }
    stream.set_deadline(runtime::now() + discard_longest);
    stream.finish();
}

/// Runs a command and waits for its end.
Result<std::string> run_to_end(const proxy::Command& argv, Duration timeout) {
    boost::asio::io_context loop{1};
    std::optional<Result<std::string>> outcome;
    const runtime::Command command(loop, argv, timeout, [&](Result<std::string> result) {
        outcome = std::move(result);
        loop.stop();  // Does not wait for a process that cannot be killed.
    });
    loop.run();
    return outcome.value_or(fail("the command was not run"));
}

class Activator {
  public:
    explicit Activator(ActivateSettings settings)
        : settings_(std::move(settings)),
          candidate_(proxy::candidate_path(settings_.target)),
          fallback_(settings_.options, settings_.target) {
        runtime::restrict_file(settings_.target, settings_.target_readers);
    }

    /// Handles one request. The connection closes after the response.
    void serve(runtime::UnixStream stream) { give_answer(stream, answer_to(stream)); }

  private:
    ActivationAnswer answer_to(runtime::UnixStream& stream) {
        ucred peer{};
        socklen_t size = sizeof peer;
        if (getsockopt(stream.descriptor(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0) {
            return refused_answer(std::string("cannot identify the client: ") +
                                  std::strerror(errno));
        }
        if (peer.uid != 0 && peer.uid != settings_.user) {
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
        const ActivationAnswer answer = act(head->verb, *text);
        if (answer.fate != ActivationFate::Done) {
            runtime::log_warning(std::string(name_of(head->verb)) + ": " + answer.text);
        } else if (head->verb == ActivationVerb::Activate) {
            runtime::log_info("activated generation " + proxy::generation_in_comment(*text));
        }
        return answer;
    }

    ActivationAnswer act(ActivationVerb verb, const std::string& text) {
        if (verb == ActivationVerb::Status) return status();
        if (const auto ours = settings_.generator->verify(text, settings_.options); !ours) {
            return refused_answer(ours.error().message);
        }
        std::string said;
        const bool fresh = proxy::fingerprint(text) == checked_ && runtime::now() < checked_until_;
        if (verb == ActivationVerb::Check || !fresh) {
            const auto checked = check(text);
            if (!checked) return failed_answer(checked.error().message);
            said = *checked;
        }
        return verb == ActivationVerb::Check ? ActivationAnswer{ActivationFate::Done, said}
                                             : activate();
    }

    Result<std::string> check(const std::string& text) {
        checked_.clear();
        auto said = try_candidate(text);
        // First with the certificate's own files, then with a copy of them, then with the previous
        // copy.
        for (int more = 2; more > 0 && !said; --more) {
            if (!fallback_.handle_refusal(said.error().message)) break;
            said = try_candidate(text);
        }
        if (!said || settings_.check_command.empty()) return said;
        checked_ = proxy::fingerprint(text);
        checked_until_ = runtime::now() + check_is_good_for;
        return *said + fallback_.fault();
    }

    Result<std::string> try_candidate(std::string text) {
        if (const auto copy = fallback_.copy())
            settings_.engine->use_copy(text, settings_.options, *copy);
        const auto written = runtime::write_new_file(candidate_, text, settings_.target_readers);
        if (!written) return tl::unexpected(written.error());
        if (settings_.check_command.empty()) return std::string();
        return run_to_end(filled(settings_.check_command), settings_.check_timeout);
    }

    /// The candidate is still the text that was checked, because only root can write to its
    /// directory.
    ActivationAnswer activate() {
        checked_.clear();
        const proxy::SwapFile swap{.from = candidate_, .to = settings_.target};
        const auto placed =
            place_extra_files(*settings_.generator, swap, settings_.extra_file_readers());
        if (!placed) {
            return failed_answer(placed.error().message);
        }
        if (const auto swapped = runtime::swap_file(swap.from, swap.to); !swapped) {
            return failed_answer(swapped.error().message);
        }
        if (settings_.reload_command.empty()) return {ActivationFate::Done, ""};
        const auto reloaded =
            run_to_end(filled(settings_.reload_command), settings_.reload_timeout);
        if (!reloaded) return failed_answer(reloaded.error().message);
        return {ActivationFate::Done, *reloaded};
    }

    [[nodiscard]] ActivationAnswer status() const {
        const auto text = runtime::read_file(settings_.target, activation_text_bytes_max);
        const std::string generation =
            text && *text ? proxy::generation_in_comment(**text) : std::string();
        const proxy::OldWorkers old =
            settings_.engine->count_old_workers(settings_.options.http_port);
        return {ActivationFate::Done, "target " + settings_.target + "\ngeneration " +
                                          (generation.empty() ? "none" : generation) +
                                          "\nold-workers " + proxy::old_workers_text(old) + "\n"};
    }

    [[nodiscard]] proxy::Command filled(const proxy::Command& command) const {
        return proxy::fill_placeholders(command, candidate_, settings_.target);
    }

    ActivateSettings settings_;
    std::string candidate_;
    CopiedFallback fallback_;
    /// Fingerprint of the candidate if the last check accepted it; else empty.
    std::string checked_;
    Instant checked_until_{};
};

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
        return fail(path +
                    " is writable by users other than root, who could make root run their "
                    "commands; run: chown root " +
                    path + " && chmod go-w " + path);
    }
    return {};
}

/// A user with write access to the directory can replace the file.
Result<void> check_owner_of_folder(const std::string& path) {
    return check_owner(std::filesystem::absolute(path).parent_path().string());
}

Result<ActivateSettings> read_settings(const ActivateOptions& words) {
    const FileState before = state_of(words.config_path);
    for (const auto& owned :
         {check_owner_of_folder(words.config_path), check_owner(words.config_path)}) {
        if (!owned) return tl::unexpected(owned.error());
    }
    const auto config = load_config(words.config_path);
    if (!config) return tl::unexpected(config.error());
    if (state_of(words.config_path) != before) {
        return fail(words.config_path + " was changed while it was read; try again");
    }
    const LoadBalancerConfig& given = config->load_balancer_config;
    const proxy::Generator* const generator = proxy::find_generator(given.generator);
    if (!config->load_balancer || generator->verify == nullptr || given.generator_target.empty()) {
        const auto is_served = [](const proxy::Generator& row) { return row.verify != nullptr; };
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
    ActivateSettings settings{
        .generator = generator,
        .engine = engine_of(*config),
        .target = given.generator_target,
        .options = render_options(*config),
        .check_command = given.check_command.value_or(generator->default_check_command),
        .reload_command = given.reload_command.value_or(generator->default_reload_command),
        .check_timeout = given.rollout.check_timeout,
        .reload_timeout = given.rollout.reload_timeout,
        .user = user->pw_uid,
        .target_readers = {.mode = 0640, .group = user->pw_gid},
        .extra_file_readers = proxy_readers(*config)};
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
void serve_until_idle(int socket, Activator& activator, const Origins& origins) {
    while (runtime::is_asked(socket, idle_longest) && origins.are_as_they_were()) {
        if (auto stream = accept_one(socket)) activator.serve(*std::move(stream));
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
    Activator activator(*std::move(settings));
    serve_until_idle(*socket, activator, origins);
    return 0;
}

}  // namespace scrimp::app
