// The sites of caddy-docker-proxy. Its blocks are walked in Caddy's order, in which the first
// directive that answers a request has it. Here the longest path has it, so a place that an earlier
// one contains refuses the container.
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "plan/containers/caddy_directives.h"
#include "plan/containers/rule.h"
#include "service/table/route_matcher.h"

namespace scrimp::plan {
namespace {

using Texts = std::vector<std::string>;

/// The requests that reach a block, and what has been done to them.
struct CaddyScope {
    TranslatedSite site{.port = {.usual = UsualPort::Http}};
    Texts hosts{};
    Texts paths{""};
    bool strips = false;
    std::size_t first_site = 0;  ///< The index of the block's first one.
    std::map<std::string, std::optional<CaddyMatcher>> matchers{};
};

/// A directive without its first word, if that is a matcher.
struct CaddyStep {
    Directive directive;
    CaddyMatcher matcher{};
};

/// Nothing if an exact path is not also there as a prefix.
std::optional<Texts> prefixes_of(const Texts& patterns) {
    Texts prefixes;
    const auto has = [&patterns](const std::string& one) {
        return std::ranges::count(patterns, one) > 0;
    };
    for (const std::string& each : patterns) {
        const std::string stem = each.substr(0, each.find('*'));
        if (has(each + "/*")) {
            prefixes.push_back(each);
        } else if (each != stem + "*") {
            return std::nullopt;
        } else if (!stem.ends_with('/') || !has(stem.substr(0, stem.size() - 1))) {
            prefixes.push_back(stem == "/" ? "" : stem);
        }
    }
    return prefixes;
}

bool admit_only(TranslatedSite& site, const Texts& allowed, const Texts& denied) {
    site.deny.insert(site.deny.end(), denied.begin(), denied.end());
    return allowed.empty() || site.allow_only(allowed);
}

bool narrow(CaddyScope& scope, const CaddyMatcher& matcher) {
    if (!matcher.hosts.empty()) {
        const Texts outer = std::exchange(scope.hosts, matcher.hosts);
        std::erase_if(scope.hosts, [&outer](const std::string& host) {
            return std::ranges::none_of(outer, [&host](const std::string& each) {
                return service::covers_host(each, host);
            });
        });
    }
    if (!matcher.paths.empty()) {
        const auto prefixes = prefixes_of(matcher.paths);
        if (!prefixes || scope.paths != Texts{""}) return false;
        scope.paths = *prefixes;
        for (const std::string& path : scope.paths) {
            if (!path.empty() && !path.ends_with('/') &&
                std::ranges::count(matcher.paths, path + "*") > 0)
                scope.site.partial_paths.insert(path);
        }
    }
    return !scope.hosts.empty() && !matcher.is_upgrade &&
           admit_only(scope.site, matcher.clients, matcher.other_clients);
}

Result<std::vector<CaddyStep>> steps_of(const Directive& parent, CaddyScope& scope) {
    for (const Directive& each : parent.block) {
        if (each.name.starts_with('@')) scope.matchers[lower(each.name)] = read_caddy_matcher(each);
    }
    std::vector<CaddyStep> steps;
    for (const Directive& each : parent.block) {
        if (each.name.starts_with('@')) continue;
        auto& [directive, matcher] = steps.emplace_back(CaddyStep{each});
        const std::string first =
            each.words.empty() || each.name == "tls" ? "" : each.words.front();
        if (first.find_first_of("/@*") != 0) continue;
        directive.words.erase(directive.words.begin());
        if (first == "*" || first == "/*") continue;
        const auto named =
            first.starts_with('@') ? scope.matchers[lower(first)] : CaddyMatcher{.paths = {first}};
        if (!named) return unsupported_label("the matcher of " + each.label);
        matcher = *named;
    }
    if (parent.name == "route") return steps;
    std::ranges::stable_sort(steps, {}, [](const CaddyStep& step) {
        const std::string& name = step.directive.name;
        const int rank = name.starts_with("handle")   ? 1
                         : name == "route"            ? 2
                         : is_refusal(step.directive) ? 3
                         : name == "reverse_proxy"    ? 4
                                                      : 0;
        const Texts& paths = step.matcher.paths;
        return std::tuple(rank, paths.size() == 1 ? -std::ssize(paths.front()) : 0,
                          step.matcher == CaddyMatcher());
    });
    return steps;
}

class CaddyWalk {
  public:
    explicit CaddyWalk(const Container& container) : container_(container) {}

