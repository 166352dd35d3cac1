#include "service/folders/apache_access.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/lines.h"
#include "service/folders/pcre.h"

namespace scrimp::service {
namespace {

using AccessBlock = std::span<const LimitedDirective>;

bool is_requirement(const ApacheDirective& directive) {
    return directive.name == "require" || directive.name.starts_with("<require");
}

bool is_negative_requirement(const ApacheDirective& directive) {
    return directive.keyword(0) == "not" || directive.name == "<requirenone";
}

/// Stock applications keep some files for their own machine. No guard is expected to replace that.
bool is_loopback_word(const std::string& word) {
    return word.starts_with("127.") || word == "::1" || word == "localhost";
}

/// Evaluates a block for a stranger, or for a visitor who has the password or a listed address.
class AccessJudge {
  public:
    AccessJudge(const ApacheConditions& conditions, bool is_listed)
        : conditions_(conditions), is_listed_(is_listed) {}

    /// Holds if one of the block's requirements is met, or with `needs_all` each of them.
    [[nodiscard]] RequestTest is_authorized(AccessBlock block, bool needs_all) const {
        RequestTest result(needs_all);
        for (const LimitedDirective& each : block) {
            if (!is_requirement(*each.directive)) continue;
            result = needs_all ? result & (is_met(each) | !each.limit)
                               : result | (is_met(each) & each.limit);
        }
        return result;
    }

    [[nodiscard]] RequestTest is_host_denied(AccessBlock block) const {
        RequestTest denies_by_default;
        RequestTest allowed;
        RequestTest denied;
        for (const LimitedDirective& each : block) {
            const ApacheDirective& line = *each.directive;
            if (line.name == "order") {
                denies_by_default = choose(each.limit, RequestTest(line.keyword(0) != "deny,allow"),
                                           denies_by_default);
            }
            if (line.name == "allow")
                allowed = allowed | (each.limit & names_client(line, is_listed_));
            if (line.name == "deny") denied = denied | (each.limit & names_client(line, false));
        }
        return choose(denies_by_default, denied | !allowed, denied & !allowed);
    }

  private:
    [[nodiscard]] RequestTest names_client(const ApacheDirective& line, bool is_listed) const {
        RequestTest result;
        for (std::size_t i = 1; i < line.arguments.size(); ++i) {
            const std::string word = line.keyword(i);
            std::string_view name = word;
            if (skip(name, "env=!")) {
                result = result | !conditions_.has_variable(std::string(name), is_listed_);
            } else if (skip(name, "env=")) {
                result = result | conditions_.has_variable(std::string(name), is_listed);
            } else if (word == "all" || word.ends_with("/0") ||
                       (is_listed && !is_loopback_word(word))) {
                return RequestTest(true);
            }
        }
        return result;
    }

    [[nodiscard]] RequestTest is_met(const LimitedDirective& requirement) const {
        const ApacheDirective& line = *requirement.directive;
        const AccessJudge unlisted(conditions_, false);
        if (line.name == "<requirenone")
            return !unlisted.is_authorized(requirement.children, false);
        if (line.name != "require")
            return is_authorized(requirement.children, line.name == "<requireall");
        const bool is_negated = line.keyword(0) == "not";
        const ApacheDirective rest{
            .name = line.keyword(is_negated ? 1 : 0),
            .arguments = {line.arguments.begin() + (is_negated ? 2 : 1), line.arguments.end()}};
        return is_negated ? !unlisted.is_provided(rest) : is_provided(rest);
    }

    /// The name of `provider` is the word after Require.
    [[nodiscard]] RequestTest is_provided(const ApacheDirective& provider) const {
        const auto& words = provider.arguments;
        if (provider.name == "all") return RequestTest(provider.has("granted"));
        if (provider.name == "method") return has_listed_method(provider);
        if (provider.name == "ssl") return RequestTest(true);
        if (provider.name == "expr")
            return conditions_.expression(fmt::to_string(fmt::join(words, " ")), is_listed_);
        if (provider.name == "local") return RequestTest(false);
        if (provider.name != "env") {
            return RequestTest(is_listed_ &&
                               (words.empty() || !std::ranges::all_of(words, is_loopback_word)));
        }
        RequestTest any;
        for (const std::string& name : words)
            any = any | conditions_.has_variable(name, is_listed_);
        return any;
    }

