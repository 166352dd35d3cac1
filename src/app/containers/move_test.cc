#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>

#include <gtest/gtest.h>

#include "app/containers/definitions.h"
#include "app/containers/preview.h"
#include "base/lines.h"
#include "base/strings.h"
#include "proxy/engines.h"
#include "text/formats/yaml.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

class ContainerMove : public testing::Test {
  protected:
    void SetUp() override { ASSERT_NE(mkdtemp(folder_.data()), nullptr); }
    void TearDown() override { std::filesystem::remove_all(folder_); }

    void write(const std::string& name, const std::string& text) {
        std::filesystem::create_directories(std::filesystem::path(folder_ + name).parent_path());
        std::ofstream(folder_ + name) << text;
    }

    /// `labels`: KEY=VALUE, with `;` between them. `r.` stands for a router, `m.` for middlewares.
    Json& run(const std::string& name, std::string_view labels) {
        Json& made = inspected_[name] = Json::parse(R"({"State": {"Status": "running"},
            "NetworkSettings": {"Ports": {"80/tcp": null},
                                "Networks": {"web": {"IPAddress": "172.20.0.2"}}}})");
        made["Id"] = made["Name"] = made["Config"]["Image"] = name;
        while (!labels.empty()) {
            std::string_view value = trimmed(take_until(labels, ';'));
            const std::string prefix = skip(value, "r.")   ? "traefik.http.routers.r."
                                       : skip(value, "m.") ? "traefik.http.middlewares."
                                                           : "";
            const std::string key = prefix + std::string(take_until(value, '='));
            made["Config"]["Labels"][key] = value;
        }
        return made;
    }

    Json& run_proxy(const std::string& image, const std::vector<std::string>& flags,
                    std::string_view labels = "") {
        Json& made = run(image, labels);
        made["Args"] = flags;
        made["Mounts"].push_back({{"Source", folder_ + "/etc"}, {"Destination", "/etc"}});
        return made;
    }

    /// What the preview says from the container `web` on, in one line.
    std::string told() {
        std::vector<plan::Container> containers;
        containers.reserve(inspected_.size());
        for (const auto& [name, each] : inspected_)
            containers.push_back(plan::read_container(each));
        containers = with_definitions(containers, folder_ + "/given", kept_);
        host_.move.first_run = {.migrated = {"web", "admin", "rules"}};
        unpreviewed_ = container_entries(containers, before_, host_);
        host_.move = record_move(containers, before_, host_, std::exchange(confirm_, {})).value();
        entries_ = container_entries(containers, before_, host_);
        const MovePlan move = plan_move(containers, before_, host_);
        plan::Evaluation evaluation = plan::evaluate_alone(policy_, {}, move.proposal);
        evaluation.balancer = "lb";
        preview_ = preview_move(move, {&evaluation, 1});
        const std::size_t begin =
            preview_.text.find_first_of(":\n", preview_.text.find("  web")) + 1;
        const std::size_t end =
            std::min(preview_.text.find("\nunknown"), preview_.text.find("\nresult"));
        const std::string its = preview_.text.substr(begin, end - begin);
        std::string line;
        for (std::string_view rest = its; !rest.empty();)
            line.append(line.empty() ? "" : " ").append(trimmed(take_line(rest)));
        return line;
    }

    std::string told_of(const std::string& labels) {
        run("web", labels);
        return told();
    }

    std::string option(const char* key) {
        return value_at(unpreviewed_.back().applications.at(0), key).dump();
    }

    /// How the watcher serves the container `web`.
    static std::string access_in(const std::vector<ContainerEntry>& entries) {
        const ContainerEntry& entry = *std::ranges::find(entries, "web", &ContainerEntry::name);
        if (!entry.refusal.empty()) return "closed";
        return value_at(entry.applications.at(0), "allow").is_null() ? "open" : "limited";
    }

    Json& run_virtual_host() {
        Json& made = run("web", "");
        made["Config"]["Env"] = {"VIRTUAL_HOST=a.org", "LETSENCRYPT_HOST=a.org"};
        return made;
    }

    static void publish(Json& proxy, const char* address) {
        proxy["HostConfig"]["PortBindings"]["443/tcp"].push_back(
            {{"HostIp", address}, {"HostPort", "443"}});
    }

    /// Starts again on a machine without containers and files.
    void reset() {
        inspected_.clear();
        kept_.clear();
        before_.clear();
        host_.move = {};
        std::filesystem::remove_all(folder_ + "/etc");
    }

    static bool says(const std::string& text, std::string_view words) {
        return text.find(words) != std::string::npos;
    }

    const std::string bare_ = "r.rule=Host(`a.org`); ";
    const std::string site_ = bare_ + "r.tls=true; ";
    const std::string user_ = "joe:$apr1$saltsalt$LrttParrLPdxvgutaSXWJ0";
    const std::string lan_ =
        "http: {middlewares: {lan: {ipAllowList: {sourceRange: [10.0.0.0/8]}}}}";
    std::string folder_ = testing::TempDir() + "move-XXXXXX";
    std::map<std::string, Json> inspected_;
    KeptDefinitions kept_;
    ContainerHost host_{.is_balancer = true};
    std::vector<ContainerEntry> before_;
    std::vector<std::string> confirm_;  ///< For the next preview.
    service::RoutingPolicy policy_{.lacks = proxy::find_generator("nginx")->lacks};
    std::vector<ContainerEntry> unpreviewed_;  ///< What the watcher serves before the preview.
    std::vector<ContainerEntry> entries_;      ///< What it serves afterwards.
    MovePreview preview_;
};

