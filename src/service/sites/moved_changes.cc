#include "service/sites/moved_changes.h"

#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/sites/site_records.h"
#include "service/table/places.h"

namespace scrimp::service {
namespace {

std::set<std::string> paths_after_move(const OptionChange& change, const SiteKey& site) {
    if (!change.is_inner || site.domain.empty()) return {site.path};
    const std::string inner = change.site().path;
    if (change.within == site.path) return {inner};
    if (is_path_within(site.path, inner)) return {site.path};
    std::set<std::string> paths{site.path + inner.substr(change.owner().path.size())};
    if (is_path_within(inner, site.path)) paths.insert(inner);
    return paths;
}

bool is_enforceable(const OptionChange& change) {
    if (is_stream(change.application.protocol) && is_access_key(change.key))
        return change.key == option_key::allow || change.key == option_key::deny;
    return parse_application(application_json(change.application)).has_value();
}

void derive_writers(OptionChange& copy, const std::string& destination) {
    constexpr std::size_t writer_chars = 16;
    const auto derived = [&destination](const std::string& writer) {
        return digest_of(writer + " " + destination).text().substr(0, writer_chars);
    };
    copy.writer = derived(copy.writer);
    for (const auto& [writer, version] : std::exchange(copy.replaces, {}))
        copy.replaces.emplace(derived(writer), version);
}

}  // namespace

std::vector<OptionChange> copies_for_site(const OptionChange& change,
                                          const Application& application, const SiteKey& site) {
    const SiteKey former = change.owner();
    const bool keeps_path = former.path == site.path;
    std::vector<OptionChange> copies;
    for (const std::string& path : paths_after_move(change, site)) {
        OptionChange copy = change;
        const auto set_value = [&](Options value) {
            if (!path.empty()) value.paths = {path};
            copy.application.options = SharedOptions(std::move(value));
        };
        copy.application = place_of(application);
        copy.application.domains = {Domain::parse(site.domain).value_or(application.domains[0])};
        copy.is_inner = change.is_inner && (keeps_path ? !path.empty() : path != site.path);
        copy.within = copy.is_inner ? site.path : "";
        copy.relays.clear();
        copy.is_all_new = false;
        set_value(change.alone());
        // An exception for one path must not spread to the whole site.
        if (change.is_inner && !copy.is_inner && !has_guard(change.value())) continue;
        if (!is_enforceable(copy)) {
            if (!has_guard(change.value())) continue;
            Options closed;
            refuse_everybody(closed);
            copy.key = option_key::deny;
            copy.history = {};
            set_value(std::move(closed));
        }
        derive_writers(copy, keeps_path && former.port == site.port
                                 ? site.domain
                                 : fmt::format("{} {} {}", site.domain, site.port, path));
        copies.push_back(std::move(copy));
    }
    return copies;
}

}  // namespace scrimp::service
