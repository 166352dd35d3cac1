// Takes the deepest and largest value of every option along each way that an option travels.
#include "service/application/option_rows.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>

#include "app/config/fields.h"
#include "app/config/sections.h"
#include "app/containers/entries.h"
#include "app/setup/arguments.h"
#include "app/setup/site_change.h"
#include "base/scratch_directory_test.h"
#include "plan/sites/dropped_guards.h"
#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/verify.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/share_links.h"
#include "service/queries/calls.h"
#include "service/routing/peer_records.h"
#include "service/routing/registry_fixture_test.h"
#include "service/routing/stored_routing.h"
#include "service/sites/site_records.h"
#include "service/table/guard_record.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

using service::Application;
using swim::Change;

/// `count` different texts of `length` characters.
Json long_texts(std::size_t count, std::string_view prefix, std::size_t length,
                std::string_view suffix = "") {
    Json texts;
    for (std::size_t i = 0; i < count; ++i) {
        texts.push_back(fmt::format("{}{:x<{}}{}", prefix, i, length - prefix.size(), suffix));
    }
    return texts;
}

Json most_networks(int block) {
    Json all;
    for (std::size_t i = 0; i < service::networks_max; ++i)
        all.push_back(fmt::format("fd00:{}:{}::/48", block, i + 1));
    return all;
}

Json most_headers(std::size_t value_chars) {
    Json all;
    for (const Json& name : long_texts(service::headers_max, "x-", 46))
        all[name.get<std::string>()] = std::string(value_chars, 's');
    return all;
}

/// By key, as a file has them. Flags and words have their codec's example instead.
Json largest_values() {
    const Json paths = long_texts(service::paths_max, "/", 200);
    const std::string host = fmt::format("{0}.{0}.{0}.example", std::string(63, 'h'));
    Json redirects;
    for (const Json& from : long_texts(service::redirects_max, "/", 200)) {
        redirects.push_back({{"from", from},
                             {"to", long_texts(1, "https://b.example/?a=", 500)[0]},
                             {"status", 308}});
    }
    Json links;
    for (std::size_t i = 0; i < service::share_links_max; ++i)
        links.push_back(fmt::format("{0:032}:{0:08}{1:024}:253402300799", i, 0));
    return {{"share", links},
            {"php-fpm", "/" + std::string(106, 'p')},
            {"sticky-cookie", std::string(64, 'c')},
            {"paths", paths},
            {"publish", {"/", "/" + std::string(100, 'p') + "/.htaccess"}},
            {"body-limit", "1024g"},
            {"connect-timeout", "1m"},
            {"read-timeout", "24h"},
            {"cache-lifetime", "24h"},
            {"auth-check", paths[0]},
            {"send-timeout", "24h"},
            {"allow", most_networks(1)},
            {"deny", most_networks(1)},
            {"basic-auth",
             long_texts(service::credentials_max, "u", 64, ":$2y$12$" + std::string(53, 's'))},
            {"redirects", redirects},
            {"request-headers", most_headers(service::request_value_chars_max)},
            {"response-headers", most_headers(service::response_value_chars_max)},
            {"canary", {{"label", std::string(63, 'l')}, {"share", 99}}},
            {"error-page", "page.html"},
            {"rate-limit", {{"rate", "10000/m"}, {"burst", 9999}}},
            {"maintenance-page", "page.html"},
            {"application-host", "fd00:1:2:3:4:5:6:7"},
            {"forward-auth",
             {{"application", "login"},
              {"path", long_texts(1, "/verify?rd=https://login.example/", 500)[0]},
              {"headers", long_texts(service::headers_max, "x-", 46)},
              {"open-paths", paths}}},
            {"redirect-to", long_texts(1, "https://b.example/", 500)[0]},
            {"host-header", host + ":65535"},
            {"folder", long_texts(1, "/my site/", 255)[0]},
            {"application-socket", long_texts(1, "/", 107)[0]},
            {"client-ca", "clients.pem"},
            {"concurrency-limit", service::limited_requests_max},
            {"cors-origins", long_texts(service::origins_max, "https://", 200)}};
}

struct RowFacts {
    KeySpec spec;
    bool is_guard;
    std::uint64_t level;
    std::string_view example;
};

std::vector<RowFacts> all_rows() {
    std::vector<RowFacts> rows;
    service::for_each_option([&](const auto& row) {
        rows.push_back({row.spec(), row.is_guard, row.since.level, row.codec.example});
    });
    return rows;
}

