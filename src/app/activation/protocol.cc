#include "app/activation/protocol.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <ranges>
#include <utility>

#include "base/strings.h"
#include "proxy/engines.h"
#include "runtime/host/files.h"
#include "runtime/host/unix_stream.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr std::string_view greeting = "scrimplb 1 ";

constexpr std::array<std::pair<std::string_view, ActivationVerb>, 19> verb_names = {
    {{"check", ActivationVerb::Check},
     {"activate", ActivationVerb::Activate},
     {"patch", ActivationVerb::Patch},
     {"status", ActivationVerb::Status},
     {"certificates", ActivationVerb::Certificates},
     {"request", ActivationVerb::Request},
     {"store", ActivationVerb::Store},
     {"sites", ActivationVerb::Sites},
     {"logs", ActivationVerb::Logs},
     {"rotate", ActivationVerb::Rotate},
     {"limit", ActivationVerb::Limit},
     {"disconnect", ActivationVerb::Disconnect},
     {"reclaim", ActivationVerb::Reclaim},
     {"overdue", ActivationVerb::Overdue},
     {"firewall", ActivationVerb::Firewall},
     {"sweep", ActivationVerb::Sweep},
     {"divert", ActivationVerb::Divert},
     {"restore", ActivationVerb::Restore},
     {"bans", ActivationVerb::Bans}}};
constexpr std::array<std::pair<std::string_view, ActivationFate>, 3> fate_names = {
    {{"done", ActivationFate::Done},
     {"refused", ActivationFate::Refused},
     {"failed", ActivationFate::Failed}}};

bool takes_text(ActivationVerb verb) {
    return verb != ActivationVerb::Status && verb != ActivationVerb::Certificates &&
           verb != ActivationVerb::Sites && verb != ActivationVerb::Rotate &&
           verb != ActivationVerb::Limit && verb != ActivationVerb::Reclaim &&
           verb != ActivationVerb::Divert && verb != ActivationVerb::Restore &&
           verb != ActivationVerb::Overdue;
}

/// "scrimplb 1 WORD BYTES", the first line of both requests and responses.
struct GreetingLine {
    std::string_view word;
    std::size_t bytes = 0;
};

Result<GreetingLine> parse_greeting(std::string_view text) {
    const auto complaint = [text] {
        return fail("'" + printable(text, activation_head_bytes_max) +
                    "' is not of the form 'scrimplb 1 WORD BYTES'");
    };
    if (text.size() > activation_head_bytes_max || !text.starts_with(greeting)) return complaint();
    const std::string_view rest = text.substr(greeting.size());
    const std::size_t space = rest.find(' ');
    if (space == std::string_view::npos) return complaint();
    GreetingLine line{.word = rest.substr(0, space)};
    const std::string_view digits = rest.substr(space + 1);
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), line.bytes);
    if (read.ec != std::errc() || read.ptr != digits.data() + digits.size()) return complaint();
    return line;
}

std::string encode_greeting(std::string_view word, std::size_t bytes) {
    return std::string(greeting) + std::string(word) + " " + std::to_string(bytes) + "\n";
}

}  // namespace

std::string_view name_of(ActivationVerb verb) {
    for (const auto& [name, each] : verb_names) {
        if (each == verb) return name;
    }
    return "unknown";
}

Result<ActivationVerb> parse_activation_verb(std::string_view word) {
    for (const auto& [name, verb] : verb_names) {
        if (name == word) return verb;
    }
    return fail("'" + printable(word, activation_head_bytes_max) + "' is none of " +
                shortened_list(std::views::keys(verb_names)));
}

std::string encode_activation_head(const ActivationHead& head) {
    return encode_greeting(name_of(head.verb), head.bytes);
}

Result<ActivationHead> parse_activation_head(std::string_view text) {
    const auto line = parse_greeting(text);
    if (!line) return tl::unexpected(line.error());
    const auto verb = parse_activation_verb(line->word);
    if (!verb) return tl::unexpected(verb.error());
    const std::size_t most = takes_text(*verb) ? activation_text_bytes_max : 0;
    if (line->bytes > most) {
        return fail("a text of " + std::to_string(line->bytes) + " bytes; the most is " +
                    std::to_string(most));
    }
    return ActivationHead{*verb, line->bytes};
}

std::string encode_activation_answer(const ActivationAnswer& answer) {
    const std::string_view text =
        std::string_view(answer.text).substr(0, activation_answer_bytes_max);
    for (const auto& [name, fate] : fate_names) {
        if (fate == answer.fate) return encode_greeting(name, text.size()) + std::string(text);
    }
    return {};
}

Result<ActivationAnswer> parse_activation_answer(std::string_view bytes) {
    const std::size_t newline = bytes.find('\n');
    if (newline == std::string_view::npos)
        return fail("the response is empty or its first line is incomplete");
    const auto line = parse_greeting(bytes.substr(0, newline));
    if (!line) return tl::unexpected(line.error());
    const std::string_view text = bytes.substr(newline + 1);
    if (text.size() != line->bytes) return fail("the answer does not have its declared length");
    for (const auto& [name, fate] : fate_names) {
        if (name == line->word) return ActivationAnswer{fate, std::string(text)};
    }
    return fail("'" + printable(line->word, activation_head_bytes_max) +
                "' is not an answer that this version understands");
}

