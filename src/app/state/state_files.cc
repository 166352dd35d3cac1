#include "app/state/state_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <sstream>
#include <system_error>
#include <utility>

#include "app/state/former_name.h"
#include "base/ascii.h"
#include "base/assert.h"
#include "base/strings.h"
#include "problems/proxy_kinds.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "runtime/loop/timer.h"
#include "service/application/access_control.h"
#include "service/application/conditions.h"
#include "service/application/options_json.h"
#include "service/sites/snapshot.h"
#include "swim/types.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// For the node's user and group only.
constexpr mode_t directory_mode = 0750;

/// Identifies the access rules in force. It ignores versions and holders, which also change when
/// members join or leave.
std::size_t hash_of_rules(const service::RoutingMemory& routing) {
    std::size_t sum = 0;
    for (const service::RuleRecord& rule : routing.records.rules) {
        if (rule.is_withdrawn) continue;
        const service::Application& site = rule.application;
        sum += std::hash<std::string>{}(site.domains.front().text() + ":" +
                                        std::to_string(site.listen_port) + " " + rule.key + " " +
                                        service::render_options(*site.options));
    }
    if (routing.lost_guards) ++sum;
    for (const service::OptionChange& change : routing.records.changes) {
        if (service::is_access_key(change.key))
            sum += std::hash<std::string>{}(change.writer + " " + std::to_string(change.version));
    }
    return sum;
}

service::Delivery write_is_pending() {
    return service::pending_delivery("The change is still being saved to disk.");
}

/// `what` is the object of "cannot save".
service::Delivery not_stored(const std::string& machine, const std::string& what,
                             const Error& error) {
    return {service::Delivery::State::Stuck,
            {&problems::change_not_stored, machine,
             "The change is in effect, but a restart would lose it because " + machine +
                 " cannot save " + what + ": " + as_sentence(error.message),
             "Free some disk space on " + machine +
                 " or repair its state directory, then repeat the command."}};
}

service::DeliveryReader flush_file(runtime::FileThread& files, const std::string& path) {
    const auto state = std::make_shared<service::Delivery>(write_is_pending());
    files.writes().flush(path, [state](const Result<void>& written) {
        *state = {};
        if (!written) *state = not_stored("this machine", "its state", written.error());
    });
    return [state] { return *state; };
}

}  // namespace

bool is_restored_copy(const std::string& path, std::int64_t written_at) {
    constexpr std::int64_t write_seconds_max = 5;
    struct stat file{};
    return ::stat(path.c_str(), &file) != 0 || file.st_ctime > written_at + write_seconds_max;
}

Result<void> make_state_directory(const std::string& directory) {
    if (mkdir(directory.c_str(), directory_mode) == 0 || errno == EEXIST) return {};
    return fail("cannot create '" + directory +
                "': " + std::error_code(errno, std::generic_category()).message());
}

std::string not_stored_text(const Error& error) {
    return "the change is not stored, and a restart would lose it: " + error.message +
           "; free disk space or repair the state directory, then repeat the command";
}

SnapshotFile::SnapshotFile(boost::asio::io_context& loop, runtime::FileThread& files,
                           std::string directory, const std::string& node_name, Members members,
                           Routing routing, std::string cluster)
    : files_(files),
      node_name_(printable(node_name)),
      directory_(std::move(directory)),
      path_(runtime::state::members.path(directory_, node_name)),
      members_(std::move(members)),
      routing_(std::move(routing)),
      cluster_(std::move(cluster)),
      timer_(loop, [this](Instant) { write(); }) {}

void SnapshotFile::create_directory() {
    const Result<void> made = make_state_directory(directory_);
    if (made) return;
    runtime::log_warning("memory: " + made.error().message +
                         "; a restart will not know the members; create it, or set state-dir");
}

