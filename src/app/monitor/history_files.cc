#include "app/monitor/history_files.h"

#include <algorithm>
#include <filesystem>

#include "base/ascii.h"
#include "runtime/host/files.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"

namespace scrimp::app {
namespace {

/// The history must not use the last space that the node's other files need.
constexpr std::uintmax_t history_free_bytes_min = std::uintmax_t{1} << 20;

std::string hour_path(const std::string& folder, std::int64_t hour) {
    return folder + "/" + std::to_string(hour);
}

runtime::Stored<admin::HourRecord> read_hour(const std::string& folder, std::int64_t hour) {
    const auto parse = [](std::string_view text, std::size_t* cut) -> Result<admin::HourRecord> {
        if (!text.starts_with("version 1\n")) return fail("its format is not known");
        if (!text.ends_with('\n')) ++*cut;
        return admin::parse_hour(text);
    };
    return runtime::read_stored<admin::HourRecord>(runtime::state::uptime, hour_path(folder, hour),
                                                   parse);
}

Result<void> add_to_hour(const std::string& folder, std::int64_t hour,
                         const admin::HourRecord& added) {
    runtime::Stored<admin::HourRecord> stored = read_hour(folder, hour);
    if (stored.is_protected()) return fail(stored.fault);
    admin::HourRecord record = std::move(stored.value).value_or(admin::HourRecord());
    record.omitted_events += stored.is_corrupt() ? 1U : 0U;
    record.add(added);
    return runtime::replace_file(hour_path(folder, hour), admin::render_hour(record));
}

/// Returns the hours of the files with this extension.
Result<std::vector<std::int64_t>> stored_hours(const std::string& folder,
                                               const char* extension = "") {
    std::vector<std::int64_t> hours;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder, error); entry != end(entry);
         entry.increment(error)) {
        const auto hour = ascii::parse_integer<std::uint32_t>(entry->path().stem().string());
        if (hour && entry->path().extension() == extension) hours.push_back(*hour);
    }
    if (error && error != std::errc::no_such_file_or_directory)
        return fail(folder + ": " + error.message());
    std::ranges::sort(hours);
    return hours;
}

}  // namespace

Result<void> store_hours(const std::string& folder, admin::HourRecords& records) {
    std::error_code error;
    std::filesystem::create_directory(folder, error);
    if (error) return fail(folder + ": " + error.message());
    if (std::filesystem::space(folder, error).available < history_free_bytes_min)
        return fail("the disk with " + folder + " is almost full");
    Result<void> result;
    std::erase_if(records, [&](const auto& each) {
        const Result<void> stored = add_to_hour(folder, each.first, each.second);
        if (!stored) result = stored;
        return stored.has_value();
    });
    return result;
}

Result<void> expire_hours(const std::string& folder, std::int64_t unix_now) {
    for (const std::string extension : {"", ".new"}) {
        const auto stored = stored_hours(folder, extension.c_str());
        if (!stored) return tl::unexpected(stored.error());
        for (const std::int64_t hour :
             extension.empty() ? admin::expired_hours(*stored, unix_now / admin::hour_seconds)
                               : *stored) {
            std::error_code error;
            std::filesystem::remove(hour_path(folder, hour) + extension, error);
            if (error) return fail(hour_path(folder, hour) + ": " + error.message());
        }
    }
    return {};
}

Result<void> load_hours(const std::string& folder, admin::HistoryView& view) {
    const auto stored = stored_hours(folder);
    if (!stored) return tl::unexpected(stored.error());
    for (const std::int64_t hour : *stored) {
        if (!view.covers(hour)) continue;
        const runtime::Stored<admin::HourRecord> record = read_hour(folder, hour);
        if (record.value) view.add(hour, *record.value);
        if (!record.fault.empty()) view.add_fault(record.fault);
    }
    return {};
}

}  // namespace scrimp::app
