#include "app/containers/watcher.h"

#include <malloc.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/commands/guard_file.h"
#include "app/config/container_addresses.h"
#include "app/containers/approval.h"
#include "app/containers/connections.h"
#include "app/containers/definitions.h"
#include "app/containers/engine.h"
#include "app/containers/entries.h"
#include "app/containers/entry_state.h"
#include "app/containers/evidence.h"
#include "app/containers/move_plan.h"
#include "app/containers/preview_command.h"
#include "app/containers/watcher_settings.h"
#include "base/ascii.h"
#include "base/backoff.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/systemd.h"
#include "runtime/loop/timer.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

using namespace std::chrono_literals;

constexpr const char* watcher_help =
    "Usage: scrimplb-containers [OPTION...]\n"
    "Serves the containers of Docker or Podman by their labels.\n"
    "  --socket PATH       or tcp://HOST:PORT (default: DOCKER_HOST, Docker's or Podman's)\n"
    "  --config-file PATH  the node's main file (default: /etc/scrimplb/scrimp.json)\n"
    "  --output NAME       its file in application-config-dir (default: containers.json)\n"
    "  --traefik PATH      a file or folder of Traefik (default: traefik beside the main file)\n"
    "  --preview ROLE      only tell what a balancer or a backend would serve\n"
    "  --confirm NAMES     with --preview: approve these containers as previewed\n"
    "  --record ROLE       only record which containers stay closed, as `setup` does\n";

constexpr Duration ping_interval = 1min;
constexpr Backoff engine_backoff{100ms, 2s};
constexpr Backoff evidence_backoff{100ms, ping_interval};
/// A container that still runs then has ignored the signal, and its health checks decide again.
constexpr Duration stop_longest = 2min;
constexpr std::int64_t upgrade_listed_seconds = std::int64_t{7} * 24 * 3600;

/// Whether a `kill` event with this signal asks the container to end. SIGHUP, for one, does not.
bool is_stop(const std::string& signal, const plan::Container& container) {
    const int number = ascii::parse_integer<int>(signal).value_or(0);
    const char* const name = sigabbrev_np(number);
    return number == SIGTERM || number == SIGKILL ||
           (name != nullptr &&
            (container.stop_signal == signal || container.stop_signal.ends_with(name)));
}

class ContainerWatcher {
  public:
    explicit ContainerWatcher(WatcherSettings settings) : settings_(std::move(settings)) {
        sigset_t ending;
        sigemptyset(&ending);
        for (const int signal : {SIGTERM, SIGINT}) sigaddset(&ending, signal);
        sigprocmask(SIG_BLOCK, &ending, nullptr);
        signals_ = signalfd(-1, &ending, SFD_CLOEXEC);
        directory_events_ = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
    }

    void run() {
        save("scrimplb-containers has not reached the engine yet");
        runtime::notify_supervisor("READY=1");
        const std::jthread guards = keep_container_guards_saved(settings_.main_file);
        while (!is_ending_) {
            const std::string socket = settings_.engine();
            const Result<void> followed = ContainerEngine::connect(socket).and_then(
                [this](ContainerEngine engine) { return follow(engine); });
            if (followed) break;
            const std::string fault = engine_fault(socket, followed.error());
            // An engine may end the stream of events at any time, so the first retry keeps the
            // lock.
            pause_ == Duration::zero() ? runtime::log_warning(fault) : lock_.release();
            save(fault);
            pause_ = engine_backoff.after(pause_);
            wait(-1, runtime::now() + pause_);
        }
        save("scrimplb-containers is stopped");
    }

