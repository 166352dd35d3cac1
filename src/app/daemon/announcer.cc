#include "app/daemon/announcer.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "app/cluster/log_text.h"
#include "runtime/host/log.h"
#include "service/application/local.h"
#include "service/sites/changed_applications.h"

namespace scrimp::app {
namespace {

ChangeApplications with_addresses(const Backend& backend, bool conceals_local,
                                  TunnelDriver* tunnel) {
    return [&backend, conceals_local, tunnel](auto& applications, service::Conditions& conditions) {
        for (service::Application& each : applications) each = backend.located(std::move(each));
        if (conceals_local) service::conceal_local(applications, conditions);
        if (tunnel != nullptr) tunnel->serve(applications, conditions);
    };
}

}  // namespace

Result<bool> Announcer::update(const Config& live, const Backend* backend,
                               const service::SiteMemory& changes) {
    const auto prepare = [&](auto& applications, service::Conditions& conditions) {
        service::mark_newer_guards(applications, changes);
        with_addresses(*backend, config_.load_balancer, tunnel_)(applications, conditions);
    };
    Result<OwnAnnouncement> next =
        backend == nullptr ? make_announcement(encoded_, live, {.changes = changes.digest()})
                           : make_announcement(encoded_, live,
                                               {.conditions = backend->announced_conditions(),
                                                .hidden = hide_from_go_balancers(live, *backend),
                                                .changes = changes.digest()},
                                               backend->weights(), prepare);
    if (!next) return tl::unexpected(next.error());
    return std::exchange(current_, *std::move(next)) != current_;
}

/// Logs what has changed.
std::vector<service::Name> Announcer::hide_from_go_balancers(const Config& live,
                                                             const Backend& backend) {
    if (config_.load_balancer) return {};
    auto hidden = go_balancers_.hide(
        service::applications_for_the_original(live.applications, backend.conditions()));
    std::vector<service::Name> names;
    const auto is_in = [](const auto& list, const service::Name& name) {
        return std::ranges::find(list, name, &service::GoBalancers::Hidden::application) !=
               list.end();
    };
    for (const auto& [application, balancer, other_backend] : hidden) {
        names.push_back(application);
        if (is_in(hidden_, application)) continue;
        runtime::log_warning("the Go program on " + shown(balancer) + " does not see '" +
                             application.text() + "' on this node: " + shown(other_backend) +
                             " serves it with another port or other domains, and the duplicate "
                             "name would break that balancer's proxy; use the same port and "
                             "domains on both backends, or upgrade that balancer");
    }
    for (const auto& each : hidden_) {
        if (is_in(hidden, each.application)) continue;
        runtime::log_info("'" + each.application.text() + "' is no longer hidden from Go programs");
    }
    hidden_ = std::move(hidden);
    return names;
}

void Announcer::route_locally(const Config& live, const Backend& backend, const Endpoint& endpoint,
                              RegistryDriver& routes) {
    const Result<OwnAnnouncement> own =
        make_announcement(encoded_, live, {.conditions = backend.announced_conditions()},
                          backend.weights(), with_addresses(backend, false, nullptr));
    if (!own) return;
    routes.handle_own({.name = config_.node_name, .endpoint = endpoint, .metadata = own->metadata},
                      own->list_text);
}

service::SnapshotMember Announcer::as_member(const Endpoint& endpoint) const {
    service::SnapshotMember member{config_.node_name, endpoint, current_.metadata};
    if (!current_.list_text.empty()) {
        member.list_text = std::make_shared<const std::string>(current_.list_text);
    }
    return member;
}

}  // namespace scrimp::app
