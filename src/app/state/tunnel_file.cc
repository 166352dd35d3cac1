#include "app/state/tunnel_file.h"

#include <utility>

#include "app/state/damaged_files.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {

/// Twice the most peers and ports, with the longest names.
constexpr std::size_t tunnel_file_bytes_max = std::size_t{4} << 20;

static void visit_fields(StructFields& json, StoredTunnel& stored) {
    json.required("peers", stored.peers);
    json.unless_empty("ports", stored.ports, {.entries = service::forwarded_ports_max});
    json.unless_empty("working-endpoints", stored.working, {.entries = service::tunnel_peers_max});
}

namespace {

/// `damage` gets a sentence if the file cannot be read whole.
StoredTunnel read_records(const std::string& directory, std::string& damage) {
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
        damage = text ? path + " cannot be read completely" : text.error().message;
    return stored;
}

}  // namespace

std::string tunnel_file_path(const std::string& directory) {
    return directory + "/tunnel.json";
}

std::string render_tunnel_file(StoredTunnel stored) {
    return json_text(struct_json(std::move(stored), {{"version", 1}})) + "\n";
}

StoredTunnel read_tunnel_file(const std::string& directory) {
    std::string ignored;
    return read_records(directory, ignored);
}

StoredTunnel load_tunnel_file(const std::string& directory) {
    std::string damage;
    StoredTunnel stored = read_records(directory, damage);
    if (damage.empty()) return stored;
    keep_damaged_file(tunnel_file_path(directory), damage);
    if (const Result<void> written = write_tunnel_file(directory, stored); !written)
        runtime::log_warning(written.error().message);
    return stored;
}

Result<void> write_tunnel_file(const std::string& directory, StoredTunnel stored) {
    if (directory.empty()) return {};
    return runtime::replace_file(tunnel_file_path(directory),
                                 render_tunnel_file(std::move(stored)));
}

}  // namespace scrimp::app
