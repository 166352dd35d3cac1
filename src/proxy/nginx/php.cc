#include "proxy/nginx/php.h"

#include <algorithm>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "proxy/generator/htaccess_gate.h"
#include "proxy/generator/php_source.h"
#include "proxy/generator/prefix.h"
#include "proxy/nginx/cache_origins.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/folder.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/hold.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"
#include "service/application/local.h"

namespace scrimp::proxy {
namespace {

/// nginx asks the node about every file that is nested more deeply.
constexpr int htaccess_depth_max = 10;

/// Matches hidden files, names with control characters, logs, databases and backups.
constexpr std::string_view private_file_pattern =
    R"(/[.](?!well-known/)|[\x00-\x1f]|(?:[.](?:log|ini|sql|sqlite3?|db|bak|old|orig)(?:[.]gz)?|~)\z)";

std::string php_location(const NginxPlace& place, std::string_view purpose) {
    return fmt::format("@scrimp_php_{}_{}", purpose, place.number);
}

class PhpWriter {
  public:
    PhpWriter(Text& text, const NginxPlace& place, const PhpSettingsWriter& write_settings)
        : text_(text),
          place_(place),
          options_(*place.application.options),
          prefix_(stripped_prefix(options_, place.path)),
          htaccess_path_(fmt::format("{}htaccess/{}", nginx_hold_subrequest, place.number)),
          write_settings_(write_settings) {}

    void write() {
        search();
        open("asset");
        write_asset_types(text_);
        text_.line("try_files $scrimp_file =404;");
        text_.close();
        script();
        htaccess_check();
    }

  private:
    void open(std::string_view purpose) {
        text_.open("location " + php_location(place_, purpose));
        text_.line("root $scrimp_root;");
        text_.line("open_file_cache off;");
        text_.line("gzip_static off;");
        text_.line("satisfy all;");
        text_.line(fmt::format("auth_request {};", htaccess_path_));
        write_as_unavailable(text_, 500, options_.error_page);
        write_settings_(purpose == "script");
    }

    /// Chooses the file and the location that serves it. This location itself serves the files
    /// whose extensions are left to nginx's own table.
    void search() {
        open("search");
        text_.line(fmt::format("error_page 418 = {};", php_location(place_, "asset")));
        text_.line(fmt::format("error_page 419 = {};", php_location(place_, "script")));
        text_.line(fmt::format("set $scrimp_root {};",
                               nginx_quoted(place_.values.refer_to_text(options_.folder))));
        write_set_if(text_, fmt::format("-f $scrimp_root{}/index.php", php_public_folder), "root",
                     fmt::format("$scrimp_root{}", php_public_folder));
        write_name_in_folder(text_, prefix_);
        if (options_.folder == debian_wordpress) {
            text_.line(R"re(if ($scrimp_name ~ "(?s)^(?<scrimp_rest>/wp-content/.*|)") { })re");
            write_set_if(text_, fmt::format("-f {}$scrimp_rest", debian_wordpress_data), "root",
                         debian_wordpress_data);
        }
        find_file();
        write_line_if(text_,
                      fmt::format(R"($scrimp_file ~* "(?s){}|^(?!.*(?:{}|(?-i:[.]php)\z)).*{}")",
                                  private_file_pattern, web_asset_pattern, php_name_pattern),
                      "return 404;");
        find_folders();
        write_line_if(text_, R"($scrimp_file ~ "[.]php\z")", "return 419;");
        write_line_if(text_, fmt::format("$scrimp_file ~* \"{}\"", asset_name_pattern()),
                      "return 418;");
        text_.line("rewrite ^ $scrimp_file break;");
        text_.close();
    }

    /// Sets $scrimp_file to an existing file, and $scrimp_info to the path that follows a script.
    void find_file() {
        text_.line("set $scrimp_file $scrimp_name;");
        text_.line("set $scrimp_info '';");
        text_.line("set $scrimp_html '';");
        text_.line("set $scrimp_fallback /index.php;");
        // Frameworks remove a script's name from the URL, so a guard would not see the real path.
        text_.open(
            R"re(if ($scrimp_name ~ "(?s)^(?<scrimp_file>.*?(?i:[.]php))(?<scrimp_info>/.*|)\z|^(?i:/index[.]php)"))re");
        text_.line("set $scrimp_fallback '';");
        text_.close();
        text_.open(R"(if ($scrimp_file ~ "/\z"))");
        text_.line("set $scrimp_file ${scrimp_name}index.php;");
        text_.line("set $scrimp_html ${scrimp_name}index.html;");
        text_.close();
        write_directory_redirect(text_, place_, {"index.php", "index.html"});
        for (const std::string_view next : {"$scrimp_html", "$scrimp_fallback"})
            write_set_if(text_, "!-f $scrimp_root$scrimp_file", "file", next);
        write_line_if(text_, "!-f $scrimp_root$scrimp_file", "return 404;");
    }

