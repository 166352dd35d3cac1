#include "app/certificates/store.h"

#include <chrono>
#include <filesystem>
#include <system_error>

#include "app/certificates/pair.h"
#include "base/bytes.h"
#include "proxy/generator/names.h"
#include "runtime/host/files.h"
#include "runtime/keys/signing_key.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

/// With our endings a longer domain would not fit into the name of a file.
constexpr std::size_t file_domain_bytes_max = 200;

constexpr const char* pending_ending = ".pending";

/// No order stays open for so long.
constexpr auto pending_longest = std::chrono::hours{30 * 24};

/// Removes the keys of orders that came to nothing. Fails if there are too many files all the same:
/// a daemon must not fill the disk as root.
Result<void> make_room(const std::string& directory) {
    namespace fs = std::filesystem;
    const auto long_ago = fs::file_time_type::clock::now() - pending_longest;
    std::size_t files = 0;
    std::error_code ignored;
    for (fs::directory_iterator at(directory, ignored), end; at != end; at.increment(ignored)) {
        const bool is_stale =
            at->path().extension() == pending_ending && at->last_write_time(ignored) < long_ago;
        if (!is_stale || !fs::remove(at->path(), ignored)) ++files;
    }
    if (files < 4 * certificates_max) return {};
    return fail(directory + " has too many files: remove those that end in " + pending_ending);
}

}  // namespace

Result<CertificateFindings> LocalCertificates::look(std::string_view refusal) {
    if (!refusal.empty()) handle_refusal(refusal);
    refresh();
    return CertificateFindings{.certificates = files_.certificates(),
                               .faults = files_.faults(),
                               .faults_by_domain = files_.faults_by_domain(),
                               .directories = files_.directories()};
}

Result<std::string> LocalCertificates::path_of(const service::Domain& domain) const {
    if (paths_.obtained.empty()) return fail("automatic-https is not configured");
    if (proxy::is_address(domain)) return fail(domain.text() + " is not a host name");
    std::string name = domain.text();
    if (name.starts_with('*')) name.front() = '_';
    return make_private_directory(paths_.obtained).map([&] {
        return paths_.obtained + "/" +
               (name.size() > file_domain_bytes_max ? proxy::fingerprint(name) : name) +
               std::string(proxy::obtained_suffix);
    });
}

Result<std::string> LocalCertificates::request(const service::Domain& domain) {
    return path_of(domain)
        .and_then([this](const std::string& path) {
            return make_room(paths_.obtained).and_then([&] {
                return runtime::SigningKey::read_or_make(path + pending_ending);
            });
        })
        .map([&](const auto& key) { return base64url(key.request_for(domain.text())); });
}

Result<void> LocalCertificates::store(const service::Domain& domain, const std::string& chain) {
    const auto path = path_of(domain);
    if (!path) return tl::unexpected(path.error());
    const std::string pending = *path + pending_ending;
    const auto key = runtime::read_secret(pending, key_bytes_max);
    if (!key) return tl::unexpected(key.error());
    if (!*key) return fail("no certificate was requested for " + domain.text());
    if (chain.size() + key_bytes_max > chain_bytes_max) return fail("the chain is too long");
    const auto clean = clean_certificates(chain);
    const auto facts =
        clean.and_then([&](const auto& text) { return read_pair(text, (*key)->text()); });
    if (!facts) return fail("the certificate " + facts.error().message);
    if (facts->domains != std::vector{domain}) return fail("the certificate is for other names");
    if (facts->not_after <= runtime::unix_seconds()) {
        return fail("the certificate has expired according to this machine's clock");
    }
    return runtime::replace_private_file(*path + ".pem", clean_pair(*clean, (*key)->text()).text())
        .map([&] {
            std::error_code ignored;
            std::filesystem::remove(pending, ignored);
        });
}

void LocalCertificates::refresh() {
    files_.refresh(runtime::unix_seconds());
}

void LocalCertificates::refresh_fallback() {
    files_.refresh_fallback(runtime::unix_seconds());
}

std::optional<proxy::Certificate> LocalCertificates::fallback_copy() const {
    const auto& known = files_.fallback();
    return known && known->chain_path != paths_.fallback_chain ? known : std::nullopt;
}

bool LocalCertificates::handle_refusal(std::string_view said) {
    return files_.handle_refusal(said, runtime::unix_seconds());
}

std::string LocalCertificates::fault() const {
    return files_.fallback_fault().empty() ? "" : "certificate " + files_.fallback_fault() + "\n";
}

}  // namespace scrimp::app
