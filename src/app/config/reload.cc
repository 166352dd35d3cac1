#include "app/config/reload.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>

#include "app/config/container_addresses.h"
#include "app/config/private_paths.h"
#include "app/config/sections.h"
#include "base/lines.h"
#include "problems/node_kinds.h"
#include "runtime/host/log.h"
#include "text/json.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using runtime::log_info;
using runtime::log_warning;

/// Lines that are logged about one change: enough for manual edits, while a directory with a
/// thousand mistakes does not fill the log.
constexpr std::size_t told_max = 20;

/// Files that one command copies come faster than this, and are read together.
constexpr Duration between_files = std::chrono::milliseconds{5};

constexpr std::string_view keys_stay = "; the previous keys stay in force";

/// Mistakes of application-config-dir that problems() returns; it is for a screen, the log has
/// more.
constexpr std::size_t file_faults_max = 5;

void log_warnings(const std::vector<std::string>& lines) {
    for (std::size_t i = 0; i < std::min(lines.size(), told_max); ++i) log_warning(lines[i]);
    if (lines.size() <= told_max) return;
    log_warning("configuration: " + std::to_string(lines.size() - told_max) + " more like these");
}

/// Logs why the new configuration was refused. Returns a problem that quotes the first error.
Problem refuse(const std::string& path, const Error& error) {
    log_warning(
        "configuration: reload failed because of an error; the previous configuration is still in "
        "use");
    std::string_view lines = error.message;
    while (!lines.empty()) log_warning("configuration: " + std::string(take_line(lines)));
    const std::string first = error.message.substr(0, error.message.find('\n'));
    const bool has_more = first.size() < error.message.size();
    return {&problems::config_invalid, path,
            as_sentence(first) + " The previous configuration is still in use.",
            join_sentences("Correct the error, then run `scrimplb reload`.",
                           has_more ? "`scrimplb validate` lists the other errors." : "")};
}

/// Adds the keys whose values differ. The name of a section precedes its keys.
void add_differing_keys(const Json& before, const Json& after, const std::string& section,
                        std::set<std::string>& keys) {
    for (const Json* object : {&before, &after}) {
        for (const auto& [key, value] : object->items()) {
            const Json* const old_value = find_member(before, key);
            const Json* const new_value = find_member(after, key);
            const bool both = old_value != nullptr && new_value != nullptr;
            if ((both && *old_value == *new_value) || old_value == new_value) continue;
            if (both && section.empty() && old_value->is_object() && new_value->is_object()) {
                add_differing_keys(*old_value, *new_value, key + ".", keys);
            } else {
                keys.insert(section + key);
            }
        }
    }
}

/// Empty if no such key differs.
std::string changed_keys(const Json& before, const Json& after) {
    std::set<std::string> keys;
    add_differing_keys(before, after, "", keys);
    return shortened_list(keys);
}

bool same_check(const Config& before, const service::Application& old, const Config& after,
                const service::Application& application) {
    const service::Check* const old_check = check_of(before.checks, old);
    const service::Check* const new_check = check_of(after.checks, application);
    if (old_check == nullptr || new_check == nullptr) return old_check == new_check;
    return *old_check == *new_check;
}

void log_applications(const Config& before, const Config& after) {
    std::map<std::string, const service::Application*> gone;
    const std::vector<std::string> old_names = service::instance_names(before.applications);
    for (std::size_t i = 0; i < old_names.size(); ++i) {
        gone.emplace(old_names[i], &before.applications[i]);
    }
    std::vector<std::string> added;
    std::vector<std::string> changed;
    const std::vector<std::string> new_names = service::instance_names(after.applications);
    for (std::size_t i = 0; i < new_names.size(); ++i) {
        const service::Application& application = after.applications[i];
        const auto old = gone.extract(new_names[i]);
        if (!old) {
            added.push_back(new_names[i]);
        } else if (*old.mapped() != application ||
                   !same_check(before, *old.mapped(), after, application)) {
            changed.push_back(new_names[i]);
        }
    }
    std::vector<std::string> removed;
    for (const auto& [name, application] : gone) removed.push_back(name);
    std::string line;
    const auto add = [&line](const std::string& what, const std::vector<std::string>& names) {
        if (!names.empty()) line += "; " + what + " " + shortened_list(names);
    };
    add("added", added);
    add("changed", changed);
    add("removed", removed);
    if (line.empty()) return;
    const std::size_t count = after.applications.size();
    log_info("configuration: " + std::to_string(count) + " application" + (count == 1 ? "" : "s") +
             " now" + line);
    if (count == 0 && !after.load_balancer)
        log_warning("configuration: this backend announces no application any more");
}

}  // namespace

