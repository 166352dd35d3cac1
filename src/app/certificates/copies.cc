#include "app/certificates/copies.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <system_error>
#include <utility>
#include <vector>

#include "app/certificates/pair.h"
#include "proxy/generator/generator.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

/// The largest chain and the largest key together.
constexpr std::size_t copy_bytes_max = std::size_t{80} * 1024;

/// More than the copies in use and those that wait for their removal.
constexpr std::size_t copies_max = 8000;

constexpr std::string_view copy_ending = ".pem";
constexpr std::string_view list_ending = ".list";
constexpr std::string_view unfinished_ending = ".new";  // Left by runtime::replace_private_file.

constexpr std::int64_t refused_seconds = 3600;

/// A list has a hundred kilobytes with a thousand certificates. An old configuration, pinned or not
/// yet replaced, keeps its list for this many renewals.
constexpr std::size_t lists_max = 256;

void remove_oldest_lists(const std::string& directory) {
    std::vector<std::pair<fs::file_time_type, fs::path>> lists;
    std::error_code ignored;
    for (fs::directory_iterator at(directory, ignored), end; !ignored && at != end;
         at.increment(ignored)) {
        if (at->path().extension() != list_ending) continue;
        lists.emplace_back(at->last_write_time(ignored), at->path());
    }
    if (lists.size() <= lists_max) return;
    std::ranges::sort(lists);
    lists.resize(lists.size() - lists_max);
    for (const auto& [written, path] : lists) fs::remove(path, ignored);
}

bool holds(const std::string& path, const std::string& text) {
    const auto there = runtime::read_secret(path, copy_bytes_max);
    return there && *there && (**there).text() == text;
}

}  // namespace

Result<void> make_private_directory(const std::string& directory) {
    std::error_code error;
    const bool made = fs::create_directories(directory, error);
    if (made) fs::permissions(directory, fs::perms::owner_all, error);
    if (error) return fail("cannot make " + directory + ": " + error.message());
    return {};
}

CertificateCopies::CertificateCopies(std::string directory, std::optional<gid_t> readers)
    : directory_(std::move(directory)), readers_(readers) {}

/// The directory may be missing: it is new, or somebody has removed it.
Result<void> CertificateCopies::write(const std::string& path, std::string_view text) const {
    if (const auto made = make_private_directory(directory_); !made) return made;
    if (!readers_) return runtime::replace_private_file(path, text);
    constexpr mode_t group_enters = 0710;
    constexpr mode_t group_reads = 0640;
    if (chown(directory_.c_str(), geteuid(), *readers_) != 0 ||
        chmod(directory_.c_str(), group_enters) != 0) {
        return fail("cannot give the proxy access to " + directory_ + ": " + std::strerror(errno));
    }
    return runtime::replace_file(path, text, {.mode = group_reads, .group = readers_});
}

Result<void> CertificateCopies::open() {
    if (directory_.empty()) return {};
    if (const auto made = make_private_directory(directory_); !made) return made;
    std::error_code error;
    for (fs::directory_iterator at(directory_, error), end; !error && at != end;
         at.increment(error)) {
        const std::string file = at->path().filename().string();
        if (file.ends_with(unfinished_ending)) {
            std::error_code ignored;
            fs::remove(at->path(), ignored);
        } else if (file.ends_with(copy_ending) && copies_.size() + unloaded_.size() < copies_max) {
            // The fallback's name is empty.
            file.starts_with('-') ? load(at->path()) : unloaded_.push_back(at->path());
        }
    }
    if (error) return fail("cannot read " + directory_ + ": " + error.message());
    return {};
}

void CertificateCopies::load_remaining() {
    for (const fs::path& path : std::exchange(unloaded_, {})) load(path);
}