std::optional<std::vector<service::SnapshotMember>> SnapshotFile::load() {
    if (path_.empty()) return std::nullopt;
    create_directory();
    auto stored = runtime::load_stored<std::vector<service::SnapshotMember>>(
        runtime::state::members, path_, [this](std::string_view text, std::size_t* unreadable) {
            return service::parse_snapshot(text, &routing_before_, &stamp_, unreadable);
        });
    stored_rules_ = latest_rules_ = hash_of_rules(routing_before_);
    if (stored.is_corrupt()) touch();
    auto& members = stored.value;
    if (!members) routing_before_.is_incomplete = routing_before_.lacks_changes = true;
    if (adopt_former_guards(directory_, node_name_, stamp_.at, routing_before_)) touch();
    if (!members) return std::nullopt;
    // The caches may have been emptied since the backup was made.
    if (is_restored_copy(path_, stamp_.at)) routing_before_.caches.clear();
    if (!is_of_other_cluster()) return *std::move(members);
    if (!members->empty()) {
        runtime::log_warning(
            "the seeds or the label have changed, so the former members are forgotten");
    }
    for (const service::SnapshotMember& each : *members) former_members_.push_back(each.endpoint);
    std::vector<service::RuleRecord> rules = std::move(routing_before_.records.rules);
    std::erase_if(rules, [](const service::RuleRecord& rule) { return rule.is_withdrawn; });
    for (service::RuleRecord& rule : rules) rule.version = 0;
    // The seeds also change when the only balancer is replaced, which then needs these changes.
    routing_before_ = {
        .records = {.rules = std::move(rules), .changes = routing_before_.records.changes},
        .file_values = routing_before_.file_values,
        .lacks_changes = routing_before_.lacks_changes,
        .lost_guards = routing_before_.lost_guards,
        .targets = routing_before_.targets};
    touch();
    return std::nullopt;
}

bool SnapshotFile::is_of_other_cluster() const {
    std::istringstream before(stamp_.cluster);
    for (std::string fingerprint; before >> fingerprint;) {
        if (cluster_.find(fingerprint) != std::string::npos) return false;
    }
    return !stamp_.cluster.empty();
}

void SnapshotFile::touch() {
    if (path_.empty() || dirty_) return;
    dirty_ = true;
    if (!writing_) timer_.arm(runtime::now() + snapshot_write_pause);
}

void SnapshotFile::handle_rules(std::uint64_t revision) {
    if (path_.empty() || std::exchange(rules_revision_, revision) == revision) return;
    set_latest_rules(hash_of_rules(routing_()));
    write_soon();
}

void SnapshotFile::write_soon() {
    if (path_.empty()) return;
    dirty_ = true;
    pause_ = {};
    if (!writing_) timer_.arm(runtime::now());
}

void SnapshotFile::set_latest_rules(std::size_t rules) {
    if (std::exchange(latest_rules_, rules) == rules) return;
    // A write in progress may replace the stored rules.
    rules_delivery_ =
        rules == stored_rules_ && !writing_ ? service::Delivery() : write_is_pending();
}

void SnapshotFile::retry() {
    if (!rules_delivery_.is_served()) rules_delivery_ = write_is_pending();
    files_.writes().retry();
}

service::DeliveryReader SnapshotFile::flush() {
    if (dirty_ && !path_.empty()) write();
    return flush_file(files_, path_);
}

void SnapshotFile::close() {
    if (dirty_) write();
    path_.clear();
    timer_.arm(never);
}

void SnapshotFile::write() {
    dirty_ = false;
    pause_ = snapshot_write_pause;
    const service::RoutingMemory routing = routing_();
    set_latest_rules(hash_of_rules(routing));
    std::string text = service::render_snapshot(members_(), routing);
    const std::size_t hash = std::hash<std::string>{}(text) ^ latest_rules_;
    if (hash == written_) return;
    written_ = hash;
    writing_ = true;
    files_.writes().replace(path_,
                            service::stamped(std::move(text), {runtime::unix_seconds(), cluster_}),
                            [this, rules = latest_rules_](const Result<void>& replaced) {
                                handle_written(rules, replaced);
                            });
}

void SnapshotFile::handle_written(std::size_t rules, const Result<void>& replaced) {
    writing_ = false;
    if (dirty_ && !path_.empty()) timer_.arm(runtime::now() + pause_);
    if (replaced) stored_rules_ = rules;
    service::Delivery delivery;
    if (latest_rules_ != stored_rules_) {
        delivery = latest_rules_ == rules
                       ? not_stored(node_name_, "the access rules", replaced.error())
                       : write_is_pending();
    }
    if (std::exchange(rules_delivery_, delivery) != delivery) rules_listener_();
}

