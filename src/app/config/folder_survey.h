// Reads the served folders, and keeps their plans (service/folders/folder_plan.h) up to date. All
// methods wait for the disk, and belong to one thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "app/config/folder_reader.h"
#include "service/folders/folder_plan.h"
#include "service/folders/folder_sites.h"

namespace scrimp::app {

/// The folders that have an .htaccess, by their web root. A root that ends in the subfolder
/// `public` also says that the folder around it must not be published.
using FolderMemory = std::map<std::string, std::vector<std::string>>;

struct SurveyedFolders {
    service::FolderPlans plans{};
    FolderMemory memory{};
};

class FolderSurvey {
  public:
    /// See service::plan_folder() for the parameter.
    explicit FolderSurvey(bool has_pcre) : has_pcre_(has_pcre) {}

    /// `memory` is what an earlier survey has found. If a change `is_awaited`, only new folders are
    /// searched, and only a part of each.
    SurveyedFolders update(const service::FolderSites& sites, const FolderMemory& memory,
                           bool is_awaited);

  private:
    [[nodiscard]] std::string web_root(const service::FolderSite& site,
                                       const FolderMemory& memory) const;

    bool has_pcre_;
    std::map<std::string, FolderReader> readers_;  ///< By web root.
    SurveyedFolders latest_;
};

}  // namespace scrimp::app
