// An nginx module with which an old worker hands its clients over at a reload. See README.md.
//
// nginx closes its idle connections at the moment of a reload, which loses requests that are on
// their way, and it keeps connections that have not sent a request yet. With this module, the
// worker first asks its clients to leave. Five seconds later, or once they have all left, it ends
// every connection that could bring another request.
//
// A distribution's patch can change nginx's structures without nginx noticing the mismatch. To
// limit the damage, the module reads connections only in an exiting worker.
extern "C" {
#include <ngx_config.h>
#include <ngx_core.h>
#include <ngx_http.h>
}

namespace {

/// Connections that finish their handshake during the handover are found at the next step.
constexpr ngx_msec_t step_interval_ms = 100;
/// Steps are counted instead of seconds, so that a stalled worker does not shorten the handover.
constexpr int handover_steps = 50;
/// When nginx stops, no worker accepts the clients, and waiting would only prolong a restart.
constexpr int stop_steps = 5;

constexpr ngx_msec_t hour_ms = ngx_msec_t{3600} * 1000;
/// `scrimplb setup` writes this worker_shutdown_timeout, which also limits a former guard.
constexpr ngx_msec_t setup_shutdown_timeout_ms = 4 * hour_ms;
/// After a handover, no former guard applies. The node ends old workers that need too much memory.
constexpr ngx_msec_t extended_shutdown_timeout_ms = hour_ms * 24 * 7;
constexpr ngx_msec_t extension_ms = ngx_msec_t{60} * 1000;

/// The node reads these titles from /proc.
char serving_title[] = "worker process (handover)";
char leaving_title[] = "worker process is shutting down (leaving)";
char done_title[] = "worker process is shutting down (done)";
char overdue_title[] = "worker process is shutting down (overdue)";

/// A GOAWAY frame with the highest stream ID still accepts every stream (RFC 9113, section 6.8).
u_char goaway_frame[] = {
    0, 0, 8, NGX_HTTP_V2_GOAWAY_FRAME, 0, 0, 0, 0, 0, 0x7f, 0xff, 0xff, 0xff, 0, 0, 0, 0};

struct Notice {
    ngx_http_v2_out_frame_t frame;
    ngx_chain_t chain;
    ngx_buf_t buffer;
};

enum class Phase { Starting, Serving, Exiting };

Phase phase = Phase::Starting;
/// Counts the configurations that the master has loaded, in memory that its workers share.
ngx_atomic_t* latest_generation;
ngx_atomic_uint_t own_generation;
int steps_left;
ngx_msec_t exit_began_ms;
ngx_event_t quit_check;
ngx_event_t step_timer;
ngx_event_t extension_timer;
decltype(ngx_event_actions.process_events) next_process_events;
ngx_http_output_header_filter_pt next_header_filter;

bool is_http_client(const ngx_connection_t& connection) {
    return connection.listening != nullptr && connection.listening->type == SOCK_STREAM &&
           connection.listening->handler == ngx_http_init_connection;
}

/// Returns null for HTTP/1. An HTTP/2 connection is always idle, and its data points back to it.
ngx_http_v2_connection_t* http2_of(const ngx_connection_t& connection) {
    auto* http2 = static_cast<ngx_http_v2_connection_t*>(connection.data);
    return connection.idle && http2->connection == &connection ? http2 : nullptr;
}

void close_gracefully(ngx_connection_t& connection) {
    connection.close = 1;
    connection.read->handler(connection.read);
}

void time_out(ngx_connection_t& connection) {
    connection.read->timedout = 1;
    connection.read->handler(connection.read);
}

/// This cleanup handler only marks the pool of a connection that has received its notice.
void mark_notified(void* /*notice*/) {}

bool is_notified(const ngx_connection_t& connection) {
    for (const auto* each = connection.pool->cleanup; each != nullptr; each = each->next) {
        if (each->handler == mark_notified) return true;
    }
    return false;
}

ngx_int_t handle_notice_sent(ngx_http_v2_connection_t* /*http2*/, ngx_http_v2_out_frame_t* frame) {
    return frame->first->buf->pos == frame->first->buf->last ? NGX_OK : NGX_AGAIN;
}

/// Tells an HTTP/2 client once to open its next streams on a new connection.
void ask_to_leave(ngx_connection_t& connection) {
    ngx_http_v2_connection_t* http2 = http2_of(connection);
    if (http2 == nullptr || http2->goaway || connection.error || is_notified(connection)) return;
    ngx_pool_cleanup_t* mark = ngx_pool_cleanup_add(connection.pool, sizeof(Notice));
    if (mark == nullptr) return;
    mark->handler = mark_notified;

    Notice& notice = *static_cast<Notice*>(mark->data) = {};
    notice.buffer.pos = goaway_frame;
    notice.buffer.last = goaway_frame + sizeof(goaway_frame);
    notice.buffer.memory = 1;
    notice.buffer.flush = 1;
    notice.chain.buf = &notice.buffer;
    notice.frame.first = notice.frame.last = &notice.chain;
    notice.frame.handler = handle_notice_sent;
    ngx_http_v2_queue_blocked_frame(http2, &notice.frame);
    if (connection.write->handler == ngx_http_empty_handler) {
        ngx_http_v2_send_output_queue(http2);  // Without streams, nginx ignores write events.
    } else {
        ngx_post_event(connection.write, &ngx_posted_events);
    }
}

/// Lets the connection's running requests finish, and prevents any other.
void stop_requests(ngx_connection_t& connection) {
    if (const ngx_http_v2_connection_t* http2 = http2_of(connection)) {
        // The parser has a pool only within a header block. That request has not met a guard yet.
        const bool reads_headers = http2->state.pool != nullptr && http2->state.stream != nullptr;
        if (reads_headers) time_out(*http2->state.stream->request->connection);
        // After its own GOAWAY, nginx may be lingering. Closing would cut off a download's end.
        if (connection.fd != -1 && !http2->goaway) close_gracefully(connection);
        return;
    }
    const bool reads_headers =
        connection.write->handler == ngx_http_empty_handler && !connection.reusable;
    if (connection.idle) {
        close_gracefully(connection);
    } else if (connection.requests == 0 || reads_headers) {
        time_out(connection);
    }
}

/// Calls `visit` for each HTTP client, and returns whether there was one. Closes idle connections
/// to upstreams, which may lead to another old worker, and UDP sessions, whose socket is closed.
bool sweep_connections(void (*visit)(ngx_connection_t&)) {
    bool has_clients = false;
    for (ngx_uint_t i = 0; i < ngx_cycle->connection_n; ++i) {
        ngx_connection_t& connection = ngx_cycle->connections[i];
        if (connection.fd == -1) continue;
        if (is_http_client(connection)) {
            has_clients = true;
            visit(connection);
        } else if (connection.idle || (connection.type == SOCK_DGRAM && connection.shared)) {
            close_gracefully(connection);
        }
    }
    return has_clients;
}

/// Between the steps, ngx_exiting is off. Otherwise nginx would close a connection after a response
/// that began before the reload, although that response has invited another request.
void take_step(ngx_event_t* /*timer*/) {
    ngx_exiting = 1;
    if (steps_left-- > 0 && sweep_connections(ask_to_leave)) {
        ngx_exiting = 0;
        ngx_add_timer(&step_timer, step_interval_ms);
        return;
    }
    sweep_connections(stop_requests);
    ngx_setproctitle(done_title);
}

/// While ngx_exiting is on, nginx adds "Connection: close" to an HTTP/1 response.
ngx_int_t send_last_header(ngx_http_request_t* request) {
    const ngx_uint_t was_exiting = ngx_exiting;
    ngx_exiting = 1;
    const ngx_int_t result = next_header_filter(request);
    ngx_exiting = was_exiting;
    return result;
}

ngx_core_conf_t& core_configuration() {
    return *reinterpret_cast<ngx_core_conf_t*>(ngx_get_conf(ngx_cycle->conf_ctx, ngx_core_module));
}

/// The master renames its PID file when it starts a new program, as in a package update.
bool is_program_replaced() {
    return access(reinterpret_cast<const char*>(core_configuration().oldpid.data), F_OK) == 0;
}

/// A replaced master must not stay for a week, because nginx ignores the next update until it ends.
void extend_or_shut_down(ngx_event_t* timer) {
    if (ngx_current_msec - exit_began_ms < extended_shutdown_timeout_ms && !is_program_replaced()) {
        ngx_setproctitle(overdue_title);
        ngx_add_timer(timer, extension_ms);
        return;
    }
    core_configuration().shutdown_timeout = 1;
    ngx_set_shutdown_timer(static_cast<ngx_cycle_t*>(timer->data));
}

void start_shutdown_timer(ngx_cycle_t* cycle) {
    if (core_configuration().shutdown_timeout != setup_shutdown_timeout_ms) {
        ngx_set_shutdown_timer(cycle);
        return;
    }
    exit_began_ms = ngx_current_msec;
    extension_timer.cancelable = 1;
    ngx_add_timer(&extension_timer, setup_shutdown_timeout_ms);
}

/// Takes the request to quit before the worker's own loop sees it. The loop is first only if a
/// signal arrives just after this check, and has then set ngx_exiting.
void check_quit(ngx_event_t* event) {
    const bool quits = ngx_quit || ngx_exiting;
    if (quits) ngx_quit = 0;
    if (!quits || phase == Phase::Exiting) return;
    phase = Phase::Exiting;
    auto* cycle = static_cast<ngx_cycle_t*>(event->data);
    const bool has_successor = *latest_generation != own_generation || is_program_replaced();
    steps_left = has_successor ? handover_steps : stop_steps;
    ngx_log_error(NGX_LOG_NOTICE, cycle->log, 0,
                  "gracefully shutting down, with a handover of %M ms",
                  steps_left * step_interval_ms);
    ngx_close_listening_sockets(cycle);
    ngx_setproctitle(leaving_title);
    start_shutdown_timer(cycle);
    next_header_filter = ngx_http_top_header_filter;
    ngx_http_top_header_filter = send_last_header;
    take_step(&step_timer);
}

/// nginx has no hook for the start of an exit, so this wraps each pass of its event loop.
ngx_int_t process_events(ngx_cycle_t* cycle, ngx_msec_t timeout_ms, ngx_uint_t flags) {
    if (phase == Phase::Starting) {
        phase = Phase::Serving;
        ngx_setproctitle(serving_title);  // nginx overwrites a title that init_process sets.
    }
    const bool missed_quit = ngx_exiting && phase == Phase::Serving;
    const ngx_int_t result = next_process_events(cycle, missed_quit ? 0 : timeout_ms, flags);
    // A worker that holds the accept mutex reads the master's message among the posted events. The
    // check is posted after them, and so runs once the mutex is released.
    if (ngx_quit || missed_quit || (flags & NGX_POST_EVENTS) != 0) {
        ngx_post_event((&quit_check), &ngx_posted_events);
    }
    return result;
}

/// Runs in the master for each configuration. It never fails, because the master would then exit.
ngx_int_t init_module(ngx_cycle_t* /*cycle*/) {
    if (latest_generation == nullptr) {
        void* memory = mmap(nullptr, sizeof(ngx_atomic_t), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        if (memory == MAP_FAILED) return NGX_OK;
        latest_generation = static_cast<ngx_atomic_t*>(memory);
    }
    *latest_generation = ++own_generation;
    return NGX_OK;
}

ngx_int_t init_process(ngx_cycle_t* cycle) {
    if (ngx_process != NGX_PROCESS_WORKER || latest_generation == nullptr) return NGX_OK;
    quit_check.handler = check_quit;
    step_timer.handler = take_step;
    extension_timer.handler = extend_or_shut_down;
    quit_check.data = step_timer.data = extension_timer.data = cycle;
    quit_check.log = step_timer.log = extension_timer.log = cycle->log;
    next_process_events = ngx_event_actions.process_events;
    ngx_event_actions.process_events = process_events;
    return NGX_OK;
}

char module_name[] = "ngx_scrimplb_handover_module";
u_char context_name[] = "scrimplb_handover";
ngx_core_module_t context = {{sizeof(context_name) - 1, context_name}, nullptr, nullptr};

// clang-format off
ngx_module_t handover_module = {
    NGX_MODULE_V1, &context, nullptr, NGX_CORE_MODULE,
    nullptr, init_module, init_process, nullptr, nullptr, nullptr, nullptr, NGX_MODULE_V1_PADDING};
// clang-format on

}  // namespace

// load_module looks up these two names.
extern "C" {
ngx_module_t* ngx_modules[] = {&handover_module, nullptr};
char* ngx_module_names[] = {module_name, nullptr};
}
