#include "proxy/generator/backend_trust.h"

#include <string>

#include <gtest/gtest.h>

#include "service/application/metadata.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

service::RoutingTable table_with(const std::string& domain, const std::string& options) {
    const auto application = service::parse_application(*parse_json(
        R"({"name": "wiki", "listen-port": "443", "application-port": "8443", "protocol": "https",
            "domains": [")" +
        domain + R"("], )" + options + "}"));
    service::RoutingTable table;
    table.routes.push_back({application.value(), {}});
    return table;
}

CaDirectory directory_with(const std::string& extra_name) {
    return {.matches_bundle = true, .extra_names = {service::Domain::parse(extra_name).value()}};
}

const std::string verified = R"("verify-backend": true)";
const std::string unverified = R"("verify-backend": false)";

TEST(BackendTrust, uses_a_matching_directory_only_if_a_backend_is_verified) {
    const CaDirectory directory = directory_with("vps.example");
    EXPECT_TRUE(should_use_ca_directory(directory, table_with("wiki.vps.example", verified)));
    EXPECT_FALSE(should_use_ca_directory(directory, table_with("wiki.example", unverified)));
    EXPECT_FALSE(should_use_ca_directory({}, table_with("wiki.example", verified)));
}

TEST(BackendTrust, uses_the_bundle_if_the_snakeoil_certificate_could_pass_for_a_site) {
    const CaDirectory directory = directory_with("vps.home.lab.example");
    for (const char* domain : {"vps.home.lab.example", "*.home.lab.example", "*.lab.example"})
        EXPECT_FALSE(should_use_ca_directory(directory, table_with(domain, verified))) << domain;
    EXPECT_FALSE(should_use_ca_directory(
        directory,
        table_with("wiki.example", verified + R"(, "host-header": "VPS.home.lab.example:8443")")));
    EXPECT_FALSE(should_use_ca_directory(directory_with("*.lab.example"),
                                         table_with("wiki.lab.example", verified)));
}

TEST(BackendTrust, applies_to_authentication_services) {
    service::RoutingTable table = table_with("wiki.example", unverified);
    table.routes[0].login_tls = {.host = "auth.example:8443", .verifies = true};
    EXPECT_TRUE(should_use_ca_directory(directory_with("vps.example"), table));
    EXPECT_FALSE(should_use_ca_directory(directory_with("auth.example"), table));
}

}  // namespace
}  // namespace scrimp::proxy
