#include "app/containers/watcher.h"

#include <malloc.h>
#include <poll.h>
#include <sys/signalfd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <map>
#include <optional>
#include <utility>

#include "app/config/config.h"
#include "app/config/layout.h"
#include "app/containers/connections.h"
#include "app/containers/definitions.h"
#include "app/containers/engine.h"
#include "app/containers/entries.h"
#include "app/containers/preview.h"
#include "base/ascii.h"
#include "base/backoff.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/systemd.h"
#include "runtime/loop/timer.h"
#include "text/canonical.h"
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
    "  --preview ROLE      only tell what a balancer or a backend would serve\n";

constexpr Duration ping_interval = 1min;
constexpr Backoff engine_backoff{100ms, 2s};
/// A container that still runs then has ignored the signal, and its health checks decide again.
constexpr Duration stop_longest = 2min;

struct WatcherSettings {
    std::string socket{};  ///< Empty: usual_engine_socket().
    std::string main_file = packaged::main_file;
    std::string output = usual_container_file;
    std::string traefik{};
    std::string preview{};  ///< The role of the machine.

    [[nodiscard]] std::string engine() const {
        return socket.empty() ? usual_engine_socket() : socket;
    }
    [[nodiscard]] std::string kept_path(const ContainerHost& host) const {
        return host.directory + "/." + output + ".kept";
    }
};

ContainerHost host_of(const WatcherSettings& settings) {
    const std::string text =
        runtime::read_file(settings.main_file, config_bytes_max).value_or("").value_or("");
    const Json main = parse_edited_json(text).value_or(Json());
    ContainerHost host{
        .is_balancer = canonical::flag(value_at(main, "lb")).value_or(false) == true,
        .directory = string_at(value_at(main, "backend-config"), "application-config-dir"),
        .now = runtime::unix_seconds(),
        .has_tunnel = value_at(main, "tunnel").is_object()};
    if (host.directory.empty()) host.directory = packaged::applications;
    host.directory = std::filesystem::path(settings.main_file).parent_path() / host.directory;
    return host;
}

std::string engine_fault(const std::string& socket, const Error& error) {
    return "the container engine at " + printable(socket, 200) + " does not answer (" +
           error.message + ")";
}

int print_preview(const WatcherSettings& settings) {
    ContainerHost host = host_of(settings);
    host.is_balancer = settings.preview == "balancer";
    std::vector<service::Container> containers;
    const auto read =
        ContainerEngine::connect(settings.engine()).and_then([&](const ContainerEngine& engine) {
            return engine.ids().and_then(
                [&](const auto& ids) { return engine.inspect(ids, containers); });
        });
    auto kept = read ? read_definitions(settings.kept_path(host))
                     : fail(engine_fault(settings.engine(), read.error()) +
                            "; run this as root, or set DOCKER_HOST");
    if (!kept) {
        std::fprintf(stderr, "scrimplb: %s\n", kept.error().message.c_str());
        return 1;
    }
    const MovePreview preview =
        preview_move(with_definitions(containers, settings.traefik, *kept),
                     read_container_file(host.directory + "/" + settings.output).containers, host);
    std::fputs(preview.text.c_str(), stdout);
    return preview.is_ready ? 0 : 1;
}

