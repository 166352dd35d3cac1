#include "app/setup/managed_file.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/views/redaction.h"
#include "app/config/config.h"
#include "app/config/keys.h"
#include "base/lines.h"
#include "base/strings.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/line_diff.h"
#include "runtime/host/files.h"
#include "text/edited_text.h"

namespace scrimp::app {
namespace {

std::string record_of(const std::filesystem::path& file) {
    return file.parent_path() / ("." + file.filename().string() + ".written");
}

/// A disk is often full only for a moment, for example while logs are rotated.
Result<void> retry_write(CommandOptions command, const std::function<Result<void>()>& write) {
    constexpr Duration write_timeout = std::chrono::seconds{5};
    command.timeout = std::min(command.timeout, write_timeout);
    return command.retry(write).map_error([](const Error& error) {
        return Error{error.message + ". Correct that, then run the command again"};
    });
}

/// A changed secret looks the same before and after, so its two lines become one.
std::string without_equal_lines(std::string_view difference) {
    std::vector<std::string> lines;
    while (!difference.empty()) {
        std::string line(take_line(difference));
        const auto removed =
            line.starts_with('+') ? std::ranges::find(lines, "-" + line.substr(1)) : lines.end();
        if (removed != lines.end()) {
            lines.erase(removed);
            line += "  (a new value)";
        }
        lines.push_back(std::move(line));
    }
    return fmt::format("{}", fmt::join(lines, "\n"));
}

/// Renames an existing `copy` to the first free number, unless it already contains `text`.
Result<void> move_aside(const std::string& copy, const std::string& text) {
    const auto earlier = runtime::read_file(copy, config_bytes_max);
    if (!earlier || !*earlier || **earlier == text) return {};
    const auto numbered = [&copy](int number) { return copy + "." + std::to_string(number); };
    int number = 1;
    while (access(numbered(number).c_str(), F_OK) == 0) ++number;
    return runtime::swap_file(copy, numbered(number));
}

}  // namespace

Result<ManagedFile> ManagedFile::read(const std::string& path, std::string_view original) {
    auto text = runtime::read_file(path, config_bytes_max);
    if (!text) return tl::unexpected(text.error());
    ManagedFile file;
    file.path_ = path;
    file.found_ = *text;
    if (!*text || (!original.empty() && **text == original)) return file;
    file.content_ = parse_edited_json(**text, {.bytes_max = config_bytes_max}).value_or(Json());
    const std::string fingerprint = proxy::fingerprint(**text);
    file.is_edited_ =
        runtime::read_file(record_of(path), fingerprint.size()).value_or(std::nullopt) !=
        fingerprint;
    file.text_ = *std::move(text);
    return file;
}

std::string ManagedFile::difference(const std::string& text) const {
    admin::Redaction redaction(all_keys());
    (void)redaction.shown(content_);
    (void)redaction.shown(parse_json(text).value_or(Json()));
    const std::string before = decode_text(this->text()).value_or("");
    return std::string(trimmed(
        without_equal_lines(redaction.cleaned(proxy::line_diff(path_, before, "new", text)))));
}

Result<void> ManagedFile::may_replace(const std::string& text,
                                      const CommandOptions& command) const {
    if (!is_edited_ || command.force || command.print_only) return {};
    return fail(path_ +
                " was edited by hand, so it stays as it is: make the changes below in it, " +
                "or replace it with --force\n" + difference(text));
}

Result<void> ManagedFile::keep_copy(const CommandOptions& command) const {
    const std::string copy = path_ + ".before";
    const std::string draft = copy + ".new";
    // The draft comes first, so a full disk leaves the earlier copy in its place.
    Result<void> kept = retry_write(command, [&] {
                            return runtime::write_new_file(draft, text());
                        }).and_then([&] {
                              return move_aside(copy, text());
                          }).and_then([&] { return runtime::swap_file(draft, copy); });
    if (!kept) {
        std::error_code ignored;
        std::filesystem::remove(draft, ignored);
        return kept;
    }
    command.report("kept",
                   copy + ", a copy of the " + (is_edited_ ? "edited" : "earlier") + " file");
    return {};
}

Result<void> ManagedFile::keep_edited(const CommandOptions& command) const {
    return is_edited_ ? keep_copy(command) : Result<void>();
}

Result<void> ManagedFile::put(const std::string& text, bool is_ours, gid_t group,
                              const std::optional<std::string>& expected,
                              const CommandOptions& command) const {
    const runtime::FileReaders readers{.mode = 0640, .group = group};
    // A link stays a link: the file that it leads to is replaced.
    std::error_code error;
    const auto followed = std::filesystem::canonical(path_, error);
    const std::string target = error ? path_ : followed.string();
    const std::string record = record_of(path_);
    // Both files are written before either is renamed, so a full disk changes neither.
    const auto stage = [&] {
        return runtime::write_new_file(target + ".new", text, readers).and_then([&] {
            return runtime::write_new_file(record + ".new", is_ours ? proxy::fingerprint(text) : "",
                                           readers);
        });
    };
    Result<void> replaced =
        retry_write(command, stage)
            .and_then([&] { return check_contains(expected); })
            .and_then([&] { return runtime::swap_file(target + ".new", target); })
            .and_then([&] { return runtime::swap_file(record + ".new", record); });
    if (replaced) return replaced;
    for (const std::string& each : {target, record}) std::filesystem::remove(each + ".new", error);
    return replaced;
}

Result<void> ManagedFile::check_contains(const std::optional<std::string>& expected) const {
    const auto text = runtime::read_file(path_, config_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (*text == expected) return {};
    return fail(path_ +
                " was changed while this command ran, so the command leaves it as it is now. "
                "Check the file, then run the command again");
}

Result<void> ManagedFile::write(const std::string& text, gid_t group,
                                const CommandOptions& command) const {
    return check_unchanged()
        .and_then([&] { return keep_edited(command); })
        .and_then([&] { return put(text, true, group, found_, command); })
        .map([&] { command.report("wrote", path_ + (exists() ? "\n" + difference(text) : "")); });
}

Result<void> ManagedFile::amend(const std::string& text, gid_t group,
                                const CommandOptions& command) const {
    return put(text, !is_edited_, group, found_, command).map([&] {
        command.report("wrote", path_ + "\n" + difference(text));
    });
}

Result<void> ManagedFile::restore(const std::string& written, gid_t group,
                                  const CommandOptions& command) const {
    if (Result<void> untouched = check_contains(written); !untouched) return untouched;
    if (!exists()) return unlink(command);
    return put(text(), !is_edited_, group, written, command).map([&] {
        command.report("restored", path_ + " as it was");
    });
}

Result<void> ManagedFile::remove(const CommandOptions& command) const {
    return check_unchanged().and_then([&] { return unlink(command); });
}

Result<void> ManagedFile::unlink(const CommandOptions& command) const {
    std::error_code error;
    std::filesystem::remove(path_, error);
    if (error) return fail("cannot remove " + path_ + ": " + error.message());
    std::filesystem::remove(record_of(path_), error);
    command.report("removed", path_);
    return {};
}

}  // namespace scrimp::app
