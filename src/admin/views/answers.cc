#include "admin/views/answers.h"

#include "problems/catalogue.h"

namespace scrimp::admin {

static void visit_fields(StructFields& json, Site& site) {
    json.required("name", site.name, any_text);
    json.check(json.named("state", site.state, SiteState::Down));
    std::string code;
    json.unless_empty("code", code);
    json.required("reason", site.problem.cause, any_text);
    json.unless_empty("remedy", site.problem.fix, any_text);
    if (!site.problem.cause.empty()) site.problem.kind = &problems::kind_with_code(code);
}

static void visit_fields(StructFields& json, StatusAnswer::Sites& sites) {
    json.required("down", sites.down);
}

static void visit_fields(StructFields& json, StatusAnswer::Entry& entry) {
    visit_fields(json, entry.problem);
    json.check(json.named("severity", entry.severity, ProblemSeverity::Error));
    json.optional("impact", entry.impact, any_text);
}

void visit_fields(StructFields& json, StatusAnswer& answer) {
    json.required("version", answer.version);
    json.required("address", answer.address);
    json.required("warnings", answer.warnings, any_text);
    json.optional("sites", answer.sites);
    json.unless_empty("problems", answer.problems);
    json.unless_empty("published", answer.published, any_text);
    json.optional("in_seeds", answer.is_published);
    json.unless_empty("tunnel", answer.tunnel);
}

static void visit_fields(StructFields& json, ApplicationsAnswer::Row& row) {
    json.required("application", row.application);
    json.required("listen_port", row.listen_port);
    json.required("site", row.site);
}

void visit_fields(StructFields& json, ApplicationsAnswer& answer) {
    json.required("applications", answer.applications);
}

void visit_fields(StructFields& json, WeightAnswer& answer) {
    json.required("weight", answer.weight);
    json.required("configured_weight", answer.configured);
}

static void visit_fields(StructFields& json, MemberRow& member) {
    json.required("name", member.name, any_text);
    json.required("address", member.address);
    json.named("role", member.role, service::Role::Unknown);
    json.check(json.named("state", member.state, swim::State::Left));
    json.required("self", member.self);
}

void visit_fields(StructFields& json, MembersAnswer& answer) {
    json.required("members", answer.members);
}

static void visit_fields(StructFields& json, SurveyWays& ways) {
    json.optional("udp_to", ways.udp_to);
    json.optional("udp_from", ways.udp_from);
    json.optional("tcp_to", ways.tcp_to);
    json.optional("tcp_from", ways.tcp_from);
}

static void visit_fields(StructFields& json, SurveyRow& member) {
    json.required("name", member.name, any_text);
    json.required("self", member.self);
    json.required("answered", member.answered);
    json.required("ways", member.ways);
}

void visit_fields(StructFields& json, SurveyAnswer& answer) {
    json.required("members", answer.members);
}

}  // namespace scrimp::admin
