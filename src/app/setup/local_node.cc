#include "app/setup/local_node.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

namespace scrimp::app {

Result<std::optional<runtime::EditLock>> LocalNode::lock_files(
    const CommandOptions& command) const {
    const std::string& directory = config.application_directory;
    if (command.changes_nothing() || directory.empty()) return std::nullopt;
    if (access(directory.c_str(), R_OK) != 0) {
        if (errno == ENOENT) return std::nullopt;
        if (errno == EACCES)
            return fail("you may not read " + directory + ": run this as root, or with sudo");
    }
    auto lock = runtime::EditLock::of(directory + "/.lock", [&command] {
        command.report("waiting", "for another scrimplb command on this machine to finish");
    });
    if (!lock) return tl::unexpected(lock.error());
    return std::optional(*std::move(lock));
}

Result<gid_t> LocalNode::group() const {
    struct stat socket{};
    const Result<runtime::AdminAnswer> answer = client.get("/healthz");
    if (!answer) return tl::unexpected(answer.error());
    if (stat(client.socket().c_str(), &socket) != 0)
        return fail("cannot examine " + client.socket());
    return socket.st_gid;
}

}  // namespace scrimp::app
