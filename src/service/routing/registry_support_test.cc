// What the registry does with types of applications that its balancer does not support.
#include <gtest/gtest.h>

#include "service/routing/registry_fixture_test.h"
#include "service/routing/stored_routing.h"

namespace scrimp::service {
namespace {

Application typed(const std::string& name, std::uint16_t listen_port, Protocol protocol) {
    return {.name = *Name::parse(name),
            .listen_port = listen_port,
            .application_port = 8080,
            .protocol = protocol,
            .domains = {*Domain::parse(name + ".example")}};
}

TEST(Registry, keeps_who_had_a_domain_when_the_operator_has_its_backends_spoken_to_otherwise) {
    Application shop = typed("shop", 443, Protocol::Http);
    Application rival = typed("alpha", 443, Protocol::Http);
    rival.domains = shop.domains;
    const Bytes of_shop = encode_metadata(Role::Backend, {shop})->bytes;
    const Bytes of_rival = encode_metadata(Role::Backend, {rival})->bytes;
    const RoutingPolicy policy{.spoken = {{"shop", Protocol::Https}}};
    Hearing hearing;
    hearing.tell(Change::Joined, "b1", of_shop);
    hearing.tell(Change::Joined, "b2", of_rival);
    hearing.now += 1s;
    hearing.registry.configure(hearing.now,
                               [&](RoutingSettings& settings) { settings.policy = policy; });
    hearing.settle();
    ASSERT_TRUE(hearing.routes_to("shop"));
    EXPECT_EQ(hearing.registry.table().routes[0].application.protocol, Protocol::Https);
    EXPECT_TRUE(hearing.registry.plan().upstreams[1].in_rotation)
        << "after alpha, in alphabetical order";

    std::vector<SnapshotMember> members = {{"b1", *parse_ip("10.0.0.1"), of_shop},
                                           {"b2", *parse_ip("10.0.0.1"), of_rival}};
    note_waiting(hearing.registry.facts(), hearing.registry.table(), members);
    Hearing later(policy);
    later.registry.restore(later.now, members);
    EXPECT_TRUE(later.routes_to("shop"));
}

TEST(Registry, refuses_types_it_does_not_support_in_words) {
    Hearing hearing({.protocols = {Protocol::Http}, .listen_ports = {{443, 443}, {8000, 8999}}});
    const Bytes metadata = encode_metadata(Role::Backend, {typed("good", 8999, Protocol::Http),
                                                           typed("port", 9000, Protocol::Http),
                                                           typed("tls", 443, Protocol::Https)})
                               ->bytes;
    hearing.tell(Change::Joined, "b1", metadata);
    EXPECT_EQ(hearing.routes(), 1u);
    EXPECT_EQ(hearing.refusals(),
              (Texts{"b1 port listen-port: 9000 is not supported by this balancer; "
                     "supported-listen-ports lists 443, 8000-8999",
                     "b1 tls protocol: https is not supported by this balancer; "
                     "supported-protocols lists http"}));
    hearing.now += 1s;
    hearing.registry.configure(hearing.now,
                               [&](RoutingSettings& settings) { settings.policy = {}; });
    hearing.settle();
    EXPECT_EQ(hearing.routes(), 3u);
    EXPECT_TRUE(hearing.registry.plan().refusals.empty());
    hearing.registry.configure(hearing.now,
                               [&](RoutingSettings& settings) { settings.policy = {}; });
    EXPECT_EQ(hearing.registry.next_deadline(), never);
    hearing.registry.configure(hearing.now, [&](RoutingSettings& settings) {
        settings.policy = {.protocols = {Protocol::Https}, .listen_ports = {}};
    });
    hearing.now += 1s;
    hearing.settle();
    EXPECT_TRUE(hearing.routes_to("tls"));
    EXPECT_EQ(hearing.routes(), 1u);
}

TEST(RoutingPolicy, refuses_a_guard_that_no_template_asks_for_and_nothing_that_guards_nothing) {
    const RoutingPolicy policy{.unheeded = {option_key::verify_backend}};
    Application shop = typed("shop", 443, Protocol::Https);
    shop.options = SharedOptions(Options{.verify_backend = false});
    EXPECT_EQ(unsupported(policy, shop), std::nullopt);
    shop.options = SharedOptions(Options{.verify_backend = true});
    EXPECT_EQ(unsupported(policy, shop).value().reason,
              "verify-backend: this balancer's template does not use this option, so the site "
              "would be unprotected");
}

TEST(RoutingPolicy, gives_nodes_the_weight_that_the_operator_wants_of_the_application) {
    const RoutingPolicy policy{.weights = {{"shop", {{"old-1", 20}, {"old-*", 5}}}}};
    const Application shop = typed("Shop", 443, Protocol::Http);
    EXPECT_EQ(overridden(policy, "old-1", shop).at(0).weight, 20);
    EXPECT_EQ(overridden(policy, "old-2", shop).at(0).weight, 5);
    EXPECT_EQ(overridden(policy, "new-1", shop).at(0), shop);
    EXPECT_TRUE(overridden(policy, "old-1", typed("api", 443, Protocol::Http)).empty());
}

TEST(RoutingPolicy, refuses_grpc_where_the_proxy_speaks_http_1_alone) {
    const RoutingPolicy policy{.port_without_grpc = 80};
    EXPECT_EQ(unsupported(policy, typed("calls", 80, Protocol::Grpcs)).value().reason,
              "listen-port: 80 supports only HTTP/1.1 on this balancer; grpc needs another "
              "port");
    EXPECT_EQ(unsupported(policy, typed("calls", 443, Protocol::Grpc)), std::nullopt);
    EXPECT_EQ(unsupported(policy, typed("web", 80, Protocol::Https)), std::nullopt);
}

TEST(RoutingPolicy, speaks_to_backends_as_the_operator_says) {
    const RoutingPolicy policy{.spoken = {{"shop", Protocol::Https}}};
    EXPECT_EQ(overridden(policy, "b1", typed("Shop", 443, Protocol::Http)).at(0),
              typed("Shop", 443, Protocol::Https));
    EXPECT_TRUE(overridden(policy, "b1", typed("api", 443, Protocol::Http)).empty());
}

TEST(RoutingPolicy, lists_no_more_ports_than_a_line_of_the_log_holds) {
    std::vector<PortRange> ranges;
    for (std::uint16_t port = 1; port <= 9; ++port) ranges.push_back({port, port});
    EXPECT_EQ(unsupported({{}, ranges}, typed("a", 10, Protocol::Http)).value().reason,
              "listen-port: 10 is not supported by this balancer; supported-listen-ports lists "
              "1, 2, 3, 4, 5, 6, 7, 8 and more");
}

}  // namespace
}  // namespace scrimp::service
