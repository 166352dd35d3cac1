#include "app/containers/preview_command.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <thread>
#include <utility>

#include "app/commands/node_client.h"
#include "app/config/config.h"
#include "app/config/sections.h"
#include "app/containers/approval.h"
#include "app/containers/definitions.h"
#include "app/containers/engine.h"
#include "app/containers/own_evaluation.h"
#include "app/containers/preview.h"
#include "runtime/host/files.h"
#include "runtime/host/own_container.h"
#include "runtime/host/scoped_user.h"
#include "runtime/loop/timer.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr Duration confirmation_timeout = std::chrono::seconds{20};

/// The proxy whose package is installed, or else the default one.
const proxy::Generator& installed_generator() {
    for (const proxy::Generator& each : proxy::generators()) {
        if (runtime::may_access(packaged::folder_for(each.name), F_OK)) return each;
    }
    return *proxy::find_generator(proxy::usual_proxy);
}

/// The result is empty on a backend that cannot reach a balancer.
std::vector<plan::Evaluation> evaluate_on_balancers(const plan::Proposal& proposal,
                                                    const Result<Config>& config,
                                                    bool is_balancer) {
    std::vector<plan::Evaluation> evaluations;
    if (config && config->load_balancer == is_balancer) {
        evaluations = NodeClient(admin_socket_of(*config))
                          .post<plan::Evaluations>("/v1/evaluate", json_text(struct_json(proposal)))
                          .value_or(plan::Evaluations())
                          .balancers;
    }
    if (!needs_own_evaluation(is_balancer, evaluations)) return evaluations;
    return {evaluate_as_only_balancer(proposal, config.value_or(Config()), installed_generator())};
}

Result<std::vector<plan::Container>> read_engine_containers(const WatcherSettings& settings,
                                                            const ContainerHost& host) {
    std::vector<plan::Container> containers;
    const auto read =
        ContainerEngine::connect(settings.engine()).and_then([&](const ContainerEngine& engine) {
            return engine.ids().and_then(
                [&](const auto& ids) { return engine.inspect(ids, containers); });
        });
    if (!read) {
        return fail(engine_fault(settings.engine(), read.error()) +
                    "; run this as root, or set DOCKER_HOST");
    }
    return read_definitions(settings.kept_path(host)).map([&](KeptDefinitions kept) {
        return with_definitions(std::move(containers), settings.traefik, kept);
    });
}

/// Waits until a running watcher has opened the confirmed containers.
Result<void> await_watcher(const std::string& path, const std::set<std::string>& confirmed) {
    const auto is_waiting = [&confirmed](const ContainerEntry& entry) {
        return (entry.is_unconfirmed || entry.is_unapproved) && entry.removed_at == 0 &&
               confirmed.contains(entry.service);
    };
    const Instant until = runtime::now() + confirmation_timeout;
    while (runtime::now() < until) {
        const ContainerFile file = read_container_file(path);
        if (!file.fault.empty() || std::ranges::none_of(file.containers, is_waiting)) return {};
        std::this_thread::sleep_for(std::chrono::milliseconds{50});
    }
    return fail(
        runtime::with_local_commands("the confirmation is saved, but scrimplb-containers has not "
                                     "applied it. Check `journalctl -u scrimplb-containers`"));
}

/// Waits until the balancers serve the confirmed containers, if the node and the watcher are
/// running.
Result<void> await_balancers(const WatcherSettings& settings, const ContainerHost& host) {
    const ContainerFile file = read_container_file(settings.output_path(host));
    const Result<Config> config = load_main_file(settings.main_file);
    Json names = Json::array();
    for (const ContainerEntry& entry : file.containers) {
        if (!host.move.confirmed.contains(entry.service)) continue;
        for (const Json& keys : entry.applications) names.push_back(string_at(keys, "name"));
    }
    if (!config || !file.fault.empty() || names.empty()) return {};
    const NodeClient node(admin_socket_of(*config));
    if (!node.get("/healthz")) return {};
    // An error in another file fails the reload, but the containers are still read.
    (void)node.act("/v1/reload", {{"wait", false}});
    const auto served = node.act("/v1/served", {{"applications", names}});
    return served ? Result<void>()
                  : fail("the confirmation is saved, but " + served.error().message);
}

