#include "helpers/acme/dns_challenge.h"

#include <chrono>

#include "helpers/dns.h"
#include "helpers/records/records.h"

namespace scrimp::helpers {
namespace {

using std::chrono::steady_clock;

constexpr int aliases_max = 8;
constexpr std::chrono::seconds aliases_longest{10};
/// The least that most providers accept.
constexpr std::uint32_t challenge_ttl = 60;

}  // namespace

std::string find_challenge_name(const service::StepRequest& step) {
    if (step.zone.provider.empty()) return "";
    const NameSource resolver{.end = steady_clock::now() + aliases_longest};
    std::string name = service::challenge_name_of(step.domain);
    // Not always the end of the chain: a wildcard CNAME answers for a name until that has a record.
    std::string last_allowed;
    for (int aliases = 0; aliases <= aliases_max; ++aliases) {
        if (service::is_challenge_name(name, step.zone)) last_allowed = name;
        const auto alias = look_up_records(resolver, name, RecordType::Cname);
        if (!alias || alias->names.empty()) break;
        name = alias->names.front();
    }
    return last_allowed;
}

service::StepResult change_challenge(const service::StepRequest& step) {
    using service::StepFate;
    if (!service::is_challenge_name(step.txt_name, step.zone)) {
        return {StepFate::Refused, step.txt_name + " is not an _acme-challenge name in the zone"};
    }
    const bool adds = step.step == service::OrderStep::Publish;
    service::RecordChange change{.name = step.txt_name, .type = "TXT", .ttl = challenge_ttl};
    (adds ? change.add : change.remove).insert(step.proof.answer);
    const service::RecordsResult changed = change_records({.zone = step.zone, .changes = {change}});
    if (changed.fate != service::RecordsFate::Done) {
        return {StepFate::Unavailable,
                "the TXT record at " + step.txt_name + " cannot be " +
                    (adds ? "added: " : "removed: ") + changed.reason,
                changed.retry_seconds};
    }
    return {.change = changed.change, .is_unread = changed.is_unread};
}

}  // namespace scrimp::helpers
