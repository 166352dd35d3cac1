#include "app/engines/nginx/check.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "app/engines/nginx/nginx.h"
#include "app/engines/nginx/shadow.h"
#include "base/scratch_directory_test.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/uploads.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

const std::string bounded_lives = "worker_shutdown_timeout 60s; ";

/// A folder with a private nginx's main file, which includes what a test says.
class CheckNginx : public testing::Test {
  protected:
    void write(const std::string& name, const std::string& text) {
        fs::create_directories((folder_ / name).parent_path());
        std::ofstream(folder_ / name) << text;
    }
    std::string read(const fs::path& path) {
        std::ifstream in(path);
        return {std::istreambuf_iterator<char>(in), {}};
    }
    void write_main(const std::string& in_http) {
        const std::string f = folder_.string();
        write("nginx.conf", bounded_lives + "pid " + f +
                                "/pid;\nerror_log stderr;\nevents {}\nhttp {\naccess_log off;\n"
                                "client_body_temp_path " +
                                f + "/a; proxy_temp_path " + f + "/b; fastcgi_temp_path " + f +
                                "/c; uwsgi_temp_path " + f + "/d; scgi_temp_path " + f + "/e;\n" +
                                in_http + "\n}\n");
    }
    int check() {
        testing::internal::CaptureStderr();
        const int code = run_check_verb(
            nginx_engine(),
            {"--nginx", program_, "--main", path("nginx.conf"), "--prefix", folder_.string(),
             path("conf.d/.lb.conf.candidate"), path("conf.d/lb.conf")});
        said_ = testing::internal::GetCapturedStderr();
        EXPECT_EQ(copies(), 0u) << "a copy was left behind";
        return code;
    }
    std::string path(const std::string& name) const { return (folder_ / name).string(); }
    std::size_t copies() const {
        std::size_t count = 0;
        for (const auto& entry : fs::directory_iterator(folder_)) {
            if (entry.path().filename().string().starts_with(".scrimplb-check-")) ++count;
        }
        return count;
    }
    bool said(std::string_view part) const { return said_.find(part) != std::string::npos; }

    ScratchDirectory scratch_;
    fs::path folder_ = scratch_.path();
    std::string program_ = "nginx";
    std::string said_;
};

// `nginx -t` binds each port for a moment. It accepts one that is in use, but not one that needs
// root.
constexpr const char* good = "server { listen 127.0.0.1:1081; return 204; }\n";
constexpr const char* bad = "server {\n nonsense on;\n}\n";

TEST_F(CheckNginx, accepts_a_good_candidate_for_a_target_that_does_not_exist_yet) {
    write_main("include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 0) << said_;
    EXPECT_EQ(said_, "");
    EXPECT_FALSE(fs::exists(path("conf.d/lb.conf")));
}

TEST_F(CheckNginx, names_the_module_that_nginx_lacks_and_keeps_the_error) {
    const std::string streams = path("streams.conf");
    write_main("include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate",
          std::string(good) + "# For a stream block, in " + streams + "\n");
    program_ = path("minimal-nginx");
    for (const auto& [error, module] :
         {std::pair(R"("set_real_ip_from" directive is not allowed here)", "stream_realip module"),
          std::pair(R"(unknown directive "auth_request")", "http_auth_request module")}) {
        const std::string output = error + (" in " + streams + ":7");
        write("minimal-nginx", "#!/bin/sh\necho '" + output + "' >&2\nexit 1\n");
        fs::permissions(program_, fs::perms::owner_all);
        EXPECT_EQ(check(), 1);
        EXPECT_TRUE(said(module) && said(output)) << said_;
    }
}

TEST_F(CheckNginx, blames_no_module_for_a_directive_that_the_operator_misplaced) {
    write_main("include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate",
          std::string(good) + "# For a stream block, in " + path("streams.conf") + "\n");
    write("conf.d/own.conf", "upstream own {\n set_real_ip_from 127.0.0.1;\n}\n");
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("is not allowed here in " + path("conf.d/own.conf:2"))) << said_;
    EXPECT_FALSE(said("built without")) << said_;
}

TEST_F(CheckNginx, names_the_right_file_among_more_than_ten_that_lead_to_the_target) {
    write_main("nonsense on; include level0.conf;");
    for (int level = 0; level < 10; ++level) {
        write("level" + std::to_string(level) + ".conf",
              "include level" + std::to_string(level + 1) + ".conf;");
    }
    write("level10.conf", "include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("\"nonsense\" in " + path("nginx.conf:"))) << said_;
}

