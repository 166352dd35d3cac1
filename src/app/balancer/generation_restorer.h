// Pins a generation from the history, for a rollback or after a restart.
//
// The activation helper accepts only what the current version renders with the current settings. An
// outdated generation is therefore rendered again, and that copy is stored and pinned instead. The
// copy must wait for the certificates, or it would take them away from their sites.
//
// A generation also needs a copy if one of its caches has been emptied since. That copy has a new
// epoch for the cache (service/sites/site_caches.h), so the old responses stay unreachable.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>

#include "app/state/config_history.h"
#include "base/result.h"
#include "proxy/generator/generator.h"

namespace scrimp::app {

class GenerationRestorer {
  public:
    using Pinned = std::function<void(const Result<Generation>&)>;
    struct Hooks {
        /// Returns the options with which the balancer currently renders.
        std::function<const proxy::RenderOptions&()> options;
        /// Returns the epochs of the caches that have not been emptied.
        std::function<std::set<std::uint64_t>()> cache_epochs;
        /// Hands a generation to the proxy. Called once the pin is on disk.
        std::function<void(const std::string& name, const std::string& text)> activate;
    };

    /// `history` must outlive the restorer.
    GenerationRestorer(const proxy::Generator& generator, ConfigHistory& history, Hooks hooks);

    /// Calls `pinned` once, with the generation that was pinned or with an error.
    void restore(const Generation& generation, const GenerationTexts& texts, const Pinned& pinned);
    /// Fails if restore() could not render the generation.
    [[nodiscard]] Result<Generation> check(const Generation& generation,
                                           const GenerationTexts& texts) const {
        return copy_if_outdated(generation, texts).map([&](const Copy&) { return generation; });
    }
    /// Takes the generation that was pinned before a restart, and returns what the proxy must serve
    /// now. If it is outdated and still pinned once the certificates have been read, a copy
    /// replaces it. Failures are logged.
    [[nodiscard]] proxy::Rendered resume(const Generation& generation,
                                         const GenerationTexts& texts);
    /// Sets whether Hooks::options include all certificates.
    void set_has_certificates(bool has_certificates);

  private:
    /// Empty if the generation is still current.
    using Copy = std::optional<proxy::Rendered>;

    [[nodiscard]] Result<Copy> copy_if_outdated(const Generation& generation,
                                                const GenerationTexts& texts) const;
    [[nodiscard]] std::set<std::uint64_t> ended_epochs(const std::string& text) const;
    [[nodiscard]] Copy copy_if_emptied(const std::string& text) const;
    void renew_if_ready();
    /// `change` says how the copy differs.
    void pin_copy(const Generation& original, const proxy::Rendered& copy, const char* change,
                  const std::string& guards, const Pinned& pinned);
    /// `ended` is what ended_epochs() returned when the text was chosen.
    void pin(const Generation& generation, const GenerationTexts& texts,
             const std::set<std::uint64_t>& ended, const Pinned& pinned);

    const proxy::Generator& generator_;
    ConfigHistory& history_;
    Hooks hooks_;
    bool has_certificates_ = false;
    std::optional<Generation> to_renew_;
};

}  // namespace scrimp::app
