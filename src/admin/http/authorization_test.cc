#include "admin/http/authorization.h"

#include <gtest/gtest.h>

#include "admin/http/http.h"

namespace scrimp::admin {
namespace {

using Headers = std::map<std::string, std::string>;

/// The reason of the refusal, as the body has it; empty if there is none.
std::string refusal(const Request& request) {
    const auto refused = refuse_stranger(request);
    if (!refused) return {};
    const std::string before = "\"reason\":\"";
    const std::size_t from = refused->body.find(before) + before.size();
    return refused->body.substr(from, refused->body.find('"', from) - from);
}

std::string on_the_socket(Headers headers) {
    return refusal({.headers = std::move(headers), .trusted = true});
}

std::string over_tcp(Headers headers, bool trusted = true) {
    return refusal(
        {.headers = std::move(headers), .from = parse_ip("10.0.0.7").value(), .trusted = trusted});
}

TEST(Strangers, on_the_socket_call_us_by_a_name_that_they_own) {
    for (const char* host : {"", "localhost", "LocalHost:9990", "127.0.0.1", "10.0.0.5:80", "[::1]",
                             "[::1]:9990", "scrimplb"}) {
        EXPECT_EQ(on_the_socket({{"host", host}}), "") << host;
    }
    EXPECT_EQ(on_the_socket({}), "");
    for (const char* host : {"evil.example", "evil.example:9990", "localhost.evil.example", "[",
                             "127.0.0.1.evil.example", "[::1].evil.example", "[::1", "x"}) {
        EXPECT_EQ(on_the_socket({{"host", host}}), reason::foreign_host) << host;
    }
    EXPECT_EQ(over_tcp({{"host", "lb.example:9990"}}), "") << "there the token tells";
}

TEST(Strangers, ask_by_way_of_an_operators_browser) {
    const auto asks = [](const std::string& origin, const std::string& site) {
        Headers headers{{"host", "localhost:9990"}};
        if (!origin.empty()) headers["origin"] = origin;
        if (!site.empty()) headers["sec-fetch-site"] = site;
        return on_the_socket(std::move(headers));
    };
    EXPECT_EQ(asks("http://localhost:9990", "same-origin"), "");
    EXPECT_EQ(asks("http://LOCALHOST:9990", ""), "");
    EXPECT_EQ(asks("", "none"), "");
    EXPECT_EQ(asks("http://evil.example", ""), reason::cross_site);
    EXPECT_EQ(asks("null", ""), reason::cross_site);
    EXPECT_EQ(asks("http://localhost:3000", "same-site"), reason::cross_site);
    EXPECT_EQ(asks("", "cross-site"), reason::cross_site);
    EXPECT_EQ(asks("", "same-site"), reason::cross_site);
    EXPECT_EQ(on_the_socket({{"origin", "http://localhost"}}), reason::cross_site) << "no Host";
    EXPECT_EQ(over_tcp({{"host", "lb.example"}, {"origin", "https://lb.example"}}), "");
    EXPECT_EQ(over_tcp({{"host", "lb.example"}, {"origin", "https://evil.example"}}),
              reason::cross_site);
}

TEST(Strangers, have_no_token) {
    EXPECT_EQ(over_tcp({}, false), reason::no_token);
    EXPECT_EQ(over_tcp({{"authorization", "Bearer x"}}, false), reason::wrong_token);
    const auto refused = refuse_stranger({.from = parse_ip("10.0.0.7").value()});
    EXPECT_EQ(refused->status, 401);
    EXPECT_EQ(refused->headers.at("WWW-Authenticate"), "Bearer realm=\"scrimplb\"");
}

TEST(Strangers, do_not_guess_a_token) {
    const auto bears = [](const std::string& authorization) {
        return bears_token({.headers = {{"authorization", authorization}}}, "0123456789abcdef");
    };
    EXPECT_TRUE(bears("Bearer 0123456789abcdef"));
    EXPECT_TRUE(bears("bearer 0123456789abcdef"));
    for (const char* wrong :
         {"", "Bearer", "Bearer ", "Bearer 0123456789abcdeF", "Bearer 0123456789abcde",
          "Bearer 0123456789abcdef0", "Basic 0123456789abcdef", "0123456789abcdef"}) {
        EXPECT_FALSE(bears(wrong)) << wrong;
    }
    EXPECT_FALSE(bears_token({}, "0123456789abcdef"));
    EXPECT_FALSE(bears_token({.headers = {{"authorization", "Bearer "}}}, ""));
}

TEST(Strangers, may_see_whether_we_are_well) {
    for (const char* path : {"/", "/troubleshooting", "/healthz", "/readyz"}) {
        EXPECT_TRUE(is_for_everybody(path)) << path;
    }
    for (const char* path : {"", "/v1/status", "/readyz/", "//"}) {
        EXPECT_FALSE(is_for_everybody(path)) << path;
    }
}

}  // namespace
}  // namespace scrimp::admin
