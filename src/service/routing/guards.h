// Keeps guards in force when routes change: when their backend is gone, and before a rollback.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "service/application/application.h"
#include "service/table/routing_table.h"
#include "service/table/site_key.h"

namespace scrimp::service {

// Guards of announcements that have no route of their own: the backend is gone, announces another
// port, or asks for something that this balancer cannot do. Such a guard still applies to the place
// that it was announced for, whatever application answers there.
//
// It applies to applications of the same name within its place. If the place was its own, it also
// applies to others that take exactly this place, or a part of a domain that it had whole.

struct StandingGuard {
    const Application* application = nullptr;
    const std::string* member_name = nullptr;  ///< Printable.
    /// The member. Its rules then apply only where the application has none of that key.
    bool is_gone = false;
    bool is_known = true;      ///< If not, it refuses everybody where there is no other guard.
    bool is_shadowed = false;  ///< See RuleRecord. It then rejects all clients of a weaker site.
    /// The application that now has the place. The guard also applies to its paths within it.
    const Application* successor = nullptr;
};

class StandingGuards {
  public:
    /// `had` has the domains on which the place was its own.
    void add(const StandingGuard& guard, const std::vector<Domain>& had);
    /// Those that apply to the application, each once, in the order in which they were added. Valid
    /// until the next add().
    [[nodiscard]] std::vector<const StandingGuard*> on(const Application& application) const;

  private:
    struct Entry {
        std::size_t guard;  ///< In `all_`.
        bool had;
    };
    std::vector<StandingGuard> all_;
    std::multimap<SiteKey, Entry> by_place_;
};

/// Makes the options as strict as they are with all guards together.
void enforce(Options& options, const std::vector<const StandingGuard*>& guards);

}  // namespace scrimp::service
