#include "app/engines/nginx/shadow.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstring>

#include "base/replace.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view copy_prefix = ".scrimplb-check-";

constexpr std::string_view shutdown_timeout = "worker_shutdown_timeout";

}  // namespace

NginxShadow::NginxShadow(const std::string& main, const std::string& candidate,
                         const std::string& target)
    : main_(full_path(main)),
      directory_(main_.parent_path()),
      candidate_(full_path(candidate)),
      includes_(directory_, target) {}

NginxShadow::~NginxShadow() {
    std::error_code ignored;
    for (const auto& [copy, original] : copies_) fs::remove(copy, ignored);
}

void NginxShadow::add_stream(const std::string& target, std::string text, std::string main_block) {
    includes_.add_target(target);
    texts_[NginxIncludes::stream_target] = std::move(text);
    texts_[NginxIncludes::main_block_target] = std::move(main_block);
}

Result<std::string> NginxShadow::build() {
    remove_abandoned_copies();
    const auto shadow = shadow_of(main_);
    if (!shadow) return tl::unexpected(shadow.error());
    if (!includes_target_) {
        const std::string target = includes_.targets()[NginxIncludes::http_target].string();
        return fail("nothing in " + main_.string() + " includes " + target + "; add 'include " +
                    target + ";' to its http block");
    }
    return (*shadow)->string();
}

std::string NginxShadow::with_original_names(std::string text) const {
    // The last copy is replaced first, because the name of copy 1 is a prefix of that of copy 10.
    for (auto each = copies_.rbegin(); each != copies_.rend(); ++each) {
        replace_all(text, each->first.string(), each->second.string());
    }
    return text;
}

void NginxShadow::remove_abandoned_copies() const {
    std::error_code ignored;
    for (fs::directory_iterator at(directory_, ignored), end; at != end; at.increment(ignored)) {
        const std::string name = at->path().filename().string();
        if (!name.starts_with(copy_prefix)) continue;
        pid_t pid = 0;
        const char* digits = name.c_str() + copy_prefix.size();
        std::from_chars(digits, name.c_str() + name.size(), pid);
        if (pid > 0 && kill(pid, 0) != 0 && errno == ESRCH) fs::remove(at->path(), ignored);
    }
}

Result<std::optional<fs::path>> NginxShadow::shadow_of(const Path& file) {
    const Path entry = directory_entry(file);
    if (const auto found = known_.find(entry); found != known_.end()) return found->second;
    if (known_.size() >= nginx_files_max) {
        return fail("the configuration has more than " + std::to_string(nginx_files_max) +
                    " files");
    }
    known_[entry] = std::nullopt;  // Ends the recursion if a file includes itself.
    std::error_code no_size;
    if (fs::file_size(file, no_size) > nginx_file_bytes_max && !no_size) {
        return fail(file.string() + " is too large to look for includes in it");
    }
    const auto text = read_nginx_file(file);
    if (!text) {
        // nginx itself reports a file that it cannot read. Only the main file must be readable
        // here.
        if (file == main_) return tl::unexpected(text.error());
        return std::nullopt;
    }
    if (text->find(shutdown_timeout) != std::string::npos &&
        !find_nginx_directives(*text, shutdown_timeout).empty()) {
        bounds_old_workers_ = true;
    }
    bool changed = false;
    const auto rewritten = rewrite(file, *text, changed);
    if (!rewritten) return tl::unexpected(rewritten.error());
    if (!changed) return std::nullopt;
    const auto copy = write_copy(file, *rewritten);
    if (!copy) return tl::unexpected(copy.error());
    return known_[entry] = *copy;
}

Result<std::string> NginxShadow::rewrite(const Path& file, const std::string& text, bool& changed) {
    std::string out;
    std::size_t copied = 0;
    for (const auto& include : find_nginx_directives(text, "include")) {
        if (include.parameters.size() != 1) continue;
        const auto instead = replacement(include.parameters[0]);
        if (!instead) return tl::unexpected(Error{file.string() + ": " + instead.error().message});
        if (!*instead) continue;
        changed = true;
        out.append(text, copied, include.begin - copied).append(**instead);
        // A directive that spans several lines keeps its number of lines.
        out.append(static_cast<std::size_t>(
                       std::count(text.begin() + static_cast<std::ptrdiff_t>(include.begin),
                                  text.begin() + static_cast<std::ptrdiff_t>(include.end), '\n')),
                   '\n');
        copied = include.end;
    }
    return out.append(text, copied);
}

/// The includes that replace one `include`; empty if it does not lead to the target.
Result<std::optional<std::string>> NginxShadow::replacement(const std::string& pattern) {
    bool changed = false;
    std::string out;
    for (const Path& file : includes_.files_of(pattern)) {
        auto instead = replaced(file);
        if (instead && !*instead) instead = shadow_of(file);
        if (!instead) return tl::unexpected(instead.error());
        changed = changed || *instead;
        out += (out.empty() ? "include " : " include ") +
               quote_nginx_include(instead->value_or(file).string()) + ";";
    }
    if (!changed) return std::nullopt;
    return out;
}

Result<std::optional<fs::path>> NginxShadow::replaced(const Path& file) {
    const std::optional<std::size_t> target = includes_.target_behind(file);
    if (!target) return std::nullopt;
    if (*target == NginxIncludes::http_target) {
        includes_target_ = true;
        return candidate_;
    }
    const auto copy = write_copy(includes_.targets()[*target], texts_[*target]);
    if (!copy) return tl::unexpected(copy.error());
    return *copy;
}

Result<fs::path> NginxShadow::write_copy(const Path& original, const std::string& text) {
    Path copy = directory_ / (std::string(copy_prefix) + std::to_string(getpid()) + "-" +
                              std::to_string(copies_.size()));
    const int file = open(copy.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (file < 0) {
        return fail("cannot write a copy beside " + main_.string() + ": " + std::strerror(errno));
    }
    copies_.emplace_back(copy, original);
    std::size_t written = 0;
    ssize_t got = 0;
    while (written < text.size() &&
           (got = write(file, text.data() + written, text.size() - written)) > 0) {
        written += static_cast<std::size_t>(got);
    }
    const int error = errno;
    close(file);
    if (written < text.size()) {
        return fail("cannot write " + copy.string() + ": " + std::strerror(error));
    }
    return copy;
}

}  // namespace scrimp::app
