#include "app/engines/common/run_check.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>

#include "proxy/engines.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

/// Enough for the warnings, one per line, before the first error, where a proxy usually stops.
constexpr std::size_t output_bytes_max = std::size_t{64} * 1024;

std::string read_to_end(int pipe) {
    std::string output;
    char buffer[4096];
    ssize_t got = 0;
    while ((got = ::read(pipe, buffer, sizeof buffer)) > 0 || (got < 0 && errno == EINTR)) {
        if (got > 0 && output.size() < output_bytes_max) {
            output.append(buffer, static_cast<std::size_t>(got));
        }
    }
    return output;
}

/// `--OPTION=PATH` works too. The error is a sentence.
Result<CheckRequest> parse_check_words(const EngineTraits& traits,
                                       const std::vector<std::string>& arguments) {
    CheckRequest request{.program = std::string(traits.name),
                         .main = std::string(traits.main_file)};
    const std::string program_option = "--" + request.program;
    std::vector<PathOption> options{{program_option, &request.program}};
    if (!traits.main_file.empty()) options.emplace_back("--main", &request.main);
    if (traits.takes_prefix) options.emplace_back("--prefix", &request.prefix);
    std::vector<std::string> paths;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const std::string& argument = arguments[i];
        if (!argument.starts_with("-")) {
            paths.push_back(argument);
            continue;
        }
        const auto equals = argument.find('=');
        const std::string name = argument.substr(0, equals);
        const auto option = std::ranges::find(options, name, &PathOption::first);
        if (option == options.end()) return fail("there is no option '" + name + "'");
        if (equals != std::string::npos) {
            *option->second = argument.substr(equals + 1);
        } else if (++i < arguments.size()) {
            *option->second = arguments[i];
        } else {
            return fail(name + " needs a path");
        }
    }
    if (paths.size() != 2) return fail("CANDIDATE and TARGET are needed, and nothing else");
    request.candidate = paths[0];
    request.target = paths[1];
    return request;
}

/// Writes the further files that the proxy reads in its check. Each is named by its contents, so
/// the running proxy's stay as they are.
Result<void> place_checked_files(const Engine& engine, const CheckRequest& request) {
    const auto extra_files = proxy::find_generator(engine.traits().name)->extra_files;
    if (extra_files == nullptr) return {};
    for (const auto& file : extra_files(read_proxy_file(request.candidate).value_or(""))) {
        const std::string path = proxy::extra_file_path(request.target, file);
        if (!file.is_checked || read_proxy_file(path) == file.contents) continue;
        const auto written = runtime::replace_file(path, file.contents, runtime::everybody);
        if (!written) return written;
    }
    return {};
}

}  // namespace

int run_check_verb(const Engine& engine, const std::vector<std::string>& arguments) {
    const std::string help(engine.traits().check_help);
    if (arguments.size() == 1 && (arguments[0] == "--help" || arguments[0] == "-h")) {
        std::fputs(help.c_str(), stdout);
        return 0;
    }
    const auto request = parse_check_words(engine.traits(), arguments);
    if (!request) {
        std::fprintf(stderr, "scrimplb %s: %s\n%s", engine.check_verb().c_str(),
                     request.error().message.c_str(), help.c_str());
        return 2;
    }
    const auto verdict =
        place_checked_files(engine, *request).and_then([&] { return engine.check(*request); });
    std::fputs((verdict ? verdict->said : verdict.error().message + "\n").c_str(), stderr);
    return verdict && verdict->is_accepted ? 0 : 1;
}

Result<Judgement> run_proxy_check(const std::vector<std::string>& argv, const std::string& proxy) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return fail(std::string("pipe: ") + std::strerror(errno));
    std::vector<char*> pointers;
    pointers.reserve(argv.size() + 1);
    for (const auto& argument : argv) pointers.push_back(const_cast<char*>(argument.c_str()));
    pointers.push_back(nullptr);
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
    pid_t child = 0;
    int error = posix_spawnp(&child, pointers[0], &actions, nullptr, pointers.data(), environ);
    if (error == ENOENT && argv[0] == proxy) {
        // Debian installs proxies in /usr/sbin, which is not on the PATH of ordinary users.
        const std::string path = "/usr/sbin/" + proxy;
        error = posix_spawn(&child, path.c_str(), &actions, nullptr, pointers.data(), environ);
    }
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    Judgement judgement;
    if (error == 0) judgement.output = read_to_end(ends[0]);
    close(ends[0]);
    if (error != 0) {
        return fail("cannot run " + argv[0] + ": " + std::strerror(error) + "; is " + proxy +
                    " installed? --" + proxy + " names its path");
    }
    int status = 0;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    judgement.status = WIFEXITED(status) ? WEXITSTATUS(status) : 1;
    return judgement;
}

std::string copy_path_of(const CheckRequest& request) {
    return request.candidate + ".check";
}

Result<Judgement> check_copy(const CheckRequest& request, const std::string& text,
                             const std::function<Result<Judgement>(const std::string&)>& check) {
    const std::string path = copy_path_of(request);
    auto judgement = runtime::write_new_file(path, text).and_then([&] { return check(path); });
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
    return judgement;
}

Result<std::string> read_proxy_file(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    if (!in) return fail("cannot read " + path);
    std::ostringstream text;
    text << in.rdbuf();
    return std::move(text).str();
}

std::string without_lines(std::string_view output, bool (*is_noise)(std::string_view)) {
    std::string kept;
    while (!output.empty()) {
        const std::size_t end = std::min(output.find('\n'), output.size() - 1) + 1;
        if (!is_noise(output.substr(0, end))) kept += output.substr(0, end);
        output.remove_prefix(end);
    }
    return kept;
}

}  // namespace scrimp::app
