// The members of the cluster as a balancer knows them: what they announce, what they may announce,
// and whether they run at their addresses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "service/admission/admission.h"
#include "service/members/address_claims.h"
#include "service/members/announced_backend.h"
#include "service/members/backend_view.h"

namespace scrimp::service {

/// Converts the monotonic time to Unix seconds. The wall clock may jump between two readings.
struct WallClock {
    std::int64_t unix_seconds = 0;
    Instant read_at{};

    [[nodiscard]] std::int64_t at(Instant now) const {
        return unix_seconds + std::chrono::floor<std::chrono::seconds>(now - read_at).count();
    }
};

/// Parses a list of applications once for all members that announce it. The result is reused for as
/// long as someone, such as an Exchange, holds the text.
class ListReader {
  public:
    /// Returns true if `text`, which the backend's metadata refers to, is now its list in force.
    bool give_list(AnnouncedBackend& backend, const std::shared_ptr<const std::string>& text,
                   const std::string& source, Instant now);
    void drop_unused();

  private:
    struct Reading {
        std::weak_ptr<const std::string> text;
        ListPointer list;
    };
    std::map<ListDigest, Reading> readings_;
};

/// Names are unescaped, except in `forgotten`.
struct Members {
    std::map<std::string, AnnouncedBackend> backends{};
    /// The name of this balancer, if it serves applications too. Admission does not apply to it.
    std::string own_name{};
    Admission admission{AdmissionConfig{}};
    /// A copy of the members for a dry run shares this object, and only reads it.
    std::shared_ptr<AddressClaims> addresses = std::make_shared<AddressClaims>();
    ListReader lists{};
    /// The machines that an operator has removed with `force-leave`, each with a Unix time.
    std::map<std::string, std::int64_t> forgotten{};
    WallClock clock{};
    bool is_restored = false;
    std::int64_t remembered_at =
        0;  ///< When the unconfirmed members were last known, in Unix time.
    std::optional<Instant> first_event_at{};

    [[nodiscard]] const AnnouncedBackend* find(const std::string& name) const;
    [[nodiscard]] bool knows(const std::string& name) const { return backends.contains(name); }
    [[nodiscard]] AdmissionDecision admission_of(const std::string& name,
                                                 const AnnouncedBackend& backend) const;
    /// Returns true if the cluster has reported the member, and admission allows the application.
    [[nodiscard]] bool may_announce(const std::string& name, const Application& application) const;
    /// Returns true if the member with this escaped name is only remembered from before a restart.
    [[nodiscard]] bool is_unconfirmed(const std::string& shown_name) const;
    /// Returns true if `force-leave` applies to a member that died at `died_at`: it died before the
    /// command, or the cluster has not reported it since the restart.
    [[nodiscard]] bool is_forgotten(const std::string& name, Instant died_at) const;
    /// Returns true for a short time after a restart, in which peers may know more than we do.
    [[nodiscard]] bool is_catching_up(Instant now) const { return now < caught_up_at(); }
    [[nodiscard]] Instant caught_up_at() const;

    /// Returns all members, sorted by name, including those that announce nothing.
    [[nodiscard]] std::vector<BackendView> views() const;
    /// Returns the member's applications with the option changes, or none if it is unknown.
    [[nodiscard]] std::span<const Application> applications_of(const std::string& name) const;
    /// Returns the endpoints of the member's applications, sorted and unique.
    [[nodiscard]] std::vector<Endpoint> endpoints_of(const std::string& name) const;
    /// Counts each application once for each member that announces it.
    [[nodiscard]] std::size_t application_count() const;
    /// Returns up to `most` members with applications, in the order of their names. The list starts
    /// behind `after`, and wraps around at the end.
    [[nodiscard]] std::vector<std::string> announcing(const std::string& after,
                                                      std::size_t most) const;
    /// Returns true if the member announces a healthy application at `endpoint`.
    [[nodiscard]] bool is_announced_healthy(const std::string& name,
                                            const Endpoint& endpoint) const;
};

}  // namespace scrimp::service
