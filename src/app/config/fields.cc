#include "app/config/fields.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "app/config/config.h"
#include "base/endpoint.h"
#include "base/strings.h"
#include "base/unescape.h"
#include "text/duration.h"
#include "text/suggest.h"

namespace scrimp::app {
namespace {

constexpr std::size_t width_max = 100;

/// Known keys in their order, then the others, such as names that an operator has given.
std::vector<std::string> ordered_keys(const Json& object, const std::vector<std::string>& known) {
    std::vector<std::string> keys;
    const auto add = [&](const std::string& key) {
        if (object.contains(key) && std::ranges::count(keys, key) == 0) keys.push_back(key);
    };
    std::ranges::for_each(known, add);
    for (const auto& [key, value] : object.items()) add(key);
    return keys;
}

class Printer {
  public:
    explicit Printer(const KeysBySection& keys) : keys_(keys) {}

    /// `prefix`: of the keys in `value`, if it is an object.
    void print(const Json& value, const std::string& prefix, std::size_t depth) {
        const std::string flat = flat_text(value);
        if (!flat.empty() && depth * indent + flat.size() <= width_max) {
            text_ += flat;
        } else if (value.is_object()) {
            print_members(value, prefix, depth);
        } else if (value.is_array()) {
            print_entries(value, prefix, depth);
        } else {
            text_ += value.dump();
        }
    }

    std::string take() { return std::move(text_); }

  private:
    static constexpr std::size_t indent = 2;

    /// A value without another object or list in it, on one line; "" for others.
    static std::string flat_text(const Json& value) {
        if (!value.is_array()) return value.is_object() && !value.empty() ? "" : value.dump();
        std::string text = "[";
        for (const Json& entry : value) {
            if (entry.is_structured()) return "";
            text.append(text.size() > 1 ? ", " : "").append(entry.dump());
        }
        return text + "]";
    }

    void begin_line(std::size_t depth, bool first) {
        text_ += first ? "\n" : ",\n";
        text_.append(depth * indent, ' ');
    }

    void print_members(const Json& object, const std::string& prefix, std::size_t depth) {
        const auto known = keys_.find(prefix);
        const std::vector<std::string> none;
        text_ += '{';
        bool first = true;
        const auto keys = ordered_keys(object, known == keys_.end() ? none : known->second);
        for (const std::string& key : keys) {
            begin_line(depth + 1, first);
            first = false;
            text_.append(Json(key).dump()).append(": ");
            const Json& value = object[key];
            print(value, value.is_array() ? prefix + key : prefix + key + ".", depth + 1);
        }
        text_.append("\n").append(depth * indent, ' ').append("}");
    }

    void print_entries(const Json& list, const std::string& name, std::size_t depth) {
        text_ += '[';
        for (std::size_t i = 0; i < list.size(); ++i) {
            begin_line(depth + 1, i == 0);
            print(list[i], name + "[" + std::to_string(i) + "].", depth + 1);
        }
        text_.append("\n").append(depth * indent, ' ').append("]");
    }