LiveConfig::LiveConfig(boost::asio::io_context& loop, Config initial,
                       std::function<void(const Config&)> changed)
    : loop_(loop),
      config_(std::move(initial)),
      changed_(std::move(changed)),
      files_(loop, "the disk with " + config_.path, "configuration changes are not detected"),
      watch_(loop, files_, [this] { rescan(); }, {.quiet_when_whole = between_files}),
      keyring_watch_(loop, files_, [this] { reread_keyring(); }),
      address_timer_(loop, [this](Instant) { check_addresses(); }) {
    watch_directory();
    watch_keyring();
    rescan_soon();  // Files may have changed between load_config() and the first watch.
}

void LiveConfig::rescan_soon() {
    boost::asio::post(loop_, [this] {
        rescan();
        reread_keyring();
    });
}

void LiveConfig::schedule_address_check() {
    std::size_t containers = 0;
    for (const AddressCheck& each : config_.containers.checks) containers += each.evidence.size();
    address_timer_.arm(
        containers == 0 || stopped_ ? never : runtime::now() + address_check_interval(containers));
}

void LiveConfig::check_addresses() {
    files_.run(
        [checks = config_.containers.checks]() -> Result<bool> {
            return std::ranges::any_of(checks, [](const AddressCheck& each) {
                return unverified_containers(each) != each.unverified;
            });
        },
        [this](const Result<bool>& has_changed) {
            // A rescan that has failed would fail again, and fill the log.
            if (has_changed.value_or(false) && rescan_problem_ == Problem{} &&
                directory_fault_.empty())
                rescan();
            schedule_address_check();
        });
}

void LiveConfig::stop() {
    stopped_ = true;
    address_timer_.arm(never);
    watch_.watch("", {}, {});
    keyring_watch_.watch("", {}, {});
}

void LiveConfig::watch_directory() {
    watch_.watch(config_.application_directory, {}, [](const Result<void>& begun) {
        if (begun) return;
        log_warning("configuration: " + begun.error().message +
                    "; send SIGHUP to reload after a change");
    });
}

void LiveConfig::watch_keyring() {
    std::string directory;
    if (!config_.keyring_file.empty()) {
        directory = std::filesystem::path(config_.keyring_file).parent_path();
        if (directory.empty()) directory = ".";
    }
    keyring_watch_.watch(directory, {}, [](const Result<void>& begun) {
        if (begun) return;
        log_warning("configuration: keyring-file: " + begun.error().message +
                    "; send SIGHUP to reload after a change");
    });
}

void LiveConfig::reread_keyring() {
    if (stopped_ || config_.keyring_file.empty()) return;
    files_.run([path = config_.keyring_file] { return read_keyring(path); },
               [this, path = config_.keyring_file](Result<wire::Keyring> keys) {
                   if (!stopped_ && path == config_.keyring_file) take(std::move(keys));
               });
}

void LiveConfig::take(Result<wire::Keyring>&& keys) {
    const std::string fault = keys ? "" : keys.error().message;
    // Any change in the directory leads here, so a known fault is not logged again.
    const bool is_new = std::exchange(keyring_fault_, fault) != fault;
    if (!keys) {
        if (is_new) log_warning("configuration: " + fault + std::string(keys_stay));
        return;
    }
    if (*keys == config_.gossip.envelope.keys) return;
    config_.gossip.envelope.keys = *std::move(keys);
    log_info("configuration: gossip is " + sealing_text(config_.gossip.envelope));
    changed_(config_);
}

