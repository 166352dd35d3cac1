#include "proxy/nginx/tls.h"
#include "proxy/generator/login.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/lines.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/login.h"
#include "proxy/generator/names.h"
#include "proxy/generator/shared_certificates.h"
#include "proxy/nginx/comments.h"
#include "proxy/nginx/http_block.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/servers.h"

namespace scrimp::proxy {
namespace {

/// Versions in the format of NGINX_VERSION in nginx.h: 1.25.1 is 1025001.
constexpr std::uint32_t reads_at_handshakes_since = 1'015'009;
constexpr std::uint32_t rejects_handshakes_since = 1'019'004;
constexpr std::uint32_t takes_openssl_commands_since = 1'019'004;
constexpr std::uint32_t shares_header_limits_since = 1'019'007;
constexpr std::uint32_t offers_tls_1_3_since = 1'023'004;
constexpr std::uint32_t caches_certificates_since = 1'027'004;

/// Each worker keeps the chains that it has read recently. nginx does not cache encrypted keys. A
/// renewed certificate has a new file name, so an entry cannot become stale.
constexpr std::string_view certificate_cache = "ssl_certificate_cache max=100 inactive=10m;";

constexpr std::string_view certificate_words = "# Certificate ";
constexpr std::string_view fallback_words = "# Fallback certificate ";

constexpr std::string_view more_words = "# and for";

constexpr std::string_view away_words = "# Without a backend for the moment:";

/// nginx refuses a line of more than 4095 bytes, even in a comment. One more domain after this
/// limit still fits.
constexpr std::size_t facts_line_bytes = 1000;

void write_certificate(Text& text, std::string_view words, const Certificate& certificate) {
    std::string line(words);
    if (!certificate.name.empty()) line += certificate.name + " ";
    line += fmt::format("{} until {} ", certificate.fingerprint, certificate.not_after);
    if (!certificate.encrypted_copy.empty()) line += "in " + certificate.encrypted_copy + " ";
    line += "for";
    for (const service::Domain& domain : certificate.domains) {
        if (line.size() > facts_line_bytes) {
            text.line(line);
            line = more_words;
        }
        line += " " + domain.text();
    }
    text.line(line);
}

/// Reads the rest of such a `line`, and those of `text` that continue it.
bool read_facts(std::string_view line, std::string_view& text, Certificate& read) {
    read.fingerprint = take_until(line, ' ');
    if (!is_fingerprint(read.fingerprint) || take_until(line, ' ') != "until") return false;
    const std::string_view digits = take_until(line, ' ');
    std::from_chars(digits.data(), digits.data() + digits.size(), read.not_after);
    if (skip(line, "in ")) read.encrypted_copy = take_until(line, ' ');
    if (!is_fingerprint(read.encrypted_copy) || take_until(line, ' ') != "for") return false;
    while (!line.empty()) {
        auto domain = service::Domain::parse(take_until(line, ' '));
        if (!domain) return false;
        read.domains.push_back(*std::move(domain));
        if (!line.empty() || !text.starts_with(more_words)) continue;
        line = take_until(text, '\n');
        line.remove_prefix(std::min(more_words.size() + 1, line.size()));
    }
    return true;
}

/// How many labels the `*` of a domain matches.
enum class Star : std::uint8_t { One, Any };

/// Whether `domains` has the name, or a wildcard that matches it.
bool has_for(const std::set<std::string_view>& domains, std::string_view name, Star star) {
    if (domains.contains(name)) return true;
    for (auto dot = name.find('.'); dot != std::string_view::npos; dot = name.find('.', dot + 1)) {
        if (domains.contains("*" + std::string(name.substr(dot)))) return true;
        if (star == Star::One) break;
    }
    return false;
}

std::set<std::string_view> texts_of(const NginxTls::Domains& domains) {
    std::set<std::string_view> texts;
    for (const auto* domain : domains) texts.insert(domain->text());
    return texts;
}

/// The certificate of each name of a port, and the name's address in the input.
using ChosenNames = std::map<service::Domain, std::pair<NginxTls::Choice, const service::Domain*>>;

/// The names outside `claimed` that need no line, because a wildcard has the same certificate.
std::set<std::string_view> covered_by_wildcards(const ChosenNames& chosen,
                                                const std::set<std::string_view>& claimed) {
    std::set<std::string_view> covered;
    for (const auto& [name, choice] : chosen) {
        const std::string& text = name.text();
        const std::size_t dot = text.find('.');
        if (dot == std::string::npos || text.starts_with('*') || claimed.contains(text)) continue;
        const auto wildcard = service::Domain::parse("*" + text.substr(dot));
        const auto found = wildcard ? chosen.find(*wildcard) : chosen.end();
        if (found != chosen.end() && found->second.first == choice.first) covered.insert(text);
    }
    return covered;
}

/// Returns the certificates that keep a server of their own although they could share one. If not
/// all fit, only those of sites are kept: the busy ones, and then the first by name while the
/// budget lasts. A renewal does not change that order.
std::set<NginxTls::Choice> within_budget(const NginxTls& tls, const RenderOptions& options,
                                         const ChosenNames& chosen, const NginxTls::Names& names) {
    if (names.port != options.https_port) return {};
    std::set<std::pair<std::string_view, std::size_t>> candidates;
    for (const auto& [name, choice] : chosen) {
        if (choice.first && tls.choose_mapped(name) == NginxTls::by_name)
            candidates.emplace(options.certificates->all()[*choice.first].name, *choice.first);
    }
    const bool all_fit = names.own_servers + candidates.size() <= server_budget;
    const std::size_t used = names.own_servers + (all_fit ? 0 : shared_server_cost);
    std::set<NginxTls::Choice> of_sites;
    for (const NginxTls::Domains* domains : {&names.shared, &names.away}) {
        for (const service::Domain* domain : *domains) of_sites.insert(tls.choose(*domain));
    }
    std::set<NginxTls::Choice> kept;
    for (const auto& [name, certificate] : candidates) {
        if (options.busy_certificates.contains(std::string(name)) && of_sites.contains(certificate))
            kept.insert(certificate);
    }
    for (const auto& [name, certificate] : candidates) {
        if (used + kept.size() >= server_budget) break;
        if (all_fit || of_sites.contains(certificate)) kept.insert(certificate);
    }
    return kept;
}

void write_connection_lifetime(Text& text, const RenderOptions& options) {
    if (options.has_handover) return;
    if (nginx_version(options) >= nginx_keeping_idle) {
        text.line(
            fmt::format("keepalive_min_timeout {}s;", handover_time / std::chrono::seconds{1}));
    } else if (nginx_version(options) >= nginx_limiting_lifetime) {
        // An exiting worker does not end an HTTP/2 connection whose handshake overlapped the
        // reload. That connection would keep the former guards and backends for an hour.
        // A shorter time in the http block is copied, so that its removal cannot lift the limit.
        const auto shorter = nginx_http(options).short_lifetime;
        text.line(shorter ? fmt::format("keepalive_time {}ms;", shorter->count())
                          : fmt::format("keepalive_time {}s;", nginx_connection_lifetime.count()));
    }
}

/// The value of ssl_session_cache. A shared cache survives reloads, and nginx does not verify the
/// client certificate of a resumed session again. The name of the cache therefore depends on
/// `client-ca`, so that a new authority starts with an empty cache.
std::string session_cache(const service::RoutingTable& table) {
    if (has_several_client_cas(table)) return "off";
    const std::set<std::string_view> authorities = client_cas(table);
    // 10 MB hold some 40,000 sessions.
    return fmt::format("shared:scrimp_tls{}:10m",
                       authorities.empty() ? "" : "_" + fingerprint(*authorities.begin()));
}

/// Writes the settings of the profile and those for resuming sessions.
void write_tls_profile(Text& text, const RenderOptions& options, std::string_view cache) {
    if (options.tls_profile == TlsProfile::Modern) {
        text.line("ssl_protocols TLSv1.3;");
    } else {
        text.line("ssl_protocols TLSv1.2 TLSv1.3;");
        text.line(fmt::format("ssl_ciphers {};", openssl_ciphers));
    }
    text.line("ssl_prefer_server_ciphers off;");
    text.line(fmt::format("ssl_ecdh_curve {}X25519:prime256v1:secp384r1;",
                          options.knows_hybrid_keys ? openssl_hybrid_group : ""));
    // Tickets are off: nginx rotates their keys only since 1.23.
    text.line(fmt::format("ssl_session_cache {};", cache));
    text.line("ssl_session_timeout 1d;");
    text.line("ssl_session_tickets off;");
}

}  // namespace

void write_backend_protocols(Text& text, const RenderOptions& options, std::string_view module) {
    if (nginx_version(options) >= offers_tls_1_3_since) return;
    text.line(fmt::format("{}_ssl_protocols TLSv1 TLSv1.1 TLSv1.2 TLSv1.3;", module));
}

void write_backend_tls(Text& text, const RenderOptions& options, std::string_view module,
                       const service::Options& asked) {
    const auto line_of = [&](std::string_view directive, std::string_view value) {
        text.line(fmt::format("{}_ssl_{} {};", module, directive, value));
    };
    if (module == "grpc") write_backend_protocols(text, options, module);
    line_of("server_name", "on");
    line_of("name", own_tls_name(asked).empty() ? "$host" : own_tls_name(asked));
    if (!asked.verify_backend.value_or(false)) return;
    line_of("verify", "on");
    line_of("verify_depth", std::to_string(nginx_certificates_between_max));
    const std::string& bundle = options.backend_ca_path;
    if (!options.uses_ca_directory || nginx_version(options) < takes_openssl_commands_since)
        return line_of("trusted_certificate", nginx_quoted(bundle));
    // nginx would parse the whole bundle for every location. With VerifyCAPath, OpenSSL reads one
    // CA certificate when a handshake needs it, and ignores trusted_certificate. nginx still
    // requires that directive, so it names a small file that is known to exist.
    line_of("conf_command", "VerifyCAPath " + nginx_quoted(bundle.substr(0, bundle.rfind('/'))));
    line_of("trusted_certificate", nginx_quoted(options.tls_chain_path));
}

void write_away(Text& text, const std::vector<service::Domain>& names) {
    std::string line;
    for (const service::Domain& name : names) {
        if (line.empty()) line = away_words;
        line += " " + name.text();
        if (line.size() > facts_line_bytes) text.line(std::exchange(line, {}));
    }
    if (!line.empty()) text.line(line);
}

std::vector<service::Domain> read_away(std::string_view text) {
    std::vector<service::Domain> names;
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        if (!line.starts_with(away_words)) continue;
        line.remove_prefix(std::min(away_words.size() + 1, line.size()));
        while (!line.empty()) {
            if (auto name = service::Domain::parse(take_until(line, ' '))) {
                names.push_back(*std::move(name));
            }
        }
    }
    return names;
}

