// Lets one more user read a file that belongs to another user and another group.
#pragma once

#include <sys/types.h>

#include <string>

namespace scrimp::runtime {

/// Replaces the file's POSIX access control list. Owner, group and others keep their rights; `user`
/// may read if the group may. False if the file system has no such lists.
[[nodiscard]] bool add_reader(const std::string& path, uid_t user);

}  // namespace scrimp::runtime
