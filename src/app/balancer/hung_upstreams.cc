#include "app/balancer/hung_upstreams.h"

#include <algorithm>
#include <utility>

#include "runtime/host/log.h"

namespace scrimp::app {

HungUpstreams::HungUpstreams(boost::asio::io_context& loop, Count count, Found found,
                             Duration silence)
    : count_(std::move(count)),
      found_(std::move(found)),
      silence_(silence),
      timer_(loop, [this](Instant now) { check(now); }) {}

void HungUpstreams::set_suspects(const std::map<Endpoint, Instant>& suspects) {
    const Instant now = runtime::now();
    std::erase_if(suspects_, [&](const auto& each) { return !suspects.contains(each.first); });
    for (const auto& [endpoint, from] : suspects) {
        Suspect& suspect = suspects_[endpoint];
        if (suspect.from != from) suspect = {.check_at = from, .from = from};
    }
    check(now);
}

void HungUpstreams::check(Instant now) {
    Instant next = never;
    for (auto& [endpoint, suspect] : suspects_) {
        if (suspect.check_at <= now) {
            const auto counted = count_(endpoint);
            if (!counted) {
                runtime::log_warning("cannot tell whether " + endpoint.text() +
                                     " hangs: " + counted.error().message);
            }
            const runtime::ConnectionCounts counts = counted.value_or(runtime::ConnectionCounts());
            // The balancer's own probes add connections.
            const bool is_silent = suspect.counts && counts.all >= suspect.counts->all &&
                                   counts.bytes_received == suspect.counts->bytes_received;
            const bool is_found = is_silent && counts.all > 0;
            const bool is_over = is_silent && (!is_found || suspect.was_found);
            suspect = {is_over ? never : now + silence_, counts, suspect.was_found || is_found,
                       suspect.from};
            if (is_found) found_(endpoint);
        }
        next = std::min(next, suspect.check_at);
    }
    timer_.arm(next);
}

}  // namespace scrimp::app
