#include "app/api/acme_driver.h"

#include <string_view>
#include <utility>

#include "app/config/fields.h"
#include "app/config/sections.h"
#include "base/machine.h"
#include "proxy/generator/generator.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using proxy::challenge_path;

std::string refusal_words(service::ChallengeRefusal why) {
    switch (why) {
        case service::ChallengeRefusal::Denied:
            return "refuses challenges from this node (see its key 'challenges')";
        case service::ChallengeRefusal::Full:
            return "holds too many challenges already";
        case service::ChallengeRefusal::Taken:
            return "holds another answer for this token";
    }
    return "";
}

std::string outcome_sentence(const service::ChallengeOutcome& settled) {
    std::string text;
    const auto add = [&text](const std::string& words) {
        text += (text.empty() ? "" : "; ") + words;
    };
    if (!settled.held.empty()) add("held by " + shortened_list(settled.held));
    for (const auto& [name, why] : settled.refused) add(name + " " + refusal_words(why));
    if (!settled.unheard.empty()) {
        add(shortened_list(settled.unheard) + " did not answer within " +
            rough_text(service::challenge_settle_longest));
    }
    if (!settled.unable.empty()) {
        add(counted(settled.unable.size(), "balancer") +
            " of the original Scrimp LB cannot answer challenges");
    }
    return text.empty() ? "no balancer is known, so the challenge cannot be answered" : text;
}

struct ChallengeRequest {
    std::string token{};
    std::string answer{};
};

Result<ChallengeRequest> read_challenge_request(const std::string& body, bool has_answer) {
    ChallengeRequest wish;
    const Result<void> read = read_body(body, [&](Fields& fields) {
        wish.token = fields.text("token").value_or("");
        if (has_answer) wish.answer = fields.text("answer").value_or("");
    });
    if (!read) return tl::unexpected(read.error());
    return wish;
}

/// Warns an operator whose configuration asks for challenges if there is no socket to answer them.
void warn_without_socket(const AcmeDriver& acme, const LoadBalancerConfig& given) {
    const ChallengeSettings& said = given.challenges;
    const bool is_wanted =
        (said.nodes && !said.nodes->empty()) || !said.socket.empty() || said.answers_own;
    if (acme.answers() || !is_wanted) return;
    runtime::log_warning(
        "challenges are refused: the proxy cannot ask for their answers without a socket; set "
        "load-balancer-config.challenge-socket to an absolute path of letters, digits, dots, "
        "dashes and underscores, of at most " +
        std::to_string(runtime::socket_path_bytes_max) + " bytes, and restart");
}

}  // namespace

AcmeDriver::AcmeDriver(boost::asio::io_context& loop, const std::string& node_name,
                       bool is_balancer, Send send)
    : loop_(loop),
      self_(node_name),
      send_(std::move(send)),
      told_(runtime::now(), node_name, is_balancer),
      timer_(loop, [this](Instant now) {
          told_.handle_deadline(now);
          if (held_) held_->handle_deadline(now);
          run_actions();
      }) {}

/// Without a socket every challenge is refused. Otherwise the ACME client would learn that we hold
/// an answer, but the certificate authority could not fetch it.
void AcmeDriver::serve(const service::ChallengePolicy& policy, const std::string& socket) {
    if (!socket.empty()) open_door(socket);
    held_ = std::make_unique<service::AcmeStore>(runtime::now(), self_,
                                                 door_ ? policy : service::ChallengePolicy{});
}

void AcmeDriver::open_door(const std::string& socket) {
    auto door = runtime::HttpServer::listen(
        loop_, socket, [this](const auto& request, const auto& reply) { answer(request, reply); },
        runtime::HttpAccess::Everybody);
    if (!door) {
        return runtime::log_warning("no challenge socket at " + socket + ": " +
                                    door.error().message);
    }
    door_ = *std::move(door);
}

void AcmeDriver::set_policy(const service::ChallengePolicy& policy) {
    if (door_) held_->set_policy(policy);
}

/// Anybody may send requests here, so the response has nothing but the answer.
void AcmeDriver::answer(const admin::Request& request,
                        const std::shared_ptr<runtime::HttpReply>& reply) {
    const bool is_ours =
        request.method == admin::Method::Get && request.path.starts_with(challenge_path);
    const auto found = is_ours
                           ? held_->find(runtime::now(), request.path.substr(challenge_path.size()))
                           : std::nullopt;
    const std::string type(admin::text_type);
    if (!found) return reply->send({.status = 404, .content_type = type, .body = "not here\n"});
    reply->send({.content_type = type, .body = std::string(*found)});
}

