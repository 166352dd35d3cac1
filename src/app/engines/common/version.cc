#include "app/engines/common/version.h"

#include <array>
#include <charconv>

namespace scrimp::app {
namespace {

/// The largest version part that fits its three digits.
constexpr std::uint32_t part_max = 999;

constexpr std::uint32_t openssl_with_hybrid_keys = 3'005'000;

}  // namespace

std::uint32_t version_at(std::string_view text) {
    std::array<std::uint32_t, 3> parts{};
    for (std::uint32_t& part : parts) {
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), part);
        if (error != std::errc() || part > part_max) return 0;
        text.remove_prefix(static_cast<std::size_t>(end - text.data()));
        if (text.starts_with('.')) text.remove_prefix(1);
    }
    return parts[0] * 1'000'000 + parts[1] * 1'000 + parts[2];
}

std::uint32_t version_behind(std::string_view words, std::string_view text) {
    std::uint32_t version = 0;
    for (auto at = text.find(words); at != std::string_view::npos; at = text.find(words, at + 1)) {
        const std::uint32_t found = version_at(text.substr(at + words.size()));
        if (found != 0) version = found;
    }
    return version;
}

bool has_openssl_with_hybrid_keys(std::string_view text) {
    // Programs print the version that they were built with first, then the one that they run with.
    return version_behind("OpenSSL ", text) >= openssl_with_hybrid_keys;
}

}  // namespace scrimp::app