TEST_F(ContainerMove, a_guard_of_an_entry_point_outlives_traefik_and_its_files) {
    write("/etc/traefik/traefik.toml",
          "[entryPoints.out]\naddress = ':443'\nhttp.middlewares = "
          "['lan@file']\n[providers.file]\ndirectory = '/etc/rules/'");
    write("/etc/rules/deep/lan.yml", "\xEF\xBB\xBF" + lan_);
    run_proxy("traefik", {})["Config"]["Env"] = {"CF_TOKEN=secret"};
    EXPECT_EQ(told_of(bare_ + "r.entrypoints=out"), "https://a.org/, allow");
    EXPECT_TRUE(preview_.is_ready);
    inspected_["traefik"]["State"]["Status"] = "exited";
    std::filesystem::remove_all(folder_ + "/etc");
    EXPECT_EQ(told(), "https://a.org/, allow");
    inspected_.erase("traefik");
    ASSERT_TRUE(write_definitions(folder_ + "/kept", kept_));
    kept_ = read_definitions(folder_ + "/kept").value();
    EXPECT_EQ(told(), "https://a.org/, allow");
    EXPECT_FALSE(says(Json(kept_).dump(), "secret"));
    write("/given/new.yaml", "http: {middlewares: {lan: {basicAuth: {users: ['" + user_ + "']}}}}");
    EXPECT_EQ(told(), "https://a.org/, basic-auth");
    write("/given/new.yaml", "http: [");
    EXPECT_PRED2(says, told(), "is not valid YAML");
}

TEST_F(ContainerMove, each_remedy_for_a_missing_definition_serves_the_site) {
    const std::string site = site_ + "r.middlewares=lan@file; ";
    EXPECT_PRED2(says, told_of(site), "define it by labels, or copy its file");
    EXPECT_PRED2(says, told_of(site + "m.lan.basicauth.usersfile=/x/users"), "copy /x/users to");
    write("/given/users", "# ours\r\n" + user_ + "\r\n");
    EXPECT_EQ(told(), "https://a.org/, basic-auth");
    write("/given/rules.yml", lan_);
    EXPECT_EQ(told(), "https://a.org/, allow") << "the file comes first";
    EXPECT_PRED2(says, told_of(site_ + "r.tls.options=new@file"), "copy the file that defines");
    write("/given/tls.yml", "tls: {options: {new: {minVersion: VersionTLS13}}}");
    EXPECT_EQ(told(), "https://a.org/");
    write("/given/tls.yml", "tls: {options: {default: {clientAuth: {caFiles: [ca.pem]}}}}");
    EXPECT_PRED2(says, told_of(site_), "scrimplb.client-ca");
}

