#include "app/api/routes.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "admin/views/explain.h"
#include "admin/views/typed_application.h"
#include "app/api/offline_driver.h"
#include "app/api/records_driver.h"
#include "app/api/router.h"
#include "app/balancer/deliveries.h"
#include "base/strings.h"
#include "plan/sites/cache_changes.h"
#include "runtime/host/idn.h"
#include "service/input/site.h"

namespace scrimp::app {
namespace {

/// The subjects of commands that have taken effect but have not reported success. Repeating such a
/// command must not fail because nothing is left to remove.
template <class Subject>
using Unconfirmed = std::shared_ptr<std::set<Subject>>;

/// Adds `subject` to `unconfirmed` until `change` succeeds.
template <class Subject>
void track_until_success(const Unconfirmed<Subject>& unconfirmed, const Subject& subject,
                         AwaitedChange& change) {
    unconfirmed->insert(subject);
    change.success = [unconfirmed, subject, done = change.done] {
        unconfirmed->erase(subject);
        return done;
    };
}

struct MaintenanceRequest {
    bool on = false;
    service::MaintenanceTarget whom{};
    std::string reason{};
    bool is_for_all = false;
};

Result<MaintenanceRequest> read_maintenance_request(const std::string& body,
                                                    const service::Registry& registry) {
    MaintenanceRequest wish;
    const Result<void> read = read_body(body, [&](Fields& fields) {
        wish.on = fields.flag("on").value_or(false);
        if (!fields.is_given("on")) fields.refuse("on", "must be true or false");
        wish.whom.member_name = as_shown(fields.text("node").value_or(""));
        const auto name =
            admin::application_meant(registry.members().applications_of(wish.whom.member_name),
                                     fields.text("application").value_or(""));
        if (!name) fields.refuse("application", name.error().message);
        wish.whom.application = name.value_or("");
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

std::string absence_text(const service::Registry& registry,
                         const service::MaintenanceTarget& whom) {
    const std::string rest = applications_left_without_backend(registry, whom);
    return whom.member_name + " gets no new requests from this load balancer" +
           (whom.application.empty() ? "" : " for " + whom.application) +
           (rest.empty() ? "" : "; " + rest);
}

std::string caches_in_maintenance(const service::Registry& registry,
                                  const service::MaintenanceTarget& whom) {
    if (!registry.facts().settings.policy.has_cache) return "";
    std::set<std::string> names{whom.application};
    names.erase("");
    return plan::drained_caches(registry.members().applications_of(whom.member_name), names);
}

bool announces_maintenance(const service::Registry& registry,
                           const service::MaintenanceTarget& whom) {
    const service::AnnouncedBackend* const backend = registry.members().find(whom.member_name);
    return backend != nullptr &&
           std::ranges::any_of(backend->in_force().conditions, [&whom](const auto& each) {
               return each.condition.state == service::Availability::Maintenance &&
                      (whom.application.empty() || each.application.text() == whom.application);
           });
}

/// Passes the maintenance on to the other balancers, if it is for all.
AwaitedChange spread_maintenance(RegistryDriver& routes, Deliveries& deliveries,
                                 RecordsDriver& records, const MaintenanceRequest& wish,
                                 const std::string& said) {
    AwaitedChange change{.parts = {deliveries.watch()}, .done = said};
    if (wish.on)
        change.success = [&routes, whom = wish.whom] {
            return absence_text(routes.registry(), whom);
        };
    if (!wish.is_for_all) return change;
    records.decide({service::Decision::Kind::Maintenance, wish.whom, wish.on,
                    printable(wish.reason, service::maintenance_words_max)});
    change.parts.push_back(records.watch_storage());
    change.parts.push_back(
        records.spread(wish.whom.member_name, service::Delivery::State::Refused));
    return change;
}

}  // namespace

std::string site_subject(std::string_view typed) {
    if (service::Name::parse(typed) && !typed.ends_with('.')) return std::string(typed);
    const Result<service::Site> site = service::parse_site(typed, runtime::domain_in_punycode);
    if (!site || site->domains.size() > 1) return std::string(typed);
    const std::string port = site->listen_port() ? ":" + std::to_string(*site->listen_port()) : "";
    // The slash at the end of a URL does not limit it to the root, but that of "DOMAIN/" does.
    const bool is_url = site->scheme != service::Scheme::Unspecified;
    return site->domains.front() + port + (is_url ? site->prefix().value_or("") : site->path);
}

void add_release(HttpRouter& router, RegistryDriver& routes, Deliveries& deliveries,
                 RecordsDriver& records) {
    const auto unconfirmed = std::make_shared<std::set<std::string>>();
    const auto answer = [&loop = router.loop(), &routes, &deliveries, &records, unconfirmed](
                            const admin::Request& request, const auto& reply) {
        std::string subject;
        const Result<void> read = read_body(request.body, [&](Fields& fields) {
            subject = site_subject(fields.trimmed_text("application").value_or(""));
            if (subject.empty())
                fields.refuse("application", "must be an application name or a domain");
        });
        if (!read) return reply->send(admin::problem(400, read.error().message));
        AdminProgress progress(reply);
        const Result<std::string> said = routes.release(subject, unconfirmed->contains(subject));
        if (!said) return progress.finish(false, said.error().message);
        AwaitedChange change{.parts = {deliveries.watch(), deliveries.watch_storage(),
                                       records.spread(subject, service::Delivery::State::Served)},
                             .done = *said};
        track_until_success(unconfirmed, subject, change);
        await_delivery(loop, progress, std::move(change));
    };
    router.post("/v1/release", answer, "/v1/routes");
}

HttpRouter::Action maintenance_of_node(boost::asio::io_context& loop, RegistryDriver& routes,
                                       Deliveries& deliveries, RecordsDriver& records,
                                       const OfflineDriver& offline) {
    const auto ended = std::make_shared<std::set<service::MaintenanceTarget>>();
    return [&loop, &routes, &deliveries, &records, &offline, ended](const admin::Request& request,
                                                                    const auto& reply) {
        const Result<MaintenanceRequest> wish =
            read_maintenance_request(request.body, routes.registry());
        if (!wish) return reply->send(admin::problem(400, wish.error().message));
        const service::MaintenanceTarget& whom = wish->whom;
        const bool is_named = whom.application.empty() || service::Name::parse(whom.application);
        if (!wish->on && routes.maintenance().all().contains(whom)) ended->insert(whom);
        const bool is_known =
            wish->on ? is_named && offline.has(whom.member_name)
                     : ended->contains(whom) ||
                           (wish->is_for_all && records.has_maintenance_of(whom.member_name));
        routes.set_maintenance(
            wish->on, whom, wish->reason, is_known,
            [&loop, &routes, &deliveries, &records, ended, progress = AdminProgress(reply),
             wish = *wish](const Result<std::string>& said) mutable {
                if (!said) return progress.finish(false, said.error().message);
                if (wish.on) {
                    progress.report(*said);
                    report_drained_caches(progress,
                                          caches_in_maintenance(routes.registry(), wish.whom));
                }
                if (!wish.on && !wish.is_for_all &&
                    records.has_maintenance_of(wish.whom.member_name)) {
                    progress.report(
                        "maintenance is still on at other balancers; use --all-balancers to end it "
                        "everywhere");
                }
                if (!wish.on && announces_maintenance(routes.registry(), wish.whom)) {
                    progress.report("maintenance is still on at " + wish.whom.member_name +
                                    " itself; run `scrimplb maintenance off` there too");
                }
                AwaitedChange change = spread_maintenance(routes, deliveries, records, wish, *said);
                if (!wish.on) track_until_success(ended, wish.whom, change);
                await_delivery(loop, progress, std::move(change));
            });
    };
}

}  // namespace scrimp::app
