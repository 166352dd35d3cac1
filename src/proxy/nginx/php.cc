#include "proxy/nginx/php.h"

#include <algorithm>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "proxy/generator/php_source.h"
#include "proxy/generator/prefix.h"
#include "proxy/nginx/cache.h"
#include "proxy/nginx/cache_origins.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/folder.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/htaccess.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"
#include "service/application/local.h"
#include "service/folders/request_match.h"

namespace scrimp::proxy {
namespace {

/// Matches hidden files and names with control characters. Also matches logs, databases and
/// backups, with any suffixes that rotation, compression and SQLite add.
constexpr std::string_view private_file_pattern =
    R"(/[.](?!well-known/)|[\x00-\x1f]|~\z|)"
    R"((?:[.](?:log|ini|sql|sqlite3?|db3?|dump|bak|old|orig)|[/_.-](?:error|access)_log))"
    R"((?:[._-](?:[0-9]++|wal|shm|journal|gz|xz|bz2|zst|lz4|br|zip|7z|tar))*+\z)";

/// The deepest subfolder whose index.php receives the URLs below it.
constexpr int front_controller_depth_max = 4;

class PhpWriter {
  public:
    PhpWriter(Text& text, const NginxPlace& place, const PhpSettingsWriter& write_settings)
        : text_(text),
          place_(place),
          options_(*place.application.options),
          access_(folder_access_of(place)),
          prefix_(stripped_prefix(options_, place.path)),
          write_settings_(write_settings) {}

    void write() {
        write_deep_htaccess_check(text_, place_);
        search();
        page();
        open("asset");
        write_asset_types(text_);
        text_.line("try_files $scrimp_file =404;");
        text_.close();
        script("script");
        script("stream");
    }

  private:
    void open(std::string_view purpose) {
        text_.open("location " + folder_location(place_, purpose));
        text_.line("root $scrimp_root;");
        text_.line("open_file_cache off;");
        text_.line("gzip_static off;");
        write_settings_(purpose == "script" || purpose == "stream");
    }

    /// Takes every request, and handles those that name an existing file.
    void search() {
        open("search");
        choose_root();
        text_.line("set $scrimp_file $scrimp_name;");
        text_.line("set $scrimp_info '';");
        text_.line("set $scrimp_fallback /index.php;");
        // Frameworks remove a script's name from the URL, so a guard would not see the real path.
        text_.open(
            R"re(if ($scrimp_name ~ "(?s)^(?<scrimp_file>.*?(?i:[.]php))(?<scrimp_info>/.*|)\z|^(?i:/index[.]php)"))re");
        text_.line("set $scrimp_fallback '';");
        text_.close();
        text_.line(fmt::format("error_page 420 = {};", folder_location(place_, "page")));
        write_line_if(text_, "!-f $scrimp_root$scrimp_file", "return 420;");
        withhold_private_file();
        if (has_htaccess_rules(place_)) {
            text_.line(fmt::format("set $scrimp_kind {};", service::path_kind::file));
            write_set_if(text_, "$scrimp_info", "kind", service::path_kind::script_with_path);
            write_htaccess_rules(text_, place_, "$scrimp_name", "$scrimp_file", "$scrimp_kind");
        }
        serve_file();
    }

    /// Sets $scrimp_root and $scrimp_name.
    void choose_root() {
        const std::string inner = fmt::format("$scrimp_root{}", service::php_public_folder);
        text_.line(fmt::format("set $scrimp_root {};", nginx_quoted(web_root_of(place_))));
        if (access_.root == service::WebRoot::Unknown) {
            // A build may have removed public/index.php.
            text_.line(fmt::format("set $scrimp_html {};", inner));
            for (const char* const index : {"index.php", "index.html"})
                write_set_if(text_, fmt::format("-f $scrimp_root/{}", index), "html", "");
            write_set_if(text_, fmt::format("-f {}/index.php", inner), "html", inner);
            write_set_if(text_, "-d $scrimp_html", "root", "$scrimp_html");
        }
        write_name_in_folder(text_, prefix_);
        if (options_.folder != service::debian_wordpress) return;
        text_.line(R"re(if ($scrimp_name ~ "(?s)^(?<scrimp_rest>/wp-content/.*|)") { })re");
        write_set_if(text_, fmt::format("-f {}$scrimp_rest", service::debian_wordpress_data),
                     "root", service::debian_wordpress_data);
    }

    /// Handles the other URLs. It tries the folder's index, the script with the URL's name, and the
    /// nearest index.php.
    void page() {
        open("page");
        find_front_controller();
        write_htaccess_rules(text_, place_, "$scrimp_name", "$scrimp_stem", "$scrimp_kind");
        write_line_if(text_, "$scrimp_fallback = ''", "return 404;");
        write_directory_redirect(text_, place_, {"index.php", "index.html"});
        // Without the node's rules, this could bypass a guard on the script's own URL.
        const bool is_planned = place_.options.folders.contains(
            service::folder_access_key(place_.application, place_.path));
        text_.line(fmt::format("set $scrimp_file {};", is_planned ? "$scrimp_name.php" : "''"));
        text_.line("set $scrimp_html '';");
        text_.open(R"(if ($scrimp_name ~ "/\z"))");
        text_.line("set $scrimp_file ${scrimp_name}index.php;");
        text_.line("set $scrimp_html ${scrimp_name}index.html;");
        text_.close();
        for (const std::string_view next : {"$scrimp_html", "$scrimp_front"})
            write_set_if(text_, "!-f $scrimp_root$scrimp_file", "file", next);
        write_line_if(text_, "!-f $scrimp_root$scrimp_file", "return 404;");
        withhold_private_file();
        write_indirect_htaccess_rules(text_, place_, "$scrimp_file");
        serve_file();
    }

