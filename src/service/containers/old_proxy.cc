#include "service/containers/old_proxy.h"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "base/lines.h"
#include "base/strings.h"
#include "service/containers/sites.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

/// `--key=value`, `--key value` and `--key`.
Labels flags_of(const Json& inspected) {
    Labels flags;
    std::string open;
    const auto arguments = list_at(inspected, "Args");
    for (const Json& each :
         arguments.empty() ? list_at(value_at(inspected, "Config"), "Cmd") : arguments) {
        const std::string word = read_text(each).value_or("");
        std::string_view value = trimmed(word);
        if (!skip(value, "--")) {
            flags[open.empty() ? word : std::exchange(open, "")] = word;
            continue;
        }
        const std::string key = lower(take_until(value, '='));
        open = word.find('=') == std::string::npos ? key : "";
        std::string& had = flags[key];
        had += (had.empty() ? "" : ",") + std::string(open.empty() ? value : "true");
    }
    return flags;
}

Labels environment_of(const Json& inspected) {
    Labels variables;
    for (const Json& each : list_at(value_at(inspected, "Config"), "Env")) {
        const std::string variable = read_text(each).value_or("");
        std::string_view value = variable;
        const std::string name = lower(take_until(value, '='));
        variables[name] = value;
    }
    return variables;
}

std::string kind_by(std::string image, const Labels& flags) {
    image.erase(0, image.rfind('/') + 1);
    image = image.substr(0, image.find_first_of(":@"));
    if (image == "traefik" || !labels_below(flags, "providers.docker").empty()) return "traefik";
    if (image.starts_with("caddy-docker-proxy") || flags.contains("docker-proxy")) return "caddy";
    return image == "nginx-proxy" || image == "docker-gen" ? "nginx-proxy" : "";
}

void add_traefik_settings(Labels flags, const Labels& environment, Labels& labels) {
    std::erase_if(flags, [](const auto& each) { return !is_site_setting(each.first); });
    // Traefik reads its environment only without flags.
    for (const auto& [name, value] :
         flags.empty() ? labels_below(environment, "traefik_") : Labels()) {
        std::string key = name;
        std::ranges::replace(key, '_', '.');
        if (is_site_setting(key)) flags[key] = value;
    }
    for (const auto& [key, value] : flags) labels[defined::setting + key] = value;
}

int rank_of(const Container& container) {
    if (container.status == given_status) return 0;
    if (container.status == "running") return 1;
    return container.status == removed_status ? 3 : 2;
}

bool names_any(const Container& user, const std::set<std::string>& names) {
    for (const auto& [key, value] : user.labels) {
        if (!key.ends_with(".middlewares") && key.find("import") == std::string::npos) continue;
        for (const std::string& word : label_words(lower(value))) {
            if (names.contains(word.substr(0, word.find('@')))) return true;
        }
    }
    return false;
}

}  // namespace

std::string proxy_kind_of(const Container& container) {
    return label_at(container.labels, "proxy.kind");
}

bool is_site_setting(std::string_view key) {
    return key == "configfile" || key.starts_with("entrypoints.") ||
           key.starts_with("providers.file.") ||
           ((key.starts_with("providers.docker") || key.starts_with("providers.swarm")) &&
            !key.ends_with(".password") && !key.ends_with(".key"));
}

void read_old_proxy(const Json& inspected, Container& container) {
    const Labels flags = flags_of(inspected);
    const std::string kind = kind_by(string_at(value_at(inspected, "Config"), "Image"), flags);
    if (kind.empty()) return;
    const Labels environment = environment_of(inspected);
    const auto add = [&container](const std::string& key, const std::string& value) {
        if (!value.empty()) container.labels[defined::of_proxy + key] = value;
    };
    add("kind", kind);
    add("id", container.id);
    add("https_method", label_at(environment, "https_method"));
    add("caddyfile", label_at(flags, "caddyfile-path"));
    add("caddyfile", label_at(environment, "caddy_docker_caddyfile_path"));
    for (const Json& each : list_at(inspected, "Mounts"))
        add("mount." + string_at(each, "Destination"), string_at(each, "Source"));
    if (kind != "traefik") return;
    add_traefik_settings(flags, environment, container.labels);
    for (const auto& [name, value] : environment) add("env." + name, value);
    // Unlike the ports of its network, these are known when it has stopped.
    for (const auto& [inner, outer] :
         read_published(value_at(value_at(inspected, "HostConfig"), "PortBindings")))
        add("published." + inner, outer.address + ":" + std::to_string(outer.port));
}

Result<Labels> find_definition(const std::string& prefix, std::span<const Container> all,
                               std::string_view subject) {
    std::map<int, std::set<Labels>> found;
    for (const Container& each : all) {
        if (Labels its = labels_below(each.labels, prefix); !its.empty())
            found[rank_of(each)].insert(std::move(its));
    }
    if (found.empty()) return Labels();
    if (const std::set<Labels>& best = found.begin()->second; best.size() == 1)
        return *best.begin();
    return fail("containers define " + std::string(subject) +
                " differently; keep only the strictest definition");
}

Labels lasting_labels(const Container& container, std::span<const Container> all) {
    const bool is_proxy = !proxy_kind_of(container).empty();
    Labels lasting;
    std::set<std::string> names;
    for (const auto& [label, value] : container.labels) {
        std::string_view key = label;
        if (skip(key, defined::middleware) || skip(key, defined::snippet)) {
            names.emplace(take_until(key, '.'));
        } else if (!(is_proxy && key.starts_with("caddy")) && !key.starts_with(defined::setting) &&
                   !key.starts_with(defined::in_file) &&
                   (!skip(key, defined::of_proxy) || key.starts_with("env."))) {
            continue;
        }
        lasting[label] = value;
    }
    const auto uses = [&](const Container& user) {
        return &user != &container && user.status != removed_status && names_any(user, names);
    };
    const bool is_needed = is_proxy || (!names.empty() && std::ranges::any_of(all, uses));
    return is_needed ? lasting : Labels();
}

}  // namespace scrimp::service
