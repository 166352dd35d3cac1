// The JSON form of proposals and evaluations.
#include "plan/sites/evaluation.h"
#include "service/application/metadata.h"
#include "service/sites/site_memory.h"
#include "service/sites/site_records.h"

namespace scrimp::plan {

constexpr FieldLimits evaluated_list{.entries = evaluated_sites_max};
constexpr FieldLimits evaluated_sentence{.text = FieldLimits::Text::Escaped, .chars = 2000};

static void visit_fields(StructFields& json, ForwardedTarget& forwarded) {
    json.required("port", forwarded.port);
    json.required("target", forwarded.target);
}

static void visit_applications(StructFields& json, const char* key,
                               std::vector<service::Application>& applications, bool is_required) {
    const std::string written = service::render_list(applications);
    std::string list = written;
    is_required ? json.required(key, list, any_text) : json.optional(key, list, any_text);
    if (list == written) return;
    Result<service::Announcement> read = service::parse_list(list);
    json.check(read && read->rejections.empty());
    if (read) applications = std::move(read->applications);
}

void visit_fields(StructFields& json, Proposal& proposal) {
    json.required("names", proposal.names, {.entries = 2 * service::applications_max});
    json.unless_empty("forwarded", proposal.forwarded, {.entries = 2 * service::applications_max});
    json.unless_empty("domain", proposal.domain);
    json.unless_empty("all_rejections", proposal.lists_all_rejections);
    json.unless_empty("listen_port", proposal.listen_port);
    json.unless_empty("real_folders", proposal.real_folders, any_text);
    json.unless_empty("outdated", proposal.outdated, {.entries = 2 * service::applications_max});
    service::visit_changes(json, proposal.changes);
    visit_applications(json, "applications", proposal.applications, true);
}

static void visit_fields(StructFields& json, LabeledSite& site) {
    json.required("label", site.label);
    json.required("port", site.key.port);
    json.required("domain", site.key.domain);
    json.required("path", site.key.path);
}

static void visit_fields(StructFields& json, AccessChange& change) {
    json.required("site", change.site);
    json.required("before", change.before);
    json.required("after", change.after);
    json.required("weakened", change.weakened);
    json.unless_empty("loses_guard", change.loses_guard);
    json.unless_empty("closes", change.closes);
}

static void visit_fields(StructFields& json, Bypass& bypass) {
    json.required("route", bypass.route);
    json.required("guarded", bypass.guarded);
    json.required("keys", bypass.keys);
    json.required("new_route", bypass.is_new_route);
    json.required("new", bypass.is_new);
}

static void visit_fields(StructFields& json, Rejection& rejection) {
    json.required("application", rejection.application);
    json.required("reason", rejection.reason, any_text);
    json.unless_empty("old", rejection.is_old);
    json.named("kind", rejection.kind, service::RefusalKind::MissingLogin);
    rejection.reason = printable_message(rejection.reason, evaluated_sentence.chars);
}

static void visit_fields(StructFields& json, LostLogin& login) {
    json.required("service", login.service);
    json.required("site", login.site);
}

static void visit_fields(StructFields& json, ServedSite& served) {
    json.required("site", served.site);
    json.required("machine", served.machine);
}

void visit_fields(StructFields& json, Evaluation& evaluation) {
    json.unless_empty("name", evaluation.balancer);
    json.required("rejections", evaluation.rejections, evaluated_list);
    json.required("changes", evaluation.changes, evaluated_list);
    json.required("bypasses", evaluation.bypasses, evaluated_list);
    json.required("lost_logins", evaluation.lost_logins, evaluated_list);
    json.required("served", evaluation.served, evaluated_list);
    json.unless_empty("unchecked", evaluation.unchecked, evaluated_sentence);
    json.unless_empty("predicted", evaluation.has_prediction);
    json.unless_empty("overruled", evaluation.overruled, evaluated_list);
    json.unless_empty("closed", evaluation.closed, evaluated_list);
    json.unless_empty("ended", evaluation.ended, evaluated_list);
    json.unless_empty("caches_off", evaluation.caches.turned_off, evaluated_list);
    json.unless_empty("caches_emptied", evaluation.caches.emptied, evaluated_list);
    json.unless_empty("neighbors", evaluation.neighbors, evaluated_list);
    visit_applications(json, "dependents", evaluation.dependents, false);
    json.unless_empty("replaced", evaluation.replaced, {.entries = service::remembered_sites_max});
}

void visit_fields(StructFields& json, Evaluations& evaluations) {
    json.required("balancers", evaluations.balancers);
    json.unless_empty("unresolved", evaluations.unresolved);
}

}  // namespace scrimp::plan
