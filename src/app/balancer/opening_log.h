// Logs each site that loses a guard (service/sites/openings.h), and keeps the latest for
// `notify`.
#pragma once

#include <deque>
#include <vector>

#include "admin/judgement/notifier.h"
#include "runtime/host/log.h"
#include "service/sites/openings.h"

namespace scrimp::service {
class Registry;
}

namespace scrimp::app {

class OpeningLog {
  public:
    /// `budget` must outlive the log.
    explicit OpeningLog(runtime::LineBudget& budget) : budget_(budget) {}

    /// `served` is what the proxy had before this process started.
    void begin(const service::RoutingTable& served);
    /// Call before the registry's table is rolled out.
    void handle_table(const service::Registry& registry);
    void handle_rollback(const service::RoutingTable& earlier) {
        report(watch_.opened_by(earlier));
    }
    /// Of the last hour, the latest first.
    [[nodiscard]] std::vector<admin::Alert> alerts() const;

  private:
    void report(const std::vector<service::Opening>& openings);

    runtime::LineBudget& budget_;
    service::OpeningWatch watch_;
    std::deque<admin::Alert> latest_;
};

}  // namespace scrimp::app
