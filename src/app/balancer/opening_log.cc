#include "app/balancer/opening_log.h"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/loop/timer.h"
#include "service/routing/registry.h"

namespace scrimp::app {
namespace {

/// Far more than one message names.
constexpr std::size_t openings_kept_max = 256;
/// Time for a dozen attempts to deliver the message.
constexpr Duration opening_keep = std::chrono::hours{1};

}  // namespace

void OpeningLog::begin(const service::RoutingTable& served) {
    report(watch_.handle_table(served.routes, served.closed, {}));
}

void OpeningLog::handle_table(const service::Registry& registry) {
    report(watch_.handle_table(registry.table().routes, registry.plan().closed_guards,
                               registry.members().views(), registry.facts().ledger.sites));
}

std::vector<admin::Alert> OpeningLog::alerts() const {
    const auto is_old = [now = runtime::now()](const admin::Alert& each) {
        return *each.opened_at + opening_keep < now;
    };
    return {latest_.begin(), std::ranges::find_if(latest_, is_old)};
}

void OpeningLog::report(const std::vector<service::Opening>& openings) {
    for (const service::Opening& each : openings) {
        const service::SiteKey& site = each.site;
        latest_.push_front(
            {.key = fmt::format("guard {}:{}{}", site.domain, site.listen_port(), site.path),
             .is_bad = true,
             .text = service::opening_text(each),
             .opened_at = runtime::now()});
        budget_.warning(latest_.front().text, news_event());
        if (latest_.size() > openings_kept_max) latest_.pop_back();
    }
}

}  // namespace scrimp::app
