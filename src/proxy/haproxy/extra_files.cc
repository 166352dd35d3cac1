#include "proxy/haproxy/extra_files.h"

#include "base/lines.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view file_mark = "# The file ";
constexpr std::string_view line_mark = "#| ";

}  // namespace

std::string write_haproxy_file(Text& text, const RenderOptions& options,
                               std::string_view contents) {
    std::string path = extra_file_path(options.target_path, contents);
    text.line(std::string(file_mark) + path);
    while (!contents.empty()) text.line(std::string(line_mark).append(take_line(contents)));
    return path;
}

std::vector<ExtraFile> haproxy_extra_files(std::string_view text) {
    std::vector<ExtraFile> files;
    while (!text.empty()) {
        std::string_view line = take_line(text);
        if (line.starts_with(file_mark)) files.push_back({.contents = "", .is_checked = true});
        if (!files.empty() && skip(line, line_mark))
            files.back().contents.append(line).append("\n");
    }
    return files;
}

}  // namespace scrimp::proxy
