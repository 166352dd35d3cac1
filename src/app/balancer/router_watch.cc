#include "app/balancer/router_watch.h"

#include "plan/sites/lan_problems.h"
#include "runtime/loop/timer.h"
#include "service/table/lan.h"

namespace scrimp::app {

void RouterWatch::check(const std::function<void()>& then) {
    constexpr std::size_t searched_requests_max = 100;
    admin::RequestQuery query{.lines = searched_requests_max, .status = "403"};
    for (const Network& each : registry_.facts().settings.local_routers)
        query.visitor += each.text() + ",";
    if (query.visitor.empty() || !service::uses_lan(registry_.table())) return then();
    log_.read(query, [this, then](const admin::RequestList& list) {
        rejected_ = list;
        then();
    });
}

std::vector<Problem> RouterWatch::problems() const {
    return plan::router_problems(registry_.table(), registry_.facts().settings.local_routers,
                                 rejected_, runtime::unix_seconds());
}

}  // namespace scrimp::app
