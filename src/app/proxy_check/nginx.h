// `scrimplb check-nginx`: would nginx accept this candidate in place of the target?
//
// Checking the generated file alone proves little. In practice it breaks together with the rest, by
// a second default server or a variable that is defined twice. So the real `nginx -t` checks the
// real main configuration with the candidate in the target's place, on a copy. Neither the
// target nor the running nginx is touched. Ports held by another program are refused too: nginx -t
// accepts them, but the reload would fail without a message.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/proxy_check/nginx_config.h"
#include "base/result.h"

namespace scrimp::app {

/// The text of `scrimplb check-nginx --help`.
[[nodiscard]] std::string check_nginx_help();

/// `arguments` follow the word `check-nginx`:
///     [--nginx PATH] [--main PATH] [--prefix PATH] CANDIDATE TARGET
/// Blocks until nginx has ended. Writes nginx's messages to standard error, with the remedy for
/// known errors. Returns the exit code: 0 accepted, 1 refused, 2 misused.
[[nodiscard]] int check_nginx(const std::vector<std::string>& arguments);

// Remembers the configuration that nginx accepted last, so that a candidate with the same frame
// (proxy/nginx/verify.h) needs no check.
//
// The memory is a dot-file beside the target. It has a fingerprint of the frame, of this program's
// version, and of the state of every other file that nginx reads: its program, its configuration,
// and whatever file a directive names, such as certificates. Below the fingerprint is what the
// check said. A file that is missing, damaged or not writable only costs a check.

struct NginxCheck {
    std::string program;         ///< nginx's executable.
    std::string prefix;          ///< nginx's option -p, or empty.
    std::string main;            ///< nginx's main file.
    std::string target;          ///< The generated file.
    std::string_view candidate;  ///< The text that is to replace it.
};

class NginxAccepted {
  public:
    /// Reads all of nginx's configuration. Call it before the check: a file that changes meanwhile
    /// then differs at the next one.
    explicit NginxAccepted(const NginxCheck& check);

    /// What the check said if nginx accepted this; else nothing.
    [[nodiscard]] std::optional<std::string> recall() const;
    /// Call it when nginx has accepted the candidate.
    void remember(std::string_view said) const;

  private:
    std::string path_;
    std::string fingerprint_;
};

// Makes a temporary copy of nginx's configuration in which the candidate replaces the target, so
// that `nginx -t` checks it in its real context. Neither file is changed. If the candidate has a
// part for the stream block, that part's file is replaced too.
//
// Only files that lead to the target are copied: the main file and each file that includes the
// target, directly, by a glob or through a symbolic link. In a copy, such an include becomes a list
// of the files that it matches, in nginx's order and on the same line, so line numbers stay
// correct. The target may be missing. The copies are dot-files beside the main file, since nginx
// resolves relative paths against its directory. The destructor removes them. Those of a killed
// process are removed by the next run.
//
// Cost: each file is read once. Files over nginx_file_bytes_max are refused.

class NginxShadow {
  public:
    /// Paths may be relative to the working directory. Writes nothing before build().
    NginxShadow(const std::string& main, const std::string& candidate, const std::string& target);
    ~NginxShadow();
    NginxShadow(const NginxShadow&) = delete;
    NginxShadow& operator=(const NginxShadow&) = delete;

    /// To be called before build(): `text` replaces the file `target` in the stream block. It is an
    /// error if nothing includes `target`, but only if `text` has a `listen`.
    void add_stream(const std::string& target, std::string text);

    /// Writes the copies and returns the path of the main one. Fails if nothing includes the
    /// target, or if a file cannot be read or written.
    [[nodiscard]] Result<std::string> build();

    /// After build(): whether any file sets worker_shutdown_timeout, which limits how long old
    /// workers live after a reload.
    [[nodiscard]] bool bounds_old_workers() const { return bounds_old_workers_; }

    /// Replaces the names of the copies in `text` by those of the originals.
    [[nodiscard]] std::string with_original_names(std::string text) const;

  private:
    using Path = std::filesystem::path;

    void remove_those_of_the_dead() const;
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
    std::string stream_text_;
    Path stream_copy_;                           ///< Empty until an include needs it.
    std::map<Path, std::optional<Path>> known_;  ///< File to copy; empty: needs none.
    std::vector<std::pair<Path, Path>> copies_;  ///< Pairs of copy and original.
    bool bounds_old_workers_ = false;
};

}  // namespace scrimp::app
