#include "app/setup/command_options.h"

#include <termios.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <iostream>
#include <thread>

#include "base/strings.h"
#include "base/unescape.h"
#include "plan/sites/waiting.h"
#include "runtime/host/own_container.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

/// Reads until the terminal has been quiet for half a second, including a last line without its
/// end. Otherwise the shell would run those lines, and keep them in its history.
std::string rest_of_paste(termios mode) {
    constexpr cc_t quiet_deciseconds = 5;
    constexpr std::size_t kept_bytes_max = std::size_t{64} * 1024;
    mode.c_lflag &= ~tcflag_t{ICANON};
    mode.c_cc[VMIN] = 0;
    mode.c_cc[VTIME] = quiet_deciseconds;
    std::string text;
    if (tcsetattr(STDIN_FILENO, TCSANOW, &mode) != 0) return text;
    std::array<char, 4096> some{};
    for (ssize_t got = 0; (got = read(STDIN_FILENO, some.data(), some.size())) > 0;) {
        if (text.size() < kept_bytes_max) text.append(some.data(), static_cast<std::size_t>(got));
    }
    return text;
}

}  // namespace

void CommandOptions::report(std::string_view topic, const std::string& text) const {
    std::FILE* const out = print_only ? stderr : stdout;
    // These topics show the contents of a user's file, which must not be adapted.
    const bool shows_file = topic == "wrote" || topic == "would write";
    const std::string shown =
        shows_file ? unescaped(text) : runtime::with_local_commands(unescaped(text));
    std::fprintf(out, "%-12s %s\n", std::string(topic).c_str(), shown.c_str());
    std::fflush(out);
}

void CommandOptions::warn(const std::string& text) {
    CommandOptions{.print_only = true}.report("warning", text);
}

Result<void> CommandOptions::retry(const std::function<Result<void>()>& attempt) const {
    plan::RetrySchedule schedule(runtime::now(), timeout);
    while (true) {
        Result<void> result = attempt();
        if (result) return result;
        const auto next = schedule.after_failure(runtime::now(), result.error().message);
        if (!next) return result;
        if (next->reports_reason) report("waiting", result.error().message);
        std::this_thread::sleep_for(next->pause);
    }
}

std::optional<std::string> ask_person(const std::string& question, Answer kind) {
    termios usual{};
    if (tcgetattr(STDIN_FILENO, &usual) != 0) return std::nullopt;
    termios hidden = usual;
    hidden.c_lflag = (hidden.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
    if (kind != Answer::Shown) tcsetattr(STDIN_FILENO, TCSANOW, &hidden);
    std::cerr << question + ' ';
    std::string answer;
    std::getline(std::cin, answer);
    if (kind == Answer::Pasted) answer += "\n" + rest_of_paste(hidden);
    tcsetattr(STDIN_FILENO, TCSANOW, &usual);
    const std::string_view given = trimmed(answer);
    return given.empty() ? std::nullopt : std::optional<std::string>(given);
}

bool is_confirmed(const std::string& statement) {
    const std::string answer = lower(ask_person(statement + ". Go on? [y/N]").value_or(""));
    return answer == "y" || answer == "yes";
}

}  // namespace scrimp::app
