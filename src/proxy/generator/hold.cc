#include "proxy/generator/hold.h"

#include "base/lines.h"

namespace scrimp::proxy {

std::string hold_path(const service::Route& route) {
    std::string path = route.is_held ? "/" + route.application.name.folded() : "";
    const auto& login = route.application.options->forward_auth;
    if (route.is_login_held && login) path += "/" + login->application;
    return path;
}

std::vector<std::string> applications_in_hold_path(std::string_view path) {
    std::vector<std::string> names;
    if (!skip(path, "/")) return names;
    names.emplace_back(take_until(path, '/'));
    if (!path.empty()) names.emplace_back(path);
    return names;
}

}  // namespace scrimp::proxy
