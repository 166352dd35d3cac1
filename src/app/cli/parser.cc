#include "app/cli/parser.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <map>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "app/cli/verb.h"
#include "base/ascii.h"
#include "base/quoting.h"
#include "plan/input/unknown_words.h"
#include "text/canonical.h"
#include "text/edited_text.h"

namespace scrimp::app {
namespace {

/// For other flags, an empty value would silently select the default, such as all applications.
constexpr auto flags_of_free_text =
    std::to_array<std::string_view>({"--reason", "--label", "--email"});

/// Word processors and web pages replace "--" and quotes, and a shell passes the result on as text.
Result<void> check_not_typographic(std::string_view word) {
    const bool is_dash = (word >= "\u2010" && word < "\u2016") || word.starts_with("\u2212");
    if (!is_dash && !starts_with_curly_quote(word)) return {};
    return fail(is_dash ? "an argument begins with a typographic dash; type -- instead"
                        : "an argument begins with a typographic quote; type ' instead");
}

Result<std::string> switch_value(const std::string& flag, const std::string& typed) {
    // These are Go's short forms.
    if (typed == "1" || lower(typed) == "t") return "true";
    if (typed == "0" || lower(typed) == "f") return "false";
    const Result<Json> value = canonical::flag(typed);
    if (value) return value->get<bool>() ? "true" : "false";
    return fail(flag + " is a switch, so its value must be true or false, not " + in_quotes(typed));
}

/// Option::get_name() is empty for a hidden option.
std::string long_name(const CLI::Option& option) {
    return "--" + option.get_single_name();
}

std::vector<std::string_view> command_names(const CLI::App& parent) {
    std::vector<std::string_view> names;
    for (const CLI::App* const each : parent.get_subcommands({})) names.push_back(each->get_name());
    return names;
}

/// Rejects what CLI11 would drop or misread, and writes each flag in the form that CLI11 expects.
class WordChecker {
  public:
    WordChecker(const CLI::App& cli, std::vector<std::string>& words)
        : command_(&cli), words_(words) {}

    Result<void> run() {
        for (; at_ < words_.size() && words_[at_] != "--"; ++at_) {
            const std::string& word = words_[at_];
            const bool is_flag = word.size() > 1 && word[0] == '-' && !ascii::is_digit(word[1]);
            const Result<void> checked = check_not_typographic(word).and_then(
                [&] { return is_flag ? check_flag() : check_argument(word); });
            if (!checked) return checked;
        }
        return {};
    }

    /// The command that the checked words name.
    [[nodiscard]] const CLI::App& command() const { return *command_; }
    [[nodiscard]] std::string help_command() const {
        return name_.empty() ? "scrimplb --help-all" : "scrimplb help" + name_;
    }

  private:
    Result<void> check_argument(const std::string& word) {
        if (word.empty()) return fail("an argument is empty");
        const std::vector<const CLI::App*> commands = command_->get_subcommands({});
        if (commands.empty()) return {};
        const auto found = std::ranges::find_if(
            commands, [&word](const CLI::App* each) { return each->check_name(word); });
        if (found == commands.end()) {
            const auto advice = name_.empty() ? plan::advice_for_command : plan::spelling_advice;
            return fail(fmt::format("there is no command {}.{}",
                                    in_quotes(trimmed(name_ + " " + word)),
                                    advice(word, command_names(*command_))));
        }
        command_ = *found;
        name_ += " " + command_->get_name();
        values_.erase(command_->get_parent()->get_help_ptr());
        if (values_.empty()) return {};
        return fail(fmt::format("write {} after the command", long_name(*values_.begin()->first)));
    }

    Result<void> check_flag() {
        std::string& word = words_[at_];
        if (word.size() > 2 && word[1] != '-') {
            // "-n20" is a short flag with its value.
            word.insert(ascii::is_digit(word[2]) ? 2 : 0, ascii::is_digit(word[2]) ? "=" : "-");
        }
        const std::size_t equals = word.find('=');
        const std::string flag = word.substr(0, equals);
        const CLI::Option* const option = command_->get_option_no_throw(flag);
        if (option == nullptr) return unknown_flag(flag);

        std::optional<std::string> value;
        if (equals != std::string::npos) value = word.substr(equals + 1);
        if (option->get_items_expected_max() == 0) {
            const Result<std::string> state = switch_value(flag, value.value_or("true"));
            if (!state) return tl::unexpected(state.error());
            if (value) word = long_name(*option) + "=" + *state;
            return check_not_repeated(*option, *state);
        }
        if (value) {
            word = flag;
            words_.insert(words_.begin() + static_cast<std::ptrdiff_t>(++at_), *value);
        } else if (at_ + 1 < words_.size() && !words_[at_ + 1].starts_with("--")) {
            value = words_[++at_];
        }
        if (!value || (value->empty() && std::ranges::count(flags_of_free_text, flag) == 0))
            return fail(flag + " needs a value");
        // The options of a site check their own repetitions.
        const bool is_list = option->get_items_expected_max() > 1 || option->get_trigger_on_parse();
        return check_not_typographic(*value).and_then(
            [&] { return is_list ? Result<void>() : check_not_repeated(*option, *value); });
    }

    Result<void> check_not_repeated(const CLI::Option& option, const std::string& value) {
        const std::string& first = values_.try_emplace(&option, value).first->second;
        // Without a command, the last value applies, as it does in the Go program.
        if (first == value || name_.empty()) return {};
        return fail(long_name(option) + " is given twice, with different values");
    }

    [[nodiscard]] Result<void> unknown_flag(const std::string& flag) const {
        std::vector<std::string_view> names;
        for (const CLI::Option* const each : command_->get_options())
            names.insert(names.end(), each->get_lnames().begin(), each->get_lnames().end());
        return fail(fmt::format("`scrimplb{}` has no flag {}.{}", name_, in_quotes(flag),
                                plan::advice_for_option(trimmed(flag, "-"), names)));
    }

    const CLI::App* command_;
    std::string name_;  ///< The command's words, each after a space.
    std::vector<std::string>& words_;
    std::size_t at_ = 0;
    std::map<const CLI::Option*, std::string> values_;
};

}  // namespace

std::optional<int> parse_command_line(CLI::App& cli, std::vector<std::string> words) {
    WordChecker checker(cli, words);
    Result<void> parsed = checker.run();
    try {
        if (parsed) cli.parse(std::vector<std::string>(words.rbegin(), words.rend()));
    } catch (const CLI::ParseError& error) {
        if (error.get_exit_code() == 0) return cli.exit(error);
        const std::vector<std::string_view> choices = command_names(checker.command());
        parsed = fail(choices.empty() || &checker.command() == &cli
                          ? printable_message(error.what(), 500)
                          : fmt::format("a command is needed: {}", fmt::join(choices, ", ")));
    }
    if (parsed) return std::nullopt;
    report_error(parsed.error().message);
    std::fprintf(stderr, "For help, run: %s\n", checker.help_command().c_str());
    return exit_usage;
}

}  // namespace scrimp::app
