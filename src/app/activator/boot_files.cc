#include "app/activator/boot_files.h"

#include <cstdio>
#include <filesystem>
#include <vector>

#include "app/activation/protocol.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

std::string boot_path(const std::filesystem::path& path) {
    return path.parent_path() / ("." + path.filename().string() + ".at-boot");
}

/// The files that contain upstreams. Extra files without a fixed path contain none.
std::vector<proxy::ExtraFile> replaced_files(const proxy::Generator& generator,
                                             const std::string& target, const std::string& text) {
    std::vector<proxy::ExtraFile> files;
    if (generator.extra_files != nullptr) files = generator.extra_files(text);
    std::erase_if(files, [](const proxy::ExtraFile& file) { return file.path.empty(); });
    files.push_back({.contents = text, .path = target});
    return files;
}

}  // namespace

Result<void> write_boot_files(const proxy::Generator& generator, const std::string& target,
                              const std::string& text, const std::string& generations,
                              const WriteProxyFile& write) {
    const auto store = [&write](const std::string& path, const std::string& contents) {
        if (runtime::read_file(path, contents.size()).value_or("") == contents)
            return Result<void>();
        return write(path + ".new", contents).and_then([&path] {
            return runtime::swap_file(path + ".new", path);
        });
    };
    const std::string condition = target + "\n" + generations + "\n";
    for (const proxy::ExtraFile& file : replaced_files(generator, target, text)) {
        const std::string path = boot_path(file.path);
        auto written =
            store(path, file.contents).and_then([&] { return store(path + "-for", condition); });
        if (!written) return written;
    }
    return {};
}

std::string container_note_path(const std::string& target) {
    return std::filesystem::path(boot_path(target)).replace_extension("containers");
}

bool are_boot_files_current(const proxy::Generator& generator, const std::string& target) {
    const auto text_of = [](const std::string& path) {
        return runtime::read_file(path, activation_text_bytes_max).value_or("").value_or("");
    };
    const std::string generation = generator.generation_in(text_of(target));
    return !generation.empty() &&
           text_of(boot_path(target) + "-for").find(generation) != std::string::npos;
}

Result<void> remove_boot_files(const proxy::Generator& generator, const std::string& target) {
    std::remove(container_note_path(target).c_str());
    const auto text = runtime::read_file(boot_path(target), activation_text_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (!*text) return {};
    for (const proxy::ExtraFile& file : replaced_files(generator, target, **text)) {
        const std::string path = boot_path(file.path);
        std::error_code error;
        if (!std::filesystem::exists(path, error)) continue;
        // Unlike the removal, the rename is on the disk before the next power cut.
        if (auto renamed = runtime::swap_file(path, path + ".new"); !renamed) return renamed;
        std::filesystem::remove(path + ".new", error);
        std::filesystem::remove(path + "-for", error);
    }
    return {};
}

}  // namespace scrimp::app
