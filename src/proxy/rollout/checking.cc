// Takes a new text to the target: writes it as the candidate, runs the check, and swaps it in.
//
// A text that needs a reload may first wait for old workers (old_workers.h), and after its check
// for clients to close their connections.
#include <algorithm>

#include "proxy/rollout/old_workers.h"
#include "proxy/rollout/phase.h"
#include "proxy/rollout/port_in_use.h"
#include "text/text_format.h"

namespace scrimp::proxy::rollout {
namespace {

constexpr Duration count_interval = std::chrono::seconds{1};
/// A client that sends a request at least this often has no idle connection at the reload.
constexpr Duration closing_time = std::chrono::seconds{1};

/// Reports the warnings of a check that accepted the text. They appear in no other log.
void report_warnings(Context& context, const std::string& output) {
    const std::string first = output.substr(0, output.find('\n'));
    context.warnings.reload_hint = one_line(first, reason_bytes_max);
    const std::string line = one_line(output, detail_bytes_max);
    std::string kind = line;
    std::erase_if(kind, [](char c) { return c >= '0' && c <= '9'; });
    if (std::exchange(context.warnings.check, kind) == kind || line.empty()) return;
    context.actions.add(RolloutNotice{std::string(context.generator.name) + " warns: " + line});
}

/// Returns true if all sites share the port. HTTP/3 also uses the HTTPS port, unless a UDP
/// application listens there.
bool is_web_port(const Context& context, const PortInUse& port) {
    const RenderOptions& options = context.config.options;
    if (port.number != options.http_port && port.number != options.https_port) return false;
    const auto listens_there = [&port](const service::Route* route) {
        return route->application.protocol == service::Protocol::Udp &&
               route->application.listen_port == port.number;
    };
    return !port.is_udp || std::ranges::none_of(context.attempt->source.routes, listens_there);
}

class Checking final : public PhaseMachine {
  public:
    Checking(Context& context, std::string text, std::unique_ptr<Patch> patch, bool is_urgent)
        : PhaseMachine(context),
          text_(std::move(text)),
          patch_(std::move(patch)),
          is_urgent_(is_urgent) {}

    Next start(Instant /*now*/) override {
        if (patch_) return perform(context_.ask());
        return is_urgent_ ? write() : count_workers();
    }
    Next handle_done(Instant now, const Outcome& outcome) override {
        switch (step_) {
            case Step::AskBeforePatch:
                return handle_answer(outcome);
            case Step::CountWorkers:  // A failed count must not delay the rollout.
                return handle_counted(now, {});
            case Step::ReclaimMemory:
                if (!outcome) context_.actions.add(RolloutNotice{outcome.error().message});
                return write();
            case Step::Write:
                if (!outcome) return Ended{Verdict::WriteFailed, outcome.error().message};
                if (context_.config.check_command.empty()) return let_clients_close(now);
                step_ = Step::Check;
                check_begun_at_ = now;
                return perform(context_.check());
            case Step::Check:
                context_.attempt->check_duration = now - check_begun_at_;
                return handle_checked(now, outcome);
            case Step::LetClientsClose:
            case Step::Swap:
                break;
        }
        context_.handle_swapped(outcome, attempt().fingerprint);
        if (!outcome) return Ended{Verdict::WriteFailed, outcome.error().message};
        return Installed{std::move(patch_)};
    }
    Next handle_counted(Instant now, const OldWorkers& workers) override {
        SCRIMP_ASSERT(step_ == Step::CountWorkers || step_ == Step::ReclaimMemory);
        context_.old_workers = workers;
        if (step_ == Step::ReclaimMemory) return write();
        const Duration waited = now - (context_.worker_wait ? context_.worker_wait->since : now);
        // A folder with a new .htaccess is closed until the reload.
        const bool changes_folders = attempt().source.folders != context_.served.source.folders;
        const WaitingChange change{context_.debounce.removes() || changes_folders,
                                   context_.debounce.adds_site(),
                                   attempt().source.differs_only_in_bans(context_.served.source)};
        if (must_wait_for(workers, context_.config, change, waited)) return postpone(now);
        context_.worker_wait.reset();
        if (!lacks_memory(workers)) return write();
        context_.actions.add(
            RolloutNotice{"there is not enough memory for a reload, so the proxy's oldest workers "
                          "are ended, and their connections are closed"});
        step_ = Step::ReclaimMemory;
        return perform(CountOldWorkers{.reclaims_memory = true});
    }
    Next handle_deadline(Instant /*now*/) override { return swap(); }
    [[nodiscard]] Instant next_deadline() const override {
        if (step_ != Step::LetClientsClose) return never;
        return context_.debounce.is_waiting() && context_.debounce.hurries() ? Instant{} : swap_at_;
    }
    [[nodiscard]] Phase phase() const override {
        return step_ == Step::Swap ? Phase::Reloading : Phase::Checking;
    }
    [[nodiscard]] bool can_be_dropped() const override {
        return step_ != Step::AskBeforePatch && step_ != Step::Swap;
    }

