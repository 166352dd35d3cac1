#include "plan/hints/hints.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "plan/hints/foreign_commands.h"
#include "plan/hints/foreign_options.h"
#include "plan/hints/repair.h"
#include "plan/hints/set_hints.h"
#include "plan/hints/words.h"

namespace scrimp::plan {
namespace {

/// Enough for a typo in a noun before a synonym of a synonym. It also ends a cycle in the table.
constexpr int rewrites_max = 6;

/// The command line with `replacement` in place of its first `count` words.
CommandLine replaced(CommandLine line, std::size_t count, std::string_view replacement = {}) {
    auto at = line.words.erase(line.words.begin(),
                               line.words.begin() + static_cast<std::ptrdiff_t>(count));
    while (!replacement.empty()) {
        std::string_view word = take_word(replacement);
        if (skip(word, "--")) {
            line.flags.push_back({std::string(word)});
        } else {
            at = line.words.emplace(at, word) + 1;
        }
    }
    return line;
}

/// The number of words that the row matches, or 0.
std::size_t matched_words(const ForeignCommand& row, const CommandLine& line) {
    std::size_t count = 0;
    for (std::string_view pattern = row.words; !pattern.empty(); ++count) {
        if (count == line.words.size() || !is_one_of(line.words[count], take_word(pattern)))
            return 0;
    }
    return row.needs.empty() || has_argument(row.needs, replaced(line, count)) ? count : 0;
}

/// The longest of our commands with which the line begins, and the number of its words.
std::pair<const CommandSyntax*, std::size_t> command_of(const CommandLine& line,
                                                        const Grammar& grammar) {
    const CommandSyntax* command = nullptr;
    std::size_t count = 0;
    for (; count < line.words.size(); ++count) {
        const std::string group = command == nullptr ? "" : command->name + " ";
        const CommandSyntax* const longer = grammar.find_command(group + line.words[count]);
        if (longer == nullptr || longer->name.empty()) break;
        command = longer;
    }
    return {command, count};
}

/// Our commands, and then the first words of the table.
std::vector<std::string_view> known_first_words(const Grammar& grammar) {
    std::vector<std::string_view> words = grammar.commands_in("");
    for (const ForeignCommand& row : foreign_commands()) {
        for (const std::string_view word :
             alternatives_of(row.words.substr(0, row.words.find(' ')))) {
            if (std::ranges::count(words, word) == 0) words.push_back(word);
        }
    }
    return words;
}

/// Rewrites a command line step by step, until it is one of our commands or a row has advice.
class HintFinder {
  public:
    explicit HintFinder(const Grammar& grammar) : grammar_(grammar) {}

    std::optional<Hint> find(const CommandLine& line) {
        if (line.words.empty()) return without_words(line);
        const auto [command, count] = command_of(line, grammar_);
        const bool is_group = command != nullptr && !grammar_.commands_in(command->name).empty();
        if (rewrites_ == 0 && (command == nullptr || (is_group && count < line.words.size()))) {
            unknown_ = line.words[count];
            problem_ = fmt::format("there is no {} command",
                                   in_quotes((is_group ? command->name + " " : "") + unknown_));
        }
        if (command != nullptr && !is_group && is_one_of(command->name, "set|unset")) {
            if (auto hint = hint_for_set(command->name, replaced(line, 1), grammar_)) return hint;
        }
        if (is_group) {
            if (auto hint = in_group(*command, replaced(line, count))) return hint;
        }
        if (auto hint = after_noun(line)) return hint;
        // A row for one of our commands is about its arguments, so it must not hide other errors.
        if (command == nullptr || is_group || (rewrites_ == 0 && !fits(*command, line, count))) {
            if (auto hint = from_table(line, command)) return hint;
        }
        if (command == nullptr) return unknown_command(line);
        if (is_group) return choices_of(*command);
        Repair repair = repair_command(*command, replaced(line, count), grammar_);
        if (!repair.is_changed && rewrites_ == 0) return std::nullopt;
        return std::move(repair.hint);
    }

