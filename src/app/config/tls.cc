#include "app/config/sections.h"

#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "app/config/config.h"
#include "app/config/fields.h"
#include "app/config/rows.h"
#include "proxy/engines.h"

namespace scrimp::app {

namespace {

constexpr std::array<std::string_view, 2> tls_profiles = {"intermediate", "modern"};

/// Caddy would replace text in braces as a placeholder.
void read_without_braces(const Setting& key, std::string& member) {
    key.into(member);
    if (member.find_first_of("{}") != std::string::npos) key.refuse("must not contain { or }");
}

void read_acme_directory(const Setting& key, proxy::AutomaticHttps& to) {
    to.directory = lets_encrypt;
    read_without_braces(key, to.directory);
    if (!to.directory.starts_with("https://"))
        key.refuse("must be a URL that begins with https://");
}

void read_eab_key_file(const Setting& key, proxy::AutomaticHttps& to) {
    key.into(to.eab_key_path);
    if (key.is_given() == to.eab_key_id.empty())
        key.refuse("must be set together with eab-key-id; set both in automatic-https, or neither");
}

constexpr auto automatic_https_table = std::to_array<KeyRow<proxy::AutomaticHttps>>({
    {"directory", takes::url, R"("https://acme-v02.api.letsencrypt.org/directory")", Shown::Host,
     Needs::Restart, "the ACME server", read_acme_directory},
    {"email", takes::text, no_default, Shown::Nothing, Needs::Restart,
     "the account's contact address, which some certificate authorities (CAs) require",
     [](const Setting& key, auto& to) { read_without_braces(key, to.email); }},
    {"ca-location", takes::text_of("path"), in_words("the system's"), Shown::All, Needs::Restart,
     "the CA certificate of your own ACME server",
     [](const Setting& key, auto& to) { read_without_braces(key, to.authority_path); }},
    {"profile", takes::text, in_words("the authority's"), Shown::All, Needs::Restart,
     "a certificate profile of the CA, such as `shortlived`; it applies to the next order",
     [](const Setting& key, auto& to) { key.into(to.profile); }},
    {"eab-key-id", takes::text, no_default, Shown::Nothing, Needs::Restart,
     "the key ID for external account binding (EAB)",
     [](const Setting& key, auto& to) { key.into(to.eab_key_id); }},
    {"eab-key-file", takes::path, no_default, Shown::All, Needs::Restart,
     "a file with the EAB HMAC key", read_eab_key_file},
});

void read_automatic_https(const Setting& key, LoadBalancerConfig& to) {
    if (Json* const object = key.fields.object(key.spec.name)) {
        read_object(automatic_https_table, *object, key, to.render.automatic_https.emplace());
        to.challenges.answers_own = true;
    }
}

/// A proxy that finds the key by the path of the chain could not use the usual default.
void read_key_location(const Setting& key, LoadBalancerConfig& to) {
    const proxy::Generator* const row = proxy::find_generator(to.generator);
    if (row != nullptr && row->finds_key && to.render.tls_chain_path == default_chain_path) {
        to.render.tls_key_path = to.render.tls_chain_path + ".key";
    }
    key.into(to.render.tls_key_path);
}

constexpr auto tls_table = std::to_array<BalancerRow>({
    {"tls-chain-location", takes::path, R"("/etc/ssl/chain.pem")", Shown::All, Needs::Restart,
     "the fallback certificate chain; if the file is missing, a self-signed certificate is used",
     [](const Setting& key, auto& to) { key.into(to.render.tls_chain_path); }},
    {"tls-key-location", takes::path, R"("/etc/ssl/key.pem")", Shown::All, Needs::Restart,
     "the fallback certificate's key", read_key_location},
    {"automatic-https", takes::object([] { return specs_of(automatic_https_table); }), no_default,
     Shown::All, Needs::Restart, "obtain certificates [with ACME](certificates.md#acme-settings)",
     read_automatic_https},
    {"certificate-directory", takes::path, no_default, Shown::All, Needs::Restart,
     "a directory with [your own certificates](certificates.md#certificate-files). Requires "
     "`state-dir`",
     [](const Setting& key, auto& to) { key.into(to.tls.certificate_directory); }},
    {"backend-ca-location", takes::path, R"("/etc/ssl/certs/ca-certificates.crt")", Shown::All,
     Needs::Restart, "the CA certificates (PEM) for `verify-backend`",
     [](const Setting& key, auto& to) { key.into(to.render.backend_ca_path); }},
    {"tls-profile", takes::word(tls_profiles), R"("intermediate")", Shown::All, Needs::Restart,
     "the [TLS profile](certificates.md#protocols-and-cipher-suites)",
     [](const Setting& key, auto& to) { key.into(to.render.tls_profile, "is not a profile"); }},
});

void check_automatic_https(Fields& fields, const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    if (!given.render.automatic_https) return;
    constexpr const char* key = "load-balancer-config";
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    if (row != nullptr && !row->serves_generation) {
        const auto is_proxy = [](const proxy::Generator& each) { return each.serves_generation; };
        fields.refuse_below(key, "automatic-https: does not work with the generator " +
                                     given.generator + ", only with " +
                                     proxy::generator_names(is_proxy) +
                                     "; have an ACME client get certificates (docs/tls.md)");
    }
    if (orders_certificates(given) && config.state_dir.empty()) {
        fields.refuse_below(key,
                            "automatic-https: needs a state-dir, for the account and its orders");
    }
    if (given.render.http_port == 0) {
        fields.refuse_below(key,
                            "automatic-https: needs an http-port, which receives the ACME "
                            "challenges sent to port 80");
    }
}

}  // namespace

std::span<const BalancerRow> tls_rows() {
    return tls_table;
}

bool orders_certificates(const LoadBalancerConfig& given) {
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    const auto& https = given.render.automatic_https;
    return https && row != nullptr &&
           (!row->obtains_certificates || !given.rollout.activation_socket.empty() ||
            !given.public_dns.zone.provider.empty() || !https->profile.empty() ||
            !https->eab_key_id.empty());
}

void check_tls(Fields& fields, const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    check_automatic_https(fields, config);
    if (given.tls.certificate_directory.empty()) return;
    constexpr const char* key = "load-balancer-config";
    if (config.state_dir.empty()) {
        fields.refuse_below(key,
                            "certificate-directory: needs a state-dir, where the proxy finds a "
                            "copy of each certificate with its key");
    }
}

}  // namespace scrimp::app
