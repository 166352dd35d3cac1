#include "app/balancer/generation_restorer.h"

#include <utility>

#include "proxy/generator/stored_text.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

GenerationRestorer::GenerationRestorer(const proxy::Generator& generator, ConfigHistory& history,
                                       Hooks hooks)
    : generator_(generator), history_(history), hooks_(std::move(hooks)) {}

void GenerationRestorer::restore(const Generation& generation, const GenerationTexts& texts,
                                 const Pinned& pinned) {
    const Result<Copy> copy = copy_if_outdated(generation, texts);
    if (!copy) return pinned(tl::unexpected(copy.error()));
    if (*copy) return pin_copy(generation, **copy, texts.guards, pinned);
    pin(generation, texts.text, pinned);
}

void GenerationRestorer::renew(const Generation& generation) {
    to_renew_ = generation;
    renew_if_ready();
}

void GenerationRestorer::set_has_certificates(bool has_certificates) {
    has_certificates_ = has_certificates;
    renew_if_ready();
}

Result<GenerationRestorer::Copy> GenerationRestorer::copy_if_outdated(
    const Generation& generation, const GenerationTexts& texts) const {
    Result<Copy> copy =
        proxy::render_if_outdated(generator_, texts.text, hooks_.options(), texts.guards);
    if (!copy) {
        return fail("cannot restore generation " + generation.name + ": " + copy.error().message);
    }
    if (*copy && !has_certificates_) {
        return fail("cannot restore generation " + generation.name +
                    " yet, because the certificates have not been read. Try again in a moment");
    }
    return copy;
}

void GenerationRestorer::renew_if_ready() {
    if (!to_renew_ || !has_certificates_) return;
    const Generation generation = *std::exchange(to_renew_, std::nullopt);
    history_.read(generation, [this, generation](const Result<GenerationTexts>& texts) {
        if (history_.pinned() != generation.name) return;
        if (!texts) {
            return runtime::log_warning("cannot read the pinned generation: " +
                                        texts.error().message);
        }
        const Result<Copy> copy = copy_if_outdated(generation, *texts);
        if (!copy) return runtime::log_warning(copy.error().message);
        if (!*copy) return;
        pin_copy(generation, **copy, texts->guards, [](const Result<Generation>& renewed) {
            if (!renewed) runtime::log_warning(renewed.error().message);
        });
    });
}

void GenerationRestorer::pin_copy(const Generation& original, const proxy::Rendered& copy,
                                  const std::string& guards, const Pinned& pinned) {
    const Generation renewed{
        .name = copy.generation,
        .at = runtime::unix_seconds(),
        .revision = original.revision,
        .why = "generation " + original.name +
               " is restored with the current version, settings and certificates",
        .bytes = 0};
    history_.record(renewed, copy.text, guards,
                    [this, renewed, text = copy.text, pinned, name = original.name,
                     previous_pin = history_.pinned()](const Result<void>& kept) {
                        if (!kept) return pinned(tl::unexpected(kept.error()));
                        // An unpin or another rollback may arrive while the file is written.
                        if (history_.pinned() != previous_pin) {
                            return pinned(fail("generation " + name +
                                               " was not restored, because the pinned generation "
                                               "changed in the meantime"));
                        }
                        pin(renewed, text, pinned);
                    });
}

void GenerationRestorer::pin(const Generation& generation, const std::string& text,
                             const Pinned& pinned) {
    history_.set_pinned(
        generation.name, [this, generation, text, pinned](const Result<void>& kept) {
            if (!kept) return pinned(tl::unexpected(kept.error()));
            runtime::log_warning(
                "rolling back to generation " + generation.name +
                ", which is pinned: changes are not applied until you run 'scrimplb config unpin'");
            hooks_.activate(generation.name, text);
            pinned(generation);
        });
}

}  // namespace scrimp::app
