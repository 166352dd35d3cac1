// Converts the contents of Traefik's configuration files to the form of its labels.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/result.h"
#include "plan/containers/labels.h"
#include "text/json.h"

namespace scrimp::plan {

// Each error follows the name of the file in a sentence.

/// Keys are joined with dots, in lower case. Lists are joined with commas, and an empty section is
/// "true".
[[nodiscard]] Result<Labels> as_labels(const Json& settings);

/// Dynamic files are Go templates. Only `{{ env "NAME" }}` is supported.
[[nodiscard]] Result<std::string> fill_template(std::string_view text, const Labels& environment);

/// Merges the files of Traefik's file provider. Like Traefik, it keeps the first definition of each
/// name, so the files must be added in the order of their paths.
class DynamicFiles {
  public:
    [[nodiscard]] Result<void> add(const Json& file);
    /// Replaces the definitions in `settings` that the files also have.
    void apply_to(Labels& settings) const;

  private:
    struct Definition {
        std::string name;  ///< As it is spelled in the file.
        Labels settings;
    };

    [[nodiscard]] Result<void> add_section(const std::string& prefix, const Json& definitions);

    std::map<std::string, Definition> by_prefix_;  ///< A key is like "http.middlewares.NAME.".
    std::size_t bytes_ = 0;
};

}  // namespace scrimp::plan
