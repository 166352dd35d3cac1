#include "service/folders/apache_rewrites.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/folders/pcre.h"

namespace scrimp::service {
namespace {

/// What Apache does with a request. The later ones are more clearly meant as a protection.
enum class RewriteEffect : std::uint8_t { None, Replaced, Moved, Diverted, Forbidden };

/// `status` is the argument of Redirect or of the flag R.
RewriteEffect effect_of_status(std::string_view status) {
    if (status == "301" || status == "308" || status == "permanent") return RewriteEffect::Moved;
    const bool is_error = status.starts_with('4') || status.starts_with('5');
    return is_error && status != "410" ? RewriteEffect::Forbidden : RewriteEffect::Diverted;
}

/// A redirect to another spelling of the same URL protects nothing.
bool keeps_the_page(const std::string& pattern, const std::string& target) {
    return pcre_matches("(?<![a-z])index(?![a-z_-])", pattern) == true ||
           pcre_matches(R"(^/*(%\{[^}]*\}/*)?([$%][0-9]|%\{REQUEST_URI\}))", target) == true;
}

/// Within a section that chooses the host, a redirect to the same path protects nothing.
bool keeps_the_path(const ApacheSection& section, const std::string& path,
                    const std::string& target) {
    return section.chooses_host &&
           pcre_matches(
               R"(^[^/]*//[^/]*?(/?([$%][0-9]|%\{REQUEST_URI\})|)" + pcre_literal(path) + ")$",
               target) == true;
}

/// Returns the whole segments with which every match of the pattern begins.
std::string literal_path_of(std::string_view pattern) {
    if (!skip(pattern, "^") || pattern.find('|') < pattern.find('(')) return "";
    std::string path;
    while (!pattern.empty()) {
        const bool is_escaped = skip(pattern, "\\");
        const bool is_special =
            pattern.empty() || (is_escaped ? ascii::is_alphanumeric_or("", pattern.front())
                                           : pattern.find_first_of("$^*+?()[]{}|") == 0);
        if (is_special) break;
        path += pattern.front();
        pattern.remove_prefix(1);
    }
    const bool is_whole = pattern.empty() || pattern.starts_with('$') || pattern.starts_with("(/");
    return is_whole ? path : path.substr(0, path.rfind('/') + 1);
}

/// Applications handle the old URLs of their pages themselves, so only a file can have moved.
RequestTest affected_by(RewriteEffect effect) {
    if (effect == RewriteEffect::Replaced) return has_path_kind("fpi");
    return effect == RewriteEffect::Moved ? has_path_kind("fpd") : RequestTest(true);
}

/// Holds for the file that an internal rewrite leads to.
RequestTest is_rewrite_target(std::string_view target, const HtaccessContext& context) {
    std::string path(trimmed(take_until(target, '?'), "/"));
    path = path.substr(0, path.find('/', path.find('.', 1)));
    if (path.find('.') == std::string::npos || path.find_first_of("$%") != std::string::npos) {
        const std::string name = path.substr(path.rfind('/') + 1);
        return name_matches("^(?:index[.]php|index[.]html|" + pcre_literal(name) + ")$");
    }
    // The target may name a folder in which the application was installed earlier.
    const std::string folder = pcre_literal(context.folder);
    return {
        RequestLine::Filename,
        fmt::format("{0}(?:/{1}|{2}{1}|{2}{3})$", pcre_literal(context.root), pcre_literal(path),
                    folder, pcre_literal(path.substr(path.rfind('/') + 1)))};
}

class RewriteReader {
  public:
    RewriteReader(const HtaccessContext& context, const ApacheSection& section, bool has_many)
        : context_(context), section_(section), has_many_(has_many) {}

    RequestTest read(std::span<const ApacheDirective* const> directives) {
        for (const ApacheDirective* const each : directives) {
            if (denied_.may_always_hold()) break;
            if (each->name == "rewritecond") {
                conditions_.push_back(each);
                continue;
            }
            read_rule(*each);
            conditions_.clear();
        }
        return denied_;
    }

