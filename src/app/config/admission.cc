#include "app/config/sections.h"

#include <utility>

#include "app/config/config.h"
#include "app/config/rows.h"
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

/// Parses each text of the key's list with `make`.
template <class T, class Make>
void read_entries(const Setting& key, std::vector<T>& entries, Make make,
                  canonical::Entry spelling = nullptr) {
    const auto texts = key.fields.texts(key.spec.name, spelling);
    if (!texts) return;
    if (texts->empty())
        key.refuse("is an empty list, which is ambiguous; leave it out to allow all");
    if (const std::size_t most = key.spec.type.entries_max; texts->size() > most) {
        return key.refuse("has " + std::to_string(texts->size()) + " entries, the maximum is " +
                          std::to_string(most));
    }
    for (const std::string& text : *texts) {
        const Result<T> made = make(text);
        if (made) {
            entries.push_back(*made);
        } else {
            key.refuse("'" + text + "' " + made.error().message);
        }
    }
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

Result<Network> parse_admitted_network(const std::string& text) {
    Result<Network> network = parse_network(text);
    // The message of parse_network() begins with the text.
    if (!network) return fail("is not a network: " + network.error().message);
    return network;
}

constexpr auto rule_table = std::to_array<KeyRow<service::AdmissionRule>>({
    {"nodes", takes::filled_list(takes::text, service::scope_entries_max), in_words("all"),
     Shown::All, Needs::Reload, "patterns of node names",
     [](const Setting& key, auto& to) { read_entries(key, to.nodes, checked_pattern); }},
    {"cidrs", takes::filled_list(takes::network, service::scope_entries_max), in_words("all"),
     Shown::All, Needs::Reload, "networks of the nodes' addresses",
     [](const Setting& key, auto& to) {
         read_entries(key, to.networks, parse_admitted_network, canonical::network);
     }},
    {"domains", takes::filled_list(takes::text, service::scope_entries_max), in_words("all"),
     Shown::All, Needs::Reload, "patterns of domains that the nodes may announce",
     [](const Setting& key, auto& to) { read_entries(key, to.scope.domains, domain_pattern); }},
    {"ports", takes::filled_list(takes::port_range, service::scope_entries_max), in_words("all"),
     Shown::All, Needs::Reload,
     R"(the listen ports that the nodes may announce, such as `"8000-8999"`)",
     [](const Setting& key, auto& to) {
         read_entries(key, to.scope.ports, service::parse_port_range, canonical::port_range);
     }},
});

void read_rules(const Setting& key, LoadBalancerConfig& to) {
    Json* const rules = key.fields.list(key.spec.name);
    if (rules == nullptr) return;
    if (rules->size() > rules_max)
        return key.refuse("has more than " + std::to_string(rules_max) + " rules");
    if (rules->empty()) {
        return key.refuse("is an empty list, which is ambiguous; leave it out to admit all nodes");
    }
    for (std::size_t i = 0; i < rules->size(); ++i) {
        const std::string index = "[" + std::to_string(i) + "]";
        Json& rule = (*rules)[i];
        if (rule.is_object()) {
            read_object(rule_table, rule, key, to.admission.rules.emplace_back(), index);
        } else {
            key.fields.refuse("admission" + index,
                              "must be an object, not " + std::string(kind_of(rule)));
        }
    }
}

void read_require_permit(const Setting& key, LoadBalancerConfig& to) {
    key.into(to.admission.require_permit);
    if (to.admission.require_permit && to.admission.permit_keys.empty()) {
        key.refuse("needs keys to verify permits with; list them in permit-public-keys");
    }
}

constexpr auto admission_table = std::to_array<BalancerRow>({
    {"admission", takes::filled_list(takes::object([] { return specs_of(rule_table); }), rules_max),
     in_words("no restriction"), Shown::All, Needs::Reload,
     "[rules](security.md#rules) that limit what each node may announce", read_rules},
    {"permit-public-keys", takes::filled_list(takes::text, keys_max), no_default, Shown::All,
     Needs::Reload, "the public keys that verify [permits](security.md#permits)",
     [](const Setting& key, auto& to) {
         read_entries(key, to.admission.permit_keys, service::parse_permit_key);
     }},
    {"require-permit", takes::flag, "false", Shown::All, Needs::Reload,
     "reject backends without a permit", read_require_permit},
});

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

std::span<const BalancerRow> admission_rows() {
    return admission_table;
}

void read_own_permit(Fields& fields, Config& config) {
    const std::string text = permit_text(fields, config);
    if (text.empty()) return;
    const Result<service::Permit> permit = service::read_permit(text);
    if (!permit) return fields.refuse("permit", permit.error().message);
    config.permit = text;
    if (!service::matches(permit->node, config.node_name)) {
        config.warnings.push_back(
            "backend-config.permit is for nodes named " + permit->node + ", not for " +
            config.node_name +
            ", so the balancers will reject it. Issue a new permit with `scrimplb token new`");
    }
    if (permit->expires && *permit->expires <= runtime::unix_seconds()) {
        config.warnings.emplace_back(
            "backend-config.permit has expired, so the balancers will reject it. Issue a new "
            "permit with `scrimplb token new`");
    }
}

}  // namespace scrimp::app