    /// Why the first word is not a command. This takes precedence over the hint's own problem.
    [[nodiscard]] const std::string& problem() const { return problem_; }

    std::optional<Hint> apply(const ForeignCommand& row, const CommandLine& line,
                              std::size_t count) {
        if (row.synonym.empty())
            return Hint{"", fill_advice(row.advice, replaced(line, count), grammar_)};
        if (row.synonym == "version" || row.synonym.starts_with("--"))
            return Hint{"", suggest_command({{std::string(row.synonym)}})};
        return rewrite(replaced(line, count, row.synonym));
    }

  private:
    /// Whether the number of arguments is right for the command. `serve` and `unset` have a second
    /// argument that the parser does not require.
    static bool fits(const CommandSyntax& command, const CommandLine& line, std::size_t count) {
        const std::size_t given = line.words.size() - count + line.after_dashes.size();
        const std::size_t least =
            is_one_of(command.name, "serve|unset") ? 2 : command.required.size();
        return given >= least && given <= command.arguments_max;
    }

    std::optional<Hint> rewrite(const CommandLine& line) {
        return ++rewrites_ > rewrites_max ? std::nullopt : find(line);
    }

    /// A lone flag may be a command elsewhere, as in `nginx -t`.
    std::optional<Hint> without_words(CommandLine line) {
        const CommandSyntax* const program = grammar_.find_command("");
        const auto unknown = std::ranges::find_if(line.flags, [program](const TypedFlag& flag) {
            return find_flag(program->flags, flag.name) == nullptr;
        });
        if (unknown == line.flags.end()) return std::nullopt;
        problem_ = fmt::format("there is no {} option", in_quotes(unknown->text()));
        line.words = {unknown->name.size() == 1 ? unknown->text() : unknown->name};
        if (unknown->value) line.words.push_back(*unknown->value);
        line.flags.erase(unknown);
        if (command_of(line, grammar_).first != nullptr) return rewrite(line);
        if (auto hint = from_table(line, nullptr)) return hint;
        return Hint{"", "To list the commands and options:\n  scrimplb --help-all\n"};
    }

    std::optional<Hint> from_table(const CommandLine& line, const CommandSyntax* command) {
        CommandLine named = line;
        if (command != nullptr && command->name.find(' ') == std::string::npos)
            named.words[0] = command->name;
        for (const ForeignCommand& row : foreign_commands()) {
            for (const CommandLine* const each : {&line, &std::as_const(named)}) {
                if (const std::size_t count = matched_words(row, *each); count > 0)
                    return apply(row, *each, count);
            }
        }
        return std::nullopt;
    }

    /// `site add …`, `add site …`, `list nodes`, `restart nginx` and `SITE logs`.
    std::optional<Hint> after_noun(CommandLine line) {
        std::vector<std::string>& words = line.words;
        if (words.size() < 2) return std::nullopt;
        const auto is_command = [this](const std::string& word) {
            return std::ranges::count(known_first_words(grammar_), normalized_word(word)) > 0;
        };
        if (is_one_of(words[0], site_nouns) && is_command(words[1]))
            return rewrite(replaced(line, 1));
        if (is_one_of(words[0], "list|ls|show|get") && is_one_of(words[1], listed_nouns))
            return rewrite(replaced(line, 1));
        // As with systemctl, the argument may name the proxy, or this program.
        const bool is_proxy = std::ranges::count(grammar_.proxies, normalized_word(words[1])) > 0;
        if (is_proxy && is_one_of(words[0], "setup|init|install"))
            return rewrite(replaced(line, 2, "setup balancer --" + normalized_word(words[1])));
        if (words.size() == 2 && (is_proxy || is_one_of(words[1], "scrimplb|all")) &&
            is_one_of(words[0], "start|stop|restart|reload|status|enable|disable|test|check"))
            return rewrite(replaced(line, 2, words[0]));
        if (looks_like_site(words[0]) && is_command(words[1])) {
            std::swap(words[0], words[1]);
            return rewrite(line);
        }
        if (words.size() == 2 || !is_one_of(words[1], site_nouns) || !looks_like_site(words[2]))
            return std::nullopt;
        words.erase(words.begin() + 1);
        return rewrite(line);
    }

