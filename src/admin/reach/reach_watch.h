// Combines the checks of DNS, of the firewall and from backends into the barriers of each site.
//
// A check raises an alarm only if it has passed before (baseline.h). A redirect loop always does.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "admin/reach/domain_watch.h"
#include "admin/reach/loop_watch.h"
#include "proxy/generator/generator.h"

namespace scrimp::admin {

class ReachWatch {
  public:
    /// `baseline` must outlive this object.
    ReachWatch(std::string self, const proxy::RenderOptions& web, Baseline& baseline);

    /// Returns true if a domain or a port has not been checked yet.
    bool set_table(const service::RoutingTable& table);
    [[nodiscard]] DomainWatch& domains() { return domains_; }
    [[nodiscard]] LoopWatch& loops() { return loops_; }
    /// Call after the lookups. Passes the domains that may be behind another proxy to loops().
    void select_loop_domains();

    /// Returns the ports whose rules are needed.
    [[nodiscard]] FirewallRules ports() const;
    /// Returns true if a port is new, or if a failure may be caused by the firewall.
    [[nodiscard]] bool needs_firewall() const;
    void handle_firewall(Instant now, const Result<FirewallRules>& rules);

    /// Returns the probes for each backend. `own` contains the addresses of this machine.
    [[nodiscard]] std::map<std::string, ReachCall> probe_calls(
        const std::set<std::string>& own) const;
    /// Takes all responses of one round.
    void handle_probes(Instant now, const std::map<std::string, ReachCall>& responses);

    /// Adds each barrier to the calls to its site's backends too.
    [[nodiscard]] std::vector<Barrier> barriers(const std::set<std::string>& own,
                                                std::map<std::string, ReachCall>& calls) const;
    /// Returns true if a failure still has to be confirmed.
    [[nodiscard]] bool has_suspicion() const;
    [[nodiscard]] CheckResults results() const;

  private:
    using Port = std::pair<std::uint16_t, bool>;  ///< The number, and whether it is UDP.
    using Target = std::pair<std::string, std::uint16_t>;
    struct Host {
        std::string domain{};
        Port port{};
        service::Shared<std::set<std::string>> backends{};  ///< Many hosts have the same.
        bool is_probed = false;
        bool redirects_to_https = false;
    };
    struct Outcome {
        std::string backend{};
        int failures = 0;
    };

    [[nodiscard]] std::uint16_t public_port(const Port& port) const;
    [[nodiscard]] bool has_closed(const Port& port) const;
    [[nodiscard]] Problem firewall_problem(const DomainWatch::State& domain,
                                           const Port& port) const;
    [[nodiscard]] Problem probe_problem(const Target& target, const Outcome& outcome) const;
    [[nodiscard]] Barrier barrier_of(const Host& host, const std::set<std::string>& own) const;
    [[nodiscard]] CheckResult firewall_result() const;
    [[nodiscard]] CheckResult outside_result() const;

    std::string self_;
    std::uint16_t http_port_;
    std::uint16_t https_port_;
    std::uint16_t public_https_port_;
    Baseline& baseline_;
    DomainWatch domains_;
    LoopWatch loops_;
    std::vector<Host> hosts_;  ///< Sorted by domain and port.
    std::map<Port, PortRules> rules_;
    bool has_new_port_ = false;
    std::string firewall_error_ = "the rules have not been read yet";
    std::map<Target, Outcome> outcomes_;
};

}  // namespace scrimp::admin
