#include "plan/containers/redirect_pattern.h"

#include <algorithm>
#include <optional>
#include <regex>
#include <set>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"
#include "plan/containers/labels.h"

namespace scrimp::plan {
namespace {

// These bound the time of std::regex, which backtracks.
constexpr std::size_t pattern_bytes_max = 200;
constexpr std::size_t origin_bytes_max = 100;
constexpr std::size_t spellings_max = 32;
constexpr std::ptrdiff_t runs_max = 2;

/// Stands for characters that repeat, as in `.*` and `[^/]+`.
constexpr char any_run = '\1';

/// Empty: the pattern has more than text, groups, alternatives and runs.
using Spellings = std::vector<std::string>;

Spellings take_alternatives(std::string_view& rest);

Spellings take_atom(std::string_view& rest) {
    if (skip(rest, "(?:") || skip(rest, "(")) {
        const Spellings inner = take_alternatives(rest);
        return skip(rest, ")") ? inner : Spellings();
    }
    const bool is_escaped = skip(rest, "\\");
    if (rest.empty()) return {};
    const char first = rest.front();
    rest.remove_prefix(1);
    const bool is_class = !is_escaped && first == '[';
    const std::string_view members = is_class ? take_until(rest, ']') : std::string_view(&first, 1);
    if (skip(rest, "*") || skip(rest, "+")) {
        skip(rest, "?");
        return {std::string(1, any_run)};
    }
    const bool is_text = is_escaped ? !ascii::is_alphanumeric_or("", first)
                                    : is_class || ascii::is_alphanumeric_or("./:_-~", first);
    return is_text && members.size() == 1 ? Spellings{std::string(members)} : Spellings();
}

Spellings take_alternatives(std::string_view& rest) {
    Spellings all;
    do {
        Spellings heads{""};
        while (!rest.empty() && !rest.starts_with('|') && !rest.starts_with(')')) {
            if (skip(rest, "^") || skip(rest, "$")) continue;
            Spellings tails = take_atom(rest);
            if (tails.empty()) return {};
            if (skip(rest, "?")) tails.emplace_back();
            if (all.size() + heads.size() * tails.size() > spellings_max) return {};
            for (const std::string& head : std::exchange(heads, {})) {
                for (const std::string& tail : tails) heads.push_back(head + tail);
            }
        }
        all.insert(all.end(), heads.begin(), heads.end());
    } while (skip(rest, "|"));
    return all;
}

/// Each may end with a run. Empty if the pattern is not understood.
std::set<std::string> paths_in_pattern(std::string_view pattern) {
    if (pattern.size() > pattern_bytes_max) return {};
    std::set<std::string> paths;
    for (const std::string& each : take_alternatives(pattern)) {
        const std::size_t scheme = each.find("://");
        const std::string path = each.substr(
            std::min(each.find('/', scheme == std::string::npos ? 0 : scheme + 3), each.size()));
        const std::size_t unbound = scheme == std::string::npos ? 0 : each.find(any_run);
        const bool is_anywhere =
            path.empty() && each.find_first_not_of(any_run, unbound) != std::string::npos;
        const bool has_inner_run =
            path.find_first_not_of(any_run, path.find(any_run)) != std::string::npos;
        if (is_anywhere || has_inner_run || each.find('?') != std::string::npos ||
            std::ranges::count(each, any_run) > runs_max)
            return {};
        paths.insert(path);
    }
    return pattern.empty() ? paths : std::set<std::string>();
}

}  // namespace

Result<std::vector<PathRedirect>> redirects_of(const RedirectPattern& pattern,
                                               const std::string& origin) try {
    const std::set<std::string> paths = paths_in_pattern(pattern.regex);
    if (paths.empty() || origin.size() > origin_bytes_max) return unsupported_label(pattern.label);
    const std::regex regex(pattern.regex);
    std::string replacement = pattern.replacement;
    for (const std::string digit : {"1", "2", "3", "4"})
        replace_all(replacement, "${" + digit + "}", "$0" + digit);
    const auto target_of = [&](const std::string& path) {
        std::string target = std::regex_replace(origin + path, regex, replacement,
                                                std::regex_constants::format_first_only);
        if (target.starts_with('/')) target.insert(0, origin);
        return target == origin + path ? std::nullopt : std::optional(target);
    };
    std::vector<PathRedirect> redirects;
    for (const std::string& spelled : paths) {
        const bool has_run = spelled.ends_with(any_run);
        const std::string path = spelled.empty() ? "/" : spelled.substr(0, spelled.find(any_run));
        const std::string prefix = path.substr(0, path.size() - (path.ends_with('/') ? 1 : 0));
        const std::string below = prefix + "/x0/y";
        // Clients ask for nothing below such a path, and no redirect there is meant as a guard.
        const auto deeper =
            !has_run && path.starts_with("/.well-known/") ? std::nullopt : target_of(below);
        if (deeper && deeper->ends_with(below)) {
            redirects.push_back({prefix, deeper->substr(0, deeper->size() - below.size()), true});
        } else if (deeper || (has_run && (target_of(path + "x") || target_of(path + "0")))) {
            return unsupported_label(pattern.label);
        } else if (const auto target = target_of(path)) {
            redirects.push_back({path, *target});
        }
    }
    return redirects;
} catch (const std::regex_error&) {
    return unsupported_label(pattern.label);
}

}  // namespace scrimp::plan
