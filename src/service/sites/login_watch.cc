#include "service/sites/login_watch.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/ascii.h"
#include "service/application/conditions.h"
#include "service/application/option_values.h"
#include "service/table/places.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

Application login_site(const Name& name, std::uint16_t port, const Domain& domain,
                       const std::string& path, const ForwardAuth& login) {
    Options options;
    options.paths = {path};
    options.forward_auth = ForwardAuth{login.application, login.path};
    return {.name = name,
            .listen_port = port,
            .application_port = port,
            .domains = {domain},
            .options = SharedOptions(std::move(options))};
}

}  // namespace

std::vector<Application> login_sites(const Application& application) {
    const auto& login = application.options->forward_auth;
    const std::string& checked = application.options->auth_check;
    if (!login || checked == auth_check_off) return {};
    std::vector<Application> sites;
    for (const std::string& path :
         checked.empty() ? paths_of(application) : std::span(&checked, 1)) {
        const auto contains_path = [&path](const std::string& open) {
            return is_path_within(without_slash(path), without_slash(open));
        };
        const bool is_open =
            std::ranges::any_of(login->open_paths, contains_path) && checked.empty();
        for (const Domain& domain : application.domains) {
            if (is_open || sites.size() == login_sites_max) break;
            sites.push_back(
                login_site(application.name, application.listen_port, domain, path, *login));
        }
    }
    return sites;
}

LoginQuestion login_question(const Application& site) {
    return {{"application", site.name.text()},
            {"domain", site.domains.front().text()},
            {"port", std::to_string(site.listen_port)},
            {"path", paths_of(site).front()},
            {"service", site.options->forward_auth->application},
            {"service_path", site.options->forward_auth->path}};
}

Result<Application> read_login_question(LoginQuestion question) {
    question.insert({{"port", "443"}, {"path", "/"}, {"service_path", "/"}});
    std::string fault;
    const auto read = [&](const std::string& key, const auto& parse) {
        auto value = parse(question[key]);
        if (!value && fault.empty()) fault = key + ": " + value.error().message;
        return value;
    };
    const auto name = read("application", Name::parse);
    const auto domain = read("domain", Domain::parse);
    const auto port = read("port", [](std::string_view text) { return parse_port(text); });
    const auto path = read("path", parse_path);
    const auto service = read("service", Name::parse);
    const auto service_path = read("service_path", parse_redirect_target);
    if (!fault.empty()) return fail(fault);
    if (!service_path->starts_with('/')) return fail("service_path: must begin with '/'");
    return login_site(*name, *port, *domain, *path, {service->folded(), *service_path});
}

Result<Application> read_login_object(const Json& object) {
    LoginQuestion question;
    for (const auto& [key, value] : object.items()) question[key] = plain_text_of(value);
    return read_login_question(std::move(question));
}

LoginVerdict login_verdict(bool is_allowed, std::string_view failure) {
    if (is_allowed) return LoginVerdict::Admits;
    if (!failure.starts_with(reason::code_mismatch)) return LoginVerdict::Unknown;
    const int status = ascii::parse_integer<int>(words_of_reason(failure)).value_or(0);
    const bool is_overloaded = status == 408 || status == 429;
    return status >= 300 && status < 500 && !is_overloaded ? LoginVerdict::Refuses
                                                           : LoginVerdict::Unknown;
}

void visit_fields(StructFields& json, LoginAnswer& answer) {
    json.required("answered", answer.is_answered);
    json.required("admits", answer.admits);
    json.unless_empty("closed", answer.is_closed);
}

void LoginWatch::set_sites(Instant now, const std::vector<Application>& sites) {
    advance(latest_, now);
    const std::map<Application, Watched> before = std::exchange(sites_, {});
    for (const Application& site : sites) {
        const auto known = before.find(site);
        sites_.emplace(site, known == before.end() ? Watched{.due = now} : known->second);
    }
}

bool LoginWatch::handle_verdict(Instant now, const Application& site, LoginVerdict verdict) {
    advance(latest_, now);
    --running_;
    const auto known = sites_.find(site);
    if (known == sites_.end()) return false;
    Watched& watched = known->second;
    const bool is_news =
        verdict != LoginVerdict::Unknown && std::exchange(watched.verdict, verdict) != verdict;
    const bool refuses = verdict == LoginVerdict::Refuses;
    watched.pause = refuses ? Duration::zero() : login_check_pauses.after(watched.pause);
    watched.due = now + (refuses ? login_check_interval : watched.pause);
    return is_news;
}

void LoginWatch::handle_hint(Instant now, const Application& site, LoginVerdict verdict) {
    advance(latest_, now);
    const auto known = sites_.find(site);
    if (known == sites_.end() || known->second.due == never || verdict == LoginVerdict::Unknown)
        return;
    if ((verdict == LoginVerdict::Refuses) != (known->second.verdict == LoginVerdict::Refuses))
        known->second.due = now;
}

void LoginWatch::handle_deadline(Instant now) {
    advance(latest_, now);
}

std::optional<Application> LoginWatch::poll_action() {
    const Instant due = next_deadline();
    if (due > latest_) return std::nullopt;
    const auto next =
        std::ranges::find(sites_, due, [](const auto& each) { return each.second.due; });
    next->second.due = never;
    ++running_;
    return next->first;
}

Instant LoginWatch::next_deadline() const {
    Instant next = never;
    if (running_ == login_checks_at_once) return next;
    for (const auto& [site, watched] : sites_) next = std::min(next, watched.due);
    return next;
}

std::vector<OpenLogin> LoginWatch::open() const {
    std::vector<OpenLogin> sites;
    for (const auto& [site, watched] : sites_) {
        if (watched.verdict != LoginVerdict::Refuses)
            sites.push_back({site, watched.verdict == LoginVerdict::Closed});
    }
    return sites;
}

}  // namespace scrimp::service
