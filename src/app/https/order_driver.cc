#include "app/https/order_driver.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "app/balancer/rollout_setup.h"
#include "base/bytes.h"
#include "base/sha256.h"
#include "proxy/generator/generator.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "runtime/keys/signing_key.h"
#include "runtime/loop/kernel_random.h"
#include "service/health/check.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

using service::OrderStep;
using service::StepFate;
using service::StepResult;

/// While more orders are under way, new certificates are collected for one reload.
constexpr Duration collect_longest = std::chrono::seconds{5};
/// Deadlines go by the calendar, and the clock may be set or the machine suspended.
constexpr std::int64_t sleep_seconds_max = 600;
/// With time to report the outcome.
constexpr Duration step_longest = std::chrono::seconds{
    15 + std::max(service::records_seconds_max, service::order_step_seconds_max)};
constexpr std::size_t result_bytes_max = 2 * chain_bytes_max;

service::OrderLedger read_ledger(const std::string& path, const service::Authority& authority) {
    auto stored = runtime::load_stored<service::OrderLedger>(
        runtime::state::acme_ledger, path,
        [](std::string_view text, std::size_t*) { return service::parse_ledger(text); });
    if (stored.fault.empty()) return std::move(stored.value).value_or(service::OrderLedger());
    const std::string reason = path + " cannot be read, so earlier orders are unknown";
    return {.directory = authority.directory,
            .pause = {runtime::unix_seconds() + 15 * service::minute_seconds, reason}};
}

/// Such a machine may be unable to reach its own public address, which the authority can reach.
bool is_behind_nat() {
    return std::ranges::none_of(own_host(false).addresses, [](const Endpoint& each) {
        return each.is_ipv4() && !is_allowed(each, private_networks());
    });
}

bool is_proved_by_http(const service::StepRequest& step) {
    return !step.proof.token.empty() && step.txt_name.empty();
}

StepResult step_result(const Result<runtime::CommandEnd, runtime::StartFault>& end) {
    const std::string fault = runtime::describe_end(service::tls_check_program, end);
    return service::parse_step_result(end ? end->output : "")
        .value_or(StepResult{StepFate::Unavailable, fault});
}

}  // namespace

service::Authority authority_of(const Config& config) {
    const proxy::AutomaticHttps& given = config.load_balancer_config.render.automatic_https.value();
    const std::string rest = given.directory.substr(sizeof "https://" - 1);
    return {.directory = given.directory,
            .email = given.email,
            .ca_file = given.authority_path,
            .account_key_path = runtime::state::acme_account.path(config.state_dir),
            .is_public = given.authority_path.empty() &&
                         service::is_public_name(rest.substr(0, rest.find_first_of(":/"))),
            .profile = given.profile,
            .eab_key_id = given.eab_key_id,
            .eab_key_path = given.eab_key_path};
}

OrderDriver::OrderDriver(boost::asio::io_context& loop, runtime::FileThread& files,
                         const Config& config, CertificateWatch& certificates,
                         runtime::LineBudget& budget, ChallengeHooks challenges)
    : loop_(loop),
      files_(files),
      certificates_(certificates),
      budget_(budget),
      challenges_(std::move(challenges)),
      ledger_path_(runtime::state::acme_ledger.path(config.state_dir)),
      http_port_(config.load_balancer_config.render.http_port),
      orders_(runtime::unix_seconds(), authority_of(config),
              read_ledger(ledger_path_, authority_of(config)), runtime::kernel_seed(),
              config.load_balancer_config.public_dns.zone),
      timer_(loop, [this](Instant) { run_steps(); }) {}

void OrderDriver::set_wanted(const service::WantedDomains& wanted) {
    orders_.set_wanted(runtime::unix_seconds(), wanted);
    // Workers with the previous configuration may not know the domain.
    routed_at_ = runtime::now() + proxy::old_workers_accept;
    timer_.arm(routed_at_);
}

void OrderDriver::hurry(const std::string& domain) {
    orders_.hurry(domain);
    if (runtime::now() >= routed_at_) run_steps();
}

void OrderDriver::run_steps() {
    const std::int64_t now = runtime::unix_seconds();
    while (auto step = orders_.poll_step(now)) {
        ++under_way_;
        save([this, step = *std::move(step)](const Result<void>& saved) {
            const bool needs_ledger =
                step.step == OrderStep::Place || step.step == OrderStep::Publish;
            if (saved || !needs_ledger) return prepare(step);
            end(step, {StepFate::Unavailable, "state-dir: " + saved.error().message});
        });
    }
    if (look_at_ != never && (under_way_ == 0 || look_at_ <= runtime::now())) {
        look_at_ = never;
        certificates_.look();
    }
    const std::int64_t sleep = orders_.next_deadline().value_or(now + sleep_seconds_max) - now;
    timer_.arm(std::min(look_at_, runtime::now() + std::chrono::seconds{std::clamp<std::int64_t>(
                                                       sleep, 1, sleep_seconds_max)}));
}

