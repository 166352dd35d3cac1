// Judges files that a person has written, for `validate` and `reload`.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "plan/sites/application_file.h"
#include "plan/sites/review.h"

namespace scrimp::plan {

struct FileReview {
    std::vector<std::string> access{};    ///< See Review::access.
    std::vector<std::string> openings{};  ///< These fail `validate` unless --drop-guards is given.
    std::vector<std::string> outages{};   ///< These always fail it.
    std::vector<std::string> warnings{};
    std::vector<std::string> notes{};
};

/// Returns the proposal to replace the applications `before` with `after`.
[[nodiscard]] Proposal replacing(const std::vector<service::Application>& before,
                                 const std::vector<service::Application>& after);

/// A file may give a guard another value, but must not remove it or open a way around it. Every
/// rejection is an outage, except that a later file may add an authentication service. That
/// exception does not apply to a site that is served now under one of the `installed` names.
[[nodiscard]] FileReview review_files(const Evaluations& evaluations,
                                      const std::set<std::string>& installed = {});

/// Reviews the applications without a cluster, as if they were all that a new balancer serves.
[[nodiscard]] FileReview review_offline(const std::vector<service::Application>& applications);

/// Returns a sentence for each guard that is null or empty, as after a failed template lookup.
[[nodiscard]] std::vector<std::string> empty_guards(const ApplicationFile& file);

/// Returns the lines that `reload` prints for a change between these applications in force.
[[nodiscard]] std::vector<std::string> reload_lines(const std::vector<service::Application>& before,
                                                    const std::vector<service::Application>& after);

/// Applies a balancer's `applications` setting.
[[nodiscard]] std::vector<service::Application> with_overrides(
    std::span<const service::Application> applications, const service::RoutingPolicy& policy);

/// Returns the lines that `reload` prints if the balancer's settings were `before`.
[[nodiscard]] std::vector<std::string> reload_lines(const service::RoutingPolicy& before,
                                                    const service::Registry& registry);

}  // namespace scrimp::plan
