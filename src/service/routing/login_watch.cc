#include "service/routing/login_watch.h"

#include <algorithm>
#include <utility>

#include "service/application/option_values.h"
#include "service/routing/places.h"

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
    if (!login) return {};
    std::vector<Application> sites;
    for (const std::string& path : paths_of(application)) {
        const bool is_open = std::ranges::any_of(login->open_paths, [&](const std::string& open) {
            return is_path_within(without_slash(path), without_slash(open));
        });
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

void visit_fields(StructFields& json, LoginAnswer& answer) {
    json.required("answered", answer.is_answered);
    json.required("admits", answer.admits);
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
    watched.pause = verdict == LoginVerdict::Refuses ? login_check_pauses.longest
                                                     : login_check_pauses.after(watched.pause);
    watched.due = now + watched.pause;
    if (verdict == LoginVerdict::Unknown) return false;
    const bool is_open = verdict == LoginVerdict::Admits;
    return std::exchange(watched.is_open, is_open) != is_open;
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

std::vector<Application> LoginWatch::open() const {
    std::vector<Application> sites;
    for (const auto& [site, watched] : sites_) {
        if (watched.is_open) sites.push_back(site);
    }
    return sites;
}

}  // namespace scrimp::service
