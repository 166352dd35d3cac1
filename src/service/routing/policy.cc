#include "service/routing/policy.h"

#include <algorithm>

#include "service/admission/permit.h"
#include "service/application/options_json.h"

namespace scrimp::service {
namespace {

/// The most items of the operator's list that a refusal quotes.
constexpr std::size_t shown_max = 8;

std::string name_text(Protocol protocol) {
    return std::string(name_of(protocol));
}

std::string name_text(const PortRange& range) {
    return port_range_text(range);
}

template <class T>
std::string listed(const std::vector<T>& items) {
    std::string text;
    for (std::size_t i = 0; i < std::min(items.size(), shown_max); ++i) {
        text += (i == 0 ? "" : ", ") + name_text(items[i]);
    }
    return items.size() > shown_max ? text + " and more" : text;
}

/// The first option by which the application protects itself and that is among `keys`.
std::optional<std::string_view> guard_among(const std::vector<std::string_view>& keys,
                                            const Options& options) {
    for (const std::string_view key : said_keys(options)) {
        const bool guards = key != option_key::verify_backend || options.verify_backend == true;
        if (guards && std::ranges::count(keys, key) > 0) return key;
    }
    return std::nullopt;
}

}  // namespace

std::optional<std::string> unsupported(const RoutingPolicy& policy,
                                       const Application& application) {
    const auto& [protocols, ports, lacks, unheeded, http_ports, port_without_grpc, overrides,
                 spoken, weights, maintenance_page] = policy;
    if (!protocols.empty() && std::ranges::count(protocols, application.protocol) == 0) {
        return "protocol: " + name_text(application.protocol) +
               " is not supported by this balancer; supported-protocols lists " + listed(protocols);
    }
    const bool listens = std::ranges::any_of(ports, [&](const PortRange& range) {
        return range.first <= application.listen_port && application.listen_port <= range.last;
    });
    if (!ports.empty() && !listens) {
        return "listen-port: " + std::to_string(application.listen_port) +
               " is not supported by this balancer; supported-listen-ports lists " + listed(ports);
    }
    if (application.protocol == Protocol::Tcp &&
        std::ranges::count(http_ports, application.listen_port) > 0) {
        return "listen-port: on " + std::to_string(application.listen_port) +
               " the balancer answers in HTTP; tcp needs another port";
    }
    if (is_grpc(application.protocol) && application.listen_port == port_without_grpc) {
        return "listen-port: on " + std::to_string(port_without_grpc) +
               " this balancer's proxy speaks HTTP/1.1 alone; grpc needs another port";
    }
    if (!unheeded.empty()) {
        if (const auto key = guard_among(unheeded, *application.options)) {
            return std::string(*key) +
                   ": this balancer's template never asks for it, so what it guards would be open";
        }
    }
    return lacks == nullptr ? std::nullopt : lacks(application);
}

std::optional<Application> overridden(const RoutingPolicy& policy, std::string_view node_name,
                                      const Application& application) {
    if (policy.overrides.empty() && policy.spoken.empty() && policy.weights.empty()) {
        return std::nullopt;
    }
    const std::string name = application.name.folded();
    std::optional<Application> changed;
    const auto copy = [&]() -> Application& {
        return changed ? *changed : changed.emplace(application);
    };
    if (const auto found = policy.overrides.find(name); found != policy.overrides.end()) {
        copy().options = SharedOptions(apply(found->second, *application.options));
    }
    if (const auto found = policy.spoken.find(name); found != policy.spoken.end()) {
        copy().protocol = found->second;
    }
    if (const auto found = policy.weights.find(name); found != policy.weights.end()) {
        const auto wanted = std::ranges::find_if(found->second, [&](const NodeWeight& each) {
            return matches(each.pattern, node_name);
        });
        if (wanted != found->second.end()) copy().weight = wanted->weight;
    }
    return changed;
}

void MaintenanceList::add(const MaintenanceTarget& target, std::string_view words) {
    all_.insert_or_assign(target, Condition{Availability::Maintenance,
                                            reason_with_words(reason::maintenance, words)});
}

bool MaintenanceList::remove(const MaintenanceTarget& target) {
    if (!target.application.empty()) return all_.erase(target) > 0;
    return std::erase_if(all_, [&](const auto& each) {
               return each.first.member_name == target.member_name;
           }) > 0;
}

const Condition* MaintenanceList::find(const std::string& member_name,
                                       const std::string& application) const {
    if (all_.empty()) return nullptr;
    auto said = all_.find({member_name, application});
    if (said == all_.end()) said = all_.find({member_name});
    return said == all_.end() ? nullptr : &said->second;
}

bool MaintenanceList::concerns(const std::string& member_name) const {
    const auto first = all_.lower_bound({member_name});
    return first != all_.end() && first->first.member_name == member_name;
}

}  // namespace scrimp::service
