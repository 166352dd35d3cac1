#include "app/setup/folder_check.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <vector>

#include <fmt/format.h>

#include "app/config/folder_survey.h"
#include "app/config/layout.h"
#include "app/setup/request.h"
#include "base/strings.h"
#include "problems/site_kinds.h"
#include "proxy/engines.h"
#include "runtime/host/own_container.h"
#include "service/acme/steps.h"
#include "service/application/folder_prefix.h"
#include "service/application/local.h"
#include "service/health/fastcgi_check.h"
#include "service/health/visitor_request.h"
#include "service/table/places.h"

namespace scrimp::app {
namespace {

SurveyedFolders survey_once(const std::vector<service::Application>& applications,
                            const Config& config) {
    const std::vector<service::Application> apart = service::with_paths_apart(applications);
    std::vector<const service::Application*> all;
    all.reserve(apart.size());
    for (const service::Application& each : apart) all.push_back(&each);
    const auto* const generator = proxy::find_generator(config.load_balancer_config.generator);
    return FolderSurvey(generator != nullptr && generator->runs_pcre)
        .update(service::folder_sites(all), {}, true);
}

/// This process may see more than the node, which must read the .htaccess files that matter.
Problem node_access_problem(const service::FolderSite& site, const service::FolderPlan& plan) {
    const auto user = runtime::user_named(packaged::user);
    const service::FolderAccess& access = plan.access;
    if (!user || access.read.empty() || (!site.is_php && access.rules.empty())) return {};
    const std::string root = service::web_root_path(site.folder, access.root);
    const std::string file = root + access.read.front() + ".htaccess";
    std::error_code ignored;
    if (!runtime::own_container().exists &&
        std::filesystem::canonical(root, ignored).string().starts_with("/home/")) {
        return {&problems::folder_closed, site.name,
                "The node must read " + file + ", but cannot see /home.",
                "Move the folder below /srv."};
    }
    if (!std::filesystem::exists(file, ignored)) return {};
    const runtime::ScopedUser as_node(*user);
    if (runtime::may_access(file, R_OK)) return {};
    return {&problems::folder_closed, site.name,
            fmt::format("The node runs as {}, who may not read {}.", user->name, file),
            fmt::format("Add it to the folder's group, as in `adduser {} www-data`, and restart "
                        "the node.",
                        user->name)};
}

std::vector<Problem> problems_in(const SurveyedFolders& survey) {
    std::vector<Problem> all;
    const auto add = [&all](const Problem& problem) {
        if (problem && std::ranges::count(all, problem) == 0) all.push_back(problem);
    };
    for (const auto& [site, plan] : survey.plans) {
        std::ranges::for_each(plan->problems, add);
        add(node_access_problem(site, *plan));
    }
    return all;
}

bool has_php_files(const std::string& folder) {
    namespace fs = std::filesystem;
    // A PHP application has such files near its top, and a folder of media may be very large.
    constexpr int entries_max = 10'000;
    std::error_code error;
    fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied,
                                           error);
    for (int count = 0; entry != fs::end(entry) && count < entries_max;
         entry.increment(error), ++count) {
        if (equal_but_for_case(entry->path().extension().string(), ".php")) return true;
    }
    return false;
}

Result<void> check_php_socket(const std::string& path, const std::optional<runtime::User>& user) {
    std::error_code ignored;
    if (!std::filesystem::is_socket(path, ignored)) {
        if (runtime::own_container().exists) {
            return fail("there is no php-fpm at " + path +
                        " in this container. Start a php-fpm container with the same folder, and "
                        "name its port, as in --php-fpm 9000");
        }
        return fail("there is no php-fpm at " + path +
                    ". Run `apt install php-fpm`, or start it if it is installed. If it listens "
                    "elsewhere, name its socket or port with --php-fpm");
    }
    if (!user) return {};
    const runtime::ScopedUser as_proxy(*user);
    if (runtime::may_access(path, W_OK)) return {};
    return fail(fmt::format(
        "the proxy runs as {0}, who may not connect to {1}. Set `listen.owner = {0}` in the pool's "
        "configuration, and restart php-fpm",
        user->name, path));
}

Result<void> check_front_page(const service::Application& application, const std::string& root) {
    const service::Options& options = *application.options;
    service::Check check = service::at_php_fpm(
        service::with_proxy_headers({.kind = service::CheckKind::Http,
                                     .headers = {{"User-Agent", "scrimplb-serve"}},
                                     .statuses = {{200, 499}},
                                     .timeout = service::first_response_timeout},
                                    application),
        options);
    check.path = fmt::format("{}/", stripped_prefix(options, paths_of(application).front()));
    if (check.host.empty())
        check.host = service::sample_host_of(application.domains.front().text());
    std::error_code ignored;
    check.script = std::filesystem::canonical(root + "/index.php", ignored);
    if (check.script.empty()) check.kind = service::CheckKind::Tcp;
    const service::CheckOutcome outcome =
        check.address ? run_check_once(check, {.ip = check.address->ip, .port = check.port})
                      : run_socket_check(check, check.php_fpm);
    if (outcome.well) return {};
    const std::string_view words = service::words_of_reason(outcome.reason);
    if (words.starts_with(service::php_fpm_is_stopped))
        return fail(fmt::format("{}. Start it, or correct --php-fpm", words));
    if (words.size() == 3) {
        return fail(fmt::format(
            "{} responds with status {}. Check PHP's log, or add --force to serve it anyway",
            check.script, words));
    }
    return fail(fmt::format(
        "php-fpm at {} fails a test request: {}. It must be running, and its user must be able to "
        "read the folder at the same path",
        check.php_fpm, words.empty() ? "it does not respond" : words));
}

}  // namespace

