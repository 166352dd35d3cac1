#include "app/setup/file_check.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/config/sections.h"
#include "app/setup/folder_check.h"
#include "app/setup/machine_facts.h"
#include "app/setup/plan_review.h"
#include "base/sorted.h"
#include "problems/site_kinds.h"
#include "service/application/metadata.h"
#include "text/json.h"

namespace scrimp::app {
namespace {

std::string file_name_of(const std::string& path) {
    return std::filesystem::path(path).filename();
}

Result<void> check_announceable(const std::vector<service::Application>& applications) {
    const auto encoded =
        service::encode_metadata(service::Role::Backend, service::with_paths_apart(applications));
    if (encoded) return {};
    return fail("with these files, the node " + encoded.error().message);
}

Result<plan::FileReview> review_in_cluster(const std::vector<TextFile>& files,
                                           std::vector<service::Application> after,
                                           const LocalNode& node) {
    const auto installed = read_local_applications(node.config);
    if (!installed) return tl::unexpected(installed.error());
    MachineState machine{std::nullopt,
                         {.node_name = node.config.node_name, .applications = *installed}};
    read_shared_options(node.client, machine);
    std::set<std::string> file_names;
    for (const TextFile& each : files) file_names.insert(file_name_of(each.path));
    std::set<std::string> installed_names;
    for (const plan::LocalApplication& each : *installed)
        installed_names.insert(file_name_of(each.path));
    // Ansible validates a file under a temporary name.
    const bool has_new_name = !std::ranges::includes(installed_names, file_names);
    std::set<std::pair<service::Name, service::SiteKey>> sites;
    std::set<std::string> instances;
    for (const service::Application& each : after) {
        sites.emplace(each.name, service::SiteKey::first_of(each));
        instances.insert(application_key(each));
    }
    std::vector<service::Application> replaced;
    std::vector<service::Application> kept;
    std::vector<std::string> notes;
    for (const plan::LocalApplication& local : *installed) {
        const service::Application& each = local.application;
        const bool is_same_file = file_names.contains(file_name_of(local.path));
        const bool is_redefined =
            instances.contains(application_key(each)) ||
            (has_new_name && sites.contains({each.name, service::SiteKey::first_of(each)}));
        (is_same_file || is_redefined ? replaced : kept).push_back(each);
        if (is_same_file || !is_redefined) continue;
        notes.push_back(fmt::format("this check assumes that you replace '{}' in {}",
                                    each.name.text(), local.path));
    }
    std::vector<service::Application> all = kept;
    all.insert(all.end(), after.begin(), after.end());
    if (const Result<void> fits = check_announceable(all); !fits)
        return tl::unexpected(fits.error());
    const std::vector<std::string> names = plan::replacing(replaced, after).names;
    std::ranges::copy_if(kept, std::back_inserter(after), [&names](const auto& each) {
        return std::ranges::binary_search(names, each.name.folded());
    });
    plan::Proposal proposal = plan::replacing(replaced, after);
    proposal.lists_all_rejections = true;
    const ReviewedPlan reviewed = evaluate_proposal(std::move(proposal), after, machine, node);
    std::set<std::string> served;
    for (const plan::LocalApplication& each : *installed)
        served.insert(each.application.name.folded());
    plan::FileReview review = plan::review_files(reviewed.evaluations, served);
    review.notes.insert(review.notes.end(), notes.begin(), notes.end());
    machine.facts.changes.merge(reviewed.changes);
    for (const Problem& each : plan::option_problems(after, machine.facts.changes, false))
        review.warnings.push_back(each.text());
    std::ranges::move(plan::guards_not_in_force(after, machine.facts.changes),
                      std::back_inserter(review.openings));
    // The node may have loaded these files already, so a way around a guard need not be new.
    for (const std::string& each : plan::review_offline(after).openings) {
        if (std::ranges::count(review.openings, each) == 0) review.warnings.push_back(each);
    }
    sort_and_deduplicate(review.warnings);
    return review;
}

}  // namespace

Result<plan::FileReview> check_files_together(std::vector<TextFile> files,
                                              const std::optional<LocalNode>& node) {
    std::ranges::sort(files, {}, &TextFile::path);
    std::size_t bytes = 0;
    for (const TextFile& each : files) bytes += each.text->size();
    if (const auto fits = check_directory_size("the list", files.size(), bytes); !fits)
        return tl::unexpected(fits.error());
    ApplicationFiles all;
    all.set_files(files);
    const GatheredApplications gathered = all.gather();
    if (!gathered.mistakes.empty())
        return fail(fmt::format("{}", fmt::join(gathered.mistakes, "\n")));
    if (const Result<void> fits = check_announceable(gathered.applications); !fits)
        return tl::unexpected(fits.error());
    Result<plan::FileReview> review = node ? review_in_cluster(files, gathered.applications, *node)
                                           : plan::review_offline(gathered.applications);
    if (!review) return review;
    review->warnings.insert(review->warnings.begin(), gathered.warnings.begin(),
                            gathered.warnings.end());
    if (node && node->config.load_balancer) {
        for (const Problem& each : folder_problems(gathered.applications, node->config)) {
            (each.is(problems::folder_closed) ? review->outages : review->warnings)
                .push_back(each.text());
        }
    }
    for (const TextFile& file : files) {
        const Json json =
            parse_edited_json(*file.text, {.bytes_max = file.text->size()}).value_or(Json::array());
        std::ranges::move(plan::empty_guards(plan::ApplicationFile::from_json(json)),
                          std::back_inserter(review->warnings));
    }
    return review;
}

}  // namespace scrimp::app
