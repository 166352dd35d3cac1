#include "admin/judgement/backend_faults.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

std::vector<FaultRow> faults_of(std::string_view reason, bool is_outlier,
                                const std::vector<proxy::LeftOut>& refused = {}) {
    const service::Application shop{.name = service::Name::parse("shop").value(),
                                    .listen_port = 443,
                                    .application_port = 80,
                                    .domains = {}};
    service::UpstreamStatus status{};
    status.application = &shop;
    status.member_name = "b1";
    status.condition = {service::Availability::Unhealthy, std::string(reason)};
    status.is_outlier = is_outlier;
    return backend_faults(refused, {status}, std::nullopt);
}

TEST(BackendFaults, are_those_that_a_backend_cannot_know) {
    EXPECT_TRUE(faults_of(service::reason::refused, false).empty());
    EXPECT_TRUE(faults_of(service::reason::refused, true).at(0).is_blocked);
    EXPECT_TRUE(faults_of(service::reason::only_local, false).at(0).is_blocked);
    EXPECT_FALSE(faults_of(service::reason::requests_fail, true).at(0).is_blocked);
    EXPECT_TRUE(faults_of("", false, {{"shop", 80, "b1", "why"}}).empty());
    EXPECT_EQ(faults_of("", false, {{"shop", 443, "b1", "why"}}).size(), 1U);
}

}  // namespace
}  // namespace scrimp::admin
