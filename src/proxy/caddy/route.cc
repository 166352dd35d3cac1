#include "proxy/caddy/route.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/strings.h"
#include "proxy/caddy/caching.h"
#include "proxy/caddy/folder.h"
#include "proxy/caddy/guards.h"
#include "proxy/caddy/handlers.h"
#include "proxy/caddy/hold.h"
#include "proxy/caddy/last_resort.h"
#include "proxy/caddy/tls.h"
#include "proxy/generator/asserted_headers.h"
#include "proxy/generator/cors.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/etags.h"
#include "proxy/generator/forwarded_for.h"
#include "proxy/generator/login.h"
#include "proxy/generator/place_pattern.h"
#include "proxy/generator/prefix.h"
#include "proxy/generator/redirects.h"
#include "service/application/access_control.h"
#include "service/upstreams/request_queue.h"
#include "text/json_writer.h"

namespace scrimp::proxy {
namespace {

using namespace caddy;

/// Headers that Caddy always sets itself, despite its configuration.
constexpr std::array<std::string_view, 6> headers_of_caddy = {
    "Connection", "Content-Encoding", "Content-Length", "Date", "Keep-Alive", "Transfer-Encoding"};

/// Caddy 2.7, the first whose WebSockets can outlive the configuration that they began in.
constexpr std::uint32_t caddy_keeping_streams = 2'007'000;

/// How long a request waits for a place in a full queue, or for a backend that is down.
constexpr std::chrono::seconds caddy_full_queue_wait{10};

std::string caddy_duration(Duration duration) {
    using std::chrono::milliseconds;
    return fmt::format("\"{}ms\"", std::chrono::ceil<milliseconds>(duration).count());
}

std::string only_if_missing(const DefaultHeader& header) {
    return fmt::format(
        R"({{"handler": "headers", "response": {{"deferred": true, "require": {{"headers": )"
        R"({{"{0}": null}}}}, "set": {{"{0}": ["{1}"]}}}}}})",
        header.name, header.value);
}

/// Caddy 2.7, from which on it compresses no answer with `Cache-Control: no-transform`.
constexpr std::uint32_t caddy_heeding_no_transform = 2'007'000;
/// Caddy 2.8, from which on it appends `-gzip` to the ETag of a response that it compresses.
constexpr std::uint32_t caddy_changing_etags = 2'008'000;
/// Caddy 2.9, from which on it passes each compressed piece on at once.
constexpr std::uint32_t caddy_flushing_gzip = 2'009'000;

/// `headers`: those that an answer must have or lack, besides its type.
std::string gzip_handler(std::size_t bytes_min, std::string_view headers) {
    std::vector<std::string> types;
    types.reserve(compressed_types.size());
    for (const std::string_view type : compressed_types) types.push_back(std::string(type) + "*");
    return fmt::format(
        R"({{"handler": "encode", "encodings": {{"gzip": {{}}}}, "minimum_length": {}, "match": )"
        R"({{"headers": {{"Content-Type": {}, "Content-Range": null, {}}}}}}})",
        bytes_min, json_strings(types), headers);
}

/// Wraps the handlers, so that the application's ETag arrives unchanged. The mark separates Caddy's
/// suffix from one that the application has added.
std::string keeping_etag(std::string_view handlers) {
    const auto replace = [](std::string_view pattern, std::string_view replacement) {
        return fmt::format(R"({{"handler": "headers", "response": {{"deferred": true, "replace": )"
                           R"({{"Etag": [{{"search_regexp": {}, "replace": {}}}]}}}}}})",
                           json_string(pattern), json_string(replacement));
    };
    // The handler that comes last changes the response first.
    return fmt::format("{}, {}, {}", replace(fmt::format("{}(?:-gzip\")?$", etag_mark), ""),
                       handlers, replace("$", etag_mark));
}

std::string caddy_compression(std::uint32_t version) {
    std::string handlers =
        gzip_handler(compressed_bytes_min, R"("Content-Length": [], "Scrimp-Unchanged": null)");
    if (version >= caddy_flushing_gzip) {
        // Any minimum would hold back the first piece.
        handlers += ", " + gzip_handler(1, R"("Content-Length": null)");
    }
    if (version >= caddy_changing_etags) handlers = keeping_etag(handlers);
    if (version < caddy_heeding_no_transform) {
        handlers = fmt::format(
            R"({{"handler": "headers", "response": {{"deferred": true, "delete": )"
            R"(["Scrimp-Unchanged"]}}}}, {}, {{"handler": "headers", "response": {{"require": )"
            R"({{"headers": {{"Cache-Control": ["*no-transform*"]}}}}, "add": )"
            R"({{"Scrimp-Unchanged": ["1"]}}}}}})",
            handlers);
    }
    return only_for(R"({"header": {"Accept-Encoding": ["*gzip*"]}, "not": [{"method": ["HEAD"]}, )"
                    R"({"header": {"Accept": ["*text/event-stream*"]}}]})",
                    handlers);
}

/// Caddy asks this matcher only about requests that have reached a backend, or found none. It
/// matches until a backend is noted. The inner `not` notes it, and is never true. It cannot tell
/// whether a response has begun, so it omits the other repeatable_methods.
constexpr std::string_view first_repetition =
    R"("method": ["GET", "HEAD"], "not": [)"
    R"({"vars_regexp": {"{http.regexp.scrimp_sent.0}": {"pattern": ":"}}}, {"not": [)"
    R"({"vars_regexp": {"{http.reverse_proxy.upstream.hostport}": )"
    R"({"name": "scrimp_sent", "pattern": ":[0-9]+$"}}}, {}]}])";
constexpr std::string_view has_tried_a_backend =
    R"(, "vars_regexp": {"{http.reverse_proxy.upstream.hostport}": {"pattern": ":"}})";

/// Makes X-Forwarded-Port of "SCHEME HOST".
constexpr std::string_view port_of_host = R"({"search_regexp": "^.*:([0-9]+)$", "replace": "$1"}, )"
                                          R"({"search_regexp": "^https .*", "replace": "443"}, )"
                                          R"({"search_regexp": "^http .*", "replace": "80"})";

/// A WebDAV server without TLS takes a Destination with `https` for another server's. Applications
/// with TLS restore it from the variable.
constexpr std::string_view plain_destination =
    R"({"match": [{"header": {"Destination": []}}], "handle": [{"handler": "vars", )"
    R"("scrimp_destination": "{http.request.header.Destination}"}, {"handler": "headers", )"
    R"("request": {"replace": {"Destination": [{"search": "https://{http.request.host}:443/", )"
    R"("replace": "http://{http.request.host}/"}, {"search": "https://{http.request.hostport}/", )"
    R"("replace": "http://{http.request.hostport}/"}]}}}]})";

/// A site with several backends has two handlers (proxy/caddy/last_resort.h).
enum class ProxyRole : std::uint8_t { Only, First, LastResort };

/// The last resort also tries dead backends, so it makes many short attempts, for six seconds in
/// all.
constexpr Duration last_resort_connect_timeout = std::chrono::milliseconds{500};
constexpr int last_resort_retries = 11;

class RouteWriter {
  public:
    RouteWriter(JsonWriter& json, const CaddyPlace& place, const RenderOptions& caddy)
        : json_(json),
          route_(place.route),
          caddy_(caddy),
          options_(*route_.application.options),
          login_(place.login),
          folder_(place.folder),
          access_(service::folder_access_of(caddy.folders, place.route.application, place.path)),
          path_(place.path),
          prefix_(stripped_prefix(options_, place.path)),
          plain_(place.plain),
          has_hsts_for_all_(place.has_hsts_for_all),
          has_queue_(!place.shares_limit && !is_grpc(route_.application.protocol)) {}

