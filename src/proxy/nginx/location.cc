#include "proxy/nginx/location.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "proxy/generator/caching.h"
#include "proxy/generator/cors.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/hold.h"
#include "proxy/generator/login.h"
#include "proxy/generator/place_pattern.h"
#include "proxy/generator/prefix.h"
#include "proxy/generator/redirects.h"
#include "proxy/nginx/blocking.h"
#include "proxy/nginx/cache.h"
#include "proxy/nginx/cache_origins.h"
#include "proxy/nginx/caching.h"
#include "proxy/nginx/closing.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/folder.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/hold.h"
#include "proxy/nginx/htaccess.h"
#include "proxy/nginx/login.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/passwords.h"
#include "proxy/nginx/php.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/uploads.h"
#include "proxy/nginx/variables.h"
#include "service/application/access_control.h"

namespace scrimp::proxy {
namespace {

/// The limit of bodies that are saved whole, unless the application has one.
constexpr std::uint64_t buffered_bytes_max = 100 << 20;

/// `location` is the matcher's path, or the name of a named location.
std::string head_of(std::string_view location, const service::RouteMatcher& matcher) {
    if (location.starts_with('@') || location == "/") return fmt::format("location {}", location);
    return fmt::format("location {} \"{}\"", matcher.ignores_case ? "~*" : "~",
                       place_pattern(matcher, nginx_pattern));
}

constexpr std::string_view preflights_check_location = "@scrimp_preflights_check";
constexpr std::string_view preflights_hold_location = "@scrimp_preflights_hold";
constexpr std::string_view hold_location = "@scrimp_hold";
constexpr std::string_view released_location = "@scrimp_released";
constexpr std::string_view limited_location = "@scrimp_limited";
constexpr std::string_view redirect_check_location = "@scrimp_redirect_check";
constexpr std::string_view redirect_location = "@scrimp_redirect";

/// Writes a directive for preflight requests: OPTIONS with an origin and the method that is asked
/// for. No header has a line end.
void write_if_preflight(Text& text, std::string_view directive) {
    text.line(
        "set $scrimp_preflight "
        "\"$request_method\\n$http_access_control_request_method\\n$http_origin\";");
    write_line_if(text, "$scrimp_preflight ~ \"^OPTIONS\\n[^\\n]+\\n[^\\n]\"", directive);
}

/// Has the value of allowed_origin_header. Applications with the same origins share it.
std::string origin_variable(const service::Options& options) {
    constexpr std::size_t digits = 16;
    return "$scrimp_origin_" + fingerprint(origins_pattern(options)).substr(0, digits);
}

class PlaceWriter {
  public:
    PlaceWriter(Text& text, const NginxPlace& place)
        : PlaceWriter(text, place, *place.application.options) {}

    PlaceWriter(Text& text, const NginxPlace& place, const service::Options& options)
        : text_(text),
          place_(place),
          options_(options),
          module_(runs_php(options)                     ? "fastcgi"
                  : is_grpc(place.application.protocol) ? "grpc"
                                                        : "proxy"),
          prefix_(stripped_prefix(options_, place.path)),
          is_restricted_(restricts_clients(options_)),
          forwarding_suffix_(named("")) {
        if (!options_.forward_auth) return;
        login_.emplace(NginxLogin{place.options, place.application, place.exemption, place.login,
                                  place.login_tls, place.plain, place.number,
                                  place.route.receives_share_keys});
    }

