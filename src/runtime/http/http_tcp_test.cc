#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "runtime/http/http_talk_test.h"
#include "runtime/http/server.h"
#include "runtime/loop/loop_test.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

using boost::asio::ip::tcp;

/// Trusts who says "friend"; keeps who asks for /held waiting.
struct HttpOverTcp : testing::Test {
    HttpOverTcp() {
        auto made = HttpServer::listen(
            loop, *parse_ip("127.0.0.1"),
            [](const admin::Request& request) { return request.headers.contains("friend"); },
            [this](const admin::Request& request, std::shared_ptr<HttpReply> reply) {
                asked.push_back(request);
                if (request.path == "/held") return held.push_back(std::move(reply));
                reply->send({.headers = {{"ETag", "\"x\""}}});
            });
        EXPECT_TRUE(made.has_value()) << made.error().message;
        server = *std::move(made);
        here = tcp::endpoint(boost::asio::ip::address_v4::loopback(), server->port());
    }
    std::string ask(const std::string& words) {
        HttpTalk client(loop, here, words);
        EXPECT_TRUE(run_until(loop, [&] { return client.ended(); }));
        return client.answer();
    }

    boost::asio::io_context loop;
    std::vector<admin::Request> asked;
    std::vector<std::shared_ptr<HttpReply>> held;
    std::unique_ptr<HttpServer> server;
    tcp::endpoint here;
};

TEST_F(HttpOverTcp, tells_where_a_request_came_from_and_whether_it_is_trusted) {
    const std::string answer = ask("GET / HTTP/1.1\r\nFriend: yes\r\n\r\n");
    EXPECT_TRUE(answer.starts_with("HTTP/1.1 200 OK\r\n")) << answer;
    EXPECT_NE(answer.find("ETag: \"x\"\r\n"), std::string::npos);
    ask("GET / HTTP/1.1\r\n\r\n");
    ASSERT_EQ(asked.size(), 2U);
    EXPECT_EQ(asked[0].from->ip_text(), "127.0.0.1");
    EXPECT_EQ(asked[0].user, std::nullopt);
    EXPECT_TRUE(asked[0].trusted);
    EXPECT_FALSE(asked[1].trusted);
}

TEST_F(HttpOverTcp, lets_a_client_read_the_refusal_of_what_it_still_sends) {
    const std::string body(http_body_bytes_max + 1, 'x');
    const std::string answer = ask(
        "POST / HTTP/1.1\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    EXPECT_TRUE(answer.starts_with("HTTP/1.1 413 ")) << answer;
}

TEST_F(HttpOverTcp, keeps_no_place_for_strangers_whatever_they_ask) {
    std::vector<std::unique_ptr<HttpTalk>> strangers;
    constexpr std::size_t places = http_connections_max + http_newcomers_max;
    for (std::size_t i = 0; i < places + 5; ++i) {
        strangers.push_back(std::make_unique<HttpTalk>(
            loop, here, i % 2 == 0 ? "GET /held HTTP/1.1\r\n\r\n" : "GET"));
    }
    EXPECT_TRUE(ask("GET / HTTP/1.1\r\nFriend: yes\r\n\r\n").starts_with("HTTP/1.1 200 "));
    const auto left =
        std::ranges::count_if(strangers, [](const auto& stranger) { return !stranger->ended(); });
    EXPECT_LT(left, places);
}

TEST_F(HttpOverTcp, keeps_the_places_of_who_is_trusted) {
    std::vector<std::unique_ptr<HttpTalk>> friends;
    for (std::size_t i = 0; i < http_connections_max; ++i) {
        friends.push_back(
            std::make_unique<HttpTalk>(loop, here, "GET /held HTTP/1.1\r\nFriend: yes\r\n\r\n"));
    }
    ASSERT_TRUE(run_until(loop, [&] { return held.size() == http_connections_max; }));
    EXPECT_TRUE(ask("GET / HTTP/1.1\r\nFriend: yes\r\n\r\n").starts_with("HTTP/1.1 503 "));
    EXPECT_FALSE(std::ranges::any_of(friends, [](const auto& each) { return each->ended(); }));
}

TEST_F(HttpOverTcp, says_why_an_address_cannot_be_had) {
    const auto second = HttpServer::listen(
        loop, *parse_ip("127.0.0.1", server->port()), [](const admin::Request&) { return true; },
        nullptr);
    ASSERT_FALSE(second.has_value());
    EXPECT_EQ(second.error().message, "Address already in use");
}

TEST(Clock, tells_the_same_of_a_moment_each_time) {
    const Instant start = now();
    const auto told = [start] {
        std::vector<std::int64_t> seconds;
        for (int i = 0; i < 100'000; ++i) {
            seconds.push_back(unix_seconds(start + i * std::chrono::microseconds{10}));
        }
        return seconds;
    };
    EXPECT_EQ(told(), told());
    EXPECT_LE(std::abs(unix_seconds(start) - unix_seconds()), 10);
}

}  // namespace
}  // namespace scrimp::runtime
