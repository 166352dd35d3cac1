// Evaluates and extends another user's access to a file.
#pragma once

#include <sys/stat.h>
#include <sys/types.h>

#include <string>

#include "runtime/host/scoped_user.h"

namespace scrimp::runtime {

/// Replaces the file's POSIX access control list. Owner, group and others keep their rights; `user`
/// may read if the group may. False if the file system has no such lists.
[[nodiscard]] bool add_reader(const std::string& path, uid_t user);
/// Like add_reader(), for a group. Unlike chgrp, it does not require membership in the group.
[[nodiscard]] bool add_reading_group(const std::string& path, gid_t group);

/// Returns true if the file's mode grants the user `access`, which is S_IROTH or S_IXOTH.
[[nodiscard]] bool mode_allows(const struct stat& file, const User& user, mode_t access);

}  // namespace scrimp::runtime
