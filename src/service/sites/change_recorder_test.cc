#include "service/sites/change_recorder.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/sites/changed_applications.h"
#include "service/sites/site_records.h"

namespace scrimp::service {
namespace {

using enum ChangeSource;

/// One machine's file for a.example, and the cluster's changes.
class RecordedOption : public testing::Test {
  protected:
    /// `value` has one letter for each user or network, and is empty if the option is not set.
    [[nodiscard]] Application site_with(const std::string& value) const {
        Options options{.paths = paths};
        for (const char each : value) {
            const Network network =
                parse_network(fmt::format("10.0.{}.{}/32", subnet, int{each})).value();
            if (key == "allow") options.allow.push_back(network);
            if (key == "deny") options.deny.push_back(network);
            if (key == "basic-auth")
                options.basic_auth.push_back({{each}, "$1$salt$abcdefghijklmnopqrstuv"});
        }
        if (key == "host-header") options.host_header = value;
        return {.name = Name::parse("shop").value(),
                .listen_port = port,
                .application_port = 8080,
                .domains = {Domain::parse(domain).value()},
                .options = SharedOptions(std::move(options))};
    }

    void write(ChangeSource source, const std::string& value, bool drops_guards = false) {
        const std::array files{site_with(value)};
        OptionCommand command{.drops_guards = drops_guards};
        std::vector<FileValue>& values = source == Set ? command.set : command.served;
        values.push_back(file_value(files[0], {{{443, domain}, key}}));
        if (source != File) recorder.begin_command(command);
        Json stored;
        write_changes(stored, recorder.record(++now, files, changes));
        changes.merge(read_changes(stored));
    }

    /// Checks what applies to a backend whose file has `announced`.
    [[nodiscard]] testing::AssertionResult gives(const std::string& announced,
                                                 const std::string& expected) const {
        const Application found = effective_applications({site_with(announced)}, changes).at(0);
        if (found == site_with(expected)) return testing::AssertionSuccess();
        return testing::AssertionFailure() << key << ": " << render_options(*found.options);
    }

    void start_over(const std::string& option, const std::string& first) {
        key = option;
        changes = {};
        recorder = {"b1", "w"};
        write(File, first);
    }

