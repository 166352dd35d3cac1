#include "service/folders/htaccess.h"

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/replace.h"
#include "service/folders/pcre.h"

namespace scrimp::service {
namespace {

HtaccessRules compile_test_files(const HtaccessTexts& texts, FolderSite site = {}) {
    site.host = "shop.example";
    return compile_htaccess(texts, site, "/srv/app",
                            [](const std::string& path) { return path.starts_with("/data"); });
}

bool denies_path(const HtaccessRules& rules, const std::string& path,
                 std::string_view kind = path_kind::file, const std::string& method = "GET") {
    return rules.denies(request_text(path, "/srv/app" + path, kind, method + " " + path));
}

/// `outer` is in the web root, and `inner` in /data/.
bool htaccess_denies(const std::string& inner, const std::string& name = "a.txt",
                     const std::string& outer = "") {
    return denies_path(compile_test_files({{"/", outer}, {"/data/", inner}}, {.is_php = true}),
                       "/data/" + name);
}

TEST(HtaccessRules, deny_in_every_usual_spelling) {
    for (const char* text : {"Require all denied",
                             "deny from all",
                             "Order Deny,Allow\nDeny from ALL",
                             "order allow,deny",
                             "Order allow,deny\nAllow from all\nDeny from all",
                             "Order deny,allow\nDeny from all\nAllow from 127.0.0.1",
                             "Require ip 10.0.0.0/8",
                             "Require local",
                             "AuthType Basic\nRequire valid-user",
                             "\t Require\tall  \"denied\"",
                             "<RequireAll>\nRequire all granted\nRequire user ann\n</RequireAll>",
                             "<IfModule mod_authz_core.c>\nRequire all denied\n</IfModule>",
                             "<IfVersion >= 2.4>\nRequire all denied\n</IfVersion>",
                             "<Files \"*\">\nRequire all denied\n</Files>",
                             "<Files *>\nDeny from all",
                             "<Files ~ \"\\.(?i:TXT)$\">\nDeny from all\n</Files>",
                             "<FilesMatch \"(?<!b)\\.txt$\">\nDeny from all\n</FilesMatch>",
                             "<Limit GET POST>\nDeny from all\n</Limit>",
                             "RedirectMatch 403 .*",
                             "Redirect gone /data",
                             "RewriteEngine On\nRewriteRule .* - [F,L]",
                             "RewriteRule ^A - [NC,R=404]",
                             "RewriteRule !\\.png$ - [forbidden]",
                             "RewriteRule ^(.*)$ /download.php?f=$1 [L]",
                             "RewriteCond %{HTTP_COOKIE} !logged_in\nRewriteRule ^ /login [R=302]",
                             R"(RewriteCond %{QUERY_STRING} a [OR]
RewriteCond %{REQUEST_FILENAME} -f
RewriteRule . - [F])",
                             "\uFEFFDeny from all",
                             "# M\xFCll\rDeny from all\r",
                             "Deny \\\r\n from all\r\n"})
        EXPECT_TRUE(htaccess_denies(text)) << text;
    EXPECT_TRUE(
        htaccess_denies(std::string("\xFF\xFE"
                                    "D\0e\0n\0y\0",
                                    10)));
}

TEST(HtaccessRules, allow_a_file_that_they_do_not_protect) {
    for (const char* text :
         {"",
          "# Deny from all",
          "Options -Indexes",
          "Require all granted",
          "Order allow,deny\nAllow from all\nDeny from 192.0.2.1",
          "Deny from 192.0.2.1",
          "<RequireAll>\nRequire all granted\nRequire not ip 192.0.2.1\n</RequireAll>",
          "<IfModule !mod_rewrite.c>\nDeny from all\n</IfModule>",
          "php_flag engine off",
          "<Files *.php>\nDeny from all\n</Files>",
          "RedirectMatch 404 /\\.git",
          "<LimitExcept GET POST>\nRequire all denied\n</LimitExcept>",
          "Require all denied\n<FilesMatch \"\\.txt$\">\nRequire all granted\n</FilesMatch>",
          "Deny from all\n<Files a.txt>\nAllow from all\n</Files>",
          R"(RewriteCond %{REQUEST_FILENAME} !-f
RewriteCond %{REQUEST_FILENAME} !-d
RewriteRule . /index.php [L])",
          R"(RewriteCond %{REQUEST_FILENAME} -s [OR]
RewriteCond %{REQUEST_FILENAME} -d
RewriteRule ^ - [L]
RewriteRule ^ index.php)",
          "RewriteCond %{HTTP_REFERER} !^$\nRewriteCond %{HTTP_REFERER} !shop\nRewriteRule . - [F]",
          "RewriteCond %{HTTP_USER_AGENT} ^$\nRewriteRule . - [F]",
          "RewriteCond %{HTTP_HOST} !^www\\.\nRewriteRule (.*) https://www.shop.example/$1 [R=301]",
          "RewriteCond %{HTTP:X-Forwarded-SSL} !on\nRewriteRule (.*) https://a.example/$1 [R=301]",
          "RewriteRule !^private/ - [S=1]\nRewriteRule . - [F]",
          "RewriteRule .* - [E=HTTP_AUTHORIZATION:%{HTTP:Authorization}]"})
        EXPECT_FALSE(htaccess_denies(text)) << text;
}

