#include "app/setup/balancer_queries.h"

#include <algorithm>

#include "text/url.h"

namespace scrimp::app {

std::string timeout_text(const CommandOptions& command) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(command.timeout).count();
    return std::to_string(std::max<std::int64_t>(seconds, 1)) + "s";
}

void reload_node(const NodeClient& node) {
    // A mistake in another file fails the reload, but does not keep this one from being read.
    (void)node.act("/v1/reload", {{"wait", false}});
}

Result<std::string, ActionError> ask_if_served(const NodeClient& node,
                                               const CommandOptions& command,
                                               const service::DeliveryScope& scope) {
    Json body{{"timeout", timeout_text(command)}};
    if (command.dry_run) body["dry_run"] = true;
    if (scope) body["applications"] = *scope;
    return node.act("/v1/served", body,
                    [&command](const std::string& line) { command.report("balancers", line); });
}

Result<void> await_served(const NodeClient& node, const CommandOptions& command,
                          const service::DeliveryScope& scope) {
    const auto served = ask_if_served(node, command, scope);
    if (!served) return fail(served.error().message);
    command.report("balancers", *served);
    return {};
}

Result<std::vector<admin::SiteReport>> ask_balancers(const NodeClient& node,
                                                     const std::string& domain, std::uint16_t port,
                                                     std::uint16_t probe, bool retries) {
    const auto view = node.view<admin::SiteView>(
        "/v1/site?domain=" + percent_encoded(domain) + "&port=" + std::to_string(port) +
        "&probe=" + std::to_string(probe) + (retries ? "&retry=true" : ""));
    // Without a balancer's probe, a response from another backend could hide that this one is
    // blocked.
    if (probe != 0) return view.and_then(&admin::SiteView::all_reports);
    return view.map([](const admin::SiteView& site) { return site.balancers; });
}

}  // namespace scrimp::app
