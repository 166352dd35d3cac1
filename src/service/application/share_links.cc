#include "service/application/share_links.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/md5.h"
#include "base/strings.h"

namespace scrimp::service {
namespace {

constexpr std::size_t share_name_chars_max = 32;
constexpr std::size_t share_hash_digits = 32;
/// The end of the year 9999, which is the last time that can be printed.
constexpr std::int64_t share_expiry_max = 253'402'300'799;

bool is_share_name_char(char c) {
    return ascii::is_alphanumeric_or("._@-", c);
}

Result<void> check_share_name(std::string_view name) {
    if (!name.empty() && name.size() <= share_name_chars_max &&
        std::ranges::all_of(name, is_share_name_char))
        return {};
    return fail(fmt::format(
        "'{}' is not a valid name for a link: use 1 to {} letters from a to z, digits and any of "
        "._@-",
        printable(name, 2 * share_name_chars_max), share_name_chars_max));
}

}  // namespace

NewShareLink make_share_link(std::string name, ByteView secret, std::int64_t expires) {
    const std::string digits = to_hex(secret);
    ShareLink link{std::move(name), to_hex(view_of(md5(digits))), expires};
    std::string key = std::string(share_id(link)) + digits;
    return {std::move(link), std::move(key)};
}

Result<std::string> share_name_of(std::string_view typed, std::string_view in_ascii) {
    const Result<void> as_typed = check_share_name(typed);
    if (as_typed) return std::string(typed);
    std::string name;
    for (const char c : in_ascii) {
        if (c == ' ' || c == '&' || c == '+') {
            if (!name.empty() && !name.ends_with('-')) name += '-';
        } else if (c != '\'') {
            name += lower(c);
        }
    }
    if (!check_share_name(name)) return tl::unexpected(as_typed.error());
    return name;
}

Result<ShareLink> parse_share_link(std::string_view text) {
    ShareLink link{std::string(take_until(text, ':')), ""};
    link.hash = lower(take_until(text, ':'));
    if (const Result<void> named = check_share_name(link.name); !named)
        return tl::unexpected(named.error());
    if (!text.empty()) link.expires = ascii::parse_integer<std::int64_t>(text).value_or(-1);
    const bool has_valid_end =
        text.empty() || (link.expires > 0 && link.expires <= share_expiry_max);
    if (link.hash.size() == share_hash_digits && parse_hex(link.hash) && has_valid_end) return link;
    return fail(fmt::format(
        "the link '{0}' is not in the form NAME:HASH or NAME:HASH:SECONDS. To create a link, run "
        "`scrimplb share SITE {0}`",
        link.name));
}

std::string share_link_text(const ShareLink& link) {
    return fmt::format("{}:{}{}", link.name, link.hash,
                       link.expires == 0 ? "" : fmt::format(":{}", link.expires));
}

Result<void> check_distinct_links(const std::vector<ShareLink>& links) {
    const auto twice = std::ranges::adjacent_find(links, {}, &ShareLink::name);
    if (twice != links.end()) return fail("'" + twice->name + "' has more than one link");
    std::set<std::string_view> ids;
    for (const ShareLink& each : links) {
        if (!ids.insert(share_id(each)).second)
            return fail("'" + each.name + "' has the key of another link");
    }
    return {};
}

SharedOptions without_expired_links(const SharedOptions& options, std::int64_t unix_now) {
    const auto is_over = [unix_now](const ShareLink& each) {
        return is_expired_link(each, unix_now);
    };
    if (!options->share || std::ranges::none_of(*options->share, is_over)) return options;
    return options.edited(
        [&is_over](Options& each) { std::erase_if(each.share.value(), is_over); });
}

}  // namespace scrimp::service