void AcmeDriver::handle_event(const swim::MemberEvent& event) {
    const Instant now = runtime::now();
    if (held_) held_->handle_event(now, event);
    told_.handle_event(now, event);
    run_actions();
}

void AcmeDriver::handle_message(const service::ChallengeMessage& message) {
    const Instant now = runtime::now();
    std::visit(
        Overloaded{[&](const service::ChallengePublished& told) {
                       // Our own do not come over the network.
                       if (held_ && told.asker != self_) held_->handle_told(now, told);
                   },
                   [&](const service::ChallengeWithdrawn& over) {
                       if (held_ && over.asker != self_) held_->handle_over(now, over);
                   },
                   [&](const service::ChallengeReply& reply) { told_.handle_reply(now, reply); }},
        message);
    run_actions();
}

void AcmeDriver::add(const service::Challenge& challenge, Settled settled) {
    if (const Result<void> begun = told_.begin(runtime::now(), challenge); !begun) {
        return settled(false, begun.error().message);
    }
    waiting_.emplace(challenge.token, std::move(settled));
    run_actions();
}

void AcmeDriver::remove(const std::string& token) {
    told_.end(runtime::now(), token);
    run_actions();
}

void AcmeDriver::run_actions() {
    // Messages to our own store are answered at once. Such an answer may settle the challenge,
    // which needs another round.
    for (bool again = true; std::exchange(again, false);) {
        while (const auto action = told_.poll_action()) {
            if (const auto* settled = std::get_if<service::ChallengeOutcome>(&*action)) {
                perform(*settled);
                continue;
            }
            const auto& tell = std::get<service::SendChallenge>(*action);
            if (tell.member != self_) {
                send_(tell.member, service::encode_challenge(tell.message));
            } else if (const auto* told = std::get_if<service::ChallengePublished>(&tell.message)) {
                held_->handle_told(runtime::now(), *told);
            } else {
                held_->handle_over(runtime::now(),
                                   std::get<service::ChallengeWithdrawn>(tell.message));
            }
        }
        while (const auto reply = held_ ? held_->poll_action() : std::nullopt) {
            if (reply->member != self_) {
                send_(reply->member, service::encode_challenge(*reply));
                continue;
            }
            told_.handle_reply(runtime::now(), *reply);
            again = true;
        }
    }
    timer_.arm(std::min(told_.next_deadline(), held_ ? held_->next_deadline() : never));
}

void AcmeDriver::perform(const service::ChallengeOutcome& settled) {
    const std::string sentence = outcome_sentence(settled);
    const auto [first, last] = waiting_.equal_range(settled.token);
    std::vector<Settled> done;
    for (auto each = first; each != last; ++each) done.push_back(std::move(each->second));
    waiting_.erase(first, last);
    for (const Settled& each : done) each(settled.is_whole(), sentence);
}

void add_challenge_pages(HttpRouter& router, AcmeDriver& acme) {
    using Reply = std::shared_ptr<runtime::HttpReply>;
    router.post("/v1/challenges/add", [&](const admin::Request& request, const Reply& reply) {
        const auto wish = read_challenge_request(request.body, true);
        if (!wish) return reply->send(admin::problem(400, wish.error().message));
        const auto challenge = service::make_challenge(wish->token, wish->answer);
        if (!challenge) return reply->send(admin::problem(400, challenge.error().message));
        const auto progress = std::make_shared<AdminProgress>(reply);
        acme.add(*challenge, [progress](bool whole, const std::string& sentence) {
            progress->finish(whole, sentence);
        });
    });
    router.post("/v1/challenges/remove", [&](const admin::Request& request, const Reply& reply) {
        const auto wish = read_challenge_request(request.body, false);
        if (!wish) return reply->send(admin::problem(400, wish.error().message));
        if (!service::is_token(wish->token)) {
            return reply->send(admin::problem(400, "that is not an ACME challenge token"));
        }
        acme.remove(wish->token);
        AdminProgress(reply).finish(true, "the challenge is being removed from every balancer");
    });
}

std::unique_ptr<AcmeDriver> make_acme_driver(boost::asio::io_context& loop, const Config& config,
                                             AcmeDriver::Send send) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    auto acme =
        std::make_unique<AcmeDriver>(loop, config.node_name, config.load_balancer, std::move(send));
    if (config.load_balancer) {
        acme->serve(
            challenge_policy(given.challenges, given.admission),
            challenge_socket_of(given.challenges, given.admission, admin_socket_of(config)));
        warn_without_socket(*acme, given);
    }
    return acme;
}

void apply_challenges(AcmeDriver& acme, const Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    acme.set_policy(challenge_policy(given.challenges, given.admission));
    if (config.load_balancer) warn_without_socket(acme, given);
}

}  // namespace scrimp::app
