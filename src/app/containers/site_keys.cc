#include "app/containers/site_keys.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "app/config/application_files.h"
#include "app/config/fields.h"
#include "app/containers/entry_places.h"
#include "base/ascii.h"
#include "base/replace.h"
#include "base/strings.h"
#include "service/application/option_rows.h"
#include "service/application/option_values.h"
#include "service/application/options_json.h"
#include "service/files/path_options.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

/// "shop.example", "shop.example-admin" or "shop.example-80": the same on every machine.
std::string name_for_site(const Json& keys) {
    const std::vector<std::string> paths = texts_at(keys, "paths", 1);
    std::string place = texts_at(keys, "domains", 1).at(0) +
                        (paths.empty() ? "" : "/" + std::string(trimmed(paths[0], "/")));
    const std::uint16_t port = listen_port_in(keys);
    if (place.ends_with('/')) place.pop_back();
    if (port != default_listen_port) place += "/" + std::to_string(port);
    replace_all(place, "/", "-");
    return name_for_domain(place);
}

/// An image can bring labels with it. So they run no command, and reach no other machine or file.
Result<void> confine(Json& keys, const std::string& directory) {
    const auto is_target = [](const auto& row) {
        return row.applies.scope == service::OptionScope::Target;
    };
    for (const std::string_view key : service::keys_where(is_target)) {
        if (keys.contains(key)) {
            return fail(
                fmt::format("scrimplb.{}: not allowed as a label, because labels can only "
                            "configure their own container",
                            key));
        }
    }
    if (keys.contains(service::path_options_key)) {
        return fail(
            "scrimplb.path-options: not allowed as a label; define a separate site for the path "
            "with scrimplb.NAME.domains and "
            "scrimplb.NAME.paths");
    }
    for (const std::string_view key : service::file_keys()) {
        if (!keys.contains(key)) continue;
        const std::string name = string_at(keys, key);
        const bool is_plain =
            std::ranges::all_of(name, [](char c) { return ascii::is_alphanumeric_or("._-", c); });
        if (!is_plain ||
            !(name.ends_with(".html") || name.ends_with(".pem") || name.ends_with(".crt"))) {
            return fail(fmt::format(
                "scrimplb.{} must name a .html, .pem or .crt file of {}, without a path", key,
                directory));
        }
        keys[key] = fmt::format("{}/{}", directory, name);
    }
    return {};
}

}  // namespace

Result<void> check_site(Json& keys, const std::string& directory) {
    if (Result<void> confined = confine(keys, directory); !confined) return confined;
    keys["application-port"] = service::discard_port;
    Json list = Json::array({keys});
    Mistakes mistakes;
    const ApplicationList read = read_application_list(list, "", "", mistakes);
    if (mistakes.count() > 0) {
        const std::string line = mistakes.lines().front();
        return fail(line.substr(std::min(line.find("[0]") + 4, line.size())));
    }
    for (const auto& [instance, check] : read.checks) {
        if (check.kind == service::CheckKind::Exec || check.address ||
            check.port != service::discard_port) {
            return fail(
                "scrimplb.health-check: a label cannot set a command, address or port; give the "
                "container a HEALTHCHECK");
        }
    }
    keys = std::move(list[0]);
    keys.emplace("name", name_for_site(keys));
    return {};
}

Json all_clients() {
    return Json::array({"0.0.0.0/0", "::/0"});
}

}  // namespace scrimp::app