    void write() {
        if (!options_.error_page.empty()) {
            json_.raw(fmt::format(R"({{"handler": "vars", "{}": "{}"}})", caddy_page_variable,
                                  error_page_key(options_.error_page)));
        }
        if (has_guard(options_)) write_caddy_private_caching(json_);
        write_caddy_client_check(json_, options_);
        if (!options_.cors_origins.empty()) cors();
        write_caddy_admission(json_, caddy_, options_);
        if (options_.www) www();
        if (adds_slash(options_, path_)) add_slash();
        write_caddy_logins(json_, caddy_, route_, login_);
        redirects();  // After the guards, because a redirect's target may be a secret.
        write_caddy_foreign_identity(json_, route_);
        if (const auto exact = exact_redirect_pattern(options_, path_)) {
            json_.raw(instead(fmt::format("{{{}}}", target_matches(*exact)),
                              redirect_for_good(options_.redirect_to + std::string(first_group))));
        }
        if (!prefix_.empty()) {
            json_.raw(
                fmt::format(R"({{"handler": "rewrite", "strip_path_prefix": "{}"}})", prefix_));
        }
        if (!options_.redirect_to.empty()) {
            return json_.raw(
                redirect_for_good(std::string(redirect_base(options_)) + "{http.request.uri}"));
        }
        if (options_.body_limit_bytes.value_or(0) > 0) body_limit(*options_.body_limit_bytes);
        if (route_.is_held && !route_.is_login_held) json_.raw(caddy_hold(caddy_, route_));
        if (!options_.sticky_cookie.empty()) json_.raw(caddy_cookie_attributes(options_, plain_));
        if (speaks_tls(route_.application.protocol)) {
            json_.raw(only_for(R"({"header": {"Destination": []}})",
                               set_header("Destination", "{http.vars.scrimp_destination}")));
        }
        answer();
        if (!options_.folder.empty()) return write_caddy_folder(json_, options_, folder_, access_);
        if (options_.read_timeout) upgrades();
        proxy(false);
    }

  private:
    /// Requests with a Content-Length above the limit are refused at once. With request_body alone
    /// the connection to the backend would break, which Caddy counts as the backend's failure.
    void body_limit(std::uint64_t bytes) {
        constexpr std::string_view length = "{http.request.header.Content-Length}";
        json_.raw(instead(
            fmt::format(R"({{"expression": "{0}.matches('^[0-9]{{1,18}}$') && int({0}) > {1}"}})",
                        length, bytes),
            caddy_too_large));
        json_.raw(fmt::format(R"({{"handler": "request_body", "max_size": {}}})", bytes));
    }

