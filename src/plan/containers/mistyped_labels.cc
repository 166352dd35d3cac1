#include "plan/containers/mistyped_labels.h"

#include <algorithm>
#include <array>

#include "base/lines.h"
#include "plan/containers/labels.h"
#include "service/application/access_control.h"
#include "text/suggest.h"

namespace scrimp::plan {
namespace {

/// Whether `rest` is KEY, KEY.MEMBER or SITE.KEY, with a key that limits who reaches what.
bool restricts_site(std::string_view rest) {
    const auto restricts = [](std::string_view key) {
        return service::is_access_key(key) || is_any_of(key, {"enable", "paths"});
    };
    return restricts(take_until(rest, '.')) || restricts(take_until(rest, '.'));
}

bool resembles_prefix(std::string_view typed, std::string_view prefix) {
    return nearest(typed, std::array{prefix}).has_value();
}

}  // namespace

std::string intended_label(std::string_view key) {
    constexpr std::string_view own = "scrimplb";
    // This covers com.scrimplb.allow, and a label that was put among the environment variables.
    if (const std::size_t at = key.find(".scrimplb."); at != std::string_view::npos) {
        return restricts_site(key.substr(at + own.size() + 2)) ? std::string(key.substr(at + 1))
                                                               : "";
    }
    // The dot itself may be missing or mistyped, so each length of the prefix is tried.
    for (std::size_t size = std::min(key.size(), own.size() + 2); size > 0; --size) {
        const std::string_view typed = key.substr(0, size);
        std::string rest(key.substr(size));
        const std::size_t separators = rest.find_first_not_of("._-:/ ");
        if (separators == 0 && typed != own) continue;
        rest.erase(0, separators);
        std::ranges::replace(rest, '_', '-');
        if (resembles_prefix(typed, own) && restricts_site(rest)) return "scrimplb." + rest;
        if (resembles_prefix(typed, "traefik") && rest.starts_with("http.routers.") &&
            rest.ends_with(".middlewares"))
            return "traefik." + rest;
    }
    return "";
}

}  // namespace scrimp::plan
