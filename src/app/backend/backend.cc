#include "app/backend/backend.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>

#include "admin/judgement/words.h"
#include "app/config/container_file.h"
#include "app/config/fields.h"
#include "base/machine.h"
#include "base/sorted.h"
#include "base/strings.h"
#include "problems/site_kinds.h"
#include "runtime/host/log.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "service/application/access_control.h"
#include "service/application/local.h"
#include "service/application/metadata.h"
#include "service/application/options_json.h"
#include "service/health/visitor_request.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// "'shop' (allow, hsts), 'web' (allow)".
template <class Ignored>
std::string list_of(const std::vector<service::Application>& applications, Ignored ignored) {
    std::vector<std::string> texts;
    for (const service::Application& application : applications) {
        std::string keys;
        for (const auto& key : ignored(*application.options)) {
            keys.append(keys.empty() ? "" : ", ").append(key);
        }
        if (!keys.empty()) texts.push_back("'" + application.name.text() + "' (" + keys + ")");
    }
    return texts.empty() ? "" : shortened_list(texts);
}

/// "does not serve 'shop' (allow), and ignores options of 'web' (hsts)"; empty if neither is so.
std::string shortfall_at(std::uint64_t level,
                         const std::vector<service::Application>& applications) {
    const std::string refused = list_of(applications, [level](const service::Options& options) {
        return service::refused_at_level(level, options);
    });
    const std::string ignored = list_of(applications, [level](const service::Options& options) {
        return service::ignored_at_level(level, options);
    });
    std::string text = refused.empty() ? "" : "does not serve " + refused;
    if (!ignored.empty())
        text += (text.empty() ? "" : ", and ") + ("ignores options of " + ignored);
    return text;
}

std::vector<service::Application> only_with_options(
    const std::vector<service::Application>& applications) {
    std::vector<service::Application> all = service::with_paths_apart(applications);
    std::erase_if(all, [](const service::Application& each) { return !each.options; });
    return all;
}

std::string shortfall_warning(const std::string& member, std::uint64_t level,
                              const std::string& shortfall) {
    return "the balancer " + printable(member) + " runs " +
           (level == 0 ? "the original Scrimp LB" : "an earlier version") + " and " + shortfall +
           "; install this version there";
}

}  // namespace

EarlierBalancers::EarlierBalancers(const std::vector<service::Application>& applications, Tell tell)
    : tell_(std::move(tell)) {
    set_applications(applications);
}

void EarlierBalancers::set_applications(const std::vector<service::Application>& applications) {
    const auto before = shortfalls_;
    const std::vector<service::Application> with_options = only_with_options(applications);
    for (std::size_t level = 0; level < shortfalls_.size(); ++level) {
        shortfalls_[level] = shortfall_at(level, with_options);
    }
    for (const auto& [member, level] : known_) {
        if (shortfalls_[level] != before[level]) report_balancer(member, level);
    }
}

void EarlierBalancers::handle_event(const swim::MemberEvent& event) {
    const swim::Profile& profile = *event.member.profile;
    const bool is_gone = event.change == swim::Change::Left || event.change == swim::Change::Failed;
    const auto announced = is_gone ? Result<service::Announcement>(service::Announcement{})
                                   : service::decode_metadata(profile.metadata);
    if (!announced || announced->role != service::Role::LoadBalancer ||
        announced->level >= service::balancer_level ||
        (announced->acknowledges && !announced->answers_calls)) {
        known_.erase(profile.name);
        return;
    }
    const auto known = known_.find(profile.name);
    if (known != known_.end() && known->second == announced->level) return;
    known_.insert_or_assign(profile.name, announced->level);
    report_balancer(profile.name, announced->level);
}

