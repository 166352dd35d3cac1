// The views that are one list each, as JSON and as text. They are in members.cc, routes.cc,
// config_history.cc and seeds.cc.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/judgement.h"

namespace scrimp::admin {

// The members of the cluster as this node sees them, and the machines that are offline: GET
// /v1/members and `scrimplb members`.

/// A machine that gossip has forgotten is a member whose state is "dead".
[[nodiscard]] std::string members_json(const MembersView& view);
[[nodiscard]] std::string members_text(const MembersView& view);

// Which backends get traffic for each application, and why others do not: GET /v1/routes and
// `scrimplb routes`.

[[nodiscard]] std::string routes_json(const RoutesView& view);
/// `judgement`: of these routes. It also has the sites that only machines served which are offline.
[[nodiscard]] std::string routes_text(const RoutesView& view, const Judgement& judgement);

// The stored generations of the proxy's configuration: GET /v1/config/history and `scrimplb config
// history`.

/// Texts are printable ASCII.
struct GenerationRow {
    std::string name{};
    std::int64_t at = 0;  ///< When the proxy last loaded it, in Unix seconds.
    std::uint64_t revision = 0;
    std::size_t bytes = 0;
    std::string why{};  ///< The change that caused it.
    bool served = false;
    bool pinned = false;
};

struct GenerationsView {
    std::int64_t now = 0;                      ///< Unix seconds.
    std::vector<GenerationRow> generations{};  ///< The latest first.
};

[[nodiscard]] std::string generations_json(const GenerationsView& view);
[[nodiscard]] std::string generations_text(const GenerationsView& view);

// The contents of the seed providers: `scrimplb seed list`.

/// Texts are printable ASCII.
struct SeedRow {
    std::string provider{};
    std::string address{};  ///< "10.0.0.5:9999".
    std::optional<std::chrono::seconds> age{};
    bool expired = false;  ///< Nodes use it only if there is no fresh seed.
};

/// A provider that could not be read.
struct SeedFault {
    std::string provider{};
    std::string reason{};
};

struct SeedsView {
    /// Newest first for each provider, which is the order in which nodes try them.
    std::vector<SeedRow> seeds{};
    std::vector<SeedFault> faults{};
};

[[nodiscard]] std::string seeds_json(const SeedsView& view);
/// A seed that answers, as JSON.
[[nodiscard]] std::string seed_json(std::string_view address);
/// Leaves out the faults.
[[nodiscard]] std::string seeds_text(const SeedsView& view);

}  // namespace scrimp::admin
