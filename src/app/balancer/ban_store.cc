#include "app/balancer/ban_store.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/reach/ban_rules.h"
#include "admin/reach/closed_ports.h"
#include "app/balancer/firewall_marker.h"
#include "app/balancer/rollout_setup.h"
#include "app/engines/common/processes.h"
#include "base/sorted.h"
#include "proxy/generator/ban_files.h"
#include "runtime/host/command.h"
#include "runtime/host/descriptor.h"
#include "runtime/host/files.h"
#include "runtime/host/socket_table.h"
#include "text/struct_fields.h"

namespace scrimp::app {
namespace {

/// The proxy's workers may test for a file, but other users cannot list the addresses.
constexpr mode_t ban_folder_mode = 0711;
/// With `disable_symlinks`, nginx opens a file to test for it.
constexpr mode_t ban_file_mode = 0644;

tl::unexpected<Error> ban_file_error(const std::string& folder) {
    return fail(fmt::format("cannot write to {}: {}", folder, std::strerror(errno)));
}

std::set<std::string> ban_files_in(const std::string& folder) {
    std::set<std::string> names;
    std::error_code ignored;
    for (std::filesystem::directory_iterator at(folder, ignored), end; at != end;
         at.increment(ignored))
        names.insert(at->path().filename());
    return names;
}

runtime::Descriptor open_ban_directory(const std::string& path) {
    return runtime::Descriptor(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

Result<void> write_ban_files(const std::string& folder, std::span<const Endpoint> addresses) {
    std::set<std::string> missing{std::string(proxy::ban_probe_file)};
    for (const Endpoint& each : addresses)
        std::ranges::move(proxy::ban_file_names(each), std::inserter(missing, missing.end()));
    if (::mkdir(folder.c_str(), ban_folder_mode) != 0 && errno != EEXIST)
        return ban_file_error(folder);
    const runtime::Descriptor directory = open_ban_directory(folder);
    if (!directory.valid() || ::fchmod(directory.number(), ban_folder_mode) != 0)
        return ban_file_error(folder);
    for (const std::string& name : ban_files_in(folder)) {
        if (missing.erase(name) == 0 && ::unlinkat(directory.number(), name.c_str(), 0) != 0)
            return ban_file_error(folder);
    }
    for (const std::string& name : missing) {
        const runtime::Descriptor file(
            ::openat(directory.number(), name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0));
        if (!file.valid() || ::fchmod(file.number(), ban_file_mode) != 0)
            return ban_file_error(folder);
    }
    if (::fsync(directory.number()) != 0) return ban_file_error(folder);
    return {};
}

Result<void> replace_ban_files(const std::string& folder, std::span<const Endpoint> addresses) {
    if (addresses.empty()) {
        std::error_code error;
        std::filesystem::remove_all(folder, error);
        if (error) return fail(fmt::format("cannot remove {}: {}", folder, error.message()));
    } else if (Result<void> written = write_ban_files(folder, addresses); !written) {
        return written;
    }
    const std::string parent = std::filesystem::path(folder).parent_path();
    if (::fsync(open_ban_directory(parent).number()) != 0) return ban_file_error(parent);
    return {};
}

bool has_ban_table() {
    return is_marker_dropped(admin::ban_marker()) && !is_marker_dropped(admin::control_marker());
}

/// Removes the TCP ports at which another program listens, such as sshd. Returns the reason if it
/// has removed any.
std::string remove_foreign_ports(proxy::StreamPorts& ports, const std::string& program) {
    if (ports.tcp.empty()) return "";
    const auto listeners = runtime::tcp_listeners();
    if (!listeners) {
        ports.tcp.clear();
        return listeners.error().message;
    }
    const std::set<std::uint32_t> own = socket_inodes_of(program);
    std::string reason;
    for (const runtime::TcpListener& each : *listeners) {
        if (own.contains(each.inode) || ports.tcp.erase(each.address.port) == 0) continue;
        reason = fmt::format("port {} may belong to another program", each.address.port);
    }
    return reason;
}

/// Replaces the file only after the kernel has accepted its rules.
Result<void> load_ban_rules(const std::string& path, const std::string& script) {
    if (runtime::find_program("nft").empty()) return fail("nftables is not installed");
    const auto stored = runtime::read_file(path, script.size());
    if (stored && *stored == script && has_ban_table()) return {};
    const std::string candidate = path + ".new";
    Result<void> loaded =
        runtime::write_file(candidate, script)
            .and_then([&] { return runtime::ask_program({"nft", "-f", candidate}); })
            .and_then([&](const auto&) { return runtime::swap_file(candidate, path); });
    ::unlink(candidate.c_str());
    if (loaded && !is_marker_dropped(admin::ban_marker())) return fail("its rules have no effect");
    return loaded;
}

Result<void> remove_ban_rules(const std::string& path) {
    if (::unlink(path.c_str()) != 0 && !has_ban_table()) return {};
    const auto removed = runtime::ask_program({"nft", "delete", "table", "inet", admin::ban_table});
    if (removed || !has_ban_table()) return {};
    return tl::unexpected(removed.error());
}

Result<StoredBans> replace_ban_rules(const std::string& target, const std::string& program,
                                     std::span<const Endpoint> addresses,
                                     proxy::StreamPorts ports) {
    const std::string path = ban_rules_path(target);
    StoredBans stored{.has_files = !addresses.empty()};
    if (!addresses.empty()) stored.firewall_error = remove_foreign_ports(ports, program);
    if (!addresses.empty() && !ports.empty()) {
        const auto loaded = load_ban_rules(path, admin::ban_rules_script(addresses, ports));
        stored.has_rules = loaded.has_value();
        if (loaded) return stored;
        stored.firewall_error = loaded.error().message;
    }
    return remove_ban_rules(path).map([&stored] { return stored; });
}

}  // namespace

void visit_fields(StructFields& json, StoredBans& stored) {
    json.required("files", stored.has_files);
    json.required("rules", stored.has_rules);
    json.unless_empty("firewall-error", stored.firewall_error, {FieldLimits::Text::Escaped});
}

std::string ban_rules_path(std::string_view target) {
    return proxy::ban_folder(target) + ".nft";
}

Result<StoredBans> store_bans(const std::string& target, const std::string& program,
                              std::span<const Endpoint> addresses) {
    const auto lock = runtime::EditLock::of(target);
    if (!lock) return tl::unexpected(lock.error());
    return replace_ban_files(proxy::ban_folder(target), addresses)
        .and_then([&] { return runtime::read_file(target, target_bytes_max); })
        .and_then([&](const auto& text) {
            return replace_ban_rules(target, program, addresses,
                                     proxy::stream_ports_in(text.value_or("")));
        });
}

void prepare_ban_rules(const std::string& target, const std::string& program,
                       std::string_view installed, std::string_view next) {
    const std::string folder = proxy::ban_folder(target);
    if (::access(folder.c_str(), F_OK) != 0) return;
    const proxy::StreamPorts before = proxy::stream_ports_in(installed);
    proxy::StreamPorts both = proxy::stream_ports_in(next, before);
    if (both == before) return;
    const auto lock = runtime::EditLock::of(target);
    std::vector<Endpoint> addresses;
    for (const std::string& name : ban_files_in(folder)) {
        if (const auto address = parse_ip(name)) addresses.push_back(*address);
    }
    sort_and_deduplicate(addresses);
    if (lock) (void)replace_ban_rules(target, program, addresses, std::move(both));
}

}  // namespace scrimp::app
