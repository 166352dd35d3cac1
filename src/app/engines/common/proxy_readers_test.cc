#include "app/engines/common/proxy_readers.h"

#include <vector>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

constexpr uid_t daemon_user = 900;

runtime::FileReaders among(const std::vector<ProcessOwner>& owners) {
    return readers_among(owners, daemon_user);
}

TEST(ProxyReaders, are_the_group_of_those_that_are_neither_root_nor_we) {
    const auto nginx = among({{0, 0}, {33, 33}, {33, 33}});
    EXPECT_EQ(nginx.mode, 0640U);
    EXPECT_EQ(nginx.group, gid_t{33});
    const auto private_proxy = among({{daemon_user, 900}});
    EXPECT_EQ(private_proxy.mode, 0640U);
    EXPECT_EQ(private_proxy.group, std::nullopt);
}

TEST(ProxyReaders, are_everybody_only_where_no_group_covers_them) {
    EXPECT_EQ(among({}).mode, 0640U);
    EXPECT_EQ(among({{33, 33}, {34, 34}}).mode, 0644U);
}

TEST(ProxyReaders, are_the_configured_group_before_the_proxy_runs) {
    const auto readers = find_proxy_readers(
        "/opt/no-such-proxy", true, [] { return std::optional(ProcessOwner{4242, 4243}); })();
    EXPECT_EQ(readers.mode, 0640U);
    EXPECT_EQ(readers.group, gid_t{4243});
}

TEST(ProxyReaders, of_a_template_are_not_everybody_unless_the_file_is_public_already) {
    EXPECT_EQ(readers_of_unknown_proxy("/etc/no-such-file").mode, 0640U);
    EXPECT_EQ(readers_of_unknown_proxy("/etc/passwd").mode, 0644U);
}

}  // namespace
}  // namespace scrimp::app
