#include "proxy/rollout/port_in_use.h"

#include <gtest/gtest.h>

namespace scrimp::proxy {
namespace {

TEST(PortInUseRecord, is_found_among_other_output) {
    for (const PortInUse& port : {PortInUse{51820, true, "WireGuard"},
                                  PortInUse{80, false, "apache2, process 7"}, PortInUse{53}}) {
        EXPECT_EQ(find_port_in_use_record("A warning.\n" + port_in_use_record(port) + "\n"), port);
    }
}

TEST(PortInUseRecord, must_be_complete_and_begin_a_line) {
    for (const char* const output : {"", "unknown directive port-in-use: 80/tcp", "port-in-use: 80",
                                     "port-in-use: 70000/tcp", "port-in-use: 80/sctp"}) {
        EXPECT_FALSE(find_port_in_use_record(output)) << output;
    }
}

}  // namespace
}  // namespace scrimp::proxy
