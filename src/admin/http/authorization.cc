#include "admin/http/authorization.h"

#include <algorithm>
#include <array>
#include <string>

#include "admin/http/http.h"
#include "base/strings.h"
#include "text/url.h"

namespace scrimp::admin {
namespace {

constexpr std::array<std::string_view, 4> pages_for_everybody{"/", "/troubleshooting", "/healthz",
                                                              "/readyz"};

/// The length at which a host name in a sentence is cut.
constexpr std::size_t host_chars_max = 100;

/// Empty if the header is missing.
std::string_view header(const Request& request, const std::string& name) {
    const auto found = request.headers.find(name);
    return found == request.headers.end() ? std::string_view() : found->second;
}

/// Removes the port.
std::string_view name_of_host(std::string_view host) {
    const std::size_t address_end = host.starts_with('[') ? host.find(']') : 0;
    return host.substr(0, host.find(':', std::min(address_end, host.size())));
}

/// Whether no one else can own the name: it is an address or a local name.
bool is_ours(std::string_view host) {
    const std::string_view name = name_of_host(host);
    return name.empty() || equal_but_for_case(name, "localhost") ||
           equal_but_for_case(name, "scrimplb") || parse_ip(name).has_value();
}

/// Whether a browser sends the request for a page of another origin.
bool is_cross_site(const Request& request) {
    const std::string_view site = header(request, "sec-fetch-site");
    // "none" means that the user entered the address.
    if (!site.empty() && site != "same-origin" && site != "none") return true;
    std::string_view origin = header(request, "origin");
    if (origin.empty()) return false;
    return !take_scheme(origin) || !equal_but_for_case(origin, header(request, "host"));
}

Response refuse_token(const Request& request) {
    const bool is_given = request.headers.contains("authorization");
    Response refusal = is_given
                           ? problem(401, "this is not the token of this node", reason::wrong_token)
                           : problem(401,
                                     "over TCP a request needs the token: Authorization: "
                                     "Bearer TOKEN; it is in the file that admin-token-file names",
                                     reason::no_token);
    refusal.headers["WWW-Authenticate"] =
        std::string("Bearer realm=\"scrimplb\"") + (is_given ? ", error=\"invalid_token\"" : "");
    return refusal;
}

}  // namespace

bool is_for_everybody(std::string_view path) {
    return std::ranges::find(pages_for_everybody, path) != pages_for_everybody.end();
}

std::optional<Response> refuse_stranger(const Request& request) {
    if (is_cross_site(request)) {
        return problem(403, "cross-site requests are refused", reason::cross_site);
    }
    if (!request.from && !is_ours(header(request, "host"))) {
        return problem(403,
                       "the host name " + printable(header(request, "host"), host_chars_max) +
                           " is not accepted: use localhost or an IP address",
                       reason::foreign_host);
    }
    if (!request.trusted) return refuse_token(request);
    return std::nullopt;
}

bool bears_token(const Request& request, std::string_view token) {
    constexpr std::string_view scheme = "Bearer ";
    std::string_view given = header(request, "authorization");
    if (!equal_but_for_case(given.substr(0, scheme.size()), scheme)) return false;
    given.remove_prefix(scheme.size());
    if (token.empty() || given.size() != token.size()) return false;
    unsigned different = 0;
    for (std::size_t i = 0; i < token.size(); ++i) {
        different |= static_cast<unsigned>(given[i] ^ token[i]);
    }
    return different == 0;
}

}  // namespace scrimp::admin
