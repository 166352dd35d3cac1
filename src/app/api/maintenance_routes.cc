#include "app/api/routes.h"

#include <optional>
#include <string>
#include <utility>

#include "admin/views/explain.h"
#include "app/api/offline_driver.h"
#include "app/api/records_driver.h"
#include "app/api/router.h"
#include "app/balancer/balancer.h"
#include "base/strings.h"

namespace scrimp::app {
namespace {

struct MaintenanceRequest {
    bool on = false;
    service::MaintenanceTarget whom{};
    std::string reason{};
    bool is_for_all = false;
};

Result<MaintenanceRequest> read_maintenance_request(const std::string& body) {
    MaintenanceRequest wish;
    const Result<void> read = read_body(body, [&](Fields& fields) {
        wish.on = fields.flag("on").value_or(false);
        if (!fields.is_given("on")) fields.refuse("on", "must be true or false");
        wish.whom.member_name = as_shown(fields.text("node").value_or(""));
        wish.whom.application = fields.text("application").value_or("");
        wish.reason = fields.text("reason").value_or("");
        wish.is_for_all = fields.flag("all-balancers").value_or(false);
        if (wish.whom.member_name.empty()) {
            fields.refuse("node",
                          "must name a backend, since this node is a load balancer: scrimplb "
                          "maintenance on --node NAME");
        }
    });
    if (!read) return tl::unexpected(read.error());
    return wish;
}

/// Whether the proxy serves a table without the target.
std::optional<RolloutVerdict> judge_absence(const Balancer& balancer,
                                            const service::MaintenanceTarget& whom, bool is_last) {
    const auto revision = balancer.registry().settled_revision();
    const proxy::RolloutView view = balancer.rollout();
    const std::string& who = whom.member_name;
    if (!view.pinned.empty()) {
        return RolloutVerdict{false, "the proxy is pinned to generation " + view.pinned + ": " +
                                         who + " may get traffic until 'scrimplb config unpin'"};
    }
    if (revision && balancer.served() >= revision) {
        const std::string rest = applications_left_without_backend(balancer.registry(), whom);
        return RolloutVerdict{true,
                              who + " gets no new requests from this load balancer" +
                                  (whom.application.empty() ? "" : " for " + whom.application) +
                                  (rest.empty() ? "" : "; " + rest)};
    }
    if (revision && view.phase == proxy::Phase::Idle && view.latest >= *revision &&
        !view.failure.empty()) {
        return RolloutVerdict{false, who +
                                         " may still get traffic: the proxy did not take the "
                                         "change: " +
                                         view.failure};
    }
    if (!is_last) return std::nullopt;
    return RolloutVerdict{false, who +
                                     " may still get traffic: the proxy does not serve the change "
                                     "yet; 'scrimplb status' says why"};
}

/// Whether the proxy serves the table that follows from the release.
std::optional<RolloutVerdict> judge_release(const Balancer& balancer, const std::string& said,
                                            bool is_last) {
    const auto revision = balancer.registry().settled_revision();
    if (revision && balancer.served() >= revision) return RolloutVerdict{true, said};
    if (!is_last) return std::nullopt;
    return RolloutVerdict{
        false, said + ", but the proxy does not serve the change yet; 'scrimplb status' says why"};
}

/// Adds what the other balancers say to the verdict on this one, once all have answered.
RolloutJudge with_others(RecordsDriver& records, const std::string& subject, bool needs_all,
                         RolloutJudge judge) {
    const auto missing = std::make_shared<std::optional<std::vector<std::string>>>();
    records.spread(subject, [missing](const auto& sentences) { *missing = sentences; });
    return [=, judge = std::move(judge)](bool is_last) -> std::optional<RolloutVerdict> {
        std::optional<RolloutVerdict> verdict = judge(is_last);
        if (!verdict || !*missing) return is_last ? verdict : std::nullopt;
        for (const std::string& sentence : **missing) verdict->sentence += "; " + sentence;
        verdict->well = verdict->well && (!needs_all || (*missing)->empty());
        return verdict;
    };
}

/// An application's name as it is; a domain or a URL as the table has it.
std::string subject_to_release(std::string_view typed) {
    if (service::Name::parse(typed) && !typed.ends_with('.')) return std::string(typed);
    const admin::Subject subject = admin::subject_of(typed);
    const Result<std::string> domain = spell_domain(subject.name);
    return domain ? *domain + (subject.path == "/" ? "" : subject.path) : std::string(typed);
}

void add_release(HttpRouter& router, Balancer& balancer, RecordsDriver& records) {
    const auto answer = [&loop = router.loop(), &balancer, &records](const admin::Request& request,
                                                                     const auto& reply) {
        std::string subject;
        const Result<void> read = read_body(request.body, [&](Fields& fields) {
            subject = subject_to_release(fields.trimmed_text("application").value_or(""));
            if (subject.empty()) fields.refuse("application", "must name one, or a domain");
        });
        if (!read) return reply->send(admin::problem(400, read.error().message));
        AdminProgress progress(reply);
        const Result<std::string> said = balancer.release(subject);
        if (!said) return progress.finish(false, said.error().message);
        watch_rollout(loop, std::move(progress),
                      with_others(records, subject, false, [&balancer, said](bool is_last) {
                          return judge_release(balancer, *said, is_last);
                      }));
    };
    router.post("/v1/release", answer, "/v1/routes");
}

RolloutJudge judge_maintenance(const Balancer& balancer, RecordsDriver& records,
                               const MaintenanceRequest& wish, const std::string& said) {
    RolloutJudge judge = [&balancer, wish, said](bool is_last) -> std::optional<RolloutVerdict> {
        return wish.on ? judge_absence(balancer, wish.whom, is_last) : RolloutVerdict{true, said};
    };
    if (!wish.is_for_all) return judge;
    records.decide({service::Decision::Kind::Maintenance, wish.whom, wish.on,
                    printable(wish.reason, service::maintenance_words_max)});
    return with_others(records, wish.whom.member_name, true, std::move(judge));
}

}  // namespace

void add_maintenance_routes(HttpRouter& router, Balancer& balancer, RecordsDriver& records,
                            const OfflineDriver& offline) {
    add_release(router, balancer, records);
    const auto answer = [&loop = router.loop(), &balancer, &records, &offline](
                            const admin::Request& request, const auto& reply) {
        const Result<MaintenanceRequest> wish = read_maintenance_request(request.body);
        if (!wish) return reply->send(admin::problem(400, wish.error().message));
        const service::MaintenanceTarget& whom = wish->whom;
        const bool is_named = whom.application.empty() || service::Name::parse(whom.application);
        const bool is_known =
            wish->on ? is_named && offline.has(whom.member_name)
                     : wish->is_for_all && records.has_maintenance_of(whom.member_name);
        balancer.set_maintenance(
            wish->on, whom, wish->reason, is_known,
            [&loop, &balancer, &records, progress = AdminProgress(reply),
             wish = *wish](const Result<std::string>& said) mutable {
                if (!said) return progress.finish(false, said.error().message);
                if (wish.on) progress.report(*said);
                if (!wish.on && !wish.is_for_all &&
                    records.has_maintenance_of(wish.whom.member_name)) {
                    progress.report("other balancers keep it; --all-balancers ends it there too");
                }
                watch_rollout(loop, std::move(progress),
                              judge_maintenance(balancer, records, wish, *said));
            });
    };
    router.post("/v1/maintenance", answer, "/v1/status");
}

}  // namespace scrimp::app
