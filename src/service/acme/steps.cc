#include "service/acme/steps.h"

#include <algorithm>
#include <array>

#include "base/ascii.h"
#include "base/endpoint.h"
#include "service/entrance/zone_json.h"
#include "text/json_members.h"
#include "text/json_writer.h"

namespace scrimp::service {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Authority, directory, email, ca_file,
                                                account_key_path, is_public, profile, eab_key_id,
                                                eab_key_path)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(Proof, url, token, answer)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(StepRequest, step, domain, authority, account,
                                                order, renewal_id, proof, csr, http_port, zone,
                                                txt_name, change)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(StepResult, fate, reason, retry_seconds, account,
                                                order, proof, chain, window_start, window_end,
                                                txt_name, registered, change, is_unread)

std::string encode_step(const StepRequest& request) {
    return json_text(request);
}

std::string encode_step(const StepResult& result) {
    return json_text(result);
}

Result<StepRequest> parse_step_request(std::string_view text) {
    return parse_members<StepRequest>(text);
}

Result<StepResult> parse_step_result(std::string_view text) {
    return parse_members<StepResult>(text);
}

bool is_public_name(std::string_view name) {
    // IANA's names for special use, and those that RFC 6762 lists as usual in private networks.
    constexpr auto private_suffixes = std::to_array<std::string_view>(
        {"alt", "arpa", "corp", "example", "home", "internal", "intranet", "invalid", "lan",
         "local", "localdomain", "localhost", "onion", "private", "test"});
    const std::size_t dot = name.rfind('.');
    return dot != std::string_view::npos && !parse_ip(name) &&
           std::ranges::count(private_suffixes, name.substr(dot + 1)) == 0;
}

std::string challenge_name_of(std::string_view domain) {
    return std::string(challenge_label).append(domain.substr(domain.starts_with("*.") ? 2 : 0));
}

bool is_challenge_name(std::string_view name, const DnsZone& zone) {
    constexpr std::size_t name_chars_most = 253;
    return name.starts_with(challenge_label) && name.size() <= name_chars_most &&
           ascii::is_alphanumeric_or("._-", name) && is_in_zone(name, zone);
}

std::string sample_host_of(const std::string& domain) {
    return domain.starts_with('*') ? "scrimplb-check" + domain.substr(1) : domain;
}

}  // namespace scrimp::service
