#include "proxy/generator/folder_rules.h"

#include <regex>

#include <gtest/gtest.h>

#include "proxy/generator/place_pattern.h"
#include "service/application/page_path.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

constexpr const char* in_www = R"("folder":"/srv/www")";
constexpr const char* for_office = R"("folder":"/srv/www","allow":["10.0.0.0/8"])";
constexpr const char* for_home = R"("folder":"/srv/www","allow":["192.168.0.0/16"])";
constexpr const char* as_spa = R"("folder":"/srv/www","spa":true)";

/// The places of www.example. A place without options is closed.
class FolderDomain {
  public:
    FolderDomain(std::initializer_list<std::pair<std::string, std::string>> places) {
        for (const auto& [path, members] : places) {
            const auto json = parse_json(
                R"({"name":"www","listen-port":443,"application-port":9,"protocol":"http",)"
                R"("domains":["www.example"],"paths":[")" +
                path + "\"]" + (members.empty() ? "" : ",") + members + "}");
            auto application = service::parse_application(json.value()).value();
            if (members.empty()) {
                table_.closed.push_back(std::move(application));
            } else {
                table_.routes.push_back({.application = std::move(application), .upstreams = {}});
            }
        }
    }

    [[nodiscard]] FolderRules at(const std::string& path) const {
        const service::RouteIndex index(table_);
        return folder_rules(index, *index.find({443, "www.example", path}));
    }

    [[nodiscard]] std::string aliases_of(const std::string& path) const {
        const service::RouteIndex index(table_);
        return index.find({443, "www.example", path})->has_aliases ? alias_pattern(path) : "";
    }

    [[nodiscard]] std::string_view receiver_of(std::string_view url) const {
        const service::RouteIndex index(table_);
        const auto* const found =
            index.match(443, "www.example", service::normalized_request_path(url));
        return found == nullptr ? "none" : found->path;
    }

    /// Tries the printed patterns in order, as a proxy does.
    void expect_patterns_agree(const std::vector<std::string>& urls) const {
        const service::RouteIndex index(table_);
        const service::HostRoutes& host = *index.host(443, "www.example");
        std::vector<std::regex> patterns;
        for (const service::RouteMatcher& rule : host.rules()) {
            patterns.emplace_back(place_pattern(rule, loose_path_pattern),
                                  rule.ignores_case ? std::regex::icase : std::regex::ECMAScript);
        }
        for (const std::string& url : urls) {
            const auto first = std::ranges::find_if(
                patterns, [&url](const std::regex& each) { return std::regex_search(url, each); });
            EXPECT_EQ(host.match(url) - host.rules().data(), first - patterns.begin()) << url;
        }
    }

  private:
    service::RoutingTable table_;
};

bool rule_matches(const std::string& pattern, const std::string& path) {
    return !pattern.empty() && std::regex_search(path, std::regex(pattern, std::regex::icase));
}

TEST(FolderRules, a_guard_covers_every_url_of_its_file) {
    for (const char* path : {"/a/secret", "/a/secret.html", "/a/Secret.HTML.gz"}) {
        const FolderDomain domain({{"/", in_www}, {path, for_office}});
        for (const char* url :
             {"/a/secret", "//a//SECRET.html", "/a/secret.html.zst", "/a/secret.br"})
            EXPECT_TRUE(rule_matches(domain.aliases_of(path), url)) << path << " " << url;
        for (const char* url : {"/a/secrets", "/a/secret.css", "/a/secretxhtml", "/a/"})
            EXPECT_FALSE(rule_matches(domain.aliases_of(path), url)) << path << " " << url;
        EXPECT_EQ(domain.at(path).without_page, "") << path;
    }
}

TEST(FolderRules, a_guarded_index_covers_its_directory_but_not_the_page_beside_it) {
    const FolderDomain domain({{"/", in_www}, {"/docs/index", for_office}});
    const FolderRules rules = domain.at("/docs/index");
    EXPECT_TRUE(rule_matches(domain.aliases_of("/docs/index"), "/docs/"));
    EXPECT_FALSE(rule_matches(domain.aliases_of("/docs/index"), "/docs.html"));
    EXPECT_TRUE(rule_matches(rules.without_page, "/docs"));
}

TEST(FolderRules, no_url_is_taken_from_a_proxied_application) {
    const FolderDomain domain({{"/", R"("hsts":true)"}, {"/docs", for_office}});
    EXPECT_EQ(domain.aliases_of("/docs"), "");
    EXPECT_TRUE(rule_matches(domain.at("/docs").without_page, "/docs"));
    EXPECT_EQ(domain.at("/docs").not_found.path, "/docs/404.html") << "/404.html is not published";
}

