#include "helpers/settings.h"

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <memory>
#include <system_error>

#include "base/quoting.h"
#include "text/edited_text.h"

namespace scrimp::helpers {
namespace {

using namespace std::chrono_literals;

/// A longer path is not quoted in full.
constexpr std::size_t path_chars_max = 160;
/// Tokens have some kilobytes at most, passwords less.
constexpr std::size_t secret_bytes_max = std::size_t{16} * 1024;
/// For rendering the answer, and for the daemon to read it.
constexpr Duration delivery_time = 1s;

struct CloseFile {
    void operator()(std::FILE* file) const { (void)std::fclose(file); }
};

std::string last_error() {
    return std::error_code(errno, std::generic_category()).message();
}

}  // namespace

std::string_view name_of(Family family) {
    return family == Family::Ipv4 ? "IPv4" : "IPv6";
}

std::optional<Family> family_of(const Settings& settings) {
    if (!settings.is_given("family")) return std::nullopt;
    return settings.text("family") == "ipv4" ? Family::Ipv4 : Family::Ipv6;
}

Duration budget_of(const Settings& settings) {
    const Duration timeout = settings.duration("timeout");
    return timeout > 2 * delivery_time ? timeout - delivery_time : timeout / 2;
}

Result<std::string> read_secret(const Settings& settings, std::string_view key) {
    if (!settings.is_given(key)) return "";
    const std::string path = settings.text(key);
    const std::string subject = std::string(key) + ": " + in_quotes(path, path_chars_max) + " ";
    const auto text = read_whole_file(path, secret_bytes_max);
    if (!text) return fail(subject + text.error().message);
    const std::string_view secret = without_outer_space(*text);
    if (secret.empty()) return fail(subject + "is empty; write the secret into it");
    return std::string(secret);
}

Result<std::string> read_whole_file(const std::string& path, std::size_t bytes_max) {
    const std::unique_ptr<std::FILE, CloseFile> file(std::fopen(path.c_str(), "re"));
    if (file == nullptr) {
        return fail("cannot be opened (" + last_error() +
                    "); name a file that the user of scrimplb can read");
    }
    std::string text(bytes_max + 1, '\0');
    text.resize(std::fread(text.data(), 1, text.size(), file.get()));
    if (std::ferror(file.get()) != 0) {
        return fail(errno == EISDIR ? "is a folder, not a file"
                                    : "cannot be read (" + last_error() + ")");
    }
    if (text.size() > bytes_max) {
        return fail("is larger than " + std::to_string(bytes_max / 1024) + " KiB");
    }
    return decode_text(text);
}

}  // namespace scrimp::helpers
