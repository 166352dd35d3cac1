#include "service/application/go_balancers.h"

#include <algorithm>

#include "service/application/metadata.h"

namespace scrimp::service {
namespace {

/// For the original these are one application.
bool is_alike(const Application& a, const Application& b) {
    return a.listen_port == b.listen_port && a.application_port == b.application_port &&
           a.protocol == b.protocol && a.domains == b.domains;
}

const Application* find(const std::vector<Application>& applications, const Name& name) {
    const auto found = std::ranges::find(applications, name, &Application::name);
    return found == applications.end() ? nullptr : &*found;
}

}  // namespace

bool GoBalancers::handle_event(const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    if (profile.name == self_) return false;
    const bool had_balancers = !balancers_.empty();
    if (event.change == swim::Change::Left || event.change == swim::Change::Failed) {
        balancers_.erase(profile.name);
        backends_.erase(profile.name);
    } else {
        remember(profile.name, profile.metadata);
    }
    return had_balancers || !balancers_.empty();
}

void GoBalancers::remember(const std::string& name, ByteView metadata) {
    const auto known = backends_.find(name);
    if (known != backends_.end() && equal(known->second.metadata, metadata)) return;
    balancers_.erase(name);
    backends_.erase(name);
    const Result<Announcement> announced = decode_metadata(metadata);
    if (!announced) return;
    if (announced->role == Role::LoadBalancer && !announced->acknowledges) balancers_.insert(name);
    if (announced->role == Role::Backend) backends_.emplace(name, Backend{to_bytes(metadata)});
}

void GoBalancers::read(Backend& backend) const {
    backend = {.metadata = std::move(backend.metadata), .is_read = true};
    const Result<Announcement> announced = decode_metadata(backend.metadata);
    if (!announced) return;
    const std::vector<Application> seen = applications_seen_by_the_original(backend.metadata);
    for (const Application& application : announced->applications) {
        // A standby is never shown to the original, so no backend may wait for it.
        if (!names_.contains(application.name) || is_standby(application)) continue;
        if (std::ranges::find(seen, application) != seen.end()) {
            backend.seen.push_back(application);
        } else if (condition_of(announced->conditions, application).state ==
                   Availability::Healthy) {
            backend.hidden.push_back(application);
        }
    }
}

std::string GoBalancers::rival_of(const Application& own) const {
    bool is_served = shown_.contains(own.name);
    for (const auto& [name, backend] : backends_) {
        const Application* const theirs = find(backend.seen, own.name);
        if (theirs == nullptr) continue;
        if (!is_alike(*theirs, own)) return name;
        is_served = true;
    }
    if (is_served) return "";
    // Further instances of a backend that is seen wait for nothing, but then somebody is seen.
    for (const auto& [name, backend] : backends_) {
        if (name > self_) break;
        const Application* const theirs = find(backend.hidden, own.name);
        if (theirs != nullptr && !is_alike(*theirs, own)) return name;
    }
    return "";
}

std::vector<GoBalancers::Hidden> GoBalancers::hide(const std::vector<Application>& own) {
    std::set<Name> names;
    for (const Application& application : own) names.insert(application.name);
    const bool are_new = std::exchange(names_, names) != names;
    std::vector<Hidden> hidden;
    if (!balancers_.empty()) {
        for (auto& [name, backend] : backends_) {
            if (are_new || !backend.is_read) read(backend);
        }
        for (const Application& application : own) {
            const std::string rival = rival_of(application);
            if (rival.empty()) continue;
            hidden.push_back({application.name, *balancers_.begin(), rival});
            names.erase(application.name);
        }
    } else if (are_new) {
        for (auto& [name, backend] : backends_) backend.is_read = false;
    }
    shown_ = std::move(names);
    return hidden;
}

}  // namespace scrimp::service
