#include "app/commands/guard_file.h"

#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <system_error>
#include <utility>

#include "app/commands/node_client.h"
#include "app/config/config.h"
#include "app/config/container_file.h"
#include "app/config/sections.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "service/sites/container_guards.h"

namespace scrimp::app {

Result<void> save_container_guards(const std::string& socket, const std::string& directory) {
    const auto response = NodeClient(socket).get("/v1/container-guards");
    if (directory.empty() || !response) return {};
    const std::string& text = response->body;
    const std::string path = directory + "/" + container_guards_file;
    const auto saved = [&]() -> Result<void> {
        if (text == service::render_stored_guards({})) {
            std::error_code error;
            if (std::filesystem::exists(path, error)) std::filesystem::remove(path, error);
            return error ? fail(error.message()) : Result<void>();
        }
        if (runtime::read_file(path, text.size()).value_or("") == text) return {};
        // The node reads all files of the directory within one limit.
        if (text.size() > config_bytes_max / 2) return fail("there are too many");
        // A file that the node cannot read would close all containers at its next start.
        return service::parse_stored_guards(text).and_then(
            [&](const auto&) { return write_for_node(path, text); });
    }();
    if (saved) return {};
    return fail("the containers' guards are in force, but cannot be saved in " + path + ": " +
                saved.error().message);
}

std::jthread keep_container_guards_saved(std::string main_file) {
    return std::jthread([main_file = std::move(main_file)](const std::stop_token& stop) {
        constexpr std::chrono::seconds interval{5};
        std::mutex mutex;
        std::unique_lock lock(mutex);
        std::condition_variable_any pause;
        std::string logged;
        while (!stop.stop_requested()) {
            // `setup` may write the main file later.
            if (const Result<Config> config = load_main_file(main_file)) {
                const Result<void> saved =
                    save_container_guards(admin_socket_of(*config), config->application_directory);
                const std::string failure = saved ? "" : saved.error().message;
                if (std::exchange(logged, failure) != failure && !saved)
                    runtime::log_warning(failure);
            }
            pause.wait_for(lock, stop, interval, [] { return false; });
        }
    });
}

}  // namespace scrimp::app
