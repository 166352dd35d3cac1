#include "app/balancer/htaccess_marks.h"

#include <sys/stat.h>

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
        Root& root = roots_[file.root];
        if (root.rules != text) {
            remove_marks(file.root);
            root = {text};
        }
        if (denying.empty()) mark(file, root);
        return denying;
    });
}

bool HtaccessMarks::refresh() {
    std::erase_if(roots_, [this](const auto& each) {
        const auto text =
            runtime::read_file(each.first + "/.htaccess", service::htaccess_bytes_max);
        if (text == each.second.rules) return false;
        remove_marks(each.first);
        return true;
    });
    return !roots_.empty();
}

void HtaccessMarks::clear() {
    remove_marks("");
    roots_.clear();
}

void HtaccessMarks::remove_marks(const std::string& root) const {
    std::error_code ignored;
    std::filesystem::remove_all(folder_ + root, ignored);
}

void HtaccessMarks::mark(const service::RequestedFile& file, Root& root) const {
    // The folder is usually in memory, where each directory takes about a kilobyte.
    constexpr std::size_t directories_max = 4000;
    constexpr mode_t mode = 0711;
    const std::string path = folder_ + file.root +
                             proxy::htaccess_mark_scope(file.prefix, file.is_guarded) + file.path +
                             "/";
    for (auto end = folder_.size(); end != std::string::npos && root.directories < directories_max;
         end = path.find('/', end + 1)) {
        const std::string directory = path.substr(0, end);
        if (mkdir(directory.c_str(), mode) != 0) continue;
        chmod(directory.c_str(), mode);  // The umask has excluded the proxy's user.
        ++root.directories;
    }
}

}  // namespace scrimp::app