  private:
    [[nodiscard]] RewriteEffect effect_of(const ApacheDirective& rule) const {
        using enum RewriteEffect;
        if (rule.flag("f", "forbidden")) return Forbidden;
        if (rule.flag("g", "gone")) return Diverted;
        const std::string target = rule.argument(1);
        const auto status = rule.flag("r", "redirect");
        const bool redirects =
            status || target.starts_with("http:") || target.starts_with("https:");
        const RewriteEffect effect = redirects ? effect_of_status(status.value_or("")) : Replaced;
        if (effect == Forbidden || status == "410") return effect;
        const bool chooses_host = std::ranges::any_of(conditions_, [](const ApacheDirective* each) {
            return names_host_or_scheme(each->argument(0));
        });
        const bool keeps = target == "-" || keeps_the_path(section_, "/", target) ||
                           (redirects && keeps_the_page(rule.argument(0), target));
        return keeps || chooses_host ? None : effect;
    }

    [[nodiscard]] RequestTest conditions_hold(const std::string& pattern, bool is_listed) const {
        const bool captures_all = pcre_matches(R"(^\^?\(\.[*+]\)\$?$)", pattern) == true;
        RequestTest all(true);
        RequestTest any;
        for (const ApacheDirective* const each : conditions_) {
            const bool sees_path = captures_all || each->argument(0) == "$0";
            any = any | context_.conditions.rewrite_condition(
                            *each, sees_path ? context_.url() : "", is_listed);
            if (!each->flag("or", "ornext") || each == conditions_.back())
                all = all & std::exchange(any, RequestTest());
        }
        return all;
    }

    /// In a long list, the redirects of missing files are left out.
    bool is_negligible(const ApacheDirective& rule, RewriteEffect effect) {
        if (!has_many_ || effect == RewriteEffect::Forbidden || effect == RewriteEffect::None ||
            (!conditions_.empty() && effect != RewriteEffect::Moved))
            return false;
        const std::string path(trimmed(literal_path_of(rule.argument(0)), "/"));
        return path.empty() ? effect == RewriteEffect::Moved && ++patterns_ > few_redirects_max
                            : !context_.exists(context_.folder + path);
    }

    void read_rule(const ApacheDirective& rule) {
        RequestTest is_skipped;
        for (auto& [count, where] : skipped_) {
            is_skipped = is_skipped | where;
            --count;
        }
        const RequestTest reached = std::exchange(chained_, RequestTest(true)) & !is_skipped;
        std::erase_if(skipped_, [](const auto& each) { return each.first <= 0; });
        const RewriteEffect effect = effect_of(rule);
        if (is_negligible(rule, effect)) return;
        const std::string written = rule.argument(0);
        std::string_view pattern = written;
        const bool is_negated = skip(pattern, "!");
        if (!pcre_matches(pattern, "")) {
            denied_ = denied_ | context_.reject(HtaccessNotice::Kind::Malformed, rule.line);
            return;
        }
        const bool ignores_case = rule.flag("nc", "nocase").has_value();
        RequestTest found = line_matches(RequestLine::Url, pattern, ignores_case, context_.url());
        if (is_negated) found = !found;
        // Within a section, Apache shows a rule the whole file name, which few authors intend.
        if (section_.is_nested) {
            const RequestTest in_name = line_matches(RequestLine::Filename, pattern, ignores_case);
            found = found | (is_negated ? !in_name : in_name);
        }
        const RequestTest matches = found & reached;
        const RequestTest applies = matches & conditions_hold(written, false);
        const RequestTest applies_if_listed =
            matches & conditions_hold(written, true) & section_.if_listed;
        if (effect != RewriteEffect::None) deny(rule, effect, applies, applies_if_listed);
        if (std::string variable = rule.flag("e", "env").value_or(""); !variable.empty()) {
            std::ranges::replace(variable, ':', '=');
            context_.conditions.set_variable(variable, applies & section_.scope,
                                             applies_if_listed & section_.scope);
        }
        if (rule.flag("c", "chain")) chained_ = applies | is_skipped;
        follow(rule, effect, applies);
    }

    void deny(const ApacheDirective& rule, RewriteEffect effect, RequestTest for_stranger,
              RequestTest for_listed) {
        if (for_stranger.is_never()) return;
        // A list of addresses makes any rule a protection.
        RequestTest scope = for_stranger == for_listed ? affected_by(effect) : RequestTest(true);
        if (effect == RewriteEffect::Replaced)
            scope = scope & !is_rewrite_target(rule.argument(1), context_);
        scope = scope & !ended_ & section_.scope;
        if (effect < RewriteEffect::Diverted) {
            // Such rules often look for a cached or converted copy of the file.
            for_stranger = for_stranger.certain();
            for_listed = for_listed.certain();
        }
        if (effect == RewriteEffect::Replaced && for_stranger == for_listed &&
            is_missing_required())
            return;
        denied_ = denied_ | (scope & context_.settle(scope, for_stranger, for_listed, rule.line,
                                                     name_in(rule.argument(0))));
    }

