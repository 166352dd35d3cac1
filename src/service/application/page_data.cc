#include "service/application/page_data.h"

#include <algorithm>

#include "base/strings.h"
#include "service/application/page_path.h"

namespace scrimp::service {

std::vector<std::string> page_data_patterns(std::string_view path, std::string_view root) {
    const bool is_directory = path.ends_with('/');
    const std::string_view stem = is_directory ? path.substr(0, path.size() - 1) : page_stem(path);
    const std::string_view page = directory_of_page(path).value_or(stem);
    const bool is_home = page.size() <= root.size();
    const std::string_view route = is_home ? "" : page.substr(root.size());
    const bool has_subpages = !is_home && (is_directory || page == path);

    std::vector<std::string> patterns;
    const auto add = [&patterns](const auto&... parts) {
        (patterns.emplace_back() += ... += parts);
    };
    if (!is_directory) {
        add(stem, ".txt");              // Next.js, App Router
        add(stem, ".html__data.json");  // SvelteKit
    }
    add(page, is_home ? "/_root.data" : ".data");                     // React Router
    add(page, "/__next.*.txt");                                       // Next.js 16
    add(page, "/__data.json");                                        // SvelteKit
    add(page, "/_payload.*");                                         // Nuxt 3
    add(page, "/q-data.json");                                        // Qwik
    add(page, "/index.pageContext.json");                             // Vike
    add(root, "/_next/data/*", is_home ? "/index" : route, ".json");  // Next.js, Pages Router
    if (has_subpages) add(root, "/_next/data/*", route, "/");
    add(root, "/_nuxt/static/*", route, has_subpages ? "/" : "/*.js");  // Nuxt 2
    // Gatsby
    add(root, "/page-data", is_home ? "/index" : route, has_subpages ? "/" : "/page-data.json");
    return patterns;
}

bool is_page_data(std::string_view pattern, std::string_view url) {
    const std::string_view literal = pattern.substr(0, pattern.find('*'));
    if (!equal_but_for_case(literal, url.substr(0, literal.size()))) return false;
    url.remove_prefix(literal.size());
    if (literal == pattern) {
        return url.empty() || pattern.ends_with('/') ||
               std::ranges::count(precompressed_suffixes, lower(url)) > 0;
    }
    for (std::size_t length = std::min(url.find('/'), url.size()); length > 0; --length) {
        if (is_page_data(pattern.substr(literal.size() + 1), url.substr(length))) return true;
    }
    return false;
}

}  // namespace scrimp::service
