#include "app/engines/nginx/config.h"

#include <fnmatch.h>
#include <glob.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "proxy/nginx/stream.h"

namespace scrimp::app {
namespace {

bool is_space(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

struct Word {
    std::size_t begin = 0;
    std::string text;
};

class Reader {
  public:
    explicit Reader(std::string_view text) : text_(text) {}

    /// Without names, all. `terminator` is ';' for simple directives, and '{' for blocks.
    std::vector<NginxDirective> directives(std::span<const std::string_view> names,
                                           char terminator = ';') {
        std::vector<NginxDirective> found;
        std::vector<Word> words;  // Of the current directive; only its name unless it is wanted.
        bool is_wanted = false;
        std::vector<std::string> blocks;
        std::vector<std::size_t> begins{0};
        while (skip_to_word()) {
            const char c = text_[at_];
            if (c == ';' || c == '{' || c == '}') {
                ++at_;
                if (c == terminator && is_wanted) {
                    NginxDirective directive{words[0].text, words[0].begin, at_, {},
                                             blocks,        begins.back()};
                    for (std::size_t i = 1; i < words.size(); ++i) {
                        directive.parameters.push_back(std::move(words[i].text));
                    }
                    found.push_back(std::move(directive));
                }
                if (c == '{' && !words.empty() && words[0].text.ends_with("_by_lua_block")) {
                    skip_lua();
                } else if (c == '{') {
                    blocks.push_back(words.empty() ? std::string() : words[0].text);
                }
                if (c == '}' && !blocks.empty()) blocks.pop_back();
                begins.resize(blocks.size() + 1, at_);
                words.clear();
                is_wanted = false;
            } else if (words.empty()) {
                words.push_back(word());
                is_wanted = names.empty() || std::ranges::count(names, words[0].text) > 0;
            } else if (is_wanted) {
                words.push_back(word());
            } else {
                (void)take_raw_word();
            }
        }
        return found;
    }

  private:
    bool skip_to_word() {
        while (at_ < text_.size()) {
            if (is_space(text_[at_])) {
                ++at_;
            } else if (text_[at_] == '#') {
                at_ = std::min(text_.find('\n', at_), text_.size());
            } else {
                return true;
            }
        }
        return false;
    }

    Word word() {
        Word word{at_, {}};
        std::string_view raw = take_raw_word();
        for (std::size_t mark = 0; (mark = raw.find('\\')) < raw.size() && mark + 1 < raw.size();) {
            word.text.append(raw.substr(0, mark));
            unescape(raw[mark + 1], word.text);
            raw.remove_prefix(mark + 2);
        }
        word.text.append(raw);
        return word;
    }

    /// Returns the word without its quotes, but with its escape sequences.
    std::string_view take_raw_word() {
        const char quote = text_[at_] == '"' || text_[at_] == '\'' ? text_[at_] : '\0';
        if (quote != '\0') ++at_;
        const std::size_t begin = at_;
        while (at_ < text_.size()) {
            const char c = text_[at_];
            if (quote != '\0' ? c == quote : ends_word(c)) break;
            at_ += c == '\\' && at_ + 1 < text_.size() ? 2U : 1U;
        }
        const std::string_view raw = text_.substr(begin, at_ - begin);
        if (quote != '\0' && at_ < text_.size()) ++at_;
        return raw;
    }

    [[nodiscard]] bool ends_word(char c) const {
        if (c == '{') return at_ == 0 || text_[at_ - 1] != '$';  // ${name} is part of a word.
        return is_space(c) || c == ';';
    }

    /// `c` follows a backslash.
    static void unescape(char c, std::string& out) {
        switch (c) {
            case '"':
            case '\'':
            case '\\':
                out += c;
                break;
            case 't':
                out += '\t';
                break;
            case 'r':
                out += '\r';
                break;
            case 'n':
                out += '\n';
                break;
            default:
                out += '\\';
                out += c;
        }
    }

    /// Moves behind the brace that closes the current Lua block.
    void skip_lua() {
        for (std::size_t depth = 1; at_ < text_.size() && depth > 0;) {
            const std::string_view rest = text_.substr(at_);
            const char c = rest.front();
            if (rest.starts_with("--[[")) {
                skip_behind("]]");
            } else if (rest.starts_with("--")) {
                skip_behind("\n");
            } else if (c == '"' || c == '\'') {
                skip_lua_string(c);
            } else {
                if (c == '{') ++depth;
                if (c == '}') --depth;
                ++at_;
            }
        }
    }

    void skip_behind(std::string_view mark) {
        const auto found = text_.find(mark, at_);
        at_ = found == std::string_view::npos ? text_.size() : found + mark.size();
    }

    void skip_lua_string(char quote) {
        ++at_;
        while (at_ < text_.size() && text_[at_] != quote) at_ += text_[at_] == '\\' ? 2u : 1u;
        at_ = std::min(at_ + 1, text_.size());
    }

    std::string_view text_;
    std::size_t at_ = 0;
};

}  // namespace

std::vector<NginxDirective> find_nginx_directives(std::string_view text, std::string_view name) {
    return find_nginx_directives(text, std::span(&name, 1));
}

std::vector<NginxDirective> find_nginx_directives(std::string_view text,
                                                  std::span<const std::string_view> names) {
    return Reader(text).directives(names);
}

std::vector<NginxDirective> find_nginx_directives(std::string_view text) {
    return Reader(text).directives({});
}

std::optional<std::size_t> find_nginx_block(std::string_view text, std::string_view name) {
    const std::vector<NginxDirective> blocks = Reader(text).directives(std::span(&name, 1), '{');
    return blocks.empty() ? std::nullopt : std::optional(blocks.front().end);
}

std::string quote_nginx_include(std::string_view path) {
    std::string quoted = "\"";
    for (const char c : path) {
        if (c == '"' || c == '\\' || c == '*' || c == '?' || c == '[') quoted += '\\';
        quoted += c;
    }
    return quoted + "\"";
}

namespace {

namespace fs = std::filesystem;

/// The kernel's own limit for following symbolic links.
constexpr int links_max = 40;

std::vector<fs::path> expand(const std::string& pattern) {
    std::vector<fs::path> files;
    glob_t found{};
    if (glob(pattern.c_str(), 0, nullptr, &found) == 0) {
        files.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
    }
    globfree(&found);
    return files;
}

/// Notes only the first default server of each file, which leads the operator to the others.
void note_default_server(const fs::path& file, const std::string& text,
                         const std::vector<std::uint16_t>& ports, NginxSurvey& survey) {
    for (const NginxDirective& listen : find_nginx_directives(text, "listen")) {
        const auto& said = listen.parameters;
        const bool is_default = std::ranges::find(said, "default_server") != said.end() ||
                                std::ranges::find(said, "default") != said.end();
        if (!is_default || std::ranges::find(ports, listened_port(said[0])) == ports.end())
            continue;
        survey.default_servers.push_back(file.string() + " (listen " + said[0] +
                                         " default_server)");
        return;
    }
}

/// Collects the facts of one file. The caller follows its includes.
void note(const fs::path& file, const std::string& text, const std::vector<std::uint16_t>& ports,
          NginxSurvey& survey) {
    note_default_server(file, text, ports, survey);
    if (find_nginx_block(text, "stream")) survey.stream_block_file = file;
    survey.bounds_old_workers = survey.bounds_old_workers ||
                                !find_nginx_directives(text, "worker_shutdown_timeout").empty();
    for (const NginxDirective& module : find_nginx_directives(text, "load_module")) {
        const bool is_stream =
            !module.parameters.empty() && module.parameters[0].ends_with("ngx_stream_module.so");
        survey.loads_stream = survey.loads_stream || is_stream;
    }
}

}  // namespace

std::uint16_t listened_port(const std::string& address) {
    if (address.starts_with("unix:")) return 0;
    const std::size_t colon = address.rfind(':');
    const bool has_port = colon != std::string::npos && !address.ends_with(']');
    const auto port = parse_port(has_port ? address.substr(colon + 1) : address);
    return port ? *port : std::uint16_t{80};
}

fs::path full_path(const fs::path& path) {
    std::error_code error;
    const fs::path full = fs::absolute(path, error);
    return error ? path : full;
}

fs::path directory_entry(const fs::path& path) {
    std::error_code ignored;
    const fs::path directory = fs::weakly_canonical(full_path(path).parent_path(), ignored);
    return directory / path.filename();
}

Result<std::string> read_nginx_file(const fs::path& path) {
    std::error_code error;
    (void)fs::file_size(path, error);  // Also fails for anything that is not a regular file.
    if (error) return fail("cannot read " + path.string() + ": " + error.message());
    std::ifstream in(path, std::ios::binary);
    if (!in) return fail("cannot read " + path.string() + ": " + std::strerror(errno));
    std::ostringstream text;
    text << in.rdbuf();
    return std::move(text).str();
}

NginxIncludes::NginxIncludes(Path directory, const std::string& target)
    : directory_(std::move(directory)),
      targets_({directory_entry(target), directory_entry(proxy::nginx_main_block_path(target))}) {}

void NginxIncludes::add_target(const std::string& target) {
    targets_.push_back(directory_entry(target));
}

std::vector<fs::path> NginxIncludes::files_of(const std::string& pattern) const {
    const std::string full = (directory_ / pattern).string();
    if (full.find_first_of("*?[") == std::string::npos) return {full};
    std::vector<Path> files = expand(full);
    const auto slash = full.rfind('/');
    const std::string name = full.substr(slash + 1);
    for (const Path& target : targets_) {
        if (fnmatch(name.c_str(), target.filename().c_str(), FNM_PERIOD) != 0) continue;
        for (const Path& directory : expand(full.substr(0, slash))) {
            const Path would_be = directory / target.filename();
            if (directory_entry(would_be) == target) files.push_back(would_be);
        }
    }
    std::sort(files.begin(), files.end(),
              [](const Path& a, const Path& b) { return a.native() < b.native(); });
    files.erase(std::unique(files.begin(), files.end()), files.end());
    return files;
}

std::optional<std::size_t> NginxIncludes::target_behind(Path path) const {
    for (int i = 0; i < links_max; ++i) {
        const Path entry = directory_entry(path);
        const auto found = std::ranges::find(targets_, entry);
        if (found != targets_.end()) return static_cast<std::size_t>(found - targets_.begin());
        std::error_code error;
        const Path link = fs::read_symlink(entry, error);
        if (error) break;
        path = entry.parent_path() / link;
    }
    return std::nullopt;
}

Result<std::set<std::size_t>> visit_nginx_files(
    const std::string& main, const NginxIncludes& includes,
    const std::function<void(const fs::path&, const std::string&)>& visit) {
    const fs::path first = full_path(main);
    std::vector<fs::path> to_read = {first};
    std::set<fs::path> seen;
    std::set<std::size_t> targets;
    while (!to_read.empty()) {
        const fs::path file = std::move(to_read.back());
        to_read.pop_back();
        if (const auto found = includes.target_behind(file)) {
            targets.insert(*found);
            continue;
        }
        if (seen.size() >= nginx_files_max || !seen.insert(directory_entry(file)).second) continue;
        std::error_code no_size;
        const bool too_large = fs::file_size(file, no_size) > nginx_file_bytes_max && !no_size;
        const Result<std::string> text =
            too_large ? Result<std::string>(fail(file.string() + " is too large"))
                      : read_nginx_file(file);
        if (!text && file == first) return tl::unexpected(text.error());
        if (!text) continue;
        visit(file, *text);
        for (const NginxDirective& include : find_nginx_directives(*text, "include")) {
            if (include.parameters.size() != 1) continue;
            for (fs::path& path : includes.files_of(include.parameters[0])) {
                to_read.push_back(std::move(path));
            }
        }
    }
    return targets;
}

Result<NginxSurvey> survey_nginx(const std::string& main, const std::string& target,
                                 const std::string& stream_target,
                                 const std::vector<std::uint16_t>& ports) {
    NginxIncludes includes(full_path(main).parent_path(), target);
    if (!stream_target.empty()) includes.add_target(stream_target);
    NginxSurvey survey;
    const auto targets = visit_nginx_files(
        main, includes,
        [&](const fs::path& file, const std::string& text) { note(file, text, ports, survey); });
    if (!targets) return tl::unexpected(targets.error());
    survey.reads_target = targets->contains(NginxIncludes::http_target);
    survey.reads_main_block_target = targets->contains(NginxIncludes::main_block_target);
    survey.reads_stream_target = targets->contains(NginxIncludes::stream_target);
    std::ranges::sort(survey.default_servers);
    return survey;
}

namespace {

namespace fs = std::filesystem;

class Visitor {
  public:
    Visitor(const NginxIncludes& includes, std::span<const std::string_view> names,
            const std::function<void(const NginxSetting&)>& visit)
        : includes_(includes), names_(names.begin(), names.end()), visit_(visit) {
        names_.emplace_back("include");
    }

