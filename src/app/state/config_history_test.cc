#include "app/state/config_history.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <optional>

#include "base/scratch_directory_test.h"
#include "proxy/generator/input_note.h"
#include "runtime/loop/loop_test.h"

namespace scrimp::app {
namespace {

class HistoryOfGenerations : public testing::Test {
  protected:
    HistoryOfGenerations() { restart(); }
    void restart() {
        history_.emplace(files_, folder_.string());
        EXPECT_TRUE(history_->load());
    }
    Result<void> try_record(const std::string& name, const std::string& text) {
        return kept([&](const ConfigHistory::Kept& kept) {
            history_->record({.name = name,
                              .at = ++at_,
                              .revision = 7,
                              .why = "web: +10.0.0.1:80 (b1)",
                              .bytes = 0},
                             text, "", kept);
        });
    }
    Result<void> pin(const std::string& name) {
        return kept([&](const ConfigHistory::Kept& kept) { history_->set_pinned(name, kept); });
    }
    template <class Call>
    Result<void> kept(Call call) {
        std::optional<Result<void>> outcome;
        call([&outcome](const Result<void>& kept) { outcome = kept; });
        EXPECT_TRUE(runtime::run_until(loop_, [&] { return outcome.has_value(); }));
        return outcome.value();
    }
    void record(const std::string& name, const std::string& text) {
        const auto recorded = try_record(name, text);
        EXPECT_TRUE(recorded) << recorded.error().message;
    }
    GenerationTexts read(const std::string& name) {
        std::optional<Result<GenerationTexts>> texts;
        history_->read(*history_->find(name), [&texts](const auto& read) { texts = read; });
        EXPECT_TRUE(runtime::run_until(loop_, [&] { return texts.has_value(); }));
        return texts->value();
    }
    std::vector<std::string> names() const {
        std::vector<std::string> all;
        for (const Generation& each : history_->generations()) all.push_back(each.name);
        return all;
    }
    std::size_t files() const {
        std::size_t count = 0;
        for ([[maybe_unused]] const auto& each : std::filesystem::directory_iterator(folder_)) {
            ++count;
        }
        return count;
    }