bool is_certificate_comment(std::string_view line) {
    return line.starts_with(certificate_words) || line.starts_with(fallback_words) ||
           line.starts_with(busy_certificate_comment) || line.starts_with(more_words) ||
           line.starts_with(handshake_sample_comment);
}

Certificates read_certificates(std::string_view text) {
    std::vector<Certificate> all;
    std::optional<Certificate> fallback;
    const std::string_view whole = text;
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        const bool is_fallback = skip(line, fallback_words);
        if (!is_fallback && !skip(line, certificate_words)) continue;
        Certificate read;
        if (!is_fallback) read.name = take_until(line, ' ');
        if (!read_facts(line, text, read)) continue;
        const std::string copy = "/" + read.name + "-" + read.fingerprint + ".pem";
        if (is_fallback) {
            if (whole.find(copy) != std::string_view::npos) read.chain_path = copy;
            fallback = std::move(read);
        } else {
            all.push_back(std::move(read));
        }
    }
    return Certificates(std::move(all), std::move(fallback));
}

Result<NginxTls> NginxTls::of(const RenderOptions& options, const service::RoutingTable& table) {
    NginxTls made(options);
    made.session_cache_ = session_cache(table);
    for (const service::Route& route : table.routes) {
        if (passes_tls(route.application))
            made.behind_stream_.insert(route.application.listen_port);
    }
    const auto quoted = [](const std::string& chain, const std::string& key) -> Result<Files> {
        auto chain_path = quote_nginx_path("the path of the TLS chain", chain);
        if (!chain_path) return tl::unexpected(chain_path.error());
        auto key_path = quote_nginx_path("the path of the TLS key", key);
        if (!key_path) return tl::unexpected(key_path.error());
        return Files{*std::move(chain_path), *std::move(key_path)};
    };
    auto fallback = quoted(options.tls_chain_path, options.tls_key_path);
    if (!fallback) return tl::unexpected(fallback.error());
    made.fallback_ = *std::move(fallback);
    if (!options.certificates) return made;
    for (const Certificate& certificate : options.certificates->all()) {
        auto files = quoted(certificate.chain_path, certificate.key_path);
        if (!files) return tl::unexpected(files.error());
        made.files_.push_back(*std::move(files));
    }
    const auto has_copy = [](const Certificate& each) { return !each.encrypted_copy.empty(); };
    if (nginx_version(options) >= reads_at_handshakes_since &&
        std::ranges::any_of(options.certificates->all(), has_copy)) {
        auto path =
            quote_nginx_path("generator-target", encrypted_copies_path(options.target_path));
        if (!path) return tl::unexpected(path.error());
        made.encrypted_path_ = path->substr(0, path->size() - 1);
    }
    return made;
}

