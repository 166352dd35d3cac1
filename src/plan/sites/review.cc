#include "plan/sites/review.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/sorted.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

/// More lines of one kind would hide the rest of the report.
constexpr std::size_t review_lines_max = 20;

/// The keys that the command does not name for this site.
std::vector<std::string> unnamed_keys(std::span<const NamedSite> named,
                                      const service::SiteKey& site, std::vector<std::string> keys) {
    for (const NamedSite& each : named) {
        const bool has_host = each.site.port == 0 || each.site.has_host_of(site);
        if (!has_host || !service::is_path_within(site.path, each.site.path)) continue;
        std::erase_if(keys, [&each](const std::string& key) {
            return std::ranges::count(each.keys, key) > 0;
        });
    }
    return keys;
}

bool names_guard(std::span<const NamedSite> named, const std::vector<std::string>& keys) {
    return std::ranges::any_of(named, [&keys](const NamedSite& each) {
        return std::ranges::find_first_of(each.keys, keys) != each.keys.end();
    });
}

void tidy(std::vector<std::string>& lines) {
    sort_and_deduplicate(lines);
    if (lines.size() <= review_lines_max) return;
    const std::size_t omitted = lines.size() - review_lines_max + 1;
    lines.resize(review_lines_max - 1);
    lines.push_back(fmt::format("and {} more", omitted));
}

/// A line names its balancers only if they do not all agree.
std::vector<std::string> access_lines(const std::vector<Evaluation>& evaluations) {
    const auto is_balancer = [](const Evaluation& each) {
        return !each.balancer.empty() && (each.unchecked.empty() || !each.changes.empty());
    };
    const auto balancers =
        static_cast<std::size_t>(std::ranges::count_if(evaluations, is_balancer));
    std::map<std::string, std::vector<std::string>> sources;
    for (const Evaluation& evaluation : evaluations) {
        if (balancers > 0 && !is_balancer(evaluation)) continue;
        for (const AccessChange& change : evaluation.changes) {
            sources[fmt::format("{}: {} -> {}", change.site.label, change.before, change.after)]
                .push_back(evaluation.balancer);
        }
    }
    std::vector<std::string> lines;
    lines.reserve(sources.size());
    for (const auto& [line, names] : sources) {
        lines.push_back(names.size() >= balancers
                            ? line
                            : fmt::format("{}, on {}", line, shortened_list(names)));
    }
    return lines;
}

void add_findings(std::span<const NamedSite> named, const Evaluation& evaluation, Review& review) {
    for (const AccessChange& change : evaluation.changes) {
        const auto keys = unnamed_keys(named, change.site.key, change.weakened);
        if (keys.empty()) continue;
        if (review.unbanned_site.empty() && std::ranges::count(keys, service::option_key::deny) > 0)
            review.unbanned_site = change.site.label;
        review.opens_linked_site |= std::ranges::count(keys, link_requirement) > 0;
        review.openings.push_back(
            fmt::format("{} is no longer protected by {} as before ({} -> {})", change.site.label,
                        shortened_list(keys), change.before, change.after));
    }
    for (const Bypass& bypass : evaluation.bypasses) {
        const std::string sentence =
            fmt::format("{} reaches the same application or files as {}, without its {}",
                        bypass.route.label, bypass.guarded.label, shortened_list(bypass.keys));
        if (bypass.is_new_route) {
            review.openings.push_back(sentence);
        } else if (bypass.is_new || names_guard(named, bypass.keys)) {
            review.bypasses.push_back(sentence);
        }
    }
    for (const Bypass& other : evaluation.neighbors) {
        if (!names_guard(named, other.keys)) continue;
        review.bypasses.push_back(
            fmt::format("{} has another target than {}, and is not protected by its {}",
                        other.route.label, other.guarded.label, shortened_list(other.keys)));
    }
    for (const Rejection& rejection : evaluation.rejections) {
        const std::string subject = rejection.application.empty()
                                        ? "this machine's applications"
                                        : fmt::format("'{}'", rejection.application);
        review.rejections.push_back(
            fmt::format("{} would reject {}: {}", evaluation.balancer, subject, rejection.reason));
    }
    for (const LostLogin& login : evaluation.lost_logins)
        review.lost_logins.push_back(lost_login_text(login));
    if (evaluation.unchecked.empty()) return;
    review.unchecked.push_back(evaluation.balancer.empty()
                                   ? evaluation.unchecked
                                   : fmt::format("{} has not checked this change, because {}",
                                                 evaluation.balancer, evaluation.unchecked));
}

std::string sentences(const std::vector<std::string>& lines) {
    return fmt::to_string(fmt::join(lines, "; "));
}

