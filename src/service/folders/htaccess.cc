#include "service/folders/htaccess.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"
#include "service/folders/apache_access.h"
#include "service/folders/apache_rewrites.h"
#include "service/folders/pcre.h"

namespace scrimp::service {
namespace {

constexpr std::size_t htaccess_sections_max = 500;
constexpr std::size_t htaccess_rewrite_lines_max = 200'000;
constexpr std::size_t htaccess_rule_bytes_max = 200'000;

/// Returns nothing if the answer depends on how Apache was set up.
std::optional<bool> holds_on_any_server(const ApacheDirective& section) {
    std::string subject = section.keyword(0);
    const bool is_negated = subject.starts_with('!');
    if (is_negated) subject.erase(0, 1);
    if (section.name == "<ifmodule") {
        constexpr std::string_view usual =
            "^(mod_)?(access_compat|alias|auth_basic|authn_core|authz_core|authz_host|autoindex|"
            "deflate|dir|env|expires|filter|headers|mime|negotiation|rewrite|setenvif|version)"
            "([.]c|_module)$";
        if (pcre_matches(usual, subject) == true) return !is_negated;
    }
    if (section.name == "<ifversion" && section.arguments.size() == 2) {
        const auto order = std::string_view("2.4.99") <=> section.argument(1);
        if (subject.starts_with('<')) return (order < 0) != is_negated;
        if (subject.starts_with('>')) return (order > 0) != is_negated;
    }
    return std::nullopt;
}

RequestTest files_section_test(const ApacheDirective& section) {
    if (section.name == "<filesmatch") return name_matches(section.argument(0));
    if (section.argument(0) == "~") return name_matches(section.argument(1));
    if (section.argument(0) == "*") return RequestTest(true);
    std::string pattern = pcre_literal(section.argument(0));
    for (const auto& [wildcard, replacement] :
         {std::pair("*", ".*"), {"?", "."}, {"[!", "[^"}, {"[", "["}, {"]", "]"}, {"-", "-"}})
        replace_all(pattern, pcre_literal(wildcard), replacement);
    return name_matches("^" + pattern + "$");
}

/// What applies in a folder, and is inherited by its subfolders.
struct ApacheFolder {
    std::string path;
    ApacheConditions conditions;
    /// Apache merges the folders first, then the <Files> sections, and then the <If> sections.
    std::vector<AccessSettings> folders{};
    std::vector<AccessSettings> files{};
    std::vector<AccessSettings> ifs{};
    RequestTest rejected{};
    std::vector<const ApacheDirective*> rewrites{};
    RequestTest rewritten{};
    bool is_rewriting_off = false;
    bool inherits_rewrites = false;  ///< This also applies to the subfolders, like the next one.
    bool inherits_before = false;

    [[nodiscard]] RequestTest denied() const {
        std::vector<AccessSettings> all = folders;
        all.insert(all.end(), files.begin(), files.end());
        all.insert(all.end(), ifs.begin(), ifs.end());
        return rejected | denied_by_access(all) | rewritten;
    }
};

/// Applies one file to the state of the folder around it.
///
/// With `is_broad`, all modules are loaded, and a <Limit> for GET covers every method. Otherwise
/// only the usual modules are loaded. A request is denied if either reading denies it.
class HtaccessReader {
  public:
    HtaccessReader(ApacheFolder& folder, const HtaccessContext& context, bool is_broad)
        : folder_(folder), context_(context), is_broad_(is_broad) {}

    void read(const ApacheFile& file, std::size_t& rewrite_lines) {
        if (file.malformed_line != 0) reject(HtaccessNotice::Kind::Malformed, file.malformed_line);
        std::vector<LimitedDirective> block;
        expand(file.directives, RequestTest(true), false, block);
        folder_.folders.push_back(read_block(block, {}, ""));
        if (!has_rewrite_directive_) return;
        // A folder's rules replace those of the folders around it.
        if (!folder_.inherits_rewrites) folder_.rewrites.clear();
        folder_.rewrites.insert(
            folder_.inherits_before ? folder_.rewrites.end() : folder_.rewrites.begin(),
            rewrites_.begin(), rewrites_.end());
        folder_.inherits_rewrites |= passes_down_;
        rewrite_lines += folder_.rewrites.size();
        if (rewrite_lines > htaccess_rewrite_lines_max) {
            folder_.rewrites.clear();
            reject(HtaccessNotice::Kind::TooLarge, 0);
        }
        folder_.rewritten = folder_.is_rewriting_off
                                ? RequestTest()
                                : denied_by_rewrites(folder_.rewrites, context_);
    }

