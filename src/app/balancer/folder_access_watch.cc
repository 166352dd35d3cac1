#include "app/balancer/folder_access_watch.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/bytes.h"
#include "base/lines.h"
#include "problems/site_kinds.h"

namespace scrimp::app {
namespace {

constexpr Duration htaccess_check_interval = std::chrono::seconds{2};

std::string web_root_key(const std::string& root) {
    return "web root " + root;
}

std::array<std::string, 2> possible_roots(const std::string& folder) {
    return {folder, service::web_root_path(folder, service::WebRoot::Public)};
}

}  // namespace

FolderAccessWatch::FolderAccessWatch(boost::asio::io_context& loop, bool has_pcre,
                                     std::function<void()> changed)
    : changed_(std::move(changed)),
      survey_(std::make_shared<FolderSurvey>(has_pcre)),
      thread_(loop, "the disk with a served folder", "changes to .htaccess files are not applied"),
      timer_(loop, [this](Instant) { check(); }),
      memory_timer_(loop, [this](Instant now) { keep_memory(now); }) {}

void FolderAccessWatch::use_baseline(admin::Baseline& baseline, std::function<void()> changed) {
    baseline_ = &baseline;
    baseline_changed_ = std::move(changed);
}

void FolderAccessWatch::set_configured(const std::vector<service::Application>& applications) {
    configured_.clear();
    for (const service::Application& each : applications) {
        if (!each.options->folder.empty()) configured_.insert(each.options->folder);
    }
    memory_timer_.arm(configured_.empty() ? never : runtime::now());
}

/// The baseline forgets a key after a day without a result.
void FolderAccessWatch::keep_memory(Instant now) {
    if (baseline_ == nullptr) return;
    for (const std::string& folder : configured_) {
        for (const std::string& root : possible_roots(folder))
            baseline_->record(now, web_root_key(root), false);
    }
    memory_timer_.arm(now + std::chrono::hours{1});
}

const service::FolderAccessMap* FolderAccessWatch::access_for(const service::RoutingTable& table) {
    std::vector<const service::Application*> applications;
    applications.reserve(table.routes.size() + table.closed.size());
    for (const service::Route& route : table.routes) applications.push_back(&route.application);
    for (const service::Application& closed : table.closed) applications.push_back(&closed);
    service::FolderSites sites = service::folder_sites(applications);
    if (sites != sites_) {
        sites_ = std::move(sites);
        is_awaited_ = true;
        if (!is_running_) check();
    }
    return is_awaited_ ? nullptr : &access_;
}

std::vector<Problem> FolderAccessWatch::problems() const {
    std::vector<Problem> all;
    for (const auto& [site, plan] : plans_) {
        for (const Problem& each : plan->problems) {
            if (std::ranges::count(all, each) == 0) all.push_back(each);
        }
    }
    for (const std::string& folder : limit_.postponed()) {
        all.push_back({&problems::htaccess_closes, folder,
                       "The .htaccess files in " + folder +
                           " change very often, so a change takes up to a minute.",
                       "Find the program that rewrites them."});
    }
    return all;
}

FolderMemory FolderAccessWatch::recall() const {
    FolderMemory memory;
    if (baseline_ == nullptr) return memory;
    for (const auto& [key, site] : sites_) {
        for (const std::string& root : possible_roots(site.folder)) {
            const std::string* const stored = baseline_->find(web_root_key(root));
            if (stored == nullptr || memory.contains(root)) continue;
            std::vector<std::string>& folders = memory[root];
            for (std::string_view rest = *stored; !rest.empty();)
                folders.push_back(base64_decode(take_word(rest)).value_or("/"));
        }
    }
    return memory;
}

void FolderAccessWatch::remember(const FolderMemory& memory) {
    if (baseline_ == nullptr) return;
    for (const auto& [root, folders] : memory) {
        std::string words;
        for (const std::string& folder : folders) words += base64_encode(folder) + " ";
        // The baseline stores a new key at once, but a new value only after an hour.
        const std::string* const stored = baseline_->find(web_root_key(root));
        if (stored != nullptr && *stored != words) baseline_->forget(web_root_key(root));
        if (!folders.empty() || root.ends_with(service::php_public_folder))
            baseline_->record(runtime::now(), web_root_key(root), true, words);
    }
    baseline_changed_();
}

void FolderAccessWatch::check() {
    is_running_ = true;
    timer_.arm(never);
    const auto done = [this, asked = sites_](Result<SurveyedFolders> found) {
        is_running_ = false;
        if (asked != sites_) return check();
        if (!sites_.empty()) timer_.arm(runtime::now() + htaccess_check_interval);
        // A disk that hangs must not hold up the changes of other sites.
        const bool has_changed = found && take_plans(*std::move(found));
        if (std::exchange(is_awaited_, false) || has_changed) changed_();
    };
    thread_.run(
        [survey = survey_, sites = sites_, memory = recall(), is_awaited = is_awaited_] {
            return Result<SurveyedFolders>(survey->update(sites, memory, is_awaited));
        },
        done, runtime::file_answer_longest);
}

/// Returns true if `access_` has changed.
bool FolderAccessWatch::take_plans(SurveyedFolders found) {
    remember(found.memory);
    limit_.apply(runtime::now(), plans_, found.plans);
    if (std::exchange(plans_, found.plans) == plans_ && !is_awaited_) return false;
    service::FolderAccessMap access;
    for (const auto& [key, site] : sites_) access[key] = plans_.at(site)->access;
    return std::exchange(access_, access) != access;
}

}  // namespace scrimp::app