const service::Domain* NginxTls::address_in(const Names& names) {
    const auto* const shared = first_address(names.shared);
    return shared != nullptr ? shared : first_address(names.own);
}

bool NginxTls::rejects(const Names& names) const {
    return options_.certificates && nginx_version(options_) >= rejects_handshakes_since &&
           address_in(names) == nullptr;
}

void NginxTls::write_facts(Text& text) const {
    if (!options_.certificates) return;
    if (const auto& fallback = options_.certificates->fallback()) {
        write_certificate(text, fallback_words, *fallback);
    }
    for (const Certificate& certificate : options_.certificates->all()) {
        write_certificate(text, certificate_words, certificate);
        if (options_.busy_certificates.contains(certificate.name))
            text.line(std::string(busy_certificate_comment) + certificate.name);
    }
}

NginxTls::Choice NginxTls::choose(const service::Domain& domain) const {
    return options_.certificates ? options_.certificates->find(domain) : std::nullopt;
}

NginxTls::Choice NginxTls::choose_mapped(const service::Domain& domain) const {
    const Choice own = choose(domain);
    // A longer name has no room in the map.
    const bool is_mapped = own && !encrypted_path_.empty() &&
                           !options_.certificates->all()[*own].encrypted_copy.empty() &&
                           domain.text().size() <= domain_bytes_in_default_bucket;
    return is_mapped ? by_name : own;
}

