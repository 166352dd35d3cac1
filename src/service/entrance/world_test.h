// Balancers with the product's RecordKeeper, a provider and a network, on virtual time.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/random.h"
#include "service/entrance/record_keeper.h"

namespace scrimp::service::entrance_test {

enum class Writes : std::uint8_t {
    OnCondition,  ///< RFC 2136, Route 53, Cloudflare.
    WholeSet,     ///< Hetzner: a removal writes what should be left.
    Blindly,      ///< exec.
};

struct Balancer {
    std::string id;
    std::string address;
    bool is_on = false;
    bool is_proxy_up = true;
    bool reaches_provider = true;
    std::array<bool, 3> reaches{true, true, true};  ///< The public address of each balancer.
    std::array<bool, 3> hears{true, true, true};    ///< Each balancer, by gossip.
    std::string lack{};
    bool is_cut_off = false;
    bool knows_address = true;
    std::optional<RecordKeeper> keeper{};  ///< Nothing while the daemon does not run.
    int run = 0;                           ///< Answers to an earlier daemon are lost.
    std::optional<Instant> handed_over{};
};

class World {
  public:
    World(std::size_t count, Writes writes, std::uint64_t seed = 1) : writes_(writes), dice(seed) {
        for (std::size_t i = 0; i < count; ++i) {
            balancers.push_back({"b" + std::to_string(i), "192.0.2." + std::to_string(i + 1)});
        }
    }

    void start(std::size_t i) {
        Balancer& one = balancers[i];
        one.is_on = true;
        ++one.run;
        one.handed_over.reset();
        one.keeper.emplace(KeptName{"lb.example", one.id, 60});
        tell(i);
        gossip();
    }
    void kill_daemon(std::size_t i) {
        balancers[i].keeper.reset();
        gossip();
    }
    void power_off(std::size_t i) {
        balancers[i].is_on = false;
        kill_daemon(i);
    }
    /// The machine runs on, and nothing passes.
    void plug(std::size_t i, bool is_in) {
        balancers[i].reaches_provider = is_in;
        for (std::size_t other = 0; other < balancers.size(); ++other) link(i, other, is_in);
    }
    void link(std::size_t i, std::size_t other, bool works) {
        balancers[i].reaches.at(other) = balancers[other].reaches.at(i) = works;
        balancers[i].hears.at(other) = balancers[other].hears.at(i) = works;
        gossip();
    }
    /// Each balancer learns what has changed, after a few seconds.
    void gossip() {
        for (std::size_t i = 0; i < balancers.size(); ++i) {
            after(std::chrono::seconds{1} + dice.below(gossip_delay), [this, i] { tell(i); });
        }
    }

    void run_for(Duration time) {
        const Instant end = now + time;
        while (true) {
            for (std::size_t i = 0; i < balancers.size(); ++i) run_actions(i);
            Instant next = events_.empty() ? never : events_.begin()->first;
            for (const Balancer& each : balancers) {
                if (each.keeper) next = std::min(next, each.keeper->next_deadline());
            }
            if (next > end) break;
            now = std::max(now, next);
            if (!events_.empty() && events_.begin()->first <= now) {
                events_.extract(events_.begin()).mapped()();
                continue;
            }
            for (Balancer& each : balancers) {
                if (each.keeper && each.keeper->next_deadline() <= now) {
                    each.keeper->handle_deadline(now);
                }
            }
        }
        now = end;
    }

  private:
    void after(Duration time, std::function<void()> event) {
        events_.emplace(now + time, std::move(event));
    }
    void answer(std::size_t i, int run, Duration time, std::function<void(RecordKeeper&)> event) {
        after(time, [this, i, run, event = std::move(event)] {
            std::optional<RecordKeeper>& keeper = balancers[i].keeper;
            if (keeper && balancers[i].run == run) event(*keeper);
        });
    }

    void tell(std::size_t i) {
        Balancer& one = balancers[i];
        BalancerFacts facts{one.is_proxy_up, one.lack, {one.address}, {"c"}};
        facts.is_cut_off = one.is_cut_off;
        if (!one.knows_address) facts.addresses.clear();
        for (std::size_t other = 0; other < balancers.size(); ++other) {
            if (other != i && balancers[other].keeper && one.hears.at(other)) {
                facts.living.insert(balancers[other].id);
            }
        }
        if (one.keeper) one.keeper->handle_facts(now, facts);
    }

    void run_actions(std::size_t i) {
        Balancer& one = balancers[i];
        while (const auto action = one.keeper ? one.keeper->poll_action() : std::nullopt) {
            std::visit(Overloaded{[&](const RecordsRequest& asked) { step(i, one.run, asked); },
                                  [&](const ProbeAddress& asked) { probe(i, asked.address); },
                                  [](const EntranceNotice&) {},
                                  [&](HandedOver) { one.handed_over = now; }},
                       *action);
        }
    }

    void probe(std::size_t i, const std::string& address) {
        bool answers = false;
        for (std::size_t other = 0; other < balancers.size(); ++other) {
            const Balancer& asked = balancers[other];
            answers = answers || (asked.address == address && asked.is_on && asked.is_proxy_up &&
                                  balancers[i].reaches.at(other));
        }
        answer(i, balancers[i].run, answers ? Duration(1000) : entrance_probe_longest,
               [=, this](RecordKeeper& keeper) { keeper.handle_probed(now, address, answers); });
    }

    /// The first change of the request, or else its reads. A failure may follow a change.
    void step(std::size_t i, int run, RecordsRequest request, RecordsFate fate = {}) {
        after(std::chrono::milliseconds{10} + dice.below(latency), [=, this]() mutable {
            RecordsResult result{.fate = fate, .has_condition = writes_ != Writes::Blindly};
            if (!balancers[i].reaches_provider || dice.chance(failures)) {
                result = {RecordsFate::Failed, "no answer"};
            } else if (!request.changes.empty()) {
                fate = write(request.changes.front());
                const auto first = request.changes.begin();
                request.changes.erase(
                    first, fate == RecordsFate::Done ? first + 1 : request.changes.end());
                return step(i, run, request, fate);
            } else {
                for (const RecordSet& each : request.reads) {
                    const RecordValues& values = sets[each.type];
                    result.sets.push_back({each.name, each.type, values, values.empty() ? 0U : 60});
                }
            }
            answer(i, run, {}, [=, this](RecordKeeper& to) { to.handle_result(now, result); });
        });
    }

    RecordsFate write(const RecordChange& change) {
        RecordValues& values = sets[change.type];
        if (!change.expected.empty() && change.expected != values) {
            if (writes_ == Writes::OnCondition) return RecordsFate::Outdated;
            if (writes_ == Writes::WholeSet) values = change.expected;
        }
        values.insert(change.add.begin(), change.add.end());
        for (const std::string& each : change.remove) values.erase(each);
        if (change.type == "A" && !change.remove.empty()) ++removals;
        was_emptied = was_emptied || (change.type == "A" && values.empty());
        return RecordsFate::Done;
    }

    Writes writes_;
    std::multimap<Instant, std::function<void()>> events_;

  public:
    Random dice;
    Instant now{std::chrono::hours{1}};
    std::vector<Balancer> balancers;
    std::map<std::string, RecordValues> sets;  ///< By type.
    Duration gossip_delay = std::chrono::seconds{4};
    Duration latency = std::chrono::milliseconds{200};
    double failures = 0;
    int removals = 0;
    bool was_emptied = false;
};

}  // namespace scrimp::service::entrance_test