TEST(HtaccessRules, of_the_web_root_allow_the_parts_of_a_page) {
    for (const char* text :
         {R"(RewriteCond $1 !^(index\.php|data|robots\.txt)
RewriteRule ^(.*)$ /index.php/$1 [L])",
          R"(RewriteCond %{HTTP_REFERER} !^https://shop\.example/ [NC]
RewriteRule \.(jpe?g|php)$ - [F])",
          R"(RewriteRule ^(.*)\.php$ /$1 [R=301,L])", R"(RewriteRule index\.php$ / [R=301,L])",
          "AddHandler fcgid-script .php"}) {
        for (const char* name : {"a.jpg", "index.php"})
            EXPECT_FALSE(htaccess_denies("", name, text)) << text;
    }
    EXPECT_TRUE(htaccess_denies("", "index.php", "RewriteRule ^data/ index.php [L]"));
    for (const char* text :
         {"RewriteRule ^data/(.*) index.php [L]", "RewriteRule ^data/ - [F]",
          "RewriteRule ^data/(.*) /login?next=$1 [R]", "RewriteRule ^data/(.*) /gone/$1 [R]",
          "RewriteCond $1 !^images\nRewriteRule ^(.*)$ /index.php/$1 [L]"})
        EXPECT_TRUE(htaccess_denies("", "a.jpg", text)) << text;
}

TEST(HtaccessRules, let_a_guard_replace_only_a_login_for_the_whole_site) {
    const auto denies = [](const std::string& outer, const std::string& inner = "") {
        const FolderSite site{.guarded = {""}, .passed = {""}};
        return denies_path(compile_test_files({{"/", outer}, {"/data/", inner}}, site),
                           "/data/a.txt");
    };
    EXPECT_FALSE(denies("Require valid-user"));
    EXPECT_TRUE(denies("Require valid-user", "Require valid-user"));
    EXPECT_TRUE(denies("Require valid-user\n<Files *.txt>\nRequire all denied\n</Files>"));
    EXPECT_TRUE(denies("Require all denied\n<Files index.php>\nRequire all granted\n</Files>"));
}

TEST(HtaccessRules, deny_a_script_whose_handler_is_turned_off) {
    for (const char* text : {"php_flag engine off", "SetHandler none", "RemoveHandler .php .phtml",
                             "AddHandler cgi-script .php .pl"})
        EXPECT_TRUE(htaccess_denies(text, "a.php")) << text;
    EXPECT_FALSE(htaccess_denies("AddHandler application/x-httpd-php81 .php", "a.php"));
    EXPECT_FALSE(htaccess_denies("RewriteRule ^(.*)$ index.php/$1 [L]", "index.php"));
}

