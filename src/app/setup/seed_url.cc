#include "app/setup/seed_url.h"

#include <cstdlib>
#include <utility>

#include "app/cluster/grant.h"
#include "app/setup/command_options.h"
#include "base/endpoint.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "seed/document.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

Json provider_entry(const char* name, Json settings) {
    return {{"provider", name}, {"provider-config", std::move(settings)}};
}

Result<Json> s3_entry(const std::string& bucket, Json settings) {
    settings["bucket"] = bucket;
    for (const char* const variable : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
        const char* const region = std::getenv(variable);
        if (region != nullptr && *region != '\0') settings.emplace("region", region);
    }
    if (!settings.contains("region")) {
        const auto region = ask_person("The region of the bucket " + bucket + ":");
        if (!region) {
            return fail("--seeds: the bucket's region is not known: write 's3://" + bucket +
                        "?region=eu-west-1', or set AWS_REGION");
        }
        settings["region"] = *region;
    }
    return provider_entry("s3", std::move(settings));
}

}  // namespace

Result<Json> settings_of_query(std::string_view query) {
    Json settings = Json::object();
    while (!query.empty()) {
        std::string_view pair = take_until(query, '&');
        const std::string key = lower(take_until(pair, '='));
        if (!settings.emplace(key, pair).second) return fail(in_quotes(key) + " is given twice");
    }
    return settings;
}

Result<Json> provider_of_url(const std::string& typed, bool is_balancer) {
    const std::string_view url = trimmed(typed);
    std::string_view query = url;
    const std::string scheme = take_scheme(query).value_or("");
    if (scheme == "http" || scheme == "https") {
        return provider_entry(
            "http", is_balancer ? Json{{"url", url}, {"publish", true}} : Json{{"url", url}});
    }
    std::string_view path = take_until(query, '?');
    const Result<Json> given = settings_of_query(query);
    if (!given) return fail("--seeds: " + given.error().message);
    Json settings = *given;
    if (path.starts_with('/') && (scheme.empty() || scheme == "file")) {
        settings["path"] = path;
        return provider_entry("file", std::move(settings));
    }
    const std::string host(take_until(path, '/'));
    if (!path.empty()) settings["key"] = path;
    if (scheme == "s3") return s3_entry(host, std::move(settings));
    if (scheme == "etcd" || scheme == "etcd+https") {
        settings["endpoints"] = Json::array({(scheme == "etcd" ? "http://" : "https://") + host});
        return provider_entry("etcd", std::move(settings));
    }
    if (!scheme.empty() && scheme != "dns") {
        return fail("--seeds: " + in_quotes(scheme) +
                    " is not a supported seed provider. Use s3://BUCKET, " +
                    "https://…, etcd://HOST:PORT, a path, a DNS name or an address");
    }
    if (const auto node = parse_ip(host, seed::port_default)) return manual_provider(*node);
    if (const auto node = parse_endpoint(host)) return manual_provider(*node);
    std::string_view port = host;
    settings["name"] = take_until(port, ':');
    if (!port.empty()) settings["port"] = port;
    return provider_entry("dns", std::move(settings));
}

}  // namespace scrimp::app
