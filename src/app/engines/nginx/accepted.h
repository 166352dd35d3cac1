// Remembers the configuration that nginx accepted last, so that a candidate with the same frame
// (proxy/nginx/frame.h) needs no check.
//
// The memory is a dot-file beside the target. It has a fingerprint of the frame, of this program's
// version, and of the state of every other file that nginx reads: its program, its configuration,
// and whatever file a directive names, such as certificates. Below the fingerprint is what the
// check said. A file that is missing, damaged or not writable only costs a check.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace scrimp::app {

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

}  // namespace scrimp::app
