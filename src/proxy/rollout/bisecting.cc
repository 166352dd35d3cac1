// Checks parts of a refused table until the applications at fault are known (culprits.h). They are
// left out, each with a RolloutEnded of its own, and retried with back-off. If even an empty table
// is refused, or every application, the cause is probably another one and the target stays.
//
// The search is bounded, or a peer with a hundred faults would delay all other changes: when its
// trials are spent, undecided new applications stay out until the retry. A newer table may be
// without the fault, so it ends the search, but only a few times.
#include "proxy/rollout/phase.h"

namespace scrimp::proxy::rollout {
namespace {

class Bisecting final : public PhaseMachine {
  public:
    Bisecting(Context& context, Refused refused)
        : PhaseMachine(context), refused_(std::move(refused)) {}

    Next start(Instant now) override {
        if (routes().size() < 2) return reject_table();
        context_.culprits.begin_search(routes().size());
        return next_trial(now);
    }
    Next handle_done(Instant now, const Outcome& outcome) override {
        if (std::exchange(is_writing_, false)) {
            if (!outcome) return Ended{Verdict::WriteFailed, outcome.error().message};
            return perform(context_.check());
        }
        Culprits& culprits = context_.culprits;
        const auto guilty = culprits.handle_verdict(outcome.has_value());
        if (!outcome) {
            Refused refused = refusal_of(context_, outcome.error().message, trial_text_);
            if (guilty) {
                culprits.blame(*routes()[*guilty], refused.reason, refused.cause);
            } else if (culprits.is_search_over()) {  // Even the empty table is refused.
                refused_ = std::move(refused);
            }
        }
        return next_trial(now);
    }
    [[nodiscard]] Phase phase() const override { return Phase::Searching; }

  private:
    [[nodiscard]] const Routes& routes() const { return attempt().source.routes; }

    Next next_trial(Instant now) {
        Culprits& culprits = context_.culprits;
        const Debounce& debounce = context_.debounce;
        if (debounce.is_waiting() && now >= debounce.due() && culprits.give_up_search()) {
            // The applications proven guilty stay out of the newer table. The trials so far count
            // for it too, or a stream of tables would delay all changes.
            leave_out_culprits(context_);
            return Idle{};
        }
        while (!culprits.is_search_over() && !blame_untried_if_spent()) {
            Routes part;
            for (const std::size_t i : culprits.next_trial()) part.push_back(routes()[i]);
            auto rendered = Source::of(attempt().source.table, std::move(part))
                                .render(context_.generator, context_.config);
            if (rendered) {
                trial_text_ = std::move(rendered->text);
                is_writing_ = true;
                return perform(WriteFile{context_.files.candidate_path, trial_text_});
            }
            if (const auto guilty = culprits.handle_verdict(false)) {
                culprits.blame(*routes()[*guilty], rendered.error().message);
            }
        }
        if (!culprits.spare_some_of(routes().size())) return reject_table();
        leave_out_culprits(context_);
        return Narrowed{};
    }
    /// Whether the search ends because its trials are spent.
    bool blame_untried_if_spent() {
        Culprits& culprits = context_.culprits;
        return culprits.has_spent_trials() &&
               culprits.blame_untried(
                   attempt().source.added_since(context_.served.source, culprits.decided()),
                   refused_.reason, routes().size());
    }
    [[nodiscard]] Ended reject_table() const {
        const std::string subject = routes().size() == 1 ? named(*routes().front()) + ": " : "";
        return {Verdict::Rejected, subject + refused_.reason, refused_.output, refused_.cause};
    }

    Refused refused_;
    std::string trial_text_;
    bool is_writing_ = false;  ///< Otherwise the check runs.
};

}  // namespace

PhasePointer bisecting(Context& context, Refused refused) {
    return std::make_unique<Bisecting>(context, std::move(refused));
}

void leave_out_culprits(Context& context) {
    const Attempt& attempt = *context.attempt;
    for (const std::string& line : context.culprits.leave_out()) {
        context.actions.add(RolloutEnded{.verdict = Verdict::Rejected,
                                         .revision = attempt.source.table->revision,
                                         .generation = attempt.generation,
                                         .detail = line,
                                         .goes_on = true});
    }
}

}  // namespace scrimp::proxy::rollout
