// Situations in which an operator looks at `scrimplb status`. Each has one root cause, and the
// first ten lines name the site or machine and the command that fixes it.
// tests/e2e/situations_test.py checks the same on the dashboard.
#include <functional>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "admin/dashboard/dashboard.h"
#include "admin/judgement/planned_rows_test.h"
#include "admin/views/applications.h"
#include "admin/views/explain.h"
#include "admin/views/lists.h"
#include "admin/views/status.h"
#include "problems/certificate_kinds.h"
#include "problems/cluster_kinds.h"
#include "problems/node_kinds.h"
#include "problems/proxy_kinds.h"
#include "problems/site_kinds.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

using service::Availability;

constexpr std::int64_t now = 1795457551;  // 2026-11-23T18:12:31Z
constexpr std::int64_t hour = 3600;
constexpr std::int64_t day = 24 * hour;

UpstreamRow healthy(const char* node, const char* endpoint) {
    return {.member_name = node, .endpoint = endpoint, .since = now - day};
}

/// A balancer with nginx, two machines and three sites, all well. `blog` runs on b1 alone.
struct Scene {
    RoutesView routes{
        .now = now,
        .routes = {{.application = "blog",
                    .listen_port = 443,
                    .domains = {"blog.example"},
                    .upstreams = {healthy("b1", "10.0.0.7:81")}},
                   {.application = "shop",
                    .listen_port = 443,
                    .domains = {"shop.example"},
                    .upstreams = {healthy("b1", "10.0.0.7:80"), healthy("b2", "10.0.0.8:80")}},
                   {.application = "wiki",
                    .listen_port = 443,
                    .domains = {"wiki.example"},
                    .upstreams = {healthy("b2", "10.0.0.8:82")}}}};
    StatusView status{.version = "1.2.3",
                      .node_name = "lb1",
                      .role = service::Role::LoadBalancer,
                      .now = now,
                      .started = now - day,
                      .address = "10.0.0.1:9999",
                      .alive = 3,
                      .traffic = TrafficStatus{},
                      .rollout = RolloutStatus{}};
    Situation situation{.now = now, .is_known = true, .alive = 3, .proxy = "nginx", .balancers = 1};

