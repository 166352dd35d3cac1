#include "app/engines/nginx/sites.h"

#include <fstream>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

TEST(NginxSites, are_the_names_of_every_file_but_ours) {
    const ScratchDirectory folder;
    std::ofstream(folder.path() / "main") << "http { include *.conf; }";
    std::ofstream(folder.path() / "ours.conf") << "server { server_name ours.example; }";
    std::ofstream(folder.path() / "blog.conf") << R"(
        server {
            server_name "Blog.example" _ "" ~^b.+;  # server_name old.example;
            location / { if ($host) { return 404; } }
            listen [::]:443 ssl;
        }
        server { listen 8443; server_name .lab.example; })";
    std::string found;
    for (const auto& [domain, port, file] :
         find_nginx_sites(folder.path() / "main", folder.path() / "ours.conf", {}).all) {
        found += domain + ":" + std::to_string(port) + " ";
        EXPECT_EQ(file, folder.path() / "blog.conf");
    }
    EXPECT_EQ(found, "*.lab.example:8443 blog.example:80 blog.example:443 lab.example:8443 ");
}

TEST(NginxSites, list_the_ports_of_all_servers_of_the_operator) {
    const ScratchDirectory folder;
    const auto ports = [&folder] {
        return find_nginx_sites(folder.path() / "main", folder.path() / "ours.conf", {}).ports;
    };
    using Ports = std::vector<std::uint16_t>;
    EXPECT_EQ(ports(), std::nullopt);
    std::ofstream(folder.path() / "main") << "http { include *.conf; }";
    std::ofstream(folder.path() / "ours.conf") << "server { listen 443; }";
    EXPECT_EQ(ports(), Ports{});
    std::ofstream(folder.path() / "blog.conf") << R"(
        server { server_name ~^b; include tls; }
        server { listen unix:/run/a; listen localhost:81; })";
    std::ofstream(folder.path() / "tls") << "listen [::]:8443 ssl;";
    EXPECT_EQ(ports(), (Ports{80, 81, 8443}));
}

}  // namespace
}  // namespace scrimp::app
