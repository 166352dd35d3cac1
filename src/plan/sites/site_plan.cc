#include "plan/sites/site_plan.h"

#include <algorithm>
#include <array>

#include "service/application/access_control.h"
#include "service/table/places.h"

namespace scrimp::plan {

std::vector<std::string> named_keys(const OptionValues& options) {
    namespace key = service::option_key;
    std::vector<std::string> keys;
    for (const auto& [name, value] : options) {
        if (service::is_access_key(name) && (name != key::deny || value.is_null()))
            keys.push_back(name);
    }
    if (keys.empty()) return keys;
    keys.emplace_back(key::satisfy);
    keys.emplace_back(key::skip_auth_preflight);
    return keys;
}

bool share_paths(std::span<const std::string> a, std::span<const std::string> b) {
    static const std::array<std::string, 1> root = {"/"};
    if (a.empty()) a = root;
    if (b.empty()) b = root;
    return std::ranges::find_first_of(a, b, {}, service::without_slash, service::without_slash) !=
           a.end();
}

}  // namespace scrimp::plan
