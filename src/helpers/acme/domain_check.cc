// Before an order: does the domain lead to our balancers? They serve a random token, and it is
// fetched from each address of the domain, as the authority will fetch its own. The step Visit
// asks the same for visitors, who may be in a private network.
#include <algorithm>
#include <chrono>
#include <set>

#include "base/challenge_path.h"
#include "base/endpoint.h"
#include "helpers/acme/order_steps.h"
#include "helpers/dns.h"
#include "helpers/http.h"

namespace scrimp::helpers {
namespace {

using service::StepFate;

constexpr std::size_t checked_addresses_max = 8;
constexpr Duration check_longest = std::chrono::seconds{5};
constexpr std::uint16_t acme_port = 80;

/// A CDN's bot check rejects every client but a browser, so it hides what is behind it.
enum class Reply : std::uint8_t { Ours, Foreign, BotCheck, None };

Reply reply_of(HttpClient& client, const service::StepRequest& step, const Endpoint& address) {
    const auto response = client.send({.url = "http://" + service::sample_host_of(step.domain) +
                                              ":" + std::to_string(address.port) +
                                              std::string(challenge_path) + step.proof.token,
                                       .response_bytes_max = 1024,
                                       .redirects_max = 3,
                                       .connect_to = address.host_text() + ":",
                                       .trusts_anybody = true,
                                       .direct = true,
                                       .connect_timeout = check_longest / 2,
                                       .timeout = check_longest});
    if (response && response->status == status::ok && response->body == step.proof.answer) {
        return Reply::Ours;
    }
    if (response && (response->status == status::forbidden ||
                     response->status == status::too_many_requests || response->status == 503))
        return Reply::BotCheck;
    return client.connected() ? Reply::Foreign : Reply::None;
}

std::string record_of(const std::string& domain, const Endpoint& address) {
    return std::string(address.is_ipv4() ? "the A" : "the AAAA") + " record of " + domain + ", " +
           address.ip_text() + ",";
}

/// With `tries_own_port`, the balancer's HTTP port is tried if port 80 does not lead to it.
Reply reply_at(HttpClient& client, const service::StepRequest& step, Endpoint address,
               bool tries_own_port) {
    address.port = acme_port;
    const Reply reply = reply_of(client, step, address);
    if (reply == Reply::Ours || !tries_own_port || step.http_port == acme_port) return reply;
    address.port = step.http_port;
    const Reply second = reply_of(client, step, address);
    return reply == Reply::BotCheck && second == Reply::None ? reply : second;
}

service::StepResult visit_addresses(const service::StepRequest& step) {
    HttpClient client(std::chrono::seconds{service::order_step_seconds_max}, TimeLimit::Fixed);
    service::StepResult result;
    std::multiset<Reply> replies;
    for (const std::string& each : step.addresses) {
        const Result<Endpoint> address = parse_ip(each);
        if (!address || replies.size() == checked_addresses_max) continue;
        const Reply reply = *replies.insert(reply_at(client, step, *address, true));
        if (reply == Reply::Foreign) result.foreign.insert(each);
        if (reply == Reply::None) result.silent.insert(each);
    }
    result.fate = replies.contains(Reply::Ours)       ? StepFate::Done
                  : replies.contains(Reply::BotCheck) ? StepFate::Uncertain
                  : replies.contains(Reply::Foreign)  ? StepFate::NotOurs
                                                      : StepFate::Unreachable;
    return result;
}

}  // namespace

service::StepResult find_redirect_loop(const service::StepRequest& step) {
    HttpClient client(check_longest, TimeLimit::Fixed);
    const std::string url =
        "https://" + service::sample_host_of(step.domain) +
        (step.proof.token.empty() ? "/" : std::string(challenge_path) + step.proof.token);
    for (const std::string& each : step.addresses) {
        const Result<Endpoint> address = parse_ip(each);
        if (!address) continue;
        const auto response = client.send({.url = url,
                                           .connect_to = address->host_text() + ":",
                                           .trusts_anybody = true,
                                           .head_only = true,
                                           .direct = true,
                                           .connect_timeout = check_longest / 4});
        if (!client.connected()) continue;
        return {response && response->header("location") == url ? StepFate::Done
                                                                : StepFate::Uncertain};
    }
    return {StepFate::Unreachable};
}

service::StepResult check_domain(const service::StepRequest& step) {
    const bool is_visit = step.step == service::OrderStep::Visit;
    if (is_visit && !step.addresses.empty()) return visit_addresses(step);
    const std::string& domain = step.domain;
    if (domain.starts_with('*') && !is_visit) {
        return {StepFate::NoRecord,
                "a wildcard is validated by DNS, and " + domain +
                    " is outside the zone of public-dns: add a CNAME record from " +
                    service::challenge_name_of(domain) + " to " +
                    service::challenge_name_of(step.zone.name)};
    }
    const bool needs_public = step.authority.is_public && !is_visit;
    const auto is_private = [](const auto& each) { return is_allowed(each, private_networks()); };
    auto addresses =
        look_up_addresses({.end = std::chrono::steady_clock::now() + 2 * check_longest},
                          service::sample_host_of(domain), std::nullopt)
            .value_or(std::vector<Endpoint>());
    if (addresses.empty()) {
        return {StepFate::NoRecord, "the DNS gives no address for " + domain +
                                        ": add an A record (AAAA for IPv6) with the balancer's " +
                                        (needs_public ? "public address" : "address")};
    }
    // Name servers rotate them, and another finding ends a pause.
    std::ranges::sort(addresses, {}, &Endpoint::ip);
    const Endpoint first = addresses.front();
    if (needs_public) std::erase_if(addresses, is_private);
    if (addresses.empty()) {
        return {
            StepFate::NotOurs,
            domain + " resolves to the private address " + first.ip_text() +
                " on this machine: add a public DNS record if there is none, set public-dns to the "
                "domain's zone, or put the domain's certificate into certificate-directory"};
    }
    addresses.resize(std::min(addresses.size(), checked_addresses_max));
    HttpClient client(std::chrono::seconds{service::order_step_seconds_max}, TimeLimit::Fixed);
    bool is_ours = false;
    for (const Endpoint& address : addresses) {
        const Reply reply = reply_at(client, step, address, !needs_public);
        if (reply == Reply::BotCheck && is_visit) return {StepFate::Uncertain};
        if (reply == Reply::Foreign || reply == Reply::BotCheck) {
            return {StepFate::NotOurs,
                    record_of(domain, address) +
                        " points to a server that is not one of this cluster's balancers: point "
                        "the record to a balancer, or make that CDN or router forward " +
                        std::string(challenge_path)};
        }
        is_ours = is_ours || reply == Reply::Ours;
    }
    // An address without a reply may be that of a balancer that is down, or of a family that this
    // machine has no route for.
    if (is_ours) return {StepFate::Done};
    return {
        is_private(addresses.front()) ? StepFate::NotOurs : StepFate::Unreachable,
        record_of(domain, addresses.front()) +
            " does not accept connections on port 80: point it to a balancer, and open that port"};
}

}  // namespace scrimp::helpers
