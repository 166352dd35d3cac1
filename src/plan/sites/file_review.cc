#include "plan/sites/file_review.h"

#include <algorithm>
#include <iterator>
#include <set>

#include <fmt/format.h>

#include "base/sorted.h"
#include "base/strings.h"
#include "plan/sites/access_changes.h"
#include "service/application/option_rows.h"
#include "service/routing/dry_run.h"
#include "service/routing/registry.h"
#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

std::vector<std::string> printed_lines(const Evaluation& evaluation) {
    const FileReview review = review_files({{evaluation}});
    std::vector<std::string> lines;
    const auto add = [&lines](const char* topic, const std::vector<std::string>& texts) {
        for (const std::string& text : texts) lines.push_back(topic + text);
    };
    add("access: ", review.access);
    if (const std::string caches = cache_changes_text(evaluation.caches); !caches.empty())
        lines.push_back("cache: " + caches);
    add("warning: ", review.openings);
    add("warning: ", review.warnings);
    add("unchecked: ", review.notes);
    return lines;
}

}  // namespace

Proposal replacing(const std::vector<service::Application>& before,
                   const std::vector<service::Application>& after) {
    Proposal proposal{.applications = service::with_paths_apart(after)};
    for (const auto* const list : {&before, &after}) {
        for (const service::Application& each : *list) proposal.names.push_back(each.name.folded());
    }
    sort_and_deduplicate(proposal.names);
    return proposal;
}

FileReview review_files(const Evaluations& evaluations, const std::set<std::string>& installed) {
    Evaluations judged = evaluations;
    std::set<std::string> outages;
    for (Evaluation& evaluation : judged.balancers) {
        for (AccessChange& change : evaluation.changes) {
            if (!change.loses_guard) change.weakened.clear();
            if (change.closes) outages.insert(change.site.label + " would return 503");
        }
        std::erase_if(evaluation.rejections, [&installed](const Rejection& each) {
            return each.kind == service::RefusalKind::MissingLogin &&
                   (each.is_old || !installed.contains(lower(each.application)));
        });
    }
    Review review = review_plan({}, judged);
    std::ranges::set_difference(review_plan({}, evaluations).rejections, review.rejections,
                                std::back_inserter(review.bypasses));
    outages.insert(review.rejections.begin(), review.rejections.end());
    outages.insert(review.lost_logins.begin(), review.lost_logins.end());
    return {review.access,
            review.openings,
            {outages.begin(), outages.end()},
            review.bypasses,
            review.unchecked};
}

FileReview review_offline(const std::vector<service::Application>& applications) {
    const Proposal proposal = replacing({}, applications);
    Evaluation evaluation = evaluate_locally({}, proposal);
    evaluation.changes.clear();
    FileReview review = review_files({{evaluation}});
    // Other rejections depend on the balancer's settings, or on other machines.
    for (const Rejection& each : evaluate_alone({}, {}, proposal).rejections) {
        using enum service::RefusalKind;
        if (each.kind != DomainTaken && each.kind != PathTaken && each.kind != ListenPort) continue;
        review.outages.push_back(
            fmt::format("a balancer would reject '{}': {}", each.application, each.reason));
    }
    for (const service::Application& each : proposal.applications) {
        const auto& login = each.options->forward_auth;
        if (!login || std::ranges::binary_search(proposal.names, login->application)) continue;
        review.warnings.push_back(fmt::format(
            "{} returns 503 unless another file or machine serves its authentication service '{}'",
            service::SiteKey::first_of(each).text(), login->application));
    }
    return review;
}

std::vector<std::string> empty_guards(const ApplicationFile& file) {
    std::vector<std::string> sentences;
    for (const ApplicationEntry& entry : file.entries) {
        const Json& domains = value_of(entry.values, file_key::domains);
        const auto check = [&](const OptionValues& values, const std::string& path) {
            for (const std::string_view key :
                 service::keys_where([](const auto& row) { return row.is_guard; })) {
                const Json& value = value_of(values, key);
                const bool is_empty =
                    value.is_string() ? value.get_ref<const std::string&>().empty() : value.empty();
                if (!values.contains(key) || !is_empty) continue;
                sentences.push_back(
                    fmt::format("{} of {}{} is empty, so it protects nothing. Give it a value, or "
                                "remove the key",
                                key, plain_text_of(domains.front()), path));
            }
        };
        if (domains.empty()) continue;
        check(entry.values, "");
        for (const PathEntry& each : entry.paths) check(each.values, each.path);
    }
    return sentences;
}

std::vector<std::string> reload_lines(const std::vector<service::Application>& before,
                                      const std::vector<service::Application>& after) {
    if (before == after) return {};
    Proposal proposal = replacing(before, after);
    proposal.outdated = outdated_caches(before, after);
    return printed_lines(evaluate_locally(before, proposal));
}

std::vector<service::Application> with_overrides(std::span<const service::Application> applications,
                                                 const service::RoutingPolicy& policy) {
    std::vector<service::Application> all;
    for (const service::Application& each : applications) {
        const std::vector<service::Application> parts = service::overridden(policy, "", each);
        all.insert(all.end(), parts.begin(), parts.end());
        if (parts.empty()) all.push_back(each);
    }
    return all;
}

std::vector<std::string> reload_lines(const service::RoutingPolicy& before,
                                      const service::Registry& registry) {
    if (before.overrides == registry.facts().settings.policy.overrides) return {};
    const service::RoutingTable earlier = dry_run(registry, before).guarded_table();
    const service::RoutingTable later =
        dry_run(registry, registry.facts().settings.policy).guarded_table();
    const auto changes = compare_access(service::RouteIndex(earlier), service::RouteIndex(later));
    if (!changes) return printed_lines({.unchecked = "there are too many sites to compare"});
    return printed_lines(
        {.changes = *changes,
         .caches = before.has_cache ? compare_caches(earlier, later) : CacheChanges()});
}

}  // namespace scrimp::plan