TEST_F(ContainerMove, traefiks_own_settings_are_honoured_or_stop_the_move) {
    run_proxy("traefik", {"--providers.docker.exposedByDefault=false"});
    EXPECT_PRED2(says, told_of(site_), "add the label scrimplb.enable");
    EXPECT_PRED2(says, told_of(site_ + "scrimplb.enable="), "add the label scrimplb.enable");
    EXPECT_EQ(told_of(site_ + "scrimplb.enable=true"), "https://a.org/");
    run_proxy("traefik",
              {"--entrypoints.websecure.address", ":443"})["HostConfig"]["PortBindings"]["443/tcp"]
        .push_back({{"HostIp", "127.0.0.1"}, {"HostPort", "443"}});
    EXPECT_PRED2(says, told_of(site_), "may be a private entry point");
    EXPECT_EQ(told_of(site_ + "scrimplb.listen-port=443; scrimplb.allow=::1"),
              "https://a.org/, allow");
    run_proxy("traefik", {});
    EXPECT_EQ(told_of(site_), "https://a.org/");
    EXPECT_FALSE(preview_.is_ready);
    write("/etc/traefik/traefik.yml", "entryPoints: [");
    EXPECT_PRED2(says, told(), "is not valid YAML at line");
    write("/given/traefik.yml", "entryPoints: {websecure: {address: ':443'}}");
    EXPECT_EQ(told(), "https://a.org/");
    EXPECT_TRUE(preview_.is_ready);
}

TEST_F(ContainerMove, a_client_must_be_in_both_of_two_lists) {
    const std::string site = site_ +
                             "r.middlewares=a,b; m.a.ipallowlist.sourcerange=10.0.0.0/8,::1; "
                             "m.b.ipallowlist.sourcerange=";
    told_of(site + "10.0.0.0/16,192.0.2.0/24");
    EXPECT_EQ(option("allow"), R"(["10.0.0.0/16"])");
    EXPECT_PRED2(says, told_of(site + "192.0.2.1"), "cannot be honoured");
}

TEST_F(ContainerMove, no_link_leads_out_of_a_mount) {
    write("/secret", user_);
    write("/etc/other", "");
    std::filesystem::create_symlink("../secret", folder_ + "/etc/users");
    run_proxy("traefik", {"--providers.docker"});
    for (const char* const path : {"/etc/users", "/etc/../secret"}) {
        EXPECT_PRED2(says, told_of(site_ + "r.middlewares=a; m.a.basicauth.usersfile=" + path),
                     "cannot be read");
    }
}

TEST_F(ContainerMove, plain_http_is_served_unless_it_could_go_around_a_guard) {
    host_.moved_unchecked = true;
    EXPECT_EQ(told_of(bare_), "https://a.org/ http://a.org/");
    before_ = entries_;
    EXPECT_EQ(told(), "https://a.org/ http://a.org/");
    EXPECT_EQ(told_of(bare_ + "scrimplb.basic-auth=" + user_), "https://a.org/, basic-auth");
    run("admin", "r.rule=Host(`a.org`) && PathPrefix(`/x`); r.tls=true");
    EXPECT_EQ(told_of(bare_), "https://a.org/");
    before_ = entries_;
    inspected_.erase("admin");
    EXPECT_EQ(told(), "https://a.org/") << "it had only TLS before";
    before_.clear();
    run_proxy("traefik", {"--entrypoints.web.http.redirections.entrypoint.to=https",
                          "--entrypoints.https.address=:443"});
    EXPECT_EQ(told(), "https://a.org/");
}

TEST_F(ContainerMove, a_pattern_becomes_redirects_or_refuses_the_container) {
    host_.moved_unchecked = true;
    const auto with = [this](const std::string& regex, const std::string& to) {
        return told_of(
            "r.rule=Host(`a.org`, `www.a.org`); r.tls=true; r.middlewares=x; "
            "m.x.redirectregex.regex=" +
            regex + "; m.x.redirectregex.replacement=" + to);
    };
    EXPECT_EQ(with(R"(^https?://www\.(.+))", "https://${1}"),
              "https://a.org/ https://www.a.org/, 301 to https://a.org");
    with(R"((^.*\/app$))", "$1/");
    EXPECT_EQ(option("redirects"), R"([{"from":"/app","status":302,"to":"/app/"}])");
    with("^https://([^/]+)/?$", "https://$1/admin");
    EXPECT_EQ(option("redirects"), R"([{"from":"/","status":302,"to":"/admin"}])");
    for (const char* const guard : {"^https://a.org/admin.*", "admin", "^https://a.org/.*/admin",
                                    "https://.*admin.*", "(a+)+$", "/[ab]$", "("})
        EXPECT_PRED2(says, with(guard, "https://a.org/"), "cannot be honoured") << guard;
}