TEST_F(CheckNginx, refuses_a_bad_candidate_by_its_name_and_line) {
    write_main("include conf.d/*.conf;");
    write("conf.d/lb.conf", good);
    write("conf.d/.lb.conf.candidate", bad);
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("unknown directive \"nonsense\" in " + path("conf.d/.lb.conf.candidate:2")))
        << said_;
    EXPECT_EQ(read(path("conf.d/lb.conf")), good);
}

TEST_F(CheckNginx, accepts_a_good_candidate_in_the_place_of_a_bad_target) {
    write_main("include conf.d/lb.conf;");
    write("conf.d/lb.conf", bad);
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 0) << said_;
}

TEST_F(CheckNginx, judges_the_candidate_together_with_its_neighbours) {
    write_main("include conf.d/*.conf;\ninclude sites-enabled/*;");
    write("conf.d/.lb.conf.candidate", "server { listen 127.0.0.1:1081 default_server; }");
    write("sites-available/default", "server { listen 127.0.0.1:1081 default_server; }");
    fs::create_directories(folder_ / "sites-enabled");
    fs::create_symlink("../sites-available/default", folder_ / "sites-enabled/default");
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(
        said("a duplicate default server for 127.0.0.1:1081 in " + path("sites-enabled/default:1")))
        << said_;
    EXPECT_TRUE(said("remove /etc/nginx/sites-enabled/default"));
}

constexpr const char* guarded =
    "server { listen 127.0.0.1:1081; location / { deny 10.1.2.3; return 204; } }\n";

TEST_F(CheckNginx, refuses_a_guard_that_lifts_the_operators_own) {
    write_main("include own/*.conf;\ninclude conf.d/*.conf;");
    write("own/access.conf", "# Only we.\nallow 192.0.2.0/24;\ndeny all;\n");
    write("conf.d/.lb.conf.candidate", guarded);
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said(path("own/access.conf:2") + ": allow 192.0.2.0/24, " +
                     path("own/access.conf:3") + ": deny all: nginx does not apply this"))
        << said_;
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 0) << "applications without a guard inherit the rules: " << said_;
    EXPECT_EQ(said_, "");
}

TEST_F(CheckNginx, does_not_take_the_wait_for_a_deployment_for_a_guard) {
    write_main("satisfy any;\ninclude conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate",
          "server { listen 127.0.0.1:1081; location @a { auth_request "
          "/.well-known/scrimplb/hold/0; } }\n");
    EXPECT_EQ(check(), 0) << said_;
}

TEST_F(CheckNginx, names_a_lifted_rule_where_it_was_lifted_before) {
    write_main("deny all;\ninclude conf.d/*.conf;");
    write("conf.d/lb.conf", guarded);
    write("conf.d/.lb.conf.candidate", guarded);
    EXPECT_EQ(check(), 0) << said_;
    EXPECT_TRUE(said(path("nginx.conf:7") + ": deny all: nginx does not apply this")) << said_;
    EXPECT_TRUE(said("until the next version")) << said_;
}

TEST_F(CheckNginx, lets_the_operators_own_servers_have_rules) {
    write_main(
        "satisfy all;\nauth_basic off;\ninclude conf.d/*.conf;\n"
        "server { listen 127.0.0.1:1082; deny all; location / { satisfy any; } }");
    write("conf.d/.lb.conf.candidate", guarded);
    EXPECT_EQ(check(), 0) << said_;
    EXPECT_EQ(said_, "");
}

TEST_F(CheckNginx, speaks_of_the_real_main_file) {
    write_main("include conf.d/*.conf;\nnonsense on;");
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("unknown directive \"nonsense\" in " + path("nginx.conf:8"))) << said_;
    EXPECT_FALSE(said(".scrimplb-check-"));
}

TEST_F(CheckNginx, says_what_to_add_when_nothing_includes_the_target) {
    write_main("include sites/*.conf;");
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("add 'include " + path("conf.d/lb.conf") + ";' to its http block")) << said_;
}