/// Adds the confirmations of the command line and the unconfirmed containers to the record. A plain
/// preview may run without root, so it only warns if it cannot write the record.
Result<void> update_record(const WatcherSettings& settings,
                           std::span<const plan::Container> containers, const ContainerFile& file,
                           ContainerHost& host) {
    host.moved_unchecked = has_moved_unchecked(file, containers);
    const std::string path = settings.record_path(host);
    // Without the lock, writing fails too, and reports the reason.
    const auto lock = runtime::EditLock::of(path);
    const Result<MoveRecord> earlier = read_move_record(path);
    if (!earlier) return tl::unexpected(earlier.error());
    host.move = *earlier;
    host.move.first_run = first_run_of(containers, file, *earlier);
    Result<MoveRecord> record =
        record_move(containers, file.containers, host, plan::label_words(settings.confirm));
    if (!record) return tl::unexpected(record.error());
    host.move = *record;
    record->first_run = earlier->first_run;  // The containers may change until the watcher starts.
    if (*record == *earlier) return {};
    Result<void> written = write_move_record(path, *record);
    if (written || settings.preview.empty() || !settings.confirm.empty()) return written;
    std::fprintf(stderr, "scrimplb: warning: the closed containers are not recorded: %s\n",
                 written.error().message.c_str());
    return {};
}

Result<bool> print_preview(const WatcherSettings& settings) {
    ContainerHost host = settings.host();
    host.is_balancer = settings.preview == "balancer";
    const auto containers = read_engine_containers(settings, host);
    if (!containers) return tl::unexpected(containers.error());
    const ContainerFile file = read_container_file(settings.output_path(host));
    Result<void> recorded = update_record(settings, *containers, file, host);
    if (recorded && !settings.confirm.empty()) {
        recorded = await_watcher(settings.output_path(host), host.move.confirmed).and_then([&] {
            return await_balancers(settings, host);
        });
    }
    if (!recorded) return tl::unexpected(recorded.error());

    Environment environment = environment_of_this_host();
    environment.skips_bad_files = true;
    const Result<Config> config = load_config(settings.main_file, environment);
    MovePlan move = plan_move(*containers, file.containers, host);
    if (config) move.served = config->applications;
    // A container on the router's domain is not the router's service.
    std::erase_if(move.served, [&move](const service::Application& each) {
        return std::ranges::binary_search(move.proposal.names, each.name.folded());
    });
    const MovePreview preview =
        preview_move(move, evaluate_on_balancers(move.proposal, config, host.is_balancer),
                     settings.main_file == packaged::main_file ? "" : settings.main_file);
    std::fputs(runtime::with_local_commands(preview.text).c_str(), stdout);
    return preview.is_ready && (!preview.has_unapproved || !settings.confirm.empty());
}

}  // namespace

int run_preview_command(const WatcherSettings& settings) {
    const Result<bool> is_ready = print_preview(settings);
    if (!is_ready) std::fprintf(stderr, "scrimplb: %s\n", is_ready.error().message.c_str());
    return is_ready.value_or(false) ? 0 : 1;
}

int run_record_command(const WatcherSettings& settings) {
    ContainerHost host = settings.host();
    host.is_balancer = settings.record == "balancer";
    const Result<void> recorded =
        read_engine_containers(settings, host).and_then([&](const auto& containers) {
            return update_record(settings, containers,
                                 read_container_file(settings.output_path(host)), host);
        });
    if (!recorded) std::fprintf(stderr, "%s\n", recorded.error().message.c_str());
    return recorded ? 0 : 1;
}

}  // namespace scrimp::app