std::vector<std::string> EarlierBalancers::warnings(std::vector<service::Application> applications,
                                                    const service::DeliveryScope& scope) const {
    std::erase_if(applications, [&scope](const service::Application& each) {
        return !service::is_in_scope(each.name.text(), scope);
    });
    std::vector<std::string> lines;
    for (const auto& [member, level] : known_) {
        const std::string shortfall = shortfall_at(level, only_with_options(applications));
        if (!shortfall.empty()) lines.push_back(shortfall_warning(member, level, shortfall));
    }
    return lines;
}

void EarlierBalancers::report_balancer(const std::string& member, std::uint64_t level) const {
    if (!shortfalls_[level].empty())
        tell_(member, shortfall_warning(member, level, shortfalls_[level]));
}

namespace {

/// Log lines about one announcement or one start; an operator rarely changes more by hand.
constexpr std::size_t changes_told_max = 20;

/// How long a running backend waits with its announcement for the first checks of new applications.
/// A port that accepts connections does so within a millisecond.
constexpr Duration new_checks_longest = std::chrono::milliseconds{100};

/// The check of an application, at its device if it has one. Nothing while the device's name has no
/// address: balancers refuse the application then.
std::optional<service::Check> check_for(const service::Application& application,
                                        const Checks& checks, const DeviceNames& devices) {
    const service::Check* const given = check_of(checks, application);
    if (given == nullptr) return std::nullopt;
    service::Check check = *given;
    if (application.options->application_host.empty() || check.address) return check;
    check.address = devices.address_of(application);
    check.is_remote = true;
    return check.address ? std::optional(check) : std::nullopt;
}

/// Whether an application of `before` has another port or host in `after`.
bool has_moved_application(const std::vector<service::Application>& before,
                           const std::vector<service::Application>& after) {
    std::set<service::Name> names;
    std::set<std::string> instances;
    for (const service::Application& each : before) {
        names.insert(each.name);
        instances.insert(service::instance_name(each));
    }
    return std::ranges::any_of(after, [&](const service::Application& each) {
        return names.contains(each.name) && !instances.contains(service::instance_name(each));
    });
}

std::vector<std::string> application_names(const Config& config) {
    std::vector<std::string> names;
    for (const service::Application& application : config.applications) {
        names.push_back(application.name.text());
    }
    sort_and_deduplicate(names);
    return names;
}

std::string condition_text(const service::Condition& condition) {
    const std::string state(service::name_of(condition.state));
    return admin::is_failing_state(condition.state) ||
                   condition.reason.starts_with(service::reason::container)
               ? state + ": " + admin::reason_words(condition.reason)
               : state;
}

std::string named(const std::optional<std::string>& application) {
    return application ? "'" + *application + "'" : "every application";
}

std::string escaped_list(const std::vector<std::string>& names) {
    std::vector<std::string> shown;
    for (const std::string& name : names) shown.push_back(printable(name));
    return shortened_list(shown);
}

std::string progress_text(const service::DrainProgress& progress, const DrainConfig& drain) {
    std::string text;
    const auto add = [&text](const std::vector<std::string>& names, const std::string& before,
                             std::string_view after) {
        if (names.empty()) return;
        text += (text.empty() ? "" : "; ") + before + escaped_list(names) + std::string(after);
    };
    add(progress.waiting, "waiting for ", "");
    add(progress.silent, "waiting " + rough_text(drain.wait) + " for ",
        ", which cannot acknowledge");
    add(progress.acknowledged, "acknowledged by ", "");
    if (!text.empty()) return text;
    return "no balancer is known: waiting " + rough_text(drain.wait) + " for one";
}

}  // namespace

