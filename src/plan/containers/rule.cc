#include "plan/containers/rule.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/replace.h"
#include "base/strings.h"

namespace scrimp::plan {
namespace {

using Places = std::set<RulePlace>;

constexpr int rule_depth_max = 16;
constexpr std::size_t rule_bytes_max = 16'000;

Result<Places> bounded(Places places) {
    if (places.size() <= rule_places_max) return places;
    return fail("has more than " + std::to_string(rule_places_max) + " domains and paths");
}

Result<Places> both(const Places& left, const Places& right, bool is_outline) {
    Places places;
    for (const RulePlace& a : left) {
        for (const RulePlace& b : right) {
            const bool is_double =
                (!a.host.empty() && !b.host.empty()) || (!a.path.empty() && !b.path.empty());
            if (is_double && !is_outline) {
                return fail("joins two hosts or two paths by &&; write ||");
            }
            places.insert({std::max(a.host, b.host), std::max(a.path, b.path)});
        }
    }
    return bounded(std::move(places));
}

/// The hosts that end as the pattern does: "*.example" for `^.+[.]example$`.
std::string hosts_of_pattern(std::string_view pattern) {
    std::string text = lower(trimmed(pattern, "$"));
    replace_all(text, "[.]", ".");
    replace_all(text, "\\.", ".");
    const std::size_t last = text.find_last_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-");
    const std::size_t dot = text.find('.', last + 1);
    const bool has_choice =
        text.find('|') != std::string::npos && text[last] != ')' && text[last] != '}';
    return has_choice || dot == std::string::npos ? "" : "*" + text.substr(dot);
}

/// The place around what a matcher matches. `name` is in lower case.
RulePlace outline_matcher(const std::string& name, std::string_view value, RuleOutline& outline) {
    if (name.starts_with("host")) {
        return {name.ends_with("regexp") ? hosts_of_pattern(value) : lower(trimmed(value, ".")),
                ""};
    }
    if (!name.starts_with("path")) {
        (name == "clientip" ? outline.has_client_ip : outline.has_condition) = true;
        return {};
    }
    if (name.ends_with("regexp")) return {};
    // Traefik 2 has patterns in braces.
    if (const std::size_t brace = value.find('{'); brace != std::string_view::npos)
        value = value.substr(0, value.rfind('/', brace) + 1);
    return {"", value == "/" ? "" : std::string(value)};
}

class RuleParser {
  public:
    /// With `outline`, all matchers are read, and its flags are set.
    explicit RuleParser(std::string_view rule, RuleOutline* outline = nullptr)
        : rest_(rule), outline_(outline) {}

    Result<Places> whole() {
        if (rest_.size() > rule_bytes_max)
            return fail("has more than " + std::to_string(rule_bytes_max) + " bytes");
        // In a list of Compose, quotes behind the `=` become part of the value.
        rest_ = trimmed(trimmed(rest_), "'\"");
        Result<Places> places = alternatives(0);
        return !places || trimmed(rest_).empty() ? places : unexpected_text();
    }

  private:
    bool take(std::string_view mark) {
        rest_ = trimmed(rest_);
        return skip(rest_, mark);
    }

    [[nodiscard]] Result<Places> unexpected_text() const {
        return fail(rest_.empty() ? "ends too early"
                                  : "cannot be read from " + in_quotes(rest_) + " on");
    }

    Result<Places> alternatives(int depth) {
        Places all;
        do {
            Result<Places> some = term(depth);
            while (some && take("&&")) {
                some = term(depth).and_then(
                    [&](const Places& next) { return both(*some, next, outline_ != nullptr); });
            }
            if (!some) return some;
            all.merge(*some);
        } while (all.size() <= rule_places_max && take("||"));
        return bounded(std::move(all));
    }

    Result<Places> term(int depth) {
        if (depth >= rule_depth_max) return fail("has too many parentheses");
        if (take("!")) {
            if (outline_ == nullptr)
                return fail("uses negation (!), but a site cannot exclude a path or a host");
            outline_->has_condition = true;
            return term(depth + 1).map([](const Places&) { return Places{RulePlace()}; });
        }
        Result<Places> places = take("(") ? alternatives(depth + 1) : matcher();
        return !places || take(")") ? places : unexpected_text();
    }

    /// Up to its closing parenthesis.
    Result<Places> matcher() {
        const auto is_letter = [](char c) { return ascii::is_alphanumeric_or("", c); };
        const std::string_view name(rest_.begin(), std::ranges::find_if_not(rest_, is_letter));
        rest_.remove_prefix(name.size());
        if (name.empty() || !take("(")) return unexpected_text();
        const bool is_host =
            equal_but_for_case(name, "Host") || equal_but_for_case(name, "HostSNI");
        if (outline_ == nullptr && !is_host && !equal_but_for_case(name, "PathPrefix")) {
            return fail("has " + in_quotes(name) + ", and only Host and PathPrefix are understood");
        }
        Places places;
        do {
            const char quote = take("`") ? '`' : take("\"") ? '"' : '\0';
            if (quote == '\0' || rest_.find(quote) == std::string_view::npos)
                return unexpected_text();
            const std::string_view value = trimmed(take_until(rest_, quote));
            if (value.empty())
                return fail("has an empty " + std::string(name) + "; is a variable not set?");
            places.insert(outline_ != nullptr ? outline_matcher(lower(name), value, *outline_)
                          : is_host           ? RulePlace{lower(value), ""}
                                    : RulePlace{"", value == "/" ? "" : std::string(value)});
        } while (take(","));
        return bounded(std::move(places));
    }

    std::string_view rest_;
    RuleOutline* outline_;
};

}  // namespace

Result<std::set<RulePlace>> parse_rule(std::string_view rule) {
    return RuleParser(rule).whole().and_then([](const Places& places) -> Result<Places> {
        if (places.begin()->host.empty())
            return fail("matches any host; add a Host with && to each path");
        return places;
    });
}

Result<RuleOutline> outline_rule(std::string_view rule) {
    RuleOutline outline;
    return RuleParser(rule, &outline).whole().map([&outline](Places places) {
        outline.places = std::move(places);
        return outline;
    });
}

std::int64_t router_priority(const Labels& router) {
    const std::int64_t priority =
        ascii::parse_integer<std::int64_t>(trimmed(label_at(router, "priority"), "\"'+"))
            .value_or(0);
    return priority != 0 ? priority : std::ssize(label_at(router, "rule"));
}

}  // namespace scrimp::plan