    void write() {
        text_.open(head_of(place_.location, place_.matcher));
        write_nginx_site(text_, place_.options, place_.site,
                         place_.site.starts_with('$') ? "" : place_.application.name.text());
        write_retry_exceptions(text_,
                               falls_back_on_copy()
                                   ? nginx_copy_location(place_)
                                   : nginx_unavailable_location(options_.error_page),
                               (is_held() ? nginx_hold_location_changes : 0) +
                                   (has_cache() ? nginx_cache_location_changes(place_.route) : 0));
        if (speaks_tls(place_.application.protocol))
            text_.line("set $scrimp_destination $http_destination;");
        // nginx checks a request's limits only once, and they depend on whether it uses the cache.
        has_cache() ? write_counted_site(text_, "") : counter();
        if (limits_stored_uploads(place_.options, options_))
            write_storing_site(text_, place_.counter);
        // The location that handles status 403 for the authentication service reads this variable.
        if (login_) text_.line("set $scrimp_refusal '';");
        place_.links.write_check(text_, options_, place_.values);
        // A cookie is valid for only one of the two domains.
        if (receives_keys()) www();
        if (receives_keys()) write_key_removal(text_);
        if (tests_ban_files(place_.options)) uncache_files();
        write_blocking(text_, place_.options, place_.has_bans,
                       options_.bots.value_or(service::Bots::Allow));
        if (!options_.client_ca.empty())
            write_line_if(text_, "$ssl_client_verify != SUCCESS", "return 403;");
        if (!options_.cors_origins.empty()) write_if_preflight(text_, "return 200 '';");
        place_.address_lists.write_rejection(text_, options_, place_.values);
        if (!options_.basic_auth.empty()) {
            write_password_choice(
                text_, place_.values.refer_to(nginx_password_file_id(options_.basic_auth)),
                place_.values.refer_to(place_.application.name.text()), place_.exemption);
        }
        if (!receives_keys()) www();
        is_restricted_ ? divert_redirects() : redirects();
        strip_prefix();
        if (has_cache()) cache();
        if (place_.route.cache.is_offline) {
            text_.line("return 502;");
            on_failure();
            text_.close();
        } else if (options_.redirect_to.empty()) {
            content();
        } else {
            is_restricted_ ? check_before_redirect() : redirect_site();
        }
        if (is_named()) return;  // It shares the remaining locations with the place of its path.
        if (is_restricted_) restricted_redirects();
        if (login_) login_->write_locations(text_);
        if (options_.rate_limit) {
            write_limit_refusal(text_, named(limited_location), *options_.rate_limit);
        }
    }

  private:
    /// Opens a further location in which proxying() continues.
    void open_next(const std::string& name) {
        text_.open("location " + name);
        are_files_uncached_ = false;
    }

    void uncache_files() {
        if (!std::exchange(are_files_uncached_, true)) text_.line(nginx_uncached_files);
    }

    [[nodiscard]] bool receives_keys() const {
        return place_.route.receives_share_keys && !place_.options.is_cache_origin;
    }

    /// Selects the counter of concurrent requests.
    void counter() {
        if (!options_.concurrency_limit || (has_queue() && !is_named())) {
            write_counted_site(text_, has_queue() ? "" : place_.counter);
        } else {
            write_counted_application(text_, place_.application, !has_queue());
        }
    }

    [[nodiscard]] bool has_cache() const {
        return place_.route.cache.epoch != 0 && !is_named() && !place_.options.is_cache_origin;
    }

    /// While the site is failing, browsers try the copy before the direct location.
    [[nodiscard]] bool falls_back_on_copy() const {
        return has_cache() && !place_.route.cache.is_failing;
    }

    /// Ends the location, writes those of the cache, and opens the one for all other requests.
    void cache() {
        // The preflight's response and the redirects come from this location.
        answer_headers();
        text_.line("absolute_redirect off;");
        body_limit();
        rate_limit();
        if (options_.concurrency_limit) concurrency_limit(/*is_long_lived=*/false);
        write_cache_locations(text_, place_, [this] {
            compression();
            mirror_origin("proxy");
        });
        if (place_.route.cache.is_failing) {
            NginxPlace place = place_;
            place.location = "@";  // A named place has no queue and no retries.
            const service::Options options = impatient_options(options_);
            PlaceWriter impatient(text_, place, options);
            open_impatient_location(text_, place_);
            impatient.counter();
            impatient.proxying(Traffic::Challenges);
            text_.close();
        }
        open_next(nginx_direct_location(place_));
        counter();
    }

    void on_failure() {
        if (falls_back_on_copy()) text_.line("error_page 502 504 = $scrimp_give_up_in;");
        write_if_unavailable(text_, options_.error_page);
    }

