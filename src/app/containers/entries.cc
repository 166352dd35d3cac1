#include "app/containers/entries.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "app/config/application_files.h"
#include "app/config/fields.h"
#include "app/config/path_options.h"
#include "app/containers/entry_places.h"
#include "base/ascii.h"
#include "base/replace.h"
#include "base/strings.h"
#include "plan/containers/foreign_guards.h"
#include "plan/containers/sites.h"
#include "service/application/option_values.h"
#include "service/application/options_json.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

using plan::Container;
using plan::ContainerSite;
using service::Availability;
using service::discard_port;
using SitePlace = plan::ForeignGuards::Place;

/// As long as balancers keep a site without a backend.
constexpr std::int64_t removed_kept_seconds = std::int64_t{72} * 3600;
constexpr std::size_t refusal_chars_max = 400;
/// Leaves room for the remedy in a reason.
constexpr std::size_t name_chars_max = 36;

Json all_clients() {
    return Json::array({"0.0.0.0/0", "::/0"});
}

service::Condition condition_with(Availability state, const ContainerEntry& entry,
                                  const std::string& why) {
    return {state, service::reason_with_words(
                       service::reason::container,
                       printable_message(printable(entry.name, name_chars_max) + " " + why,
                                         service::reason_bytes_max))};
}

/// "shop.example", "shop.example-admin" or "shop.example-80": the same on every machine.
std::string name_for_site(const Json& keys) {
    const std::vector<std::string> paths = texts_at(keys, "paths", 1);
    std::string place = texts_at(keys, "domains", 1).at(0) +
                        (paths.empty() ? "" : "/" + std::string(trimmed(paths[0], "/")));
    const std::uint16_t port = listen_port_in(keys);
    if (place.ends_with('/')) place.pop_back();
    if (port != default_listen_port) place += "/" + std::to_string(port);
    replace_all(place, "/", "-");
    return name_for_domain(place);
}

/// An image can bring labels with it. So they run no command, and reach no other machine or file.
Result<void> confine(Json& keys, const std::string& directory) {
    using namespace service::option_key;
    for (const std::string_view key : of_one_backend) {
        if (keys.contains(key)) {
            return fail(
                fmt::format("scrimplb.{}: not allowed as a label, because labels can only "
                            "configure their own container",
                            key));
        }
    }
    if (keys.contains(path_options_key)) {
        return fail(
            "scrimplb.path-options: not allowed as a label; define a separate site for the path "
            "with scrimplb.NAME.domains and "
            "scrimplb.NAME.paths");
    }
    for (const std::string_view key : service::file_keys()) {
        if (!keys.contains(key)) continue;
        const std::string name = string_at(keys, key);
        const bool is_plain =
            std::ranges::all_of(name, [](char c) { return ascii::is_alphanumeric_or("._-", c); });
        if (!is_plain ||
            !(name.ends_with(".html") || name.ends_with(".pem") || name.ends_with(".crt"))) {
            return fail(fmt::format(
                "scrimplb.{} must name a .html, .pem or .crt file of {}, without a path", key,
                directory));
        }
        keys[key] = fmt::format("{}/{}", directory, name);
    }
    return {};
}

/// Spells the keys as a file has them, and gives the site its name.
Result<void> check_site(Json& keys, const std::string& directory) {
    if (Result<void> confined = confine(keys, directory); !confined) return confined;
    keys["application-port"] = discard_port;
    Json list = Json::array({keys});
    Mistakes mistakes;
    const ApplicationList read = read_application_list(list, "", "", mistakes);
    if (mistakes.count() > 0) {
        const std::string line = mistakes.lines().front();
        return fail(line.substr(std::min(line.find("[0]") + 4, line.size())));
    }
    for (const auto& [instance, check] : read.checks) {
        if (check.kind == service::CheckKind::Exec || check.address || check.port != discard_port) {
            return fail(
                "scrimplb.health-check: a label cannot set a command, address or port; give the "
                "container a HEALTHCHECK");
        }
    }
    keys = std::move(list[0]);
    keys.emplace("name", name_for_site(keys));
    return {};
}

