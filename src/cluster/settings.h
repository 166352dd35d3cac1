// What people write into Options, read and checked.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "cluster/member.h"
#include "swim/config.h"
#include "wire/keyring.h"

namespace scrimp::cluster {

/// memberlist's.
inline constexpr std::uint16_t default_port = 7946;

struct Seed {
    std::string host;
    std::uint16_t port = 0;
    std::optional<Endpoint> address;  ///< Nothing: `host` is a name to look up.
};

/// "10.0.0.1", "10.0.0.1:7946", "[fd00::1]:7946", "seed.example.org:7946".
[[nodiscard]] Result<Seed> parse_seed(std::string_view text, std::uint16_t port);
[[nodiscard]] Result<std::vector<Seed>> parse_seeds(const std::vector<std::string>& texts,
                                                    std::uint16_t port);
[[nodiscard]] Result<wire::Keyring> parse_keys(const std::vector<std::string>& keys);
/// The profile with keys, label and networks.
[[nodiscard]] Result<swim::Config> parse_config(const Options& options);

// Where the others reach this member, if it is not told.

/// The address that this machine has towards a seed, else towards the internet. The kernel is asked
/// which way a packet would go, and none is sent. Port 0.
[[nodiscard]] Result<Endpoint> find_own_address(boost::asio::io_context& loop,
                                                std::span<const Seed> seeds);

}  // namespace scrimp::cluster
