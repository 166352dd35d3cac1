#include "proxy/generator/defaults.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include "base/strings.h"
#include "proxy/generator/generator.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"

namespace scrimp::proxy {
bool has_several_tls_names(const service::Application& application) {
    const auto& domains = application.domains;
    return speaks_tls(application.protocol) && own_tls_name(*application.options).empty() &&
           (domains.size() != 1 || domains.front().text().starts_with('*'));
}

std::string_view own_tls_name(const service::Options& options) {
    const std::string_view name = options.tls_name.empty() ? options.host_header : options.tls_name;
    return name.substr(0, name.find(':'));
}

bool asks_for(const service::Options& options, const DefaultHeader& header) {
    return (header.hsts ? options.hsts : options.security_headers).value_or(true);
}

std::vector<service::Domain> plain_domains(const service::RoutingTable& table,
                                           const std::vector<service::ClosedPlace>& closed,
                                           std::uint16_t http_port) {
    std::set<service::Domain> found;
    for (const service::Route& route : table.routes) {
        const service::Application& application = route.application;
        if (!is_plain(application, http_port) || is_stream(application.protocol)) continue;
        found.insert(application.domains.begin(), application.domains.end());
    }
    for (const service::ClosedPlace& place : closed) {
        if (is_plain(*place.application, http_port)) found.insert(*place.domain);
    }
    return {found.begin(), found.end()};
}

const service::Header* find_header(const std::vector<service::Header>& headers,
                                   std::string_view name) {
    const auto found = std::ranges::find_if(
        headers, [name](const auto& each) { return equal_but_for_case(each.name, name); });
    return found == headers.end() ? nullptr : &*found;
}

std::optional<std::string_view> option_of_requests(const service::Options& options) {
    for (const std::string_view key : service::said_keys(options)) {
        if (service::where_applies(key)->protocols == service::Protocols::Http) return key;
    }
    return std::nullopt;
}

std::vector<std::string> spellings_of(std::string_view name) {
    std::vector<std::string> all = {std::string(name)};
    if (std::ranges::count(name, '-') > mixed_hyphens_max) {
        std::ranges::replace(all.emplace_back(name), '-', '_');
        return all;
    }
    for (std::size_t at = name.find('-'); at != std::string_view::npos;
         at = name.find('-', at + 1)) {
        for (std::size_t i = all.size(); i > 0; --i) {
            std::string other = all[i - 1];
            other[at] = '_';
            all.push_back(std::move(other));
        }
    }
    return all;
}

std::string error_page_key(std::string_view page) {
    constexpr std::size_t digits = 16;
    return fingerprint(page).substr(0, digits);
}

bool reuses_connections(const service::Application& application) {
    return application.options->backend_keepalive != false && !has_several_tls_names(application);
}

}  // namespace scrimp::proxy