namespace {

constexpr std::uint64_t words_version = 1;
/// A member name as displayed: each byte may be escaped.
constexpr std::size_t node_chars_max = 4 * swim::name_bytes_max;
/// Each entry has names and a reason or a weight, possibly all escaped, and white space.
static_assert(runtime::state::maintenance.bytes_max >= (maintenance_max + weights_max) * 2048);
static_assert(runtime::state::decisions.bytes_max >= service::decisions_max * 2048);
static_assert(runtime::state::members.bytes_max == service::memory_bytes_max);
static_assert(runtime::state::offline.bytes_max == admin::offline_bytes_max);

/// Accepts printable ASCII; empty if the key is missing.
Result<std::string> read_plain(const Json& entry, std::string_view key, std::size_t chars_max) {
    const Json* const value = find_member(entry, key);
    if (value == nullptr) return std::string();
    auto text = read_text(*value);
    if (!text) return fail(std::string(key) + ": " + text.error().message);
    const bool is_plain = ascii::is_printable(*text);
    if (is_plain && text->size() <= chars_max) return text;
    return fail(std::string(key) + ": must be printable ASCII, at most " +
                std::to_string(chars_max) + " bytes");
}

/// Empty if no application is named.
Result<std::string> read_named_application(const Json& entry) {
    if (!entry.is_object()) return fail("an entry is not an object");
    const Json* const name = find_member(entry, "application");
    if (name == nullptr) return std::string();
    const auto text = read_text(*name);
    if (!text) return fail("application: " + text.error().message);
    const auto parsed = service::Name::parse(*text);
    if (!parsed) return fail("application: " + parsed.error().message);
    return parsed->text();
}

Result<void> read_maintenance(const Json& entry, OperatorSettings& words) {
    const auto application = read_named_application(entry);
    if (!application) return tl::unexpected(application.error());
    const auto node = read_plain(entry, "node", node_chars_max);
    if (!node) return tl::unexpected(node.error());
    const auto reason = read_plain(entry, "reason", service::reason_bytes_max);
    if (!reason) return tl::unexpected(reason.error());
    if (node->empty()) {
        words.maintenance.emplace(*application, *reason);
    } else {
        words.upstream_maintenance.add({*node, *application}, *reason);
    }
    return {};
}

Result<void> read_weight(const Json& entry, OperatorSettings& words) {
    const auto application = read_named_application(entry);
    if (!application) return tl::unexpected(application.error());
    if (application->empty()) return fail("application: is missing");
    const Json* const weight = find_member(entry, "weight");
    if (weight == nullptr || !weight->is_number_unsigned() || *weight < 1U ||
        *weight > service::announced_weight_max) {
        return fail("weight: must be a number from 1 to " +
                    std::to_string(service::announced_weight_max));
    }
    words.weights.emplace(*application, weight->get<std::uint8_t>());
    return {};
}

Result<void> read_kept_drain(const Json& entry, OperatorSettings& words) {
    constexpr std::size_t chars_max = 512;  // An instance's name can contain a host name.
    if (!entry.is_object()) return fail("an entry is not an object");
    const auto application = read_plain(entry, "application", chars_max);
    if (!application) return tl::unexpected(application.error());
    return read_plain(entry, "boot", chars_max).map([&](const std::string& boot) {
        words.drains.emplace(*application, boot);
    });
}

Result<void> read_list(const Json& object, const std::string& key, std::size_t most,
                       Result<void> (*read)(const Json&, OperatorSettings&),
                       OperatorSettings& words, std::size_t* unreadable) {
    const Json* const list = find_member(object, key);
    if (list == nullptr) return {};
    if (!list->is_array() || list->size() > most) {
        return fail(key + ": must be a list of at most " + std::to_string(most));
    }
    for (const Json& entry : *list) {
        const Result<void> taken = read(entry, words);
        if (taken) continue;
        if (unreadable == nullptr) return fail(key + ": " + taken.error().message);
        ++*unreadable;
    }
    return {};
}

std::string render_within_limits(const OperatorSettings& words) {
    SCRIMP_ASSERT(words.maintenance.size() + words.upstream_maintenance.all().size() <=
                  maintenance_max);
    SCRIMP_ASSERT(words.weights.size() <= weights_max);
    return render_words(words);
}

}  // namespace

std::string render_words(const OperatorSettings& words) {
    Json maintenance = Json::array();
    for (const auto& [application, reason] : words.maintenance) {
        maintenance.push_back({{"reason", reason}});
        if (!application.empty()) maintenance.back()["application"] = application;
    }
    for (const auto& [whom, condition] : words.upstream_maintenance.all()) {
        maintenance.push_back(
            {{"node", whom.member_name}, {"reason", service::words_of_reason(condition.reason)}});
        if (!whom.application.empty()) maintenance.back()["application"] = whom.application;
    }
    Json all{{"version", words_version}, {"maintenance", std::move(maintenance)}};
    for (const auto& [application, weight] : words.weights) {
        all["weights"].push_back({{"application", application}, {"weight", weight}});
    }
    for (const auto& [application, boot] : words.drains) {
        all["drains"].push_back({{"application", application}, {"boot", boot}});
    }
    return indented_json_text(all);
}