    const ApacheConditions& conditions_;
    bool is_listed_;
};

/// Returns true if the directive turns PHP off, false if it turns PHP on, and otherwise nothing.
std::optional<bool> turns_php_off(const ApacheDirective& line) {
    const std::string& name = line.name;
    const bool names_php = line.has(".php") || line.has("php");
    if (name.starts_with("php_") && line.keyword(0) == "engine")
        return !line.has("on") && !line.has("1");
    if ((name == "removehandler" || name == "removetype") && names_php) return true;
    if (name == "sethandler" || ((name == "addhandler" || name == "addtype") && names_php))
        return pcre_matches("php(?!-source)|fcgi|fastcgi|^proxy:", line.keyword(0)) != true;
    return std::nullopt;
}

/// Apache rejects a negative requirement that could never grant access. Returns its line, or zero.
int misplaced_negation(AccessBlock block, bool needs_all) {
    int negative = 0;
    bool has_positive = false;
    for (const LimitedDirective& each : block) {
        const ApacheDirective& line = *each.directive;
        if (!is_requirement(line)) continue;
        if (const int inner = misplaced_negation(each.children, line.name == "<requireall"))
            return inner;
        if (is_negative_requirement(line)) negative = line.line;
        has_positive |= !is_negative_requirement(line);
    }
    return needs_all && has_positive ? 0 : negative;
}

}  // namespace

AccessSettings read_access(AccessBlock block, const RequestTest& scope,
                           const RequestTest& if_listed, std::string_view name,
                           const HtaccessContext& context) {
    AccessSettings settings;
    RequestTest requires_something;
    RequestTest has_host_rules;
    int require_line = 0;
    int host_line = 0;
    for (const auto& [directive, limit, children] : block) {
        const std::string& kind = directive->name;
        if (is_requirement(*directive)) {
            requires_something = requires_something | limit;
            if (require_line == 0) require_line = directive->line;
        } else if (kind == "order" || kind == "allow" || kind == "deny" || kind == "satisfy") {
            has_host_rules = has_host_rules | limit;
            if (host_line == 0) host_line = directive->line;
            RequestTest& is_any = settings.satisfies_any.value;
            if (kind == "satisfy")
                is_any = choose(limit, RequestTest(directive->has("any")), is_any);
        } else if (const auto is_off = turns_php_off(*directive)) {
            if (!context.site.is_php) continue;
            const RequestTest value(is_off);
            settings.is_php_off = {scope, context.settle(scope & name_matches("\\.php$"), value,
                                                         value, directive->line)};
        } else if (kind == "sslrequire" ||
                   (kind == "sslverifyclient" && directive->has("require"))) {
            settings.rejected = settings.rejected |
                                (scope & context.settle(scope, RequestTest(true),
                                                        RequestTest(false), directive->line, name));
        } else if (kind == "authmerging" && directive->has("and")) {
            settings.rejected = settings.rejected |
                                context.reject(HtaccessNotice::Kind::Unsupported, directive->line);
        }
    }
    if (const int line = misplaced_negation(block, false)) {
        settings.rejected =
            settings.rejected | context.reject(HtaccessNotice::Kind::Malformed, line);
    }
    const AccessJudge stranger(context.conditions, false);
    const AccessJudge listed(context.conditions, true);
    const RequestTest by_require = scope & requires_something;
    settings.is_unauthorized = {
        by_require,
        context.settle(by_require, !stranger.is_authorized(block, false),
                       if_listed & !listed.is_authorized(block, false), require_line, name)};
    const RequestTest by_host = scope & has_host_rules;
    settings.is_host_denied = {
        by_host, context.settle(by_host, stranger.is_host_denied(block),
                                if_listed & listed.is_host_denied(block), host_line, name)};
    if (host_line != 0) settings.satisfies_any.is_set = scope;
    return settings;
}

RequestTest denied_by_access(std::span<const AccessSettings> settings) {
    const auto merged = [settings](AccessSettings::Setting AccessSettings::* member) {
        RequestTest value;
        for (const AccessSettings& each : settings)
            value = choose((each.*member).is_set, (each.*member).value, value);
        return value;
    };
    const RequestTest unauthorized = merged(&AccessSettings::is_unauthorized);
    const RequestTest host_denied = merged(&AccessSettings::is_host_denied);
    RequestTest denied = choose(merged(&AccessSettings::satisfies_any), unauthorized & host_denied,
                                unauthorized | host_denied);
    for (const AccessSettings& each : settings) denied = denied | each.rejected;
    return denied | (merged(&AccessSettings::is_php_off) & name_matches("\\.php$"));
}

}  // namespace scrimp::service
