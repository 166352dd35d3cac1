#include "service/queries/delivery.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/strings.h"
#include "problems/proxy_kinds.h"

namespace scrimp::service {
namespace {

/// A reason may quote some lines of the proxy's output.
constexpr std::size_t delivery_reason_chars_max = 1500;

}  // namespace

Delivery pending_delivery(std::string cause) {
    return {Delivery::State::Pending, {&problems::change_pending, "", std::move(cause)}};
}

Delivery combined(std::span<const Delivery> parts) {
    Delivery whole;
    for (const Delivery& part : parts) whole.state = std::max(whole.state, part.state);
    Problem& all = whole.problem;
    for (const Delivery& part : parts) {
        if (whole.is_served() && !part.note.empty()) {
            whole.note += (whole.note.empty() ? "" : "; ") + part.note;
        }
        if (part.is_served()) continue;
        all.cause = join_sentences(all.text(), part.problem.cause);
        all.fix = part.problem.fix;
        if (all || part.state != whole.state) continue;
        all.kind = part.problem.kind;
        all.subject = part.problem.subject;
    }
    return whole;
}

static std::string_view name_of(Delivery::State state) {
    constexpr std::array names{"served", "refused", "silent", "stuck", "pending"};
    return names[static_cast<std::size_t>(state)];
}

void visit_fields(StructFields& json, Delivery& delivery) {
    if (!json.named("state", delivery.state, Delivery::State::Pending)) {
        delivery.state = Delivery::State::Stuck;
    }
    // Version 0.6.0 requires this member, even beside the problem.
    std::string reason = delivery.is_served() ? delivery.note : delivery.problem.text();
    json.optional("reason", reason, {FieldLimits::Text::Escaped, delivery_reason_chars_max});
    json.unless_empty("problem", delivery.problem);
    json.check(delivery.is_served() || delivery.problem);
    if (delivery.is_served()) delivery.note = std::move(reason);
}

}  // namespace scrimp::service
