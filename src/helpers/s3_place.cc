#include "helpers/s3_place.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/strings.h"
#include "helpers/http.h"
#include "text/url.h"

namespace scrimp::helpers {
namespace {

/// S3's own bounds of a bucket's name and of a key, the latter less what we append to it.
constexpr std::size_t bucket_chars_min = 3;
constexpr std::size_t bucket_chars_max = 63;
constexpr std::size_t key_chars_max = 1024 - 64;

constexpr std::string_view small_and_digits = "abcdefghijklmnopqrstuvwxyz0123456789";
constexpr std::string_view letters_and_digits =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

bool consists_of(std::string_view text, std::string_view allowed) {
    return text.find_first_not_of(allowed) == std::string_view::npos;
}

/// AWS's partitions, each a cloud of its own, by how the names of their regions begin; all others
/// are in the first, the American government's "us-gov-" too.
struct Partition {
    std::string_view region_prefix;
    std::string_view domain;
};
constexpr auto partitions = std::to_array<Partition>({
    {"cn-", "amazonaws.com.cn"},
    {"eusc-", "amazonaws.eu"},
    {"us-iso-", "c2s.ic.gov"},
    {"us-isob-", "sc2s.sgov.gov"},
    {"eu-isoe-", "cloud.adc-e.uk"},
    {"us-isof-", "csp.hci.ic.gov"},
});

std::string_view aws_domain_of(std::string_view region) {
    const auto found = std::ranges::find_if(partitions, [&](const Partition& partition) {
        return region.starts_with(partition.region_prefix);
    });
    return found == partitions.end() ? "amazonaws.com" : found->domain;
}

/// `host` is `domain` or lies below it.
bool lies_in(std::string_view host, std::string_view domain) {
    return host == domain ||
           (host.ends_with(domain) && host[host.size() - domain.size() - 1] == '.');
}

bool is_true(const Environment& environment, const char* variable) {
    return lower(environment(variable).value_or("")) == "true";
}

std::string aws_endpoint_of(std::string_view region, const Environment& environment) {
    std::string endpoint = "https://s3";
    if (is_true(environment, "AWS_USE_FIPS_ENDPOINT")) endpoint += "-fips";
    // The plain name has no IPv6 address.
    if (is_true(environment, "AWS_USE_DUALSTACK_ENDPOINT")) endpoint += ".dualstack";
    return endpoint.append(".").append(region).append(".").append(aws_domain_of(region));
}

/// Dashboards show endpoints to copy with the bucket behind: "https://s3.example.com/BUCKET".
std::string without_bucket_behind(std::string endpoint, std::string_view bucket) {
    endpoint = without_last_slashes(std::move(endpoint));
    const std::string ending = "/" + std::string(bucket);
    if (const auto url = split_url(endpoint); url && url->path.ends_with(ending)) {
        endpoint.resize(endpoint.size() - ending.size());
    }
    return without_last_slashes(std::move(endpoint));
}

/// Of another store than AWS; empty if none is named.
Result<std::string> read_own_endpoint(const Settings& settings, const Environment& environment,
                                      std::string_view bucket) {
    std::string named_by = "endpoint";
    std::string endpoint = settings.text("endpoint");
    const bool variables_count = !is_true(environment, "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS");
    for (const char* variable : {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}) {
        if (!endpoint.empty() || !variables_count) break;
        named_by = variable;
        endpoint = environment(variable).value_or("");
    }
    endpoint = without_bucket_behind(std::move(endpoint), bucket);
    if (!endpoint.empty() && host_of(endpoint).empty()) {
        return fail(named_by + ": must be like 'https://host:port'");
    }
    return endpoint;
}

/// AWS's is part of a host name; other stores have names like 'RegionOne', which are only signed.
Result<std::string> read_region(const Settings& settings, bool own_endpoint) {
    std::string region = settings.text("region");
    if (!own_endpoint) region = lower(region);
    if (own_endpoint && !consists_of(region, std::string(letters_and_digits) + ".-_")) {
        return fail("region: must be letters, digits, dots, hyphens and underscores");
    }
    if (!own_endpoint && !consists_of(region, std::string(small_and_digits) + "-")) {
        return fail("region: must be small letters, digits and hyphens, like 'eu-west-1'");
    }
    return region;
}

}  // namespace

Result<S3Place> read_place(const Settings& settings, const Environment& environment) {
    S3Place place;
    place.bucket = settings.text("bucket");
    // It becomes part of a host name; nothing may hide in it.
    const bool sized =
        place.bucket.size() >= bucket_chars_min && place.bucket.size() <= bucket_chars_max;
    if (!sized || !consists_of(place.bucket, std::string(letters_and_digits) + ".-_")) {
        return fail("bucket: must be 3 to 63 letters, digits, dots and hyphens");
    }
    place.key = settings.text("key");
    if (place.key.size() > key_chars_max) {
        return fail("key: must have 1 to " + std::to_string(key_chars_max) + " characters");
    }
    const auto endpoint = read_own_endpoint(settings, environment, place.bucket);
    if (!endpoint) return tl::unexpected(endpoint.error());
    const bool own_endpoint = !endpoint->empty();
    const auto region = read_region(settings, own_endpoint);
    if (!region) return tl::unexpected(region.error());
    place.region = *region;
    place.endpoint = own_endpoint ? *endpoint : aws_endpoint_of(*region, environment);
    const bool dotted = place.bucket.find('.') != std::string::npos;
    place.path_style =
        settings.is_given("path-style") ? settings.flag("path-style") : own_endpoint || dotted;
    place.ca_file = settings.text("ca-file");
    if (!own_endpoint || !lower(host_of(place.endpoint)).starts_with(lower(place.bucket) + ".")) {
        return place;
    }
    const bool is_aws = lies_in(host_of(place.endpoint), aws_domain_of(lower(place.region)));
    if (!place.path_style || is_aws) return with_bucket_in_host(std::move(place));
    place.may_name_bucket = !settings.is_given("path-style");
    return place;
}

S3Place with_bucket_in_host(S3Place place) {
    std::string_view host = place.endpoint;
    take_scheme(host);
    place.endpoint.erase(place.endpoint.size() - host.size(), place.bucket.size() + 1);
    place.path_style = false;
    place.may_name_bucket = false;
    return place;
}

std::string url_of(const S3Place& place, std::string_view key) {
    const std::string object = percent_encoded(key, true);
    if (place.path_style) {
        return place.endpoint + "/" + place.bucket + (key.empty() ? "" : "/") + object;
    }
    std::string_view host = place.endpoint;
    const std::string scheme = take_scheme(host).value_or("https");
    return scheme + "://" + place.bucket + "." + std::string(host) + "/" + object;
}

std::string list_url_of(const S3Place& place, std::string_view prefix,
                        std::string_view continuation) {
    // In the order of the alphabet: so they are signed.
    return url_of(place, "") + "?" +
           (continuation.empty() ? ""
                                 : "continuation-token=" + percent_encoded(continuation) + "&") +
           "list-type=2&max-keys=1000&prefix=" + percent_encoded(prefix);
}

bool may_redirect_to(const S3Place& place, const std::string& url) {
    if (!url.starts_with("https://") &&
        (place.endpoint.starts_with("https://") || !url.starts_with("http://"))) {
        return false;
    }
    const std::string host = host_of(url);
    const std::string endpoint = host_of(place.endpoint);
    const std::string_view aws = aws_domain_of(place.region);
    return lies_in(host, lies_in(endpoint, aws) ? aws : std::string_view(endpoint));
}

std::string own_prefix_of(const S3Place& place) {
    return place.key + ".d/";
}

std::string own_key_of(const S3Place& place, const Endpoint& balancer) {
    return own_prefix_of(place) + balancer.ip_text() + "-" + std::to_string(balancer.port) +
           ".json";
}

std::optional<Endpoint> balancer_of(const S3Place& place, std::string_view own_key) {
    constexpr std::string_view ending = ".json";
    const std::string prefix = own_prefix_of(place);
    if (!own_key.starts_with(prefix) || !own_key.ends_with(ending)) return std::nullopt;
    own_key.remove_prefix(prefix.size());
    own_key.remove_suffix(std::min(ending.size(), own_key.size()));
    const std::size_t dash = own_key.rfind('-');
    if (dash == std::string_view::npos) return std::nullopt;
    const auto port = parse_port(own_key.substr(dash + 1));
    if (!port) return std::nullopt;
    const auto balancer = parse_ip(own_key.substr(0, dash), *port);
    if (!balancer || balancer->is_unspecified()) return std::nullopt;
    return *balancer;
}

}  // namespace scrimp::helpers
