#include "runtime/host/unix_stream.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/assert.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

constexpr std::size_t stream_chunk_bytes = std::size_t{64} * 1024;

/// One byte, and room for the files that are passed with it.
struct FileMessage {
    explicit FileMessage(char first) : byte(first) {}
    FileMessage(const FileMessage&) = delete;
    FileMessage& operator=(const FileMessage&) = delete;

    char byte;
    iovec part{.iov_base = &byte, .iov_len = 1};
    alignas(
        cmsghdr) std::array<char, CMSG_SPACE(UnixStream::passed_files_max * sizeof(int))> room{};
    msghdr header{.msg_name = nullptr,
                  .msg_namelen = 0,
                  .msg_iov = &part,
                  .msg_iovlen = 1,
                  .msg_control = room.data(),
                  .msg_controllen = room.size(),
                  .msg_flags = 0};
};

}  // namespace

Result<UnixStream> UnixStream::connect(const std::string& path, Instant until, int* error) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if (path.size() >= sizeof address.sun_path) {
        return fail(path + ": a socket's path has at most " +
                    std::to_string(sizeof address.sun_path - 1) + " bytes");
    }
    path.copy(address.sun_path, path.size());
    const int made = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (made < 0) return fail(std::string("cannot make a socket: ") + std::strerror(errno));
    UnixStream stream(made, until);
    if (::connect(made, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
        const int why = errno;
        if (error != nullptr) *error = why;
        return fail("cannot connect to " + path + ": " + std::strerror(why));
    }
    return stream;
}

UnixStream::~UnixStream() {
    if (descriptor_ >= 0) close(descriptor_);
}

UnixStream::UnixStream(UnixStream&& other) noexcept
    : descriptor_(std::exchange(other.descriptor_, -1)), until_(other.until_) {}

Result<void> UnixStream::wait(short events) {
    while (true) {
        const auto left =
            std::chrono::duration_cast<std::chrono::milliseconds>(until_ - runtime::now()).count();
        pollfd file{.fd = descriptor_, .events = events, .revents = 0};
        const int ready = left <= 0 ? 0 : poll(&file, 1, static_cast<int>(std::min(left, 60'000L)));
        if (ready > 0) return {};
        if (ready == 0 && runtime::now() >= until_) return fail("took too long");
        if (ready < 0 && errno != EINTR) return fail(std::strerror(errno));
    }
}

Result<void> UnixStream::write(std::string_view bytes) {
    while (!bytes.empty()) {
        if (auto waited = wait(POLLOUT); !waited) return waited;
        const ssize_t put =
            send(descriptor_, bytes.data(), bytes.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
        if (put < 0 && (errno == EINTR || errno == EAGAIN)) continue;
        if (put < 0) return fail(std::strerror(errno));
        bytes.remove_prefix(static_cast<std::size_t>(put));
    }
    return {};
}

Result<void> UnixStream::write(std::string_view bytes, const std::vector<SharedDescriptor>& files) {
    if (files.empty()) return write(bytes);
    SCRIMP_ASSERT(!bytes.empty() && files.size() <= passed_files_max);
    FileMessage message(bytes.front());
    message.header.msg_controllen = CMSG_SPACE(files.size() * sizeof(int));
    cmsghdr* const rights = CMSG_FIRSTHDR(&message.header);
    rights->cmsg_len = CMSG_LEN(files.size() * sizeof(int));
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    for (std::size_t i = 0; i < files.size(); ++i) {
        const int number = files[i]->number();
        std::memcpy(CMSG_DATA(rights) + i * sizeof number, &number, sizeof number);
    }
    if (auto waited = wait(POLLOUT); !waited) return waited;
    if (sendmsg(descriptor_, &message.header, MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
        return fail(std::strerror(errno));
    return write(bytes.substr(1));
}

std::vector<SharedDescriptor> UnixStream::receive_files() {
    std::vector<SharedDescriptor> files;
    FileMessage message('\0');
    if (!wait(POLLIN) || recvmsg(descriptor_, &message.header, MSG_PEEK | MSG_CMSG_CLOEXEC) <= 0)
        return files;
    const cmsghdr* const rights = CMSG_FIRSTHDR(&message.header);
    if (rights == nullptr || rights->cmsg_type != SCM_RIGHTS) return files;
    for (std::size_t at = 0; CMSG_LEN(at) < rights->cmsg_len; at += sizeof(int)) {
        int number = -1;
        std::memcpy(&number, CMSG_DATA(rights) + at, sizeof number);
        files.push_back(std::make_shared<const Descriptor>(number));
    }
    return files;
}

Result<std::string> UnixStream::read_at_most(std::size_t bytes) {
    while (true) {
        if (auto waited = wait(POLLIN); !waited) return tl::unexpected(waited.error());
        std::string some(std::min(stream_chunk_bytes, bytes), '\0');
        const ssize_t got = recv(descriptor_, some.data(), some.size(), 0);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return fail(std::strerror(errno));
        some.resize(static_cast<std::size_t>(got));
        return some;
    }
}

Result<std::string> UnixStream::read_some() {
    return read_at_most(stream_chunk_bytes);
}

Result<std::string> UnixStream::read(std::size_t bytes) {
    std::string all;
    while (all.size() < bytes) {
        const auto some = read_at_most(bytes - all.size());
        if (!some) return some;
        if (some->empty()) break;
        all += *some;
    }
    return all;
}

Result<std::string> UnixStream::read_line(std::size_t bytes_max) {
    std::string line;
    while (line.size() <= bytes_max) {
        const auto byte = read(1);
        if (!byte) return byte;
        if (byte->empty()) return fail("ended before its first line was complete");
        if (*byte == "\n") return line;
        line += *byte;
    }
    return fail("its first line has more than " + std::to_string(bytes_max) + " bytes");
}

void UnixStream::finish() {
    shutdown(descriptor_, SHUT_WR);
    while (true) {
        const auto rest = read(stream_chunk_bytes);
        if (!rest || rest->size() < stream_chunk_bytes) return;
    }
}

}  // namespace scrimp::runtime
