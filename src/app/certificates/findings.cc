#include "app/certificates/findings.h"

#include <optional>
#include <utility>

#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

Json json_of(const proxy::Certificate& certificate) {
    Json domains = Json::array();
    for (const service::Domain& domain : certificate.domains) domains.push_back(domain.text());
    return {{"name", certificate.name},
            {"chain", certificate.chain_path},
            {"key", certificate.key_path},
            {"fingerprint", certificate.fingerprint},
            {"not_after", certificate.not_after},
            {"domains", std::move(domains)},
            {"missing_issuer", certificate.missing_issuer},
            {"not_before", certificate.not_before},
            {"renewal_id", certificate.renewal_id}};
}

std::vector<std::string> strings_at(const Json& object, std::string_view key) {
    std::vector<std::string> all;
    for (const Json& each : list_at(object, key)) all.push_back(read_text(each).value_or(""));
    return all;
}

proxy::Certificate certificate_of(const Json& json) {
    proxy::Certificate read{.name = string_at(json, "name"),
                            .chain_path = string_at(json, "chain"),
                            .key_path = string_at(json, "key"),
                            .fingerprint = string_at(json, "fingerprint"),
                            .not_after = count_at(json, "not_after"),
                            .missing_issuer = string_at(json, "missing_issuer"),
                            .not_before = count_at(json, "not_before"),
                            .renewal_id = string_at(json, "renewal_id")};
    for (const std::string& text : strings_at(json, "domains")) {
        if (auto domain = service::Domain::parse(text)) read.domains.push_back(*std::move(domain));
    }
    return read;
}

}  // namespace

std::string encode_findings(const CertificateFindings& findings) {
    const proxy::Certificates& known = findings.certificates;
    Json json{{"list", known.list_path()},
              {"faults", findings.faults},
              {"directories", findings.directories}};
    for (const proxy::Certificate& each : known.all())
        json["certificates"].push_back(json_of(each));
    if (known.fallback()) json["fallback"] = json_of(*known.fallback());
    for (const auto& [domain, fault] : findings.faults_by_domain) {
        json["faults_by_domain"].push_back({{"domain", domain.text()}, {"fault", fault}});
    }
    return json_text(json);
}

Result<CertificateFindings> parse_findings(std::string_view text) {
    const auto json = parse_json(text, {.bytes_max = text.size()});
    if (!json) return tl::unexpected(json.error());
    std::vector<proxy::Certificate> all;
    for (const Json& each : list_at(*json, "certificates")) all.push_back(certificate_of(each));
    std::optional<proxy::Certificate> fallback;
    if (json->contains("fallback")) fallback = certificate_of(value_at(*json, "fallback"));
    CertificateFindings read{.certificates = proxy::Certificates(std::move(all), fallback),
                             .faults = strings_at(*json, "faults"),
                             .directories = strings_at(*json, "directories")};
    read.certificates.set_list_path(string_at(*json, "list"));
    for (const Json& each : list_at(*json, "faults_by_domain")) {
        if (const auto domain = service::Domain::parse(string_at(each, "domain"))) {
            read.faults_by_domain.emplace(*domain, string_at(each, "fault"));
        }
    }
    return read;
}

}  // namespace scrimp::app
