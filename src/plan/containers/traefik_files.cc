#include "plan/containers/traefik_files.h"

#include <utility>

#include <fmt/format.h>

#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::plan {
namespace {

/// Each label repeats the keys above it, so a small file could otherwise need much memory.
constexpr std::size_t setting_bytes_max = std::size_t{4} << 20;

/// Stops when `bytes` exceeds setting_bytes_max.
void add_settings(const std::string& key, const Json& value, Labels& labels, std::size_t& bytes) {
    bytes += key.size();
    if (value.is_structured() && !value.empty()) {
        for (const auto& each : value.items()) {
            if (bytes > setting_bytes_max) return;
            const std::string inner =
                value.is_array() ? key : (key.empty() ? "" : key + ".") + lower(each.key());
            add_settings(inner, each.value(), labels, bytes);
        }
        return;
    }
    std::string& text = labels[key];
    if (!text.empty()) text += ",";
    if (value.is_array()) return;
    const std::string added =
        value.is_object() ? "true" : read_text(value).value_or(json_text(value));
    bytes += added.size();
    text += added;
}

tl::unexpected<Error> too_many_settings() {
    return fail(fmt::format("exceeds the limit of {} MB of settings", setting_bytes_max >> 20));
}

}  // namespace

Result<Labels> as_labels(const Json& settings) {
    Labels labels;
    std::size_t bytes = 0;
    add_settings("", settings, labels, bytes);
    if (bytes > setting_bytes_max) return too_many_settings();
    return labels;
}

Result<std::string> fill_template(std::string_view text, const Labels& environment) {
    std::string whole;
    while (!text.empty()) {
        std::string_view line = take_line(text);
        const bool is_comment = trimmed(line).starts_with('#');
        while (!is_comment && line.find("{{") != std::string_view::npos) {
            whole += line.substr(0, line.find("{{"));
            line.remove_prefix(line.find("{{") + 2);
            std::string_view name = trimmed(take_until(line, '}'));
            const bool is_variable = skip(name, "env") && skip(line, "}");
            const auto found = environment.find(lower(trimmed(name, " \"`\\")));
            if (!is_variable || found == environment.end()) {
                return fail(
                    "contains a template that cannot be evaluated; replace it with literal values");
            }
            whole += found->second;
            if (whole.size() > setting_bytes_max) return too_many_settings();
        }
        whole.append(line).append("\n");
    }
    return whole;
}

Result<void> DynamicFiles::add(const Json& file) {
    if (!file.is_object()) return {};
    for (const auto& protocol : file.items()) {
        if (!protocol.value().is_object() ||
            !is_any_of(lower(protocol.key()), {"http", "tcp", "tls"}))
            continue;
        for (const auto& section : protocol.value().items()) {
            const std::string prefix = lower(fmt::format("{}.{}.", protocol.key(), section.key()));
            if (!is_any_of(prefix, {"http.middlewares.", "http.routers.", "http.serverstransports.",
                                    "tcp.routers.", "tls.options."})) {
                continue;
            }
            if (Result<void> added = add_section(prefix, section.value()); !added) return added;
        }
    }
    return {};
}

Result<void> DynamicFiles::add_section(const std::string& prefix, const Json& definitions) {
    if (!definitions.is_object()) return {};
    for (const auto& each : definitions.items()) {
        Labels settings;
        add_settings("", each.value(), settings, bytes_);
        bytes_ += each.key().size() * settings.size();
        if (bytes_ > setting_bytes_max) return too_many_settings();
        const std::string key = fmt::format("{}{}.", prefix, lower(each.key()));
        const auto first = by_prefix_.try_emplace(key, Definition{each.key(), settings}).first;
        if (first->second.name == each.key() || first->second.settings == settings) continue;
        // Traefik tells the two apart, but labels are read in lower case.
        first->second.settings.clear();
        return fail(fmt::format("defines {}, which differs from {} only in case; rename one",
                                in_quotes(each.key()), in_quotes(first->second.name)));
    }
    return {};
}

void DynamicFiles::apply_to(Labels& settings) const {
    for (const auto& [prefix, definition] : by_prefix_) {
        for (const auto& [key, value] : labels_below(settings, prefix))
            settings.erase(prefix + key);
        for (const auto& [key, value] : definition.settings) settings[prefix + key] = value;
    }
}

}  // namespace scrimp::plan
