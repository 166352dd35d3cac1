#include "runtime/host/log_file.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/ascii.h"
#include "runtime/host/descriptor.h"

namespace scrimp::runtime {
namespace {

constexpr std::int64_t log_chunk_bytes = std::int64_t{64} << 10;

class OpenLog {
  public:
    OpenLog(const std::string& path, int flags)
        : file_(::open(path.c_str(), flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600)) {
        if (file_.number() < 0 || fstat(file_.number(), &status_) != 0) error_ = errno;
    }

    [[nodiscard]] int descriptor() const { return file_.number(); }
    [[nodiscard]] int error() const { return error_; }
    [[nodiscard]] const struct stat& status() const { return status_; }

    /// The offset behind the last whole line.
    [[nodiscard]] std::int64_t end() const {
        const std::int64_t begin = std::max<std::int64_t>(status_.st_size - log_chunk_bytes, 0);
        return begin + static_cast<std::int64_t>(read(begin, status_.st_size).rfind('\n') + 1);
    }

    [[nodiscard]] std::string read(std::int64_t begin, std::int64_t end) const {
        std::string text(static_cast<std::size_t>(end - begin), '\0');
        const ssize_t got = pread(file_.number(), text.data(), text.size(), begin);
        text.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
        return text;
    }

    /// Returns whether `visit` wants more. `budget` is reduced by what was read.
    bool visit_backwards(std::int64_t& budget, const LineVisitor& visit) const {
        std::string text;
        for (std::int64_t at = end(); at > 0;) {
            if (budget <= 0) return false;
            const std::int64_t begin = std::max<std::int64_t>(at - log_chunk_bytes, 0);
            text = (begin == 0 ? "\n" : "") + read(begin, at) + text.substr(0, log_chunk_bytes);
            budget -= at - begin;
            at = begin;
            for (std::size_t mark = text.rfind('\n'); mark != std::string::npos;
                 mark = text.rfind('\n')) {
                const std::string_view line = std::string_view(text).substr(mark + 1);
                if (!line.empty() && !visit(line)) return false;
                text.resize(mark);
            }
        }
        return true;
    }

  private:
    Descriptor file_;
    struct stat status_{};
    int error_ = 0;
};

}  // namespace

// A position is the hash of the last line, which stays true when the file is rotated. Lines have
// their time, so only those of one millisecond can be equal; then a repetition may be skipped.
Result<std::string> read_log_backwards(const std::string& path, std::string_view after,
                                       std::int64_t bytes_max, const LineVisitor& visit) {
    const OpenLog log(path, O_RDONLY);
    if (log.error() != 0 && log.error() != ENOENT)
        return fail("cannot read " + path + ": " + std::strerror(log.error()));
    const auto known = ascii::parse_integer<std::size_t>(after);
    std::string position;
    const auto take = [&](std::string_view line) {
        const std::hash<std::string_view> hash;
        if (position.empty()) position = std::to_string(hash(line));
        return (!known || hash(line) != *known) && visit(line);
    };
    if (log.visit_backwards(bytes_max, take))
        OpenLog(path + ".1", O_RDONLY).visit_backwards(bytes_max, take);
    return position;
}

Result<void> rotate_log(const std::string& path, std::int64_t bytes_max) {
    const OpenLog log(path, O_RDWR);
    if (log.error() != 0) return fail("cannot open " + path + ": " + std::strerror(log.error()));
    const struct stat& status = log.status();
    if (status.st_size <= bytes_max) return {};
    const std::string older = path + ".1";
    ::unlink(older.c_str());
    // On a full disk the copy fails, and the log is emptied all the same.
    const OpenLog copy(older, O_WRONLY | O_CREAT | O_EXCL);
    if (fchown(copy.descriptor(), status.st_uid, status.st_gid) == 0)
        fchmod(copy.descriptor(), status.st_mode & DEFFILEMODE);
    off_t from = status.st_size - bytes_max;
    from += static_cast<off_t>(log.read(from, from + log_chunk_bytes).find('\n') + 1);
    while (sendfile(copy.descriptor(), log.descriptor(), &from, log_chunk_bytes) ==
           log_chunk_bytes) {
    }
    if (ftruncate(log.descriptor(), 0) == 0) return {};
    return fail("cannot empty " + path + ": " + std::strerror(errno));
}

}  // namespace scrimp::runtime
