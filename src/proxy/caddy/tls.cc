#include "proxy/caddy/tls.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>

#include <fmt/format.h>

#include "proxy/generator/defaults.h"
#include "proxy/generator/names.h"
#include "service/application/option_values.h"
#include "text/json_writer.h"

namespace scrimp::proxy {
namespace {

/// From Mozilla's guideline 6.0, "intermediate". Go chooses the suites of TLS 1.3 itself.
constexpr std::string_view caddy_ciphers =
    R"(, "cipher_suites": ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", )"
    R"("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", )"
    R"("TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", )"
    R"("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", )"
    R"("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"])";

/// Caddy 2.8, the first with modules for CA files. The previous member is deprecated since then.
constexpr std::uint32_t caddy_with_authority_modules = 2'008'000;

Result<std::string> caddy_path(std::string_view key, std::string_view path) {
    constexpr std::size_t path_bytes_max = 2000;
    const bool readable = std::ranges::none_of(path, [](char c) {
        return static_cast<unsigned char>(c) < 0x20 || c == 0x7f || c == '{' || c == '}';
    });
    if (path.empty()) return fail(fmt::format("{} is empty; caddy needs it to speak TLS", key));
    if (!readable || path.size() > path_bytes_max) {
        return fail(
            fmt::format("{}: for caddy a path must have no brace, no control character and at "
                        "most {} bytes; give the file a plainer name",
                        key, path_bytes_max));
    }
    return json_string(path);
}

/// Contains the fingerprint, so that a renewal changes the text. The name is never empty.
std::string tag_of(const Certificate& certificate) {
    return "scrimp-" + certificate.name + "-" + certificate.fingerprint;
}

std::string fallback_tag(const RenderOptions& options) {
    const bool known = options.certificates && options.certificates->fallback();
    return known ? tag_of(*options.certificates->fallback()) : "scrimp-fallback";
}

Result<std::string> load_file(std::string_view keys, const std::string& chain,
                              const std::string& key, const std::string& tag) {
    const auto chain_path = caddy_path(fmt::format("{}chain-location", keys), chain);
    if (!chain_path) return tl::unexpected(chain_path.error());
    const auto key_path = caddy_path(fmt::format("{}key-location", keys), key);
    if (!key_path) return tl::unexpected(key_path.error());
    return fmt::format(R"({{"certificate": {}, "key": {}, "tags": [{}]}})", *chain_path, *key_path,
                       json_string(tag));
}

/// Marks names for which Caddy obtains the certificate itself. No file has this tag.
constexpr std::string_view automatic_tag;

bool is_automatic(const RenderOptions& options, const service::Domain& name) {
    if (!options.automatic_https || !can_be_obtained(name)) return false;
    const Certificate* const shown =
        options.certificates ? options.certificates->shown_for(name) : nullptr;
    return shown == nullptr || !shown->is_for(name);
}

/// The `automation` member of the `tls` app. Caddy obtains certificates for these names only,
/// whatever names clients request.
Result<std::string> automation(const RenderOptions& options, const std::string& names) {
    const AutomaticHttps& how = *options.automatic_https;
    std::string issuer = fmt::format(R"("module": "acme", "ca": {})", json_string(how.directory));
    if (!how.email.empty()) issuer += fmt::format(R"(, "email": {})", json_string(how.email));
    if (!how.authority_path.empty()) {
        const auto path = caddy_path("automatic-https.ca-location", how.authority_path);
        if (!path) return tl::unexpected(path.error());
        issuer += fmt::format(R"(, "trusted_roots_pem_files": [{}])", *path);
    }
    return fmt::format(
        R"("automation": {{"policies": [{{"subjects": {}, "issuers": [{{{}, "challenges": )"
        R"({{"tls-alpn": {{"disabled": true}}, "http": {{"alternate_port": {}}}}}}}]}}]}}, )",
        names, issuer, options.http_port);
}

/// The member of a policy that asks clients for a certificate; empty without authorities.
std::string client_authentication(const RenderOptions& options, std::string_view pem) {
    if (pem.empty()) return "";
    std::string trusted =
        R"("trusted_ca_certs": )" + json_strings(service::certificates_in_pem(pem));
    if (options.proxy_version >= caddy_with_authority_modules) {
        trusted = fmt::format(R"("ca": {{"provider": "inline", {}}})", trusted);
    }
    return fmt::format(R"(, "client_authentication": {{"mode": "verify_if_given", {}}})", trusted);
}

std::string policy(const RenderOptions& options, const std::string& tag, std::string_view names,
                   std::string_view client_ca = {}) {
    const bool modern = options.tls_profile == TlsProfile::Modern;
    return fmt::format(
        R"({{{}{}"alpn": ["h2", "http/1.1"], )"
        R"("protocol_min": "{}"{}{}{}}})",
        names.empty() ? "" : fmt::format(R"("match": {{"sni": {}}}, )", names),
        // Until the name has its own, any certificate lets a CDN in front pass the challenge on.
        tag == automatic_tag
            ? R"("certificate_selection": {}, )"
            : fmt::format(R"("certificate_selection": {{"any_tag": [{}]}}, )", json_string(tag)),
        modern ? "tls1.3" : "tls1.2",
        // A Caddy that supports the hybrid key exchange prefers it by default.
        options.knows_hybrid_keys ? "" : R"(, "curves": ["x25519", "secp256r1", "secp384r1"])",
        modern ? "" : caddy_ciphers, client_authentication(options, client_ca));
}

}  // namespace

