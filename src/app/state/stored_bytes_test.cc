// Holds the bytes of the JSON that earlier versions have stored: each text is read and written
// again, and comes out the same.
#include <gtest/gtest.h>

#include "admin/judgement/offline.h"
#include "service/queries/decisions.h"
#include "service/sites/snapshot.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

TEST(StoredBytes, of_decisions) {
    const std::string text =
        R"({"decisions":[{"kind":"left","node":"b1","on":false,"version":1},)"
        R"({"kind":"forgotten","node":"b2","on":true,"version":2},{"application":"shop",)"
        R"("kind":"maintenance","node":"b7","on":true,"reason":"new disk","version":3}]})";
    Json written;
    service::write_decisions(written, service::read_decisions(parse_json(text).value()));
    EXPECT_EQ(json_text(written), text);
}

TEST(StoredBytes, of_offline_machines) {
    const std::string text =
        R"({"balancers":[{"address":"10.0.0.1:9999","name":"lb","peers":0,"role":"load-balancer",)"
        R"("served":[],"since":5}],"machines":[{"address":"10.0.0.7:9999","name":"b7","peers":3,)"
        R"("role":"backend","served":[{"application":"shop","backends":2,)"
        R"("domains":["shop.example"],"paths":[],"port":443,"protocol":"http"}],)"
        R"("since":1795457551}],"version":1})"
        "\n";
    EXPECT_EQ(admin::OfflineMachines::parse(text).value().render(), text);
}

TEST(StoredBytes, of_members_sites_and_rules) {
    const std::string text =
        R"({"at":1790000000,"cluster":"9f86","members":[{"address":"10.0.0.2","metadata":"00",)"
        R"("name":"b1","port":9999,"role":"unknown","waiting":["shop"]}],)"
        R"("rules":[{"allow":["10.0.0.0/8"],"application-port":"80","dependents":["b3"],)"
        R"("dependents-around":["b4"],"domains":["shop.example"],"holders":["9f86d081884c b2"],)"
        R"("key":"allow","listen-port":"443","name":"shop","protocol":"http","version":7,)"
        R"("withdrawn":true}],"sites":[{"application-port":"80","domains":["shop.example"],)"
        R"("ended":true,"listen-port":"443","maintenance":"","members":["b2"],"name":"shop",)"
        R"("protocol":"http","since":6,"version":5}],"version":1})"
        "\n";
    service::RoutingMemory routing;
    service::SnapshotStamp stamp;
    const auto members = service::parse_snapshot(text, &routing, &stamp);
    EXPECT_EQ(service::stamped(service::render_snapshot(members.value(), routing), stamp), text);
}

}  // namespace
}  // namespace scrimp::app
