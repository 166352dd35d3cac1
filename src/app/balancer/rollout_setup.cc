#include "app/balancer/rollout_setup.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <set>
#include <string>
#include <system_error>

#include "app/activation/helper_certificates.h"
#include "app/balancer/ban_store.h"
#include "app/balancer/unused_caches.h"
#include "app/cluster/advertised_address.h"
#include "app/config/sections.h"
#include "app/engines/engines.h"
#include "base/assert.h"
#include "base/sha256.h"
#include "base/strings.h"
#include "providers/providers.h"
#include "proxy/engines.h"
#include "proxy/generator/generator.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/scoped_user.h"

namespace scrimp::app {
namespace {

/// Time that the activation helper may need in addition to its commands. The helper has its own
/// limits for them, and must reach those first, so that it can report which command hung.
constexpr Duration helper_longest = std::chrono::seconds{5};

constexpr const char* own_copy = "/proxy.conf";
constexpr const char* statistics_socket = "scrimplb.sock";

/// nginx resolves a relative path against its own prefix.
std::string absolute(const std::string& path) {
    std::error_code ignored;
    return path.empty() ? path : std::filesystem::absolute(path, ignored).string();
}

/// Asks the activation helper behind `socket`. The client waits longer than `longest`, so that our
/// own timeout ends it first, with our own error message.
proxy::Command activation_command(const std::string& socket, Duration longest, const char* verb,
                                  const char* placeholder) {
    const auto count = std::chrono::ceil<std::chrono::seconds>(longest).count() + 1;
    return {"scrimplb", "activation", "--socket",
            socket,     "--timeout",  std::to_string(std::min(count, activation_seconds_max)),
            verb,       placeholder};
}

bool asks_helper(const Config& config) {
    return !config.load_balancer_config.rollout.activation_socket.empty();
}

namespace fs = std::filesystem;

/// A daemon beside the activation helper must not be able to reconfigure the proxy itself.
void set_sockets(const Config& config, proxy::RenderOptions& options) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    const proxy::Generator& generator = generator_of(config);
    const bool is_private = asks_helper(config) && !generator.private_runtime_socket.empty();
    options.runtime_socket = given.rollout.runtime_socket.value_or(std::string(
        is_private ? generator.private_runtime_socket : generator.default_runtime_socket));
    if (asks_helper(config) && given.traffic_metrics && !generator.traffic->question.empty()) {
        options.traffic_socket =
            fs::path(options.runtime_socket).replace_filename(statistics_socket);
        options.traffic_group = getegid();
    }
}

/// The group of a proxy that reads keys as another user. Only root can give files to it.
std::optional<gid_t> key_readers(const Config& config) {
    const Engine* const engine = engine_of(config);
    if (geteuid() != 0 || engine == nullptr || !engine->traits().reads_as_own_user) return {};
    const runtime::FileReaders running = proxy_readers(config)();
    if (running.mode != runtime::everybody.mode) return running.group;
    const auto user = runtime::user_named(std::string(engine->traits().name));
    return user ? std::optional(user->group) : std::nullopt;
}

/// Far longer than old workers live after a reload, if their life is limited as docs/nginx.md
/// advises.
constexpr auto unread_after = std::chrono::hours{24};

void mark_as_read(const std::string& path) {
    std::error_code ignored;
    fs::last_write_time(path, fs::file_time_type::clock::now(), ignored);
}

/// Leaves a complete file as it is. A crash may have truncated it; then it is replaced.
Result<void> place(const std::string& path, const std::string& contents,
                   const runtime::FileReaders& readers) {
    const auto found = runtime::read_file(path, contents.size());
    if (!found || *found != contents) return runtime::replace_file(path, contents, readers);
    runtime::restrict_file(path, readers);
    mark_as_read(path);
    return {};
}

void remove_unread(const std::string& target, const std::set<std::string>& read) {
    const fs::path prefix = proxy::extra_file_prefix(target);
    const fs::path folder = prefix.has_parent_path() ? prefix.parent_path() : fs::path(".");
    const auto now = fs::file_time_type::clock::now();
    std::error_code ignored;
    for (fs::directory_iterator at(folder, ignored), end; at != end; at.increment(ignored)) {
        const std::string name = at->path().filename().string();
        if (!name.starts_with(prefix.filename().string()) || read.contains(name)) continue;
        const auto changed = fs::last_write_time(at->path(), ignored);
        if (!ignored && now - changed > unread_after) fs::remove(at->path(), ignored);
    }
}

}  // namespace

