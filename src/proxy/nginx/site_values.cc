#include "proxy/nginx/site_values.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/secrets.h"
#include "proxy/nginx/quoting.h"

namespace scrimp::proxy {
namespace {

/// Each map slows down a reload. Further values keep a site out of shared servers.
constexpr std::size_t site_values_max = 32;

constexpr std::string_view header_value_mark = "; # header";

}  // namespace

std::string NginxSiteValues::variable(std::uint16_t port, std::size_t index) {
    return fmt::format("$scrimp_at_{}_{}", port, index + 1);
}

std::optional<std::string> NginxSiteValues::variable_for(std::string entry) {
    const auto index =
        static_cast<std::size_t>(std::ranges::find(entries_, entry) - entries_.begin());
    if (!port_ || index == site_values_max) return std::nullopt;
    if (index == entries_.size()) entries_.push_back(std::move(entry));
    return variable(*port_, index);
}

std::string NginxSiteValues::refer_to(std::string_view value) {
    return variable_for(fmt::format("{};", value)).value_or(std::string(value));
}

std::string NginxSiteValues::refer_to_text(std::string_view text) {
    return variable_for(nginx_quoted(text) + ";").value_or(std::string(text));
}

std::string NginxSiteValues::refer_to_header(std::string_view text) {
    if (text.empty()) return "";
    return variable_for(nginx_quoted(text).append(header_value_mark)).value_or(std::string(text));
}

void NginxSiteMaps::add(std::uint16_t port, std::string_view host,
                        const std::vector<std::string>& entries) {
    for (std::size_t i = 0; i < entries.size(); ++i) {
        lines_by_variable_[NginxSiteValues::variable(port, i)].push_back(
            fmt::format("{} {}", host, entries[i]));
    }
}

void NginxSiteMaps::write(Text& text) const {
    for (const auto& [variable, lines] : lines_by_variable_) {
        text.open("map $host " + variable);
        text.line("hostnames;");
        for (const std::string& line : lines) text.line(line);
        text.close();
    }
}

void hide_site_header(std::string& line) {
    if (line.ends_with(header_value_mark))
        line.replace(std::min(line.find('"'), line.size()), std::string::npos, hidden_value);
}

}  // namespace scrimp::proxy
