#include "app/balancer/logrotate_rules.h"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <string_view>

#include "base/lines.h"
#include "runtime/host/files.h"

namespace scrimp::app {

std::string read_logrotate_rules() {
    constexpr std::size_t file_bytes_max = 1 << 20;
    std::error_code error;
    if (!std::filesystem::exists("/usr/sbin/logrotate", error)) return "";
    const auto text_of_file = [](const std::string& path) {
        return runtime::read_file(path, file_bytes_max).value_or("").value_or("") + "\n";
    };
    std::string rules = text_of_file("/etc/logrotate.conf");
    for (std::filesystem::directory_iterator file("/etc/logrotate.d", error), end; file != end;
         file.increment(error))
        rules += text_of_file(file->path());
    return rules;
}

bool logrotate_covers(const std::string& rules, const std::string& log) {
    for (std::string_view rest = rules; !rest.empty();) {
        std::string_view line = take_until(rest, '\n');
        line = line.substr(0, line.find('#'));
        while (!line.empty()) {
            const std::string word(line.substr(0, line.find_first_of(" \t\r\"'{")));
            if (fnmatch(word.c_str(), log.c_str(), FNM_PATHNAME) == 0) return true;
            line.remove_prefix(std::min(word.size() + 1, line.size()));
        }
    }
    return false;
}

}  // namespace scrimp::app
