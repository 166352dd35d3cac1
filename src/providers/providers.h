// Where seeds come from and who we are: the two tables of plug-ins, one file a row.
//
// A SeedStore holds the addresses of load balancers, an AddressSource knows ours. Their calls
// return at once and answer later, on the event loop, exactly once: behind them may be a file, a
// network service or a helper process. One call of each kind is under way at a time. Destroying
// one cancels what is under way.
//
// Opening one only reads its settings: to check a configuration, open and discard.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <nlohmann/json.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "seed/document.h"
#include "seed/settings.h"
#include "text/json.h"

namespace scrimp::providers {

/// What a store tells to people.
struct SeedListing {
    std::vector<Endpoint> seeds{};
    seed::Ages ages{};  ///< Of those of whom the store knows it.
    /// Why entries that a person wrote were skipped, a printable sentence each.
    std::vector<std::string> skipped{};
};

class SeedStore {
  public:
    using Fetched = std::function<void(Result<std::vector<Endpoint>>)>;
    using Listed = std::function<void(Result<SeedListing>)>;
    using Published = std::function<void(Result<void>)>;
    virtual ~SeedStore() = default;
    /// A store that holds nothing yet yields an empty list, not an error.
    virtual void fetch(Fetched done) = 0;
    /// The same with ages, as a call of the kind of fetch(). A store that knows none need not say
    /// how.
    virtual void list(Listed done);
    /// Adds `self` unless it is there, or renews its age.
    virtual void publish(const Endpoint& self, Published done) = 0;
    /// Whether publishing leads anywhere. Where it does not, somebody else keeps the seeds, and
    /// publish() forgets what it is told.
    [[nodiscard]] virtual bool publishes() const = 0;
    /// SeedListing::skipped of the latest call, for a store that a person writes.
    [[nodiscard]] virtual std::vector<std::string> skipped() const { return {}; }

  protected:
    /// For a store whose fetch() is its list().
    [[nodiscard]] static Listed without_ages(Fetched done);
};

/// The longest `expiry` there may be: with it a store tells all whom it holds.
inline constexpr std::string_view expiry_longest = "8760h";

struct Provider {
    std::string_view name;
    /// `config` is the object `provider-config`; errors name the key below it.
    Result<std::unique_ptr<SeedStore>> (*open)(const nlohmann::json& config,
                                               boost::asio::io_context& loop);
    /// It forgets who did not publish for `expiry`, a key of its config.
    bool expires = false;
    /// The keys of `provider-config`.
    seed::SettingRows settings{};
};
/// In the order of the alphabet.
[[nodiscard]] std::span<const Provider> all_providers();
/// Case-insensitive; the error lists the names and suggests one.
[[nodiscard]] Result<const Provider*> find_provider(std::string_view name);

struct ProviderConfig {
    std::string name;
    nlohmann::json config = nlohmann::json::object();
};
/// The stores in their order as one. It fetches from the first and goes on to the next while one
/// fails or knows nobody but us; the error names each that failed. Asked again, it begins behind
/// the one whose seeds it gave, since they cannot have led anywhere, and comes round to it last. It
/// publishes to all of them that publish, and fails if one did, naming it. Fails like the first
/// that cannot be opened, with its name in front; a single provider is opened as it is. Not empty,
/// asserted.
[[nodiscard]] Result<std::unique_ptr<SeedStore>> open_chain(
    const std::vector<ProviderConfig>& providers, boost::asio::io_context& loop);

/// Answers "which address do others reach this host at".
class AddressSource {
  public:
    using Resolved = std::function<void(Result<Endpoint>)>;
    virtual ~AddressSource() = default;
    /// An address, port 0.
    virtual void resolve(Resolved done) = 0;
};

struct Resolver {
    std::string_view name;
    /// `config` is the object `resolver-config`; errors name the key below it.
    Result<std::unique_ptr<AddressSource>> (*open)(const nlohmann::json& config,
                                                   boost::asio::io_context& loop);
    /// The keys of `resolver-config`.
    seed::SettingRows settings{};
};
/// In the order of the alphabet.
[[nodiscard]] std::span<const Resolver> all_resolvers();
/// Case-insensitive; the error lists the names and suggests one.
[[nodiscard]] Result<const Resolver*> find_resolver(std::string_view name);

/// One interface and its address, for -enumerate-network and for the resolvers.
struct InterfaceAddress {
    std::string interface;
    Endpoint address;
    bool up = false;
    bool loopback = false;
    bool global = false;  ///< Neither loopback, link-local, multicast nor unspecified.
    int prefix = 0;       ///< Length of its network's prefix; 0: unknown.
    /// Neither temporary (RFC 8981), deprecated nor still being checked for duplicates. Others are
    /// told only of lasting addresses.
    bool lasting = true;
    /// A bridge, a tunnel or a dummy device, as containers, virtual machines and VPNs have them.
    bool is_virtual = false;
};
[[nodiscard]] Result<std::vector<InterfaceAddress>> enumerate_network();

// What the files of this module put into the two tables of providers.cc, one row each.

using OpenResult = Result<std::unique_ptr<SeedStore>>;

/// Holds nothing and forgets everything.
OpenResult open_dummy(const Json& config, boost::asio::io_context& loop);
/// `ip` and `port`: the one seed an operator names; publishing changes nothing.
OpenResult open_manual(const Json& config, boost::asio::io_context& loop);
/// `path`: a seeds document in a directory that several nodes see.
OpenResult open_file(const Json& config, boost::asio::io_context& loop);
/// The others are asked through a helper program: helper.cc.
OpenResult open_s3(const Json& config, boost::asio::io_context& loop);
OpenResult open_http(const Json& config, boost::asio::io_context& loop);
OpenResult open_etcd(const Json& config, boost::asio::io_context& loop);
OpenResult open_dns(const Json& config, boost::asio::io_context& loop);
/// `command`: whatever program the operator names.
OpenResult open_exec(const Json& config, boost::asio::io_context& loop);

using OpenSourceResult = Result<std::unique_ptr<AddressSource>>;

/// ::1, as the original's.
OpenSourceResult open_dummy_source(const Json& config, boost::asio::io_context& loop);
/// `address`, as the operator gave it.
OpenSourceResult open_static_source(const Json& config, boost::asio::io_context& loop);
/// The first global IPv4 address; private ranges are global enough for a private network.
OpenSourceResult open_ipv4_source(const Json& config, boost::asio::io_context& loop);
/// The first global IPv6 address.
OpenSourceResult open_ipv6_source(const Json& config, boost::asio::io_context& loop);
/// `interface` and optionally `family` ("ipv4", "ipv6"): the first address of that interface.
OpenSourceResult open_interface_source(const Json& config, boost::asio::io_context& loop);
OpenSourceResult open_ec2_source(const Json& config, boost::asio::io_context& loop);
OpenSourceResult open_gcp_source(const Json& config, boost::asio::io_context& loop);
OpenSourceResult open_digitalocean_source(const Json& config, boost::asio::io_context& loop);
OpenSourceResult open_hetzner_source(const Json& config, boost::asio::io_context& loop);
OpenSourceResult open_dns_source(const Json& config, boost::asio::io_context& loop);
OpenSourceResult open_http_source(const Json& config, boost::asio::io_context& loop);
OpenSourceResult open_exec_source(const Json& config, boost::asio::io_context& loop);

/// A source whose answer this host has at hand: `look` is called for each, on the loop.
[[nodiscard]] std::unique_ptr<AddressSource> make_source(std::function<Result<Endpoint>()> look,
                                                         boost::asio::io_context& loop);

}  // namespace scrimp::providers
