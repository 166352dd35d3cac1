#include "app/state/config_history.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "base/quoting.h"
#include "base/strings.h"
#include "proxy/generator/stored_text.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/host/retried_writes.h"
#include "runtime/host/state_layout.h"
#include "runtime/host/stored_file.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::app {

static void visit_fields(StructFields& json, Generation& generation) {
    json.required("generation", generation.name);
    json.optional("at", generation.at);
    json.optional("revision", generation.revision);
    json.optional("why", generation.why, any_text);
    json.optional("bytes", generation.bytes);
}

namespace {

struct HistoryIndex {
    std::vector<Generation> generations;
    std::string pinned;
};

void visit_fields(StructFields& json, HistoryIndex& index) {
    json.required("generations", index.generations);
    json.unless_empty("pinned", index.pinned);
}

namespace fs = std::filesystem;

constexpr std::size_t generation_name_bytes_max = 64;
constexpr std::string_view text_ending = ".conf";
constexpr std::string_view guards_ending = ".guards.json";
/// For files that are still being written.
constexpr std::string_view part_endings[] = {".conf.new", ".guards.json.new"};

bool is_generation_name(std::string_view name) {
    return !name.empty() && name.size() <= generation_name_bytes_max &&
           std::ranges::all_of(
               name, [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z'); });
}

std::string text_path(const std::string& directory, std::string_view name) {
    return directory + "/" + std::string(name) + std::string(text_ending);
}

std::string guards_path(const std::string& directory, std::string_view name) {
    return directory + "/" + std::string(name) + std::string(guards_ending);
}

/// Returns an empty string only if the generation has no guard record.
Result<std::string> read_guards(const std::string& directory, const Generation& generation) {
    const std::string path = guards_path(directory, generation.name);
    const auto parse = [](std::string_view text, std::size_t*) -> Result<std::string> {
        if (text.empty()) return fail("it is empty");
        return std::string(text);
    };
    auto guards = runtime::read_stored<std::string>(runtime::state::generations, path, parse);
    if (!guards.fault.empty()) return fail(guards.fault);
    return std::move(guards.value).value_or("");
}

Result<std::string> read_generation_text(const std::string& directory,
                                         const Generation& generation) {
    const std::string path = text_path(directory, generation.name);
    const auto parse = [&generation](std::string_view text, std::size_t*) -> Result<std::string> {
        // The index can have the size of the same generation with another input note, for
        // example after a crash between the two writes.
        if (text.size() != generation.bytes && !proxy::is_intact(text, generation.name))
            return fail("it was modified after it was written");
        return std::string(text);
    };
    auto text = runtime::read_stored<std::string>(
        runtime::state::generations.with_limit(generation.bytes + generations_bytes_max), path,
        parse);
    if (text.value) return *std::move(text.value);
    return fail(text.fault.empty() ? "the text of generation " + generation.name + " is gone"
                                   : text.fault);
}

/// Replaces a lost index with the generations whose files exist, the latest first.
std::vector<Generation> generations_on_disk(const std::string& directory) {
    std::multimap<fs::file_time_type, Generation, std::greater<>> found;
    std::error_code error;
    for (fs::directory_iterator at(directory, error), end; at != end; at.increment(error)) {
        if (at->path().extension() != text_ending) continue;
        const fs::file_time_type written = at->last_write_time(error);
        const auto age = (fs::file_time_type::clock::now() - written) / std::chrono::seconds{1};
        found.emplace(written, Generation{.name = at->path().stem(),
                                          .at = runtime::unix_seconds() - age,
                                          .why = "found without an index"});
    }
    std::vector<Generation> generations;
    generations.reserve(found.size());
    for (auto& [written, generation] : found) generations.push_back(std::move(generation));
    return generations;
}

Result<GenerationTexts> read_texts(const std::string& directory, const Generation& generation) {
    auto text = read_generation_text(directory, generation);
    if (!text) return tl::unexpected(text.error());
    auto guards = read_guards(directory, generation);
    if (!guards) return tl::unexpected(guards.error());
    return GenerationTexts{*std::move(text), *std::move(guards)};
}

Result<void> write_index(const std::string& directory, const std::string& text) {
    return runtime::replace_file(directory + "/index.json", text);
}

/// Files that cannot be removed stay.
template <class Unwanted>
void remove_files(const std::string& directory, Unwanted unwanted) {
    std::error_code ignored;
    for (fs::directory_iterator at(directory, ignored), end; at != end; at.increment(ignored)) {
        const std::string name = at->path().filename().string();
        if (unwanted(std::string_view(name))) fs::remove(at->path(), ignored);
    }
}

void remove_parts(const std::string& directory) {
    remove_files(directory, [](std::string_view name) {
        return std::ranges::any_of(
            part_endings, [name](std::string_view ending) { return name.ends_with(ending); });
    });
}

void remove_all_but(const std::string& directory, const std::set<std::string, std::less<>>& kept) {
    remove_files(directory, [&kept](std::string_view name) {
        const bool is_text = name.ends_with(text_ending);
        if (!is_text && !name.ends_with(guards_ending)) return false;
        name.remove_suffix(is_text ? text_ending.size() : guards_ending.size());
        return !kept.contains(name);
    });
    remove_parts(directory);
}

}  // namespace

ConfigHistory::ConfigHistory(runtime::FileThread& files, std::string directory)
    : files_(files), directory_(std::move(directory)) {}

std::string ConfigHistory::path_of(std::string_view name) const {
    return text_path(directory_, name);
}

Result<void> ConfigHistory::load() {
    if (directory_.empty()) return {};
    std::error_code error;
    fs::create_directories(directory_, error);
    if (error) return fail("cannot make " + directory_ + ": " + error.message());
    remove_parts(directory_);
    const std::string path = directory_ + "/index.json";
    auto stored = runtime::read_stored<HistoryIndex>(
        runtime::state::history_index, path,
        [](std::string_view text, std::size_t*) { return parse_struct<HistoryIndex>(text); });
    HistoryIndex index =
        stored.value ? *std::move(stored.value) : HistoryIndex{generations_on_disk(directory_), ""};
    if (!stored.fault.empty() || (!stored.value && !index.generations.empty()))
        lost_pin_ = path + " cannot be read, so it is not known whether a generation was pinned";
    for (Generation& each : index.generations) {
        if (generations_.size() == generations_kept_max) break;
        if (!is_generation_name(each.name)) continue;
        if (fs::exists(path_of(each.name), error)) {
            generations_.push_back(std::move(each));
        } else {
            runtime::log_warning(path_of(each.name) + " is missing, so no rollback can use it");
        }
    }
    if (is_generation_name(index.pinned)) pinned_ = index.pinned;
    find_pinned();
    return {};
}

Result<std::string> ConfigHistory::guards_of(const Generation& generation) const {
    return read_guards(directory_, generation);
}

void ConfigHistory::find_pinned() {
    if (pinned_.empty()) return;
    const auto generation = std::ranges::find(generations_, pinned_, &Generation::name);
    const Result<std::string> text = generation == generations_.end()
                                         ? fail(path_of(pinned_) + " is missing")
                                         : text_of(*generation);
    if (!text) lost_pin_ = "the pinned generation " + pinned_ + " is lost: " + text.error().message;
}

void ConfigHistory::record(Generation generation, std::string text, std::string guards, Kept kept) {
    if (directory_.empty() || !is_generation_name(generation.name)) return kept({});
    const std::string name = generation.name;
    kept = [this, name, done = std::move(kept)](const Result<void>& written) {
        if (!written) {
            files_.writes().log_failure("generation " + name +
                                        " is not kept: " + written.error().message);
        }
        done(written);
    };
    if (writing_ == generations_kept_max) return kept(fail("the disk is too slow"));
    ++writing_;
    const auto known = std::ranges::find(generations_, name, &Generation::name);
    // A generation can return with another input note, because its name does not cover the note.
    const bool has_text =
        known != generations_.end() && known->bytes == text.size() && !unwritten_.contains(name);
    if (known != generations_.end()) generations_.erase(known);
    generation.bytes = text.size();
    generations_.insert(generations_.begin(), std::move(generation));
    drop_what_is_too_much();
    const auto texts = std::make_shared<Texts>(std::move(text), std::move(guards));
    unwritten_[name] = texts;
    std::set<std::string, std::less<>> names;
    for (const Generation& each : generations_) names.insert(each.name);
    const auto write = [=, directory = directory_, index = index_text(),
                        latest = generations_.front()]() -> Result<void> {
        Result<void> written;
        if (!has_text) written = runtime::replace_file(text_path(directory, name), texts->text);
        if (!written) {
            remove_parts(directory);
            // A generation that has returned still has its file with the earlier note.
            texts->is_written = read_generation_text(directory, latest).has_value();
            return written;
        }
        texts->is_written = true;
        // The generation is kept even if this fails. A rollback then asks for a confirmation.
        if (!texts->guards.empty()) {
            written = runtime::replace_file(guards_path(directory, name), texts->guards);
        }
        const Result<void> indexed = write_index(directory, index);
        // Even if that failed: an index may name files that are gone.
        remove_all_but(directory, names);
        return indexed ? written : indexed;
    };
    files_.run(write, lifetime_.guard(
                          [this, name, texts, kept = std::move(kept)](const Result<void>& written) {
                              --writing_;
                              handle_recorded(name, texts);
                              kept(written);
                          }));
}

void ConfigHistory::handle_recorded(const std::string& name, const SharedTexts& texts) {
    const auto found = unwritten_.find(name);
    if (found == unwritten_.end() || found->second != texts) return;  // Recorded again meanwhile.
    unwritten_.erase(found);
    if (!texts->is_written)
        std::erase_if(generations_, [&](auto& each) { return each.name == name; });
}

/// Removes the oldest generations, but never the latest or the pinned one.
void ConfigHistory::drop_what_is_too_much() {
    const auto bytes = [this] {
        std::size_t sum = 0;
        for (const Generation& each : generations_) sum += each.bytes;
        return sum;
    };
    std::size_t at = generations_.size();
    while (at > 1 &&
           (generations_.size() > generations_kept_max || bytes() > generations_bytes_max)) {
        --at;
        if (generations_[at].name == pinned_) continue;
        generations_.erase(generations_.begin() + static_cast<std::ptrdiff_t>(at));
    }
}

std::string ConfigHistory::index_text() const {
    return indented_json_text(
        struct_json(HistoryIndex{{generations_.begin(), generations_.end()}, pinned_}));
}

Result<Generation> ConfigHistory::find(std::string_view name) const {
    const Generation* found = nullptr;
    std::string known;
    for (const Generation& each : generations_) {
        known += (known.empty() ? "" : ", ") + each.name;
        if (name.empty() || !each.name.starts_with(name)) continue;
        if (found != nullptr) {
            return fail(in_quotes(name, generation_name_bytes_max) +
                        " matches several generations");
        }
        found = &each;
    }
    if (found != nullptr) return *found;
    return fail("no generation '" + printable(name, generation_name_bytes_max) +
                "' is in the history" +
                (known.empty() ? "; there is none yet" : "; there are " + known));
}

void ConfigHistory::read(const Generation& generation, const Read& done) {
    const auto unwritten = unwritten_.find(generation.name);
    if (unwritten != unwritten_.end()) {
        return done(GenerationTexts{unwritten->second->text, unwritten->second->guards});
    }
    files_.run([directory = directory_, generation] { return read_texts(directory, generation); },
               lifetime_.guard([done](const Result<GenerationTexts>& texts) { done(texts); }),
               runtime::file_answer_longest);
}

Result<std::string> ConfigHistory::text_of(const Generation& generation) const {
    return read_generation_text(directory_, generation);
}

void ConfigHistory::set_pinned(std::string name, Kept kept) {
    const std::string before = std::exchange(pinned_, std::move(name));
    if (directory_.empty()) return kept({});
    const auto write = [this] {
        return [directory = directory_, index = index_text()] {
            return write_index(directory, index);
        };
    };
    files_.run(write(),
               lifetime_.guard([this, write, before, now = pinned_,
                                kept = std::move(kept)](const Result<void>& written) {
                   if (written) lost_pin_.clear();
                   if (!written && pinned_ == now) {
                       pinned_ = before;
                       // A disk that hangs may write the refused pin later.
                       files_.run(write(), [](const Result<void>&) {});
                   }
                   kept(written);
               }),
               runtime::file_answer_longest);
}

}  // namespace scrimp::app
