// Keeps a member together with its seeds, as a Machine: asks them until one answers, and again
// whenever the member is alone. While it has company, seeds that are no members are called now and
// then: they may be the other part of a cluster that fell apart.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>

#include "base/endpoint.h"
#include "base/machine.h"
#include "cluster/settings.h"
#include "runtime/loop/timer.h"

namespace scrimp::cluster {

/// Find the addresses of all seeds; handle_found() is the answer.
struct FindSeeds {};
/// Join through them; handle_joined() is the answer.
struct JoinSeeds {
    std::vector<Endpoint> seeds;
};
/// Call those that are no members; there is no answer.
struct MeetSeeds {
    std::vector<Endpoint> seeds;
};
struct JoinWarning {
    std::string sentence;
};
using JoinerAction = std::variant<FindSeeds, JoinSeeds, MeetSeeds, JoinWarning>;

class Joiner {
  public:
    /// The pause after a round in which nobody answered: the first, and the longest.
    static constexpr Duration pause_min = std::chrono::seconds{1};
    static constexpr Duration pause_max = std::chrono::seconds{30};
    static constexpr Duration meet_interval = std::chrono::seconds{60};

    /// There are seeds, or more of them.
    void handle_seeds(Instant now);
    /// `found` leaves out the member itself. With none found, `error` says why; it is empty if the
    /// member is its own only seed.
    void handle_found(Instant now, std::vector<Endpoint> found, const std::string& error);
    void handle_joined(Instant now, bool reached, const std::string& error);
    /// Whether the member knows no other that lives.
    void handle_company(Instant now, bool alone);
    void handle_deadline(Instant now);

    [[nodiscard]] std::optional<JoinerAction> poll_action();
    [[nodiscard]] Instant next_deadline() const { return due_; }

  private:
    void begin();
    void end_well(Instant now);
    void try_again(Instant now, const std::string& error);
    void end(Instant due);

    ActionQueue<JoinerAction> actions_;
    Instant due_ = never;
    Duration pause_ = pause_min;
    bool alone_ = true;
    bool under_way_ = false;
    bool has_more_ = false;  ///< Seeds came while a round was under way.
    std::string told_;       ///< The latest warning; the same is not told twice in a row.
};
static_assert(Machine<Joiner>);

/// Finds the addresses of seeds, names among them.
class SeedLookup {
  public:
    /// Each address once; `error` is the latest failure, or empty.
    using Found = std::function<void(std::vector<Endpoint> found, const std::string& error)>;

    SeedLookup(boost::asio::io_context& loop, Found found);

    /// One lookup at a time. `found` may be called before this returns.
    void start(const std::vector<Seed>& seeds);

  private:
    void ask(const Seed& seed);
    void take_answer();

    boost::asio::ip::udp::resolver resolver_;
    Found found_;
    std::vector<Endpoint> endpoints_;
    std::string error_;
    std::size_t waiting_ = 0;
    runtime::Lifetime lifetime_;
};

}  // namespace scrimp::cluster
