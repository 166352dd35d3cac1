#include "plan/containers/traefik_files.h"

#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

TEST(TraefikFiles, become_labels) {
    for (const auto& [json, expected] : std::vector<std::pair<const char*, const char*>>{
             {R"({"entryPoints": {"Web": {"address": ":80"}}})", "entrypoints.web.address=:80"},
             {R"({"a": ["X", "Y"], "b": []})", "a=X,Y; b="},
             {R"({"providers": {"docker": {}}})", "providers.docker=true"},
             {R"({"a": 5, "b": false})", "a=5; b=false"},
             {R"({"domains": [{"main": "a"}, {"main": "b"}]})", "domains.main=a,b"}})
        EXPECT_EQ(as_labels(Json::parse(json)).value(), pairs(expected)) << json;
}

TEST(TraefikFiles, templates_may_only_read_variables) {
    for (const auto& [text, expected] : std::vector<std::pair<const char*, const char*>>{
             {R"(a: {{ env "HOST" }}/{{env `HOST`}})", "a: a.org/a.org\n"},
             {R"(a: "{{ env \"HOST\" }}")", "a: \"a.org\"\n"},
             {"# {{ range }}", "# {{ range }}\n"},
             {R"(a: {{ env "UNSET" }})", "rejected"},
             {R"(a: {{ env "HOST" | upper }})", "rejected"},
             {"{{ if true }}", "rejected"},
             {R"(a: {{ env "HOST")", "rejected"}})
        EXPECT_EQ(fill_template(text, {{"host", "a.org"}}).value_or("rejected"), expected) << text;
}

TEST(TraefikFiles, the_first_definition_applies) {
    DynamicFiles files;
    for (const char* const text :
         {"'http': {'middlewares': {'lan': {'ipAllowList': {'sourceRange': ['10.0.0.0/8']}}}}",
          "'http': {'middlewares': {'lan': {'compress': {}}, 'zip': {'compress': {}}}}",
          "'http': {'services': {'s': {'a': 'b'}}}",
          "'tls': {'certificates': [{'keyFile': 'secret'}]}", "'http': null", ""})
        EXPECT_TRUE(files.add(object_with(text))) << text;
    Labels settings = pairs("http.middlewares.lan.retry=true; http.middlewares.old.retry=true");
    files.apply_to(settings);
    EXPECT_EQ(settings,
              pairs("http.middlewares.lan.ipallowlist.sourcerange=10.0.0.0/8; "
                    "http.middlewares.old.retry=true; http.middlewares.zip.compress=true"));
}

TEST(TraefikFiles, names_that_differ_only_in_case_must_agree) {
    DynamicFiles files;
    EXPECT_TRUE(
        files.add(object_with("'http': {'middlewares': {'lan': {'a': 'b'}, 'Lan': {'a': 'b'}}}")));
    EXPECT_FALSE(files.add(object_with("'http': {'middlewares': {'LAN': {'a': 'c'}}}")));
    Labels settings = pairs("http.middlewares.lan.a=earlier");
    files.apply_to(settings);
    EXPECT_EQ(settings, Labels());
}

TEST(TraefikFiles, small_files_cannot_expand_without_limit) {
    Json wide;
    std::string text;
    for (int i = 0; i < 100; ++i) {
        wide[std::to_string(i)] = "x";
        text += "{{ env `A` }}";
    }
    const std::string name(100'000, 'a');
    Json file;
    file["http"]["middlewares"][name] = wide;
    EXPECT_FALSE(as_labels(file));
    EXPECT_FALSE(DynamicFiles().add(file));
    EXPECT_FALSE(fill_template(text, {{"a", name}}));
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
