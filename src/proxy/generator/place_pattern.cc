#include "proxy/generator/place_pattern.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/replace.h"
#include "proxy/generator/prefix.h"
#include "service/application/page_path.h"
#include "service/table/places.h"

namespace scrimp::proxy {
namespace {

std::string precompressed_pattern() {
    return path_pattern(fmt::to_string(fmt::join(service::precompressed_suffixes, "|")));
}

std::string data_files_pattern(const std::vector<std::string>& files) {
    std::string whole_names;
    std::string directories;
    for (const std::string& file : files) {
        (file.ends_with('/') ? directories : whole_names)
            .append("|")
            .append(loose_path_pattern(file));
    }
    if (whole_names.empty()) return fmt::format("^(?:{})", directories.substr(1));
    return fmt::format("^(?:(?:{})(?:{})?${})", whole_names.substr(1), precompressed_pattern(),
                       directories);
}

}  // namespace

std::string place_pattern(const service::RouteMatcher& matcher,
                          std::string (*escape)(std::string_view)) {
    if (matcher.is_for_data()) return data_files_pattern(matcher.data_files);
    const std::string_view path =
        matcher.has_formats ? service::without_slash(matcher.path) : matcher.path;
    const std::size_t offset = matcher.front_controller_at.value_or(0);
    std::string pattern = escape(path.substr(0, offset));
    if (matcher.front_controller_at)
        pattern += fmt::format("(?:{})*", escape(service::front_controller));
    pattern += escape(path.substr(offset));
    // nginx keeps repeated slashes if the operator has set `merge_slashes off`.
    if (matcher.is_restricted())
        replace_all(pattern, "/", matcher.ignores_case ? R"((?:;[^/\x5c]*)?[/\x5c]+)" : "/+");
    pattern.insert(0, "^");
    if (!path.ends_with('/')) {
        pattern += matcher.has_formats    ? R"(([/\x5c;.]|$))"
                   : matcher.ignores_case ? R"(([/\x5c;]|$))"
                                          : "(/|$)";
    }
    if (matcher.has_aliases) return pattern + "|" + alias_pattern(matcher.path);
    if (matcher.directory) return pattern + "|^" + escape(*matcher.directory) + "/*$";
    return pattern;
}

std::string loose_path_pattern(std::string_view path) {
    std::string pattern = path_pattern(path);
    replace_all(pattern, "/", "/+");
    replace_all(pattern, "*", "[^/]+");
    return pattern;
}

std::string alias_pattern(std::string_view path) {
    if (!path.starts_with('/') || path.ends_with('/')) return "";
    std::string pattern =
        fmt::format("^{}({})?({})?$", loose_path_pattern(service::page_stem(path)),
                    path_pattern(service::page_suffix), precompressed_pattern());
    if (const auto directory = service::directory_of_page(path))
        pattern += fmt::format("|^{}/*$", loose_path_pattern(*directory));
    return pattern;
}

}  // namespace scrimp::proxy
