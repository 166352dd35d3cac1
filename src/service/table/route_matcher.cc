#include "service/table/route_matcher.h"

#include <algorithm>

#include "base/ascii.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/page_data.h"
#include "service/application/page_path.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

/// Keeps a malformed escape as it is.
std::string percent_decoded_path(std::string_view path) {
    std::string decoded;
    for (std::size_t i = 0; i < path.size(); ++i) {
        const auto byte = path[i] == '%' && i + 2 < path.size()
                              ? ascii::parse_integer<unsigned>(path.substr(i + 1, 2), 16)
                              : std::nullopt;
        decoded += byte ? static_cast<char>(*byte) : path[i];
        if (byte) i += 2;
    }
    return decoded;
}

}  // namespace

bool RouteMatcher::is_restricted() const {
    return is_closed() || restricts_clients(options());
}

bool RouteMatcher::contains(std::string_view url) const {
    if (is_for_data()) return false;
    const std::string_view start = url.substr(0, path.size());
    const bool is_prefix = ignores_case ? equal_but_for_case(start, path) : start == path;
    return is_prefix &&
           (path.ends_with('/') || url.size() == path.size() || url[path.size()] == '/');
}

bool RouteMatcher::matches(std::string_view url) const {
    if (contains(url)) return true;
    const auto matches_url = [url](const std::string& pattern) {
        return is_page_data(pattern, url);
    };
    if (is_for_data()) return std::ranges::any_of(data_files, matches_url);
    std::string bare = ignores_case ? without_parameters(url) : std::string(url);
    if (front_controller_at) bare = without_front_controller(bare, *front_controller_at);
    if (contains(bare)) return true;
    if (const std::string_view stem = without_slash(path);
        has_formats && equal_but_for_case(std::string_view(bare).substr(0, stem.size()), stem))
        return bare.size() == stem.size() || bare[stem.size()] == '.';
    if (has_aliases) return is_alias_of(path, url);
    return directory && equal_but_for_case(*directory, without_slash(url));
}

std::string without_front_controller(std::string_view url, std::size_t offset) {
    const std::size_t size = front_controller.size();
    std::string_view rest = url.substr(std::min(offset, url.size()));
    while (rest.size() > size && rest[size] == '/' &&
           equal_but_for_case(rest.substr(0, size), front_controller))
        rest.remove_prefix(size);
    return std::string(url.substr(0, offset)).append(rest);
}

bool restricts_clients(const Options& options) {
    return has_guard(options) || options.rate_limit;
}

std::optional<std::string_view> restricted_directory(const Options& options,
                                                     std::string_view path) {
    const bool is_file = !options.folder.empty() && stripped_prefix(options, path) != path;
    return is_file && restricts_clients(options) ? directory_of_index(path) : std::nullopt;
}

bool covers_host(std::string_view domain, std::string_view host) {
    return domain == host || (domain.starts_with('*') && host.ends_with(domain.substr(1)));
}

std::size_t route_priority(std::string_view domain, std::string_view path) {
    constexpr std::size_t longest = 1000;  // No domain or path has that many characters.
    return (domain.starts_with('*') ? domain.size() : longest) * longest + path.size();
}

std::string without_parameters(std::string_view path) {
    std::string bare;
    bool is_parameter = false;
    bool follows_separator = false;
    for (const char c : path) {
        const bool is_separator = c == '/' || c == '\\';
        is_parameter = !is_separator && (is_parameter || c == ';');
        if (!is_parameter && !(is_separator && follows_separator)) bare += is_separator ? '/' : c;
        follows_separator = is_separator;
    }
    return bare;
}

std::string normalized_request_path(std::string_view raw_path) {
    const std::string decoded = percent_decoded_path(raw_path);
    std::string path = "/";
    for (std::size_t begin = 0; begin < decoded.size();) {
        const std::size_t end = std::min(decoded.find('/', begin), decoded.size());
        const std::string_view segment = std::string_view(decoded).substr(begin, end - begin);
        if (segment == "..") {
            if (path != "/") path.resize(path.rfind('/', path.size() - 2) + 1);
        } else if (!segment.empty() && segment != ".") {
            path.append(segment).append(end < decoded.size() ? "/" : "");
        }
        begin = end + 1;
    }
    return path;
}

}  // namespace scrimp::service
