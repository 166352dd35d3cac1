// Answers ACME challenges (docs/tls.md). An operator's ACME client sends a challenge to any node.
// All balancers get it, and each proxy asks its own balancer for the answer.
//
//   POST /v1/challenges/add ─► AcmePublisher ─► member messages ─► AcmeStore of each balancer
//   proxy ─► the challenge socket ─► GET /.well-known/acme-challenge/TOKEN ─► the answer
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/config/config.h"
#include "base/endpoint.h"
#include "runtime/http/server.h"
#include "runtime/loop/timer.h"
#include "service/queries/acme.h"

namespace scrimp::app {

/// The loop must not run on after the driver is destroyed.
class AcmeDriver {
  public:
    using Send = std::function<void(const std::string& member, ByteView payload)>;
    /// `whole`: every balancer holds the answer. If not, the sentence says which do not, and why.
    using Settled = std::function<void(bool whole, const std::string& sentence)>;

    /// A message that `send` cannot deliver is repeated later. If `is_balancer`, call serve() next.
    AcmeDriver(boost::asio::io_context& loop, const std::string& node_name, bool is_balancer,
               Send send);

    /// Accepts the challenges that the policy allows, and serves their answers at `socket`. Without
    /// a path, or if the socket cannot be made, every challenge is refused. The latter is logged as
    /// a warning.
    void serve(const service::ChallengePolicy& policy, const std::string& socket);

    /// Whether the challenge socket exists.
    [[nodiscard]] bool answers() const { return server_ != nullptr; }
    /// Applies a reloaded policy to new challenges.
    void set_policy(const service::ChallengePolicy& policy);

    void handle_event(const swim::MemberEvent& event);
    void handle_message(const service::ChallengeMessage& message);

    /// Sends the challenge to every balancer. `settled` is called once, perhaps before this
    /// returns.
    void add(const service::Challenge& challenge, Settled settled);
    void remove(const std::string& token);
    /// Begins to watch how requests for this token reach the proxy, instead of the previous token.
    void watch(std::string token);
    /// Returns the address from which the watched token was last requested without HTTPS, if any.
    [[nodiscard]] const std::optional<Endpoint>& plain_client() const { return plain_client_; }
    /// Removes the socket file.
    void close() { server_.reset(); }

  private:
    void listen(const std::string& socket);
    void answer(const admin::Request& request, const std::shared_ptr<runtime::HttpReply>& reply);
    void run_actions();
    void perform(const service::ChallengeOutcome& settled);

    boost::asio::io_context& loop_;
    std::string self_;
    Send send_;
    service::AcmePublisher publisher_;
    std::unique_ptr<service::AcmeStore> store_;    ///< Null on a backend.
    std::multimap<std::string, Settled> waiting_;  ///< By token.
    std::unique_ptr<runtime::HttpServer> server_;
    std::string watched_path_;
    std::optional<Endpoint> plain_client_;
    runtime::DeadlineTimer timer_;
};

/// Makes the driver. On a balancer, serve() has been called.
[[nodiscard]] std::unique_ptr<AcmeDriver> make_acme_driver(boost::asio::io_context& loop,
                                                           const Config& config,
                                                           AcmeDriver::Send send);

/// Applies a reloaded configuration. The policy depends on admission too.
void apply_challenges(AcmeDriver& acme, const Config& config);

}  // namespace scrimp::app
