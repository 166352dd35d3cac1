#include "app/api/outage_driver.h"

#include <algorithm>
#include <map>
#include <utility>

#include "app/cluster/log_text.h"

namespace scrimp::app {
namespace {

constexpr const char* outage_claim_topic = "outage-claim";
constexpr const char* outage_sent_topic = "outage-sent";

}  // namespace

OutageDriver::OutageDriver(boost::asio::io_context& loop, Parts parts)
    : parts_(std::move(parts)),
      reporter_(config().node_name),
      file_(parts_.files, config().state_dir, config().state_name()),
      timer_(loop, [this](Instant now) { update(now); }) {
    reporter_.handle_status(runtime::now(), file_.load());
    parts_.calls.serve(outage_claim_topic, [this](const std::string& from, const Json& body,
                                                  const runtime::PeerCalls::Reply& reply) {
        const auto claim = read_struct<admin::OutageStatus>(body);
        if (!claim || !parts_.calls.members().contains(from)) return;
        reply(struct_json(is_enabled() ? reporter_.handle_claim(runtime::now(), from, *claim)
                                       : admin::OutageStatus()));
    });
    parts_.calls.serve(outage_sent_topic,
                       [this](const std::string& from, const Json& body, const auto&) {
                           if (parts_.calls.members().contains(from)) handle_status(body);
                       });
    touch();
}

bool OutageDriver::is_enabled() const {
    return !config().notify_target().empty() && !parts_.sources.stopping();
}

std::vector<std::string> OutageDriver::other_backends() const {
    std::vector<std::string> names;
    for (const std::string& member : parts_.calls.members()) {
        if (!parts_.balancers.all().contains(member)) names.push_back(member);
    }
    return names;
}

void OutageDriver::update(Instant now) {
    if (!is_enabled()) return;
    const auto& members = parts_.calls.members();
    const auto is_before = [this](const std::string& member) {
        return member < config().node_name && !parts_.balancers.all().contains(member);
    };
    admin::OutageFacts facts{
        .unix_now = runtime::unix_seconds(),
        .delay = config().notify_delay,
        .absent = parts_.absent(),
        .rank = static_cast<std::size_t>(std::ranges::count_if(members, is_before))};
    // After a change of address the list may contain balancers that the new session has not met.
    const ClusterSession* const session = parts_.sources.session();
    for (const auto& [name, answers] : parts_.balancers.all()) {
        if (session != nullptr && session->has_living(name)) facts.living.push_back(shown(name));
    }
    reporter_.update(now, facts);
    run_actions();
    timer_.arm(now + admin::OutageReporter::update_interval);
}

void OutageDriver::run_actions() {
    while (const auto action = reporter_.poll_action()) {
        std::visit([this](const auto& each) { run(each); }, *action);
    }
}

void OutageDriver::run(const admin::CheckReceiver&) {
    parts_.sender.check_receiver(
        [this](bool is_reachable) { reporter_.handle_checked(runtime::now(), is_reachable); });
}

void OutageDriver::run(const admin::ClaimMessage&) {
    const Json claim = struct_json(reporter_.status(runtime::now()));
    std::map<std::string, Json> bodies;
    for (const std::string& backend : other_backends()) bodies[backend] = claim;
    parts_.calls.call_all(
        bodies, outage_claim_topic,
        [this](const std::string&, const Json* body) {
            if (body != nullptr) handle_status(*body);
        },
        [this] { reporter_.handle_claimed(); });
}

void OutageDriver::run(const admin::SendMessage& message) {
    parts_.sender.send({message.alert}, [this](bool is_delivered) {
        reporter_.handle_sent(runtime::now(), is_delivered);
        run_actions();
    });
}

void OutageDriver::run(const admin::AnnounceMessage&) {
    const Json body = struct_json(reporter_.status(runtime::now()));
    for (const std::string& backend : other_backends())
        parts_.calls.call(backend, outage_sent_topic, body);
}

void OutageDriver::run(const admin::StoreMessage&) {
    file_.save(reporter_.status(runtime::now()));
}

void OutageDriver::handle_status(const Json& body) {
    const auto status = read_struct<admin::OutageStatus>(body);
    if (!status || !is_enabled()) return;
    reporter_.handle_status(runtime::now(), *status);
    run_actions();
}

}  // namespace scrimp::app
