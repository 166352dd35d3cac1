#include "app/api/records_driver.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "app/cluster/log_text.h"
#include "service/routing/site_records.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

using Kind = service::Decision::Kind;

constexpr const char* records_topic = "records";
constexpr const char* news_topic = "news";

/// A member that has just been met may not know this node yet, and cannot answer then.
constexpr int fetch_attempts = 4;
constexpr std::size_t first_members_asked = 3;
/// Anybody can say that a member has news.
constexpr int fetches_open_max = 3;
constexpr std::size_t told_at_once = 8;
constexpr Duration news_pause = std::chrono::milliseconds{200};
constexpr Duration fetch_again_after = std::chrono::minutes{1};
/// For a peer's fetch and the rollout that follows it.
constexpr Duration spread_longest = std::chrono::seconds{10};
constexpr std::size_t refused_subjects_max = 1000;
/// A node may notice a failure so much later than the operator who gives the machine up.
constexpr std::int64_t detection_seconds = 60;

/// Reads a balancer's answer to news about `subject`; null if it gave none.
service::Delivery delivery_of_records(const std::string& balancer, const std::string& subject,
                                      const Json* body) {
    using enum service::Delivery::State;
    if (body == nullptr) return {Silent, balancer + " has not confirmed it yet"};
    if (std::ranges::count(texts_at(*body, "refused", refused_subjects_max),
                           lower(subject.substr(0, subject.find('/')))) > 0) {
        return {Refused, "admission or permits on " + balancer +
                             " do not allow it from this node: repeat the command there"};
    }
    // Earlier versions answer only once they serve it.
    return service::delivery_at(balancer,
                                service::read_delivery(*body).value_or(service::Delivery{}));
}

}  // namespace

RecordsDriver::RecordsDriver(boost::asio::io_context& loop, const Parts& parts,
                             const std::vector<service::Decision>& remembered)
    : parts_(parts),
      news_timer_(loop, [this](Instant) { tell_others(); }),
      fetch_timer_(loop, [this](Instant now) {
          for (const auto& [name, answers] : parts_.balancers.all()) {
              if (answers && name != parts_.calls.self()) fetch(name, 1);
          }
          fetch_timer_.arm(now + fetch_again_after);
      }) {
    (void)decisions_.merge(runtime::unix_seconds(), remembered);
    apply_decisions();
    parts_.calls.serve(records_topic,
                       [this](const std::string& from, const Json&, const auto& reply) {
                           if (parts_.calls.members().contains(from)) reply(records_for(from));
                       });
    parts_.calls.serve(news_topic,
                       [this](const std::string& from, const Json& body, const auto& reply) {
                           handle_news(from, flag_at(body, "wants-delivery"), reply);
                       });
    if (parts_.balancer != nullptr) fetch_timer_.arm(runtime::now() + fetch_again_after);
}

void RecordsDriver::handle_event(const swim::MemberEvent& event, bool is_new_balancer) {
    const swim::Profile& profile = *event.member.profile;
    const std::string name = shown(profile.name);
    if (event.change == swim::Change::Left || event.change == swim::Change::Failed) {
        // A node that is away now would otherwise take the machine for offline.
        if (event.change == swim::Change::Left && parts_.balancer != nullptr) {
            decisions_.decide(runtime::unix_seconds(), {.kind = Kind::Left, .target = {name}});
            parts_.file.save(decisions_.all());
        }
        return;
    }
    if (is_new_balancer) fetch(profile.name, fetch_attempts);
    if (event.change != swim::Change::Joined) return;
    if (decisions_.handle_joined(runtime::unix_seconds(), name)) {
        parts_.file.save(decisions_.all());
        apply_decisions();
    }
    if (!parts_.calls.members().contains(profile.name)) return;
    const bool is_backend = !parts_.balancers.all().contains(profile.name);
    if (is_backend && parts_.offline.misses_any() && met_++ < first_members_asked) {
        fetch(profile.name, fetch_attempts);
    }
}

void RecordsDriver::touch() {
    const std::uint64_t revision = parts_.balancer->registry().records_revision();
    if (std::exchange(told_revision_, revision) == revision) return;
    if (untold_.empty()) news_timer_.arm(runtime::now() + news_pause);
    for (const auto& [name, answers] : parts_.balancers.all()) {
        if (answers && name != parts_.calls.self()) untold_.insert(name);
    }
}

void RecordsDriver::tell_others() {
    for (std::size_t i = 0; i < told_at_once && !untold_.empty(); ++i) {
        parts_.calls.call(untold_.extract(untold_.begin()).value(), news_topic, {});
    }
    if (!untold_.empty()) news_timer_.arm(runtime::now() + news_pause);
}

