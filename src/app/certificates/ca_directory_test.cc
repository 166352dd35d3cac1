#include "app/certificates/ca_directory.h"

#include <filesystem>
#include <fstream>
#include <string>

#include <gtest/gtest.h>

#include "app/certificates/made_certificates_test.h"
#include "base/replace.h"
#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

class CaDirectoryTest : public testing::Test {
  protected:
    void SetUp() override {
        std::ofstream(bundle_) << authority_;
        add_link("002c0b4f.0", "authority.pem", authority_);
    }
    void add_link(const std::string& link, const std::string& file, const std::string& text) const {
        std::ofstream(folder_.path() / file) << text;
        std::filesystem::create_symlink(file, folder_.path() / link);
    }
    [[nodiscard]] proxy::CaDirectory scan() const { return scan_ca_directory(bundle_); }

    ScratchDirectory folder_;
    std::string bundle_ = folder_.path() / "bundle.crt";
    std::string authority_ = make("DNS:ca.example").chain;
};

TEST_F(CaDirectoryTest, ignores_line_endings_and_files_that_openssl_does_not_look_up) {
    replace_all(authority_, "\n", "\r\n");
    std::ofstream(bundle_) << "# Our CA\r\n" << authority_;
    add_link("stranger.0", "stranger.pem", make("DNS:stranger.example").chain);
    EXPECT_EQ(scan(), proxy::CaDirectory{.matches_bundle = true});
}

TEST_F(CaDirectoryTest, does_not_match_with_an_additional_link) {
    add_link("002c0b4f.1", "stranger.pem", make("DNS:stranger.example").chain);
    EXPECT_FALSE(scan().matches_bundle);
}

TEST_F(CaDirectoryTest, does_not_match_a_missing_bundle) {
    std::filesystem::remove(bundle_);
    EXPECT_FALSE(scan().matches_bundle);
}

TEST_F(CaDirectoryTest, reports_the_names_of_the_snakeoil_certificate) {
    add_link("ce275665.0", "ssl-cert-snakeoil.pem",
             make("DNS:vps -config /dev/null -addext basicConstraints=CA:FALSE").chain);
    EXPECT_EQ(scan(), (proxy::CaDirectory{true, {service::Domain::parse("vps").value()}}));
}

TEST_F(CaDirectoryTest, does_not_match_if_the_snakeoil_certificate_can_sign_others) {
    add_link("ce275665.0", "ssl-cert-snakeoil.pem", make("DNS:vps").chain);
    EXPECT_FALSE(scan().matches_bundle);
}

TEST_F(CaDirectoryTest, does_not_match_after_a_linked_certificate_was_overwritten) {
    EXPECT_TRUE(scan().matches_bundle);
    std::ofstream(folder_.path() / "authority.pem") << make("DNS:stranger.example").chain;
    EXPECT_FALSE(scan().matches_bundle);
}

TEST_F(CaDirectoryTest, ignores_a_dangling_link_but_not_an_unreadable_one) {
    std::filesystem::create_symlink("removed.pem", folder_.path() / "ce275665.0");
    EXPECT_TRUE(scan().matches_bundle);
    std::filesystem::create_directory(folder_.path() / "removed.pem");
    EXPECT_FALSE(scan().matches_bundle);
}

}  // namespace
}  // namespace scrimp::app
