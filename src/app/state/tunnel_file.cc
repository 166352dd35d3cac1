#include "app/state/tunnel_file.h"

#include <utility>

#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {

static void visit_fields(StructFields& json, StoredTunnel& stored) {
    json.required("peers", stored.peers);
    json.unless_empty("ports", stored.ports, {.entries = service::forwarded_ports_max});
    json.unless_empty("working-endpoints", stored.working, {.entries = service::tunnel_peers_max});
}

namespace {

runtime::Stored<StoredTunnel> read_records(const std::string& directory) {
    const auto parse = [](std::string_view text, std::size_t* skipped) {
        return parse_json(text, {.bytes_max = text.size()})
            .and_then([skipped](const Json& json) -> Result<StoredTunnel> {
                if (count_at(json, "version") != 1) return fail("its format is not known");
                StoredTunnel stored;
                if (!StructFields::read(json, stored, skipped)) ++*skipped;
                return stored;
            });
    };
    return runtime::read_stored<StoredTunnel>(runtime::state::tunnel,
                                              runtime::state::tunnel.path(directory), parse);
}

}  // namespace

std::string render_tunnel_file(StoredTunnel stored) {
    return json_text(struct_json(std::move(stored), {{"version", 1}})) + "\n";
}

StoredTunnel read_tunnel_file(const std::string& directory) {
    return read_records(directory).value.value_or(StoredTunnel());
}

Result<StoredTunnel> load_tunnel_file(const std::string& directory) {
    const runtime::Stored<StoredTunnel> read = read_records(directory);
    if (read.is_protected()) return fail(read.fault);
    StoredTunnel stored = read.value.value_or(StoredTunnel());
    if (!read.is_corrupt()) return stored;
    runtime::report_loss(runtime::state::tunnel, runtime::state::tunnel.path(directory), read);
    if (const Result<void> written = write_tunnel_file(directory, stored); !written)
        runtime::log_warning(written.error().message);
    return stored;
}

Result<void> write_tunnel_file(const std::string& directory, StoredTunnel stored) {
    if (directory.empty()) return {};
    return runtime::replace_file(runtime::state::tunnel.path(directory),
                                 render_tunnel_file(std::move(stored)));
}

}  // namespace scrimp::app
