// Finds and reads the .htaccess files below a web root. A large tree is searched in parts, so that
// the caller decides how much work is done at a time. All methods wait for the disk.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "service/folders/folder_plan.h"

namespace scrimp::app {

class FolderReader {
  public:
    /// `known` are folders that had an .htaccess earlier. They are read without a search.
    FolderReader(std::string root, const std::vector<std::string>& known);

    /// Searches about `entries` further directory entries, and reads the files that have changed.
    /// Returns true if facts() has changed.
    bool read(std::int64_t entries);

    [[nodiscard]] const service::FolderFacts& facts() const { return facts_; }
    /// Returns true until the tree has been searched once, also after it has been replaced.
    [[nodiscard]] bool is_new() const { return is_new_; }
    [[nodiscard]] bool exists(const std::string& path) const;

  private:
    using FileIdentity = std::pair<dev_t, ino_t>;
    using FileVersion = std::tuple<ino_t, off_t, std::int64_t, std::int64_t>;

    void begin_search();
    void search(const std::string& root, const std::string& folder);
    bool enters_link(const std::string& path);
    bool read_file(const std::string& folder, FileVersion& version);

    service::FolderFacts facts_;
    std::vector<std::string> roots_;  ///< A file in an earlier root hides that in a later one.
    FileIdentity identity_{};
    std::map<std::string, FileVersion> versions_;  ///< By folder.
    std::deque<std::pair<std::size_t, std::string>>
        pending_;  ///< An index of a root, and a folder.
    std::set<FileIdentity> followed_links_;
    std::string forbidden_;  ///< Of the running search.
    std::int64_t credit_ = 0;
    bool is_new_ = true;
};

}  // namespace scrimp::app
