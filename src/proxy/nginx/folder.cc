#include "proxy/nginx/folder.h"

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "proxy/generator/caching.h"
#include "proxy/generator/media_types.h"
#include "proxy/generator/php_source.h"
#include "proxy/generator/prefix.h"
#include "proxy/nginx/htaccess.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"
#include "service/folders/request_match.h"

namespace scrimp::proxy {
namespace {

void declare_utf8(Text& text) {
    text.line("charset utf-8;");
    text.line("source_charset utf-8;");
}

class FolderWriter {
  public:
    FolderWriter(Text& text, const NginxPlace& place, const FolderResponseWriter& write_response)
        : text_(text),
          place_(place),
          options_(*place.application.options),
          rules_(place.folder),
          content_type_(response_headers_of(options_).content_type),
          write_response_(write_response) {}

    void write() {
        write_deep_htaccess_check(text_, place_);
        search();
        assets();
        pages();
        fallbacks();
    }

  private:
    void open(std::string_view purpose, bool is_fallback = false) {
        text_.open("location " + folder_location(place_, purpose));
        text_.line(
            fmt::format("root {};", nginx_quoted(place_.values.refer_to_text(options_.folder))));
        text_.line("open_file_cache off;");
        if (rules_.uses_precompressed) text_.line("gzip_static on;");
        write_response_(is_fallback);
        write_if_unavailable(text_, options_.error_page);
    }

    /// Opens a location that chooses the location for a file. It serves the files whose extensions
    /// are left to nginx's own table itself.
    void open_choosing(std::string_view purpose) {
        open(purpose);
        text_.line("if_modified_since exact;");  // A rollback restores older files.
        if (!content_type_.empty()) write_own_type();
        text_.line(fmt::format("error_page 418 = {};", folder_location(place_, "asset")));
        text_.line(fmt::format("error_page 419 = {};", folder_location(place_, "page")));
        text_.line(fmt::format("error_page 404 {};", folder_location(place_, "fallback")));
    }

    void search() {
        open_choosing("search");
        set_fallback("fallback", rules_.not_found);
        withhold_files();
        find_file();
        apply_htaccess();
        serve_file();
        write_directory_redirect(text_, place_, {"index.html"});
        if (rules_.serves_deep_links()) deep_links();
        text_.line("return 404;");
        text_.close();
    }

    void serve_file() {
        write_line_if(text_, fmt::format("$scrimp_file ~* \"{}\"", asset_name_pattern()),
                      "return 418;");
        write_line_if(text_, fmt::format("$scrimp_file ~* \"[.]({})$\"", html_type.alternatives()),
                      "return 419;");
        write_line_if(text_, "$scrimp_file != ''", "rewrite ^ $scrimp_file break;");
    }

    void set_fallback(std::string_view variable, const FallbackFile& file) {
        text_.line(fmt::format("set $scrimp_{} \"{}\";", variable, file.path));
        if (!file.except_for.empty()) {
            write_set_if(text_, fmt::format("$request_uri ~ \"{}\"", file.except_for), variable,
                         "");
        }
    }

    void withhold_files() {
        write_line_if(text_, "$uri ~ \"/[.](?!well-known/)\"", "return 404;");
        write_line_if(
            text_,
            fmt::format("$uri ~* \"(?s)^(?!.*{}).*{}\"", web_asset_pattern, php_name_pattern),
            "return 404;");
        if (!rules_.only.empty())
            write_line_if(text_, fmt::format("$uri !~* \"{}\"", rules_.only), "return 404;");
    }

    /// Sets $scrimp_name to the requested path within the folder, and $scrimp_file to the file that
    /// it refers to. $scrimp_file is empty if there is no such file.
    void find_file() {
        write_name_in_folder(text_, stripped_prefix(options_, place_.path));
        text_.line("set $scrimp_html '';");
        write_set_if(text_, R"($scrimp_name ~ "[^/]\z")", "html", "$scrimp_name.html");
        if (!rules_.without_page.empty())
            write_set_if(text_, fmt::format("$uri ~* \"{}\"", rules_.without_page), "html", "");
        text_.line("set $scrimp_file $scrimp_name;");
        write_set_if(text_, R"($scrimp_name ~ "/\z")", "file", "${scrimp_name}index.html");
        write_set_if(text_, "!-f $document_root$scrimp_file", "file", "$scrimp_html");
        write_set_if(text_, "!-f $document_root$scrimp_file", "file", "");
    }

    void apply_htaccess() {
        if (!has_htaccess_rules(place_)) return;
        // This location takes the requests for which the file's name is not the requested one.
        text_.line(fmt::format("error_page 421 = {};", folder_location(place_, "indirect")));
        write_line_if(text_, "$scrimp_file != $scrimp_name", "return 421;");
        write_htaccess_rules(text_, place_, "$scrimp_name", "$scrimp_name",
                             service::path_kind::file);
        serve_file();
        text_.close();
        open_choosing("indirect");
        text_.line(fmt::format("set $scrimp_kind {};", service::path_kind::missing));
        write_set_if(text_, "-d $document_root$scrimp_name", "kind", service::path_kind::directory);
        write_htaccess_rules(text_, place_, "$scrimp_name", "$scrimp_name", "$scrimp_kind");
        // Without a file, the request is judged once more as it is.
        text_.line("set $scrimp_html $scrimp_name;");
        text_.open("if ($scrimp_file)");
        text_.line(fmt::format("set $scrimp_kind {};", service::path_kind::indirect));
        text_.line("set $scrimp_html $scrimp_file;");
        text_.close();
        write_htaccess_rules(text_, place_, "$scrimp_html", "$scrimp_html", "$scrimp_kind");
    }

