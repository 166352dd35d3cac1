#include "admin/http/http.h"

#include <gtest/gtest.h>

#include "admin/views/status.h"
#include "text/json.h"

namespace scrimp::admin {
namespace {

Response with_tags(const std::string& field, const std::string& body = "body") {
    return tagged({.headers = {{"if-none-match", field}}}, {.body = body});
}

std::string readiness_text(const ReadinessView& view) {
    return readiness_page({}, view).body;
}

TEST(Problem, has_a_sentence_for_people_and_a_word_for_programs) {
    const Response given = problem(404, "no \x01 such", reason::unknown_page);
    const Json body = *parse_json(given.body);
    EXPECT_EQ(given.status, 404);
    EXPECT_EQ(given.content_type, problem_type);
    EXPECT_EQ(body["title"], "Not Found");
    EXPECT_EQ(body["reason"], reason::unknown_page);
    EXPECT_EQ(body["detail"], "no \\x01 such");
    EXPECT_EQ((*parse_json(problem(409, "x").body))["reason"], reason::conflict);
}

TEST(EntityTag, spares_a_reader_what_it_has) {
    const std::string tag = entity_tag("body");
    EXPECT_EQ(tagged({}, {.body = "body"}).headers.at("ETag"), tag);
    for (const std::string& known : {tag, "W/" + tag, "\"other\", " + tag, std::string("*")}) {
        const Response spared = with_tags(known);
        EXPECT_EQ(spared.status, 304) << known;
        EXPECT_EQ(spared.body, "");
        EXPECT_EQ(spared.headers.at("ETag"), tag);
    }
    for (const std::string& known : {std::string(), std::string("\"other\""), tag.substr(1)}) {
        EXPECT_EQ(with_tags(known).status, 200) << known;
    }
    EXPECT_EQ(with_tags(tag, "another").body, "another");
    EXPECT_TRUE(tagged({}, problem(404, "x")).headers.empty());
}

TEST(Readiness, says_what_is_missing) {
    const ReadinessView backend{.alive = 2, .applications = 2, .taken_out = 1};
    EXPECT_EQ(readiness_text(backend), "ready\n");
    ReadinessView view = backend;
    view.taken_out = 2;
    EXPECT_EQ(readiness_text(view),
              "not ready\nall its applications drain or are in maintenance\n");
    view = {.alive = 1};
    EXPECT_EQ(readiness_text(view), "not ready\nno balancer is reachable\n");
    view = backend;
    view.is_stopping = true;
    EXPECT_EQ(readiness_text(view), "not ready\nthe node is stopping\n");

    view = {.is_balancer = true, .alive = 1, .is_served = true};
    EXPECT_EQ(readiness_text(view), "ready\n") << "the first of a cluster";
    view.is_served = false;
    EXPECT_EQ(readiness_text(view), "not ready\nthe proxy has not confirmed a configuration yet\n");
    view = {.is_balancer = true, .is_served = true};
    EXPECT_EQ(readiness_text(view), "not ready\nthe node is in no cluster yet\n");
}

TEST(Readiness, is_told_to_programs_too) {
    const Request asked{.headers = {{"accept", "application/json, */*"}}};
    EXPECT_EQ(health_page(asked).body, "{\"healthy\":true,\"reasons\":[]}\n");
    EXPECT_EQ(health_page({}).body, "healthy\n");
    const Response page = readiness_page(asked, {.alive = 1});
    EXPECT_EQ(page.status, 503);
    EXPECT_EQ(page.content_type, json_type);
    EXPECT_EQ(page.body, "{\"ready\":false,\"reasons\":[\"no balancer is reachable\"]}\n");
}

}  // namespace
}  // namespace scrimp::admin
