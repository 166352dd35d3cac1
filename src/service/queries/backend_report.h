// The call in which a backend asks a balancer what it makes of the backend's announcement.
// deliveries.h decides when to ask, and delivery_responder.h whether the announcement is served.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "problems/problem.h"
#include "service/members/refusal.h"
#include "service/queries/delivery.h"
#include "text/struct_fields.h"

namespace scrimp::service {

inline constexpr const char* refusals_topic = "refusals";
/// A balancer's report has changed, so the backend is to ask.
inline constexpr const char* refused_topic = "refused";

struct ReportRequest {
    std::string digest{};         ///< Of the announcement.
    bool is_new_command = false;  ///< So a failed rollout is to be tried again.
};
void visit_fields(StructFields& json, ReportRequest& request);

struct BackendReport {
    struct Fault {
        std::string application;
        std::uint16_t port = 0;
        Problem problem{};
        std::string reason{};  ///< The code from service::reason, if the application fails.
        bool is_blocked = false;
    };
    struct LeftOut {
        std::string application;
        Problem problem{};
    };

    std::vector<std::string> replaced{};  ///< See replaced_guards() in routing/facts.h.
    std::vector<Refusal> refusals{};      ///< Their `member_name` is not sent.
    std::vector<Fault> faults{};
    Delivery delivery{};
    std::vector<LeftOut> left_out{};  ///< The proxy does not accept them.
    /// The applications that fail a check on the backend, but whose visitors are served.
    std::vector<std::string> still_served{};
    /// The applications that work, but that an operator has taken out on the balancer, or whose
    /// authentication service is down.
    std::vector<Fault> withheld{};
};
void visit_fields(StructFields& json, BackendReport& report);

}  // namespace scrimp::service
