#include "proxy/generator/traffic.h"

#include <cmath>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "proxy/caddy/logs.h"
#include "proxy/haproxy/logs.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/traffic_reader.h"
#include "proxy/nginx/verify.h"

namespace scrimp::proxy {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr const char* one_endpoint = "10.0.0.1:80";
constexpr const char* two_endpoint = "[fd00::7]:8080";

service::Route counted_route(std::string_view name, std::uint16_t port = 443) {
    service::Route route{.application = {.name = *service::Name::parse(name),
                                         .listen_port = port,
                                         .application_port = 80,
                                         .protocol = service::Protocol::Http,
                                         .domains = {*service::Domain::parse(name)}},
                         .upstreams = {}};
    for (const char* endpoint : {one_endpoint, two_endpoint}) {
        route.upstreams.push_back({.member_name = "b", .endpoint = *parse_endpoint(endpoint)});
    }
    return route;
}

/// A proxy with two applications, and what it tells.
struct Counted {
    explicit Counted(const TrafficSource& source)
        : names(source.names), reader(source.make_reader()) {
        set({counted_route("Shop"), counted_route("web")});
    }

    void set(std::vector<service::Route> routes) {
        table.routes = std::move(routes);
        const Routes all = routes_of(table);
        traffic.set_routes(all, names(all));
    }
    void hear(std::string_view text) { reader->read(now, text, traffic); }
    [[nodiscard]] TrafficFigures of(const std::string& name) const {
        return traffic.figures(now, name, 443).value_or(TrafficFigures{.requests = 999});
    }
    [[nodiscard]] TrafficFigures of(const std::string& name, std::string_view endpoint) const {
        return traffic.figures(now, name, 443, endpoint).value_or(TrafficFigures{.requests = 999});
    }

