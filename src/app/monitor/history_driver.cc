#include "app/monitor/history_driver.h"

#include <malloc.h>

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "app/monitor/history_files.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "service/queries/deployment_notice.h"

namespace scrimp::app {
namespace {

/// A sample judges every site, so the interval grows with their number.
constexpr Duration sample_interval = std::chrono::seconds{2};
constexpr Duration sample_interval_per_site = std::chrono::milliseconds{20};
/// After a change, the next sample follows this many times sooner.
constexpr int sample_speedup = 4;
/// While no site is down, each site adds this much more. A change still ends the wait.
constexpr Duration quiet_interval_per_site = std::chrono::milliseconds{100};
constexpr Duration sample_delay_max = std::chrono::seconds{10};
/// Reads share a thread with the writes of the node's state.
constexpr int history_reads_max = 4;

}  // namespace

HistoryDriver::HistoryDriver(boost::asio::io_context& loop, const AdminSources& sources,
                             runtime::FileThread& files, runtime::PeerCalls& calls)
    : registry_(sources.balancer->registry()),
      proxy_(sources.balancer->proxy()),
      views_(sources),
      files_(files),
      interval_(sample_interval),
      pause_(sample_interval),
      sampled_at_(runtime::now()),
      store_at_(sampled_at_ + admin::history_store_interval),
      timer_(loop, [this](Instant now) { sample(now); }) {
    const Config& config = sources.live.config();
    if (!config.state_dir.empty())
        folder_ = runtime::state::uptime.path(config.state_dir, config.state_name());
    calls.serve(service::deployed_topic, [this](const std::string& from, const Json& body,
                                                const auto&) { handle_deployment(from, body); });
    read({runtime::unix_seconds(), 2, {}, false}, [this](const Result<admin::HistoryView>& view) {
        if (view) recorder_.resume({runtime::now(), runtime::unix_seconds()}, view->events());
    });
    touch();
}

void HistoryDriver::touch() {
    timer_.arm(sampled_at_ + (interval_ / sample_speedup));
}

void HistoryDriver::sample(Instant now) {
    const admin::StatusView status = views_.status();
    const std::vector<admin::Site>& sites = status.judged.sites;
    for (const admin::SiteEvent& each :
         recorder_.sample({now, status.now}, pause_ + sample_delay_max, sites))
        report(each);
    for (const std::string& each : news_.sample(now, sites)) budget_.info(each, news_event());
    sampled_at_ = now;
    const auto size =
        std::max(std::ssize(sites), static_cast<std::ptrdiff_t>(status.traffic->upstreams));
    const bool is_quiet =
        std::ranges::count(sites, admin::SiteState::Down, &admin::Site::state) == 0;
    interval_ = sample_interval + (sample_interval_per_site * size);
    pause_ = interval_ + (quiet_interval_per_site * (is_quiet ? size : 0));
    recorder_.has_suspicion() || news_.has_pending() ? touch() : timer_.arm(now + pause_);
    if (!recorder_.ongoing().empty())
        store_at_ = std::min(store_at_, stored_at_ + recorder_.store_pause(status.now));
    if (now >= store_at_ && !is_storing_) store();
}

void HistoryDriver::handle_table() {
    if (proxy_.served_table() == nullptr) return;
    for (const admin::SiteEvent& each :
         changes_.handle_table(runtime::unix_seconds(), *proxy_.served_table())) {
        recorder_.add_event(each);
        report(each);
    }
}

void HistoryDriver::handle_deployment(const std::string& backend, const Json& body) {
    const auto notice = read_struct<service::DeploymentNotice>(body);
    if (!notice) return;
    std::set<std::string> places;
    for (const service::Application& each : registry_.members().applications_of(backend)) {
        if (notice->applications.contains(each.name.text()))
            places.insert(admin::history_place(each));
    }
    if (places.empty()) return;
    const admin::SiteEvent event{
        .at = runtime::unix_seconds(),
        .kind = admin::SiteEvent::Kind::Deployment,
        .text = fmt::format("{} on {}.", notice->is_success ? "succeeded" : "failed",
                            printable(backend)),
        .places = {places.begin(), places.end()}};
    recorder_.add_event(event);
    report(event);
}

void HistoryDriver::report(const admin::SiteEvent& event) {
    admin::Event logged = admin::as_logged(event);
    budget_.info(logged.text, std::move(logged.fields));
    store_at_ = std::min(store_at_, stored_at_ + admin::event_store_pause);
}

void HistoryDriver::store() {
    stored_at_ = runtime::now();
    store_at_ = stored_at_ + admin::history_store_interval;
    if (folder_.empty()) return;
    const auto records = std::make_shared<admin::HourRecords>(recorder_.take());
    if (records->empty()) return;
    is_storing_ = true;
    files_.run(
        [records, folder = folder_, now = runtime::unix_seconds()] {
            return store_hours(folder, *records).and_then([&] {
                return expire_hours(folder, now);
            });
        },
        [this, records](const Result<void>& stored) {
            is_storing_ = false;
            recorder_.restore(*records);
            if (!std::exchange(has_failed_, !stored) && !stored) {
                files_.writes().log_failure("the sites' history is not stored for now: " +
                                            stored.error().message);
            }
        });
}

void HistoryDriver::stop() {
    sample(runtime::now());
    store();
}

void HistoryDriver::read(admin::HistoryView view,
                         std::function<void(Result<admin::HistoryView>)> done) {
    if (open_reads_ == history_reads_max)
        return done(fail("the node is busy with other requests for its history"));
    ++open_reads_;
    view.set_ongoing(recorder_.ongoing());
    files_.run(
        [view = std::move(view), folder = folder_, unsaved = recorder_.unsaved()]() mutable {
            return load_hours(folder, view).map([&] {
                for (const auto& [hour, record] : unsaved) view.add(hour, record);
                view.finish();
                return std::move(view);
            });
        },
        [this, done = std::move(done)](Result<admin::HistoryView> filled) {
            --open_reads_;
            done(std::move(filled));
            ::malloc_trim(0);
        });
}

}  // namespace scrimp::app
