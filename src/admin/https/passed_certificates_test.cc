#include "admin/https/passed_certificates.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

service::Domain named(const char* text) {
    return *service::Domain::parse(text);
}

service::Route route_to(const char* domain, std::uint16_t port, bool passes) {
    return {{.name = *service::Name::parse("a"),
             .listen_port = port,
             .domains = {named(domain)},
             .options = service::SharedOptions(service::Options{.tls_passthrough = passes})},
            {}};
}

TEST(PassedCertificates, are_reported_if_they_cover_another_site_of_their_port) {
    service::RoutingTable table{.routes = {route_to("vault.a.example", 443, true),
                                           route_to("shop.a.example", 8443, false),
                                           route_to("deep.shop.a.example", 443, false)}};
    const proxy::Certificate shown{"", "", "", "", 0, {named("*.a.example")}};
    const std::vector<CertificateProbe> probes = passed_probes(table);
    ASSERT_EQ(probes.size(), 1U);
    EXPECT_FALSE(captured_site_warning(table, probes.front(), shown));
    table.routes.push_back(route_to("shop.a.example", 443, false));
    const Problem problem = captured_site_warning(table, probes.front(), shown);
    EXPECT_EQ(problem.code(), "certificate-too-wide");
    EXPECT_EQ(problem.subject, "vault.a.example");
    EXPECT_NE(problem.cause.find("shop.a.example"), std::string::npos);
}

TEST(PassedCertificates, are_reported_for_a_wildcard_that_the_application_lacks) {
    const auto warning = [](const char* domain, const char* name) {
        return wide_certificate_warning(route_to(domain, 443, true).application, {named(name)})
            .code();
    };
    EXPECT_EQ(warning("vault.a.example", "*.a.example"), "certificate-too-wide");
    EXPECT_EQ(warning("vault.a.example", "vault.a.example"), "");
    EXPECT_EQ(warning("*.a.example", "*.a.example"), "");
}

}  // namespace
}  // namespace scrimp::admin
