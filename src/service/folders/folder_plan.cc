#include "service/folders/folder_plan.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/replace.h"
#include "base/strings.h"
#include "problems/site_kinds.h"
#include "service/application/option_values.h"
#include "service/folders/pcre.h"
#include "service/table/places.h"
#include "text/shell.h"

namespace scrimp::service {
namespace {

constexpr std::array web_root_names{"/public", "/web",    "/webroot", "/public_html",
                                    "/pub",    "/htdocs", "/html",    "/www"};
constexpr std::size_t folder_problems_max = 20;

class FolderPlanner {
  public:
    using enum HtaccessNotice::Kind;

    FolderPlanner(const FolderSite& site, const FolderFacts& facts, bool has_pcre)
        : site_(site), facts_(facts), has_pcre_(has_pcre) {}

    FolderPlan plan(const PathExists& exists) && {
        FolderAccess& access = plan_.access;
        access.root = web_root();
        // A static folder that the node cannot see stays open, because no plug-in adds files to it.
        access.ignores_htaccess = !site_.is_php && !facts_.is_visible && facts_.unreadable.empty();
        if (access.ignores_htaccess) return std::move(plan_);
        compile(exists);
        plan_.is_project = close_project();
        if (plan_.is_project) return std::move(plan_);
        if (access.root == WebRoot::Public &&
            (facts_.is_missing || (facts_.forbidden != facts_.root && !has("/index.php")))) {
            report(
                problems::folder_closed, site_.name,
                fmt::format("{}/index.php is missing. The rest of {} stays private.", facts_.root,
                            site_.folder),
                "Restore that file. To serve the whole folder instead, run " + consent("/") + ".");
        }
        for (const HtaccessNotice& each : compiled_.notices) report_notice(each);
        if (!facts_.forbidden.empty() && facts_.unreadable.empty()) {
            const bool is_root = facts_.forbidden == facts_.root;
            report(is_root && site_.is_php ? problems::htaccess_closes : problems::htaccess_note,
                   shown(facts_.forbidden),
                   fmt::format(
                       "The node cannot read {}, so an .htaccess file in it closes its folder.",
                       shown(facts_.forbidden)),
                   reading_fix());
        }
        return std::move(plan_);
    }

  private:
    static std::string shown(const std::string& path) { return readable(path, 300); }
    [[nodiscard]] bool has(const std::string& marker) const {
        return facts_.markers.contains(marker);
    }

    [[nodiscard]] WebRoot web_root() const {
        if (facts_.root != site_.folder) return WebRoot::Public;
        if (publishes_whole_folder(site_)) return WebRoot::Whole;
        return facts_.is_visible ? WebRoot::Folder : WebRoot::Unknown;
    }

    [[nodiscard]] bool denies(const std::string& path, std::string_view kind) const {
        const std::string url = site_.prefix + path;
        return compiled_.denies(request_text(url, facts_.root + path, kind, "GET " + url));
    }

    void compile(const PathExists& exists) {
        compiled_ = compile_htaccess(facts_.texts, site_, facts_.root, exists);
        std::set<std::string> read;
        for (const auto& [folder, text] : facts_.texts) read.insert(folder);
        for (const std::string& each : site_.publish) {
            if (each.ends_with("/.htaccess")) read.insert(each.substr(0, each.rfind('/') + 1));
        }
        for (const std::string& folder : facts_.unreadable) {
            if (!read.contains(folder) || facts_.texts.contains(folder))
                compiled_.notices.insert({folder, Unreadable, 0});
        }
        for (const std::string& folder : facts_.too_large) {
            if (!read.contains(folder)) compiled_.notices.insert({folder, TooLarge, 0});
        }
        FolderAccess& access = plan_.access;
        access.read.assign(read.begin(), read.end());
        for (const std::string& path : site_.elsewhere) deny_other_urls_of(path);
        access.rules.insert(access.rules.end(), compiled_.rules.begin(), compiled_.rules.end());
        if (has_pcre_) return;
        for (const HtaccessNotice& each : compiled_.notices) {
            if (each.kind != Partial && (each.kind != Unreadable || !read.contains(each.folder)))
                access.closed.push_back(each.folder);
        }
    }

