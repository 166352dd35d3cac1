#include "seed/settings.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/assert.h"
#include "base/quoting.h"
#include "text/duration.h"

namespace scrimp::seed {
namespace {

/// In the largest unit that divides it: "1s", "10m", "8760h".
std::string bound_text(Duration bound) {
    using namespace std::chrono_literals;
    if (bound % 1h == 0s) return std::to_string(bound / 1h) + "h";
    if (bound % 1min == 0s) return std::to_string(bound / 1min) + "m";
    return std::to_string(bound / 1s) + "s";
}

void read_interval(Fields& fields, const KeySpec& key) {
    const auto given = fields.duration(key.name, Duration::min(), Duration::max());
    if (!given || (*given >= key.type.shortest && *given <= key.type.longest)) return;
    fields.refuse(key.name, in_quotes(fields.text(key.name).value_or("")) + " must be between " +
                                bound_text(key.type.shortest) + " and " +
                                bound_text(key.type.longest));
}

void read_choice(Fields& fields, const KeySpec& key) {
    const auto given = fields.word(key.name, key.type.words);
    if (!given || std::ranges::count(key.type.words, *given) > 0) return;
    std::string known;
    for (const std::string_view word : key.type.words) {
        known += (known.empty() ? "" : ", ") + in_quotes(word);
    }
    fields.refuse(key.name, in_quotes(*given) + " is not one of " + known);
}

Mistakes read_setting_rows(Json& config, SettingRows rows) {
    Mistakes mistakes;
    Fields fields(config, "", "", mistakes);
    for (const Setting& row : rows) {
        if (fields.is_given(row.spec.name) && row.expand != nullptr) row.expand(config);
    }
    // First, since a misspelled key explains a missing one.
    fields.refuse_unknown();
    for (const Setting& row : rows) {
        if (fields.is_given(row.spec.name)) {
            row.read(fields, row.spec);
        } else if (row.spec.is_required) {
            fields.refuse(row.spec.name, "required, and missing");
        }
    }
    return mistakes;
}

}  // namespace

void read_by_type(Fields& fields, const KeySpec& key) {
    std::optional<std::string> text;
    switch (key.type.kind) {
        case ValueKind::Flag:
            (void)fields.flag(key.name);
            break;
        case ValueKind::Port:
            (void)fields.port(key.name);
            break;
        case ValueKind::Object:
            (void)fields.object(key.name);
            break;
        case ValueKind::Interval:
            read_interval(fields, key);
            break;
        case ValueKind::Word:
            read_choice(fields, key);
            break;
        case ValueKind::Path:
            text = fields.text(key.name);
            break;
        default:
            SCRIMP_ASSERT(key.type.kind == ValueKind::Text);
            text = fields.trimmed_text(key.name);
    }
    if (text && text->empty()) fields.refuse(key.name, "must not be empty");
}

void spell_settings(Json& config, SettingRows rows) {
    read_setting_rows(config, rows);
}

Result<Settings> Settings::read(Json config, SettingRows rows) {
    if (!config.is_object()) return fail("must be an object");
    const Mistakes mistakes = read_setting_rows(config, rows);
    if (mistakes.count() > 0) return fail(mistakes.lines().front());
    return Settings(std::move(config), rows);
}

Settings::Settings(Json given, SettingRows rows) : given_(std::move(given)) {
    for (const Setting& row : rows) {
        const std::string_view json = row.spec.default_json;
        defaults_[row.spec.name] = json.empty() ? Json() : parse_json(json).value_or(Json());
    }
}

bool Settings::is_given(std::string_view key) const {
    return find_member(given_, key) != nullptr;
}

const Json& Settings::value(std::string_view key) const {
    SCRIMP_ASSERT(has_row(key));
    return is_given(key) ? given_[key] : defaults_[key];
}

std::string Settings::text(std::string_view key) const {
    return read_text(value(key)).value_or("");
}

bool Settings::flag(std::string_view key) const {
    return value(key) == true;
}

std::uint16_t Settings::port(std::string_view key) const {
    return *read_port(value(key));
}

Duration Settings::duration(std::string_view key) const {
    return *parse_duration(text(key));
}

std::optional<Endpoint> parse_name_server(std::string_view text) {
    constexpr std::uint16_t dns_port = 53;
    if (const auto address = parse_ip(text, dns_port)) return *address;
    if (const auto endpoint = parse_endpoint(text)) return *endpoint;
    return std::nullopt;
}

}  // namespace scrimp::seed