TEST(HtaccessRules, of_an_inner_folder_replace_the_outer_ones_but_not_their_files_sections) {
    EXPECT_TRUE(htaccess_denies("Options -Indexes", "a.txt", "Require all denied"));
    EXPECT_FALSE(htaccess_denies("Require all granted", "a.txt", "Require all denied"));
    EXPECT_TRUE(
        htaccess_denies("Require all granted", "a.txt", "<Files *.txt>\nRequire local\n</Files>"));
    EXPECT_TRUE(htaccess_denies("", "a.txt", "RewriteRule ^data/ - [F]"));
    EXPECT_FALSE(htaccess_denies("RewriteEngine On", "a.txt", "RewriteRule ^data/ - [F]"));
}

TEST(HtaccessRules, never_allow_by_a_section_that_may_not_apply) {
    for (const char* test : {"%{TIME_HOUR} -lt 9", "%{REMOTE_ADDR} == '::1'"}) {
        EXPECT_TRUE(htaccess_denies(
            fmt::format("Require all denied\n<If \"{}\">\nRequire all granted\n</If>", test)));
    }
}

TEST(HtaccessRules, deny_by_an_error_status_within_a_section) {
    for (const char* text : {"<If \"%{TIME_HOUR} -lt 9\">\nRedirect 403 /data\n</If>",
                             "<If \"%{TIME_HOUR} -lt 9\">\nRewriteRule ^ - [G]\n</If>",
                             "<Files a.txt>\nRewriteRule ^ - [R=404]\n</Files>"}) {
        EXPECT_TRUE(htaccess_denies(text)) << text;
    }
}

TEST(HtaccessRules, deny_by_a_redirect_or_a_rewrite_within_a_section) {
    for (const char* tag : {"If \"%{TIME_HOUR} -lt 9\"", "If \"! -R '10.0.0.0/8'\"",
                            "If \"%{HTTPS} == 'on'\"", "Files a.txt"}) {
        for (const char* line :
             {"Redirect /data /login.php", "Redirect permanent /data https://example.org/login",
              "RewriteRule ^ /login.php [R]", "RewriteRule /data/a /login.php [R]",
              "RewriteRule ^a[.]txt$ login.php [L]"}) {
            const std::string text =
                fmt::format("<{}>\n{}\n</{}>", tag, line, tag[0] == 'I' ? "If" : "Files");
            EXPECT_TRUE(htaccess_denies(text)) << text;
        }
    }
}

TEST(HtaccessRules, deny_nothing_for_a_section_that_chooses_the_host_or_the_front_page) {
    for (const char* test : {"%{HTTP_HOST} -strmatch 'www.*'", "%{HTTP_HOST} != 'example.org'",
                             "tolower(req('Host')) != 'example.org'"}) {
        for (const char* lines :
             {"Redirect permanent / https://example.org/",
              "RewriteRule ^(.*)$ https://example.org/$1 [R=301,L]",
              "RewriteRule ^ https://example.org%{REQUEST_URI} [R]",
              "RewriteCond %{REQUEST_FILENAME} !-f\nRewriteRule . index.php [L]"}) {
            const std::string text = fmt::format("<If \"{}\">\n{}\n</If>", test, lines);
            EXPECT_FALSE(htaccess_denies(text)) << text;
        }
    }
}

TEST(HtaccessRules, do_not_mistake_a_denial_for_a_harmless_form) {
    EXPECT_TRUE(htaccess_denies("Deny from 0.0.0.0/0"));
    EXPECT_TRUE(htaccess_denies("RedirectMatch 302 reindex /", "reindex.php"));
}

TEST(HtaccessRules, deny_if_a_pattern_needs_too_many_steps) {
    EXPECT_TRUE(htaccess_denies("RewriteRule ^(a*)*[bc] - [F]", std::string(250, 'a')));
}

