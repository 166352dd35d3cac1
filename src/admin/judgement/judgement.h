// Judges what a node knows: which sites are up, which machines are offline, and what else needs an
// operator, each with its reason and a remedy. `scrimplb status`, `explain`, `members`, `apps` and
// `doctor`, the dashboard, metrics and alerts all read this judgement.
//
// A site is a domain and a path on a port; those that one application serves alike are judged
// together. Maintenance and short drains are planned: they are shown, and nothing is wrong.
// Reasons have no ages, so that equal facts give equal texts.
//
// Cost: O(n log n) of the announced upstreams.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "admin/judgement/words.h"

namespace scrimp::admin {

/// If all backends of a site drain for longer, it is down.
inline constexpr std::int64_t deployment_seconds = 60;

/// Degraded: clients are served, and something is wrong.
enum class SiteState : std::uint8_t { Up, Degraded, Down };
/// "up", "degraded", "down".
[[nodiscard]] std::string_view name_of(SiteState state);

/// Which member of its RouteRow the reason of a site quotes.
enum class SiteCause : std::uint8_t { Other, CertificateFault, CertificateGap, CertificateExpiry };

/// Texts are for people. Names of domains are in UTF-8, everything else is ASCII.
struct Site {
    std::string application{};
    std::uint16_t listen_port = 0;
    std::string protocol{};
    std::vector<std::string> domains{};  ///< As announced: in punycode.
    std::string name{};   ///< "münchen.example/shop"; without a domain "queue on port 5672".
    std::string place{};  ///< The first of them, for programs: "shop.example:443/admin".
    /// Another application has its places, and stands for the site in lists and counts.
    bool is_rival = false;
    SiteState state = SiteState::Up;
    bool is_planned = false;  ///< An operator has taken it out of service, which is the reason.
    std::string reason{};     ///< Without a full stop; empty if there is nothing to tell.
    std::string remedy{};     ///< In the imperative; may be empty.
    std::optional<std::int64_t> since{};  ///< Start of what `reason` tells, if known.
    std::size_t backends = 0;
    /// Backends that answer its requests. Others in rotation are tried in vain.
    std::size_t serving = 0;
    std::optional<proxy::TrafficFigures> traffic{};  ///< Nothing: there are no figures.
    std::vector<std::string> guards{};               ///< Keys of options: "allow".
    SiteCause cause = SiteCause::Other;
    bool has_certificate_gap = false;  ///< Whatever the reason says; see RouteRow.
};
/// Whether nothing is wrong with it: it is up, or down as planned.
[[nodiscard]] bool is_well(const Site& site);
/// "up", "degraded", "down", or "maintenance" if it is down as planned.
[[nodiscard]] std::string_view word_of(const Site& site);
inline constexpr std::string_view upstream_fails = "failing";
/// The name of the backend's state, or upstream_fails if it is healthy and nearly all its requests
/// fail.
[[nodiscard]] std::string_view word_of(const UpstreamRow& upstream);

struct Judgement {
    std::vector<Site> sites{};  ///< In the order of the routes, then those without any backend.
    std::vector<OfflineRow> offline{};
    /// Faults of this node or of what is around it, which belong to no single site.
    std::vector<Notice> notices{};
};

struct SiteCounts {
    std::size_t up = 0;
    std::size_t degraded = 0;
    std::size_t down = 0;  ///< Not as planned.
    std::size_t planned = 0;
};
[[nodiscard]] SiteCounts counts_of(const std::vector<Site>& sites);

/// What the judgement is made of.
struct Situation {
    std::int64_t now = 0;
    std::string node_name{};
    bool is_known = false;        ///< Whether others know an address of this node.
    std::size_t alive = 0;        ///< Members, this node included.
    bool may_be_alone = false;    ///< A balancer that serves applications of its own machine.
    std::string alone_because{};  ///< Why no other member is in touch, if that is known.
    const RoutesView* routes = nullptr;  ///< Null on a backend.
    const RolloutStatus* rollout = nullptr;
    std::string proxy{};                     ///< "nginx"; on a balancer only.
    std::vector<OwnApplication> own{};       ///< On a backend only.
    std::vector<RefusalRow> own_refusals{};  ///< On a backend; `member_name` is the balancer's.
    std::vector<FaultRow> own_faults{};      ///< As other balancers report them.
    std::size_t balancers = 0;               ///< Those that could have reported such a fault.
    std::vector<OfflineRow> offline{};
    std::vector<std::string> faults{};  ///< What other parts of the node found, a sentence each.
    std::string delivery_fault{};       ///< Why balancers do not serve this node's latest change.
    /// The proxy has run out of connections, which explains failed requests and its silence.
    std::optional<Problem> reached_limit{};
};
[[nodiscard]] Judgement judge(const Situation& situation);

/// All that is wrong, a sentence each: "shop.example is down: REASON; REMEDY". Of many sites or
/// machines only the first, and the number of the others. Empty if nothing is wrong.
[[nodiscard]] std::vector<std::string> warnings_of(const Judgement& judgement);
/// How many of those warnings are about `unwell` sites. They come first.
[[nodiscard]] std::size_t warnings_about_sites(std::size_t unwell);

/// Lower for what needs attention sooner: down, degraded, planned, up.
[[nodiscard]] int urgency_of(const Site& site);
/// The sites that need attention first; otherwise in the given order. Rivals are left out.
[[nodiscard]] std::vector<const Site*> by_urgency(const std::vector<Site>& sites);

/// "3 of 4 sites up, 1 in maintenance; 1 machine offline".
[[nodiscard]] std::string headline_of(const Judgement& judgement);

}  // namespace scrimp::admin