NginxTls::Choice NginxTls::choose_shared(const service::Domain& domain) const {
    const Choice own = choose(domain);
    const bool is_busy =
        own && options_.busy_certificates.contains(options_.certificates->all()[*own].name);
    return is_busy ? own : choose_mapped(domain);
}

NginxTls::Choice NginxTls::settle(Choice choice, const Domains& names) const {
    if (choice != by_name) return choice;
    const Choice first = choose(*names.front());
    const auto has_first = [&](const service::Domain* name) { return choose(*name) == first; };
    return std::ranges::all_of(names, has_first) ? first : choice;
}

void NginxTls::write_samples(Text& text, Choice choice, const Domains& sites) const {
    if (choice != by_name) return;
    for (std::size_t i = 0; i < std::min(sites.size(), handshake_samples_max); ++i) {
        if (const Choice own = choose(*sites[i]))
            text.line(std::string(handshake_sample_comment) +
                      options_.certificates->all()[*own].fingerprint);
    }
}

void NginxTls::write_map(Text& text) const {
    if (encrypted_path_.empty()) return;
    text.open(nginx_certificate_map);
    text.line("hostnames;");
    for (const auto& [name, at] : options_.certificates->names()) {
        if (choose_mapped(name) != by_name) continue;
        text.line(fmt::format("{} {};", nginx_map_key(name.text()),
                              options_.certificates->all()[at].encrypted_copy));
    }
    text.close();
}

std::vector<NginxTls::Group> NginxTls::groups(const Names& names) const {
    // Sorted by name, so that each name is in one group only.
    ChosenNames chosen;
    for (const auto* domain : names.shared) chosen.try_emplace(*domain, choose(*domain), domain);
    const auto of_others = texts_of(names.shared);
    const auto of_own = texts_of(names.own);
    const auto offer = [&](const service::Domain& name, Choice certificate) {
        const bool wanted =
            names.port == options_.https_port || has_for(of_others, name.text(), Star::One);
        // A longer name would need a larger hash bucket, and no application has it.
        const bool is_short = name.text().size() <= domain_bytes_in_default_bucket;
        // A name here would take precedence over the wildcard of an own server. nginx's `*` matches
        // any number of labels.
        if (!wanted || !is_short || has_for(of_own, name.text(), Star::Any)) {
            return;
        }
        if (std::ranges::binary_search(options_.foreign, name)) return;
        chosen.try_emplace(name, certificate, &name);
    };
    if (options_.certificates) {
        for (const auto& [name, at] : options_.certificates->names()) offer(name, at);
        // No visitor asks for the placeholder's name, so it does not justify a server.
        const auto& fallback = options_.certificates->fallback();
        if (fallback && !fallback->is_placeholder()) {
            for (const service::Domain& name : fallback->domains) offer(name, choose(name));
        }
    }
    for (const auto* domain : names.away) offer(*domain, choose(*domain));
    std::set<std::string_view> claimed = texts_of(names.closed);
    claimed.insert(of_others.begin(), of_others.end());
    const std::set<std::string_view> redundant = covered_by_wildcards(chosen, claimed);
    // Any other wildcard would take precedence over a regular expression.
    for (const auto& [name, choice] : chosen) {
        if (name.text().starts_with('*')) claimed.insert(name.text());
    }
    std::map<Choice, Group> by_certificate;
    const auto* const address = address_in(names);
    const Choice by_default = address == nullptr ? std::nullopt : choose(*address);
    const bool has_default = !rejects(names);
    std::set<Choice> unshared = within_budget(*this, options_, chosen, names);
    if (has_default) {
        by_certificate[by_default];
        unshared.insert(by_default);  // The default server also answers clients that send no name.
    }
    for (const auto& [name, choice] : chosen) {
        if (redundant.contains(name.text())) continue;
        Group& group =
            by_certificate[unshared.contains(choice.first) ? choice.first : choose_mapped(name)];
        group.names.push_back(choice.second);
        if (!has_for(claimed, name.text(), Star::Any)) group.unclaimed.insert(choice.second);
    }
    std::vector<Group> all;
    for (auto& [certificate, group] : by_certificate) {
        group.certificate = certificate;
        group.is_default = has_default && certificate == by_default;
        const auto position = group.is_default ? all.begin() : all.end();
        all.insert(position, std::move(group));
    }
    return all;
}

