#include "app/config/container_file.h"

#include <unistd.h>

#include "app/config/config.h"
#include "app/config/layout.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/scoped_user.h"
#include "text/json_fields.h"
#include "text/struct_fields.h"

namespace scrimp::app {

static void visit_fields(StructFields& json, PublishedApplication& published) {
    json.required("application", published.application);
    json.optional("address", published.address);
    json.required("port", published.port);
}

static void visit_fields(StructFields& json, AddressEvidence& evidence) {
    json.required("path", evidence.path);
    json.required("text", evidence.text, any_text);
}

static void visit_fields(StructFields& json, ContainerEntry& entry) {
    json.optional("id", entry.id);
    json.optional("name", entry.name);
    json.optional("service", entry.service);
    json.optional("created", entry.created);
    json.unless_empty("removed-at", entry.removed_at);
    json.unless_empty("refusal", entry.refusal);
    json.required("applications", entry.applications);
    json.check(entry.applications.is_array());
    json.unless_empty("published", entry.published);
    json.unless_empty("unconfirmed", entry.is_unconfirmed);
    json.unless_empty("unapproved", entry.is_unapproved);
    json.unless_empty("evidence", entry.evidence);
}

/// Without `containers`, whose entries also have a condition as in an announcement.
static void visit_fields(StructFields& json, ContainerFile& file) {
    json.optional("fault", file.fault);
    json.optional("boot", file.boot);
    json.unless_empty("moved-unchecked", file.moved_unchecked);
    json.unless_empty("uses-lock", file.uses_lock);
    json.unless_empty("upgraded", file.upgraded);
    json.unless_empty("upgraded-at", file.upgraded_at);
}

/// Leaves room for the remedy in a reason.
constexpr std::size_t container_name_chars_max = 36;

service::Condition condition_with(service::Availability state, const ContainerEntry& entry,
                                  const std::string& why) {
    return {state,
            service::reason_with_words(
                service::reason::container,
                printable_message(printable(entry.name, container_name_chars_max) + " " + why,
                                  service::reason_bytes_max))};
}

void take_down(ContainerEntry& entry, const std::string& why) {
    entry.condition = condition_with(service::Availability::Unhealthy, entry, why);
    entry.published.clear();
    entry.evidence.clear();
    for (Json& keys : entry.applications) {
        if (!keys.is_object()) continue;
        keys["application-port"] = service::discard_port;
        keys.erase(service::option_key::application_host);
    }
}

std::string current_boot() {
    return std::string(trimmed(
        runtime::read_file("/proc/sys/kernel/random/boot_id", 100).value_or("").value_or("")));
}

void withdraw_unconfirmed(ContainerFile& file) {
    for (ContainerEntry& entry : file.containers)
        take_down(entry, "has not been seen since the machine started");
}

bool is_container_file(const Json& contents) {
    return value_at(contents, "containers").is_array();
}

ContainerFile parse_container_file(const Json& contents) {
    auto file = read_struct<ContainerFile>(contents).value_or(ContainerFile{});
    for (const Json& each : list_at(contents, "containers")) {
        auto entry = read_struct<ContainerEntry>(each);
        const auto condition = entry ? service::parse_condition(each) : fail("");
        if (!condition) continue;
        entry->condition = condition->value_or(service::Condition{});
        file.containers.push_back(*std::move(entry));
    }
    return file;
}

ContainerFile read_container_file(const std::string& path) {
    const std::string text = runtime::read_file(path, config_bytes_max).value_or("").value_or("");
    return parse_container_file(parse_json(text).value_or(Json()));
}

Result<void> write_container_file(const std::string& path, const ContainerFile& file,
                                  bool is_forced) {
    Json contents = struct_json(file, {{"containers", Json::array()}});
    for (const ContainerEntry& entry : file.containers) {
        Json each = struct_json(entry);
        if (entry.condition != service::Condition{}) {
            each.update({{"state", service::name_of(entry.condition.state)},
                         {"reason", entry.condition.reason}});
        }
        contents["containers"].push_back(std::move(each));
    }
    const std::string text = contents.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
    if (!is_forced && runtime::read_file(path, text.size()).value_or("") == text) return {};
    return write_for_node(path, text);
}

Result<void> write_for_node(const std::string& path, const std::string& text) {
    const auto daemon = geteuid() == 0 ? runtime::user_named(packaged::user) : std::nullopt;
    return runtime::replace_file(
        path, text, {.mode = 0640, .group = daemon ? std::optional(daemon->group) : std::nullopt});
}

}  // namespace scrimp::app
