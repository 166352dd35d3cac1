// The variables of nginx-proxy.
#include "base/strings.h"
#include "service/containers/foreign_guards.h"
#include "service/containers/sites.h"

namespace scrimp::service {

namespace {

constexpr const char* verify_client_label = "com.github.nginx-proxy.nginx-proxy.ssl_verify_client";

bool is_internal(const Labels& labels) {
    return labels.contains("env.network_access") &&
           lower(trimmed(label_at(labels, "env.network_access"), "\"'")) != "external";
}

}  // namespace

std::vector<ForeignRoute> nginx_proxy_routes(const Labels& labels) {
    ForeignRoute route;
    if (is_internal(labels))
        route.guards.push_back({.label = "NETWORK_ACCESS", .key = "allow", .is_local = true});
    if (labels.contains(verify_client_label)) {
        route.guards.push_back(
            {.label = verify_client_label, .key = "client-ca", .is_local = true});
    }
    if (route.guards.empty() || labels_below(labels, "env.virtual_host").empty()) return {};
    return {route};
}

ContainerSites nginx_proxy_sites(const Labels& labels) {
    const Labels variables = labels_below(labels, "env.");
    const auto value = [&variables](std::string_view name) {
        return std::string(trimmed(label_at(variables, name), "\"'"));
    };
    if (variables.contains("virtual_host_multiports"))
        return unsupported_label("VIRTUAL_HOST_MULTIPORTS");
    if (!variables.contains("virtual_host")) return {};
    if (labels.contains(verify_client_label) && !labels.contains("scrimplb.client-ca"))
        return unsupported_label(verify_client_label);
    if (is_internal(labels) && !labels.contains("scrimplb.allow")) {
        return fail("NETWORK_ACCESS names no networks; name them in the label scrimplb.allow");
    }
    ContainerSite site{.keys = {{"domains", label_words(value("virtual_host"))}},
                       .port = value("virtual_port"),
                       .usual = UsualPort::Http};
    if (const std::string path = value("virtual_path"); !path.empty())
        site.keys["paths"] = Json::array({path});
    if (const std::string protocol = value("virtual_proto"); !protocol.empty())
        site.keys["protocol"] = protocol;
    if (const std::string destination = value("virtual_dest"); !destination.empty()) {
        if (destination != "/") return unsupported_label("VIRTUAL_DEST");
        if (site.keys.contains("paths")) site.keys["strip-prefix"] = true;
    }
    if (lower(value("hsts")) == "off") site.keys["hsts"] = false;
    if (const std::string port = value("external_https_port"); !port.empty())
        site.keys["listen-port"] = port;
    site.is_plain_too =
        !variables.contains("https_method") && !variables.contains("letsencrypt_host");
    ContainerSite plain = site;
    plain.keys["listen-port"] = "80";
    const std::string method = lower(value("https_method"));
    if (method == "nohttps") return std::vector{plain};
    return method == "noredirect" ? std::vector{site, plain} : std::vector{site};
}

}  // namespace scrimp::service