const proxy::Generator& generator_of(const Config& config) {
    const proxy::Generator* const found =
        proxy::find_generator(config.load_balancer_config.generator);
    SCRIMP_ASSERT(found != nullptr);
    return *found;
}

std::string public_id(std::string_view name) {
    return to_hex(to_bytes(sha256(name))).substr(0, proxy::identity_digits / 2);
}

std::string identity_of(const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    if (given.public_dns.names.empty() && given.floating_address.command.empty()) return "";
    return public_id(given.public_dns.zone.name) + public_id(config.node_name);
}

proxy::RenderOptions render_options(const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    proxy::RenderOptions options = given.render;
    if (orders_certificates(given)) options.automatic_https.reset();
    if (!given.generator_target.empty()) ask_proxy_build(config, options);
    // Without this file the kernel has no IPv6, and the proxy's `listen [::]` would fail.
    const auto ipv6 = runtime::read_file("/proc/net/if_inet6", std::size_t{1} << 20);
    options.ipv6 = ipv6.has_value() && ipv6->has_value();
    options.challenge_socket =
        challenge_socket_of(given.challenges, given.admission, admin_socket_of(config));
    options.hold_socket = hold_socket_of(config);
    options.identity = identity_of(config);
    options.traffic_socket = traffic_socket_of(config);
    options.target_path = absolute(given.generator_target);
    options.stream_target_path = absolute(given.stream_target);
    set_sockets(config, options);
    return options;
}

proxy::RolloutConfig rollout_config(const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    const RolloutSettings& settings = given.rollout;
    const proxy::Generator& generator = generator_of(config);
    proxy::RolloutConfig made;
    made.options = render_options(config);
    made.target_path = given.generator_target;
    made.print = given.generator_stdout;
    made.check_command = given.check_command.value_or(generator.default_check_command);
    made.reload_command = given.reload_command.value_or(generator.default_reload_command);
    made.runtime_socket = made.options.runtime_socket;
    made.check_timeout = settings.check_timeout;
    made.reload_timeout = settings.reload_timeout;
    made.debounce.reload_burst = settings.reload_burst;
    made.debounce.reload_interval = settings.reload_interval;
    made.old_generations_max = settings.old_workers_max;
    made.crowd_longest = settings.old_workers_wait;
    made.node_name = printable(config.node_name);
    if (asks_helper(config)) {
        made.installed_path = made.target_path;
        made.target_path = config.state_dir + own_copy;
        made.check_timeout += helper_longest;
        // The helper checks a text before it activates it, unless it has just done so.
        made.reload_timeout += made.check_timeout;
        made.check_command = activation_command(settings.activation_socket, made.check_timeout,
                                                "check", "{candidate}");
        made.reload_command = activation_command(settings.activation_socket, made.reload_timeout,
                                                 "activate", "{target}");
        made.patch_command = activation_command(settings.activation_socket, made.reload_timeout,
                                                "patch", "{target}");
        made.adds_input_note = true;
        made.options.certificate_copies = certificate_paths(config).copies;
    }
    return made;
}

CertificatePaths certificate_paths(const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    CertificatePaths paths{
        .directory = absolute(given.tls.certificate_directory),
        .copies = "",
        .fallback_chain = given.render.tls_chain_path,
        .fallback_key = given.render.tls_key_path,
        .list = generator_of(config).certificate_list,
        .makes_placeholder =
            generator_of(config).serves_generation && !given.generator_target.empty(),
        .is_fallback_optional = given.render.tls_chain_path == default_chain_path};
    if (config.state_dir.empty()) return paths;
    // Beside the target no include of `*` or `*.conf` matches these names.
    const std::string prefix =
        asks_helper(config)
            ? fs::path(absolute(given.generator_target)).replace_filename(".scrimplb-").string()
            : absolute(config.state_dir) + "/";
    paths.copies = prefix + "certificates";
    if (orders_certificates(given)) paths.obtained = prefix + "obtained";
    if (generator_of(config).reads_encrypted_copies && !given.generator_target.empty())
        paths.encrypted = proxy::encrypted_copies_path(absolute(given.generator_target));
    paths.readers = key_readers(config);
    return paths;
}

std::shared_ptr<CertificateStore> certificate_store(const Config& config) {
    if (!asks_helper(config)) return std::make_shared<LocalCertificates>(certificate_paths(config));
    return std::make_shared<HelperCertificates>(
        config.load_balancer_config.rollout.activation_socket);
}

