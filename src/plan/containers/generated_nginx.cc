#include "plan/containers/generated_nginx.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "base/lines.h"
#include "plan/containers/labels.h"
#include "plan/containers/nginx_directives.h"

namespace scrimp::plan {
namespace {

enum class NginxOrigin : std::uint8_t { Template, Generated, HandWritten };

/// Every version of the official template defines this variable.
constexpr std::string_view generated_marker = "$proxy_x_forwarded_proto";
constexpr std::string_view internal_networks_file = "/etc/nginx/network_internal.conf";
/// What stands for the host in the paths of a template.
constexpr std::string_view template_host = "%s";

/// Follows the blocks of a configuration, and judges each directive in its context.
class CustomDirectiveFinder {
  public:
    explicit CustomDirectiveFinder(NginxOrigin origin) : origin_(origin) {}

    /// Must be called for each directive, in the order of the file.
    [[nodiscard]] bool is_ordinary(const std::vector<std::string>& words) {
        const std::string& name = words.front();
        const std::string argument = words.size() > 1 ? words[1] : "";
        if (name == "}") {
            is_in_table_ = false;
            if (std::exchange(condition_, "").empty()) location_.clear();
            return true;
        }
        if (is_in_table_ || is_any_of(name, {"map", "upstream"})) {
            is_in_table_ = true;
            return true;
        }
        if (name == "server_name" && origin_ != NginxOrigin::Template) host_ = argument;
        if (name == "location") {
            location_ = words.back();
            // The locations for VIRTUAL_PATH have no literal path in the template.
            return origin_ != NginxOrigin::Template || words.size() == 1 || is_official_location();
        }
        if (name == "if") {
            condition_ = argument;
            return is_any_of(argument, {"($https)", "($request_method"});
        }
        if (name == "return") return is_official_response(argument);
        if (is_any_of(name, {"internal", "try_files"}))
            return location_ != "/" && is_official_location();
        if (name.ends_with("_pass")) return origin_ != NginxOrigin::HandWritten;
        if (is_any_of(name, {"include", "auth_basic_user_file", "ssl_client_certificate"}))
            return is_official_file(argument);
        return name.starts_with("ssl_") || allows_every_client(words) ||
               is_any_of(name, {"auth_basic", "error_page", "http3", "index", "keepalive", "listen",
                                "server", "server_name", "set"});
    }

  private:
    [[nodiscard]] bool is_official_location() const {
        return is_any_of(location_, {"/", "/50x.html", "/nginx-proxy-debug"}) ||
               location_.starts_with("/.well-known/acme-challenge");
    }

    /// A template may compute the status, which leaves it empty or leaves the URL in its place.
    [[nodiscard]] bool is_official_response(const std::string& status) const {
        if (!location_.empty() && !is_official_location()) return false;
        if (status.empty() || status.starts_with("30") || status.starts_with("https://"))
            return true;
        if (location_ == "/nginx-proxy-debug") return true;
        // This is the response for a host without a certificate.
        if (condition_ == "($https)") return is_any_of(status, {"444", "500"});
        return condition_.empty() && is_any_of(status, {"404", "500", "503"});
    }

    /// Whether the file is read, or needs no reading, when the sites of this host are translated.
    [[nodiscard]] bool is_official_file(std::string path) const {
        if (origin_ == NginxOrigin::HandWritten) return false;
        std::erase(path, '\\');
        std::string_view name = path;
        if (skip(name, "/etc/nginx/vhost.d/") || skip(name, "/etc/nginx/htpasswd/") ||
            skip(name, "/etc/nginx/certs/")) {
            // The files of a regular expression are named by its hash.
            return name.starts_with(host_) || host_.starts_with('~') ||
                   is_any_of(path, {"/etc/nginx/vhost.d/default", "/etc/nginx/certs/ca.crt",
                                    "/etc/nginx/vhost.d/default_location"});
        }
        return is_any_of(path, {"", "/etc/nginx/proxy.conf", internal_networks_file, "fastcgi.conf",
                                "fastcgi_params", "uwsgi_params"});
    }

    NginxOrigin origin_;
    std::string host_{template_host};
    std::string location_;
    std::string condition_;     ///< The first word after `if`, while its block is open.
    bool is_in_table_ = false;  ///< The lines of `map` and `upstream` are not directives.
};

std::string custom_directives(std::string_view text, NginxOrigin origin) {
    CustomDirectiveFinder finder(origin);
    std::set<std::string> names;
    for (const std::vector<std::string>& words : directives_in(nginx_lines(text))) {
        if (!finder.is_ordinary(words)) names.insert(words.front());
    }
    std::string lines;
    for (const std::string& name : names) lines.append(name).append(";");
    return lines;
}

/// Removes an action such as `{{ if .Host }}` from the start of the text, and returns its inside.
std::string_view take_template_action(std::string_view& text) {
    text.remove_prefix(2);
    const bool is_comment = text.starts_with("/*") || text.starts_with("- /*");
    const std::size_t end =
        std::min(text.find("}}", is_comment ? text.find("*/") : 0), text.size());
    const std::string_view action = is_comment ? "" : text.substr(0, end);
    text.remove_prefix(std::min(end + 2, text.size()));
    return action;
}

}  // namespace

std::string custom_directives_in_default_conf(std::string_view text) {
    const bool is_generated = text.find(generated_marker) != std::string_view::npos;
    return custom_directives(text,
                             is_generated ? NginxOrigin::Generated : NginxOrigin::HandWritten);
}

std::string custom_directives_in_template(std::string_view text) {
    std::string plain;
    bool is_for_internal_hosts = false;
    bool restricts_other_hosts = false;
    while (!text.empty()) {
        const std::string_view literal = text.substr(0, text.find("{{"));
        plain += literal;
        text.remove_prefix(literal.size());
        if (literal.find(internal_networks_file) != std::string_view::npos)
            restricts_other_hosts = restricts_other_hosts || !is_for_internal_hosts;
        if (text.empty()) break;
        std::string_view action = take_template_action(text);
        is_for_internal_hosts = action.find("\"internal\"") != std::string_view::npos;
        // An action that computes the path of a directive is replaced with that path's pattern.
        const std::size_t path = action.find("\"/");
        const bool is_argument =
            literal.find_first_not_of(" \t") != std::string_view::npos &&
            !is_any_of(literal.substr(literal.find_last_not_of(" \t"), 1), {"\n", ";", "{", "}"});
        if (is_argument && path != std::string_view::npos) {
            action.remove_prefix(path + 1);
            plain += take_until(action, '"');
        }
    }
    return custom_directives(plain, NginxOrigin::Template) +
           (restricts_other_hosts ? "include;" : "");
}

}  // namespace scrimp::plan
