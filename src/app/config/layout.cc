#include "app/config/layout.h"

#include <ranges>
#include <utility>

#include "base/strings.h"
#include "proxy/engines.h"
#include "text/canonical.h"
#include "text/json_fields.h"

namespace scrimp::app {

LayoutDefaults::LayoutDefaults(Json& file) {
    if (lower(canonical::plain_text(string_at(file, "layout"))) != packaged::layout) return;
    add(file, "state-dir", packaged::state);
    add(file, "gossip-config", Json::object());
    add(file["gossip-config"], "keyring-file", packaged::keyring_file);
    add(file, "backend-config", Json::object());
    add(file["backend-config"], "application-config-dir", packaged::applications);
    if (canonical::flag(value_at(file, "lb")).value_or(false) != true) return;
    if (value_at(file, "providers").is_null()) add(file, "provider", "dummy");
    add(file, "load-balancer-config", Json::object());
    add_for_balancer(file["load-balancer-config"]);
}

void LayoutDefaults::add_for_balancer(Json& section) {
    add(section, "generator", proxy::usual_proxy);
    const proxy::Generator* const generator =
        proxy::find_generator(canonical::plain_text(string_at(section, "generator")));
    if (generator == nullptr || generator->packaged_target.empty()) return;
    const std::string folder = packaged::folder_for(generator->name);
    if (value_at(section, "generator-target").is_null() &&
        !generator->packaged_stream_target.empty())
        add(section, "stream-target", folder + std::string(generator->packaged_stream_target));
    add(section, "generator-target", folder + std::string(generator->packaged_target));
    add(section, "activation-socket", "/run/scrimplb-activate.sock");
}

void LayoutDefaults::add(Json& object, const std::string& key, Json value) {
    if (!object.is_object() || !value_at(object, key).is_null()) return;
    object[key] = std::move(value);
    added_.emplace_back(&object, key);
}

LayoutDefaults::~LayoutDefaults() {
    // From the last, so that an object outlives its members.
    for (const auto& [object, key] : std::views::reverse(added_)) object->erase(key);
}

}  // namespace scrimp::app
