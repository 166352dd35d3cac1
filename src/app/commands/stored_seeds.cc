#include "app/commands/commands.h"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/assert.h"
#include "providers/providers.h"
#include "runtime/drivers/health_driver.h"

namespace scrimp::app {
namespace {

/// The timeout for each seed; several round trips across the world.
constexpr Duration seed_patience = std::chrono::seconds{3};

constexpr const char* none_configured =
    ": names no provider, so there are no seeds; set 'provider'";

/// Why each of these providers cannot publish, and what can.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> read_only{{
    {"dns", "its seeds are DNS records; change them at your DNS provider"},
    {"dummy", "it stores no seeds"},
    {"exec", "'publish' is false, so the program is only asked for seeds"},
    {"http", "the seed document is read-only; set 'publish' to enable writing"},
    {"manual", "its only seed is set by 'ip' and 'port' in the configuration"},
}};

std::string why_read_only(const std::string& provider) {
    const auto found =
        std::ranges::find(read_only, provider, &decltype(read_only)::value_type::first);
    SCRIMP_ASSERT(found != read_only.end());
    return provider + " cannot publish: " + std::string(found->second);
}

/// Starts an asynchronous request and runs the loop until it is answered.
template <class Answer, class Ask>
Answer wait_for_result(boost::asio::io_context& loop, Ask ask) {
    std::optional<Answer> answer;
    ask([&](Answer given) {
        answer = std::move(given);
        loop.stop();
    });
    loop.restart();
    loop.run();
    SCRIMP_ASSERT(answer);
    return *std::move(answer);
}

void add_rows(admin::SeedsView& view, const std::string& provider,
              const providers::SeedListing& listing, Duration expiry) {
    for (const Endpoint& seed : listing.seeds | std::views::reverse) {
        admin::SeedRow row{.provider = provider, .address = seed.text()};
        if (const auto age = listing.ages.find(seed); age != listing.ages.end()) {
            row.age = age->second;
            row.expired = age->second > expiry;
        }
        view.seeds.push_back(std::move(row));
    }
}

}  // namespace

admin::SeedsView list_seeds(const Config& config) {
    admin::SeedsView view;
    for (const ProviderChoice& choice : config.providers) {
        boost::asio::io_context loop{1};
        const providers::Provider& provider = **providers::find_provider(choice.name);
        Json settings = choice.config;
        if (provider.expires) settings["expiry"] = providers::expiry_longest;
        // Cannot fail: load_config() has opened the same provider before.
        const auto store = *provider.open(settings, loop);
        const auto listing = wait_for_result<Result<providers::SeedListing>>(
            loop, [&](auto done) { store->list(std::move(done)); });
        if (listing) {
            const auto given = seed::Settings::read(choice.config, provider.settings);
            add_rows(view, choice.name, *listing,
                     provider.expires ? given->duration("expiry") : seed::expiry_default);
            for (const std::string& line : listing->skipped) {
                view.faults.push_back({choice.name, line});
            }
        } else {
            view.faults.push_back({choice.name, listing.error().message});
        }
    }
    return view;
}

Result<Endpoint> find_living_seed(const Config& config,
                                  const std::function<void(const std::string&)>& told) {
    if (config.providers.empty()) return fail(config.path + none_configured);
    boost::asio::io_context loop{1};
    const auto store = *providers::open_chain(config.providers, loop);
    std::vector<Endpoint> tried;
    // Each further fetch goes on to the next provider in the chain.
    for (std::size_t i = 0; i < config.providers.size(); ++i) {
        const auto seeds = wait_for_result<Result<std::vector<Endpoint>>>(
            loop, [&](auto done) { store->fetch(std::move(done)); });
        if (!seeds) return tl::unexpected(seeds.error());
        for (const Endpoint& seed : *seeds | std::views::reverse) {
            if (std::ranges::find(tried, seed) != tried.end()) continue;
            tried.push_back(seed);
            const auto lives = wait_for_result<Result<void>>(loop, [&](auto done) {
                runtime::ask_member(loop, seed, config.gossip.envelope, seed_patience,
                                    std::move(done));
            });
            if (lives) return seed;
            told(seed.text() + ": " + lives.error().message);
        }
    }
    return fail(tried.empty() ? "no seed is published" : "no seed answers");
}

Result<std::string> publish_seed(const Config& config, const Endpoint& seed) {
    if (config.providers.empty()) return fail(config.path + none_configured);
    std::string published;
    std::string faults;
    const auto add = [](std::string& list, const std::string& what) {
        list += (list.empty() ? "" : "; ") + what;
    };
    std::string unable;
    for (const ProviderChoice& choice : config.providers) {
        boost::asio::io_context loop{1};
        const auto store = *(*providers::find_provider(choice.name))->open(choice.config, loop);
        if (!store->publishes()) {
            add(unable, why_read_only(choice.name));
            continue;
        }
        const auto outcome = wait_for_result<Result<void>>(
            loop, [&](auto done) { store->publish(seed, std::move(done)); });
        outcome ? add(published, choice.name)
                : add(faults, choice.name + ": " + outcome.error().message);
    }
    if (!faults.empty()) {
        return fail(faults + (published.empty() ? "" : "; published with " + published));
    }
    if (published.empty()) return fail(unable);
    return seed.text() + " is published with " + published;
}

}  // namespace scrimp::app
