#include "proxy/generator/hold.h"

#include "base/ascii.h"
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

std::string slot_socket_of(std::string_view hold_socket) {
    // The name is as long as "hold.sock", so the path fits too.
    return std::string(hold_socket.substr(0, hold_socket.rfind('/') + 1)) + "slot.sock";
}

std::optional<service::SlotRequest> parse_slot(std::string_view text) {
    constexpr std::size_t slot_bytes_max = 128;
    if (text.size() > slot_bytes_max) return std::nullopt;
    const auto worker = ascii::parse_integer<std::uint32_t>(take_until(text, '/'));
    const std::string_view id = take_until(text, '/');
    const auto limit = ascii::parse_integer<std::uint16_t>(text.substr(text.rfind(':') + 1));
    if (!worker || id.empty() || limit.value_or(0) == 0) return std::nullopt;
    return service::SlotRequest{*worker, std::string(id), std::string(text), *limit};
}

std::optional<EndedSlot> parse_ended_slot(std::string_view line) {
    const bool was_accepted = line.ends_with(" PASSED");
    line = line.substr(0, line.rfind(' '));
    auto request = parse_slot(line.substr(line.rfind(' ') + 1));
    if (!request) return std::nullopt;
    return EndedSlot{*std::move(request), was_accepted};
}

}  // namespace scrimp::proxy
