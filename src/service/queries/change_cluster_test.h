// A cluster on virtual time that runs the real registry, recorder and exchange of records.
//
// Beside each machine's state it keeps the numbers of the commands that the machine has been told
// about. The tests derive their expectations from those numbers, never from version vectors.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/random.h"
#include "service/queries/records_sync.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"

namespace scrimp::service {

class ChangeCluster {
  public:
    using Commands = std::set<std::size_t>;

    struct Process {
        Process(Instant now, const std::string& name, bool is_balancer, ChangeRecorder restored)
            : balancers(is_balancer ? name : ""),
              sync(now, name, balancers, members),
              recorder(std::move(restored)),
              registry(is_balancer ? std::make_unique<Registry>() : nullptr) {}
        [[nodiscard]] const SiteMemory& changes() const { return sync.changes(registry.get()); }

        BalancerList balancers;
        std::set<std::string> members;
        RecordsSync sync;
        ChangeRecorder recorder;
        std::unique_ptr<Registry> registry;
        std::map<std::string, std::shared_ptr<const swim::Profile>> heard;
        std::map<std::string, Commands> known_at_join;
        std::uint64_t announced_hash = 0;
    };

    struct Host {
        std::string name;
        bool is_balancer = false;
        std::vector<Application> files{};
        std::int64_t clock_offset = 0;
        bool is_cut_off = false;  ///< Only machines with the same value reach each other.
        std::shared_ptr<Process> process{};
        std::string disk{};
        Commands known{};
        std::shared_ptr<const swim::Profile> profile{};
        ListText list{};
    };

    explicit ChangeCluster(std::uint64_t seed) : random(seed) {}

    void start(Host& host) {
        RoutingMemory memory;
        const bool has_state = parse_snapshot(host.disk, &memory).has_value();
        host.process = std::make_shared<Process>(
            now_, host.name, host.is_balancer,
            ChangeRecorder(host.name, std::to_string(++runs_), memory.file_values));
        Registry* const registry = host.process->registry.get();
        if (registry != nullptr) {
            registry->update(now_, [](RoutingFacts& facts) {
                facts.settings.fetches_changes = true;
                return false;
            });
            registry->handle_clock(now_, clock_of(host));
            if (has_state) registry->restore(now_, {}, memory);
        }
        host.process->sync.add_changes(now_, memory.records.changes, registry);
        host.process->sync.set_applications(host.files);
        load_files(host);
    }

    static void stop(Host& host) {
        const std::shared_ptr<Process> process = std::exchange(host.process, nullptr);
        if (!process) return;
        RoutingMemory memory = process->registry ? routing_memory(process->registry->facts(),
                                                                  process->registry->table())
                                                 : RoutingMemory();
        memory.records.changes = process->changes().records().changes;
        memory.file_values = process->recorder.values();
        host.disk = render_snapshot({}, memory);
    }

    void load_files(Host& host) {
        Process& process = *host.process;
        process.sync.add_changes(
            now_, process.recorder.record(clock_of(host), host.files, process.changes()),
            process.registry.get());
        process.announced_hash = process.changes().changes_hash();
        const EncodedMetadata encoded =
            encode_metadata(
                host.is_balancer ? Role::LoadBalancer : Role::Backend, with_paths_apart(host.files),
                {.acknowledges = host.is_balancer, .changes = process.changes().digest()})
                .value();
        host.list = std::make_shared<const std::string>(encoded.list_text);
        host.profile = std::make_shared<const swim::Profile>(swim::Profile{
            .name = host.name,
            .endpoint =
                parse_ip("10.0.0." + std::to_string(&host - hosts.data() + 1), 9999).value(),
            .metadata = encoded.bytes});
    }

    [[nodiscard]] static bool are_connected(const Host& a, const Host& b) {
        return a.process && b.process && a.is_cut_off == b.is_cut_off;
    }

