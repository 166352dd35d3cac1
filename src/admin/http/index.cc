#include "admin/http/index.h"

#include <utility>

#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/table.h"

namespace scrimp::admin {
namespace {

std::string_view name_of(Method method) {
    return method == Method::Get ? "GET" : "POST";
}

}  // namespace

IndexView index_of(const std::vector<ServedRoute>& registered, std::string_view description,
                   std::string_view role) {
    const Json document = parse_json(description).value_or(Json());
    IndexView view;
    for (const ServedRoute& route : registered) {
        const Json& path = value_at(value_at(document, "paths"), route.path);
        const Json& operation = value_at(path, route.method == Method::Get ? "get" : "post");
        const std::string only = plain_text_at(operation, "x-role");
        if (!only.empty() && only != role) continue;
        view.routes.push_back({route.method, route.path, string_at(operation, "summary")});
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
