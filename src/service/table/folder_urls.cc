#include "service/table/folder_urls.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/page_data.h"

namespace scrimp::service {
namespace {

/// A build may be at the top of the folder, or in a subdirectory such as /blog or /projects/shop.
constexpr int build_roots_max = 3;
/// nginx limits a pattern to 4 kB, and escaping can triple the length.
constexpr std::size_t data_pattern_bytes_max = 1000;

/// The folder of a closed page is not known.
bool may_hold_files_of(const RouteMatcher* owner, const RouteMatcher& page) {
    return owner != nullptr &&
           (page.is_closed() ? owner->serves_folder() : share_folder(page, *owner));
}

/// Returns true for a path that is excluded from its site's guards, as with `allow 0.0.0.0/0`.
bool allows_strangers(const Options& options) {
    const bool lists_everybody =
        std::ranges::any_of(options.allow, [](const Network& each) { return each.prefix == 0; });
    if (needs_either(options)) return lists_everybody;
    return !has_login(options) && !needs_link(options) &&
           (options.allow.empty() || lists_everybody);
}

/// Returns the innermost page around `page` that has taken `file`, or else `owner`.
const RouteMatcher* current_receiver(const HostRoutes& host, const RouteMatcher& page,
                                     std::string_view file, const RouteMatcher& owner,
                                     const std::vector<RouteMatcher>& taken) {
    for (const RouteMatcher& each : std::views::reverse(taken)) {
        if (equal_but_for_case(each.path, page.path.substr(0, each.path.size())) &&
            each.taken_from == owner.path_rank() && each.matches(file))
            return host.find(each.path);
    }
    return &owner;
}

/// A path that sets only other options, such as a header, repeats the guard of its directory.
bool has_own_guard(const HostRoutes& host, const RouteMatcher& file) {
    const RouteMatcher* const around =
        file_owner(host, file.path.substr(0, file.path.rfind('/') + 1));
    return has_guard(file.options()) &&
           (around == nullptr || !has_same_guard(file.options(), around->options()));
}

/// `owner` would receive `file`, and `root` serves the top of the build.
bool takes_data_file(const HostRoutes& host, const RouteMatcher& page, std::string_view file,
                     const RouteMatcher& owner, const RouteMatcher& root) {
    if (owner.path == file && has_own_guard(host, owner) && !page.is_closed()) return false;
    if (!is_weaker(page, owner)) return is_weaker(owner, page);
    // The page's own guard replaces the site's, but not one that was set for these files.
    return !allows_strangers(page.options()) &&
           !weaker_rules(owner.options(), page.options()).empty() &&
           (owner.contains(page.path) || !is_weaker(root, owner));
}

std::map<PathRank, std::set<std::string>> data_files_by_owner(
    const HostRoutes& host, const RouteMatcher& page, const std::vector<RouteMatcher>& taken) {
    std::map<PathRank, std::set<std::string>> files;
    int roots = 0;
    for (std::size_t slash = 0; slash < page.path.size() - 1 && roots < build_roots_max;
         slash = page.path.find('/', slash + 1)) {
        const RouteMatcher* const root = file_owner(host, page.path.substr(0, slash + 1));
        if (!may_hold_files_of(root, page)) continue;
        ++roots;
        for (const std::string& file : page_data_patterns(page.path, page.path.substr(0, slash))) {
            const RouteMatcher* const owner = host.match(file);
            if (may_hold_files_of(owner, page) &&
                takes_data_file(host, page, file,
                                *current_receiver(host, page, file, *owner, taken), *root))
                files[owner->path_rank()].insert(file);
        }
    }
    return files;
}

}  // namespace

const RouteMatcher* file_owner(const HostRoutes& host, std::string_view url) {
    const RouteMatcher* owner = nullptr;
    for (const RouteMatcher& each : host.rules()) {
        if (each.is_for_data()) continue;
        if (owner != nullptr && (owner->is_restricted() || each.path.size() < owner->path.size()))
            break;
        if (each.contains(url)) owner = &each;
    }
    return owner;
}

bool is_weaker(const RouteMatcher& matcher, const RouteMatcher& other) {
    if (matcher.is_closed()) return false;
    return other.is_closed() || !weaker_rules(matcher.options(), other.options()).empty() ||
           (other.options().rate_limit && !matcher.options().rate_limit);
}

bool share_folder(const RouteMatcher& a, const RouteMatcher& b) {
    return a.serves_folder() && b.serves_folder() && a.options().folder == b.options().folder &&
           stripped_prefix(a.options(), a.path) == stripped_prefix(b.options(), b.path);
}

bool names_file(const RouteMatcher& matcher) {
    return !matcher.path.ends_with('/') &&
           stripped_prefix(matcher.options(), matcher.path) != matcher.path;
}

bool takes_aliases(const HostRoutes& host, const RouteMatcher& matcher) {
    if (!names_file(matcher) || !matcher.is_restricted()) return false;
    if (!matcher.serves_folder()) return matcher.is_closed();
    const RouteMatcher* const around =
        file_owner(host, matcher.path.substr(0, matcher.path.rfind('/') + 1));
    if (around == nullptr || !around->serves_folder()) return false;
    return !is_weaker(matcher, *around) ||
           !weaker_rules(around->options(), matcher.options()).empty();
}

std::vector<RouteMatcher> data_file_matchers(const HostRoutes& host) {
    std::vector<RouteMatcher> matchers;
    if (std::ranges::none_of(host.rules(), &RouteMatcher::serves_folder)) return matchers;
    // Outer pages come first, so that a page within them can take its files back.
    for (const RouteMatcher& page : std::views::reverse(host.rules())) {
        if (!page.is_restricted()) continue;
        for (const auto& [owner, files] : data_files_by_owner(host, page, matchers)) {
            std::size_t bytes = data_pattern_bytes_max;
            for (const std::string& file : files) {
                bytes += file.size();
                if (bytes > data_pattern_bytes_max) {
                    matchers.push_back({.path = page.path,
                                        .application = page.application,
                                        .route = page.route,
                                        .ignores_case = true,
                                        .taken_from = owner});
                    bytes = file.size();
                }
                matchers.back().data_files.push_back(file);
            }
        }
    }
    return matchers;
}

}  // namespace scrimp::service
