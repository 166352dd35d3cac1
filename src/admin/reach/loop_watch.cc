#include "admin/reach/loop_watch.h"

#include <fmt/format.h>

#include "admin/reach/findings.h"
#include "problems/site_kinds.h"

namespace scrimp::admin {

void LoopWatch::set_domains(const std::set<std::string>& domains) {
    std::erase_if(domains_, [&](const auto& each) { return !domains.contains(each.first); });
    for (const std::string& each : domains) domains_.try_emplace(each);
}

std::optional<std::string> LoopWatch::next_check(Instant now, bool is_requested) const {
    const std::pair<const std::string, State>* first = nullptr;
    for (const auto& each : domains_) {
        const auto& [checked_at, check, is_trusted] = each.second;
        // A silent address would delay every `status` by a timeout.
        const Duration interval =
            is_requested && check.is_connected ? loop_recheck_interval : loop_check_interval;
        if (checked_at >= (check.proxy ? now : now - interval)) continue;
        if (first == nullptr || checked_at < first->second.checked_at) first = &each;
    }
    return first == nullptr ? std::nullopt : std::optional(first->first);
}

void LoopWatch::handle_check(Instant now, const std::string& domain, const LoopCheck& check,
                             std::span<const Network> trusted) {
    const auto found = domains_.find(domain);
    if (found == domains_.end()) return;
    found->second = {now, check,
                     check.proxy && !trusted.empty() && is_allowed(*check.proxy, trusted)};
}

std::optional<Endpoint> LoopWatch::proxy(const std::string& domain) const {
    const auto found = domains_.find(domain);
    return found == domains_.end() ? std::nullopt : found->second.check.proxy;
}

Problem LoopWatch::problem(const std::string& domain, const std::string& self) const {
    const std::optional<Endpoint> front = proxy(domain);
    if (!front) return {};
    const std::string address = front->ip_text();
    // A CDN connects from many public addresses, and a private one is the operator's own proxy.
    const bool is_private = is_private_address(address);
    std::string fix = "Make that proxy send X-Forwarded-Proto, or connect with HTTPS.";
    if (!domains_.at(domain).is_trusted) {
        fix = is_private ? fmt::format(
                               "If visitors can come from {0} only through that proxy, run "
                               "`scrimplb set trusted-proxies --add {0}` on {1}.",
                               address, self)
                         : "Make the CDN connect with HTTPS, or add its networks to "
                           "trusted-proxies.";
    }
    return {&problems::redirect_loop, self,
            fmt::format("{} forwards HTTPS requests to {} as plain HTTP, so visitors are "
                        "redirected in a loop.",
                        is_private ? "A tunnel or proxy at " + address : "A CDN", self),
            std::move(fix)};
}

}  // namespace scrimp::admin
