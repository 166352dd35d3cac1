#include "app/containers/watcher_settings.h"

#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>

#include "app/config/config.h"
#include "app/containers/engine.h"
#include "base/lines.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/own_container.h"
#include "runtime/loop/timer.h"
#include "text/canonical.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

/// A container's mount of a socket keeps the deleted file when the engine creates a new one. Our
/// Compose files therefore also mount the host's /run, and pass the socket's path on the host.
std::string with_stale_mount_replaced(const std::string& socket) {
    const char* const variable = std::getenv("ENGINE_SOCKET");
    std::string_view on_host = variable == nullptr ? "" : variable;
    std::string_view mounted = socket;
    skip(mounted, "unix://");
    skip(on_host, "/var");
    struct stat status{};
    const bool is_stale = stat(std::string(mounted).c_str(), &status) == 0 && status.st_nlink == 0;
    return is_stale && skip(on_host, "/run/") ? "/run/engine/host/" + std::string(on_host) : socket;
}

}  // namespace

std::string WatcherSettings::engine() const {
    return with_stale_mount_replaced(socket.empty() ? usual_engine_socket() : socket);
}

ContainerHost WatcherSettings::host() const {
    const std::string text =
        runtime::read_file(main_file, config_bytes_max).value_or("").value_or("");
    const Json main = parse_edited_json(text).value_or(Json());
    ContainerHost host{
        .is_balancer = canonical::flag(value_at(main, "lb")).value_or(false) == true,
        .directory = string_at(value_at(main, "backend-config"), "application-config-dir"),
        .now = runtime::unix_seconds(),
        .has_tunnel = value_at(main, "tunnel").is_object(),
        .has_own_network = runtime::own_container().has_own_network};
    if (host.directory.empty()) host.directory = packaged::applications;
    host.directory = std::filesystem::path(main_file).parent_path() / host.directory;
    return host;
}

std::string engine_fault(const std::string& socket, const Error& error) {
    return "the container engine at " + printable(socket, 200) + " does not answer (" +
           error.message + ")";
}

}  // namespace scrimp::app
