#include "admin/reach/site_visit.h"

#include <functional>

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

using Kind = VisitResult::Kind;

service::Route visited_route(const std::string& name, service::Options options = {}) {
    return {{.name = *service::Name::parse(name),
             .listen_port = 443,
             .application_port = 8080,
             .domains = {*service::Domain::parse("shop.example"),
                         *service::Domain::parse("www.shop.example")},
             .options = service::SharedOptions(std::move(options))},
            {{"b1", *parse_endpoint("10.0.0.2:8080")}}};
}

struct VisitTrace {
    VisitResult result;
    std::vector<std::string> requests;
};

/// `respond` returns the head after "HTTP/1.1 ".
VisitTrace trace_visit(std::vector<service::Route> routes,
                       const std::function<std::string(const service::Check&)>& respond) {
    const service::RoutingTable table{.routes = std::move(routes)};
    auto visit = SiteVisit::begin(table, {"shop", *parse_endpoint("10.0.0.2:8080")}, {}).value();
    VisitTrace trace;
    while (true) {
        const service::Check check = visit.request();
        trace.requests.push_back(check.host + check.path);
        const auto result = visit.handle_outcome(
            service::judge_check_answer(check, "HTTP/1.1 " + respond(check) + "\r\n\r\n").value());
        if (result) return {*result, trace.requests};
    }
}

std::function<std::string(const service::Check&)> redirect_once(const std::string& location) {
    return [location, is_first = true](const service::Check&) mutable {
        return std::exchange(is_first, false) ? "302 Found\r\nLocation: " + location : "200 OK";
    };
}

TEST(SiteVisit, follows_the_redirects_of_its_own_site) {
    for (const auto& [location, request] :
         {std::pair("/login?next=/", "shop.example/login?next=/"),
          std::pair("en/../de#top", "shop.example/de"),
          std::pair("HTTPS://WWW.shop.example", "www.shop.example/"),
          std::pair("http://shop.example/a", "shop.example/a")}) {
        const VisitTrace trace = trace_visit({visited_route("shop")}, redirect_once(location));
        EXPECT_EQ(trace.requests.back(), request);
        EXPECT_EQ(trace.result.status, 200);
    }
}

TEST(SiteVisit, ends_at_another_domain_port_or_route) {
    for (const char* location : {"https://auth.example/", "//shop.example.evil/", "/admin/users",
                                 "https://shop.example:8443/", "ftp://shop.example/", "mailto:a",
                                 "https://shop.example@evil.example/", "/x/../admin"}) {
        const VisitTrace trace =
            trace_visit({visited_route("shop"), visited_route("shop", {.paths = {"/admin"}})},
                        redirect_once(location));
        EXPECT_EQ(trace.requests, std::vector<std::string>{"shop.example/"}) << location;
        EXPECT_EQ(trace.result.kind, Kind::Response);
    }
}

TEST(SiteVisit, finds_loops_that_involve_the_proxy) {
    const auto always = [](const std::string& location) {
        return [location](const service::Check&) { return "301 Moved\r\nlocation: " + location; };
    };
    EXPECT_EQ(trace_visit({visited_route("shop")}, always("http://shop.example/")).result.kind,
              Kind::RedirectLoop);
    const VisitTrace trace = trace_visit({visited_route("shop", {.www = service::Www::Add})},
                                         always("https://shop.example/"));
    EXPECT_EQ(trace.result.kind, Kind::RedirectLoop);
    EXPECT_EQ(trace.requests.front(), "www.shop.example/");
}

TEST(SiteVisit, returns_cookies_as_a_browser_does) {
    const VisitTrace trace = trace_visit({visited_route("shop")}, [](const service::Check& check) {
        const bool has_cookie =
            std::ranges::count(check.headers, service::CheckHeader{"Cookie", "seen=1"}) > 0;
        return has_cookie ? "200 OK" : "302 Found\r\nSet-Cookie: seen=1; Path=/\r\nLocation: /";
    });
    EXPECT_EQ(trace.result.status, 200);
}

TEST(SiteVisit, expects_a_rejection_if_it_lacks_a_visitors_identity) {
    const auto reject = [](const service::Check&) { return "403 Forbidden"; };
    EXPECT_EQ(trace_visit({visited_route("shop")}, reject).result.status, 403);
    EXPECT_EQ(trace_visit({visited_route("shop", {.client_ca = "PEM"})}, reject).result.status,
              401);
}

TEST(SiteVisit, never_requests_the_path_of_a_site) {
    const VisitTrace trace =
        trace_visit({visited_route("shop", {.paths = {"/hook"}})}, redirect_once("/hook"));
    EXPECT_EQ(trace.requests, std::vector<std::string>{"shop.example/"});
    EXPECT_FALSE(trace.result.is_front_page);
    const service::RoutingTable stripped{
        .routes = {visited_route("shop", {.paths = {"/hook"}, .strip_prefix = true})}};
    EXPECT_FALSE(SiteVisit::begin(stripped, {"shop", *parse_endpoint("10.0.0.2:8080")}, {}));
}

}  // namespace
}  // namespace scrimp::admin
