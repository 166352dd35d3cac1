#include "service/files/htaccess.h"

#include <fnmatch.h>

#include <algorithm>
#include <deque>
#include <optional>
#include <regex>
#include <utility>
#include <vector>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"

namespace scrimp::service {
namespace {

/// The library compiles a pattern recursively, so this bounds the stack.
constexpr std::size_t apache_pattern_bytes_max = 2000;

/// A directive or the tag of a section. Missing words are empty.
class ApacheLine {
  public:
    explicit ApacheLine(std::string_view line) {
        if (line.starts_with('<') && line.ends_with('>')) line.remove_suffix(1);
        for (line = trimmed(line); !line.empty(); line = trimmed(line)) {
            const char first = line.front();
            const bool is_quoted = skip(line, "\"") || skip(line, "'");
            std::size_t end = 0;
            while (end < line.size() &&
                   (is_quoted ? line[end] != first : line[end] != ' ' && line[end] != '\t'))
                end += line[end] == '\\' ? 2U : 1U;
            words_.emplace_back(line.substr(0, end));
            line.remove_prefix(std::min(end + 1, line.size()));
        }
    }
    [[nodiscard]] std::string word(std::size_t i) const {
        return i < words_.size() ? words_[i] : "";
    }
    [[nodiscard]] std::string keyword(std::size_t i) const { return lower(word(i)); }
    [[nodiscard]] bool has(std::string_view keyword) const {
        return std::ranges::any_of(
            words_, [keyword](const auto& each) { return equal_but_for_case(each, keyword); });
    }
    /// Returns the value of a flag in the list of word 3, such as [R=404,L].
    [[nodiscard]] std::optional<std::string> flag(std::string_view name,
                                                  std::string_view long_name) const {
        const std::string list = keyword(3);
        for (std::string_view rest = trimmed(list, "[]"); !rest.empty();) {
            std::string_view value = take_until(rest, ',');
            const std::string_view key = take_until(value, '=');
            if (key == name || key == long_name) return std::string(value);
        }
        return std::nullopt;
    }

  private:
    std::vector<std::string> words_;
};

/// Returns nothing if the pattern is too long, or uses a feature that only PCRE has.
std::optional<bool> apache_matches(std::string pattern, const std::string& subject,
                                   bool ignores_case = false) try {
    if (pattern.size() > apache_pattern_bytes_max) return std::nullopt;
    ignores_case |= pattern.find("(?i") != std::string::npos;
    replace_all(pattern, "(?i)", "");
    replace_all(pattern, "(?i:", "(?:");
    const auto syntax =
        std::regex::ECMAScript | std::regex::nosubs | std::regex_constants::__polynomial;
    return std::regex_search(
        subject, std::regex(pattern, ignores_case ? syntax | std::regex::icase : syntax));
} catch (const std::regex_error&) {
    return std::nullopt;
}

/// The directives of one scope: a file's top level, or a Files section.
struct ApacheScope {
    const Htaccess* file = nullptr;
    bool is_certain = true;  ///< If it is unknown whether the scope applies, it may only deny.
    std::optional<bool> is_granted{};  ///< By `Require`.
    bool has_host_rules = false;       ///< The next three are from `Order`, `Allow` and `Deny`.
    bool denies_by_default = false;
    bool allows_all = false;
    bool denies_all = false;
    std::optional<bool> runs_php{};

    void read(const ApacheLine& line) {
        const std::string name = line.keyword(0);
        const std::string first = line.keyword(1);
        if (name == "require" && first != "not")
            is_granted = is_granted != false && first == "all" && line.keyword(2) == "granted";
        has_host_rules |= name == "order" || name == "allow" || name == "deny";
        if (name == "order") denies_by_default = !first.starts_with("deny");
        allows_all |= name == "allow" && line.has("all");
        denies_all |= name == "deny" && line.has("all");
        if ((name == "php_flag" || name == "php_value") && first == "engine")
            runs_php = line.has("on") || line.has("1");
        if (name == "sethandler" || (name == "addhandler" && line.has(".php")))
            runs_php = apache_matches("php|fcgi|fastcgi|^proxy:", first);
        if (name == "removehandler" && line.has(".php")) runs_php = false;
    }

    [[nodiscard]] std::optional<bool> allows_host() const {
        if (!has_host_rules) return std::nullopt;
        return denies_by_default ? allows_all && !denies_all : allows_all || !denies_all;
    }
};

class HtaccessJudge {
  public:
    explicit HtaccessJudge(const RequestedFile& requested)
        : requested_(requested),
          name_(requested.path.substr(requested.path.rfind('/') + 1)),
          url_(requested.prefix + requested.path) {}

