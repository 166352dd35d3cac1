#include "app/api/login_driver.h"

#include <algorithm>
#include <iterator>
#include <list>
#include <map>
#include <memory>
#include <utility>

#include "admin/judgement/site_problems.h"
#include "app/balancer/registry_driver.h"
#include "base/replace.h"
#include "plan/sites/test_request.h"
#include "runtime/drivers/health_driver.h"
#include "runtime/host/log.h"
#include "service/routing/registry.h"
#include "service/routing/site_logins.h"
#include "service/table/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

using service::LoginVerdict;

constexpr const char* login_topic = "login";
/// These two bound the connections that members can make a balancer open.
constexpr std::size_t login_questions_max = 32;
constexpr std::size_t login_backends_max = 8;

Json login_json(LoginVerdict verdict) {
    return struct_json(service::LoginAnswer{verdict != LoginVerdict::Unknown,
                                            verdict >= LoginVerdict::Admits,
                                            verdict == LoginVerdict::Closed});
}

LoginVerdict read_login_json(const Json* body) {
    const auto answer = read_answer<service::LoginAnswer>(body);
    if (!answer || !answer->is_answered) return LoginVerdict::Unknown;
    if (answer->is_closed) return LoginVerdict::Closed;
    return answer->admits ? LoginVerdict::Admits : LoginVerdict::Refuses;
}

}  // namespace

LoginDriver::LoginDriver(Parts parts)
    : parts_(std::move(parts)),
      update_(parts_.router.loop(), [this](Instant now) { update_sites(now); }),
      timer_(parts_.router.loop(), [this](Instant now) {
          watch_.handle_deadline(now);
          run_actions();
      }) {
    if (parts_.routes != nullptr) {
        parts_.calls.serve(login_topic, std::bind_front(&LoginDriver::answer_member, this));
    }
    parts_.router.get_later("/v1/login", [this](const admin::Request& request, const auto& reply) {
        const auto site = service::read_login_question(
            service::LoginQuestion(request.query.begin(), request.query.end()));
        if (!site) return reply->send(admin::problem(400, site.error().message));
        const auto respond = [reply](LoginVerdict verdict) {
            reply->send({.body = json_text(login_json(verdict)) + "\n"});
        };
        ask_balancers(*site, read_only_step(reply, respond));
    });
    touch();
}

void LoginDriver::update_sites(Instant now) {
    std::vector<service::Application> sites;
    const auto add = [&sites](const service::Application& application) {
        std::ranges::move(service::login_sites(application), std::back_inserter(sites));
    };
    if (parts_.routes != nullptr) {
        std::ranges::for_each(parts_.routes->registry().table().routes, add,
                              &service::Route::application);
    } else {
        std::ranges::for_each(parts_.own_applications(), add);
    }
    watch_.set_sites(now, sites);
    run_actions();
}

void LoginDriver::run_actions() {
    while (const auto next = watch_.poll_action()) {
        const Done done = std::bind_front(&LoginDriver::handle_verdict, this, *next);
        parts_.routes != nullptr ? ask_service("", *next, done) : ask_balancers(*next, done);
    }
    timer_.arm(watch_.next_deadline());
}

void LoginDriver::handle_verdict(const service::Application& site, LoginVerdict verdict) {
    if (parts_.routes != nullptr) {
        const bool is_allowed = verdict == LoginVerdict::Admits;
        const bool has_finding = parts_.routes->registry().facts().ledger.logins.contains(site);
        if (verdict != LoginVerdict::Unknown && is_allowed != has_finding) {
            parts_.routes->change([&](service::Registry* registry) {
                registry->update(runtime::now(), [&](service::RoutingFacts& facts) {
                    return note_login_check(facts.ledger.logins, site, is_allowed);
                });
            });
        }
        verdict = with_closure(site, verdict);
    }
    const bool is_news = watch_.handle_verdict(runtime::now(), site, verdict);
    timer_.arm(watch_.next_deadline());
    if (!is_news) return;
    if (verdict == LoginVerdict::Refuses) {
        runtime::log_info("the authentication service of " + site.domains.front().text() +
                          " rejects anonymous requests again");
    } else {
        runtime::log_warning(
            admin::open_login_problem({site, verdict == LoginVerdict::Closed}).text());
    }
    // The question makes the other balancers check the site now, instead of within a minute.
    if (parts_.routes != nullptr) ask_balancers(site, [](LoginVerdict) {});
    parts_.changed();
}

