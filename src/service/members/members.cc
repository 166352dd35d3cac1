#include "service/members/members.h"

#include <algorithm>
#include <utility>

#include "base/strings.h"

namespace scrimp::service {

bool ListReader::give_list(AnnouncedBackend& backend,
                           const std::shared_ptr<const std::string>& text,
                           const std::string& source, Instant now) {
    Reading& known = readings_[backend.told->rest->digest];
    if (!known.list || known.text.expired()) {
        ReadList read{.announcement = {}, .fault = {}, .bytes = text->size()};
        if (Result<Announcement> announcement = parse_list(*text)) {
            read.announcement = *std::move(announcement);
        } else {
            read.fault = "its list of applications " + announcement.error().message;
        }
        known = {text, std::make_shared<const ReadList>(std::move(read))};
    }
    // The previous list stays in force until the member announces a valid one.
    backend.list_fault = known.list->fault;
    if (!backend.list_fault.empty()) return false;
    backend.list_fault = count_fault(*backend.told->rest, known.list->announcement);
    backend.set_list(known.list);
    backend.list_source = source;
    backend.list_until = now;
    backend.complete = true;
    return true;
}

void ListReader::drop_unused() {
    std::erase_if(readings_, [](const auto& each) { return each.second.text.expired(); });
}

const AnnouncedBackend* Members::find(const std::string& name) const {
    const auto found = backends.find(name);
    return found == backends.end() ? nullptr : &found->second;
}

AdmissionDecision Members::admission_of(const std::string& name,
                                        const AnnouncedBackend& backend) const {
    if (name == own_name) return {};
    return admission.decide_for(name, backend.endpoint, backend.told->permit, clock.unix_seconds);
}

bool Members::may_announce(const std::string& name, const Application& application) const {
    const AnnouncedBackend* const backend = find(name);
    if (backend == nullptr || !backend->confirmed) return false;
    const AdmissionDecision decision = admission_of(name, *backend);
    return !decision.closed() && !decision.refusal(application);
}

bool Members::is_unconfirmed(const std::string& shown_name) const {
    return std::ranges::any_of(backends, [&](const auto& each) {
        return !each.second.confirmed && each.second.shown_name == shown_name;
    });
}

bool Members::is_forgotten(const std::string& name, Instant died_at) const {
    const auto decision = forgotten.find(printable(name));
    const AnnouncedBackend* const backend = find(name);
    return decision != forgotten.end() && backend != nullptr &&
           (!backend->confirmed || clock.at(died_at) <= decision->second);
}

Instant Members::caught_up_at() const {
    constexpr std::chrono::seconds records_arrive_within{5};
    if (!is_restored) return Instant::min();
    return first_event_at ? *first_event_at + records_arrive_within : never;
}

std::vector<BackendView> Members::views() const {
    std::vector<BackendView> all;
    all.reserve(backends.size());
    for (const auto& [name, backend] : backends) {
        all.push_back({.member_name = backend.shown_name,
                       .applications = backend.in_force().applications,
                       .source = backend.source(),
                       .complete = backend.complete,
                       .address = backend.endpoint.ip_text()});
    }
    return all;
}

std::span<const Application> Members::applications_of(const std::string& name) const {
    const AnnouncedBackend* const backend = find(name);
    if (backend == nullptr) return {};
    return backend->in_force().applications;
}

std::vector<Endpoint> Members::endpoints_of(const std::string& name) const {
    const AnnouncedBackend* const backend = find(name);
    return backend == nullptr ? std::vector<Endpoint>() : backend->endpoints();
}

std::size_t Members::application_count() const {
    std::size_t count = 0;
    for (const auto& [name, backend] : backends) count += backend.in_force().applications.size();
    return count;
}

std::vector<std::string> Members::announcing(const std::string& after, std::size_t most) const {
    std::vector<std::string> names;
    auto at = backends.upper_bound(after);
    for (std::size_t left = backends.size(); left > 0 && names.size() < most; --left, ++at) {
        if (at == backends.end()) at = backends.begin();
        if (!at->second.in_force().applications.empty()) names.push_back(at->first);
    }
    return names;
}

bool Members::is_announced_healthy(const std::string& name, const Endpoint& endpoint) const {
    const AnnouncedBackend* const backend = find(name);
    return std::ranges::any_of(applications_of(name), [&](const Application& each) {
        return backend->endpoint_of(each) == endpoint &&
               condition_of(backend->in_force().conditions, each).state == Availability::Healthy;
    });
}

}  // namespace scrimp::service
