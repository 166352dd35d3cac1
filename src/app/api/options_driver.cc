#include "app/api/options_driver.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/strings.h"
#include "plan/sites/file_review.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "text/json_writer.h"

namespace scrimp::app {

OptionsDriver::OptionsDriver(Parts parts, std::span<const service::FileValue> known)
    : parts_(std::move(parts)),
      recorder_(printable(parts_.live.config().node_name),
                fmt::format("{:x}", runtime::kernel_seed()), known),
      files_(parts_.live.config().applications) {
    parts_.records.set_changes_listener([this] {
        update_container_guards();
        parts_.store();
        announce_changes();
    });
    parts_.router.post("/v1/options", [this](const admin::Request& request, const auto& reply) {
        const auto parsed = parse_struct<plan::OptionsRequest>(request.body);
        if (!parsed) return reply->send(admin::problem(400, parsed.error().message));
        handle_request(*parsed, reply);
    });
    parts_.router.get("/v1/container-guards", [this](const admin::Request&) -> admin::Response {
        if (!containers_.guards)
            return admin::problem(409, "this node cannot read its containers' guards");
        return {.body = service::render_stored_guards(container_guards_.stored())};
    });
    parts_.records.set_applications(files_);
    read_containers();
    record();
}

void OptionsDriver::handle_files() {
    const Config& config = parts_.live.config();
    if (files_ == config.applications && containers_ == config.containers) return;
    if (!before_edits_) before_edits_ = effective_applications(files_, parts_.records.changes());
    files_ = config.applications;
    parts_.records.set_applications(files_);
    read_containers();
    record();
    parts_.store();
}

/// An announcement passes over all applications, so it is repeated only after a change.
void OptionsDriver::announce_changes() {
    const std::uint64_t hash = parts_.records.changes().changes_hash();
    if (std::exchange(announced_hash_, hash) != hash) parts_.announce();
}

void OptionsDriver::read_containers() {
    const ContainerReport before = std::exchange(containers_, parts_.live.config().containers);
    if (containers_.guards == before.guards) return;
    if (const auto stored = service::parse_stored_guards(containers_.guards.value_or("")))
        parts_.records.add_changes(container_guards_.restore(*stored));
}

void OptionsDriver::record() {
    std::set<std::string> names;
    for (const ContainerStatus& each : containers_.containers)
        names.insert(each.applications.begin(), each.applications.end());
    parts_.records.add_changes(
        recorder_.record(runtime::unix_seconds(), files_, parts_.records.changes(), names));
    update_container_guards();
}

void OptionsDriver::update_container_guards() {
    if (containers_.containers.empty() && container_guards_.stored().empty()) return;
    std::vector<service::ListedContainer> listed;
    listed.reserve(containers_.containers.size());
    for (const ContainerStatus& each : containers_.containers)
        listed.push_back({each.service, {each.applications.begin(), each.applications.end()}});
    parts_.records.add_changes(container_guards_.update(runtime::unix_seconds(), files_, listed,
                                                        parts_.records.changes(), recorder_));
}

void OptionsDriver::handle_request(const plan::OptionsRequest& request,
                                   const std::shared_ptr<runtime::HttpReply>& reply) {
    using enum plan::OptionsRequest::Action;
    const service::SiteMemory& changes = parts_.records.changes();
    if (request.action == Read) {
        return parts_.records.refresh(request.planned, [this, reply, &changes] {
            const plan::OptionsState state{changes.records().changes, recorder_.values()};
            reply->send({.body = json_text(struct_json(state)) + "\n"});
        });
    }
    const auto is_new = [&changes](const service::FileValue& each) {
        return changes.find(each.place.option) == nullptr;
    };
    const service::OptionCommand& command = request.command;
    if (changes.is_full() &&
        (std::ranges::any_of(command.set, is_new) || !command.imposed.empty())) {
        return reply->send(admin::problem(
            409,
            "this node cannot store changes for further options. Edit the site's files instead, or "
            "remove sites that are no longer served with `scrimplb release`"));
    }
    if (request.action == Begin) {
        recorder_.begin_command(command);
        container_guards_.begin_command();
    }
    if (request.action == Undo) recorder_.undo_command();
    if (request.action == Leave) {
        recorder_.forget_removed();
        container_guards_.forget_removed();
        parts_.records.add_changes(changes.clearings([&](const service::OptionChange& each) {
            return std::ranges::count(request.ended, each.site()) > 0;
        }));
    }
    record();
    parts_.store();
    announce_changes();
    reply->send({.body = "{}\n"});
}

std::vector<std::string> OptionsDriver::take_access_changes() {
    const auto before = std::exchange(before_edits_, std::nullopt);
    if (!before) return {};
    const service::RoutingPolicy& policy = parts_.live.config().load_balancer_config.policy;
    const auto after = effective_applications(files_, parts_.records.changes());
    return plan::reload_lines(plan::with_overrides(*before, policy),
                              plan::with_overrides(after, policy));
}

}  // namespace scrimp::app
