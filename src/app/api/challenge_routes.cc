#include "app/api/routes.h"

#include "app/config/fields.h"
#include "app/https/acme_driver.h"

namespace scrimp::app {
namespace {

struct ChallengeRequest {
    std::string token{};
    std::string answer{};
};

Result<ChallengeRequest> read_challenge_request(const std::string& body, bool has_answer) {
    ChallengeRequest asked;
    const Result<void> read = read_body(body, [&](Fields& fields) {
        asked.token = fields.text("token").value_or("");
        if (has_answer) asked.answer = fields.text("answer").value_or("");
    });
    if (!read) return tl::unexpected(read.error());
    return asked;
}

}  // namespace

void add_challenge_pages(HttpRouter& router, AcmeDriver& acme) {
    router.post("/v1/challenges/add", [&](const admin::Request& request, const auto& reply) {
        const auto asked = read_challenge_request(request.body, true);
        if (!asked) return reply->send(admin::problem(400, asked.error().message));
        const auto challenge = service::make_challenge(asked->token, asked->answer);
        if (!challenge) return reply->send(admin::problem(400, challenge.error().message));
        const auto progress = std::make_shared<AdminProgress>(reply);
        acme.add(*challenge, [progress](bool whole, const std::string& sentence) {
            progress->finish(whole, sentence);
        });
    });
    router.post("/v1/challenges/remove", [&](const admin::Request& request, const auto& reply) {
        const auto asked = read_challenge_request(request.body, false);
        if (!asked) return reply->send(admin::problem(400, asked.error().message));
        if (!service::is_token(asked->token)) {
            return reply->send(admin::problem(400, "that is not an ACME challenge token"));
        }
        acme.remove(asked->token);
        AdminProgress(reply).finish(true, "the challenge is being removed from every balancer");
    });
}

}  // namespace scrimp::app
