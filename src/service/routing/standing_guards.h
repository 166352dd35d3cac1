// Finds the guards that apply to a route although their own announcement has no route: the backend
// is gone, announces another port, or asks for something that this balancer cannot do.
//
// Such a guard applies to applications of the same name within its place. If the place was its own,
// it also applies to others that take exactly this place, or a part of a domain that it had whole.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "service/application/application.h"
#include "service/table/site_key.h"

namespace scrimp::service {

struct StandingGuard {
    const Application* application = nullptr;
    const std::string* member_name = nullptr;  ///< Printable.
    /// The guard is only remembered, so it applies only where the route has none of its kind.
    bool is_gone = false;
    bool is_known = true;      ///< False if the balancer could not read the guard.
    bool is_shadowed = false;  ///< See RuleRecord::is_shadowed.
    /// The guard of a remembered path has a password that the site around it has revoked since.
    bool has_revoked_user = false;
    /// The application that now has the place. The guard also applies to its paths within it.
    const Application* successor = nullptr;
};

class StandingGuards {
  public:
    /// `had` has the domains on which the place was its own.
    void add(const StandingGuard& guard, const std::vector<Domain>& had);
    /// Returns each guard that applies once, in the order of add(), which invalidates the result.
    [[nodiscard]] std::vector<const StandingGuard*> on(const Application& application) const;

  private:
    struct Entry {
        std::size_t guard;  ///< In `all_`.
        bool had;
    };
    std::vector<StandingGuard> all_;
    std::multimap<SiteKey, Entry> by_place_;
};

}  // namespace scrimp::service