void RecordsDriver::decide(const service::Decision& decision) {
    decisions_.decide(runtime::unix_seconds(), decision);
    parts_.file.save(decisions_.all());
    apply_decisions();
    if (decision.kind != Kind::Forgotten) return;
    for (const std::string& member : parts_.calls.members()) {
        if (!parts_.balancers.all().contains(member)) untold_.insert(member);
    }
    tell_others();
}

service::DeliveryReader RecordsDriver::spread(const std::string& subject,
                                              service::Delivery::State of_earlier) {
    const auto all = std::make_shared<std::vector<service::Delivery>>();
    for (const auto& [balancer, answers] : parts_.balancers.all()) {
        if (!answers) {
            all->push_back({of_earlier, shown(balancer) +
                                            " runs an earlier version: repeat the command there"});
        } else if (balancer != parts_.calls.self()) {
            const auto answered = [all, at = all->size(), name = balancer,
                                   subject](const Json* body) {
                (*all)[at] = delivery_of_records(name, subject, body);
            };
            all->push_back({service::Delivery::State::Pending, balancer + " has not answered"});
            parts_.calls.call(balancer, news_topic, {{"wants-delivery", true}}, answered,
                              spread_longest);
        }
    }
    return [all] { return service::combined(*all); };
}

void RecordsDriver::handle_news(const std::string& from, bool wants_delivery,
                                const runtime::PeerCalls::Reply& reply) {
    if (!parts_.calls.members().contains(from)) return;
    fetch(from, 2, [this, wants_delivery, reply](const std::set<std::string>* refused) {
        if (refused == nullptr) return;
        const auto answer = [wants_delivery, reply,
                             refused = *refused](const service::Delivery& delivery) {
            Json body{{"refused", refused}};
            service::write_delivery(body, delivery);
            // Earlier versions take any answer for a confirmation.
            if (wants_delivery || delivery.is_served()) reply(body);
        };
        parts_.balancer == nullptr ? answer({}) : parts_.balancer->when_settled(answer);
    });
}

void RecordsDriver::fetch(const std::string& member, int attempts, const Fetched& done) {
    if (open_[member] >= fetches_open_max) return;
    ++open_[member];
    parts_.calls.call(member, records_topic, {}, [=, this](const Json* body) {
        if (--open_[member] == 0) open_.erase(member);
        if (body == nullptr && attempts > 1 && parts_.calls.members().contains(member)) {
            return fetch(member, attempts - 1, done);
        }
        const auto refused = body == nullptr ? std::set<std::string>() : take(member, *body);
        if (done) done(body == nullptr ? nullptr : &refused);
    });
}

Json RecordsDriver::records_for(const std::string& member) const {
    Json body = Json::object();
    std::vector<service::Decision> decisions = decisions_.all();
    if (parts_.balancer != nullptr && parts_.balancers.answers(member)) {
        service::write_site_records(body, parts_.balancer->registry().memory().records);
    } else {
        std::erase_if(decisions, [](const auto& each) { return each.kind == Kind::Maintenance; });
    }
    service::write_decisions(body, decisions);
    return body;
}

std::set<std::string> RecordsDriver::take(const std::string& member, const Json& body) {
    std::set<std::string> refused;
    Balancer* const balancer = parts_.balancers.answers(member) ? parts_.balancer : nullptr;
    if (balancer != nullptr) {
        for (const service::Application& site :
             balancer->handle_records(member, service::read_site_records(body))) {
            if (refused.size() + 2 > refused_subjects_max / 2) break;
            refused.insert({site.name.folded(), site.domains.front().text()});
        }
    }
    std::vector<service::Decision> decisions = service::read_decisions(body);
    std::erase_if(decisions, [&](const service::Decision& each) {
        if (each.kind != Kind::Maintenance) return false;
        if (balancer != nullptr && balancer->may_take_out(member, each.target)) return false;
        if (refused.size() < refused_subjects_max) refused.insert(lower(each.target.member_name));
        return true;
    });
    const std::vector<service::Decision> news =
        decisions_.merge(runtime::unix_seconds(), decisions);
    if (news.empty()) return refused;
    for (const service::Decision& each : news) {
        if (each.kind == Kind::Maintenance) balancer->take_maintenance(each);
    }
    parts_.file.save(decisions_.all());
    apply_decisions();
    return refused;
}

void RecordsDriver::apply_decisions() {
    std::map<std::string, std::int64_t> forgotten = decisions_.machines(Kind::Forgotten);
    for (auto& [name, at] : forgotten) at += detection_seconds;
    if (parts_.balancer != nullptr) parts_.balancer->set_forgotten(forgotten);
    for (const auto& [name, at] : decisions_.machines(Kind::Left)) {
        forgotten[name] = std::max(forgotten[name], at);
    }
    parts_.offline.set_gone(std::move(forgotten));
}

}  // namespace scrimp::app
