#include "plan/sites/application_file.h"

#include "text/json_fields.h"

namespace scrimp::plan {
namespace {

constexpr const char* list_member = "applications";
constexpr const char* path_member = "path";

OptionValues members_except(const Json& object, std::string_view skipped) {
    OptionValues values;
    for (const auto& [key, value] : object.items()) {
        if (key != skipped) values.emplace(key, value);
    }
    return values;
}

Json object_of(const OptionValues& values) {
    Json object = Json::object();
    for (const auto& [key, value] : values) object[key] = value;
    return object;
}

ApplicationEntry entry_from_json(const Json& object) {
    const auto paths = list_at(object, file_key::path_options);
    ApplicationEntry entry{members_except(object, paths.empty() ? "" : file_key::path_options)};
    for (const Json& each : paths)
        entry.paths.push_back({string_at(each, path_member), members_except(each, path_member)});
    return entry;
}

Json entry_to_json(const ApplicationEntry& entry) {
    Json object = object_of(entry.values);
    Json paths = Json::array();
    for (const PathEntry& each : entry.paths)
        paths.emplace_back(object_of(each.values))[path_member] = each.path;
    if (!paths.empty()) object[file_key::path_options] = paths;
    return object;
}

}  // namespace

const Json& value_of(const OptionValues& values, std::string_view key) {
    static const Json missing;
    const auto found = values.find(key);
    return found == values.end() ? missing : found->second;
}

void set_value(OptionValues& values, std::string_view key, const Json& value) {
    if (value.is_null()) {
        values.erase(std::string(key));
    } else {
        values.insert_or_assign(std::string(key), value);
    }
}

void ApplicationEntry::update(const OptionValues& changes) {
    if (changes.contains(file_key::path_options)) paths.clear();
    for (const auto& [key, value] : changes) set_value(values, key, value);
}

void ApplicationEntry::set(const std::string& path, std::string_view key, const Json& value) {
    if (path.empty()) return set_value(values, key, value);
    auto own = std::ranges::find(paths, path, &PathEntry::path);
    if (own == paths.end()) own = paths.insert(own, {path});
    set_value(own->values, key, value);
    if (own->values.empty()) paths.erase(own);
}

void ApplicationEntry::set_target(const Target& target) {
    namespace key = service::option_key;
    const auto* const folder = std::get_if<FolderTarget>(&target);
    const auto* const socket = std::get_if<SocketTarget>(&target);
    const auto* const port = std::get_if<PortTarget>(&target);
    // The owner's consent does not extend to another folder.
    const Json earlier = value_of(values, key::folder);
    if (folder != nullptr && !earlier.is_null() && earlier != folder->path)
        set_value(values, key::publish, Json());
    set_value(values, key::folder, folder != nullptr ? Json(folder->path) : Json());
    for (const std::string_view option : {key::spa, key::php, key::php_fpm, key::publish}) {
        if (folder == nullptr) set_value(values, option, Json());
    }
    set_value(values, key::application_socket, socket != nullptr ? Json(socket->path) : Json());
    set_value(values, file_key::application_port, port != nullptr ? Json(port->port) : Json());
    if (port == nullptr) return;
    if (!port->host.empty()) set_value(values, key::application_host, port->host);
    if (!port->protocol) return;
    // A file leaves out the default, unless tls-passthrough would make it https.
    const bool is_default =
        port->protocol == service::Protocol::Http && !values.contains(key::tls_passthrough);
    set_value(values, file_key::protocol,
              is_default ? Json() : Json(service::name_of(*port->protocol)));
}

ApplicationFile ApplicationFile::from_json(const Json& json) {
    if (json.is_object() && !json.contains(list_member)) return {{entry_from_json(json)}};
    ApplicationFile file{.layout = json.is_array() ? Layout::List : Layout::ObjectWithList};
    if (json.is_object()) file.other_members = members_except(json, list_member);
    for (const Json& each : json.is_array() ? json : value_at(json, list_member))
        file.entries.push_back(entry_from_json(each));
    return file;
}

Json ApplicationFile::to_json() const {
    if (layout == Layout::Object && entries.size() == 1) return entry_to_json(entries.front());
    Json list = Json::array();
    for (const ApplicationEntry& entry : entries) list.push_back(entry_to_json(entry));
    if (layout != Layout::ObjectWithList) return list;
    Json object = object_of(other_members);
    object[list_member] = list;
    return object;
}

}  // namespace scrimp::plan
