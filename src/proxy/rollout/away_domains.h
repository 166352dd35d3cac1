// Remembers HTTPS domains that have lost their last backend, for RenderOptions::away. Their
// visitors get the 503 page instead of a TLS error.
#pragma once

#include <map>

#include "proxy/generator/generator.h"
#include "proxy/generator/table_diff.h"

namespace scrimp::proxy::rollout {

class AwayDomains {
  public:
    /// Adds to `options.away` the domains that `served` has and `next` lacks. Old entries expire
    /// only when the two differ, since that change needs a reload in any case.
    void update(Instant now, const Routes& served, const Routes& next, RenderOptions& options);

  private:
    std::map<service::Domain, Instant> since_;
};

}  // namespace scrimp::proxy::rollout