  private:
    /// Returns whether the descriptor is readable.
    bool wait(int descriptor, Instant until) {
        malloc_trim(0);
        std::array<pollfd, 3> polled{
            {{descriptor, POLLIN, 0}, {signals_, POLLIN, 0}, {directory_events_, POLLIN, 0}}};
        do {
            const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - runtime::now());
            poll(polled.data(), polled.size(), static_cast<int>(std::max(left, 0ms).count()));
        } while (polled[0].revents == 0 && polled[1].revents == 0 && polled[2].revents != 0 &&
                 !has_record_changed());
        is_ending_ = polled[1].revents != 0;
        return polled[0].revents != 0;
    }

    /// Reads the events of the output directory. Their names are padded with zeros.
    [[nodiscard]] bool has_record_changed() const {
        std::array<char, 4096> events{};
        const ssize_t size = read(directory_events_, events.data(), events.size());
        return std::string_view(events.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)))
                   .find(settings_.record_name()) != std::string_view::npos;
    }

    /// Succeeds when this process is to end.
    Result<void> follow(ContainerEngine& engine) {
        Result<void> going = engine.ids().and_then([&](std::set<std::string> ids) {
            for (const plan::Container& known : containers_) ids.insert(known.id);
            return engine.inspect(ids, containers_);
        });
        if (going) runtime::log_info("the container engine answers");
        evidence_.clear();
        is_stale_ = true;
        while (going && !is_ending_) {
            pause_ = {};
            if (std::exchange(is_stale_, false)) save("");
            Instant until = refresh_at_;
            for (const auto& [id, stop] : stops_) until = std::min(until, stop.until);
            const bool has_events = wait(engine.descriptor(), until);
            if (is_ending_) break;
            is_stale_ = !has_events;
            going = has_events ? engine.read_events().and_then(
                                     [&](const auto& events) { return handle(engine, events); })
                               : refresh(engine);
        }
        return going;
    }

    Result<void> refresh(const ContainerEngine& engine) {
        std::set<std::string> unread;
        for (const plan::Container& each : containers_) {
            if (!each.fault.empty()) unread.insert(each.id);
        }
        return engine.ping().and_then([&] { return engine.inspect(unread, containers_); });
    }

    Result<void> handle(const ContainerEngine& engine, const std::vector<Json>& events) {
        std::set<std::string> ids;
        for (const Json& event : events) {
            const std::string action = string_at(event, "Action");
            if (action.starts_with("exec")) continue;  // Each health check causes three.
            const Json& attributes = value_at(value_at(event, "Actor"), "Attributes");
            const std::string id = string_at(event, "Type") == "network"
                                       ? plain_text_at(attributes, "container")
                                       : plain_text_at(value_at(event, "Actor"), "ID");
            if (id.empty()) continue;
            ids.insert(id);
            for (const plan::Container& each : containers_) {
                if (each.swarm_service == id) ids.insert(each.id);
            }
            const auto known = std::ranges::find(containers_, id, &plan::Container::id);
            if (action == "kill" && known != containers_.end() &&
                is_stop(string_at(attributes, "signal"), *known)) {
                stops_[id] = {known->started, runtime::now() + stop_longest};
                save("");  // The engine may answer only when the container has ended.
            }
        }
        is_stale_ = !ids.empty();
        for (const std::string& id : ids) evidence_.erase(id);
        return engine.inspect(ids, containers_);
    }

    [[nodiscard]] ContainerHost host() {
        ContainerHost host = settings_.host();
        host.choose = std::bind_front(&AddressChooser::choose, &addresses_);
        std::erase_if(stops_, [this](const auto& stop) {
            const auto known = std::ranges::find(containers_, stop.first, &plan::Container::id);
            return known == containers_.end() || known->started != stop.second.started ||
                   stop.second.until <= runtime::now();
        });
        for (const auto& [id, stop] : stops_) host.stopping.insert(id);
        return host;
    }

    /// Saves what the first run approves. `file` is as the previous watcher has left it.
    Result<void> record_first_run(std::span<const plan::Container> all, ContainerHost& here,
                                  ContainerFile& file) const {
        const FirstRun first = first_run_of(all, file, here.move);
        if (here.move.first_run == first) return {};
        const std::string path = settings_.record_path(here);
        // Without the lock, writing fails too, and reports the reason.
        const auto lock = runtime::EditLock::of(path);
        Result<MoveRecord> record = read_move_record(path);
        if (!record) return tl::unexpected(record.error());
        record->first_run = first;
        if (Result<void> written = write_move_record(path, *record); !written) return written;
        here.move = *record;
        if (first.upgraded.empty()) return {};
        file.upgraded.assign(first.upgraded.begin(), first.upgraded.end());
        file.upgraded_at = here.now;
        runtime::log_info(fmt::format("approved, because they were served before the upgrade: {}",
                                      fmt::join(first.upgraded, ", ")));
        return {};
    }

    /// Returns the containers with their definitions, once those are on the disk.
    Result<std::vector<plan::Container>> keep_definitions(ContainerHost& here,
                                                          ContainerFile& file) const {
        const std::string path = settings_.kept_path(here);
        const Result<KeptDefinitions> before = read_definitions(path);
        if (!before) return tl::unexpected(before.error());
        KeptDefinitions kept = *before;
        auto all = with_definitions(containers_, settings_.traefik, kept);
        Result<void> saved = record_first_run(all, here, file);
        if (auto rest = containers_; set_aside_unapproved(rest, all, here.move)) {
            kept = *before;
            all = with_definitions(std::move(rest), settings_.traefik, kept);
        }
        if (saved && kept != *before) saved = write_definitions(path, kept);
        return saved.map([&all] { return std::move(all); });
    }

    /// Evidence that has ended is kept until there is new evidence, or the engine reports why.
    void add_evidence(ContainerEntry& entry) {
        const auto container = std::ranges::find(containers_, entry.id, &plan::Container::id);
        if (container == containers_.end() || !has_address(entry)) return;
        const plan::ContainerNetwork& network =
            plan::network_owner(*container, containers_).network;
        auto& [known, pause] = evidence_[entry.id];
        if (known.empty() || !std::ranges::all_of(known, evidence_holds)) {
            if (auto found = find_evidence(*container, network); !found.empty())
                known = std::move(found);
        }
        entry.evidence = known;
        if (!known.empty() || network.mac_addresses.empty()) return;
        // A new interface may need a second before its bridge forwards frames.
        pause = evidence_backoff.after(pause);
        refresh_at_ = std::min(refresh_at_, runtime::now() + pause);
    }

    void update_entries(ContainerFile& file, std::span<const plan::Container> all,
                        ContainerHost& here) {
        here.moved_unchecked = has_moved_unchecked(file, all);
        file.moved_unchecked = here.moved_unchecked;
        const auto before =
            std::exchange(file.containers, container_entries(all, file.containers, here));
        for (ContainerEntry& entry : file.containers) add_evidence(entry);
        if (here.now - file.upgraded_at > upgrade_listed_seconds) {
            file.upgraded.clear();
            file.upgraded_at = 0;
        }
        refresh_at_ = std::min(refresh_at_, addresses_.end_round());
        log_changes(before, file.containers);
    }

    /// With a fault the entries stay as they are, unless the machine has restarted since.
    void save(std::string fault) {
        ContainerHost here = host();
        inotify_add_watch(directory_events_, here.directory.c_str(), IN_MOVED_TO);
        const std::string path = settings_.output_path(here);
        ContainerFile file = read_container_file(path);
        const bool is_following = fault.empty();
        const auto record =
            is_following ? read_move_record(settings_.record_path(here)) : fail(fault);
        const auto all = record.and_then([&](const MoveRecord& read) {
            here.move = read;
            return keep_definitions(here, file);
        });
        if (!all) fault = all.error().message;
        const std::string boot = current_boot();
        refresh_at_ = runtime::now() + ping_interval;
        if (all) {
            update_entries(file, *all, here);
            // The lock must exist before a file first refers to it. Otherwise it is taken after
            // the write, so that it never vouches for outdated addresses.
            if (!std::exchange(file.uses_lock, true)) lock_.hold(path);
        } else if (file.boot != boot) {
            withdraw_unconfirmed(file);
        }
        file.boot = boot;
        file.fault = fault.empty() ? ""
                                   : fault +
                                         "; containers are served only while their addresses can "
                                         "be verified";
        // The image starts the node once the file has been replaced, even by the same text.
        const Result<void> written = write_container_file(path, file, !has_saved_);
        const bool is_current = all && written;
        if (is_following) is_current ? lock_.hold(path) : lock_.release();
        has_saved_ = has_saved_ || written.has_value();
        if (!written) refresh_at_ = runtime::now() + 1s;
        const std::string failure = written ? "" : written.error().message;
        if (std::exchange(save_fault_, failure) != failure && !written)
            runtime::log_warning(failure);
    }

    static void log_changes(const std::vector<ContainerEntry>& before,
                            const std::vector<ContainerEntry>& after) {
        for (const ContainerEntry& entry : after) {
            const auto former = std::ranges::find(before, entry.id, &ContainerEntry::id);
            if (former != before.end() && former->condition == entry.condition &&
                former->refusal == entry.refusal)
                continue;
            if (!entry.refusal.empty()) {
                runtime::log_warning(entry.name + " is not served: " + entry.refusal);
            } else {
                runtime::log_info(
                    entry.condition.reason.empty()
                        ? entry.name + " runs"
                        : std::string(service::words_of_reason(entry.condition.reason)));
            }
        }
    }

    struct Stop {
        std::string started;  ///< Of the run that is to end.
        Instant until;
    };

    struct EvidenceSearch {
        std::vector<AddressEvidence> found{};
        Duration pause{};  ///< Before the next search, if nothing was found.
    };

    WatcherSettings settings_;
    int signals_ = -1;
    int directory_events_ = -1;  ///< Reports a confirmation. Without it, that takes a minute.
    bool is_ending_ = false;
    bool is_stale_ = false;  ///< The file may differ from what the engine has told.
    Duration pause_{};
    std::vector<plan::Container> containers_;
    std::map<std::string, Stop> stops_;               ///< By id.
    std::map<std::string, EvidenceSearch> evidence_;  ///< By id.
    WatcherLock lock_;
    AddressChooser addresses_;
    Instant refresh_at_{};  ///< Files and addresses change without an event.
    std::string save_fault_;
    bool has_saved_ = false;
};

}  // namespace

