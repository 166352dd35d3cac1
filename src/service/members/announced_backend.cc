#include "service/members/announced_backend.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "base/sorted.h"
#include "base/strings.h"
#include "service/application/local.h"

namespace scrimp::service {

bool AnnouncedBackend::says_nothing() const {
    return fault.empty() && in_force().applications.empty() && told->rejections.empty() &&
           in_force().rejections.empty() && list_fault.empty();
}

Endpoint AnnouncedBackend::endpoint_of(const Application& application) const {
    if (const std::string& device = application.options->application_host; !device.empty()) {
        return parse_ip(device, application.application_port).value_or(Endpoint{});
    }
    Endpoint place = endpoint;
    place.port = application.application_port;
    return place;
}

std::vector<Endpoint> AnnouncedBackend::endpoints() const {
    std::vector<Endpoint> places;
    for (const Application& application : in_force().applications) {
        const Options& options = *application.options;
        if (!options.application_host.empty() || !uses_port(options)) continue;
        places.push_back(endpoint_of(application));
    }
    sort_and_deduplicate(places);
    return places;
}

AnnouncedBackend read_announced_backend(const std::string& name, const Endpoint& endpoint,
                                        ByteView metadata, bool confirmed) {
    AnnouncedBackend announcer;
    // A byte escapes to at most four characters, so no name is cut and different names stay
    // different.
    announcer.shown_name = printable(name);
    announcer.endpoint = endpoint;
    announcer.metadata = to_bytes(metadata);
    announcer.confirmed = confirmed;
    // A member without metadata may be another program; that is no fault.
    if (metadata.empty()) return announcer;
    if (Result<Announcement> announcement = decode_metadata(metadata)) {
        announcer.told = std::make_shared<const Announcement>(*std::move(announcement));
        announcer.complete = !announcer.told->rest;
        if (announcer.told->role == Role::Unknown) {
            announcer.fault = "metadata: its type is neither backend nor load-balancer";
        }
    } else {
        announcer.fault = "metadata: " + announcement.error().message;
    }
    return announcer;
}

std::string count_fault(const ListSummary& announced, const Announcement& list) {
    const std::size_t count = list.applications.size();
    if (!list.rejections.empty() || count == announced.count) return {};
    return "count: its metadata says " + std::to_string(announced.count) +
           " applications, the list has " + std::to_string(count);
}

void AnnouncedBackend::inherit(Instant now, AnnouncedBackend& before) {
    const bool same_list = before.told->rest && before.told->rest->digest == told->rest->digest;
    if (same_list) list_fault = before.list_fault;
    if (before.list) {
        list = std::move(before.list);
        list_source = std::move(before.list_source);
        list_until = before.lives_on_the_past() ? before.list_until : now;
        complete = same_list && before.complete;
        if (complete) list_fault = count_fault(*told->rest, list->announcement);
    } else if (before.complete && !before.told->applications.empty()) {
        const std::size_t bytes =
            render_list(before.told->applications, before.told->conditions).size();
        list_source = before.source();
        list_until = now;
        list = std::make_shared<const ReadList>(ReadList{*before.told, {}, bytes});
    }
}

void bound_past_lists(std::map<std::string, AnnouncedBackend>& announcers) {
    std::vector<AnnouncedBackend*> past;
    for (auto& [name, backend] : announcers) {
        if (backend.lives_on_the_past()) past.push_back(&backend);
    }
    std::ranges::stable_sort(past, std::greater{}, &AnnouncedBackend::list_until);
    std::set<const ReadList*> kept;
    std::size_t bytes = 0;
    for (AnnouncedBackend* const backend : past) {
        if (kept.contains(backend->list.get())) continue;
        bytes += backend->list->bytes;
        if (bytes <= past_lists_bytes_max) {
            kept.insert(backend->list.get());
        } else {
            backend->set_list(nullptr);
            backend->complete = !backend->told->rest;
        }
    }
}

}  // namespace scrimp::service