void add_places(const ContainerSite& site, std::size_t container, std::vector<SitePlace>& places) {
    for (const std::string& domain : texts_at(site.keys, "domains", service::domains_max)) {
        for (const std::string& path : paths_in(site.keys))
            places.push_back({listen_port_in(site.keys), domain, path, container, &site});
    }
}

class EntryMaker {
  public:
    EntryMaker(std::span<const Container> containers, std::span<const ContainerEntry> before,
               const ContainerHost& host)
        : containers_(containers), host_(host) {
        for (const Container& container : containers) {
            plan::ContainerSites sites = plan::sites_of(container, containers);
            for (std::size_t i = 0; sites && i < sites->size(); ++i) {
                const Result<void> checked = check_site((*sites)[i].keys, host.directory);
                if (!checked) sites = tl::unexpected(checked.error());
            }
            sites_.push_back(std::move(sites));
        }
        // Each refusal gives requests to other containers, and may take their login service away.
        const plan::ForeignGuards guards(containers);
        const auto settle = [&] {
            while (refuse_faulty() || refuse_unguarded(guards)) {
            }
        };
        settle();
        find_unknowns(guards, before);
        if (unknowns_.empty()) return;
        for (std::size_t i = 0; i < sites_.size(); ++i) close_if_unconfirmed(i);
        settle();
    }

    [[nodiscard]] const UnknownsById& unknowns() const { return unknowns_; }

    /// Applications that close the guarded paths of a refused container.
    [[nodiscard]] const std::vector<Json>& closed_paths(std::size_t index) const {
        return closed_[index];
    }

    /// The names of its sites that are plain too.
    [[nodiscard]] std::set<std::string> plain_names(std::size_t index) const {
        std::set<std::string> names;
        for (const ContainerSite& site : sites_[index].value_or(std::vector<ContainerSite>())) {
            if (site.is_plain_too) names.insert(string_at(site.keys, "name"));
        }
        return names;
    }

    [[nodiscard]] bool has_labels(std::size_t index) const {
        return !sites_[index] || !sites_[index]->empty();
    }

    [[nodiscard]] ContainerEntry entry(std::size_t index) const {
        const Container& container = containers_[index];
        ContainerEntry entry{.id = container.id,
                             .name = container.name,
                             .service = container.identity(),
                             .created = container.created,
                             .is_unconfirmed = unknowns_.contains(container.id)};
        const Result<void> added = sites_[index].and_then(
            [&](const auto& sites) { return add_sites(entry, container, sites); });
        if (!added) {
            entry.refusal = printable_message(added.error().message, refusal_chars_max);
            entry.applications.clear();
        } else if (container.status == "stopping" ||
                   (container.status == "running" && host_.stopping.contains(container.id))) {
            if (const auto placed = place(entry, index); !placed)
                take_down(entry, placed.error().message);
            entry.condition = condition_with(Availability::Draining, entry, "is stopping");
        } else if (container.status != "running") {
            take_down(entry, container.has_stopped() ? "has stopped with exit code " +
                                                           std::to_string(container.exit_code)
                                                     : "is " + container.status + ", not running");
        } else if (const auto placed = place(entry, index); !placed) {
            take_down(entry, placed.error().message);
        } else if (container.health == "starting") {
            entry.condition =
                condition_with(Availability::Initial, entry, "has not passed its HEALTHCHECK yet");
        } else if (container.health == "unhealthy") {
            entry.condition =
                condition_with(Availability::Unhealthy, entry, "fails its HEALTHCHECK");
        }
        return entry;
    }

