#include "proxy/nginx/frame.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <utility>

#include "base/endpoint.h"
#include "base/lines.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/comments.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/servers.h"
#include "proxy/nginx/stream.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/upstream_names.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view server_word = "server ";
/// Their numbers follow from the number of servers.
constexpr std::array<std::string_view, 3> sized = {"keepalive ", "zone scrimp_upstreams",
                                                   "zone scrimp_streams"};

/// Whether the rest of a line is one directive without quotes or variables.
bool is_plain(std::string_view words) {
    return words.ends_with(';') &&
           words.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_= ") == words.size() - 1;
}

/// "server 10.0.0.1:80 weight=5 max_fails=3 fail_timeout=1s;"
bool is_server(std::string_view line) {
    if (!line.starts_with(server_word)) return false;
    line.remove_prefix(server_word.size());
    const std::size_t end = line.find(' ');
    return end != std::string_view::npos && parse_endpoint(line.substr(0, end)) &&
           is_plain(line.substr(end));
}

bool is_sized(std::string_view line) {
    return is_plain(line) && std::ranges::any_of(sized, [line](std::string_view word) {
               return line.starts_with(word);
           });
}

/// What is between `before` and `after`, if the line has both and no space between.
std::optional<std::string_view> word_between(std::string_view line, std::string_view before,
                                             std::string_view after) {
    if (!line.starts_with(before) || !line.ends_with(after) ||
        line.size() < before.size() + after.size()) {
        return std::nullopt;
    }
    line.remove_prefix(before.size());
    line.remove_suffix(after.size());
    return line.find(' ') == std::string_view::npos ? std::optional(line) : std::nullopt;
}

/// Whether any nginx has room for this name: a longer one may be refused.
bool is_short_domain(std::string_view name) {
    return name.size() <= domain_bytes_in_default_bucket && service::Domain::parse(name);
}

/// Whether the line names a domain without a site, which collides with no other server's name.
bool is_unclaimed_name(std::string_view line) {
    std::string name(word_between(line, "server_name ~^", "$;").value_or(""));
    std::erase(name, '\\');
    return is_short_domain(name) && line == "server_name ~^" + nginx_pattern(name) + "$;";
}

class FrameWriter {
  public:
    explicit FrameWriter(std::string_view text)
        : rest_(text), generation_(generation_in_comment(text)) {
        frame_.text.reserve(text.size());
    }

    NginxFrame write() {
        while (!rest_.empty()) {
            const std::string_view whole = take_line(rest_);
            const std::string_view line = in_block(whole);
            if (line.starts_with("upstream ")) {
                upstream(whole);
            } else if (whole.starts_with("map $host $scrimp_on_")) {
                map(whole, &FrameWriter::is_way);
            } else if (whole.starts_with(nginx_certificate_map)) {
                map(whole, &FrameWriter::is_copy);
            } else if (whole == std::string(nginx_replicas_map) + " {") {
                replicas();
            } else if (const auto domain = word_between(line, "server_name ", ";");
                       domain && is_short_domain(*domain)) {
                frame_.domains.push_back(*domain);
            } else if (!is_certificate_comment(whole) && !is_unclaimed_name(line) &&
                       !whole.starts_with(nginx_sites_comment)) {
                frame_.text.append(without_generation(whole)).append("\n");
            }
        }
        for (const std::string& form : forms_) frame_.text.append(form).append("\n");
        return std::move(frame_);
    }

  private:
    /// The line as it stands in its block, which may be one for the stream block's file.
    static std::string_view in_block(std::string_view whole) {
        const bool of_stream = whole.starts_with(nginx_stream_mark);
        return unindented(of_stream ? whole.substr(nginx_stream_mark.size()) : whole);
    }

    [[nodiscard]] std::string without_generation(std::string_view line) const {
        std::string kept(line);
        const std::size_t at = generation_.empty() ? std::string::npos : kept.find(generation_);
        if (at != std::string::npos) kept.erase(at, generation_.size());
        return kept;
    }

    /// Takes "http://scrimp_web", to which a domain leads at `place`.
    bool is_way(std::string_view place, std::string_view url) {
        const std::string_view scheme = take_until(url, ':');
        if ((scheme != "http" && scheme != "https") || !skip(url, "//") ||
            !service::Name::parse(without_padding(url)))
            return false;
        forms_.insert(std::string(place).append(scheme));
        leads_.insert(url);
        return true;
    }

    /// Takes the name of an encrypted copy, which nginx does not read for a check.
    bool is_copy(std::string_view place, std::string_view digits) {
        if (!is_fingerprint(digits)) return false;
        forms_.emplace(place);
        return true;
    }

    /// Leaves out the lines of domains whose value is `taken`.
    void map(std::string_view head,
             bool (FrameWriter::*taken)(std::string_view, std::string_view)) {
        frame_.text.append(head).append("\n");
        for (std::string_view whole; !rest_.empty() && whole != "}";) {
            whole = take_line(rest_);
            std::string_view line = unindented(whole);
            const std::string_view domain = take_word(line);
            if (is_map_keyword(domain) || !is_short_domain(domain) || !line.ends_with(';') ||
                !(this->*taken)(head, line.substr(0, line.size() - 1)))
                frame_.text.append(whole).append("\n");
        }
    }

    /// Writes the map as if it were empty, since its entries follow from the numbers of servers.
    void replicas() {
        frame_.text.append(nginx_no_replicas).append("\n");
        while (!rest_.empty()) {
            const std::string_view whole = take_line(rest_);
            if (whole == "}") return;
            if (unindented(whole) == "volatile;") continue;
            std::string_view name = word_between(unindented(whole), "", " 1;").value_or("");
            if (skip(name, R"("~^\Q)") && name.ends_with(R"(\E$")")) name.remove_suffix(4);
            if (!service::Name::parse(without_padding(without_upstream_suffix(name))))
                frame_.text.append(whole).append("\n");
        }
    }

    /// Keeps one line for all servers of the upstream, and one upstream of all those alike to which
    /// domains lead.
    void upstream(std::string_view head) {
        std::string block;
        bool has_server = false;
        while (!rest_.empty()) {
            const std::string_view whole = take_line(rest_);
            const std::string_view line = in_block(whole);
            if (line == "}") {
                block.append(whole).append("\n");
                break;
            }
            if (is_sized(line) || line == "least_conn;") continue;  // Weights change the default.
            if (is_server(line)) {
                if (!std::exchange(has_server, true)) block.append(server_word).append("\n");
                continue;
            }
            block.append(whole).append("\n");
        }
        auto name = word_between(head, "upstream ", " {");
        if (name) name = without_upstream_suffix(*name);
        if (name && leads_.contains(*name)) {
            forms_.insert(std::move(block));
        } else {
            frame_.text.append(head).append("\n").append(block);
        }
    }

    std::string_view rest_;
    std::string generation_;
    NginxFrame frame_;
    std::set<std::string, std::less<>> forms_;  ///< Of what is left out.
    std::set<std::string_view> leads_;          ///< Upstreams to which domains lead.
};

}  // namespace

NginxFrame nginx_frame(std::string_view text) {
    return FrameWriter(text).write();
}

}  // namespace scrimp::proxy
