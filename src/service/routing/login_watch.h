// Decides when a login service is asked whether it admits an anonymous visitor, and keeps the
// findings. Such a login guards nothing: most often its path leads to the service's portal.
//
// A new login is checked at once, then after pauses that grow to a minute. A finding stays until a
// check has another result. Cost: one request a minute for each site and backend of its service.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/backoff.h"
#include "base/machine.h"
#include "service/application/application.h"
#include "text/struct_fields.h"

namespace scrimp::service {

/// Each check costs connections, and a message to each balancer.
inline constexpr std::size_t login_checks_at_once = 8;
/// An application's sites share one login, so the first of them stand for all.
inline constexpr std::size_t login_sites_max = 16;
/// The short pauses are for checks without a result: the service may be about to start.
inline constexpr Backoff login_check_pauses{std::chrono::seconds{1}, std::chrono::minutes{1}};

/// The application once for each domain and path that needs a login, with no other option.
[[nodiscard]] std::vector<Application> login_sites(const Application& application);

/// One of login_sites() as the parameters of GET /v1/login, which members send each other too.
using LoginQuestion = std::map<std::string, std::string>;
[[nodiscard]] LoginQuestion login_question(const Application& site);
/// The error begins with the parameter at fault.
[[nodiscard]] Result<Application> read_login_question(LoginQuestion question);

/// Of several verdicts, the greatest counts.
enum class LoginVerdict : std::uint8_t { Unknown, Refuses, Admits };

/// A verdict as the answer to that question.
struct LoginAnswer {
    bool is_answered = false;
    bool admits = false;
};
void visit_fields(StructFields& json, LoginAnswer& answer);

class LoginWatch {
  public:
    /// Replaces the sites, which are as login_sites() returns them.
    void set_sites(Instant now, const std::vector<Application>& sites);
    /// Call once for each action. Returns whether open() has changed.
    bool handle_verdict(Instant now, const Application& site, LoginVerdict verdict);
    void handle_deadline(Instant now);
    /// A site to check.
    [[nodiscard]] std::optional<Application> poll_action();
    [[nodiscard]] Instant next_deadline() const;
    /// The sites whose login admits anonymous visitors, sorted.
    [[nodiscard]] std::vector<Application> open() const;

  private:
    struct Watched {
        Instant due;  ///< `never` during a check.
        Duration pause{};
        bool is_open = false;
    };
    std::map<Application, Watched> sites_;
    std::size_t running_ = 0;
    Instant latest_ = Instant::min();
};
static_assert(Machine<LoginWatch>);

}  // namespace scrimp::service
