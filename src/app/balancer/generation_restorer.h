// Pins a generation from the history, for a rollback or after a restart.
//
// The activation helper accepts only what the current version renders with the current settings. An
// outdated generation is therefore rendered again, and that copy is stored and pinned instead. The
// copy must wait for the certificates, or it would take them away from their sites.
#pragma once

#include <functional>
#include <optional>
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
    /// Takes the generation that was pinned before a restart. If it is outdated and still pinned
    /// once the certificates have been read, a copy replaces it. Failures are logged.
    void renew(const Generation& generation);
    /// Sets whether Hooks::options include all certificates.
    void set_has_certificates(bool has_certificates);

  private:
    /// Empty if the generation is still current.
    using Copy = std::optional<proxy::Rendered>;

    [[nodiscard]] Result<Copy> copy_if_outdated(const Generation& generation,
                                                const GenerationTexts& texts) const;
    void renew_if_ready();
    void pin_copy(const Generation& original, const proxy::Rendered& copy,
                  const std::string& guards, const Pinned& pinned);
    void pin(const Generation& generation, const std::string& text, const Pinned& pinned);

    const proxy::Generator& generator_;
    ConfigHistory& history_;
    Hooks hooks_;
    bool has_certificates_ = false;
    std::optional<Generation> to_renew_;
};

}  // namespace scrimp::app
