#include "service/table/route_matcher.h"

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

TEST(RouteMatcher, reads_a_path_as_a_servlet_container_does) {
    EXPECT_EQ(without_parameters("/admin;jsessionid=1/users;x"), "/admin/users");
    EXPECT_EQ(without_parameters("/a\\b/\\c"), "/a/b/c");
    EXPECT_EQ(without_parameters("/a.json"), "/a.json");
}

TEST(RouteMatcher, takes_the_formats_of_its_own_name_only) {
    RouteMatcher users;
    users.path = "/users";
    users.ignores_case = true;
    EXPECT_TRUE(users.matches("/Users;x/1"));
    EXPECT_FALSE(users.matches("/users.json"));
    users.has_formats = true;
    for (const char* url : {"/users.json", "/USERS.csv;x", "/users;x.json", "/users.tar.gz"})
        EXPECT_TRUE(users.matches(url)) << url;
    for (const char* url : {"/users-guide.json", "/user.json", "/x/users.json"})
        EXPECT_FALSE(users.matches(url)) << url;
}

}  // namespace
}  // namespace scrimp::service