    ScratchDirectory scratch_;
    std::filesystem::path folder_ = scratch_.path() / "history";
    boost::asio::io_context loop_;
    runtime::FileThread files_{loop_, "the disk", "nothing is kept"};
    std::optional<ConfigHistory> history_;
    std::int64_t at_ = 1000;
};

using Names = std::vector<std::string>;

TEST_F(HistoryOfGenerations, keeps_the_last_ten_and_their_texts_across_a_restart) {
    for (int i = 10; i < 25; ++i) record("g" + std::to_string(i), "text " + std::to_string(i));
    EXPECT_EQ(names().size(), generations_kept_max);
    EXPECT_EQ(files(), generations_kept_max + 1) << "the texts and the index";
    const auto before = history_->generations();
    restart();
    EXPECT_EQ(history_->generations(), before);
    EXPECT_EQ(names().front(), "g24");
    EXPECT_EQ(read("g24").text, "text 24");
    EXPECT_EQ(history_->generations()[0].why, "web: +10.0.0.1:80 (b1)");
}

TEST_F(HistoryOfGenerations, makes_a_generation_that_comes_back_the_latest) {
    for (const char* name : {"a1", "b2", "a1"}) record(name, name);
    EXPECT_EQ(names(), (Names{"a1", "b2"}));
}

TEST_F(HistoryOfGenerations, stores_the_new_input_note_of_a_generation_that_comes_back) {
    for (const char* text : {"text, note", "text, longer note", "text"}) {
        record("a1", text);
        ASSERT_TRUE(pin("a1"));
        restart();
        ASSERT_EQ(history_->lost_pin(), "");
        EXPECT_EQ(read("a1").text, text);
    }
}

TEST_F(HistoryOfGenerations, reads_an_intact_generation_whose_size_differs_from_the_index) {
    const proxy::Rendered rendered = proxy::name_generation(
        std::string(proxy::zero_generation) + " deny all;\n", std::vector<std::size_t>{0});
    const std::string stored = rendered.text + proxy::input_note({}, {});
    const auto is_readable = [&](const std::string& text) {
        std::ofstream(folder_ / (rendered.generation + ".conf")) << text;
        return history_->text_of(history_->generations().front()).has_value();
    };
    for (const std::string& indexed : {rendered.text, stored + "#: capacity 100\n"}) {
        record(rendered.generation, indexed);
        EXPECT_TRUE(is_readable(stored));
        EXPECT_FALSE(is_readable("allow all; " + stored));
        EXPECT_FALSE(is_readable(stored.substr(0, stored.find("#: away"))));
    }
}

TEST_F(HistoryOfGenerations, keeps_a_generation_whose_new_input_note_cannot_be_written) {
    const proxy::Rendered rendered = proxy::name_generation(
        std::string(proxy::zero_generation) + " deny all;\n", std::vector<std::size_t>{0});
    record(rendered.generation, rendered.text);
    std::filesystem::create_directories(folder_ / (rendered.generation + ".conf.new") /
                                        "in-the-way");
    EXPECT_FALSE(try_record(rendered.generation, rendered.text + proxy::input_note({}, {})));
    ASSERT_EQ(names(), Names{rendered.generation});
    EXPECT_EQ(read(rendered.generation).text, rendered.text);
}

TEST_F(HistoryOfGenerations, finds_by_the_beginning_of_a_name) {
    for (const char* name : {"abc1", "abd2"}) record(name, name);
    EXPECT_EQ(history_->find("abc")->name, "abc1");
    EXPECT_NE(history_->find("ab").error().message.find("matches several"), std::string::npos);
    EXPECT_NE(history_->find("x").error().message.find("there are abd2, abc1"), std::string::npos);
    EXPECT_FALSE(history_->find(""));
}

TEST_F(HistoryOfGenerations, keeps_the_pinned_one_as_long_as_it_is_pinned) {
    record("first", "1");
    ASSERT_TRUE(pin("first"));
    for (int i = 0; i < 20; ++i) record("g" + std::to_string(i), "x");
    restart();
    EXPECT_EQ(history_->pinned(), "first");
    EXPECT_TRUE(history_->find("first"));
    EXPECT_EQ(names().size(), generations_kept_max);
}

TEST_F(HistoryOfGenerations, says_when_what_was_pinned_cannot_be_had_until_somebody_acts) {
    record("a", "1");
    record("b", "2");
    ASSERT_TRUE(pin("a"));
    std::filesystem::resize_file(folder_ / "a.conf", 0);
    restart();
    EXPECT_NE(history_->lost_pin().find("generation a is lost"), std::string::npos);
    std::filesystem::remove(folder_ / "a.conf");
    for (const char* name : {"c", "d"}) {
        restart();
        EXPECT_NE(history_->lost_pin().find("a.conf is missing"), std::string::npos);
        record(name, "x");
    }
    ASSERT_TRUE(pin(""));
    EXPECT_EQ(history_->lost_pin(), "");
    restart();
    EXPECT_EQ(history_->lost_pin(), "");
}

TEST_F(HistoryOfGenerations, stays_as_it_was_when_a_pin_cannot_be_written) {
    record("a", "1");
    std::filesystem::create_directory(folder_ / "index.json.new");
    EXPECT_FALSE(pin("a"));
    EXPECT_EQ(history_->pinned(), "");
    std::filesystem::remove(folder_ / "index.json.new");
    ASSERT_TRUE(pin("a"));
    std::filesystem::create_directory(folder_ / "index.json.new");
    EXPECT_FALSE(pin(""));
    EXPECT_EQ(history_->pinned(), "a");
}

TEST_F(HistoryOfGenerations, leaves_nothing_behind_of_what_could_not_be_written) {
    const auto part_is_gone = [this] { return !std::filesystem::exists(folder_ / "a.conf.new"); };
    const auto leave_part = [this] { std::ofstream(folder_ / "a.conf.new") << "of a kill"; };
    leave_part();
    restart();
    EXPECT_TRUE(part_is_gone());
    leave_part();
    record("b", "1");
    EXPECT_TRUE(part_is_gone());
    std::filesystem::create_directories(folder_ / "a.conf" / "in-the-way");
    EXPECT_FALSE(try_record("a", "2"));
    EXPECT_TRUE(part_is_gone());
    EXPECT_EQ(names(), Names{"b"});
}

TEST_F(HistoryOfGenerations, is_bounded_even_while_no_index_can_be_written) {
    std::filesystem::create_directory(folder_ / "index.json.new");
    for (int i = 0; i < 15; ++i) EXPECT_FALSE(try_record("g" + std::to_string(i), "x"));
    EXPECT_EQ(files(), generations_kept_max + 1);
}

TEST_F(HistoryOfGenerations, is_bounded_by_bytes_and_keeps_the_latest_whatever_its_size) {
    const std::string large(generations_bytes_max / 2, 'x');
    for (const char* name : {"a", "b", "c"}) record(name, large);
    EXPECT_EQ(names(), (Names{"c", "b"}));
    record("d", large + large);
    EXPECT_EQ(names(), Names{"d"});
}

TEST_F(HistoryOfGenerations, survives_an_index_that_somebody_has_spoilt) {
    record("a", "1");
    std::filesystem::resize_file(folder_ / "index.json", 10);
    restart();
    EXPECT_EQ(names(), Names{"a"});
    EXPECT_NE(history_->lost_pin().find("not known whether"), std::string::npos);
    record("b", "2");
    EXPECT_EQ(names(), (Names{"b", "a"}));
}

TEST_F(HistoryOfGenerations, reports_an_unusable_guard_record_but_keeps_the_pin) {
    const auto path = folder_ / "new.guards.json";
    const auto write = [this](const ConfigHistory::Kept& done) {
        history_->record({.name = "new", .why = ""}, "text", "guards", done);
    };
    const auto read_back = [this](const ConfigHistory::Kept& done) {
        history_->read(history_->find("new").value(), [done](const Result<GenerationTexts>& texts) {
            done(texts.map([](const GenerationTexts&) {}));
        });
    };
    ASSERT_TRUE(kept(write));
    ASSERT_TRUE(pin("new"));
    EXPECT_TRUE(kept(read_back));

    std::filesystem::resize_file(path, 0);
    EXPECT_FALSE(kept(read_back));

    std::filesystem::remove(path);
    std::filesystem::create_directories(path / "obstacle");
    EXPECT_FALSE(kept(write));
    restart();
    EXPECT_FALSE(kept(read_back));
    EXPECT_EQ(history_->pinned(), "new");
    EXPECT_EQ(history_->lost_pin(), "");
}

TEST_F(HistoryOfGenerations, keeps_guards_as_long_as_their_generation) {
    record("old", "text");
    EXPECT_EQ(read("old").guards, "") << "of an earlier version";
    ASSERT_TRUE(kept([this](const ConfigHistory::Kept& kept) {
        history_->record({.name = "new", .why = ""}, "text", "guards", kept);
        EXPECT_EQ(read("new").guards, "guards") << "before it is written";
    }));
    restart();
    EXPECT_EQ(read("new").guards, "guards");
    EXPECT_EQ(files(), 4U) << "two texts, the guards and the index";
    for (int i = 0; i < 10; ++i) record("g" + std::to_string(i), "text");
    EXPECT_EQ(files(), generations_kept_max + 1);
}

}  // namespace
}  // namespace scrimp::app