Result<std::string> caddy_tls_app(const RenderOptions& options,
                                  const std::vector<service::Domain>& domains,
                                  bool resumes_sessions) {
    auto files =
        load_file("tls-", options.tls_chain_path, options.tls_key_path, fallback_tag(options));
    if (!files) return files;
    if (options.certificates) {
        for (const Certificate& each : options.certificates->all()) {
            const auto file =
                load_file(each.name + ": ", each.chain_path, each.key_path, tag_of(each));
            if (!file) return file;
            *files += ", " + *file;
        }
    }
    std::set<std::string> own;
    for (const auto& domain : domains) {
        if (is_automatic(options, domain)) own.insert(domain.text());
    }
    const std::string names = json_strings({own.begin(), own.end()});
    const auto automatic = own.empty() ? Result<std::string>() : automation(options, names);
    if (!automatic) return automatic;
    // OCSP stapling is off, so that loading a configuration needs no network.
    return fmt::format(
        R"({{"disable_ocsp_stapling": true, {}{}"certificates": {{{}"load_files": [{}]}}}})",
        resumes_sessions ? "" : R"("session_tickets": {"disabled": true}, )", *automatic,
        own.empty() ? "" : fmt::format(R"("automate": {}, )", names), *files);
}

std::string caddy_tls_policies(const RenderOptions& options,
                               const std::vector<service::Domain>& domains,
                               const ClientAuthorities& authorities) {
    const Certificates known = options.certificates ? *options.certificates : Certificates();
    // Exact names come before wildcards, since Caddy takes the first policy that matches.
    std::map<std::tuple<bool, std::string, std::string_view>, std::set<std::string>> names;
    const auto add = [&](const service::Domain& name) {
        const auto found = known.find(name);
        const std::string tag = is_automatic(options, name) ? std::string(automatic_tag)
                                : found                     ? tag_of(known.all()[*found])
                                                            : fallback_tag(options);
        const std::string_view client_ca = authorities.contains(name) ? authorities.at(name) : "";
        if (!options.certificates && tag != automatic_tag && client_ca.empty()) return;
        names[{name.text().starts_with('*'), tag, client_ca}].insert(name.text());
    };
    for (const auto& domain : domains) add(domain);
    for (const auto& [name, place] : known.names()) add(name);
    if (known.fallback()) std::ranges::for_each(known.fallback()->domains, add);
    std::string policies;
    for (const auto& [key, those] : names) {
        const auto& [is_wildcard, tag, client_ca] = key;
        policies += (policies.empty() ? "" : ", ") +
                    policy(options, tag, json_strings({those.begin(), those.end()}), client_ca);
    }
    // For handshakes without a name, or with another one. If the certificates were not read, the
    // fallback may be valid for it.
    const auto address = std::ranges::find_if(domains, is_address);
    if (!options.certificates || address != domains.end()) {
        const auto found = address == domains.end() ? std::nullopt : known.find(*address);
        policies +=
            (policies.empty() ? "" : ", ") +
            policy(options, found ? tag_of(known.all()[*found]) : fallback_tag(options), "");
    }
    // Without any policy there would be no TLS. No client requests this name.
    if (policies.empty())
        policies = policy(options, fallback_tag(options), R"(["scrimp.invalid"])");
    return "[" + policies + "]";
}

std::string caddy_backend_tls(const RenderOptions& options, const service::Options& asked) {
    const std::string file = json_string(options.backend_ca_path);
    std::string trust = R"("insecure_skip_verify": true)";
    if (asked.verify_backend.value_or(false)) {
        trust = options.proxy_version < caddy_with_authority_modules
                    ? fmt::format(R"("root_ca_pem_files": [{}])", file)
                    : fmt::format(R"("ca": {{"provider": "file", "pem_files": [{}]}})", file);
    }
    return fmt::format(R"({{"server_name": "{}", {}}})",
                       own_tls_name(asked).empty() ? "{http.request.host}" : own_tls_name(asked),
                       trust);
}

}  // namespace scrimp::proxy
