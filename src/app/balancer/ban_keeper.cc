#include "app/balancer/ban_keeper.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "app/balancer/rollout_setup.h"
#include "providers/providers.h"
#include "proxy/engines.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

std::vector<service::ProtectedNetwork> trusted_networks(const Config& config) {
    const proxy::RenderOptions& render = config.load_balancer_config.render;
    std::vector<service::ProtectedNetwork> proxies;
    for (const auto* const list :
         {&render.trusted_proxies, &render.identity_proxies, &render.proxy_protocol_from}) {
        for (const Network& each : *list) proxies.push_back({each, "a trusted proxy"});
    }
    return proxies;
}

}  // namespace

BanKeeper::BanKeeper(boost::asio::io_context& loop, runtime::FileThread& files,
                     const Config& config, RegistryDriver& routes, WhenServed when_served)
    : files_(files),
      routes_(routes),
      when_served_(std::move(when_served)),
      web_ports_{config.load_balancer_config.render.http_port,
                 config.load_balancer_config.render.https_port},
      path_(runtime::state::bans.path(config.state_dir, config.state_name())),
      unsupported_proxy_(generator_of(config).applies_bans ? "" : generator_of(config).name),
      proxies_(trusted_networks(config)),
      addresses_(loop, config,
                 {.stored =
                      [this] {
                          is_table_outdated_ = true;
                          update_table(runtime::now());
                          run_due(runtime::now());
                      },
                  .site_ports = [this] { return site_ports(); }}),
      timer_(loop, [this](Instant now) { run_due(now); }) {
    load();
    review(runtime::now());
    auto [usual, with_streams] = service::table_bans(banned_, addresses_.coverage());
    routes_.set_bans(std::move(usual), std::move(with_streams));
    run_due(runtime::now());
}

void BanKeeper::apply(const Config& config) {
    proxies_ = trusted_networks(config);
    review(runtime::now());
    run_due(runtime::now());
}

void BanKeeper::set_members(std::function<std::vector<service::ProtectedNetwork>()> read) {
    members_ = std::move(read);
}

Result<std::string> BanKeeper::change(const service::BanRequest& request) {
    if (!unsupported_proxy_.empty() && !request.lifts) {
        return fail(fmt::format(
            "bans need {}, and this balancer uses {}. For a single site, run `scrimplb set SITE "
            "deny --add ADDRESS`",
            proxy::generator_names([](const proxy::Generator& each) { return each.applies_bans; }),
            unsupported_proxy_));
    }
    Result<std::string> outcome =
        list_.change(runtime::unix_seconds(), request, protected_networks());
    run_due(runtime::now());
    return outcome;
}

void BanKeeper::merge(std::span<const service::Ban> bans) {
    list_.merge(runtime::unix_seconds(), bans);
    run_due(runtime::now());
}

Duration BanKeeper::delay() const {
    if (!is_table_outdated_) return {};
    return std::max<Duration>(pace_.next_allowed() - runtime::now(), std::chrono::seconds{1});
}

void BanKeeper::save() {
    if (schedule_.save_at(list_.revision()) == never) return;
    schedule_.handle_saved(runtime::now(), list_.revision());
    if (path_.empty()) return;
    const service::BanRecords records{.bans = list_.changed_after(0)};
    files_.writes().replace(path_, json_text(struct_json(records, {{"version", 1}})) + "\n");
}

void BanKeeper::flush(std::function<void(const Result<void>&)> done) {
    save();
    files_.writes().flush(path_, std::move(done));
}

std::vector<service::ProtectedNetwork> BanKeeper::protected_networks() const {
    std::vector<service::ProtectedNetwork> all = proxies_;
    all.push_back({*parse_network("127.0.0.0/8"), "an address of this balancer"});
    for (const auto& each :
         providers::enumerate_network().value_or(std::vector<providers::InterfaceAddress>()))
        all.push_back({network_of_one(each.address), "an address of this balancer"});
    if (members_) std::ranges::move(members_(), std::back_inserter(all));
    return all;
}

std::set<std::uint16_t> BanKeeper::site_ports() const {
    const service::RoutingTable& table = routes_.registry().table();
    std::set<std::uint16_t> ports = web_ports_;
    for (const service::Route& route : table.routes) ports.insert(route.application.listen_port);
    for (const service::Application& closed : table.closed) ports.insert(closed.listen_port);
    return ports;
}

void BanKeeper::load() {
    const auto parse = [](std::string_view text, std::size_t*) -> Result<service::BanRecords> {
        const Result<Json> json = parse_json(text, {.bytes_max = text.size()});
        if (!json) return tl::unexpected(json.error());
        auto records = read_struct<service::BanRecords>(*json);
        if (!records || count_at(*json, "version") != 1) return fail("its format is not known");
        return *std::move(records);
    };
    const auto stored =
        runtime::load_stored<service::BanRecords>(runtime::state::bans, path_, parse);
    if (stored.is_protected()) path_.clear();
    if (stored.value) list_.merge(runtime::unix_seconds(), stored.value->bans);
    schedule_ = service::BanSchedule(list_.revision());
}

void BanKeeper::review(Instant now) {
    const std::int64_t unix_now = runtime::unix_seconds();
    const std::vector<service::Ban> bans = list_.in_force(unix_now);
    schedule_.handle_reviewed(now, unix_now, list_.revision(), bans);
    if (!unsupported_proxy_.empty()) return;
    banned_ = service::banned_networks(bans, protected_networks());
    is_table_outdated_ = true;
    addresses_.set(service::single_addresses(banned_));
}

void BanKeeper::update_table(Instant now) {
    service::TableBans bans = service::table_bans(banned_, addresses_.coverage());
    const service::RoutingSettings& settings = routes_.registry().facts().settings;
    const bool has_streams = service::has_streams(routes_.registry().table());
    const std::vector<Network>& before = has_streams ? *settings.bans_with_streams : *settings.bans;
    const std::vector<Network>& after = has_streams ? bans.with_streams : bans.usual;
    if (after != before) {
        if (now < pace_.next_allowed()) return;
        pace_.handle_applied(now);
    }
    std::vector<Network> added;
    std::ranges::set_difference(after, before, std::back_inserter(added));
    is_table_outdated_ = false;
    routes_.set_bans(std::move(bans.usual), std::move(bans.with_streams));
    if (!added.empty()) when_served_([this, added] { addresses_.disconnect(added); });
}

void BanKeeper::run_due(Instant now) {
    const std::uint64_t revision = list_.revision();
    if (now >= schedule_.save_at(revision)) save();
    if (now >= schedule_.review_at(revision)) review(now);
    // The running attempt shows whether the table needs the new addresses.
    if (is_table_outdated_ && !addresses_.is_storing()) update_table(now);
    const bool is_paced = is_table_outdated_ && !addresses_.is_storing();
    timer_.arm(std::min({schedule_.save_at(revision), schedule_.review_at(revision),
                         is_paced ? pace_.next_allowed() : never}));
}

}  // namespace scrimp::app