/// Says how to continue, with or without the opening.
std::string advice_against_opening(SiteVerb verb, const Review& review, bool drops_guards) {
    std::string accept = "To remove this protection, repeat the command with --drop-guards";
    if (drops_guards) {
        return "`serve` replaces all options, whereas `scrimplb set SITE KEY VALUE` changes one "
               "and keeps the guards. " +
               accept;
    }
    if (review.opens_linked_site && verb != SiteVerb::Unserve)
        return "Visitors who pass a password or an `allow` list do not need a link. " + accept;
    if (verb == SiteVerb::Serve)
        return "To keep the protection, give this command the same guards. " + accept;
    if (verb == SiteVerb::Unserve)
        return "To close the site instead, run `scrimplb set SITE deny 0.0.0.0/0 ::/0`. " + accept;
    if (verb == SiteVerb::Rollback) return accept;
    if (review.unbanned_site.empty())
        return "Name these sites in the command, or guard them separately. " + accept;
    return fmt::format(
        "To ban an address and keep the other bans, run `scrimplb set {} deny --add ADDRESS`. {}",
        review.unbanned_site, accept);
}

bool is_within(const ServedSite& served, const service::Site& site) {
    const service::SiteKey& key = served.site.key;
    const bool is_udp = key.port != key.listen_port();
    if (site.listen_port().value_or(key.listen_port()) != key.listen_port()) return false;
    if (site.scheme != service::Scheme::Unspecified &&
        is_udp != (site.scheme == service::Scheme::Udp))
        return false;
    const std::string_view path = service::without_slash(site.path);
    return !site.prefix() || service::is_path_within(path, key.path);
}

}  // namespace

Review review_plan(std::span<const NamedSite> named, const Evaluations& evaluations) {
    Review review{.access = access_lines(evaluations.balancers)};
    CacheChanges caches;
    for (const Evaluation& evaluation : evaluations.balancers) {
        add_findings(named, evaluation, review);
        const auto& [turned_off, emptied] = evaluation.caches;
        caches.turned_off.insert(turned_off.begin(), turned_off.end());
        caches.emptied.insert(emptied.begin(), emptied.end());
    }
    review.caches = cache_changes_text(caches);
    for (const std::string& host : evaluations.unresolved) {
        review.unchecked.push_back("the address of " + host +
                                   " is not checked, because the node has not resolved it yet");
    }
    for (auto* const lines : {&review.access, &review.openings, &review.bypasses,
                              &review.rejections, &review.lost_logins, &review.unchecked})
        tidy(*lines);
    return review;
}

bool is_fully_checked(const Evaluations& evaluations) {
    const auto is_complete = [](const Evaluation& each) { return each.unchecked.empty(); };
    return !evaluations.balancers.empty() &&
           std::ranges::all_of(evaluations.balancers, is_complete);
}

std::string lost_login_text(const LostLogin& login) {
    return fmt::format("{} loses its authentication service '{}'", login.site, login.service);
}

Result<std::optional<Question>> decide(SiteVerb verb, const Review& review,
                                       const std::vector<std::string>& dropped,
                                       const Consent& consent) {
    const std::string unchanged = ". Nothing was changed";
    if (verb != SiteVerb::Unserve && !consent.force) {
        if (!review.lost_logins.empty()) {
            return fail(
                "with this change, " + sentences(review.lost_logins) + unchanged +
                ". An authentication service must keep its name, must not share that name with "
                "another application, and must not use another application for forward-auth. To "
                "rename it, run `serve` with --name and --force, then set forward-auth for its "
                "sites");
        }
        if (!review.rejections.empty()) return fail(sentences(review.rejections) + unchanged);
    }
    if (consent.drop_guards || (dropped.empty() && review.openings.empty())) return std::nullopt;
    std::vector<std::string> effects = review.openings;
    if (!dropped.empty()) effects.push_back("`serve` would drop " + shortened_list(dropped));
    const std::string advice = advice_against_opening(verb, review, !dropped.empty());
    const std::string opening =
        "also removes protection that you did not specify: " + sentences(effects);
    if (!consent.has_terminal) return fail("this change " + opening + unchanged + ". " + advice);
    return Question{"This change " + opening, "nothing was changed. " + advice};
}

std::optional<std::vector<service::SiteKey>> ended_sites(const Evaluations& evaluations) {
    std::optional<std::vector<service::SiteKey>> ended;
    for (const Evaluation& each : evaluations.balancers) {
        if (each.balancer.empty() || !each.unchecked.empty()) continue;
        if (!ended) ended.emplace(each.ended.begin(), each.ended.end());
        std::erase_if(*ended, [&each](const auto& site) { return !each.ended.contains(site); });
    }
    return ended;
}

std::string remaining_servers(const service::Site& site, const Evaluations& evaluations) {
    std::set<std::string> servers;
    for (const Evaluation& evaluation : evaluations.balancers) {
        if (evaluation.balancer.empty()) continue;
        for (const ServedSite& served : evaluation.served) {
            if (is_within(served, site))
                servers.insert(fmt::format("{} ({})", served.machine, served.site.label));
        }
    }
    return shortened_list(servers);
}

}  // namespace scrimp::plan
