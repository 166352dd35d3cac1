#include "runtime/keys/signing_key.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <type_traits>

#include <mbedtls/ecdsa.h>

#include "base/assert.h"
#include "base/sha256.h"
#include "runtime/host/files.h"
#include "runtime/keys/mbed.h"

namespace scrimp::runtime {
namespace {

constexpr std::size_t coordinate_bytes = 32;
/// Room for a key in PEM, its public part, or a signature.
constexpr std::size_t encoded_bytes_max = 2048;
using Encoded = std::array<unsigned char, encoded_bytes_max>;

enum class Tag : std::uint8_t {
    Integer = 0x02,
    Bits = 0x03,
    Octets = 0x04,
    Identifier = 0x06,
    Text = 0x0c,
    Time = 0x17,
    Sequence = 0x30,
    Set = 0x31,
    DnsName = 0x82,
    First = 0xa0,   ///< The version of a certificate; the attributes of a request.
    Fourth = 0xa3,  ///< The extensions of a certificate.
};

/// `content` has less than 64 kB.
std::string der(Tag tag, std::string_view content) {
    const std::size_t size = content.size();
    std::string bytes(1, static_cast<char>(tag));
    if (size > 0x7f) bytes += size > 0xff ? '\x82' : '\x81';
    if (size > 0xff) bytes += static_cast<char>(size >> 8);
    return bytes.append(1, static_cast<char>(size & 0xff)).append(content);
}

std::string sequence(std::string_view content) {
    return der(Tag::Sequence, content);
}

std::string ecdsa_with_sha256() {
    return sequence(der(Tag::Identifier, "\x2a\x86\x48\xce\x3d\x04\x03\x02"));
}

/// The extensions: subjectAltName alone.
std::string extensions_for(std::string_view domain) {
    return sequence(sequence(der(Tag::Identifier, "\x55\x1d\x11") +
                             der(Tag::Octets, sequence(der(Tag::DnsName, domain)))));
}

/// Version 3 of mbed TLS takes the size of the room for the signature too.
template <class Function>
int sign_digest(Function* sign, mbedtls_pk_context* key, const std::string& digest, Encoded& out,
                std::size_t* size) {
    const auto call = [&](auto... room) {
        return sign(key, MBEDTLS_MD_SHA256, pem_data(digest), digest.size(), out.data(), room...,
                    size, mbed_random, nullptr);
    };
    if constexpr (std::is_invocable_v<Function*, mbedtls_pk_context*, mbedtls_md_type_t,
                                      unsigned char*, std::size_t, unsigned char*, std::size_t*,
                                      decltype(&mbed_random), void*>) {
        return call();
    } else {
        return call(out.size());
    }
}

}  // namespace

SigningKey::SigningKey() : key_(std::make_shared<MbedKey>()) {}

SigningKey SigningKey::generate() {
    SigningKey made;
    mbedtls_pk_context& key = made.key_->get();
    SCRIMP_ASSERT(mbedtls_pk_setup(&key, mbedtls_pk_info_from_type(MBEDTLS_PK_ECKEY)) == 0);
    SCRIMP_ASSERT(mbedtls_ecp_gen_key(MBEDTLS_ECP_DP_SECP256R1, mbedtls_pk_ec(key), mbed_random,
                                      nullptr) == 0);
    return made;
}

Result<SigningKey> SigningKey::read_or_make(const std::string& path) {
    const auto text = read_secret(path, encoded_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (!*text) {
        SigningKey made = generate();
        return replace_private_file(path, made.pem().text()).map([&] { return made; });
    }
    SigningKey read;
    const mbedtls_pk_context& key = read.key_->get();
    if (read.key_->parse((**text).text()) != 0 || mbedtls_pk_get_type(&key) != MBEDTLS_PK_ECKEY ||
        mbedtls_pk_get_bitlen(&key) != 8 * coordinate_bytes) {
        return fail(path + " is not a P-256 key in PEM format: restore it, or remove it");
    }
    return read;
}

Secret SigningKey::pem() const {
    Encoded out{};
    SCRIMP_ASSERT(mbedtls_pk_write_key_pem(&key_->get(), out.data(), out.size()) == 0);
    Secret text(std::string(out.begin(), std::ranges::find(out, 0)));
    explicit_bzero(out.data(), out.size());
    return text;
}

std::string SigningKey::public_der() const {
    Encoded out{};
    const int size = mbedtls_pk_write_pubkey_der(&key_->get(), out.data(), out.size());
    SCRIMP_ASSERT(size > 0);
    return {out.end() - size, out.end()};
}

std::string SigningKey::point() const {
    const std::string whole = public_der();
    return whole.substr(whole.size() - 2 * coordinate_bytes);
}

std::string SigningKey::signature_der(std::string_view message) const {
    Encoded out{};
    std::size_t size = 0;
    SCRIMP_ASSERT(sign_digest(mbedtls_pk_sign, &key_->get(), sha256(message), out, &size) == 0);
    return {out.data(), out.data() + size};
}

std::string SigningKey::sign(std::string_view message) const {
    // A sequence of two integers. Each has a tag and a length of one byte.
    const std::string both = signature_der(message);
    std::string signature;
    for (std::string_view rest = std::string_view(both).substr(2); !rest.empty();) {
        const std::size_t size = static_cast<unsigned char>(rest[1]);
        const std::string padded = std::string(coordinate_bytes, '\0').append(rest.substr(2, size));
        signature.append(padded, size);
        rest.remove_prefix(2 + size);
    }
    return signature;
}

std::string SigningKey::with_signature(const std::string& content) const {
    return sequence(content + ecdsa_with_sha256() + der(Tag::Bits, '\0' + signature_der(content)));
}

std::string SigningKey::request_for(std::string_view domain) const {
    const std::string wish = der(Tag::Identifier, "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x0e") +
                             der(Tag::Set, extensions_for(domain));
    return with_signature(sequence(der(Tag::Integer, std::string(1, '\0')) + sequence("") +
                                   public_der() + der(Tag::First, sequence(wish))));
}

std::string SigningKey::certificate_for(std::string_view domain) const {
    const std::string name = sequence(
        der(Tag::Set, sequence(der(Tag::Identifier, "\x55\x04\x03") + der(Tag::Text, domain))));
    // Firefox refuses two certificates with the same issuer and serial number.
    const std::string serial = '\x01' + point().substr(0, 8);
    return with_signature(
        sequence(der(Tag::First, der(Tag::Integer, "\x02")) + der(Tag::Integer, serial) +
                 ecdsa_with_sha256() + name +
                 sequence(der(Tag::Time, "200101000000Z") + der(Tag::Time, "491231235959Z")) +
                 name + public_der() + der(Tag::Fourth, extensions_for(domain))));
}

}  // namespace scrimp::runtime
