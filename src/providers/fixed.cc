// The stores and resolvers whose answer stands in the configuration, or is none at all.
#include <utility>

#include <boost/asio/post.hpp>

#include "base/host_name.h"
#include "providers/providers.h"
#include "runtime/loop/timer.h"
#include "seed/setting_rows.h"

namespace scrimp::providers {
namespace {

/// Always the same seeds; published addresses are forgotten.
class FixedStore final : public SeedStore {
  public:
    FixedStore(std::vector<Endpoint> seeds, boost::asio::io_context& loop)
        : seeds_(std::move(seeds)), loop_(loop) {}

    void fetch(Fetched done) override {
        boost::asio::post(loop_, lifetime_.guard([this, done = std::move(done)] { done(seeds_); }));
    }
    void publish(const Endpoint& /*self*/, Published done) override {
        boost::asio::post(loop_, lifetime_.guard([done = std::move(done)] { done({}); }));
    }
    [[nodiscard]] bool publishes() const override { return false; }

  private:
    std::vector<Endpoint> seeds_;
    boost::asio::io_context& loop_;
    runtime::Lifetime lifetime_;
};

/// Looks each time it is asked.
class LocalSource final : public AddressSource {
  public:
    LocalSource(std::function<Result<Endpoint>()> look, boost::asio::io_context& loop)
        : look_(std::move(look)), loop_(loop) {}

    void resolve(Resolved done) override {
        boost::asio::post(loop_,
                          lifetime_.guard([this, done = std::move(done)] { done(look_()); }));
    }

  private:
    std::function<Result<Endpoint>()> look_;
    boost::asio::io_context& loop_;
    runtime::Lifetime lifetime_;
};

/// The literal under `key`, one that can be connected to.
Result<Endpoint> read_address(const seed::Settings& settings, const std::string& key,
                              std::uint16_t port) {
    const std::string text = settings.text(key);
    const auto address = parse_ip(text, port);
    if (!address) {
        return fail(key + ": " + address.error().message +
                    (is_host_name(text) ? "; use the resolver dns for a host name" : ""));
    }
    if (address->is_unspecified()) {
        return fail(key + ": '" + text + "' is a wildcard address; use a specific IP address");
    }
    return *address;
}

}  // namespace

OpenResult open_dummy(const Json& config, boost::asio::io_context& loop) {
    if (const auto good = seed::Settings::read(config, {}); !good)
        return tl::unexpected(good.error());
    return std::make_unique<FixedStore>(std::vector<Endpoint>{}, loop);
}

OpenResult open_manual(const Json& config, boost::asio::io_context& loop) {
    const auto settings = seed::Settings::read(config, seed::manual_rows);
    if (!settings) return tl::unexpected(settings.error());
    const std::string ip = settings->text("ip");
    const std::uint16_t port = settings->port("port");
    if (is_host_name(ip)) return open_dns({{"name", ip}, {"port", port}, {"type", "a"}}, loop);
    const auto seed = read_address(*settings, "ip", port);
    if (!seed) return tl::unexpected(seed.error());
    return std::make_unique<FixedStore>(std::vector{*seed}, loop);
}

std::unique_ptr<AddressSource> make_source(std::function<Result<Endpoint>()> look,
                                           boost::asio::io_context& loop) {
    return std::make_unique<LocalSource>(std::move(look), loop);
}

OpenSourceResult open_dummy_source(const Json& config, boost::asio::io_context& loop) {
    if (const auto good = seed::Settings::read(config, {}); !good)
        return tl::unexpected(good.error());
    return make_source([] { return parse_ip("::1"); }, loop);
}

OpenSourceResult open_static_source(const Json& config, boost::asio::io_context& loop) {
    const auto settings = seed::Settings::read(config, seed::static_rows);
    if (!settings) return tl::unexpected(settings.error());
    auto address = read_address(*settings, "address", 0);
    if (!address) return tl::unexpected(address.error());
    return make_source([address] { return address; }, loop);
}

}  // namespace scrimp::providers
