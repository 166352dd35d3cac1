// Removes secrets from what a node shows to someone who helps with a problem.
//
// There are two steps. Of a configuration, a value is shown only if the row of its key says so: an
// unknown or mistyped key stays hidden. All hidden values are remembered and removed from every
// other text, since a line in the log may quote them.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "text/json.h"
#include "text/key_spec.h"

namespace scrimp::admin {

/// Replaces a hidden value.
inline constexpr std::string_view redacted = "(left out)";

class Redaction {
  public:
    /// Keys count by their names, in whatever section. Of several with one name the strictest
    /// applies. Without keys every value is hidden.
    explicit Redaction(std::span<const KeySpec> keys = {});

    [[nodiscard]] Shown shown_of(std::string_view key) const;
    /// A configuration, an application or its options without secrets. URLs are cut after the host,
    /// commands after the program, and paths before a `?`.
    [[nodiscard]] Json shown(const Json& configuration);
    /// Does the same to each object under a key `options` in a response of the node.
    [[nodiscard]] Json with_options_shown(const Json& answer);

    /// Remembers a text, and each of its longer words, as secret.
    void hide(std::string_view secret);
    /// Removes all values hidden so far, except those that are shown elsewhere: a path in the
    /// arguments of a command is not secret if another key shows it.
    [[nodiscard]] std::string cleaned(std::string text) const;

  private:
    Json shown_member(std::string_view key, const Json& value);
    Json withheld(const Json& value);

    /// Longest first, so that no secret is removed in part only.
    struct Longest {
        bool operator()(const std::string& a, const std::string& b) const {
            return a.size() != b.size() ? a.size() > b.size() : a < b;
        }
    };
    std::map<std::string, Shown, std::less<>> keys_;
    std::set<std::string, Longest> secrets_;
    std::set<std::string> shown_texts_;
};

}  // namespace scrimp::admin