    void cors() {
        const auto answering = [](std::string_view operations) {
            return fmt::format(R"({{"handler": "headers", "response": {{"deferred": true, {}}}}})",
                               operations);
        };
        const auto allowing = [&](std::string origin) {
            return answering(
                changes({{std::string(allowed_origin_header), std::move(origin)}}, {}));
        };
        if (mirrors_origin(options_) && allows_any_origin(options_)) {
            json_.raw(allowing("*"));
        } else if (mirrors_origin(options_)) {
            // The handler that comes last changes the answer first.
            json_.raw(
                only_for(fmt::format(R"({{"header_regexp": {{"Origin": {{"pattern": {}}}}}}})",
                                     json_string(origins_pattern(options_))),
                         allowing("{http.request.header.Origin}")));
            json_.raw(allowing(""));
            json_.raw(answering(R"("add": {"Vary": ["Origin"]})"));
        }
        json_.raw(only_for(preflight, answering(changes(preflight_headers(options_), {})) + ", " +
                                          answer_with(200)));
    }

    /// A preflight request that has skipped the login must not see a redirect's target.
    void redirects() {
        const std::string_view methods =
            forwards_preflights(options_) ? R"(, "not": [{"method": ["OPTIONS"]}])" : "";
        for (const service::Redirect& each : options_.redirects) {
            const std::string with_query = instead(
                fmt::format("{{{}}}", target_matches("[?](.+)")),
                redirect_to(
                    each.status,
                    fmt::format("{}{}{}", each.to, has_own_query(each) ? '&' : '?', first_group)));
            json_.raw(
                instead(fmt::format(R"({{"path_regexp": {{"pattern": {}}}{}}})",
                                    json_string("^" + caddy_pattern(each.from) + "$"), methods),
                        with_query + ", " + redirect_to(each.status, each.to)));
        }
    }

    void add_slash() {
        json_.raw(instead(
            fmt::format(R"({{"method": ["GET", "HEAD"], "header": {{"Accept": ["*{}*"]}}, {}}})",
                        page_type, target_matches(bare_prefix_pattern(options_, prefix_))),
            redirect_to(302, fmt::format("{}/{}", prefix_, first_group))));
    }

    /// Redirects only between two domains of the application.
    void www() {
        const auto& domains = route_.application.domains;
        const std::string port = port_in_url(caddy_, route_.application.listen_port);
        for (const auto& domain : domains) {
            const std::string& bare = domain.text();
            const std::string with = "www." + bare;
            const bool both = std::ranges::any_of(
                domains, [&](const service::Domain& each) { return each.text() == with; });
            if (!both) continue;
            const bool add = *options_.www == service::Www::Add;
            json_.raw(instead(
                fmt::format(R"({{"host": [{}]}})", json_string(add ? bare : with)),
                redirect_to(301, fmt::format("{}://{}{}{{http.request.uri}}",
                                             plain_ ? "http" : "https", add ? with : bare, port))));
        }
    }

    void answer() {
        for (const auto& header : default_headers) {
            if (header.hsts && plain_) continue;
            if (!asks_for(options_, header)) continue;
            if (find_header(options_.response_headers, header.name) != nullptr) continue;
            const std::string handler = only_if_missing(header);
            json_.raw(header.hsts && !has_hsts_for_all_
                          ? only_for(R"({"not": [{"vars": {"scrimp_hsts": ["no"]}}]})", handler)
                          : handler);
        }
        const ResponseHeaders headers = response_headers_of(options_);
        write_caddy_lifetimes(json_, headers);
        if (!headers.always.empty()) {
            json_.raw(
                fmt::format(R"({{"handler": "headers", "response": {{"deferred": true, {}}}}})",
                            changes(headers.always, {})));
        }
        if (options_.compression.value_or(true)) json_.raw(caddy_compression(caddy_.proxy_version));
    }

    /// Upgraded connections get a handler of their own, which limits their pauses.
    void upgrades() {
        json_.begin_object();
        json_.field("handler", "subroute");
        json_.begin_list("routes");
        json_.begin_object();
        json_.raw_field("match", R"([{"header": {"Upgrade": []}}])");
        json_.begin_list("handle");
        proxy(true);
        json_.end_list();
        json_.end_object();
        json_.end_list();
        json_.end_object();
    }

    void proxy(bool is_upgrade) {
        if (route_.upstreams.size() == 1 || options_.concurrency_limit)
            return reverse_proxy(is_upgrade, ProxyRole::Only);
        write_with_last_resort(json_, [&](bool is_first) {
            reverse_proxy(is_upgrade, is_first ? ProxyRole::First : ProxyRole::LastResort);
        });
    }

    void retries(ProxyRole role) {
        if (role == ProxyRole::LastResort) {
            // Without try_duration, Caddy does not pause between tries, so a reload cannot end
            // them. The matcher is never true, so only failed connections are retried.
            json_.field("retries", last_resort_retries);
            return json_.raw_field("retry_match", R"([{"not": [{}]}])");
        }
        if (options_.concurrency_limit) {
            // A request that has found no free backend keeps looking, even if its client has left.
            json_.raw_field("try_duration", caddy_duration(has_queue_ ? caddy_full_queue_wait
                                                                      : default_transfer_timeout));
            json_.field("try_interval", "10ms");
            return json_.raw_field("retry_match",
                                   fmt::format(R"([{{"not": [{{{}}}]}}, {{{}}}])",
                                               has_tried_a_backend.substr(2), first_repetition));
        }
        // 150 retries take longer than an ejection, so a single remaining backend is tried
        // again after it. They also end soon if no backend is left. The interval is short, since a
        // request fails if a configuration is loaded during the pause.
        json_.raw_field("try_duration",
                        caddy_duration(time_for_tries(default_connect_timeout, options_)));
        json_.field("try_interval", "2ms");
        json_.field("retries", 150);
        json_.raw_field("retry_match",
                        fmt::format("[{{{}{}}}]", first_repetition,
                                    role == ProxyRole::First ? has_tried_a_backend : ""));
    }