Result<OperatorSettings> parse_words(std::string_view text, std::size_t* unreadable) {
    const Result<Json> json =
        parse_json(text, {.bytes_max = runtime::state::maintenance.bytes_max});
    if (!json) return tl::unexpected(json.error());
    if (!json->is_object()) return fail("must be an object");
    const Json* const version = find_member(*json, "version");
    if (version == nullptr || *version != words_version) return fail("version: must be 1");
    OperatorSettings words;
    Result<void> taken =
        read_list(*json, "maintenance", maintenance_max, read_maintenance, words, unreadable);
    if (taken) taken = read_list(*json, "weights", weights_max, read_weight, words, unreadable);
    // An application and each of its instances can have an entry.
    if (taken)
        taken = read_list(*json, "drains", 2 * maintenance_max, read_kept_drain, words, unreadable);
    if (!taken) return tl::unexpected(taken.error());
    return words;
}

OperatorFile::OperatorFile(const std::string& directory, const std::string& node_name)
    : path_(runtime::state::maintenance.path(directory, node_name)) {}

OperatorSettings OperatorFile::load() const {
    const auto loaded =
        runtime::load_stored<OperatorSettings>(runtime::state::maintenance, path_, parse_words);
    OperatorSettings words = loaded.value.value_or(OperatorSettings());
    if (loaded.is_corrupt()) (void)save(words);
    return words;
}

Result<void> OperatorFile::save(const OperatorSettings& words) const {
    if (path_.empty()) return {};
    return runtime::replace_file(path_, render_within_limits(words));
}

void OperatorFile::save(runtime::FileThread& files, const OperatorSettings& words,
                        std::string sentence,
                        std::function<void(const Result<std::string>&)> said) const {
    if (!is_kept()) return said(sentence + " until a restart: there is no state-dir to keep it in");
    files.writes().replace(path_, render_within_limits(words));
    files.writes().flush(
        path_, [sentence = std::move(sentence), said = std::move(said)](const Result<void>& saved) {
            if (saved) return said(sentence);
            said(fail(sentence + ", but " + not_stored_text(saved.error())));
        });
}

OfflineFile::OfflineFile(boost::asio::io_context& loop, runtime::FileThread& files,
                         const std::string& directory, const std::string& node_name)
    : files_(files),
      path_(runtime::state::offline.path(directory, node_name)),
      timer_(loop, [this](Instant) { write(); }) {}

void OfflineFile::load() {
    auto loaded = runtime::load_stored<admin::OfflineMachines>(runtime::state::offline, path_,
                                                               admin::OfflineMachines::parse);
    if (loaded.value) machines_ = *std::move(loaded.value);
    if (loaded.is_corrupt()) touch();
}

void OfflineFile::add(admin::OfflineRow machine) {
    machines_.add(std::move(machine));
    touch();
}

bool OfflineFile::remove(const std::string& name) {
    const bool is_removed = machines_.remove(name);
    if (is_removed) touch();
    return is_removed;
}

void OfflineFile::add_balancer(admin::OfflineRow balancer) {
    machines_.add_balancer(std::move(balancer));
    touch();
}

void OfflineFile::remove_balancer(const std::string& name) {
    if (machines_.remove_balancer(name)) touch();
}

void OfflineFile::expire(std::int64_t now) {
    if (machines_.expire(now)) touch();
}

void OfflineFile::close() {
    if (dirty_) write();
    path_.clear();
    timer_.arm(never);
}

void OfflineFile::touch() {
    if (path_.empty() || std::exchange(dirty_, true)) return;
    timer_.arm(runtime::now() + write_pause);
}

void OfflineFile::write() {
    dirty_ = false;
    files_.writes().replace(path_, machines_.render());
}

DecisionsFile::DecisionsFile(runtime::FileThread& files, const std::string& directory,
                             const std::string& node_name)
    : files_(files), path_(runtime::state::decisions.path(directory, node_name)) {}

std::vector<service::Decision> DecisionsFile::load() {
    using List = std::vector<service::Decision>;
    const auto parse = [](std::string_view text, std::size_t* unreadable) -> Result<List> {
        const Result<Json> json = parse_json(text, {.bytes_max = text.size()});
        if (!json) return tl::unexpected(json.error());
        if (count_at(*json, "version") != 1) return fail("its format is not known");
        return service::read_decisions(*json, unreadable);
    };
    const auto loaded = runtime::load_stored<List>(runtime::state::decisions, path_, parse);
    List decisions = loaded.value.value_or(List());
    if (loaded.is_corrupt()) save(decisions);
    return decisions;
}

void DecisionsFile::save(const std::vector<service::Decision>& decisions) {
    if (path_.empty()) return;
    Json all{{"version", 1}};
    service::write_decisions(all, decisions);
    files_.writes().replace(path_, json_text(all) + "\n");
}

service::DeliveryReader DecisionsFile::flush() {
    return flush_file(files_, path_);
}

}  // namespace scrimp::app