  private:
    void reject(HtaccessNotice::Kind kind, int line) {
        if (!std::exchange(is_rejected_, true))
            folder_.rejected = folder_.rejected | context_.reject(kind, line);
    }

    /// Replaces the sections that depend on the server or the method with their contents.
    void expand(const std::vector<ApacheDirective>& directives, const RequestTest& limit,
                bool allows_unknown, std::vector<LimitedDirective>& block) {
        for (const ApacheDirective& each : directives) {
            const std::string& name = each.name;
            if (!each.is_valid()) {
                if (!allows_unknown) reject(HtaccessNotice::Kind::Malformed, each.line);
            } else if (name.starts_with("<if") && name != "<if") {
                const std::optional<bool> holds = holds_on_any_server(each);
                const bool is_negated = each.argument(0).starts_with('!');
                // A further module has directives that we do not know.
                if (holds.value_or(is_broad_ != is_negated))
                    expand(each.children, limit, allows_unknown || (!holds && !is_negated), block);
            } else if (name.starts_with("<limit")) {
                RequestTest listed = has_listed_method(each);
                if (name == "<limitexcept") listed = !listed;
                const bool covers_all = is_broad_ && name == "<limit" && each.has("get");
                expand(each.children, covers_all ? limit : limit & listed, allows_unknown, block);
            } else {
                if (name.starts_with("redirect")) ++redirects_;
                block.push_back({&each, limit});
                expand(each.children, limit, allows_unknown, block.back().children);
            }
        }
    }

    AccessSettings read_block(std::span<const LimitedDirective> block, const ApacheSection& outer,
                              std::string_view name) {
        std::vector<const ApacheDirective*> section_rules;
        for (const LimitedDirective& each : block) {
            const std::string& directive = each.directive->name;
            if (!directive.starts_with("rewrite")) {
                read_directive(*each.directive, outer);
            } else if (!outer.is_nested) {
                read_rewrite_directive(*each.directive);
            } else if (directive == "rewriterule" || directive == "rewritecond") {
                section_rules.push_back(each.directive);
            }
        }
        folder_.rejected = folder_.rejected | denied_by_rewrites(section_rules, context_, outer);
        RequestTest earlier_branches;
        bool branches_choose_host = false;
        for (const LimitedDirective& each : block) {
            const ApacheDirective& tag = *each.directive;
            ApacheSection inner = outer;
            inner.is_nested = true;
            if (tag.name.starts_with("<files")) {
                inner.scope = outer.scope & files_section_test(tag);
                read_section(each, inner, folder_.files);
            } else if (tag.name == "<if" || tag.name.starts_with("<else")) {
                if (tag.name == "<if") {
                    earlier_branches = RequestTest();
                    branches_choose_host = false;
                }
                const std::string test = tag.name == "<else" ? "true" : tag.argument(0);
                const RequestTest holds = folder_.conditions.expression(test, false);
                const RequestTest listed = folder_.conditions.expression(test, true);
                branches_choose_host |= names_host_or_scheme(test);
                inner.scope = outer.scope & holds & !earlier_branches;
                if (listed != holds) inner.if_listed = listed;
                inner.chooses_host |= branches_choose_host;
                read_section(each, inner, folder_.ifs);
                earlier_branches = earlier_branches | holds;
            }
        }
        return read_access(block, outer.scope, outer.if_listed, name, context_);
    }

    void read_section(const LimitedDirective& content, const ApacheSection& section,
                      std::vector<AccessSettings>& list) {
        if (section.scope.is_never()) return;
        const ApacheDirective& tag = *content.directive;
        if (list.size() > htaccess_sections_max)
            return reject(HtaccessNotice::Kind::TooLarge, tag.line);
        // A section precedes the sections within it.
        const std::size_t index = list.size();
        list.emplace_back();
        const AccessSettings settings =
            read_block(content.children, section, tag.name == "<files" ? tag.argument(0) : "");
        list[index] = settings;
    }

    void read_directive(const ApacheDirective& directive, const ApacheSection& section) {
        const std::string& name = directive.name;
        RequestTest denied;
        if (name.starts_with("setenvif") || name.starts_with("browsermatch")) {
            denied = folder_.conditions.read_variables(directive);
            if (!denied.is_never()) {
                denied =
                    denied & context_.reject(HtaccessNotice::Kind::Unsupported, directive.line);
            }
        } else if (name.starts_with("redirect") && !folder_.rejected.may_always_hold()) {
            denied =
                denied_by_redirect(directive, redirects_ > few_redirects_max, context_, section);
        }
        if (!denied.is_never()) folder_.rejected = folder_.rejected | denied;
    }

