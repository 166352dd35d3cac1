#include "text/fields.h"

#include <algorithm>
#include <utility>

#include "base/strings.h"
#include "base/unescape.h"
#include "text/duration.h"
#include "text/suggest.h"

namespace scrimp {
namespace {

/// Enough for any of our messages with a path in it.
constexpr std::size_t mistake_chars_max = 1000;

Result<std::vector<std::string>> read_texts(const Json& value) {
    if (!value.is_array()) {
        return fail("must be a list of strings, not " + std::string(kind_of(value)));
    }
    std::vector<std::string> texts;
    for (const Json& entry : value) {
        Result<std::string> text = read_plain_text(entry);
        if (!text) return tl::unexpected(text.error());
        texts.push_back(*std::move(text));
    }
    return texts;
}

}  // namespace

Result<std::string> read_plain_text(const Json& value) {
    Result<std::string> text = read_text(value);
    if (!text) return text;
    const bool has_control = std::ranges::any_of(
        *text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
    if (has_control) return fail("must not contain control characters");
    return text;
}

void Mistakes::add(const std::string& file, const std::string& key, const std::string& reason) {
    const auto label = [](const std::string& name) { return name.empty() ? "" : name + ": "; };
    add_line(readable(unescaped(label(file) + label(key) + reason), mistake_chars_max));
}

void Mistakes::add_unknown(const std::string& file, const std::string& prefix,
                           const std::string& key, const std::vector<std::string_view>& known) {
    add(file, prefix + key, "unknown key" + suggest_(key, known));
}

void Mistakes::add_lines(const std::vector<std::string>& lines) {
    for (const std::string& line : lines) add_line(line);
}

void Mistakes::add_line(std::string line) {
    if (lines_.size() >= lines_max) line = "more errors are not shown";
    if (lines_.size() <= lines_max) lines_.push_back(std::move(line));
}

Error Mistakes::error() const {
    std::string all;
    for (const std::string& line : lines_) all.append(all.empty() ? "" : "\n").append(line);
    return Error{all};
}

std::string suggestion(std::string_view word, const std::vector<std::string_view>& known) {
    const auto meant = nearest(word, known);
    return meant ? "; did you mean '" + std::string(*meant) + "'?" : "";
}

void Mistakes::warn(const std::string& key, const std::string& reason) {
    warnings_.push_back(readable(unescaped(key + ": " + reason), mistake_chars_max));
}

void Mistakes::learn(const std::string& prefix, const std::vector<std::string_view>& keys) {
    known_keys_[prefix].assign(keys.begin(), keys.end());
}

std::string doubt_about(std::string_view text) {
    const auto quoted = [text] { return "'" + std::string(text) + "' is used literally: "; };
    const std::size_t dollar = text.find('$');
    if (dollar != std::string_view::npos && dollar + 1 < text.size()) {
        const char next = lower(text[dollar + 1]);
        if (next == '{' || next == '_' || (next >= 'a' && next <= 'z')) {
            return quoted() + "variables are not expanded";
        }
    }
    if (text == "~" || text.starts_with("~/")) {
        return quoted() + "'~' is not expanded; write the whole path";
    }
    if (text != trimmed(text)) {
        return quoted() + "leading and trailing white space is part of the value";
    }
    return "";
}

std::string doubt_about_port(std::string_view address, std::uint16_t port) {
    const std::string end = ":" + std::to_string(port);
    if (!address.ends_with(end) || !parse_ip(address)) return "";
    const auto shorter = parse_ip(address.substr(0, address.size() - end.size()));
    if (!shorter) return "";
    return "'" + std::string(address) + "' is taken as one address; for port " +
           std::to_string(port) + " write " + shorter->host_text() + end;
}

Fields::Fields(Json& object, std::string file, std::string prefix, Mistakes& mistakes)
    : object_(object), file_(std::move(file)), prefix_(std::move(prefix)), mistakes_(mistakes) {}

Fields::Fields(const Json& object, std::string file, std::string prefix, Mistakes& mistakes)
    : copy_(object),
      object_(copy_),
      file_(std::move(file)),
      prefix_(std::move(prefix)),
      mistakes_(mistakes) {}

Json* Fields::find(std::string_view key) {
    known_.push_back(key);
    const auto member = object_.find(key);
    return member == object_.end() || member->is_null() ? nullptr : &*member;
}

template <class Spell>
Json* Fields::find_as(std::string_view key, Spell spell) {
    Json* const value = find(key);
    if (value == nullptr) return nullptr;
    Result<Json> canonical = spell(*value);
    if (!canonical) {
        refuse(key, canonical.error().message);
        return nullptr;
    }
    *value = *std::move(canonical);
    return value;
}

template <class T>
std::optional<T> Fields::accept(std::string_view key, const Result<T>& result) {
    if (result) return *result;
    refuse(key, result.error().message);
    return std::nullopt;
}

bool Fields::is_given(std::string_view key) {
    return find(key) != nullptr;
}

std::optional<std::string> Fields::text(std::string_view key) {
    const Json* value = find(key);
    if (value == nullptr) return std::nullopt;
    auto text = accept(key, read_plain_text(*value));
    if (!text) return text;
    const std::string doubt = doubt_about(*text);
    if (!doubt.empty()) warn(key, doubt);
    return text;
}

std::optional<std::string> Fields::trimmed_text(std::string_view key) {
    const Json* value = find_as(key, canonical::text);
    return value == nullptr ? std::nullopt : accept(key, read_plain_text(*value));
}

std::optional<std::string> Fields::word(std::string_view key,
                                        std::span<const std::string_view> words) {
    const Json* value =
        find_as(key, [words](const Json& typed) { return canonical::word(typed, words); });
    return value == nullptr ? std::nullopt : accept(key, read_plain_text(*value));
}

std::optional<bool> Fields::flag(std::string_view key) {
    const Json* value = find_as(key, canonical::flag);
    return value == nullptr ? std::nullopt : accept(key, read_bool(*value));
}

std::optional<std::uint16_t> Fields::port(std::string_view key) {
    const Json* value = find_as(key, canonical::port);
    return value == nullptr ? std::nullopt : accept(key, read_port(*value));
}

std::optional<int> Fields::number(std::string_view key, int least, int most,
                                  canonical::Entry spelling) {
    const Json* value = find_as(key, spelling);
    if (value == nullptr) return std::nullopt;
    // A non-negative whole JSON number is parsed as unsigned.
    if (value->is_number_unsigned()) {
        const auto given = value->get<std::uint64_t>();
        if (given >= static_cast<std::uint64_t>(least) && given <= static_cast<std::uint64_t>(most))
            return static_cast<int>(given);
    }
    refuse(key,
           "must be a whole number from " + std::to_string(least) + " to " + std::to_string(most));
    return std::nullopt;
}

std::optional<Duration> Fields::duration(std::string_view key, Duration least, Duration most) {
    const Json* value = find_as(key, canonical::duration);
    if (value == nullptr) return std::nullopt;
    const auto spelled = accept(key, read_plain_text(*value));
    if (!spelled) return std::nullopt;
    const auto parsed = accept(key, parse_duration(*spelled));
    if (!parsed || (*parsed >= least && *parsed <= most)) return parsed;
    const auto milliseconds = [](Duration bound) {
        return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(bound).count());
    };
    refuse(key, "'" + *spelled + "' is not between " + milliseconds(least) + "ms and " +
                    milliseconds(most) + "ms");
    return std::nullopt;
}

std::optional<std::vector<std::string>> Fields::texts(std::string_view key,
                                                      canonical::Entry entry) {
    const Json* value =
        find_as(key, [entry](const Json& typed) { return canonical::list_of_words(typed, entry); });
    return value == nullptr ? std::nullopt : accept(key, read_texts(*value));
}

std::optional<std::vector<std::string>> Fields::command(std::string_view key) {
    const Json* value = find_as(key, canonical::command);
    if (value == nullptr) return std::nullopt;
    const auto words = accept(key, read_texts(*value));
    if (words && words->size() == 1 && words->front().find(' ') != std::string::npos) {
        warn(key, "'" + words->front() +
                      "' is read as one program name that contains a space; write each argument as "
                      "a separate string");
    }
    return words;
}

std::optional<std::vector<Network>> Fields::networks(std::string_view key, std::size_t most) {
    const auto written = texts(key, canonical::network);
    if (!written) return std::nullopt;
    if (written->size() > most) {
        refuse(key, "has " + std::to_string(written->size()) + " entries, the maximum is " +
                        std::to_string(most));
        return std::nullopt;
    }
    std::vector<Network> read;
    for (const std::string& text : *written) {
        const auto network = accept(key, parse_network(text));
        if (!network) return std::nullopt;
        read.push_back(*network);
    }
    return read;
}

Json* Fields::list(std::string_view key) {
    Json* value = find_as(key, [](const Json& typed) { return canonical::list(typed); });
    if (value == nullptr || value->is_array()) return value;
    refuse(key, "must be a list, not " + std::string(kind_of(*value)));
    return nullptr;
}

Json* Fields::object(std::string_view key) {
    Json* value = find(key);
    if (value == nullptr || value->is_object()) return value;
    refuse(key, "must be an object, not " + std::string(kind_of(*value)));
    return nullptr;
}

Json* Fields::value(std::string_view key, canonical::Entry spelling) {
    return spelling == nullptr ? find(key) : find_as(key, spelling);
}

void Fields::warn(std::string_view key, const std::string& reason) {
    mistakes_.warn(prefix_ + std::string(key), reason);
}

void Fields::refuse(std::string_view key, const std::string& reason) {
    mistakes_.add(file_, prefix_ + std::string(key), reason);
}

void Fields::refuse_below(std::string_view key, const std::string& reason) {
    mistakes_.add(file_, "", prefix_ + std::string(key) + "." + reason);
}

void Fields::refuse_unknown() {
    mistakes_.learn(prefix_, known_);
    for (const auto& [key, value] : object_.items()) {
        if (std::ranges::find(known_, key) != known_.end()) continue;
        mistakes_.add_unknown(file_, prefix_, key, known_);
    }
}

}  // namespace scrimp
