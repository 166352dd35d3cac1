#include "runtime/host/log_spool.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

namespace scrimp::runtime {
namespace {

std::int64_t first_data_offset(int file) {
    const off_t size = ::lseek(file, 0, SEEK_END);
    const off_t data = ::lseek(file, 0, SEEK_DATA);
    return data < 0 ? size : data;
}

}  // namespace

LogSpool::LogSpool(SharedDescriptor file)
    : file_(std::move(file)), position_(first_data_offset(file_->number())) {}

std::int64_t LogSpool::waiting_bytes() const {
    return ::lseek(file_->number(), 0, SEEK_END) - position_;
}

LogSpool::Batch LogSpool::take() {
    std::int64_t waiting = waiting_bytes();
    if (waiting < 0) {  // Another program has emptied the file.
        waiting += position_;
        position_ = 0;
    }
    std::string lines(static_cast<std::size_t>(std::min(waiting, batch_bytes_max)), '\0');
    const ssize_t got =
        lines.empty() ? 0 : ::pread(file_->number(), lines.data(), lines.size(), position_);
    lines.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    // The writer may be in the middle of the last line.
    const std::size_t whole = lines.rfind('\n') + 1;
    if (whole > 0 || got < batch_bytes_max) lines.resize(whole);
    position_ += static_cast<std::int64_t>(lines.size());
    // A hole ends at a page boundary, and the rest of the freed bytes are zeros.
    lines.erase(0, lines.find_first_not_of('\0'));
    return {.lines = std::move(lines), .end = position_};
}

void LogSpool::free(const Batch& batch) const {
    ::fallocate(file_->number(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, batch.end);
}

}  // namespace scrimp::runtime
