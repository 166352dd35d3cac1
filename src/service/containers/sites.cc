#include "service/containers/sites.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/containers/old_proxy.h"
#include "text/canonical.h"
#include "text/edited_text.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

constexpr std::string_view own_prefix = "scrimplb.";

/// `KEY=TEXT`, `KEY=JSON`, or `KEY.MEMBER=TEXT` for an object.
Result<void> add_own_label(ContainerSite& site, const std::string& label,
                           const std::string& value) {
    std::string_view member = label;
    std::string key(take_until(member, '.'));
    if (key == "domain") key = "domains";
    if (key == "port" || key == "application-port") {
        site.port = value;
    } else if (!member.empty()) {
        if (!site.keys[key].is_object()) site.keys[key] = Json::object();
        site.keys[key][std::string(member)] = value.empty() ? Json() : Json(value);
    } else if (value.starts_with('{') || (value.starts_with('[') && value.ends_with(']'))) {
        const Result<Json> parsed = parse_edited_json(value, {}, Quoting::Hidden);
        if (!parsed) return fail(std::string(own_prefix) + label + ": " + parsed.error().message);
        site.keys[key] = *parsed;
    } else {
        site.keys[key] = key == "basic-auth" ? Json(label_words(value)) : Json(value);
    }
    if (site.inherited.is_object()) site.inherited.erase(key);
    // Another member, such as its path, leaves the login service as it is.
    if (key == "forward-auth" && (member.empty() || member == "application"))
        site.login_port.clear();
    return {};
}

/// By the name in `scrimplb.NAME.domains`. All others are under the empty name.
std::map<std::string, Labels> own_labels(const Labels& all) {
    const Labels own = labels_below(all, own_prefix);
    std::map<std::string, Labels> sites = {{"", {}}};
    for (const auto& [label, value] : own) {
        const std::string first = label.substr(0, label.find('.'));
        if (label != first &&
            (own.contains(first + ".domains") || own.contains(first + ".domain"))) {
            sites[first][label.substr(first.size() + 1)] = value;
        } else if (label != "enable") {
            sites[""][label] = value;
        }
    }
    return sites;
}

bool has_other_proxy_only(std::span<const Container> all) {
    const auto count = [all](const char* kind) {
        return std::ranges::count(all, kind, proxy_kind_of);
    };
    return count("nginx-proxy") == 0 && count("") < std::ssize(all);
}

ContainerSites foreign_sites(const Container& container, std::span<const Container> all) {
    std::vector<ContainerSite> sites;
    for (const ContainerSites& some :
         {traefik_sites(container, all), caddy_sites(container, all)}) {
        if (!some) return some;
        if (!some->empty() && !sites.empty()) {
            return fail(
                "it has labels for two proxies; configure the site with scrimplb.domains and other "
                "scrimplb.* labels");
        }
        if (!some->empty()) sites = *some;
    }
    // Some images, such as Pi-hole's, read VIRTUAL_HOST themselves.
    if (sites.empty()) {
        ContainerSites some = nginx_proxy_sites(container.labels, all);
        if (!some || some->empty()) return some;
        if (!container.labels.contains("scrimplb.enable") && has_other_proxy_only(all)) {
            return fail(
                "it has VIRTUAL_HOST, which this machine's proxy does not read; add the label "
                "scrimplb.enable, true or false");
        }
        sites = *std::move(some);
    }
    for (ContainerSite& site : sites) site.inherited = site.keys;
    return sites;
}

}  // namespace

ContainerSites sites_of(const Container& container, std::span<const Container> all) {
    if (container.status == removed_status) return {};
    const std::string enable = label_at(container.labels, "scrimplb.enable");
    if (!enable.empty() && !is_label_true(enable)) return {};
    if (container.labels.empty() && !container.fault.empty()) return fail(container.fault);
    const std::map<std::string, Labels> own = own_labels(container.labels);
    const Labels& common = own.at("");
    const bool has_domains = common.contains("domains") || common.contains("domain");
    ContainerSites sites = has_domains      ? std::vector<ContainerSite>(1)
                           : own.size() > 1 ? ContainerSites()
                                            : foreign_sites(container, all);
    if (!sites) return sites;
    Result<void> added;
    const auto add = [&added](ContainerSite& site, const Labels& labels, bool is_first) {
        for (const auto& [label, value] : labels) {
            const bool is_of_one =
                label == "name" || label == "paths" || label.starts_with("domain");
            if (added && (is_first || !is_of_one)) added = add_own_label(site, label, value);
        }
    };
    for (ContainerSite& site : *sites) add(site, common, &site == &sites->front());
    for (const auto& [name, labels] : own) {
        if (name.empty()) continue;
        add(sites->emplace_back(), common, false);
        add(sites->back(), labels, true);
    }
    if (!added) return tl::unexpected(added.error());
    if (sites->empty() && !common.empty())
        return fail("scrimplb.domains is missing; add that label");
    return sites;
}

