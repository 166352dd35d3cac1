#include "runtime/drivers/seed_driver.h"

#include <utility>

#include "base/machine.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {

SeedDriver::SeedDriver(boost::asio::io_context& loop, seed::Keeper& keeper, SeedCallbacks callbacks)
    : keeper_(keeper), callbacks_(std::move(callbacks)), timer_(loop, [this](Instant when) {
          keeper_.handle_deadline(when);
          run_actions();
      }) {}

void SeedDriver::start() {
    running_ = true;
    run_actions();
}

void SeedDriver::handle_joined(int reached, int attempted, const std::string& last_error) {
    keeper_.handle_joined(now(), reached, attempted, last_error);
    run_actions();
}

void SeedDriver::handle_lonely(bool lonely) {
    keeper_.handle_lonely(now(), lonely);
    run_actions();
}

void SeedDriver::handle_moved(const Endpoint& self, const std::vector<Endpoint>& peers) {
    keeper_.handle_moved(now(), self, peers);
    run_actions();
}

void SeedDriver::stop() {
    running_ = false;
    timer_.arm(never);
}

void SeedDriver::run_actions() {
    if (pumping_ || !running_) return;  // A callback called back: the loop below goes on.
    pumping_ = true;
    while (const std::optional<seed::KeeperAction> action = keeper_.poll_action()) perform(*action);
    pumping_ = false;
    timer_.arm(keeper_.next_deadline());
}

void SeedDriver::perform(const seed::KeeperAction& action) {
    std::visit(Overloaded{[this](const seed::FetchSeeds&) {
                              callbacks_.fetch([this](const Result<std::vector<Endpoint>>& seeds) {
                                  keeper_.handle_fetched(now(), seeds);
                                  run_actions();
                              });
                          },
                          [this](const seed::PublishSelf&) {
                              callbacks_.publish([this](const Result<void>& outcome) {
                                  keeper_.handle_published(now(), outcome);
                                  run_actions();
                              });
                          },
                          [this](const seed::JoinSeeds& join) {
                              const Result<void> begun = callbacks_.join(join.seeds);
                              if (begun) return;
                              keeper_.handle_joined(now(), 0, static_cast<int>(join.seeds.size()),
                                                    begun.error().message);
                          },
                          [this](const seed::MeetSeeds& reconnect) {
                              callbacks_.reconnect(reconnect.seeds);
                          },
                          [this](const seed::Waiting& waiting) { callbacks_.waiting(waiting); }},
               action);
}

}  // namespace scrimp::runtime
