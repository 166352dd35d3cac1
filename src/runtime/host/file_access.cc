#include "runtime/host/file_access.h"

#include <endian.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

namespace scrimp::runtime {
namespace {

/// `reader_tag` is ACL_USER or ACL_GROUP.
bool set_reader(const std::string& path, std::uint16_t reader_tag, std::uint32_t reader) {
    struct stat found{};
    if (::lstat(path.c_str(), &found) != 0) return false;
    const auto entry = [](std::uint16_t tag, mode_t rights, std::uint32_t id = UINT32_MAX) {
        return posix_acl_xattr_entry{htole16(tag), htole16(rights & S_IRWXO), htole32(id)};
    };
    const mode_t of_group = found.st_mode >> 3U;
    // The kernel wants the entries in this order.
    struct {
        posix_acl_xattr_header header;
        std::array<posix_acl_xattr_entry, 5> entries;
    } list{{htole32(POSIX_ACL_XATTR_VERSION)},
           {entry(ACL_USER_OBJ, found.st_mode >> 6U), entry(reader_tag, ACL_READ, reader),
            entry(ACL_GROUP_OBJ, of_group), entry(ACL_MASK, of_group),
            entry(ACL_OTHER, found.st_mode)}};
    if (reader_tag == ACL_GROUP) std::swap(list.entries[1], list.entries[2]);
    return ::lsetxattr(path.c_str(), "system.posix_acl_access", &list, sizeof list, 0) == 0;
}

}  // namespace

bool add_reader(const std::string& path, uid_t user) {
    return set_reader(path, ACL_USER, user);
}

bool add_reading_group(const std::string& path, gid_t group) {
    return set_reader(path, ACL_GROUP, group);
}

bool mode_allows(const struct stat& file, const User& user, mode_t access) {
    const bool is_in_group =
        file.st_gid == user.group || std::ranges::count(user.groups, file.st_gid) > 0;
    const unsigned shift = file.st_uid == user.id ? 6 : is_in_group ? 3 : 0;
    return (file.st_mode & (access << shift)) != 0;
}

}  // namespace scrimp::runtime
