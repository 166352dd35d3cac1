#include "app/setup/site_switch.h"

#include <algorithm>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/config/fields.h"
#include "app/setup/address.h"
#include "app/setup/target_check.h"
#include "plan/sites/switch_drain.h"
#include "runtime/host/socket_table.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

constexpr Duration drain_round_pause = std::chrono::milliseconds{200};
/// Under load the number of connections changes in every round.
constexpr Duration drain_progress_interval = std::chrono::seconds{3};

/// Returns the names of the sites that were added.
std::set<std::string> add_dependents(const plan::Evaluations& evaluations,
                                     plan::TargetSwitch& change) {
    std::set<std::string> names;
    for (const plan::Evaluation& evaluation : evaluations.balancers) {
        for (const service::Application& site : evaluation.dependents) {
            const auto& login = site.options->forward_auth;
            if (!login || login->application != change.after.application.name.folded()) continue;
            if (names.insert(service::SiteKey::first_of(site).text()).second)
                change.dependents.push_back(site);
        }
    }
    return names;
}

plan::DrainVerdict await_drained(plan::SwitchDrain drain, const plan::TargetSwitch& change,
                                 const NodeClient& node, const CommandOptions& command) {
    const plan::ConnectionsRequest request{change.after.application.name.text(), drain.endpoints()};
    const std::string& socket = change.before.application.options->application_socket;
    Instant reported_at = runtime::now();
    std::string reported;
    while (true) {
        plan::SwitchDrain::Round round{ask_for_connections(node, request)};
        if (!socket.empty()) round.socket_connections = runtime::count_unix_connections(socket);
        const Instant now = runtime::now();
        plan::DrainVerdict verdict = drain.handle_round(now, round);
        if (verdict.kind != plan::DrainVerdict::Kind::Waiting) return verdict;
        if (!verdict.text.empty() && verdict.text != reported &&
            now - reported_at >= drain_progress_interval) {
            reported = verdict.text;
            reported_at = now;
            command.report("waiting", reported);
        }
        std::this_thread::sleep_for(drain_round_pause);
    }
}

}  // namespace

plan::CheckedApplication with_check(const service::Application& application,
                                    const std::string& file_text) {
    Mistakes ignored;  // The application was read from this text before.
    const ApplicationList list = read_application_file({"", file_text}, ignored);
    const service::Check* const check = check_of(list.checks, application);
    return {application, check != nullptr ? std::optional(*check) : std::nullopt};
}

Result<plan::ConnectionsReports> ask_for_connections(const NodeClient& node,
                                                     const plan::ConnectionsRequest& request) {
    return node.view<plan::ConnectionsReports>(
        fmt::format("/v1/connections?application={}&to={}&probe={}{}", request.application,
                    percent_encoded(fmt::format("{}", fmt::join(request.endpoints, ","))),
                    request.probe == 0 ? "" : std::to_string(request.probe),
                    request.device.empty() ? "" : "&device=" + percent_encoded(request.device)));
}

SiteSwitch::SiteSwitch(std::span<const SiteChange> changes, const LocalNode& node,
                       const CommandOptions& command)
    : node_(node), command_(command) {
    for (const SiteChange& change : changes) {
        for (const auto& [before, after] : plan::switched_instances(change.before, change.after)) {
            switches_.push_back(
                {with_check(*before, change.file.text()), with_check(*after, change.text)});
            const auto remains = [old = before](const auto& each) {
                return same_pool(each, *old) && !plan::has_other_target(each, *old);
            };
            loses_target_ |= std::ranges::none_of(change.after, remains);
        }
    }
}

Result<void> SiteSwitch::prepare(const plan::Evaluations& evaluations) {
    if (!changes_target()) return {};
    for (plan::TargetSwitch& change : switches_) {
        const std::set<std::string> sites = add_dependents(evaluations, change);
        if (!sites.empty()) {
            command_.report("note", "the new target also authenticates the visitors of " +
                                        shortened_list(sites));
        }
        if (command_.skips_target_check) continue;
        if (Result<void> works = check_new_target(change, node_, command_); !works) return works;
    }
    if (!command_.changes_nothing())
        before_ = ask_for_connections(node_.client, {switches_[0].before.application.name.text()});
    return {};
}

int SiteSwitch::drain(MachineState& machine) const {
    using Kind = plan::DrainVerdict::Kind;
    if (!loses_target_) return 0;
    machine.lock.reset();
    std::set<std::string> targets;
    for (const plan::TargetSwitch& change : switches_) {
        const std::string warning = plan::stale_check_warning(change);
        if (!warning.empty()) CommandOptions::warn(warning);
        targets.insert(plan::target_name(change.before.application));
    }
    targets.erase("");
    if (targets.empty()) return 0;
    const std::string target = shortened_list(targets);
    const plan::TargetSwitch& first = switches_.front();
    const std::set<std::string> users = plan::remaining_users(switches_, machine.facts.applications,
                                                              {.own_addresses = own_addresses()});
    if (users.empty() && first.before.application.protocol == service::Protocol::Udp) {
        command_.report("note", plan::unknown_verdict(target, "UDP has no connections").text);
        return 0;
    }
    plan::DrainVerdict verdict;
    if (!users.empty()) {
        verdict = plan::still_used_verdict(target, users);
    } else if (!before_) {
        verdict = plan::unknown_verdict(target, before_.error().message);
    } else {
        verdict = await_drained({runtime::now(), command_.timeout, target, *before_}, first,
                                node_.client, command_);
    }
    if (verdict.kind == Kind::Unconfirmed) {
        command_.report("unconfirmed", verdict.text);
        return exit_unconfirmed;
    }
    command_.report(verdict.kind == Kind::Drained ? "drained" : "note", verdict.text);
    return 0;
}

}  // namespace scrimp::app