    /// A deep link is a page navigation, or a path whose last segment has no dot.
    void deep_links() {
        text_.line(fmt::format("error_page 420 = {};", folder_location(place_, "fallback")));
        set_fallback("shell", rules_.shell);
        set_fallback("html", rules_.dedicated_shell);
        write_set_if(text_, "-f $document_root$scrimp_html", "shell", "$scrimp_html");
        write_line_if(text_, "!-f $document_root$scrimp_shell", "return 404;");
        write_indirect_htaccess_rules(text_, place_, "$scrimp_shell");
        for (const std::string& condition : {fmt::format("$http_accept ~ {}", page_type),
                                             std::string("$scrimp_name !~ \"[.][^/]*$\"")}) {
            text_.open(fmt::format("if ({})", condition));
            text_.line("set $scrimp_fallback $scrimp_shell;");
            text_.line("return 420;");
            text_.close();
        }
    }

    void write_own_type() {
        text_.line("types { }");
        text_.line(fmt::format("default_type {};", nginx_quoted(content_type_)));
        text_.line("charset off;");
    }

    void assets() {
        open("asset");
        text_.line("if_modified_since exact;");
        content_type_.empty() ? write_asset_types(text_) : write_own_type();
        text_.line("try_files $scrimp_file =404;");
        text_.close();
    }

    void write_html_type() {
        text_.line(fmt::format("types {{ {} {}; }}", html_type.name, html_type.extensions));
        declare_utf8(text_);
    }

    /// A page is always sent in full. nginx would compare only its size and modification time, and
    /// both are often equal in two builds.
    void serve_page(std::string_view variable) {
        text_.line("etag off;");
        text_.line("if_modified_since off;");
        text_.line(fmt::format("try_files {} =404;", variable));
        text_.close();
    }

    void pages() {
        open("page");
        content_type_.empty() ? write_html_type() : write_own_type();
        serve_page("$scrimp_file");
    }

    void fallbacks() {
        open("fallback", true);
        write_line_if(text_, "$request_method !~ \"^(GET|HEAD)$\"", "return 404;");
        write_html_type();
        serve_page("$scrimp_fallback");
    }

    Text& text_;
    const NginxPlace& place_;
    const service::Options& options_;
    const FolderRules& rules_;
    std::string content_type_;
    const FolderResponseWriter& write_response_;
};

}  // namespace

void write_set_if(Text& text, std::string_view condition, std::string_view variable,
                  std::string_view value) {
    write_line_if(text, condition, fmt::format("set $scrimp_{} \"{}\";", variable, value));
}

void write_name_in_folder(Text& text, std::string_view prefix) {
    text.line(fmt::format("set $scrimp_name {};", prefix.empty() ? "$uri" : "''"));
    if (prefix.empty()) return;
    write_set_if(text, fmt::format("$uri ~* \"(?s)^{}(?<scrimp_rest>/.*)\"", path_pattern(prefix)),
                 "name", "$scrimp_rest");
}

void write_directory_redirect(Text& text, const NginxPlace& place,
                              std::initializer_list<std::string_view> indexes) {
    text.line("set $scrimp_directory '';");
    for (const std::string_view index : indexes) {
        write_set_if(text, fmt::format("-f $document_root$scrimp_name/{}", index), "directory",
                     "$request_uri");
    }
    const NginxRequest request = nginx_request(place.options, place.plain);
    write_line_if(text, "$scrimp_directory ~ \"^(?<scrimp_rest>[^?]*[^?/])([?]|$)\"",
                  fmt::format("return 301 {}://{}$scrimp_port$scrimp_rest/$is_args$args;",
                              request.scheme, request.own_host));
}

std::string asset_name_pattern() {
    std::string extensions;
    for (const MediaType& type : asset_types)
        extensions.append(extensions.empty() ? "" : "|").append(type.alternatives());
    return fmt::format("[.]({})$", extensions);
}

void write_asset_types(Text& text) {
    std::string text_types;
    text.open("types");
    for (const MediaType& type : asset_types) {
        text.line(fmt::format("{} {};", type.name, type.extensions));
        if (type.is_text()) text_types.append(" ").append(type.name);
    }
    text.close();
    declare_utf8(text);
    text.line(fmt::format("charset_types{};", text_types));
}

void write_folder_locations(Text& text, const NginxPlace& place,
                            const FolderResponseWriter& write_response) {
    FolderWriter(text, place, write_response).write();
}

}  // namespace scrimp::proxy
