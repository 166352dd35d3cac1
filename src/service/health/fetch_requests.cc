#include "service/health/fetch_requests.h"

namespace scrimp::service {

void visit_fields(StructFields& json, PostRequest& request) {
    json.required("url", request.url, any_text);
    json.required("headers", request.headers, any_text);
    json.unless_empty("body", request.body);
    json.unless_empty("connects_only", request.connects_only);
}

void visit_fields(StructFields& json, TlsCheckRequest& request) {
    visit_fields(json, static_cast<PostRequest&>(request));
    json.required("to", request.to);
    json.required("target", request.target, any_text);
    json.required("milliseconds", request.milliseconds);
    json.unless_empty("ca_file", request.ca_file, any_text);
    json.unless_empty("proxy_protocol", request.proxy_protocol);
}

static void visit_fields(StructFields& json, PresentedRequest::Site& site) {
    json.required("name", site.name);
    json.required("to", site.to);
}

void visit_fields(StructFields& json, PresentedRequest& request) {
    json.required("proxy_protocol", request.proxy_protocol);
    json.unless_empty("sites", request.sites);
}

}  // namespace scrimp::service
