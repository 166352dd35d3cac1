#include "admin/views/redaction.h"

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "text/canonical.h"
#include "text/url.h"

namespace scrimp::admin {
namespace {

/// Shorter words occur everywhere and are not treated as secret.
constexpr std::size_t secret_chars_min = 8;

/// "https://host:443/…": the rest may contain a signature or be the secret itself.
std::string host_of(std::string_view url) {
    const auto parts = split_url(url);
    if (!parts || parts->has_user) return std::string(redacted);
    const bool has_more = !parts->path.empty() || parts->has_query || parts->has_fragment;
    return parts->scheme + "://" + parts->authority + (has_more ? "/" + std::string(redacted) : "");
}

}  // namespace

Redaction::Redaction(std::span<const KeySpec> keys) {
    for (const KeySpec& key : keys) {
        Shown& shown = keys_.emplace(key.name, key.shown).first->second;
        if (key.shown == Shown::All || key.shown == shown) continue;
        shown = shown == Shown::All ? key.shown : Shown::Nothing;
    }
}

Shown Redaction::shown_of(std::string_view key) const {
    const auto found = keys_.find(key);
    return found == keys_.end() ? Shown::Nothing : found->second;
}

void Redaction::hide(std::string_view secret) {
    const auto keep = [this](std::string_view text) {
        if (text.size() >= secret_chars_min) secrets_.emplace(text);
    };
    keep(secret);
    // Secrets occur as "Bearer XYZ", "joe:HASH", "--token=XYZ", or as lines of one file.
    constexpr std::string_view borders = " \t\r\n:=&\"',";
    while (!secret.empty()) {
        const std::size_t end = std::min(secret.find_first_of(borders), secret.size());
        keep(secret.substr(0, end));
        secret.remove_prefix(std::min(end + 1, secret.size()));
    }
}

Json Redaction::withheld(const Json& value) {
    if (value.is_string()) hide(value.get_ref<const std::string&>());
    if (value.is_structured()) {
        for (const auto& [key, member] : value.items()) (void)withheld(member);
    }
    return redacted;
}

Json Redaction::shown_member(std::string_view key, const Json& value) {
    if (value.is_object()) {
        // Under this key the objects are indexed by application name.
        if (key != "applications") return shown(value);
        Json named = Json::object();
        for (const auto& [name, options] : value.items()) named[name] = shown(options);
        return named;
    }
    if (key == "share" && value.is_number()) return value;  // A canary's share, and not a link.
    const Shown shown_part = shown_of(key);
    const bool is_command = shown_part == Shown::Program;
    if (value.is_array()) {
        Json list = Json::array();
        // Arguments of our own commands are paths, not secrets.
        const bool is_ours = is_command && !value.empty() && value.front() == "scrimplb";
        for (const Json& entry : value) {
            const bool is_argument = is_command && !is_ours && !list.empty();
            list.push_back(is_argument         ? withheld(entry)
                           : entry.is_object() ? shown(entry)
                                               : shown_member(key, entry));
        }
        return list;
    }
    if (!value.is_string()) return value;
    const auto& text = value.get_ref<const std::string&>();
    std::string part = text;
    if (shown_part == Shown::Host) part = host_of(text);
    if (shown_part == Shown::NoQuery) part = text.substr(0, text.find('?'));
    // Any other URL, such as the target of a redirect, may have a token in its query.
    if (const std::size_t query = text.find('?');
        shown_part == Shown::All && query != std::string::npos && text.find('/') < query) {
        part = text.substr(0, query);
        hide(text.substr(query + 1));
    }
    if (part != text) {
        hide(text);
    } else {
        shown_texts_.insert(text);
    }
    return part;
}

Json Redaction::shown(const Json& configuration) {
    if (configuration.is_array()) return shown_member("applications", configuration);
    if (!configuration.is_object()) return withheld(configuration);
    Json kept = Json::object();
    for (const auto& [key, value] : configuration.items()) {
        const Shown shown_part = shown_of(key);
        if (shown_part == Shown::Program && value.is_string()) {
            // A command in one text has its arguments behind spaces.
            const Result<Json> words = canonical::command(value);
            kept[key] = words && words->is_array() ? shown_member(key, *words) : withheld(value);
        } else {
            kept[key] = shown_part == Shown::Nothing ? withheld(value) : shown_member(key, value);
        }
    }
    return kept;
}

Json Redaction::with_options_shown(const Json& answer) {
    if (!answer.is_structured()) return answer;
    Json kept = answer;
    if (kept.is_array()) {
        for (Json& entry : kept) entry = with_options_shown(entry);
        return kept;
    }
    for (const auto& [key, value] : answer.items()) {
        kept[key] = key == "options" ? shown(value) : with_options_shown(value);
    }
    return kept;
}

std::string Redaction::cleaned(std::string text) const {
    for (const std::string& secret : secrets_) {
        if (shown_texts_.contains(secret)) continue;
        for (std::size_t at = 0; (at = text.find(secret, at)) != std::string::npos;) {
            text.replace(at, secret.size(), redacted);
            at += redacted.size();
        }
    }
    return text;
}

}  // namespace scrimp::admin