    /// `check` is called for each balancer after each tick.
    void pass(Duration time, const std::function<void(const Host&)>& check) {
        for (const Instant end = now_ + time; now_ < end; now_ += tick) {
            while (!responses_.empty() && responses_.begin()->first <= now_)
                responses_.extract(responses_.begin()).mapped()();
            for (Host& host : hosts) {
                if (!host.process) continue;
                for (const Host& other : hosts) {
                    if (&other != &host && !random.chance(loss)) gossip(other, host);
                }
                run(host);
                if (host.is_balancer) check(host);
            }
        }
    }

    std::array<Host, 5> hosts{{{"lb1", true}, {"lb2", true}, {"b1"}, {"b2"}, {"b3"}}};
    Random random;
    double loss = 0;

  private:
    static constexpr Duration tick = std::chrono::milliseconds{250};

    [[nodiscard]] std::int64_t clock_of(const Host& host) const {
        return 1'790'000'000 + host.clock_offset +
               (now_.time_since_epoch() / std::chrono::seconds{1});
    }

    void gossip(const Host& from, const Host& to) {
        Process& process = *to.process;
        const auto profile = are_connected(from, to) ? from.profile : nullptr;
        const auto before = std::exchange(process.heard[from.name], profile);
        if (before == profile) return;
        const swim::Change change = before ? swim::Change::Updated : swim::Change::Joined;
        const swim::MemberEvent event{profile ? change : swim::Change::Failed,
                                      {.profile = profile ? profile : before}};
        process.members.erase(from.name);
        if (profile) process.members.insert(from.name);
        if (before) {
            std::erase_if(process.known_at_join[from.name],
                          [&](std::size_t each) { return !profile || !from.known.contains(each); });
        } else {
            process.known_at_join[from.name] = from.known;
        }
        if (process.registry) {
            process.registry->handle_event(now_, event);
            process.registry->handle_list(now_, from.name, digest_of(*from.list), from.list,
                                          from.name);
        }
        process.sync.handle_event(clock_of(to), event, process.balancers.handle_event(event),
                                  false);
    }

    void run(Host& host) {
        Process& process = *host.process;
        if (process.registry) {
            process.registry->handle_deadline(now_);
            process.sync.handle_revision(now_, process.registry->facts().ledger.revision());
        }
        if (process.announced_hash != process.changes().changes_hash()) load_files(host);
        process.sync.handle_deadline(now_);
        while (const auto action = process.sync.poll_action()) {
            if (const auto* const asked = std::get_if<FetchRecords>(&*action)) fetch(host, *asked);
            if (const auto* const news = std::get_if<SendNews>(&*action)) {
                const Host& peer = *std::ranges::find(hosts, news->member, &Host::name);
                if (are_connected(host, peer)) peer.process->sync.handle_news(host.name);
            }
        }
    }

    void fetch(Host& host, const FetchRecords& asked) {
        const Host& peer = *std::ranges::find(hosts, asked.member, &Host::name);
        Json body;
        if (are_connected(host, peer) && peer.process->members.contains(host.name) &&
            !random.chance(loss)) {
            body = peer.process->sync.records_for(host.name, peer.process->registry.get(),
                                                  host.process->sync.request());
            peer.process->sync.handle_request(host.name);
        }
        const Duration delay = body.is_null() ? std::chrono::seconds{2} : random.below(2 * tick);
        responses_.emplace(
            now_ + delay, [this, &host, asked, body, told = peer.known, process = host.process] {
                if (process != host.process) return;
                const bool arrives = !body.is_null() && process->members.contains(asked.member);
                process->sync.handle_answer(now_, clock_of(host), asked, arrives ? &body : nullptr,
                                            process->registry.get());
                if (!arrives) return;
                host.known.insert(told.begin(), told.end());
                process->known_at_join.erase(asked.member);
                if (process->announced_hash != process->changes().changes_hash()) load_files(host);
            });
    }

    Instant now_{};
    int runs_ = 0;
    std::multimap<Instant, std::function<void()>> responses_;
};

}  // namespace scrimp::service
