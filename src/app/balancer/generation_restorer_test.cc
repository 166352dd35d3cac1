#include "app/balancer/generation_restorer.h"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "runtime/loop/loop_test.h"

namespace scrimp::app {
namespace {

/// A history with one current and one outdated generation of nginx's configuration.
class RestoredGeneration : public testing::Test {
  protected:
    void SetUp() override {
        ASSERT_TRUE(history.load());
        const proxy::Rendered rendered = generator.render({}, options).value();
        fresh_name = rendered.generation;
        fresh_text = rendered.text + proxy::input_note({}, options);
        history.record(current, fresh_text, "", [](const auto&) {});
        history.record(outdated, "# another version\n" + fresh_text, guards, [](const auto&) {});
        wait_for_disk();
        current = history.find(current.name).value();
        outdated = history.find(outdated.name).value();
    }

    /// Each step of a restore can start another write, so this waits for several rounds.
    void wait_for_disk() {
        for (int round = 0; round < 4; ++round) {
            bool is_done = false;
            files.run([] { return Result<void>(); }, [&](const Result<void>&) { is_done = true; });
            ASSERT_TRUE(runtime::run_until(loop, [&] { return is_done; }));
        }
    }
    GenerationTexts texts_of(const Generation& generation) {
        std::optional<Result<GenerationTexts>> texts;
        history.read(generation, [&](const auto& read) { texts = read; });
        EXPECT_TRUE(runtime::run_until(loop, [&] { return texts.has_value(); }));
        return texts.value().value();
    }
    void begin_restore(const Generation& generation) {
        restorer.restore(generation, texts_of(generation),
                         [this](const Result<Generation>& pinned) { outcomes.push_back(pinned); });
    }
    Result<Generation> outcome() {
        wait_for_disk();
        EXPECT_EQ(outcomes.size(), 1U);
        return outcomes.at(0);
    }
    void pin_directly(const std::string& name) {
        history.set_pinned(name, [](const auto&) {});
    }

    boost::asio::io_context loop;
    ScratchDirectory scratch;
    const std::string folder = std::string(scratch.path()) + "/history";
    runtime::FileThread files{loop, "the disk", "nothing is kept"};
    ConfigHistory history{files, folder};
    const proxy::Generator& generator = *proxy::find_generator("nginx");
    proxy::RenderOptions options{.tls_chain_path = "/etc/ssl/chain.pem",
                                 .tls_key_path = "/etc/ssl/key.pem",
                                 .target_path = "/lb/proxy.conf"};
    Generation current{.name = "aaaaaaaaaaaaaaaa", .why = "test"};
    Generation outdated{.name = "bbbbbbbbbbbbbbbb", .why = "test"};
    const std::string guards = R"({"routes":[],"closed":[]})";
    std::string fresh_name;
    std::string fresh_text;
    std::vector<std::string> activated;
    std::vector<Result<Generation>> outcomes;
    GenerationRestorer restorer{
        generator,
        history,
        {.options = [this]() -> const proxy::RenderOptions& { return options; },
         .activate = [this](const std::string&,
                            const std::string& text) { activated.push_back(text); }}};
};

TEST_F(RestoredGeneration, is_pinned_unchanged_if_it_is_current) {
    begin_restore(current);
    EXPECT_EQ(outcome().value().name, current.name);
    EXPECT_EQ(history.pinned(), current.name);
    EXPECT_EQ(activated, std::vector{fresh_text});
}

TEST_F(RestoredGeneration, is_a_copy_with_the_same_guards_if_it_is_outdated) {
    restorer.set_has_certificates(true);
    begin_restore(outdated);
    const Generation copy = outcome().value();
    EXPECT_EQ(copy.name, fresh_name);
    EXPECT_EQ(history.pinned(), fresh_name);
    EXPECT_EQ(texts_of(history.find(fresh_name).value()).guards, guards);
    EXPECT_EQ(activated, std::vector{fresh_text});
}

TEST_F(RestoredGeneration, is_not_copied_before_the_certificates_are_read) {
    begin_restore(outdated);
    const Result<Generation> pinned = outcome();
    ASSERT_FALSE(pinned);
    EXPECT_NE(pinned.error().message.find("certificates have not been read"), std::string::npos);
    EXPECT_EQ(history.pinned(), "");
    EXPECT_TRUE(activated.empty());
}

TEST_F(RestoredGeneration, is_neither_copied_nor_renewed_if_its_guard_record_is_damaged) {
    std::filesystem::resize_file(folder + "/" + outdated.name + ".guards.json", guards.size() / 2);
    restorer.set_has_certificates(true);
    begin_restore(outdated);
    const Result<Generation> pinned = outcome();
    ASSERT_FALSE(pinned);
    EXPECT_NE(pinned.error().message.find("access rules is damaged"), std::string::npos);

    pin_directly(outdated.name);
    restorer.renew(outdated);
    wait_for_disk();
    EXPECT_EQ(history.pinned(), outdated.name);
    EXPECT_TRUE(activated.empty());
}

TEST_F(RestoredGeneration, yields_to_a_pin_that_is_set_while_its_copy_is_written) {
    restorer.set_has_certificates(true);
    begin_restore(outdated);
    pin_directly(current.name);
    EXPECT_FALSE(outcome());
    EXPECT_EQ(history.pinned(), current.name);
    EXPECT_TRUE(activated.empty());
}

TEST_F(RestoredGeneration, is_not_activated_if_its_pin_cannot_be_stored) {
    std::filesystem::remove(folder + "/index.json");
    std::filesystem::create_directories(folder + "/index.json/obstacle");
    begin_restore(current);
    EXPECT_FALSE(outcome());
    EXPECT_TRUE(activated.empty());
}

TEST_F(RestoredGeneration, is_renewed_once_after_a_restart_when_the_certificates_are_read) {
    pin_directly(outdated.name);
    restorer.renew(outdated);
    restorer.set_has_certificates(false);
    wait_for_disk();
    EXPECT_EQ(history.pinned(), outdated.name);
    restorer.set_has_certificates(true);
    restorer.set_has_certificates(true);
    wait_for_disk();
    EXPECT_EQ(history.pinned(), fresh_name);
    EXPECT_EQ(activated, std::vector{fresh_text});
}

TEST_F(RestoredGeneration, is_not_renewed_if_it_is_current_or_no_longer_pinned) {
    pin_directly(current.name);
    restorer.set_has_certificates(true);
    restorer.renew(current);
    restorer.renew(outdated);
    wait_for_disk();
    EXPECT_EQ(history.pinned(), current.name);
    EXPECT_TRUE(activated.empty());
}

}  // namespace
}  // namespace scrimp::app