LoginVerdict LoginDriver::with_closure(const service::Application& site,
                                       LoginVerdict verdict) const {
    const service::LoginFindings& findings = parts_.routes->registry().facts().ledger.logins;
    const auto found = findings.find(site);
    const bool is_closed =
        found != findings.end() && found->second == service::LoginFinding::Closed;
    return is_closed && verdict != LoginVerdict::Refuses ? LoginVerdict::Closed : verdict;
}

void LoginDriver::answer_member(const std::string& member, const Json& body,
                                const runtime::PeerCalls::Reply& reply) {
    const auto site = service::read_login_object(body);
    if (!site || member.empty() || answering_ == login_questions_max)
        return reply(login_json(LoginVerdict::Unknown));
    ++answering_;
    ask_service(member == parts_.calls.self() ? "" : member, *site,
                [this, reply, site = *site](LoginVerdict verdict) {
                    --answering_;
                    watch_.handle_hint(runtime::now(), site, verdict);
                    timer_.arm(watch_.next_deadline());
                    reply(login_json(
                        verdict == LoginVerdict::Unknown ? verdict : with_closure(site, verdict)));
                });
}

void LoginDriver::ask_balancers(const service::Application& site, const Done& done) {
    std::map<std::string, Json> questions;
    for (const auto& [name, answers] : parts_.balancers.all()) {
        if (answers) questions[name] = service::login_question(site);
    }
    const auto verdict = std::make_shared<LoginVerdict>(LoginVerdict::Unknown);
    parts_.calls.call_all(
        questions, login_topic,
        [verdict](const std::string&, const Json* answer) {
            *verdict = std::max(*verdict, read_login_json(answer));
        },
        [verdict, done] { done(*verdict); },
        plan::anonymous_check_timeout + std::chrono::seconds{1});
}

void LoginDriver::ask_service(const std::string& member, const service::Application& site,
                              const Done& done) {
    const std::optional<service::Route> login = login_route(
        parts_.routes->registry().facts(), parts_.routes->registry().plan(), member, site);
    if (!login) return done(LoginVerdict::Unknown);
    // The operator's rules may check another path, or none.
    const std::vector<service::Application> checked = service::login_sites(login->application);
    if (checked.empty()) return done(LoginVerdict::Refuses);
    struct Requests {
        std::list<runtime::CheckRun> runs;
        std::size_t ended = 0;
        LoginVerdict verdict = LoginVerdict::Unknown;
    };
    const auto requests = std::make_shared<Requests>();
    const auto take = [requests, done](const service::CheckOutcome& outcome) {
        requests->verdict =
            std::max(requests->verdict, service::login_verdict(outcome.well, outcome.reason));
        if (++requests->ended < requests->runs.size()) return;
        const auto ended = std::move(requests->runs);  // They hold this function.
        done(requests->verdict);
    };
    const proxy::RenderOptions& web = parts_.live.config().load_balancer_config.render;
    service::Check check = plan::anonymous_check(checked.front(), web);
    if (login->login_tls) {
        check.tls = true;
        check.host = login->login_tls->host;
        check.tls_name = login->login_tls->tls_name;
        if (login->login_tls->verifies) check.ca_file = web.backend_ca_path;
    }
    for (const service::Upstream& upstream : login->upstreams) {
        if (requests->runs.size() == login_backends_max) break;
        check.port = upstream.endpoint.port;
        requests->runs.emplace_back(parts_.router.loop(), check, upstream.endpoint, take);
    }
}

}  // namespace scrimp::app