Backend::Backend(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
                 Callbacks callbacks)
    : loop_(loop),
      files_(files),
      callbacks_(std::move(callbacks)),
      drain_(config.drain),
      applications_(config.applications),
      checks_(config.checks),
      devices_(loop, [this] { handle_devices(); }),
      names_(application_names(config)),
      file_(config.state_dir, config.state_name()),
      // A balancer reports the same change as an event of the site.
      repeated_(loop,
                [this](runtime::LogLevel level, const std::string& line) {
                    runtime::log_event(level, line, is_balancer_ ? routine_event() : news_event());
                }),
      earlier_balancers_(applications_,
                         [this](const std::string& member, const std::string& line) {
                             // No application has a name with a space.
                             repeated_.report(runtime::now(), "balancer " + member,
                                              runtime::LogLevel::Warning, line);
                         }),
      health_(runtime::now(), runtime::kernel_seed()),
      driver_(loop, health_,
              [this](const service::ConditionChanged& change) { handle_change(change); }),
      draining_(runtime::now(), config.node_name),
      drain_timer_(loop,
                   [this](Instant now) {
                       draining_.handle_deadline(now);
                       run_actions();
                   }),
      known_timer_(loop, [this](Instant) { become_known(); }),
      is_balancer_(config.load_balancer),
      is_forwarded_to_(config.tunnel && !config.load_balancer),
      expects_balancers_(!config.load_balancer &&
                         (!config.providers.empty() || !config.state_dir.empty())) {
    const Instant now = runtime::now();
    OperatorSettings said = file_.load();
    weights_ = std::move(said.weights);
    std::size_t told = 0;
    for (const auto& [application, reason] : said.maintenance) {
        const auto which = application.empty() ? std::nullopt : std::optional(application);
        health_.set_maintenance(now, which, reason);
        if (++told > changes_told_max) continue;
        runtime::log_warning("maintenance: " + named(which) + " is out of service" +
                             (reason.empty() ? "" : " (" + reason + ")") +
                             ", as before the restart; end it: scrimplb maintenance off");
    }
    if (told > changes_told_max) {
        runtime::log_warning("maintenance: " + std::to_string(told - changes_told_max) +
                             " more like these");
    }
    driver_.set_passed([this](const std::string& subject, const service::CheckOutcome& outcome) {
        if (std::exchange(loopback_[subject], outcome.loopback) != outcome.loopback)
            announce_soon();
    });
    drains_ = std::move(said.drains);
    forget_drains([this, boot = current_boot()](const auto& which) {
        return boot.empty() || drains_.at(which.value_or("")) != boot || !must_serve(which);
    });
    for (const auto& [application, boot] : drains_) {
        const auto which = application.empty() ? std::nullopt : std::optional(application);
        health_.set_draining(now, which);
        runtime::log_warning("drain: " + named(which) +
                             " is drained, as before the restart; end it: scrimplb undrain");
    }
    devices_.set_applications(applications_);
    set_subjects();
}

void Backend::set_subjects() {
    std::vector<service::Subject> subjects;
    const std::vector<std::string> names = service::instance_names(applications_);
    subjects.reserve(names.size());
    auto found_before = std::exchange(loopback_, {});
    for (std::size_t i = 0; i < names.size(); ++i) {
        std::optional<service::Check> check = check_for(applications_[i], checks_, devices_);
        if (check && !check->address && (is_balancer_ || is_forwarded_to_)) {
            check->accepts_loopback = true;
            check->refuses_ipv6_loopback = is_forwarded_to_;
            loopback_.insert(found_before.extract(names[i]));
        }
        subjects.push_back({.application = names[i], .check = check});
        if (check && check->kind == service::CheckKind::Tcp &&
            check->port == applications_[i].application_port && has_requests(applications_[i])) {
            subjects.back().readiness = [this, i](const service::CheckOutcome& previous) {
                return readiness_check(applications_.at(i), previous);
            };
        }
    }
    driver_.call([&](Instant now, service::Health& health) { health.set_subjects(now, subjects); });
}

