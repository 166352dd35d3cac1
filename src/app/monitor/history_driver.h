// Samples a balancer's sites for admin::HistoryRecorder, and stores the result.
#pragma once

#include <functional>
#include <string>

#include "admin/history/history_recorder.h"
#include "admin/history/history_view.h"
#include "admin/history/site_news.h"
#include "admin/history/table_changes.h"
#include "app/api/views.h"
#include "runtime/drivers/peer_calls.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class HistoryDriver {
  public:
    /// What the arguments refer to must outlive the driver.
    HistoryDriver(boost::asio::io_context& loop, const AdminSources& sources,
                  runtime::FileThread& files, runtime::PeerCalls& calls);

    /// Call when the state of a site may have changed.
    void touch();
    /// Call when the proxy may serve another table.
    void handle_table();
    /// Takes a last sample, and stores everything before FileThread::finish() returns.
    void stop();
    /// Fills the view with the stored and the unsaved hours.
    void read(admin::HistoryView view, std::function<void(Result<admin::HistoryView>)> done);

  private:
    void sample(Instant now);
    void handle_deployment(const std::string& backend, const Json& body);
    void report(const admin::SiteEvent& event);
    void store();

    const service::Registry& registry_;
    const ProxyDriver& proxy_;
    NodeViews views_;
    runtime::FileThread& files_;
    std::string folder_;  ///< Empty if nothing is stored.
    admin::HistoryRecorder recorder_;
    admin::SiteNews news_;
    admin::TableChanges changes_;
    runtime::LineBudget budget_;
    Duration interval_{};
    Duration pause_;  ///< The longest wait for the next sample.
    Instant sampled_at_;
    Instant store_at_;
    Instant stored_at_ = Instant::min();
    int open_reads_ = 0;
    bool is_storing_ = false;
    bool has_failed_ = false;  ///< Only the first of consecutive failures is logged.
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
