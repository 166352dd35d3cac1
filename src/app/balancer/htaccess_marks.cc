#include "app/balancer/htaccess_marks.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "app/config/htaccess_files.h"
#include "proxy/generator/htaccess_gate.h"
#include "runtime/host/files.h"

namespace scrimp::app {

Result<std::string> HtaccessMarks::judge(const service::RequestedFile& file) {
    return read_htaccess_files(file).map([&](const auto& files) {
        std::string denying = denying_path(files, file);
        if (files.size() != 1 || files.front().folder != "/") return denying;
        const std::string& text = files.front().text;
        if (rules_.try_emplace(file.root, text).first->second != text) {
            clear();
        } else if (denying.empty()) {
            mark(file);
        }
        return denying;
    });
}

bool HtaccessMarks::refresh() {
    const auto is_unchanged = [](const auto& each) {
        const auto text =
            runtime::read_file(each.first + "/.htaccess", service::htaccess_bytes_max);
        return text && *text == each.second;
    };
    if (!std::ranges::all_of(rules_, is_unchanged)) clear();
    return !rules_.empty();
}

void HtaccessMarks::clear() {
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
    rules_.clear();
    directories_ = 0;
}

void HtaccessMarks::mark(const service::RequestedFile& file) {
    // The folder is usually in memory, where each directory takes about a kilobyte.
    constexpr std::size_t directories_max = 4000;
    constexpr mode_t mode = 0711;
    const std::string path = folder_ + proxy::htaccess_mark_scope(file.prefix, file.is_guarded) +
                             file.root + file.path + "/";
    for (auto end = folder_.size(); end != std::string::npos && directories_ < directories_max;
         end = path.find('/', end + 1)) {
        const std::string directory = path.substr(0, end);
        if (mkdir(directory.c_str(), mode) != 0) continue;
        chmod(directory.c_str(), mode);  // The umask has excluded the proxy's user.
        ++directories_;
    }
}

}  // namespace scrimp::app
