#include "helpers/settings.h"

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <memory>
#include <system_error>

#include "base/quoting.h"
#include "seed/document.h"
#include "text/duration.h"
#include "text/edited_text.h"

namespace scrimp::helpers {
namespace {

using namespace std::chrono_literals;

/// Paths and texts of ours are shorter; a longer one need not be quoted in full.
constexpr std::size_t value_chars_max = 160;
/// Tokens have some kilobytes at most, passwords less.
constexpr std::size_t secret_bytes_max = std::size_t{16} * 1024;
/// A handful of requests to a service that answers slowly.
constexpr Duration timeout_default = 30s;
/// For the answer on its way: rendering it, and the daemon's reading of it.
constexpr Duration delivery_time = 1s;

Result<std::string> read_secret(const std::string& path) {
    const auto text = read_whole_file(path, secret_bytes_max);
    if (!text) return fail(in_quotes(path, value_chars_max) + " " + text.error().message);
    const std::string_view secret = without_outer_space(*text);
    if (secret.empty()) {
        return fail(in_quotes(path, value_chars_max) + " is empty; write the secret into it");
    }
    return std::string(secret);
}

}  // namespace

std::string_view name_of(Family family) {
    return family == Family::Ipv4 ? "IPv4" : "IPv6";
}

Settings::Settings(const Json& config) : config_(&config) {}

void Settings::refuse(std::string_view key, const std::string& why) {
    if (!fault_) fault_ = Error{std::string(key) + ": " + why};
}

const Json* Settings::find(std::string_view key) const {
    return find_member(*config_, key);
}

std::string Settings::text(std::string_view key, std::string_view otherwise) {
    const Json* const value = find(key);
    if (value == nullptr) return std::string(otherwise);
    auto text = read_text(*value);
    if (text) return *std::move(text);
    refuse(key, text.error().message);
    return {};
}

std::string Settings::required_text(std::string_view key) {
    std::string found = text(key);
    if (found.empty()) refuse(key, "required, and missing");
    return found;
}

bool Settings::flag(std::string_view key, bool otherwise) {
    const Json* const value = find(key);
    if (value == nullptr) return otherwise;
    const auto flag = read_bool(*value);
    if (!flag) refuse(key, flag.error().message);
    return flag.value_or(otherwise);
}

std::uint16_t Settings::port(std::string_view key, std::uint16_t otherwise) {
    const Json* const value = find(key);
    if (value == nullptr) return otherwise;
    const auto port = read_port(*value);
    if (!port) refuse(key, port.error().message);
    return port.value_or(otherwise);
}

Duration Settings::duration(std::string_view key, Duration otherwise) {
    const std::string spelled = text(key);
    if (spelled.empty()) return otherwise;
    const auto duration = parse_duration(spelled);
    if (!duration) {
        refuse(key, duration.error().message);
    } else if (*duration <= Duration::zero()) {
        refuse(key, in_quotes(spelled, value_chars_max) + " is not above zero");
    } else {
        return *duration;
    }
    return otherwise;
}

std::string Settings::secret(std::string_view key) {
    const std::string path = text(key);
    if (path.empty()) return {};
    auto secret = read_secret(path);
    if (secret) return *std::move(secret);
    refuse(key, secret.error().message);
    return {};
}

Duration Settings::budget() {
    const Duration timeout = duration("timeout", timeout_default);
    return timeout > 2 * delivery_time ? timeout - delivery_time : timeout / 2;
}

Duration Settings::expiry() {
    return duration("expiry", seed::expiry_default);
}

std::optional<Family> Settings::family() {
    const std::string spelled = text("family");
    if (spelled == "ipv4") return Family::Ipv4;
    if (spelled == "ipv6") return Family::Ipv6;
    if (!spelled.empty()) {
        refuse("family", in_quotes(spelled, value_chars_max) + " is neither 'ipv4' nor 'ipv6'");
    }
    return std::nullopt;
}

namespace {

struct CloseFile {
    void operator()(std::FILE* file) const { std::fclose(file); }
};

std::string last_error() {
    return std::error_code(errno, std::generic_category()).message();
}

}  // namespace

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
