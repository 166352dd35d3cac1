#include "plan/input/unknown_words.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/strings.h"
#include "text/suggest.h"

namespace scrimp::plan {
namespace {

struct OtherToolsWords {
    std::string_view words;  ///< Each has a space on both sides.
    std::string_view help;   ///< One of our commands, or a page of the manual.
};

constexpr auto other_commands = std::to_array<OtherToolsWords>({
    {" add create expose publish funnel proxy reverse-proxy file-server redirect ", "serve"},
    {" remove delete destroy ", "unserve"},
    {" edit get rename ", "set"},
    {" list ps sites domains services ", "apps"},
    {" info health top stats ", "status"},
    {" inspect describe show ", "explain"},
    {" node nodes machines peers cluster ", "members"},
    {" init install login up ", "setup"},
    {" enable disable pause resume ", "maintenance"},
    {" test check configtest fmt ", "validate"},
    {" tail ", "logs"},
    {" rollback history ", "config"},
    {" apply ", "reload"},
    {" start stop restart run down dashboard ", "guide.md"},
    {" cert certs certificates certonly renew ssl tls acme ", "tls.md"},
    {" allow deny block ban unban passwd hash-password ", "access-control.md"},
    {" tunnel wireguard vpn ", "tunnel.md"},
    {" docker compose podman ", "containers.md"},
    {" backup restore update upgrade uninstall ", "upgrading.md"},
});

constexpr auto other_options = std::to_array<OtherToolsWords>({
    {" from to port domain host upstream root tcp udp ", "serve"},
    {" ssl tls https force-ssl cert key letsencrypt acme insecure ", "tls.md"},
    {" auth user password whitelist allowlist blacklist block sso mtls ", "access-control.md"},
    {" websocket websockets http2 gzip rewrite client-max-body-size add-header ", "requests.md"},
    {" replicas sticky lb-policy ", "health.md"},
});

std::string advice_for(std::string_view typed, std::span<const OtherToolsWords> table,
                       std::span<const std::string_view> known) {
    std::string word = lower(typed);
    std::ranges::replace(word, '_', '-');
    for (const OtherToolsWords& row : table) {
        if (row.words.find(" " + word + " ") == std::string_view::npos) continue;
        return row.help.ends_with(".md") ? fmt::format(" See /usr/share/doc/scrimplb/{}.", row.help)
                                         : fmt::format(" See `scrimplb help {}`.", row.help);
    }
    return spelling_advice(word, known);
}

}  // namespace

std::string spelling_advice(std::string_view word, std::span<const std::string_view> known) {
    const auto meant = nearest(word, known);
    return meant ? fmt::format(" Did you mean '{}'?", *meant) : "";
}

std::string advice_for_command(std::string_view word, std::span<const std::string_view> known) {
    return advice_for(word, other_commands, known);
}

std::string advice_for_option(std::string_view word, std::span<const std::string_view> known) {
    return advice_for(word, other_options, known);
}

}  // namespace scrimp::plan
