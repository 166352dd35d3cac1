#include "proxy/nginx/htaccess.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <vector>

#include <fmt/format.h>

#include "proxy/generator/prefix.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/hold.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"
#include "service/folders/pcre.h"
#include "service/folders/request_match.h"
#include "service/table/places.h"

namespace scrimp::proxy {
namespace {

/// The depths of the folders that one location checks. Each costs a system call, so the first
/// location checks only as many as usual paths have.
struct FolderDepths {
    int first;
    int last;
};
constexpr FolderDepths shallow_depths{0, 4};
constexpr FolderDepths deep_depths{5, 20};

/// A map is named after its lines, so that sites with equal rules share it and their server block.
struct HtaccessMap {
    std::string_view source;
    std::vector<std::string> lines;

    [[nodiscard]] std::string variable() const {
        constexpr std::size_t digits = 16;
        std::string all;
        for (const std::string& line : lines) all += line;
        return "$scrimp_htaccess_" + fingerprint(all).substr(0, digits);
    }
};

/// Returns a map that sets $scrimp_in_N to the request's folder at depth N. The variable is empty
/// if the path has no such folder, or if its .htaccess has been read. The value of the map is the
/// purpose of the next location.
HtaccessMap unread_folder_map(const service::FolderAccess& access, std::string_view prefix,
                              FolderDepths depths) {
    const auto depth_of = [](const std::string& folder) {
        return static_cast<int>(std::ranges::count(folder, '/')) - 1;
    };
    const auto line_for = [&](const std::string& folder) {
        std::string pattern = fmt::format("~^(?i:{})", service::pcre_literal(prefix));
        if (folder != "/") pattern += fmt::format("(?={})", service::pcre_literal(folder));
        std::size_t end = 0;
        for (int depth = 0; depth <= depths.last; ++depth) {
            const bool is_read = end != std::string::npos &&
                                 std::ranges::binary_search(access.read, folder.substr(0, end + 1));
            if (end != std::string::npos) end = folder.find('/', end + 1);
            if (depth < depths.first) continue;
            pattern += is_read
                           ? fmt::format("(?<scrimp_in_{}>)", depth)
                           : fmt::format("(?=(?<scrimp_in_{0}>/++(?:[^/]++/++){{{0}}}|))", depth);
        }
        if (depths.first == 0)
            pattern += fmt::format("(?<scrimp_deeper>(?:/++[^/]++){{{}}}/|)", deep_depths.first);
        return fmt::format("{} {};", nginx_quoted(pattern),
                           depths.first == 0 ? "$scrimp_after_check" : "search");
    };
    HtaccessMap map{"$uri", {"default search;"}};
    for (const std::string& folder : access.read | std::views::reverse) {
        const int depth = depth_of(folder);
        if (depth >= std::max(depths.first, 1) && depth <= depths.last &&
            folder.size() <= service::htaccess_folder_bytes_max)
            map.lines.push_back(line_for(folder));
    }
    map.lines.push_back(line_for("/"));
    return map;
}

/// The default applies if a pattern exceeds its limit.
HtaccessMap denial_map(const service::FolderAccess& access) {
    // A line break in the path would shift the lines, and "//" would evade a pattern.
    HtaccessMap map{"$scrimp_judged", {"default 1;", R"("~^(?:.*\n){4}|^.*//" 1;)"}};
    for (const service::AccessRule& rule : access.rules) {
        map.lines.push_back(fmt::format(
            "{} {:d};", nginx_quoted(fmt::format("~{}{}", service::pcre_step_limit, rule.pattern)),
            rule.denies));
    }
    map.lines.emplace_back("~^ 0;");
    return map;
}

std::string_view prefix_of_place(const NginxPlace& place) {
    return stripped_prefix(*place.application.options, place.path);
}

/// `try_files` would serve the file that it finds, so the root must lead nowhere by then. It must
/// also lead nowhere for a request's own path. The root /et and a path that begins with c/.. meet
/// both needs: only together they form /etc/.., and such a path changes the root to /dev/null.
void write_unread_check(Text& text, const NginxPlace& place, FolderDepths depths) {
    const service::Options& options = *place.application.options;
    const service::FolderAccess& access = folder_access_of(place);
    const std::string root = "c/.." + web_root_of(place);
    std::vector<std::string> roots{root};
    if (runs_php(options) && access.root == service::WebRoot::Unknown)
        roots.push_back(root + std::string(service::php_public_folder));
    if (runs_php(options) && options.folder == service::debian_wordpress)
        roots.push_back(fmt::format("c/..{}", service::debian_wordpress_data));
    text.line(fmt::format("set $scrimp_next {};",
                          unread_folder_map(access, prefix_of_place(place), depths).variable()));
    text.line("root $scrimp_probe_root;");
    text.line("log_not_found off;");
    for (const int status : {404, 405}) write_as_unavailable(text, status, options.error_page);
    text.line("try_files");
    if (runs_php(options) && access.root == service::WebRoot::Folder && depths.first == 0) {
        text.line("    " +
                  nginx_quoted(fmt::format("{}{}/index.php", root, service::php_public_folder)));
    }
    for (const std::string& each : roots) {
        for (int depth = depths.first; depth <= depths.last; ++depth) {
            if (depth > 0 || std::ranges::count(access.read, "/") == 0) {
                text.line("    " +
                          nginx_quoted(fmt::format("{}$scrimp_in_{}.htaccess", each, depth)));
            }
        }
    }
    text.line(fmt::format("    {};", folder_location(place, "${scrimp_next}")));
}

}  // namespace

void write_htaccess_maps(Text& text, const service::RoutingTable& table,
                         const RenderOptions& options) {
    std::map<std::string, HtaccessMap> maps;
    const auto add = [&maps](const HtaccessMap& map) { maps.try_emplace(map.variable(), map); };
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (application.options->folder.empty()) continue;
        for (const std::string& path : service::paths_of(application)) {
            const auto& access = service::folder_access_of(options.folders, application, path);
            for (const FolderDepths depths : {shallow_depths, deep_depths})
                add(unread_folder_map(access, stripped_prefix(*application.options, path), depths));
            if (!access.rules.empty()) add(denial_map(access));
        }
    }
    if (maps.empty()) return;
    write_nginx_variable(text, "scrimp_judged", "");
    text.line("map $uri $scrimp_probe_root { volatile; default /et; ~^c /dev/null; }");
    text.line("map $scrimp_deeper $scrimp_after_check { volatile; default deep; '' search; }");
    for (const auto& [variable, map] : maps) {
        text.open(fmt::format("map {} {}", map.source, variable));
        text.line("volatile;");
        for (const std::string& line : map.lines) text.line(line);
        text.close();
    }
}

const service::FolderAccess& folder_access_of(const NginxPlace& place) {
    return service::folder_access_of(place.options.folders, place.application, place.path);
}

std::string web_root_of(const NginxPlace& place) {
    return place.values.refer_to_text(
        service::web_root_path(place.application.options->folder, folder_access_of(place).root));
}

std::string folder_location(const NginxPlace& place, std::string_view purpose) {
    return fmt::format("@scrimp_folder_{}_{}", purpose, place.number);
}

void write_folder_entry(Text& text, const NginxPlace& place) {
    if (folder_access_of(place).ignores_htaccess)
        return write_jump_after_access(text, folder_location(place, "search"));
    write_unread_check(text, place, shallow_depths);
}

void write_deep_htaccess_check(Text& text, const NginxPlace& place) {
    text.open("location " + folder_location(place, "deep"));
    text.line("open_file_cache off;");
    write_unread_check(text, place, deep_depths);
    text.close();
}

bool has_htaccess_rules(const NginxPlace& place) {
    return !folder_access_of(place).rules.empty();
}

void write_htaccess_rules(Text& text, const NginxPlace& place, std::string_view path,
                          std::string_view filename, std::string_view kind) {
    if (!has_htaccess_rules(place)) return;
    const std::string_view prefix = prefix_of_place(place);
    text.line(fmt::format(
        "set $scrimp_judged \"{}\";",
        service::request_text(fmt::format("{}{}", prefix, path),
                              fmt::format("$document_root{}", filename), kind,
                              fmt::format("$request_method {}$scrimp_name", prefix), "\\n")));
    write_line_if(text, denial_map(folder_access_of(place)).variable(), "return 403;");
}

void write_indirect_htaccess_rules(Text& text, const NginxPlace& place, std::string_view file) {
    write_htaccess_rules(text, place, file, file, service::path_kind::indirect);
}

}  // namespace scrimp::proxy
