#include "app/config/sections.h"

#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "app/config/config.h"
#include "app/config/fields.h"
#include "proxy/engines.h"

namespace scrimp::app {

namespace {

std::optional<proxy::AutomaticHttps> read_automatic_https(Fields& balancer_config,
                                                          const std::string& file,
                                                          Mistakes& mistakes) {
    constexpr const char* key = "automatic-https";
    Json* const object = balancer_config.object(key);
    if (object == nullptr) return std::nullopt;
    Fields fields(*object, file, "load-balancer-config.automatic-https.", mistakes);
    // Caddy would replace text in braces as a placeholder.
    const auto plain = [&fields](std::string_view name, std::string fallback) {
        const std::string text = fields.trimmed_text(name).value_or("");
        if (text.find_first_of("{}") != std::string::npos) {
            fields.refuse(name, "must have no brace");
        }
        return text.empty() ? std::move(fallback) : text;
    };
    proxy::AutomaticHttps read;
    read.directory = plain("directory", "https://acme-v02.api.letsencrypt.org/directory");
    read.email = plain("email", "");
    read.authority_path = plain("ca-location", "");
    if (!read.directory.starts_with("https://")) {
        fields.refuse("directory", "must be a URL that begins with https://");
    }
    fields.refuse_unknown();
    return read;
}

void check_automatic_https(Fields& fields, const LoadBalancerConfig& given) {
    if (!given.tls.automatic_https) return;
    constexpr const char* key = "load-balancer-config";
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    if (row != nullptr && !row->obtains_certificates) {
        const auto obtains = [](const proxy::Generator& each) { return each.obtains_certificates; };
        fields.refuse_below(
            key, "automatic-https: " + given.generator + " gets no certificates itself, " +
                     proxy::generator_names(obtains) +
                     " does; have an ACME client get them (docs/tls.md) and name its directory in "
                     "certificate-directory");
    }
    if (given.http_port == 0) {
        fields.refuse_below(key,
                            "automatic-https: needs an http-port, which receives the ACME "
                            "challenges sent to port 80");
    }
}

}  // namespace

TlsSettings read_tls(Fields& fields, const std::string& file, Mistakes& mistakes) {
    TlsSettings read;
    read.automatic_https = read_automatic_https(fields, file, mistakes);
    read.certificate_directory = fields.text("certificate-directory").value_or("");
    const std::string authorities = fields.text("backend-ca-location").value_or("");
    if (!authorities.empty()) read.backend_ca_location = authorities;
    constexpr std::array<std::string_view, 2> profiles = {"intermediate", "modern"};
    const std::string profile = fields.word("tls-profile", profiles).value_or("");
    if (profile == "modern") {
        read.profile = proxy::TlsProfile::Modern;
    } else if (!profile.empty() && profile != "intermediate") {
        fields.refuse("tls-profile", "'" + profile + "' is not a profile" +
                                         suggestion(profile, {"intermediate", "modern"}) +
                                         " (known: intermediate modern)");
    }
    return read;
}

void check_tls(Fields& fields, const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    check_automatic_https(fields, given);
    if (given.tls.certificate_directory.empty()) return;
    constexpr const char* key = "load-balancer-config";
    if (config.state_dir.empty()) {
        fields.refuse_below(key,
                            "certificate-directory: needs a state-dir, where the proxy finds a "
                            "copy of each certificate with its key");
    }
    if (!given.rollout.activation_socket.empty()) {
        fields.refuse_below(
            key,
            "certificate-directory: cannot be combined with activation-socket: a daemon "
            "that is not root should not read keys, and the helper accepts only tls-key-location");
    }
}

}  // namespace scrimp::app