    /// Ends the location, and writes the named locations that serve the application's content.
    void content() {
        const bool forwards = !is_named() && !is_static_folder(options_);
        const bool sorts = module_ == "proxy" && forwards;
        const bool skips = forwards_preflights(options_) && forwards;
        const bool holds_preflights = skips && (place_.route.is_held || has_queue());
        if (skips) {
            write_if_preflight(text_, "return 420;");
            text_.line(fmt::format("error_page 420 = {};",
                                   named(holds_preflights ? preflights_check_location
                                                          : location_for(Traffic::Preflights))));
        }
        if (is_held()) {
            hold(true, named(hold_location), named(released_location));
            write_hold_subrequest(text_, place_);
            open_next(named(released_location));
        }
        const bool is_shared = sorts && adopt_equal_forwarding();
        if (sorts && closes_before_reload(place_.options)) uncache_files();
        if (sorts) write_sorting(text_, place_.options, forwarding_suffix_);
        proxying(is_named() ? Traffic::Challenges : Traffic::Usual);
        text_.close();
        if (sorts && !is_shared) forwarding_locations();
        if (holds_preflights) {
            text_.open("location " + named(preflights_check_location));
            hold(false, named(preflights_hold_location), named(location_for(Traffic::Preflights)));
        }
        if (skips) apart(Traffic::Preflights);
        if (!options_.folder.empty() && !is_named())
            runs_php(options_) ? php_locations() : folder_locations();
    }

    void forwarding_locations() {
        for (const Traffic each : sorted_traffic(place_.options, has_large_buffer())) apart(each);
    }

    /// Uses the forwarding_locations() of an earlier place if they are equal to this one's. Returns
    /// whether there is such a place.
    bool adopt_equal_forwarding() {
        if (place_.forwardings == nullptr) return false;
        Text text;
        PlaceWriter unnumbered(text, place_);
        unnumbered.forwarding_suffix_.clear();
        unnumbered.forwarding_locations();
        const auto [entry, is_new] = place_.forwardings->try_emplace(text.take(), place_.number);
        forwarding_suffix_ = fmt::format("_{}", entry->second);
        return !is_new;
    }

    /// Ends the open location, whose requests pass the guards and then wait in `waiting` before
    /// they go on to `next`.
    void hold(bool needs_login, const std::string& waiting, const std::string& next) {
        if (needs_login) authenticate(!place_.route.is_login_held);
        rate_limit();
        concurrency_limit(/*is_long_lived=*/true);
        body_limit();
        answer_headers();
        text_.line("absolute_redirect off;");
        write_if_unavailable(text_, options_.error_page);
        write_jump_after_access(text_, waiting);
        text_.close();
        write_hold_location(text_, place_, waiting, next);
    }

    [[nodiscard]] bool has_queue() const {
        return queues_requests(place_.options, place_.application);
    }
    /// Whether requests pass the daemon's gate.
    [[nodiscard]] bool is_held() const {
        return (holds_requests(place_.route) || has_queue()) && !is_named();
    }
    [[nodiscard]] bool is_named() const { return place_.location.starts_with('@'); }
    [[nodiscard]] std::string named(std::string_view location) const {
        return fmt::format("{}_{}", location, place_.number);
    }

    [[nodiscard]] std::string suffix_for(Traffic traffic) const {
        return traffic == Traffic::Preflights ? named("") : forwarding_suffix_;
    }

    [[nodiscard]] bool has_large_buffer() const {
        return shares_upload_buffers(place_.options, place_.route, place_.plain);
    }

    void apart(Traffic traffic) {
        open_next(fmt::format("{}{}", location_for(traffic), suffix_for(traffic)));
        if (traffic == Traffic::Uploads && has_large_buffer()) {
            write_large_upload_buffer(text_, place_.options,
                                      std::string(nginx_other_uploads) + forwarding_suffix_);
        }
        if (traffic == Traffic::Uploads && options_.concurrency_limit)
            write_divided_upload_buffer(text_, *options_.concurrency_limit);
        proxying(traffic);
        text_.close();
    }

    [[nodiscard]] std::string parameter(std::string_view text) const {
        return nginx_quoted(place_.values.refer_to_text(text));
    }

    void redirects() {
        for (const service::Redirect& each : options_.redirects) {
            write_line_if(text_, fmt::format("$uri = {}", parameter(each.from)),
                          fmt::format("return {} \"{}{}\";", each.status,
                                      place_.values.refer_to_text(each.to),
                                      has_own_query(each) ? "$scrimp_more_args" : "$is_args$args"));
        }
    }

    /// Sends the requests that `redirects` matches to a location that checks the guards first.
    void divert_redirects() {
        if (options_.redirects.empty()) return;
        for (const service::Redirect& each : options_.redirects) {
            write_line_if(text_, fmt::format("$uri = {}", parameter(each.from)), "return 419;");
        }
        text_.line(fmt::format("error_page 419 = {};", named(redirect_check_location)));
    }

