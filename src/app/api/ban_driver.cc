#include "app/api/ban_driver.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "app/balancer/balancer.h"
#include "app/tunnel/tunnel_driver.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* ban_change_topic = "ban";
constexpr const char* ban_records_topic = "bans";
/// A balancer responds to a change once it is in effect, which may take a reload.
constexpr Duration ban_change_timeout = std::chrono::seconds{45};
/// This is shorter than the time for which the command line waits.
constexpr Duration ban_fetch_timeout = std::chrono::seconds{8};
/// A peer responds only once it has heard that this node has joined.
constexpr Duration ban_fetch_delay = std::chrono::seconds{1};
constexpr Duration ban_fetch_interval = std::chrono::minutes{1};

constexpr const char* no_ban_keeper =
    "This node is not connected to a balancer that knows bans. Run `scrimplb status` to see why.";

Json ban_rejection(const std::string& sentence) {
    return struct_json(service::BanResponse{.detail = sentence});
}

Json stored_ban_response(bool is_done, const std::string& sentence) {
    return struct_json(service::BanResponse{true, is_done, sentence});
}

Json ban_not_in_effect(const std::string& reason) {
    return stored_ban_response(false, "the change is stored, but not in effect. " + reason);
}

std::string with_full_stop(const std::string& sentence) {
    return sentence.ends_with('.') ? sentence : sentence + ".";
}

/// The sentence of a failure names the balancer.
service::BanResponse read_ban_response(const std::string& balancer, const Json* body) {
    auto response = read_answer<service::BanResponse>(body);
    if (!response)
        return {.detail = printable(balancer) + " does not respond, but may have made the change"};
    response->detail =
        (response->is_done ? "" : printable(balancer) + ": ") + printable_message(response->detail);
    return *std::move(response);
}

void reply_when_applied(Balancer& balancer, const std::string& sentence,
                        const runtime::PeerCalls::Reply& reply) {
    if (const Duration delay = balancer.bans().delay(); delay > Duration()) {
        return reply(stored_ban_response(
            true, fmt::format("{}. Because of many recent changes, this takes effect in {} s",
                              sentence, std::chrono::ceil<std::chrono::seconds>(delay).count())));
    }
    balancer.deliveries().when_settled([&balancer, reply, sentence](const auto& delivery) {
        // A refusal concerns an application, and the bans apply without it.
        if (!delivery.is_served() && delivery.state != service::Delivery::State::Refused)
            return reply(ban_not_in_effect(delivery.problem.text()));
        balancer.bans().addresses().when_disconnected(
            [reply, sentence] { reply(stored_ban_response(true, sentence)); });
    });
}

/// The routing table takes over a ban that has no file, but it cannot lift a ban that has one.
void reply_when_stored(Balancer& balancer, const std::string& sentence, bool lifts,
                       const runtime::PeerCalls::Reply& reply) {
    balancer.bans().addresses().when_stored(
        [&balancer, sentence, lifts, reply](const Result<void>& stored) {
            if (stored || !lifts) return reply_when_applied(balancer, sentence, reply);
            reply(ban_not_in_effect(stored.error().message));
        });
}

}  // namespace

BanDriver::BanDriver(Parts parts)
    : parts_(std::move(parts)),
      timer_(parts_.router.loop(), [this](Instant now) { fetch_all(now); }) {
    parts_.router.get_later("/v1/bans", std::bind_front(&BanDriver::handle_listing, this));
    for (const bool lifts : {false, true}) {
        parts_.router.post(lifts ? "/v1/unban" : "/v1/ban",
                           [this, lifts](const admin::Request& request, const Reply& reply) {
                               handle_command(request, reply, lifts);
                           });
    }
    if (parts_.sources.balancer == nullptr) return;
    parts_.sources.balancer->bans().set_members([this] { return member_networks(); });
    parts_.calls.serve(ban_change_topic, std::bind_front(&BanDriver::handle_change_call, this));
    parts_.calls.serve(ban_records_topic, [this](const auto&, const Json& body, const auto& reply) {
        if (const auto known = read_struct<service::BanRecords>(body)) reply(records_after(*known));
    });
    fetch_soon();
}

void BanDriver::fetch_soon() {
    if (parts_.sources.balancer != nullptr) timer_.arm(runtime::now() + ban_fetch_delay);
}

void BanDriver::fetch_all(Instant now) {
    timer_.arm(now + (parts_.sources.session() == nullptr ? ban_fetch_delay : ban_fetch_interval));
    for (const std::string& each : parts_.balancers.answering()) {
        if (each != parts_.calls.self()) fetch_from(each);
    }
}

void BanDriver::fetch_from(const std::string& balancer) {
    const auto take = [this, balancer](const Json* body) {
        const auto records = read_answer<service::BanRecords>(body);
        if (!records) return fetch_soon();
        if (!is_trusted(balancer)) return;
        fetched_[balancer] = {records->run, records->revision};
        parts_.sources.balancer->bans().merge(records->bans);
    };
    parts_.calls.call(balancer, ban_records_topic, struct_json(fetched_[balancer]), take,
                      ban_fetch_timeout);
}

/// A ban affects every site, so it takes a member that may serve every site.
bool BanDriver::is_trusted(const std::string& member) const {
    const service::Members& members = parts_.sources.balancer->registry().members();
    const service::AnnouncedBackend* const known = members.find(member);
    return member == parts_.calls.self() ||
           (known != nullptr && members.admission_of(member, *known).allows_all());
}

