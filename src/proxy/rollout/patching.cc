// Changes the servers of the running proxy through its socket, instead of a reload. The patch
// follows the swap, so that a reload by another program loads the same servers. The proxy confirms
// it by its generation. If any step fails, a reload follows, which also mends a partial patch.
#include "proxy/rollout/phase.h"
#include "text/text_format.h"

namespace scrimp::proxy::rollout {
namespace {

class Patching final : public PhaseMachine {
  public:
    Patching(Context& context, std::unique_ptr<Patch> patch)
        : PhaseMachine(context), patch_(std::move(patch)) {}

    Next start(Instant /*now*/) override {
        const RolloutConfig& config = context_.config;
        if (config.patch_command.empty()) return send_next();
        patch_.reset();
        awaits_command_ = true;
        return perform(context_.command(config.patch_command, config.reload_timeout));
    }
    Next handle_done(Instant now, const Outcome& answer) override {
        if (!answer) return fall_back(answer.error().message);
        if (std::exchange(awaits_command_, false)) return perform(context_.ask());
        if (patch_) {
            const Result<void> accepted = patch_->handle_answer(*answer);
            return accepted ? send_next() : fall_back(accepted.error().message);
        }
        if (!context_.drift.serves(answer, attempt().generation)) {
            return fall_back("the proxy still serves generation '" + shown_generation(*answer) +
                             "'");
        }
        ++context_.served.patches;
        context_.debounce.set_cost(RolloutCost::None);
        context_.warnings.patch.clear();
        context_.handle_confirmed(now);
        context_.drift.check_soon(now);
        return Confirmed{Verdict::Activated};
    }
    [[nodiscard]] Phase phase() const override {
        return patch_ || awaits_command_ ? Phase::Reloading : Phase::Confirming;
    }

  private:
    Next send_next() {
        if (auto request = patch_->next()) {
            return perform(AskRuntime{context_.config.runtime_socket, *std::move(request)});
        }
        patch_.reset();
        return perform(context_.ask());
    }
    Next fall_back(const std::string& reason) {
        const std::string line = one_line(reason, detail_bytes_max);
        if (std::exchange(context_.warnings.patch, line) != line) {
            context_.actions.add(
                RolloutNotice{"servers could not be changed without a reload: " + line});
        }
        return Installed{};
    }

    std::unique_ptr<Patch> patch_;  ///< Null once all of its requests are answered.
    bool awaits_command_ = false;
};

}  // namespace

PhasePointer patching(Context& context, std::unique_ptr<Patch> patch) {
    return std::make_unique<Patching>(context, std::move(patch));
}

}  // namespace scrimp::proxy::rollout
