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
    /// Removes the marks of each web root whose .htaccess has changed. Returns true if any remain.
    bool refresh();
    void clear();

  private:
    struct Root {
        std::string rules;  ///< The .htaccess on which its marks depend.
        std::size_t directories = 0;
    };

    void mark(const service::RequestedFile& file, Root& root) const;
    void remove_marks(const std::string& root) const;

    std::string folder_;
    std::map<std::string, Root> roots_;
};

}  // namespace scrimp::app
