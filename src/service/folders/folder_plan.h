// Decides what a site publishes of its folder, and words what the owner must know about that.
// `serve`, `validate` and the balancer all use this one decision.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "problems/problem.h"
#include "service/folders/folder_access.h"
#include "service/folders/htaccess.h"

namespace scrimp::service {

/// What has been read of a web root. Folders are relative to it, such as "/" and "/data/".
struct FolderFacts {
    std::string root{};
    bool is_visible = false;  ///< The reader has been able to enter the root.
    bool is_missing = false;
    std::string forbidden{};          ///< The path of a folder that the reader may not list.
    std::set<std::string> markers{};  ///< Those of project_markers() that exist.
    HtaccessTexts texts{};            ///< An unreadable file keeps its earlier text.
    std::set<std::string> unreadable{};
    std::set<std::string> too_large{};
    friend bool operator==(const FolderFacts&, const FolderFacts&) = default;
};

/// Returns the paths, such as "/composer.json", that tell a project from a web root.
[[nodiscard]] std::vector<std::string> project_markers();

struct FolderPlan {
    FolderAccess access{};
    std::vector<Problem> problems{};
    bool is_project = false;  ///< It is closed, because it has private files beside its web root.
    friend bool operator==(const FolderPlan&, const FolderPlan&) = default;
};

using FolderPlans = std::map<FolderSite, std::shared_ptr<const FolderPlan>>;

[[nodiscard]] bool publishes_whole_folder(const FolderSite& site);

/// Without `has_pcre`, the proxy can deny only whole folders.
[[nodiscard]] FolderPlan plan_folder(const FolderSite& site, const FolderFacts& facts,
                                     const PathExists& exists, bool has_pcre);

}  // namespace scrimp::service
