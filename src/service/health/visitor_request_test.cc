#include "service/health/visitor_request.h"

#include <map>

#include <gtest/gtest.h>

#include "service/application/options_json.h"
#include "service/queries/list_fixture_test.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

Application shop_with(const char* options) {
    Application shop = make_applications("shop", 1).front();
    shop.listen_port = 443;
    shop.options = SharedOptions(parse_options(Json::parse(options)).value());
    return shop;
}

std::map<std::string, std::string> by_name(const Check& check) {
    std::map<std::string, std::string> headers;
    for (const CheckHeader& each : check.headers) headers[each.name] = each.value;
    return headers;
}

TEST(VisitorRequest, asks_for_the_root_with_the_headers_that_the_proxy_sends) {
    const Application shop = shop_with(
        R"({"paths": ["/api"], "host-header": "inner", "request-headers": {"x-key": "1"}})");
    const Check check = visitor_request(shop, "test").value_or(Check());
    EXPECT_EQ(check.path, "/");
    EXPECT_EQ(check.host, "inner");
    EXPECT_EQ(by_name(check)["X-Forwarded-Proto"], "https");
    EXPECT_EQ(by_name(check)["X-Forwarded-Host"], shop.domains.front().text());
    EXPECT_EQ(by_name(check)["x-key"], "1");
}

TEST(VisitorRequest, spares_a_target_whose_root_is_the_sites_own_path) {
    const Application open = shop_with(R"({"paths": ["/hook"], "strip-prefix": true})");
    EXPECT_FALSE(allows_unasked_request(open));
    EXPECT_TRUE(visitor_request(open, "test"));
    EXPECT_FALSE(visitor_request(
        shop_with(R"({"paths": ["/hook"], "strip-prefix": true, "allow": ["10.0.0.1/32"]})"),
        "test"));
    EXPECT_TRUE(allows_unasked_request(shop_with(R"({"paths": ["/hook"]})")));
}

TEST(VisitorRequest, does_not_send_request_headers_to_an_unverified_host_name) {
    const auto checked = [](const std::string& members) {
        const std::string options = R"({"request-headers": {"x-key": "1"}, )" + members + "}";
        return with_proxy_headers({.kind = CheckKind::Http, .tls = true},
                                  shop_with(options.c_str()));
    };
    const Check named = checked(R"("application-host": "app.example")");
    EXPECT_FALSE(by_name(named).contains("x-key"));
    EXPECT_EQ(named.statuses.back(), (StatusRange{400, 499}));
    for (const char* const members :
         {R"("application-host": "10.0.0.8")", R"("application-host": "localhost")",
          R"("application-host": "app.example", "verify-backend": false)"}) {
        EXPECT_EQ(by_name(checked(members))["x-key"], "1") << members;
        EXPECT_EQ(checked(members).statuses, Check().statuses) << members;
    }
}

TEST(VisitorRequest, keeps_the_headers_of_a_configured_check) {
    const Check check = with_proxy_headers(
        {.kind = CheckKind::Http, .headers = {{"x-forwarded-proto", "http"}}}, shop_with("{}"));
    EXPECT_EQ(by_name(check)["x-forwarded-proto"], "http");
    EXPECT_FALSE(by_name(check).contains("X-Forwarded-Proto"));
}

}  // namespace
}  // namespace scrimp::service