    /// `maintenance SITE on`, `maintenance enable` and `config histroy`.
    std::optional<Hint> in_group(const CommandSyntax& group, CommandLine rest) {
        const std::vector<std::string_view> choices = grammar_.commands_in(group.name);
        for (auto word = rest.words.begin(); word != rest.words.end(); ++word) {
            std::string choice = normalized_word(*word);
            if (const auto on = switch_value(choice)) choice = *on ? "on" : "off";
            if (std::ranges::count(choices, choice) == 0) continue;
            rest.words.erase(word);
            return rewrite(replaced(rest, 0, group.name + " " + choice));
        }
        if (rest.words.empty()) return std::nullopt;
        if (const auto corrected = corrected_word(rest.words[0], choices)) {
            set_typo(*corrected);
            return rewrite(replaced(rest, 1, fmt::format("{} {}", group.name, *corrected)));
        }
        if (group.name != "maintenance" || !looks_like_site(rest.words[0])) return std::nullopt;
        return rewrite(replaced(rest, 0, "maintenance on"));
    }

    [[nodiscard]] std::optional<Hint> choices_of(const CommandSyntax& group) const {
        if (problem_.empty()) return std::nullopt;
        return Hint{"", fmt::format("To see the choices:\n  scrimplb help {}\n", group.name)};
    }

    std::optional<Hint> unknown_command(const CommandLine& line) {
        const std::string word = normalized_word(line.words[0]);
        if (!word.empty() && grammar_.find_command(word) != nullptr) return correct(line, word);
        if (looks_like_site(word) || looks_like_target(word))
            return rewrite(replaced(line, 0, has_argument("port", line) ? "serve" : "explain"));
        // Other groups have general words such as `add`, which would mislead.
        if (grammar_.find_command("config " + word) != nullptr)
            return correct(line, "config " + word);
        const ForeignOption* const option = find_foreign_option("set", word, std::nullopt);
        if (find_flag(grammar_.site_options, word) != nullptr || grammar_.has_setting(word) ||
            (option != nullptr && option->applies_to_sites() && word.size() > 2)) {
            CommandLine with_site = line;
            if (line.words.size() == 1 && !grammar_.has_setting(word))
                with_site = replaced(line, 0, "SITE");
            return rewrite(replaced(with_site, 0, "set"));
        }
        for (const auto& words : {grammar_.commands_in(""), known_first_words(grammar_)}) {
            const auto corrected = corrected_word(word, words);
            if (corrected && corrected != word) return correct(line, *corrected);
        }
        // An option without its dash, as in `ratelimit SITE 5/s`.
        for (const FlagSyntax& each : grammar_.site_options) {
            const std::string_view name = each.name;
            if (line.words.size() > 1 && corrected_word(word, {&name, 1}) &&
                word.size() + 1 >= name.size())
                return rewrite(replaced(line, 1, "set " + each.name));
        }
        // Two words in one, as in `list-sites` and `add-site`.
        const std::size_t dash = word.find('-');
        if (dash != std::string::npos &&
            is_one_of(word.substr(dash + 1),
                      std::string(site_nouns) + "|" + std::string(listed_nouns)))
            return rewrite(replaced(line, 1, word.substr(0, dash) + " " + word.substr(dash + 1)));
        return Hint{"", "To list all commands:\n  scrimplb --help-all\n"};
    }

    std::optional<Hint> correct(const CommandLine& line, std::string_view command) {
        if (grammar_.find_command(command) != nullptr) set_typo(command);
        CommandLine corrected = replaced(line, 1, command);
        // The corrected command may still be a misuse, as in `Routes SITE`.
        const auto [own, count] = command_of(corrected, grammar_);
        if (own != nullptr && !fits(*own, corrected, count)) {
            if (auto hint = from_table(corrected, own)) return hint;
        }
        return rewrite(corrected);
    }

