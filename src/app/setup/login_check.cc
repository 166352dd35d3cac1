#include "app/setup/login_check.h"

#include <algorithm>

#include "admin/judgement/logins.h"
#include "service/routing/login_watch.h"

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
            query.append(runtime::percent_encoded(value));
        }
        const auto answer = node.view<service::LoginAnswer>("/v1/login" + query);
        if (!answer || !answer->is_answered) break;
        if (answer->admits) return fail(admin::notice_text(admin::open_login_notice(site)));
    }
    return {};
}

}  // namespace scrimp::app
