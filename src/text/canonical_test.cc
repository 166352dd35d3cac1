#include "text/canonical.h"

#include <gtest/gtest.h>

#include <array>

#include "base/endpoint.h"

namespace scrimp {
namespace {

/// The canonical spelling, or the error.
std::string spelled(canonical::Entry spell, const Json& typed) {
    const Result<Json> canonical = spell(typed);
    return canonical ? canonical->dump() : canonical.error().message;
}

TEST(Canonical, durations_have_units_in_words_and_letters) {
    for (const char* typed : {"30 s", "30S", " 30s ", "30 sec", "30 Seconds", "30\u00a0s",
                              "30\u202fs", "30 sec.", "0.5 min", "0,5 min"}) {
        EXPECT_EQ(spelled(canonical::duration, typed), "\"30s\"") << typed;
    }
    EXPECT_EQ(spelled(canonical::duration, "1m 30s"), R"("1m30s")");
    EXPECT_EQ(spelled(canonical::duration, "1 h, 30 min"), R"("1h30m")");
    EXPECT_EQ(spelled(canonical::duration, "5 minutes"), R"("5m")");
    EXPECT_EQ(spelled(canonical::duration, "1d"), R"("24h")");
    EXPECT_EQ(spelled(canonical::duration, "2 weeks"), R"("336h")");
    EXPECT_EQ(spelled(canonical::duration, 0), R"("0s")");
    EXPECT_EQ(spelled(canonical::duration, "90s"), R"("90s")") << "is canonical already";
}

TEST(Canonical, durations_with_two_readings_are_refused_with_both) {
    const std::string both = R"(30 has no unit; write "30s" or "30ms")";
    EXPECT_EQ(spelled(canonical::duration, 30), both);
    EXPECT_EQ(spelled(canonical::duration, "30"), both);
    EXPECT_EQ(spelled(canonical::duration, "1h 30"), both);
    EXPECT_EQ(spelled(canonical::duration, "1,500 s"),
              "'1,500 s' is ambiguous; write 1500 or 1.500, without a comma");
    EXPECT_EQ(spelled(canonical::duration, "soon"),
              "'soon' is not a duration; write it like 300ms, 5s, 1m30s or 1h");
    for (const char* typed :
         {"", "s", "5 x", "1:30", "-", "1h -5m", "300 years", "999999999999w"}) {
        EXPECT_FALSE(canonical::duration(typed)) << typed;
    }
}

TEST(Canonical, sizes_are_those_of_nginx) {
    for (const char* typed :
         {"10m", "10M", "10MB", "10 MB", "10 MiB", "10 mb", "10240k", "10 megabytes"}) {
        EXPECT_EQ(spelled(canonical::size, typed), R"("10m")") << typed;
    }
    EXPECT_EQ(spelled(canonical::size, "1.5 GB"), R"("1536m")");
    EXPECT_EQ(spelled(canonical::size, "1 TB"), R"("1024g")");
    EXPECT_EQ(spelled(canonical::size, "500 bytes"), R"("500")");
    EXPECT_EQ(spelled(canonical::size, 500), "500");
    EXPECT_EQ(spelled(canonical::size, "10 Mbit"), R"("10 Mbit")") << "for the strict reader";
}

TEST(Canonical, numbers_flags_and_ports_may_be_text) {
    EXPECT_EQ(spelled(canonical::number, " 50 "), "50");
    EXPECT_EQ(spelled(canonical::number, 50.0), "50");
    EXPECT_EQ(spelled(canonical::number, 50.5), "50.5");
    EXPECT_EQ(spelled(canonical::number, "-5"), R"("-5")");
    EXPECT_EQ(spelled(canonical::number, "9999999999999999999999"), R"("9999999999999999999999")");
    EXPECT_EQ(spelled(canonical::percentage, "50 %"), "50");
    for (const char* yes : {"true", "True", "YES", " on "}) {
        EXPECT_EQ(spelled(canonical::flag, yes), "true") << yes;
    }
    for (const char* no : {"false", "No", "off"}) {
        EXPECT_EQ(spelled(canonical::flag, no), "false") << no;
    }
    EXPECT_EQ(spelled(canonical::flag, "gzip"), "must be true or false, not 'gzip'");
    EXPECT_EQ(spelled(canonical::flag, 1), "1") << "could be a level or a version";
    EXPECT_EQ(spelled(canonical::port, " 443 "), R"("443")");
    EXPECT_EQ(spelled(canonical::port, ":443"), R"("443")");
    EXPECT_EQ(spelled(canonical::port, 443.0), "443");
    EXPECT_EQ(spelled(canonical::port, "HTTPS"), R"("443")");
    EXPECT_EQ(spelled(canonical::port, "8080/tcp"), R"("8080")");
    EXPECT_EQ(spelled(canonical::port, "127.0.0.1:8080"),
              "'127.0.0.1:8080' must be only a port number; write 8080");
    EXPECT_EQ(spelled(canonical::port, "443:8080"),
              "'443:8080' has two ports; write the one that is meant");
    EXPECT_EQ(spelled(canonical::port_range, 443), R"("443")");
    EXPECT_EQ(spelled(canonical::port_range, "8000 \u2013 8999"), R"("8000-8999")");
}

TEST(Canonical, words_match_in_any_case_and_with_any_separator) {
    constexpr std::array<std::string_view, 3> words = {"round-robin", "least-conn", "warning"};
    const auto word = [&](const char* typed) {
        return canonical::word(typed, words)->get<std::string>();
    };
    for (const char* typed :
         {"Least-Conn", "least_conn", "leastconn", "LEAST CONN", " least-conn"}) {
        EXPECT_EQ(word(typed), "least-conn") << typed;
    }
    EXPECT_EQ(word("WARN"), "warning");
    EXPECT_EQ(word("lest-conn"), "lest-conn");
}

TEST(Canonical, one_value_is_a_list_of_one) {
    EXPECT_EQ(spelled([](const Json& typed) { return canonical::list(typed); }, "a"), R"(["a"])");
    EXPECT_EQ(spelled([](const Json& typed) { return canonical::list(typed); }, Json::object()),
              "{}");
    const auto words = [](const Json& typed) {
        return canonical::list_of_words(typed, canonical::text);
    };
    EXPECT_EQ(spelled(words, "a, b,c"), R"(["a","b","c"])");
    EXPECT_EQ(spelled(words, {"a", " b "}), R"(["a","b"])");
    EXPECT_EQ(spelled(words, "a\r\nb; c;"), R"(["a","b","c"])") << "a cell of a spreadsheet";
    EXPECT_EQ(spelled(words, ""), R"([""])");
    const auto patterns = [](const Json& typed) { return canonical::list_of_words(typed); };
    EXPECT_EQ(spelled(patterns, "b1, b2"), R"(["b1","b2"])");
    EXPECT_EQ(spelled(patterns, {"b1,b2"}), R"(["b1,b2"])") << "a comma may be part of a name";
    EXPECT_EQ(spelled(patterns, "b1,"), R"(["b1,"])");
}

TEST(Canonical, commands_are_split_unless_they_need_a_shell) {
    EXPECT_EQ(spelled(canonical::command, "systemctl reload  nginx"),
              R"(["systemctl","reload","nginx"])");
    EXPECT_EQ(spelled(canonical::command, {"a b", "c"}), R"(["a b","c"])");
    for (const char* typed : {"a && b", "a 'b c'", "echo $HOME", "a > b"}) {
        EXPECT_FALSE(canonical::command(typed)) << typed;
    }
}

TEST(Canonical, networks_are_never_wider_than_written) {
    EXPECT_EQ(spelled(canonical::network, "10.0.0.5"), R"("10.0.0.5/32")");
    EXPECT_EQ(spelled(canonical::network, "fd00::7"), R"("fd00::7/128")");
    EXPECT_EQ(spelled(canonical::network, " 10.0.0.0 / 8 "), R"("10.0.0.0/8")");
    EXPECT_EQ(spelled(canonical::network, "10.0.0.0/255.0.0.0"), R"("10.0.0.0/8")");
    EXPECT_EQ(spelled(canonical::network, "10.0.0.5/8"),
              "'10.0.0.5/8' has bits set after its prefix; did you mean 10.0.0.0/8? Or the single "
              "address 10.0.0.5/32?");
    EXPECT_EQ(spelled(canonical::network, "all"),
              "'all' is not a network; write 0.0.0.0/0 and ::/0 for all");
    for (const char* typed :
         {"10.0.0.0/255.0.255.0", "10.0.0.0/33", "10.0.0", "10.0.0.0/", "10.0.0.*"}) {
        const auto network = canonical::network(typed);
        EXPECT_FALSE(network && parse_network(network->get<std::string>())) << typed;
    }
}

}  // namespace
}  // namespace scrimp