TEST_F(ContainerMove, caddys_blocks_keep_their_guards_or_refuse_the_container) {
    write("/etc/Caddyfile", "(lan) {\n\t@out not remote_ip {args[0]} # ours\n\tabort @out\n}\n");
    run_proxy("caddy-docker-proxy", {"--caddyfile-path=/etc/Caddyfile"},
              "caddy_1=(quiet); caddy_1.header.-Via=");
    const std::string site = "caddy=a.org; caddy.reverse_proxy={{upstreams 80}}; ";
    EXPECT_EQ(told_of(site + "caddy.import_0=lan 10.0.0.0/8; caddy.import_1=quiet"),
              "https://a.org/, allow");
    inspected_.erase("caddy-docker-proxy");
    EXPECT_EQ(told(), "https://a.org/, allow");
    EXPECT_EQ(option("response-headers"), R"({"via":null})");
    EXPECT_EQ(told_of(site + "caddy.respond=/admin* 403"),
              "https://a.org/admin, deny https://a.org/");
    EXPECT_EQ(told_of("caddy=*.a.org; caddy.1_@Git=host git.a.org; caddy.1_handle=@Git; "
                      "caddy.1_handle.reverse_proxy=web:80; caddy.2_handle.abort="),
              "https://git.a.org/");
    for (const char* const more :
         {"caddy.basic_auth=/admin/*; caddy.basic_auth.joe=x",
          "caddy.handle=/admin/*; caddy.handle.basic_auth.joe=x",
          "caddy.@post=method POST; caddy.abort=@post",
          "caddy.abort=", "caddy.tls.client_auth.mode=require", "caddy.reverse_proxy=10.0.0.9:80"})
        EXPECT_PRED2(says, told_of(site + more), "cannot be honoured") << more;
    run("rules", "caddy=a.org; caddy.import=lan 10.0.0.0/8");
    EXPECT_PRED2(says, told_of(site), "add the label scrimplb.allow");
}

TEST_F(ContainerMove, the_files_of_nginx_proxy_count) {
    run_proxy("nginxproxy/nginx-proxy", {});
    run("web", "")["Config"]["Env"] = {"VIRTUAL_HOST=a.org,b.org", "LETSENCRYPT_HOST=a.org,b.org"};
    write("/etc/nginx/htpasswd/b.org", user_);
    EXPECT_EQ(told(), "https://a.org/ https://b.org/, basic-auth");
    write("/etc/nginx/vhost.d/a.org_location", "allow ::1;\ndeny all;\n");
    EXPECT_PRED2(says, told(), "add the label scrimplb.allow");
    run("web", "")["Config"]["Env"] = {
        "HTTPS_METHOD=nohttps",
        "VIRTUAL_HOST_MULTIPORTS=" +
            parse_yaml("c.org:\nd.org:\n  /api: {port: 81, dest: /}").value().dump()};
    EXPECT_EQ(told(), "http://c.org/ http://d.org/api");
}

