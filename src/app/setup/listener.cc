#include "app/setup/listener.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "app/engines/common/listening_ports.h"
#include "app/engines/common/processes.h"
#include "app/engines/engines.h"
#include "app/setup/address.h"
#include "app/setup/folder_check.h"
#include "runtime/host/own_container.h"
#include "runtime/host/scoped_user.h"
#include "service/application/local.h"
#include "service/application/options.h"

namespace scrimp::app {
namespace {

Result<void> check_access_by(const runtime::User& user, const std::string& path, bool is_folder) {
    const runtime::ScopedUser as_proxy(user);
    const std::string index = path + "/index.html";
    const std::string& tried = is_folder && runtime::may_access(index, F_OK) ? index : path;
    if (runtime::may_access(tried, is_folder ? R_OK : W_OK)) return {};
    return fail("the proxy runs as " + user.name + ", who may not " +
                (is_folder ? "read " : "connect to ") + tried +
                ": give that user access to it and to the folders above it, or move it below " +
                (is_folder ? "/srv" : "/run"));
}

}  // namespace

std::vector<Endpoint> listening_at(std::uint16_t port, bool udp) {
    std::vector<Endpoint> all = listened_addresses({port, false, udp});
    std::ranges::copy(listened_addresses({port, true, udp}), std::back_inserter(all));
    return all;
}

bool has_port_here(const service::Application& application) {
    const std::string& host = application.options->application_host;
    return service::uses_port(*application.options) &&
           (host.empty() || service::is_local(application) ||
            parse_ip(host).map(is_own_address).value_or(false));
}

Result<void> check_local_path(const service::Application& application, const Config& config,
                              const CommandOptions& command) {
    const std::string& path = service::local_path(*application.options);
    if (path.empty()) return {};
    if (!config.load_balancer) {
        return fail(
            "a folder or a socket is served only on a balancer's own machine: run this there, or "
            "give the application a port");
    }
    if (const auto lack = service::unsupported(config.load_balancer_config.policy, application))
        return fail(lack->reason);
    const bool is_folder = !application.options->folder.empty();
    std::error_code ignored;
    if (is_folder && runtime::own_container().exists && !std::filesystem::exists(path, ignored)) {
        return fail("there is no folder " + path + " in this container. Add `- " + path + ":" +
                    path + ":ro` to `volumes` in the Compose file, and run `docker compose up -d`");
    }
    if (is_folder && !std::filesystem::is_directory(path, ignored)) {
        return fail("there is no folder " + path + ": name the one that has " +
                    (runs_php(*application.options) ? "index.php" : "index.html"));
    }
    if (!is_folder && !std::filesystem::is_socket(path, ignored))
        return fail("there is no socket " + path + ": start the application first");
    if (is_folder) {
        // The balancer checks the path as it is written, and this check follows symbolic links.
        const std::string real = std::filesystem::canonical(path, ignored);
        if (auto refusal =
                service::private_folder_refusal(config.load_balancer_config.policy, real))
            return fail(*refusal);
    }
    const std::optional<runtime::User> user = worker_user(proxy_program(config));
    if (user) {
        if (auto usable = check_access_by(*user, path, is_folder); !usable) return usable;
    }
    return is_folder ? check_folder(application, config, user, command) : Result<void>();
}

std::map<std::string, std::string> real_folders(
    std::span<const service::Application> applications) {
    std::map<std::string, std::string> real;
    for (const service::Application& each : applications) {
        const std::string& folder = each.options->folder;
        std::error_code error;
        const std::string resolved = std::filesystem::canonical(folder, error);
        if (!error && resolved != folder) real[folder] = resolved;
    }
    return real;
}

}  // namespace scrimp::app
