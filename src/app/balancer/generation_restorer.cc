#include "app/balancer/generation_restorer.h"

#include <map>
#include <utility>

#include "proxy/engines.h"
#include "proxy/generator/stored_text.h"
#include "runtime/drivers/peer_calls.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "service/sites/site_caches.h"

namespace scrimp::app {
namespace {

constexpr const char* outdated_change = "with the current version, settings and certificates";
constexpr const char* emptied_change = "without the cached pages that were discarded since";

}  // namespace

GenerationRestorer::GenerationRestorer(const proxy::Generator& generator, ConfigHistory& history,
                                       Hooks hooks)
    : generator_(generator), history_(history), hooks_(std::move(hooks)) {}

void GenerationRestorer::restore(const Generation& generation, const GenerationTexts& texts,
                                 const Pinned& pinned) {
    const Copy emptied = copy_if_emptied(texts.text);
    const Result<Copy> copy =
        copy_if_outdated(generation, {emptied ? emptied->text : texts.text, texts.guards});
    if (!copy) return pinned(tl::unexpected(copy.error()));
    if (*copy) return pin_copy(generation, **copy, outdated_change, texts.guards, pinned);
    if (emptied) return pin_copy(generation, *emptied, emptied_change, texts.guards, pinned);
    pin(generation, texts, {}, pinned);
}

proxy::Rendered GenerationRestorer::resume(const Generation& generation,
                                           const GenerationTexts& texts) {
    const auto renew = [this](const Result<Generation>& pinned) {
        if (!pinned) return runtime::log_warning(pinned.error().message);
        to_renew_ = *pinned;
        renew_if_ready();
    };
    // The pin may come from a backup, which does not know of later purges.
    if (const Copy emptied = copy_if_emptied(texts.text)) {
        pin_copy(generation, *emptied, emptied_change, texts.guards, renew);
        return *emptied;
    }
    renew(generation);
    return {.text = texts.text, .generation = generation.name};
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

std::set<std::uint64_t> GenerationRestorer::ended_epochs(const std::string& text) const {
    std::set<std::uint64_t> epochs = proxy::cache_epochs_in(text);
    if (epochs.empty()) return epochs;
    for (const std::uint64_t current : hooks_.cache_epochs()) epochs.erase(current);
    return epochs;
}

GenerationRestorer::Copy GenerationRestorer::copy_if_emptied(const std::string& text) const {
    std::map<std::uint64_t, std::uint64_t> epochs;
    for (const std::uint64_t ended : ended_epochs(text))
        epochs[ended] = service::random_epoch(std::uint64_t(runtime::random_call_number()));
    if (epochs.empty()) return std::nullopt;
    return proxy::with_cache_epochs(generator_, text, epochs);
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
        pin_copy(generation, **copy, outdated_change, texts->guards,
                 [](const Result<Generation>& renewed) {
                     if (!renewed) runtime::log_warning(renewed.error().message);
                 });
    });
}

void GenerationRestorer::pin_copy(const Generation& original, const proxy::Rendered& copy,
                                  const char* change, const std::string& guards,
                                  const Pinned& pinned) {
    const Generation renewed{.name = copy.generation,
                             .at = runtime::unix_seconds(),
                             .revision = original.revision,
                             .why = "generation " + original.name + " is restored " + change,
                             .bytes = 0};
    history_.record(
        renewed, copy.text, guards,
        [this, renewed, texts = GenerationTexts{copy.text, guards}, ended = ended_epochs(copy.text),
         pinned, name = original.name, previous_pin = history_.pinned()](const Result<void>& kept) {
            if (!kept) return pinned(tl::unexpected(kept.error()));
            // An unpin or another rollback may arrive while the file is written.
            if (history_.pinned() != previous_pin) {
                return pinned(fail("generation " + name +
                                   " was not restored, because the pinned generation "
                                   "changed in the meantime"));
            }
            pin(renewed, texts, ended, pinned);
        });
}

void GenerationRestorer::pin(const Generation& generation, const GenerationTexts& texts,
                             const std::set<std::uint64_t>& ended, const Pinned& pinned) {
    history_.set_pinned(
        generation.name, [this, generation, texts, ended, pinned](const Result<void>& kept) {
            if (!kept) return pinned(tl::unexpected(kept.error()));
            // A purge may have succeeded while the files were written.
            if (ended != ended_epochs(texts.text)) return restore(generation, texts, pinned);
            runtime::log_warning(
                "rolling back to generation " + generation.name +
                ", which is pinned: changes are not applied until you run 'scrimplb config unpin'");
            hooks_.activate(generation.name, texts.text);
            pinned(generation);
        });
}

}  // namespace scrimp::app
