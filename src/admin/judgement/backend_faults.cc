#include "admin/judgement/backend_faults.h"

#include <map>
#include <set>
#include <utility>

#include "admin/judgement/proxy_problems.h"
#include "admin/judgement/words.h"

namespace scrimp::admin {

std::vector<FaultRow> backend_faults(const std::vector<proxy::LeftOut>& refused,
                                     const std::vector<service::UpstreamStatus>& statuses) {
    namespace reason = service::reason;
    std::map<std::pair<std::string, std::uint16_t>, LeftOutRow> left_out;
    for (const proxy::LeftOut& each : refused) {
        left_out[{each.application, each.listen_port}] = left_out_row(each);
    }
    std::set<FaultRow> rows;
    for (const service::UpstreamStatus& each : statuses) {
        const std::string& node = each.member_name;
        const std::string& name = each.application->name.text();
        const std::string& why = each.condition.reason;
        const auto add = [&](const Notice& notice, bool is_blocked) {
            rows.insert({node, name, each.endpoint.port, notice_text(notice), is_blocked});
        };
        const auto out = left_out.find({name, each.application->listen_port});
        if (each.is_outlier || why == reason::only_local ||
            (why == reason::local && each.routed == nullptr)) {
            UpstreamRow row{node, each.endpoint.text(), each.condition.state, why};
            row.is_outlier = each.is_outlier;
            add(upstream_fault(name, row),
                !why.starts_with(reason::timeout) && !why.starts_with(reason::requests_fail));
        } else if (out != left_out.end()) {
            const Problem problem = left_out_problem(out->second, "");
            add({problem.cause, problem.fix}, false);
        }
    }
    return {rows.begin(), rows.end()};
}

}  // namespace scrimp::admin
