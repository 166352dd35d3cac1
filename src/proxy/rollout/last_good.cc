// The last good text. When the proxy has accepted a text, the rollout copies it to a second
// dot-file, which is still there after a kill between swap and confirmation.
//
// That file can be out of date: the target may have been replaced by hand, without a reload
// command, or by another generator. So a last good text found at the start counts only if the proxy
// serves it. Otherwise the target replaces it.
#include <algorithm>

#include "proxy/rollout/phase.h"
#include "service/sites/site_caches.h"

namespace scrimp::proxy::rollout {
namespace {

CopyFile save_target(const Context& context) {
    return {context.config.target_path, context.files.last_good_path};
}

/// Returns true if the text before the attempt may have a cache that the attempt has emptied.
bool may_have_emptied_cache(const Context& context) {
    const Source& before = context.served.source;
    const Source& after = context.attempt->source;
    const auto has_caches = [](const Source& source) {
        return source.table && service::has_caches(*source.table);
    };
    if (!before.table || !after.table || context.served.is_pin)
        return has_caches(before) || has_caches(after);
    return !std::ranges::includes(service::epochs_of(*after.table),
                                  service::epochs_of(*before.table));
}

class Adopting final : public PhaseMachine {
  public:
    Adopting(Context& context, FoundLastGood found)
        : PhaseMachine(context), found_(std::move(found)), is_asking_(!found_.generation.empty()) {}

    Next start(Instant /*now*/) override {
        return is_asking_ ? perform(context_.ask()) : perform(save_target(context_));
    }
    Next handle_done(Instant /*now*/, const Outcome& outcome) override {
        if (std::exchange(is_asking_, false)) {
            const bool is_served = context_.drift.serves(outcome, found_.generation);
            if (!is_served) return perform(save_target(context_));
            context_.files.last_good = found_.fingerprint;
            return Adopted{};
        }
        if (!outcome) return Ended{Verdict::WriteFailed, outcome.error().message};
        context_.files.last_good = *outcome;
        return Adopted{};
    }
    [[nodiscard]] Phase phase() const override { return Phase::Checking; }

  private:
    FoundLastGood found_;
    bool is_asking_;
};

class Saving final : public PhaseMachine {
  public:
    Saving(Context& context, Verdict verdict) : PhaseMachine(context), verdict_(verdict) {}

    Next start(Instant /*now*/) override {
        if (context_.files.last_good == context_.files.target) return Ended{verdict_};
        return perform(save_target(context_));
    }
    Next handle_done(Instant /*now*/, const Outcome& outcome) override {
        if (!outcome) {  // The previous last good text is still there.
            if (may_have_emptied_cache(context_)) context_.files.last_good.reset();
            return Ended{verdict_, "cannot save it as the last good configuration: " +
                                       outcome.error().message};
        }
        context_.files.last_good = *outcome;
        return Ended{verdict_};
    }
    [[nodiscard]] Phase phase() const override { return Phase::Confirming; }

  private:
    Verdict verdict_;
};

class Restoring final : public PhaseMachine {
  public:
    Restoring(Context& context, NotLoaded failure)
        : PhaseMachine(context), failure_(std::move(failure)) {}

    Next start(Instant /*now*/) override {
        const Files& files = context_.files;
        if (!files.last_good || files.last_good == files.target) {
            return end();
        }
        return perform(CopyFile{files.last_good_path, files.candidate_path});
    }
    Next handle_done(Instant now, const Outcome& outcome) override {
        if (step_ == Step::Reload) {
            if (outcome) ++context_.served.reloads;
            return end();
        }
        if (step_ == Step::Swap) context_.handle_swapped(outcome, context_.files.last_good);
        if (!outcome) {
            return end("; the previous configuration could not be restored: " +
                       outcome.error().message);
        }
        if (step_ == Step::Copy) {
            context_.files.last_good = *outcome;
            step_ = Step::Swap;
            return perform(context_.swap());
        }
        step_ = Step::Reload;
        return perform(context_.begin_reload(now));
    }
    [[nodiscard]] Phase phase() const override { return Phase::Restoring; }

  private:
    enum class Step : std::uint8_t { Copy, Swap, Reload };

    [[nodiscard]] Ended end(const std::string& addition = "") const {
        return {Verdict::ReloadFailed, failure_.reason + addition, "", failure_.cause};
    }

    NotLoaded failure_;
    Step step_ = Step::Copy;
};

}  // namespace

PhasePointer adopting(Context& context, FoundLastGood found) {
    return std::make_unique<Adopting>(context, std::move(found));
}

PhasePointer saving(Context& context, Verdict verdict) {
    return std::make_unique<Saving>(context, verdict);
}

PhasePointer restoring(Context& context, NotLoaded failure) {
    return std::make_unique<Restoring>(context, std::move(failure));
}

}  // namespace scrimp::proxy::rollout
