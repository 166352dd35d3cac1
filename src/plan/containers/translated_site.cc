#include "plan/containers/translated_site.h"

#include <algorithm>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/strings.h"
#include "text/edited_text.h"

namespace scrimp::plan {
namespace {

/// Each argument is a network or a single address.
bool contains_network(const std::string& outer, const std::string& inner) {
    const auto whole = parse_network(outer);
    const auto part = parse_network(inner);
    const auto first = part ? part->base : parse_ip(inner);
    return outer == inner ||
           (whole && first && whole->contains(*first) && (!part || part->prefix >= whole->prefix));
}

/// Some proxies always write these response headers themselves, and would reject the site. The
/// headers neither protect a site nor change its content.
bool is_written_by_proxy(std::string_view header) {
    return is_any_of(header,
                     {"server", "date", "keep-alive", "content-length", "transfer-encoding"});
}

/// These response headers are only informative, so a site is served without one whose value cannot
/// be written into a proxy's configuration.
bool is_informative(std::string_view header) {
    return is_any_of(header,
                     {"alt-svc", "expect-ct", "link", "nel", "report-to", "reporting-endpoints",
                      "server-timing", "via", "x-powered-by", "x-served-by"});
}

}  // namespace

bool TranslatedSite::allow_only(const std::vector<std::string>& networks) {
    if (allow.empty() || allow == networks) {
        allow = networks;
        return !allow.empty();
    }
    std::set<std::string> common;
    for (const std::string& earlier : allow) {
        for (const std::string& each : networks) {
            if (contains_network(earlier, each)) common.insert(each);
            if (contains_network(each, earlier)) common.insert(earlier);
        }
    }
    if (!common.empty()) allow.assign(common.begin(), common.end());
    return !common.empty();
}

bool TranslatedSite::set_header(HeaderOf message, std::string_view name, std::string_view value) {
    const std::string header = lower(name);
    std::string text(without_outer_space(value));
    std::ranges::replace(text, '\n', ' ');
    if (text.size() > 1 && text.starts_with('"') && text.ends_with('"'))
        text = std::string(trimmed(text, "\""));
    if (is_any_of(header, {"connection", "upgrade", "x-forwarded-proto", "x-forwarded-port"}))
        return true;
    const bool is_unwritable = text.find_first_of("\"\\$%{}") != std::string::npos;
    if (message == HeaderOf::Response &&
        (is_written_by_proxy(header) || (is_unwritable && is_informative(header)))) {
        omitted_headers.insert(header);
        return true;
    }
    if (text.find('{') != std::string::npos) {
        return is_any_of(header, {"x-real-ip", "x-forwarded-for", "x-forwarded-host"}) ||
               (header == "host" && text.find("upstream") == std::string::npos);
    }
    const Json stored = text.empty() ? Json() : Json(text);
    if (header == "host") {
        set_value(options, service::option_key::host_header, stored);
    } else {
        options[message == HeaderOf::Request ? "request-headers" : "response-headers"][header] =
            stored;
    }
    return true;
}

TranslatedSite TranslatedSite::redirecting_to(const std::string& url) const {
    // The other proxies also append the slash of the root path.
    const bool has_path = std::ranges::count(url, '/') > 2 && !url.ends_with('/');
    return {.site = site, .is_plain_too = is_plain_too, .redirect_to = has_path ? url + "/" : url};
}

ServeRequest TranslatedSite::request() const {
    namespace key = service::option_key;
    ServeRequest request{.site = site,
                         .options = options,
                         .listen_port = site.listen_port().value_or(service::standard_https_port),
                         .paths = paths};
    const auto add = [&request](std::string_view name, const auto& value) {
        if (!value.empty()) set_value(request.options, name, value);
    };
    add(file_key::protocol, protocol);
    add(key::allow, allow);
    add(key::deny, deny);
    add(key::basic_auth, users);
    add(key::redirect_to, redirect_to);
    if (strips_prefix) set_value(request.options, key::strip_prefix, true);
    if (auth) {
        Json login{{"application", auth->host}, {"path", auth->path}};
        if (!auth->headers.empty()) login["headers"] = auth->headers;
        add(key::forward_auth, login);
    }
    Json list;
    for (const auto& [from, to, status] : redirects)
        list.push_back({{"from", from}, {"to", to}, {"status", status}});
    add(key::redirects, list);
    return request;
}

Json TranslatedSite::keys() const {
    return ApplicationFile{.entries = {request().entry()}}.to_json();
}

bool has_path_prefix(std::string_view path, std::string_view outer) {
    if (outer.ends_with('/')) outer.remove_suffix(1);
    return skip(path, outer) && (path.empty() || path.starts_with('/'));
}

}  // namespace scrimp::plan
