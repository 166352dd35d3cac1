// A balancer's evaluation of a planned change: whether it would accept the change, and who can
// reach what before and after it. admin/http/openapi.json describes the members.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "plan/sites/cache_changes.h"
#include "service/application/application.h"
#include "service/application/refusal_kind.h"
#include "service/members/policy.h"
#include "service/routing/overruled.h"
#include "service/sites/change_recorder.h"
#include "service/table/site_key.h"
#include "text/struct_fields.h"

namespace scrimp::service {
class Registry;
}

namespace scrimp::plan {

/// A port of the tunnel that leads to another address on the proposing machine.
struct ForwardedTarget {
    std::uint16_t port = 0;
    std::string target{};  ///< ADDRESS:PORT.
};

/// The change that a machine proposes.
struct Proposal {
    /// The machine's applications with these names, in lower case, are replaced by `applications`.
    std::vector<std::string> names{};
    std::vector<service::Application> applications{};  ///< As they are announced.
    std::vector<ForwardedTarget> forwarded{};
    std::string domain{};  ///< If set, the evaluation lists who serves this domain afterwards.
    /// Also list the rejections of these applications that exist before the change.
    bool lists_all_rejections = false;
    /// If this is not 0, the evaluation predicts the options and closed paths of `domain` on this
    /// port.
    std::uint16_t listen_port = 0;
    std::vector<service::OptionChange> changes{};  ///< The machine would also record these.
    /// The real path of each of the machine's folders whose path contains a symbolic link.
    std::map<std::string, std::string> real_folders{};
    std::set<std::string> outdated{};  ///< See compare_caches().
};
void visit_fields(StructFields& json, Proposal& proposal);

struct LabeledSite {
    service::SiteKey key{};
    std::string label{};  ///< As site_text() writes it.
    friend auto operator<=>(const LabeledSite&, const LabeledSite&) = default;
};

/// Appears in AccessChange::weakened if a site that needed a link gets another way in, such as a
/// password. It is not the key of an option, so no command can name it, and it always needs
/// consent.
inline constexpr std::string_view link_requirement = "links";

/// A site whose visitors change.
struct AccessChange {
    LabeledSite site{};
    std::string before{};  ///< For example "everybody", "basic auth" or "not served".
    std::string after{};
    std::vector<std::string> weakened{};  ///< The guards that would admit more clients.
    bool loses_guard = false;  ///< One of them is removed, or a shorter path receives the requests.
    bool closes = false;       ///< A served site returns 503 afterwards.
    friend auto operator<=>(const AccessChange&, const AccessChange&) = default;
};

/// A route that reaches the backend or folder of a guarded site, without some of its guards.
struct Bypass {
    LabeledSite route{};
    LabeledSite guarded{};
    std::vector<std::string> keys{};  ///< The guards that the route lacks, or has in a weaker form.
    bool is_new_route = false;        ///< The change creates the route, and thereby the bypass.
    bool is_new = false;              ///< The change creates the bypass in any way.
    friend auto operator<=>(const Bypass&, const Bypass&) = default;
};

struct Rejection {
    std::string application{};
    std::string reason{};
    service::RefusalKind kind = service::RefusalKind::Other;  ///< Version 0.5.0 does not send it.
    bool is_old = false;  ///< The application is also rejected without the change.
};

/// A login service that the change takes away, and one of the sites that need it.
struct LostLogin {
    std::string service{};
    std::string site{};
};

/// A site on Proposal::domain, or on a wildcard that covers it, and a machine that serves it.
struct ServedSite {
    LabeledSite site{};
    std::string machine{};
};

/// The longest list in an evaluation.
inline constexpr std::size_t evaluated_sites_max = 2000;

struct Evaluation {
    std::string balancer{};  ///< Added by the node that asked. Empty for evaluate_locally().
    std::vector<Rejection> rejections{};  ///< Only those that the change causes.
    std::vector<AccessChange> changes{};
    std::vector<Bypass> bypasses{};
    std::vector<LostLogin> lost_logins{};
    std::vector<ServedSite> served{};
    std::string unchecked{};  ///< If not empty: why the evaluation is missing or incomplete.
    /// True if the next two members are set.
    bool has_prediction = false;
    std::vector<service::OverruledOption> overruled{};
    std::vector<std::string> closed{};
    std::set<service::SiteKey> ended{};  ///< The sites with changes that no machine has afterwards.
    std::vector<Bypass> neighbors{};     ///< See find_neighbors().
    /// The first login_sites() that use a proposed application for authentication.
    std::vector<service::Application> dependents{};
    std::vector<service::FileValue> replaced{};  ///< See service::OptionCommand::replaced.
    CacheChanges caches{};
};
void visit_fields(StructFields& json, Evaluation& evaluation);

/// The response of POST /v1/evaluate.
struct Evaluations {
    std::vector<Evaluation> balancers{};
    std::vector<std::string>
        unresolved{};  ///< Host names whose address the node does not know yet.
};
void visit_fields(StructFields& json, Evaluations& evaluations);

/// Evaluates the member's proposal on copies of the registry. Health does not count, so a guard
/// that is removed while its application is down is still reported.
[[nodiscard]] Evaluation evaluate(const service::Registry& registry, const std::string& member,
                                  const Proposal& proposal);

/// Evaluates the proposal on a balancer without other members, which has no applications before.
[[nodiscard]] Evaluation evaluate_alone(const service::RoutingPolicy& policy,
                                        std::vector<std::uint16_t> reserved_ports,
                                        const Proposal& proposal);

/// Evaluates the proposal from this machine's applications alone. The result lacks other machines
/// and the balancers' own rules, and never has a rejection.
[[nodiscard]] Evaluation evaluate_locally(std::vector<service::Application> applications,
                                          const Proposal& proposal,
                                          service::SiteMemory changes = {});

}  // namespace scrimp::plan
