#include "app/config/sections.h"

#include <filesystem>
#include <system_error>

#include "app/config/fields.h"
#include "app/config/rows.h"
#include "runtime/http/server.h"

namespace scrimp::app {
namespace {

constexpr const char* runtime_directory = "/run/scrimplb";
constexpr const char* file_name = "admin.sock";
constexpr const char* off_word = "none";
constexpr const char* socket_remedy =
    "if the node uses other paths, pass its socket with --socket, or its configuration with "
    "--config-file";

bool exists(const std::string& path) {
    std::error_code ignored;
    return std::filesystem::exists(path, ignored);
}

std::string below(const std::string& directory) {
    return directory + "/" + file_name;
}

/// Reads the address of the admin API over TCP and its token file.
void read_admin_listen(Fields& fields, Config& config) {
    const std::string token_file = fields.text("admin-token-file").value_or("");
    const std::string listen = fields.trimmed_text("admin-listen").value_or("");
    if (listen.empty()) return;
    const auto where = parse_endpoint(listen);
    if (!where) {
        return fields.refuse("admin-listen", "'" + listen +
                                                 "' is not an IP address with a port, as in "
                                                 "\"127.0.0.1:9990\" or \"[::1]:9990\"");
    }
    config.admin_listen = *where;
    config.admin_token_file = token_file.empty() && !config.state_dir.empty()
                                  ? config.state_dir + "/admin-token"
                                  : token_file;
    if (config.admin_token_file.empty()) {
        fields.refuse("admin-token-file",
                      "must name a file for the token that protects admin-listen, since there is "
                      "no state-dir");
    }
}

void read_socket_path(const Setting& key, NodeReading& to) {
    key.into(to.config.admin_socket);
    if (to.config.admin_socket.size() > runtime::socket_path_bytes_max) {
        key.refuse("is longer than the " + std::to_string(runtime::socket_path_bytes_max) +
                   " bytes that the kernel allows for a socket's path");
    }
}

constexpr auto admin_socket_table = std::to_array<NodeRow>({
    {"admin-token-file", takes::path, in_words("`admin-token` in the state directory"), Shown::All,
     Needs::Restart, "the file with the token for [`admin-listen`](commands.md#over-tcp)"},
    {"admin-listen", takes::text_of("IP address with a port"), no_default, Shown::All,
     Needs::Restart, R"(also serve the API over TCP at this address, such as `"127.0.0.1:9990"`)",
     [](const Setting& key, auto& to) { read_admin_listen(key.fields, to.config); }},
    {"admin-socket", takes::path,
     in_words("`/run/scrimplb/admin.sock` where that directory exists, else `admin.sock` in the "
              "state directory"),
     Shown::All, Needs::Restart,
     R"(the socket for commands and the dashboard; `"none"` disables it)", read_socket_path},
});

}  // namespace

std::span<const NodeRow> admin_socket_rows() {
    return admin_socket_table;
}

std::string admin_socket_of(const Config& config) {
    if (config.admin_socket == off_word) return "";
    if (!config.admin_socket.empty()) return config.admin_socket;
    if (exists(runtime_directory)) return below(runtime_directory);
    return config.state_dir.empty() ? "" : below(config.state_dir);
}

Result<std::string> find_admin_socket(const std::string& socket, const std::string& config_path) {
    if (!socket.empty()) return socket;
    const std::string usual = below(runtime_directory);
    if (config_path.empty() && exists(usual)) return usual;
    const std::string path = configuration_in_question(config_path);
    if (config_path.empty() && !exists(path)) {
        return fail("no node runs on this machine, and none is configured: there is neither " +
                    usual + " nor ./scrimp.json nor " + path + "; " + socket_remedy);
    }
    const Result<Config> config = load_main_file(path);
    if (!config) return fail(config.error().message + "\n" + socket_remedy);
    const std::string found = admin_socket_of(*config);
    if (found.empty()) return fail(path + " does not configure an admin socket: set admin-socket");
    return found;
}

}  // namespace scrimp::app