    /// Ends the location.
    void check_before_redirect() {
        authenticate(true);
        rate_limit();
        answer_headers();
        write_if_unavailable(text_, options_.error_page);
        write_jump_after_access(text_, named(redirect_location));
        text_.close();
    }

    /// Writes the named locations for the redirects of a place with a guard or a rate limit.
    void restricted_redirects() {
        if (options_.redirects.empty() && options_.redirect_to.empty()) return;
        if (!options_.redirects.empty()) {
            text_.open(fmt::format("location {}", named(redirect_check_location)));
            check_before_redirect();
        }
        text_.open(fmt::format("location {}", named(redirect_location)));
        if (login_) login_->write_cookies(text_);
        redirects();
        if (!options_.redirect_to.empty()) return redirect_site();
        answer_headers();
        text_.line("absolute_redirect off;");
        text_.line("return 404;");
        text_.close();
    }

    /// nginx has chosen the location by the decoded path, which may spell the prefix otherwise.
    void strip_prefix() {
        if (prefix_.empty()) return;
        write_line_if(text_,
                      fmt::format("$request_uri !~ \"{}\"", stripping_pattern(options_, prefix_)),
                      "return 400;");
        if (!adds_slash(options_, place_.path)) return;
        text_.line(R"(set $scrimp_visit "$request_uri\n$request_method $http_accept";)");
        write_line_if(text_,
                      fmt::format(R"($scrimp_visit ~ "(?m)\A{}\n(?:GET|HEAD) .*{}")",
                                  bare_prefix_pattern(options_, prefix_), page_type),
                      fmt::format("return 302 {}/$1;", prefix_));
    }

    /// Ends the location.
    void redirect_site() {
        answer_headers();
        if (!options_.redirects.empty()) text_.line("absolute_redirect off;");
        text_.line(fmt::format("set $scrimp_target \"{}{}\";",
                               place_.values.refer_to_text(redirect_base(options_)),
                               prefix_.empty() ? "$request_uri" : rest()));
        if (const auto exact = exact_redirect_pattern(options_, place_.path)) {
            write_line_if(text_, fmt::format("$request_uri ~ \"{}\"", *exact),
                          fmt::format("set $scrimp_target \"{}$1\";",
                                      place_.values.refer_to_text(options_.redirect_to)));
        }
        write_redirect(text_, "$scrimp_target");
        text_.close();
    }

    /// What follows the upstream in proxy_pass.
    [[nodiscard]] std::string_view rest() const { return prefix_.empty() ? "" : "/$scrimp_rest"; }

    /// Gives redirects of the application to itself the site's name and prefix, and the paths of
    /// its cookies the prefix.
    void own_redirects() {
        const bool rewrites =
            module_ == "proxy" && (!prefix_.empty() || !options_.host_header.empty());
        if (rewrites || !options_.redirects.empty()) text_.line("absolute_redirect off;");
        if (!rewrites) return;
        std::vector<std::string> hosts = backend_hosts(place_.options);
        if (!options_.host_header.empty()) hosts.push_back(options_.host_header);
        const std::string_view own_host = nginx_request(place_.options, place_.plain).own_host;
        if (!prefix_.empty()) hosts.push_back(fmt::format("{}$scrimp_port", own_host));
        for (const std::string& host : hosts) {
            for (const char* scheme : {"http", "https"}) {
                if (!prefix_.empty())
                    line_of("redirect", fmt::format("{0}://{1}{2}/ {2}/", scheme, host, prefix_));
                line_of("redirect", fmt::format("{}://{}/ {}/", scheme, host, prefix_));
            }
        }
        if (prefix_.empty()) return;
        line_of("redirect", fmt::format("\"~{}\" {}$1$2", prefixing_pattern(prefix_), prefix_));
        line_of("cookie_path",
                fmt::format("\"~^{}$\" {}$1$2", cookie_path_pattern(prefix_), prefix_));
    }

