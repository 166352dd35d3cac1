#include "app/activator/verifier.h"

#include <utility>

#include "proxy/generator/input_note.h"
#include "proxy/generator/verify.h"
#include "service/application/local.h"

namespace scrimp::app {
namespace {

std::set<std::string> local_paths_of(const service::RoutingTable& table) {
    std::set<std::string> paths;
    for (const service::Route& route : table.routes) {
        const service::Options& options = *route.application.options;
        if (!options.folder.empty()) paths.insert(service::local_target(options));
        if (!options.application_socket.empty()) paths.insert(options.application_socket);
    }
    return paths;
}

std::vector<std::string> certificate_files_of(const proxy::RenderOptions& options) {
    std::vector<std::string> files;
    if (!options.certificates) return files;
    const std::string encrypted = proxy::encrypted_copies_path(options.target_path) + "/";
    for (const proxy::Certificate& each : options.certificates->all()) {
        files.push_back(each.chain_path);
        if (!each.encrypted_copy.empty())
            files.push_back(std::string(encrypted).append(each.encrypted_copy).append(".pem"));
    }
    if (const std::string& list = options.certificates->list_path(); !list.empty())
        files.push_back(list);
    return files;
}

}  // namespace

TextVerifier::TextVerifier(const proxy::Generator& generator, proxy::RenderOptions options)
    : generator_(generator), options_(std::move(options)) {}

Result<NotedPaths> TextVerifier::verify(const std::string& text) {
    if (latest_ && latest_->text == text) return latest_->paths;
    latest_.reset();
    const auto input = proxy::check_rendering(generator_, text, options_);
    if (!input) return tl::unexpected(input.error());
    latest_ = Verified{text,
                       {local_paths_of(input->table), certificate_files_of(input->options),
                        !input->options.container_endpoints.empty()}};
    return latest_->paths;
}

std::set<std::string> TextVerifier::local_paths_in(std::string_view note) const {
    proxy::RenderOptions unused = options_;
    return proxy::read_input_note(note, unused)
        .map(local_paths_of)
        .value_or(std::set<std::string>());
}

void TextVerifier::forget_text() {
    latest_.reset();
}

}  // namespace scrimp::app
