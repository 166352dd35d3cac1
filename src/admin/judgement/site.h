// The state of one site, as every view shows it.
//
// A site is a domain and a path on a port. Sites that one application serves in the same way are
// judged together.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/judgement/facts.h"
#include "problems/problem.h"

namespace scrimp::admin {

/// Degraded: clients are served, and something is wrong.
enum class SiteState : std::uint8_t { Up, Degraded, Down };
/// "up", "degraded", "down".
[[nodiscard]] std::string_view name_of(SiteState state);

/// The state of a site's standbys, on a balancer.
struct StandbyState {
    std::size_t count = 0;    ///< Includes one that is missing.
    bool is_healthy = false;  ///< One of them is.
    Problem problem{};        ///< That a standby is in use, or that it is down.
};

/// Texts are for people. Names of domains are in UTF-8, everything else is ASCII.
struct Site {
    std::string application{};
    std::uint16_t listen_port = 0;
    std::string protocol{};
    std::vector<std::string> domains{};  ///< As announced: in punycode.
    std::string name{};   ///< "münchen.example/shop"; without a domain "queue on port 5672".
    std::string place{};  ///< The first of them, for programs: "shop.example:443/admin".
    std::string url{};    ///< What a browser opens. Empty for TCP, UDP and wildcards.
    /// Another application or target has its places, and stands for the site in lists and counts.
    bool is_rival = false;
    SiteState state = SiteState::Up;
    bool is_planned = false;  ///< An operator has taken it out of service.
    Problem problem{};        ///< The root cause of its state. Other sites may have the same one.
    std::string context{};    ///< A sentence that connects the site to that cause; usually empty.
    std::optional<std::int64_t> since{};  ///< When the problem began, if known.
    std::size_t backends = 0;
    /// Backends that answer its requests. Others in rotation are tried in vain.
    std::size_t serving = 0;
    std::optional<proxy::TrafficFigures> traffic{};  ///< Nothing: there are no figures.
    std::vector<std::string> guards{};               ///< Keys of options: "allow".
    bool has_certificate_gap = false;                ///< Whatever the problem is; see RouteRow.
    StandbyState standby{};
    bool has_visitors = false;  ///< Real visitors have just received its pages.
    /// The problem would make the site down, but it is degraded because its pages are served.
    bool is_served_anyway = false;
    /// This target is down. The site is only degraded, because another of its targets works.
    bool is_failed_target = false;
    bool has_cache = false;
    std::string cache_note{};  ///< Why next to nothing is cached, and the fix; usually empty.

    /// Replaces the state and its cause. The new state is not planned.
    void set(SiteState new_state, Problem cause, std::optional<std::int64_t> began = std::nullopt);
    /// Marks the site as degraded by a problem that would otherwise make it down.
    void set_served_anyway(Problem cause, std::optional<std::int64_t> began = std::nullopt);
    /// Returns the context and the cause; empty if there is no problem.
    [[nodiscard]] std::string reason() const { return join_sentences(context, problem.cause); }
    [[nodiscard]] std::string reason_and_fix() const {
        return join_sentences(reason(), problem.fix);
    }
};

/// Returns the site of a route, in the state Up.
[[nodiscard]] Site site_of(const RouteRow& route);
/// Returns "shop.example:443/admin" for each place. TCP and UDP sites occupy their whole port.
[[nodiscard]] std::vector<std::string> places_of(const RouteRow& route);

/// The paths of an application share their traffic figures. This keeps them only for the shortest.
void keep_traffic_once(std::vector<Site>& sites);

/// Whether nothing is wrong with it: it is up, or down as planned.
[[nodiscard]] bool is_well(const Site& site);
/// "up", "degraded", "down", or "maintenance" if it is down as planned.
[[nodiscard]] std::string_view word_of(const Site& site);

/// The paths of one application on its domains count as one site, with the worst of their states.
struct SiteCounts {
    std::size_t up = 0;
    std::size_t degraded = 0;
    std::size_t down = 0;  ///< Not as planned.
    std::size_t planned = 0;
};
[[nodiscard]] SiteCounts counts_of(const std::vector<Site>& sites);

/// Lower for what needs attention sooner: down, degraded, planned, up.
[[nodiscard]] int urgency_of(const Site& site);
/// The sites that need attention first; otherwise in the given order. Rivals are left out.
[[nodiscard]] std::vector<const Site*> by_urgency(const std::vector<Site>& sites);

}  // namespace scrimp::admin
