#include "runtime/host/stored_file.h"

#include <filesystem>

#include <gtest/gtest.h>

#include "base/scratch_directory_test.h"
#include "runtime/host/files.h"

namespace scrimp::runtime {
namespace {

Result<std::string> parse_sample(std::string_view text, std::size_t* skipped) {
    if (text == "partly") ++*skipped;
    if (text != "whole" && text != "partly") return fail("is malformed");
    return std::string(text);
}

TEST(StoredFile, only_a_corrupt_file_is_set_aside) {
    using enum FileState;
    const std::vector<std::tuple<std::optional<std::string>, FileState, bool>> table = {
        {"whole", Intact, true},
        {std::nullopt, Missing, false},
        {"partly", Corrupt, true},
        {"", Corrupt, false},
        {R"({"version":1,"a":[)", Corrupt, false},
        {R"({"version":1})", Corrupt, false},
        {std::string(101, 'x'), Corrupt, false},
        {R"({"version":2})", TooNew, false},
        {"version 2\nsite 1\n", TooNew, false}};
    for (const auto& [text, state, has_value] : table) {
        SCOPED_TRACE(text.value_or("no file"));
        const ScratchDirectory directory;
        const std::string path = directory.path() / "file";
        ASSERT_TRUE(!text || write_file(path, *text));
        const StoredFile file{"file", StoredFile::Owner::Machine, 100,
                              StoredFile::OnDamage::KeepCopy, "it is lost"};
        const auto stored = load_stored<std::string>(file, path, parse_sample);
        EXPECT_EQ(stored.state, state);
        EXPECT_EQ(stored.value.has_value(), has_value);
        EXPECT_EQ(stored.fault.starts_with(path), state != Intact && state != Missing);
        EXPECT_EQ(std::filesystem::exists(path + ".damaged"), state == Corrupt);
        EXPECT_EQ(read_file(path, 200).value(), text);
    }
}

}  // namespace
}  // namespace scrimp::runtime
