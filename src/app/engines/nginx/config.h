// Reads the operator's configuration of nginx: its directives, its files and its blocks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace scrimp::app {

// Finds directives by their names in nginx's configuration. It parses no more of the syntax than
// that needs.
//
// The lexical rules are nginx's (ngx_conf_file.c, ngx_conf_read_token). Spaces, ';' and '{' end a
// word. '}', quotes and comments count only where a word could begin. A backslash escapes the next
// character. Blocks of Lua (*_by_lua_block) are skipped, with regard to Lua's comments and quoted
// strings. Limit: Lua's long strings ([[…]]) are not recognised. The time is linear in the text.

struct NginxDirective {
    std::string name;
    std::size_t begin = 0;                ///< The offset of its name.
    std::size_t end = 0;                  ///< The offset after the `;`.
    std::vector<std::string> parameters;  ///< Unquoted.
    std::vector<std::string> blocks;      ///< The names of the blocks around it, from the outside.
    std::size_t block_begin = 0;  ///< The offset in the innermost of them; 0: there is none.
};

/// Finds simple directives (those that end with `;`) in any block, in the order of the text. If
/// nginx would refuse the text, returns the directives before the error.
[[nodiscard]] std::vector<NginxDirective> find_nginx_directives(std::string_view text,
                                                                std::string_view name);
[[nodiscard]] std::vector<NginxDirective> find_nginx_directives(
    std::string_view text, std::span<const std::string_view> names);

/// Finds all simple directives.
[[nodiscard]] std::vector<NginxDirective> find_nginx_directives(std::string_view text);

/// The offset after the `{` of the first block with this name; nothing if there is no such block.
[[nodiscard]] std::optional<std::size_t> find_nginx_block(std::string_view text,
                                                          std::string_view name);

/// The port of a `listen` address: "80", "*:80", "[::]:80", "10.0.0.1". An address without a port
/// means 80. Returns 0 for a Unix socket.
[[nodiscard]] std::uint16_t listened_port(const std::string& address);

/// Quotes a path as the parameter of `include`, with glob characters escaped.
[[nodiscard]] std::string quote_nginx_include(std::string_view path);

// Lists the files of nginx's configuration, and finds out where it includes the generated one.
//
// nginx resolves every relative path against the directory of the main file, whichever file it is
// in. It reads the files of a glob in the order of their names. A target that does not exist yet is
// treated as if it did.

/// Far above any hand-written configuration; lists of addresses reach some megabytes.
inline constexpr std::size_t nginx_file_bytes_max = std::size_t{32} << 20;
/// The limit of files read in total; enough for a web host with thousands of sites.
inline constexpr std::size_t nginx_files_max = 20'000;

/// The absolute path. If the working directory no longer exists, the path is returned unchanged,
/// and opening it reports the error.
[[nodiscard]] std::filesystem::path full_path(const std::filesystem::path& path);
/// The path with its directory's symbolic links resolved, but not the last component's.
[[nodiscard]] std::filesystem::path directory_entry(const std::filesystem::path& path);
[[nodiscard]] Result<std::string> read_nginx_file(const std::filesystem::path& path);

class NginxIncludes {
  public:
    using Path = std::filesystem::path;

    /// Indices of targets(): the generated file, its file for the main block
    /// (proxy/nginx/stream.h), and the first one that add_target() adds.
    static constexpr std::size_t http_target = 0;
    static constexpr std::size_t main_block_target = 1;
    static constexpr std::size_t stream_target = 2;

    /// `directory` is that of the main file.
    NginxIncludes(Path directory, const std::string& target);
    /// Adds another generated file, which need not exist.
    void add_target(const std::string& target);

    /// Each as directory_entry() gives it.
    [[nodiscard]] const std::vector<Path>& targets() const { return targets_; }
    /// The files that an `include` of this pattern reads, in nginx's order.
    [[nodiscard]] std::vector<Path> files_of(const std::string& pattern) const;
    /// The index of the target that `path` names, directly or through symbolic links.
    [[nodiscard]] std::optional<std::size_t> target_behind(Path path) const;

  private:
    Path directory_;
    std::vector<Path> targets_;
};

/// Visits each file that nginx reads from `main` on, but for the targets, with its text. Returns
/// the indices of the targets that it reads. Fails if `main` cannot be read; skips other such
/// files.
[[nodiscard]] Result<std::set<std::size_t>> visit_nginx_files(
    const std::string& main, const NginxIncludes& includes,
    const std::function<void(const std::filesystem::path&, const std::string&)>& visit);

/// Facts about the whole configuration that affect the generated files.
struct NginxSurvey {
    bool reads_target = false;
    bool reads_stream_target = false;
    bool loads_stream = false;        ///< By load_module; not set if the module is built in.
    bool bounds_old_workers = false;  ///< Whether worker_shutdown_timeout is set anywhere.
    /// Other files that define a default server on one of our ports, as "FILE (listen 80
    /// default_server)".
    std::vector<std::string> default_servers{};
    bool reads_main_block_target = false;
    std::string stream_block_file{};  ///< The operator's file with a stream block; empty if none.

    /// Whether nginx would load the servers for TCP and UDP.
    [[nodiscard]] bool reads_streams() const {
        return reads_stream_target || (reads_main_block_target && stream_block_file.empty());
    }
};
/// Reads the configuration from `main` on; writes nothing. Unreadable files other than `main` are
/// skipped. `stream_target` is empty if there is none; `ports` are those that we use.
[[nodiscard]] Result<NginxSurvey> survey_nginx(const std::string& main, const std::string& target,
                                               const std::string& stream_target,
                                               const std::vector<std::uint16_t>& ports);

// Visits the directives of nginx's blocks main, http and stream, through all includes.
//
// Deeper blocks are left out: they are the operator's own servers. The generated files are left out
// too. Files that cannot be read are skipped, and so are those beyond the limits above.

/// A directive and where it is.
struct NginxSetting {
    const std::filesystem::path& file;
    const std::string& text;   ///< The file's.
    const std::string& block;  ///< "http", "stream", or empty for the main block.
    const NginxDirective& directive;
};

/// `main` is nginx's main file. `names` are those of the directives to visit.
void visit_nginx_blocks(const std::string& main, const NginxIncludes& includes,
                        std::span<const std::string_view> names,
                        const std::function<void(const NginxSetting&)>& visit);

}  // namespace scrimp::app
