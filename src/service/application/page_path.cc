#include "service/application/page_path.h"

#include "base/strings.h"

namespace scrimp::service {
namespace {

/// Keeps the suffix if it is the whole file name, as in "/.html".
bool remove_file_suffix(std::string_view& path, std::string_view suffix) {
    if (path.size() <= suffix.size()) return false;
    const std::string_view stem = path.substr(0, path.size() - suffix.size());
    if (stem.ends_with('/') || !equal_but_for_case(path.substr(stem.size()), suffix)) return false;
    path = stem;
    return true;
}

std::optional<std::string_view> directory_of(std::string_view path, std::string_view file) {
    const std::size_t slash = path.rfind('/');
    if (slash == std::string_view::npos || !equal_but_for_case(path.substr(slash + 1), file))
        return std::nullopt;
    return path.substr(0, slash);
}

}  // namespace

std::string_view page_stem(std::string_view path) {
    for (const std::string_view suffix : precompressed_suffixes) {
        if (remove_file_suffix(path, suffix)) break;
    }
    remove_file_suffix(path, page_suffix);
    return path;
}

bool is_same_page(std::string_view a, std::string_view b) {
    return equal_but_for_case(page_stem(a), page_stem(b));
}

std::optional<std::string_view> directory_of_index(std::string_view path) {
    return directory_of(path, "index.html");
}

std::optional<std::string_view> directory_of_page(std::string_view path) {
    return directory_of(page_stem(path), "index");
}

bool is_alias_of(std::string_view path, std::string_view url) {
    if (path.ends_with('/')) return false;
    if (is_same_page(path, url)) return true;
    if (url.ends_with('/')) url.remove_suffix(1);
    const auto directory = directory_of_page(path);
    return directory && equal_but_for_case(*directory, url);
}

}  // namespace scrimp::service
