#include "service/table/host_routes.h"

#include <algorithm>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/page_path.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// Every URL that the path can match has a prefix whose page_stem() is this key.
std::string_view lookup_key(std::string_view path) {
    path = without_slash(path);
    return page_stem(directory_of_page(path).value_or(path));
}

bool is_key_before(std::string_view a, std::string_view b) {
    if (a.size() != b.size()) return a.size() < b.size();
    return std::ranges::lexicographical_compare(a, b,
                                                [](char x, char y) { return lower(x) < lower(y); });
}

}  // namespace

std::span<const RouteMatcher> HostRoutes::rules() const {
    return {matchers_.begin(), std::ranges::partition_point(matchers_, &RouteMatcher::needs_rule)};
}

const RouteMatcher* HostRoutes::match(std::string_view url) const {
    if (!url.starts_with('/')) return nullptr;
    std::size_t first = matchers_.size();
    const std::string bare = without_parameters(url);
    if (lower(bare).find(front_controller) != std::string::npos) {
        const auto found = std::ranges::find_if(
            matchers_, [url](const RouteMatcher& each) { return each.matches(url); });
        return found == matchers_.end() ? nullptr : &*found;
    }
    // The key of a matcher ends at a slash or a dot of the URL, or at the end of the URL.
    for (std::string_view prefix = bare;; prefix = prefix.substr(0, prefix.find_last_of("/."))) {
        for (const auto& [key, position] : entries_with(page_stem(prefix))) {
            if (position < first && matchers_[position].matches(url)) first = position;
        }
        if (prefix.empty()) return first == matchers_.size() ? nullptr : &matchers_[first];
    }
}

const RouteMatcher* HostRoutes::find(std::string_view path) const {
    for (const auto& [key, position] : entries_with(lookup_key(path))) {
        const RouteMatcher& matcher = matchers_[position];
        if (!matcher.is_for_data() && without_slash(matcher.path) == without_slash(path))
            return &matcher;
    }
    return nullptr;
}

void HostRoutes::sort() {
    if (matchers_.size() > 1) {
        const auto identity = [](const RouteMatcher& each) {
            return std::tie(each.path, each.data_files);
        };
        std::ranges::stable_sort(matchers_, {}, identity);
        matchers_.erase(std::ranges::unique(matchers_, {}, identity).begin(), matchers_.end());
        std::ranges::sort(matchers_, {}, &RouteMatcher::rank);
    }
    entries_.clear();
    for (const RouteMatcher& each : matchers_)
        entries_.emplace_back(each.is_for_data() ? "" : lookup_key(each.path), entries_.size());
    std::ranges::stable_sort(entries_, is_key_before, &Entry::first);
}

void HostRoutes::separate_spellings() {
    const auto has_other_urls = [](const RouteMatcher& each) {
        return each.has_aliases || each.directory;
    };
    const auto strictness = [&](const RouteMatcher& each) {
        return std::tuple(each.needs_rule, has_other_urls(each), each.is_closed(),
                          has_guard(each.options()), each.path);
    };
    bool has_changed = false;
    for (RouteMatcher& matcher : matchers_) {
        if (!matcher.ignores_case || has_other_urls(matcher)) continue;
        const auto is_stricter_spelling = [&](const Entry& entry) {
            const RouteMatcher& other = matchers_[entry.second];
            return other.ignores_case && equal_but_for_case(other.path, matcher.path) &&
                   strictness(other) > strictness(matcher);
        };
        matcher.ignores_case =
            std::ranges::none_of(entries_with(lookup_key(matcher.path)), is_stricter_spelling);
        has_changed |= !matcher.ignores_case;
    }
    if (has_changed) sort();
}

std::span<const HostRoutes::Entry> HostRoutes::entries_with(std::string_view key) const {
    return std::ranges::equal_range(entries_, key, is_key_before, &Entry::first);
}

}  // namespace scrimp::service