void CertificateCopies::load(const fs::path& path) {
    constexpr std::size_t ending_bytes = 1 + proxy::certificate_digits + copy_ending.size();
    const std::string file = path.filename().string();
    if (file.size() < ending_bytes) return;
    const auto both = runtime::read_secret(path.string(), copy_bytes_max);
    if (!both || !*both) return;
    auto facts = read_pair((**both).text(), (**both).text());
    std::error_code error;
    const auto in_force = fs::last_write_time(path, error);
    if (!facts || error) return;
    const std::size_t name_bytes = file.size() - ending_bytes;
    proxy::Certificate copy = described(file.substr(0, name_bytes), *std::move(facts), "");
    copy.chain_path = copy.key_path = path.string();
    copy.fingerprint = file.substr(name_bytes + 1, proxy::certificate_digits);
    copies_.insert_or_assign(file, Copy{.certificate = std::move(copy), .in_force = in_force});
}

std::string CertificateCopies::file_of(const proxy::Certificate& made) {
    return made.name + "-" + made.fingerprint + std::string(copy_ending);
}

Result<proxy::Certificate> CertificateCopies::keep(proxy::Certificate made, const Secret& both) {
    if (directory_.empty()) return fail("cannot copy it for the proxy: there is no state-dir");
    const std::string file = file_of(made);
    made.chain_path = made.key_path = directory_ + "/" + file;
    std::error_code error;
    if (!holds(made.chain_path, both.text())) {
        const auto written = write(made.chain_path, both.text());
        if (!written) return fail("cannot copy it for the proxy: " + written.error().message);
    }
    const auto now = fs::file_time_type::clock::now();
    fs::last_write_time(made.chain_path, now, error);
    copies_.insert_or_assign(file, Copy{.certificate = made, .in_force = now});
    return made;
}

void CertificateCopies::refuse(std::string_view path, std::string why, std::int64_t now) {
    for (auto& [file, copy] : copies_) {
        if (copy.certificate.chain_path != path) continue;
        copy.refusal = std::move(why);
        copy.refused_at = now;
        // The oldest possible time, so that after a restart too, copies that were in use are
        // preferred.
        copy.in_force = std::chrono::file_clock::from_sys(std::chrono::sys_seconds{});
        std::error_code ignored;
        fs::last_write_time(copy.certificate.chain_path, copy.in_force, ignored);
        return;
    }
}

std::string CertificateCopies::refusal_of(const proxy::Certificate& made) const {
    const auto found = copies_.find(file_of(made));
    return found == copies_.end() ? std::string() : found->second.refusal;
}

void CertificateCopies::forget_refusals(std::int64_t now) {
    for (auto& [file, copy] : copies_) {
        if (now - copy.refused_at >= refused_seconds) copy.refusal.clear();
    }
}

const proxy::Certificate* CertificateCopies::latest(std::string_view name) const {
    const Copy* latest = nullptr;
    for (const auto& [file, copy] : copies_) {
        if (copy.certificate.name != name || !copy.refusal.empty()) continue;
        if (latest == nullptr || latest->in_force < copy.in_force) latest = &copy;
    }
    return latest == nullptr ? nullptr : &latest->certificate;
}

std::set<std::string> CertificateCopies::names() const {
    std::set<std::string> names;
    for (const auto& [file, copy] : copies_) names.insert(copy.certificate.name);
    names.erase("");
    return names;
}

Result<std::string> CertificateCopies::write_list(std::string_view text) const {
    std::string path = directory_ + "/" + proxy::fingerprint(text) + std::string(list_ending);
    std::error_code error;
    if (fs::is_regular_file(path, error)) {
        fs::last_write_time(path, fs::file_time_type::clock::now(), error);
        return path;
    }
    const auto written = write(path, text);
    if (!written) {
        return fail("cannot write the certificate list for the proxy: " + written.error().message +
                    "; the previous one stays in use");
    }
    remove_oldest_lists(directory_);
    return path;
}

void CertificateCopies::remove_expired(std::int64_t now, const proxy::Certificates& in_force) {
    std::set<std::string_view> paths;
    for (const proxy::Certificate& each : in_force.all()) paths.insert(each.chain_path);
    if (in_force.fallback()) paths.insert(in_force.fallback()->chain_path);
    std::error_code ignored;
    std::erase_if(copies_, [&](const auto& each) {
        const proxy::Certificate& copy = each.second.certificate;
        if (copy.not_after + copy_grace_seconds >= now || paths.contains(copy.chain_path))
            return false;
        fs::remove(copy.chain_path, ignored);
        return true;
    });
}

}  // namespace scrimp::app
