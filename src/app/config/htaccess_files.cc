#include "app/config/htaccess_files.h"

#include <unistd.h>

#include <utility>

#include "runtime/host/files.h"

namespace scrimp::app {

Result<std::vector<service::Htaccess>> read_htaccess_files(
    const service::RequestedFile& requested) {
    const std::string& path = requested.path;
    std::vector<service::Htaccess> files;
    for (auto slash = path.find('/'); slash != std::string::npos;
         slash = path.find('/', slash + 1)) {
        const std::string folder = path.substr(0, slash + 1);
        auto text =
            runtime::read_file(requested.root + folder + ".htaccess", service::htaccess_bytes_max);
        if (!text) return tl::unexpected(text.error());
        if (*text) files.push_back({folder, **std::move(text)});
    }
    // A sandbox makes a folder look empty.
    if (access((requested.root + path).c_str(), F_OK) != 0)
        return fail("cannot see the files in " + requested.root);
    return files;
}

std::string denying_path(const std::vector<service::Htaccess>& files,
                         const service::RequestedFile& requested) {
    const service::Htaccess* const denying = service::denying_htaccess(files, requested);
    return denying == nullptr ? "" : requested.root + denying->folder + ".htaccess";
}

}  // namespace scrimp::app
