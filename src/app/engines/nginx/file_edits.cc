#include "app/engines/nginx/file_edits.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "app/engines/nginx/config.h"

namespace scrimp::app {
namespace {

constexpr const char* added_mark = " # Added by scrimplb setup.";
constexpr const char* own_file_heading =
    "# Remove a line from this file before you set the same directive in nginx.conf.\n";

Result<std::string> read_unless_missing(const std::string& path) {
    std::error_code ignored;
    if (std::filesystem::status(path, ignored).type() == std::filesystem::file_type::not_found)
        return std::string();
    return read_nginx_file(path);
}

}  // namespace

std::string with_line_end(std::string text, std::size_t begin, std::size_t end, std::string line) {
    if (end == text.size() || (text[end] != '\n' && text[end] != '\r')) line += '\n';
    return text.replace(begin, end - begin, line);
}

void FileEdits::edit(const std::string& file, const std::string& purpose,
                     const std::function<std::string(const std::string&)>& edit) {
    std::error_code error;
    // A symbolic link stays a link.
    const std::string path = std::filesystem::weakly_canonical(file, error);
    auto change = std::ranges::find(changes_, path, &ProxyChange::path);
    if (change == changes_.end()) {
        Result<std::string> text = error ? fail("cannot read " + file + ": " + error.message())
                                         : read_unless_missing(path);
        if (!text) {
            read_error_ = text.error();
            return;
        }
        change = changes_.insert(change, {path, *std::move(text), "so that " + purpose});
    } else {
        change->purpose += ", and " + purpose;
    }
    change->text = edit(change->text);
}

void FileEdits::append(const std::string& file, const std::string& directive,
                       const std::string& purpose) {
    edit(file, purpose, [&directive](const std::string& text) {
        const char* const separator = text.empty()           ? own_file_heading
                                      : text.ends_with('\n') ? ""
                                                             : "\n";
        return text + separator + directive + added_mark + "\n";
    });
}

void FileEdits::insert(const std::string& file, std::string_view block,
                       const std::string& directive, const std::string& purpose) {
    edit(file, purpose, [&](const std::string& text) {
        const std::size_t at = find_nginx_block(text, block).value_or(text.size());
        return with_line_end(text, at, at, "\n    " + directive + added_mark);
    });
}

void FileEdits::remove(const std::string& file, const std::string& description) {
    changes_.push_back({file, "", description});
}

Result<std::vector<ProxyChange>> FileEdits::take() {
    if (read_error_) return tl::unexpected(*read_error_);
    return std::move(changes_);
}

}  // namespace scrimp::app
