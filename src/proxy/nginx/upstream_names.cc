#include "proxy/nginx/upstream_names.h"

#include <cstddef>
#include <map>

#include "proxy/generator/names.h"

namespace scrimp::proxy {

std::vector<std::string> nginx_upstream_names(const Routes& routes) {
    constexpr std::size_t same_length_max = 100;
    constexpr std::size_t paddings = 32;
    constexpr std::size_t hash_factor = 7;
    std::vector<std::string> names = upstream_names(routes);
    std::map<std::size_t, std::size_t> counts;
    for (const std::string& name : names) ++counts[name.size()];
    for (std::string& name : names) {
        if (counts.at(name.size()) <= same_length_max) continue;
        // The padding depends only on the name, so that a new site renames no other.
        std::size_t hash = 0;
        for (const char c : name) hash = (hash * hash_factor) + static_cast<unsigned char>(c);
        name.append(hash % paddings, '+');
    }
    return names;
}

}  // namespace scrimp::proxy
