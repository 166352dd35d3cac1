// Detects a redirect loop behind a tunnel or CDN that terminates TLS and connects to the HTTP port.
//
// The balancer fetches one of its own challenges from the domain over HTTPS, and notes how that
// request arrives. The proxy responds to challenges itself, so the check does not reach the
// application. If the request arrives as plain HTTP, a request for `/` confirms the loop.
//
// The balancer cannot trust such a proxy automatically, even on loopback: a TCP relay such as
// `ssh -R` connects from the same address, and passes on the headers that a stranger has forged.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "base/endpoint.h"
#include "base/time.h"
#include "problems/problem.h"

namespace scrimp::admin {

/// A tunnel can be added without any change in the DNS, so the check is repeated.
inline constexpr Duration loop_check_interval = std::chrono::minutes{10};
/// When an operator asks for the status, older results are checked again.
inline constexpr Duration loop_recheck_interval = std::chrono::seconds{15};

struct LoopCheck {
    bool is_connected = false;  ///< The domain's address has accepted the connection.
    /// The address of the proxy whose requests are redirected in a loop. Nothing if there is none.
    std::optional<Endpoint> proxy{};
};

class LoopWatch {
  public:
    /// Sets the domains that redirect to HTTPS and do not point directly to this machine.
    void set_domains(const std::set<std::string>& domains);
    /// Returns the domain that has waited longest among those that are due. `now` is the start of
    /// the round, and a loop is checked once in every round.
    [[nodiscard]] std::optional<std::string> next_check(Instant now, bool is_requested) const;
    /// `trusted` is the setting trusted-proxies.
    void handle_check(Instant now, const std::string& domain, const LoopCheck& check,
                      std::span<const Network> trusted);
    /// Returns the address of the proxy that causes the domain's loop, if there is one.
    [[nodiscard]] std::optional<Endpoint> proxy(const std::string& domain) const;
    /// `self` is the name of this balancer.
    [[nodiscard]] Problem problem(const std::string& domain, const std::string& self) const;

  private:
    struct State {
        Instant checked_at = Instant::min();
        LoopCheck check{};
        bool is_trusted = false;
    };

    std::map<std::string, State> domains_;
};

}  // namespace scrimp::admin