  private:
    enum class Step : std::uint8_t {
        AskBeforePatch,
        CountWorkers,
        ReclaimMemory,
        Write,
        Check,
        LetClientsClose,
        Swap
    };

    /// Another program may have loaded another text into the proxy. A patch would make the proxy
    /// report our generation all the same, so a reload is needed.
    Next handle_answer(const Outcome& answer) {
        if (context_.drift.serves(answer, context_.served.generation)) return write();
        patch_.reset();
        context_.served.generation.clear();
        context_.drift.stop();
        return count_workers();
    }
    Next count_workers() {
        const RolloutConfig& config = context_.config;
        const bool has_limit = context_.generator.counts_old_workers &&
                               config.old_generations_max != 0U && !config.reload_command.empty();
        if (!has_limit) return write();
        step_ = Step::CountWorkers;
        return perform(CountOldWorkers{});
    }
    Next postpone(Instant now) {
        std::optional<WorkerWait>& wait = context_.worker_wait;
        if (!wait) {
            context_.actions.add(
                RolloutNotice{"a change waits for " + wait_in_words(context_.old_workers) +
                              "; worker_shutdown_timeout limits how long they stay"});
        }
        wait = WorkerWait{.since = wait ? wait->since : now, .count_at = now + count_interval};
        context_.debounce.handle_put_off(now);
        return Idle{};
    }
    Next write() {
        step_ = Step::Write;
        return perform(WriteFile{context_.files.candidate_path, text_});
    }
    Next handle_checked(Instant now, const Outcome& outcome) {
        const std::string& output = outcome ? *outcome : outcome.error().message;
        const auto learn = context_.generator.learn;
        if (!attempt().is_pin() && learn != nullptr && learn(output, context_.config.options)) {
            return RenderAgain{};
        }
        if (!outcome) return refusal_of(context_, output, text_);
        report_warnings(context_, output);
        return let_clients_close(now);
    }
    Next let_clients_close(Instant now) {
        const bool would_lose_writes =
            context_.traffic != nullptr && context_.traffic->has_kept_writes(now);
        if (!would_lose_writes || context_.served.generation.empty()) return swap();
        // The workers that the previous reload has replaced may still accept connections.
        std::vector<std::string> closing = context_.announced_except(context_.served.generation);
        if (closing.size() > 1) closing.erase(closing.begin());
        closing.push_back(context_.served.generation);
        context_.announce_reload(std::move(closing));
        if (is_urgent_) return swap();
        step_ = Step::LetClientsClose;
        swap_at_ = now + closing_time;
        return Pending{};
    }
    Next swap() {
        step_ = Step::Swap;
        return perform(context_.swap());
    }

    std::string text_;
    std::unique_ptr<Patch> patch_;
    bool is_urgent_;
    Instant check_begun_at_{};
    Instant swap_at_{};
    Step step_ = Step::AskBeforePatch;
};

}  // namespace

Refused refusal_of(const Context& context, const std::string& output, std::string_view text) {
    using enum FailureCause::Kind;
    const auto port = find_port_in_use_record(output);
    if (!port) {
        const std::string reason = with_quoted_line(context, output, text);
        return {output, reason, {.check_output = one_line(reason, detail_bytes_max)}};
    }
    return {
        output, port_in_use_text(*port), {is_web_port(context, *port) ? WebPort : SitePort, *port}};
}

PhasePointer checking(Context& context, std::string text, std::unique_ptr<Patch> patch,
                      bool is_urgent) {
    return std::make_unique<Checking>(context, std::move(text), std::move(patch), is_urgent);
}

}  // namespace scrimp::proxy::rollout
