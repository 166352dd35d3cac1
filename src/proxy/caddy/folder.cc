#include "proxy/caddy/folder.h"

#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/caddy/caching.h"
#include "proxy/caddy/handlers.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/media_types.h"
#include "proxy/generator/php_source.h"
#include "service/folders/pcre.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view requested_path = "{http.request.orig_uri.path}";
constexpr std::string_view path_in_folder = "{http.request.uri.path}";

std::string placeholder_matches(std::string_view placeholder, std::string_view pattern) {
    return fmt::format(R"({{"vars_regexp": {{"{}": {{"pattern": {}}}}}}})", placeholder,
                       json_string(pattern));
}

std::string none_of_matchers(const std::vector<std::string>& matchers) {
    return fmt::format(R"({{"not": [{}]}})", fmt::join(matchers, ", "));
}

std::string handler_list(const std::vector<std::string>& handlers) {
    return fmt::to_string(fmt::join(handlers, ", "));
}

std::string replace_in_path(std::string_view pattern, std::string_view replacement) {
    return fmt::format(
        R"({{"handler": "rewrite", "path_regexp": [{{"find": "{}", "replace": "{}"}}]}})", pattern,
        replacement);
}

std::string remove_request_headers(std::string_view names) {
    return fmt::format(R"({{"handler": "headers", "request": {{"delete": [{}]}}}})", names);
}

std::string set_response_header(std::string_view name, std::string_view value) {
    return fmt::format(R"({{"handler": "headers", "response": {{"set": {{"{}": ["{}"]}}}}}})", name,
                       value);
}

std::string content_type_of(const MediaType& type) {
    return fmt::format("{}{}", type.name, type.is_text() ? "; charset=utf-8" : "");
}

/// For other extensions the header is empty, and file_server then consults the system's table.
std::string set_asset_type() {
    std::vector<std::string> mappings;
    mappings.reserve(asset_types.size());
    for (const MediaType& type : asset_types) {
        mappings.push_back(
            fmt::format(R"({{"input_regexp": "(?i)^[.](?:{})$", "outputs": ["{}"]}})",
                        type.alternatives(), content_type_of(type)));
    }
    return fmt::format(
        R"({{"handler": "map", "source": "{{http.request.uri.path.file.ext}}", "destinations": )"
        R"(["{{scrimp_type}}"], "defaults": [""], "mappings": [{}]}}, {})",
        fmt::join(mappings, ", "), set_response_header("Content-Type", "{scrimp_type}"));
}

/// A page is always sent in full. Caddy would compare only its size and modification time, and
/// both are often equal in two builds.
std::string prepare_page() {
    return handler_list({set_response_header("Content-Type", content_type_of(html_type)),
                         remove_request_headers(R"("If-None-Match")")});
}

class FolderHandlers {
  public:
    FolderHandlers(const service::Options& options, const FolderRules& rules)
        : options_(options), rules_(rules) {}

    void write(JsonWriter& json) const {
        // Caddy would respond with 304 for the older files that a rollback restores.
        json.raw(remove_request_headers(R"("If-Modified-Since")"));
        if (rules_.uses_precompressed) json.raw(vary_without_encoding());
        std::vector<std::string> candidates = {exact_file(), page(), directory()};
        if (rules_.serves_deep_links()) candidates.push_back(deep_link());
        json.raw(caddy::only_for(none_of_matchers(withheld()), handler_list(candidates)));
        if (!rules_.not_found.path.empty()) {
            json.raw(fallback(rules_.not_found,
                              handler_list({remove_request_headers(
                                                R"("Range", "If-Match", "If-Unmodified-Since")"),
                                            file_server(R"("status_code": 404, )")})));
        }
        json.raw(R"({"handler": "headers", "response": {"delete": ["Content-Type"]}})");
        json.raw(caddy::answer_with(404));
    }

  private:
    /// Does not use `hide`, which would also hide a folder that has a dot in its own path.
    [[nodiscard]] std::vector<std::string> withheld() const {
        std::vector<std::string> matchers = {
            R"({"path_regexp": {"pattern": "/[.]"}, "not": [{"path_regexp": )"
            R"({"pattern": "^/[.]well-known(/[^./][^/]*)*/?$"}}]})",
            fmt::format(R"({{"path_regexp": {{"pattern": "(?i){}"}}, )"
                        R"("not": [{{"path_regexp": {{"pattern": "(?i){}"}}}}]}})",
                        php_name_pattern, web_asset_pattern)};
        if (!rules_.only.empty()) {
            matchers.push_back(
                none_of_matchers({placeholder_matches(requested_path, "(?i)" + rules_.only)}));
        }
        return matchers;
    }

