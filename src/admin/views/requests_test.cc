#include "admin/views/requests.h"

#include <gtest/gtest.h>

#include "base/ascii.h"
#include "base/random.h"

namespace scrimp::admin {
namespace {

std::string access_line(const std::string& uri, int status = 502) {
    return R"({"ts":1700000000.5,"request":{"client_ip":"203.0.113.9","method":"GET",)"
           R"("host":"Shop.example:443","uri":")" +
           uri +
           R"("},"upstream":"store/10.0.0.6:80, 10.0.0.7:80 : scrimp_store+retry","duration":0.012,"status":)" +
           std::to_string(status) + "}";
}

TEST(LoggedRequests, have_the_last_backend_that_was_tried) {
    const RequestFilter all(RequestQuery{});
    EXPECT_EQ(requests_text({.requests = {all(access_line("/cart")).value()}}),
              "2023-11-14T22:13:20Z 203.0.113.9 502 10.0.0.7:80 12 ms GET shop.example/cart\n");
}

TEST(LoggedRequests, are_found_by_domain_url_or_application) {
    const std::string line = access_line("/api?from=blog.example");
    for (const char* const site :
         {"SHOP.example", "https://shop.example/api/", "*.example", "store"})
        EXPECT_TRUE(RequestFilter(RequestQuery{.site = site})(line)) << site;
    for (const char* const site : {"blog.example", "shop.example/ap", "hop.example"})
        EXPECT_FALSE(RequestFilter(RequestQuery{.site = site})(line)) << site;
    const RequestFilter failures(RequestQuery{.failures_only = true});
    EXPECT_TRUE(failures(line));
    EXPECT_FALSE(failures(access_line(R"(/\"status\":500)", 200)));
}

TEST(LoggedRequests, are_found_by_visitor_and_status) {
    const std::string line = access_line(R"(/\"status\":200,\"client_ip\":\"192.0.2.1)", 404);
    for (const char* const visitor : {"203.0.113.9", "203.0.113.0/24", "::1,203.0.113.9"}) {
        EXPECT_TRUE(RequestFilter(RequestQuery{.visitor = visitor})(line)) << visitor;
        EXPECT_TRUE(RequestFilter(RequestQuery{.site = visitor})(line)) << visitor;
    }
    for (const char* const visitor : {"203.0.113.90", "192.0.2.1", "2001:db8::/32"}) {
        EXPECT_FALSE(RequestFilter(RequestQuery{.visitor = visitor})(line)) << visitor;
        EXPECT_FALSE(RequestFilter(RequestQuery{.site = visitor})(line)) << visitor;
    }
    for (const char* const status : {"404", "4xx", "4XX", "403,404", "4xx, 5xx"})
        EXPECT_TRUE(RequestFilter(RequestQuery{.status = status})(line)) << status;
    for (const char* const status : {"403", "200", "5xx", "403,5xx"})
        EXPECT_FALSE(RequestFilter(RequestQuery{.status = status})(line)) << status;
}

TEST(LoggedRequests, are_not_searched_with_an_invalid_filter) {
    EXPECT_TRUE(check_filters({.visitor = "2001:db8::7", .status = "5xx"}));
    EXPECT_FALSE(check_filters({.visitor = "example.com"}));
    for (const char* const status : {"4", "40x", "xxx", "4040", "44xx", "404,4", ","})
        EXPECT_FALSE(check_filters({.status = status})) << status;
}

TEST(LoggedRequests, say_if_the_log_does_not_reach_back_far_enough) {
    constexpr std::int64_t begin = 1'700'000'000;
    RequestList list{.begins_at_ms = begin * 1000};
    EXPECT_EQ(coverage_note(list, begin + 1), "the log has no matching requests");
    for (const std::int64_t since : {begin - 1, std::int64_t{0}}) {
        EXPECT_EQ(
            coverage_note(list, since),
            "the log has no matching requests, but it only goes back to 2023-11-14T22:13:20Z");
    }
    list.requests.emplace_back();
    EXPECT_EQ(coverage_note(list, begin - 1), "the log only goes back to 2023-11-14T22:13:20Z");
    EXPECT_EQ(coverage_note(list, 0), "");
}

TEST(LoggedRequests, stay_one_line_of_text_whatever_the_log_has) {
    const RequestFilter all(RequestQuery{});
    const std::string hostile = access_line("/\\u001b[2J\\n\x9b\xff");
    ASSERT_TRUE(all(hostile));
    Random random(1);
    for (int round = 0; round < 3000; ++round) {
        std::string line = hostile;
        line[random.below(line.size())] = static_cast<char>(random.next());
        const RequestList list{.requests = {all(line).value_or(LoggedRequest{})}};
        ASSERT_TRUE(ascii::is_printable(request_text(list.requests[0]))) << round;
        ASSERT_TRUE(parse_struct<RequestList>(requests_json(list))) << round;
    }
}

}  // namespace
}  // namespace scrimp::admin
