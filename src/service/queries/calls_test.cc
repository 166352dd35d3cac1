// Holds the bytes of the calls that members of different versions exchange.
#include "service/queries/calls.h"

#include <gtest/gtest.h>

#include "service/queries/backend_report.h"
#include "service/queries/records_sync.h"
#include "service/queries/rotation_report.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

template <class Body>
void expect_same_bytes(const std::string& text) {
    EXPECT_EQ(json_text(struct_json(parse_struct<Body>(text).value())), text);
}

TEST(CallBytes, of_the_frame) {
    const std::string_view text =
        R"({"scrimplb":1,"call":"news","from":"lb1","number":71,"answers":true,"body":null})";
    EXPECT_EQ(encode_call(decode_call(to_bytes(text)).value()), to_bytes(text));
}

TEST(CallBytes, of_a_deployment) {
    expect_same_bytes<RotationRequest>(R"({"application":"shop","ticket":7,"wish":"stop-all"})");
    expect_same_bytes<RotationReport>(
        R"({"applications":[{"connections":3,"gets-traffic":true,"healthy":false,"name":"shop",)"
        R"("others":2,"others-drain":true,"others-serving":1,"starting":"b2"}],"granted":true,)"
        R"("has-counts":true,"holder":"b3","stopped-by":"b4"})");
}

TEST(CallBytes, of_a_report_to_a_backend) {
    expect_same_bytes<ReportRequest>(R"({"digest":"9f86","retry":false})");
    expect_same_bytes<BackendReport>(
        R"({"delivery":{"problem":{"cause":"why","code":"change-pending","fix":"","subject":""},)"
        R"("reason":"why","state":"pending"},"faults":[{"application":"a",)"
        R"("blocked":true,"port":80,"problem":{"cause":"why","code":"change-pending","fix":"",)"
        R"("subject":""}}],"left-out":[{"application":"b","problem":{"cause":"why",)"
        R"("code":"change-pending","fix":"","subject":""},)"
        R"("reason":"why"}],"refusals":[{"application":"c","kind":"permit","reason":"why",)"
        R"("served":false}],"replaced":["d"]})");
}

TEST(CallBytes, news_count_as_served_only_by_a_readable_answer_without_a_refusal) {
    expect_same_bytes<NewsAnswer>(R"({"delivery":{"reason":"","state":"served"},"refused":[]})");
    const auto state = [](const char* body) {
        return delivery_of_news("lb", "Shop.example/a", read_struct<NewsAnswer>(Json::parse(body)))
            .state;
    };
    EXPECT_EQ(state(R"({"refused":["blog.example"]})"), Delivery::State::Served);
    EXPECT_EQ(state(R"({"refused":["shop.example"]})"), Delivery::State::Refused);
    EXPECT_EQ(state(R"({"refused":[],"delivery":"stuck"})"), Delivery::State::Silent);
}

}  // namespace
}  // namespace scrimp::service
