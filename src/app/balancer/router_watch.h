// Searches the access log for requests that `allow lan` has rejected because they came from the
// router's address. The search runs only when `status` or `explain` asks for it.
#pragma once

#include <functional>
#include <vector>

#include "app/balancer/request_log.h"
#include "service/routing/registry.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class RouterWatch {
  public:
    RouterWatch(const service::Registry& registry, RequestLog& log)
        : registry_(registry), log_(log) {}

    /// Calls `then` when problems() is up to date, perhaps before this returns.
    void check(const std::function<void()>& then);
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    const service::Registry& registry_;
    RequestLog& log_;
    admin::RequestList rejected_;
};

}  // namespace scrimp::app
