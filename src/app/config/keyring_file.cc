#include "app/config/keyring_file.h"

#include <string.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "text/edited_text.h"
#include "text/json.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Sixteen keys of 32 bytes take 800 bytes in base64; the rest allows white space.
constexpr std::size_t file_bytes_max = 16 * 1024;
/// 32 bytes in base64.
constexpr std::size_t key_chars_max = 44;

constexpr std::string_view form = "a JSON list of keys in base64, as scrimplb keygen makes them";

void wipe(std::string& text) {
    explicit_bzero(text.data(), text.size());
    text.clear();
}

/// Appends a key in hexadecimal, as `openssl rand -hex 32` prints it. Returns whether it is one: a
/// key of 16 bytes would also be one of 24 in base64.
bool add_hex_key(std::string_view text, wire::Keyring& keys) {
    if (text.size() != 48 && text.size() != 64) return false;
    auto bytes = parse_hex(text);
    const bool added = bytes && keys.add(*bytes);
    if (bytes) explicit_bzero(bytes->data(), bytes->size());
    return added;
}

/// Decodes `text` from base64 and appends the key.
Result<void> add_key(std::string_view text, wire::Keyring& keys) {
    if (add_hex_key(text, keys)) return {};
    if (text.size() > key_chars_max) return fail("is longer than any key");
    std::array<std::byte, base64_decoded_max(key_chars_max)> bytes;
    const Result<std::size_t> size = base64_decode(text, bytes);
    Result<void> added = size ? keys.add(ByteView(bytes).first(*size)) : fail("is not base64");
    explicit_bzero(bytes.data(), bytes.size());
    return added;
}

Result<wire::Keyring> keys_of(const Json& list) {
    if (list.is_string()) return parse_key(list.get_ref<const std::string&>());
    if (!list.is_array()) return fail("must hold " + std::string(form));
    if (list.empty()) return fail("holds no key; make one with scrimplb keygen");
    wire::Keyring keys;
    for (std::size_t i = 0; i < list.size(); ++i) {
        const std::string entry = "entry " + std::to_string(i + 1) + ": ";
        if (!list[i].is_string()) return fail(entry + "must be a key in base64");
        if (auto added = add_key(list[i].get_ref<const std::string&>(), keys); !added)
            return fail(entry + added.error().message);
    }
    return keys;
}

/// A key on each line, with comments, and with the dashes of YAML. nullopt if anything else is
/// there.
std::optional<wire::Keyring> keys_of_lines(std::string_view text) {
    auto decoded = decode_text(text);
    if (!decoded) return std::nullopt;
    const Secret plain(*std::move(decoded));
    wire::Keyring keys;
    for (std::string_view rest = plain.text(); !rest.empty();) {
        std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(std::min(line.size() + 1, rest.size()));
        line = without_outer_space(line.substr(0, line.find('#')));
        if (line.starts_with("- ")) line.remove_prefix(2);
        line = trimmed(line, " \t\"',");
        if (!line.empty() && !add_key(line, keys)) return std::nullopt;
    }
    if (keys.empty()) return std::nullopt;
    return keys;
}

}  // namespace

Result<wire::Keyring> parse_keyring(std::string_view text) {
    // `scrimplb keygen` prints a bare key. As JSON, one that begins with "7//" would be a number.
    if (auto keys = keys_of_lines(text)) return *std::move(keys);
    auto json =
        parse_edited_json(text, {.bytes_max = file_bytes_max, .depth_max = 2, .values_max = 100});
    if (!json) return fail(json.error().message + "; a keyring is " + std::string(form));
    Result<wire::Keyring> keys = keys_of(*json);
    for (Json& entry : *json) {
        if (entry.is_string()) wipe(entry.get_ref<std::string&>());
    }
    return keys;
}

Result<wire::Keyring> read_keyring(const std::string& path) {
    auto text = runtime::read_private_file(path, file_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (!*text) return fail(path + ": there is no such file; scrimplb keygen --output makes one");
    Result<wire::Keyring> keys = parse_keyring(**text);
    wipe(**text);
    if (!keys) return fail(path + ": " + keys.error().message);
    return keys;
}

Result<void> write_keyring(const std::string& path, const wire::Keyring& keys) {
    std::string text;
    text.reserve(file_bytes_max);  // A reallocation would leave a copy that is not wiped.
    text = "[";
    for (const ByteView key : keys.secrets()) {
        std::string spelled = key_text(key);
        text.append(text.size() == 1 ? "\n  \"" : ",\n  \"").append(spelled).append("\"");
        wipe(spelled);
    }
    text += "\n]\n";
    Result<void> written = runtime::replace_private_file(path, text);
    wipe(text);
    return written;
}

Result<wire::Keyring> parse_key(std::string_view text) {
    auto decoded = decode_text(text);
    if (!decoded) return fail("the key " + decoded.error().message);
    const Secret line(*std::move(decoded));
    wire::Keyring keys;
    if (auto added = add_key(without_outer_space(line.text()), keys); !added)
        return fail("the key " + added.error().message);
    return keys;
}

std::string key_text(ByteView key) {
    return base64_encode(key);
}

std::string keys_text(const wire::Keyring& keys) {
    std::string text;
    for (const std::string& name : keys.fingerprints()) {
        text += (text.empty() ? "" : ", ") + name + (text.empty() ? " (encrypts)" : "");
    }
    return text;
}

}  // namespace scrimp::app
