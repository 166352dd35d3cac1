#include "app/engines/nginx/config.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

class NginxSurveyed : public testing::Test {
  protected:
    void write(const std::string& name, const std::string& text) {
        const auto path = scratch_.path() / name;
        std::filesystem::create_directories(path.parent_path());
        std::ofstream(path) << text;
    }
    [[nodiscard]] Result<NginxSurvey> survey() const {
        return survey_nginx(path("nginx.conf"), path("conf.d/ours.conf"), path("ours.stream"),
                            {80, 443});
    }
    [[nodiscard]] std::string path(const std::string& name) const {
        return (scratch_.path() / name).string();
    }

  private:
    ScratchDirectory scratch_;
};

TEST_F(NginxSurveyed, reads_a_target_that_is_yet_to_come) {
    write("nginx.conf", "http { include more.conf; }");
    write("more.conf", "include conf.d/*.conf;");
    EXPECT_FALSE(survey()->reads_target) << "there is no folder";
    std::filesystem::create_directory(path("conf.d"));
    EXPECT_TRUE(survey()->reads_target);
    write("more.conf", "include conf.d/*.cfg; include more.conf; include gone.conf;");
    EXPECT_FALSE(survey()->reads_target);
    std::filesystem::remove(path("nginx.conf"));
    EXPECT_FALSE(survey());
}

TEST_F(NginxSurveyed, tells_whether_tcp_and_udp_have_a_place) {
    write("nginx.conf", "include modules/*; http {}");
    write("modules/a.conf", "load_module modules/ngx_mail_module.so;");
    EXPECT_FALSE(survey()->loads_stream);
    EXPECT_FALSE(survey()->reads_stream_target);
    write("modules/b.conf", "load_module modules/ngx_stream_module.so;");
    write("nginx.conf", "include modules/*; stream { include ours.stream*; }");
    EXPECT_TRUE(survey()->loads_stream);
    EXPECT_TRUE(survey()->reads_stream_target);
    EXPECT_FALSE(survey()->reads_target);
}

TEST_F(NginxSurveyed, finds_who_answers_for_all_names_on_our_ports) {
    write("nginx.conf",
          "worker_shutdown_timeout 60s; http { include sites/*; include conf.d/*.conf; }");
    write("conf.d/ours.conf", "server { listen 80 default_server; }");
    write("sites/a",
          "server { listen 80; listen 8080 default_server; listen unix:/x default_server; }");
    EXPECT_TRUE(survey()->default_servers.empty());
    EXPECT_TRUE(survey()->bounds_old_workers);
    write("sites/default",
          "server { listen 80 default_server; listen [::]:443 ssl default_server; }\n"
          "server { listen 10.0.0.1 default_server; # listen 80 default_server;\n }");
    EXPECT_EQ(survey()->default_servers,
              std::vector<std::string>{path("sites/default") + " (listen 80 default_server)"});
    write("sites/default", "server { listen [::]:443 ssl default_server; }");
    write("sites/other", "server { listen 10.0.0.1 default_server; }");
    EXPECT_EQ(survey()->default_servers.size(), 2u);
}

}  // namespace
}  // namespace scrimp::app