    void reverse_proxy(bool is_upgrade, ProxyRole role) {
        // Caddy's ip_hash takes the address of the connection, which may be a front proxy's.
        const bool hashes_header = options_.balance == service::Balance::IpHash &&
                                   options_.sticky_cookie.empty() &&
                                   !caddy_.trusted_proxies.empty();
        if (hashes_header) json_.raw(set_header("X-Real-IP", caddy_request(caddy_).client));
        json_.begin_object();
        json_.field("handler", "reverse_proxy");
        upstreams();
        json_.begin_object("load_balancing");
        json_.raw_field("selection_policy", hashes_header
                                                ? R"({"policy": "header", "field": "X-Real-IP"})"
                                                : caddy_selection(options_));
        retries(role);
        json_.end_object();
        if (role == ProxyRole::First) {
            json_.raw_field("health_checks",
                            R"({"passive": {"max_fails": 1, "fail_duration": "250ms"}})");
        }
        if (caddy_.proxy_version >= caddy_keeping_streams) {
            json_.raw_field("stream_close_delay", caddy_grace_period);
        }
        request_headers();
        transport(is_upgrade, role == ProxyRole::LastResort ? last_resort_connect_timeout
                                                            : Duration(default_connect_timeout));
        json_.end_object();
    }

    /// Caddy counts requests per backend, so the backends divide the site's limit.
    [[nodiscard]] std::size_t backend_limit() const {
        return std::max<std::size_t>(1, *options_.concurrency_limit / route_.upstreams.size());
    }

    void upstreams() {
        const std::size_t queue =
            has_queue_ ? service::queued_requests_max / route_.upstreams.size() : 0;
        const std::string limit =
            options_.concurrency_limit
                ? fmt::format(R"(, "max_requests": {})", backend_limit() + queue)
                : "";
        if (const std::string& socket = options_.application_socket; !socket.empty()) {
            return json_.raw_field("upstreams",
                                   fmt::format(R"([{{"dial": "unix/{}"{}}}])", socket, limit));
        }
        json_.begin_list("upstreams");
        for (const service::Upstream* each : caddy_turns(route_.upstreams)) {
            json_.raw(fmt::format(R"({{"dial": "{}"{}}})", each->endpoint.text(), limit));
        }
        json_.end_list();
    }

    /// The members `set` and `delete` of Caddy's `headers`. `set` has the entries so far.
    [[nodiscard]] static std::string changes(const std::vector<service::Header>& headers,
                                             std::string set) {
        std::vector<std::string> gone;
        for (const auto& [name, value] : headers) {
            if (value.empty()) {
                gone.push_back(name);
            } else {
                set += fmt::format(R"({}{}: [{}])", set.empty() ? "" : ", ", json_string(name),
                                   json_string(value));
            }
        }
        return fmt::format(R"("set": {{{}}}, "delete": {})", set, json_strings(gone));
    }

    /// Sets the headers in the proxy's own handler. It removes earlier ones if the client asks for
    /// that.
    void request_headers() {
        std::string set;
        const auto tell = [&](std::string_view name, std::string_view value) {
            if (find_header(options_.request_headers, name) != nullptr) return;
            set += fmt::format(R"({}"{}": ["{}"])", set.empty() ? "" : ", ", name, value);
        };
        const CaddyRequest request = caddy_request(caddy_);
        tell("X-Real-IP", request.client);
        tell("X-Request-ID", "{http.request.uuid}");
        if (!request.scheme.empty()) {
            tell("X-Forwarded-For", request.client);
            tell("X-Forwarded-Proto", request.scheme);
            tell("X-Forwarded-Host", request.host);
        }
        std::string port =
            fmt::format(R"({{"search_regexp": "^$", "replace": "{}"}})", plain_ ? 80 : 443);
        if (request.scheme.empty()) {
            tell("X-Forwarded-Port", "{http.request.port}");
        } else {
            tell("X-Forwarded-Port", fmt::format("{} {}", request.scheme, request.host));
            port = port_of_host;
        }
        if (!prefix_.empty()) tell(prefix_header, prefix_);
        if (!options_.client_ca.empty()) tell(subject_header, "{http.request.tls.client.subject}");
        if (!options_.host_header.empty()) tell("Host", options_.host_header);
        // Caddy 2.11 and later would send the backend's own address.
        if (speaks_tls(route_.application.protocol) && options_.host_header.empty())
            tell("Host", "{http.request.hostport}");
        // Go sends its own User-Agent unless there is one, so an empty one is set.
        auto wanted = options_.request_headers;
        const auto no_agents = std::erase_if(wanted, [](const service::Header& header) {
            return header.value.empty() && equal_but_for_case(header.name, "User-Agent");
        });
        if (no_agents > 0) {
            set += fmt::format(R"({}"User-Agent": [""])", set.empty() ? "" : ", ");
        }
        json_.raw_field(
            "headers",
            fmt::format(R"({{"request": {{{}, "replace": {{"X-Forwarded-Port": [{}]}}}}, )"
                        R"("response": {{"replace": {{"Location": [{}]{}}}{}}}}})",
                        changes(wanted, set), port, own_redirects(), cookie_paths(),
                        caddy_.http3 ? R"(, "delete": ["Alt-Svc"])" : ""));
    }

