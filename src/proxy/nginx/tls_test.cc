#include "proxy/nginx/tls.h"

#include <gtest/gtest.h>

#include "base/replace.h"
#include "proxy/generator/shared_certificates.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/verify.h"

namespace scrimp::proxy {
namespace {

std::vector<service::Domain> parsed_domains(const std::vector<std::string>& names) {
    std::vector<service::Domain> domains;
    for (const std::string& name : names) domains.push_back(*service::Domain::parse(name));
    return domains;
}

Certificate named(const std::string& name, std::int64_t not_after,
                  const std::vector<std::string>& domains) {
    return {.name = name,
            .chain_path = "/state/" + name + ".pem",
            .key_path = "/state/" + name + ".pem",
            .fingerprint = "0123456789abcdef",
            .not_after = not_after,
            .domains = parsed_domains(domains)};
}

std::string chosen(const Certificates& all, const char* domain) {
    const auto found = all.find(*service::Domain::parse(domain));
    return found ? all.all()[*found].name : "fallback";
}

TEST(Certificates, give_a_domain_the_one_that_names_it_before_a_wildcard) {
    const Certificates all({named("exact", 100, {"a.x.example"}),
                            named("wild", 200, {"*.x.example", "x.example"}),
                            named("old", 50, {"*.x.example", "only.old.example"})});
    EXPECT_EQ(chosen(all, "a.x.example"), "exact");
    EXPECT_EQ(chosen(all, "b.x.example"), "wild");
    EXPECT_EQ(chosen(all, "x.example"), "wild");
    EXPECT_EQ(chosen(all, "*.x.example"), "wild");
    EXPECT_EQ(chosen(all, "only.old.example"), "old");
    EXPECT_EQ(chosen(all, "c.b.x.example"), "fallback");
    EXPECT_EQ(chosen(all, "*.b.x.example"), "fallback");
    EXPECT_EQ(chosen(all, "example"), "fallback");
}

RenderOptions options_with(std::vector<Certificate> all,
                           std::optional<Certificate> fallback = std::nullopt) {
    RenderOptions options{.tls_chain_path = "/etc/ssl/chain.pem",
                          .tls_key_path = "/etc/ssl/key.pem"};
    options.ipv6 = false;
    options.certificates =
        std::make_shared<const Certificates>(std::move(all), std::move(fallback));
    return options;
}

service::RoutingTable table_of(const std::vector<std::pair<std::uint16_t, std::string>>& domains) {
    service::RoutingTable table;
    for (const auto& [port, domain] : domains) {
        const std::string name = "app" + std::to_string(table.routes.size());
        table.routes.push_back({.application = {.name = *service::Name::parse(name),
                                                .listen_port = port,
                                                .application_port = 80,
                                                .protocol = service::Protocol::Http,
                                                .domains = parsed_domains({domain})},
                                .upstreams = {{"b1", *parse_endpoint("10.0.0.1:80")}}});
    }
    return table;
}

/// Of each server on `port`: its names, and the end of its chain's path.
std::vector<std::string> servers_on(const std::string& port, const std::string& text) {
    std::vector<std::string> servers;
    std::size_t at = 0;
    while ((at = text.find("\nserver {\n    listen " + port + " ssl", at)) != std::string::npos) {
        const std::size_t end = text.find("\n}", at);
        const std::string server = text.substr(at, end - at);
        std::string line;
        for (std::size_t name = 0;
             (name = server.find("\n    server_name ", name)) != std::string::npos; ++name) {
            line += server.substr(name + 17, server.find(';', name) - name - 17) + " ";
        }
        const std::size_t path = server.find("ssl_certificate \"");
        line += path == std::string::npos
                    ? "rejected"
                    : server.substr(path + 17, server.find('"', path + 17) - path - 17);
        if (server.find("default_server") != std::string::npos) line += " by default";
        servers.push_back(line);
        at = end;
    }
    return servers;
}

using Servers = std::vector<std::string>;

TEST(NginxTls, makes_a_server_for_each_certificate_and_rejects_unknown_names) {
    const auto options =
        options_with({named("a", 9, {"a.example", "idle.example"}), named("w", 9, {"*.w.example"})},
                     named("", 9, {"fall.example", "a.example"}));
    const auto table = table_of(
        {{443, "a.example"}, {443, "x.w.example"}, {443, "lost.example"}, {8443, "y.w.example"}});
    const std::string text = render_nginx(table, options)->text;
    EXPECT_EQ(
        servers_on("443", text),
        (Servers{"_ rejected by default", R"(_0 ~^fall\.example$ lost.example /etc/ssl/chain.pem)",
                 R"(_1 a.example ~^idle\.example$ /state/a.pem)",
                 "_2 *.w.example x.w.example /state/w.pem"}));
    EXPECT_EQ(servers_on("8443", text),
              (Servers{"_ rejected by default", "y.w.example /state/w.pem"}));
    EXPECT_NE(text.find("# Certificate a 0123456789abcdef until 9 for a.example idle.example\n"),
              std::string::npos);
    // A request for an unknown name may come after a handshake for a known one.
    const std::size_t rejecting = text.find("ssl_reject_handshake on;");
    EXPECT_LT(text.find("    return 421;\n}\n", rejecting), text.find("\nserver {", rejecting));
}

TEST(NginxTls, has_no_line_too_long_for_nginx_whatever_a_certificate_is_for) {
    std::vector<std::string> names;
    for (int i = 100; i < 200; ++i) names.push_back(std::string(40, 'n') + std::to_string(i));
    const auto options = options_with({named("many", 9, names)}, named("", 9, names));
    const auto table = table_of({{443, names[0]}});
    const std::string text = render_nginx(table, options)->text;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t end = text.find('\n', at);
        ASSERT_LT(end - at, 4096U) << text.substr(at, 80);
        at = end + 1;
    }
    EXPECT_NE(text.find("\n# and for " + names[50].substr(0, 40)), std::string::npos);
    const std::string read = render_nginx(table, options_with({}, named("", 9, names)))->text;
    EXPECT_TRUE(check_nginx_rendering(read, options_with({})));
}

TEST(NginxTls, answers_unknown_names_where_nginx_cannot_reject_or_nobody_has_looked) {
    auto options = options_with({named("a", 9, {"a.example"})});
    options.proxy_version = 1'018'000;
    const auto table = table_of({{443, "a.example"}});
    EXPECT_EQ(servers_on("443", render_nginx(table, options)->text),
              (Servers{"_ /etc/ssl/chain.pem by default", "a.example /state/a.pem"}));
    options.certificates = nullptr;
    EXPECT_EQ(servers_on("443", render_nginx(table, options)->text),
              Servers{"_0 a.example /etc/ssl/chain.pem by default"});
}

TEST(NginxTls, greets_names_whose_backends_are_away) {
    auto options = options_with({named("a", 9, {"a.example"})}, named("", 9, {"lb"}));
    options.away = parsed_domains({"a.example", "left.example", "x.own.example"});
    auto table = table_of({{443, "*.own.example"}, {443, "b.example"}});
    table.routes[0].application.options =
        service::SharedOptions(service::Options{.compression = false});
    service::Application crashed = table.routes[1].application;
    crashed.domains = parsed_domains({"crashed.example"});
    table.closed = {crashed};
    const std::string text = render_nginx(table, options)->text;
    EXPECT_EQ(servers_on("443", text),
              (Servers{"_ rejected by default",
                       R"(_0 b.example crashed.example ~^lb$ ~^left\.example$ /etc/ssl/chain.pem)",
                       R"(_1 ~^a\.example$ /state/a.pem)", "*.own.example /etc/ssl/chain.pem"}));
    options = options_with({}, named("", 9, {"lb"}));
    options.away = parsed_domains({"left.example"});
    const auto read = check_nginx_rendering(render_nginx(table, options)->text, options_with({}));
    EXPECT_TRUE(read) << read.error().message;
}

TEST(NginxTls, leaves_a_name_without_a_site_to_the_wildcard_of_its_certificate) {
    auto options = options_with({named("w", 9, {"*.w.example"})});
    options.away = parsed_domains({"left.w.example"});
    EXPECT_EQ(servers_on("443", render_nginx({}, options)->text),
              (Servers{"_ rejected by default", "_1 *.w.example /state/w.pem"}));
}

TEST(NginxTls, presents_the_certificate_of_an_address_to_clients_without_a_name) {
    const auto options =
        options_with({named("a", 9, {"a.example"}), named("ip", 9, {"192.0.2.7"})});
    const auto table = table_of({{443, "a.example"}, {443, "192.0.2.7"}, {8443, "b.example"}});
    const std::string text = render_nginx(table, options)->text;
    EXPECT_EQ(servers_on("443", text),
              (Servers{"_2 192.0.2.7 /state/ip.pem by default", "a.example /state/a.pem"}));
    EXPECT_EQ(servers_on("8443", text),
              (Servers{"_ rejected by default", "b.example /etc/ssl/chain.pem"}));
    const auto alone = table_of({{443, "192.0.2.7"}});
    for (const auto& fallback :
         {std::optional<Certificate>(), std::optional(named("", 9, {"lb"}))}) {
        const auto read = check_nginx_rendering(
            render_nginx(alone, options_with({}, fallback))->text, options_with({}));
        EXPECT_TRUE(read) << read.error().message;
    }
}

/// Adds sites with distinct options on another port, each of which needs a server.
service::RoutingTable with_own_servers(service::RoutingTable table,
                                       std::size_t count = server_budget) {
    for (std::size_t i = 1; i <= count; ++i) {
        service::Route route = table_of({{8443, std::to_string(i) + ".example"}}).routes.front();
        route.application.name = *service::Name::parse("own" + std::to_string(i));
        route.application.options = service::SharedOptions(service::Options{.body_limit_bytes = i});
        table.routes.push_back(std::move(route));
    }
    return table;
}

TEST(NginxTls, gives_certificates_with_encrypted_copies_one_server) {
    const std::string long_name = std::string(50, 'l') + ".example";
    std::vector<Certificate> all = {named("a", 9, {"a.example", "include", "upstream"}),
                                    named("long", 9, {long_name}), named("w", 9, {"*.w.example"})};
    for (Certificate& each : all)
        each.encrypted_copy = std::string(certificate_digits - 1, '0') +
                              std::to_string(each.name.size() + each.domains.size());
    all.push_back(named("rsa", 9, {"rsa.w.example"}));
    for (Certificate& each : all) ASSERT_TRUE(place_in("/state", each));
    RenderOptions options = options_with(all);
    options.target_path = "/lb/a.conf";
    options.certificate_copies = "/state";
    const auto table =
        with_own_servers(table_of({{443, "a.example"}, {443, "x.w.example"}, {443, long_name}}));
    const std::string text = render_nginx(table, options)->text;
    EXPECT_EQ(servers_on("443", text),
              (Servers{"_ rejected by default", "_3 rsa.w.example /state/rsa-0123456789abcdef.pem",
                       "_00 *.w.example a.example ~^include$ ~^upstream$ x.w.example "
                       "/lb/.scrimplb-encrypted/$scrimp_certificate.pem",
                       long_name + " /state/long-0123456789abcdef.pem"}));
    EXPECT_NE(text.find("    hostnames;\n    *.w.example 0000000000000002;\n"
                        "    a.example 0000000000000004;\n    \\include 0000000000000004;\n"
                        "    upstream 0000000000000004;\n}\n"),
              std::string::npos);
    const auto read = check_nginx_rendering(text, options);
    EXPECT_TRUE(read) << read.error().message;
    std::string forged = text;
    replace_all(forged, "0000000000000002", "../../etc/shadow");
    EXPECT_FALSE(check_nginx_rendering(forged, options));
}

/// Has a certificate with an encrypted copy for each letter, such as a.example for "a".
RenderOptions options_with_copies(std::string_view letters = "abc") {
    std::vector<Certificate> all;
    for (const char letter : letters) {
        const std::string name(1, letter);
        all.push_back(named(name, 9, {name + ".example"}));
        all.back().encrypted_copy = std::string(certificate_digits, name.front());
        all.back().fingerprint = name;
    }
    RenderOptions options = options_with(all);
    options.target_path = "/lb/a.conf";
    return options;
}

TEST(NginxTls, reads_certificates_at_the_handshake_only_if_that_saves_a_server) {
    auto table = table_of({{443, "a.example"}, {443, "b.example"}, {443, "c.example"}});
    const auto servers_with_limits = [&table](std::uint64_t of_b, std::uint64_t of_c) {
        table.routes[1].application.options =
            service::SharedOptions(service::Options{.body_limit_bytes = of_b});
        table.routes[2].application.options =
            service::SharedOptions(service::Options{.body_limit_bytes = of_c});
        return servers_on("443", render_nginx(table, options_with_copies())->text);
    };
    EXPECT_EQ(servers_with_limits(1, 2),
              (Servers{"_ rejected by default", "a.example /state/a.pem", "b.example /state/b.pem",
                       "c.example /state/c.pem"}));
    EXPECT_EQ(servers_with_limits(1, 1),
              (Servers{"_ rejected by default", "a.example /state/a.pem",
                       "_01 b.example c.example /lb/.scrimplb-encrypted/$scrimp_certificate.pem"}));
}

TEST(NginxTls, shares_a_server_only_beyond_the_budget) {
    const auto table = table_of({{443, "a.example"}, {443, "b.example"}, {443, "c.example"}});
    const auto servers_within = [&table](std::size_t remaining) {
        const auto all = with_own_servers(table, server_budget - remaining);
        return servers_on("443", render_nginx(all, options_with_copies())->text);
    };
    const std::string copy = "/lb/.scrimplb-encrypted/$scrimp_certificate.pem";
    EXPECT_EQ(servers_within(3), (Servers{"_ rejected by default", "a.example /state/a.pem",
                                          "b.example /state/b.pem", "c.example /state/c.pem"}));
    EXPECT_EQ(servers_within(2),
              (Servers{"_ rejected by default", "_00 a.example b.example c.example " + copy}));
}

TEST(NginxTls, spends_the_rest_of_the_budget_on_the_first_certificates_that_have_a_site) {
    const auto table = table_of({{443, "c.example"}, {443, "d.example"}, {443, "e.example"}});
    const auto own_servers_within = [&table](std::size_t remaining) {
        const auto all = with_own_servers(table, server_budget - remaining);
        Servers servers =
            servers_on("443", render_nginx(all, options_with_copies("abcdef01"))->text);
        std::erase_if(servers, [](const std::string& server) { return server.starts_with('_'); });
        return servers;
    };
    EXPECT_EQ(own_servers_within(5), (Servers{"c.example /state/c.pem", "d.example /state/d.pem"}));
    EXPECT_EQ(own_servers_within(7), (Servers{"c.example /state/c.pem", "d.example /state/d.pem",
                                              "e.example /state/e.pem"}));
}

TEST(NginxTls, gives_busy_certificates_their_servers_first_and_beyond_the_budget) {
    const auto table = table_of({{443, "c.example"}, {443, "d.example"}, {443, "e.example"}});
    RenderOptions options = options_with_copies("abcdef01");
    options.busy_certificates = {"e", "f"};  // "f" has no site.
    const auto own_servers_within = [&](std::size_t remaining) {
        const auto all = with_own_servers(table, server_budget - remaining);
        Servers servers = servers_on("443", render_nginx(all, options)->text);
        std::erase_if(servers, [](const std::string& server) { return server.starts_with('_'); });
        return servers;
    };
    EXPECT_EQ(own_servers_within(5), (Servers{"c.example /state/c.pem", "e.example /state/e.pem"}));
    EXPECT_EQ(own_servers_within(0), Servers{"e.example /state/e.pem"});
}

TEST(NginxTls, takes_a_busy_certificate_out_of_a_server_for_equal_options) {
    auto table = table_of({{443, "a.example"}, {443, "b.example"}, {443, "c.example"}});
    for (service::Route& route : table.routes)
        route.application.options = service::SharedOptions(service::Options{.body_limit_bytes = 1});
    RenderOptions options = options_with_copies();
    options.busy_certificates = {"c"};
    EXPECT_EQ(servers_on("443", render_nginx(table, options)->text),
              (Servers{"_ rejected by default",
                       "_01 a.example b.example /lb/.scrimplb-encrypted/$scrimp_certificate.pem",
                       "c.example /state/c.pem"}));
}

/// The certificates a and b, at the paths that a verified text must name.
RenderOptions options_with_stored_copies() {
    std::vector<Certificate> all = {named("a", 9, {"a.example"}), named("b", 9, {"b.example"})};
    for (Certificate& each : all) {
        each.encrypted_copy = std::string(certificate_digits, each.name.front());
        EXPECT_TRUE(place_in("/state", each));
    }
    RenderOptions options = options_with(all);
    options.target_path = "/lb/a.conf";
    options.certificate_copies = "/state";
    return options;
}

TEST(NginxTls, verifies_a_text_by_its_own_busy_certificates) {
    RenderOptions options = options_with_stored_copies();
    options.busy_certificates = {"b"};
    const auto table = with_own_servers(table_of({{443, "a.example"}, {443, "b.example"}}));
    std::string text = render_nginx(table, options)->text;
    EXPECT_EQ(busy_certificates_in(text), options.busy_certificates);
    options.busy_certificates = {"a"};
    const auto read = check_nginx_rendering(text, options);
    EXPECT_TRUE(read) << read.error().message;
    replace_all(text, "# Busy certificate b", "# Busy certificate unknown");
    EXPECT_FALSE(check_nginx_rendering(text, options));
}

TEST(NginxTls, names_samples_only_among_the_certificates_that_are_read_at_the_handshake) {
    auto table = table_of({{443, "a.example"}, {443, "b.example"}, {443, "c.example"}});
    table.routes[0].application.options =
        service::SharedOptions(service::Options{.body_limit_bytes = 1});
    const auto samples_of = [](const service::RoutingTable& all) {
        return handshake_samples_in(render_nginx(all, options_with_copies())->text);
    };
    EXPECT_TRUE(samples_of(table).empty());
    EXPECT_EQ(samples_of(with_own_servers(table)), (std::vector<std::string>{"b", "c"}));
}

TEST(NginxTls, forwards_from_a_server_only_if_a_site_can_receive_its_requests) {
    const RenderOptions options = options_with({named("a", 9, {"a.w.example"})});
    const auto server_of_the_certificate = [&options](const std::string& site) {
        const std::string text = render_nginx(table_of({{443, site}}), options)->text;
        const std::size_t start = text.find("# Sites: a.w.example\nserver {");
        return text.substr(start, text.find("\n}\n", start) - start);
    };
    EXPECT_EQ(server_of_the_certificate("b.example").find("proxy_pass"), std::string::npos);
    EXPECT_NE(server_of_the_certificate("a.w.example").find("proxy_pass http://scrimp_app0;"),
              std::string::npos);
    EXPECT_NE(server_of_the_certificate("*.w.example").find("proxy_pass $scrimp_on_443;"),
              std::string::npos);
}

TEST(NginxTls, caches_the_certificates_of_a_shared_server_where_nginx_can) {
    RenderOptions options = options_with_stored_copies();
    for (const auto& [version, caches] : {std::pair(1'027'003U, false), {1'027'004U, true}}) {
        options.proxy_version = version;
        const std::string text =
            render_nginx(with_own_servers(table_of({{443, "a.example"}})), options)->text;
        EXPECT_EQ(text.find("ssl_certificate_cache ") != std::string::npos, caches) << version;
        const auto read = check_nginx_rendering(text, options);
        EXPECT_TRUE(read) << read.error().message;
    }
}

TEST(NginxTls, has_a_server_for_the_placeholder_only_while_a_site_needs_it) {
    const auto options = options_with({named("a", 9, {"a.example"})},
                                      named("", 9, {std::string(placeholder_domain)}));
    const auto servers_for = [&](const std::string& domain) {
        return servers_on("443", render_nginx(table_of({{443, domain}}), options)->text);
    };
    EXPECT_EQ(servers_for("a.example"),
              (Servers{"_ rejected by default", "a.example /state/a.pem"}));
    EXPECT_EQ(servers_for("new.example").size(), 3U);
}

TEST(NginxTls, keeps_long_domains_apart_by_certificate) {
    const std::string long_name = std::string(50, 'l') + ".example";
    const auto options = options_with({named("long", 9, {long_name, "*.example"})});
    const auto table = table_of({{443, long_name}, {443, std::string(51, 'm') + ".other"}});
    EXPECT_EQ(servers_on("443", render_nginx(table, options)->text),
              (Servers{"_ rejected by default", "_1 *.example /state/long.pem",
                       long_name + " /state/long.pem",
                       std::string(51, 'm') + ".other /etc/ssl/chain.pem"}));
}

TEST(NginxTls, spells_http2_and_the_profile_as_asked) {
    auto options = options_with({});
    EXPECT_NE(render_nginx({}, options)->text.find("listen 443 ssl http2 default_server;"),
              std::string::npos);
    options.proxy_version = nginx_with_http2_directive;
    options.tls_profile = TlsProfile::Modern;
    const std::string text = render_nginx({}, options)->text;
    EXPECT_NE(text.find("    listen 443 ssl default_server;\n    http2 on;\n"), std::string::npos);
    EXPECT_NE(text.find("ssl_protocols TLSv1.3;"), std::string::npos);
    EXPECT_EQ(text.find("TLSv1.2"), std::string::npos);
    const auto table = table_of({{443, "a.example"}});
    EXPECT_EQ(render_nginx(table, options)->text.find("keepalive_min_timeout"), std::string::npos);
    options.proxy_version = 1'027'004;
    const std::string later = render_nginx(table, options)->text;
    EXPECT_NE(later.find("    keepalive_min_timeout 5s;\n"), std::string::npos);
    EXPECT_TRUE(check_nginx_rendering(later, options));
}

TEST(NginxTls, raises_the_separate_limits_of_http2_only_where_they_exist) {
    auto options = options_with({});
    const auto raises = [&options](std::uint32_t version) {
        options.proxy_version = version;
        const std::string text = render_nginx(table_of({{443, "a.example"}}), options)->text;
        // The operator's http block may have the directive too, so ours is in the server blocks.
        EXPECT_EQ(text.find("\nhttp2_max_"), std::string::npos);
        return text.find("    http2_max_field_size 32k;\n") != std::string::npos;
    };
    EXPECT_TRUE(raises(1'018'000));
    EXPECT_TRUE(check_nginx_rendering(render_nginx({}, options)->text, options));
    EXPECT_TRUE(raises(1'019'006));
    EXPECT_FALSE(raises(1'019'007));
    options.learned = nginx_http_sentence({.sizes_http2_fields = true});
    EXPECT_FALSE(raises(1'018'000));
}

TEST(NginxTls, renews_connections_only_where_they_could_outlive_a_reload) {
    auto options = options_with({});
    for (const auto& [version, renews] :
         {std::pair(1'018'000U, false), std::pair(1'019'010U, true), std::pair(1'026'003U, true),
          std::pair(1'027'004U, false)}) {
        options.proxy_version = version;
        const std::string text = render_nginx(table_of({{443, "a.example"}}), options)->text;
        EXPECT_EQ(text.find("    keepalive_time 10s;\n") != std::string::npos, renews) << version;
    }
}

TEST(NginxTls, leaves_kept_connections_to_the_handover_module) {
    auto options = options_with({});
    options.hold_socket = "/run/hold.sock";
    for (const bool has_handover : {false, true}) {
        options.has_handover = has_handover;
        const std::string text = render_nginx(table_of({{443, "a.example"}}), options)->text;
        for (const char* const words : {"keepalive_time ", "$scrimp_closing_file"})
            EXPECT_EQ(text.find(words) == std::string::npos, has_handover) << words;
    }
}

TEST(NginxTls, copies_only_a_shorter_connection_lifetime_of_the_operator) {
    auto options = options_with({});
    options.proxy_version = 1'022'001;
    for (const auto& [seconds, line] : {std::pair(5, "    keepalive_time 5000ms;\n"),
                                        std::pair(3600, "    keepalive_time 10s;\n")}) {
        options.learned = nginx_http_sentence({.short_lifetime = std::chrono::seconds{seconds}});
        const std::string text = render_nginx(table_of({{443, "a.example"}}), options)->text;
        EXPECT_NE(text.find(line), std::string::npos) << line;
        EXPECT_TRUE(check_nginx_rendering(text, options_with({})));
    }
}

TEST(NginxTls, agrees_on_keys_by_the_hybrid_where_nginx_knows_it) {
    auto options = options_with({});
    EXPECT_EQ(render_nginx({}, options)->text.find("MLKEM"), std::string::npos);
    auto told = table_of({{443, "a.example"}});
    told.routes[0].application.options = service::SharedOptions(
        service::Options{.response_headers = {{.name = "x-a", .value = "?X25519MLKEM768:"}}});
    EXPECT_TRUE(check_nginx_rendering(render_nginx(told, options)->text, options_with({})));
    options.knows_hybrid_keys = true;
    const std::string text = render_nginx(table_of({{443, "a.example"}}), options)->text;
    EXPECT_NE(text.find("ssl_ecdh_curve ?X25519MLKEM768:X25519:"), std::string::npos);
    EXPECT_TRUE(check_nginx_rendering(text, options_with({})));
}

TEST(NginxTls, changes_the_text_with_the_certificate) {
    const auto text_with = [](const std::string& fingerprint) {
        Certificate fallback = named("", 9, {"a.example"});
        fallback.fingerprint = fingerprint;
        return render_nginx({}, options_with({}, fallback))->generation;
    };
    EXPECT_NE(text_with("0123456789abcdef"), text_with("1123456789abcdef"));
}

TEST(NginxTls, is_read_back_but_for_certificates_of_other_files) {
    auto options = options_with({}, named("", 9, {"*.a.example", "b.example"}));
    options.proxy_version = nginx_with_http2_directive;
    const auto table = table_of({{443, "x.a.example"}, {8443, "lost.example"}});
    RenderOptions theirs = options_with({});
    const auto read = check_nginx_rendering(render_nginx(table, options)->text, theirs);
    EXPECT_TRUE(read) << read.error().message;
    EXPECT_TRUE(check_nginx_rendering(render_nginx(table, options_with({}))->text, theirs));
    const auto other = options_with({named("a", 9, {"a.example"})});
    EXPECT_FALSE(check_nginx_rendering(render_nginx(table, other)->text, theirs));
}

}  // namespace
}  // namespace scrimp::proxy
