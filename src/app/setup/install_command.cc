#include "app/setup/install_command.h"

#include <fmt/format.h>

#include "app/setup/command_options.h"
#include "base/lines.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

constexpr const char* release_url_file = "/etc/scrimplb/release-url";
/// Longer URLs are not portable between web servers.
constexpr std::size_t release_url_bytes_max = 2048;
constexpr std::string_view release_url_characters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~:/%+=,@[]";

}  // namespace

std::optional<std::string> install_command_for(std::string_view release_url) {
    std::string_view url = trimmed(release_url);
    while (url.ends_with('/')) url.remove_suffix(1);
    const auto parts = split_url(url);
    if (!parts || !parts->is_web() || parts->has_user ||
        url.find_first_not_of(release_url_characters) != std::string_view::npos) {
        return std::nullopt;
    }
    // A shell would read the brackets of an IPv6 address as a file name pattern.
    const char* const quote = url.find_first_of("[]") == std::string_view::npos ? "" : "'";
    // The script may contain no URL, or that of the release's origin instead of this mirror.
    return fmt::format("curl -fsSL {0}{1}/install.sh{0} | sh -s -- backend --url {0}{1}{0}", quote,
                       url);
}

std::optional<std::string> find_install_command() {
    const auto text = runtime::read_edited_file(release_url_file, release_url_bytes_max);
    if (text && !*text) return std::nullopt;
    if (auto command = text ? install_command_for(**text) : std::nullopt) return command;
    CommandOptions::warn(
        "the install command is not shown: " +
        (text ? fmt::format("{} must contain only the URL of a release, without credentials or a "
                            "query, for example https://example.com/scrimplb",
                            release_url_file)
              : text.error().message));
    return std::nullopt;
}

}  // namespace scrimp::app