TEST(FolderRules, a_file_whose_url_belongs_to_another_application_is_not_served) {
    constexpr const char* proxied = R"("allow":["10.0.0.0/8"])";
    const FolderRules rules =
        FolderDomain({{"/", in_www}, {"/404.html", R"("hsts":true)"}, {"/a.html", proxied}})
            .at("/");
    EXPECT_TRUE(rule_matches(rules.without_page, "/a"));
    EXPECT_EQ(rules.not_found.path, "");
    EXPECT_TRUE(rules.uses_precompressed);
    EXPECT_FALSE(FolderDomain({{"/", in_www}, {"/a.js.gz", proxied}}).at("/").uses_precompressed);
}

TEST(FolderRules, an_open_path_serves_no_file_of_the_guarded_site) {
    const FolderDomain domain(
        {{"/", std::string(for_office) + R"(,"spa":true)"}, {"/open", as_spa}});
    const FolderRules rules = domain.at("/open");
    EXPECT_EQ(domain.aliases_of("/open"), "");
    EXPECT_TRUE(rule_matches(rules.without_page, "/open"));
    EXPECT_FALSE(rule_matches(rules.without_page, "/open/page"));
    EXPECT_EQ(rules.shell.path, "");
    EXPECT_EQ(rules.not_found.path, "");
}

TEST(FolderRules, a_guarded_or_closed_file_is_no_fallback) {
    for (const char* guard : {for_office, ""}) {
        for (const char* index : {"/index.html", "/INDEX", "/index.html.br"}) {
            const FolderRules rules = FolderDomain({{"/", as_spa}, {index, guard}}).at("/");
            EXPECT_EQ(rules.shell.path, "") << index;
            EXPECT_EQ(rules.not_found.path, "/404.html") << index;
        }
        EXPECT_EQ(FolderDomain({{"/", as_spa}, {"/404", guard}}).at("/").not_found.path, "");
    }
}

TEST(FolderRules, the_shell_is_at_the_outermost_path_with_spa) {
    const std::string guarded_spa = std::string(for_office) + R"(,"spa":true)";
    EXPECT_EQ(FolderDomain({{"/", as_spa}, {"/app", guarded_spa}}).at("/app").shell.path,
              "/index.html");
    EXPECT_EQ(FolderDomain({{"/", in_www}, {"/app", as_spa}}).at("/app").shell.path,
              "/app/index.html");
    EXPECT_EQ(FolderDomain({{"/app", std::string(as_spa) + R"(,"strip-prefix":true)"}})
                  .at("/app")
                  .shell.path,
              "/index.html");
}

TEST(FolderRules, two_guards_on_one_page_keep_their_own_files) {
    const FolderDomain domain({{"/", in_www}, {"/a", for_office}, {"/a.html", for_home}});
    EXPECT_TRUE(rule_matches(domain.at("/a").without_page, "/a"));
    EXPECT_FALSE(rule_matches(domain.at("/a.html").only, "/a"));
    EXPECT_TRUE(rule_matches(domain.at("/a.html").only, "/a.html"));
    EXPECT_FALSE(domain.at("/a.html").uses_precompressed);
}

TEST(FolderRules, open_paths_of_a_login_serve_only_their_own_files) {
    const std::string login = R"(,"forward-auth":{"application":"sso","open-paths":["/public"]})";
    const FolderRules rules = FolderDomain({{"/", as_spa + login}}).at("/");
    EXPECT_TRUE(rule_matches(rules.without_page, "/public"));
    EXPECT_TRUE(rule_matches(rules.shell.except_for, "/public/x"));
    EXPECT_TRUE(rule_matches(rules.not_found.except_for, "/public/x"));
    EXPECT_FALSE(rule_matches(rules.shell.except_for, "/private"));
}

TEST(FolderRules, is_alias_of_agrees_with_the_pattern) {
    const std::vector<std::string> paths = {
        "/",       "/a",          "/A",         "/a/",           "/ab",
        "/a.html", "/a.gz",       "/a.html.br", "/a.html/",      "/a/b",
        "/index",  "/index.html", "/a/index",   "/a/index.html", "/a/INDEX.html.gz"};
    for (const std::string& path : paths) {
        for (const std::string& url : paths) {
            EXPECT_EQ(service::is_alias_of(path, url), rule_matches(alias_pattern(path), url))
                << path << " at " << url;
        }
    }
}

