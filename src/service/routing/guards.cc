#include "service/routing/guards.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/sorted.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/metadata.h"
#include "service/routing/places.h"
#include "service/routing/site_memory.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::service {

void StandingGuards::add(const StandingGuard& guard, const std::vector<Domain>& had) {
    const std::size_t kept = all_.size();
    all_.push_back(guard);
    const Application& application = *guard.application;
    for (const SiteKey& site : SiteKey::all_of(application)) {
        const bool had_it = site.domain.empty()
                                ? !had.empty()
                                : std::ranges::binary_search(had, site.domain, {}, &Domain::text);
        by_place_[site].push_back({kept, had_it});
    }
}

std::vector<const StandingGuard*> StandingGuards::on(const Application& application) const {
    if (all_.empty()) return {};
    std::vector<std::size_t> found;
    const std::uint32_t port = port_key(application);
    const auto find_at = [&](std::string_view domain, std::string_view path, bool is_same_domain,
                             bool is_same_path) {
        const auto entries = by_place_.find({port, std::string(domain), std::string(path)});
        if (entries == by_place_.end()) return;
        for (const auto& [guard, had] : entries->second) {
            const Application& guarded = *all_[guard].application;
            const bool is_whole = guarded.options->paths.empty();
            if (equal_but_for_case(guarded.name.text(), application.name.text()) ||
                (had && is_same_domain && (is_same_path || is_whole))) {
                found.push_back(guard);
            }
        }
    };
    if (is_stream(application.protocol)) find_at("", "", true, true);
    for (const Domain& domain : application.domains) {
        if (is_stream(application.protocol)) break;
        const std::vector<std::string> wildcards = wildcards_around(domain.text());
        for (const std::string& path : paths_of(application)) {
            for (const std::string_view around : paths_around(path)) {
                find_at(domain.text(), around, true, around == without_slash(path));
                for (const std::string& name : wildcards) find_at(name, around, false, false);
            }
        }
    }
    sort_and_deduplicate(found);
    std::vector<const StandingGuard*> guards;
    guards.reserve(found.size());
    for (const std::size_t each : found) guards.push_back(&all_[each]);
    return guards;
}

void enforce(Options& options, const std::vector<const StandingGuard*>& guards) {
    const Options before = options;
    std::vector<const Options*> strict = {&before};
    for (const StandingGuard* const each : guards) {
        if (each->is_known && !each->is_gone) strict.push_back(&*each->application->options);
    }
    merge_guards(options, strict);
    if (!needs_either(options) && options.satisfy == Satisfy::Any) options.satisfy.reset();
    bool any_unknown = false;
    for (const StandingGuard* const each : guards) {
        any_unknown = any_unknown || !each->is_known;
        if (each->is_gone) add_missing_rules(options, *each->application->options);
    }
    if (any_unknown && !has_guard(options)) refuse_everybody(options);
}

namespace {

/// Twice as much as the history keeps of all texts.
constexpr std::size_t record_bytes_max = std::size_t{32} << 20;

/// Port and domain; only the port for TCP and UDP.
using Host = std::pair<std::uint32_t, std::string_view>;

/// The application that has a path.
struct Owner {
    const Application* application = nullptr;
    bool is_closed = false;
};

/// The paths of one host.
struct Site {
    std::map<std::string_view, Owner> owners;
    bool has_guards = false;

    /// Of the longest path around this one.
    [[nodiscard]] Owner at(std::string_view path) const {
        while (true) {
            const auto found = owners.find(path);
            if (found != owners.end()) return found->second;
            if (path.empty()) return {};
            path = path.substr(0, path.rfind('/'));
        }
    }
};

/// The sites of a routing table.
class Sites {
  public:
    explicit Sites(const RoutingTable& table) {
        for (const Route& route : table.routes) add({&route.application, false});
        for (const Application& closed : table.closed) add({&closed, true});
    }

    [[nodiscard]] const std::map<Host, Site>& all() const { return by_host_; }

    /// The one that answers requests for the host: its own, else that of the longest wildcard.
    [[nodiscard]] const Site* of(const Host& host) const {
        const auto own = by_host_.find(host);
        if (own != by_host_.end()) return &own->second;
        for (const std::string& name : wildcards_around(host.second)) {
            const auto around = by_host_.find({host.first, name});
            if (around != by_host_.end()) return &around->second;
        }
        return nullptr;
    }

