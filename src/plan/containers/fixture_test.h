// Containers and table rows for the tests of the readers.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/lines.h"
#include "base/strings.h"
#include "plan/containers/translated_site.h"

namespace scrimp::plan::container_fixture {

/// `text` contains KEY=VALUE pairs, separated by semicolons.
inline Labels pairs(std::string_view text) {
    Labels found;
    while (!text.empty()) {
        std::string_view value = trimmed(take_until(text, ';'));
        const std::string key(take_until(value, '='));
        if (!key.empty()) found[key] = value;
    }
    return found;
}

/// `members` is the inside of a JSON object, with single quotes.
inline Json object_with(std::string members) {
    std::ranges::replace(members, '\'', '"');
    return Json::parse("{" + members + "}");
}

/// The running container "web". A key that begins with a capital is a variable. The prefixes `r.`,
/// `s.` and `m.` stand for a router, a service and the middlewares of Traefik.
inline Container labelled(std::string_view labels) {
    Json inspected{{"Id", "web"}, {"Name", "/web"}, {"State", {{"Status", "running"}}}};
    for (const auto& [key, value] : pairs(labels)) {
        std::string_view rest = key;
        std::string name = skip(rest, "r.")   ? "traefik.http.routers.r."
                           : skip(rest, "s.") ? "traefik.http.services.s.loadbalancer."
                           : skip(rest, "m.") ? "traefik.http.middlewares."
                                              : "";
        name += rest;
        if (key.front() >= 'A' && key.front() <= 'Z') {
            inspected["Config"]["Env"].push_back(name.append("=").append(value));
        } else {
            inspected["Config"]["Labels"][name] = value;
        }
    }
    return read_container(inspected);
}

inline Container running_proxy(OldProxy proxy) {
    return {.id = "proxy", .name = "proxy", .status = "running", .proxy = std::move(proxy)};
}

inline Container traefik_with(std::string_view settings, std::string_view dynamic = "") {
    return running_proxy(
        {.kind = ProxyKind::Traefik,
         .traefik = {.static_settings = pairs(settings), .dynamic_settings = pairs(dynamic)}});
}

inline Container nginx_proxy_with(Labels files) {
    return running_proxy({.kind = ProxyKind::NginxProxy, .nginx = {.files = std::move(files)}});
}

inline std::string joined(const auto& words, std::string_view separator = ",") {
    std::string text;
    for (const auto& word : words) text.append(text.empty() ? "" : separator).append(word);
    return text;
}

/// For example, "https://a.org/api port=80 strip". The scheme "both" is HTTPS and HTTP.
inline std::string describe(const TranslatedSite& site) {
    std::string text = site.site.scheme == service::Scheme::Http ? "http://"
                       : site.is_plain_too                       ? "both://"
                                                                 : "https://";
    text += joined(site.site.domains);
    if (site.site.port) text += ":" + std::to_string(*site.site.port);
    text += joined(site.paths);
    const auto add = [&text](std::string_view name, const std::string& value) {
        if (!value.empty()) text.append(" ").append(name).append("=").append(value);
    };
    add("port", site.port.number);
    add("protocol", site.protocol);
    add("allow", joined(site.allow));
    add("deny", joined(site.deny));
    add("users", joined(site.users));
    if (site.auth) {
        add("auth", site.auth->host + ":" + site.auth->port + site.auth->path);
        add("copies", joined(site.auth->headers));
    }
    if (site.strips_prefix) text += " strip";
    add("partial", joined(site.partial_paths));
    add("redirect", site.redirect_to);
    for (const auto& [from, to, status] : site.redirects)
        add(std::to_string(status), joined(std::vector{from, to}, ">"));
    for (const auto& [key, value] : site.options) {
        std::string plain = value.dump();
        std::erase(plain, '"');
        add(key, plain);
    }
    add("omitted", joined(site.omitted_headers));
    return text;
}

struct SiteRow {
    std::string labels;
    std::string expected;  ///< The sites, separated by " | ", or "!" and a part of the error.
    std::vector<Container> others{};
};

/// `common` contains labels that each row has, unless it replaces them.
template <class Read, class Describe>
void expect_rows(const Read& read, const Describe& describe_site, const std::string& common,
                 std::initializer_list<SiteRow> rows) {
    for (const SiteRow& row : rows) {
        SCOPED_TRACE(row.labels);
        std::vector<Container> all = row.others;
        all.push_back(labelled(common + ";" + row.labels));
        const auto sites = read(all.back(), all);
        if (!sites) {
            const std::string& error = sites.error().message;
            EXPECT_TRUE(row.expected.starts_with('!') &&
                        error.find(row.expected.substr(1)) != std::string::npos)
                << error << "\nexpected: " << row.expected;
            continue;
        }
        std::vector<std::string> lines;
        lines.reserve(sites->size());
        for (const auto& site : *sites) lines.push_back(describe_site(site));
        EXPECT_EQ(joined(lines, " | "), row.expected);
    }
}

}  // namespace scrimp::plan::container_fixture