void NginxTls::write_rejecting_server(Text& text, const Names& names) const {
    if (!rejects(names)) return;
    open_server(text, {});
    write_listen(text, names.port, true);
    text.line("server_name _;");
    text.line("ssl_reject_handshake on;");
    // These settings apply to a handshake until nginx knows the requested name.
    write_tls_profile(text, options_, session_cache_);
    text.line("access_log off;");
    if (nginx_http(options_).links_logs) write_nginx_error_log(text, options_);
    // After a handshake for a known name, a request can still name an unknown one. Without this
    // line nginx would serve its own files.
    text.line("return 421;");
    text.close();
    text.blank();
}

void NginxTls::write_listen(Text& text, std::uint16_t port, bool is_default) const {
    const bool directive = nginx_version(options_) >= nginx_with_http2_directive;
    const std::string parameters =
        fmt::format(" ssl{}{}", directive ? "" : " http2", is_default ? " default_server" : "");
    if (behind_stream_.contains(port)) {
        write_nginx_inner_listen(text, nginx_inner_address(options_, port), parameters);
        text.line("real_ip_header proxy_protocol;");
    } else {
        write_nginx_listen(text, options_, port, parameters);
    }
    if (directive) text.line("http2 on;");
    if (nginx_version(options_) < shares_header_limits_since &&
        !nginx_http(options_).sizes_http2_fields) {
        // These match the limits of write_header_size(). nginx's own are 4 kB and 16 kB.
        text.line("http2_max_field_size 32k;");
        text.line("http2_max_header_size 128k;");
    }
}

void NginxTls::write(Text& text, Choice certificate) const {
    const std::string copy = encrypted_path_ + "/$scrimp_certificate.pem\"";
    const Files files = certificate == by_name ? Files{copy, copy}
                        : certificate          ? files_[*certificate]
                                               : fallback_;
    text.line(fmt::format("ssl_certificate {};", files.chain));
    text.line(fmt::format("ssl_certificate_key {};", files.key));
    if (certificate == by_name) {
        text.line(fmt::format("ssl_password_file {}/{}\";", encrypted_path_, password_file));
        if (nginx_version(options_) >= caches_certificates_since) text.line(certificate_cache);
    }
    write_connection_lifetime(text, options_);
    write_tls_profile(text, options_, session_cache_);
}

void NginxTls::write_for_stream(Text& text, const service::Application& application) const {
    const Choice certificate = choose(application.domains.front());
    const Files& files = certificate ? files_[*certificate] : fallback_;
    text.line(fmt::format("ssl_certificate {};", files.chain));
    text.line(fmt::format("ssl_certificate_key {};", files.key));
    // A resumed session would skip the verification of the client's certificate.
    write_tls_profile(text, options_, "off");
    write_client_verification(text, options_, application.options->client_ca, "on");
}

void write_client_verification(Text& text, const RenderOptions& options,
                               std::string_view authorities, std::string_view mode) {
    if (authorities.empty()) return;
    text.line(fmt::format("ssl_verify_client {};", mode));
    text.line(fmt::format("ssl_verify_depth {};", nginx_certificates_between_max));
    text.line(fmt::format(
        "ssl_client_certificate {};",
        nginx_quoted(extra_file_path(options.target_path, client_ca_file(authorities)))));
}

}  // namespace scrimp::proxy
