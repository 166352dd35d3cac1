// An UpstreamMonitor in a world of hosts that answer or do not, for its tests.
#pragma once

#include <deque>

#include <gtest/gtest.h>

#include "base/machine.h"
#include "service/routing/probe_results.h"
#include "service/routing/registry_fixture_test.h"
#include "service/upstreams/upstream_monitor.h"

namespace scrimp::service {

/// A registry behind an UpstreamMonitor, hosts that answer or do not, and a clock.
class UpstreamMonitorTest : public testing::Test {
  protected:
    static std::string name_of(int number) {
        return (number < 10 ? "b0" : "b") + std::to_string(number);
    }
    static std::string address_of(int number) { return "10.0.0." + std::to_string(number); }

    void join(int count, int applications = 1) {
        shops = make_applications("shop", applications);
        for (int i = 1; i <= count; ++i) hear(Change::Joined, i);
        pass(1s);
    }
    void hear(Change change, int number) {
        sight.handle_event(
            now,
            event_of(change, name_of(number), address_of(number),
                     encode_metadata(Role::Backend, shops, {.conditions = conditions})->bytes));
        run_actions();
    }
    void doubt(int number) {
        sight.handle_doubt(now, name_of(number));
        run_actions();
    }
    /// As `force-leave`, whose decision also covers deaths that are noticed within a minute.
    void forget(std::initializer_list<int> numbers) {
        const std::int64_t unix_now = now.time_since_epoch() / 1s;
        std::map<std::string, std::int64_t> members;
        for (const int number : numbers) members[name_of(number)] = unix_now + 60;
        registry.handle_clock(now, unix_now);
        registry.handle_forgotten(now, members);
        sight.handle_deadline(now);
        run_actions();
    }
    /// What hosts answer from now on; a silence is told after as long as a driver waits.
    void set(int number, PortAnswer answer) { answers[*parse_ip(address_of(number))] = answer; }
    /// The same for the gossip port alone.
    void set_agent(int number, PortAnswer answer) {
        answers[*parse_endpoint(address_of(number) + ":9999")] = answer;
    }
    void run_actions() {
        while (const auto action = sight.poll_action()) {
            std::visit(
                Overloaded{
                    [&](const ProbePort& probe) {
                        ++probes;
                        line.insert(probe.is_urgent ? line.begin() : line.end(), probe);
                    },
                    [&](const PassEvent& forward) { registry.handle_event(now, forward.event); },
                    [&](const UpstreamDown& lost) { note_probe(registry, now, lost); },
                    [&](const UpstreamUp& back) { note_probe(registry, now, back); },
                    [&](const GuardTurned& turned) { EXPECT_EQ(turned.holds, sight.guards()); }},
                *action);
        }
        while (const auto action = registry.poll_action()) {
            const auto* const ask = std::get_if<AskName>(&*action);
            if (ask == nullptr) continue;
            const auto agent = agents.find(ask->endpoint);
            const bool is_there = agent != agents.end() && agent->second == ask->member_name;
            registry.handle_name_answered(now, ask->member_name, ask->endpoint, is_there);
        }
        // As many at a time as the driver begins.
        for (; waiting.size() < 64 && !line.empty(); line.pop_front()) {
            waiting.emplace_back(now + wait_of(line.front()), line.front());
        }
    }
    void pass(Duration time) {
        const Instant until = now + time;
        for (;;) {
            Instant next = std::min(sight.next_deadline(), registry.next_deadline());
            for (const auto& [at, probe] : waiting) next = std::min(next, at);
            if (next > until) break;
            now = std::max(now, next);
            const auto due =
                std::ranges::find_if(waiting, [&](const auto& w) { return w.first <= now; });
            if (due != waiting.end()) {
                const ProbePort probe = due->second;
                waiting.erase(due);
                sight.handle_probed(now, probe, answer_of(probe));
            } else {
                sight.handle_deadline(now);
            }
            run_actions();
            if (registry.next_deadline() <= now) registry.handle_deadline(now);
        }
        now = until;
    }
    [[nodiscard]] PortAnswer answer_of(const ProbePort& probe) const {
        const auto port = answers.find(probe.endpoint);
        if (port != answers.end()) return port->second;
        Endpoint host = probe.endpoint;
        host.port = 0;
        const auto known = answers.find(host);
        return known == answers.end() ? PortAnswer::Open : known->second;
    }
    [[nodiscard]] Duration wait_of(const ProbePort& probe) const {
        return answer_of(probe) == PortAnswer::Silent ? Duration{600ms} : Duration{1ms};
    }
    [[nodiscard]] std::size_t routed() const {
        const auto& routes = registry.table().routes;
        return routes.empty() ? 0 : routes.front().upstreams.size();
    }
    [[nodiscard]] std::string note(int number) const {
        for (const UpstreamStatus& each : registry.plan().upstreams) {
            if (each.member_name == name_of(number)) return each.note;
        }
        return "unknown";
    }

    Instant now{};
    std::vector<Application> shops;
    Conditions conditions;
    Registry registry;
    UpstreamMonitor sight = monitor_of(registry);
    std::map<Endpoint, PortAnswer> answers;
    std::map<Endpoint, std::string> agents;  ///< Names to which those at an address answer.
    std::deque<ProbePort> line;
    std::vector<std::pair<Instant, ProbePort>> waiting;
    int probes = 0;
};

}  // namespace scrimp::service
