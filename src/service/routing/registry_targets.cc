// Connects the registry to TrustedTargets, which decides whose certificates the proxy verifies.
#include <set>
#include <vector>

#include "service/routing/registry_state.h"

namespace scrimp::service {

void Registry::State::settle_targets(RoutingTable& next, const TableBuild& build) {
    if (!verifies_targets) return;
    std::set<Name> with_host_name;
    for (const CacheCandidate& each : build.targets) {
        if (!each.application->options->tls_name.empty())
            with_host_name.insert(each.application->name);
    }
    std::vector<TrustedTargets::Backend> named;
    for (const CacheCandidate& each : build.targets) {
        if (with_host_name.contains(each.application->name))
            named.push_back({each.application, each.endpoint});
    }
    targets.apply(next.routes, named);
}

void Registry::verify_targets() {
    state_->verifies_targets = true;
}

const TrustedTargets& Registry::targets() const {
    return state_->targets;
}

std::optional<CertificateCheck> Registry::poll_certificate_check(Instant now) {
    return state_->targets.poll_check(now);
}

void Registry::handle_certificates(Instant now, const TargetName& subject,
                                   const CertificateResults& results) {
    advance(state_->latest, now);
    if (state_->targets.handle_results(now, subject, results)) state_->schedule_rebuild(now);
}

}  // namespace scrimp::service
