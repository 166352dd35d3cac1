// What all proxies share to make requests wait while a deployment restarts their application.
//
// For each request of a held route, the proxy sends a GET for hold_path() to
// RenderOptions::hold_socket, after the guards and before it reads the body. The daemon responds
// when the request may go on. After hold_rejected_status the visitor gets the site's error page.
// After any other outcome the request is forwarded, so a stopped daemon does not close the site.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/conditions.h"
#include "service/table/routing_table.h"
#include "service/upstreams/request_queue.h"

namespace scrimp::proxy {

/// The only error status that nginx's auth_request passes on without a challenge.
inline constexpr int hold_rejected_status = 403;

/// The proxy's timeout for the daemon's response. The daemon enforces the actual limit.
inline constexpr std::chrono::seconds hold_response_timeout =
    service::hold_longest + std::chrono::seconds{10};

[[nodiscard]] inline bool holds_requests(const service::Route& route) {
    return route.is_held || route.is_login_held;
}

/// Names the applications that a request waits for: "/shop", "/auth" or "/shop/auth".
[[nodiscard]] std::string hold_path(const service::Route& route);
/// The folded names in such a path; at most two.
[[nodiscard]] std::vector<std::string> applications_in_hold_path(std::string_view path);

// With nginx, a site with `concurrency-limit` sends that GET for every request, and names a slot in
// slot_header: "WORKER/ID/SITE:LIMIT". When the request has ended, nginx sends the slot and its
// $limit_conn_status as a syslog line to slot_socket_of().
//
// The first GET has slot_first_header and a short timeout, so that a hung daemon does not close the
// site. If the site is full, it receives slot_busy_status at once, and a second GET waits.

inline constexpr std::string_view slot_header = "scrimp-slot";
inline constexpr std::string_view slot_first_header = "scrimp-first";
inline constexpr int slot_busy_status = 429;
/// The daemon's response selects nginx's counters with this header.
inline constexpr std::string_view epoch_header = "epoch";
/// After this status, as without a response, nginx's own count decides.
inline constexpr int slot_trial_status = 503;

[[nodiscard]] std::string slot_socket_of(std::string_view hold_socket);
/// The folder in which the node announces a reload to the proxy (proxy/nginx/closing.h).
[[nodiscard]] inline std::string closing_folder_of(const std::string& hold_socket) {
    return hold_socket + ".closing";
}
[[nodiscard]] std::optional<service::SlotRequest> parse_slot(std::string_view text);

struct EndedSlot {
    service::SlotRequest request;
    bool was_accepted;
};
[[nodiscard]] std::optional<EndedSlot> parse_ended_slot(std::string_view line);

}  // namespace scrimp::proxy