/// `saved` is called later, from the loop.
void OrderDriver::save(std::function<void(const Result<void>&)> saved) {
    const std::uint64_t revision = orders_.revision();
    const std::string text = revision == saved_ ? "" : service::encode_ledger(orders_.ledger());
    files_.run([path = ledger_path_,
                text] { return text.empty() ? Result<void>() : runtime::replace_file(path, text); },
               [this, revision, saved = std::move(saved)](const Result<void>& written) {
                   if (written) saved_ = revision;
                   saved(written);
               },
               runtime::file_answer_longest);
}

void OrderDriver::prepare(Step step) {
    step.http_port = http_port_;
    if (step.step == OrderStep::Check || step.step == OrderStep::Visit) step.proof = random_proof();
    if (step.step != OrderStep::Finish) return publish(step);
    certificates_.request(service::Domain::parse(step.domain).value(),
                          [this, step](const Result<std::string>& csr) mutable {
                              if (!csr)
                                  return end(step, {StepFate::Unavailable, csr.error().message});
                              step.csr = *csr;
                              publish(step);
                          });
}

void OrderDriver::publish(const Step& step) {
    if (!is_proved_by_http(step)) return fetch(step, "");
    const auto challenge = service::make_challenge(step.proof.token, step.proof.answer);
    if (!challenge) return end(step, {StepFate::Refused, challenge.error().message});
    // The domain may not lead to a balancer that lacks the answer, so that alone stops nothing.
    challenges_.add(*challenge, [this, step](bool is_whole, const std::string& sentence) {
        fetch(step, is_whole ? "" : sentence);
    });
}

void OrderDriver::fetch(const Step& step, const std::string& unpublished) {
    const runtime::CommandSpec spec{
        .argv = {std::string(service::tls_check_program), std::string(service::acme_argument)},
        .timeout = step_longest,
        .input = service::encode_step(step),
        .errors_apart = true,
        .output_bytes_max = result_bytes_max};
    commands_.try_emplace(step.domain, loop_, spec, [this, step, unpublished](const auto& end) {
        StepResult result = step_result(end);
        if (result.fate != StepFate::Done && !unpublished.empty()) {
            result.reason += "; the challenge is not on every balancer: " + unpublished;
        }
        handle_fetched(Step(step), std::move(result));
    });
}

void OrderDriver::handle_fetched(const Step& step, StepResult result) {
    commands_.erase(step.domain);
    if (is_proved_by_http(step)) challenges_.remove(step.proof.token);
    if (result.fate == StepFate::Unreachable && step.authority.is_public && is_behind_nat()) {
        result.fate = StepFate::Uncertain;
    }
    if (step.step != OrderStep::Finish || result.fate != StepFate::Done) return end(step, result);
    certificates_.store(service::Domain::parse(step.domain).value(), result.chain,
                        [this, step](const Result<void>& stored) {
                            if (!stored)
                                return end(step, {StepFate::Unusable, stored.error().message});
                            look_at_ = std::min(look_at_, runtime::now() + collect_longest);
                            end(step, {StepFate::Done});
                        });
}

void OrderDriver::end(const Step& step, const StepResult& result) {
    --under_way_;
    const std::int64_t now = runtime::unix_seconds();
    const auto before = orders_.status_of(now, step.domain);
    orders_.handle_result(now, step, result);
    const auto status = orders_.status_of(now, step.domain);
    if (status && !status->reason.empty() && (!before || before->reason != status->reason)) {
        budget_.warning("no certificate for " + step.domain + " yet: " + status->reason +
                        "; next try in " + age_text(status->next_try, now));
    }
    const bool is_noted = step.step == OrderStep::Withdraw || step.step == OrderStep::Publish;
    if (is_noted && !result.reason.empty() && (!status || status->reason != result.reason)) {
        budget_.warning(result.reason);
    }
    if (orders_.revision() != saved_) {
        save([](const Result<void>& saved) {
            if (!saved) runtime::log_warning("state-dir: " + saved.error().message);
        });
    }
    run_steps();
}

service::Proof random_proof() {
    Bytes random(32);
    runtime::fill_from_kernel(random);
    const std::string token = base64url(text_of(random));
    return {.token = token, .answer = token + "." + base64url(sha256(token))};
}

}  // namespace scrimp::app
