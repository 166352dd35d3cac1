#include "app/state/tunnel_file.h"

#include <utility>

#include "runtime/host/files.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {

/// Twice the most peers and ports, with the longest names.
constexpr std::size_t tunnel_file_bytes_max = std::size_t{4} << 20;

static void visit_fields(StructFields& json, StoredTunnel& stored) {
    json.required("peers", stored.peers);
    json.unless_empty("ports", stored.ports, {.entries = service::forwarded_ports_max});
}

std::string tunnel_file_path(const std::string& directory) {
    return directory + "/tunnel.json";
}

StoredTunnel read_tunnel_file(const std::string& directory, std::string& damage) {
    if (directory.empty()) return {};
    const std::string path = tunnel_file_path(directory);
    const auto text = runtime::read_file(path, tunnel_file_bytes_max);
    if (text && !*text) return {};
    const Json json =
        parse_json(text ? **text : "", {.bytes_max = tunnel_file_bytes_max}).value_or(Json());
    StoredTunnel stored;
    std::size_t skipped = 0;
    if (count_at(json, "version") != 1 || !StructFields::read(json, stored, &skipped) ||
        skipped > 0)
        damage = text ? path + " cannot be read whole" : text.error().message;
    return stored;
}

Result<void> write_tunnel_file(const std::string& directory, StoredTunnel stored) {
    if (directory.empty()) return {};
    return runtime::replace_file(
        tunnel_file_path(directory),
        json_text(struct_json(std::move(stored), {{"version", 1}})) + "\n");
}

}  // namespace scrimp::app
