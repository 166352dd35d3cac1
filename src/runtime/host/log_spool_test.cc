#include "runtime/host/log_spool.h"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <gtest/gtest.h>

namespace scrimp::runtime {
namespace {

class LogSpoolTest : public testing::Test {
  protected:
    void append(const std::string& text) const {
        const off_t end = lseek(file_->number(), 0, SEEK_END);
        ASSERT_EQ(pwrite(file_->number(), text.data(), text.size(), end), text.size());
    }

    /// Takes and frees all whole lines.
    std::string drain() {
        std::string all;
        for (auto batch = spool_.take(); !batch.lines.empty(); batch = spool_.take()) {
            all += batch.lines;
            spool_.free(batch);
        }
        return all;
    }

    SharedDescriptor file_ = std::make_shared<const Descriptor>(memfd_create("spool", MFD_CLOEXEC));
    LogSpool spool_{file_};
};

TEST_F(LogSpoolTest, waits_for_the_end_of_a_line) {
    append("one\ntw");
    EXPECT_EQ(drain(), "one\n");
    append("o\n");
    EXPECT_EQ(drain(), "two\n");
    EXPECT_EQ(spool_.waiting_bytes(), 0);
}

TEST_F(LogSpoolTest, keeps_a_line_that_is_longer_than_a_batch_and_frees_its_memory) {
    const std::string text =
        "short\n" + std::string(8 * LogSpool::batch_bytes_max, 'x') + "\nshort\n";
    append(text);
    EXPECT_EQ(drain(), text);
    struct stat found{};
    ASSERT_EQ(fstat(file_->number(), &found), 0);
    EXPECT_LE(found.st_blocks * 512, sysconf(_SC_PAGESIZE));
}

TEST_F(LogSpoolTest, the_next_reader_begins_with_the_first_line_that_was_not_freed) {
    append(std::string(100'000, 'x') + "\n");
    drain();
    append("taken\n");
    EXPECT_EQ(spool_.take().lines, "taken\n");
    append("new\n");
    spool_ = LogSpool(file_);
    EXPECT_EQ(drain(), "taken\nnew\n");
    spool_ = LogSpool(file_);
    EXPECT_EQ(drain(), "");
}

TEST_F(LogSpoolTest, begins_again_after_the_file_was_emptied) {
    append("a long line\n");
    drain();
    ASSERT_EQ(ftruncate(file_->number(), 0), 0);
    append("new\n");
    EXPECT_EQ(drain(), "new\n");
}

}  // namespace
}  // namespace scrimp::runtime