  private:
    /// Returns whether a container was refused, like the next function.
    bool refuse_faulty() {
        bool has_refused = false;
        for (std::size_t i = 0; i < sites_.size(); ++i) {
            if (!sites_[i]) continue;
            ContainerEntry trial;
            if (const auto added = add_sites(trial, containers_[i], *sites_[i]); !added) {
                sites_[i] = tl::unexpected(added.error());
                has_refused = true;
            }
        }
        return has_refused;
    }

    void find_unknowns(const plan::ForeignGuards& guards, std::span<const ContainerEntry> before) {
        if (host_.moved_unchecked) return;
        std::vector<std::size_t> moving;
        for (std::size_t i = 0; i < sites_.size(); ++i) {
            if (has_labels(i) && !host_.move.confirmed.contains(containers_[i].identity()) &&
                !is_served_in(before, containers_[i])) {
                moving.push_back(i);
            }
        }
        const std::vector<SitePlace> places = all_places(guards);
        for (const std::size_t index : moving) {
            const Container& container = containers_[index];
            std::set<plan::Unknown> found = plan::unknowns_of(container, containers_);
            const auto was_unconfirmed = [identity = container.identity()](const auto& entry) {
                return entry.is_unconfirmed && entry.service == identity;
            };
            if (!host_.move.unconfirmed.contains(container.identity()) &&
                std::ranges::none_of(before, was_unconfirmed)) {
                std::erase_if(found, [](const plan::Unknown& each) {
                    return each.kind == plan::Unknown::Kind::Missing;
                });
            }
            for (const SitePlace& place : places) {
                if (place.container != index) continue;
                for (const plan::RulePlace& prefix : guards.partly_guarded(place, places))
                    found.insert(plan::partly_guarded_unknown(prefix));
            }
            if (!found.empty()) unknowns_[container.id] = std::move(found);
        }
    }

    /// If the old proxy listened only on the loopback address, the sites stay available to the
    /// clients that could reach them before.
    void close_if_unconfirmed(std::size_t index) {
        const auto found = unknowns_.find(containers_[index].id);
        plan::ContainerSites& sites = sites_[index];
        if (found == unknowns_.end() || !sites) return;
        const auto is_loopback = [](const plan::Unknown& each) {
            return each.kind == plan::Unknown::Kind::LoopbackOnly;
        };
        const auto has_address_rule = [](const ContainerSite& each) {
            return each.keys.contains("allow") || each.keys.contains("satisfy");
        };
        if (host_.is_balancer && std::ranges::all_of(found->second, is_loopback) &&
            std::ranges::none_of(*sites, has_address_rule)) {
            for (ContainerSite& site : *sites)
                site.keys["allow"] = Json::array({"127.0.0.0/8", "::1/128"});
            return;
        }
        sites = fail(fmt::format("it is closed until you confirm it, because {}",
                                 found->second.begin()->text));
    }

    /// The places of all sites, and the guarded paths of refused containers. Updates `closed_`.
    std::vector<SitePlace> all_places(const plan::ForeignGuards& guards) {
        std::vector<SitePlace> places;
        for (std::size_t i = 0; i < sites_.size(); ++i) {
            if (!sites_[i]) continue;
            for (const ContainerSite& site : *sites_[i]) add_places(site, i, places);
        }
        closed_.assign(sites_.size(), {});
        for (std::size_t i = 0; i < sites_.size(); ++i) {
            if (sites_[i]) continue;
            for (const SitePlace& path : guards.guarded_paths(i)) close_path(path, places);
        }
        return places;
    }

    bool refuse_unguarded(const plan::ForeignGuards& guards) {
        const std::vector<SitePlace> places = all_places(guards);
        // A container that has stopped may be replaced, and so guards nothing of those that run.
        std::vector<SitePlace> lasting = places;
        std::erase_if(lasting, [this](const SitePlace& each) {
            return containers_[each.container].has_stopped();
        });
        std::map<std::size_t, Error> refused;
        for (const SitePlace& each : places) {
            const auto checked =
                guards.check(each, containers_[each.container].has_stopped() ? places : lasting);
            if (!checked) refused.emplace(each.container, checked.error());
        }
        for (const auto& [index, error] : refused) sites_[index] = tl::unexpected(error);
        return !refused.empty();
    }

