#include "app/config/sections.h"

#include <utility>

#include "app/config/config.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/loop/timer.h"
#include "text/edited_text.h"

namespace scrimp::app {
namespace {

/// More than a cluster has kinds of nodes. Each member is checked against all rules.
constexpr std::size_t rules_max = 1000;
/// An operator's key, its predecessor, and the keys of other operators.
constexpr std::size_t keys_max = 16;
/// A permit, with white space around it.
constexpr std::size_t permit_file_bytes_max = 4096;

/// Parses each text of the list at `key` with `make`; empty if the key is missing.
template <class T, class Make>
std::vector<T> read_entries(Fields& fields, std::string_view key, std::size_t most, Make make,
                            canonical::Entry spelling = nullptr) {
    std::vector<T> entries;
    const auto texts = fields.texts(key, spelling);
    if (!texts) return entries;
    if (texts->empty()) {
        fields.refuse(key, "is an empty list, which is ambiguous; leave it out to allow all");
    }
    if (texts->size() > most) {
        fields.refuse(key, "has " + std::to_string(texts->size()) + " entries, the most is " +
                               std::to_string(most));
        return entries;
    }
    for (const std::string& text : *texts) {
        const Result<T> made = make(text);
        if (made) {
            entries.push_back(*made);
        } else {
            fields.refuse(key, "'" + text + "' " + made.error().message);
        }
    }
    return entries;
}

Result<std::string> checked_pattern(const std::string& text) {
    if (const Result<void> good = service::check_pattern(text); !good) {
        return tl::unexpected(good.error());
    }
    return text;
}

Result<std::string> domain_pattern(const std::string& text) {
    return checked_pattern(lower(text));
}

Result<Network> network_of(const std::string& text) {
    Result<Network> network = parse_network(text);
    // The message of parse_network() begins with the text.
    if (!network) return fail("is not a network: " + network.error().message);
    return network;
}

service::AdmissionRule read_rule(Json& object, const std::string& path, const std::string& prefix,
                                 Mistakes& mistakes) {
    constexpr std::size_t most = service::scope_entries_max;
    Fields fields(object, path, prefix, mistakes);
    service::AdmissionRule rule;
    rule.nodes = read_entries<std::string>(fields, "nodes", most, checked_pattern);
    rule.networks = read_entries<Network>(fields, "cidrs", most, network_of, canonical::network);
    rule.scope.domains = read_entries<std::string>(fields, "domains", most, domain_pattern);
    rule.scope.ports = read_entries<service::PortRange>(
        fields, "ports", most, service::parse_port_range, canonical::port_range);
    fields.refuse_unknown();
    return rule;
}

/// The text at `permit`, or in the file at `permit-file`.
std::string permit_text(Fields& fields, Config& config) {
    const std::string text = fields.trimmed_text("permit").value_or("");
    const std::string path = fields.text("permit-file").value_or("");
    if (path.empty()) return text;
    if (!text.empty()) {
        fields.refuse("permit-file", "cannot be combined with 'permit'; keep one of them");
        return "";
    }
    const auto read = runtime::read_edited_file(path, permit_file_bytes_max);
    if (!read || !*read) {
        fields.refuse("permit-file",
                      read ? path + ": there is no such file" : read.error().message);
        return "";
    }
    const std::string permit(without_outer_space(**read));
    if (permit.empty()) {
        config.warnings.push_back("backend-config.permit-file: " + path +
                                  " is empty, so this node presents no permit; write the permit "
                                  "into it, or leave permit-file out");
    }
    return permit;
}

}  // namespace

service::AdmissionConfig read_admission(Fields& fields, const std::string& path,
                                        Mistakes& mistakes) {
    service::AdmissionConfig admission;
    Json* const rules = fields.list("admission");
    if (rules != nullptr && rules->size() > rules_max) {
        fields.refuse("admission", "has more than " + std::to_string(rules_max) + " rules");
    } else if (rules != nullptr) {
        for (std::size_t i = 0; i < rules->size(); ++i) {
            const std::string key = "admission[" + std::to_string(i) + "]";
            Json& rule = (*rules)[i];
            if (!rule.is_object()) {
                fields.refuse(key, "must be an object, not " + std::string(kind_of(rule)));
                continue;
            }
            admission.rules.push_back(
                read_rule(rule, path, "load-balancer-config." + key + ".", mistakes));
        }
        if (rules->empty()) {
            fields.refuse("admission",
                          "is an empty list, which is ambiguous; leave it out to admit all nodes");
        }
    }
    admission.permit_keys = read_entries<service::PermitKey>(
        fields, "permit-public-keys", keys_max,
        [](const std::string& text) { return service::parse_permit_key(text); });
    admission.require_permit = fields.flag("require-permit").value_or(false);
    if (admission.require_permit && admission.permit_keys.empty()) {
        fields.refuse("require-permit",
                      "needs keys to verify permits with; list them in "
                      "permit-public-keys");
    }
    return admission;
}

void read_own_permit(Fields& fields, Config& config) {
    const std::string text = permit_text(fields, config);
    if (text.empty()) return;
    const Result<service::Permit> permit = service::read_permit(text);
    if (!permit) return fields.refuse("permit", permit.error().message);
    config.permit = text;
    if (!service::matches(permit->node, config.node_name)) {
        config.warnings.push_back("backend-config.permit is for nodes named " + permit->node +
                                  ", not for " + config.node_name + ": balancers will refuse it");
    }
    if (permit->expires && *permit->expires <= runtime::unix_seconds()) {
        config.warnings.emplace_back(
            "backend-config.permit has expired: balancers refuse it; ask for a new one");
    }
}

}  // namespace scrimp::app
