// One check that the proxy still serves our text; drift.h schedules them. If the proxy does not
// answer, its file is compared with what we wrote.
#include "proxy/rollout/phase.h"

namespace scrimp::proxy::rollout {
namespace {

class DriftCheck final : public PhaseMachine {
  public:
    using PhaseMachine::PhaseMachine;

    Next start(Instant /*now*/) override { return perform(context_.ask()); }
    Next handle_done(Instant now, const Outcome& outcome) override {
        return is_reading_file_ ? handle_copied(now, outcome) : handle_answer(now, outcome);
    }
    [[nodiscard]] Phase phase() const override { return Phase::Idle; }

  private:
    Next handle_answer(Instant now, const Outcome& answer) {
        if (!answer) {
            const RolloutConfig& config = context_.config;
            is_reading_file_ = true;
            // The copy gives the fingerprint. It goes where a rollout writes too.
            return perform(
                CopyFile{config.installed_path.empty() ? config.target_path : config.installed_path,
                         context_.files.candidate_path});
        }
        if (!context_.drift.serves(answer, context_.served.generation)) {
            return handle_difference(now, "the proxy still serves '" + shown_generation(*answer) +
                                              "', an earlier or foreign configuration");
        }
        context_.drift.handle_served(now);
        return Idle{};
    }
    Next handle_copied(Instant now, const Outcome& fingerprint) {
        if (!fingerprint || *fingerprint != context_.files.target) {
            return handle_difference(now,
                                     "the proxy's configuration was changed outside Scrimp LB");
        }
        context_.drift.handle_silence(now);
        return Idle{};
    }
    Next handle_difference(Instant now, const std::string& what) {
        if (!context_.drift.handle_difference(now)) return Idle{};
        context_.actions.add(RolloutNotice{what + ": writing and loading the latest one again"});
        context_.served.generation.clear();
        context_.files.target.reset();
        return Drifted{};
    }

    bool is_reading_file_ = false;
};

}  // namespace

PhasePointer checking_drift(Context& context) {
    return std::make_unique<DriftCheck>(context);
}

}  // namespace scrimp::proxy::rollout
