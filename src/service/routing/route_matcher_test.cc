#include "service/routing/route_matcher.h"

#include <gtest/gtest.h>

#include "base/endpoint.h"

namespace scrimp::service {
namespace {

TEST(RouteMatcher, only_a_restricted_index_file_of_a_folder_takes_its_directory) {
    const std::vector office{parse_network("10.0.0.0/8").value()};
    Options folder{.allow = office, .folder = "/srv/www"};
    EXPECT_EQ(restricted_directory(folder, "/index.html"), "");
    EXPECT_EQ(restricted_directory(folder, "/docs/Index.HTML"), "/docs");
    EXPECT_EQ(restricted_directory(folder, "/docs/myindex.html"), std::nullopt);
    EXPECT_EQ(restricted_directory({.folder = "/srv/www"}, "/index.html"), std::nullopt);
    EXPECT_EQ(restricted_directory({.allow = office}, "/index.html"), std::nullopt);
    folder.strip_prefix = true;
    EXPECT_EQ(restricted_directory(folder, "/docs/index.html"), std::nullopt) << "it is the root";
    folder.folder_prefix = "/docs";
    EXPECT_EQ(restricted_directory(folder, "/docs/index.html"), "/docs");
}

}  // namespace
}  // namespace scrimp::service