    /// Gives redirects of the application to itself the site's name and prefix. It may name its own
    /// port or address, which clients may not reach.
    [[nodiscard]] std::string own_redirects() const {
        std::vector<std::string> hosts = {"{http.request.host}:{http.reverse_proxy.upstream.port}",
                                          "{http.reverse_proxy.upstream.hostport}"};
        for (const service::Upstream& each : route_.upstreams) {
            const std::string address = each.endpoint.text();
            if (each.endpoint.port == 80 || each.endpoint.port == 443)
                hosts.push_back(address.substr(0, address.rfind(':')));
        }
        if (!options_.host_header.empty()) hosts.push_back(options_.host_header);
        if (!prefix_.empty()) hosts.emplace_back("{http.request.hostport}");
        // The space marks the beginning, since a query may have such a URL too.
        std::string steps = R"({"search_regexp": "^", "replace": " "}, )";
        for (const std::string& host : hosts) {
            for (const char* const scheme : {"http", "https"}) {
                steps +=
                    fmt::format(R"({{"search": " {}://{}/", "replace": "/"}}, )", scheme, host);
            }
        }
        steps += R"({"search_regexp": "^ ", "replace": ""})";
        if (prefix_.empty()) return steps;
        return fmt::format(R"({}, {{"search_regexp": {}, "replace": "{}$1$2"}})", steps,
                           json_string(prefixing_pattern(prefix_)), prefix_);
    }

    /// Returns a further member of `replace`, which adds the prefix to the paths of cookies.
    [[nodiscard]] std::string cookie_paths() const {
        if (prefix_.empty()) return "";
        return fmt::format(R"(, "Set-Cookie": [{{"search_regexp": {}, "replace": "$1{}$2$3$4"}}])",
                           json_string(set_cookie_pattern(prefix_)), prefix_);
    }

    void transport(bool is_upgrade, Duration connect_timeout) {
        json_.begin_object("transport");
        json_.field("protocol", "http");
        json_.raw_field("dial_timeout",
                        caddy_duration(options_.connect_timeout.value_or(connect_timeout)));
        // For other requests read_timeout would limit the whole upload, as write_timeout would.
        json_.raw_field(is_upgrade ? "read_timeout" : "response_header_timeout",
                        caddy_duration(options_.read_timeout.value_or(default_transfer_timeout)));
        json_.raw_field(
            "keep_alive",
            !reuses_connections(route_.application)
                ? R"({"enabled": false})"
                : fmt::format(R"({{"idle_timeout": "{}s", "max_idle_conns_per_host": 64}})",
                              backend_idle_timeout.count()));
        // Further requests wait for a connection in order. Without a queue, this is still needed,
        // because two requests that look for a free backend at the same moment can both find it.
        if (options_.concurrency_limit) json_.field("max_conns_per_host", backend_limit());
        json_.field("compression", false);  // Answers are forwarded unchanged.
        const bool grpc = is_grpc(route_.application.protocol);
        const bool tls = speaks_tls(route_.application.protocol);
        json_.raw_field("versions", !grpc ? R"(["1.1"])" : tls ? R"(["2"])" : R"(["h2c", "2"])");
        if (tls) json_.raw_field("tls", caddy_backend_tls(caddy_, options_));
        json_.end_object();
    }

    JsonWriter& json_;
    const service::Route& route_;
    const RenderOptions& caddy_;
    const service::Options& options_;
    const service::Route* login_;
    const FolderRules& folder_;
    const service::FolderAccess& access_;
    std::string_view path_;
    std::string_view prefix_;  ///< What is removed from requests.
    bool plain_;
    bool has_hsts_for_all_;
    /// Requests above `concurrency-limit` can wait for a connection of this handler's pool. That
    /// would not limit those of other handlers, or gRPC calls, which share a connection.
    bool has_queue_;
};

/// `headers`: further ones, each followed by a comma.
std::string page_handler(int status, std::string_view headers, std::string_view page) {
    // Caddy would replace placeholders in braces, also by variables of its environment.
    std::string body;
    for (const char c : page) {
        if (c == '{' || c == '}') body += '\\';
        body += c;
    }
    return fmt::format(
        R"({{"handler": "static_response", "status_code": {}, "headers": {{"Content-Type": ["{}"], )"
        R"({}"Cache-Control": ["no-store"]}}, "body": {}}})",
        status, unavailable_page_type, headers, json_string(body));
}

/// Limit on the list in which upstreams with more weight appear more often. It suffices for a
/// hundred backends of which ten share a hundredth of the traffic.
constexpr std::size_t turns_max = 2000;
/// A share may be off by one part in this many.
constexpr std::size_t share_parts = 20;

bool is_fair(const std::vector<service::Upstream>& all, const std::vector<std::size_t>& times) {
    const std::size_t turns = std::reduce(times.begin(), times.end());
    std::size_t weights = 0;
    for (const auto& each : all) weights += each.weight;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const std::size_t has = times[i] * weights;
        const std::size_t wants = all[i].weight * turns;
        if (std::max(has, wants) - std::min(has, wants) > wants / share_parts) return false;
    }
    return true;
}

/// How often each upstream appears in the list: the shortest fair list found, or the longest
/// allowed.
std::vector<std::size_t> repetitions(const std::vector<service::Upstream>& all) {
    const std::size_t heaviest = std::ranges::max(all, {}, &service::Upstream::weight).weight;
    std::vector<std::size_t> times(all.size(), 1);
    for (std::size_t steps = 2; !is_fair(all, times); steps += 1 + steps / 8) {
        std::vector<std::size_t> finer;
        for (const auto& each : all) {
            finer.push_back(
                std::max<std::size_t>(1, (each.weight * steps + heaviest / 2) / heaviest));
        }
        if (std::reduce(finer.begin(), finer.end()) > turns_max) break;
        times = std::move(finer);
    }
    return times;
}

}  // namespace

std::string caddy_refusal_of_dots() {
    const std::string pattern =
        fmt::format("(?i){}|{}", dot_segment_pattern, hidden_segment_re2_pattern);
    return instead(fmt::format("{{{}}}", target_matches(pattern)), answer_with(400));
}

std::string caddy_refusal_of_http_2() {
    return R"({"match": [{"header_regexp": {"Upgrade": {"pattern": "(?i)h2c"}}}], "handle": )"
           R"([{"handler": "headers", "request": {"delete": ["Upgrade"]}}]})";
}

std::string caddy_page(std::string_view page) {
    return page_handler(503, fmt::format(R"("Retry-After": ["{}"], )", retry_after_seconds),
                        page.empty() ? unavailable_page : page);
}

std::string caddy_failure_page(std::string_view page) {
    return fmt::format("{}, {}",
                       instead(R"({"vars": {"{http.error.status_code}": ["504"]}})",
                               page_handler(504, "", page.empty() ? late_page : page)),
                       caddy_page(page));
}

std::string caddy_pattern(std::string_view text) {
    std::string pattern;
    for (const char c : text) {
        const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                           (c >= '0' && c <= '9') || c == '/' || c == '-' || c == '_';
        if (!plain) pattern += '\\';
        pattern += c;
    }
    return pattern;
}

void write_caddy_handlers(JsonWriter& json, const CaddyPlace& place, const RenderOptions& caddy) {
    RouteWriter(json, place, caddy).write();
}

std::string caddy_without_hsts(std::span<const service::Domain> domains) {
    std::string names;
    for (const service::Domain& domain : domains) {
        const std::string_view name = domain.text();
        names += names.empty() ? "" : "|";
        names += name.starts_with('*') ? ".+" + caddy_pattern(name.substr(1)) : caddy_pattern(name);
    }
    return fmt::format(
        R"({{"match": [{{"vars_regexp": {{"{{http.request.host}}": {{"pattern": {}}}}}}}], )"
        R"("handle": [{{"handler": "vars", "scrimp_hsts": "no"}}]}})",
        json_string("(?i)^(?:" + names + ")$"));
}

std::optional<std::string> weakens_caddy(const service::Application& application) {
    std::vector<std::string_view> causes;
    if (application.options->send_timeout)
        causes.emplace_back("send-timeout: Caddy cannot limit the pauses in an upload");
    // Debian 13's Caddy 2.6.2 also removes them, so the warning cannot depend on the version.
    if (application.options->underscore_headers == true) {
        causes.emplace_back(
            "underscore-headers: Caddy removes such headers in Debian 13, and since 2.11.4");
    }
    if (causes.empty()) return std::nullopt;
    return fmt::to_string(fmt::join(causes, "; "));
}

std::optional<std::string> lacks_caddy(const service::Application& application) {
    const service::Options& options = *application.options;
    if (is_stream(application.protocol)) {
        return "protocol: caddy 2.6 can proxy only HTTP";
    }
    if (passes_tls(application))
        return "tls-passthrough: caddy cannot pass TLS through without a plug-in";
    if (runs_php(options)) return "php: caddy would ignore .htaccess files; use nginx";
    if (options.share) return "share: caddy cannot check links; nginx can";
    if (options.bots > service::Bots::Allow) return "bots: not available with caddy; use nginx";
    if (options.buffer_uploads == true)
        return "buffer-uploads: caddy could only hold bodies in memory; nginx saves them";
    if (options.proxy_protocol.value_or(false)) {
        return "proxy-protocol: caddy 2.6 cannot send it";
    }
    if (options.concurrency_limit && !options.folder.empty())
        return "concurrency-limit: caddy cannot limit the requests for a folder";
    if (options.rate_limit) return "rate-limit: caddy cannot limit request rates without a plug-in";
    for (const auto& [user, hash] : options.basic_auth) {
        if (!hash.starts_with("$2")) {
            return "basic-auth: caddy knows bcrypt ($2y$) only, and the hash of '" + user +
                   "' is of another kind";
        }
    }
    if (!options.sticky_cookie.empty() && find_header(options.response_headers, "Set-Cookie")) {
        return "response-headers: caddy sends the sticky cookie in 'Set-Cookie'";
    }
    for (const std::string_view name : headers_of_caddy) {
        if (find_header(options.response_headers, name) != nullptr) {
            return "response-headers: caddy sets '" + std::string(name) + "' itself";
        }
    }
    const auto balance = options.balance.value_or(service::Balance::RoundRobin);
    const bool keeps_shares =
        balance == service::Balance::RoundRobin || balance == service::Balance::RandomTwo;
    if (options.canary && !keeps_shares) {
        return "canary: caddy can split traffic by share with the balance round-robin or "
               "random-two only";
    }
    return std::nullopt;
}

std::vector<const service::Upstream*> caddy_turns(const std::vector<service::Upstream>& all) {
    std::vector<const service::Upstream*> turns;
    if (all.empty()) return turns;
    const std::vector<std::size_t> times = repetitions(all);
    const auto total = static_cast<long>(std::reduce(times.begin(), times.end()));
    std::vector<long> credit(all.size());
    // Each upstream gains its weight. The one with the most credit goes next, and pays the total.
    while (std::cmp_less(turns.size(), total)) {
        for (std::size_t i = 0; i < all.size(); ++i) credit[i] += static_cast<long>(times[i]);
        const auto most = std::ranges::max_element(credit);
        *most -= total;
        turns.push_back(&all[static_cast<std::size_t>(most - credit.begin())]);
    }
    return turns;
}

std::string caddy_selection(const service::Options& options) {
    if (!options.sticky_cookie.empty()) {
        return fmt::format(R"({{"policy": "cookie", "name": {}}})",
                           json_string(options.sticky_cookie));
    }
    switch (options.balance.value_or(service::Balance::RoundRobin)) {
        case service::Balance::RoundRobin:
            break;
        case service::Balance::LeastConnections:
            return R"({"policy": "least_conn"})";
        case service::Balance::IpHash:
            return R"({"policy": "ip_hash"})";
        case service::Balance::RandomTwo:
            return R"({"policy": "random_choose", "choose": 2})";
    }
    return R"({"policy": "round_robin"})";
}

/// Also replaces the attributes that Caddy 2.8 and later set themselves, such as `SameSite=None`.
std::string caddy_cookie_attributes(const service::Options& options, bool plain) {
    return fmt::format(
        R"({{"handler": "headers", "response": {{"deferred": true, "replace": {{"Set-Cookie": )"
        R"([{{"search_regexp": "^({}=[0-9a-f]+; Path=/)(; [A-Za-z]+|; SameSite=[A-Za-z]+)*$", )"
        R"("replace": "$1; HttpOnly; SameSite=Lax{}"}}]}}}}}})",
        options.sticky_cookie, plain ? "" : "; Secure");
}

namespace {

/// Caddy 2.8, from which on `client_ip` matches in place of `remote_ip` with `forwarded`.
constexpr std::uint32_t caddy_with_client_ip = 2'008'000;

bool has_client_ip(const RenderOptions& options) {
    return options.proxy_version >= caddy_with_client_ip;
}

std::string ranges_of(const std::vector<Network>& networks) {
    std::vector<std::string> texts;
    texts.reserve(networks.size());
    for (const Network& network : networks) texts.push_back(network.text());
    return json_strings(texts);
}

/// Handlers that make `address` the client's, for caddy_client_from() and for backends.
std::string set_client(const RenderOptions& options, std::string_view address) {
    const std::string variable =
        fmt::format(R"({{"handler": "vars", "client_ip": "{}"}})", address);
    return has_client_ip(options) ? variable
                                  : variable + ", " + set_header("X-Forwarded-For", address);
}

/// The member of a matcher that tests whether the client is in these networks.
std::string client_in(const RenderOptions& options, const std::vector<Network>& networks) {
    const std::string ranges = ranges_of(networks);
    if (options.trusted_proxies.empty()) {
        return fmt::format(R"("remote_ip": {{"ranges": {}}})", ranges);
    }
    if (has_client_ip(options)) return fmt::format(R"("client_ip": {{"ranges": {}}})", ranges);
    return fmt::format(R"("remote_ip": {{"ranges": {}, "forwarded": true}})", ranges);
}

/// `scrimp_chain` holds the entries that are left to read, each behind a comma.
void write_client_search(JsonWriter& json, const RenderOptions& options) {
    const auto chain_matches = [](std::string_view pattern) {
        return fmt::format(R"("vars_regexp": {{"scrimp_chain": )"
                           R"({{"name": "scrimp", "pattern": "{}"}}}})",
                           pattern);
    };
    const auto set_chain = [](std::string_view chain) {
        return fmt::format(R"({{"handler": "vars", "scrimp_chain": "{}"}})", chain);
    };
    json.raw(fmt::format(R"({{"handle": [{}, {}]}})",
                         set_chain(",{http.request.header.X-Forwarded-For}"),
                         set_client(options, "{http.request.remote.host}")));
    // The last entry that cannot be read replaces all before it.
    const std::string readable = fmt::format("(?:, *{} *)*", forwarded_entry_pattern());
    json.raw(fmt::format(R"({{"match": [{{"not": [{{{}}}], {}}}], "handle": [{}]}})",
                         chain_matches(fmt::format("^(?:,|{})$", readable)),
                         chain_matches(fmt::format("^.*?({})$", readable)),
                         set_chain(fmt::format(",{}{{http.regexp.scrimp.1}}", unknown_client))));
    // Groups 2 and 3 are the last entry's address, IPv4 or IPv6, without a port.
    const std::string step =
        fmt::format(R"({{"match": [{{{}, {}}}], "handle": [{}, {}]}})",
                    client_in(options, options.trusted_proxies),
                    chain_matches("^(.*), *(?:([0-9]+[.][0-9.]+)|[[]?([0-9A-Fa-f:.]+))[^,]*$"),
                    set_client(options, "{http.regexp.scrimp.2}{http.regexp.scrimp.3}"),
                    set_chain("{http.regexp.scrimp.1}"));
    for (int i = 0; i < trusted_in_a_row; ++i) json.raw(step);
}

/// Remembers the scheme and the host. Those that a trusted proxy names replace the request's own.
void write_claims(JsonWriter& json, const RenderOptions& options) {
    json.raw(R"({"handle": [{"handler": "vars", "scrimp_scheme": "{http.request.scheme}", )"
             R"("scrimp_host": "{http.request.hostport}"}]})");
    const auto believe = [&](std::string_view header, std::string_view pattern,
                             std::string_view variable, std::string_view value,
                             std::string_view condition = "") {
        json.raw(fmt::format(
            R"({{"match": [{{"remote_ip": {{"ranges": {}}}, {}"header_regexp": {{"{}": {{"name": )"
            R"("scrimp", "pattern": "{}"}}}}}}], "handle": [{{"handler": "vars", "{}": "{}"}}]}})",
            ranges_of(options.trusted_proxies), condition, header, pattern, variable, value));
    };
    believe("X-Forwarded-Proto", "(?i)^https($|[ ,])", "scrimp_scheme", "https");
    believe("X-Forwarded-Proto", "(?i)^http($|[ ,])", "scrimp_scheme", "http");
    // Cloudflare, which sends CF-Ray, passes on a visitor's own X-Forwarded-Host.
    believe("X-Forwarded-Host", "^([A-Za-z0-9._:-]+)$", "scrimp_host", "{http.regexp.scrimp.1}",
            R"("not": [{"header": {"Cf-Ray": ["*"]}}], )");
}

std::vector<std::string> names_to_remove(const RenderOptions& options) {
    std::vector<std::string> names = {"*.*"};  // PHP reads X.Real.IP as X-Real-IP.
    for (const std::string& beginning : spellings_of(removed_beginning)) {
        names.push_back(beginning + "*");
    }
    const auto add = [&names](std::string_view name) {
        if (name.starts_with(removed_beginning)) return;
        const auto spellings = spellings_of(name);
        names.insert(names.end(), spellings.begin(), spellings.end());
    };
    for (const std::string_view name : set_headers) add(name);
    for (const std::string_view name : removed_headers) add(name);
    for (const AssertedHeaders& group : asserted_headers(options)) {
        for (const std::string& name : all_spellings(group.names)) {
            if (group.senders.empty() || name.find('_') != std::string::npos) names.push_back(name);
        }
    }
    names.insert(names.end(), connection_headers.begin(), connection_headers.end());
    for (std::string& name : names) name = lower(name);  // Else Caddy would, at each request.
    return names;
}

}  // namespace

CaddyRequest caddy_request(const RenderOptions& options) {
    if (options.trusted_proxies.empty()) return {};
    return {.client = "{http.vars.client_ip}",
            .scheme = "{http.vars.scrimp_scheme}",
            .host = "{http.vars.scrimp_host}"};
}

void write_caddy_request(JsonWriter& json, const RenderOptions& options) {
    // Go's HTTP/1 server closes the request body when the response starts. Caddy reads the body
    // once more after sending its last byte. If a fast backend responds before that read, the read
    // fails and Caddy truncates the response. This handler caches the body's EOF, so the last read
    // succeeds. The handler requires a size limit, and one pebibyte is never reached.
    constexpr std::string_view remember_end_of_body =
        R"({"handler": "request_body", "max_size": 1125899906842624})";
    const bool trusts = !options.trusted_proxies.empty();
    // A name with a final dot is the same name, but not for Caddy.
    json.raw(fmt::format(
        R"({{"match": [{{"header": {{"Host": ["*.", "*.:*"]}}}}], "handle": [{}]}})",
        only_for(
            R"({"header_regexp": {"Host": {"name": "scrimp", "pattern": "^(.+)[.](:[0-9]+)?$"}}})",
            set_header("Host", "{http.regexp.scrimp.1}{http.regexp.scrimp.2}"))));
    json.raw(plain_destination);
    for (const auto& [id, names, senders] : asserted_headers(options)) {
        if (senders.empty()) continue;
        json.raw(
            fmt::format(R"({{"match": [{{"not": [{{"remote_ip": {{"ranges": {}}}}}]}}], )"
                        R"("handle": [{{"handler": "headers", "request": {{"delete": {}}}}}]}})",
                        ranges_of({senders.begin(), senders.end()}), json_strings(names)));
    }
    if (trusts) {
        write_claims(json, options);
        write_client_search(json, options);
    }
    json.raw(
        fmt::format(R"({{"handle": [{{"handler": "headers", "request": {{"delete": {}}}}}, {}]}})",
                    json_strings(names_to_remove(options)), remember_end_of_body));
    if (trusts && !has_client_ip(options)) {
        json.raw(fmt::format(R"({{"handle": [{}]}})",
                             set_header("X-Forwarded-For", "{http.vars.client_ip}")));
    }
}

void write_caddy_trust(JsonWriter& json, const RenderOptions& options) {
    if (options.trusted_proxies.empty() || !has_client_ip(options)) return;
    json.raw_field("trusted_proxies", fmt::format(R"({{"source": "static", "ranges": {}}})",
                                                  ranges_of(options.trusted_proxies)));
    json.field("trusted_proxies_strict", 1);
}

std::string caddy_client_from(const RenderOptions& options, const std::vector<Network>& networks) {
    return fmt::format("{{{}}}", client_in(options, networks));
}

std::string caddy_unsecured(const RenderOptions& options) {
    if (options.trusted_proxies.empty()) return R"({"protocol": "http"})";
    return R"({"protocol": "http", "not": [{"vars": {"scrimp_scheme": ["https"]}}]})";
}

}  // namespace scrimp::proxy