    void read(const Htaccess& file) {
        folders_.push_back({.file = &file});
        // Apache serves nothing from a folder whose file it cannot parse, such as one in UTF-16.
        if (file.text.find('\0') != std::string::npos) rejecting_ = &file;
        std::string text = file.text;
        replace_all(text, "\xEF\xBB\xBF", "");
        replace_all(text, "\r\n", "\n");
        replace_all(text, "\r", "\n");
        replace_all(text, "\\\n", " ");
        std::vector<Section> open{{.scope = &folders_.back()}};
        for (std::string_view rest = text; !rest.empty();) {
            const ApacheLine line(trimmed(take_line(rest)));
            const std::string name = line.keyword(0);
            if (name.starts_with("</")) {
                if (open.size() > 1) open.pop_back();
            } else if (name.starts_with('<')) {
                open.push_back(enter(line, open.back(), file));
            } else if (open.back().scope != nullptr) {
                open.back().scope->read(line);
                read_rule(line, file);
            }
        }
    }

    void ignore_access_rules_of_root() { folders_.front() = {.file = folders_.front().file}; }

    /// Apache applies the Files sections after all folders, and the last setting wins.
    [[nodiscard]] const Htaccess* denier() const {
        const Htaccess* by_require = nullptr;
        const Htaccess* by_host = nullptr;
        const Htaccess* by_handler = nullptr;
        for (const auto* const scopes : {&folders_, &sections_}) {
            for (const ApacheScope& scope : *scopes) {
                const auto apply = [&scope](std::optional<bool> allows, const Htaccess*& denying) {
                    if (allows == false) denying = scope.file;
                    if (allows == true && scope.is_certain) denying = nullptr;
                };
                apply(scope.is_granted, by_require);
                apply(scope.allows_host(), by_host);
                if (name_.ends_with(".php")) apply(scope.runs_php, by_handler);
            }
        }
        for (const Htaccess* const each : {by_require, by_host, by_handler, rejecting_}) {
            if (each != nullptr) return each;
        }
        return is_rewritten() ? rewriting_ : nullptr;
    }

  private:
    struct Section {
        ApacheScope* scope;  ///< Null if the section does not apply to the request.
    };

    Section enter(const ApacheLine& tag, Section around, const Htaccess& file) {
        const std::string name = tag.keyword(0);
        if (around.scope == nullptr || (name == "<ifmodule" && tag.word(1).starts_with('!')) ||
            (name == "<limit" && !tag.has("get")) || (name == "<limitexcept" && tag.has("get")))
            return {nullptr};
        std::optional<bool> applies;
        if (name == "<filesmatch" || (name == "<files" && tag.word(1) == "~")) {
            applies = apache_matches(tag.word(name == "<files" ? 2 : 1), name_);
        } else if (name == "<files") {
            applies = fnmatch(tag.word(1).c_str(), name_.c_str(), 0) == 0;
        } else if (name != "<if" && name != "<elseif" && name != "<else") {
            return around;
        }
        if (applies == false) return {nullptr};
        sections_.push_back({.file = &file, .is_certain = applies && around.scope->is_certain});
        return {&sections_.back()};
    }

    void read_rule(const ApacheLine& line, const Htaccess& file) {
        const std::string name = line.keyword(0);
        if (name.starts_with("rewrite")) {
            // A folder's rules replace those of the folders around it.
            if (std::exchange(rewriting_, &file) != &file) rewrites_.clear();
            rewrites_.push_back(line);
        }
        if (!line.word(1).starts_with('4') && line.keyword(1) != "gone") return;
        if ((name == "redirect" && url_.starts_with(line.word(2))) ||
            (name == "redirectmatch" && apache_matches(line.word(2), url_) != false))
            rejecting_ = &file;
    }

    [[nodiscard]] std::string relative_path() const {
        return requested_.path.substr(rewriting_->folder.size());
    }