TEST_F(CheckNginx, follows_nested_includes_and_symbolic_links) {
    write_main("include 'nested/?.conf';");
    write("nested/a.conf", "include\n  conf.d/link.conf;\nnonsense on;\n");
    write("conf.d/.lb.conf.candidate", good);
    fs::create_symlink("lb.conf", folder_ / "conf.d/link.conf");
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("unknown directive \"nonsense\" in " + path("nested/a.conf:3"))) << said_;
    write("nested/a.conf", "include\n  conf.d/link.conf;\n");
    EXPECT_EQ(check(), 0) << said_;
}

TEST_F(CheckNginx, keeps_the_order_and_the_company_of_a_glob) {
    write_main("include conf.d/*.conf;");
    write("conf.d/a.conf", "map $host $a { default 1; }\n");
    write("conf.d/z.conf", "server { listen 127.0.0.1:1081; return 200 $lb; }\n");
    write("conf.d/.lb.conf.candidate", "map $a $lb { default 1; }\n");
    EXPECT_EQ(check(), 0) << said_;
    NginxShadow shadow(path("nginx.conf"), path("conf.d/.lb.conf.candidate"),
                       path("conf.d/lb.conf"));
    const auto main = shadow.build();
    ASSERT_TRUE(main) << main.error().message;
    EXPECT_NE(read(*main).find("\ninclude \"" + path("conf.d/a.conf") + "\"; include \"" +
                               path("conf.d/.lb.conf.candidate") + "\"; include \"" +
                               path("conf.d/z.conf") + "\";\n"),
              std::string::npos)
        << read(*main);
}

TEST_F(CheckNginx, reports_a_connection_limit_that_ours_would_replace) {
    write("conf.d/.lb.conf.candidate", good);
    write_main("limit_conn_zone $remote_addr zone=a:1m; limit_conn a 9; include conf.d/*.conf;");
    EXPECT_EQ(check(), 0);
    proxy::RenderOptions options;
    EXPECT_TRUE(proxy::uses_large_upload_buffers(options));
    EXPECT_TRUE(proxy::learn_nginx_http(said_, options));
    EXPECT_FALSE(proxy::uses_large_upload_buffers(options));
}

TEST_F(CheckNginx, wants_the_file_for_tcp_and_udp_in_a_stream_block) {
    const std::string streams = path("streams.conf");
    const std::string candidate =
        std::string(good) + "# For a stream block, in " + streams + "\n#| server {\n";
    write("conf.d/.lb.conf.candidate", candidate + "#|     listen 127.0.0.1:1082;\n#| }\n");
    write_main("include conf.d/*.conf;");
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("add 'stream { include " + streams + "*; }' to " + path("nginx.conf")))
        << said_;
    EXPECT_TRUE(said("libnginx-mod-stream")) << "without the module, that line stops nginx";

    write("nginx.conf", "stream { include " + streams + "*; }\n" + read(path("nginx.conf")));
    EXPECT_EQ(check(), 1);
    // Where Debian's module is installed it is not loaded here, and where nginx has it built in the
    // server without an answer is what it complains about.
    EXPECT_TRUE(said("libnginx-mod-stream") || said("no handler for server")) << said_;
    EXPECT_FALSE(fs::exists(streams));
}

TEST_F(CheckNginx, survives_files_that_include_themselves_or_do_not_exist) {
    write_main("include conf.d/*.conf;");
    write("conf.d/a.conf", "include nowhere.conf; include conf.d/a.conf;");
    write("conf.d/.lb.conf.candidate", good);
    NginxShadow shadow(path("nginx.conf"), path("conf.d/.lb.conf.candidate"),
                       path("conf.d/lb.conf"));
    EXPECT_TRUE(shadow.build());
}

TEST_F(CheckNginx, removes_the_copies_of_those_who_were_killed) {
    write_main("include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate", good);
    write(".scrimplb-check-999999999-0", "");  // Above any pid that Linux gives.
    EXPECT_EQ(check(), 0) << said_;
}

TEST_F(CheckNginx, refuses_a_port_that_another_program_holds) {
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    ASSERT_EQ(bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
    ASSERT_EQ(listen(listener, 1), 0);
    ASSERT_EQ(getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
    const std::string port = std::to_string(ntohs(address.sin_port));
    write_main("include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate", "server { listen " + port + "; }");
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("\nport-in-use: " + port + "/tcp ")) << said_;
    EXPECT_TRUE(said(", process " + std::to_string(getpid()) + ")")) << said_;
    close(listener);
    EXPECT_EQ(check(), 0) << said_;
}

/// What 1.18.0 answers to `-e`, and what a user who is not root hears first.
constexpr const char* nginx_1_18 = R"(#!/bin/sh
for word; do
    [ "$word" != -e ] || { echo 'nginx: invalid option: "e"' >&2; exit 1; }
done
echo 'nginx: [alert] could not open error log file: open() "/var/log/nginx/error.log" failed' >&2
PATH=$PATH:/usr/sbin exec nginx "$@" -e stderr
)";

