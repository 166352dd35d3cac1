#include "service/queries/backend_report.h"

#include "service/application/application.h"

namespace scrimp::service {

/// A sentence may quote the proxy's output, which need not be ASCII.
constexpr FieldLimits reported_sentence{FieldLimits::Text::Escaped, 500};

void visit_fields(StructFields& json, ReportRequest& request) {
    json.required("digest", request.digest);
    json.required("retry", request.is_new_command);
}

static void visit_fields(StructFields& json, Refusal& refusal) {
    json.required("application", refusal.application, reported_sentence);
    json.required("reason", refusal.reason, reported_sentence);
    json.optional("served", refusal.is_served);
    json.named("kind", refusal.kind, RefusalKind::MissingLogin);
}

static void visit_fields(StructFields& json, BackendReport::Fault& fault) {
    json.required("application", fault.application);
    json.optional("port", fault.port);
    json.required("problem", fault.problem);
    json.unless_empty("reason", fault.reason, reported_sentence);
    json.optional("blocked", fault.is_blocked);
}

static void visit_fields(StructFields& json, BackendReport::LeftOut& left_out) {
    json.required("application", left_out.application);
    std::string reason = left_out.problem.text();  // Version 0.6.0 requires this member.
    json.optional("reason", reason, reported_sentence);
    json.required("problem", left_out.problem);
}

void visit_fields(StructFields& json, BackendReport& report) {
    json.optional("replaced", report.replaced, {.entries = applications_max});
    json.unless_empty("refusals", report.refusals, {.entries = refusals_per_member_max});
    json.unless_empty("faults", report.faults, {.entries = applications_max});
    json.required("delivery", report.delivery);
    json.unless_empty("left-out", report.left_out, {.entries = applications_max});
    json.unless_empty("still-served", report.still_served, {.entries = applications_max});
    json.unless_empty("withheld", report.withheld, {.entries = applications_max});
}

}  // namespace scrimp::service
