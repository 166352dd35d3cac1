// The sites of one router of Traefik, from the places of its rule and its middlewares.
#include <algorithm>
#include <map>

#include "base/strings.h"
#include "plan/containers/middlewares.h"

namespace scrimp::plan {
namespace {

/// What tells the sites of a router apart. Hosts that agree in it share one.
struct SiteForm {
    std::set<std::string> paths{};  ///< The empty one stands for all.
    bool strips = false;
    std::string redirect_to{};
    std::map<std::string, std::pair<std::string, std::uint16_t>> redirects{};  ///< By path.
    friend auto operator<=>(const SiteForm&, const SiteForm&) = default;
};

/// Moves what `served` has below the prefix into the result.
SiteForm take_paths(SiteForm& served, const std::string& prefix,
                    const std::string& redirect_to = "") {
    SiteForm moved{.redirect_to = redirect_to, .redirects = served.redirects};
    for (const std::string& path : std::set(served.paths)) {
        if (has_path_prefix(path, prefix)) {
            moved.paths.insert(served.paths.extract(path));
        } else if (has_path_prefix(prefix, path)) {
            moved.paths.insert(prefix);
        }
    }
    return moved;
}

Result<std::set<SiteForm>> forms_of(const std::string& host, SiteForm served,
                                    const Middlewares& middlewares) {
    const std::string origin =
        (middlewares.site.site.scheme == service::Scheme::Http ? "http://" : "https://") + host;
    std::set<SiteForm> forms;
    for (const RedirectPattern& pattern : middlewares.redirects) {
        const auto redirects = redirects_of(pattern, origin);
        if (!redirects) return tl::unexpected(redirects.error());
        for (const PathRedirect& each : *redirects) {
            if (each.is_prefix) {
                forms.insert(take_paths(served, each.path, each.to));
            } else {
                served.redirects.try_emplace(
                    each.path,
                    each.to.substr(each.to.starts_with(origin + "/") ? origin.size() : 0),
                    pattern.status);
            }
        }
    }
    SiteForm stripped{.strips = true, .redirects = served.redirects};
    for (const std::string& prefix : middlewares.stripped) {
        if (trimmed(prefix, "/").empty()) continue;
        for (const std::string& path : take_paths(served, prefix).paths) {
            if (trimmed(path, "/") != trimmed(prefix, "/"))
                return unsupported_label("a stripprefix that is only a part of the rule's path");
            stripped.paths.insert(path);
        }
    }
    forms.insert({served, stripped});
    std::erase_if(forms, [](const SiteForm& each) { return each.paths.empty(); });
    return forms;
}

}  // namespace

TranslatedSites sites_at(const std::set<RulePlace>& places, const Middlewares& middlewares) {
    std::map<std::string, SiteForm> by_host;
    for (const auto& [host, path] : places) by_host[host].paths.insert(path);
    std::map<SiteForm, std::vector<std::string>> hosts_of;
    for (auto& [host, served] : by_host) {
        if (served.paths.contains("")) served.paths = {""};
        const auto forms = forms_of(host, served, middlewares);
        if (!forms) return tl::unexpected(forms.error());
        for (const SiteForm& form : *forms) hosts_of[form].push_back(host);
    }
    std::vector<TranslatedSite> sites;
    for (const auto& [form, hosts] : hosts_of) {
        TranslatedSite& added = sites.emplace_back(
            form.redirect_to.empty() ? middlewares.site
                                     : middlewares.site.redirecting_to(form.redirect_to));
        added.site.domains = hosts;
        if (!form.paths.contains("")) added.paths.assign(form.paths.begin(), form.paths.end());
        added.strips_prefix = form.strips;
        for (const auto& [from, target] : form.redirects)
            added.redirects.push_back({from, target.first, target.second});
    }
    return sites;
}

}  // namespace scrimp::plan