Result<ActivationAnswer> ask_helper(const std::string& socket, Duration longest,
                                    ActivationVerb verb, const std::string& text) {
    auto stream = runtime::UnixStream::connect(socket, runtime::now() + longest);
    if (!stream) {
        return fail(
            stream.error().message +
            "; check that scrimplb-activate.socket is started and that this user may write to it");
    }
    // A server that refuses this user does not read the text, so its answer matters more than an
    // error of write().
    const auto sent = stream->write(encode_activation_head({verb, text.size()}) + text);
    std::vector<runtime::SharedDescriptor> files = stream->receive_files();
    const auto bytes = stream->read(activation_answer_bytes_max + activation_head_bytes_max);
    if (bytes && !bytes->empty()) {
        Result<ActivationAnswer> answer = parse_activation_answer(*bytes);
        if (answer) answer->files = std::move(files);
        return answer;
    }
    if (!sent) return fail(socket + ": " + sent.error().message);
    return fail(socket + ": " + (bytes ? "no answer" : bytes.error().message));
}

namespace {

/// For manual use: two commands with their default timeouts. The daemon sets --timeout.
constexpr std::chrono::seconds question_longest{60};

constexpr const char* default_socket = "/run/scrimplb-activate.sock";

struct ActivationQuestion {
    std::string socket = default_socket;
    std::chrono::seconds timeout = question_longest;
    ActivationVerb verb{};
    std::string path;
};

Result<std::chrono::seconds> parse_timeout(const std::string& word) {
    std::int64_t count = 0;
    const char* const end = word.data() + word.size();
    const auto read = std::from_chars(word.data(), end, count);
    if (read.ec != std::errc() || read.ptr != end || count < 1 || count > activation_seconds_max) {
        return fail("--timeout: '" + word + "' is not a number of seconds from 1 to " +
                    std::to_string(activation_seconds_max));
    }
    return std::chrono::seconds{count};
}

Result<ActivationQuestion> parse_question(std::vector<std::string> words) {
    ActivationQuestion options;
    while (words.size() >= 2 && (words[0] == "--socket" || words[0] == "--timeout")) {
        if (words[0] == "--socket") {
            options.socket = words[1];
        } else if (const auto timeout = parse_timeout(words[1])) {
            options.timeout = *timeout;
        } else {
            return tl::unexpected(timeout.error());
        }
        words.erase(words.begin(), words.begin() + 2);
    }
    if (words.empty()) return fail("one of check, activate and status is needed");
    const auto verb = parse_activation_verb(words[0]);
    if (!verb) return tl::unexpected(verb.error());
    options.verb = *verb;
    const std::size_t wanted = takes_text(*verb) ? 2 : 1;
    if (words.size() != wanted) {
        return fail("'" + words[0] + "' takes " + (wanted == 1 ? "nothing more" : "one FILE"));
    }
    if (wanted == 2) options.path = words[1];
    return options;
}

Result<ActivationAnswer> put_question(const ActivationQuestion& options) {
    std::string text;
    if (!options.path.empty()) {
        auto read = runtime::read_file(options.path, activation_text_bytes_max);
        if (!read) return tl::unexpected(read.error());
        if (!*read) return fail("there is no file " + options.path);
        text = **std::move(read);
    }
    const std::string note = proxy::missing_input_note(text);
    auto answer = ask_helper(options.socket, options.timeout, options.verb, text + note);
    if (note.empty() || !answer || answer->fate != ActivationFate::Refused) return answer;
    // The helper takes its installed text without a note, even if an earlier version wrote it.
    auto plain = ask_helper(options.socket, options.timeout, options.verb, text);
    return plain && plain->fate == ActivationFate::Refused ? answer : plain;
}

}  // namespace

std::string activation_help() {
    return "usage: scrimplb activation [--socket PATH] [--timeout SECONDS] check FILE | activate "
           "FILE | patch FILE | status\n"
           "\n"
           "The helper can check a generated configuration, or activate it with a reload. It can\n"
           "also apply a change without a reload (patch), or show which version is installed.\n"
           "\n"
           "  --socket PATH   the helper's socket (default: " +
           std::string(default_socket) +
           ")\n"
           "  --timeout S     how long to wait for the response (default: " +
           std::to_string(question_longest.count()) +
           ")\n\nExample:\n  scrimplb activation status\n";
}

int ask_activation(const std::vector<std::string>& words) {
    if (words.size() == 1 && (words[0] == "--help" || words[0] == "-h")) {
        std::fputs(activation_help().c_str(), stdout);
        return 0;
    }
    const auto options = parse_question(words);
    if (!options) {
        std::fprintf(stderr, "scrimplb activation: %s\n%s", options.error().message.c_str(),
                     activation_help().c_str());
        return 2;
    }
    const auto answer = put_question(*options);
    if (!answer) {
        std::fprintf(stderr, "%s\n", answer.error().message.c_str());
        return 1;
    }
    const bool done = answer->fate == ActivationFate::Done;
    if (answer->fate == ActivationFate::Refused) std::fputs("refused: ", stderr);
    std::fwrite(answer->text.data(), 1, answer->text.size(), done ? stdout : stderr);
    if (!answer->text.empty() && !answer->text.ends_with('\n'))
        std::fputs("\n", done ? stdout : stderr);
    return done ? 0 : 1;
}

}  // namespace scrimp::app