    [[nodiscard]] RouteRow& blog() { return routes.routes[0]; }
    [[nodiscard]] RouteRow& shop() { return routes.routes[1]; }
    /// The only backend of `blog` is in this state.
    void blog_is(Availability state, std::string reason, bool in_rotation = false) {
        UpstreamRow& upstream = blog().upstreams[0];
        upstream.state = state;
        upstream.reason = std::move(reason);
        upstream.in_rotation = in_rotation;
        upstream.since = now - 60;
    }
    void b1_is_offline() {
        situation.offline = {{.name = "b1",
                              .address = "10.0.0.7:9999",
                              .role = service::Role::Backend,
                              .since = now - 3 * hour,
                              .served = {blog(), shop()}}};
        shop().upstreams.erase(shop().upstreams.begin());
        routes.vacant = {{blog(), "b1", now - 3 * hour}};
        routes.vacant[0].route.upstreams.clear();
        routes.routes.erase(routes.routes.begin());
    }
    /// Gossip has lost the only backend. Its ports fail for `reason`, unless that is empty.
    void all_backends_are(const std::string& machine, const std::string& reason) {
        for (RouteRow& route : routes.routes) {
            route.upstreams = {
                {.member_name = machine,
                 .endpoint = "10.71.3.4:61000",
                 .state = reason.empty() ? Availability::Healthy : Availability::Unavailable,
                 .reason = reason,
                 .is_machine_silent = true}};
        }
        situation.alive = 1;
        situation.offline = {
            {.name = machine, .role = service::Role::Backend, .since = now - hour}};
        situation.reported = {{&problems::backends_unreachable, "", "No backend responds."}};
    }
    void this_is_a_home(OwnApplication own) {
        this_is_a_backend(std::move(own));
        status.tunnel = {
            .address = "10.71.3.4",
            .peers = {{.name = "vps", .address = "10.71.0.1", .endpoint = "203.0.113.5:51820"}}};
    }
    void lose_the_balancer() {
        status.tunnel->peers[0].is_silent = true;
        situation.alive = 1;
        situation.balancers = 0;
        situation.search_error = "10.71.0.1:9999: no connection in time";
        situation.offline = {
            {.name = "vps", .role = service::Role::LoadBalancer, .since = now - hour}};
        situation.delivery = {{&problems::balancer_silent, "vps", "vps does not respond."}};
    }
    void this_is_a_backend(OwnApplication own) {
        status.role = service::Role::Backend;
        status.traffic.reset();
        status.rollout.reset();
        own.name = "blog";
        own.listen_port = 443;
        own.application_port = 81;
        own.since = now - 60;
        own.domains = {"blog.example"};
        situation.own = {std::move(own)};
    }
    /// In the last minute, all of this site's requests took this way.
    static void requests(RouteRow& route, std::size_t upstream, std::uint32_t count,
                         std::uint32_t errors) {
        proxy::TrafficFigures figures{
            .requests = count,
            .errors = errors,
            .per_second = count / 60.0,
            .error_share = static_cast<double>(errors) / count,
            .steps = std::vector<proxy::TrafficStep>(proxy::traffic_steps)};
        figures.steps.back() = {.requests = count, .errors = errors};
        route.traffic = figures;
        figures.steps.clear();
        route.upstreams.at(upstream).traffic = figures;
    }
    void judge_all() {
        add_verdicts(routes);
        if (status.rollout) {
            situation.routes = &routes;
            situation.rollout = &*status.rollout;
        }
        if (status.tunnel) situation.tunnel = &*status.tunnel;
        status.judged = judge(situation);
    }
    /// The first ten lines.
    [[nodiscard]] std::string told() const {
        const std::string text = status_text(status);
        std::size_t end = 0;
        for (int line = 0; line < 10 && end != std::string::npos; ++line) {
            end = text.find('\n', end + 1);
        }
        return text.substr(0, end);
    }
    /// What the node answers its page, by path.
    [[nodiscard]] std::string answers() const {
        const bool is_balancer = status.traffic.has_value();
        const ApplicationsView applications =
            is_balancer ? routed_applications(routes, status.rollout->left_out, status.judged)
                        : ApplicationsView{
                              .now = now, .own = situation.own, .own_sites = status.judged.sites};
        const MembersView members{.now = now,
                                  .members = {{.name = status.node_name,
                                               .address = status.address,
                                               .role = status.role,
                                               .since = status.started,
                                               .self = true}},
                                  .offline = situation.offline};
        JsonWriter json;
        json.begin_object();
        const auto add = [&json](std::string_view path, const std::string& answer) {
            json.key(path);
            json.raw(answer);
        };
        add("/v1/status", status_json(status));
        add("/v1/applications", applications_json(applications));
        add("/v1/members", members_json(members));
        if (is_balancer) add("/v1/routes", routes_json(routes));
        json.end_object();
        return std::move(json).take();
    }
    [[nodiscard]] bool is_degraded() const { return status.judged.is_degraded(); }
    [[nodiscard]] std::vector<std::string_view> codes() const {
        std::vector<std::string_view> all;
        for (const ReportedProblem& each : status.judged.problems)
            all.push_back(each.problem.code());
        return all;
    }
};

/// `explain` and `routes` judge each site as `status` does, with the same cause.
void expect_one_judgement(const Scene& scene, const char* name) {
    const MembersView members{.now = now, .members{}, .offline = scene.situation.offline};
    const bool is_balancer = scene.status.traffic.has_value();
    const std::string routed =
        is_balancer ? routes_text(scene.routes, scene.status.judged) : std::string();
    for (const Site& site : scene.status.judged.sites) {
        const auto view =
            explain(site.application, {.members = members,
                                       .status = scene.status,
                                       .routes = is_balancer ? &scene.routes : nullptr,
                                       .own = scene.situation.own});
        ASSERT_TRUE(view.has_value()) << name;
        const Explanation& first = view->explanations.at(0);
        EXPECT_TRUE(first.verdict.starts_with("is " + std::string(name_of(site.state)))) << name;
        EXPECT_NE(first.verdict.find(site.reason()), std::string::npos) << name;
        EXPECT_EQ(first.served, site.state != SiteState::Down) << name;
        if (!is_balancer) continue;
        EXPECT_NE(routed.find(site.reason()), std::string::npos) << name;
    }
}

