#include "plan/containers/definitions.h"

#include <algorithm>
#include <map>
#include <set>
#include <type_traits>
#include <utility>

#include "base/strings.h"

namespace scrimp::plan {
namespace {

int definition_rank(const Container& container) {
    if (container.status == given_status) return 0;
    if (container.status == "running") return 1;
    return container.status == removed_status ? 3 : 2;
}

template <class Read, class Value = std::invoke_result_t<Read, const Container&>>
Result<Value> find_definition(std::span<const Container> all, std::string_view subject, Read read) {
    std::map<int, std::set<Value>> by_rank;
    for (const Container& each : all) {
        if (Value value = read(each); value != Value())
            by_rank[definition_rank(each)].insert(std::move(value));
    }
    if (by_rank.empty()) return Value();
    if (const std::set<Value>& best = by_rank.begin()->second; best.size() == 1)
        return *best.begin();
    return fail("containers define " + std::string(subject) +
                " differently; keep only the strictest definition");
}

bool refers_to_any(const Container& user, const std::set<std::string>& names) {
    for (const auto& [key, value] : user.labels) {
        if (!key.ends_with(".middlewares") && key.find("import") == std::string::npos) continue;
        for (const std::string& word : label_words(lower(value))) {
            if (names.contains(word.substr(0, word.find('@')))) return true;
        }
    }
    return false;
}

}  // namespace

Result<Labels> find_in_labels(const std::string& prefix, std::span<const Container> all,
                              std::string_view subject) {
    return find_definition(
        all, subject, [&](const Container& each) { return labels_below(each.labels, prefix); });
}

Result<Labels> find_in_dynamic_files(const std::string& prefix, std::span<const Container> all,
                                     std::string_view subject) {
    return find_definition(all, subject, [&](const Container& each) {
        return labels_below(each.proxy.traefik.dynamic_settings, prefix);
    });
}

Result<Labels> find_static_settings(std::span<const Container> all) {
    const auto found = find_definition(all, "", [](const Container& each) {
        return std::pair(each.proxy.traefik.static_settings, each.proxy.traefik.static_error);
    });
    if (found && found->second.empty()) return found->first;
    return fail("Traefik's entry points may have access rules, and " +
                (found ? found->second : "the Traefik containers have different settings") +
                "; put their settings into " + given_folder + "/traefik.yml");
}

std::string find_user_file(const std::string& path, std::span<const Container> all) {
    const auto read = [&](const Container& each) {
        return label_at(each.proxy.traefik.user_files, path);
    };
    return find_definition(all, "", read).value_or("");
}

PublishedPorts find_traefik_ports(std::span<const Container> all) {
    const auto read = [](const Container& each) {
        return each.proxy.kind == ProxyKind::Traefik ? each.proxy.published : PublishedPorts();
    };
    return find_definition(all, "", read).value_or(PublishedPorts());
}

std::string find_https_method(std::span<const Container> all) {
    const auto read = [](const Container& each) { return each.proxy.nginx.https_method; };
    return find_definition(all, "", read).value_or("");
}

Labels find_snippet(const std::string& name, std::span<const Container> all) {
    const auto read = [&](const Container& each) {
        const auto found = each.snippets.find(name);
        return found == each.snippets.end() ? Labels() : found->second;
    };
    return find_definition(all, "", read).value_or(Labels());
}

bool has_lasting_definitions(const Container& container, std::span<const Container> all) {
    if (container.proxy.kind != ProxyKind::None) return true;
    std::set<std::string> names;
    for (const auto& [name, labels] : named_below(container.labels, middleware_label_prefix))
        names.insert(name);
    for (const auto& [name, labels] : container.snippets) names.insert(name);
    return !names.empty() && std::ranges::any_of(all, [&](const Container& user) {
        return &user != &container && user.status != removed_status && refers_to_any(user, names);
    });
}

}  // namespace scrimp::plan
