// Carries out the actions of a seed::Keeper: fetching seeds, publishing our address, joining. It
// decides nothing, and it reaches the layers above only through callbacks.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/loop/timer.h"
#include "seed/keeper.h"

namespace scrimp::runtime {

/// Called for the keeper's actions. `fetch` and `publish` answer exactly once, at once or later on
/// the loop. `join` fails at once, or handle_joined() reports its end.
struct SeedCallbacks {
    std::function<void(std::function<void(Result<std::vector<Endpoint>>)>)> fetch;
    std::function<void(std::function<void(Result<void>)>)> publish;
    std::function<Result<void>(std::span<const Endpoint>)> join;
    std::function<void(std::span<const Endpoint>)> reconnect;
    std::function<void(const seed::Waiting&)> waiting;
};

/// After the driver is destroyed the loop must not run on, and `fetch` and `publish` must not
/// answer.
class SeedDriver {
  public:
    /// `keeper` must outlive the driver and be called by nothing else.
    SeedDriver(boost::asio::io_context& loop, seed::Keeper& keeper, SeedCallbacks callbacks);

    /// Starts the driver; called once.
    void start();
    /// Reports the end of a join that SeedCallbacks::join began.
    void handle_joined(int reached, int attempted, const std::string& last_error);
    void handle_lonely(bool lonely);
    void handle_moved(const Endpoint& self, const std::vector<Endpoint>& peers);
    /// Nothing is fetched, published or joined from now on.
    void stop();

  private:
    void run_actions();
    void perform(const seed::KeeperAction& action);

    seed::Keeper& keeper_;
    SeedCallbacks callbacks_;
    DeadlineTimer timer_;
    bool pumping_ = false;
    bool running_ = false;
};

}  // namespace scrimp::runtime