Result<std::string> inner_port(const ContainerSite& site, const Container& container) {
    const std::string kind = lower(string_at(site.keys, "protocol")) == "udp" ? "/udp" : "/tcp";
    if (!site.port.empty()) {
        const auto port = canonical::port(site.port).and_then(read_port);
        return port ? Result<std::string>(std::to_string(*port) + kind)
                    : fail("has a wrong port: " + port.error().message);
    }
    const std::set<std::uint16_t>& exposed = container.exposed;
    if (exposed.size() == 1 || (site.usual == UsualPort::Lowest && !exposed.empty())) {
        return std::to_string(*exposed.begin()) + kind;
    }
    if (site.usual == UsualPort::Http) return "80/tcp";
    if (container.network.published.size() == 1) return container.network.published.begin()->first;
    return fail(std::string(exposed.empty() ? "exposes no port" : "has several ports") +
                ": name one, as in the label scrimplb.port=8080");
}

ContainerSite redirecting_site(const ContainerSite& like, const std::string& to) {
    // The other proxies append the root's slash too.
    const bool has_path = std::ranges::count(to, '/') > 2 && !to.ends_with('/');
    ContainerSite site{.keys = {{"redirect-to", has_path ? to + "/" : to}},
                       .is_plain_too = like.is_plain_too};
    for (const char* const key : {"listen-port", "plain-http"}) {
        if (like.keys.contains(key)) site.keys[key] = like.keys[key];
    }
    return site;
}

bool allow_only(ContainerSite& site, const std::vector<std::string>& networks) {
    const auto [allowed, is_first] = site.keys.emplace("allow", networks);
    if (is_first || *allowed == Json(networks)) return !networks.empty();
    const auto contains = [](const std::string& outer, const std::string& inner) {
        const auto whole = parse_network(outer);
        const auto part = parse_network(inner);
        const auto first = part ? part->base : parse_ip(inner);
        return outer == inner || (whole && first && whole->contains(*first) &&
                                  (!part || part->prefix >= whole->prefix));
    };
    std::set<std::string> common;
    for (const std::string& earlier : allowed->get<std::vector<std::string>>()) {
        for (const std::string& each : networks) {
            if (contains(earlier, each)) common.insert(each);
            if (contains(each, earlier)) common.insert(earlier);
        }
    }
    *allowed = common;
    return !common.empty();
}

bool set_site_header(ContainerSite& site, const char* option, std::string_view name,
                     std::string_view value) {
    const std::string header = lower(name);
    std::string text(without_outer_space(value));
    std::ranges::replace(text, '\n', ' ');
    if (text.size() > 1 && text.starts_with('"') && text.ends_with('"'))
        text = std::string(trimmed(text, "\""));
    if (is_any_of(header, {"connection", "upgrade", "x-forwarded-proto", "x-forwarded-port"}))
        return true;
    if (text.find('{') != std::string::npos) {
        return is_any_of(header, {"x-real-ip", "x-forwarded-for", "x-forwarded-host"}) ||
               (header == "host" && text.find("upstream") == std::string::npos);
    }
    (header == "host" ? site.keys["host-header"] : site.keys[option][header]) =
        text.empty() ? Json() : Json(text);
    return true;
}

bool covers_host(std::string_view pattern, std::string_view host) {
    return pattern == host || (pattern.starts_with('*') && host.ends_with(pattern.substr(1)));
}

bool has_path_prefix(std::string_view path, std::string_view outer) {
    if (outer.ends_with('/')) outer.remove_suffix(1);
    return skip(path, outer) && (path.empty() || path.starts_with('/'));
}

tl::unexpected<Error> unsupported_label(std::string_view label) {
    return fail(std::string(label) +
                " cannot be honoured; configure the site with scrimplb.domains and other "
                "scrimplb.* labels");
}

std::vector<std::string> label_words(std::string_view value) {
    std::vector<std::string> words;
    while (!value.empty()) {
        std::string_view part = take_until(value, ',');
        while (!part.empty()) {
            const std::string_view word = trimmed(take_word(part), "\t\r\n\"'");
            if (!word.empty()) words.emplace_back(word);
        }
    }
    return words;
}

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
}

bool is_label_true(std::string_view value) {
    return canonical::flag(std::string(trimmed(value, "\"'"))).value_or(false) == true;
}

}  // namespace scrimp::service
