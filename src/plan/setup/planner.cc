#include "plan/setup/planner.h"

#include <algorithm>
#include <utility>

#include "plan/setup/address.h"
#include "plan/setup/cluster.h"
#include "plan/setup/name.h"
#include "plan/setup/tunnel.h"

namespace scrimp::plan {
namespace {

/// A repeated run does not turn the access log or automatic HTTPS back on.
void plan_balancer(const SetupOptions& options, const SetupFacts& facts, SetupPlan& plan) {
    const bool is_first_run = !facts.is_set_up_as(true);
    const SetupProxy& proxy = facts.proxy;
    MainFile& file = plan.file;
    if (is_first_run) file.make_balancer();
    if (proxy.name != (file.proxy().empty() ? proxy.default_name : file.proxy()))
        file.set_proxy(proxy.name);
    if (is_first_run || std::ranges::count(proxy.default_access_logs, file.access_log()) > 0)
        file.set_access_log(proxy.access_log);
    if (is_first_run || !options.email.empty()) file.enable_automatic_https(options.email);
    if (facts.public_dns) file.set_public_dns(*facts.public_dns);
    plan.notes.push_back({"proxy", proxy.name});
}

Result<SetupPlan> plan_all_but_address(const SetupOptions& options, const SetupFacts& facts) {
    SetupPlan plan{.file = facts.is_set_up_as(options.is_balancer) ? facts.file : facts.new_file};
    if (options.is_balancer) plan_balancer(options, facts, plan);
    return check_role(options, facts)
        .and_then([&] { return plan_cluster(options, facts, plan); })
        .and_then([&] { return plan_tunnel(options, facts, plan); })
        .map([&] { return std::move(plan); });
}

Result<SetupPlan> plan_all_but_name(const SetupOptions& options, const SetupFacts& facts) {
    return plan_all_but_address(options, facts).and_then([&](SetupPlan plan) {
        return plan_address(options, facts, plan).map([&] { return std::move(plan); });
    });
}

}  // namespace

Result<void> check_role(const SetupOptions& options, const SetupFacts& facts) {
    const bool was_balancer = facts.file.is_balancer();
    if (!facts.file.has_content() || was_balancer == options.is_balancer || options.force)
        return {};
    return fail(std::string("this machine is set up as a ") +
                (was_balancer ? "balancer, which can serve applications too" : "backend") +
                ": run this on another machine, or change its role with --force");
}

std::optional<std::string> address_question(const SetupOptions& options, const SetupFacts& facts) {
    const Result<SetupPlan> plan = plan_all_but_address(options, facts);
    const std::string ambiguity = plan ? address_ambiguity(options, facts, *plan) : "";
    if (ambiguity.empty()) return std::nullopt;
    return ambiguity + ". Which one do the other machines reach?";
}

std::optional<std::string> name_question(const SetupOptions& options, const SetupFacts& facts) {
    const Result<SetupPlan> plan = plan_all_but_name(options, facts);
    return plan ? replace_question(options, facts, *plan) : std::nullopt;
}

Result<SetupPlan> plan_setup(const SetupOptions& options, const SetupFacts& facts) {
    return plan_all_but_name(options, facts).and_then([&](SetupPlan plan) {
        return plan_name(options, facts, plan).map([&] { return std::move(plan); });
    });
}

}  // namespace scrimp::plan
