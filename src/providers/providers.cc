#include "providers/providers.h"

#include <array>
#include <utility>

#include "base/strings.h"
#include "seed/setting_rows.h"
#include "text/fields.h"

namespace scrimp::providers {
namespace {

template <class Row>
Result<const Row*> find_row(std::span<const Row> rows, std::string_view name,
                            std::string_view kind) {
    std::vector<std::string_view> names;
    for (const Row& row : rows) {
        if (equal_but_for_case(row.name, name)) return &row;
        names.push_back(row.name);
    }
    std::string message = "'" + std::string(name) + "' is not a " + std::string(kind) +
                          suggestion(name, names) + " (known:";
    for (const std::string_view known : names) message += " " + std::string(known);
    return fail(message + ")");
}

}  // namespace

std::span<const Provider> all_providers() {
    static const auto rows = std::to_array<Provider>({
        {"dns", open_dns, false, seed::dns_rows},
        {"dummy", open_dummy},
        {"etcd", open_etcd, true, seed::etcd_rows},
        {"exec", open_exec, false, seed::exec_rows},
        {"file", open_file, true, seed::file_rows},
        {"http", open_http, true, seed::http_rows},
        {"manual", open_manual, false, seed::manual_rows},
        {"s3", open_s3, true, seed::s3_rows},
    });
    return rows;
}

std::span<const Resolver> all_resolvers() {
    static const auto rows = std::to_array<Resolver>({
        {"digitalocean", open_digitalocean_source, seed::cloud_rows},
        {"dns", open_dns_source, seed::dns_resolver_rows},
        {"dummy", open_dummy_source},
        {"ec2", open_ec2_source, seed::ec2_rows},
        {"exec", open_exec_source, seed::exec_resolver_rows},
        {"gcp", open_gcp_source, seed::cloud_rows},
        {"hetzner", open_hetzner_source, seed::cloud_rows},
        {"http", open_http_source, seed::http_resolver_rows},
        {"interface", open_interface_source, seed::interface_rows},
        {"ipv4", open_ipv4_source},
        {"ipv6", open_ipv6_source},
        {"static", open_static_source, seed::static_rows},
    });
    return rows;
}

void SeedStore::list(Listed done) {
    fetch([done = std::move(done)](Result<std::vector<Endpoint>> seeds) {
        done(std::move(seeds).map(
            [](std::vector<Endpoint>&& found) { return SeedListing{.seeds = std::move(found)}; }));
    });
}

SeedStore::Listed SeedStore::without_ages(Fetched done) {
    return [done = std::move(done)](Result<SeedListing> listing) {
        done(std::move(listing).map([](SeedListing&& found) { return std::move(found.seeds); }));
    };
}

Result<const Provider*> find_provider(std::string_view name) {
    return find_row(all_providers(), name, "provider");
}

Result<const Resolver*> find_resolver(std::string_view name) {
    return find_row(all_resolvers(), name, "resolver");
}

}  // namespace scrimp::providers
