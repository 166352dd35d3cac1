// Explains how a site, an application or a machine is, and why: GET /v1/explain and `scrimplb
// explain`. All facts come from the other views; this one collects what they have about one subject
// and writes it as sentences.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/views/status.h"
#include "admin/views/subject_lookup.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "service/table/routing_table.h"

namespace scrimp::admin {

/// The current state. `routes` is null on a backend, which routes nothing.
struct ExplainSources {
    const MembersView& members;
    const StatusView& status;
    const RoutesView* routes = nullptr;
    std::vector<OwnApplication> own{};  ///< On a backend.
    /// On a balancer: the table behind `routes`, which decides who receives the path of a URL.
    const service::RoutingTable* table = nullptr;
};

/// One fact that matters for the question.
struct Finding {
    std::string about{};     ///< "b1 at 10.0.0.7:8080", "certificate", "rollout".
    std::string sentence{};  ///< Without a full stop.
    std::optional<std::int64_t> since{};
};

/// The explanation for one application or one machine.
struct Explanation {
    std::string about{};  ///< "application shop on port 443", "machine b1".
    bool served = false;  ///< Whether clients are served; of a machine, whether it serves any.
    /// The judgement (admin/judgement/judgement.h) with its cause: "is down: shop on b1 is
    /// not listening on port 80."
    std::string verdict{};
    Problem problem{};                    ///< The cause in the verdict, with its fix; may be unset.
    std::optional<std::int64_t> since{};  ///< Start of what the verdict tells, if known.
    std::vector<Finding> findings{};
};

/// A request that was sent through the proxy, as a visitor's would be.
struct TrialRequest {
    std::string url{};
    int status = 0;        ///< 0: there was no answer.
    std::string result{};  ///< "status 200 after 3 ms".
};

struct ExplainView {
    std::int64_t now = 0;  ///< Unix seconds.
    std::string subject{};
    std::vector<Explanation> explanations{};  ///< At least one.
    std::optional<TrialRequest> request{};
    /// Whether any of them is served, and the request got an answer below 500.
    [[nodiscard]] bool served() const;
};

/// `subject` is a URL, a domain, an IP address, or the name of a machine or an application; it may
/// match several. For a domain the most specific pattern counts, as in a proxy. An unknown subject
/// is an error, a sentence with the most similar known name.
[[nodiscard]] Result<ExplainView> explain(std::string_view subject, const ExplainSources& known);

[[nodiscard]] std::string explain_json(const ExplainView& view);
[[nodiscard]] std::string explain_text(const ExplainView& view);

}  // namespace scrimp::admin