TEST_F(ContainerMove, an_unknown_closes_the_site_until_it_is_confirmed) {
    struct Row {
        std::function<void()> stage;
        const char* words;
        const char* without_preview = "closed";
        const char* after_preview = "closed";
    };
    const auto nginx = [this](const std::string& file = "", const std::string& text = "") -> Json& {
        if (!file.empty()) write("/etc/nginx/" + file, text);
        run_virtual_host();
        return run_proxy("nginxproxy/nginx-proxy:1.6", {});
    };
    const auto traefik = [this](const std::vector<std::string>& flags) -> Json& {
        run("web", site_);
        return run_proxy("traefik:v3", flags);
    };
    const auto caddy = [this](const std::vector<std::string>& flags) -> Json& {
        run("web", "caddy=a.org; caddy.reverse_proxy={{upstreams 80}}");
        return run_proxy("caddy-docker-proxy", flags);
    };
    const std::string entry = "--entrypoints.websecure.address=:443";
    const std::vector<Row> rows = {
        {[&] { run("web", site_); }, "no Traefik container was found", "open"},
        {[&] { run_virtual_host(); }, "no nginx-proxy container was found", "open"},
        {[&] { run("web", site_ + "scrimplb.domains=a.org"); }, "no Traefik container", "open"},
        {[&] { publish(run("front", ""), ""), run_virtual_host(); },
         "front publishes port 80 or 443"},
        {[&] {
             Json& proxy = nginx();
             proxy["Config"] = {{"Image", "cloud-proxy"}, {"Env", {"NGINX_PROXY_VERSION=1"}}};
             publish(proxy, "");
         },
         "custom image"},
        {[&] { nginx()["Config"]["Image"] = "mine/nginx-proxy"; }, "custom image"},
        {[&] { publish(nginx(), "127.0.0.1"); }, "only on 127.0.0.1", "limited", "limited"},
        {[&] { publish(caddy({}), "::1"); }, "only on ::1", "limited", "limited"},
        {[&] { publish(nginx(), "100.64.0.7"); }, "only on 100.64.0.7"},
        {[&] { publish(traefik({}), "10.0.0.7"); }, "only on 10.0.0.7"},
        {[&] { caddy({})["HostConfig"]["PortBindings"] = Json::object(); }, "publishes no port"},
        {[&] { nginx("conf.d/lan.conf", "allow ::1;\ndeny all;"); }, "carried over: deny"},
        {[&] { nginx("vhost.d/a.org", "include /etc/nginx/lan;"); }, "carried over: include"},
        {[&] { nginx("vhost.d/default_location", "deny\tall;"); }, "carried over: deny"},
        {[&] { nginx("conf.d/default.conf", "server { location / { deny all; } }"); },
         "conf.d/default.conf in nginxproxy/nginx-proxy:1.6 may restrict"},
        {[&] {
             write("/etc/docker-gen/templates/nginx.tmpl", "{{ if .Lan }}deny all;{{ end }}");
             nginx();
         },
         "the template /etc/docker-gen/templates/nginx.tmpl in"},
        {[&] {
             write("/etc/own.tmpl", "auth_request /sso;");
             nginx()["Args"] = {"-watch", "/etc/own.tmpl", "/etc/nginx/conf.d/default.conf"};
         },
         "the template /etc/own.tmpl in"},
        {[&] {
             write("/app/nginx.tmpl", "");
             nginx()["Mounts"].push_back({{"Source", folder_ + "/app"}, {"Destination", "/app"}});
         },
         "the custom template /app/nginx.tmpl in"},
        {[&] {
             publish(traefik({"--entrypoints.websecure.address=:8443",
                              "--entrypoints.public.address=:443"}),
                     "");
             inspected_["web"]["Config"]["Labels"]["traefik.http.routers.r.entrypoints"] =
                 "websecure";
         },
         "does not publish the port of the entry point websecure"},
        {[&] {
             write("/etc/rules.yml",
                   "http: {routers: {x: {rule: 'Host(`a.org`) && Path(`/x`)', service: sso}}}");
             traefik({entry, "--providers.file.filename=/etc/rules.yml"});
         },
         "to the service sso instead"},
        {[&] { nginx("proxy.conf", "auth_request /x;"); }, "carried over: auth_request"},
        {[&] { nginx("vhost.d/a.org", std::string(300'000, '#')); }, "cannot be read"},
        {[&] {
             nginx()["Mounts"].push_back(
                 {{"Source", "/gone"}, {"Destination", "/etc/nginx/htpasswd"}});
         },
         "/etc/nginx/htpasswd in"},
        {[&] { traefik({}); }, "static file that is not mounted", "open"},
        {[&] { traefik({"--configFile=/conf/t.yml", entry}); }, "such as /conf/t.yml"},
        {[&] { traefik({entry})["Config"]["Image"] = "stack-proxy"; }, "static file"},
        {[&] { traefik({entry, "--providers.file.directory=/rules"}); }, "dynamic files", "open"},
        {[&] {
             write(
                 "/etc/rules.yml",
                 "http: {routers: {x: {rule: 'Host(`a.org`) && Path(`/x`)', middlewares: [lan]}}}");
             traefik({entry, "--providers.file.filename=/etc/rules.yml"});
         },
         "the router x@file restricts access"},
        {[&] { caddy({"--caddyfile-path=/Caddyfile"}); }, "/Caddyfile in"},
        {[&] {
             write("/etc/Caddyfile", "b.org, a.org {\n\tabort\n}\n");
             caddy({"--caddyfile-path=/etc/Caddyfile"});
         },
         "only its snippets"},
        {[&] {
             caddy({});
             inspected_["web"]["Config"]["Labels"]["caddy.respond"] = "/admin* 403";
         },
         "such as /admin.php"},
        {[&] {
             traefik({entry});
             run("web",
                 site_ +
                     "traefik.http.routers.x.rule=Host(`a.org`) && PathPrefix(`/wp-login`); "
                     "traefik.http.routers.x.tls=true; traefik.http.routers.x.middlewares=a; "
                     "m.a.basicauth.users=" +
                     user_);
         },
         "such as /wp-login.php"}};
    for (const Row& row : rows) {
        SCOPED_TRACE(row.words);
        reset();
        row.stage();
        told();
        EXPECT_PRED2(says, preview_.text, row.words);
        EXPECT_PRED2(says, preview_.text, "sudo scrimplb containers balancer --confirm web\n");
        EXPECT_FALSE(preview_.is_ready);
        EXPECT_EQ(access_in(unpreviewed_), row.without_preview);
        EXPECT_EQ(access_in(entries_), row.after_preview);

        before_ = entries_;
        std::erase_if(inspected_, [](const auto& each) { return each.first != "web"; });
        std::filesystem::remove_all(folder_ + "/etc");
        told();
        EXPECT_EQ(access_in(entries_), row.after_preview) << "after the old proxy is removed";

        confirm_ = {"web"};
        told();
        EXPECT_EQ(access_in(entries_), "open");
        EXPECT_TRUE(preview_.is_ready) << preview_.text;
    }
}

TEST_F(ContainerMove, needs_no_confirmation_if_everything_was_read) {
    write("/etc/nginx/conf.d/default.conf", "server { return 503; }");
    write("/etc/nginx/conf.d/size.conf", "client_max_body_size 1g; # deny all; later");
    write("/etc/nginx/vhost.d/b.org", "include x;");
    publish(run_proxy("ghcr.io/nginx-proxy/nginx-proxy:alpine", {}), "0.0.0.0");
    run_virtual_host();
    EXPECT_EQ(told(), "https://a.org/");
    EXPECT_TRUE(preview_.is_ready) << preview_.text;

    reset();
    publish(run_proxy("nginxproxy/nginx-proxy", {}), "127.0.0.1");
    run_virtual_host()["Config"]["Labels"]["scrimplb.allow"] = "10.0.0.0/8";
    EXPECT_EQ(told(), "https://a.org/, allow");
    EXPECT_TRUE(preview_.is_ready) << preview_.text;
    told_of("scrimplb.domains=a.org");
    EXPECT_EQ(access_in(entries_), "open") << "it has only our labels";
}

TEST_F(ContainerMove, needs_no_confirmation_for_the_large_default_conf_of_many_hosts) {
    std::string generated = "map $scheme $proxy_x_forwarded_proto { default $scheme; }\n";
    while (generated.size() < 400'000)
        generated += "server { server_name a.org; location / { proxy_pass http://a.org; } }\n";
    write("/etc/nginx/conf.d/default.conf", generated);
    write("/etc/docker-gen/templates/nginx.tmpl", "server { server_name {{ $host }}; }");
    publish(run_proxy("nginxproxy/nginx-proxy", {}), "");
    run_virtual_host();
    EXPECT_EQ(told(), "https://a.org/");
    EXPECT_TRUE(preview_.is_ready) << preview_.text;
}

TEST_F(ContainerMove, a_file_in_place_of_the_given_folder_is_reported) {
    write("/given", lan_);
    told_of(site_);
    EXPECT_PRED2(says, preview_.text, "given must be a folder");
}

TEST_F(ContainerMove, a_password_outlives_both_nginx_and_docker_gen) {
    write("/etc/nginx/htpasswd/a.org", user_);
    publish(run_proxy("nginx", {}, "com.github.nginx-proxy.nginx="), "");
    run("nginxproxy/docker-gen", "")["HostConfig"]["PortBindings"] = Json::object();
    run_virtual_host();
    EXPECT_EQ(told(), "https://a.org/, basic-auth");
    inspected_.erase("nginx");
    told();
    inspected_.erase("nginxproxy/docker-gen");
    EXPECT_EQ(told(), "https://a.org/, basic-auth");
}

TEST_F(ContainerMove, a_rejected_container_cannot_be_confirmed) {
    const std::vector containers{plan::read_container(run("web", site_ + "r.middlewares=gone"))};
    const Result<MoveRecord> record = record_move(containers, {}, host_, {"web"});
    ASSERT_FALSE(record);
    EXPECT_PRED2(says, record.error().message, "nothing was confirmed, because web is rejected");
}

TEST_F(ContainerMove, a_site_that_is_already_served_stays_open) {
    run_virtual_host();
    told();
    before_ = unpreviewed_;
    publish(run_proxy("nginxproxy/nginx-proxy", {}), "10.0.0.7");
    told();
    EXPECT_EQ(access_in(entries_), "open");
    before_.clear();
    host_.moved_unchecked = true;
    told();
    EXPECT_EQ(access_in(entries_), "open");
    EXPECT_TRUE(preview_.is_ready);
}

TEST_F(ContainerMove, the_first_of_two_definitions_in_files_applies) {
    write("/etc/rules/middlewares.yml", lan_);
    write("/etc/rules/old/a.toml", "http.middlewares.lan.ipAllowList.sourceRange = ['0.0.0.0/0']");
    run_proxy("traefik", {"--providers.file.directory=/etc/rules"});
    told_of(site_ + "r.middlewares=lan@file");
    EXPECT_EQ(option("allow"), R"(["10.0.0.0/8"])");
    write("/etc/rules/a.yml", "http: {middlewares: {LAN: {compress: {}}}}");
    EXPECT_PRED2(says, told(), "only in case");
}

TEST_F(ContainerMove, is_not_ready_if_the_balancer_rejects_a_site) {
    run_proxy("traefik", {"--entrypoints.websecure.address=:443"});
    const std::string header = site_ + "r.middlewares=h; m.h.headers.customResponseHeaders.";
    EXPECT_EQ(told_of(header + "Server="),
              "https://a.org/ response headers that are not changed: server");
    EXPECT_TRUE(preview_.is_ready);
    EXPECT_EQ(told_of(header + "Alt-Svc=h3=\":443\""),
              "https://a.org/ response headers that are not changed: alt-svc");
    for (const auto& [labels, words] :
         {std::pair(header + "Content-Type=text/html", "nginx sets"),
          std::pair(site_ + "r.middlewares=a; m.a.forwardauth.address=http://sso:80/", "'sso'")}) {
        EXPECT_PRED2(says, told_of(labels), words);
        EXPECT_FALSE(preview_.is_ready);
    }
}

TEST_F(ContainerMove, a_container_without_labels_gets_its_label_or_command) {
    EXPECT_EQ(told_of(""), "to serve it, add the label scrimplb.domains=web.example.com");
    EXPECT_PRED2(says, preview_.text, "nothing to move");
    Json& ports = inspected_["web"]["NetworkSettings"]["Ports"];
    ports["3000/tcp"].push_back({{"HostIp", "0.0.0.0"}, {"HostPort", "8080"}});
    EXPECT_EQ(
        told(),
        "to serve it, add the labels scrimplb.domains=web.example.com and scrimplb.port=3000, "
        "or run: scrimplb serve web.example.com 8080");
    ports = {{"5432/tcp", nullptr}};
    EXPECT_FALSE(says(told(), "to serve it"));
    host_.is_balancer = false;
    EXPECT_PRED2(says, told_of(""), "and publish port 80");
}

TEST(SwarmTask, has_the_labels_of_its_service_and_the_address_outside_of_the_overlay) {
    plan::Container task{.id = "1",
                         .status = "running",
                         .exposed = {80},
                         .network = {.addresses = {{"overlay", "10.0.1.5"}}}};
    add_swarm_service(task, Json::parse(R"({"Spec": {"Labels": {"scrimplb.domains": "a.org"}}})"),
                      Json::parse(R"({"Containers": {"1": {"IPv4Address": "172.18.0.3/16"}}})"));
    EXPECT_EQ(container_entries({&task, 1}, {}, {.is_balancer = true})
                  .at(0)
                  .applications.at(0)["application-host"],
              "172.18.0.3");
}

}  // namespace
}  // namespace scrimp::app
