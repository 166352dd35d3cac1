#include "app/certificates/file_stamp.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "app/certificates/made_certificates_test.h"

namespace scrimp::app {
namespace {

class CertificateFileStamp : public CertificateFilesTest {
  protected:
    /// Whether the stamp differs from that of the previous call.
    bool has_changed() {
        const auto stamp = certificate_file_stamp(paths_);
        EXPECT_TRUE(stamp);
        return std::exchange(stamp_, stamp) != stamp;
    }

    std::optional<std::size_t> stamp_;
};

TEST_F(CertificateFileStamp, is_not_changed_by_reading_unchanged_certificates) {
    const Made made = make("DNS:shop.example");
    put("shop.pem", made.chain + made.key);
    CertificateFiles files(paths_);
    ASSERT_EQ(known(files).size(), 1U);
    EXPECT_TRUE(has_changed());
    known(files);
    EXPECT_FALSE(has_changed());
    std::filesystem::remove_all(paths_.copies);
    EXPECT_TRUE(has_changed()) << "a lost copy must be written again";
}

TEST_F(CertificateFileStamp, changes_with_a_file_of_any_layout) {
    for (const char* const file :
         {"a.pem", "a.key", "a/fullchain.pem", "live/a/fullchain.pem", "live/a/privkey.pem",
          "certificates/a.crt", "../chain.pem", "../key.pem"}) {
        put(file, "first");
        EXPECT_TRUE(has_changed()) << file;
        put(file, "rewritten in place");
        EXPECT_TRUE(has_changed()) << file;
        EXPECT_FALSE(has_changed()) << file;
    }
    std::filesystem::remove(paths_.directory + "/a.pem");
    EXPECT_TRUE(has_changed());
}

TEST_F(CertificateFileStamp, changes_with_the_target_of_a_link) {
    put("other.txt", "");
    std::ofstream(scratch_.path() / "target") << "first";
    std::filesystem::create_symlink(scratch_.path() / "target", paths_.directory + "/a.pem");
    EXPECT_TRUE(has_changed());
    std::ofstream(scratch_.path() / "target") << "renewed";
    EXPECT_TRUE(has_changed());
}

TEST_F(CertificateFileStamp, is_unknown_if_a_file_cannot_be_examined) {
    EXPECT_FALSE(certificate_file_stamp(paths_)) << "the directory is missing";
    put("other.txt", "");
    const std::string link = paths_.directory + "/a.pem";
    for (const char* const target : {"hidden", "a.pem"}) {
        std::filesystem::create_symlink(target, link);
        EXPECT_FALSE(certificate_file_stamp(paths_)) << target;
        std::filesystem::remove(link);
    }
    EXPECT_TRUE(certificate_file_stamp(paths_));
}

}  // namespace
}  // namespace scrimp::app
