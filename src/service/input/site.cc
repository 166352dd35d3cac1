#include "service/input/site.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "service/application/option_values.h"
#include "text/canonical.h"
#include "text/url.h"

namespace scrimp::service {
namespace {

/// In the order of Scheme.
constexpr std::array<std::string_view, 6> scheme_names = {"", "http", "https", "tcp", "udp", "tls"};

/// The most domains of an application, each with the longest path.
constexpr std::size_t site_bytes_max = 512 * domains_max;

Result<Scheme> take_site_scheme(std::string_view& text) {
    const auto scheme = take_scheme(text);
    if (!scheme) return Scheme::Unspecified;
    const auto* const name = std::ranges::find(scheme_names, *scheme);
    if (scheme->empty() || name == scheme_names.end())
        return fail("the scheme of a site is https, http, tcp, tls or udp");
    return static_cast<Scheme>(name - scheme_names.begin());
}

Result<void> read_site_path(std::string_view path, Site& site) {
    if (path.empty()) return {};
    site.ends_with_star = path.ends_with("/*");
    if (site.ends_with_star) path.remove_suffix(1);
    if (path.find('*') != std::string_view::npos) {
        return fail(
            "a wildcard in the path is not supported. A path applies to everything below it, so "
            "name a prefix such as /api");
    }
    if (site.protocol() && (path != "/" || site.ends_with_star))
        return fail("a TCP or UDP site has no path");
    return parse_path(path).map([&site](const std::string& valid) { site.path = valid; });
}

Result<std::string> read_site_domain(std::string_view host, const ToPunycode& to_punycode) {
    if (host.empty()) return fail("name a domain, such as shop.example.com");
    if (parse_port(host))
        return fail(in_quotes(host) + " is a port: the domain comes first, as in shop.example.com");
    Result<std::string> domain = parse_domain(host, to_punycode);
    if (!domain) return domain;
    if (const auto valid = Domain::parse(*domain); !valid)
        return fail("the domain " + valid.error().message);
    return domain;
}

/// Splits off everything but the domain, which remains in `url`.
Result<Site> take_site_parts(std::string_view& url) {
    if (url.find_first_of("?#") != std::string_view::npos)
        return fail("a site has no query and no fragment, so remove that part");
    const Result<Scheme> scheme = take_site_scheme(url);
    if (!scheme) return tl::unexpected(scheme.error());
    Site site{.scheme = *scheme};
    const std::string_view authority = url.substr(0, url.find('/'));
    if (authority.find('@') != std::string_view::npos)
        return fail("a site has no user name. To require a password, use basic-auth");
    const Result<void> path = read_site_path(url.substr(authority.size()), site);
    if (!path) return tl::unexpected(path.error());
    url = authority.substr(0, authority.find(':'));
    if (url == authority) return site;
    return parse_port(authority.substr(url.size() + 1)).map([&site](std::uint16_t port) {
        site.port = port;
        return site;
    });
}

Result<Site> parse_one_site(std::string_view typed, const ToPunycode& to_punycode) {
    std::string_view url = unwrapped(typed);
    // The link's target would silently replace the text that the user sees.
    if (typed.starts_with('[') && url.find(typed.substr(1, typed.find(']') - 1)) == url.npos)
        return fail(in_quotes(typed) + ": the text and the target of this link differ");
    Result<Site> site = take_site_parts(url);
    if (!site) {
        const bool may_have_password = typed.find('@') != std::string_view::npos;
        return fail((may_have_password ? "" : in_quotes(typed) + ": ") + site.error().message);
    }
    return read_site_domain(url, to_punycode).map([&site](const std::string& domain) {
        site->domains = {domain};
        return *site;
    });
}

/// Adds the domain of `next` if the rest of both sites means the same.
bool add_domain(Site& site, const Site& next) {
    const auto is_usual = [](const Site& each) {
        return each.scheme == Scheme::Unspecified || each.scheme == Scheme::Https;
    };
    const bool has_same_scheme = site.scheme == next.scheme || (is_usual(site) && is_usual(next));
    if (!has_same_scheme || site.prefix() != next.prefix() ||
        site.listen_port().value_or(standard_https_port) !=
            next.listen_port().value_or(standard_https_port))
        return false;
    site.scheme = std::max(site.scheme, next.scheme);
    if (next.port) site.port = next.port;
    site.domains.push_back(next.domains.front());
    return true;
}

}  // namespace

std::optional<std::uint16_t> Site::listen_port() const {
    if (port) return port;
    if (scheme == Scheme::Http) return standard_http_port;
    if (scheme == Scheme::Https) return standard_https_port;
    return std::nullopt;
}

std::optional<Protocol> Site::protocol() const {
    if (scheme == Scheme::Tcp || scheme == Scheme::Tls) return Protocol::Tcp;
    if (scheme == Scheme::Udp) return Protocol::Udp;
    return std::nullopt;
}

std::optional<std::string> Site::prefix() const {
    if (path.empty() || (path == "/" && !ends_with_star)) return std::nullopt;
    return path;
}

bool Site::matches_listener(const Application& application) const {
    if (listen_port().value_or(application.listen_port) != application.listen_port) return false;
    if (protocol()) return protocol() == application.protocol;
    if (scheme == Scheme::Unspecified) return true;
    if (is_stream(application.protocol)) return false;
    // A balancer's http-port may be any port, so an application need not say that it has no TLS.
    return scheme == Scheme::Http ? application.listen_port != standard_https_port
                                  : !is_plain(application, standard_http_port);
}

std::string Site::text() const {
    std::string all;
    for (const std::string& domain : domains) {
        if (!all.empty()) all += ',';
        if (scheme != Scheme::Unspecified)
            all.append(scheme_names[static_cast<std::size_t>(scheme)]).append("://");
        all += domain;
        if (port) all += fmt::format(":{}", *port);
        all.append(path).append(ends_with_star ? "*" : "");
    }
    return all;
}

Result<Site> parse_site(std::string_view typed, const ToPunycode& to_punycode) {
    if (typed.size() > site_bytes_max)
        return fail(fmt::format("the site is longer than {} characters", site_bytes_max));
    const std::string plain = canonical::plain_text(typed);
    std::string_view rest = plain;
    Result<Site> site = parse_one_site(trimmed(take_until(rest, ',')), to_punycode);
    while (site && !rest.empty()) {
        Result<Site> next = parse_one_site(trimmed(take_until(rest, ',')), to_punycode);
        if (!next) return next;
        if (!add_domain(*site, *next)) {
            return fail(in_quotes(plain) +
                        " has different ports or paths. Run the command for each site separately");
        }
    }
    return site;
}

Result<Url> parse_url(std::string_view typed, const ToPunycode& to_punycode) {
    const std::string plain = canonical::plain_text(typed);
    std::string_view rest = unwrapped(trimmed(plain));
    rest = rest.substr(0, rest.find('#'));
    std::string_view whole = rest;
    const Scheme scheme =
        take_site_scheme(rest).value_or(take_scheme(whole) == "ws" ? Scheme::Http : Scheme::Https);
    const std::string authority(rest.substr(0, rest.find_first_of("/?")));
    rest.remove_prefix(authority.size());
    if (rest.ends_with("/*")) rest.remove_suffix(1);
    Result<Site> origin = parse_one_site(authority, to_punycode);
    if (!origin && (parse_endpoint(authority) || parse_ip(authority)))
        origin = Site{.domains = {authority}};
    if (!origin) return tl::unexpected(origin.error());
    origin->scheme = scheme;
    return Url{*origin, (rest.starts_with('?') ? "/" : "") + std::string(rest)};
}

std::string site_text(const Application& application, const std::string& domain,
                      std::string_view path) {
    Site site{.domains = {domain}, .port = application.listen_port};
    if (is_stream(application.protocol)) {
        site.scheme = application.protocol == Protocol::Udp ? Scheme::Udp : Scheme::Tcp;
        if (is_tls_stream(application)) site.scheme = Scheme::Tls;
        return site.text();
    }
    if (is_plain(application, standard_http_port)) site.scheme = Scheme::Http;
    if (site.port == (site.scheme == Scheme::Http ? standard_http_port : standard_https_port))
        site.port.reset();
    if (path != "/") site.path = path;
    return site.text();
}

}  // namespace scrimp::service
