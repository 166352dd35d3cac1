// The steps of an order (service/acme/steps.h): RFC 8555, sections 7.4 and 7.5, and RFC 9773. Each
// reads the order's state first, so it can be repeated after any interruption.
#include <ctime>
#include <memory>
#include <utility>

#include <libpsl.h>

#include "base/bytes.h"
#include "base/sha256.h"
#include "helpers/acme/dns_challenge.h"
#include "helpers/acme/order_steps.h"
#include "helpers/acme/session.h"
#include "text/json_fields.h"

namespace scrimp::helpers {
namespace {

using service::StepFate;
using service::StepRequest;
using service::StepResult;

tl::unexpected<AcmeFault> refused(std::string reason) {
    return tl::unexpected(AcmeFault{StepFate::Refused, std::move(reason)});
}

/// An order for one name has one authorization.
std::string authorization_of(const Json& order) {
    const auto urls = list_at(order, "authorizations");
    return urls.empty() ? "" : read_text(urls.front()).value_or("");
}

const Json* challenge_of(const Json& authorization, const StepRequest& step) {
    const std::string_view type = step.txt_name.empty() ? "http-01" : "dns-01";
    for (const Json& each : list_at(authorization, "challenges")) {
        if (string_at(each, "type") == type) return &each;
    }
    return nullptr;
}

/// Why an order or a challenge has failed.
tl::unexpected<AcmeFault> failure_of(const Json* failed) {
    if (failed == nullptr || !failed->contains("error")) {
        return refused("the authority has declined the order without a reason");
    }
    AcmeFault fault = fault_of(value_at(*failed, "error"));
    fault.fate = StepFate::Refused;
    if (fault.type == "connection" && string_at(*failed, "type") == "http-01") {
        fault.reason +=
            ". Open port 80 and repeat `scrimplb serve`. If the port must stay closed, validate "
            "via DNS with `scrimplb setup balancer --public-dns PROVIDER://ZONE`";
    }
    return tl::unexpected(std::move(fault));
}

AcmeResult<AcmeAnswer> new_order(AcmeSession& session, const StepRequest& step) {
    const auto url = session.url_of("newOrder");
    if (!url) return tl::unexpected(url.error());
    Json wish{{"identifiers", Json::array({{{"type", "dns"}, {"value", step.domain}}})}};
    if (const auto offered = session.check_profile(); !offered)
        return tl::unexpected(offered.error());
    if (!step.authority.profile.empty()) wish["profile"] = step.authority.profile;
    if (!step.renewal_id.empty() && !session.url_of("renewalInfo").value_or("").empty()) {
        wish["replaces"] = step.renewal_id;
        auto answer = session.post(*url, wish);
        // It may be replaced already, or be from another account.
        if (answer ||
            (answer.error().fate != StepFate::Refused && answer.error().fate != StepFate::Lagging))
            return answer;
        wish.erase("replaces");
    }
    return session.post(*url, wish);
}

AcmeResult<void> place(AcmeSession& session, const StepRequest& step, StepResult& result) {
    const bool is_open = !step.order.empty();
    const auto order = is_open ? session.post(step.order) : new_order(session, step);
    const std::string status = order ? string_at(order->body, "status") : "";
    if (is_open && (order ? status == "invalid" : order.error().fate == StepFate::Refused)) {
        return tl::unexpected(AcmeFault{StepFate::Gone});
    }
    if (!order) return tl::unexpected(order.error());
    result.order = is_open ? step.order : order->response.header("location");
    if (result.order.empty())
        return refused("the certificate authority did not return the order's URL");
    if (status != "pending") return {};
    const auto authorization = session.post(authorization_of(order->body));
    if (!authorization) return tl::unexpected(authorization.error());
    if (string_at(authorization->body, "status") != "pending") return {};
    const Json* const challenge = challenge_of(authorization->body, step);
    const bool is_by_dns = !step.txt_name.empty();
    if (challenge == nullptr) {
        return refused(std::string("the authority does not validate this name by ") +
                       (is_by_dns ? "DNS" : "HTTP"));
    }
    const std::string token = string_at(*challenge, "token");
    result.proof = {string_at(*challenge, "url"), token, session.key_authorization(token)};
    if (is_by_dns) result.proof.answer = base64url(sha256(result.proof.answer));
    return {};
}

AcmeResult<void> validate(AcmeSession& session, const StepRequest& step, const Json& order) {
    const std::string url = authorization_of(order);
    auto authorization = session.post(url);
    if (!authorization) return tl::unexpected(authorization.error());
    const Json* challenge = challenge_of(authorization->body, step);
    if (challenge != nullptr && string_at(*challenge, "status") == "pending" &&
        !step.proof.url.empty()) {
        const auto begun = session.post(step.proof.url, Json::object());
        if (!begun) return tl::unexpected(begun.error());
    }
    authorization = session.await(url, "pending");
    if (!authorization) return tl::unexpected(authorization.error());
    if (string_at(authorization->body, "status") == "valid") return {};
    return failure_of(challenge_of(authorization->body, step));
}

AcmeResult<void> finish(AcmeSession& session, const StepRequest& step, StepResult& result) {
    auto order = session.post(step.order);
    const auto is = [&order](std::string_view status) {
        return order && string_at(order->body, "status") == status;
    };
    if (is("pending")) {
        if (auto valid = validate(session, step, order->body); !valid) return valid;
        order = session.await(step.order, "pending");
    }
    if (is("ready")) order = session.post(string_at(order->body, "finalize"), {{"csr", step.csr}});
    if (is("processing")) order = session.await(step.order, "processing");
    if (!order) return tl::unexpected(order.error());
    if (is("pending") || is("ready")) {
        return tl::unexpected(
            AcmeFault{StepFate::Lagging, "the authority does not finish the order"});
    }
    if (!is("valid")) return failure_of(&order->body);
    return session.post(string_at(order->body, "certificate")).map([&](AcmeAnswer answer) {
        result.chain = std::move(answer.response.body);
    });
}

/// A time of RFC 3339; 0 if it is none.
std::int64_t seconds_at(const Json& object, std::string_view key) {
    const std::string text = string_at(object, key);
    std::tm time{};
    const char* const rest = strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &time);
    if (rest == nullptr) return 0;
    const std::string_view tail(rest);
    std::tm zone{};
    const std::size_t zone_at = tail.find_first_of("+-");
    if (zone_at != std::string_view::npos && strptime(rest + zone_at, "%z", &zone) == nullptr)
        return 0;
    return timegm(&time) - zone.tm_gmtoff;
}

AcmeResult<void> ask_window(AcmeSession& session, const StepRequest& step, StepResult& result) {
    const auto url = session.url_of("renewalInfo");
    if (!url) return tl::unexpected(url.error());
    if (url->empty()) return {};
    return session.get(without_last_slashes(*url) + "/" + step.renewal_id)
        .map([&](const AcmeAnswer& answer) {
            const Json& window = value_at(answer.body, "suggestedwindow");
            result.window_start = seconds_at(window, "start");
            result.window_end = seconds_at(window, "end");
            result.retry_seconds = answer.retry_seconds;
        });
}

StepResult ask_authority(const StepRequest& step) {
    AcmeSession session(step.authority, step.account);
    StepResult result;
    const auto perform = step.step == service::OrderStep::Place    ? place
                         : step.step == service::OrderStep::Finish ? finish
                                                                   : ask_window;
    if (auto done = perform(session, step, result); !done) {
        result.fate = done.error().fate;
        result.reason = std::move(done.error().reason);
        result.retry_seconds = done.error().retry_seconds;
    }
    if (result.fate == StepFate::Lagging && step.order.empty() && result.order.empty())
        result.fate = StepFate::Unavailable;
    result.account = session.account();
    return result;
}

std::string registered_domain(const std::string& domain) {
    const std::unique_ptr<psl_ctx_t, decltype(&psl_free)> list(psl_latest(nullptr), psl_free);
    // Without a list, the last label joins many domains, which errs on the safe side.
    const char* const found = psl_registrable_domain(list.get(), domain.c_str());
    return found != nullptr ? found : domain.substr(domain.rfind('.') + 1);
}

StepResult perform_step(const StepRequest& step) {
    using enum service::OrderStep;
    if (step.step == Publish || step.step == Withdraw) return change_challenge(step);
    if (step.step == Await) return ask_name_servers(step);
    if (step.step == FindLoop) return find_redirect_loop(step);
    if (step.step != Check && step.step != Visit) return ask_authority(step);
    StepResult result = check_domain(step);
    if (step.step == Visit) return result;
    result.txt_name = find_challenge_name(step);
    result.registered = registered_domain(step.domain);
    return result;
}

}  // namespace

Result<std::string> make_order_step(std::string_view request) {
    return service::parse_step_request(request).map(
        [](const StepRequest& step) { return encode_step(perform_step(step)); });
}

}  // namespace scrimp::helpers