int run_container_watcher(const std::vector<std::string>& arguments) {
    WatcherSettings settings;
    const std::map<std::string, std::string*> flags = {
        {"--socket", &settings.socket},   {"--config-file", &settings.main_file},
        {"--output", &settings.output},   {"--traefik", &settings.traefik},
        {"--preview", &settings.preview}, {"--confirm", &settings.confirm},
        {"--record", &settings.record}};
    for (auto word = arguments.begin(); word != arguments.end(); ++word) {
        const std::size_t equals = word->find('=');
        const auto flag = flags.find(word->substr(0, equals));
        if (flag == flags.end() || (equals == std::string::npos && word + 1 == arguments.end())) {
            const bool asks = *word == "--help" || *word == "-h";
            std::fputs(watcher_help, asks ? stdout : stderr);
            return asks ? 0 : 2;
        }
        *flag->second = equals == std::string::npos ? *++word : word->substr(equals + 1);
    }
    if (!settings.confirm.empty() && settings.preview.empty()) {
        std::fputs("scrimplb-containers: --confirm needs --preview\n", stderr);
        return 2;
    }
    if (settings.traefik.empty())
        settings.traefik = std::filesystem::path(settings.main_file).parent_path() / "traefik";
    std::signal(SIGPIPE, SIG_IGN);
    if (!settings.preview.empty()) return run_preview_command(settings);
    if (!settings.record.empty()) return run_record_command(settings);
    ContainerWatcher(std::move(settings)).run();
    return 0;
}

}  // namespace scrimp::app
