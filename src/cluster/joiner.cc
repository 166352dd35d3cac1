#include "cluster/joiner.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"
#include "runtime/loop/socket_address.h"

namespace scrimp::cluster {
void Joiner::handle_seeds(Instant) {
    pause_ = pause_min;
    if (under_way_) {
        has_more_ = true;
    } else {
        begin();
    }
}

void Joiner::begin() {
    due_ = never;
    under_way_ = true;
    actions_.add(FindSeeds{});
}

void Joiner::handle_found(Instant now, std::vector<Endpoint> found, const std::string& error) {
    if (found.empty()) return try_again(now, error);
    if (alone_) {
        actions_.add(JoinSeeds{std::move(found)});
    } else {
        actions_.add(MeetSeeds{std::move(found)});
        end_well(now);
    }
}

void Joiner::handle_joined(Instant now, bool reached, const std::string& error) {
    if (!reached) return try_again(now, error);
    end_well(now);
}

void Joiner::end_well(Instant now) {
    pause_ = pause_min;
    told_.clear();
    end(now + meet_interval);
}

void Joiner::try_again(Instant now, const std::string& error) {
    if (alone_ && !error.empty() && error != told_) {
        actions_.add(JoinWarning{"no seed answers, retrying: " + error});
        told_ = error;
    }
    const Duration pause = std::exchange(pause_, Backoff{pause_min, pause_max}.after(pause_));
    end(now + (alone_ ? pause : meet_interval));
}

void Joiner::end(Instant due) {
    under_way_ = false;
    due_ = due;
    if (std::exchange(has_more_, false)) begin();
}

void Joiner::handle_company(Instant now, bool alone) {
    if (!std::exchange(alone_, alone) && alone && due_ != never) {
        pause_ = pause_min;
        due_ = std::min(due_, now + pause_min);
    }
}

void Joiner::handle_deadline(Instant now) {
    if (now >= due_) begin();
}

std::optional<JoinerAction> Joiner::poll_action() {
    return actions_.take();
}

using boost::asio::ip::udp;

SeedLookup::SeedLookup(boost::asio::io_context& loop, Found found)
    : resolver_(loop), found_(std::move(found)) {}

void SeedLookup::start(const std::vector<Seed>& seeds) {
    endpoints_.clear();
    error_.clear();
    waiting_ = 1;  // This call.
    for (const Seed& seed : seeds) {
        if (seed.address) {
            endpoints_.push_back(*seed.address);
        } else {
            ask(seed);
        }
    }
    take_answer();
}

void SeedLookup::ask(const Seed& seed) {
    ++waiting_;
    resolver_.async_resolve(
        seed.host, std::to_string(seed.port),
        lifetime_.guard([this, host = seed.host](const boost::system::error_code& error,
                                                 const udp::resolver::results_type& results) {
            if (error) error_ = "cannot look up '" + host + "': " + error.message();
            for (const auto& result : results) {
                const udp::endpoint at = result.endpoint();
                endpoints_.push_back(runtime::endpoint_of(at.address(), at.port()));
            }
            take_answer();
        }));
}

void SeedLookup::take_answer() {
    if (--waiting_ > 0) return;
    std::ranges::sort(endpoints_);
    const auto again = std::ranges::unique(endpoints_);
    endpoints_.erase(again.begin(), again.end());
    found_(std::exchange(endpoints_, {}), error_);
}

}  // namespace scrimp::cluster
