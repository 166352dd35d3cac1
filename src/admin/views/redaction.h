// Removes secrets from what a node shows to someone who helps with a problem.
//
// There are two steps. Of a configuration, only the values of listed keys are shown, so a new or
// mistyped key stays hidden. All hidden values are remembered and removed from every other text,
// since a line in the log may quote them.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "text/json.h"

namespace scrimp::admin {

/// Whether the value of a configuration key may be shown, at least in part.
[[nodiscard]] bool may_be_shown(std::string_view key);

/// Replaces a hidden value.
inline constexpr std::string_view redacted = "(left out)";

class Redaction {
  public:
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
    std::set<std::string, Longest> secrets_;
    std::set<std::string> shown_texts_;
};

/// Packs several texts into one file: a tar archive (POSIX.1-1988, ustar), compressed with gzip.
///
/// It does not run tar(1), so no unpacked copies lie on the disk. Memory: three copies of the input
/// while the archive is made.
struct ArchivedFile {
    std::string name{};  ///< With its folder; at most 100 bytes (asserted).
    std::string text{};
};

/// `at`: modification time of the files, in Unix seconds. Their mode is 0600.
[[nodiscard]] std::string tar_archive(std::span<const ArchivedFile> files, std::int64_t at);
[[nodiscard]] std::string gzipped(const std::string& bytes);

}  // namespace scrimp::admin