TEST_F(CheckNginx, asks_an_nginx_that_cannot_be_told_where_to_log) {
    write("old/nginx", nginx_1_18);
    fs::permissions(folder_ / "old/nginx", fs::perms::owner_all);
    program_ = path("old/nginx");
    write_main("include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 0) << said_;
    EXPECT_EQ(said_, "");
    write("conf.d/.lb.conf.candidate", bad);
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("unknown directive \"nonsense\"")) << said_;
}

TEST_F(CheckNginx, tells_of_a_further_site_that_the_operator_has_too) {
    write_main("include conf.d/*.conf; include sites/*;");
    write("sites/own", "server { listen 127.0.0.1:1081; server_name mine.example; return 204; }");
    const auto with = [this](const std::string& domain) {
        write(
            "conf.d/.lb.conf.candidate",
            "server {\n    listen 127.0.0.1:1081;\n    server_name one.example;\n    server_name " +
                domain + ";\n    return 204;\n}\n");
        EXPECT_EQ(check(), 0) << said_;
    };
    with("two.example");
    EXPECT_EQ(said_, "");
    with("mine.example");
    EXPECT_TRUE(said("conflicting server name \"mine.example\"")) << said_;
}

TEST_F(CheckNginx, asks_again_only_after_a_change_that_nginx_could_refuse) {
    write("counted/nginx",
          "#!/bin/sh\necho x >> " + path("count") + "\nPATH=$PATH:/usr/sbin exec nginx \"$@\"\n");
    fs::permissions(folder_ / "counted/nginx", fs::perms::owner_all);
    program_ = path("counted/nginx");
    write_main("include conf.d/*.conf; include sites/*;");
    write("sites/own", "server { listen 127.0.0.1:1082; auth_basic_user_file users; }");
    const auto checks_of = [this](const std::string& server, const std::string& more = "") {
        const std::size_t before = read(path("count")).size();
        write("conf.d/.lb.conf.candidate",
              good + more + "upstream scrimp_a {\n    server " + server + ";\n}\n");
        EXPECT_EQ(check(), 0) << said_;
        return (read(path("count")).size() - before) / 2;
    };
    EXPECT_EQ(checks_of("10.0.0.1:80 max_fails=3"), 1u);
    EXPECT_EQ(checks_of("10.0.0.1:80 max_fails=3"), 0u);
    EXPECT_EQ(checks_of("10.0.0.2:80 max_fails=3"), 0u);
    EXPECT_EQ(checks_of("10.0.0.2:80 max_fails=3", "map $host $x { default 1; }\n"), 1u);
    write("users", "anna:x\n");
    EXPECT_EQ(checks_of("10.0.0.2:80 max_fails=3", "map $host $x { default 1; }\n"), 1u);
    write("sites/new", "server { listen 127.0.0.1:1083; }");
    EXPECT_EQ(checks_of("10.0.0.2:80 max_fails=3", "map $host $x { default 1; }\n"), 1u);
    EXPECT_EQ(checks_of("10.0.0.3:80 max_fails=3", "map $host $x { default 1; }\n"), 0u);
    write("sites/own", "nonsense on;");
    EXPECT_EQ(check(), 1);
    EXPECT_EQ(check(), 1) << "a refusal is not remembered";
}

TEST_F(CheckNginx, does_not_ask_again_because_a_rollout_has_touched_a_password_file) {
    write("counted/nginx",
          "#!/bin/sh\necho x >> " + path("count") + "\nPATH=$PATH:/usr/sbin exec nginx \"$@\"\n");
    fs::permissions(folder_ / "counted/nginx", fs::perms::owner_all);
    program_ = path("counted/nginx");
    write_main("include conf.d/*.conf;");
    const std::string passwords = "conf.d/.lb.conf.with-0123456789abcdef";
    write("conf.d/.lb.conf.candidate",
          "server { listen 127.0.0.1:1081; auth_basic_user_file " + path(passwords) + "; }\n");
    EXPECT_EQ(check(), 0) << said_;
    write(passwords, "anna:x\n");
    EXPECT_EQ(check(), 0) << said_;
    EXPECT_EQ(read(path("count")), "x\n");
}

