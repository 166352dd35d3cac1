// Judges the files of PHP applications, and marks those that the web root's .htaccess allows
// (proxy/generator/htaccess_gate.h). All methods wait for the disk, and belong to one thread.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "base/result.h"
#include "service/files/htaccess.h"

namespace scrimp::app {

class HtaccessMarks {
  public:
    explicit HtaccessMarks(std::string folder) : folder_(std::move(folder)) {}

    /// Returns the path of the .htaccess file that denies access, or an empty string.
    [[nodiscard]] Result<std::string> judge(const service::RequestedFile& file);
    /// Removes all marks if a file on which they depend has changed. Returns true if any remain.
    bool refresh();
    void clear();

  private:
    void mark(const service::RequestedFile& file);

    std::string folder_;
    std::map<std::string, std::string> rules_;  ///< The .htaccess of each web root with marks.
    std::size_t directories_ = 0;
};

}  // namespace scrimp::app
