#include "app/config/container_file.h"

#include <unistd.h>

#include "app/config/config.h"
#include "app/config/layout.h"
#include "runtime/host/files.h"
#include "runtime/host/scoped_user.h"
#include "text/json_fields.h"

namespace scrimp::app {

bool is_container_file(const Json& contents) {
    return value_at(contents, "containers").is_array();
}

ContainerFile parse_container_file(const Json& contents) {
    ContainerFile file{.fault = plain_text_at(contents, "fault"),
                       .boot = plain_text_at(contents, "boot")};
    for (const Json& each : list_at(contents, "containers")) {
        const auto condition = each.is_object() ? service::parse_condition(each) : fail("");
        if (!condition || !value_at(each, "applications").is_array()) continue;
        file.containers.push_back({.id = plain_text_at(each, "id"),
                                   .name = plain_text_at(each, "name"),
                                   .service = plain_text_at(each, "service"),
                                   .created = plain_text_at(each, "created"),
                                   .removed_at = count_at(each, "removed-at"),
                                   .condition = condition->value_or(service::Condition{}),
                                   .refusal = plain_text_at(each, "refusal"),
                                   .applications = value_at(each, "applications")});
    }
    return file;
}

ContainerFile read_container_file(const std::string& path) {
    const std::string text = runtime::read_file(path, config_bytes_max).value_or("").value_or("");
    return parse_container_file(parse_json(text).value_or(Json()));
}

Result<void> write_container_file(const std::string& path, const ContainerFile& file) {
    Json contents{{"containers", Json::array()}, {"fault", file.fault}, {"boot", file.boot}};
    for (const ContainerEntry& entry : file.containers) {
        Json each{{"id", entry.id},
                  {"name", entry.name},
                  {"service", entry.service},
                  {"created", entry.created},
                  {"applications", entry.applications}};
        if (entry.removed_at != 0) each["removed-at"] = entry.removed_at;
        if (!entry.refusal.empty()) each["refusal"] = entry.refusal;
        if (entry.condition != service::Condition{}) {
            each.update({{"state", service::name_of(entry.condition.state)},
                         {"reason", entry.condition.reason}});
        }
        contents["containers"].push_back(std::move(each));
    }
    const std::string text = contents.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
    if (runtime::read_file(path, text.size()).value_or("") == text) return {};
    const auto daemon = geteuid() == 0 ? runtime::user_named(packaged::user) : std::nullopt;
    return runtime::replace_file(
        path, text, {.mode = 0640, .group = daemon ? std::optional(daemon->group) : std::nullopt});
}

}  // namespace scrimp::app