    /// Does nothing if a site has that path: it may be a replica with the guard.
    void close_path(const SitePlace& path, std::vector<SitePlace>& places) {
        const auto is_there = [&](const SitePlace& each) {
            return each.port == path.port && each.domain == path.domain &&
                   trimmed(each.path, "/") == trimmed(path.path, "/") &&
                   !containers_[each.container].has_stopped();
        };
        Json keys{{"domains", Json::array({path.domain})},
                  {"paths", Json::array({path.path})},
                  {"listen-port", path.port},
                  {"deny", all_clients()}};
        if (std::ranges::any_of(places, is_there) || !check_site(keys, host_.directory)) return;
        closed_[path.container].push_back(std::move(keys));
        places.push_back(path);
    }

    Result<void> add_sites(ContainerEntry& entry, const Container& container,
                           const std::vector<ContainerSite>& sites) const {
        std::set<std::string> names;
        for (const ContainerSite& site : sites) {
            Json keys = site.keys;
            if (!names.insert(lower(string_at(keys, "name"))).second) {
                return fail("two of its sites are " + string_at(keys, "name") +
                            "; give each its own domain or path");
            }
            if (!site.login_port.empty()) {
                Json& login = keys["forward-auth"]["application"];
                const Result<std::string> name =
                    login_name(container, lower(plain_text_of(login)), site.login_port);
                if (!name) return tl::unexpected(name.error());
                login = *name;
            }
            entry.applications.push_back(std::move(keys));
        }
        return {};
    }

    /// The application at this port of the container `host`. Another port might admit everybody.
    /// Without such a container on this machine, `host` is the application's name.
    [[nodiscard]] Result<std::string> login_name(const Container& asking, const std::string& host,
                                                 const std::string& port) const {
        std::map<int, std::set<std::string>> found;  // The nearest first.
        for (std::size_t i = 0; i < containers_.size(); ++i) {
            const Container& other = containers_[i];
            if (lower(other.name) != host && lower(other.service) != host &&
                lower(other.project + "_" + other.service) != host)
                continue;
            std::set<std::string>& names = found[lower(other.name) == host         ? 0
                                                 : other.project == asking.project ? 1
                                                                                   : 2];
            for (const ContainerSite& site : sites_[i].value_or(std::vector<ContainerSite>())) {
                if (plan::inner_port(site, other) != port + "/tcp") continue;
                names.insert(string_at(site.keys, "name"));
                break;
            }
        }
        if (found.empty()) return host;
        if (found.begin()->second.size() == 1) return *found.begin()->second.begin();
        return fail("its login service " + host + " must be one container with a site on port " +
                    port + "; give that container a domain");
    }

    /// Gives the entry's applications their addresses.
    Result<void> place(ContainerEntry& entry, std::size_t index) const {
        Container container = containers_[index];
        container.network = plan::network_owner(containers_[index], containers_).network;
        for (std::size_t i = 0; i < entry.applications.size(); ++i) {
            Json& keys = entry.applications[i];
            if (keys.contains(service::option_key::redirect_to)) continue;
            const auto inner = plan::inner_port((*sites_[index])[i], container);
            if (!inner) return tl::unexpected(inner.error());
            const auto address =
                host_.address_of(container.network, *inner,
                                 plan::label_at(container.labels, "traefik.docker.network"));
            if (!address) return tl::unexpected(address.error());
            if (const auto outer = container.network.published.find(*inner);
                outer != container.network.published.end()) {
                entry.published.push_back(
                    {string_at(keys, "name"), outer->second.address, outer->second.port});
            }
            keys["application-port"] = address->port;
            const std::string host = address->hosts.size() > 1
                                         ? host_.choose(address->hosts, address->port)
                                         : address->hosts.front();
            if (!host.empty()) keys[service::option_key::application_host] = host;
        }
        return {};
    }

