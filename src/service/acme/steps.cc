#include "service/acme/steps.h"

#include <algorithm>
#include <array>

#include "base/ascii.h"
#include "base/endpoint.h"
#include "service/entrance/zone_json.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, Authority& authority) {
    json.optional("directory", authority.directory, any_text);
    json.optional("email", authority.email, any_text);
    json.optional("ca_file", authority.ca_file, any_text);
    json.optional("account_key_path", authority.account_key_path, any_text);
    json.optional("is_public", authority.is_public);
    json.optional("profile", authority.profile, any_text);
    json.optional("eab_key_id", authority.eab_key_id, any_text);
    json.optional("eab_key_path", authority.eab_key_path, any_text);
}

static void visit_fields(StructFields& json, Proof& proof) {
    json.optional("url", proof.url, any_text);
    json.optional("token", proof.token, any_text);
    json.optional("answer", proof.answer, any_text);
}

static void visit_fields(StructFields& json, StepRequest& request) {
    json.optional("step", request.step);
    json.optional("domain", request.domain, any_text);
    json.optional("authority", request.authority);
    json.optional("account", request.account, any_text);
    json.optional("order", request.order, any_text);
    json.optional("renewal_id", request.renewal_id, any_text);
    json.optional("proof", request.proof);
    json.optional("csr", request.csr, any_text);
    json.optional("http_port", request.http_port);
    json.optional("zone", request.zone);
    json.optional("txt_name", request.txt_name, any_text);
    json.optional("change", request.change, any_text);
    json.unless_empty("addresses", request.addresses);
}

static void visit_fields(StructFields& json, StepResult& result) {
    json.optional("fate", result.fate);
    json.optional("reason", result.reason, any_text);
    json.optional("retry_seconds", result.retry_seconds);
    json.optional("account", result.account, any_text);
    json.optional("order", result.order, any_text);
    json.optional("proof", result.proof);
    json.optional("chain", result.chain, any_text);
    json.optional("window_start", result.window_start);
    json.optional("window_end", result.window_end);
    json.optional("txt_name", result.txt_name, any_text);
    json.optional("registered", result.registered, any_text);
    json.optional("change", result.change, any_text);
    json.optional("is_unread", result.is_unread);
    json.unless_empty("foreign", result.foreign);
    json.unless_empty("silent", result.silent);
}

std::string encode_step(const StepRequest& request) {
    return json_text(struct_json(request));
}

std::string encode_step(const StepResult& result) {
    return json_text(struct_json(result));
}

Result<StepRequest> parse_step_request(std::string_view text) {
    return parse_struct<StepRequest>(text);
}

Result<StepResult> parse_step_result(std::string_view text) {
    return parse_struct<StepResult>(text);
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
