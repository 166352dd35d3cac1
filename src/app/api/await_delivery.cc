#include "app/api/await_delivery.h"

#include <memory>
#include <utility>

#include <boost/asio/post.hpp>

#include "problems/proxy_kinds.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Too short for a person to notice.
constexpr Duration glance_pause = std::chrono::milliseconds{20};
/// Most reasons pass within this time, and would only fill the screen.
constexpr Duration reasons_shown_after = std::chrono::seconds{3};

/// Keeps itself alive until there is a verdict, or the client has gone.
class RolloutWatch : public std::enable_shared_from_this<RolloutWatch> {
  public:
    RolloutWatch(boost::asio::io_context& loop, AdminProgress progress, RolloutJudge judge)
        : loop_(loop),
          progress_(std::move(progress)),
          judge_(std::move(judge)),
          timer_(loop, [this](Instant now) { check_outcome(now); }) {}

    void begin(Duration timeout) {
        self_ = shared_from_this();
        until_ = runtime::now() + timeout;
        timer_.arm(runtime::now());
    }

  private:
    void check_outcome(Instant now) {
        const std::optional<RolloutVerdict> verdict = judge_(now >= until_ || progress_.gone());
        if (!verdict) return timer_.arm(now + glance_pause);
        progress_.finish(verdict->well, verdict->sentence, "", verdict->code);
        // The timer that called this is a member, so the object must not be destroyed here.
        boost::asio::post(loop_, [last = std::exchange(self_, nullptr)] {});
    }

    boost::asio::io_context& loop_;
    AdminProgress progress_;
    RolloutJudge judge_;
    Instant until_{};
    runtime::DeadlineTimer timer_;
    std::shared_ptr<RolloutWatch> self_;
};

service::Delivery read_parts(const AwaitedChange& change) {
    std::vector<service::Delivery> parts;
    parts.reserve(change.parts.size());
    for (const service::DeliveryReader& read : change.parts) parts.push_back(read());
    return service::combined(parts);
}

RolloutVerdict verdict_on(const AwaitedChange& change, const service::Delivery& delivery) {
    if (delivery.is_served()) {
        return {true, (change.success ? change.success() : change.done) +
                          (delivery.note.empty() ? "" : "; " + delivery.note)};
    }
    std::string text = delivery.problem.text();
    if (delivery.is_pending()) {
        text += " The command timed out after " + rough_text(change.timeout) + ".";
    }
    if (change.says_kept && !delivery.problem.is(problems::change_not_stored)) {
        text += " Your change is kept, and takes effect once this is resolved.";
    }
    return {false, std::move(text), std::string(delivery.problem.code())};
}

}  // namespace

void await_delivery(boost::asio::io_context& loop, const AdminProgress& progress,
                    AwaitedChange change) {
    const Duration timeout = change.timeout;
    auto judge = [change = std::move(change), progress = progress, reported = std::string(),
                  report_at = runtime::now() + reasons_shown_after](
                     bool is_last) mutable -> std::optional<RolloutVerdict> {
        const service::Delivery delivery = read_parts(change);
        if (is_last || !delivery.is_pending()) return verdict_on(change, delivery);
        if (runtime::now() >= report_at && reported != delivery.problem.cause) {
            reported = delivery.problem.cause;
            progress.report("waiting: " + reported);
        }
        return std::nullopt;
    };
    std::make_shared<RolloutWatch>(loop, progress, std::move(judge))->begin(timeout);
}

}  // namespace scrimp::app
