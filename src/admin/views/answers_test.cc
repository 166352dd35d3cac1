#include "admin/views/answers.h"

#include <gtest/gtest.h>

#include "admin/views/applications.h"
#include "admin/views/lists.h"
#include "admin/views/site_report.h"
#include "admin/views/status.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

const Site down{
    .name = "münchen.example", .state = SiteState::Down, .reason = "why", .remedy = "start it"};

TEST(Answers, of_the_status_have_the_warnings_about_sites_first) {
    for (const std::size_t count : {1U, 5U, 6U, 30U}) {
        const StatusView view{
            .published = "published at noon",
            .is_published = true,
            .judged = {.sites = std::vector(count, down), .notices = {{"another fault"}}}};
        const auto status = parse_struct<StatusAnswer>(status_json(view)).value();
        EXPECT_EQ(status.sites.troubled.at(0).name, down.name);
        EXPECT_EQ(status.warnings.at(warnings_about_sites(status.sites.down)), "another fault");
        EXPECT_EQ(status.published, "seeds published at noon");
        EXPECT_TRUE(status.is_published);
    }
}

TEST(Answers, of_applications_members_and_a_survey) {
    const auto own = parse_struct<ApplicationsAnswer>(
        applications_json({.own = {{"shop", 443}}, .own_sites = {down}}));
    EXPECT_EQ(own.value().applications.at(0).site.remedy, down.remedy);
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
        R"("certificate_gap":"why","certificate_order":"issued","machines":["b1"],"paths":[],)"
        R"("protocol":"http","routed":true}],"closed":["/a"],"current":true,"fault":"why",)"
        R"("name":"lb","overruled":[{"key":"allow","machines":[],"path":""}],"tls":false}],)"
        R"("configured":["9f"]})";
    EXPECT_EQ(json_text(struct_json(parse_struct<SiteView>(view).value())), view);
}

}  // namespace
}  // namespace scrimp::admin