    std::vector<std::string> (*names)(const Routes&);
    std::unique_ptr<TrafficReader> reader;
    service::RoutingTable table;
    Instant now{seconds{100'000}};
    TrafficCounts traffic{now};
};

std::string nginx_line(const std::string& words, int requests = 1) {
    return "<190>Dec 21 15:10:45 scrimp: " + std::to_string(requests) + "|" + words;
}

TEST(ProxyTraffic, keeps_bytes_and_client_errors_of_a_site_with_several_routes) {
    Counted counted(nginx_traffic());
    counted.hear(nginx_line("scrimp_web|404|10.0.0.1:80|404|0.004|250", 100));
    counted.set({counted_route("web"), counted_route("web")});
    EXPECT_EQ(counted.of("web").client_errors, 100U);
    EXPECT_EQ(counted.of("web").bytes, 25'000U);
    EXPECT_EQ(counted.of("web", one_endpoint).timed, 100U);
}

/// Reports `count` requests for "web", with this status and last field.
void hear_cache(Counted& counted, int count, const std::string& field, int status = 200) {
    for (int i = 0; i < count; ++i) {
        counted.hear(nginx_line(
            fmt::format("scrimp_web|{0}|127.85.0.1:80|{0}|0.004|250|{1}", status, field)));
    }
}

TEST(ProxyTraffic, counts_only_copies_as_cached) {
    Counted counted(nginx_traffic());
    for (const char* field : {"MISS ", "EXPIRED private", "BYPASS ", " cookie", " ", "origin"})
        hear_cache(counted, 1, field);
    EXPECT_EQ(counted.of("web").since_copy, std::nullopt);
    for (const char* field : {"HIT ", "STALE cookie", "UPDATING "}) hear_cache(counted, 1, field);
    counted.now += seconds{7};
    EXPECT_EQ(counted.of("web").requests, 8U);
    EXPECT_EQ(counted.of("web").cached, 3U);
    EXPECT_EQ(counted.of("web").since_copy, seconds{7});
}

TEST(ProxyTraffic, names_a_reason_only_while_next_to_nothing_is_cached) {
    Counted counted(nginx_traffic());
    const auto reason = [&counted] { return counted.of("web").uncached_reason; };
    hear_cache(counted, 50, " ");
    hear_cache(counted, 50, "MISS status", 404);
    hear_cache(counted, 19, "MISS private");
    EXPECT_EQ(reason(), CacheOutcome::Unknown) << "POSTs and errors do not count";
    hear_cache(counted, 1, "HIT ");
    hear_cache(counted, 5, " cookie");
    EXPECT_EQ(reason(), CacheOutcome::Private) << "a test request does not hide the reason";
    hear_cache(counted, 100, "HIT ");
    hear_cache(counted, 500, " cookie");
    EXPECT_EQ(reason(), CacheOutcome::Unknown) << "an author is logged in";
    hear_cache(counted, 2000, " header");
    EXPECT_EQ(reason(), CacheOutcome::Header);
    service::Route emptied = counted_route("web");
    emptied.cache.epoch = 2;
    counted.set({emptied});
    EXPECT_EQ(reason(), CacheOutcome::Unknown);
    EXPECT_EQ(counted.of("web").since_copy, std::nullopt);
}

TEST(ProxyTraffic, does_not_count_the_test_request_of_a_command) {
    Counted counted(nginx_traffic());
    counted.hear("scrimp: 1|scrimp_web|500|10.0.0.1:80|500|0.004|170|own");
    EXPECT_EQ(counted.of("web").requests, 0U);
}

TEST(ProxyTraffic, counts_requests_and_attempts_of_nginx) {
    Counted counted(nginx_traffic());
    counted.hear(nginx_line("http://scrimp_shop|200|10.0.0.1:80|200|0.004"));
    counted.hear(nginx_line("scrimp_shop|200|10.0.0.1:80, [fd00::7]:8080|502, 200|-, 0.006"));
    counted.hear(nginx_line("scrimp_shop|503|10.0.0.1:80 : [fd00::7]:8080|502 : 504|- : -"));
    counted.hear(nginx_line("scrimp_shop|499|10.0.0.1:80|-|-"));
    EXPECT_EQ(counted.of("Shop").requests, 4U);
    EXPECT_EQ(counted.of("Shop").errors, 1U);
    EXPECT_EQ(counted.of("Shop", one_endpoint).requests, 4U);
    EXPECT_EQ(counted.of("Shop", one_endpoint).errors, 2U);
    EXPECT_EQ(counted.of("Shop", two_endpoint).requests, 2U);
    EXPECT_EQ(counted.of("Shop", two_endpoint).errors, 1U);
    EXPECT_EQ(counted.of("web").requests, 0U);
}

TEST(ProxyTraffic, notes_writes_on_kept_http1_connections) {
    Counted counted(nginx_traffic());
    const auto is_noted = [&counted](const std::string& request, Duration later = {}) {
        counted.hear("scrimp: " + request + "|scrimp_web|200|10.0.0.1:80|200|0.004");
        return counted.traffic.has_kept_writes(counted.now + later);
    };
    for (const char* other : {"1 GET 2", "1 HEAD 2", "1 POST 1", "1 POST h22", "1 POST"}) {
        EXPECT_FALSE(is_noted(other)) << other;
    }
    EXPECT_EQ(counted.of("web").requests, 5U);
    EXPECT_TRUE(is_noted("1 POST 2"));
    EXPECT_FALSE(is_noted("1 POST 3", std::chrono::seconds{3}));
    EXPECT_TRUE(is_noted("100 GET 4", std::chrono::seconds{30})) << "a sample omits most writes";
}

TEST(ProxyTraffic, reports_what_may_have_changed_a_backends_data) {
    Counted counted(nginx_traffic());
    bool has_written = false;
    counted.traffic.set_observer(
        [&](const auto&, const auto& outcomes) { has_written = outcomes.may_have_written; });
    const auto writes = [&](const char* method, const char* status) {
        counted.hear(fmt::format("scrimp: 1 {}|scrimp_web|200|10.0.0.1:80|{}|0.1", method, status));
        return has_written;
    };
    for (const char* status : {"200", "303", "500", "502", "-"}) {
        EXPECT_TRUE(writes("POST", status)) << status;
        EXPECT_FALSE(writes("GET", status)) << status;
    }
    EXPECT_TRUE(writes("GET", "101"));
    EXPECT_FALSE(writes("POST", "404"));
    EXPECT_TRUE(writes("", "200")) << "an older configuration does not report the method";
}

TEST(ProxyTraffic, ignores_what_it_does_not_know) {
    Counted counted(nginx_traffic());
    for (const char* words : {"|404|-|-|-", "scrimp_other|200|10.0.0.1:80|200|0.1", "", "|", "web",
                              "scrimp_web|", "scrimp_web|600000000000|x, y : |,|nan"}) {
        counted.hear(nginx_line(words));
        counted.hear(words);
    }
    EXPECT_EQ(counted.of("web").requests, 2U);
    EXPECT_EQ(counted.of("web").errors, 0U);
    EXPECT_EQ(counted.of("web", one_endpoint).requests, 0U);
    EXPECT_FALSE(counted.traffic.figures(counted.now, "other", 443));
}

TEST(ProxyTraffic, has_each_request_of_a_sample_stand_for_others) {
    Counted counted(nginx_traffic());
    for (int i = 0; i < 50; ++i) {
        counted.hear(nginx_line("scrimp_web|200|10.0.0.1:80, [fd00::7]:8080|502, 200|-, 0.5", 50));
        counted.hear(nginx_line("scrimp_web|500|10.0.0.1:80|500|0.004"));
    }
    EXPECT_EQ(counted.of("web").requests, 2550U);
    EXPECT_EQ(counted.of("web").errors, 50U);
    EXPECT_EQ(counted.of("web", one_endpoint).errors, 2550U);
    EXPECT_EQ(counted.of("web", two_endpoint).requests, 2500U);
    EXPECT_NEAR(*counted.of("web").median, 0.5, 0.06);
    EXPECT_TRUE(counted.of("web").is_sample);
    counted.now += seconds{60};
    counted.hear(nginx_line("scrimp_web|200|10.0.0.1:80|200|0.004"));
    EXPECT_FALSE(counted.of("web").is_sample);
}

TEST(TrafficVolume, is_high_while_a_second_has_many_requests) {
    TrafficVolume volume;
    Instant now{seconds{100'000}};
    volume.add(now, told_each_max);
    EXPECT_FALSE(volume.is_high());
    volume.add(now += milliseconds{100}, told_each_max);
    volume.add(now += milliseconds{100}, 1);
    EXPECT_TRUE(volume.is_high());
    volume.add(now += seconds{1}, 0);
    EXPECT_TRUE(volume.is_high());
    volume.add(now += seconds{1}, told_each_max / sample_scale + 1);
    EXPECT_TRUE(volume.is_high());
    volume.add(now += milliseconds{900}, told_each_max / sample_scale);
    EXPECT_TRUE(volume.is_high());
    volume.add(now += milliseconds{100}, 0);
    EXPECT_FALSE(volume.is_high());
}

/// As Caddy logs a request, with what is read of it.
std::string caddy_line(const std::string& logger, const std::string& user) {
    return R"({"level":"info","logger":"http.log.access.scrimp_traffic)" + logger +
           R"(","msg":"handled request","user_id":")" + user + R"(","size":6,"status":200})";
}

TEST(ProxyTraffic, counts_requests_of_caddy) {
    Counted counted(caddy_traffic());
    counted.hear(caddy_line("", "web:443|10.0.0.1:80|4.5"));
    counted.hear(caddy_line(".web:443", "web:443||"));
    counted.hear(caddy_line(".web:443", "joe"));
    counted.hear(caddy_line("", "joe"));
    counted.hear(caddy_line("", ""));
    EXPECT_EQ(counted.of("web").requests, 3U);
    EXPECT_EQ(counted.of("web", one_endpoint).requests, 1U);
    EXPECT_DOUBLE_EQ(*counted.of("web").mean, 0.0045);
}

TEST(ProxyTraffic, tells_the_last_minute) {
    Counted counted(nginx_traffic());
    for (int i = 1; i <= 100; ++i) {
        counted.now += milliseconds{500};
        const std::string status = i % 10 == 0 ? "500" : "200";
        const std::string ms = std::to_string(1000 + i).substr(1);
        counted.hear(nginx_line("scrimp_web|" + status + "|10.0.0.1:80|" + status + "|0." + ms));
    }
    const TrafficFigures figures = counted.of("web");
    EXPECT_DOUBLE_EQ(figures.per_second, 2);
    EXPECT_DOUBLE_EQ(figures.error_share, 0.1);
    // Latencies are those of this half minute and the one before: the last 61.
    EXPECT_NEAR(*figures.median, 0.070, 0.009);
    EXPECT_NEAR(*figures.p95, 0.097, 0.012);
    EXPECT_NEAR(*figures.mean, 0.070, 0.001);
    EXPECT_EQ(figures.steps.back(), TrafficStep({.requests = 1, .errors = 1}));
    EXPECT_EQ(figures.steps[traffic_steps - 2], TrafficStep({.requests = 20, .errors = 2}));

    counted.now += seconds{70};
    EXPECT_EQ(counted.of("web").per_second, 0);
    EXPECT_FALSE(counted.of("web").median);
    EXPECT_EQ(counted.of("web").requests, 100U);
    EXPECT_EQ(counted.of("web").steps[traffic_steps - 9], figures.steps[traffic_steps - 2]);
    counted.now += seconds{3600};
    EXPECT_EQ(counted.of("web").steps, std::vector<TrafficStep>(traffic_steps));
    counted.hear(nginx_line("scrimp_web|200|10.0.0.1:80|200|0.001"));
    EXPECT_EQ(counted.of("web").steps.back().requests, 1U);
    EXPECT_EQ(counted.of("web").steps.front().requests, 0U);
}

TEST(ProxyTraffic, keeps_figures_when_the_table_changes) {
    Counted counted(nginx_traffic());
    counted.hear(nginx_line("scrimp_web|200|10.0.0.1:80|200|0.001"));
    service::Route lone = counted_route("web");
    lone.upstreams.pop_back();
    counted.set({counted_route("shop", 8443), lone, counted_route("web", 8443)});
    counted.hear(nginx_line("scrimp_web_2|200|10.0.0.1:80|200|0.001"));
    EXPECT_EQ(counted.of("web").requests, 1U);
    EXPECT_EQ(counted.of("web", one_endpoint).requests, 1U);
    EXPECT_FALSE(counted.traffic.figures(counted.now, "web", 443, two_endpoint));
    EXPECT_EQ(counted.traffic.figures(counted.now, "web", 8443)->requests, 1U);
    EXPECT_FALSE(counted.traffic.figures(counted.now, "Shop", 443));
}

/// As HAProxy writes it, with the columns that matter.
std::string stat(int process, const std::string& lines) {
    return "Name: HAProxy\nPid: " + std::to_string(process) +
           "\n\n# pxname,svname,stot,econ,eresp,wretr,wredis,hrsp_5xx,rtime,addr,mode,\n" + lines +
           "\n";
}

TEST(ProxyTraffic, finds_the_latency_of_the_latest_requests_in_haproxys_moving_average) {
    for (const double real_ms : {1.0, 300.0, 1000.0}) {
        Counted counted(haproxy_traffic());
        double average = 1;
        for (int requests = 5000; requests <= 5030; ++requests) {
            counted.hear(stat(7, fmt::format("scrimp_web,BACKEND,{},0,0,0,0,0,{},,http,\n",
                                             requests, std::ceil(average))));
            average += (real_ms - average) / 512;
        }
        EXPECT_NEAR(*counted.of("web").mean * 1000, real_ms, 1 + real_ms / 4);
    }
}

TEST(ProxyTraffic, counts_what_haproxy_has_served_since_the_last_question) {
    Counted counted(haproxy_traffic());
    const std::string first =
        "scrimp_web,s1,10,0,0,0,0,1,24,10.0.0.1:80,http,\nscrimp_web,BACKEND,10,0,0,0,0,1,24,,http,"
        "\n";
    counted.hear(stat(7, first));
    EXPECT_EQ(counted.of("web").requests, 0U);  // From before the start.
    counted.hear(stat(7,
                      "scrimp_web,s1,15,0,0,0,2,2,20,10.0.0.1:80,http,\n"
                      "scrimp_web,s2,2,0,0,0,0,0,20,[fd00::7]:8080,http,\n"
                      "scrimp_web,BACKEND,15,0,0,0,2,2,20,,http,\n"));
    EXPECT_EQ(counted.of("web").requests, 5U);
    EXPECT_EQ(counted.of("web").errors, 1U);
    EXPECT_NEAR(*counted.of("web").mean, 0.012, 1e-9) << "10 of 24 ms, and 15 of 20 ms";
    EXPECT_FALSE(counted.of("web").median);
    EXPECT_EQ(counted.of("web", one_endpoint).errors, 3U);
    EXPECT_EQ(counted.of("web", two_endpoint).requests, 2U);
    counted.hear(stat(8, first));  // Another process, after a reload.
    EXPECT_EQ(counted.of("web").requests, 15U);
    for (const char* words : {"", "\n\n", "# \n,\n", "# pxname,svname\nscrimp_web\n", "Pid: 8\n"}) {
        counted.hear(words);
    }
    EXPECT_EQ(counted.of("web").requests, 15U);
}

TEST(ProxyTraffic, reads_haproxy_s_statistics_by_http_wherever_a_chunk_ends) {
    const auto answer = [](int process, const std::string& count) {
        return "HTTP/1.1 200 OK\r\npid: " + std::to_string(process) +
               "\r\nconnection: close\r\n\r\n2A\r\n# pxname,svname,stot,\nscrimp_web,BACKEND," +
               count + ",\n\r\n0\r\n\r\n";
    };
    Counted counted(haproxy_traffic());
    counted.hear(answer(7, "10"));
    counted.hear(answer(7, "2\r\n3\r\n5"));
    EXPECT_EQ(counted.of("web").requests, 15U);
    counted.hear(answer(8, "30"));  // Another process, after a reload.
    EXPECT_EQ(counted.of("web").requests, 45U);
}

TEST(NginxTrafficLog, is_written_by_each_server) {
    const RenderOptions without{.tls_chain_path = "/etc/ssl/chain.pem",
                                .tls_key_path = "/etc/ssl/key.pem"};
    service::Route guarded = counted_route("shop");
    guarded.application.options =
        service::SharedOptions(service::Options{.sticky_cookie = "s", .paths = {"/admin"}});
    const service::RoutingTable table{.revision = 1, .routes = {guarded, counted_route("web")}};
    EXPECT_EQ(render_nginx(table, without)->text.find("traffic.sock"), std::string::npos);

    RenderOptions with = without;
    with.traffic_socket = "/run/scrimplb/traffic.sock";
    const std::string text = render_nginx(table, with)->text;
    EXPECT_TRUE(check_nginx_rendering(text, with));
    EXPECT_NE(text.find("set $scrimp_site scrimp_shop;"), std::string::npos);
    EXPECT_EQ(text.find("\naccess_log"), std::string::npos);
    const std::string line = "\n    access_log syslog:server=unix:" + with.traffic_socket;
    EXPECT_LT(text.find(line), text.rfind(line));
}

TEST(NginxTrafficLog, declares_its_variable_without_any_site) {
    RenderOptions options{.tls_chain_path = "/etc/ssl/chain.pem",
                          .tls_key_path = "/etc/ssl/key.pem"};
    options.traffic_socket = "/run/scrimplb/traffic.sock";
    EXPECT_NE(render_nginx({}, options).value().text.find(" $scrimp_site {"), std::string::npos);
}

}  // namespace
}  // namespace scrimp::proxy
