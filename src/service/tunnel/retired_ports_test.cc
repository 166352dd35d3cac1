#include "service/tunnel/retired_ports.h"

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

class RetiredPortsTest : public testing::Test {
  protected:
    using Ports = std::vector<int>;

    /// Announces applications by name and port, and returns the open ports.
    Ports announce(const std::map<std::string, std::uint16_t>& ports) {
        std::vector<Application> applications;
        applications.reserve(ports.size());
        for (const auto& [name, port] : ports) {
            applications.push_back(
                {.name = *Name::parse(name), .application_port = port, .domains = {}});
        }
        retired_.update(now_, applications, served_ports(applications, {}));
        return open();
    }
    [[nodiscard]] Ports open() const {
        Ports numbers;
        for (const ServedPort& each : retired_.open_ports())
            numbers.insert(numbers.end(), each.port);
        return numbers;
    }

    Instant now_{};
    RetiredPorts retired_;
};

TEST_F(RetiredPortsTest, keep_the_previous_port_open_for_a_limited_time) {
    EXPECT_EQ(announce({{"shop", 8080}}), Ports{8080});
    EXPECT_EQ(retired_.next_deadline(), never);
    EXPECT_EQ(announce({{"shop", 8081}}), (Ports{8080, 8081}));
    const Instant end = now_ + retired_port_lifetime;
    now_ += std::chrono::seconds{5};
    EXPECT_EQ(announce({{"shop", 8081}}), (Ports{8080, 8081}));
    EXPECT_EQ(retired_.next_deadline(), end);
    retired_.expire(end);
    EXPECT_EQ(open(), Ports{8081});
}

TEST_F(RetiredPortsTest, close_all_ports_of_a_removed_application) {
    announce({{"shop", 8080}, {"wiki", 3000}});
    announce({{"shop", 8081}, {"wiki", 3000}});
    EXPECT_EQ(announce({{"wiki", 3000}}), Ports{3000});
}

TEST_F(RetiredPortsTest, do_not_close_a_port_that_is_used_again) {
    announce({{"shop", 8080}});
    announce({{"shop", 8081}});
    EXPECT_EQ(announce({{"shop", 8080}}), (Ports{8080, 8081}));
    retired_.expire(now_ + retired_port_lifetime);
    EXPECT_EQ(open(), Ports{8080});
}

}  // namespace
}  // namespace scrimp::service
