// A change of a site's target by `set` or `serve`: how the new target is checked before the switch,
// and whether the old one is still needed afterwards. plan/sites/switch_drain.h waits for it.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "plan/sites/facts.h"
#include "service/application/application.h"
#include "service/health/check.h"

namespace scrimp::plan {

/// An application with the health check from its file.
struct CheckedApplication {
    service::Application application;
    std::optional<service::Check> check{};
};

struct TargetSwitch {
    CheckedApplication before;
    CheckedApplication after;
    std::vector<service::Application> dependents{};  ///< See Evaluation::dependents.
};

/// Whether the two applications differ in their host, port, socket or folder.
[[nodiscard]] bool has_other_target(const service::Application& a, const service::Application& b);

/// Pairs the targets that a file loses with those that it gains. If it only gains or only loses
/// some, they are paired with one that stays.
[[nodiscard]] std::vector<std::pair<const service::Application*, const service::Application*>>
switched_instances(std::span<const service::Application> before,
                   std::span<const service::Application> after);

/// "port 8080", "192.168.1.20:5000" or the path of a socket. Empty for a folder or a redirect.
[[nodiscard]] std::string target_name(const service::Application& application);

/// One step of the check before a switch.
struct TargetCheck {
    service::Check check;
    std::string name;  ///< For messages, such as "the health check (GET /healthz)".
    /// A target that has never responded to GET passes without a response.
    bool may_be_ignored = false;
};

/// Returns the GET of "/" with which a command tests a target, if the target accepts one.
[[nodiscard]] std::optional<TargetCheck> target_request(const service::Application& application);

/// Returns false if the proxy or another backend may respond to a request for the site instead.
[[nodiscard]] bool receives_every_request(const service::Application& application);

/// The checks that the new target must pass, in order: a TCP connection, the site's health check,
/// and target_request(). Each is left out where it does not apply.
[[nodiscard]] std::vector<TargetCheck> checks_for_switch(const TargetSwitch& change);

/// Returns the checks whose failure would also make a request through the proxy fail. The
/// target_request() is left out unless receives_every_request().
[[nodiscard]] std::vector<TargetCheck> checks_for_prediction(const CheckedApplication& planned);

/// A warning if the health check does not follow the new target, so that stopping the old version
/// may make it fail. Otherwise empty.
[[nodiscard]] std::string stale_check_warning(const TargetSwitch& change);

/// Whether both applications may reach the same server. `network` has this machine's addresses.
[[nodiscard]] bool may_share_target(const service::Application& a, const service::Application& b,
                                    const NetworkFacts& network);

/// The names of this machine's applications that use an old target after the switches. `local` are
/// the applications before them.
[[nodiscard]] std::set<std::string> remaining_users(std::span<const TargetSwitch> switches,
                                                    std::span<const LocalApplication> local,
                                                    const NetworkFacts& network);

}  // namespace scrimp::plan