TEST(HtaccessRules, close_a_folder_whose_file_is_malformed_and_name_the_line) {
    for (const char* text :
         {"Deny\u00a0from\u00a0all", "Order deny,allow Deny from all", "\"Deny from all\" ",
          "deny all;", "Requre all denied", "</Files>", "<Files a", "Require not ip 192.0.2.1",
          "RewriteRule ( - [F]", "<Directory /srv>\n</Directory>"}) {
        const HtaccessTexts texts{{"/data/", std::string("# A remark\n") + text}};
        const HtaccessRules rules = compile_test_files(texts);
        EXPECT_TRUE(denies_path(rules, "/data/a.txt")) << text;
        EXPECT_FALSE(denies_path(rules, "/database.txt")) << text;
        EXPECT_TRUE(rules.notices.contains({"/data/", HtaccessNotice::Kind::Malformed, 2})) << text;
        const HtaccessRules opened = compile_test_files(texts, {.publish = {"/data/.htaccess"}});
        EXPECT_FALSE(denies_path(opened, "/data/a.txt")) << text;
        EXPECT_TRUE(opened.notices.empty()) << text;
    }
}

TEST(HtaccessRules, name_the_path_whose_guard_replaces_a_login) {
    for (const auto& [text, path] :
         {std::pair("<Files login.php>\nRequire valid-user\n</Files>", "/login.php"),
          {"RewriteCond %{REMOTE_ADDR} !^10[.]\nRewriteRule ^backup - [F]", "/backup"}}) {
        const HtaccessTexts texts{{"/", std::string(text) + "\nRedirectMatch 403 secret"}};
        EXPECT_EQ(std::ranges::count(compile_test_files(texts).notices, std::string(path) + "/",
                                     &HtaccessNotice::guard_path),
                  1);
        EXPECT_TRUE(
            denies_path(compile_test_files(texts, {.guarded = {""}, .passed = {""}}), path));
        EXPECT_TRUE(denies_path(compile_test_files(texts, {.guarded = {path}}), path));
        for (const FolderSite& site : {FolderSite{.guarded = {path}, .passed = {path}},
                                       FolderSite{.publish = {"/.htaccess"}}}) {
            const HtaccessRules rules = compile_test_files(texts, site);
            EXPECT_FALSE(denies_path(rules, path));
            EXPECT_TRUE(denies_path(rules, std::string(path) + "/secret"));
        }
    }
}

TEST(HtaccessRules, keep_the_denials_of_single_files_in_spite_of_a_guard_or_consent) {
    const HtaccessTexts texts{{"/data/",
                               "<If \"! -R '10.0.0.0/8'\">\nRequire all denied\n</If>\n"
                               "<Files *.php>\nDeny from all\n</Files>"}};
    EXPECT_TRUE(denies_path(compile_test_files(texts), "/data/a.txt"));
    for (const FolderSite& site : {FolderSite{.guarded = {"/data"}, .passed = {"/data"}},
                                   FolderSite{.publish = {"/data/.htaccess"}}}) {
        EXPECT_FALSE(denies_path(compile_test_files(texts, site), "/data/a.txt"));
        EXPECT_TRUE(denies_path(compile_test_files(texts, site), "/data/a.php"));
    }
}

TEST(HtaccessRules, are_the_same_with_any_line_ending) {
    const std::string text = "<Files a.\\\ntxt>\nDeny from all\n</Files>\n";
    for (const char* const ending : {"\r\n", "\r"}) {
        std::string saved = "\uFEFF" + text;
        replace_all(saved, "\n", ending);
        EXPECT_EQ(compile_test_files({{"/", saved}}).rules,
                  compile_test_files({{"/", text}}).rules);
    }
}

TEST(HtaccessRules, apply_a_limit_for_get_to_every_method) {
    const auto denies = [](const char* text, const char* method) {
        return denies_path(compile_test_files({{"/", text}}), "/a.php", path_kind::file, method);
    };
    EXPECT_TRUE(denies("<Limit GET>\nRequire valid-user\n</Limit>", "PUT"));
    EXPECT_TRUE(denies("<LimitExcept POST>\nRequire all denied\n</LimitExcept>", "GET"));
    EXPECT_FALSE(denies("<LimitExcept POST>\nRequire all denied\n</LimitExcept>", "POST"));
    EXPECT_FALSE(
        denies("<Limit GET>\nOrder allow,deny\nAllow from all\nDeny from ::2\n</Limit>", "PUT"));
}

