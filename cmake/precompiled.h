// Our headers that clang precompiles (see precompiled.cmake). An edit of any of them recompiles
// everything, so this file names only those that a third of the sources include anyway.
#pragma once

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/lines.h"
#include "base/strings.h"
#include "problems/problem.h"
#include "proxy/generator/generator.h"
#include "service/application/metadata.h"
#include "text/fields.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

// These functions are never called. They use the templates that most batches need, so that clang
// instantiates those only once.
namespace scrimp::precompiled {

template <class T>
void use_value(T& a, T& b) {
    T copy = a;
    b = copy;
    a = T(std::move(copy));
    if constexpr (std::equality_comparable<T>) (void)(a == b);
    if constexpr (std::totally_ordered<T>) (void)(a < b);
}

template <class T>
void use_containers(T& a, T& b, std::vector<T>& list) {
    use_value(a, b);
    std::vector<T> other{a, b};
    other = list;
    other.reserve(list.size());
    other.push_back(std::as_const(a));
    other.push_back(T(a));
    other.insert(other.end(), list.begin(), list.end());
    other.erase(other.begin(), other.end());
    list = std::vector<T>(std::as_const(other));
    for (const T& each : std::as_const(list)) a = list.empty() ? each : list.front();
    std::optional<T> optional = T(a);
    optional = std::optional<T>(std::as_const(optional));
    Result<T> result = optional ? Result<T>(*std::move(optional)) : Result<T>(fail(""));
    result = result ? Result<T>(T(*result)) : Result<T>(tl::unexpected(result.error()));
}

template <class... Types>
void use_all_containers() {
    ((void)&use_containers<Types>, ...);
}

template <class Key>
void use_sorted(std::vector<Key>& list, std::set<Key>& set, const Key& key) {
    std::ranges::sort(list);
    (void)(std::ranges::find(list, key) == list.end() || list == std::vector{key});
    set = std::set<Key>(list.begin(), list.end());
    set.insert(key);
    set.insert(Key(key));
    if (std::set<Key>(set).contains(key)) set.erase(key);
    list.assign(set.begin(), set.end());
}

inline void use_templates(Json& json, std::string& text, std::string_view view) {
    use_all_containers<std::string, std::string_view, std::uint16_t, std::size_t, std::byte,
                       Endpoint, Json, Problem, service::Application, service::Domain,
                       service::Route, service::Upstream>();
    (void)&use_value<service::RoutingTable>;
    (void)&use_value<service::Options>;
    (void)&use_value<proxy::RenderOptions>;
    (void)&use_sorted<std::string>;
    (void)&use_sorted<std::string_view>;
    (void)&use_sorted<std::uint16_t>;
    (void)&use_sorted<service::Domain>;

    std::map<std::string, std::string> map{{text, text}};
    map[text] = map.contains(text) ? map.find(text)->second : map.at(text);
    use_value(map, map);

    json = {{"text", text}, {"view", view}, {"list", Json::array()}, {"flag", true}, {"count", 1}};
    json[text] = std::vector<std::string>();
    json["object"].push_back(Json::object());
    for (const Json& each : std::as_const(json)) text = each.get<std::string>();
    for (const auto& [key, value] : json.items()) text = value.value(key, text);
    json.erase(text + json.dump());

    text = fmt::format("{}{}{}{}", text, view, text.size(), fmt::join(std::vector{text}, ""));
    text = "" + (std::filesystem::path(text) / view).parent_path().string() + "" + text;
    text = std::to_string(text.starts_with(view) || text.ends_with("") || view.starts_with(""));
    Result<void> result;
    result = result ? Result<void>(result) : Result<void>(fail(result.error().message));
    std::function<void()> callback = [] {};
    use_value(callback, callback);
}

}  // namespace scrimp::precompiled