/// Returns the member as a snapshot has it.
service::SnapshotMember announce(service::Hearing& balancer, const std::string& member,
                                 const std::vector<Application>& applications) {
    const auto encoded = service::encode_metadata(service::Role::Backend, applications).value();
    balancer.tell(Change::Updated, member, encoded.bytes);
    if (encoded.rest) balancer.learn(member, encoded.list_text, member);
    return {member, *parse_ip("10.0.0.1", balancer.ports.at(member)), encoded.bytes,
            std::make_shared<const std::string>(encoded.list_text)};
}

Result<Application> application_of(const Json& object) {
    return read_planned_file(plan::ApplicationFile::from_json(object))
        .map([](const ApplicationList& list) { return list.applications.front(); });
}

Application plain(const char* name) {
    return application_of({{"name", name},
                           {"domains", fmt::format("{}.example", name)},
                           {"application-port", 8080}})
        .value();
}

service::Options options_of_shop(const service::RoutingTable& table) {
    for (const service::Route& route : table.routes) {
        if (route.application.name.text() == "shop") return *route.application.options;
    }
    ADD_FAILURE() << "the shop is not routed";
    return {};
}

/// Returns the number of proxies that can serve the table.
int expect_root_accepts(const service::RoutingTable& table) {
    const proxy::RenderOptions options{.tls_chain_path = "/c.pem",
                                       .tls_key_path = "/c.pem",
                                       .target_path = "/etc/lb",
                                       .stream_target_path = "/etc/lb.stream"};
    int proxies = 0;
    for (const proxy::Generator& generator : proxy::generators()) {
        const auto is_refused = [&](const service::Route& route) {
            const auto lacks = generator.lacks_with_streams != nullptr
                                   ? generator.lacks_with_streams
                                   : generator.lacks;
            return lacks(route.application).has_value();
        };
        if (!generator.serves_generation || std::ranges::any_of(table.routes, is_refused)) continue;
        std::string text = generator.render(table, options).value().text;
        text += proxy::input_note(table, options);
        const auto checked = proxy::check_rendering(generator, text, options);
        EXPECT_TRUE(checked) << generator.name << ": " << checked.error().message;
        ++proxies;
    }
    return proxies;
}

