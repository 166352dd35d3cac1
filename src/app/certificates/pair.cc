#include "app/certificates/pair.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <mbedtls/error.h>
#include <mbedtls/oid.h>
#include <mbedtls/pk.h>
#include <mbedtls/x509_crt.h>

#include "base/bytes.h"
#include "base/strings.h"
#include "proxy/generator/generator.h"
#include "runtime/host/files.h"
#include "runtime/keys/mbed.h"
#include "runtime/keys/signing_key.h"
#include "text/edited_text.h"

namespace scrimp::app {
namespace {

/// Names of authorities are shorter than 100 bytes.
constexpr std::size_t name_bytes_max = 200;

using runtime::pem_data;

class Chain {
  public:
    Chain() { mbedtls_x509_crt_init(&first_); }
    ~Chain() { mbedtls_x509_crt_free(&first_); }
    Chain(const Chain&) = delete;
    Chain& operator=(const Chain&) = delete;
    mbedtls_x509_crt& first() { return first_; }

  private:
    mbedtls_x509_crt first_;
};

/// Whether the error means an unsupported algorithm. mbed TLS combines two codes in one number;
/// this compares the upper one.
bool is_about_kind(int code) {
    const int upper = -(-code & 0xff80);
    return upper == MBEDTLS_ERR_X509_UNKNOWN_SIG_ALG || upper == MBEDTLS_ERR_PK_UNKNOWN_PK_ALG ||
           upper == MBEDTLS_ERR_PK_UNKNOWN_NAMED_CURVE || upper == MBEDTLS_ERR_X509_INVALID_ALG;
}

Result<void> parse(const std::string& text, Chain& chain) {
    if (text.find("-----BEGIN CERTIFICATE-----") == std::string::npos) {
        return fail("contains no PEM certificate");
    }
    const int code = mbedtls_x509_crt_parse(&chain.first(), pem_data(text), text.size() + 1);
    if (code == 0) return {};
    if (code > 0) return fail("holds a certificate that cannot be read");
    return fail(is_about_kind(code) ? "is of an unsupported type; use RSA or ECDSA"
                                    : "is not a PEM certificate, or is damaged");
}

std::int64_t unix_seconds_of(const mbedtls_x509_time& time) {
    const std::chrono::year_month_day day{std::chrono::year{time.year},
                                          std::chrono::month{static_cast<unsigned>(time.mon)},
                                          std::chrono::day{static_cast<unsigned>(time.day)}};
    const auto days = std::chrono::sys_days{day}.time_since_epoch();
    return (days + std::chrono::hours{time.hour} + std::chrono::minutes{time.min} +
            std::chrono::seconds{time.sec})
        .count();
}

/// The domain that an alternative name stands for: a name of DNS, or an IPv4 address, which is a
/// domain here too.
std::string domain_text(const mbedtls_x509_buf& name) {
    constexpr int dns_name = MBEDTLS_ASN1_CONTEXT_SPECIFIC | 2;
    constexpr int ip_address = MBEDTLS_ASN1_CONTEXT_SPECIFIC | 7;
    if (name.tag == dns_name) return {reinterpret_cast<const char*>(name.p), name.len};
    if (name.tag != ip_address) return {};
    const auto address = endpoint_from_bytes(std::as_bytes(std::span(name.p, name.len)), 0);
    return address && address->is_ipv4() ? address->ip_text() : "";
}

bool is_same_name(const mbedtls_x509_buf& a, const mbedtls_x509_buf& b) {
    return std::ranges::equal(std::span(a.p, a.len), std::span(b.p, b.len));
}

/// The common name if there is one, else the whole name: "Example CA 3" or "C=US, O=Example".
std::string name_text(const mbedtls_x509_name& name) {
    for (const mbedtls_x509_name* at = &name; at != nullptr; at = at->next) {
        if (MBEDTLS_OID_CMP(MBEDTLS_OID_AT_CN, &at->oid) != 0) continue;
        return readable({reinterpret_cast<const char*>(at->val.p), at->val.len}, name_bytes_max);
    }
    std::array<char, name_bytes_max> text{};
    const int size = mbedtls_x509_dn_gets(text.data(), text.size(), &name);
    return size > 0 ? readable({text.data(), static_cast<std::size_t>(size)}, name_bytes_max)
                    : "an authority without a name";
}

std::string missing_issuer(const mbedtls_x509_crt& first) {
    if (is_same_name(first.issuer_raw, first.subject_raw)) return "";
    for (const mbedtls_x509_crt* at = first.next; at != nullptr; at = at->next) {
        if (is_same_name(first.issuer_raw, at->subject_raw)) return "";
    }
    return name_text(first.issuer);
}

std::string_view bytes_of(const mbedtls_x509_buf& field) {
    return {reinterpret_cast<const char*>(field.p), field.len};
}

/// RFC 9773, section 4.1. mbed TLS 2.28 does not parse the authority's key identifier. That is the
/// first member of a sequence in the extension's octet string.
std::string renewal_id_of(const mbedtls_x509_crt& certificate) {
    constexpr std::string_view extension = "\x06\x03\x55\x1d\x23";
    std::string_view rest = bytes_of(certificate.v3_ext);
    const std::size_t at = rest.find(extension);
    if (at == std::string_view::npos) return "";
    rest.remove_prefix(at + extension.size());
    constexpr std::size_t heads_bytes = 6;
    if (rest.size() < heads_bytes || rest[0] != '\x04' || rest[4] != '\x80') return "";
    return base64url(rest.substr(heads_bytes, static_cast<unsigned char>(rest[5]))) + "." +
           base64url(bytes_of(certificate.serial));
}

/// Looks for the extension "basicConstraints = CA:FALSE". mbed TLS 3 keeps the parsed flag private.
bool states_no_ca(const mbedtls_x509_crt& certificate) {
    constexpr std::string_view extension{"\x06\x03\x55\x1d\x13\x04\x02\x30\x00", 9};
    return bytes_of(certificate.v3_ext).find(extension) != std::string_view::npos;
}

CertificateResult<CertificateFacts> facts_of(const mbedtls_x509_crt& certificate) {
    CertificateFacts facts{.not_after = unix_seconds_of(certificate.valid_to),
                           .domains = {},
                           .missing_issuer = missing_issuer(certificate),
                           .not_before = unix_seconds_of(certificate.valid_from),
                           .renewal_id = renewal_id_of(certificate),
                           .is_end_entity = states_no_ca(certificate)};
    for (const mbedtls_x509_sequence* at = &certificate.subject_alt_names; at != nullptr;
         at = at->next) {
        auto domain = service::Domain::parse(domain_text(at->buf));
        if (domain) facts.domains.push_back(*std::move(domain));
    }
    if (facts.domains.empty()) {
        return tl::unexpected(CertificateError({"names no domain (subjectAltName)"}, true));
    }
    std::ranges::sort(facts.domains);
    const auto repeated = std::ranges::unique(facts.domains);
    facts.domains.erase(repeated.begin(), repeated.end());
    return facts;
}

Result<void> parse(const std::string& text, runtime::MbedKey& key) {
    const int code = key.parse(text);
    if (code == 0) return {};
    if (code == MBEDTLS_ERR_PK_PASSWORD_REQUIRED || code == MBEDTLS_ERR_PK_PASSWORD_MISMATCH) {
        return fail("has a password-protected key; remove the password");
    }
    return fail(is_about_kind(code) ? "has a key of an unsupported type; use RSA or ECDSA"
                                    : "has a key that is damaged or not in PEM format");
}

}  // namespace

CertificateResult<CertificateFacts> read_chain(const std::string& text) {
    Chain chain;
    if (const auto parsed = parse(text, chain); !parsed) return tl::unexpected(parsed.error());
    return facts_of(chain.first());
}

bool needs_no_check(const std::string& text) {
    constexpr std::size_t curve_bits = 256;
    constexpr std::size_t rsa_bits_least = 2048;
    const auto is_ec = [](const mbedtls_x509_crt& each) {
        return mbedtls_pk_get_type(&each.pk) == MBEDTLS_PK_ECKEY;
    };
    Chain chain;
    if (!parse(text, chain) || !is_ec(chain.first()) ||
        mbedtls_pk_get_bitlen(&chain.first().pk) != curve_bits)
        return false;
    for (const mbedtls_x509_crt* at = &chain.first(); at != nullptr; at = at->next) {
        mbedtls_md_type_t hash = MBEDTLS_MD_NONE;
        mbedtls_pk_type_t signer = MBEDTLS_PK_NONE;
        mbedtls_oid_get_sig_alg(&at->sig_oid, &hash, &signer);
        const bool is_strong =
            hash == MBEDTLS_MD_SHA256 || hash == MBEDTLS_MD_SHA384 || hash == MBEDTLS_MD_SHA512;
        if (!is_strong ||
            mbedtls_pk_get_bitlen(&at->pk) < (is_ec(*at) ? curve_bits : rsa_bits_least))
            return false;
    }
    return true;
}

CertificateResult<CertificateFacts> read_pair(const std::string& chain_text,
                                              const std::string& key_text) {
    Chain chain;
    if (const auto parsed = parse(chain_text, chain); !parsed) {
        return tl::unexpected(parsed.error());
    }
    runtime::MbedKey key;
    if (const auto parsed = parse(key_text, key); !parsed) return tl::unexpected(parsed.error());
    if (runtime::call_with_random(mbedtls_pk_check_pair, &chain.first().pk, &key.get()) != 0) {
        return fail("has a key that does not match it");
    }
    return facts_of(chain.first());
}

namespace {

constexpr std::string_view certificate_label = "CERTIFICATE";

/// In the order in which mbed TLS tries them.
constexpr std::array<std::string_view, 3> key_labels = {"RSA PRIVATE KEY", "EC PRIVATE KEY",
                                                        "PRIVATE KEY"};

constexpr std::size_t line_characters = 64;

std::string first_line(std::string_view label) {
    return "-----BEGIN " + std::string(label) + "-----";
}

std::string last_line(std::string_view label) {
    return "-----END " + std::string(label) + "-----";
}

/// Returns the content of the next block with this label and moves `text` behind it. Empty if there
/// is no complete block; `text` is unchanged then.
std::optional<std::string_view> take_block(std::string_view& text, std::string_view label) {
    const std::string begin = first_line(label);
    const std::string end = last_line(label);
    const std::size_t from = text.find(begin);
    if (from == std::string_view::npos) return std::nullopt;
    const std::size_t to = text.find(end, from);
    if (to == std::string_view::npos) return std::nullopt;
    const std::string_view body = text.substr(from + begin.size(), to - from - begin.size());
    text.remove_prefix(to + end.size());
    return body;
}

void write_block(std::string& text, std::string_view label, std::string_view body) {
    text.append(first_line(label));
    std::size_t written = 0;
    for (const char c : body) {
        if (c == '\n' || c == '\r' || c == ' ' || c == '\t') continue;
        if (written++ % line_characters == 0) text += '\n';
        text += c;
    }
    text.append("\n").append(last_line(label)).append("\n");
}

/// Reads a file of PEM in any encoding that editors save, or one certificate in DER, as Windows
/// exports it.
Result<Secret> read_pem(const std::string& path, std::size_t bytes_max) {
    auto read = runtime::read_secret(path, bytes_max);
    if (!read) return tl::unexpected(read.error());
    if (!*read) return fail(path + " is not there");
    const std::string& bytes = (**read).text();
    constexpr std::string_view der_start = "\x30\x82";
    if (bytes.starts_with(der_start)) {
        std::string pem;
        write_block(pem, certificate_label, base64_encode(bytes));
        return Secret(std::move(pem));
    }
    auto text = decode_text(bytes);
    if (!text) return fail(path + " " + text.error().message);
    return Secret(*std::move(text));
}

tl::unexpected<CertificateError> error_in(const std::string& path, CertificateError error) {
    error.message = path + " " + error.message;
    return tl::unexpected(std::move(error));
}

/// Messages of errno without their first letter, whose case differs between programs.
constexpr std::array<std::string_view, 6> unread_words = {
    "o such file",           "ermission denied",  "oo many open files",
    "annot allocate memory", "nput/output error", "ot a directory"};

constexpr std::array<std::string_view, 3> warning_words = {"[warn]", "[WARNING]", "[notice]"};

template <std::size_t Count>
bool has_any(std::string_view line, const std::array<std::string_view, Count>& words) {
    return std::ranges::any_of(
        words, [line](auto word) { return line.find(word) != std::string_view::npos; });
}

/// Returns OpenSSL's reason, "ee key too small" in `(SSL: error:0A00018F:SSL routines::ee key too
/// small)`. If there is none, returns the sentence that contains the path.
std::string reason_in(std::string_view line, std::size_t path_at) {
    constexpr std::string_view before_reason = "::";
    if (const auto at = line.rfind(before_reason); at != std::string_view::npos && at > path_at) {
        const std::string_view reason = line.substr(at + before_reason.size());
        return std::string(reason.substr(0, reason.find(')')));
    }
    const auto colon = line.rfind(": ", path_at);
    return std::string(colon == std::string_view::npos ? line : line.substr(colon + 2));
}

}  // namespace

proxy::Certificate described(const std::string& name, CertificateFacts facts,
                             std::string_view chain) {
    return {.name = name,
            .chain_path = {},
            .key_path = {},
            .fingerprint = proxy::fingerprint(chain).substr(0, proxy::certificate_digits),
            .not_after = facts.not_after,
            .domains = std::move(facts.domains),
            .missing_issuer = std::move(facts.missing_issuer),
            .not_before = facts.not_before,
            .renewal_id = std::move(facts.renewal_id)};
}

ReadCertificate make_placeholder() {
    const auto key = runtime::SigningKey::generate();
    std::string chain;
    write_block(chain, certificate_label,
                base64_encode(key.certificate_for(proxy::placeholder_domain)));
    return {.certificate = described("", read_chain(chain).value(), chain),
            .both = clean_pair(chain, key.pem().text())};
}

CertificateResult<ReadCertificate> read_certificate(const std::string& name,
                                                    const std::string& chain_path,
                                                    const std::string& key_path) {
    const auto chain = read_pem(chain_path, chain_bytes_max);
    if (!chain) return tl::unexpected(chain.error());
    const auto key = read_pem(key_path, chain_path == key_path ? chain_bytes_max : key_bytes_max);
    if (!key) return tl::unexpected(key.error());
    auto facts = read_pair(chain->text(), key->text());
    if (!facts) return error_in(chain_path, facts.error());
    const auto clean = clean_certificates(chain->text());
    if (!clean) return fail(chain_path + " " + clean.error().message);
    return ReadCertificate{.certificate = described(name, *std::move(facts), *clean),
                           .both = clean_pair(*clean, key->text())};
}

CertificateResult<proxy::Certificate> read_certificate_alone(const std::string& name,
                                                             const std::string& chain_path) {
    const auto chain = read_pem(chain_path, chain_bytes_max);
    if (!chain) return tl::unexpected(chain.error());
    auto facts = read_chain(chain->text());
    if (!facts) return error_in(chain_path, facts.error());
    return described(name, *std::move(facts), chain->text());
}

PemContents contents_of_pem(const std::string& path) {
    const auto text = read_pem(path, chain_bytes_max);
    if (!text) return PemContents::Other;
    if (holds_pair(text->text())) return PemContents::Pair;
    return read_chain(text->text()) ? PemContents::Site : PemContents::Other;
}

Result<std::string> clean_certificates(std::string_view text) {
    std::string clean;
    while (const auto body = take_block(text, certificate_label)) {
        constexpr std::string_view base64_and_spaces =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/= \t\r\n";
        if (body->find_first_not_of(base64_and_spaces) != std::string_view::npos)
            return fail("has a damaged certificate");
        write_block(clean, certificate_label, *body);
    }
    if (text.find(first_line(certificate_label)) != std::string_view::npos) {
        return fail("ends in the middle of a certificate");
    }
    return clean;
}

Secret clean_pair(std::string_view certificates, std::string_view key_text) {
    std::string both;
    // Reserved at once, since a string that grows leaves parts of the key in memory. Twice the
    // key's length allows for a line break after each character.
    both.reserve(certificates.size() + 2 * key_text.size() + 1);
    both.append(certificates).append("\n");
    for (const std::string_view label : key_labels) {
        std::string_view rest = key_text;
        if (const auto body = take_block(rest, label)) {
            write_block(both, label, *body);
            break;
        }
    }
    return Secret(std::move(both));
}

bool holds_pair(std::string_view text) {
    return text.find(first_line(certificate_label)) != std::string_view::npos &&
           text.find("PRIVATE KEY-----") != std::string_view::npos;
}

std::optional<CertificateRefusal> find_refusal(std::string_view path, std::string_view said) {
    while (!path.empty() && !said.empty()) {
        const std::string_view line = said.substr(0, said.find('\n'));
        said.remove_prefix(std::min(line.size() + 1, said.size()));
        const std::size_t at = line.find(path);
        if (at == std::string_view::npos || has_any(line, warning_words)) continue;
        return CertificateRefusal{.reason = reason_in(line, at),
                                  .is_unread = has_any(line, unread_words)};
    }
    return std::nullopt;
}

}  // namespace scrimp::app