    /// Caddy adds Vary only to compressed responses.
    [[nodiscard]] static std::string vary_without_encoding() {
        return caddy::only_for(
            R"({"not": [{"header": {"Accept-Encoding": ["*gzip*"]}}]})",
            R"({"handler": "headers", "response": {"require": {"headers": {"Vary": null}}, )"
            R"("add": {"Vary": ["Accept-Encoding"]}}})");
    }

    /// Serves exactly the file at the request's path. The index "." is never a file, so directories
    /// count as missing. `members` are further settings, each followed by a comma.
    [[nodiscard]] std::string file_server(std::string_view members = "") const {
        constexpr std::string_view precompressed =
            R"("precompressed": {"br": {}, "zstd": {}, "gzip": {}}, )"
            R"("precompressed_order": ["br", "zstd", "gzip"], )";
        return fmt::format(R"({{"handler": "file_server", "root": {}, "index_names": ["."], {}{})"
                           R"("canonical_uris": false, "pass_thru": true}})",
                           json_string(options_.folder),
                           rules_.uses_precompressed ? precompressed : "", members);
    }

    /// Like file_server(), but applies the owner's Content-Type if there is one.
    [[nodiscard]] std::string requested_file() const {
        const std::string type = response_headers_of(options_).content_type;
        return type.empty()
                   ? file_server()
                   : handler_list({set_response_header("Content-Type", type), file_server()});
    }

    [[nodiscard]] std::string exact_file() const {
        const std::string is_page = fmt::format("(?i)[.]({})$", html_type.alternatives());
        return handler_list(
            {caddy::only_for(placeholder_matches(path_in_folder, "(^|/)$"),
                             replace_in_path("/?$", "/index.html")),
             set_asset_type(),
             caddy::only_for(placeholder_matches(path_in_folder, is_page), prepare_page()),
             requested_file()});
    }

    /// Tries about.html for /about, and restores the path if it is missing.
    [[nodiscard]] std::string page() const {
        std::vector<std::string> excluded = {placeholder_matches(requested_path, "/[.]*$")};
        if (!rules_.without_page.empty())
            excluded.push_back(placeholder_matches(requested_path, "(?i)" + rules_.without_page));
        return caddy::only_for(none_of_matchers(excluded),
                               handler_list({replace_in_path("$", ".html"), prepare_page(),
                                             requested_file(), replace_in_path("[.]html$", "")}));
    }

    /// Adds the final slash to the path of a directory that has an index.
    [[nodiscard]] std::string directory() const {
        return fmt::format(
            R"({{"handler": "file_server", "root": {}, "index_names": ["index.html"], )"
            R"("pass_thru": true}})",
            json_string(options_.folder));
    }

    /// A deep link is a page navigation, or a path whose last segment has no dot.
    [[nodiscard]] std::string deep_link() const {
        std::vector<std::string> handlers;
        if (!response_headers_of(options_).lifetimes.empty())
            handlers.push_back(set_response_header(caddy_fallback_marker, "1"));
        handlers.push_back(file_server());
        std::vector<std::string> shells;
        for (const FallbackFile* const file : {&rules_.dedicated_shell, &rules_.shell}) {
            if (!file->path.empty()) shells.push_back(fallback(*file, handler_list(handlers)));
        }
        return caddy::only_for(fmt::format(R"({{"header": {{"Accept": ["*{}*"]}}}}, {})", page_type,
                                           placeholder_matches(requested_path, "/[^./]*$")),
                               handler_list(shells));
    }

    [[nodiscard]] static std::string fallback(const FallbackFile& file, std::string_view serve) {
        const std::string exception =
            file.except_for.empty()
                ? ""
                : fmt::format(R"(, "not": [{}])",
                              placeholder_matches("{http.request.orig_uri}", file.except_for));
        return caddy::only_for(fmt::format(R"({{"method": ["GET", "HEAD"]{}}})", exception),
                               fmt::format(R"({{"handler": "rewrite", "uri": "{}"}}, {}, {})",
                                           file.path, prepare_page(), serve));
    }

    const service::Options& options_;
    const FolderRules& rules_;
};

}  // namespace

void write_caddy_folder(JsonWriter& json, const service::Options& options, const FolderRules& rules,
                        const service::FolderAccess& access) {
    for (const std::string& folder : access.closed) {
        // RE2 matches characters, and the name of a folder need not be valid UTF-8.
        std::string pattern = "^";
        for (const char c : folder)
            pattern += static_cast<unsigned char>(c) < 0x80 ? service::pcre_literal({&c, 1}) : ".?";
        json.raw(caddy::only_for(
            fmt::format(R"({{"path_regexp": {{"pattern": {}}}}})", json_string(pattern)),
            caddy::answer_with(403)));
    }
    FolderHandlers(options, rules).write(json);
}

}  // namespace scrimp::proxy
