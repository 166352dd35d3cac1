#include "app/setup/machine_facts.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/setup/address.h"
#include "app/setup/listener.h"
#include "runtime/host/scoped_user.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

Result<void> check_directory(const Config& config) {
    if (!config.application_directory.empty()) return {};
    const bool is_unconfigured = config.load_balancer && config.bind.is_loopback() &&
                                 config.load_balancer_config.generator == proxy::default_generator;
    if (is_unconfigured) {
        return fail(
            "this machine is not set up yet: run `scrimplb setup balancer`, or with an invitation "
            "`scrimplb setup backend`");
    }
    return fail(
        config.path +
        " does not set a directory for application files: add \"application-config-dir\": \"" +
        packaged::applications + "\" to its backend-config, and restart scrimplb");
}

/// The existing container that asks for an application of this name, or an empty string.
std::string container_of(const ContainerFile& file, const std::string& name) {
    const auto is_named = [&name](const Json& each) { return string_at(each, "name") == name; };
    for (const ContainerEntry& entry : file.containers) {
        if (entry.removed_at == 0 && std::ranges::any_of(entry.applications, is_named))
            return entry.name;
    }
    return "";
}

void add_applications_of(const TextFile& file, std::vector<plan::LocalApplication>& found) {
    using Source = plan::LocalApplication::Source;
    Mistakes mistakes;  // The node reports them.
    const ApplicationList list = read_application_file(file, mistakes);
    const bool has_one_site =
        std::ranges::adjacent_find(list.applications, std::not_fn(service::same_pool)) ==
        list.applications.end();
    Source source = has_one_site && mistakes.count() == 0 ? Source::OwnFile : Source::SharedFile;
    if (!list.containers.containers.empty()) source = Source::Container;
    const ContainerFile containers =
        source == Source::Container ? read_container_file(file.path) : ContainerFile();
    for (std::size_t index = 0; const service::Application& each : list.applications) {
        found.push_back(
            {each, file.path, source, index++, container_of(containers, each.name.text())});
    }
}

plan::LocalFile as_local_file(const ManagedFile& file) {
    return {check_application_file({file.path(), file.text()})
                .and_then([](const CheckedFile& checked) { return parse_json(checked.canonical); })
                .map(plan::ApplicationFile::from_json),
            file.is_edited()};
}

plan::NetworkFacts read_network_facts(const Config& config,
                                      const std::optional<plan::Target>& target) {
    plan::NetworkFacts network{.is_balancer = config.load_balancer,
                               .has_tunnel = config.tunnel.has_value()};
    const auto* const port = target ? std::get_if<plan::PortTarget>(&*target) : nullptr;
    if (port == nullptr) return network;
    network.own_addresses = own_addresses();
    // An advertised address may belong to a router, which forwards it to the bound address.
    for (const Endpoint& each : {config.bind, config.advertise.value_or(config.bind)}) {
        if (std::ranges::count(network.own_addresses, each.ip, &Endpoint::ip) > 0)
            network.announced = each;
    }
    network.tcp_listeners = listening_at(port->port, false);
    network.udp_listeners = listening_at(port->port, true);
    return network;
}

}  // namespace

Result<MachineState> read_machine(const LocalNode& node, const service::Site& site,
                                  const std::optional<plan::Target>& target,
                                  const CommandOptions& command) {
    using Source = plan::LocalApplication::Source;
    const Config& config = node.config;
    auto lock = check_directory(config).and_then([&] { return node.lock_files(command); });
    if (!lock) return tl::unexpected(lock.error());
    auto applications = read_local_applications(config);
    if (!applications) return tl::unexpected(applications.error());
    const std::string& directory = config.application_directory;
    if (!command.changes_nothing() && !runtime::may_access(directory, W_OK))
        return fail("you may not write to " + directory + ": run this as root, or with sudo");
    MachineState state{*std::move(lock),
                       {.node_name = config.node_name,
                        .directory = directory,
                        .applications = *std::move(applications),
                        .network = read_network_facts(config, target),
                        .access = file_access()}};
    for (const plan::LocalApplication& each : state.facts.applications) {
        const bool has_file = each.source == Source::OwnFile || each.source == Source::SharedFile;
        if (!has_file || !each.is_candidate_for(site) || state.files.contains(each.path)) continue;
        const Result<ManagedFile> file = ManagedFile::read(each.path);
        if (!file) return tl::unexpected(file.error());
        state.facts.files.emplace(each.path, as_local_file(*file));
        state.files.emplace(each.path, *file);
    }
    read_shared_options(node.client, state);
    return state;
}

Result<std::vector<plan::LocalApplication>> read_local_applications(const Config& config) {
    const auto files = config.application_directory.empty()
                           ? std::vector<TextFile>()
                           : read_application_files(config.application_directory);
    if (!files) return tl::unexpected(files.error());
    std::vector<plan::LocalApplication> found;
    found.reserve(config.applications.size() + files->size());
    for (const service::Application& each : config.applications)
        found.push_back({each, config.path, plan::LocalApplication::Source::MainFile});
    for (const TextFile& file : *files) add_applications_of(file, found);
    return found;
}

void read_shared_options(const NodeClient& node, MachineState& state,
                         const std::vector<service::SiteKey>& planned) {
    state.recorded =
        node.post<plan::OptionsState>(
                "/v1/options", json_text(struct_json(plan::OptionsRequest{.planned = planned})))
            .map([&state](const plan::OptionsState& read) {
                state.facts.changes.merge(read.changes);
                return read.values;
            });
}

Result<void> post_options(const NodeClient& node, const plan::OptionsRequest& request) {
    return node.post<plan::OptionsState>("/v1/options", json_text(struct_json(request)))
        .map([](const plan::OptionsState&) {});
}

}  // namespace scrimp::app
