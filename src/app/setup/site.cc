#include "app/setup/site.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/format.h>

#include "app/config/keys.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/setup/address.h"
#include "app/setup/password.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/scoped_user.h"
#include "service/application/option_values.h"
#include "service/routing/places.h"
#include "text/canonical.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Removes "SCHEME://" from the text, and returns the scheme.
std::string take_scheme(std::string_view& text) {
    const std::size_t mark = text.find("://");
    if (mark == std::string_view::npos) return "";
    std::string scheme = lower(text.substr(0, mark));
    text.remove_prefix(mark + 3);
    return scheme;
}

/// The path of a typed site, as a file stores it. A final "/*" means the path and all below it.
Result<std::string> parse_site_path(std::string_view url, std::string path) {
    if (path.ends_with("/*")) path.pop_back();
    if (path.find('*') != std::string::npos) {
        return fail(in_quotes(url) +
                    " has a wildcard in its path, which is not supported. A path applies to "
                    "everything below it, so name a prefix such as /api");
    }
    return service::parse_path(path).map_error(
        [url](const Error& error) { return Error{in_quotes(url) + ": " + error.message}; });
}

/// `domains` has the one domain.
Result<Json> keys_of_url(std::string_view url) {
    std::string_view path = url;
    const std::string scheme = take_scheme(path);
    std::string_view port = take_until(path, '/');
    const std::string_view host = take_until(port, ':');
    const bool is_web = scheme.empty() || scheme == "http" || scheme == "https";
    const Result<std::string> domain = spell_domain(is_web ? host : url);
    if (!domain) return tl::unexpected(domain.error());
    if (const auto valid = service::Domain::parse(*domain); !valid) {
        return fail("the domain " + valid.error().message);
    }
    if (parse_port(host)) {
        return fail(in_quotes(host) + " is a port: the domain comes first, as in shop.example.com");
    }
    Json keys{{"domains", Json::array({*domain})}};
    if (port.empty() && scheme == "http") port = "80";
    const Result<std::uint16_t> number = parse_port(port.empty() ? "443" : port);
    if (!number) return fail(in_quotes(url) + ": " + number.error().message);
    if (*number != default_listen_port) keys["listen-port"] = *number;
    if (scheme == "http" && *number != 80) keys[service::option_key::plain_http] = true;
    if (path.empty()) return keys;
    return parse_site_path(url, "/" + std::string(path)).map([&keys](const std::string& valid) {
        keys["paths"] = Json::array({valid});
        return keys;
    });
}

Result<std::vector<std::string>> with_secrets_read(const KeySpec& key,
                                                   const std::vector<std::string>& values,
                                                   const std::string& site) {
    std::vector<std::string> all;
    for (const std::string& value : values) {
        if (!value.starts_with("file:")) {
            const bool is_user = key.name == service::option_key::basic_auth && !value.empty() &&
                                 value.find_first_of(":[$") == std::string::npos;
            const Result<std::string> whole =
                is_user ? site_keys(site).and_then([&value](const Json& keys) {
                    return ask_credential(value, keys["domains"][0].get<std::string>());
                })
                        : value;
            if (!whole) return tl::unexpected(whole.error());
            all.push_back(*whole);
            continue;
        }
        const auto text = runtime::read_edited_file(value.substr(5), config_bytes_max);
        if (!text) return tl::unexpected(text.error());
        if (!*text) return fail("there is no file " + value.substr(5));
        std::string_view lines = trimmed(**text);
        if (lines.empty()) return fail(value.substr(5) + " is empty");
        if (lines.starts_with('{') || lines.starts_with('['))
            all.emplace_back(std::exchange(lines, {}));
        while (!lines.empty()) {
            const std::string_view line = trimmed(take_line(lines));
            if (!line.empty() && !line.starts_with('#')) all.emplace_back(line);
        }
    }
    return all;
}

/// The readers of files understand texts for numbers, flags and lists.
Result<Json> value_of(const KeySpec& key, const std::vector<std::string>& values) {
    if (key.type.kind == ValueKind::Path) {
        std::error_code ignored;
        return std::filesystem::absolute(values.back(), ignored).string();
    }
    const std::string_view first = trimmed(values.front());
    const bool is_json = first.starts_with('{') || (first.starts_with('[') && first.ends_with(']'));
    if (values.size() == 1 && is_json) {
        return parse_edited_json(first, {}, Quoting::Hidden);
    }
    const bool is_object = key.type.kind == ValueKind::Object;
    Json pairs;
    for (const std::string& value : values) {
        // "/health?a=b" is the path of a check, and "Link: a=b" a header.
        const std::size_t mark = value.find_first_of("=:?");
        if (!is_object || mark == std::string::npos || value[mark] != '=') continue;
        const std::string name = value.substr(0, mark);
        if (key.type.is_list) {  // Of redirects. As a key, a path would lose its capitals.
            pairs.push_back({{"from", name}, {"to", value.substr(mark + 1)}});
        } else {
            pairs[lower(name)] = value.substr(mark + 1);
        }
    }
    if (pairs.size() == values.size()) return pairs;
    if (!is_object && !key.type.is_list) return values.back();
    if (values.size() == 1) return values.front();
    if (is_object || key.shown == Shown::Nothing) return values;
    return shortened_list(values, values.size());  // Each may have commas itself.
}

