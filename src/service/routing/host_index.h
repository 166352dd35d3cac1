// Looks up the application that receives the requests for a host and path in a routing table.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "service/routing/routing_table.h"
#include "service/routing/site_key.h"

namespace scrimp::service {

/// The application that has a path.
struct PathOwner {
    const Application* application = nullptr;
    const Route* route = nullptr;  ///< Null if the path is closed.
};

struct HostPaths {
    std::map<std::string, PathOwner, std::less<>> owners;
    bool has_guards = false;
    /// The proxies match guarded and closed paths in any case. By lower-case path: the one that
    /// they try first.
    std::map<std::string, std::string, std::less<>> in_any_case;

    /// The owner of the longest path that contains `path`.
    [[nodiscard]] PathOwner at(std::string_view path) const;
};

/// The sites of a routing table, by host. The table must outlive the index.
class HostIndex {
  public:
    explicit HostIndex(const RoutingTable& table);

    [[nodiscard]] const std::map<SiteKey, HostPaths>& all() const { return by_host_; }
    /// The paths that serve requests for the host: its own, or else those of the longest wildcard.
    [[nodiscard]] const HostPaths* of(const SiteKey& host) const;
    /// The owner of exactly this site.
    [[nodiscard]] PathOwner owner_of(const SiteKey& site) const;
    /// The application that receives a request for the site, which may be that of a wildcard or of
    /// a shorter path, or that of a guarded path in another case.
    [[nodiscard]] PathOwner receiver_of(const SiteKey& site) const;

  private:
    void add(const PathOwner& owner);

    std::map<SiteKey, HostPaths> by_host_;
};

}  // namespace scrimp::service
