// Compiles the .htaccess files of a folder into rules for the proxy. The rules deny what Apache
// would withhold from a stranger because of its path. Many PHP applications protect their data in
// no other way. docs/requests.md describes the result.
//
// The files are untrusted. The size of the rules and the work for them are bounded, and a folder
// whose rules exceed a bound is closed.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "service/folders/folder_access.h"
#include "service/folders/htaccess_context.h"

namespace scrimp::service {

/// The texts by their folders within the web root, such as "/" and "/data/".
using HtaccessTexts = std::map<std::string, std::string>;

struct HtaccessRules {
    std::vector<AccessRule> rules{};
    std::set<HtaccessNotice> notices{};

    /// Decides as the proxy does. `request` is from request_text().
    [[nodiscard]] bool denies(std::string_view request) const;
};

[[nodiscard]] HtaccessRules compile_htaccess(const HtaccessTexts& texts, const FolderSite& site,
                                             const std::string& root, const PathExists& exists);

}  // namespace scrimp::service
