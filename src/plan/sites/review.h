// Combines the balancers' evaluations of a plan into what the command shows, and decides whether
// the command may go on.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "plan/sites/evaluation.h"
#include "plan/sites/site_plan.h"
#include "service/input/site.h"

namespace scrimp::plan {

/// Each member is a list of lines or sentences for the report.
struct Review {
    std::vector<std::string> access{};       ///< "shop.example/admin: everybody -> basic auth".
    std::vector<std::string> openings{};     ///< What would open although the command omits it.
    std::vector<std::string> bypasses{};     ///< Other ways around a guard, which remain.
    std::vector<std::string> rejections{};   ///< Why a balancer would not serve the change.
    std::vector<std::string> lost_logins{};  ///< Other sites that would close.
    std::vector<std::string> unchecked{};    ///< What could not be checked, and why.
    std::string unbanned_site{};             ///< The first site among `openings` that loses a ban.
    bool opens_linked_site = false;          ///< One of `openings` has needed a link until now.
    std::string caches{};                    ///< See cache_changes_text().
};

/// `evaluations` has one entry for each balancer, and one from evaluate_locally() unless
/// is_fully_checked() holds for the balancers.
[[nodiscard]] Review review_plan(std::span<const NamedSite> named, const Evaluations& evaluations);

/// Whether there is a balancer, and every balancer has evaluated the plan completely.
[[nodiscard]] bool is_fully_checked(const Evaluations& evaluations);

/// "shop.example loses its authentication service 'sso'".
[[nodiscard]] std::string lost_login_text(const LostLogin& login);

enum class SiteVerb : std::uint8_t { Serve, Set, Unserve, Rollback };

/// How the command was run.
struct Consent {
    bool force = false;        ///< --force
    bool drop_guards = false;  ///< --drop-guards
    bool has_terminal = false;
};

/// What the person at the terminal must confirm.
struct Question {
    std::string text;     ///< What the command would open.
    std::string refusal;  ///< The error after any answer but yes.
};

/// Decides for every verb whether it may open more than was typed: --drop-guards allows that, a
/// terminal gets the returned question, and otherwise the command fails. It also fails if a
/// balancer would reject the change. `dropped` lists the guards that `serve` removes from the
/// site's file.
[[nodiscard]] Result<std::optional<Question>> decide(SiteVerb verb, const Review& review,
                                                     const std::vector<std::string>& dropped,
                                                     const Consent& consent);

/// Says which machines still serve the site after `unserve`, as in "home (shop.example)". Empty if
/// none does.
[[nodiscard]] std::string remaining_servers(const service::Site& site,
                                            const Evaluations& evaluations);

/// Returns the sites with changes that end on every balancer, or nothing if no balancer can tell.
[[nodiscard]] std::optional<std::vector<service::SiteKey>> ended_sites(
    const Evaluations& evaluations);

}  // namespace scrimp::plan