    void read_rewrite_directive(const ApacheDirective& directive) {
        const std::string& name = directive.name;
        has_rewrite_directive_ = true;
        if (name == "rewriteengine") folder_.is_rewriting_off = directive.has("off");
        if (name == "rewriterule" || name == "rewritecond") rewrites_.push_back(&directive);
        if (name != "rewriteoptions") return;
        folder_.inherits_before |= directive.has("inheritbefore");
        folder_.inherits_rewrites |= folder_.inherits_before || directive.has("inherit");
        passes_down_ |= directive.has("inheritdown") || directive.has("inheritdownbefore");
    }

    ApacheFolder& folder_;
    const HtaccessContext& context_;
    bool is_broad_;
    bool is_rejected_ = false;
    std::size_t redirects_ = 0;
    std::vector<const ApacheDirective*> rewrites_;
    bool has_rewrite_directive_ = false;
    bool passes_down_ = false;
};

/// Joins the patterns into as few rules as possible. Returns nothing if the proxy could not run
/// one.
std::optional<std::vector<AccessRule>> denying_rules(const std::string& scope,
                                                     const RequestTest& denied) {
    const auto rule_of = [&scope](const std::string& alternatives) {
        return fmt::format("{}{}(?:{})", request_test_start, scope, alternatives);
    };
    std::vector<std::string> groups;
    for (const std::string& each : denied.patterns()) {
        if (!groups.empty() && is_safe_access_pattern(rule_of(groups.back() + "|" + each))) {
            groups.back() += "|" + each;
        } else {
            groups.push_back(each);
        }
    }
    std::vector<AccessRule> rules;
    for (const std::string& group : groups) {
        const std::string& pattern = rules.emplace_back(AccessRule{rule_of(group)}).pattern;
        if (!is_safe_access_pattern(pattern) || !pcre_matches(pattern, "")) return std::nullopt;
    }
    return rules;
}

}  // namespace

bool HtaccessRules::denies(std::string_view request) const {
    for (const AccessRule& rule : rules) {
        const std::optional<bool> matches = pcre_matches(rule.pattern, request);
        if (matches != false) return rule.denies || !matches;
    }
    return false;
}

HtaccessRules compile_htaccess(const HtaccessTexts& texts, const FolderSite& site,
                               const std::string& root, const PathExists& exists) {
    struct Level {
        ApacheFolder usual;
        ApacheFolder broad;
        RequestTest denied{};
        ApacheFile file{};
    };
    const ApacheFolder top{"", ApacheConditions(site.host)};
    std::deque<Level> levels{{top, top}};
    HtaccessRules result;
    std::size_t rewrite_lines = 0;
    std::size_t bytes = 0;
    for (const auto& [path, text] : texts) {
        while (!path.starts_with(levels.back().usual.path)) levels.pop_back();
        const Level& outer = levels.back();
        Level& level = levels.emplace_back(
            Level{outer.usual, outer.broad, RequestTest(), parse_apache_file(text)});
        for (ApacheFolder* const folder : {&level.usual, &level.broad}) {
            folder->path = path;
            const HtaccessContext context{site,          root, exists, path, folder->conditions,
                                          result.notices};
            HtaccessReader(*folder, context, folder == &level.broad)
                .read(level.file, rewrite_lines);
            level.denied = level.denied | folder->denied();
        }
        if (level.denied == outer.denied) continue;
        const HtaccessContext context{site,          root, exists, path, level.usual.conditions,
                                      result.notices};
        const std::string scope = is_url_within(site.prefix + path).patterns().front();
        auto rules = denying_rules(scope, level.denied);
        bytes += level.denied.bytes();
        // A test that has outgrown its limit is unknown for every request.
        const bool is_unknown = !level.denied.is_exact() && level.denied.may_always_hold();
        if (!rules || is_unknown || bytes > htaccess_rule_bytes_max) {
            level.denied = context.reject(HtaccessNotice::Kind::TooLarge, 0) |
                           (context.has_consent() ? outer.denied : RequestTest());
            rules = denying_rules(scope, level.denied).value_or(std::vector{AccessRule{scope}});
        }
        // The list is reversed below, so that a subfolder comes before the folders around it.
        if (!scope.empty() && level.denied != RequestTest(true))
            result.rules.push_back({std::string(request_test_start) + scope, false});
        result.rules.insert(result.rules.end(), rules->rbegin(), rules->rend());
    }
    std::ranges::reverse(result.rules);
    return result;
}

}  // namespace scrimp::service
