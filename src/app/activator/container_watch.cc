#include "app/activator/container_watch.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "app/activator/boot_files.h"
#include "app/activator/installer.h"
#include "app/config/container_addresses.h"
#include "app/config/sections.h"
#include "base/strings.h"
#include "proxy/generator/boot_text.h"
#include "proxy/generator/input_note.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/unix_stream.h"
#include "runtime/loop/timer.h"
#include "service/application/options_json.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

/// A node that needs longer to respond is treated as frozen.
constexpr Duration node_response_timeout = std::chrono::seconds{2};
constexpr Duration withdrawal_retry_delay = std::chrono::seconds{5};

bool is_node_responding(const std::string& admin_socket) {
    auto stream =
        runtime::UnixStream::connect(admin_socket, runtime::now() + node_response_timeout);
    return stream && stream->write("GET /healthz HTTP/1.0\r\nHost: localhost\r\n\r\n") &&
           !stream->read_some().value_or("").empty();
}

Result<service::RoutingTable> read_noted_table(const std::string& target,
                                               proxy::RenderOptions& options) {
    return runtime::read_file(container_note_path(target), activation_text_bytes_max)
        .and_then(
            [&](const auto& note) { return proxy::read_input_note(note.value_or(""), options); });
}

/// An application without a host is reached at one of the machine's own addresses.
bool is_reached_at(const Json& keys, const Endpoint& endpoint) {
    const auto host =
        parse_ip(string_at(keys, service::option_key::application_host), endpoint.port);
    return value_at(keys, "application-port") == endpoint.port && (!host || *host == endpoint);
}

}  // namespace

ContainerWatch::ContainerWatch(ContainerWatchSettings settings) : settings_(std::move(settings)) {}

std::optional<Duration> ContainerWatch::check(Installer& installer) {
    read_note();
    if (applications_.empty()) return std::nullopt;
    read_container_files();
    const std::set<Endpoint> stale = stale_endpoints();
    if (!stale.empty() && !is_node_responding(settings_.admin_socket)) {
        if (const Result<void> withdrawn = withdraw(stale, installer); !withdrawn) {
            runtime::log_warning("cannot withdraw the former addresses of containers: " +
                                 withdrawn.error().message);
            return withdrawal_retry_delay;
        }
    }
    return address_check_interval(applications_.size());
}

void ContainerWatch::read_note() {
    std::error_code error;
    const auto time =
        std::filesystem::last_write_time(container_note_path(settings_.target), error);
    if (std::exchange(note_time_, time) == time) return;
    applications_.clear();
    container_files_.clear();
    if (error) return;
    proxy::RenderOptions options = settings_.options;
    const auto table = read_noted_table(settings_.target, options);
    if (!table) return;
    const auto add = [&](const std::vector<service::Upstream>& upstreams, const std::string& name) {
        for (const service::Upstream& each : upstreams) {
            // A container that is down has the discard port.
            if (each.endpoint.port != service::discard_port &&
                std::ranges::count(options.container_endpoints, each.endpoint) > 0)
                applications_[each.endpoint].insert(name);
        }
    };
    for (const service::Route& route : table->routes) {
        add(route.upstreams, route.application.name.folded());
        if (const auto& login = route.application.options->forward_auth)
            add(route.login_upstreams, login->application);
    }
    for (const TextFile& file : read_application_files(settings_.application_directory)
                                    .value_or(std::vector<TextFile>())) {
        if (is_container_file(parse_json(file.text.value_or("")).value_or(Json())))
            container_files_.try_emplace(file.path);
    }
}

void ContainerWatch::read_container_files() {
    for (auto& [path, cached] : container_files_) {
        std::error_code error;
        const auto time = std::filesystem::last_write_time(path, error);
        // Two writes within one tick of the kernel's clock have the same time.
        const bool is_recent =
            time + std::chrono::seconds{1} > std::filesystem::file_time_type::clock::now();
        if (time == cached.time) continue;
        cached = {is_recent ? std::nullopt : std::optional(time), read_container_file(path)};
    }
}

std::set<Endpoint> ContainerWatch::stale_endpoints() const {
    std::multimap<std::string, Json> verified;  // By name.
    for (const auto& [path, cached] : container_files_) {
        ContainerFile file = cached.contents;
        withdraw_unverified(file, path);
        for (ContainerEntry& entry : file.containers) {
            for (Json& keys : entry.applications) {
                std::string name = lower(string_at(keys, "name"));
                verified.emplace(std::move(name), std::move(keys));
            }
        }
    }
    std::set<Endpoint> stale;
    for (const auto& each : applications_) {
        const auto is_verified = [&](const std::string& name) {
            const auto [first, last] = verified.equal_range(name);
            return std::any_of(first, last, [&each](const auto& application) {
                return is_reached_at(application.second, each.first);
            });
        };
        if (std::ranges::none_of(each.second, is_verified)) stale.insert(each.first);
    }
    return stale;
}

Result<void> ContainerWatch::withdraw(const std::set<Endpoint>& stale, Installer& installer) const {
    // A boot has withdrawn the addresses already, or something else has written the target.
    if (!are_boot_files_current(*settings_.generator, settings_.target)) return {};
    proxy::RenderOptions options = settings_.options;
    auto table = read_noted_table(settings_.target, options);
    if (!table) return tl::unexpected(table.error());
    proxy::withdraw_endpoints(*table, stale);
    std::erase_if(options.container_endpoints,
                  [&stale](const Endpoint& each) { return stale.contains(each); });
    const auto rendered = settings_.generator->render(*table, options);
    if (!rendered) return tl::unexpected(rendered.error());
    const ActivationAnswer answer = installer.act(
        ActivationVerb::Activate, rendered->text + proxy::input_note(*table, options));
    if (answer.fate != ActivationFate::Done) return fail(answer.text);
    for (const Endpoint& each : stale) {
        runtime::log_warning("withdrew " + each.text() +
                             ", because its container has lost it and the node is not running");
    }
    return {};
}

}  // namespace scrimp::app
