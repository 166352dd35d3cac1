#include "admin/views/answers.h"

#include <gtest/gtest.h>

#include "admin/views/applications.h"
#include "admin/views/lists.h"
#include "admin/views/site_report.h"
#include "admin/views/status.h"
#include "problems/site_kinds.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

const Site down{
    .name = "münchen.example",
    .state = SiteState::Down,
    .problem = {&problems::app_not_listening, "shop", "It is not listening.", "Start it."}};

TEST(Answers, of_the_status_have_each_problem_with_its_code) {
    const StatusView view{
        .published = "published at noon",
        .is_published = true,
        .judged = {.sites = {down},
                   .problems = {{down.problem, ProblemSeverity::Error, std::nullopt, {down}}}}};
    const auto status = parse_struct<StatusAnswer>(status_json(view)).value();
    EXPECT_EQ(status.problems.at(0).problem, down.problem);
    EXPECT_EQ(status.problems.at(0).severity, ProblemSeverity::Error);
    EXPECT_EQ(status.problems.at(0).impact, "münchen.example is down.");
    EXPECT_EQ(status.warnings.at(0), "münchen.example is down. It is not listening. Start it.");
    EXPECT_EQ(status.published, "seeds published at noon");
    EXPECT_TRUE(status.is_published);
}

TEST(Answers, of_applications_members_and_a_survey) {
    const auto own = parse_struct<ApplicationsAnswer>(
        applications_json({.own = {{"shop", 443}}, .own_sites = {down}}));
    EXPECT_EQ(own.value().applications.at(0).site.problem.fix, down.problem.fix);
    EXPECT_EQ(own->applications.at(0).site.problem.code(), "app-not-listening");
    for (const auto state : {swim::State::Suspect, swim::State::Dead, swim::State::Left}) {
        const auto all = parse_struct<MembersAnswer>(
            members_json({.members = {{"lb", "", service::Role::LoadBalancer, state}}}));
        EXPECT_EQ(all.value().members.at(0).state, state);
        EXPECT_EQ(all->members.at(0).role, service::Role::LoadBalancer);
    }
    const auto survey = parse_struct<SurveyAnswer>(
        survey_json({.members = {{.name = "b1", .ways = {false, true, false, true}}}}));
    const SurveyWays& ways = survey.value().members.at(0).ways;
    EXPECT_EQ(std::tie(ways.udp_to, ways.udp_from, ways.tcp_to, ways.tcp_from),
              std::tuple(false, true, false, true));
}

TEST(Answers, about_a_site_keep_their_bytes) {
    const std::string question =
        R"({"digest":"9f","domain":"a.example","listen_port":443,"probe":0})";
    EXPECT_EQ(json_text(struct_json(parse_struct<SiteQuestion>(question).value())), question);
    const std::string view =
        R"({"balancers":[{"applications":[{"application":"shop","certificate_awaits_txt":true,)"
        R"("certificate_gap":"","certificate_order":"issued","machines":["b1"],"paths":[],)"
        R"("protocol":"http","routed":true}],"closed":["/a"],"current":true,)"
        R"("name":"lb","overruled":[{"key":"allow","machines":[],"path":""}],"tls":false}],)"
        R"("configured":["9f"]})";
    EXPECT_EQ(json_text(struct_json(parse_struct<SiteView>(view).value())), view);
}

TEST(SiteView, tells_a_silent_balancer_from_one_that_cannot_be_asked) {
    EXPECT_TRUE(parse_struct<SiteView>(R"({"balancers":[]})").value().all_reports());
    const auto silent = parse_struct<SiteView>(R"({"balancers":[],"silent":["lb2"]})");
    EXPECT_TRUE(silent.value().all_reports().error().message.starts_with("lb2 has not reported"));
}

}  // namespace
}  // namespace scrimp::admin
