#include "app/tunnel_helper/rule_keeper.h"

#include <spawn.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string_view>
#include <utility>

#include "runtime/host/command.h"
#include "runtime/host/descriptor.h"
#include "runtime/loop/timer.h"
#include "service/tunnel/rules.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// A thousand ports take a tenth of a second, but a small machine may be swapping or throttled.
constexpr Duration nft_longest = std::chrono::seconds{30};
/// nft prints nothing after a success. So this command follows, and its answer ends the output.
constexpr std::string_view closing_command = "describe ip version\n";
constexpr std::string_view closing_answer = "payload expression";
/// The reason comes first, and then the whole line again.
constexpr std::size_t nft_complaint_bytes_max = 200;

/// An nft that is built with readline prints a prompt after the response, without a line end.
bool has_closing_line(std::string_view output) {
    return output.find('\n', output.find(closing_answer)) != std::string_view::npos;
}

/// With `socket` as its input and output. Returns an errno value.
int spawn_nft(std::string program, int socket, pid_t& process) {
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    for (const int each : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
        posix_spawn_file_actions_adddup2(&files, socket, each);
    posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
    std::string option = "--interactive";
    std::string home = "HOME=/nonexistent";  // For no file with the history of commands.
    const std::array<char*, 3> words{program.data(), option.data(), nullptr};
    const std::array<char*, 2> environment{home.data(), nullptr};
    const int error =
        posix_spawn(&process, program.c_str(), &files, nullptr, words.data(), environment.data());
    posix_spawn_file_actions_destroy(&files);
    return error;
}

}  // namespace

Result<std::unique_ptr<RuleKeeper>> RuleKeeper::start(boost::asio::io_context& loop,
                                                      std::function<void()> died) {
    const std::string program = runtime::find_program("nft");
    if (program.empty()) return fail("there is no program nft: install the package nftables");
    std::array<int, 2> ends{};
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return fail(runtime::start_failure(program, errno));
    const runtime::Descriptor theirs(ends[1]);
    pid_t process = 0;
    if (const int error = spawn_nft(program, theirs.number(), process); error != 0) {
        close(ends[0]);
        return fail(runtime::start_failure(program, error));
    }
    std::unique_ptr<RuleKeeper> keeper(new RuleKeeper(loop, process, ends[0]));
    const auto watched = static_cast<int>(syscall(SYS_pidfd_open, process, 0));
    if (watched < 0) return fail(std::string("cannot watch nft: ") + std::strerror(errno));
    keeper->watch_.assign(watched);
    keeper->watch_.async_wait(boost::asio::posix::descriptor_base::wait_read,
                              [died = std::move(died)](const boost::system::error_code& error) {
                                  if (!error) died();
                              });
    return keeper;
}

RuleKeeper::RuleKeeper(boost::asio::io_context& loop, pid_t process, int socket)
    : process_(process), stream_(socket, never), watch_(loop) {}

RuleKeeper::~RuleKeeper() {
    kill(process_, SIGKILL);
    waitpid(process_, nullptr, 0);
    (void)runtime::ask_program({"nft", "delete", "table", "ip", service::fallback_table_name});
}

Result<void> RuleKeeper::restore_fallback() {
    if (runtime::ask_program({"nft", "list", "table", "ip", service::fallback_table_name}))
        return {};
    return run(service::fallback_table());
}

Result<void> RuleKeeper::run(const std::string& line) {
    stream_.set_deadline(runtime::now() + nft_longest);
    const Result<void> sent = stream_.write(line + "\n" + std::string(closing_command));
    std::string output;
    while (!has_closing_line(output)) {
        const std::string more = sent ? stream_.read_some().value_or("") : "";
        if (more.empty()) {
            kill(process_, SIGKILL);
            return fail("nft does not answer: " + one_line(output, nft_complaint_bytes_max));
        }
        output += more;
    }
    // Prompts and an echo of the command may precede the error.
    const std::size_t error = output.find("Error");
    if (error == std::string::npos) return {};
    return fail("nft refuses the rules: " +
                one_line(output.substr(error), nft_complaint_bytes_max));
}

}  // namespace scrimp::app
