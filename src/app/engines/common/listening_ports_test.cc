#include "app/engines/common/listening_ports.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

namespace scrimp::app {
namespace {

TEST(PortHolder, is_named_while_it_listens_and_not_longer) {
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    ASSERT_EQ(bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
    ASSERT_EQ(getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
    const std::uint16_t port = ntohs(address.sin_port);
    EXPECT_TRUE(find_port_holders({{.number = port, .ipv6 = false}}).empty());
    EXPECT_FALSE(is_listened_on({.number = port, .ipv6 = false}));
    ASSERT_EQ(listen(listener, 1), 0);
    EXPECT_TRUE(is_listened_on({.number = port, .ipv6 = false}));
    const auto holders = find_port_holders({{.number = port, .ipv6 = false}});
    ASSERT_EQ(holders.size(), 1u);
    EXPECT_EQ(holders[0].port, port);
    EXPECT_EQ(holders[0].pid, getpid());
    EXPECT_FALSE(holders[0].program.empty());
    EXPECT_TRUE(find_port_holders({{.number = port, .ipv6 = true}}).empty());
    close(listener);
    EXPECT_TRUE(find_port_holders({{.number = port, .ipv6 = false}}).empty());
}

TEST(PortHolder, is_found_behind_a_port_of_udp_too) {
    const int waiting = socket(AF_INET, SOCK_DGRAM, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    ASSERT_EQ(bind(waiting, reinterpret_cast<sockaddr*>(&address), size), 0);
    ASSERT_EQ(getsockname(waiting, reinterpret_cast<sockaddr*>(&address), &size), 0);
    const auto all = find_listeners();
    const auto ours = std::ranges::find_if(all, [&](const admin::Listener& each) {
        return each.udp && each.address.port == ntohs(address.sin_port);
    });
    ASSERT_NE(ours, all.end());
    EXPECT_EQ(ours->address.ip_text(), "127.0.0.1");
    EXPECT_EQ(ours->process, getpid());
    close(waiting);
}

}  // namespace
}  // namespace scrimp::app
