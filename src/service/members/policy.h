// What the balancer's operator configures about applications: which types are supported, which
// announced options are overridden, and which members are in maintenance. Unsupported applications
// are not routed, and a refusal gives the reason.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/application.h"
#include "service/application/conditions.h"
#include "service/application/refusal_kind.h"

namespace scrimp::service {

/// Returns which option of the application the proxy cannot implement, as text that begins with the
/// option's key. Returns nullopt if it supports all of them.
using UnsupportedOption = std::optional<std::string> (*)(const Application&);

/// Replaces the announced weight of the nodes whose names match the pattern.
struct NodeWeight {
    std::string pattern;
    std::uint8_t weight = announced_weight_max;
    friend bool operator==(const NodeWeight&, const NodeWeight&) = default;
};

struct RoutingPolicy {
    std::vector<Protocol> protocols{};      ///< Empty: all.
    std::vector<PortRange> listen_ports{};  ///< Empty: all.
    UnsupportedOption lacks = nullptr;      ///< For the proxy in use; null if it supports all.
    /// Keys of options that protect an application but that the proxy in use ignores. Applications
    /// that set one are refused.
    std::vector<std::string_view> unheeded{};
    /// Ports on which the proxy always answers in HTTP, so TCP applications cannot use them. The
    /// first has no TLS.
    std::vector<std::uint16_t> http_ports{};
    /// The port on which the proxy accepts only HTTP/1.1, so gRPC cannot use it; zero if there is
    /// none.
    std::uint16_t port_without_grpc = 0;
    /// Why the proxy cannot pass TLS on with this balancer's settings; empty if it can.
    std::string passthrough_fault{};
    bool rejects_underscore_headers = false;
    /// Whether the proxy can make requests wait while a deployment restarts their application.
    bool holds_requests = false;
    bool has_cache = false;  ///< Whether the proxy implements the option `cache`.
    /// Where other members may have devices without a node. Empty: nowhere.
    std::vector<Network> device_networks{};
    /// Options that replace announced ones, by the application's folded name or by a domain. So are
    /// the next two.
    std::map<std::string, OptionsOverride> overrides{};
    /// Protocols to the backends that replace announced ones.
    std::map<std::string, Protocol> spoken{};
    /// Weights that replace announced ones. The first matching pattern counts.
    std::map<std::string, std::vector<NodeWeight>> weights{};
    /// For applications without Options::maintenance_page; empty: they have their error page.
    std::string maintenance_page{};
    /// Files and directories of the proxy and the node. No `folder` may be or contain one of them.
    std::vector<std::string> private_paths{};
    /// Likewise, and no `folder` may be inside of one either.
    std::vector<std::string> private_directories{};
    /// A container engine may relay any visitor from these addresses, so no allow list may accept
    /// them.
    std::vector<Endpoint> engine_addresses{};
    friend bool operator==(const RoutingPolicy&, const RoutingPolicy&) = default;
};

/// Why the application is not supported; nullopt if it is.
[[nodiscard]] std::optional<RefusalCause> unsupported(const RoutingPolicy& policy,
                                                      const Application& application);

/// Returns the page that a site shows while it is in maintenance. It may be empty.
[[nodiscard]] std::string page_in_maintenance(const Options& options, const RoutingPolicy& policy);

/// Whether a proxy that holds_requests can do so for this application.
[[nodiscard]] bool can_hold_requests(const Application& application);

/// Why serving this folder would publish the balancer's own files, as a sentence that begins with
/// "folder: "; nullopt if it would not. Compares absolute paths as text, and follows no links.
[[nodiscard]] std::optional<std::string> private_folder_refusal(const RoutingPolicy& policy,
                                                                std::string_view folder);

/// Why the application's device or path gets no requests; nullopt if it does, or has none.
/// `is_own`: this balancer lists the application itself.
[[nodiscard]] std::optional<std::string> device_refusal(const RoutingPolicy& policy,
                                                        const Application& application,
                                                        bool is_own);

/// Whether the operator's rule for this name or domain sets a guard.
[[nodiscard]] bool sets_guard(const RoutingPolicy& policy, const std::string& key);

/// The names whose rules have guarded the application's sites in a domain before.
using FormerNames = std::function<std::vector<std::string>(const Application&, const Domain&)>;

/// Whether the application is, in this domain, a path within another one of the same name.
using IsInnerPath = std::function<bool(const Application&, const Domain&)>;

/// The application with the operator's rules for this node; empty if none applies. A rule for a
/// domain comes after the one for the name. If neither sets a guard, the guards of former names
/// apply. NAME-80 on port 80 also gets the guards of the rule for NAME. An inner path keeps its own
/// path if that is within the rule's `paths`. Domains with different rules become separate
/// applications. `used` gets the rules' keys.
[[nodiscard]] std::vector<Application> overridden(const RoutingPolicy& policy,
                                                  std::string_view node_name,
                                                  const Application& application,
                                                  const FormerNames& former_names = nullptr,
                                                  std::set<std::string>* used = nullptr,
                                                  const IsInnerPath& is_inner_path = nullptr);

/// A member, or one application of a member, that this balancer's operator has put into
/// maintenance. It works like a maintenance that the backend announces, but on this balancer only.
struct MaintenanceTarget {
    std::string member_name;    ///< Escaped where it is not printable ASCII.
    std::string application{};  ///< Empty: all of the member's, also future ones.
    friend auto operator<=>(const MaintenanceTarget&, const MaintenanceTarget&) = default;
};

class MaintenanceList {
  public:
    /// `words` are the printable reason, cut to what a condition can hold. Replaces an earlier
    /// reason.
    void add(const MaintenanceTarget& target, std::string_view words);
    /// Without an application, removes all entries of the member. Returns whether there were any.
    bool remove(const MaintenanceTarget& target);

    /// The maintenance condition of the application; null if it is not in maintenance.
    [[nodiscard]] const Condition* find(const std::string& member_name,
                                        const std::string& application) const;
    /// Whether the member or any of its applications is in maintenance.
    [[nodiscard]] bool concerns(const std::string& member_name) const;
    /// All conditions have the state Maintenance, with the operator's reason.
    [[nodiscard]] const std::map<MaintenanceTarget, Condition>& all() const { return all_; }
    friend bool operator==(const MaintenanceList&, const MaintenanceList&) = default;

  private:
    std::map<MaintenanceTarget, Condition> all_;
};

}  // namespace scrimp::service