    /// `block` is the one in which the file is included; empty for the main file.
    void read(const fs::path& file, const std::string& block) {
        if (includes_.target_behind(file) || seen_.size() >= nginx_files_max) return;
        if (!seen_.emplace(directory_entry(file), block).second) return;
        std::error_code error;
        if (fs::file_size(file, error) > nginx_file_bytes_max || error) return;
        const Result<std::string> text = read_nginx_file(file);
        if (!text) return;
        for (const NginxDirective& each : find_nginx_directives(*text, names_)) {
            if (each.blocks.size() + (block.empty() ? 0 : 1) > 1) continue;
            const std::string& within = each.blocks.empty() ? block : each.blocks.front();
            if (each.name == "include") {
                follow(each, within);
            } else {
                visit_({.file = file, .text = *text, .block = within, .directive = each});
            }
        }
    }

  private:
    void follow(const NginxDirective& include, const std::string& block) {
        if (include.parameters.size() != 1) return;
        for (const fs::path& path : includes_.files_of(include.parameters[0])) read(path, block);
    }

    const NginxIncludes& includes_;
    std::vector<std::string_view> names_;
    const std::function<void(const NginxSetting&)>& visit_;
    std::set<std::pair<fs::path, std::string>> seen_;
};

}  // namespace

void visit_nginx_blocks(const std::string& main, const NginxIncludes& includes,
                        std::span<const std::string_view> names,
                        const std::function<void(const NginxSetting&)>& visit) {
    Visitor(includes, names, visit).read(full_path(main), "");
}

}  // namespace scrimp::app
