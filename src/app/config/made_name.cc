#include "app/config/made_name.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/state_layout.h"

namespace scrimp::app {
namespace {

constexpr const char* made_name_variable = "SCRIMPLB_MADE_NAME";
/// That of a member. The host's name is cut for it.
constexpr std::size_t made_name_chars_max = 255;
constexpr std::size_t name_end_chars = 5;
/// Without vowels no word comes about, and no digit looks like a letter.
constexpr std::string_view name_end_alphabet = "bcdfghjkmnpqrstvwxz2456789";

/// FNV-1a.
std::uint64_t fnv_hash_of(std::string_view text) {
    std::uint64_t hash = 0xcbf29ce484222325;
    for (const char letter : text) {
        hash ^= static_cast<std::uint8_t>(letter);
        hash *= 0x100000001b3;
    }
    return hash;
}

/// The made name in "HOST NAME"; empty if that is no such text, or for another host.
std::string made_name_in(std::string_view text, const std::string& host_name) {
    const std::string start = host_name + " ";
    text = trimmed(text);
    if (!text.starts_with(start)) return "";
    text.remove_prefix(start.size());
    const bool is_name = !text.empty() && text.size() <= made_name_chars_max &&
                         std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
    return is_name ? std::string(text) : "";
}

}  // namespace

runtime::Stored<std::string> read_made_name(const std::string& state_dir,
                                            const std::string& host_name) {
    const auto parse = [&host_name](std::string_view text, std::size_t*) -> Result<std::string> {
        if (trimmed(text).find(' ') == std::string_view::npos) return fail("it has no name");
        return made_name_in(text, host_name);
    };
    return runtime::read_stored<std::string>(runtime::state::node_name,
                                             runtime::state::node_name.path(state_dir), parse);
}

std::string make_name(const std::string& host_name, const std::string& current,
                      const Endpoint& self) {
    std::string name = host_name.substr(0, made_name_chars_max - 1 - name_end_chars) + "-";
    std::uint64_t hash = fnv_hash_of(current + " " + self.text());
    for (std::size_t i = 0; i < name_end_chars; ++i, hash /= name_end_alphabet.size()) {
        name += name_end_alphabet[hash % name_end_alphabet.size()];
    }
    return name;
}

std::string made_name(const std::string& state_dir, const std::string& host_name) {
    // The variable is newer than the file, if that could not be written.
    const char* const kept = std::getenv(made_name_variable);
    std::string name = kept == nullptr ? "" : made_name_in(kept, host_name);
    if (!name.empty() || state_dir.empty()) return name;
    return read_made_name(state_dir, host_name).value.value_or("");
}

Result<void> keep_made_name(const std::string& state_dir, const std::string& host_name,
                            const std::string& name) {
    const std::string text = host_name + " " + name;
    setenv(made_name_variable, text.c_str(), 1);
    if (state_dir.empty()) return {};
    return runtime::replace_file(runtime::state::node_name.path(state_dir), text + "\n");
}

Result<void> remove_made_name(const std::string& state_dir) {
    const std::string path = runtime::state::node_name.path(state_dir);
    std::error_code error;
    if (!state_dir.empty()) std::filesystem::remove(path, error);
    return error ? fail("cannot remove " + path + ": " + error.message()) : Result<void>();
}

}  // namespace scrimp::app
