#include "proxy/generator/input_note.h"

#include <gtest/gtest.h>

#include "base/lines.h"
#include "base/random.h"
#include "base/replace.h"
#include "proxy/engines.h"
#include "proxy/generator/verify.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

service::Application noted_application(std::string_view name, const char* options) {
    Json object = Json::parse(options);
    object.update({{"name", name},
                   {"listen-port", "443"},
                   {"application-port", "8080"},
                   {"protocol", "http"},
                   {"domains", {std::string(name) + ".example"}}});
    return service::parse_application(object).value();
}

class InputNote : public testing::TestWithParam<const char*> {
  protected:
    InputNote() {
        daemons_.ipv6 = false;
        daemons_.http3 = daemons_.knows_hybrid_keys = true;
        daemons_.proxy_version = 2'010'000;
        daemons_.challenge_socket.clear();
        daemons_.error_page = "<p>\n#:: input\n\"soon\"</p>";
        daemons_.away = {*service::Domain::parse("gone.example")};
        use_certificates(daemons_, std::make_shared<const Certificates>(
                                       std::vector<Certificate>(),
                                       Certificate{"",
                                                   "/c.pem",
                                                   "/c.pem",
                                                   "0123456789abcdef",
                                                   7,
                                                   {*service::Domain::parse("*.example")}}));
    }

    [[nodiscard]] std::string text_of(const service::RoutingTable& table,
                                      const RenderOptions& options) const {
        return generator_.render(table, options).value().text + input_note(table, options);
    }
    [[nodiscard]] std::string refusal_of(const std::string& text) const {
        const auto checked = check_rendering(generator_, text, configured_);
        return checked ? "" : checked.error().message;
    }

    const Generator& generator_ = *find_generator(GetParam());
    const RenderOptions configured_{.tls_chain_path = "/c.pem",
                                    .tls_key_path = "/c.pem",
                                    .challenge_socket = "/run/c.sock",
                                    .hold_socket = "/run/hold.sock",
                                    .target_path = "/etc/lb"};
    RenderOptions daemons_ = configured_;
    service::RoutingTable table_{
        .routes = {{noted_application("a", R"({"request-headers": {"X-A": "b c"}})"),
                    {{"m2", *parse_ip("::1", 81), 7}, {"m3", *parse_ip("10.0.0.1", 80)}}}},
        .closed = {noted_application("b", R"({"paths": ["/admin"]})")}};
};

TEST_P(InputNote, proves_a_text_whatever_the_daemon_has_found_out) {
    EXPECT_EQ(refusal_of(text_of(table_, daemons_)), "");
    EXPECT_EQ(refusal_of(text_of({}, configured_)), "");
}

TEST_P(InputNote, is_no_part_of_what_the_proxy_gets) {
    const std::string plain = generator_.render(table_, daemons_)->text;
    EXPECT_EQ(without_input_note(text_of(table_, daemons_)), plain);
    EXPECT_EQ(text_fingerprint(text_of(table_, daemons_)), fingerprint(plain));
    EXPECT_EQ(refusal_of(plain), "the text lacks the note of its routing table");
}

TEST_P(InputNote, proves_no_path_but_those_of_the_configuration) {
    for (const auto path : {&RenderOptions::access_log_path, &RenderOptions::challenge_socket,
                            &RenderOptions::tls_chain_path}) {
        RenderOptions options = configured_;
        options.*path = "/etc/shadow";
        options.tls_key_path = options.tls_chain_path;
        EXPECT_NE(refusal_of(text_of(table_, options)).find("is not one that the generator writes"),
                  std::string::npos);
    }
}

TEST_P(InputNote, proves_no_option_that_the_proxy_lacks) {
    const std::string text = generator_.render({}, configured_)->text;
    table_.routes[0].application = noted_application("a", "{}");
    table_.routes[0].application.protocol = service::Protocol::Udp;
    EXPECT_TRUE(refusal_of(text + input_note(table_, configured_)).starts_with("a: protocol"));
}