    const KeysBySection& keys_;
    std::string text_;
};

}  // namespace

std::string canonical_text(const Json& file, const KeysBySection& keys) {
    Printer printer(keys);
    printer.print(file, "", 0);
    return printer.take() + "\n";
}

namespace {

/// Enough for any of our messages with a path in it.
constexpr std::size_t line_chars_max = 1000;

Result<std::string> read_plain_text(const Json& value) {
    Result<std::string> text = read_text(value);
    if (!text) return text;
    const bool has_control = std::ranges::any_of(
        *text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
    if (has_control) return fail("must not contain control characters");
    return text;
}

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

void Mistakes::add(const std::string& file, const std::string& key, const std::string& reason) {
    const std::string line = file + ": " + (key.empty() ? "" : key + ": ") + reason;
    add_line(readable(unescaped(line), line_chars_max));
}

void Mistakes::add_lines(const std::vector<std::string>& lines) {
    for (const std::string& line : lines) add_line(line);
}

void Mistakes::add_line(std::string line) {
    if (lines_.size() >= lines_max) line = "more mistakes are not shown";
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
    warnings_.push_back(readable(unescaped(key + ": " + reason), line_chars_max));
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
                      "' is one program with a space in its name; if its arguments are meant, "
                      "write each as a string of its own");
    }
    return words;
}

std::optional<std::vector<Network>> Fields::networks(std::string_view key, std::size_t most) {
    const auto written = texts(key, canonical::network);
    if (!written) return std::nullopt;
    if (written->size() > most) {
        refuse(key, "has " + std::to_string(written->size()) + " entries, the most is " +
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
        refuse(key, "unknown key" + key_suggestion(key, known_));
    }
}

namespace {

/// Words of nginx, HAProxy, Caddy, Traefik, Consul and Serf, without separators, and our keys. A
/// word may stand for different keys in different sections: the first that is known there counts.
constexpr std::array<std::pair<std::string_view, std::string_view>, 58> foreign_words = {{
    {"servername", "domains"},
    {"servernames", "domains"},
    {"host", "domains"},
    {"hosts", "domains"},
    {"hostname", "domains"},
    {"hostname", "node-name"},
    {"hostname", "host"},
    {"hostnames", "domains"},
    {"vhost", "domains"},
    {"name", "node-name"},
    {"node", "node-name"},
    {"bind", "bind-address"},
    {"bindaddr", "bind-address"},
    {"advertise", "advertise-address"},
    {"advertiseaddr", "advertise-address"},
    {"ip", "advertise-address"},
    {"datadir", "state-dir"},
    {"encrypt", "keyring-file"},
    {"encryptkey", "keyring-file"},
    {"join", "provider"},
    {"retryjoin", "provider"},
    {"startjoin", "provider"},
    {"seeds", "provider"},
    {"listen", "listen-port"},
    {"backendport", "application-port"},
    {"containerport", "application-port"},
    {"targetport", "application-port"},
    {"upstreamport", "application-port"},
    {"scheme", "protocol"},
    {"scheme", "type"},
    {"uri", "path"},
    {"statuscode", "status"},
    {"expectedstatus", "status"},
    {"unhealthythreshold", "fall"},
    {"healthythreshold", "rise"},
    {"clientmaxbodysize", "body-limit"},
    {"maxbodysize", "body-limit"},
    {"timeout", "read-timeout"},
    {"proxyconnecttimeout", "connect-timeout"},
    {"proxyreadtimeout", "read-timeout"},
    {"proxysendtimeout", "send-timeout"},
    {"gzip", "compression"},
    {"lbpolicy", "balance"},
    {"loadbalancing", "balance"},
    {"algorithm", "balance"},
    {"check", "health-check"},
    {"location", "paths"},
    {"locations", "paths"},
    {"whitelist", "allow"},
    {"allowlist", "allow"},
    {"blacklist", "deny"},
    {"denylist", "deny"},
    {"sslcertificate", "tls-chain-location"},
    {"certificate", "tls-chain-location"},
    {"cert", "tls-chain-location"},
    {"sslcertificatekey", "tls-key-location"},
    {"proxy", "generator"},
    {"output", "generator-target"},
}};

/// What other proxies list, and here comes from the cluster.
constexpr std::array<std::string_view, 6> announced_words = {"upstream", "upstreams", "backend",
                                                             "backends", "server",    "servers"};

/// Small letters only, since parse_json() makes keys so.
std::string bare(std::string_view key) {
    std::string letters;
    for (const char letter : key) {
        if (letter != '-' && letter != '_' && letter != ' ' && letter != '.') letters += letter;
    }
    return letters;
}

std::string singular(std::string word) {
    if (word.size() > 2 && word.ends_with('s')) word.pop_back();
    return word;
}

template <class Keys>
bool has(const Keys& keys, std::string_view key) {
    return std::ranges::find(keys, key) != keys.end();
}

std::string meant(std::string_view key, const std::string& place = "") {
    return "; did you mean '" + std::string(key) + "'" + (place.empty() ? "" : " " + place) + "?";
}

/// "backend-config.applications[0]." is "in backend-config.applications".
std::string place_of(std::string prefix) {
    if (prefix.empty()) return "at the top level of the file";
    prefix.pop_back();
    for (std::size_t at = prefix.find("[0]"); at != std::string::npos; at = prefix.find("[0]")) {
        prefix.erase(at, 3);
    }
    return "in " + prefix;
}

/// The outermost section with the key.
std::optional<std::string> section_with(const KeysBySection& sections, std::string_view key) {
    std::optional<std::string> outermost;
    for (const auto& [prefix, keys] : sections) {
        if (!has(keys, key)) continue;
        const auto depth = [](const std::string& each) { return std::ranges::count(each, '.'); };
        if (!outermost || depth(prefix) < depth(*outermost)) outermost = prefix;
    }
    return outermost;
}

}  // namespace

std::string key_suggestion(std::string_view key, const std::vector<std::string_view>& known) {
    const std::string letters = bare(key);
    for (const std::string_view each : known) {
        if (singular(bare(each)) == singular(letters)) return meant(each);
    }
    for (const auto& [theirs, ours] : foreign_words) {
        if (letters == theirs && has(known, ours)) return meant(ours);
    }
    if (has(announced_words, letters)) {
        return "; backends announce what they serve, each in its own backend-config";
    }
    static const KeysBySection sections = keys_by_section();
    for (const auto& [prefix, keys] : sections) {
        for (const std::string& each : keys) {
            if (bare(each) != letters) continue;
            const std::string place = place_of(section_with(sections, each).value_or(prefix));
            return each == key ? "; it belongs " + place : meant(each, place);
        }
    }
    for (const auto& [theirs, ours] : foreign_words) {
        if (letters != theirs) continue;
        if (const auto section = section_with(sections, ours)) {
            return meant(ours, place_of(*section));
        }
    }
    return suggestion(key, known);
}

}  // namespace scrimp::app
