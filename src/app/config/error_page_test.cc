#include "app/config/sections.h"

#include <fstream>

#include <gtest/gtest.h>

#include "app/config/application_files.h"
#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

class ErrorPage : public testing::Test {
  protected:
    /// The page of an application, after the contents are in the file that it names.
    Result<std::string> loaded(const std::string& contents) const {
        std::ofstream(file_, std::ios::binary) << contents;
        Json application = {{"error-page", file_}};
        return load_pages(application).and_then([&application] {
            return base64_decode(application["error-page"].get<std::string>());
        });
    }
    std::string refusal(const std::string& contents) const {
        const auto page = loaded(contents);
        return page ? "" : page.error().message;
    }

    ScratchDirectory scratch_;
    std::string file_ = (scratch_.path() / "503.html").string();
};

TEST_F(ErrorPage, is_read_in_any_encoding_that_says_so) {
    EXPECT_EQ(loaded("<p>zur\xc3\xbc"
                     "ck</p>\r\n")
                  .value(),
              "<p>zur\xc3\xbc"
              "ck</p>\n");
    EXPECT_EQ(loaded("\xef\xbb\xbf<p>").value(), "<p>");
    EXPECT_EQ(loaded(std::string("\xff\xfe<\0p\0>\0\xfc\0", 10)).value(), "<p>\xc3\xbc");
    EXPECT_EQ(refusal("<p>zur\xfc"
                      "ck</p>"),
              "error-page: " + file_ + " is not in UTF-8");
}

TEST_F(ErrorPage, is_refused_with_its_file_if_no_proxy_could_send_it) {
    EXPECT_EQ(refusal(""), "error-page: " + file_ + " has 0 bytes; a page has 1 to 12000");
    EXPECT_EQ(refusal(std::string(12'001, 'x')),
              "error-page: " + file_ + " has 12001 bytes; a page has 1 to 12000");
    EXPECT_EQ(refusal("a\x1b[31m"), "error-page: " + file_ + " has control characters");
    Json application = {{"error-page", "/nowhere"}};
    EXPECT_EQ(load_pages(application).error().message, "error-page: there is no file /nowhere");
}

TEST_F(ErrorPage, is_read_again_with_the_file_that_names_it) {
    const std::string text =
        R"({"name":"a","listen-port":443,"application-port":1,"protocol":"http",)"
        R"("domains":["a.example"],"error-page":")" +
        file_ + "\"}";
    ApplicationFiles files;
    files.set_list("scrimp.json", {});
    const auto page = [&] {
        files.set_files({{"a.json", text}});
        const GatheredApplications gathered = files.gather();
        return gathered.applications.empty() ? "" : gathered.applications[0].options->error_page;
    };
    EXPECT_EQ(page(), "") << "there is no such file";
    for (const std::string contents : {"one", "two"}) {
        std::ofstream(file_) << contents;
        EXPECT_EQ(page(), contents);
    }
}

TEST_F(ErrorPage, may_be_left_out_or_taken_away) {
    for (Json application : {Json::object(), Json{{"error-page", nullptr}}}) {
        const Json before = application;
        EXPECT_TRUE(load_pages(application));
        EXPECT_EQ(application, before);
    }
}

}  // namespace
}  // namespace scrimp::app
