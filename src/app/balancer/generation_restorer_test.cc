#include "app/balancer/generation_restorer.h"

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/stored_text.h"
#include "proxy/generator/verify.h"
#include "runtime/loop/loop_test.h"
#include "service/sites/site_caches.h"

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
    std::string resume(const Generation& generation) {
        return restorer.resume(generation, texts_of(generation)).text;
    }
    /// Stores a generation with one cached site for each epoch.
    Generation record_cached(const std::set<std::uint64_t>& used, bool has_note) {
        service::RoutingTable table;
        for (const std::uint64_t epoch : used) {
            const auto slot = static_cast<std::uint32_t>(table.routes.size());
            const std::string name = "site" + std::to_string(slot);
            table.routes.push_back(
                {.application = {.name = *service::Name::parse(name),
                                 .listen_port = 443,
                                 .application_port = 8080,
                                 .protocol = service::Protocol::Http,
                                 .domains = {*service::Domain::parse(name + ".example")},
                                 .options =
                                     service::SharedOptions(service::Options{.cache = true})},
                 .upstreams = {{"", *parse_endpoint("10.0.0.6:8080")}},
                 .cache = {.epoch = epoch, .slot = slot}});
        }
        const proxy::Rendered rendered = generator.render(table, options).value();
        history.record({.name = rendered.generation, .why = "test"},
                       rendered.text + (has_note ? proxy::input_note(table, options) : ""), "",
                       [](const auto&) {});
        wait_for_disk();
        return history.find(rendered.generation).value();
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
    const std::uint64_t kept = service::random_epoch(1);
    const std::uint64_t emptied = service::random_epoch(0);
    std::set<std::uint64_t> epochs{kept};
    std::string fresh_name;
    std::string fresh_text;
    std::vector<std::string> activated;
    std::vector<Result<Generation>> outcomes;
    GenerationRestorer restorer{
        generator,
        history,
        {.options = [this]() -> const proxy::RenderOptions& { return options; },
         .cache_epochs = [this] { return epochs; },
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

TEST_F(RestoredGeneration, is_pinned_unchanged_if_none_of_its_caches_was_emptied) {
    const Generation cached = record_cached({kept}, true);
    begin_restore(cached);
    EXPECT_EQ(outcome().value().name, cached.name);
}

TEST_F(RestoredGeneration, gets_a_new_epoch_for_each_emptied_cache) {
    restorer.set_has_certificates(true);
    for (const bool has_note : {false, true}) {
        outcomes.clear();
        begin_restore(record_cached({kept, emptied}, has_note));
        const std::string name = outcome().value().name;
        const std::string& text = activated.back();
        EXPECT_EQ(text.find(std::to_string(emptied)), std::string::npos);
        EXPECT_EQ(proxy::cache_epochs_in(text).size(), 2U);
        EXPECT_TRUE(proxy::cache_epochs_in(text).contains(kept));
        EXPECT_TRUE(proxy::is_intact(text, name));
        EXPECT_EQ(proxy::check_rendering(generator, text, options).has_value(), has_note);
    }
}

TEST_F(RestoredGeneration, heeds_a_purge_while_its_pin_is_written) {
    begin_restore(record_cached({kept}, false));
    epochs.clear();
    ASSERT_TRUE(outcome());
    ASSERT_EQ(activated.size(), 1U);
    EXPECT_FALSE(proxy::cache_epochs_in(activated[0]).contains(kept));
}

TEST_F(RestoredGeneration, is_resumed_without_an_emptied_cache) {
    const Generation cached = record_cached({emptied}, false);
    pin_directly(cached.name);
    const std::string served = resume(cached);
    wait_for_disk();
    EXPECT_FALSE(proxy::cache_epochs_in(served).contains(emptied));
    EXPECT_EQ(activated, std::vector{served});
    EXPECT_EQ(history.pinned(), generator.generation_in(served));
}

TEST(CacheEpochs, are_found_in_a_configuration_of_0_5_0) {
    EXPECT_EQ(proxy::cache_epochs_in(
                  "    server_name _;\n"
                  "    server_name _225179981368524900000.* _225179981368524900001.*;\n"),
              std::set<std::uint64_t>{2'251'799'813'685'249});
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
    resume(outdated);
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
    resume(outdated);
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
    resume(current);
    resume(outdated);
    wait_for_disk();
    EXPECT_EQ(history.pinned(), current.name);
    EXPECT_TRUE(activated.empty());
}

}  // namespace
}  // namespace scrimp::app