struct Staged {
    const char* name;
    std::function<void(Scene&)> happens;
    std::string_view code;  ///< Of the only problem; empty if there is none.
    std::vector<const char*> told;
    bool is_fault = true;
};

const std::vector<Staged> all_staged{
    {"an_application_is_stopped",
     [](Scene& scene) { scene.blog_is(Availability::Unavailable, "Target.ConnectionRefused"); },
     "app-not-listening",
     {"2 of 3 sites up", "down          blog.example", "b1", "port 81", "(60 s)"}},
    {"a_site_answers_503",
     [](Scene& scene) {
         scene.blog_is(Availability::Unhealthy, "Target.ResponseCodeMismatch: 503", true);
     },
     "health-check-failed",
     {"2 of 3 sites up", "down          blog.example", "b1", "503"}},
    {"a_site_answers_500_on_one_of_two_machines",
     [](Scene& scene) {
         scene.shop().upstreams[1].state = Availability::Unhealthy;
         scene.shop().upstreams[1].reason = "Target.ResponseCodeMismatch: 500";
         scene.shop().upstreams[1].in_rotation = false;
     },
     "health-check-failed",
     {"3 of 3 sites up, 1 of them degraded", "degraded      shop.example", "b2", "500"}},
    {"a_site_without_a_check_answers_500",
     [](Scene& scene) { Scene::requests(scene.blog(), 0, 40, 39); },
     "app-errors",
     {"2 of 3 sites up", "down          blog.example", "b1"}},
    {"many_requests_fail",
     [](Scene& scene) { Scene::requests(scene.shop(), 1, 40, 12); },
     "app-errors",
     {"3 of 3 sites up, 1 of them degraded", "degraded      shop.example", "b2"}},
    {"a_single_page_fails",
     [](Scene& scene) { Scene::requests(scene.shop(), 1, 4, 4); },
     "",

     {"3 of 3 sites up", "up            shop.example"},
     false},
    {"the_sample_has_errors_alone",
     [](Scene& scene) {
         Scene::requests(scene.shop(), 1, 40, 40);
         scene.shop().traffic->is_sample = true;
         scene.shop().upstreams[1].traffic->is_sample = true;
     },
     "",

     {"3 of 3 sites up", "up            shop.example"},
     false},
    {"a_small_site_fails_beside_busy_ones",
     [](Scene& scene) {
         Scene::requests(scene.shop(), 1, 100, 100);
         scene.shop().traffic->is_sample = true;
         scene.shop().upstreams[1].traffic->is_sample = true;
     },
     "app-errors",
     {"degraded      shop.example", "b2"}},
    {"an_application_hangs",
     [](Scene& scene) { scene.blog_is(Availability::Unhealthy, "Target.Timeout", true); },
     "app-timeout",
     {"down          blog.example", "b1", "port 81"}},
    {"a_check_command_fails",
     [](Scene& scene) {
         scene.blog_is(Availability::Unhealthy, "Target.CommandFailed: failed with status 3");
     },
     "health-check-failed",
     {"down          blog.example", "b1", "failed with status 3"}},
    {"a_network_has_no_way_to_a_machine",
     [](Scene& scene) { scene.blog_is(Availability::Unavailable, "Target.Unreachable"); },
     "app-unreachable",
     {"down          blog.example", "b1"}},
    {"the_first_checks_are_under_way",
     [](Scene& scene) { scene.blog_is(Availability::Initial, "Target.InitialHealthChecking"); },
     "app-starting",
     {"blog.example"}},
    {"a_machine_dies",
     [](Scene& scene) { scene.b1_is_offline(); },
     "machine-offline",
     {"2 of 3 sites up; 1 machine offline", "b1 is offline", "(3 h)", "down          blog.example",
      "scrimplb force-leave b1", "up            shop.example"}},
    {"two_applications_claim_a_domain",
     [](Scene& scene) {
         scene.blog().upstreams[0].in_rotation = false;
         scene.routes.refusals = {{"b1", "blog",
                                   "domains: 'shop.example' on port 443 is held by 'shop'", false,
                                   service::RefusalKind::DomainTaken}};
     },
     "site-conflict",
     {"down          blog.example", "'shop.example' on port 443 is held by 'shop'"}},
    {"a_name_is_not_valid",
     [](Scene& scene) { scene.routes.refusals = {{"b1", "a b", "name: must have no space"}}; },
     "site-rejected",
     {"a b on b1", "name: must have no space"}},
    {"a_machine_was_cloned",
     [](Scene& scene) {
         scene.situation.reported = {
             {&problems::name_conflict, "", "Two machines are named b1.", "Rename one."}};
     },
     "name-conflict",
     {"3 of 3 sites up", "problem       Two machines are named b1.", "Rename one."}},
    {"a_permit_has_expired",
     [](Scene& scene) {
         scene.routes.refusals = {
             {"b3", "", "permit: it has expired", false, service::RefusalKind::Permit}};
     },
     "site-not-allowed",
     {"b3", "it has expired", "scrimplb token new"}},
    {"the_rules_admit_a_machine_no_more",
     [](Scene& scene) {
         scene.blog().upstreams[0].in_rotation = false;
         scene.routes.refusals = {{"b1", "", "admission: no rule matches this node at 10.0.0.7",
                                   false, service::RefusalKind::Admission}};
     },
     "site-not-allowed",
     {"down          blog.example", "no rule matches this node at 10.0.0.7"}},
    {"a_certificate_has_expired",
     [](Scene& scene) { scene.shop().certified_until = now - day; },
     "certificate-expired",
     {"2 of 3 sites up", "down          shop.example"}},
    {"a_renewal_fails",
     [](Scene& scene) {
         scene.situation.reported = {{&problems::certificate_expiring, "",
                                      "The certificate for shop.example expires soon.",
                                      "Renew it."}};
     },
     "certificate-expiring",
     {"shop.example expires soon", "Renew it."}},
    {"a_renewed_certificate_is_broken",
     [](Scene& scene) {
         scene.shop().certificate_fault = {&problems::certificate_unusable, "",
                                           "/c/shop.crt has another key.", "Correct that file."};
     },
     "certificate-unusable",

     {"degraded      shop.example", "/c/shop.crt has another key", "Correct that file"}},
    {"a_certificate_is_for_another_domain",
     [](Scene& scene) {
         scene.shop().certificate_gap = {&problems::certificate_untrusted, "shop.example",
                                         "The certificate is for b.example, not for shop.example.",
                                         "Get one for shop.example."};
     },
     "certificate-untrusted",

     {"3 of 3 sites up", "up            shop.example  The certificate is for b.example, not for",
      "Get one for shop.example"},
     false},
    {"an_intermediate_certificate_is_missing",
     [](Scene& scene) {
         scene.shop().certificate_gap = {
             &problems::certificate_untrusted, "shop.example",
             "The file lacks the certificate of its issuer, Example CA 3.",
             "Use a file such as fullchain.pem."};
     },
     "certificate-untrusted",

     {"3 of 3 sites up", "lacks the certificate of its issuer, Example CA 3",
      "such as fullchain.pem"},
     false},
    {"the_proxy_is_stopped",
     [](Scene& scene) { scene.status.rollout->unheard = true; },
     "proxy-not-running",
     {"0 of 3 sites up", "down          shop.example", "systemctl restart nginx"}},
    {"the_proxy_has_run_out_of_connections",
     [](Scene& scene) {
         scene.status.rollout->unheard = true;
         scene.situation.proxy_failure = Problem{&problems::connection_limit_reached, "",
                                                 "nginx has reached its limit", "raise the limit"};
     },
     "connection-limit-reached",
     {"0 of 3 sites up", "down          shop.example", "nginx has reached its limit",
      "raise the limit"}},
    {"the_proxy_refuses_one_site",
     [](Scene& scene) {
         scene.status.rollout->left_out = {{"blog", 443, "b1", "host not found in upstream"}};
     },
     "proxy-rejects-site",
     {"2 of 3 sites up", "down          blog.example", "host not found in upstream", "b1"}},
    {"the_proxy_refuses_everything",
     [](Scene& scene) {
         scene.status.rollout->failure = "unknown directive \"wroker\" in /etc/nginx/nginx.conf:3";
     },
     "proxy-check-failed",
     {"3 of 3 sites up", "unknown directive \"wroker\" in /etc/nginx/nginx.conf:3"}},
    {"the_disk_is_full",
     [](Scene& scene) {
         scene.status.rollout->failure = "cannot write /etc/nginx/x: No space left on device";
     },
     "proxy-config-not-written",
     {"No space left on device"}},
    {"the_root_helper_is_stopped",
     [](Scene& scene) {
         scene.status.rollout->failure =
             "scrimplb-activate does not answer at /run/scrimplb/activate.sock";
     },
     "proxy-check-failed",
     {"scrimplb-activate does not answer"}},
    {"an_old_configuration_is_pinned",
     [](Scene& scene) { scene.status.rollout->pinned = "3f9a"; },
     "config-pinned",
     {"3f9a", "scrimplb config unpin"}},
    {"a_key_is_wrong",
     [](Scene& scene) {
         scene.situation.alive = 1;
         scene.situation.unreadable = {&problems::gossip_unreadable, "10.0.0.7",
                                       "Packets from 10.0.0.7:9999 use another key."};
     },
     "gossip-unreadable",
     {"10.0.0.7:9999"}},
    {"a_seed_is_dead",
     [](Scene& scene) {
         scene.situation.alive = 1;
         scene.situation.search_error = "10.0.0.5:9999: connection refused";
     },
     "no-backend",
     {"10.0.0.5:9999: connection refused", "scrimplb doctor"}},
    {"an_address_is_not_known",
     [](Scene& scene) { scene.situation.is_known = false; },
     "address-unknown",
     {"advertise-address"}},
    {"a_clock_is_off_by_an_hour",
     [](Scene& scene) {
         scene.situation.reported = {{&problems::seed_store_failing, "",
                                      "This machine's clock is 1 h behind that of S3.",
                                      "Run `timedatectl set-ntp true`."}};
     },
     "seed-store-failing",
     {"1 h behind", "set-ntp true"}},
    {"a_configuration_has_a_mistake",
     [](Scene& scene) {
         scene.situation.reported = {{&problems::config_invalid, "",
                                      "scrimp.json: prot: unknown key; did you mean 'port'?",
                                      "Correct the file."}};
     },
     "config-invalid",
     {"scrimp.json", "did you mean 'port'?"}},
    {"an_application_comes_and_goes",
     [](Scene& scene) {
         scene.shop().upstreams[1].in_rotation = false;
         scene.shop().upstreams[1].note = "held back: it failed several times within minutes";
     },
     "app-held-back",
     {"degraded      shop.example", "scrimplb explain b2"}},
    {"an_application_is_healthy_between_crashes",
     [](Scene& scene) { scene.shop().upstreams[1].is_damped = true; },
     "app-unstable",
     {"degraded      shop.example", "on b2 has failed several times"}},
    {"a_backend_finds_its_own_site_unwell",
     [](Scene& scene) {
         scene.this_is_a_backend(
             {.state = Availability::Unhealthy, .reason = "Target.ResponseCodeMismatch: 500"});
     },
     "health-check-failed",
     {"0 of 1 site up", "down          blog.example", "this machine", "500"}},
    {"a_check_cannot_run",
     [](Scene& scene) { scene.this_is_a_backend({.hindrance = "too many open files"}); },
     "health-check-not-run",
     {"degraded      blog.example", "too many open files"}},
    {"seeds_are_skipped",
     [](Scene& scene) {
         scene.situation.reported = {
             {&problems::config_warning, "",
              "/etc/seeds.json: seeds[1]: 'lb.example' is not an IP address.", ""}};
     },
     "config-warning",
     {"note          /etc/seeds.json: seeds[1]: 'lb.example' is not an IP address"},
     false},
    {"one_of_two_machines_is_in_maintenance",
     [](Scene& scene) {
         scene.shop().upstreams[0].state = Availability::Maintenance;
         scene.shop().upstreams[0].reason = "Target.Maintenance: new disk";
         scene.shop().upstreams[0].in_rotation = false;
     },
     "",
     {"3 of 3 sites up", "up            shop.example", "b1", "new disk"},
     false},
    {"a_site_is_in_maintenance",
     [](Scene& scene) { scene.blog_is(Availability::Maintenance, "Target.Maintenance: new disk"); },
     "",
     {"2 of 3 sites up, 1 in maintenance", "maintenance   blog.example", "new disk", "(60 s)"},
     false},
    {"a_site_drains",
     [](Scene& scene) {
         scene.blog_is(Availability::Draining, "Target.DeregistrationInProgress");
         scene.blog().upstreams[0].since = now - 20;
     },
     "",
     {"maintenance   blog.example", "draining"},
     false},
    {"a_drain_is_forgotten",
     [](Scene& scene) { scene.blog_is(Availability::Draining, "Target.DeregistrationInProgress"); },
     "site-drained",
     {"down          blog.example", "scrimplb undrain blog"}},
    {"an_application_listens_on_loopback",
     [](Scene& scene) {
         scene.blog_is(Availability::Unhealthy, std::string(service::reason::only_local), true);
     },
     "app-loopback-only",
     {"127.0.0.1", "0.0.0.0"}},
    {"the_proxy_lacks_a_site",
     [](Scene& scene) { scene.blog().is_in_proxy = false; },
     "change-pending",
     {"2 of 3 sites up", "down          blog.example"}},
    {"the_only_backend_is_switched_off",
     [](Scene& scene) { scene.all_backends_are("home", "Target.Timeout"); },
     "machine-offline",
     {"0 of 3 sites up; 1 machine offline", "home is offline", "down          blog.example",
      "down          wiki.example"}},
    {"a_backend_is_suspected_before_it_is_declared_dead",
     [](Scene& scene) {
         scene.all_backends_are("home", "Target.Timeout");
         scene.situation.offline.clear();
         scene.situation.alive = 2;
     },
     "machine-offline",
     {"home is offline"}},
    {"only_the_node_of_a_backend_has_stopped",
     [](Scene& scene) { scene.all_backends_are("home", ""); },
     "node-not-running",
     {"3 of 3 sites up", "systemctl start scrimplb"}},
    {"a_backend_is_shut_down",
     [](Scene& scene) {
         for (const RouteRow& route : std::exchange(scene.routes.routes, {})) {
             scene.routes.vacant.push_back({.route = route,
                                            .last_backend = "home",
                                            .since = now - hour,
                                            .has_backend_left = true});
             scene.routes.vacant.back().route.upstreams.clear();
         }
         scene.situation.alive = 1;
     },
     "machine-left",
     {"0 of 3 sites up", "home", "scrimplb release blog"}},
    {"the_tunnel_of_a_balancer_is_down",
     [](Scene& scene) {
         scene.all_backends_are("home", "Target.Unreachable");
         for (RouteRow& route : scene.routes.routes) route.upstreams[0].is_tunnelled = true;
         scene.status.tunnel = {
             .endpoint = "203.0.113.5:51820",
             .problem = {&problems::tunnel_down, "", "The tunnel is down.", "Start it."}};
     },
     "tunnel-down",
     {"0 of 3 sites up", "The tunnel is down."}},
    {"the_line_of_a_home_is_down",
     [](Scene& scene) {
         scene.this_is_a_home({});
         scene.lose_the_balancer();
     },
     "no-balancer",
     {"0 of 1 site up", "vps", "UDP port 51820"}},
    {"the_tunnel_of_a_home_is_down",
     [](Scene& scene) {
         scene.this_is_a_home({});
         scene.lose_the_balancer();
         scene.status.tunnel->problem = {&problems::tunnel_down, "", "The tunnel is down.",
                                         "Start it."};
     },
     "tunnel-down",
     {"0 of 1 site up", "The tunnel is down."}},
    {"a_home_does_not_forward_to_a_device",
     [](Scene& scene) {
         scene.this_is_a_home({.device = "192.168.1.50"});
         scene.status.tunnel->problem = {&problems::ip_forwarding_off, "192.168.1.50:81",
                                         "IP forwarding is off.", "Turn it on."};
     },
     "ip-forwarding-off",
     {"0 of 1 site up", "down          blog.example"}},
    {"a_balancer_cannot_reach_a_device",
     [](Scene& scene) {
         scene.this_is_a_home({.device = "192.168.1.50"});
         scene.situation.own_faults = {
             {"vps",
              "blog",
              81,
              {&problems::app_timeout, "blog", "10.71.3.4:61000 does not respond."},
              "Target.Timeout"}};
     },
     "app-timeout",
     {"0 of 1 site up", "192.168.1.50:81", "vps"}}};

