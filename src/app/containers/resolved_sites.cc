#include "app/containers/resolved_sites.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "app/containers/approval.h"
#include "app/containers/confirmation.h"
#include "app/containers/entry_places.h"
#include "app/containers/site_keys.h"
#include "base/strings.h"
#include "plan/containers/foreign_guards.h"
#include "service/table/route_index.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

using plan::Container;
using plan::ContainerSite;
using SitePlace = plan::ForeignGuards::Place;

void add_places(const ContainerSite& site, std::size_t container, std::vector<SitePlace>& places) {
    for (const std::string& domain : texts_at(site.keys, "domains", service::domains_max)) {
        for (const std::string& path : paths_in(site.keys))
            places.push_back({listen_port_in(site.keys), domain, path, container, &site});
    }
}

class SiteResolver {
  public:
    SiteResolver(std::span<const Container> containers, const ContainerHost& host)
        : containers_(containers), host_(host), guards_(containers) {
        all_.reserve(containers.size());
        for (const Container& container : containers) {
            plan::ContainerSites sites = plan::sites_of(container, containers);
            for (std::size_t i = 0; sites && i < sites->size(); ++i) {
                const Result<void> checked = check_site((*sites)[i].keys, host.directory);
                if (!checked) sites = tl::unexpected(checked.error());
            }
            all_.push_back({.sites = std::move(sites),
                            .is_unapproved = awaits_approval(container, containers, host.move)});
        }
    }

    [[nodiscard]] std::vector<ResolvedSites> resolve(std::span<const ContainerEntry> before) && {
        settle();
        if (find_unknowns(before) || std::ranges::any_of(all_, &ResolvedSites::is_unapproved)) {
            for (ResolvedSites& each : all_)
                close_unconfirmed(each.sites, each.unknowns, host_.is_balancer);
            close_unapproved();
            settle();
        }
        std::vector<ResolvedSites> resolved = all_;
        for (std::size_t i = 0; i < all_.size(); ++i) {
            if (all_[i].sites) resolved[i].sites = with_login_names(i);
        }
        return resolved;
    }

  private:
    void settle() {
        while (refuse_faulty() || refuse_unguarded()) {
        }
    }

    void close_unapproved() {
        for (std::size_t i = 0; i < all_.size(); ++i) {
            if (!all_[i].is_unapproved) continue;
            all_[i].sites = fail(fmt::format(
                "it has only another proxy's labels. To publish it, run: scrimplb containers {} "
                "--confirm {}",
                host_.role(), containers_[i].name));
        }
    }

    /// Returns whether a container was rejected, as refuse_unguarded() does.
    bool refuse_faulty() {
        bool has_refused = false;
        for (std::size_t i = 0; i < all_.size(); ++i) {
            if (!all_[i].sites) continue;
            if (const plan::ContainerSites named = with_login_names(i); !named) {
                all_[i].sites = named;
                has_refused = true;
            }
        }
        return has_refused;
    }

    bool refuse_unguarded() {
        const std::vector<SitePlace> places = all_places();
        // A container that has stopped may be replaced, and so guards nothing of those that run.
        std::vector<SitePlace> lasting = places;
        std::erase_if(lasting, [this](const SitePlace& each) {
            return containers_[each.container].has_stopped();
        });
        std::map<std::size_t, Error> refused;
        for (const SitePlace& each : places) {
            const auto checked =
                guards_.check(each, containers_[each.container].has_stopped() ? places : lasting);
            if (!checked) refused.emplace(each.container, checked.error());
        }
        for (const auto& [index, error] : refused) all_[index].sites = tl::unexpected(error);
        return !refused.empty();
    }

    /// Returns whether any container has an unknown.
    bool find_unknowns(std::span<const ContainerEntry> before) {
        const std::vector<SitePlace> places = all_places();
        bool has_found = false;
        for (std::size_t i = 0; i < all_.size(); ++i) {
            const Container& container = containers_[i];
            if (!all_[i].has_labels() || !may_need_confirmation(container, before, host_)) continue;
            std::set<plan::Unknown> found = plan::unknowns_of(container, containers_);
            for (const SitePlace& place : places) {
                if (place.container != i) continue;
                for (const plan::RulePlace& prefix : guards_.partly_guarded(place, places))
                    found.insert(plan::partly_guarded_unknown(prefix));
            }
            all_[i].unknowns = closing_unknowns(std::move(found), container, before, host_.move);
            has_found = has_found || !all_[i].unknowns.empty();
        }
        return has_found;
    }

    /// The places of all sites, and the guarded paths of rejected containers. Updates the
    /// containers' closed paths.
    std::vector<SitePlace> all_places() {
        std::vector<SitePlace> places;
        for (std::size_t i = 0; i < all_.size(); ++i) {
            all_[i].closed_paths.clear();
            if (!all_[i].sites) continue;
            for (const ContainerSite& site : *all_[i].sites) add_places(site, i, places);
        }
        for (std::size_t i = 0; i < all_.size(); ++i) {
            if (all_[i].sites) continue;
            for (const SitePlace& path : guards_.guarded_paths(i)) close_path(path, places);
        }
        return places;
    }

    /// Does nothing if a site has that path: it may be a replica with the guard.
    void close_path(const SitePlace& path, std::vector<SitePlace>& places) {
        const auto is_there = [&](const SitePlace& each) {
            return each.port == path.port && each.domain == path.domain &&
                   trimmed(each.path, "/") == trimmed(path.path, "/") &&
                   !containers_[each.container].has_stopped();
        };
        const auto is_around = [&path](const SitePlace& each) {
            return each.site != nullptr && service::covers_host(each.domain, path.domain);
        };
        // An unapproved container does not claim a domain that nothing here serves.
        if (all_[path.container].is_unapproved && std::ranges::none_of(places, is_around)) return;
        Json keys{{"domains", Json::array({path.domain})},
                  {"paths", Json::array({path.path})},
                  {"listen-port", path.port},
                  {"deny", all_clients()}};
        if (std::ranges::any_of(places, is_there) || !check_site(keys, host_.directory)) return;
        all_[path.container].closed_paths.push_back(std::move(keys));
        places.push_back(path);
    }

    /// The container's sites, in which `forward-auth` names an application instead of a host.
    [[nodiscard]] plan::ContainerSites with_login_names(std::size_t index) const {
        std::vector<ContainerSite> sites = *all_[index].sites;
        std::set<std::string> names;
        for (ContainerSite& site : sites) {
            if (!names.insert(lower(string_at(site.keys, "name"))).second) {
                return fail("two of its sites are " + string_at(site.keys, "name") +
                            "; give each its own domain or path");
            }
            if (site.login_port.empty()) continue;
            Json& login = site.keys["forward-auth"]["application"];
            const Result<std::string> name =
                login_name(containers_[index], lower(plain_text_of(login)), site.login_port);
            if (!name) return tl::unexpected(name.error());
            login = *name;
        }
        return sites;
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
            for (const ContainerSite& site : all_[i].sites.value_or(std::vector<ContainerSite>())) {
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

    std::span<const Container> containers_;
    const ContainerHost& host_;
    plan::ForeignGuards guards_;
    std::vector<ResolvedSites> all_;  ///< One for each container.
};

}  // namespace

std::vector<ResolvedSites> resolve_sites(std::span<const Container> containers,
                                         std::span<const ContainerEntry> before,
                                         const ContainerHost& host) {
    return SiteResolver(containers, host).resolve(before);
}

}  // namespace scrimp::app
