#include "app/balancer/proxy_files.h"

#include <linux/capability.h>
#include <sys/prctl.h>
#include <unistd.h>
#include <algorithm>
#include <filesystem>
#include <iterator>

#include "app/balancer/logrotate_rules.h"
#include "app/balancer/rollout_setup.h"
#include "app/engines/common/firewall.h"
#include "app/engines/common/processes.h"
#include "app/engines/engines.h"
#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"
#include "problems/node_kinds.h"
#include "runtime/host/command.h"
#include "runtime/host/own_container.h"
#include "runtime/host/scoped_user.h"
#include "runtime/host/socket_table.h"
#include "service/queries/bans.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, ForeignSite& site) {
    json.required("domain", site.domain);
    json.required("port", site.port);
    json.required("file", site.file);
}

}  // namespace scrimp::service

namespace scrimp::app {
namespace {

/// The helper may be busy with a check and a reload.
constexpr std::chrono::seconds busy_helper_longest{30};

/// The helper's response to ActivationVerb::Limit.
struct ReachedLimit {
    std::string reason;  ///< The cause without its full stop.
    std::string remedy;
    std::string site{};  ///< Set if only this site has reached its limit.
};

void visit_fields(StructFields& json, ReachedLimit& limit) {
    json.required("reason", limit.reason);
    json.required("remedy", limit.remedy);
    json.unless_empty("site", limit.site);
}

/// Fails if iptables or nft is installed but no rules can be listed, which does not mean that there
/// are none.
Result<admin::FirewallRules> read_own_firewall(const admin::FirewallRules& ports) {
    std::string error;
    bool has_listed = false;
    admin::FirewallRules rules = read_firewall(ports, [&](const std::vector<std::string>& argv) {
        Result<std::string> listing = runtime::ask_program(argv);
        has_listed |= listing.has_value();
        if (!listing && error.empty() && (argv[0] == "iptables" || argv[0] == "nft") &&
            !runtime::find_program(argv[0]).empty())
            error = listing.error().message;
        return listing;
    });
    if (!has_listed && !error.empty()) return fail(error);
    return rules;
}

std::string ban_target_of(const Config& config) {
    const std::string& target = config.load_balancer_config.generator_target;
    if (target.empty() || !generator_of(config).applies_bans) return "";
    std::error_code ignored;
    return std::filesystem::absolute(target, ignored);
}

Result<std::vector<Endpoint>> parse_banned_addresses(std::string_view text) {
    // A ban of a network that omits a member's address also contains single addresses.
    constexpr std::size_t addresses_max = 2 * service::bans_max;
    std::vector<Endpoint> addresses;
    while (!text.empty()) {
        const auto address = parse_ip(take_line(text));
        if (!address || address->is_loopback())
            return fail("each line must be an IP address, other than a loopback address");
        if (addresses.size() == addresses_max) return fail("there are too many addresses");
        addresses.push_back(*address);
    }
    return addresses;
}

}  // namespace

static void visit_fields(StructFields& json, ForeignSites& sites) {
    json.required("sites", sites.all);
    json.unless_empty("ports", sites.ports);
    json.unless_empty("capacity", sites.request_capacity);
    json.unless_empty("ca-directory", sites.allows_ca_directory);
}

ProxyFiles::ProxyFiles(const Config& config)
    : engine_(config.load_balancer_config.generator_target.empty() ? nullptr : engine_of(config)),
      paths_(engine_ == nullptr ? CheckRequest{} : engine_->paths(config)),
      web_(config.load_balancer_config.render),
      swept_{.program = paths_.program,
             .marks_long_lived = generator_of(config).marks_long_lived,
             .reloads_in_place = engine_ != nullptr && engine_->traits().reloads_in_place},
      ban_target_(ban_target_of(config)),
      helper_(config.load_balancer_config.rollout.activation_socket) {}

Result<std::string> ProxyFiles::ask(ActivationVerb verb, const std::string& text) const {
    auto answer = ask_helper(helper_, busy_helper_longest, verb, text);
    if (!answer) return tl::unexpected(answer.error());
    if (answer->fate != ActivationFate::Done) return fail(std::move(answer->text));
    return std::move(answer->text);
}

Result<ForeignSites> ProxyFiles::sites() const {
    ForeignSites found = engine_->find_sites(paths_, web_);
    if (found.is_complete || helper_.empty()) return found;
    return ask(ActivationVerb::Sites, "").and_then(parse_struct<ForeignSites>);
}

Result<admin::RequestList> ProxyFiles::read_requests(const admin::RequestQuery& query) const {
    admin::RequestList list;
    const admin::RequestFilter filter(query);
    std::string oldest_line;
    const auto take = [&](std::string_view line) {
        if (list.requests.size() == query.lines) return false;
        if (line.starts_with('{')) oldest_line = line;
        if (auto request = filter(line)) list.requests.push_back(*std::move(request));
        return true;
    };
    const auto position = engine_->read_access_log(web_.access_log_path, query.after, take);
    if (!position) return tl::unexpected(position.error());
    list.position = *position;
    if (query.after.empty() && list.requests.size() < query.lines) {
        if (const auto oldest = admin::read_request(admin::parse_log_line(oldest_line)))
            list.begins_at_ms = oldest->at_ms;
    }
    std::ranges::reverse(list.requests);
    std::vector<admin::LoggedRequest*> failed;
    for (admin::LoggedRequest& each : list.requests)
        each.has_failed() ? failed.push_back(&each) : each.cause.clear();
    if (!failed.empty()) engine_->find_causes(paths_, web_.access_log_path, failed);
    for (admin::LoggedRequest* const each : failed) {
        if (!each->cause.empty()) continue;
        each->cause = each->backend.empty() && each->status == 503
                          ? "no backend was in service"
                          : "no error of the proxy found; see the application's log";
    }
    return list;
}

admin::RequestList ProxyFiles::requests(const admin::RequestQuery& query) const {
    if (engine_ == nullptr)
        return {.fault = "this balancer configures no proxy whose log it knows"};
    if (web_.access_log_path.empty()) {
        return {.fault = "requests are not logged; turn that on: scrimplb set access-log " +
                         std::string(engine_->traits().request_log)};
    }
    const auto list = helper_.empty() ? read_requests(query)
                                      : ask(ActivationVerb::Logs, json_text(struct_json(query)))
                                            .and_then(parse_struct<admin::RequestList>);
    return list ? *list : admin::RequestList{.fault = list.error().message};
}

bool ProxyFiles::rotates_logs() const {
    return engine_ != nullptr && engine_->traits().needs_log_rotation;
}

/// Includes the logs whose size this user may not read.
std::vector<std::string> ProxyFiles::oversized_logs() const {
    if (!rotates_logs()) return {};
    // Without logrotate, nothing else would limit the logs of the operator's own sites.
    const std::string rules = read_logrotate_rules();
    std::vector<std::string> logs{web_.access_log_path, engine_->error_log(paths_)};
    if (rules.empty()) std::ranges::move(engine_->shared_logs(paths_), std::back_inserter(logs));
    const bool is_archived = web_.access_log_path != engine_->traits().request_log &&
                             logrotate_covers(rules, web_.access_log_path);
    std::erase_if(logs, [&](const std::string& log) {
        // The helper cannot write elsewhere.
        if (!helper_.empty() && !log.starts_with("/var/log/")) return true;
        std::error_code error;
        const std::uintmax_t size = std::filesystem::file_size(log, error);
        if (error) return error != std::errc::permission_denied;
        // The operator wants to keep such a log, so it may use half of the remaining disk space.
        if (is_archived && log == web_.access_log_path &&
            size < std::filesystem::space(log, error).available)
            return true;
        return size <= request_log_bytes_max;
    });
    return logs;
}

Result<void> ProxyFiles::rotate_logs() const {
    if (oversized_logs().empty()) return {};
    const auto verb = ActivationVerb::Rotate;
    return (helper_.empty() ? answer(verb, "") : ask(verb, "")).map([](const auto&) {});
}

bool ProxyFiles::diverts_logs() const {
    return rotates_logs() && !web_.access_log_path.empty() && (!helper_.empty() || geteuid() == 0);
}

Result<std::vector<DivertedLog>> ProxyFiles::divert_logs() const {
    if (helper_.empty()) return engine_->divert_logs(paths_, web_.access_log_path);
    const auto answer = ask_helper(helper_, busy_helper_longest, ActivationVerb::Divert, "");
    if (!answer) return tl::unexpected(answer.error());
    if (answer->files.empty() && !answer->text.empty()) return fail(answer->text);
    std::vector<DivertedLog> logs;
    std::string_view paths = answer->text;
    for (std::size_t i = 0; i + 1 < answer->files.size(); i += 2)
        logs.push_back({std::string(take_line(paths)), answer->files[i], answer->files[i + 1]});
    return logs;
}

ActivationAnswer ProxyFiles::answer_divert() const {
    const auto logs = engine_->divert_logs(paths_, web_.access_log_path);
    // This is usual while the proxy starts, so the helper does not log it as a failure.
    if (!logs) return {ActivationFate::Done, logs.error().message};
    ActivationAnswer answer{ActivationFate::Done, ""};
    for (const DivertedLog& log : *logs) {
        answer.text += log.path + "\n";
        answer.files.insert(answer.files.end(), {log.spool, log.file});
    }
    return answer;
}

Result<void> ProxyFiles::restore_logs() const {
    const auto verb = ActivationVerb::Restore;
    return (helper_.empty() ? answer(verb, "") : ask(verb, "")).map([](const auto&) {});
}

Result<std::size_t> ProxyFiles::disconnect(const Endpoint& upstream) const {
    // Without privileges, this succeeds only if there is no connection, which spares the helper.
    Result<std::size_t> closed = runtime::destroy_connections(upstream);
    if (closed || helper_.empty()) return closed;
    return ask(ActivationVerb::Disconnect, upstream.text()).map([](const std::string& count) {
        return ascii::parse_integer<std::size_t>(count).value_or(0);
    });
}

Result<SweepResult> ProxyFiles::sweep(const ConnectionSweep& sweep) const {
    if (helper_.empty() || !may_find_connections(sweep)) return sweep_connections(sweep, swept_);
    auto swept = ask(ActivationVerb::Sweep, json_text(struct_json(sweep)))
                     .and_then(parse_struct<SweepResult>);
    if (swept) return swept;
    // A helper that is stopped or too old is a problem only if there is something to close.
    return sweep_connections(sweep, swept_).map([](SweepResult own) {
        if (!own.error.empty()) own.error = "the root helper is not running or is out of date";
        return own;
    });
}

Result<StoredBans> ProxyFiles::store_bans(const std::vector<Endpoint>& addresses) const {
    if (helper_.empty()) return app::store_bans(ban_target_, paths_.program, addresses);
    std::string lines;
    for (const Endpoint& each : addresses) lines.append(each.ip_text()).append("\n");
    return ask(ActivationVerb::Bans, lines).and_then(parse_struct<StoredBans>);
}

Result<void> ProxyFiles::reclaim_memory(Reclaim which) const {
    if (helper_.empty()) return engine_->reclaim_memory(web_.http_port, which);
    return ask(which == Reclaim::Any ? ActivationVerb::Reclaim : ActivationVerb::Overdue, "")
        .map([](const auto&) {});
}

std::optional<Problem> ProxyFiles::low_limit() const {
    return engine_->find_low_limit(paths_);
}

std::optional<Problem> ProxyFiles::reached_limit() const {
    // The helper is started for each request, so it is asked only if the log has a recent line.
    std::error_code error;
    const auto written = std::filesystem::last_write_time(engine_->error_log(paths_), error);
    if (error ? error != std::errc::permission_denied
              : std::filesystem::file_time_type::clock::now() - written > reached_limit_window)
        return std::nullopt;
    if (helper_.empty()) return engine_->find_reached_limit(paths_);
    const auto limit = ask(ActivationVerb::Limit, "").and_then(parse_struct<ReachedLimit>);
    if (!limit) return std::nullopt;
    return Problem{
        limit->site.empty() ? &problems::connection_limit_reached : &problems::site_overloaded,
        limit->site, as_sentence(limit->reason), as_sentence(limit->remedy)};
}

Result<admin::FirewallRules> ProxyFiles::firewall(const admin::FirewallRules& ports) const {
    if (const runtime::OwnContainer& container = runtime::own_container();
        container.exists &&
        (container.has_own_network || prctl(PR_CAPBSET_READ, CAP_NET_ADMIN) != 1)) {
        return fail(
            "a container needs NET_ADMIN and the host's network to read the firewall rules");
    }
    if (!helper_.empty()) {
        return ask(ActivationVerb::Firewall, json_text(struct_json(ports)))
            .and_then(parse_struct<admin::FirewallRules>);
    }
    if (runtime::this_user().id != 0)
        return fail("only root and the activation helper can read firewall rules");
    return read_own_firewall(ports);
}

Result<std::string> ProxyFiles::answer(ActivationVerb verb, const std::string& text) const {
    if (verb == ActivationVerb::Firewall) {
        return parse_struct<admin::FirewallRules>(text)
            .and_then(read_own_firewall)
            .map([](const auto& rules) { return json_text(struct_json(rules)); });
    }
    if (verb == ActivationVerb::Limit) {
        auto limit = engine_->find_reached_limit(paths_);
        if (!limit) return "";
        if (limit->cause.ends_with('.')) limit->cause.pop_back();
        return json_text(struct_json(ReachedLimit{limit->cause, limit->fix, limit->subject}));
    }
    if (verb == ActivationVerb::Sites)
        return json_text(struct_json(engine_->find_sites(paths_, web_)));
    if (verb == ActivationVerb::Logs && !web_.access_log_path.empty()) {
        return parse_struct<admin::RequestQuery>(text)
            .and_then([this](const auto& query) { return read_requests(query); })
            .map(admin::requests_json);
    }
    if (verb == ActivationVerb::Disconnect) {
        const auto upstream = parse_endpoint(trimmed(text));
        if (!upstream) return fail("the upstream must be an IP address with a port");
        return runtime::destroy_outgoing_connections(*upstream, socket_inodes_of(paths_.program))
            .map([](std::size_t count) { return std::to_string(count); });
    }
    if (verb == ActivationVerb::Sweep) {
        return parse_struct<ConnectionSweep>(text)
            .and_then([this](const auto& sweep) { return sweep_connections(sweep, swept_); })
            .map([](const SweepResult& result) { return json_text(struct_json(result)); });
    }
    if (verb == ActivationVerb::Bans) {
        if (ban_target_.empty()) return fail("this proxy does not apply bans");
        return parse_banned_addresses(text)
            .and_then([this](const auto& addresses) {
                return app::store_bans(ban_target_, paths_.program, addresses);
            })
            .map([](const StoredBans& stored) { return json_text(struct_json(stored)); });
    }
    if (verb == ActivationVerb::Reclaim || verb == ActivationVerb::Overdue) {
        const Reclaim which = verb == ActivationVerb::Reclaim ? Reclaim::Any : Reclaim::Overdue;
        return engine_->reclaim_memory(web_.http_port, which).map([] { return std::string(); });
    }
    if (verb == ActivationVerb::Restore) {
        engine_->restore_logs(paths_);
        return "";
    }
    if (verb != ActivationVerb::Rotate) return fail("access-log was changed; restart scrimplb");
    std::string errors;
    for (const std::string& log : oversized_logs()) {
        const auto rotated = runtime::rotate_log(log, request_log_bytes_max);
        if (!rotated) errors.append(errors.empty() ? "" : "; ").append(rotated.error().message);
    }
    if (!errors.empty()) return fail(errors);
    return "";
}

}  // namespace scrimp::app
