#include "app/setup/login_check.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "admin/judgement/site_problems.h"
#include "app/config/application_files.h"
#include "app/setup/balancer_queries.h"
#include "app/setup/site_change.h"
#include "base/strings.h"
#include "plan/sites/review.h"
#include "service/sites/login_watch.h"
#include "text/url.h"

namespace scrimp::app {

Result<void> check_login(const service::Application& application, const std::string& domain,
                         const NodeClient& node) {
    service::Application ordered = application;
    std::ranges::partition(ordered.domains,
                           [&domain](const auto& each) { return each.text() == domain; });
    for (const service::Application& site : service::login_sites(ordered)) {
        std::string query;
        for (const auto& [key, value] : service::login_question(site)) {
            query.append(query.empty() ? "?" : "&").append(key).append("=");
            query.append(percent_encoded(value));
        }
        const auto answer = node.view<service::LoginAnswer>("/v1/login" + query);
        if (!answer || !answer->is_answered) break;
        if (answer->admits)
            return fail(admin::open_login_problem({site, answer->is_closed}).text());
    }
    return {};
}

void accept_open_logins(plan::ApplicationFile& file, const std::string& domain,
                        const NodeClient& node, const CommandOptions& command) {
    for (plan::ApplicationEntry& entry : file.entries) {
        const auto read = read_planned_file({.entries = {entry}});
        if (!read) continue;
        // The site comes first, and then the entries of its `path-options`.
        const auto parts = service::with_paths_apart(read->applications);
        for (const service::Application& part : parts) {
            if (!part.options->auth_check.empty() || check_login(part, domain, node)) continue;
            const bool is_site = &part == &parts.front();
            const std::string path = is_site ? "" : part.options->paths.front();
            entry.set(path, service::option_key::auth_check, service::auth_check_off);
            command.report(
                "note",
                fmt::format("the authentication service allows anonymous visitors of {}{}, so "
                            "--force sets `auth-check` to `off`. To keep the check, set it to a "
                            "path that requires authentication",
                            domain, path));
            if (is_site) break;
        }
    }
}

LoginServiceWatch::LoginServiceWatch(const NodeClient& node, std::string domain,
                                     std::set<std::string> names)
    : node_(node), domain_(std::move(domain)), names_(std::move(names)), before_(missing()) {}

std::vector<std::string> LoginServiceWatch::lost_logins() const {
    std::vector<std::string> sentences;
    for (const auto& [service, site] : missing()) {
        if (!before_.contains(service)) sentences.push_back(plan::lost_login_text({service, site}));
    }
    return sentences;
}

std::map<std::string, std::string> LoginServiceWatch::missing() const {
    std::map<std::string, std::string> sites;
    if (names_.empty()) return sites;
    const auto reports = ask_balancers(node_, domain_, default_listen_port);
    for (const admin::SiteReport& report : reports.value_or(std::vector<admin::SiteReport>())) {
        for (const auto& [service, site] : report.missing_logins) {
            const auto is_it = [&service](const auto& name) {
                return equal_but_for_case(name, service);
            };
            if (std::ranges::any_of(names_, is_it)) sites.emplace(service, site);
        }
    }
    return sites;
}

}  // namespace scrimp::app
