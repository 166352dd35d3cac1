#include "app/engines/nginx/accepted.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <span>
#include <unordered_set>

#include <fmt/format.h>

#include "app/engines/nginx/config.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/frame.h"
#include "proxy/nginx/stream.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t remembered_bytes_max = std::size_t{64} * 1024;

/// Directives whose files nginx writes.
constexpr std::array<std::string_view, 4> written = {"access_log", "error_log", "lock_file", "pid"};

/// Nothing for a file that is not there. A change of the contents changes at least the last time.
std::string file_state(const std::string& path) {
    struct stat found{};
    if (stat(path.c_str(), &found) != 0 || !S_ISREG(found.st_mode)) return {};
    return fmt::format("{} {} {} {} {}.{}\n", path, found.st_dev, found.st_ino, found.st_size,
                       found.st_ctim.tv_sec, found.st_ctim.tv_nsec);
}

/// Where the files that directives name are.
struct NamedFiles {
    std::string directory;  ///< nginx resolves relative paths against that of the main file.
    /// The start of the paths of the target's extra files; may be empty.
    std::string extra_prefix;

    /// Extra files are left out. Their contents are part of the candidate, and every rollout
    /// restores them and updates their times.
    [[nodiscard]] std::string state(const std::string& parameter) const {
        if (!extra_prefix.empty() && parameter.starts_with(extra_prefix)) return {};
        return file_state(parameter.starts_with('/') ? parameter : directory + "/" + parameter);
    }
};

/// What a file of nginx adds to the fingerprint: the states of the files that its directives name,
/// and those of `domains` that it has too.
void add_file_facts(const NamedFiles& files, std::string_view text,
                    std::span<const std::string_view> domains, std::string& states) {
    std::unordered_set<std::string> seen;  // Servers repeat most of their parameters.
    for (const NginxDirective& directive : find_nginx_directives(text)) {
        if (directive.name == "server_name") {
            for (const std::string& name : directive.parameters) {
                if (std::ranges::find(domains, name) != domains.end()) states += name + "\n";
            }
            continue;
        }
        if (std::ranges::find(written, directive.name) != written.end()) continue;
        for (const std::string& parameter : directive.parameters) {
            if (seen.insert(parameter).second) states += files.state(parameter);
        }
    }
}

}  // namespace

NginxAccepted::NginxAccepted(const NginxCheck& check) : path_(proxy::accepted_path(check.target)) {
    const fs::path directory = full_path(check.main).parent_path();
    NginxIncludes includes(directory, check.target);
    const auto stream = proxy::nginx_stream_in(check.candidate);
    if (stream) includes.add_target(stream->path);
    std::string known = fmt::format("{}\n{}\n{}\n{}", SCRIMP_VERSION, check.prefix, check.main,
                                    file_state(runtime::find_program(check.program)));
    const proxy::NginxFrame frame = proxy::nginx_frame(check.candidate);
    // The lines that the frame leaves out name no file that a check reads.
    add_file_facts({directory, proxy::extra_file_prefix(full_path(check.target).string())},
                   frame.text, {}, known);
    const auto read =
        visit_nginx_files(check.main, includes, [&](const fs::path& file, const std::string& text) {
            known += file_state(file);
            add_file_facts({directory, ""}, text, frame.domains, known);
        });
    if (!read) return;
    fingerprint_ = proxy::fingerprint(known + frame.text);
}

std::optional<std::string> NginxAccepted::recall() const {
    const auto text = runtime::read_file(path_, remembered_bytes_max);
    if (fingerprint_.empty() || !text || !*text || !(*text)->starts_with(fingerprint_ + "\n")) {
        return std::nullopt;
    }
    return (*text)->substr(fingerprint_.size() + 1);
}

void NginxAccepted::remember(std::string_view said) const {
    if (fingerprint_.empty()) return;
    std::ofstream(path_, std::ios::binary) << fingerprint_ << '\n' << said;
}

}  // namespace scrimp::app
