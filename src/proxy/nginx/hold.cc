#include "proxy/nginx/hold.h"

#include <string>

#include <fmt/format.h>

#include "proxy/generator/hold.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/login.h"
#include "proxy/nginx/quoting.h"

namespace scrimp::proxy {
namespace {

/// The daemon responds at once, unless a deployment holds the request.
constexpr std::chrono::seconds gate_timeout{2};
/// The same during a burst, when nginx would reject the requests that the daemon is late for.
constexpr std::chrono::seconds slot_gate_timeout{12};

/// Writes to a location of the subrequest. `no_gate` is the location for a missing response.
void write_gate_settings(Text& text, bool queues, Duration timeout, std::string_view no_gate) {
    if (queues) text.line(fmt::format("proxy_set_header {} $scrimp_slot;", slot_header));
    text.line("proxy_pass_request_headers off;");
    text.line("proxy_pass_request_body off;");
    text.line("proxy_set_header Content-Length '';");
    text.line("proxy_cache off;");
    text.line("client_max_body_size 0;");
    text.line(fmt::format("proxy_read_timeout {};", nginx_time(timeout)));
    text.line("proxy_intercept_errors on;");
    text.line(fmt::format("error_page 500 502 503 504 = {};", no_gate));
}

}  // namespace

void write_jump_after_access(Text& text, std::string_view next) {
    text.line("root /dev/null;");
    text.line(fmt::format("try_files /none {};", next));
}

void write_hold_location(Text& text, const NginxPlace& place, std::string_view name,
                         std::string_view next) {
    text.open(fmt::format("location {}", name));
    text.line(fmt::format("auth_request {}{};", nginx_hold_subrequest, place.number));
    if (queues_requests(place.options, place.application)) write_slot(text, place.application);
    write_as_unavailable(text, hold_rejected_status, place.application.options->error_page);
    write_jump_after_access(text, next);
    text.close();
}

void write_hold_subrequest(Text& text, const NginxPlace& place) {
    const std::string no_gate = fmt::format("@scrimp_no_gate_{}", place.number);
    text.open(fmt::format("location = {}{}", nginx_hold_subrequest, place.number));
    text.line("internal;");
    const bool queues = queues_requests(place.options, place.application);
    const bool holds = holds_requests(place.route);
    if (!place.route.is_held && !queues)
        write_login_exemptions(text, *place.application.options, place.exemption);
    text.line(fmt::format("proxy_pass http://unix:{}:{};", place.options.hold_socket,
                          holds ? place.values.refer_to(hold_path(place.route)) : "/"));
    const Duration timeout = queues ? slot_gate_timeout : gate_timeout;
    write_gate_settings(text, queues, holds ? hold_response_timeout : timeout, no_gate);
    if (queues) {
        const std::string queue = fmt::format("@scrimp_queue_{}", place.number);
        text.line(fmt::format("proxy_set_header {} 1;", slot_first_header));
        text.line(fmt::format("error_page {} = {};", slot_busy_status, queue));
        text.close();
        text.open("location " + queue);
        text.line("rewrite ^ / break;");
        text.line(fmt::format("proxy_pass http://unix:{}:;", place.options.hold_socket));
        write_gate_settings(text, queues, service::queue_timeout + timeout, no_gate);
    }
    text.close();
    text.open("location " + no_gate);
    queues ? write_slot_trial(text, place.application) : text.line("return 204;");
    text.close();
}

}  // namespace scrimp::proxy
