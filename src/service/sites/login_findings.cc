#include "service/sites/login_findings.h"

#include <utility>

#include "service/sites/login_watch.h"
#include "text/json_fields.h"

namespace scrimp::service {

void write_login_findings(Json& object, const LoginFindings& findings) {
    Json& entries = object["logins"] = Json::array();
    for (const auto& [site, finding] : findings) {
        Json entry = login_question(site);
        entry["exempt"] = finding == LoginFinding::Exempt;
        entries.push_back(std::move(entry));
    }
}

std::optional<LoginFindings> read_login_findings(const Json& object) {
    if (find_member(object, "logins") == nullptr) return std::nullopt;
    LoginFindings findings;
    for (const Json& entry : list_at(object, "logins")) {
        const bool is_exempt = value_at(entry, "exempt") == true;
        if (const auto site = read_login_object(entry))
            findings.emplace(*site, is_exempt ? LoginFinding::Exempt : LoginFinding::Closed);
    }
    return findings;
}

}  // namespace scrimp::service
