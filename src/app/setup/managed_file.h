// A configuration file that a verb writes, and that a person may edit.
//
// The fingerprint of what was written stands beside the file, in ".NAME.written". A file with
// another fingerprint, or without one, is a person's work: it is replaced only with --force, and
// then kept as "NAME.before".
//
// Every function that replaces or removes the file fails if something else has changed the file in
// the meantime. The lock of the commands does not keep an editor out.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>

#include "app/setup/command_options.h"
#include "base/result.h"
#include "text/json.h"

namespace scrimp::app {

class ManagedFile {
  public:
    /// The file may be missing. With the text `original` it counts as missing.
    [[nodiscard]] static Result<ManagedFile> read(const std::string& path,
                                                  std::string_view original = {});

    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] bool exists() const { return text_.has_value(); }
    [[nodiscard]] bool is_edited() const { return is_edited_; }
    [[nodiscard]] bool has_text(const std::string& text) const { return text_ == text; }
    [[nodiscard]] std::string text() const { return text_.value_or(""); }
    /// Null if the file is missing or no JSON.
    [[nodiscard]] const Json& content() const { return content_; }

    /// The lines that `text` would change, in the format of `diff -u` and without secrets.
    [[nodiscard]] std::string difference(const std::string& text) const;
    /// Fails, with the difference, if a person's work would be lost.
    [[nodiscard]] Result<void> may_replace(const std::string& text,
                                           const CommandOptions& command) const;
    /// Only its owner and `group` may read the new file.
    [[nodiscard]] Result<void> write(const std::string& text, gid_t group,
                                     const CommandOptions& command) const;
    /// Writes a text that has all of a person's work, so the file counts as edited if it did.
    [[nodiscard]] Result<void> amend(const std::string& text, gid_t group,
                                     const CommandOptions& command) const;
    /// Keeps the file as NAME.before. An earlier copy gets a number.
    [[nodiscard]] Result<void> keep_copy(const CommandOptions& command) const;
    /// Undoes write() or amend() of the text `written`. A file that did not exist is removed.
    [[nodiscard]] Result<void> restore(const std::string& written, gid_t group,
                                       const CommandOptions& command) const;
    /// Calls keep_copy() if a person has edited the file.
    [[nodiscard]] Result<void> keep_edited(const CommandOptions& command) const;
    /// Keeps no copy, so call keep_edited() first.
    [[nodiscard]] Result<void> remove(const CommandOptions& command) const;
    /// Fails if the file has changed since it was read.
    [[nodiscard]] Result<void> check_unchanged() const { return check_contains(found_); }

  private:
    [[nodiscard]] Result<void> check_contains(const std::optional<std::string>& expected) const;
    [[nodiscard]] Result<void> unlink(const CommandOptions& command) const;
    [[nodiscard]] Result<void> put(const std::string& text, bool is_ours, gid_t group,
                                   const std::optional<std::string>& expected,
                                   const CommandOptions& command) const;

    std::string path_;
    std::optional<std::string> found_;  ///< The text on disk, even if that is the original.
    std::optional<std::string> text_;
    Json content_;
    bool is_edited_ = false;
};

}  // namespace scrimp::app