std::vector<service::ProtectedNetwork> BanDriver::member_networks() const {
    std::vector<service::ProtectedNetwork> networks;
    if (parts_.sources.session() == nullptr) return networks;
    for (const swim::Member& member : parts_.sources.session()->members()) {
        const Endpoint& address = member.profile->endpoint;
        const std::string role = "the address of the member " + printable(member.profile->name);
        networks.push_back({network_of_one(address), role});
        if (const TunnelDriver* const tunnel = parts_.sources.tunnel)
            networks.push_back({network_of_one(tunnel->entrance_of(address)), role});
    }
    return networks;
}

std::string BanDriver::late_balancers_note() const {
    std::string note;
    for (const auto& [name, answers] : parts_.balancers.all()) {
        if (!answers) {
            note +=
                fmt::format(" {} applies this only after it has been upgraded.", printable(name));
        }
    }
    for (const admin::OfflineRow& each : parts_.absent_balancers()) {
        note +=
            fmt::format(" {} is offline, and applies this when it is back.", printable(each.name));
    }
    return note;
}

void BanDriver::handle_listing(const admin::Request& request, const Reply& reply) {
    const auto format = admin::format_of(request);
    if (!format) return reply->send(admin::problem(400, format.error().message));
    const std::vector<std::string> keepers = parts_.balancers.answering();
    if (keepers.empty()) return reply->send(admin::problem(503, no_ban_keeper));
    const auto respond = [reply, format = *format, name = keepers.front()](const Json* body) {
        auto records = read_answer<service::BanRecords>(body);
        if (!records)
            return reply->send(admin::problem(503, printable(name) + " does not respond"));
        std::vector<service::Ban>& bans = records->bans;
        std::erase_if(bans,
                      [now = runtime::unix_seconds()](const auto& it) { return !it.applies(now); });
        std::ranges::sort(bans, {}, &service::Ban::network);
        if (format == admin::Format::Json)
            return reply->send({.body = json_text(struct_json(service::BanRecords{.bans = bans}))});
        reply->send(
            {.content_type = std::string(admin::text_type), .body = service::bans_text(bans)});
    };
    parts_.calls.call(keepers.front(), ban_records_topic, struct_json(service::BanRecords()),
                      read_only_step(reply, respond), ban_fetch_timeout);
}

void BanDriver::handle_command(const admin::Request& request, const Reply& reply, bool lifts) {
    service::BanRequest change{.lifts = lifts,
                               .at = runtime::unix_time() / std::chrono::milliseconds{1}};
    const auto read_fields = [&change](Fields& fields) {
        change.networks = fields.texts("addresses").value_or(std::vector<std::string>());
        if (change.networks.empty())
            fields.refuse("addresses", "must list an IP address or network");
        if (change.lifts) return;
        const auto lifetime =
            fields.duration("for", std::chrono::seconds{1}, service::ban_duration_max);
        change.seconds = lifetime.value_or(Duration()) / std::chrono::seconds{1};
    };
    const Result<void> read = read_body(request.body, read_fields, runtime::http_body_bytes_max);
    if (!read) return reply->send(admin::problem(400, read.error().message));
    const std::vector<std::string> keepers = parts_.balancers.answering();
    const auto progress = std::make_shared<AdminProgress>(reply);
    if (keepers.empty()) return progress->finish(false, no_ban_keeper);
    const Json body = struct_json(change);
    const auto spread = [this, progress, keepers, body](const Json* first) {
        const service::BanResponse outcome = read_ban_response(keepers.front(), first);
        if (!outcome.is_stored) return progress->finish(false, outcome.detail);
        std::map<std::string, Json> others;
        for (const std::string& name : std::span(keepers).subspan(1)) others[name] = body;
        const auto failures = std::make_shared<std::string>();
        const auto take = [failures](const std::string& name, const Json* response) {
            if (const auto each = read_ban_response(name, response); !each.is_done)
                *failures += " But " + with_full_stop(each.detail);
        };
        const auto finish = [this, progress, failures, outcome] {
            progress->finish(outcome.is_done && failures->empty(),
                             with_full_stop(outcome.detail) + *failures + late_balancers_note());
        };
        parts_.calls.call_all(others, ban_change_topic, take, finish, ban_change_timeout);
    };
    parts_.calls.call(keepers.front(), ban_change_topic, body, spread, ban_change_timeout);
}

void BanDriver::handle_change_call(const std::string& from, const Json& body,
                                   const runtime::PeerCalls::Reply& reply) const {
    const auto request = read_struct<service::BanRequest>(body);
    if (!request) return;
    if (!is_trusted(from)) {
        return reply(
            ban_rejection("that node may not serve every site, so it cannot change "
                          "bans. Run the command on the balancer"));
    }
    Balancer& balancer = *parts_.sources.balancer;
    const Result<std::string> outcome = balancer.bans().change(*request);
    if (!outcome) return reply(ban_rejection(outcome.error().message));
    balancer.bans().flush([&balancer, reply, sentence = *outcome,
                           lifts = request->lifts](const Result<void>& saved) {
        if (saved) return reply_when_stored(balancer, sentence, lifts, reply);
        reply(stored_ban_response(
            false, "the change is accepted, but a crash would undo it: " + saved.error().message));
    });
}

Json BanDriver::records_after(const service::BanRecords& known) const {
    const service::BanList& list = parts_.sources.balancer->bans().list();
    const auto revision = static_cast<std::uint64_t>(known.run == run_ ? known.revision : 0);
    return struct_json(service::BanRecords{run_, static_cast<std::int64_t>(list.revision()),
                                           list.changed_after(revision)});
}

}  // namespace scrimp::app
