// The matchers of one host on one port, in the order in which the proxies try them.
//
// Cost: a lookup does one binary search for each slash and dot of the URL. A URL with
// /index.php is compared with every matcher.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "service/table/route_matcher.h"

namespace scrimp::service {

class HostRoutes {
  public:
    explicit HostRoutes(const Domain& domain) : domain_(&domain) {}

    [[nodiscard]] const Domain& domain() const { return *domain_; }
    [[nodiscard]] std::span<const RouteMatcher> matchers() const { return matchers_; }
    /// Returns the matchers that the proxy's configuration must contain.
    [[nodiscard]] std::span<const RouteMatcher> rules() const;

    /// Returns the matcher that receives the normalized `url`, or null if there is none.
    [[nodiscard]] const RouteMatcher* match(std::string_view url) const;
    /// Returns the matcher that has exactly this path, with or without a final slash, or null.
    [[nodiscard]] const RouteMatcher* find(std::string_view path) const;

  private:
    friend class RouteIndex;

    /// The lookup key of a matcher, and the matcher's position.
    using Entry = std::pair<std::string_view, std::size_t>;

    /// Must be called after matchers were added. Of two equal paths, it keeps the earlier one.
    void sort();
    /// Of several restricted paths that differ only in case, only the strictest stays
    /// case-insensitive. Each of the others then receives its own spelling.
    void separate_spellings();
    [[nodiscard]] std::span<const Entry> entries_with(std::string_view key) const;

    const Domain* domain_;
    std::vector<RouteMatcher> matchers_;
    std::vector<Entry> entries_;  ///< Sorted by key, case-insensitively.
};

}  // namespace scrimp::service
