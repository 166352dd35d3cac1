#include "app/config/private_paths.h"

#include <filesystem>
#include <initializer_list>
#include <string>
#include <system_error>
#include <vector>

#include "app/config/layout.h"
#include "base/sorted.h"

namespace scrimp::app {
namespace {

void add_both_spellings(std::vector<std::string>& list, std::initializer_list<std::string> paths) {
    for (const std::string& path : paths) {
        if (path.empty()) continue;
        std::error_code error;
        const std::filesystem::path written = std::filesystem::absolute(path, error);
        if (error) continue;
        list.push_back(written.lexically_normal().string());
        const std::filesystem::path resolved = std::filesystem::weakly_canonical(written, error);
        if (!error) list.push_back(resolved.string());
    }
    for (std::string& path : list) {
        if (path.size() > 1 && path.ends_with('/')) path.pop_back();
    }
    sort_and_deduplicate(list);
}

void add_missing_paths(std::vector<std::string>& list, const std::vector<std::string>& paths) {
    list.insert(list.end(), paths.begin(), paths.end());
    sort_and_deduplicate(list);
}

}  // namespace

void add_private_paths(Config& config) {
    LoadBalancerConfig& balancer = config.load_balancer_config;
    // Password files and copies of keys are beside generator-target or in state-dir.
    add_both_spellings(
        balancer.policy.private_paths,
        {config.path, config.state_dir, config.application_directory, config.keyring_file,
         config.admin_token_file, balancer.generator_target, balancer.stream_target,
         balancer.render.tls_key_path, balancer.render.access_log_path,
         "/etc/" + balancer.generator, "/var/log/" + balancer.generator});
    add_both_spellings(balancer.policy.private_directories,
                       {packaged::folder, packaged::state, packaged::folder_for(balancer.generator),
                        balancer.tls.certificate_directory, "/proc"});
}

void keep_private_paths(service::RoutingPolicy& policy, const service::RoutingPolicy& earlier) {
    add_missing_paths(policy.private_paths, earlier.private_paths);
    add_missing_paths(policy.private_directories, earlier.private_directories);
}

}  // namespace scrimp::app