std::optional<service::Check> Backend::readiness_check(
    const service::Application& application, const service::CheckOutcome& previous) const {
    const auto connection = check_for(application, checks_, devices_);
    if (!connection) return std::nullopt;
    auto request = service::visitor_request(application, "scrimplb-health");
    const bool expects_response = has_responded(application);
    const bool ignores_get = !expects_response && (service::lacks_response(previous) ||
                                                   responds_.contains(instance_name(application)));
    if (!request || ignores_get) request = service::lasting_connection(*connection);
    request->statuses.push_back({501, 501});  // The application runs, and does not implement GET.
    request->address = connection->address;
    request->is_remote = connection->is_remote;
    // For a container, a connection that closes after the request would count as refused.
    if (request->kind == service::CheckKind::Http && expects_response)
        request->of_container = connection->of_container;
    request->accepts_loopback = !request->address && (is_balancer_ || is_forwarded_to_);
    request->refuses_ipv6_loopback = is_forwarded_to_;
    return request;
}

void Backend::handle_visit(const std::string& application, bool has_responded) {
    for (const service::Application& each : applications_) {
        if (equal_but_for_case(each.name.text(), application))
            responds_[instance_name(each)] |= has_responded;
    }
}

bool Backend::has_responded(const service::Application& application) const {
    const auto found = responds_.find(instance_name(application));
    return found != responds_.end() && found->second;
}

service::Application Backend::located(service::Application application) const {
    std::string host = devices_.announced_host(application);
    for (const std::string& subject :
         {service::instance_name(application), application.name.text()}) {
        const auto found = loopback_.find(subject);
        if (host.empty() && found != loopback_.end()) host = found->second;
    }
    if (host == application.options->application_host) return application;
    service::Options options = *application.options;
    const std::string& name = options.application_host;
    if (speaks_tls(application.protocol) && has_requests(application) && !name.empty() &&
        !parse_ip(name))
        options.tls_name = name + ":" + std::to_string(application.application_port);
    options.application_host = std::move(host);
    application.options = service::SharedOptions(std::move(options));
    return application;
}

std::set<std::string> Backend::local_names() const {
    std::set<std::string> names;
    for (const service::Application& each : applications_) {
        if (is_balancer_ && service::is_local(located(each))) names.insert(each.name.text());
    }
    return names;
}

void Backend::handle_devices() {
    if (stopping_) return;
    set_subjects();
    to_announce_ = true;
    announce();
}

bool Backend::is_any_unknown() const {
    return health_.any_unknown() || devices_.is_waiting();
}

void Backend::begin(const Endpoint& address, std::function<void()> known,
                    const std::optional<Endpoint>& local) {
    devices_.set_own_address(address);
    driver_.set_address(address, local.value_or(address));
    if (std::exchange(begun_, true)) return;
    known_ = std::move(known);
    driver_.call([](Instant now, service::Health& health) { health.begin(now); });
    if (!is_any_unknown()) return become_known();
    known_timer_.arm(runtime::now() + first_checks_longest);
}

void Backend::become_known() {
    known_timer_.arm(never);
    if (const auto known = std::exchange(known_, nullptr)) known();
}

void Backend::apply(const Config& config, std::function<void()> known) {
    // Balancers continue to use the old target until the new one is announced with the result of
    // its check, so visitors lose nothing by a longer wait.
    const Duration wait = has_moved_application(applications_, config.applications)
                              ? first_checks_longest
                              : new_checks_longest;
    drain_ = config.drain;
    applications_ = config.applications;
    auto visited = std::exchange(responds_, {});
    for (const service::Application& each : applications_)
        responds_.insert(visited.extract(instance_name(each)));
    names_ = application_names(config);
    earlier_balancers_.set_applications(applications_);
    checks_ = config.checks;
    devices_.set_applications(applications_);
    set_subjects();
    forget_drains([this](const auto& which) { return !must_serve(which); });
    cancel([this](const auto& which) { return !must_serve(which); },
           "is no longer configured here, so its drain has ended");
    if (known_ || !begun_ || !is_any_unknown()) return known();
    known_ = std::move(known);
    known_timer_.arm(runtime::now() + wait);
}