LiveConfig::Directory LiveConfig::read_directory(const std::string& path) {
    Directory read{path};
    if (!path.empty()) read.files = read_application_files(path);
    return read;
}

void LiveConfig::reload(const std::function<void()>& done) {
    if (stopped_) return done();
    // Restores a watch that failed or was lost.
    watch_directory();
    watch_keyring();
    const auto read = [path = config_.path]() -> Result<Everything> {
        Everything all{load_main_file(path)};
        if (all.main) all.directory = read_directory(all.main->application_directory);
        return all;
    };
    files_.run(read, [this, done](Result<Everything> all) {
        if (stopped_) return done();
        const Result<void> taken =
            all ? take(std::move(*all)) : Result<void>(tl::unexpected(all.error()));
        main_problem_ = taken ? Problem{} : refuse(config_.path, taken.error());
        // The new watch has discarded events that were pending.
        if (!taken) rescan_soon();
        done();
    });
}

std::vector<Problem> LiveConfig::problems() const {
    using problems::config_invalid;
    const std::string& directory = config_.application_directory;
    std::vector<Problem> all{main_problem_, rescan_problem_, files_.problem()};
    std::erase(all, Problem{});
    if (!directory_fault_.empty()) {
        all.push_back({&config_invalid, directory,
                       as_sentence(directory_fault_) + " Its applications are still served.",
                       "Restore the directory, or correct its permissions."});
    }
    if (!restart_keys_.empty()) {
        all.push_back({&problems::restart_needed, config_.path,
                       "Scrimp LB needs a restart to change " + restart_keys_ +
                           ". All other changes in " + config_.path + " have been applied.",
                       "Run `systemctl restart scrimplb`."});
    }
    if (!keyring_fault_.empty()) {
        all.push_back({&config_invalid, config_.keyring_file,
                       as_sentence(keyring_fault_) + " The previous gossip keys are still in use.",
                       "Correct the keyring file. It is reloaded automatically."});
    }
    const std::size_t listed = std::min(file_faults_.size(), file_faults_max);
    for (std::size_t i = 0; i < listed; ++i) {
        all.push_back({&config_invalid, directory, as_sentence(file_faults_[i]),
                       "Correct the file. It is reloaded automatically."});
    }
    if (listed < file_faults_.size()) {
        all.push_back({&config_invalid, directory,
                       "The files in " + directory + " contain " +
                           counted(file_faults_.size() - listed, "more error") + ".",
                       "Run `scrimplb validate` to list all errors."});
    }
    return all;
}