/// Null if `typed` is no path.
Json path_keys(std::string_view typed) {
    namespace fs = std::filesystem;
    std::error_code ignored;
    const bool is_marked = skip(typed, "unix:") || skip(typed, "unix/");
    const bool is_socket = is_marked || typed.ends_with(".sock") || fs::is_socket(typed, ignored);
    const bool is_path = typed.starts_with('/') || typed.starts_with('.') ||
                         (!parse_port(typed) && fs::is_directory(typed, ignored));
    if (!is_socket && !is_path) return nullptr;
    while (typed.starts_with("//")) typed.remove_prefix(1);
    const std::string path = fs::absolute(typed, ignored).lexically_normal();
    return {
        {is_socket ? service::option_key::application_socket : service::option_key::folder, path}};
}

}  // namespace

Result<Json> site_keys(const std::string& typed) {
    const std::string plain = canonical::plain_text(typed);
    Json keys;
    for (std::string_view rest = plain; !rest.empty() || keys.is_null();) {
        Result<Json> one = keys_of_url(trimmed(take_until(rest, ',')));
        if (!one) return one;
        if (keys.is_null()) {
            keys = *one;
            continue;
        }
        keys["domains"].push_back((*one)["domains"][0]);
        (*one)["domains"] = keys["domains"];
        if (*one != keys) {
            return fail(in_quotes(plain) + " has different ports or paths: serve each by itself");
        }
    }
    return keys;
}

Result<Json> port_keys(const std::string& typed) {
    const std::string plain = canonical::plain_text(typed);
    if (Json keys = path_keys(plain); !keys.is_null()) return keys;
    std::string_view rest = plain;
    const std::string scheme = take_scheme(rest);
    if (rest.ends_with('/')) rest.remove_suffix(1);
    std::string with_port(rest);
    if (!parse_port(rest) && (rest.ends_with(']') || rest.find(':') == std::string_view::npos) &&
        (scheme == "http" || scheme == "https")) {
        rest = with_port.append(scheme == "http" ? ":80" : ":443");
    }
    if (rest.empty()) return fail("name the port on which the application listens, such as 8080");
    const std::size_t colon = rest.rfind(':');
    const std::string host = colon == std::string_view::npos ? "" : lower(rest.substr(0, colon));
    const auto port = parse_port(rest.substr(colon + 1));
    if (!port) {
        return fail(in_quotes(plain) +
                    " is no port: name the one on which the application listens, " +
                    "such as 8080");
    }
    const auto ip = parse_ip(host);
    const bool is_here =
        host.empty() || host == "localhost" ||
        (ip && (ip->is_unspecified() || (is_own_address(*ip) && *ip != ip->on_loopback())));
    Json keys{{"application-port", *port}};
    if (!is_here) keys[service::option_key::application_host] = ip ? ip->ip_text() : host;
    if (!scheme.empty() && scheme != "http") keys["protocol"] = scheme;
    return keys;
}

Result<Json> typed_value(const KeySpec& key, const std::vector<std::string>& words,
                         const std::string& site) {
    const bool may_be_secret = key.shown == Shown::Nothing && key.type.kind != ValueKind::Path;
    const auto values = may_be_secret ? with_secrets_read(key, words, site) : words;
    if (!values) return tl::unexpected(values.error());
    if (values->empty()) return fail("its file has no value");
    if (key.type.kind == ValueKind::Command && values->size() > 1) return Json(*values);
    return value_of(key, *values);
}

Result<Json> option_keys(const std::map<std::string, std::vector<std::string>>& flags,
                         const std::string& site) {
    Json keys = Json::object();
    for (const KeySpec& key : application_keys()) {
        const auto given = flags.find(std::string(key.name));
        if (given == flags.end() || given->second.empty()) continue;
        const Result<Json> value = typed_value(key, given->second, site);
        if (!value) return fail("--" + given->first + ": " + value.error().message);
        keys[given->first] = *value;
    }
    return keys;
}

Result<std::vector<LocalApplication>> local_applications(const Config& config, bool changes) {
    const std::string& directory = config.application_directory;
    const bool is_original = config.load_balancer && config.bind.is_loopback() &&
                             config.load_balancer_config.generator == proxy::default_generator;
    if (directory.empty() && is_original) {
        return fail(
            "this machine is not set up yet: run `scrimplb setup balancer`, or with an invitation "
            "`scrimplb setup backend`");
    }
    if (directory.empty()) {
        return fail(config.path +
                    " names no folder for applications: add \"application-config-dir\": \"" +
                    packaged::applications + "\" to its backend-config, and restart scrimplb");
    }
    const auto files = read_application_files(directory);
    if (!files) return tl::unexpected(files.error());
    if (changes && !runtime::may_access(directory, W_OK)) {
        return fail("you may not write to " + directory + ": run this as root, or with sudo");
    }
    std::vector<LocalApplication> found;
    found.reserve(config.applications.size() + files->size());
    for (const service::Application& each : config.applications) {
        found.push_back({each, config.path});
    }
    for (const TextFile& file : *files) {
        Mistakes ignored;  // The node reports them.
        const ApplicationList list = read_application_file(file, ignored);
        for (std::size_t index = 0; const service::Application& each : list.applications) {
            const bool is_of_container = !list.containers.containers.empty();
            found.push_back(
                {each, file.path,
                 list.applications.size() == 1 && ignored.count() == 0 && !is_of_container,
                 is_of_container, index++});
        }
    }
    return found;
}

std::string typed_site(const service::Application& application, const std::string& domain) {
    const std::uint16_t port = application.listen_port;
    return fmt::format("{}{}{}", domain,
                       port == default_listen_port ? "" : fmt::format(":{}", port),
                       service::without_slash(service::paths_of(application).front()));
}

bool share_paths(std::vector<std::string> a, std::vector<std::string> b) {
    if (a.empty()) a = {"/"};
    if (b.empty()) b = {"/"};
    return std::ranges::find_first_of(a, b, {}, service::without_slash, service::without_slash) !=
           a.end();
}

}  // namespace scrimp::app
