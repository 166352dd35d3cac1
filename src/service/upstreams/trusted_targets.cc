#include "service/upstreams/trusted_targets.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/backoff.h"
#include "service/application/conditions.h"
#include "service/application/local.h"
#include "text/json_fields.h"
#include "text/struct_fields.h"

namespace scrimp::service {
namespace {

/// A site with more domains is only verified for its target's name, which bounds the checks.
constexpr std::size_t checked_domains_max = 8;
constexpr Duration trusted_check_interval = std::chrono::seconds{15};
constexpr Duration untrusted_check_interval = std::chrono::minutes{1};
/// A self-signed target does not work until it has been checked, so the pauses are short.
constexpr Backoff unreachable_target_pauses{std::chrono::seconds{1}, std::chrono::seconds{4}};

struct StoredTarget : TargetName {
    bool is_trusted = false;
};

void visit_fields(StructFields& json, StoredTarget& stored) {
    json.required("target", stored.target);
    json.required("name", stored.name);
    json.required("application", stored.application);
    json.required("trusted", stored.is_trusted);
}

std::string name_without_port(const std::string& authority) {
    return authority.substr(0, authority.find(':'));
}

/// The server names that the proxy sends without Options::tls_name. Empty if they cannot all be
/// checked.
std::vector<std::string> host_header_names(const Application& site) {
    std::vector<std::string> names;
    if (site.options->host_header.empty()) {
        for (const Domain& domain : site.domains) names.push_back(domain.text());
    } else {
        names.push_back(name_without_port(site.options->host_header));
    }
    const auto is_no_name = [](const std::string& name) {
        return name.starts_with('*') || parse_ip(name).has_value();
    };
    if (names.size() > checked_domains_max || std::ranges::any_of(names, is_no_name)) names.clear();
    return names;
}

/// The backends that share the route's requests, including those that are out of rotation.
std::vector<TrustedTargets::Backend> replicas_of(const Route& route,
                                                 std::vector<TrustedTargets::Backend> named) {
    const auto serving = std::ranges::find_if(named, [&route](const auto& each) {
        return each.application->listen_port == route.application.listen_port &&
               std::ranges::count(route.upstreams, each.endpoint, &Upstream::endpoint) > 0;
    });
    if (serving == named.end()) return {};
    const auto group_of = [](const Application& each) {
        return std::tuple(each.listen_port, is_standby(each), each.options->paths);
    };
    const auto group = group_of(*serving->application);
    std::erase_if(named, [&](const auto& each) {
        return group_of(*each.application) != group &&
               std::ranges::count(route.upstreams, each.endpoint, &Upstream::endpoint) == 0;
    });
    return named;
}

/// True if the server accepted the connection, but the handshake failed.
bool is_handshake_failure(const std::string& result) {
    return result.starts_with(reason::untrusted) || result.starts_with(reason::code_mismatch);
}

}  // namespace

void write_target_records(Json& object, const TargetRecords& records) {
    for (const auto& [subject, is_trusted] : records)
        object["targets"].push_back(struct_json(StoredTarget{subject, is_trusted}));
}

TargetRecords read_target_records(const Json& object) {
    TargetRecords records;
    for (const Json& entry : list_at(object, "targets")) {
        if (const auto stored = read_struct<StoredTarget>(entry))
            records.emplace(*stored, stored->is_trusted);
    }
    return records;
}

void TrustedTargets::apply(std::span<Route> routes, std::span<const Backend> backends) {
    std::map<Name, std::vector<Backend>> by_name;
    for (const Backend& each : backends) by_name[each.application->name].push_back(each);
    std::map<TargetName, std::set<Endpoint>> before;
    for (auto& [subject, each] : watched_)
        before[subject] = std::exchange(each.check.endpoints, {});
    rejections_.clear();
    for (Route& route : routes) {
        const Application& site = route.application;
        const auto named = by_name.find(site.name);
        if (named == by_name.end() || !speaks_tls(site.protocol) || !has_requests(site) ||
            !uses_port(*site.options) || site.options->verify_backend == false)
            continue;
        CertificateCheck target{.subject = {"", "", site.name.text()},
                                .sends_proxy_protocol = site.options->proxy_protocol == true};
        std::set<std::string> hosts;
        for (const Backend& each : replicas_of(route, named->second)) {
            hosts.insert(each.application->options->tls_name);
            target.endpoints.insert(each.endpoint);
        }
        if (hosts.empty() || hosts.rbegin()->empty()) continue;
        target.subject.target = fmt::format("{}", fmt::join(hosts, ","));
        apply_to(route, target, name_without_port(*hosts.rbegin()));
    }
    std::erase_if(watched_, [](const auto& each) { return each.second.check.endpoints.empty(); });
    for (auto& [subject, each] : watched_) {
        if (each.check.endpoints != before[subject]) each.due = Instant::min();
    }
    const bool is_full = records_.size() > target_records_max;
    std::erase_if(records_, [&](const auto& each) {
        return (is_full || !each.second) && !watched_.contains(each.first);
    });
}

void TrustedTargets::apply_to(Route& route, const CertificateCheck& target,
                              const std::string& host) {
    const auto watch = [&](const std::string& name) {
        TargetName subject{target.subject.target, name, target.subject.application};
        CertificateCheck& check = watched_[subject].check;
        check.subject = subject;
        check.endpoints.insert(target.endpoints.begin(), target.endpoints.end());
        check.sends_proxy_protocol = target.sends_proxy_protocol;
        return subject;
    };
    const TargetName own = watch(host);
    std::vector<TargetName> sent;
    for (const std::string& name : host_header_names(route.application))
        sent.push_back(watch(name));

    const auto is_trusted = [this](const TargetName& each) { return was_trusted(each); };
    const auto is_untrusted = [this](const TargetName& each) {
        return records_.contains(each) && !was_trusted(each);
    };
    const auto fails = [this](const TargetName& each) {
        return !watched_.at(each).failures.empty();
    };
    const bool is_required = route.application.options->verify_backend == true;
    const bool is_sent_untrusted = sent.empty() || std::ranges::any_of(sent, is_untrusted);
    if (!is_required && is_sent_untrusted && is_untrusted(own)) return;
    bool uses_own = is_trusted(own);
    if (!sent.empty() && std::ranges::all_of(sent, is_trusted)) {
        uses_own = uses_own && std::ranges::any_of(sent, fails) && !fails(own);
    } else if (is_required) {
        // The domains that cannot be checked may be the names that the operator relies on.
        uses_own = uses_own && !sent.empty();
    } else {
        uses_own = !is_untrusted(own);
    }
    route.application.options = route.application.options.edited([&](Options& options) {
        options.verify_backend = true;
        if (uses_own) options.tls_name = host;
    });
    if (uses_own) sent = {own};
    for (const TargetName& each : sent) {
        for (const auto& [endpoint, why] : watched_.at(each).failures) {
            if (why.starts_with(reason::untrusted)) rejections_[{each.application, endpoint}] = why;
        }
    }
}

/// Another application's record counts too, so renaming a site does not end its verification.
bool TrustedTargets::was_trusted(const TargetName& subject) const {
    for (auto at = records_.lower_bound({subject.target, subject.name, ""});
         at != records_.end() && at->first.target == subject.target &&
         at->first.name == subject.name;
         ++at) {
        if (at->second) return true;
    }
    return false;
}

std::optional<CertificateCheck> TrustedTargets::poll_check(Instant now) {
    const Instant due = next_deadline();
    if (due > now) return std::nullopt;
    const auto next = std::ranges::find_if(watched_, [&](const auto& each) {
        return each.second.due == due && !running_.contains(each.first);
    });
    next->second.due = never;
    running_.insert(next->first);
    return next->second.check;
}

Instant TrustedTargets::next_deadline() const {
    Instant next = never;
    if (running_.size() == target_checks_at_once) return next;
    for (const auto& [subject, each] : watched_) {
        if (!running_.contains(subject)) next = std::min(next, each.due);
    }
    return next;
}

bool TrustedTargets::handle_results(Instant now, const TargetName& subject,
                                    const CertificateResults& results) {
    running_.erase(subject);
    const auto found = watched_.find(subject);
    if (found == watched_.end()) return false;
    Watched& watched = found->second;
    CertificateResults failures;
    std::size_t passed = 0;
    for (const auto& [endpoint, result] : results) {
        if (is_handshake_failure(result)) failures.emplace(endpoint, result);
        passed += result.empty() ? 1U : 0U;
    }
    // Replicas with different host names may have different certificates, so all must respond.
    const bool has_one_host = subject.target.find(',') == std::string::npos;
    const bool is_trusted = failures.empty() && passed >= (has_one_host ? 1 : results.size());
    bool is_news = failures != watched.failures;
    if (is_trusted) {
        is_news |= !std::exchange(records_[subject], true);
    } else if (!failures.empty()) {
        is_news |= records_.emplace(subject, false).second;
    }
    watched.failures = std::move(failures);
    watched.has_ended = true;
    if (was_trusted(subject)) {
        watched.pause = trusted_check_interval;
    } else {
        watched.pause = records_.contains(subject) ? untrusted_check_interval
                                                   : unreachable_target_pauses.after(watched.pause);
    }
    // The next check is already due if the addresses have changed during this one.
    watched.due = std::min(watched.due, now + watched.pause);
    return is_news;
}

bool TrustedTargets::is_undecided() const {
    return std::ranges::any_of(watched_, [this](const auto& each) {
        return !each.second.has_ended && !records_.contains(each.first);
    });
}

const std::string* TrustedTargets::rejection(const Name& application,
                                             const Endpoint& endpoint) const {
    if (rejections_.empty()) return nullptr;
    const auto found = rejections_.find({application.text(), endpoint});
    return found == rejections_.end() ? nullptr : &found->second;
}

}  // namespace scrimp::service
