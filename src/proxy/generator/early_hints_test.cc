#include "proxy/generator/early_hints.h"

#include <gtest/gtest.h>

namespace scrimp::proxy {
namespace {

TEST(EarlyHints, are_removed_however_the_response_is_split) {
    const std::string interim =
        "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 100\n\nHTTP/1.1 200 OK\r";
    for (std::size_t size = 0; size <= interim.size(); ++size) {
        EXPECT_EQ(without_interim_responses(interim.substr(0, size)), std::nullopt) << size;
    }
    EXPECT_EQ(without_interim_responses(interim + "\n\r\nHTTP/1.1 103 \r\n\r\n"),
              "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nHTTP/1.1 103 \r\n\r\n");
}

TEST(EarlyHints, leave_an_upgrade_unchanged) {
    const std::string upgrade = "HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\n\r\nx";
    EXPECT_EQ(without_interim_responses(upgrade), upgrade);
}

}  // namespace
}  // namespace scrimp::proxy