class EveryOption : public testing::TestWithParam<RowFacts> {
  protected:
    void SetUp() override {
        std::ofstream(folder_.path() / "page.html")
            << std::string(service::error_page_bytes_max, '"');
        std::ofstream(folder_.path() / "clients.pem")
            << "-----BEGIN CERTIFICATE-----\n"
            << base64_encode(std::string(11'700, '0')) << "\n-----END CERTIFICATE-----\n";
        const ValueKind kind = row_.spec.type.kind;
        const Json value = kind == ValueKind::Flag || kind == ValueKind::Word
                               ? Json::parse(row_.example)
                               : largest_values()[key_];
        ASSERT_FALSE(value.is_null()) << "largest_values() lacks " << key_;
        label_ = value.is_string() ? value.get<std::string>() : json_text(value);
        flag_ = kind == ValueKind::Path ? (folder_.path() / label_).string() : label_;
        if (key_ == "strip-prefix") keys_["paths"] = "/a";
        if (key_ == "plain-http") keys_["listen-port"] = 8088;
        if (key_ == "tls") keys_.update({{"protocol", "tcp"}, {"listen-port", 8883}});
        if (needs_folder()) keys_["folder"] = "/srv/www";
        if (key_ == "folder" || key_ == "application-socket" || needs_folder())
            keys_.erase("application-port");
        keys_[key_] = kind == ValueKind::Path ? Json(flag_) : value;
        const Result<Application> read = application_of(keys_);
        ASSERT_TRUE(read) << read.error().message;
        shop_ = *read;
        ASSERT_EQ(std::ranges::count(service::said_keys(*shop_.options), key_), 1);
        login_ = announce(balancer_, "b0", {plain("login")});
    }

    [[nodiscard]] bool needs_folder() const {
        return key_ == "spa" || key_ == "publish" || key_.starts_with("php");
    }

    /// What a balancer routes for the shop after a restart.
    service::Options after_restart(const service::SnapshotMember& backend) {
        service::RoutingMemory memory;
        std::size_t unreadable = 0;
        const auto members = service::parse_snapshot(
            service::render_snapshot({login_, backend}, routing_memory(balancer_.registry.facts(),
                                                                       balancer_.registry.table())),
            &memory, nullptr, &unreadable);
        EXPECT_EQ(unreadable, 0U);
        service::Registry restarted({}, policy_);
        restarted.restore(Instant{}, members.value(), memory);
        return options_of_shop(restarted.table());
    }

    const RowFacts& row_ = GetParam();
    const std::string key_{row_.spec.name};
    const ScratchDirectory folder_;
    const service::RoutingPolicy policy_{.device_networks = {*parse_network("fd00::/8")}};
    std::string flag_;
    std::string label_;
    Json keys_{{"name", "shop"}, {"domains", "shop.example"}, {"application-port", 8080}};
    Application shop_ = plain("shop");
    service::Hearing balancer_{policy_};
    service::SnapshotMember login_;
};

TEST_P(EveryOption, comes_back_from_a_flag_and_the_file_that_serve_writes) {
    keys_[key_] = read_value(find_site_option(key_).value(), {flag_}).value();
    const plan::FileEdit edit{plan::FileEdit::Action::Replace, folder_.path() / "a.json",
                              plan::ApplicationFile::from_json(keys_)};
    const auto changes = prepare_changes({.edits = {edit}}, {});
    ASSERT_TRUE(changes) << changes.error().message;
    EXPECT_EQ(changes->front().after, std::vector{shop_});
}

TEST_P(EveryOption, comes_back_from_a_label_and_the_file_of_containers) {
    plan::Container container{
        .id = "1",
        .name = "shop",
        .status = "running",
        .labels = {{"scrimplb.domains", "shop.example"}, {"scrimplb." + key_, label_}},
        .exposed = {80},
        .network = {.published = {{"80/tcp", {"", 8080}}}}};
    if (key_ == "strip-prefix") container.labels["scrimplb.paths"] = "/a";
    if (key_ == "plain-http") container.labels["scrimplb.listen-port"] = "8088";
    if (key_ == "tls")
        container.labels.insert({{"scrimplb.protocol", "tcp"}, {"scrimplb.listen-port", "8883"}});
    const ContainerFile file{
        .containers = container_entries({&container, 1}, {}, {.directory = folder_.path()})};
    const std::string& refusal = file.containers.at(0).refusal;
    const bool is_rejected =
        needs_folder() || std::ranges::count(service::option_key::of_one_backend, key_) > 0;
    ASSERT_EQ(refusal.empty(), !is_rejected) << refusal;
    if (!refusal.empty()) return;
    ASSERT_TRUE(write_container_file(folder_.path() / "containers.json", file));
    Mistakes mistakes;
    const ApplicationList read =
        read_application_file(read_application_files(folder_.path()).value().at(0), mistakes);
    EXPECT_EQ(read.applications.at(0).options, shop_.options);
}

TEST_P(EveryOption, comes_back_from_gossip_the_stored_state_and_the_root_helper) {
    const service::SnapshotMember backend = announce(balancer_, "b1", {shop_});
    const service::RoutingTable& table = balancer_.registry.table();
    if (service::is_local(shop_)) {
        EXPECT_EQ(table.routes.size(), 1U) << "no announcement names a path";
        EXPECT_EQ(expect_root_accepts({.routes = {{shop_, table.routes.at(0).upstreams}}}),
                  runs_php(*shop_.options) ? 1 : 2);
        return;
    }
    if (service::is_standby(shop_)) {
        announce(balancer_, "b2", {plain("shop")});
        EXPECT_TRUE(
            service::is_standby(balancer_.registry.members().applications_of("b1").front()));
        EXPECT_EQ(options_of_shop(balancer_.registry.table()), service::Options{})
            << "it describes one backend";
        return;
    }
    if (shop_.options->shared_data) {
        EXPECT_TRUE(
            balancer_.registry.members().applications_of("b1").front().options->shared_data);
        EXPECT_EQ(options_of_shop(table), service::Options{}) << "the proxy does not need it";
        return;
    }
    EXPECT_EQ(options_of_shop(table), *shop_.options);
    EXPECT_EQ(after_restart(backend), *shop_.options);
    EXPECT_GT(expect_root_accepts(table), 0);
    const auto record = service::parse_guard_record(service::render_guard_record(table));
    EXPECT_TRUE(service::has_same_guard(options_of_shop(record.value()), *shop_.options));
}

TEST_P(EveryOption, is_hidden_if_its_row_says_so) {
    const std::string whole = service::render_options(*shop_.options);
    const std::string shown = service::render_options(service::without_secrets(*shop_.options));
    EXPECT_EQ(shown == whole, row_.spec.shown == Shown::All && key_ != "forward-auth");
    for (const char* const secret : {"ssssssss", "?rd="})
        EXPECT_EQ(shown.find(secret), std::string::npos);
}

class EveryGuard : public EveryOption {};

TEST_P(EveryGuard, survives_a_backend_without_it_a_move_a_restart_and_the_way_to_a_peer) {
    announce(balancer_, "b1", {shop_});
    const service::SnapshotMember without = announce(balancer_, "b2", {plain("shop")});
    EXPECT_EQ(options_of_shop(balancer_.registry.table()), *shop_.options);
    announce(balancer_, "b1", {});
    EXPECT_EQ(options_of_shop(balancer_.registry.table()), *shop_.options);
    EXPECT_EQ(after_restart(without), *shop_.options);

    service::PeerCall call{.topic = "records", .from = "b0"};
    service::write_site_records(
        call.body, routing_memory(balancer_.registry.facts(), balancer_.registry.table()).records);
    service::Hearing peer;
    announce(peer, "b0", {plain("login")});
    merge_peer_records(peer.registry, peer.now, "b0",
                       {.sites = service::read_site_records(
                            service::decode_call(encode_call(call)).value().body)});
    announce(peer, "b2", {plain("shop")});
    EXPECT_EQ(options_of_shop(peer.registry.table()), *shop_.options);
}

TEST_P(EveryGuard, is_missed_when_it_is_dropped) {
    EXPECT_EQ(plan::dropped_guards({shop_}, {plain("shop")}),
              std::vector{key_ + " of shop.example"});
    EXPECT_TRUE(plan::dropped_guards({plain("shop")}, {shop_}).empty());
}

TEST_P(EveryGuard, closes_the_site_on_a_balancer_that_does_not_know_it) {
    EXPECT_TRUE(service::applications_for_the_original({shop_}, {}).empty());
    EXPECT_FALSE(service::refused_at_level(row_.level - 1, *shop_.options).empty());
    if (row_.level == 1) return;
    // For this version, the mark of a later level is what this guard's mark is for earlier ones.
    Json announced = service::application_json(shop_);
    EXPECT_EQ(announced["deny"][0], fmt::format("needs-a-later-scrimplb-{}", row_.level));
    announced["deny"][0] = fmt::format("needs-a-later-scrimplb-{}", service::balancer_level + 1);
    EXPECT_FALSE(service::parse_application(announced));
    EXPECT_TRUE(service::refuses_everybody(*service::parse_place(announced).value().options));
}

TEST(MergedGuards, are_accepted_by_the_root_helper) {
    service::Hearing balancer;
    for (const int block : {1, 2, 3, 4}) {
        Application shop = plain("shop");
        shop.options = service::SharedOptions(
            service::parse_options({{"deny", most_networks(block)}}).value());
        announce(balancer, fmt::format("b{}", block), {shop});
    }
    EXPECT_EQ(options_of_shop(balancer.registry.table()).deny.size(), service::guard_networks_max);
    EXPECT_EQ(expect_root_accepts(balancer.registry.table()), 3);
}

std::vector<RowFacts> guard_rows() {
    std::vector<RowFacts> rows = all_rows();
    std::erase_if(rows, [](const RowFacts& row) { return !row.is_guard; });
    return rows;
}

std::string row_name(const testing::TestParamInfo<RowFacts>& row) {
    std::string name(row.param.spec.name);
    std::ranges::replace(name, '-', '_');
    return name;
}

INSTANTIATE_TEST_SUITE_P(Rows, EveryOption, testing::ValuesIn(all_rows()), row_name);
INSTANTIATE_TEST_SUITE_P(Rows, EveryGuard, testing::ValuesIn(guard_rows()), row_name);

TEST(OptionScopes, agree_with_the_list_in_the_installed_header) {
    const auto is_target = [](const auto& row) {
        return row.applies.scope == service::OptionScope::Target;
    };
    EXPECT_TRUE(
        std::ranges::equal(service::keys_where(is_target), service::option_key::of_one_backend));
}

}  // namespace
}  // namespace scrimp::app
