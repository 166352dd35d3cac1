// The keys of every provider and resolver that has some. A new key is a row in setting_rows.cc.
//
// The daemon, scrimplb-fetch, the schema, the manual's tables and the redaction all follow the
// rows.
#pragma once

#include <utility>

#include "seed/settings.h"

namespace scrimp::seed {

// Providers.
extern const SettingRows manual_rows;
extern const SettingRows file_rows;
extern const SettingRows s3_rows;
extern const SettingRows http_rows;
extern const SettingRows etcd_rows;
extern const SettingRows dns_rows;
extern const SettingRows exec_rows;

// Resolvers.
extern const SettingRows static_rows;
extern const SettingRows interface_rows;
extern const SettingRows ec2_rows;
extern const SettingRows cloud_rows;  ///< Of the other clouds.
extern const SettingRows dns_resolver_rows;
extern const SettingRows http_resolver_rows;
extern const SettingRows exec_resolver_rows;

/// The helper that the DNS provider `lexicon` runs.
inline constexpr std::string_view lexicon_program = "scrimplb-lexicon";

/// A provider of `public-dns`.
struct DnsProvider {
    std::string_view name;
    SettingRows settings;
    std::uint32_t ttl_min;  ///< The least that it accepts, in seconds.
};
/// In the order of the alphabet.
extern const std::span<const DnsProvider> dns_providers;
/// Null if there is none of that name.
[[nodiscard]] const DnsProvider* find_dns_provider(std::string_view name);

/// The host of "ns1.example.com", "ns1.example.com:5353" or what parse_name_server() accepts, and
/// its port. The default port is 53.
[[nodiscard]] std::optional<std::pair<std::string, std::uint16_t>> parse_primary_server(
    std::string_view text);

}  // namespace scrimp::seed
