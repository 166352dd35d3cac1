#include "app/https/acme_driver.h"

#include <string_view>
#include <utility>

#include "app/config/sections.h"
#include "base/challenge_path.h"
#include "base/machine.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

std::string refusal_words(service::ChallengeRefusal why) {
    switch (why) {
        case service::ChallengeRefusal::Denied:
            return "refuses challenges from this node (see its 'challenges' setting)";
        case service::ChallengeRefusal::Full:
            return "holds too many challenges already";
        case service::ChallengeRefusal::Taken:
            return "already has a different response for this token";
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

/// Warns an operator whose configuration asks for challenges if there is no socket to answer them.
void warn_without_socket(const AcmeDriver& acme, const LoadBalancerConfig& given) {
    const ChallengeSettings& said = given.challenges;
    const bool is_wanted =
        (said.nodes && !said.nodes->empty()) || !said.socket.empty() || said.answers_own;
    if (acme.answers() || !is_wanted) return;
    runtime::log_warning(
        "challenges are refused: the proxy needs a socket to fetch the challenge responses; set "
        "load-balancer-config.challenge-socket to an absolute path of letters, digits, dots, "
        "dashes and underscores, of at most " +
        std::to_string(runtime::socket_path_bytes_max) + " bytes, and restart");
}

/// Returns the client's address if the proxy has received the request as plain HTTP.
std::optional<Endpoint> plain_client_of(const admin::Request& request) {
    const auto scheme = request.headers.find("x-forwarded-proto");
    const auto client = request.headers.find("x-forwarded-for");
    if (scheme == request.headers.end() || client == request.headers.end()) return std::nullopt;
    const Result<Endpoint> address = parse_ip(client->second);
    return address && scheme->second == "http" ? std::optional(*address) : std::nullopt;
}

}  // namespace

AcmeDriver::AcmeDriver(boost::asio::io_context& loop, const std::string& node_name,
                       bool is_balancer, Send send)
    : loop_(loop),
      self_(node_name),
      send_(std::move(send)),
      publisher_(runtime::now(), node_name, is_balancer),
      timer_(loop, [this](Instant now) {
          publisher_.handle_deadline(now);
          if (store_) store_->handle_deadline(now);
          run_actions();
      }) {}

/// Without a socket every challenge is refused. Otherwise the ACME client would learn that we hold
/// an answer, but the certificate authority could not fetch it.
void AcmeDriver::serve(const service::ChallengePolicy& policy, const std::string& socket) {
    if (!socket.empty()) listen(socket);
    store_ = std::make_unique<service::AcmeStore>(runtime::now(), self_,
                                                  server_ ? policy : service::ChallengePolicy{});
}

void AcmeDriver::listen(const std::string& socket) {
    auto server = runtime::HttpServer::listen(
        loop_, socket, [this](const auto& request, const auto& reply) { answer(request, reply); },
        runtime::HttpAccess::Everybody);
    if (!server) {
        return runtime::log_warning("no challenge socket at " + socket + ": " +
                                    server.error().message);
    }
    server_ = *std::move(server);
}

void AcmeDriver::set_policy(const service::ChallengePolicy& policy) {
    if (server_) store_->set_policy(policy);
}

/// Anybody may send requests here, so the response has nothing but the answer.
void AcmeDriver::answer(const admin::Request& request,
                        const std::shared_ptr<runtime::HttpReply>& reply) {
    const bool is_ours =
        request.method == admin::Method::Get && request.path.starts_with(challenge_path);
    const auto found =
        is_ours ? store_->find(runtime::now(), request.path.substr(challenge_path.size()))
                : std::nullopt;
    const std::string type(admin::text_type);
    if (!found) return reply->send({.status = 404, .content_type = type, .body = "not here\n"});
    if (request.path == watched_path_) plain_client_ = plain_client_of(request);
    reply->send({.content_type = type, .body = std::string(*found)});
}

void AcmeDriver::watch(std::string token) {
    watched_path_ = std::string(challenge_path) + std::move(token);
    plain_client_.reset();
}

void AcmeDriver::handle_event(const swim::MemberEvent& event) {
    const Instant now = runtime::now();
    if (store_) store_->handle_event(now, event);
    publisher_.handle_event(now, event);
    run_actions();
}

void AcmeDriver::handle_message(const service::ChallengeMessage& message) {
    const Instant now = runtime::now();
    std::visit(Overloaded{[&](const service::ChallengePublished& published) {
                              // Those of this node do not come over the network.
                              if (store_ && published.asker != self_)
                                  store_->handle_told(now, published);
                          },
                          [&](const service::ChallengeWithdrawn& withdrawn) {
                              if (store_ && withdrawn.asker != self_)
                                  store_->handle_over(now, withdrawn);
                          },
                          [&](const service::ChallengeReply& reply) {
                              publisher_.handle_reply(now, reply);
                          }},
               message);
    run_actions();
}

void AcmeDriver::add(const service::Challenge& challenge, Settled settled) {
    if (const Result<void> begun = publisher_.begin(runtime::now(), challenge); !begun) {
        return settled(false, begun.error().message);
    }
    waiting_.emplace(challenge.token, std::move(settled));
    run_actions();
}

void AcmeDriver::remove(const std::string& token) {
    publisher_.end(runtime::now(), token);
    run_actions();
}

void AcmeDriver::run_actions() {
    // Messages to our own store are answered at once. Such an answer may settle the challenge,
    // which needs another round.
    for (bool again = true; std::exchange(again, false);) {
        while (const auto action = publisher_.poll_action()) {
            if (const auto* settled = std::get_if<service::ChallengeOutcome>(&*action)) {
                perform(*settled);
                continue;
            }
            const auto& send = std::get<service::SendChallenge>(*action);
            if (send.member != self_) {
                send_(send.member, service::encode_challenge(send.message));
            } else if (const auto* published =
                           std::get_if<service::ChallengePublished>(&send.message)) {
                store_->handle_told(runtime::now(), *published);
            } else {
                store_->handle_over(runtime::now(),
                                    std::get<service::ChallengeWithdrawn>(send.message));
            }
        }
        while (const auto reply = store_ ? store_->poll_action() : std::nullopt) {
            if (reply->member != self_) {
                send_(reply->member, service::encode_challenge(*reply));
                continue;
            }
            publisher_.handle_reply(runtime::now(), *reply);
            again = true;
        }
    }
    timer_.arm(std::min(publisher_.next_deadline(), store_ ? store_->next_deadline() : never));
}

void AcmeDriver::perform(const service::ChallengeOutcome& settled) {
    const std::string sentence = outcome_sentence(settled);
    const auto [first, last] = waiting_.equal_range(settled.token);
    std::vector<Settled> done;
    for (auto each = first; each != last; ++each) done.push_back(std::move(each->second));
    waiting_.erase(first, last);
    for (const Settled& each : done) each(settled.is_whole(), sentence);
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