std::optional<std::string> find_other_php_fpm() {
    namespace fs = std::filesystem;
    std::error_code error;
    if (fs::is_socket(service::default_php_fpm, error)) return std::nullopt;
    std::vector<std::string> found;
    for (const char* const folder : {"/run/php", "/run/php-fpm"}) {
        for (fs::directory_iterator each(folder, error); each != fs::end(each);
             each.increment(error)) {
            if (fs::is_socket(each->symlink_status(error))) found.push_back(each->path());
        }
    }
    return found.size() == 1 ? std::optional(found.front()) : std::nullopt;
}

std::vector<Problem> folder_problems(const std::vector<service::Application>& applications,
                                     const Config& config) {
    return problems_in(survey_once(applications, config));
}

bool is_php_project(const std::string& folder) {
    const service::FolderSite site{.folder = folder};
    return FolderSurvey(/*has_pcre=*/true)
        .update({{"", site}}, {}, true)
        .plans.at(site)
        ->is_project;
}

Result<void> check_folder(const service::Application& application, const Config& config,
                          const std::optional<runtime::User>& proxy_user,
                          const CommandOptions& command) {
    const service::Options& options = *application.options;
    const SurveyedFolders survey = survey_once({application}, config);
    const auto& [site, plan] = *survey.plans.begin();
    const std::string root = service::web_root_path(site.folder, plan->access.root);
    if (root != options.folder) command.report("note", "only " + root + " is published");
    for (const Problem& each : problems_in(survey)) {
        if (each.is(problems::folder_closed) && (plan->is_project || !command.force)) {
            return fail(each.text() +
                        " If the site does not exist yet, pass that option to `serve` as a flag");
        }
        CommandOptions::warn(each.text());
    }
    if (!runs_php(options)) {
        if (has_php_files(root)) {
            CommandOptions::warn(root +
                                 " contains PHP files, which return 404. To run them, add --php");
        }
        return {};
    }
    if (command.force) return {};
    if (const std::string address = service::php_fpm_address(options); address.starts_with('/')) {
        if (auto checked = check_php_socket(address, proxy_user); !checked) return checked;
    }
    return check_front_page(application, root);
}

}  // namespace scrimp::app
