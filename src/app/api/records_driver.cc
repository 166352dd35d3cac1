#include "app/api/records_driver.h"

#include <memory>
#include <utility>

#include <fmt/format.h>

#include "app/cluster/log_text.h"
#include "problems/catalogue.h"
#include "problems/site_kinds.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* records_topic = "records";
constexpr const char* news_topic = "news";

/// For a peer's fetch and the rollout that follows it.
constexpr Duration spread_longest = std::chrono::seconds{10};

service::Delivery delivery_to_older(const std::string& balancer, service::Delivery::State state) {
    if (state == service::Delivery::State::Served) {
        return {.note = balancer + " runs an earlier version: repeat the command there"};
    }
    return {state,
            {&problems::unclassified, balancer,
             balancer + " runs an earlier version, which cannot receive this change.",
             "Repeat the command on " + balancer + "."}};
}

}  // namespace

RecordsDriver::RecordsDriver(boost::asio::io_context& loop, const Parts& parts,
                             const std::vector<service::Decision>& remembered)
    : parts_(parts),
      sync_(runtime::now(), parts.calls.self(), parts.balancers, parts.calls.members()),
      changes_timer_(loop, [this](Instant) { changes_listener_(); }),
      timer_(loop, [this](Instant now) {
          sync_.handle_deadline(now);
          run_actions();
      }) {
    sync_.restore(runtime::unix_seconds(), remembered);
    apply_decisions();
    parts_.calls.serve(
        records_topic, [this](const auto& from, const Json& request, const auto& reply) {
            if (!parts_.calls.members().contains(from)) return;
            reply(sync_.records_for(
                from, parts_.routes == nullptr ? nullptr : &parts_.routes->registry(), request));
            sync_.handle_request(from);
            run_actions();
        });
    parts_.calls.serve(news_topic, [this](const auto& from, const Json&, const auto& reply) {
        if (const auto number = sync_.handle_news(from)) {
            senders_.emplace(*number, reply);
        }
        run_actions();
    });
    timer_.arm(sync_.next_deadline());
}

void RecordsDriver::handle_event(const swim::MemberEvent& event, bool is_new_balancer) {
    sync_.handle_event(runtime::unix_seconds(), event, is_new_balancer,
                       parts_.offline.misses_any());
    run_actions();
}

void RecordsDriver::touch() {
    sync_.handle_revision(runtime::now(), parts_.routes->registry().facts().ledger.revision());
    notice_changes();
    timer_.arm(sync_.next_deadline());
}

void RecordsDriver::decide(const service::Decision& decision) {
    sync_.decide(runtime::now(), runtime::unix_seconds(), decision);
    run_actions();
}

service::DeliveryReader RecordsDriver::spread(const std::string& subject,
                                              service::Delivery::State of_earlier) {
    const auto all = std::make_shared<std::vector<service::Delivery>>();
    for (const auto& [balancer, answers] : parts_.balancers.all()) {
        if (!answers) {
            all->push_back(delivery_to_older(shown(balancer), of_earlier));
        } else if (balancer != parts_.calls.self()) {
            const auto answered = [all, at = all->size(), name = balancer,
                                   subject](const Json* body) {
                (*all)[at] = service::delivery_of_news(name, subject,
                                                       read_answer<service::NewsAnswer>(body));
            };
            all->push_back(service::pending_delivery(balancer + " has not responded yet."));
            parts_.calls.call(balancer, news_topic, Json::object(), answered, spread_longest);
        }
    }
    return [all] { return service::combined(*all); };
}

const service::SiteMemory& RecordsDriver::changes() const {
    return sync_.changes(parts_.routes == nullptr ? nullptr : &parts_.routes->registry());
}

void RecordsDriver::add_changes(std::span<const service::OptionChange> changes) {
    if (changes.empty()) return;
    const auto add = [&](service::Registry* registry) {
        sync_.add_changes(runtime::now(), changes, registry);
    };
    parts_.routes == nullptr ? add(nullptr) : parts_.routes->change(add);
    notice_changes();
}

void RecordsDriver::set_applications(std::span<const service::Application> applications) {
    sync_.set_applications(applications);
    run_actions();
}

void RecordsDriver::refresh(std::span<const service::SiteKey> planned, std::function<void()> done) {
    sync_.add_hosts(planned);
    std::set<std::uint64_t> fetches = sync_.fetch_from_balancers();
    if (fetches.empty()) return done();
    refreshes_.push_back({std::move(fetches), std::move(done)});
    run_actions();
}

void RecordsDriver::notice_changes() {
    const std::uint64_t hash = changes().changes_hash();
    if (std::exchange(changes_hash_, hash) != hash) changes_timer_.arm(runtime::now());
}

std::vector<Problem> RecordsDriver::differing_balancers() const {
    std::vector<Problem> found;
    for (const auto& [peer, guards] : sync_.peer_guards()) {
        const auto differing = service::differing_guards(
            service::balancer_guards(parts_.routes->registry().facts().settings.policy), guards);
        if (differing.empty()) continue;
        found.push_back({&problems::balancers_differ, peer,
                         fmt::format("This balancer and {} have different guards: {}.", peer,
                                     shortened_list(differing)),
                         "Set the same guards in `load-balancer-config.applications` on both, then "
                         "run `scrimplb reload`."});
    }
    return found;
}

void RecordsDriver::run_actions() {
    while (const auto action = sync_.poll_action()) {
        std::visit([this](const auto& each) { run(each); }, *action);
    }
    notice_changes();
    timer_.arm(sync_.next_deadline());
}

void RecordsDriver::run(const service::FetchRecords& fetch) {
    parts_.calls.call(
        fetch.member, records_topic, sync_.request(), [this, fetch](const Json* body) {
            const auto take = [&](service::Registry* registry) {
                sync_.handle_answer(runtime::now(), runtime::unix_seconds(), fetch, body, registry);
            };
            parts_.routes == nullptr ? take(nullptr) : parts_.routes->change(take);
            run_actions();
        });
}

void RecordsDriver::run(const service::SendNews& news) {
    parts_.calls.call(news.member, news_topic, {});
}

void RecordsDriver::run(const service::FetchEnded& end) {
    for (Refresh& each : std::exchange(refreshes_, {})) {
        each.fetches.erase(end.number);
        each.fetches.empty() ? each.done() : refreshes_.push_back(std::move(each));
    }
    const auto waiting = senders_.extract(end.number);
    if (waiting.empty() || !end.refused) return;
    const auto answer = [reply = waiting.mapped(),
                         refused = *end.refused](const service::Delivery& delivery) {
        reply(struct_json(service::NewsAnswer{refused, delivery}));
    };
    parts_.routes == nullptr ? answer({}) : parts_.deliveries->when_settled(answer);
}

void RecordsDriver::run(const service::DecisionsChanged& change) {
    for (const service::Decision& each : change.relayed_maintenance) {
        parts_.routes->take_maintenance(each);
    }
    parts_.file.save(sync_.decisions().all());
    apply_decisions();
}

void RecordsDriver::apply_decisions() {
    if (parts_.routes != nullptr) parts_.routes->set_forgotten(sync_.forgotten());
    parts_.offline.set_gone(sync_.gone());
}

}  // namespace scrimp::app
