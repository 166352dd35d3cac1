#include "app/config/container_addresses.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

TEST(ContainerAddresses, without_a_watcher_only_addresses_with_evidence_remain) {
    const std::string proof = testing::TempDir() + "container-evidence";
    std::ofstream(proof) << "IFINDEX=15\n";
    const auto entry = [](const char* id, const char* name, std::vector<AddressEvidence> evidence) {
        return ContainerEntry{.id = id,
                              .applications = {{{"name", name}, {"application-port", 80}}},
                              .evidence = std::move(evidence)};
    };
    const ContainerFile written{.containers = {entry("kept", "a", {{proof, "IFINDEX=15\n"}}),
                                               entry("replaced", "b", {{proof, "IFINDEX=5\n"}}),
                                               entry("replica", "b", {{proof + "-gone", "x"}}),
                                               entry("unknown", "c", {})}};
    ASSERT_TRUE(write_container_file(proof + ".json", written));
    ContainerFile file = read_container_file(proof + ".json");
    std::filesystem::remove(proof + ".json");
    EXPECT_TRUE(withdraw_unverified(file, proof).unverified.empty()) << "0.5.0 wrote the file";

    file.uses_lock = true;
    const AddressCheck check = withdraw_unverified(file, proof);
    EXPECT_EQ(check.unverified, (std::set<std::string>{"replaced", "replica", "unknown"}));
    for (const ContainerEntry& each : file.containers)
        EXPECT_EQ(has_address(each), each.id == "kept") << each.id;
    EXPECT_EQ(file.containers[1].applications.size(), 1U);
    EXPECT_TRUE(file.containers[2].applications.empty());

    std::filesystem::remove(proof);
    EXPECT_TRUE(unverified_containers(check).contains("kept"));
}

}  // namespace
}  // namespace scrimp::app