service::Conditions Backend::conditions(const std::optional<std::string>& subject) const {
    service::Conditions conditions;
    const std::map<std::string, service::Condition> known = health_.conditions();
    if (known.empty()) return conditions;
    const std::vector<std::string> names = service::instance_names(applications_);
    for (std::size_t i = 0; i < names.size(); ++i) {
        const auto found = known.find(names[i]);
        if (found == known.end() || (subject && !service::is_instance_of(names[i], *subject)))
            continue;
        const service::Application& application = applications_[i];
        conditions.push_back({application.name, found->second});
        if (names[i] == application.name.text()) continue;
        conditions.back().port = application.application_port;
        conditions.back().host = located(application).options->application_host;
    }
    return conditions;
}

service::Conditions Backend::announced_conditions() const {
    // A node that stops cannot report the end of a restart, so requests must not wait for it.
    if (!stopping_) return restarts_.marked(conditions());
    service::Conditions announced = conditions();
    if (!before_restart_) return announced;
    for (auto& [name, condition, port, host] : announced) {
        const service::Condition& before = condition_of(*before_restart_, name, port, host);
        if (before.state == service::Availability::Healthy &&
            condition.state == service::Availability::Draining) {
            condition.reason = service::reason::node_stopping;
        }
    }
    return announced;
}

void Backend::withdraw_for_restart(const std::string& application, Duration hold) {
    begin_restart(application, hold);
    driver_.call(
        [&](Instant now, service::Health& health) { health.set_draining(now, application); });
}

void Backend::end_restart(const std::string& application) {
    restarts_.end(application);
    announce_soon();
}

service::Delivery Backend::first_check(const std::optional<std::string>& application) const {
    if (to_announce_) return service::pending_delivery("The change has not been announced yet.");
    for (const service::NamedCondition& each : conditions()) {
        const std::string& name = each.application.text();
        if (each.condition.state == service::Availability::Initial &&
            name == application.value_or(name)) {
            return {
                service::Delivery::State::Pending,
                {&problems::app_starting, name, name + " has not passed its health check yet."}};
        }
    }
    return {};
}

void Backend::handle_change(const service::ConditionChanged& change) {
    if (++changes_ <= changes_told_max) {
        const std::string line = "health: '" + change.application + "' is " +
                                 condition_text(change.now) + ", was " +
                                 condition_text(change.before);
        repeated_.report(runtime::now(), change.application,
                         change.now.state == service::Availability::Unhealthy
                             ? runtime::LogLevel::Warning
                             : runtime::LogLevel::Info,
                         line);
    }
    announce_soon();
}

/// Many conditions may change at once; one announcement has them all.
void Backend::announce_soon() {
    if (std::exchange(to_announce_, true)) return;
    boost::asio::post(loop_, [this] { announce(); });
}

void Backend::announce() {
    const std::size_t changes = std::exchange(changes_, 0);
    if (changes > changes_told_max) {
        runtime::log_info("health: " + std::to_string(changes - changes_told_max) +
                          " more like these");
    }
    restarts_.handle_conditions(conditions());
    if (std::exchange(to_announce_, false)) callbacks_.announce();
    if (known_ && !is_any_unknown()) become_known();
}

void Backend::handle_announced(const Bytes& metadata) {
    draining_.set_announced(runtime::now(), service::digest_of(text_of(metadata)));
    run_actions();
}

void Backend::handle_event(const swim::MemberEvent& event) {
    expects_balancers_ = !is_balancer_;
    earlier_balancers_.handle_event(event);
    draining_.handle_event(runtime::now(), event);
    run_actions();
}

void Backend::handle_blackout() {
    draining_.handle_blackout(runtime::now());
    run_actions();
}

void Backend::handle_answer(const service::ServingAnswer& answer) {
    draining_.handle_answer(runtime::now(), answer);
    run_actions();
}

Result<void> Backend::withdraw(const std::optional<std::string>& application) {
    if (Result<void> serves = must_serve(application); !serves) return serves;
    driver_.call(
        [&](Instant now, service::Health& health) { health.set_draining(now, application); });
    announce();  // Before balancers are asked: the question is about this.
    return {};
}