    Result<void> walk(const Directive& parent, CaddyScope scope) {
        const auto steps = steps_of(parent, scope);
        if (!steps) return tl::unexpected(steps.error());
        for (const auto& [directive, matcher] : *steps) {
            if (directive.name == "import") {
                return fail(directive.label +
                            " names no snippet of this machine; define it by labels");
            }
            if (is_refusal(directive) && matcher == CaddyMatcher()) {
                answered_.push_back(scope);
            } else if (is_block(directive) && !is_refusal(directive)) {
                if (auto walked = walk_block(directive, matcher, scope); !walked) return walked;
            } else if (!take(directive, matcher, scope)) {
                return unsupported_label(directive.label);
            }
        }
        return {};
    }

    std::vector<TranslatedSite> sites;

  private:
    Result<void> walk_block(const Directive& block, const CaddyMatcher& matcher, CaddyScope scope) {
        scope.first_site = sites.size();
        if (!narrow(scope, matcher)) return unsupported_label(block.label);
        if (block.name == "handle_path" && !matcher.paths.empty()) scope.strips = true;
        if (auto walked = walk(block, scope); !walked) return walked;
        // What it does not answer would go on to later directives, with its guards.
        answered_.push_back(scope);
        return sites.size() > scope.first_site ? Result<void>() : unsupported_label(block.label);
    }

    bool take(const Directive& directive, const CaddyMatcher& matcher, CaddyScope& scope) {
        if (is_refusal(directive)) return take_refusal(matcher, scope);
        if (directive.name == "redir") return take_redirect(directive.words, matcher, scope);
        if (directive.name == "reverse_proxy") {
            CaddyScope inner = scope;
            if (!take_caddy_upstream(directive, container_, inner.site)) return false;
            // Upgrades need no route of their own here.
            if (matcher == CaddyMatcher{.is_upgrade = true}) {
                upgrade_port_ = inner.site.port;
                return std::ranges::all_of(
                    sites, [this](const auto& each) { return each.port == upgrade_port_; });
            }
            return upgrade_port_.value_or(inner.site.port) == inner.site.port &&
                   narrow(inner, matcher) && add(inner);
        }
        return matcher == CaddyMatcher() &&
               (take_rewrite(directive, scope) || take_caddy_option(directive, scope.site));
    }

    static bool take_rewrite(const Directive& directive, CaddyScope& scope) {
        if (scope.paths.size() != 1) return false;
        const std::string prefix = "/" + std::string(trimmed(scope.paths.front(), "/"));
        if (directive.name == "uri" && directive.words == Texts{"strip_prefix", prefix})
            return !std::exchange(scope.strips, true);
        if (directive.name != "rewrite") return false;
        return directive.words == Texts{"{uri}"} ||
               (directive.words == Texts{prefix + "{uri}"} && std::exchange(scope.strips, false));
    }

    bool take_refusal(const CaddyMatcher& matcher, CaddyScope& scope) {
        if (matcher == CaddyMatcher{.clients = matcher.clients} ||
            matcher == CaddyMatcher{.other_clients = matcher.other_clients}) {
            // Also for what Caddy has answered before: its author can hardly have meant otherwise.
            const auto guards = [&](TranslatedSite& site) {
                return !site.redirect_to.empty() ||
                       admit_only(site, matcher.other_clients, matcher.clients);
            };
            return guards(scope.site) &&
                   std::ranges::all_of(std::span(sites).subspan(scope.first_site), guards);
        }
        CaddyScope closed = scope;
        return matcher.clients.empty() && matcher.other_clients.empty() &&
               narrow(closed, matcher) && admit_only(closed.site, {}, {"0.0.0.0/0", "::/0"}) &&
               add(closed);
    }