/// Twelve machines with thirty sites, all of which have requests.
Scene large_scene() {
    Scene scene;
    scene.routes.routes.clear();
    for (std::size_t i = 0; i < 30; ++i) {
        const std::string name = "site-" + std::to_string(i + 1);
        RouteRow route{
            .application = name, .listen_port = 443, .domains = {name + ".example"}, .upstreams{}};
        for (std::size_t k = 0; k <= i % 4; ++k) {
            const std::string node = std::to_string((i + k) % 12 + 1);
            const std::string endpoint = "10.0.0." + node + ":" + std::to_string(8000 + i);
            route.upstreams.push_back(healthy(("b" + node).c_str(), endpoint.c_str()));
        }
        const auto count = static_cast<std::uint32_t>(4000 / (i + 1));
        Scene::requests(route, 0, count, 0);
        for (std::size_t k = 0; k < proxy::traffic_steps; ++k) {
            route.traffic->steps[k].requests = count / 6 + static_cast<std::uint32_t>(k * 7 % 5);
        }
        scene.routes.routes.push_back(std::move(route));
    }
    return scene;
}

void record(const char* name, const Scene& scene) {
    testing::Test::RecordProperty(name, scene.answers());
}

TEST(Situations, are_named_with_cause_and_remedy_in_the_first_ten_lines) {
    ASSERT_GE(all_staged.size(), 30U);
    for (const Staged& staged : all_staged) {
        Scene scene;
        staged.happens(scene);
        scene.judge_all();
        const std::string text = scene.told();
        JsonWriter words;
        words.begin_list();
        for (const char* const each : staged.told) {
            EXPECT_NE(text.find(each), std::string::npos)
                << staged.name << ": '" << each << "' is not in\n"
                << text;
            words.value(each);
        }
        words.end_list();
        EXPECT_EQ(scene.is_degraded(), staged.is_fault) << staged.name;
        EXPECT_EQ(scene.codes(),
                  staged.code.empty() ? std::vector<std::string_view>() : std::vector{staged.code})
            << staged.name;
        EXPECT_EQ(text.find("61000"), std::string::npos) << text;
        EXPECT_EQ(text.find("10.71.0.1:9999"), std::string::npos) << text;
        RecordProperty(std::string(staged.name) + ".codes",
                       staged.code.empty() ? "[]" : "[" + json_string(staged.code) + "]");
        expect_one_judgement(scene, staged.name);
        record(staged.name, scene);
        RecordProperty(std::string(staged.name) + ".told", std::move(words).take());
    }
}