void Backend::keep_drain(const std::optional<std::string>& application) {
    // The application may be restarting together with the node, which would miss its undrain.
    if (stopping_ || !must_serve(application)) return;
    if (drains_.emplace(application.value_or(""), current_boot()).second) save_drains();
}

void Backend::forget_drains(
    const std::function<bool(const std::optional<std::string>&)>& has_ended) {
    const auto is_over = [&](const auto& each) {
        return has_ended(each.first.empty() ? std::nullopt : std::optional(each.first));
    };
    if (std::erase_if(drains_, is_over) > 0) save_drains();
}

void Backend::save_drains() {
    keep("the drains have changed", [](const Result<std::string>& saved) {
        if (!saved) runtime::log_warning(saved.error().message);
    });
}

void Backend::drain(const std::optional<std::string>& application, Drained done,
                    Progress progress) {
    if (const Result<void> withdrawn = withdraw(application); !withdrawn) {
        return done(false, withdrawn.error().message);
    }
    // The last place is reserved for the drain at the end of this node.
    const bool may_wait = stopping_ || waiting_.size() + 1 < service::drains_max;
    const auto id = may_wait
                        ? draining_.begin(runtime::now(), {.timeout = drain_.timeout,
                                                           .wait = drain_.wait,
                                                           .expects_balancers = expects_balancers_})
                        : std::nullopt;
    if (!id) {
        return done(false,
                    named(application) +
                        " is draining, but too many commands are waiting for a drain already");
    }
    waiting_[*id] = {application, std::move(done), std::move(progress)};
    run_actions();
}

Result<void> Backend::resume(const std::optional<std::string>& application) {
    if (stopping_) return fail("this backend is about to exit, so its drain cannot be ended");
    if (Result<void> serves = must_serve(application); !serves) return serves;
    driver_.call(
        [&](Instant now, service::Health& health) { health.clear_draining(now, application); });
    const auto still = [&](const service::NamedCondition& each) {
        // A container that is stopping drains for a reason of its own.
        return application && each.condition.reason == service::reason::draining;
    };
    if (std::ranges::any_of(conditions(application), still)) {
        const std::string whole(service::application_of_instance(*application));
        return fail(named(application) + " is drained together with all other " +
                    (whole == *application ? "applications; end that drain: scrimplb undrain"
                                           : "targets; end that drain: scrimplb undrain " + whole));
    }
    const auto is_meant = [&](const std::optional<std::string>& which) {
        return !application || (which && service::is_instance_of(*which, *application));
    };
    forget_drains(is_meant);
    cancel(is_meant, "is not safe to stop: its drain was ended");
    return {};
}

void Backend::begin_to_stop(bool may_restart) {
    if (may_restart) before_restart_ = service::sorted_conditions(conditions());
    stopping_ = true;
    announce_soon();
    driver_.stop();
}

void Backend::cancel(const std::function<bool(const std::optional<std::string>&)>& ended,
                     const std::string& why) {
    std::vector<Waiting> told;
    std::erase_if(waiting_, [&](auto& each) {
        if (!ended(each.second.application)) return false;
        draining_.cancel(runtime::now(), each.first);
        told.push_back(std::move(each.second));
        return true;
    });
    run_actions();
    for (const Waiting& waiting : told) waiting.done(false, named(waiting.application) + " " + why);
}

void Backend::set_maintenance(bool on, const std::optional<std::string>& application,
                              const std::string& reason, const Said& said) {
    // Maintenance can still be ended for an application that has left the configuration.
    const bool is_set = health_.maintenance().contains(application.value_or(""));
    if (const Result<void> serves = must_serve(application); !serves && !is_set) {
        return said(tl::unexpected(serves.error()));
    }
    if (!on && application && health_.maintenance().contains("") && must_serve(application)) {
        return said(fail(named(application) +
                         " is in maintenance together with all other applications. To end that "
                         "maintenance, run `scrimplb maintenance off`"));
    }
    if (on && !is_set && health_.maintenance().size() >= maintenance_max) {
        return said(fail("maintenance is on for " + std::to_string(maintenance_max) +
                         " names already, some of which are no longer served here; end those "
                         "first: 'scrimplb maintenance off NAME'"));
    }
    driver_.call([&](Instant now, service::Health& health) {
        if (on) {
            health.set_maintenance(now, application,
                                   printable(reason, service::maintenance_words_max));
        } else {
            health.clear_maintenance(now, application);
        }
    });
    keep("maintenance of " + named(application) + " is " + (on ? "on" : "off"), said);
}

