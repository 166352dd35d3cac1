#include "admin/judgement/alerts.h"

#include <string>

#include <fmt/format.h>

#include "admin/judgement/typed_domain.h"
#include "problems/certificate_kinds.h"
#include "problems/node_kinds.h"
#include "problems/site_kinds.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

Alert site_down_alert(const Site& site, const Problem& root_cause) {
    return {.key = "site " + site.place,
            .is_bad = true,
            .text = fmt::format("{} is down. {}", site.name,
                                join_sentences(site.context, root_cause.text())),
            .code = std::string(root_cause.code()),
            .site = site.name,
            .root_cause = root_cause.text()};
}

/// A site that is served in spite of a serious problem is reported, because that problem may affect
/// other pages. Checks that time out during a rush are no such problem.
Alert served_site_alert(const Site& site) {
    const std::string key = "site " + site.place;
    if (!site.is_served_anyway || site.problem.is(problems::app_timeout))
        return {key, false, site.name + " is up again."};
    return {.key = key,
            .is_bad = true,
            .text = fmt::format("{} is degraded. {}", site.name, site.reason_and_fix()),
            .code = std::string(site.problem.code()),
            .is_degraded = true};
}

/// Adds the alerts for a switch to the standby or back, and for a standby that fails or recovers.
void add_standby_alerts(const Site& site, std::vector<Alert>& alerts) {
    const Problem& problem = site.standby.problem;
    const auto add = [&](const ProblemKind& kind, bool is_resolved, std::string_view resolution) {
        const std::string key = fmt::format("{} {}", kind.code, site.place);
        if (problem.is(kind)) {
            alerts.push_back({.key = key,
                              .is_bad = true,
                              .text = site.name + ": " + problem.text(),
                              .code = std::string(kind.code)});
        } else if (is_resolved) {
            alerts.push_back({key, false, fmt::format("{} {}", site.name, resolution)});
        }
    };
    const bool is_back =
        !problem.is(problems::standby_active) && !problem.is(problems::failback_needed);
    add(problems::standby_active, is_back, "is served by its primary again.");
    add(problems::failback_needed, is_back, "no longer waits for a failback.");
    add(problems::standby_down, site.standby.is_healthy, "has a healthy standby again.");
}

Alert certificate_alert(std::int64_t now, const CertificateRow& certificate) {
    const std::string key = "certificate " + certificate.name;
    const std::string name =
        "The certificate for " + shortened_list(typed_domains(certificate.domains));
    if (!certificate.is_overdue(now)) return {key, false, name + " has been renewed."};
    const ProblemKind& kind = certificate.not_after <= now ? problems::certificate_expired
                                                           : problems::certificate_expiring;
    return {.key = key,
            .is_bad = true,
            .text = fmt::format(
                "{} {}. {}", name, certificate_words(certificate.not_after, now),
                certificate.renewal_fault.empty()
                    ? "Renew it."
                    : "Its automatic renewal fails: " + as_sentence(certificate.renewal_fault)),
            .code = std::string(kind.code)};
}

}  // namespace

std::vector<Alert> alerts_of(std::int64_t now, const Judgement& judgement,
                             const std::vector<CertificateRow>& certificates,
                             const std::vector<Problem>& certificate_faults) {
    std::vector<Alert> alerts;
    for (const ReportedProblem& entry : judgement.problems) {
        for (const Site& site : entry.sites) {
            if (site.state == SiteState::Down)
                alerts.push_back(site_down_alert(site, entry.problem));
        }
    }
    for (const Site& site : judgement.sites) {
        if (site.is_rival || site.state == SiteState::Down) continue;
        alerts.push_back(served_site_alert(site));
        if (site.standby.count > 0) add_standby_alerts(site, alerts);
    }
    for (const CertificateRow& each : certificates) alerts.push_back(certificate_alert(now, each));
    const Problem fault = certificate_faults.empty() ? Problem() : certificate_faults.front();
    alerts.push_back({.key = "certificate files",
                      .is_bad = static_cast<bool>(fault),
                      .text = fault ? fault.text() : "All certificate files are in use again.",
                      .code = std::string(fault.code())});
    const auto lost = std::ranges::find(judgement.problems, &problems::guards_lost,
                                        [](const auto& each) { return each.problem.kind; });
    const bool is_lost = lost != judgement.problems.end();
    alerts.push_back({.key = "lost guards",
                      .is_bad = is_lost,
                      .text = is_lost ? lost->problem.text() : "The loss of guards was accepted.",
                      .code = is_lost ? std::string(lost->problem.code()) : ""});
    return alerts;
}

}  // namespace scrimp::admin