    void set_typo(std::string_view meant) {
        if (rewrites_ == 0) {
            problem_ =
                fmt::format("there is no {}; did you mean '{}'?", in_quotes(unknown_), meant);
        }
    }

    const Grammar& grammar_;
    std::string unknown_;
    std::string problem_;
    int rewrites_ = 0;
};

/// Returns the guard that a typed word or flag may stand for, or an empty string.
std::string guard_named_by(std::string_view word, const Grammar& grammar) {
    const std::string name = normalized_word(trimmed(word.substr(0, word.find('=')), "-"));
    const ForeignOption* const row = find_foreign_option("", name, true);
    const std::vector<std::string_view> guards(grammar.guards.begin(), grammar.guards.end());
    const std::string_view ours =
        row != nullptr ? row->ours : corrected_word(name, guards).value_or("");
    return std::ranges::count(guards, ours) > 0 ? std::string(ours) : "";
}

/// Removes advice that would serve a site without a guard that was typed.
std::optional<Hint> without_dropped_guard(std::optional<Hint> hint,
                                          std::span<const std::string> typed,
                                          const Grammar& grammar) {
    if (!hint || hint->advice.find("  scrimplb serve ") == std::string::npos) return hint;
    for (const std::string& word : typed) {
        const std::string guard = guard_named_by(word, grammar);
        if (hint->advice.find(guard) != std::string::npos) continue;
        hint->advice = fmt::format(
            "To protect a site, use --{} of this command:\n  scrimplb help serve\n", guard);
        break;
    }
    return hint;
}

std::optional<Hint> find_for_rejected(std::span<const std::string> typed, const Grammar& grammar) {
    CommandLine line = CommandLine::split(typed, grammar);
    // The user of `help certs` wants to know the command, and nginx's `-s` comes before one.
    std::erase_if(line.flags, [](const TypedFlag& flag) { return is_one_of(flag.name, "h|help"); });
    const bool is_signal = !typed.empty() && typed.front() == "-s" && !line.words.empty();
    if (is_signal) line.flags.erase(line.flags.begin());
    HintFinder finder(grammar);
    std::optional<Hint> hint = finder.find(line);
    if (is_signal && !hint) hint = Hint{"", suggest_command(line)};
    if (finder.problem().empty()) return hint;
    return Hint{finder.problem(), hint ? hint->advice : ""};
}

std::optional<Hint> find_for_accepted(std::span<const std::string> typed, const Grammar& grammar) {
    const CommandLine line = CommandLine::split(typed, grammar);
    if (line.words.empty()) return std::nullopt;
    for (const ForeignCommand& row : foreign_commands()) {
        const std::size_t count = row.rejection.empty() ? 0 : matched_words(row, line);
        if (count == 0) continue;
        const std::optional<Hint> hint = HintFinder(grammar).apply(row, line, count);
        return Hint{std::string(row.rejection), hint ? hint->advice : ""};
    }
    if (line.words[0] == "join" && line.words.back().starts_with("scrimp_")) {
        return Hint{"`join` takes the address of a node, not an invitation",
                    "Run this command, and paste the invitation when it asks:\n"
                    "  scrimplb setup backend\n"};
    }
    if (!is_one_of(line.words[0], "set|unset")) return std::nullopt;
    return hint_for_set(line.words[0], replaced(line, 1), grammar);
}

}  // namespace

std::optional<Hint> hint_for_rejected(std::span<const std::string> typed, const Grammar& grammar) {
    return without_dropped_guard(find_for_rejected(typed, grammar), typed, grammar);
}

std::optional<Hint> hint_for_accepted(std::span<const std::string> typed, const Grammar& grammar) {
    return without_dropped_guard(find_for_accepted(typed, grammar), typed, grammar);
}

}  // namespace scrimp::plan