    static std::string name_in(const std::string& pattern) {
        return literal_path_of(pattern.substr(0, pattern.find_first_of("($")));
    }

    /// The usual rule for a front controller applies only to missing files.
    [[nodiscard]] bool is_missing_required() const {
        bool follows_or = false;
        return std::ranges::any_of(conditions_, [&](const ApacheDirective* each) {
            const bool has_or = each->flag("or", "ornext").has_value();
            return !std::exchange(follows_or, has_or) && !has_or &&
                   context_.conditions.rewrite_condition(*each, "", false) == !has_path_kind("fpi");
        });
    }

    /// Notes which requests the following rules see.
    void follow(const ApacheDirective& rule, RewriteEffect effect, const RequestTest& applies) {
        constexpr std::size_t ended_bytes_max = 1500;
        constexpr std::size_t skips_max = 20;
        const auto count = ascii::parse_integer<int>(rule.flag("s", "skip").value_or(""));
        if (count > 0 && skipped_.size() < skips_max)
            skipped_.emplace_back(*count, applies.certain());
        const bool is_last = rule.flag("l", "last") || rule.flag("end", "end");
        // A redirect that we do not follow must not exempt its requests from later rules.
        const bool is_served = rule.argument(1) == "-" ? effect == RewriteEffect::None
                                                       : effect == RewriteEffect::Replaced;
        if (is_last && is_served && ended_.bytes() + applies.bytes() < ended_bytes_max)
            ended_ = ended_ | applies.certain();
    }

    const HtaccessContext& context_;
    const ApacheSection& section_;
    bool has_many_;
    std::size_t patterns_ = 0;
    std::vector<const ApacheDirective*> conditions_;  ///< Of the next rule.
    RequestTest denied_;
    RequestTest ended_;  ///< A rule with the flag L has taken these requests.
    RequestTest chained_{true};
    std::vector<std::pair<int, RequestTest>> skipped_;
};

}  // namespace

bool names_host_or_scheme(std::string_view condition) {
    return pcre_matches(R"((?i)http_host|\(.?host|https|server_|proto|scheme|ssl|cf-visitor)",
                        condition) == true;
}

RequestTest denied_by_rewrites(std::span<const ApacheDirective* const> directives,
                               const HtaccessContext& context, const ApacheSection& section) {
    const auto rules = std::ranges::count(directives, "rewriterule", &ApacheDirective::name);
    return RewriteReader(context, section, std::cmp_greater(rules, few_redirects_max))
        .read(directives);
}

RequestTest denied_by_redirect(const ApacheDirective& redirect, bool is_one_of_many,
                               const HtaccessContext& context, const ApacheSection& section) {
    const std::string first = redirect.keyword(0);
    const bool has_status = ascii::parse_integer<int>(first) || first == "permanent" ||
                            first == "temp" || first == "seeother" || first == "gone";
    const RewriteEffect effect =
        effect_of_status(redirect.name == "redirectpermanent" ? "301" : first);
    const std::string from = redirect.argument(has_status ? 1 : 0);
    const std::string target = redirect.argument(has_status ? 2 : 1);
    const bool is_pattern = redirect.name == "redirectmatch";
    if (effect != RewriteEffect::Forbidden) {
        const std::string path = is_pattern ? literal_path_of(from) : from;
        const std::string& prefix = context.site.prefix;
        if (is_one_of_many && path.starts_with(prefix + "/") &&
            !context.exists(path.substr(prefix.size())))
            return RequestTest();
        if (!target.empty() &&
            (keeps_the_page(from, target) || keeps_the_path(section, from, target)))
            return RequestTest();
    }
    if (is_pattern && !pcre_matches(from, ""))
        return section.scope & context.reject(HtaccessNotice::Kind::Malformed, redirect.line);
    const RequestTest denied =
        (is_pattern ? line_matches(RequestLine::Url, from) : is_url_within(from)) &
        affected_by(effect);
    return section.scope &
           context.settle(section.scope, denied, denied & section.if_listed, redirect.line);
}

}  // namespace scrimp::service
