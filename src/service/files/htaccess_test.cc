#include "service/files/htaccess.h"

#include <random>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

/// `outer` is in the web root, and `inner` in /data/.
bool htaccess_denies(const std::string& inner, const std::string& name = "a.txt",
                     const std::string& outer = "") {
    const std::vector<Htaccess> files{{"/", outer}, {"/data/", inner}};
    return denying_htaccess(files, {"/srv/app", "/data/" + name, ""}) != nullptr;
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
    for (const char* text :
         {"RewriteRule ^data/(.*) index.php [L]", "RewriteRule ^data/ - [F]",
          "RewriteRule ^data/(.*) /login?next=$1 [R]", "RewriteRule ^data/(.*) /gone/$1 [R]",
          "RewriteCond $1 !^images\nRewriteRule ^(.*)$ /index.php/$1 [L]"})
        EXPECT_TRUE(htaccess_denies("", "a.jpg", text)) << text;
}

TEST(HtaccessRules, let_a_guard_replace_only_a_login_for_the_whole_site) {
    const auto denies = [](const std::string& outer, const std::string& inner = "") {
        const std::vector<Htaccess> files{{"/", outer}, {"/data/", inner}};
        return denying_htaccess(files, {"/srv/app", "/data/a.txt", "", true}) != nullptr;
    };
    EXPECT_FALSE(denies("Require valid-user"));
    EXPECT_TRUE(denies("Require valid-user", "Require valid-user"));
    EXPECT_TRUE(denies("Require valid-user\n<Files *.txt>\nRequire all denied"));
    EXPECT_TRUE(denies("Require all denied\n<Files index.php>\nRequire all granted"));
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
    EXPECT_TRUE(htaccess_denies("Require all granted", "a.txt", "<Files *.txt>\nRequire local"));
    EXPECT_TRUE(htaccess_denies("", "a.txt", "RewriteRule ^data/ - [F]"));
    EXPECT_FALSE(htaccess_denies("RewriteEngine On", "a.txt", "RewriteRule ^data/ - [F]"));
}

TEST(HtaccessRules, never_allow_by_a_section_that_may_not_apply) {
    for (const std::string tag : {"<FilesMatch (?<=a)txt>", "<If \"%{REMOTE_ADDR} == '::1'\">"})
        EXPECT_TRUE(htaccess_denies("Require all denied\n" + tag + "\nRequire all granted"));
}

TEST(HtaccessRules, match_without_backtracking) {
    EXPECT_FALSE(htaccess_denies("RewriteRule ^(a*)*b - [F]", std::string(250, 'a')));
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
                                         " ",
                                         "\n",
                                         "\n",
                                         "RewriteRule",
                                         "RewriteCond",
                                         "[S=9,L]",
                                         "Redirect",
                                         "403",
                                         "%{REQUEST_URI}",
                                         "Order",
                                         "Allow",
                                         "Require",
                                         "all",
                                         "\xFF"};
    std::mt19937 random(120);
    for (int round = 0; round < 3000; ++round) {
        std::string text = "Require all denied\n";
        for (int i = 0; i < 40; ++i)
            text += words[random() % words.size()] + (i % 2 == 0 ? " " : "");
        ASSERT_TRUE(htaccess_denies(text)) << text;
    }
}

}  // namespace
}  // namespace scrimp::service