  private:
    void add(const Owner& owner) {
        const Application& application = *owner.application;
        const std::uint32_t port = port_key(application);
        if (is_stream(application.protocol)) return add({port, ""}, "", owner);
        for (const Domain& domain : application.domains) {
            for (const std::string& path : paths_of(application)) {
                add({port, domain.text()}, without_slash(path), owner);
            }
        }
    }

    void add(const Host& host, std::string_view path, const Owner& owner) {
        Site& site = by_host_[host];
        if (!site.owners.emplace(path, owner).second) return;
        site.has_guards = site.has_guards || has_guard(*owner.application->options);
    }

    std::map<Host, Site> by_host_;
};

/// Finds applications that have a weaker guard in an earlier table.
class Comparison {
  public:
    explicit Comparison(std::size_t most) : most_(most) {}

    /// `now` and `then` answer requests for the same host.
    void compare(const Host& host, const Site& now, const Site& then) {
        if (!now.has_guards) return;
        compared_ += now.owners.size() + then.owners.size();
        if (compared_ > most_) return;
        for (const auto& [path, owner] : now.owners)
            compare_guards(host, path, owner, then.at(path));
        for (const auto& [path, owner] : then.owners)
            compare_guards(host, path, now.at(path), owner);
    }

    /// Sorted.
    [[nodiscard]] std::vector<std::string> lost() && {
        std::set<std::string> sorted;
        for (auto& [application, text] : lost_) sorted.insert(std::move(text));
        std::vector<std::string> all(sorted.begin(), sorted.end());
        if (compared_ > most_) {
            all.emplace_back("perhaps others, since there are too many places to compare");
        }
        return all;
    }

  private:
    void compare_guards(const Host& host, std::string_view path, const Owner& now,
                        const Owner& then) {
        if (now.application == nullptr || then.application == nullptr || then.is_closed) return;
        if (lost_.contains(now.application)) return;
        const auto keys = weaker_rules(*then.application->options, *now.application->options);
        if (keys.empty()) return;
        std::string text = now.application->name.text() + " at ";
        if (host.second.empty()) {
            text += "port " + std::to_string(host.first & 0xffffU);
        } else {
            text.append(host.second).append(path);
        }
        for (const std::string_view key : keys) {
            text.append(key == keys.front() ? " (" : ", ").append(key);
        }
        lost_.emplace(now.application, text + ")");
    }

    std::map<const Application*, std::string> lost_;
    std::size_t compared_ = 0;
    std::size_t most_;
};

}  // namespace

std::string render_guard_record(const RoutingTable& table) {
    std::vector<Application> routed;
    routed.reserve(table.routes.size());
    for (const Route& route : table.routes) routed.push_back(guarded_place_of(route.application));
    JsonWriter json(JsonStyle::Compact);
    json.begin_object();
    json.raw_field("routes", render_list(routed));
    json.raw_field("closed", render_list(table.closed));
    json.end_object();
    return std::move(json).take();
}

Result<RoutingTable> parse_guard_record(std::string_view text) {
    const Result<Json> json = parse_json(text, {.bytes_max = record_bytes_max});
    if (!json) return tl::unexpected(json.error());
    const Json* const routed = json->is_object() ? find_member(*json, "routes") : nullptr;
    const Json* const closed = json->is_object() ? find_member(*json, "closed") : nullptr;
    if (routed == nullptr || !routed->is_array()) return fail("routes: must be a list");
    if (closed == nullptr || !closed->is_array()) return fail("closed: must be a list");
    RoutingTable table;
    for (const Json& entry : *routed) {
        if (auto application = parse_place(entry)) {
            table.routes.push_back({.application = *std::move(application), .upstreams = {}});
        }
    }
    for (const Json& entry : *closed) {
        if (auto application = parse_place(entry)) table.closed.push_back(*std::move(application));
    }
    return table;
}

std::vector<std::string> lost_guards(const RoutingTable& present, const RoutingTable& earlier,
                                     std::size_t most) {
    const Sites now(present);
    const Sites then(earlier);
    Comparison comparison(most);
    for (const auto& [host, site] : now.all()) {
        if (const Site* const other = then.of(host)) comparison.compare(host, site, *other);
    }
    for (const auto& [host, site] : then.all()) {
        if (now.all().contains(host)) continue;
        if (const Site* const other = now.of(host)) comparison.compare(host, *other, site);
    }
    return std::move(comparison).lost();
}

}  // namespace scrimp::service
