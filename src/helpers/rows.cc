#include "helpers/rows.h"

#include <array>

#include "base/quoting.h"
#include "seed/setting_rows.h"

namespace scrimp::helpers {
namespace {

using seed::HelperAction;

struct Row {
    HelperAction action;
    std::string_view name;
    Serve* serve;
    seed::SettingRows settings;
};

const auto rows = std::to_array<Row>({
    {HelperAction::Fetch, "s3", fetch_s3, seed::s3_rows},
    {HelperAction::Publish, "s3", publish_s3, seed::s3_rows},
    {HelperAction::Fetch, "http", fetch_http, seed::http_rows},
    {HelperAction::Publish, "http", publish_http, seed::http_rows},
    {HelperAction::Fetch, "etcd", fetch_etcd, seed::etcd_rows},
    {HelperAction::Publish, "etcd", publish_etcd, seed::etcd_rows},
    {HelperAction::Fetch, "dns", fetch_dns, seed::dns_rows},
    {HelperAction::Resolve, "dns", resolve_dns, seed::dns_resolver_rows},
    {HelperAction::Resolve, "http", resolve_http, seed::http_resolver_rows},
    {HelperAction::Resolve, "ec2", resolve_ec2, seed::ec2_rows},
    {HelperAction::Resolve, "gcp", resolve_gcp, seed::cloud_rows},
    {HelperAction::Resolve, "digitalocean", resolve_digitalocean, seed::cloud_rows},
    {HelperAction::Resolve, "hetzner", resolve_hetzner, seed::cloud_rows},
});

}  // namespace

Answer serve(const seed::HelperRequest& request) {
    for (const Row& row : rows) {
        if (row.action != request.action || row.name != request.name) continue;
        const auto settings = seed::Settings::read(request.config, row.settings);
        if (!settings) return tl::unexpected(settings.error());
        return row.serve(request, *settings);
    }
    return fail("this helper cannot " + std::string(name_of(request.action)) + " " +
                in_quotes(request.name) +
                "; it and the daemon are probably of different versions: reinstall both");
}

}  // namespace scrimp::helpers