    std::string key;
    std::string domain = "a.example";
    std::uint16_t port = 443;
    std::vector<std::string> paths;
    std::size_t subnet = 0;
    ChangeRecorder recorder{"b1", "w"};
    SiteMemory changes;
    std::int64_t now = 1;
};

TEST_F(RecordedOption, is_stale_only_if_it_would_undo_a_stronger_source) {
    struct Row {
        std::string key;
        std::vector<std::pair<ChangeSource, std::string>> steps;  // They follow a file with "ab".
        std::string expected;
    };
    const std::vector<Row> rows = {
        {"basic-auth", {{Set, "a"}, {File, "ab"}}, "a"},
        {"basic-auth", {{Set, "a"}, {Serve, "ab"}}, "a"},
        {"basic-auth", {{Set, "a"}, {Set, "ab"}}, "ab"},
        {"basic-auth", {{Set, "a"}, {File, "abc"}}, "ac"},
        {"basic-auth", {{Set, "c"}, {File, "d"}}, "d"},
        {"basic-auth", {{Serve, "c"}, {File, "ab"}}, "c"},
        {"basic-auth", {{Serve, "c"}, {Serve, "ab"}}, "ab"},
        {"basic-auth", {{File, "c"}, {File, "ab"}}, "ab"},
        {"basic-auth", {{Set, ""}, {File, "ab"}}, "ab"},
        {"basic-auth", {{Set, "a"}, {Set, ""}, {File, "ab"}}, "a"},
        {"basic-auth", {{Set, "a"}, {Set, ""}, {File, "b"}}, "b"},
        {"allow", {{Set, "a"}, {Set, ""}, {Serve, "abc"}}, "ac"},
        {"allow", {{Set, "a"}, {File, "bc"}}, "c"},
        {"allow", {{File, ""}, {Set, "c"}, {File, ""}}, "c"},
        {"allow", {{File, ""}, {Set, "c"}, {Serve, ""}}, "c"},
        {"allow", {{File, "a"}, {File, ""}}, ""},
        {"deny", {{Set, "abc"}, {File, "d"}}, "cd"},
        {"deny", {{File, "abc"}, {File, "ab"}}, "ab"},
        {"host-header", {{Set, "c"}, {Serve, "ab"}}, "c"},
        {"host-header", {{Set, "c"}, {File, "d"}}, "d"},
        {"host-header", {{Set, "c"}, {File, ""}}, ""},
        {"host-header", {{Serve, "c"}, {File, "ab"}}, "ab"},
    };
    for (const Row& row : rows) {
        start_over(row.key, "ab");
        for (const auto& [source, value] : row.steps) write(source, value);
        EXPECT_TRUE(gives(row.steps.back().second, row.expected)) << "row " << &row - rows.data();
    }
}

TEST_F(RecordedOption, keeps_the_latest_values_when_its_history_is_full) {
    start_over("host-header", "");
    const std::size_t count = 2 * history_digests_max;
    for (std::size_t number = 0; number < count; ++number) write(Set, "h" + std::to_string(number));
    for (std::size_t number = count - history_digests_max; number < count; ++number)
        write(File, "h" + std::to_string(number));
    EXPECT_EQ(changes.records().changes.at(0).source, Set);
    EXPECT_EQ(changes.records().changes.at(0).history.replaced.size(), history_digests_max);
}

TEST_F(RecordedOption, is_not_relaxed_by_a_file_once_a_revocation_has_overflowed) {
    start_over("allow", "a");
    for (std::size_t number = 0; number < history_digests_max + 5; ++number) {
        subnet = number + 1;
        write(Set, "b");
    }
    const auto in_force = [this] { return changes.in_force().at(0)->change.alone(); };
    const Options latest = in_force();
    subnet = 0;
    for (const ChangeSource source : {File, Serve}) {
        for (const char* const old : {"a", "", "ab"}) {
            write(source, old);
            EXPECT_EQ(in_force(), latest) << old;
        }
    }
    write(Set, "ab");
    write(File, "bc");
    EXPECT_TRUE(gives("bc", "b")) << "an edit still locks a client out";
    write(Set, "");
    write(File, "d");
    write(File, "de");
    EXPECT_TRUE(gives("de", "de")) << "`unset` starts a new history";
}

TEST_F(RecordedOption, follows_any_number_of_edits_and_keeps_what_set_has_revoked) {
    start_over("allow", "ab");
    write(Set, "b");
    for (subnet = 1; subnet < history_digests_max + 50; ++subnet) {
        write(File, "b");
        ASSERT_TRUE(gives("b", "b")) << subnet;
    }
    subnet = 0;
    write(File, "ac");
    EXPECT_TRUE(gives("ac", "c"));
    write(File, "");
    EXPECT_TRUE(gives("d", "d")) << "another backend keeps its guard";
}

TEST(OptionHistory, of_version_0_5_shows_what_it_may_have_dropped) {
    OptionHistory history;
    EXPECT_EQ(history.forgotten(), File);
    for (std::size_t number = 0; number < history_digests_max; ++number)
        history.revoked.push_back({std::to_string(number), Set});
    EXPECT_EQ(history.forgotten(), Set);
}

TEST_F(RecordedOption, is_not_displaced_by_the_same_edit_on_many_machines) {
    start_over("allow", "abc");
    const std::vector<FileValue> known = recorder.values();
    write(Set, "a");
    for (std::size_t number = 0; number < 2 * concurrent_changes_max; ++number) {
        const std::string name = "m" + std::to_string(number);
        changes.merge(
            ChangeRecorder(name, name, known).record(++now, std::array{site_with("ab")}, {}));
    }
    EXPECT_TRUE(gives("ab", "a"));
}

TEST_F(RecordedOption, follows_a_changed_port_and_path) {
    start_over("basic-auth", "ab");
    write(Set, "a");
    port = 8443;
    write(File, "ab");
    EXPECT_TRUE(gives("ab", "a"));
    paths = {"/shop"};
    write(File, "ab");
    EXPECT_TRUE(gives("ab", "a"));
}

TEST_F(RecordedOption, follows_a_file_that_returns_later_unless_it_was_unserved) {
    for (const bool is_unserved : {false, true}) {
        domain = "a.example";
        start_over("basic-auth", "");
        write(Set, "a");
        recorder.begin_command({});
        changes.merge(recorder.record(++now, {}, changes));
        if (is_unserved) recorder.forget_removed();
        recorder = {"b1", "w2", recorder.values()};
        domain = "b.example";
        write(File, "");
        EXPECT_TRUE(gives("", is_unserved ? "" : "a"));
    }
}

TEST_F(RecordedOption, does_not_pass_to_a_container_that_receives_the_same_address) {
    start_over("basic-auth", "");
    write(Set, "a");
    changes.merge(recorder.record(++now, {}, changes));
    domain = "b.example";
    EXPECT_TRUE(recorder.record(++now, std::array{site_with("")}, changes, {"shop"}).empty());
}

TEST_F(RecordedOption, is_dropped_by_serve_on_request) {
    start_over("allow", "");
    write(Set, "a");
    write(Serve, "", true);
    EXPECT_TRUE(gives("", ""));
}

TEST_F(RecordedOption, tightens_other_backends_at_once_and_relaxes_only_its_own) {
    start_over("basic-auth", "ab");
    write(File, "a");
    EXPECT_TRUE(gives("ab", "a"));
    write(File, "ac");
    EXPECT_TRUE(gives("a", "a"));
    write(File, "");
    EXPECT_TRUE(gives("ac", "ac"));
}

TEST_F(RecordedOption, returns_to_an_earlier_value_when_an_edit_is_reverted) {
    for (const char* const option : {"basic-auth", "allow"}) {
        start_over(option, "a");
        write(File, "b");
        write(File, "a");
        EXPECT_TRUE(gives("a", "a"));
        EXPECT_TRUE(gives("b", "a"));
    }
}

TEST_F(RecordedOption, is_removed_only_where_a_backend_has_the_removed_value) {
    for (const char* const option : {"basic-auth", "allow", "deny", "host-header"}) {
        start_over(option, "a");
        write(Set, "");
        EXPECT_TRUE(gives("a", ""));
        EXPECT_TRUE(gives("b", "b"));
    }
}

TEST_F(RecordedOption, notices_an_edit_while_stopped_but_not_without_its_state) {
    start_over("basic-auth", "ab");
    recorder = {"b1", "w2", recorder.values()};
    write(File, "a");
    EXPECT_TRUE(gives("ab", "a"));
    recorder = {"b1", "w3"};
    write(File, "ab");
    EXPECT_TRUE(gives("ab", "a"));
}

TEST_F(RecordedOption, leaves_no_trace_of_an_undone_command) {
    for (const ChangeSource source : {Serve, Set}) {
        start_over("basic-auth", "a");
        write(source, "ab");
        recorder.undo_command();
        write(File, "a");
        EXPECT_TRUE(changes.in_force().empty());
    }
}

TEST_F(RecordedOption, yields_to_a_change_that_was_made_while_a_command_was_undone) {
    for (const char* const elsewhere : {"cd", "acd"}) {
        start_over("basic-auth", "a");
        write(Set, "ac");
        const SiteMemory common = changes;
        write(Set, "abc");
        recorder.undo_command();
        write(File, "ac");
        EXPECT_TRUE(gives("ac", "ac"));
        const SiteMemory cut_off = std::exchange(changes, common);
        recorder = {"b2", "w2"};
        write(Set, elsewhere);
        changes.merge(cut_off.records().changes);
        EXPECT_TRUE(gives("ac", elsewhere));
        EXPECT_TRUE(changes.in_force().at(0)->conflicting.empty());
    }
}

TEST_F(RecordedOption, follows_a_renamed_domain_and_its_return) {
    start_over("basic-auth", "ab");
    write(Set, "a");
    domain = "b.example";
    write(File, "a");
    EXPECT_TRUE(gives("ab", "a"));
    write(Set, "c");
    domain = "a.example";
    write(File, "c");
    EXPECT_TRUE(gives("a", "c"));
}

TEST_F(RecordedOption, has_no_conflict_when_another_backend_follows_a_rename) {
    start_over("host-header", "");
    write(Set, "a");
    ChangeRecorder other("b2", "w2", recorder.values());
    const SiteMemory before = changes;
    domain = "b.example";
    write(File, "");
    changes.merge(other.record(now, std::array{site_with("a")}, before));
    EXPECT_TRUE(changes.find({{443, domain}, key})->conflicting.empty());
    EXPECT_TRUE(gives("a", ""));
}

TEST_F(RecordedOption, of_version_0_4_supersedes_every_value_until_it_is_edited) {
    start_over("basic-auth", "a");
    write(Set, "b");
    OptionChange stored = changes.records().changes.at(0);
    stored.history = {};
    changes = {};
    changes.merge({&stored, 1});
    recorder = {"b2", "w2", std::array{file_value(site_with("c"), {{{443, domain}, key}})}};
    write(File, "c");
    EXPECT_TRUE(gives("c", "b"));
    write(File, "d");
    EXPECT_TRUE(gives("c", "d"));
}

TEST(FallsShort, unless_the_guard_is_as_strict_or_its_password_was_replaced) {
    const auto users = [](std::vector<Credential> all) {
        return Options{.basic_auth = std::move(all)};
    };
    const Options old = users({{"ann", "old"}});
    EXPECT_TRUE(falls_short("basic-auth", {}, old, true));
    EXPECT_TRUE(falls_short("basic-auth", users({{"ann", "new"}}), old, false));
    EXPECT_FALSE(falls_short("basic-auth", users({{"ann", "new"}}), old, true));
    EXPECT_TRUE(falls_short("basic-auth", users({{"ann", "old"}, {"bob", "x"}}), old, true));
    EXPECT_FALSE(falls_short("basic-auth", old, {}, false));
    Options lenient = old;
    lenient.skip_auth_preflight = true;
    EXPECT_TRUE(falls_short("skip-auth-preflight", lenient, old, false));
    EXPECT_FALSE(falls_short("skip-auth-preflight", lenient, {}, false));
}

}  // namespace
}  // namespace scrimp::service