    void proxying(Traffic traffic) {
        if (traffic != Traffic::Preflights) {
            // A second check could use a token that the first one has replaced.
            const bool is_checked = is_held() && !place_.route.is_login_held;
            authenticate(!is_checked);
            if (login_ && is_checked) login_->write_cookies(text_);
        }
        own_redirects();
        rate_limit();
        concurrency_limit(may_be_silent(traffic) || is_grpc(place_.application.protocol));
        answer_headers();
        if (options_.folder.empty()) {
            compression();
            request(traffic);
        } else {
            if (runs_php(options_)) body_limit();
            uncache_files();
            write_folder_entry(text_, place_);
        }
        backend_tls();
        on_failure();
    }

    void compression() {
        if (!options_.compression.value_or(true)) text_.line("gzip off;");
    }

    void folder_locations() {
        write_folder_locations(text_, place_, [this](bool is_fallback) {
            if (login_) login_->write_cookies(text_);
            answer_headers(is_fallback);
            compression();
        });
    }

    void php_locations() {
        write_php_locations(text_, place_, [this](bool runs_scripts) {
            if (login_) login_->write_cookies(text_);
            answer_headers();
            compression();
            if (!runs_scripts) return;
            body_limit();
            headers(Traffic::Usual);
            on_failure();
        });
    }

    /// Checks the password, and asks the authentication service if `asks_service` is set.
    void authenticate(bool asks_service) {
        // The operator's http block may have `satisfy any`.
        if (has_login(options_)) text_.line("satisfy all;");
        if (login_ && asks_service) return login_->write_check(text_);
        if (!options_.basic_auth.empty()) write_password_check(text_, {});
    }

    void rate_limit() {
        if (!options_.rate_limit) return;
        write_limit(text_, place_.values.refer_to(place_.upstream), *options_.rate_limit,
                    named(limited_location));
    }

    /// Ordinary requests inherit the default limits from the server.
    void concurrency_limit(bool is_long_lived) {
        if (const auto& limit = options_.concurrency_limit) {
            // A worker reports the end of a request just before it decrements the counter, so the
            // next request that gets the slot needs room for one more.
            return write_concurrency_limit(text_, *limit + (has_queue() && !is_named() ? 1 : 0));
        }
        const bool stores = limits_stored_uploads(place_.options, options_);
        if (is_long_lived || stores) write_site_share(text_, place_.options, is_long_lived);
        if (stores) write_stored_upload_limits(text_, options_);
    }

    void line_of(std::string_view directive, std::string_view value) {
        text_.line(fmt::format("{}_{} {};", module_, directive, value));
    }

    /// Redirects only between two domains of the application, so that the target is served.
    void www() {
        if (!options_.www) return;
        const auto& domains = place_.application.domains;
        const bool add = *options_.www == service::Www::Add;
        const auto redirect = [this](std::string_view condition, std::string_view host) {
            write_line_if(text_, condition,
                          fmt::format("return 301 {}://{}$scrimp_port$request_uri;",
                                      nginx_request(place_.options, place_.plain).scheme, host));
        };
        std::vector<std::string> bare;
        for (const auto& domain : domains) {
            const auto with = service::Domain::parse("www." + domain.text());
            if (with && std::ranges::binary_search(domains, *with)) bare.push_back(domain.text());
        }
        // A rule that names no domain lets sites share a server.
        if (2 * bare.size() == domains.size() &&
            std::ranges::none_of(bare, [](const auto& each) { return each.starts_with("www."); })) {
            return add ? redirect(R"($host !~ "^www[.]")", "www.$host")
                       : redirect(R"re($host ~ "^www[.](?<scrimp_bare>.+)")re", "$scrimp_bare");
        }
        for (const std::string& name : bare)
            redirect("$host = " + (add ? name : "www." + name), add ? "www." + name : name);
    }

    /// A location that adds or hides one header inherits none of these directives from its server.
    void answer_headers(bool is_fallback = false) {
        const ResponseHeaders own = response_headers_of(options_);
        const bool hides = !own.always.empty() || !own.lifetimes.empty() ||
                           mirrors_origin(options_) || has_cache();
        if (hides && forwards_http(place_.application)) text_.line(nginx_hide_upgrade);
        if (place_.inherits_default_headers && !hides && !login_ && place_.set_cookie.empty())
            return;
        write_default_headers(text_, place_.plain, options_);
        write_response_headers(text_, module_, options_, place_.values, is_fallback);
        mirror_origin(module_);
        if (place_.options.is_cache_origin) return write_origin_headers(text_, place_.set_cookie);
        if (has_cache()) write_bypass_headers(text_);
        if (place_.set_cookie.empty()) return;
        text_.line(fmt::format("add_header Set-Cookie {} always;", place_.set_cookie));
    }