Result<FoundConfigs> find_texts(const Config& config, const proxy::RolloutConfig& rollout) {
    FoundConfigs found;
    const std::string& path = rollout.target_path;
    if (path.empty()) return found;
    Result<std::optional<std::string>> read = runtime::read_file(path, target_bytes_max);
    if (!read) return fail("generator-target: " + read.error().message);
    found.target = *std::move(read);
    // An unreadable last good text counts as missing: the next good text replaces it.
    read = runtime::read_file(proxy::last_good_path(path), target_bytes_max);
    if (read) found.last_good = *std::move(read);
    if (found.target || !asks_helper(config)) return found;
    read = runtime::read_file(config.load_balancer_config.generator_target, target_bytes_max);
    // A text without a generation is the one with which the proxy's package lets it start.
    if (!read || !*read || generator_of(config).generation_in(**read).empty()) return found;
    if (const auto copied = runtime::replace_file(path, **read); !copied) {
        return fail("state-dir: " + copied.error().message);
    }
    found.target = *std::move(read);
    return found;
}

bool is_on_loopback(const Config& config) {
    const auto stated = stated_address(config, config.bind.port);
    return stated && stated->endpoint.is_loopback();
}

service::OwnHost own_host(bool advertises_loopback) {
    service::OwnHost host{.advertises_loopback = advertises_loopback};
    const auto found = providers::enumerate_network();
    if (!found) {
        runtime::log_warning(
            found.error().message +
            ": cannot detect backends that announce one of this machine's addresses");
        return host;
    }
    for (const providers::InterfaceAddress& each : *found) host.addresses.push_back(each.address);
    std::ranges::sort(host.addresses);
    const auto [first, last] = std::ranges::unique(host.addresses);
    host.addresses.erase(first, last);
    return host;
}

Result<void> place_extra_files(const proxy::Generator& generator, const proxy::SwapFile& swap,
                               const runtime::FileReaders& readers) {
    const auto& [candidate, target] = swap;
    const auto text = runtime::read_file(candidate, target_bytes_max);
    if (!text) return tl::unexpected(text.error());
    std::set<std::string> read;
    for (const proxy::ExtraFile& extra_file : generator.extra_files(text->value_or(""))) {
        const std::string path = proxy::extra_file_path(target, extra_file);
        if (const auto placed = place(path, extra_file.contents, readers); !placed) return placed;
        read.insert(fs::path(path).filename().string());
    }
    const auto before = runtime::read_file(target, target_bytes_max);
    if (before && *before) {
        for (const proxy::ExtraFile& extra_file : generator.extra_files(**before)) {
            if (!extra_file.path.empty()) continue;
            const std::string path = proxy::extra_file_path(target, extra_file);
            mark_as_read(path);
            read.insert(fs::path(path).filename().string());
        }
    }
    remove_unread(target, read);
    if (generator.applies_bans && *text && before)
        prepare_ban_rules(target, std::string(generator.name), before->value_or(""), **text);
    if (generator.cache_files != nullptr && *text && before) {
        proxy::RenderOptions options;
        options.target_path = target;
        remove_unused_caches(generator.cache_files(options).directory, **text,
                             before->value_or(""));
    }
    return {};
}

std::function<Result<void>(const proxy::SwapFile&)> extra_file_step(const Config& config,
                                                                    const FindReaders& readers) {
    const proxy::Generator& generator = generator_of(config);
    if (generator.extra_files == nullptr || asks_helper(config)) return nullptr;
    return [&generator, readers](const proxy::SwapFile& swap) {
        return place_extra_files(generator, swap, readers());
    };
}

FindReaders target_readers(const Config& config) {
    // The activation helper copies the text for the proxy.
    if (asks_helper(config)) return [] { return runtime::owner_only; };
    return proxy_readers(config);
}

void restrict_target(const proxy::Generator& generator, const std::string& path,
                     const runtime::FileReaders& readers) {
    if (path.empty()) return;
    runtime::restrict_file(path, readers);
    runtime::restrict_file(proxy::last_good_path(path), readers);
    const auto text = runtime::read_file(path, target_bytes_max);
    if (generator.extra_files == nullptr || !text || !*text) return;
    for (const proxy::ExtraFile& extra_file : generator.extra_files(**text)) {
        runtime::restrict_file(proxy::extra_file_path(path, extra_file), readers);
    }
}

std::string missing_http3(const Config& config, const proxy::RenderOptions& options) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    if (!given.http3 || options.http3 || given.generator_target.empty()) return "";
    return "load-balancer-config.http3: the " + given.generator +
           " on this machine lacks HTTP/3 that works across reloads, so clients use HTTP/2; "
           "requests.md names the proxies that have it";
}

}  // namespace scrimp::app