    /// /contact runs contact.php, and /shop/index.php/admin is the page /shop/admin. Neither may
    /// bypass the guard on that path.
    void deny_other_urls_of(const std::string& path) {
        const auto deny = [this](std::string_view kind, const std::string& pattern) {
            const RequestTest test =
                has_path_kind(kind) & RequestTest(RequestLine::Url, "(?i)" + pattern);
            const std::string rule = std::string(request_test_start) + test.patterns().front();
            plan_.access.rules.push_back({is_safe_access_pattern(rule) ? rule : ""});
        };
        std::string pattern = pcre_literal(path);
        if (lower(path).ends_with(".php")) deny(path_kind::indirect, pattern + "$");
        if (path.find('/', site_.prefix.size() + 1) == std::string::npos) return;
        replace_all(pattern, "/", "(?:/index[.]php)*/");
        deny(path_kind::script_with_path, pattern + "(?:[/.]|$)");
    }

    /// Returns true if the folder has private files beside its web root.
    bool close_project() {
        if (plan_.access.root != WebRoot::Folder) return false;
        const auto inner = std::ranges::find_if(
            web_root_names, [this](const std::string& name) { return has(name + "/index.php"); });
        const bool has_inner = inner != web_root_names.end();
        const bool has_index = has("/index.php");
        std::string cause = site_.folder + " is a project with private files.";
        std::string fix;
        if (!site_.is_php) {
            const bool protects_data = std::ranges::any_of(compiled_.notices, [](const auto& each) {
                return each.kind == Denial && each.folder != "/";
            });
            if (!has("/public/index.php") && !(has_inner && has("/composer.json")) &&
                !(has_index && protects_data))
                return false;
            cause = site_.folder +
                    " is a PHP application, and a static site would publish its private files.";
            fix = fmt::format("Add --php to run it, as in `scrimplb set {} php true`.", name());
        } else if (has_inner && (!has_index || has("/composer.json"))) {
            fix = fmt::format("Serve {0}{1}, as in `scrimplb set {2} folder {3}`.", site_.folder,
                              *inner, name(), shell_quoted(site_.folder + *inner));
        } else if (!has_index && has("/composer.json")) {
            fix = "Serve its folder that has index.php.";
        } else {
            return false;
        }
        report(problems::folder_closed, site_.name, cause,
               fmt::format("{} To publish it anyway, run {}.", fix, consent("/")));
        plan_.access.rules = {{std::string(request_test_start)}};
        plan_.access.closed = {"/"};
        return true;
    }

    [[nodiscard]] std::string name(std::string_view path) const {
        return shell_quoted(site_.host + std::string(without_slash(path)));
    }
    [[nodiscard]] std::string name() const { return name(site_.top); }

    [[nodiscard]] std::string consent(const std::string& path) const {
        std::vector<std::string> all = site_.publish;
        all.push_back(path);
        return fmt::format("`scrimplb set {} publish {}`", name(), fmt::join(all, ","));
    }

    [[nodiscard]] std::string reading_fix() const {
        if (facts_.root.starts_with("/home/")) {
            return fmt::format("Move the folder below /srv, and run `scrimplb set {} folder PATH`.",
                               name());
        }
        return "Add the node to the folder's group, as in `adduser scrimplb www-data && systemctl "
               "restart scrimplb`.";
    }

    [[nodiscard]] std::string fix_for(const HtaccessNotice& notice) const {
        if (notice.kind == Unreadable) return reading_fix();
        const std::string file = notice.folder + ".htaccess";
        const std::string opening = parse_path(file) ? "run " + consent(file) : "edit the file";
        if (!notice.guard_path.empty()) {
            return fmt::format(
                "Add a guard, as in `scrimplb set {} basic-auth USER`. To open it to everybody, "
                "{}.",
                name(notice.guard_path), opening);
        }
        return join_sentences(notice.kind == Malformed ? "Correct the line." : "",
                              "To open it to everybody, " + opening + ".");
    }