Result<void> LiveConfig::take(Everything&& all) {
    Result<Config>& read = all.main;
    if (!read) return tl::unexpected(read.error());
    if (read->load_balancer != config_.load_balancer) {
        return fail(config_.path + ": lb: a running node cannot change its role; restart it");
    }
    if (read->has_applications != config_.has_applications) {
        return fail(config_.path +
                    ": backend-config: a running balancer cannot start or stop serving "
                    "applications of its own; restart it");
    }
    Config next = config_;
    LiveBalancerSettings& balancer = next.load_balancer_config;
    const service::RoutingPolicy in_use = balancer.policy;
    balancer = read->load_balancer_config;
    // These depend on the generator, its template and the ports, which only a restart changes.
    balancer.policy.lacks = in_use.lacks;
    balancer.policy.unheeded = in_use.unheeded;
    balancer.policy.passthrough_fault = in_use.passthrough_fault;
    balancer.policy.rejects_underscore_headers = in_use.rejects_underscore_headers;
    balancer.policy.holds_requests = in_use.holds_requests;
    balancer.policy.has_cache = in_use.has_cache;
    balancer.policy.http_ports = in_use.http_ports;
    balancer.policy.port_without_grpc = in_use.port_without_grpc;
    keep_private_paths(balancer.policy, in_use);
    static_cast<LiveSettings&>(next) = *read;
    next.gossip.envelope.keys = read->gossip.envelope.keys;
    next.gossip.envelope.verify_incoming = read->gossip.envelope.verify_incoming;
    next.gossip.envelope.verify_outgoing = read->gossip.envelope.verify_outgoing;
    next.warnings = read->warnings;
    next.main_warnings = read->main_warnings;
    next.doubts = read->doubts;
    next.application_files.set_list(next.path, std::move(read->applications),
                                    std::move(read->checks));
    const bool moved = next.application_directory != config_.application_directory ||
                       next.keyring_file != config_.keyring_file;
    Result<void> taken = take(all.directory, next);
    const std::string restart_keys = changed_keys(config_.fixed, read->fixed);
    if (taken && !restart_keys.empty()) {
        log_warning("configuration: needs a restart to change: " + restart_keys);
    }
    if (taken) taken = adopt(std::move(next));
    if (!taken) return taken;
    restart_keys_ = restart_keys;
    rescan_problem_ = {};
    keyring_fault_.clear();
    log_info("configuration: " + config_.path + " was read again");
    if (!moved) return {};
    watch_directory();
    watch_keyring();
    // Files may have changed before the watch started.
    rescan();
    reread_keyring();
    return {};
}

void LiveConfig::rescan() {
    if (stopped_ || config_.application_directory.empty()) return;
    files_.run(
        [path = config_.application_directory]() -> Result<Directory> {
            return read_directory(path);
        },
        [this](const Result<Directory>& read) {
            // Without a result, as many readings wait already.
            if (stopped_ || !read || read->path != config_.application_directory) return;
            Config next = config_;
            Result<void> taken = take(*read, next);
            if (taken) taken = adopt(std::move(next));
            rescan_problem_ =
                taken ? Problem{} : refuse(config_.application_directory, taken.error());
        });
}

Result<void> LiveConfig::take(const Directory& read, Config& next) {
    directory_fault_.clear();
    if (read.path.empty()) {
        next.application_files.set_files({});
        return {};
    }
    if (read.files) {
        next.application_files.set_files(*read.files);
    } else if (read.path == config_.application_directory) {
        directory_fault_ = "application-config-dir: " + read.files.error().message;
        log_warning("configuration: " + directory_fault_ +
                    "; the applications loaded from it earlier are still served");
    } else {
        return fail(next.path +
                    ": backend-config.application-config-dir: " + read.files.error().message);
    }
    return {};
}

Result<void> LiveConfig::adopt(Config next) {
    const GatheredApplications gathered = next.application_files.gather();
    log_warnings(gathered.news);
    if (next.has_applications) {
        const Result<void> adopted = adopt_applications(gathered, next);
        if (!adopted) return fail(next.path + ": backend-config: " + adopted.error().message);
    }
    file_faults_ = gathered.mistakes;
    file_faults_.insert(file_faults_.end(), gathered.misnamed.begin(), gathered.misnamed.end());
    std::vector<std::string> surprises;
    std::ranges::copy_if(next.warnings, std::back_inserter(surprises), [this](const auto& line) {
        return std::ranges::find(config_.warnings, line) == config_.warnings.end();
    });
    log_warnings(surprises);
    log_applications(config_, next);
    if (next.gossip.envelope != config_.gossip.envelope) {
        log_info("configuration: gossip is " + sealing_text(next.gossip.envelope));
    }
    const LiveSettings& now = next;
    const LiveBalancerSettings& of_balancer = next.load_balancer_config;
    const bool is_news = now != config_ || of_balancer != config_.load_balancer_config ||
                         next.gossip.envelope != config_.gossip.envelope;
    config_ = std::move(next);
    schedule_address_check();
    runtime::set_log_level(config_.log_level);
    if (is_news) changed_(config_);
    return {};
}

}  // namespace scrimp::app
