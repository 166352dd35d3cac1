#include "admin/http/index.h"

#include <utility>

#include "text/json.h"
#include "text/json_writer.h"
#include "text/table.h"

namespace scrimp::admin {
namespace {

std::string_view name_of(Method method) {
    return method == Method::Get ? "GET" : "POST";
}

/// The member of `object`, if it exists and is an object.
const Json* object_in(const Json* object, std::string_view key) {
    const Json* const member = object == nullptr ? nullptr : scrimp::find_member(*object, key);
    return member != nullptr && member->is_object() ? member : nullptr;
}

/// Empty if the member is missing or not a string.
std::string text_in(const Json* object, std::string_view key) {
    const Json* const member = object == nullptr ? nullptr : scrimp::find_member(*object, key);
    return member != nullptr && member->is_string() ? member->get<std::string>() : "";
}

}  // namespace

IndexView index_of(const std::vector<ServedRoute>& registered, std::string_view description,
                   std::string_view role) {
    const Result<Json> document = parse_json(description);
    const Json* const paths =
        document && document->is_object() ? object_in(&*document, "paths") : nullptr;
    IndexView view;
    for (const ServedRoute& route : registered) {
        const Json* const operation =
            object_in(object_in(paths, route.path), route.method == Method::Get ? "get" : "post");
        const std::string only = text_in(operation, "x-role");
        if (!only.empty() && only != role) continue;
        view.routes.push_back({route.method, route.path, text_in(operation, "summary")});
    }
    return view;
}

std::string index_json(const IndexView& view) {
    JsonWriter json;
    json.begin_object();
    json.begin_list("routes");
    for (const ServedRoute& route : view.routes) {
        json.begin_object();
        json.field("method", name_of(route.method));
        json.field("path", route.path);
        json.field("summary", route.summary);
        json.end_object();
    }
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string index_text(const IndexView& view) {
    TextTable table({"METHOD", "PATH", "WHAT"});
    for (const ServedRoute& route : view.routes) {
        table.add({std::string(name_of(route.method)), route.path, route.summary});
    }
    return table.text();
}

}  // namespace scrimp::admin
