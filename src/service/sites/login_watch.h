// Decides when a login service is asked whether it admits an anonymous visitor, and keeps the
// findings. Such a login guards nothing: most often its path leads to the service's portal.
//
// A new login is checked at once, and then again at regular intervals. A finding stays until a
// check has another result. Cost: one request a minute for each site and backend of its service,
// and one in ten seconds while the service does not reject it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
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
inline constexpr Duration login_check_interval = std::chrono::minutes{1};
/// These apply until the service rejects a request: it may be about to start, or to be repaired.
inline constexpr Backoff login_check_pauses{std::chrono::seconds{1}, std::chrono::seconds{10}};

/// The application once for each domain and path that needs a login, with no other option.
/// `auth-check` replaces those paths.
[[nodiscard]] std::vector<Application> login_sites(const Application& application);

/// One of login_sites() as the parameters of GET /v1/login, which members send each other too.
using LoginQuestion = std::map<std::string, std::string>;
[[nodiscard]] LoginQuestion login_question(const Application& site);
/// The error begins with the parameter at fault.
[[nodiscard]] Result<Application> read_login_question(LoginQuestion question);
/// The same for a JSON object.
[[nodiscard]] Result<Application> read_login_object(const Json& object);

/// Of several verdicts, the greatest counts. `Closed` means that a balancer has closed the site
/// because its service allows anonymous requests.
enum class LoginVerdict : std::uint8_t { Unknown, Refuses, Admits, Closed };

/// Judges the outcome of an anonymous request. A service that fails has not rejected anybody, so a
/// server error is Unknown.
[[nodiscard]] LoginVerdict login_verdict(bool is_allowed, std::string_view failure);

/// A verdict as the answer to that question.
struct LoginAnswer {
    bool is_answered = false;
    bool admits = false;
    bool is_closed = false;
};
void visit_fields(StructFields& json, LoginAnswer& answer);

/// A site whose service allows anonymous requests.
struct OpenLogin {
    Application site;
    bool is_closed = false;
    friend bool operator==(const OpenLogin&, const OpenLogin&) = default;
};

class LoginWatch {
  public:
    /// Replaces the sites, which are as login_sites() returns them.
    void set_sites(Instant now, const std::vector<Application>& sites);
    /// Call once for each action. Returns whether open() has changed.
    bool handle_verdict(Instant now, const Application& site, LoginVerdict verdict);
    /// Takes the verdict of a check that somebody else has asked for. If it contradicts the site's
    /// finding, the site is checked at once.
    void handle_hint(Instant now, const Application& site, LoginVerdict verdict);
    void handle_deadline(Instant now);
    /// A site to check.
    [[nodiscard]] std::optional<Application> poll_action();
    [[nodiscard]] Instant next_deadline() const;
    /// The sites whose login admits anonymous visitors, sorted.
    [[nodiscard]] std::vector<OpenLogin> open() const;

  private:
    struct Watched {
        Instant due;  ///< `never` during a check.
        Duration pause{};
        LoginVerdict verdict = LoginVerdict::Refuses;  ///< The latest that was not Unknown.
    };
    std::map<Application, Watched> sites_;
    std::size_t running_ = 0;
    Instant latest_ = Instant::min();
};
static_assert(Machine<LoginWatch>);

}  // namespace scrimp::service
