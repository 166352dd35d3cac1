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

}  // namespace scrimp::service
