#include "admin/reach/baseline.h"

#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::admin {

Result<void> Baseline::restore(Instant now, std::string_view text) {
    const Json stored = parse_json(text, {.bytes_max = text.size()}).value_or(Json());
    if (count_at(stored, "version") != 1) return fail("its format is not known");
    for (const auto& [key, detail] : value_at(stored, "passed").items()) {
        if (detail.is_string()) entries_[key] = {detail.get<std::string>(), now};
    }
    return {};
}

std::string Baseline::text() const {
    JsonWriter json(JsonStyle::Compact);
    json.begin_object();
    json.field("version", 1);
    json.begin_object("passed");
    for (const auto& [key, entry] : entries_) json.field(key, entry.detail);
    json.end_object();
    json.end_object();
    return std::move(json).take();
}

void Baseline::record(Instant now, const std::string& key, bool has_passed,
                      const std::string& detail) {
    if (has_passed) {
        const auto [entry, is_new] = entries_.try_emplace(key);
        has_changed_ |= is_new;
        has_new_detail_ |= std::exchange(entry->second, Entry{detail, now}).detail != detail;
    } else if (const auto found = entries_.find(key); found != entries_.end()) {
        found->second.checked_at = now;
    }
}

const std::string* Baseline::find(const std::string& key) const {
    const auto found = entries_.find(key);
    return found == entries_.end() ? nullptr : &found->second.detail;
}

void Baseline::expire(Instant now) {
    has_changed_ |= std::erase_if(entries_, [now](const auto& each) {
                        return each.second.checked_at + std::chrono::days{1} < now;
                    }) > 0;
}

bool Baseline::take_change(Instant now) {
    if (now < store_due_ || (!has_changed_ && !(has_new_detail_ && now >= details_due_)))
        return false;
    // A large file is written less often, to limit the CPU time while its entries are collected.
    store_due_ = now + (std::ssize(entries_) / 100 * std::chrono::seconds{20});
    if (!has_changed_) details_due_ = now + std::chrono::hours{1};
    has_changed_ = has_new_detail_ = false;
    return true;
}

}  // namespace scrimp::admin
