#include "app/api/routes.h"

#include <memory>
#include <utility>

#include "admin/dashboard/dashboard.h"
#include "admin/http/http.h"
#include "admin/http/index.h"
#include "admin/views/explain.h"
#include "admin/views/lists.h"
#include "admin/views/status.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// Answers in the format that the request asks for.
template <class View, class Text>
admin::Response respond(const admin::Request& request, const View& view,
                        std::string (*json)(const View&), const Text& text) {
    const Result<admin::Format> format = admin::format_of(request);
    if (!format) return admin::problem(400, format.error().message);
    if (*format == admin::Format::Json) return {.body = json(view)};
    return {.content_type = std::string(admin::text_type), .body = text(view)};
}

/// If no client of the subject is served, the response is marked as degraded: `scrimplb explain`
/// exits with 3.
admin::Response explain_page(NodeViews& views, const admin::Request& request) {
    const auto subject = request.query.find("of");
    if (subject == request.query.end() || subject->second.empty()) {
        return admin::problem(
            400,
            "of: must be a URL, a domain, an address, or the name of a machine or an application");
    }
    const admin::MembersView members = views.members();
    const admin::RoutesView routes = views.routes();
    const admin::StatusView status = views.status(routes);
    const Result<admin::ExplainView> view =
        admin::explain(subject->second, {.members = members,
                                         .status = status,
                                         .routes = views.routes_anything() ? &routes : nullptr,
                                         .own = views.own_applications()});
    if (!view) return admin::problem(404, view.error().message);
    admin::Response response = respond(request, *view, admin::explain_json, admin::explain_text);
    response.degraded = !view->served();
    return response;
}

}  // namespace

void add_pages(HttpRouter& router, AdminSources given) {
    add_config_pages(router, given.balancer);
    router.get("/", [](const admin::Request&) { return admin::dashboard_page(); });
    const auto views = std::make_shared<NodeViews>(std::move(given));
    router.get("/healthz", admin::health_page);
    router.get("/readyz", [views](const admin::Request& request) {
        return admin::readiness_page(request, views->readiness());
    });
    router.get("/v1/members", [views](const admin::Request& request) {
        return respond(request, views->members(), admin::members_json, admin::members_text);
    });
    router.get("/v1/status", [views](const admin::Request& request) {
        const admin::StatusView view = views->status();
        admin::Response response = respond(request, view, admin::status_json, admin::status_text);
        response.degraded = !admin::warnings_of(view.judged).empty();
        // The dashboard computes ages from this clock, since the browser's own may be wrong.
        response.headers["Date"] = http_date(view.now);
        return response;
    });
    router.get("/v1/routes", [views](const admin::Request& request) {
        if (!views->routes_anything()) {
            return admin::problem(404, "this node is a backend; routes are a load balancer's",
                                  admin::reason::wrong_role);
        }
        return respond(request, views->routes(), admin::routes_json,
                       [&views](const admin::RoutesView& routes) {
                           return admin::routes_text(routes, views->status(routes).judged);
                       });
    });
    router.get("/v1/applications", [views](const admin::Request& request) {
        return respond(request, views->applications(), admin::applications_json,
                       admin::applications_text);
    });
    router.get("/v1/explain",
               [views](const admin::Request& request) { return explain_page(*views, request); });
}

void add_index_page(HttpRouter& router, const std::string& role) {
    router.get("/v1", [&router, role](const admin::Request& request) {
        const Result<admin::Format> format = admin::format_of(request);
        if (!format) return admin::problem(400, format.error().message);
        const admin::IndexView view = admin::index_of(router.routes(), admin::openapi_json, role);
        if (*format == admin::Format::Json) {
            return admin::Response{.body = admin::index_json(view)};
        }
        return admin::Response{.content_type = std::string(admin::text_type),
                               .body = admin::index_text(view)};
    });
    router.get("/v1/openapi.json", [](const admin::Request&) {
        return admin::Response{.body = std::string(admin::openapi_json)};
    });
}

}  // namespace scrimp::app