TEST_P(InputNote, lets_no_changed_byte_reach_the_proxy) {
    const std::string good = text_of(table_, daemons_);
    const std::size_t note_at = without_input_note(good).size();
    Random random(1);
    for (int round = 0; round < 600; ++round) {
        std::string text = good;
        const std::size_t at =
            round % 2 == 0 ? random.below(note_at) : note_at + random.below(good.size() - note_at);
        text[at] = static_cast<char>(random.below(256));
        if (refusal_of(text).empty()) {
            ASSERT_EQ(without_input_note(text), without_input_note(good)) << at;
        }
    }
}

TEST_P(InputNote, has_the_slots_of_caches_and_numbers_those_of_an_old_note) {
    table_.routes[0].cache = {.epoch = 11, .slot = 5, .is_failing = true};
    table_.offline = {{.application = noted_application("b", "{}"),
                       .upstreams = {},
                       .cache = {.epoch = 12, .slot = 3, .is_offline = true}}};
    std::string note = input_note(table_, configured_);
    const auto expect_same_caches = [&] {
        const service::RoutingTable read = read_input_note(note, daemons_).value();
        EXPECT_EQ(read.routes.at(0).cache, table_.routes[0].cache);
        EXPECT_EQ(read.offline.at(0).cache, table_.offline[0].cache);
    };
    expect_same_caches();
    replace_all(note, "11/5", "11");
    replace_all(note, "12/3", "12");
    table_.routes[0].cache.slot = 0;
    table_.offline[0].cache.slot = 1;
    expect_same_caches();
    replace_all(note, "offline 12", "offline 12/65536");
    EXPECT_FALSE(read_input_note(note, daemons_));
}

TEST_P(InputNote, proves_logins_with_and_without_their_note) {
    table_.routes[0].application =
        noted_application("a", R"({"forward-auth": {"application": "sso"}})");
    table_.routes.push_back({noted_application("sso", "{}"), table_.routes[0].upstreams});
    EXPECT_EQ(refusal_of(text_of(table_, daemons_)), "");
    table_.routes[0].login_upstreams = {table_.routes[0].upstreams[0]};
    table_.routes[0].login_tls = {"login.example:8443", true, "sso.host.example"};
    table_.routes[0].login_headers.emplace();
    table_.routes[1].lacks_login = true;
    table_.routes[1].login_headers = std::vector<std::string>{"x-a", "x-b"};
    EXPECT_EQ(refusal_of(text_of(table_, daemons_)), "");
    table_.routes[1].login_headers->emplace_back("x'y");
    EXPECT_NE(refusal_of(text_of(table_, daemons_)), "");
}

TEST_P(InputNote, proves_the_server_name_of_a_verified_target) {
    service::Application& site = table_.routes[0].application;
    site = noted_application("a", R"({"verify-backend": true, "tls-name": "app.host.example"})");
    site.protocol = service::Protocol::Https;
    EXPECT_EQ(site.options->tls_name, "app.host.example");
    EXPECT_EQ(refusal_of(text_of(table_, daemons_)), "");
}

TEST_P(InputNote, proves_routes_whose_requests_wait) {
    table_.routes[0].application =
        noted_application("a", R"({"forward-auth": {"application": "sso"}})");
    table_.routes.push_back({noted_application("sso", "{}"), table_.routes[0].upstreams});
    // An HAProxy process that is stopping always asks the gate, so those rules do not count.
    const auto holds_requests = [this] {
        const std::string text = text_of(table_, daemons_);
        for (std::string_view rest = text; !rest.empty();) {
            const std::string_view line = take_line(rest);
            if (line.find("hold.sock") != std::string_view::npos &&
                line.find(" unless FALSE || !{ stopping }") == std::string_view::npos) {
                return true;
            }
        }
        return false;
    };
    EXPECT_FALSE(holds_requests());
    table_.routes[0].is_login_held = table_.routes[1].is_held = true;
    EXPECT_TRUE(holds_requests());
    EXPECT_EQ(refusal_of(text_of(table_, daemons_)), "");
    daemons_.hold_socket = "/run/another.sock";
    EXPECT_NE(refusal_of(text_of(table_, daemons_)), "");
}

INSTANTIATE_TEST_SUITE_P(Engines, InputNote, testing::Values("haproxy", "caddy"));

}  // namespace
}  // namespace scrimp::proxy