/// Whether a `kill` event with this signal asks the container to end. SIGHUP, for one, does not.
bool is_stop(const std::string& signal, const service::Container& container) {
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
    }

    void run() {
        save("scrimplb-containers has not reached the engine yet");
        runtime::notify_supervisor("READY=1");
        while (!is_ending_) {
            const std::string socket = settings_.engine();
            const Result<void> followed = ContainerEngine::connect(socket).and_then(
                [this](ContainerEngine engine) { return follow(engine); });
            if (followed) break;
            const std::string fault = engine_fault(socket, followed.error());
            if (pause_ == Duration::zero()) runtime::log_warning(fault);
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
        std::array<pollfd, 2> polled{{{descriptor, POLLIN, 0}, {signals_, POLLIN, 0}}};
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - runtime::now());
        poll(polled.data(), polled.size(), static_cast<int>(std::max(left, 0ms).count()));
        is_ending_ = polled[1].revents != 0;
        return polled[0].revents != 0;
    }

    /// Succeeds when this process is to end.
    Result<void> follow(ContainerEngine& engine) {
        Result<void> going = engine.ids().and_then([&](std::set<std::string> ids) {
            for (const service::Container& known : containers_) ids.insert(known.id);
            return engine.inspect(ids, containers_);
        });
        if (going) runtime::log_info("the container engine answers");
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
        for (const service::Container& each : containers_) {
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
            for (const service::Container& each : containers_) {
                if (each.swarm_service == id) ids.insert(each.id);
            }
            const auto known = std::ranges::find(containers_, id, &service::Container::id);
            if (action == "kill" && known != containers_.end() &&
                is_stop(string_at(attributes, "signal"), *known)) {
                stops_[id] = {known->started, runtime::now() + stop_longest};
                save("");  // The engine may answer only when the container has ended.
            }
        }
        is_stale_ = !ids.empty();
        return engine.inspect(ids, containers_);
    }

    /// Reads the main file each time, since `setup` may write it later.
    [[nodiscard]] ContainerHost host() {
        ContainerHost host = host_of(settings_);
        host.choose = std::bind_front(&AddressChooser::choose, &addresses_);
        std::erase_if(stops_, [this](const auto& stop) {
            const auto known = std::ranges::find(containers_, stop.first, &service::Container::id);
            return known == containers_.end() || known->started != stop.second.started ||
                   stop.second.until <= runtime::now();
        });
        for (const auto& [id, stop] : stops_) host.stopping.insert(id);
        return host;
    }

    /// Returns the containers with their definitions, once those are on the disk.
    Result<std::vector<service::Container>> keep_definitions(const ContainerHost& here) {
        const std::string path = settings_.kept_path(here);
        return read_definitions(path).and_then([&](const KeptDefinitions& before) {
            KeptDefinitions kept = before;
            auto all = with_definitions(containers_, settings_.traefik, kept);
            return (kept == before ? Result<void>() : write_definitions(path, kept)).map([&all] {
                return std::move(all);
            });
        });
    }

    /// With a fault the entries stay as they are, unless the machine has restarted since.
    void save(std::string fault) {
        const ContainerHost here = host();
        const auto all = fault.empty() ? keep_definitions(here) : fail(fault);
        if (!all) fault = all.error().message;
        const std::string path = here.directory + "/" + settings_.output;
        ContainerFile file = read_container_file(path);
        const std::string boot(trimmed(
            runtime::read_file("/proc/sys/kernel/random/boot_id", 100).value_or("").value_or("")));
        refresh_at_ = runtime::now() + ping_interval;
        if (all) {
            const auto before =
                std::exchange(file.containers, container_entries(*all, file.containers, here));
            refresh_at_ = std::min(refresh_at_, addresses_.end_round());
            log_changes(before, file.containers);
        } else if (file.boot != boot) {
            for (ContainerEntry& entry : file.containers)
                take_down(entry, "has not been seen since the machine started");
        }
        file.boot = boot;
        file.fault = fault.empty() ? "" : fault + "; containers are served as they were last seen";
        const Result<void> written = write_container_file(path, file);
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

    WatcherSettings settings_;
    int signals_ = -1;
    bool is_ending_ = false;
    bool is_stale_ = false;  ///< The file may differ from what the engine has told.
    Duration pause_{};
    std::vector<service::Container> containers_;
    std::map<std::string, Stop> stops_;  ///< By id.
    AddressChooser addresses_;
    Instant refresh_at_{};  ///< Files and addresses change without an event.
    std::string save_fault_;
};

}  // namespace

int run_container_watcher(const std::vector<std::string>& arguments) {
    WatcherSettings settings;
    const std::map<std::string, std::string*> flags = {{"--socket", &settings.socket},
                                                       {"--config-file", &settings.main_file},
                                                       {"--output", &settings.output},
                                                       {"--traefik", &settings.traefik},
                                                       {"--preview", &settings.preview}};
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
    if (settings.traefik.empty())
        settings.traefik = std::filesystem::path(settings.main_file).parent_path() / "traefik";
    std::signal(SIGPIPE, SIG_IGN);
    if (!settings.preview.empty()) return print_preview(settings);
    ContainerWatcher(std::move(settings)).run();
    return 0;
}

}  // namespace scrimp::app