    bool take_redirect(const Texts& words, const CaddyMatcher& matcher, CaddyScope& scope) {
        if (words.empty() || scope.strips) return false;
        const std::string& to = words.front();
        if (to.ends_with("{uri}")) {
            CaddyScope inner = scope;
            inner.site = scope.site.redirecting_to(to.substr(0, to.rfind('{')));
            return narrow(inner, matcher) && add(inner);
        }
        const std::string code = words.size() == 1 || words[1] == "temporary" ? "302"
                                 : words[1] == "permanent"                    ? "301"
                                                                              : words[1];
        for (const std::string& path : matcher.paths)
            scope.site.redirects.push_back({path, to, parse_port(code).value_or(0)});
        return !matcher.paths.empty() && matcher == CaddyMatcher{.paths = matcher.paths};
    }

    [[nodiscard]] bool is_answered(const std::string& host, const std::string& path) const {
        return std::ranges::any_of(answered_, [&](const CaddyScope& earlier) {
            return std::ranges::any_of(
                       earlier.hosts,
                       [&](const auto& each) { return service::covers_host(each, host); }) &&
                   std::ranges::any_of(earlier.paths, [&](const auto& each) {
                       // Here an exact name takes all of its paths from a wildcard.
                       return has_path_prefix(path, each) ||
                              std::ranges::count(earlier.hosts, host) == 0;
                   });
        });
    }

    bool add(const CaddyScope& scope) {
        if (sites.size() + scope.hosts.size() * scope.paths.size() > rule_places_max) return false;
        for (const std::string& host : scope.hosts) {
            if (std::ranges::any_of(scope.paths,
                                    [&](const auto& path) { return is_answered(host, path); }))
                return false;
        }
        answered_.push_back(scope);
        TranslatedSite& added = sites.emplace_back(scope.site);
        added.site.domains = scope.hosts;
        if (scope.paths != Texts{""}) added.paths = scope.paths;
        added.strips_prefix = scope.strips;
        return true;
    }

    const Container& container_;
    std::vector<CaddyScope> answered_;
    std::optional<ContainerPort> upgrade_port_;
};

}  // namespace

TranslatedSites sites_of_block(const Directive& block, const Container& container) {
    std::vector<TranslatedSite> sites;
    for (const auto& [port, hosts] : hosts_by_port(block)) {
        CaddyScope scope{.hosts = hosts};
        if (port.is_plain) scope.site.site.scheme = service::Scheme::Http;
        if (!port.number.empty()) {
            const auto number = parse_port(port.number);
            if (!number) return unsupported_label("the address in " + block.label);
            scope.site.site.port = *number;
        }
        CaddyWalk walk(container);
        if (const auto walked = walk.walk(block, scope); !walked)
            return tl::unexpected(walked.error());
        sites.insert(sites.end(), walk.sites.begin(), walk.sites.end());
    }
    return sites;
}

TranslatedSites caddy_sites(const Container& container, std::span<const Container> all) {
    const std::vector<Directive> blocks = caddy_blocks(container.labels, all);
    std::vector<TranslatedSite> sites;
    for (const Directive& block : blocks) {
        const TranslatedSites some = sites_of_block(block, container);
        if (!some) return some;
        sites.insert(sites.end(), some->begin(), some->end());
    }
    if (sites.empty() && !blocks.empty()) {
        return fail(blocks.front().label +
                    ".reverse_proxy is missing; add it, with {{upstreams PORT}}");
    }
    return sites;
}

}  // namespace scrimp::plan
