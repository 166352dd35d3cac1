#include "app/containers/proxy_files.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

TEST(NginxProxyFiles, a_copy_in_a_subfolder_does_not_replace_a_file) {
    std::string folder = testing::TempDir() + "proxy-files-XXXXXX";
    ASSERT_NE(mkdtemp(folder.data()), nullptr);
    std::filesystem::create_directories(folder + "/vhost.d/old");
    std::ofstream(folder + "/vhost.d/a.org") << "add_header A 'b'; # c, d\ndeny all;\n";
    std::ofstream(folder + "/vhost.d/old/a.org") << "gzip on;\n";
    plan::Container proxy{
        .proxy = {.kind = plan::ProxyKind::NginxProxy, .mounts = {{"/etc/nginx", folder}}}};
    read_proxy_files(proxy, {});
    EXPECT_EQ(proxy.proxy.nginx.files,
              (plan::Labels{{"vhost.d/a.org", "add_header A 'b';,deny all;"}}));
    std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace scrimp::app