    std::span<const Container> containers_;
    const ContainerHost& host_;
    std::vector<plan::ContainerSites> sites_;  ///< One for each container.
    std::vector<std::vector<Json>> closed_;    ///< Likewise.
    UnknownsById unknowns_;
};

}  // namespace

bool is_served_in(std::span<const ContainerEntry> entries, const Container& container) {
    // The entry of a removed container forgets its refusal, but keeps the paths that it closed.
    const auto is_site = [](const Json& keys) { return value_at(keys, "deny") != all_clients(); };
    return std::ranges::any_of(entries, [&, identity = container.identity()](const auto& entry) {
        return entry.service == identity && entry.refusal.empty() && !entry.is_unconfirmed &&
               std::ranges::any_of(entry.applications, is_site);
    });
}

UnknownsById unconfirmed_containers(std::span<const Container> containers,
                                    std::span<const ContainerEntry> before,
                                    const ContainerHost& host) {
    return EntryMaker(containers, before, host).unknowns();
}

void take_down(ContainerEntry& entry, const std::string& why) {
    entry.condition = condition_with(Availability::Unhealthy, entry, why);
    entry.published.clear();
    for (Json& keys : entry.applications) {
        keys["application-port"] = discard_port;
        keys.erase(service::option_key::application_host);
    }
}

std::vector<ContainerEntry> container_entries(std::span<const Container> containers,
                                              std::span<const ContainerEntry> before,
                                              const ContainerHost& host) {
    std::map<std::string, ContainerEntry> earlier;
    for (const ContainerEntry& entry : before) {
        if (std::ranges::all_of(entry.applications, &Json::is_object))
            earlier.emplace(entry.id, entry);
    }
    const EntryMaker maker(containers, before, host);
    std::vector<ContainerEntry> entries;
    std::map<std::string, std::set<std::string>> plain;
    for (std::size_t i = 0; i < containers.size(); ++i) {
        const auto former = earlier.extract(containers[i].id);
        if (!maker.has_labels(i)) continue;
        ContainerEntry& entry = entries.emplace_back(maker.entry(i));
        plain[entry.id] = maker.plain_names(i);
        if (entry.refusal.empty()) continue;
        // Its middleware or its login service may have gone with another container.
        if (former) entry.applications = former.mapped().applications;
        for (const Json& closed : maker.closed_paths(i)) {
            const auto has_it = [&closed](const Json& keys) {
                return std::ranges::includes(places_of(keys), places_of(closed));
            };
            if (std::ranges::none_of(entry.applications, has_it))
                entry.applications.push_back(closed);
        }
        take_down(entry, entry.is_unconfirmed ? "is closed until you confirm its move"
                                              : "has labels that are refused");
        if (entry.applications.empty() && containers[i].status == "exited") entries.pop_back();
    }
    for (auto& [id, entry] : earlier) {
        if (entry.removed_at == 0) entry.removed_at = host.now;
        entry.refusal.clear();
        take_down(entry, "was removed; `scrimplb unserve DOMAIN` ends its site");
        if (host.now - entry.removed_at < removed_kept_seconds && !entry.applications.empty())
            entries.push_back(std::move(entry));
    }
    std::ranges::stable_sort(entries, std::greater(), &ContainerEntry::created);
    add_plain_sites(entries, plain, before);
    drop_replaced(entries);
    std::erase_if(entries, [](const ContainerEntry& entry) {
        return entry.removed_at != 0 && entry.applications.empty();
    });
    share_domains(entries);
    std::ranges::stable_sort(entries, {}, &ContainerEntry::name);
    return entries;
}

}  // namespace scrimp::app