TEST_F(CheckNginx, says_what_the_http_block_sets_if_the_candidate_was_made_for_another) {
    write_main("client_max_body_size 9m; include more.conf; include conf.d/*.conf;");
    write("more.conf", "server { client_max_body_size 1m; server_names_hash_bucket_size 64; }");
    write("conf.d/.lb.conf.candidate", good);
    EXPECT_EQ(check(), 1) << "that is no place for the second directive";
    write("more.conf", "server { listen 127.0.0.1:1082; client_max_body_size 1m; }");
    EXPECT_EQ(check(), 0) << said_;
    const std::string sentence = "The http block of nginx sets: client_max_body_size\n";
    EXPECT_EQ(said_, sentence);
    write("conf.d/.lb.conf.candidate", "# " + sentence + good);
    EXPECT_EQ(check(), 0);
    EXPECT_EQ(said_, "");
    write("more.conf", "server_names_hash_bucket_size 128;");
    EXPECT_EQ(check(), 0);
    EXPECT_EQ(said_,
              "The http block of nginx sets: client_max_body_size server_names_hash_bucket_size\n");
    write_main("include conf.d/*.conf;");
    EXPECT_EQ(check(), 0);
    EXPECT_EQ(said_, "The http block of nginx sets: nothing for us\n");
}

TEST_F(CheckNginx, reports_a_connection_lifetime_only_if_it_is_shorter_than_ours) {
    write("conf.d/.lb.conf.candidate", good);
    const std::string sets = "The http block of nginx sets: keepalive_time in ms ";
    const std::vector<std::pair<std::string, std::string>> reports = {{"5s", sets + "5000\n"},
                                                                      {"9", sets + "9000\n"},
                                                                      {"500ms", sets + "500\n"},
                                                                      {"10s", ""},
                                                                      {"11", ""},
                                                                      {"1m1s", ""},
                                                                      {"1h", ""},
                                                                      {"1d", ""}};
    for (const auto& [lifetime, report] : reports) {
        write_main("keepalive_time " + lifetime + "; include conf.d/*.conf;");
        EXPECT_EQ(check(), 0) << said_;
        EXPECT_EQ(said_, report) << lifetime;
    }
}

TEST_F(CheckNginx, tells_what_it_cannot_do) {
    EXPECT_EQ(check(), 1);
    EXPECT_TRUE(said("cannot read " + path("nginx.conf"))) << said_;
    write_main("include conf.d/*.conf;");
    write("conf.d/.lb.conf.candidate", good);
    testing::internal::CaptureStderr();
    EXPECT_EQ(
        run_check_verb(nginx_engine(), {"--nginx=/nowhere/nginx", "--main=" + path("nginx.conf"),
                                        path("c"), path("conf.d/lb.conf")}),
        1);
    EXPECT_NE(testing::internal::GetCapturedStderr().find("cannot run /nowhere/nginx"),
              std::string::npos);
}

TEST(CheckNginxArguments, are_two_paths_and_known_options) {
    for (const std::vector<std::string>& arguments : std::vector<std::vector<std::string>>{
             {}, {"a"}, {"a", "b", "c"}, {"--what", "a", "b"}, {"a", "b", "--main"}}) {
        testing::internal::CaptureStderr();
        EXPECT_EQ(run_check_verb(nginx_engine(), arguments), 2);
        EXPECT_NE(testing::internal::GetCapturedStderr().find("usage: scrimplb check-nginx"),
                  std::string::npos);
    }
}

TEST_F(CheckNginx, says_how_to_bound_the_lives_of_old_workers_unless_they_are) {
    write_main("include conf.d/*.conf;");
    write("nginx.conf", read(path("nginx.conf")).substr(bounded_lives.size()));
    write("conf.d/.lb.conf.candidate", "");
    EXPECT_EQ(check(), 0) << said_;
    EXPECT_TRUE(said("worker_shutdown_timeout 4h;")) << said_;
    write("modules/limits.conf", "worker_shutdown_timeout 5m;");
    write("nginx.conf", "include modules/*.conf;\n" + read(path("nginx.conf")));
    EXPECT_EQ(check(), 0) << said_;
    EXPECT_EQ(said_, "");
}

}  // namespace
}  // namespace scrimp::app