TEST(RequestPlace, a_guarded_or_closed_file_receives_its_other_urls) {
    const FolderDomain domain{{"/", in_www},          {"/a.html", for_office},
                              {"/b", for_office},     {"/c/index.html", for_office},
                              {"/open.html", in_www}, {"/closed.html", ""}};
    const std::map<std::string_view, std::string_view> receivers = {{"/a", "/a.html"},
                                                                    {"/A.html.gz", "/a.html"},
                                                                    {"/a/", "/"},
                                                                    {"/b.html", "/b"},
                                                                    {"/b/", "/b"},
                                                                    {"/bb", "/"},
                                                                    {"/c", "/c/index.html"},
                                                                    {"/c/", "/c/index.html"},
                                                                    {"/c/index", "/c/index.html"},
                                                                    {"/c/d", "/"},
                                                                    {"/open", "/"},
                                                                    {"/open.html", "/open.html"},
                                                                    {"/closed", "/closed.html"}};
    for (const auto& [url, path] : receivers) EXPECT_EQ(domain.receiver_of(url), path) << url;
}

TEST(RequestPlace, only_guarded_paths_ignore_case_and_only_folders_have_aliases) {
    const FolderDomain domain{{"/admin", R"("allow":["10.0.0.0/8"])"},
                              {"/api/", R"("hsts":false)"}};
    EXPECT_EQ(domain.receiver_of("/x/..//%41dmin/users"), "/admin");
    EXPECT_EQ(domain.receiver_of("/api/cart"), "/api/");
    for (const char* const url : {"/admin.html", "/API/cart", "/api"})
        EXPECT_EQ(domain.receiver_of(url), "none") << url;
}

TEST(RequestPlace, normalizes_a_path_as_the_proxies_do) {
    const std::map<std::string_view, std::string_view> normalized = {
        {"/", "/"},         {"//a//b/", "/a/b/"}, {"/a/./b/..", "/a/"}, {"/../../a", "/a"},
        {"/a%2Fb", "/a/b"}, {"/50%", "/50%"},     {"/%zz%2", "/%zz%2"}, {"/a/%2e%2e/b", "/b"}};
    for (const auto& [raw, path] : normalized)
        EXPECT_EQ(service::normalized_request_path(raw), path) << raw;
}

TEST(RequestPlace, data_files_go_to_their_page_unless_they_have_their_own_guard) {
    const FolderDomain domain{{"/", in_www},
                              {"/_next", in_www},
                              {"/a", for_office},
                              {"/a/b", for_home},
                              {"/a.data", for_home},
                              {"/blog/post/", for_office},
                              {"/index.html", for_office},
                              {"/closed", ""},
                              {"/page-data", R"("hsts":true)"}};
    const std::map<std::string, std::string_view> receivers = {
        {"/a.txt", "/a"},
        {"/A.TXT.br", "/a"},
        {"/a/b.txt", "/a/b"},
        {"/ab.txt", "/"},
        {"/a.data", "/a.data"},
        {"/_next/data/1/a.json", "/a"},
        {"/_next/data/1/a/c.json", "/a"},
        {"/_next/data/1/a/b.json", "/a/b"},
        {"/_next/data/1/x/a.json", "/_next"},
        {"/blog/_next/data/1/post.json", "/blog/post/"},
        {"/index.txt", "/index.html"},
        {"/_payload.json", "/index.html"},
        {"/closed.txt", "/closed"},
        {"/page-data/a/page-data.json", "/page-data"}};
    std::vector<std::string> urls;
    for (const auto& [url, path] : receivers) {
        EXPECT_EQ(domain.receiver_of(url), path) << url;
        for (const char* ending : {"", "/", "x", ".gz", ".html"}) urls.push_back(url + ending);
    }
    domain.expect_patterns_agree(urls);
}

TEST(RequestPlace, restricted_paths_that_differ_only_in_case_keep_their_own_spelling) {
    const FolderDomain domain{{"/Admin", R"("rate-limit":"5/s")"},
                              {"/admin", R"("allow":["10.0.0.0/8"])"}};
    EXPECT_EQ(domain.receiver_of("/Admin/x"), "/Admin");
    EXPECT_EQ(domain.receiver_of("/admin/x"), "/admin");
    EXPECT_EQ(domain.receiver_of("/ADMIN/x"), "/admin");
}

TEST(RequestPlace, data_files_do_not_leave_a_guard_for_an_excluded_or_enclosing_path) {
    const FolderDomain domain{{"/", for_office},
                              {"/a", for_home},
                              {"/a/b", for_office},
                              {"/feed", R"("folder":"/srv/www","deny":["10.1.0.0/16"])"}};
    EXPECT_EQ(domain.receiver_of("/_next/data/1/a/x.json"), "/a");
    EXPECT_EQ(domain.receiver_of("/_next/data/1/a/b.json"), "/a/b");
    EXPECT_EQ(domain.receiver_of("/feed.txt"), "/");
}

}  // namespace
}  // namespace scrimp::proxy
