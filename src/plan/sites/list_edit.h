// Adds entries to a list and removes entries from it, for `set --add` and `set --remove`.
//
// A list is a JSON array in its canonical form, or an object of headers, or null if it is empty. A
// user, a link, a header and a redirect are identified by their name, and other entries by their
// value. An empty list of links is a guard, so it is not null.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/sites/application_file.h"
#include "text/json.h"

namespace scrimp::plan {

struct ListEdit {
    Json added{};
    Json removed{};  ///< A user, a header or a redirect needs only its name here.
};

/// An entry replaces the one with the same name.
[[nodiscard]] Json with_entries(std::string_view key, const Json& list, const Json& added);
[[nodiscard]] Json without_entries(std::string_view key, const Json& list, const Json& removed);
/// Returns the names of those `entries` that the list lacks.
[[nodiscard]] std::vector<std::string> missing_entries(std::string_view key, const Json& list,
                                                       const Json& entries);

/// Fails if a removed network would still be covered by a wider one, or if the edit removes the
/// last entry of a list that must have one. `subject` is what `unset` needs before the key: a site,
/// or nothing for a setting of the node.
[[nodiscard]] Result<Json> edited_list(const std::string& subject, std::string_view key,
                                       const Json& list, const ListEdit& edit);

/// Returns the list that the path has after the edit, starting from the one that it inherits if it
/// has none. An empty path means the site. Entries that were not in the list are added to `notes`.
[[nodiscard]] Result<Json> edited_option(const ApplicationEntry& entry, const std::string& site,
                                         const std::string& path, const std::string& key,
                                         const ListEdit& edit, std::vector<std::string>& notes);

/// Returns the part of the edit that locks clients out of a site with this list: new bans, removed
/// users and networks, and new passwords of its users.
[[nodiscard]] ListEdit revoking_part(std::string_view key, const Json& list, const ListEdit& edit);

/// Returns the edit for a path's `list` of links when the list `around` it gets `edit`. The path
/// gets a new link only if it has all others, or the one that is replaced.
[[nodiscard]] ListEdit inherited_link_edit(const Json& list, const Json& around,
                                           const ListEdit& edit);

}  // namespace scrimp::plan