TEST(Situations, do_not_include_a_cluster_that_is_well) {
    Scene scene;
    scene.judge_all();
    EXPECT_TRUE(
        scene.told().starts_with("3 of 3 sites up\n\n"
                                 "up            blog.example\n"
                                 "up            shop.example\n"
                                 "up            wiki.example\n\n"));
    EXPECT_FALSE(scene.is_degraded());
    RecordProperty("page", std::string(dashboard_page().body));
}

TEST(Situations, of_a_large_cluster_begin_with_what_is_wrong) {
    Scene well = large_scene();
    well.judge_all();
    EXPECT_TRUE(well.told().starts_with("30 of 30 sites up\n"));
    record("large_and_well", well);

    Scene troubled = large_scene();
    for (const std::size_t i : {20U, 25U}) {
        UpstreamRow& upstream = troubled.routes.routes[i].upstreams[0];
        upstream.state = Availability::Unavailable;
        upstream.reason = "Target.ConnectionRefused";
        upstream.in_rotation = false;
        upstream.since = now - 180;
    }
    troubled.situation.offline = {{.name = "attic",
                                   .address = "10.0.0.40:9999",
                                   .role = service::Role::Backend,
                                   .since = now - 3 * hour,
                                   .served{}}};
    troubled.judge_all();
    EXPECT_TRUE(
        troubled.told().starts_with("29 of 30 sites up, 1 of them degraded; 1 machine offline\n\n"
                                    "down          site-21.example"))
        << troubled.told();
    record("large_and_troubled", troubled);
}

}  // namespace
}  // namespace scrimp::admin
