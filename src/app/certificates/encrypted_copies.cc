#include "app/certificates/encrypted_copies.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <system_error>
#include <utility>

#include "app/certificates/copies.h"
#include "app/certificates/pair.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/shared_certificates.h"
#include "runtime/host/files.h"
#include "runtime/keys/encrypted_pem.h"
#include "runtime/loop/kernel_random.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t password_bytes = 32;

/// Whether workers of any user could open a file in the directory. The kernel follows links.
bool is_open_to_all(const fs::path& directory) {
    std::error_code error;
    const fs::path real = fs::canonical(directory, error);
    for (fs::path at : {directory, real}) {
        for (; !error && at.has_relative_path(); at = at.parent_path()) {
            if ((fs::status(at, error).permissions() & fs::perms::others_exec) == fs::perms::none)
                return false;
        }
    }
    return !error;
}

std::set<std::string> copies_in(const std::string& directory) {
    std::set<std::string> names;
    std::error_code error;
    for (fs::directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error)) {
        if (at->path().extension() == ".pem") names.insert(at->path().stem());
    }
    return names;
}

fs::file_time_type file_time_of(std::int64_t unix_seconds) {
    // A file's time ends in 2262, a certificate's need not.
    constexpr std::int64_t last = std::int64_t{1} << 33;
    return std::chrono::file_clock::from_sys(
        std::chrono::sys_seconds(std::chrono::seconds(std::min(unix_seconds, last))));
}

}  // namespace

EncryptedCopies::EncryptedCopies(std::string directory) : directory_(std::move(directory)) {}

Result<void> EncryptedCopies::provide(std::span<proxy::Certificate> all, std::int64_t now) {
    if (directory_.empty()) return {};
    std::set<std::string> unused = copies_in(directory_);
    if (unfit_.size() > all.size()) unfit_.clear();  // Some were replaced by renewals.
    if (all.size() > proxy::server_budget && is_open_to_all(fs::path(directory_).parent_path())) {
        const Result<Secret> secret = password();
        if (!secret) return tl::unexpected(secret.error());
        const std::string salt = proxy::fingerprint(secret->text());
        for (proxy::Certificate& each : all) {
            if (unfit_.contains(each.fingerprint)) continue;
            // Two files may have the same certificate.
            const std::string name = proxy::fingerprint(salt + each.fingerprint + each.name)
                                         .substr(0, proxy::certificate_digits);
            const Result<bool> is_there =
                unused.erase(name) > 0 ? true
                                       : write(each, directory_ + "/" + name + ".pem", *secret);
            if (!is_there) return tl::unexpected(is_there.error());
            if (*is_there) {
                each.encrypted_copy = name;
            } else {
                unfit_.insert(each.fingerprint);
            }
        }
    }
    remove_expired(unused, now);
    return {};
}

Result<Secret> EncryptedCopies::password() const {
    const std::string path = directory_ + "/" + std::string(proxy::password_file);
    auto read = runtime::read_secret(path, 2 * password_bytes);
    if (!read) return tl::unexpected(read.error());
    if (*read && (*read)->text().size() == 2 * password_bytes) return **std::move(read);
    std::error_code error;
    fs::create_directory(directory_, error);
    if (!error) {
        fs::permissions(directory_,
                        fs::perms::owner_all | fs::perms::group_exec | fs::perms::others_exec,
                        error);
    }
    if (error) return fail("cannot make " + directory_ + ": " + error.message());
    std::array<std::byte, password_bytes> bytes{};
    runtime::fill_from_kernel(bytes);
    Secret made(to_hex(bytes));
    if (const auto written = runtime::replace_file(path, made.text()); !written)
        return tl::unexpected(written.error());
    return made;
}

Result<bool> EncryptedCopies::write(const proxy::Certificate& certificate, const std::string& path,
                                    const Secret& password) const {
    const auto both = runtime::read_secret(certificate.chain_path, chain_bytes_max + key_bytes_max);
    if (!both) return tl::unexpected(both.error());
    if (!*both) return fail(certificate.chain_path + " is not there");
    const Result<std::string> chain = clean_certificates((*both)->text());
    if (!chain || !needs_no_check(*chain)) return false;
    return runtime::encrypted_pem((*both)->text(), password)
        .and_then([&](const std::string& key) {
            return runtime::replace_file(path, *chain + key, runtime::everybody);
        })
        .map([&] {
            std::error_code ignored;
            fs::last_write_time(path, file_time_of(certificate.not_after), ignored);
            return true;
        });
}

/// A copy's time of modification is the end of its certificate.
void EncryptedCopies::remove_expired(const std::set<std::string>& unused, std::int64_t now) const {
    for (const std::string& name : unused) {
        const std::string path = directory_ + "/" + name + ".pem";
        std::error_code ignored;
        if (fs::last_write_time(path, ignored) < file_time_of(now - copy_grace_seconds))
            fs::remove(path, ignored);
    }
}

}  // namespace scrimp::app