    void mirror_origin(std::string_view module) {
        if (!mirrors_origin(options_)) return;
        const bool is_any = allows_any_origin(options_);
        text_.line(fmt::format("{}_hide_header {};", module, allowed_origin_header));
        text_.line(fmt::format("add_header {} {} always;", allowed_origin_header,
                               is_any ? "*" : place_.values.refer_to(origin_variable(options_))));
        if (!is_any) text_.line("add_header Vary Origin always;");
    }

    void body_limit() {
        auto limit = options_.body_limit_bytes;
        // The length of a gRPC stream is not known, so it has no limit by default.
        if (!limit && is_grpc(place_.application.protocol)) limit = 0;
        if (!limit && (options_.buffer_uploads == true || runs_php(options_)))
            limit = buffered_bytes_max;
        if (limit) text_.line(fmt::format("client_max_body_size {};", *limit));
    }

    void request(Traffic traffic) {
        const bool grpc = is_grpc(place_.application.protocol);
        body_limit();
        if (grpc) {
            line_of("pass", place_.to);
            line_of("next_upstream", "error timeout");
            line_of("buffer_size", "64k");
        } else {
            write_pass(text_, traffic,
                       {.first = place_.to,
                        .retry = std::string(place_.retry),
                        .uri = rest(),
                        .suffix = suffix_for(traffic),
                        .buffers_uploads = options_.buffer_uploads.value_or(false),
                        .separates_long_lived = place_.separates_long_lived,
                        .options = options_});
        }
        headers(traffic);
        if (grpc) write_connecting(text_, module_, options_);
        write_pauses(text_, module_, options_, grpc ? Traffic::Streams : traffic);
    }

    /// A location with a header of its own does not inherit those of its server.
    void headers(Traffic traffic) {
        auto own = nginx_request_headers(place_.route, place_.path, traffic != Traffic::Preflights,
                                         place_.values);
        // nginx also takes a look-alike of this header for a preflight. The application must agree.
        if (traffic == Traffic::Preflights)
            own.push_back({"Access-Control-Request-Method", "$http_access_control_request_method"});
        // A preflight skips the login, so it must never be able to upgrade its connection.
        const bool upgrades = traffic != Traffic::Preflights;
        if (module_ == "proxy" && upgrades && std::ranges::equal(own, place_.inherited_headers))
            return;
        write_backend_headers(text_, place_.options, place_.plain, upgrades, module_, own);
    }

    void backend_tls() {
        if (!speaks_tls(place_.application.protocol)) return;
        write_backend_tls(text_, place_.options, module_, options_);
        if (has_several_tls_names(place_.application)) line_of("ssl_session_reuse", "off");
    }

