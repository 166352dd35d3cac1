// Empties the cache of a balancer that was offline during a deployment, when that balancer returns.
// A running balancer needs no such call, because it sees the drain.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "service/application/application.h"
#include "service/queries/purge.h"

namespace scrimp::service {

/// A balancer ignores the call until it has heard of this node, and one without a cache always
/// does.
inline constexpr int missed_purge_tries = 10;

class MissedPurges {
  public:
    struct Purge {
        std::string balancer;  ///< As printable() returns it.
        std::string application;
        friend auto operator<=>(const Purge&, const Purge&) = default;
    };

    /// Remembers the cached ones of the `deployed` applications. Returns a warning for each.
    std::vector<std::string> add(const std::string& balancer, std::vector<Application> applications,
                                 const std::set<std::string>& deployed);
    /// Returns the calls to make to a balancer that runs. handle_response() must follow for each.
    [[nodiscard]] std::vector<Purge> begin_calls(const std::string& balancer);
    /// Returns a warning for the log if the last try has failed.
    std::optional<std::string> handle_response(const Purge& purge,
                                               const std::optional<PurgeResponse>& response);

  private:
    struct Progress {
        int tries = 0;
        bool is_open = false;
    };
    std::map<Purge, Progress> pending_;
};

}  // namespace scrimp::service