void Backend::set_weight(const std::string& application, std::optional<std::uint8_t> weight,
                         const Said& said) {
    const bool is_set = weights_.contains(application);
    if (const Result<void> serves = must_serve(application); !serves && !is_set) {
        return said(tl::unexpected(serves.error()));
    }
    if (!weight) {
        weights_.erase(application);
    } else if (is_set || weights_.size() < weights_max) {
        weights_[application] = *weight;
    } else {
        return said(
            fail("weights of " + std::to_string(weights_max) +
                 " applications are set already, some of which are no longer served here; reset "
                 "those first: 'scrimplb weight NAME default'"));
    }
    callbacks_.announce();
    keep("weight of " + named(application) + " is " +
             (weight ? std::to_string(*weight) : "as it is configured"),
         said);
}

void Backend::keep(const std::string& sentence, const Said& said) {
    file_.save(files_,
               {.maintenance = health_.maintenance(), .weights = weights_, .drains = drains_},
               sentence, said);
}

Result<void> Backend::must_serve(const std::optional<std::string>& application) const {
    if (!application || std::ranges::binary_search(names_, *application)) return {};
    if (service::application_of_instance(*application) != *application &&
        std::ranges::count(service::instance_names(applications_), *application) > 0)
        return {};
    const std::vector<std::string_view> known(names_.begin(), names_.end());
    const std::string meant = suggestion(*application, known);
    return fail("this backend serves no application '" +
                printable(*application, service::reason_bytes_max) + "'" +
                (meant.empty() ? "; run this on a machine that serves it" : meant));
}

void Backend::run_actions() {
    while (const std::optional<service::DrainAction> action = draining_.poll_action()) {
        std::visit(Overloaded{[this](const service::AskServing& ask) {
                                  callbacks_.ask(ask.member, ask.payload);
                              },
                              [this](const service::DrainProgress& progress) {
                                  const auto found = waiting_.find(progress.id);
                                  if (found == waiting_.end()) return;
                                  found->second.progress(progress_text(progress, drain_));
                              },
                              [this](const service::DrainEnded& end) { perform(end); }},
                   *action);
    }
    drain_timer_.arm(draining_.next_deadline());
}

void Backend::perform(const service::DrainEnded& end) {
    const auto ended = waiting_.extract(end.id);
    if (!ended) return;
    const Waiting& waiting = ended.mapped();
    const std::string what = named(waiting.application);
    std::string sentence;
    if (end.is_safe()) {
        sentence = "safe to stop " + what;
    } else if (end.met_nobody) {
        sentence = what + " drains, but no balancer was found in " + rough_text(drain_.wait) +
                   ": a balancer may still be sending requests";
    } else {
        sentence = what + " may still get requests from " + escaped_list(end.unheard) +
                   ", which did not answer in time";
    }
    if (!end.acknowledged.empty()) {
        sentence += "; acknowledged by " + escaped_list(end.acknowledged);
    }
    if (!end.waited_out.empty()) {
        sentence += "; " + rough_text(drain_.wait) + " passed for " + escaped_list(end.waited_out) +
                    ", which cannot acknowledge";
    }
    if (end.is_safe() && end.acknowledged.empty() && end.waited_out.empty() && !is_balancer_) {
        sentence += "; there is no balancer";
    }
    waiting.done(end.is_safe(), sentence);
}

}  // namespace scrimp::app