TEST(HtaccessRules, do_not_grow_with_long_lists) {
    std::string text = "RewriteEngine On\n";
    for (int i = 0; i < 1000; ++i) {
        text += fmt::format(
            "Redirect 301 /old-{0} /new\nRewriteRule ^post-{0}/?$ /new [R=301,L]\n"
            "Deny from 10.0.{1}.1\nRewriteCond %{{HTTP_USER_AGENT}} bot{0}\n"
            "RewriteRule . - [F]\nRedirect 410 /gone-{0}\n",
            i, i % 256);
    }
    const HtaccessRules rules = compile_test_files({{"/", text + "Redirect /data/ /new"}});
    ASSERT_EQ(rules.rules.size(), 1U);
    EXPECT_LT(rules.rules.front().pattern.size(), 100U);
    EXPECT_TRUE(denies_path(rules, "/data/a.txt"));
}

TEST(HtaccessPatterns, match_within_a_line_as_they_do_alone) {
    const std::vector<std::string> atoms{
        "a", "B",    "/",   ".",   "\\.",  "^",   "$",     "|",   "(",   ")",     "*",     "?",
        "+", "[^a]", "\\s", "\\W", "(?i)", "(?!", "(?<n>", "\\z", "{2}", "[]a-]", "\\x0a", "\xE9"};
    std::mt19937 random(131);
    int compared = 0;
    for (int round = 0; round < 20'000; ++round) {
        std::string pattern;
        std::string subject = "/";
        for (auto i = random() % 6; i > 0; --i) pattern += atoms[random() % atoms.size()];
        for (auto i = random() % 5; i > 0; --i) subject += "ab/. \xE9"[random() % 6];
        const RequestTest test = line_matches(RequestLine::Url, pattern, false, "/in");
        if (!test.is_exact()) continue;
        ++compared;
        ASSERT_EQ(test.matches(request_text("/in" + subject, "/aB", "f", "GET /")),
                  pcre_matches(pattern, subject))
            << pattern << " on " << subject;
    }
    EXPECT_GT(compared, 5000);
}

TEST(HtaccessRules, keep_a_first_denial_whatever_follows_without_a_grant) {
    const std::vector<std::string> words{"<Files",
                                         "<FilesMatch",
                                         "</Files>",
                                         "<If",
                                         ">",
                                         "~",
                                         "\"",
                                         "'",
                                         "\\",
                                         "(",
                                         ")",
                                         "[",
                                         "]",
                                         "*",
                                         "{9}",
                                         "!",
                                         "-",
                                         "-f",
                                         "=",
                                         " ",
                                         "\n",
                                         "\n",
                                         "RewriteRule",
                                         "RewriteCond",
                                         "[S=9,L]",
                                         "[F]",
                                         "Redirect",
                                         "403",
                                         "%{REQUEST_URI}",
                                         "Order",
                                         "Allow",
                                         "Require",
                                         "all",
                                         "(?<x>",
                                         ";}",
                                         "\xFF"};
    std::mt19937 random(120);
    for (int round = 0; round < 3000; ++round) {
        std::string text = "Require all denied\n";
        for (int i = 0; i < 40; ++i)
            text += words[random() % words.size()] + (i % 2 == 0 ? " " : "");
        ASSERT_TRUE(htaccess_denies(text)) << text;
        for (const AccessRule& rule :
             compile_test_files({{"/", text.substr(19)}}, {.publish = {"/.htaccess"}}).rules)
            ASSERT_TRUE(is_safe_access_pattern(rule.pattern)) << text;
    }
}

}  // namespace
}  // namespace scrimp::service
