#include "app/balancer/rollout_setup.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "proxy/engines.h"
#include "proxy/generator/generator.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

/// Of the length that crypt(5) gives it.
std::string hash_of(char letter) {
    return "$5$salt$" + std::string(43, letter);
}
const std::string annas = "anna:" + hash_of('a') + "\n";
const std::string joes = "joe:" + hash_of('j') + "\n";

/// A target of nginx's and the files beside it.
class ExtraFiles : public testing::Test {
  protected:
    std::string path(const std::string& name) const { return (scratch_.path() / name).string(); }

    /// Puts a text in the target's place that lets these users in.
    void activate(std::vector<service::Credential> credentials) {
        service::Options options;
        options.basic_auth = std::move(credentials);
        service::Route route{.application = {.name = *service::Name::parse("web"),
                                             .listen_port = 443,
                                             .application_port = 80,
                                             .domains = {*service::Domain::parse("web.example")},
                                             .options = service::SharedOptions(options)},
                             .upstreams = {}};
        const proxy::Generator& nginx = *proxy::find_generator("nginx");
        const auto rendered = nginx.render(
            {.revision = 1, .routes = {route}},
            {.tls_chain_path = "/c", .tls_key_path = "/k", .target_path = path("lb.conf")});
        ASSERT_TRUE(rendered);
        text_ = rendered->text;
        std::ofstream(path("candidate")) << text_;
        const proxy::SwapFile swap{.from = path("candidate"), .to = path("lb.conf")};
        const auto placed = place_extra_files(nginx, swap, runtime::everybody);
        ASSERT_TRUE(placed) << placed.error().message;
        fs::rename(swap.from, swap.to);
    }
    /// Of the files of passwords that are there, what stands in them, sorted.
    std::vector<std::string> passwords() const {
        std::vector<std::string> all;
        for (const fs::path& file : files()) {
            std::ifstream in(file);
            all.emplace_back(std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>());
        }
        std::ranges::sort(all);
        return all;
    }
    std::vector<fs::path> files() const {
        std::vector<fs::path> all;
        for (const auto& entry : fs::directory_iterator(scratch_.path())) {
            const std::string name = entry.path().filename().string();
            if (name.starts_with(".lb.conf.with-")) all.push_back(entry.path());
        }
        return all;
    }
    void let_days_pass(int days) const {
        for (const fs::path& file : files()) {
            fs::last_write_time(file, fs::last_write_time(file) - std::chrono::hours{24} * days);
        }
    }

    ScratchDirectory scratch_;
    std::string text_;
};

using Passwords = std::vector<std::string>;

TEST_F(ExtraFiles, are_there_before_the_text_that_names_them) {
    activate({{"anna", hash_of('a')}});
    ASSERT_EQ(passwords(), Passwords{annas});
    const std::string path = files().front().string();
    const std::size_t digits = path.rfind('-') + 1;
    for (const std::string& part : {"auth_basic_user_file \"" + path.substr(0, digits),
                                    "set $scrimp_passwords 8-" + path.substr(digits) + ";"})
        EXPECT_NE(text_.find(part), std::string::npos) << part;
}

TEST_F(ExtraFiles, stay_for_the_workers_of_the_text_before_and_no_longer) {
    activate({{"anna", hash_of('a')}});
    let_days_pass(30);
    activate({{"joe", hash_of('j')}});
    EXPECT_EQ(passwords(), (Passwords{annas, joes}));
    activate({{"joe", hash_of('j')}});
    EXPECT_EQ(passwords(), (Passwords{annas, joes}));
    let_days_pass(2);
    activate({{"joe", hash_of('j')}});
    EXPECT_EQ(passwords(), Passwords{joes});
}

TEST_F(ExtraFiles, are_made_whole_again) {
    activate({{"anna", hash_of('a')}});
    std::ofstream(files().front()) << "an";
    activate({{"anna", hash_of('a')}});
    EXPECT_EQ(passwords(), Passwords{annas});
}

}  // namespace
}  // namespace scrimp::app
