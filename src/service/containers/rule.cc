#include "service/containers/rule.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"

namespace scrimp::service {
namespace {

using Places = std::set<RulePlace>;

constexpr int rule_depth_max = 16;
constexpr std::size_t rule_bytes_max = 16'000;

Result<Places> bounded(Places places) {
    if (places.size() <= rule_places_max) return places;
    return fail("has more than " + std::to_string(rule_places_max) + " domains and paths");
}

Result<Places> both(const Places& left, const Places& right) {
    Places places;
    for (const RulePlace& a : left) {
        for (const RulePlace& b : right) {
            if ((!a.host.empty() && !b.host.empty()) || (!a.path.empty() && !b.path.empty())) {
                return fail("joins two hosts or two paths by &&; write ||");
            }
            places.insert({a.host + b.host, a.path + b.path});
        }
    }
    return bounded(std::move(places));
}

class RuleParser {
  public:
    explicit RuleParser(std::string_view rule) : rest_(rule) {}

    Result<Places> whole() {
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
                some =
                    term(depth).and_then([&some](const Places& next) { return both(*some, next); });
            }
            if (!some) return some;
            all.merge(*some);
        } while (all.size() <= rule_places_max && take("||"));
        return bounded(std::move(all));
    }

    Result<Places> term(int depth) {
        if (take("!")) return fail("has a !, and a site cannot leave a path or a host out");
        if (depth >= rule_depth_max) return fail("has too many parentheses");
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
        if (!is_host && !equal_but_for_case(name, "PathPrefix")) {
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
            places.insert(is_host ? RulePlace{lower(value), ""}
                                  : RulePlace{"", value == "/" ? "" : std::string(value)});
        } while (take(","));
        return bounded(std::move(places));
    }

    std::string_view rest_;
};

}  // namespace

Result<std::set<RulePlace>> parse_rule(std::string_view rule) {
    if (rule.size() > rule_bytes_max)
        return fail("has more than " + std::to_string(rule_bytes_max) + " bytes");
    // In a list of Compose, quotes behind the `=` become part of the value.
    rule = trimmed(trimmed(rule), "'\"");
    return RuleParser(rule).whole().and_then([](const Places& places) -> Result<Places> {
        if (places.begin()->host.empty())
            return fail("matches any host; add a Host with && to each path");
        return places;
    });
}

}  // namespace scrimp::service
