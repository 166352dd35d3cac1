#include "proxy/generator/ban_files.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace scrimp::proxy {
namespace {

TEST(BanFiles, are_named_as_nginx_spells_the_address) {
    using Names = std::vector<std::string>;
    EXPECT_EQ(ban_file_names(*parse_ip("::ffff:cb00:7107")),
              (Names{"203.0.113.7", "::ffff:203.0.113.7"}));
    EXPECT_EQ(ban_file_names(*parse_ip("2001:DB8:0:0::0007")), Names{"2001:db8::7"});
    EXPECT_EQ(ban_folder("/etc/a/lb.conf"), "/etc/a/.lb.conf.bans");
}

TEST(BanFiles, the_ports_of_a_text_are_read_back) {
    const StreamPorts ports{.tcp = {53, 2222}, .udp = {53}};
    Text text;
    text.line("listen 22;");
    write_stream_ports(text, ports);
    const std::string written = text.take();
    EXPECT_EQ(stream_ports_in(written), ports);
    EXPECT_EQ(stream_ports_in(written, {.udp = {9}}), (StreamPorts{{53, 2222}, {9, 53}}));
}

}  // namespace
}  // namespace scrimp::proxy
