// Answers backends that drain. Feeds a DrainResponder with the state of the balancer's registry and
// rollout, and sends its answers.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>

#include "runtime/loop/timer.h"
#include "service/queries/drain.h"
#include "service/routing/registry.h"

namespace scrimp::app {

class DrainResponderDriver {
  public:
    using Send = std::function<void(const std::string& member, ByteView payload)>;
    /// See Deliveries::served().
    using Served = std::function<std::optional<std::uint64_t>()>;

    /// `registry` must outlive the driver. An answer that cannot be sent is lost; the backend
    /// repeats its question.
    DrainResponderDriver(boost::asio::io_context& loop, const std::string& node_name,
                         const service::Registry& registry, Served served, Send send);

    void handle_question(const service::ServingQuestion& question);
    /// Call this when the balancer's registry or rollout has changed.
    void check_served_table();

  private:
    const service::Registry& registry_;
    Served served_;
    Send send_;
    service::DrainResponder responder_;
    std::uint64_t looked_at_ = 0;  ///< The latest table revision checked.
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