    /// Sets $scrimp_in_N to the file's folder at depth N, or to an empty string. $scrimp_deep is
    /// the file itself if there are further folders. The web root is left out if the file is
    /// marked.
    void find_folders() {
        std::string pattern = R"((?s)^(?=(?<scrimp_in_0>/(?!index[.]php\z)|)))";
        for (int depth = 1; depth <= htaccess_depth_max; ++depth)
            pattern += fmt::format("(?=(?<scrimp_in_{0}>/+(?:[^/]+/+){{{0}}}|))", depth);
        pattern += fmt::format("(?<scrimp_deep>/+(?:[^/]+/+){{{}}}.*|)", htaccess_depth_max + 1);
        text_.line(fmt::format("if ($scrimp_file ~ \"{}\") {{ }}", pattern));
        if (place_.options.hold_socket.empty()) return;
        write_set_if(text_,
                     fmt::format("-d {}$scrimp_root{}$scrimp_file",
                                 htaccess_marks_of(place_.options.hold_socket),
                                 htaccess_mark_scope(prefix_, replaces_htaccess_login(options_))),
                     "in_0", "");
    }

    void script() {
        open("script");
        const std::string address = service::php_fpm_address(options_);
        text_.line(
            fmt::format("fastcgi_pass {}{};", address.starts_with('/') ? "unix:" : "", address));
        const NginxRequest request = nginx_request(place_.options, place_.plain);
        const auto param = [this](std::string_view name, std::string_view value) {
            text_.line(fmt::format("fastcgi_param {} {};", name, value));
        };
        // PHP caches scripts by their path, so it must not see the link of a deployment.
        param("SCRIPT_FILENAME", "$realpath_root$scrimp_file");
        param("DOCUMENT_ROOT", "$realpath_root");
        param("SCRIPT_NAME", fmt::format("{}$scrimp_file", prefix_));
        param("PATH_INFO", "$scrimp_info if_not_empty");
        param("REQUEST_URI", "$request_uri");
        param("DOCUMENT_URI", "$uri");
        param("QUERY_STRING", "$query_string");
        param("REQUEST_METHOD", "$request_method");
        param("CONTENT_TYPE", "$content_type");
        param("CONTENT_LENGTH", "$content_length");
        param("SERVER_PROTOCOL", "$server_protocol");
        param("GATEWAY_INTERFACE", "CGI/1.1");
        param("SERVER_SOFTWARE", "nginx/$nginx_version");
        param("SERVER_ADDR", "$server_addr");
        param("SERVER_NAME", request.own_host);
        param("SERVER_PORT", request.port);
        param("REQUEST_SCHEME", request.scheme);
        param("HTTPS", "$scrimp_https if_not_empty");
        param("REMOTE_ADDR", request.client);
        param("REMOTE_PORT", "$remote_port");
        param("REDIRECT_STATUS", "200");
        text_.line(fmt::format("set $scrimp_php_scheme {};", request.scheme));
        text_.line("set $scrimp_destination $http_destination;");
        // PHP needs the length of a body, and a slow upload must not occupy one of its workers.
        text_.line("fastcgi_request_buffering on;");
        text_.line("fastcgi_buffering off;");
        write_proxy_buffers(text_, "fastcgi");
        text_.line("fastcgi_cache off;");
        text_.line("fastcgi_intercept_errors off;");
        write_connecting(text_, "fastcgi", options_);
        write_pauses(text_, "fastcgi", options_, Traffic::Usual);
        if (place_.options.is_cache_origin) write_origin_passing(text_, "fastcgi");
        text_.close();
    }

    void htaccess_check() {
        text_.open("location = " + htaccess_path_);
        text_.line("internal;");
        text_.line("root $scrimp_root;");
        text_.line("open_file_cache off;");
        text_.line("client_max_body_size 0;");
        std::string files;
        for (int depth = 0; depth <= htaccess_depth_max; ++depth)
            files += fmt::format("$scrimp_in_{}.htaccess ", depth);
        text_.line(fmt::format("try_files {}$scrimp_deep =204;", files));
        const std::string& socket = place_.options.hold_socket;
        text_.line(fmt::format("proxy_pass http://unix:{}:;",
                               socket.empty() ? "/dev/null" : htaccess_socket_of(socket)));
        text_.line(fmt::format("proxy_set_header {} $scrimp_root;", htaccess_root_header));
        text_.line(fmt::format("proxy_set_header {} $scrimp_file;", htaccess_path_header));
        text_.line(fmt::format("proxy_set_header {} '{}';", htaccess_prefix_header, prefix_));
        text_.line(fmt::format("proxy_set_header {} {:d};", htaccess_guard_header,
                               replaces_htaccess_login(options_)));
        text_.line("proxy_set_header Content-Length '';");
        text_.line("proxy_pass_request_headers off;");
        text_.line("proxy_pass_request_body off;");
        text_.line("proxy_cache off;");
        text_.line("proxy_read_timeout 10s;");
        text_.close();
    }

    Text& text_;
    const NginxPlace& place_;
    const service::Options& options_;
    std::string_view prefix_;
    std::string htaccess_path_;
    const PhpSettingsWriter& write_settings_;
};

}  // namespace

void write_php_maps(Text& text, const service::RoutingTable& table) {
    const auto has_php = [](const service::Route& route) {
        return runs_php(*route.application.options);
    };
    if (!std::ranges::any_of(table.routes, has_php)) return;
    write_nginx_variable(text, "scrimp_php_scheme", "");
    text.line("map $scrimp_php_scheme $scrimp_https { https on; }");
}

void write_php_entry(Text& text, const NginxPlace& place) {
    write_jump_after_access(text, php_location(place, "search"));
}

void write_php_locations(Text& text, const NginxPlace& place,
                         const PhpSettingsWriter& write_settings) {
    PhpWriter(text, place, write_settings).write();
}

}  // namespace scrimp::proxy
