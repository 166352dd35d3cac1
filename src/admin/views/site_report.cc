#include "admin/views/site_report.h"

namespace scrimp::admin {

void visit_fields(StructFields& json, SiteQuestion& question) {
    json.required("domain", question.domain);
    json.required("listen_port", question.listen_port);
    json.optional("probe", question.probe);
    json.optional("digest", question.digest);
    json.unless_empty("retry", question.retries);
}

static void visit_fields(StructFields& json, SiteApplication& application) {
    json.required("application", application.name);
    json.required("protocol", application.protocol);
    json.required("paths", application.paths, {.entries = service::places_max});
    json.required("machines", application.machines, {.entries = service::applications_max});
    json.required("routed", application.is_routed);
    const Problem& problem = application.certificate.problem;
    std::string gap = problem ? "needs attention: " + problem.text() : "";
    json.required("certificate_gap", gap, any_text);
    json.unless_empty("certificate_problem", application.certificate.problem);
    json.named("certificate_order", application.certificate.order, OrderState::Issued);
    json.optional("certificate_awaits_txt", application.certificate.awaits_txt);
}

static void visit_fields(StructFields& json, MissingLogin& login) {
    json.required("service", login.service);
    json.required("site", login.site);
}

void visit_fields(StructFields& json, SiteReport& report) {
    json.unless_empty("name", report.balancer);
    json.required("tls", report.tls);
    json.optional("current", report.is_current);
    json.required("applications", report.applications);
    json.optional("closed", report.closed, {.entries = service::applications_max});
    json.optional("overruled", report.overruled);
    json.unless_empty("problem", report.problem);
    json.unless_empty("probe_reason", report.probe_reason, {FieldLimits::Text::Escaped});
    json.unless_empty("foreign_file", report.foreign_file);
    json.unless_empty("missing_logins", report.missing_logins, {.entries = missing_logins_max});
}

void visit_fields(StructFields& json, SiteView& view) {
    json.required("balancers", view.balancers);
    json.optional("configured", view.configured);
    json.unless_empty("maintenance", view.maintenance);
    json.unless_empty("responding", view.responding);
    json.unless_empty("silent", view.silent);
}

Result<std::vector<SiteReport>> SiteView::all_reports() const {
    if (silent.empty()) return balancers;
    return fail(silent.front() + " has not reported on the site; run `scrimplb status` there");
}

}  // namespace scrimp::admin