    /// The visitor uses HTTPS and a browser, and sends no other header and no query.
    [[nodiscard]] bool holds(const ApacheLine& condition) const {
        const std::string file = requested_.root + requested_.path;
        std::string subject = condition.word(1);
        for (const auto& [variable, value] :
             {std::pair<const char*, std::string>("%{REQUEST_FILENAME}", file),
              {"%{SCRIPT_FILENAME}", file},
              {"%{DOCUMENT_ROOT}", requested_.root},
              {"%{REQUEST_URI}", url_},
              {"$1", relative_path()},  // Such rules capture the whole path.
              {"%{THE_REQUEST}", "GET " + url_ + " HTTP/1.1"},
              {"%{REQUEST_METHOD}", "GET"},
              {"%{HTTPS}", "on"},
              {"%{HTTP_USER_AGENT}", "Mozilla/5.0"}})
            replace_all(subject, variable, value);
        if (subject.starts_with("%{") && subject.ends_with('}')) subject.clear();
        const std::string written = condition.word(2);
        std::string_view pattern = written;
        const bool is_negated = skip(pattern, "!");
        if (pattern.size() == 2 && pattern.starts_with('-'))
            return (subject == file && pattern != "-d" && pattern != "-l") != is_negated;
        if (skip(pattern, "=")) return (subject == trimmed(pattern, "\"")) != is_negated;
        const bool ignores_case = condition.flag("nc", "nocase").has_value();
        return apache_matches(std::string(pattern), subject, ignores_case) != is_negated;
    }

    /// Returns true if the rule sends something else than the file. A redirect to another host,
    /// scheme or spelling of its URL is not a protection.
    [[nodiscard]] bool withholds(const ApacheLine& rule, bool is_about_host) const {
        const auto redirect = rule.flag("r", "redirect");
        if (rule.flag("f", "forbidden") || rule.flag("g", "gone") ||
            (redirect && redirect->starts_with('4')))
            return true;
        const std::string target = "/" + rule.word(2) + "/";
        const bool keeps_path = apache_matches(R"(^/+(%\{[^}]*\}/*)?[$][0-9])", target) == true ||
                                rule.word(1).find("index") != std::string::npos;
        if (target == "/-/" || is_about_host || (redirect && keeps_path)) return false;
        return target.find("/" + name_ + "/") == std::string::npos &&
               target.find("/" + name_ + "?") == std::string::npos;
    }

    [[nodiscard]] bool is_rewritten() const {
        bool all_hold = true;
        bool any_holds = false;  // Of the conditions that are joined with OR.
        bool is_about_host = false;
        int skipped = 0;
        for (const ApacheLine& line : rewrites_) {
            if (line.keyword(0) == "rewritecond") {
                // A rule against hotlinking allows the requests of the site's own pages.
                any_holds |= line.keyword(1) != "%{http_referer}" && holds(line);
                if (!line.flag("or", "ornext")) all_hold &= std::exchange(any_holds, false);
                for (const char* const word : {"host", "https", "server_", "proto", "scheme"})
                    is_about_host |= line.keyword(1).find(word) != std::string::npos;
            }
            if (line.keyword(0) != "rewriterule") continue;
            const bool denies = withholds(line, std::exchange(is_about_host, false));
            const bool is_skipped = skipped > 0;
            skipped -= is_skipped ? 1 : 0;
            if (!std::exchange(all_hold, true) || is_skipped) continue;
            const bool is_negated = line.word(1).starts_with('!');
            const auto matches =
                apache_matches(line.word(1).substr(is_negated ? 1 : 0), relative_path(),
                               line.flag("nc", "nocase").has_value());
            if (matches ? *matches == is_negated : !denies) continue;
            if (denies) return true;
            const bool is_last = line.flag("l", "last") || line.flag("end", "end");
            if (is_last && line.word(2) == "-") return false;
            skipped = ascii::parse_integer<int>(line.flag("s", "skip").value_or("")).value_or(0);
        }
        return false;
    }

    const RequestedFile& requested_;
    std::string name_;
    std::string url_;
    std::deque<ApacheScope> folders_;
    std::deque<ApacheScope> sections_;
    const Htaccess* rejecting_ = nullptr;
    const Htaccess* rewriting_ = nullptr;
    std::vector<ApacheLine> rewrites_;
};

}  // namespace

const Htaccess* denying_htaccess(std::span<const Htaccess> files, const RequestedFile& requested) {
    HtaccessJudge judge(requested);
    for (const Htaccess& file : files) judge.read(file);
    if (requested.is_guarded && !files.empty() && files.front().folder == "/" &&
        denying_htaccess(files.first(1), {requested.root, "/index.php"}) != nullptr)
        judge.ignore_access_rules_of_root();
    return judge.denier();
}

}  // namespace scrimp::service
