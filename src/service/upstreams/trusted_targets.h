// Turns `verify-backend` on for targets with a host name, such as https://app.example.net.
//
// The balancer checks each such target's certificate. After one trusted certificate, the target is
// verified for good, so a later impostor receives no request. A target that has only presented
// untrusted certificates is served without verification. Until the first result, it is verified.
//
// The TLS server name stays the Host header if the certificate is trusted for that name, because
// some servers reject a request in which the two differ. Otherwise it is the target's host name.
//
// Cost: one handshake for each name and address, every 15 seconds if trusted, else every minute.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/endpoint.h"
#include "base/time.h"
#include "service/table/routing_table.h"

namespace scrimp::service {

/// Above this number of records, those of targets that are no longer served are dropped.
inline constexpr std::size_t target_records_max = 4096;
/// Each check starts a process for each address.
inline constexpr std::size_t target_checks_at_once = 8;

/// A name for which a target's certificate may be valid.
struct TargetName {
    std::string target;  ///< The Options::tls_name of its backends, joined with commas.
    std::string name;
    std::string application;  ///< Keeps one application from spoiling the results of another.
    friend auto operator<=>(const TargetName&, const TargetName&) = default;
};

/// Whether each name has ever had a trusted certificate. Names without a result are missing.
using TargetRecords = std::map<TargetName, bool>;
void write_target_records(nlohmann::json& object, const TargetRecords& records);
[[nodiscard]] TargetRecords read_target_records(const nlohmann::json& object);

/// Asks for a verified TLS handshake with each endpoint.
struct CertificateCheck {
    TargetName subject;
    std::set<Endpoint> endpoints{};
    bool sends_proxy_protocol = false;
};
/// The CheckOutcome::reason for each endpoint. It is empty after a success.
using CertificateResults = std::map<Endpoint, std::string>;

class TrustedTargets {
  public:
    /// An application as one backend announces it, whether or not it is in rotation.
    struct Backend {
        const Application* application;
        Endpoint endpoint;
    };

    void restore(TargetRecords records) { records_ = std::move(records); }
    [[nodiscard]] const TargetRecords& records() const { return records_; }

    /// Sets `verify_backend` and `tls_name` of the routes, and schedules the checks that they need.
    void apply(std::span<Route> routes, std::span<const Backend> backends);
    /// Call handle_results() once for each returned check.
    [[nodiscard]] std::optional<CertificateCheck> poll_check(Instant now);
    [[nodiscard]] Instant next_deadline() const;
    /// Returns true if apply() must be called again.
    bool handle_results(Instant now, const TargetName& subject, const CertificateResults& results);

    /// True while the first check of a new target has not ended.
    [[nodiscard]] bool is_undecided() const;
    /// The reason for which the proxy rejects this upstream's certificate, or null.
    [[nodiscard]] const std::string* rejection(const Name& application,
                                               const Endpoint& endpoint) const;

  private:
    struct Watched {
        CertificateCheck check{};
        Instant due = Instant::min();
        Duration pause{};
        bool has_ended = false;         ///< At least one check has ended.
        CertificateResults failures{};  ///< The failed handshakes of the latest check.
    };

    void apply_to(Route& route, const CertificateCheck& target, const std::string& host);
    [[nodiscard]] bool was_trusted(const TargetName& subject) const;

    TargetRecords records_;
    std::map<TargetName, Watched> watched_;
    std::set<TargetName> running_;
    std::map<std::pair<std::string, Endpoint>, std::string> rejections_;
};

}  // namespace scrimp::service