    Text& text_;
    const NginxPlace& place_;
    const service::Options& options_;
    /// nginx's module. Directives that both modules have differ only in this prefix.
    std::string_view module_;
    std::string_view prefix_;  ///< What is removed from requests.
    bool is_restricted_;
    std::string forwarding_suffix_;    ///< Ends the names of the locations that forward requests.
    bool are_files_uncached_ = false;  ///< In the open location.
    std::optional<NginxLogin> login_;
};

}  // namespace

bool forwards_http(const service::Application& application) {
    return has_requests(application) && !is_grpc(application.protocol) &&
           application.options->folder.empty() && application.options->redirect_to.empty();
}

std::vector<service::Header> nginx_request_headers(const service::Route& route,
                                                   std::string_view path, bool is_checked,
                                                   NginxSiteValues& values) {
    const service::Options& options = *route.application.options;
    std::vector<service::Header> own = options.request_headers;
    for (service::Header& header : own) header.value = values.refer_to_header(header.value);
    const auto add = [&own](std::string_view name, std::string_view value) {
        if (find_header(own, name) == nullptr)
            own.push_back({std::string(name), std::string(value)});
    };
    if (!options.host_header.empty()) add("Host", options.host_header);
    if (const auto prefix = stripped_prefix(options, path); !prefix.empty() && !runs_php(options))
        add(prefix_header, prefix);
    if (!options.client_ca.empty()) add(subject_header, "$ssl_client_s_dn");
    if (options.forward_auth) {
        for (const auto& [name, value] : nginx_identity_headers(options, is_checked))
            add(name, value);
    }
    for (const std::string& name : nginx_removed_identity(route)) add(name, "");
    if (has_links(options)) add(link_name_header, nginx_link_name);
    if (route.receives_share_keys) {
        for (const auto& [name, value] : headers_without_keys()) add(name, value);
    }
    return own;
}

void write_place(Text& text, const NginxPlace& place) {
    PlaceWriter(text, place).write();
}

void write_origin_maps(Text& text, const service::RoutingTable& table) {
    std::set<std::string> written;
    for (const service::Route& route : table.routes) {
        const service::Options& options = *route.application.options;
        if (!mirrors_origin(options) || allows_any_origin(options) ||
            !written.insert(origin_variable(options)).second)
            continue;
        text.open("map $http_origin " + origin_variable(options));
        // Not as texts, which may be too long for the map's bucket.
        for (const service::Origin& origin : options.cors_origins)
            text.line(fmt::format("\"~^{}$\" {};", nginx_pattern(origin.text), origin.text));
        text.close();
    }
}

void write_redirect_map(Text& text, const service::RoutingTable& table) {
    const auto needs_map = [](const service::Route& route) {
        return std::ranges::any_of(route.application.options->redirects, has_own_query);
    };
    if (!std::ranges::any_of(table.routes, needs_map)) return;
    text.open("map $is_args $scrimp_more_args");
    text.line("? &$args;");
    text.close();
}

void write_redirect(Text& text, std::string_view url) {
    // After a 301 clients repeat a POST as a GET, without its body.
    write_line_if(text, "$request_method !~ \"^(GET|HEAD)$\"", fmt::format("return 308 {};", url));
    text.line(fmt::format("return 301 {};", url));
}

void write_redirect_to_tls(Text& text, const RenderOptions& options, std::string_view location,
                           std::uint16_t port, bool is_default_server) {
    text.open(fmt::format("location {}", location));
    if (is_default_server) {
        // Without a Host, a request goes to this server, and $host is the server's first name.
        write_line_if(text, "$host ~ \"^_[0-9]*$\"", "return 400;");
    }
    if (!options.trusted_proxies.empty()) {
        // The client used TLS already, so a redirect would lead it back here.
        write_line_if(text, fmt::format("{} = https", nginx_request(options, false).scheme),
                      "return 503;");
        write_if_unavailable(text);
    }
    write_redirect(text, fmt::format("https://$host{}$request_uri", port_in_url(options, port)));
    text.close();
}

void write_closed_place(Text& text, std::string_view location, const service::RouteMatcher& matcher,
                        bool removes_keys) {
    text.open(head_of(location, matcher));
    if (removes_keys) write_key_removal(text);
    text.line("return 503;");
    write_if_unavailable(text, matcher.options().error_page);
    text.close();
}

void write_challenges(Text& text, const RenderOptions& options) {
    text.open(fmt::format("location ^~ {}", challenge_path));
    text.line(fmt::format("proxy_pass http://unix:{};", options.challenge_socket));
    write_counted_site(text, "");  // A site at its limit must still renew its certificate.
    // No guard applies here, and nginx would save a larger body to the disk.
    text.line("client_max_body_size 8k;");
    // The daemon needs only the path, and these two headers to detect a redirect loop.
    text.line("proxy_pass_request_headers off;");
    const bool trusts = !options.trusted_proxies.empty();
    text.line(fmt::format("proxy_set_header X-Forwarded-Proto {};",
                          trusts ? nginx_request(options, false).scheme : "$scheme"));
    text.line(fmt::format("proxy_set_header X-Forwarded-For {};",
                          trusts ? "$realip_remote_addr" : "$remote_addr"));
    text.line("proxy_pass_request_body off;");
    text.line("proxy_set_header Content-Length '';");
    // The daemon is on this host. It answers within a millisecond or, when flooded, too late to
    // matter.
    text.line("proxy_connect_timeout 1s;");
    text.line("proxy_read_timeout 3s;");
    text.line("proxy_intercept_errors on;");
    // Else error pages would not work in not_ours_location.
    text.line("recursive_error_pages on;");
    text.line(fmt::format("error_page 400 404 405 500 502 503 504 = {};", not_ours_location));
    text.close();
}

}  // namespace scrimp::proxy
