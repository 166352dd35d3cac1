// The plan of `serve`, `set`, `unset` or `unserve`: which files change, and what the command names.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "plan/sites/application_file.h"
#include "service/application/application.h"
#include "service/table/site_key.h"

namespace scrimp::plan {

struct FileEdit {
    enum class Action : std::uint8_t {
        Keep,     ///< The file already says what the command asks for.
        Update,   ///< The new contents include the old ones.
        Replace,  ///< The old contents are lost, so a file that a person edited needs --force.
        Remove,
    };

    Action action;
    std::string path;
    ApplicationFile contents{};  ///< For Update and Replace.
};

/// A site at and below which the command may relax the guards in `keys`.
struct NamedSite {
    service::SiteKey site;  ///< Port 0 stands for every domain and port.
    std::vector<std::string> keys{};
    friend bool operator==(const NamedSite&, const NamedSite&) = default;
};

struct SitePlan {
    /// In an order in which no intermediate state opens a site.
    std::vector<FileEdit> edits{};
    std::vector<NamedSite> named{};
    std::vector<std::string> notes{};  ///< For the command's report.
};

/// The keys that a command names if it changes these options. A changed guard can also bring an
/// exception such as `satisfy` into effect. A new `deny` list does not name the bans that it omits.
[[nodiscard]] std::vector<std::string> named_keys(const OptionValues& options);

/// Whether two applications of one domain want the same requests. No path means "/".
[[nodiscard]] bool share_paths(std::span<const std::string> a, std::span<const std::string> b);

}  // namespace scrimp::plan
