#include "app/api/router.h"

#include <unistd.h>

#include <fstream>
#include <stdexcept>
#include <vector>

#include <gtest/gtest.h>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>

#include "admin/http/http.h"
#include "app/api/streams.h"
#include "base/scratch_directory_test.h"
#include "runtime/http/http_talk_test.h"
#include "runtime/loop/loop_test.h"

namespace scrimp::app {
namespace {

using boost::asio::ip::tcp;
using runtime::HttpTalk;

/// A page that tells a number, and an action that adds one.
struct Desk : testing::Test {
    Desk() {
        router.get("/v1/number", [this](const admin::Request&) {
            return admin::Response{.body = std::to_string(number)};
        });
        router.post(
            "/v1/add",
            [this](const admin::Request&, const auto& reply) {
                ++number;
                reply->send({});
            },
            "/v1/number");
        router.get("/healthz", [](const admin::Request&) { return admin::Response{}; });
        router.open(path);
    }
    /// The first line of the answer.
    template <class Where>
    std::string ask(const Where& where, const std::string& line, const std::string& headers = "") {
        HttpTalk client(loop, where, line + " HTTP/1.1\r\n" + headers + "\r\n");
        EXPECT_TRUE(runtime::run_until(loop, [&] { return client.ended(); }));
        return client.answer().substr(0, client.answer().find("\r\n"));
    }

    void reread_token() {
        bool is_read = false;
        router.reread_token(files, [&] { is_read = true; });
        ASSERT_TRUE(runtime::run_until(loop, [&] { return is_read; }));
    }

    ScratchDirectory directory;
    std::string path = directory.path() / "admin.sock";
    std::string token_path = directory.path() / "admin-token";
    boost::asio::local::stream_protocol::endpoint here{path};
    boost::asio::io_context loop;
    runtime::FileThread files{loop, "the disk of a test", "it waits"};
    HttpRouter router{loop};
    int number = 7;
};

constexpr const char* ok = "HTTP/1.1 200 OK";

TEST_F(Desk, changes_nothing_that_is_not_as_it_was_read) {
    const std::string seven = "If-Match: " + admin::entity_tag("7") + "\r\n";
    EXPECT_EQ(ask(here, "POST /v1/add", seven), ok);
    EXPECT_EQ(ask(here, "POST /v1/add", seven), "HTTP/1.1 412 Precondition Failed");
    EXPECT_EQ(number, 8);
    EXPECT_EQ(ask(here, "POST /v1/add", "If-Match: *\r\n"), ok);
    EXPECT_EQ(ask(here, "POST /v1/add"), ok);
    EXPECT_EQ(number, 10);
    EXPECT_EQ(ask(here, "GET /v1/number", "If-None-Match: " + admin::entity_tag("10") + "\r\n"),
              "HTTP/1.1 304 Not Modified");
}

TEST_F(Desk, logs_an_exception_of_a_read_only_request_and_continues) {
    const auto broken = [](const auto&...) -> admin::Response { throw std::out_of_range("hash"); };
    router.get("/v1/page", broken);
    router.get_later("/v1/first-step", broken);
    router.get_later("/v1/later-step", [&](const admin::Request&, const auto& reply) {
        boost::asio::post(loop, read_only_step(reply, broken));
    });
    const Events events(loop);
    for (const std::string target : {"/v1/page", "/v1/first-step", "/v1/later-step"})
        EXPECT_EQ(ask(here, "GET " + target), "HTTP/1.1 500 Internal Server Error") << target;
    EXPECT_EQ(events.told_since(0).at(0), "a request failed because of a bug in Scrimp LB: hash");
    EXPECT_EQ(ask(here, "GET /v1/number"), ok);
}

TEST_F(Desk, answers_no_stranger_on_its_socket) {
    EXPECT_EQ(ask(here, "GET /v1/number", "Host: evil.example\r\n"), "HTTP/1.1 403 Forbidden");
    EXPECT_EQ(ask(here, "POST /v1/add", "Host: localhost\r\nOrigin: http://evil.example\r\n"),
              "HTTP/1.1 403 Forbidden");
    EXPECT_EQ(number, 7);
    EXPECT_EQ(ask(here, "GET /healthz", "Host: evil.example\r\n"), ok);
}

TEST_F(Desk, answers_over_tcp_who_bears_the_token_of_the_moment) {
    // The number is ours for as long as we hold it; who says so too may listen there.
    tcp::acceptor holder(loop);
    holder.open(tcp::v4());
    holder.set_option(boost::asio::socket_base::reuse_address(true));
    holder.bind({boost::asio::ip::address_v4::loopback(), 0});
    const tcp::endpoint there = holder.local_endpoint();
    std::ofstream(token_path) << "0123456789abcdef\n";
    ASSERT_EQ(::chmod(token_path.c_str(), 0600), 0);
    router.open(*parse_ip("127.0.0.1", there.port()), token_path);

    const std::string bearing = "Authorization: Bearer 0123456789abcdef\r\n";
    EXPECT_EQ(ask(there, "GET /v1/number", bearing), ok);
    EXPECT_EQ(ask(there, "GET /v1/number"), "HTTP/1.1 401 Unauthorized");
    EXPECT_EQ(ask(there, "GET /v1/nothing"), "HTTP/1.1 401 Unauthorized");
    EXPECT_EQ(ask(there, "GET /healthz"), ok);

    std::ofstream(token_path) << "too short";
    reread_token();
    EXPECT_EQ(ask(there, "GET /v1/number", bearing), ok);
    std::ofstream(token_path) << "fedcba9876543210\n";
    reread_token();
    EXPECT_EQ(ask(there, "GET /v1/number", bearing), "HTTP/1.1 401 Unauthorized");
    EXPECT_EQ(ask(there, "GET /v1/number", "Authorization: Bearer fedcba9876543210\r\n"), ok);
}

TEST_F(Desk, has_room_for_questions_however_many_follow_the_events) {
    Events events(loop);
    events.add_pages(router);
    const std::string follow = "GET /v1/events/follow HTTP/1.1\r\n\r\n";
    std::vector<std::unique_ptr<HttpTalk>> followers;
    for (std::size_t i = 0; i < event_followers_max; ++i) {
        followers.push_back(std::make_unique<HttpTalk>(loop, here, follow));
        ASSERT_TRUE(runtime::run_until(
            loop, [&] { return followers.back()->answer().starts_with("HTTP/1.1 200 "); }));
    }
    EXPECT_EQ(ask(here, "GET /v1/events/follow"), "HTTP/1.1 503 Service Unavailable");
    EXPECT_EQ(ask(here, "GET /v1/number"), ok);
    followers.back()->hang_up();
    followers.push_back(std::make_unique<HttpTalk>(loop, here, follow));
    EXPECT_TRUE(runtime::run_until(
        loop, [&] { return followers.back()->answer().starts_with("HTTP/1.1 200 "); }));
}

}  // namespace
}  // namespace scrimp::app
