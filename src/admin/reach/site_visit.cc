#include "admin/reach/site_visit.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/application/local.h"
#include "service/health/visitor_request.h"
#include "service/input/site.h"
#include "service/table/places.h"
#include "service/table/route_matcher.h"

namespace scrimp::admin {
namespace {

/// Browsers give up after this many redirects.
constexpr std::size_t visit_redirects_max = 20;
constexpr std::size_t visit_cookies_max = 16;
constexpr std::size_t visit_header_bytes_max = 4096;
/// The proxies wait this long for a page, unless the site has a `read-timeout`.
constexpr Duration visit_timeout = std::chrono::minutes{1};
constexpr Duration visit_timeout_max = std::chrono::minutes{5};

VisitResult::Kind kind_of_failure(const service::CheckOutcome& outcome) {
    if (outcome.reason == service::reason::timeout) return VisitResult::Kind::Timeout;
    return outcome.reason.starts_with(service::reason::code_mismatch)
               ? VisitResult::Kind::NoResponse
               : VisitResult::Kind::Unknown;
}

std::string_view first_path_of(const service::Application& application) {
    return service::without_slash(service::paths_of(application).front());
}

}  // namespace

std::optional<SiteVisit> SiteVisit::begin(const service::RoutingTable& table,
                                          const service::InstanceKey& instance,
                                          const proxy::RenderOptions& web) {
    const service::Application* front = nullptr;
    for (const service::Route& route : table.routes) {
        if (equal_but_for_case(route.application.name.text(), instance.first) &&
            std::ranges::count(route.upstreams, instance.second, &service::Upstream::endpoint) >
                0 &&
            (front == nullptr ||
             first_path_of(route.application).size() < first_path_of(*front).size()))
            front = &route.application;
    }
    if (front == nullptr || !service::uses_port(*front->options) ||
        !service::allows_unasked_request(*front) ||
        !service::visitor_request(*front, visit_user_agent))
        return std::nullopt;
    SiteVisit visit(*front);
    const auto exact = std::ranges::find_if(
        front->domains, [](const service::Domain& each) { return !each.text().starts_with('*'); });
    visit.host_ = exact == front->domains.end() ? "any" + front->domains.front().text().substr(1)
                                                : exact->text();
    visit.path_ = service::serves_front_page(*front) ? "/" : service::paths_of(*front).front();
    visit.has_tls_ = !service::is_plain(*front, web.http_port);
    visit.upgrades_http_ = visit.has_tls_ && front->listen_port == web.https_port;
    visit.public_port_ = visit.upgrades_http_ && web.public_https_port != 0 ? web.public_https_port
                                                                            : front->listen_port;
    visit.ca_file_ = web.backend_ca_path;
    visit.note_other_routes(table, web.http_port);
    visit.first_url_ = visit.url();
    if (!service::serves_front_page(*front)) {
        visit.path_ = "/";
        return visit;
    }
    for (std::size_t hops = 0; const auto location = visit.proxy_redirect(); ++hops) {
        if (hops == visit_redirects_max || !visit.move_to(*location)) return std::nullopt;
    }
    return visit;
}

void SiteVisit::note_other_routes(const service::RoutingTable& table, std::uint16_t http_port) {
    const auto note = [&](const service::Application& other) {
        if (std::ranges::find_first_of(other.domains, application_.domains) == other.domains.end())
            return;
        upgrades_http_ = upgrades_http_ && other.listen_port != http_port;
        if (other.listen_port != application_.listen_port || other == application_) return;
        for (const std::string& path : service::paths_of(other)) {
            if (service::without_slash(path).size() > first_path_of(application_).size())
                other_paths_.emplace_back(service::without_slash(path));
        }
    };
    std::ranges::for_each(table.routes, note, &service::Route::application);
    std::ranges::for_each(table.closed, note);
}

std::string SiteVisit::url() const {
    const bool is_implied =
        public_port_ == (has_tls_ ? service::standard_https_port : service::standard_http_port);
    return fmt::format("{}://{}{}{}", has_tls_ ? "https" : "http", host_,
                       is_implied ? "" : fmt::format(":{}", public_port_), path_);
}

std::string SiteVisit::cookie_header() const {
    std::string header;
    for (const auto& [name, value] : cookies_)
        header.append(header.empty() ? "" : "; ").append(name).append("=").append(value);
    return header;
}

VisitResult SiteVisit::result(VisitResult::Kind kind, int status) const {
    return {kind, status, first_url_, service::serves_front_page(application_)};
}

service::Check SiteVisit::request(const std::string& own_address) const {
    service::Application site = application_;
    if (const auto domain = service::Domain::parse(host_)) site.domains = {*domain};
    service::Check check = service::visitor_request(site, visit_user_agent, ca_file_).value();
    check.path = path_;
    check.headers.push_back({"Accept", "text/html,*/*;q=0.8"});
    const auto& own_headers = site.options->request_headers;
    if (!own_address.empty() &&
        std::ranges::count(own_headers, "x-forwarded-for", &service::Header::name) == 0)
        check.headers.push_back({"X-Forwarded-For", own_address});
    if (!cookies_.empty()) check.headers.push_back({"Cookie", cookie_header()});
    check.statuses = {{200, 599}};
    check.timeout = std::clamp(site.options->read_timeout.value_or(visit_timeout), visit_timeout,
                               visit_timeout_max);
    check.is_remote = check.keeps_head = true;
    return check;
}

std::optional<VisitResult> SiteVisit::handle_outcome(const service::CheckOutcome& outcome) {
    std::optional<VisitResult> last = follow(outcome);
    // The visit lacks the identity headers that the proxy adds for a real visitor.
    const service::Options& options = *application_.options;
    if (last && (options.forward_auth || options.share || !options.client_ca.empty()) &&
        (last->status == 403 || last->kind == VisitResult::Kind::RedirectLoop))
        return result(VisitResult::Kind::Response, 401);
    return last;
}

std::optional<VisitResult> SiteVisit::follow(const service::CheckOutcome& outcome) {
    if (!outcome.well) {
        VisitResult failed = result(kind_of_failure(outcome), 0);
        failed.is_unconnected = outcome.is_unconnected;
        return failed;
    }
    seen_.insert(url() + " " + cookie_header());
    std::string_view head = outcome.head;
    std::string_view status_line = take_line(head);
    (void)take_word(status_line);
    const int status = ascii::parse_integer<int>(trimmed(take_word(status_line))).value_or(0);
    std::optional<std::string> location;
    while (!head.empty()) {
        std::string_view value = take_line(head);
        const std::string name = lower(take_until(value, ':'));
        value = trimmed(value);
        if (value.size() > visit_header_bytes_max || !ascii::is_printable(value)) continue;
        if (name == "location" && status / 100 == 3) location = value;
        if (name == "set-cookie" && cookies_.size() < visit_cookies_max) {
            std::string_view cookie = take_until(value, ';');
            const std::string key(take_until(cookie, '='));
            cookies_[key] = cookie;
        }
    }
    VisitResult last = result(VisitResult::Kind::Response, status);
    if (!location || !last.is_front_page) return last;
    for (std::size_t hops = seen_.size(); location; location = proxy_redirect()) {
        if (++hops > visit_redirects_max) return result(VisitResult::Kind::RedirectLoop, status);
        if (!move_to(*location)) return last;
    }
    // An application may change its session before it redirects to a URL for the second time.
    if (seen_.count(url() + " " + cookie_header()) < 2) return std::nullopt;
    return result(VisitResult::Kind::RedirectLoop, status);
}

bool SiteVisit::has_host(const std::string& host) const {
    return std::ranges::any_of(application_.domains, [&host](const service::Domain& each) {
        return service::covers_host(each.text(), host);
    });
}

std::optional<std::string> SiteVisit::proxy_redirect() const {
    const service::Options& options = *application_.options;
    if (options.www) {
        const bool has_www = host_.starts_with("www.");
        const std::string other = has_www ? host_.substr(4) : "www." + host_;
        if (has_www == (options.www == service::Www::Remove) && has_host(other))
            return fmt::format("//{}:{}{}", other, public_port_, path_);
    }
    const auto found = std::ranges::find(options.redirects, path_.substr(0, path_.find('?')),
                                         &service::Redirect::from);
    return found == options.redirects.end() ? std::nullopt : std::optional(found->to);
}

bool SiteVisit::move_to_host(std::string_view scheme, std::string_view authority) {
    host_ = lower(take_until(authority, ':'));
    const bool wants_tls = scheme.empty() ? has_tls_ : equal_but_for_case(scheme, "https:");
    if (!has_host(host_) || !(wants_tls || scheme.empty() || equal_but_for_case(scheme, "http:")))
        return false;
    if (!wants_tls && has_tls_) return upgrades_http_ && authority.empty();
    const std::uint16_t implied =
        wants_tls ? service::standard_https_port : service::standard_http_port;
    return wants_tls == has_tls_ &&
           ascii::parse_integer<std::uint16_t>(authority).value_or(implied) == public_port_;
}

/// Returns false if the location is not served by this route.
bool SiteVisit::move_to(std::string_view location) {
    location = location.substr(0, location.find('#'));
    if (location.find(' ') != std::string_view::npos) return false;
    const std::size_t mark = location.find_first_of(":/?");
    const bool has_scheme = mark != std::string_view::npos && location[mark] == ':';
    const std::string_view scheme = location.substr(0, has_scheme ? mark + 1 : 0);
    location.remove_prefix(scheme.size());
    const std::string_view here = std::string_view(path_).substr(0, path_.find('?'));
    std::string target;
    if (skip(location, "//")) {
        const std::size_t end = std::min(location.find_first_of("/?"), location.size());
        if (!move_to_host(scheme, location.substr(0, end))) return false;
        location.remove_prefix(end);
        target = location.starts_with('/') ? "" : "/";
    } else if (has_scheme) {
        return false;
    } else if (location.empty() || location.starts_with('?')) {
        target = here;
    } else if (!location.starts_with('/')) {
        target = here.substr(0, here.rfind('/') + 1);
    }
    target += location;
    const std::size_t query = std::min(target.find('?'), target.size());
    const std::string path = service::normalized_request_path(target.substr(0, query));
    if (target.find("/.") < query) target.replace(0, query, path);
    path_ = std::move(target);
    const auto contains = [&path](std::string_view outer) {
        return service::is_path_within(service::without_slash(path), service::without_slash(outer));
    };
    return ascii::is_printable(path_) &&
           std::ranges::any_of(service::paths_of(application_), contains) &&
           std::ranges::none_of(other_paths_, contains);
}

}  // namespace scrimp::admin
