// Verifies texts for the activation helper (proxy/generator/verify.h), and extracts the paths that
// the helper must examine before it installs one.
//
// A rollout sends the same text twice: to check it and to activate it. The verification depends
// only on the text and on options that are fixed while the helper runs. So the latest verified text
// is kept, and a text that is equal to it byte for byte is not rendered again. This class does no
// I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "proxy/generator/generator.h"

namespace scrimp::app {

/// The paths in the input note of a text.
struct NotedPaths {
    std::set<std::string> local{};  ///< The folders and sockets that it serves.
    /// The copies of certificates, without the fallback, and the proxy's list of them.
    std::vector<std::string> certificates{};
    bool has_containers = false;  ///< Whether it has RenderOptions::container_endpoints.
};

class TextVerifier {
  public:
    /// `generator` must outlive the verifier. `options` are those of the configuration file.
    TextVerifier(const proxy::Generator& generator, proxy::RenderOptions options);

    /// Fails unless the generator writes exactly this text for its input note.
    [[nodiscard]] Result<NotedPaths> verify(const std::string& text);
    /// The folders and sockets in an input note; empty if the note is not valid.
    [[nodiscard]] std::set<std::string> local_paths_in(std::string_view note) const;
    /// Frees the latest verified text. Call this when that text has been installed.
    void forget_text();

  private:
    struct Verified {
        std::string text;
        NotedPaths paths;
    };

    const proxy::Generator& generator_;
    proxy::RenderOptions options_;
    std::optional<Verified> latest_;
};

}  // namespace scrimp::app
