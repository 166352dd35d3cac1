#include "app/setup/site_prediction.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <functional>

#include "admin/views/answers.h"
#include "app/engines/common/port_conflicts.h"
#include "app/engines/engines.h"
#include "app/setup/invitation.h"
#include "app/setup/listener.h"
#include "app/setup/site_files.h"
#include "app/setup/site_probe.h"
#include "app/setup/site_switch.h"
#include "app/setup/target_check.h"
#include "problems/site_kinds.h"
#include "runtime/host/scoped_user.h"
#include "service/application/metadata.h"
#include "text/text_format.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

Result<void> check_listen_port(const service::Application& application, const Config& config) {
    const Engine* const engine = config.load_balancer ? engine_of(config) : nullptr;
    const proxy::RenderOptions& web = config.load_balancer_config.render;
    const ListenPort port{.number = application.listen_port,
                          .udp = application.protocol == service::Protocol::Udp};
    if (engine == nullptr ||
        (!port.udp && (port.number == web.http_port || port.number == web.https_port)))
        return {};
    const auto available =
        check_ports({port}, config.load_balancer_config.generator, engine->paths(config).program);
    if (available) return {};
    const std::string& lines = available.error().message;
    return fail(lines.substr(0, lines.find('\n')) + " Choose another port.");
}

/// The real command ends a drain, but neither maintenance nor the ejection of a failing target.
Result<void> check_in_service(const service::Application& application, const SiteChange& change,
                              const NodeClient& node) {
    const auto site = node.view<admin::SiteView>(
        "/v1/site?domain=" + percent_encoded(application.domains.front().text()));
    if (!site) return tl::unexpected(site.error());
    const std::string& name = application.name.text();
    if (std::ranges::count(site->maintenance, lower(name)) > 0) {
        return fail(name +
                    " is in maintenance on this machine. End that with `scrimplb maintenance off`");
    }
    if (std::ranges::all_of(change.before, std::bind_front(plan::has_other_target, application)))
        return {};
    const Problem problem = listed_problem(application, node, admin::SiteState::Down);
    return problem.is(problems::app_errors) ? fail(problem.text()) : Result<void>();
}

}  // namespace

Result<void> predict_load(std::span<const SiteChange> changes, const plan::Review& review,
                          const LocalNode& node, const CommandOptions& command) {
    // With --force, the real command writes a rejected change, and fails afterwards.
    if (!review.rejections.empty()) return fail(shortened_list(review.rejections));
    const std::string& directory = node.config.application_directory;
    if (!runtime::may_access(directory, W_OK))
        command.report("note", "the real command needs root, because it writes to " + directory);
    std::error_code unknown;
    if (std::ranges::any_of(changes, &SiteChange::changes_file) &&
        std::filesystem::space(directory, unknown).free == 0)
        return fail("cannot write to " + directory + ", because its disk is full");
    for (const SiteChange& change : changes) {
        for (const service::Application& each : changed_applications(change)) {
            if (Result<void> available = check_listen_port(each, node.config); !available)
                return available;
        }
    }
    return {};
}

bool changes_announcement(std::span<const SiteChange> changes, const NodeClient& node) {
    const std::string own_address =
        node.view<admin::StatusAnswer>("/v1/status")
            .and_then([](const auto& status) { return parse_endpoint(status.address); })
            .map(&Endpoint::ip_text)
            .value_or("");
    const auto announced = [&own_address](const std::vector<service::Application>& configured) {
        std::vector<service::Application> all = service::with_paths_apart(configured);
        for (service::Application& each : all) {
            service::Options options = *each.options;
            if (options.application_host == own_address) options.application_host.clear();
            each.options = service::SharedOptions(std::move(options));
        }
        return service::render_list(all);
    };
    return std::ranges::any_of(changes, [&](const SiteChange& each) {
        return each.changes_file() && announced(each.before) != announced(each.after);
    });
}

std::vector<admin::SiteReport> predicted_reports(const plan::Evaluations& evaluations) {
    std::vector<admin::SiteReport> reports;
    for (const plan::Evaluation& each : evaluations.balancers) {
        if (!each.has_prediction) continue;
        reports.push_back(
            {.balancer = each.balancer, .closed = each.closed, .overruled = each.overruled});
    }
    return reports;
}

Result<void> predict_site(const service::Application& application,
                          std::span<const SiteChange> changes, const plan::MachineFacts& machine,
                          const LocalNode& node, const CommandOptions& command) {
    command.report("unchecked", "the site's certificate, and a request through each balancer");
    const auto balancers = listed_balancers(node.client);
    if (!balancers) return tl::unexpected(balancers.error());
    if (balancers->empty())
        return fail("no balancer is connected. Run `scrimplb status` to see why");
    const auto change = std::ranges::find_if(changes, [&](const SiteChange& each) {
        return std::ranges::count(each.after, application) > 0;
    });
    if (auto in_service = check_in_service(application, *change, node.client); !in_service)
        return in_service;
    // A balancer connects only to a machine on which it already routes an application.
    const auto routed = std::ranges::find_if(machine.applications, has_port_here,
                                             &plan::LocalApplication::application);
    for (const service::Application& each : change->after) {
        if (!same_pool(each, application)) continue;
        Result<void> works = check_planned_target(
            {{routed == machine.applications.end() ? each : routed->application},
             with_check(each, change->text)},
            node, command);
        if (!works) return works;
    }
    return {};
}

}  // namespace scrimp::app