    /// Sets $scrimp_front to the nearest index.php. Many folders have an empty one against
    /// listings, so a URL with an extension skips those that have no .htaccess beside them.
    /// $scrimp_stem is the URL up to its first segment that is not a directory.
    void find_front_controller() {
        std::string pattern =
            R"((?s)^(?:(?=.*[.][^/]*\z)|(?=(?<scrimp_rest>/)))(?=(?<scrimp_stem>/[^/]*|)))";
        for (int depth = 1; depth <= front_controller_depth_max; ++depth) {
            pattern += fmt::format(
                "(?=(?:(?<scrimp_in_{0}>(?:/[^/]+){{{0}}}/)(?<scrimp_next_{0}>[^/]*))?)", depth);
        }
        text_.line(fmt::format("if ($scrimp_name ~ \"{}\") {{ }}", pattern));
        text_.line("set $scrimp_front /index.php;");
        text_.line("set $scrimp_html .htaccess;");
        write_set_if(text_, "$scrimp_rest", "html", "index.php");
        for (int depth = 1; depth <= front_controller_depth_max; ++depth) {
            const std::string folder = fmt::format("${{scrimp_in_{}}}", depth);
            text_.line("set $scrimp_file '';");
            write_set_if(text_, fmt::format("-f $scrimp_root{}$scrimp_html", folder), "file",
                         folder + "index.php");
            write_set_if(text_, "-f $scrimp_root$scrimp_file", "front", "$scrimp_file");
            if (!has_htaccess_rules(place_)) continue;
            write_set_if(text_, "-d $scrimp_root$scrimp_stem/", "stem",
                         fmt::format("{}$scrimp_next_{}", folder, depth));
        }
        if (!has_htaccess_rules(place_)) return;
        text_.line(fmt::format("set $scrimp_kind {};", service::path_kind::missing));
        text_.open("if (-d $scrimp_root$scrimp_name)");
        text_.line(fmt::format("set $scrimp_kind {};", service::path_kind::directory));
        text_.line("set $scrimp_stem $scrimp_name;");
        text_.close();
    }

    void withhold_private_file() {
        write_line_if(text_,
                      fmt::format(R"($scrimp_file ~* "(?s){}|^(?!.*(?:{}|(?-i:[.]php)\z)).*{}")",
                                  private_file_pattern, web_asset_pattern, php_name_pattern),
                      "return 404;");
    }

    /// Ends the location, which serves the files whose extensions are left to nginx's own table.
    void serve_file() {
        text_.line(fmt::format("error_page 418 = {};", folder_location(place_, "asset")));
        text_.line(
            fmt::format("error_page 419 = {};", folder_location(place_, "${scrimp_php_location}")));
        write_line_if(text_, R"($scrimp_file ~ "[.]php\z")", "return 419;");
        write_line_if(text_, fmt::format("$scrimp_file ~* \"{}\"", asset_name_pattern()),
                      "return 418;");
        text_.line("rewrite ^ $scrimp_file break;");
        text_.close();
    }

    /// A slow client must not occupy one of php-fpm's few workers, so nginx takes the response at
    /// once. It would break off a response that it cannot store, so usual pages fit into memory,
    /// and nothing is stored while the node reports a full disk.
    void buffer_responses() {
        if (const std::string pause = nginx_cache_files(place_.options).pause_file;
            !pause.empty()) {
            text_.line(fmt::format("error_page 421 = {};", folder_location(place_, "stream")));
            write_line_if(text_, "-e " + pause, "return 421;");
        }
        text_.line("fastcgi_buffering on;");
        text_.line("fastcgi_buffer_size 36k;");
        text_.line("fastcgi_buffers 16 32k;");
        text_.line("fastcgi_busy_buffers_size 64k;");
        text_.line("fastcgi_temp_file_write_size 64k;");
        text_.line("fastcgi_max_temp_file_size 64m;");
        // These two let an event stream flow that the client has not asked for by its type. Only
        // HTTP/1.1 with TLS still waits for a full buffer.
        text_.line("fastcgi_keep_conn on;");
        text_.line("postpone_output 0;");
    }

    void pass_responses_on() {
        text_.line("fastcgi_buffering off;");
        write_proxy_buffers(text_, "fastcgi");
    }

    void script(std::string_view purpose) {
        open(purpose);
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
        purpose == "script" ? buffer_responses() : pass_responses_on();
        text_.line("fastcgi_cache off;");
        text_.line("fastcgi_intercept_errors off;");
        write_connecting(text_, "fastcgi", options_);
        write_pauses(text_, "fastcgi", options_, Traffic::Usual);
        if (place_.options.is_cache_origin) write_origin_passing(text_, "fastcgi");
        text_.close();
    }

    Text& text_;
    const NginxPlace& place_;
    const service::Options& options_;
    const service::FolderAccess& access_;
    std::string_view prefix_;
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
    text.line(
        "map $http_accept $scrimp_php_location { default script; ~text/event-stream stream; }");
}

void write_php_locations(Text& text, const NginxPlace& place,
                         const PhpSettingsWriter& write_settings) {
    PhpWriter(text, place, write_settings).write();
}

}  // namespace scrimp::proxy