    void report_notice(const HtaccessNotice& notice) {
        const bool closes_front = notice.folder == "/" && is_front_page_closed();
        const std::string file = shown(facts_.root + notice.folder + ".htaccess");
        const std::string place =
            notice.line == 0 ? file : fmt::format("{}, line {},", file, notice.line);
        const ProblemKind* kind = &problems::htaccess_closes;
        std::string_view cause;
        switch (notice.kind) {
            case Malformed:
                cause = "is malformed, so its folder is closed.";
                break;
            case Unsupported:
                cause = "has a denial that cannot be evaluated, so what it may cover is closed.";
                break;
            case TooLarge:
                if (std::ranges::any_of(compiled_.notices, [&notice](const auto& each) {
                        return each.kind == Unsupported && notice.folder.starts_with(each.folder);
                    }))
                    return;
                cause = "exceeds the limits for .htaccess files, so its folder is closed.";
                break;
            case Unreadable:
                cause = facts_.texts.contains(notice.folder)
                            ? "cannot be read by the node, so changes to it are not applied."
                            : "cannot be read by the node, so its folder is closed.";
                break;
            case Login:
                cause =
                    "asks for a password or allows only some addresses, so that part is closed.";
                break;
            case Denial:
                if (!closes_front && (site_.is_php || notice.folder == "/") && has_pcre_) return;
                kind = &problems::htaccess_note;
                cause = "denies access, so its folder is closed.";
                break;
            case Partial:
                if (has_pcre_) return;
                return report(problems::htaccess_note, file,
                              place + " denies single files, and this proxy still serves them.",
                              "Move those files out of the folder, or use the default proxy.");
        }
        report(closes_front ? problems::folder_closed : *kind, closes_front ? site_.name : file,
               fmt::format("{} {}", place, cause), fix_for(notice));
    }

    [[nodiscard]] bool is_front_page_closed() const {
        const FolderAccess& access = plan_.access;
        if (std::ranges::count(access.read, "/") == 0 || std::ranges::count(access.closed, "/") > 0)
            return true;
        const std::string index = site_.is_php && has("/index.php") ? "/index.php" : "/index.html";
        return has(index) &&
               (denies("/", path_kind::directory) || denies(index, path_kind::indirect));
    }

    void report(const ProblemKind& kind, std::string subject, std::string cause, std::string fix) {
        std::vector<Problem>& all = plan_.problems;
        const auto is_same = [&](const Problem& each) {
            return each.is(kind) && each.subject == subject;
        };
        if (all.size() > folder_problems_max || std::ranges::any_of(all, is_same)) return;
        if (all.size() < folder_problems_max) {
            all.push_back({&kind, std::move(subject), std::move(cause), std::move(fix)});
        } else {
            all.push_back(
                {&problems::htaccess_closes, site_.folder,
                 "Further .htaccess files in " + site_.folder + " close parts of the site.",
                 "They are listed once you have resolved the others."});
        }
    }

    const FolderSite& site_;
    const FolderFacts& facts_;
    bool has_pcre_;
    HtaccessRules compiled_;
    FolderPlan plan_;
};

}  // namespace

std::vector<std::string> project_markers() {
    std::vector<std::string> markers{"/index.php", "/index.html", "/composer.json"};
    for (const std::string name : web_root_names) markers.push_back(name + "/index.php");
    return markers;
}

bool publishes_whole_folder(const FolderSite& site) {
    return std::ranges::count(site.publish, "/") > 0;
}

FolderPlan plan_folder(const FolderSite& site, const FolderFacts& facts, const PathExists& exists,
                       bool has_pcre) {
    return FolderPlanner(site, facts, has_pcre).plan(exists);
}

}  // namespace scrimp::service
