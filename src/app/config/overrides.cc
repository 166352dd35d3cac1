#include "app/config/sections.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "app/config/fields.h"
#include "service/admission/permit.h"
#include "service/application/application.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"

namespace scrimp::app {
namespace {

constexpr std::string_view overrides_key = "applications";
constexpr std::string_view protocol_key = "protocol";

/// Records a mistake for each unknown key. Returns whether all keys are known.
bool check_option_keys(Fields& fields, const std::string& place, const Json& object) {
    const auto options = service::option_keys();
    const std::vector<std::string_view> known(options.begin(), options.end());
    bool all_known = true;
    for (const auto& [key, value] : object.items()) {
        if (key == service::weight_key || key == protocol_key) continue;
        const service::Applies* const applies = service::where_applies(key);
        const bool is_of_backend =
            key == service::label_key || (applies != nullptr && applies->is_per_backend());
        if (!is_of_backend && std::ranges::count(known, key) != 0) continue;
        all_known = false;
        fields.refuse(place + "." + key,
                      is_of_backend
                          ? "belongs to each backend; set it in the backend's configuration"
                          : "unknown key" + key_suggestion(key, known));
    }
    return all_known;
}

std::optional<service::OptionsOverride> read_override(Fields& fields, const std::string& place,
                                                      Json& object, service::Protocol protocol,
                                                      service::UnsupportedOption lacks) {
    if (!check_option_keys(fields, place, object)) return std::nullopt;
    Result<service::OptionsOverride> wanted =
        load_pages(object)
            .and_then([&object] { return service::spell_options(object); })
            .and_then([&object] { return service::parse_override(object); });
    if (wanted && lacks != nullptr) {
        // This application needs nothing of a proxy but the protocol and the options.
        const service::Application any{.name = *service::Name::parse("any"),
                                       .listen_port = 443,
                                       .application_port = 443,
                                       .protocol = protocol,
                                       .domains = {},
                                       .options = service::SharedOptions(wanted->said)};
        if (const auto lack = lacks(any)) wanted = fail(*lack);
    }
    if (wanted) return *std::move(wanted);
    fields.refuse_below(place, wanted.error().message);
    return std::nullopt;
}

std::optional<service::Protocol> read_spoken(Fields& fields, const std::string& place,
                                             Json& object) {
    const auto given = object.find(protocol_key);
    if (given == object.end()) return std::nullopt;
    *given = canonical::text(*given).value_or(*given);
    const auto protocol = read_text(*given).and_then(service::parse_protocol);
    if (protocol) return *protocol;
    fields.refuse(place + "." + std::string(protocol_key), protocol.error().message);
    return std::nullopt;
}

/// Reads {"b1": 20, "old-*": 5}. The most specific pattern comes first, so a full name precedes the
/// patterns that match it too.
std::vector<service::NodeWeight> read_weights(Fields& fields, const std::string& place,
                                              Json& object) {
    std::vector<service::NodeWeight> weights;
    const auto given = object.find(service::weight_key);
    if (given == object.end() || given->is_null()) return weights;
    const std::string key = place + "." + std::string(service::weight_key);
    if (!given->is_object() || given->size() > weighed_nodes_max) {
        fields.refuse(key, "must name up to " + std::to_string(weighed_nodes_max) +
                               R"( nodes with their weights, as {"b1": 20, "old-*": 5})");
        return weights;
    }
    for (auto& [node, value] : given->items()) {
        value = canonical::number(value).value_or(value);
        const Result<void> checked = service::check_pattern(node);
        const Result<std::uint8_t> weight = service::read_weight(value);
        if (!checked) {
            fields.refuse(key, checked.error().message);
        } else if (!weight) {
            fields.refuse(key + "." + node, weight.error().message);
        } else {
            weights.push_back({node, *weight});
        }
    }
    std::ranges::stable_sort(weights, std::greater{}, [](const auto& each) {
        return std::ssize(each.pattern) - std::ranges::count(each.pattern, '*');
    });
    return weights;
}

}  // namespace

void read_overrides(Fields& fields, service::RoutingPolicy& policy) {
    Json* const list = fields.object(overrides_key);
    if (list == nullptr) return;
    if (list->size() > overrides_max) {
        return fields.refuse(overrides_key, "has " + std::to_string(list->size()) +
                                                " applications, at most " +
                                                std::to_string(overrides_max) + " are allowed");
    }
    for (auto& [key, object] : list->items()) {
        // A name may have dots too, so a key that can be both matches both.
        const auto name = service::Name::parse(key);
        const auto domain = spell_domain(key).and_then(service::Domain::parse);
        const bool is_domain = domain && key.find('.') != std::string::npos;
        if (!name && !is_domain) {
            fields.refuse(overrides_key,
                          name.error().message + "; name an application or a domain");
            continue;
        }
        const std::string subject = is_domain ? domain->text() : name->folded();
        const std::string place = std::string(overrides_key) + "." + key;
        if (!object.is_object()) {
            fields.refuse(place,
                          "must be an object of options, not " + std::string(kind_of(object)));
            continue;
        }
        const auto spoken = read_spoken(fields, place, object);
        if (spoken) policy.spoken.emplace(subject, *spoken);
        if (auto wanted = read_override(fields, place, object,
                                        spoken.value_or(service::Protocol::Https), policy.lacks)) {
            policy.overrides.emplace(subject, *std::move(wanted));
        }
        if (auto weights = read_weights(fields, place, object); !weights.empty()) {
            policy.weights.emplace(subject, std::move(weights));
        }
    }
}

}  // namespace scrimp::app
