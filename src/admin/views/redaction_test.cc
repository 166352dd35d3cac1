#include "admin/views/redaction.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

const std::vector<KeySpec> redacted_keys = {{.name = "url", .shown = Shown::Host},
                                            {.name = "publish-url", .shown = Shown::Host},
                                            {.name = "endpoint", .shown = Shown::Host},
                                            {.name = "endpoints", .shown = Shown::Host},
                                            {.name = "www", .shown = Shown::All},
                                            {.name = "generator-target", .shown = Shown::All},
                                            {.name = "reload-command", .shown = Shown::Program}};

TEST(Redaction, leaves_the_host_of_an_url) {
    Redaction redaction(redacted_keys);
    const Json shown = redaction.shown(Json::parse(
        R"({"url": "https://a.test:444/seeds?signature=x", "endpoint": "http://b.test",
            "publish-url": "https://user:pw@c.test/x", "endpoints": ["https://d.test/secret"]})"));
    EXPECT_EQ(shown["url"], "https://a.test:444/(left out)");
    EXPECT_EQ(shown["endpoint"], "http://b.test");
    EXPECT_EQ(shown["publish-url"], redacted);
    EXPECT_EQ(shown["endpoints"][0], "https://d.test/(left out)");
}

TEST(Redaction, strikes_from_other_texts_what_it_left_out) {
    Redaction redaction(redacted_keys);
    (void)redaction.shown(Json::parse(
        R"({"basic-auth": ["joe:$6$salt$hashhash"], "headers": {"a": "Bearer tokentoken", "b": "on"}})"));
    redaction.hide("[\"a2V5a2V5a2V5\",\n \"c2VhbHNlYWw=\"]");
    EXPECT_EQ(redaction.cleaned("in 'x $6$salt$hashhash;' on line 3: tokentoken is on"),
              "in 'x (left out);' on line 3: (left out) is on");
    EXPECT_EQ(redaction.cleaned("key a2V5a2V5a2V5 or c2VhbHNlYWw=").find("c2Vh"),
              std::string::npos);
}

TEST(Redaction, strikes_nothing_that_it_shows_elsewhere) {
    Redaction redaction(redacted_keys);
    (void)redaction.shown(Json::parse(
        R"({"reload-command": ["sh", "-c", "reload /srv/lb/proxy.conf otherword"],
            "generator-target": "/srv/lb/proxy.conf"})"));
    EXPECT_EQ(redaction.cleaned("writes /srv/lb/proxy.conf, says otherword"),
              "writes /srv/lb/proxy.conf, says (left out)");
}

TEST(Redaction, looks_through_an_answer_for_options) {
    Redaction redaction(redacted_keys);
    const Json answer = redaction.with_options_shown(Json::parse(
        R"({"routes": [{"application": "a", "key": "stays",
            "options": {"www": "add", "response-headers": {"x": "goesgoes"}}}]})"));
    const Json& route = answer["routes"][0];
    EXPECT_EQ(route["key"], "stays");
    EXPECT_EQ(route["options"]["www"], "add");
    EXPECT_EQ(route["options"]["response-headers"], redacted);
}

TEST(Redaction, hides_the_arguments_of_a_command_in_one_text) {
    Redaction redaction(redacted_keys);
    const auto shown = [&redaction](const char* command) {
        return redaction.shown({{"reload-command", command}})["reload-command"];
    };
    EXPECT_EQ(shown("curl -HX-Key:reloadreload"), Json::array({"curl", redacted}));
    EXPECT_EQ(shown("curl 'a b' | cat"), redacted);
}

TEST(Redaction, hides_the_query_of_any_url_but_not_a_pattern) {
    const std::vector<KeySpec> keys = {{.name = "to", .shown = Shown::All}};
    Redaction redaction(keys);
    EXPECT_EQ(redaction.shown({{"to", "https://a.example/x?key=secretsecret&b=1"}})["to"],
              "https://a.example/x");
    EXPECT_EQ(redaction.cleaned("was secretsecret").find("secretsecret"), std::string::npos);
    EXPECT_EQ(redaction.shown({{"to", "web?"}})["to"], "web?");
}

TEST(Redaction, follows_the_strictest_of_several_keys_with_one_name) {
    const auto both = [](Shown first, Shown second) {
        const std::vector<KeySpec> keys = {{.name = "a", .shown = first},
                                           {.name = "a", .shown = second}};
        return Redaction(keys).shown_of("a");
    };
    EXPECT_EQ(both(Shown::All, Shown::Nothing), Shown::Nothing);
    EXPECT_EQ(both(Shown::Nothing, Shown::All), Shown::Nothing);
    EXPECT_EQ(both(Shown::All, Shown::Host), Shown::Host);
    EXPECT_EQ(both(Shown::Host, Shown::Program), Shown::Nothing);
    EXPECT_EQ(Redaction().shown_of("port"), Shown::Nothing);
}

}  // namespace
}  // namespace scrimp::admin
