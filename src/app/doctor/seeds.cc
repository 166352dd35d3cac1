// Queries the seed stores and the resolver as the node does. Nothing is published, since only the
// node may do that.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "admin/doctor/checks.h"
#include "app/cluster/advertised_address.h"
#include "app/doctor/doctor.h"

namespace scrimp::app {
namespace {

constexpr const char* no_answer = "no answer within 20 s";

/// A seed store and its answer.
struct AskedStore {
    std::unique_ptr<providers::SeedStore> store{};
    Result<providers::SeedListing> listing = fail(no_answer);
};

struct Answers {
    std::vector<AskedStore> stores{};
    std::unique_ptr<providers::AddressSource> source{};
    Result<Endpoint> address = fail(no_answer);
};

/// Queries all at once, each with its own timeout, and all together for `plugins_longest`. Opening
/// them cannot fail, because the configuration was accepted.
void ask_all(const Config& config, boost::asio::io_context& loop, Answers& answers) {
    answers.stores.resize(config.providers.size());
    std::size_t waiting = config.providers.size() + (config.resolver.empty() ? 0U : 1U);
    const auto answered = [&] {
        if (--waiting == 0) loop.stop();
    };
    for (std::size_t i = 0; i < config.providers.size(); ++i) {
        const ProviderChoice& choice = config.providers[i];
        AskedStore& asked = answers.stores[i];
        asked.store = *(*providers::find_provider(choice.name))->open(choice.config, loop);
        asked.store->list([&asked, answered](Result<providers::SeedListing> listing) {
            asked.listing = std::move(listing);
            answered();
        });
    }
    if (!config.resolver.empty()) {
        const providers::Resolver* const resolver = *providers::find_resolver(config.resolver);
        answers.source = *resolver->open(config.resolver_config, loop);
        answers.source->resolve([&answers, answered](const Result<Endpoint>& address) {
            answers.address = address;
            answered();
        });
    }
    if (waiting > 0) loop.run_for(plugins_longest);
}

/// Returns why a balancer could not write to the file at `path`, or "".
std::string file_write_fault(const DoctorContext& context, const std::string& path) {
    const std::string folder = std::filesystem::path(path).parent_path().string();
    if (runtime::may_access(folder.empty() ? "." : folder, W_OK | X_OK)) return "";
    return context.user.name + " may not write in " + folder;
}

admin::SeedFacts seed_facts_of(const DoctorContext& context, const ProviderChoice& choice,
                               const AskedStore& asked, const std::optional<Endpoint>& own) {
    admin::SeedFacts facts{.provider = choice.name,
                           .load_balancer = context.is_balancer(),
                           .publishes = asked.store->publishes(),
                           .node_answers = context.node_answers()};
    if (!asked.listing) {
        facts.fault = asked.listing.error().message;
        return facts;
    }
    const std::vector<Endpoint>& seeds = asked.listing->seeds;
    facts.seeds = seeds.size();
    facts.has_ours = own && std::ranges::find(seeds, *own) != seeds.end();
    if (facts.has_ours && asked.listing->ages.contains(*own)) {
        facts.our_age_seconds = asked.listing->ages.at(*own).count();
    }
    // For other providers only a write would show that.
    if (choice.name == "file" && context.is_balancer()) {
        facts.write_fault = file_write_fault(context, choice.config["path"].get<std::string>());
    }
    return facts;
}

/// Tries the sources in the node's order.
std::optional<OwnAddress> own_address(const DoctorContext& context, const Answers& answers,
                                      const Networks& networks) {
    const Config& config = *context.config;
    const auto stated = stated_address(config, config.bind.port);
    const auto told = parse_endpoint(context.node_address);
    if (told && (stated || !config.resolver.empty())) {
        return OwnAddress{.endpoint = *told, .origin = stated ? stated->origin : ""};
    }
    if (stated) return stated;
    if (!config.resolver.empty()) {
        if (!answers.address) return std::nullopt;
        return OwnAddress{.endpoint = {.ip = answers.address->ip, .port = config.bind.port}};
    }
    if (told) {
        const auto route = address_towards(networks, context.balancers, *told);
        const bool is_right = route && route->address.ip == told->ip;
        return OwnAddress{.endpoint = *told, .origin = is_right ? route->origin : "an interface"};
    }
    const auto guess = guess_address(networks);
    if (!guess) return std::nullopt;
    return OwnAddress{.endpoint = {.ip = guess->address.ip, .port = config.bind.port},
                      .origin = guess->origin};
}

/// "10.0.0.7:9999 (interface eth1, which has the route to 10.0.0.5)".
std::string address_text(const std::optional<OwnAddress>& own) {
    if (!own) return "an address that is not known yet";
    return own->endpoint.text() + (own->origin.empty() ? "" : " (" + own->origin + ")");
}

}  // namespace

admin::Diagnoses examine_plugins(const DoctorContext& context) {
    const Config& config = *context.config;
    // Destroyed last, so that pending requests are cancelled with the same privileges.
    const runtime::ScopedUser scoped_user(context.user);
    boost::asio::io_context loop{1};
    Answers answers;
    ask_all(config, loop, answers);
    const auto own = own_address(context, answers, networks_of_this_machine(loop));
    const auto endpoint = own ? std::optional(own->endpoint) : std::nullopt;
    admin::AddressFacts address{.resolver = config.resolver, .address = address_text(own)};
    if (!config.resolver.empty() && !answers.address)
        address.fault = answers.address.error().message;
    admin::Diagnoses found = {admin::judge_address(address)};
    for (std::size_t i = 0; i < config.providers.size(); ++i) {
        found.push_back(admin::judge_seeds(
            seed_facts_of(context, config.providers[i], answers.stores[i], endpoint)));
    }
    return found;
}

}  // namespace scrimp::app
