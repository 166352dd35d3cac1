// Makes a temporary copy of nginx's configuration in which the candidate replaces the target, so
// that `nginx -t` checks it in its real context. Neither file is changed. If the candidate has a
// part for the stream block, that part's files are replaced too.
//
// Only files that lead to the target are copied: the main file and each file that includes the
// target, directly, by a glob or through a symbolic link. In a copy, such an include becomes a list
// of the files that it matches, in nginx's order and on the same line, so line numbers stay
// correct. The target may be missing. The copies are dot-files beside the main file, since nginx
// resolves relative paths against its directory. The destructor removes them. Those of a killed
// process are removed by the next run.
//
// Cost: each file is read once. Files over nginx_file_bytes_max are refused.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "app/engines/nginx/config.h"
#include "base/result.h"

namespace scrimp::app {

class NginxShadow {
  public:
    /// Paths may be relative to the working directory. Writes nothing before build().
    NginxShadow(const std::string& main, const std::string& candidate, const std::string& target);
    ~NginxShadow();
    NginxShadow(const NginxShadow&) = delete;
    NginxShadow& operator=(const NginxShadow&) = delete;

    /// To be called before build(): `text` replaces the file `target` in the stream block, and
    /// `main_block` replaces the target's file for the main block.
    void add_stream(const std::string& target, std::string text, std::string main_block = {});

    /// Writes the copies and returns the path of the main one. Fails if nothing includes the
    /// target, or if a file cannot be read or written.
    [[nodiscard]] Result<std::string> build();

    /// After build(): whether any file sets worker_shutdown_timeout, which limits how long old
    /// workers live after a reload.
    [[nodiscard]] bool bounds_old_workers() const { return bounds_old_workers_; }

    /// Returns the paths of the generated files.
    [[nodiscard]] const std::vector<std::filesystem::path>& targets() const {
        return includes_.targets();
    }

    /// Replaces the names of the copies in `text` by those of the originals.
    [[nodiscard]] std::string with_original_names(std::string text) const;

  private:
    using Path = std::filesystem::path;

    void remove_abandoned_copies() const;
    /// The copy to include instead of `file`; empty if `file` does not lead to the target.
    Result<std::optional<Path>> shadow_of(const Path& file);
    Result<std::string> rewrite(const Path& file, const std::string& text, bool& changed);
    Result<std::optional<std::string>> replacement(const std::string& pattern);
    /// The replacement if `file` is a target, also through links; empty if it is not.
    Result<std::optional<Path>> replaced(const Path& file);
    Result<Path> write_copy(const Path& original, const std::string& text);

    Path main_;
    Path directory_;  ///< The main file's directory; relative paths start here.
    Path candidate_;
    NginxIncludes includes_;
    bool includes_target_ = false;
    std::map<std::size_t, std::string> texts_;   ///< Of the further targets, by their indices.
    std::map<Path, std::optional<Path>> known_;  ///< File to copy; empty: needs none.
    std::vector<std::pair<Path, Path>> copies_;  ///< Pairs of copy and original.
    bool bounds_old_workers_ = false;
};

}  // namespace scrimp::app
