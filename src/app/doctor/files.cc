// Checks files and directories with the privileges of the user that the node runs as.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>

#include "admin/doctor/checks.h"
#include "app/certificates/pair.h"
#include "app/cluster/public_members.h"
#include "app/doctor/doctor.h"
#include "base/endpoint.h"
#include "providers/providers.h"
#include "runtime/host/files.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

/// A chain of four certificates with RSA keys of 4096 bits has 9 kB.
constexpr std::size_t pem_bytes_max = std::size_t{64} * 1024;

/// `is_made`: the node creates the directory itself, so a missing one is judged by its parent.
admin::FolderFacts folder_facts(const DoctorContext& context, std::string path, bool is_made) {
    const runtime::ScopedUser scoped_user(context.user);
    admin::FolderFacts facts{.path = std::move(path), .user = context.user.name};
    if (facts.path.empty()) return facts;
    std::string tried = facts.path;
    if (is_made && !runtime::may_access(tried, F_OK)) {
        tried = std::filesystem::path(tried).parent_path().string();
    }
    facts.exists = runtime::may_access(tried, F_OK);
    facts.is_writable = runtime::may_access(tried, W_OK | X_OK);
    return facts;
}

std::string folder_of(const std::string& path) {
    const std::string folder = std::filesystem::path(path).parent_path().string();
    return folder.empty() ? "." : folder;
}

/// Returns a public address at which the gossip port may be reachable: the announced one, or one of
/// this host that the node listens on. Empty: none.
std::string public_address(const DoctorContext& context) {
    const Config& config = *context.config;
    std::vector<Endpoint> addresses{config.bind, config.advertise.value_or(config.bind)};
    if (const auto own = parse_endpoint(context.node_address)) addresses.push_back(*own);
    if (config.bind.is_unspecified()) {
        const auto found = providers::enumerate_network();
        for (const auto& each : found.value_or(std::vector<providers::InterfaceAddress>())) {
            if (each.up && each.global) addresses.push_back(each.address);
        }
    }
    const std::vector<Network> internal = private_networks();
    const auto found = std::ranges::find_if(addresses, [&internal](const Endpoint& each) {
        return !each.is_unspecified() && !is_allowed(each, internal);
    });
    return found == addresses.end() ? "" : found->ip_text();
}

admin::KeyringFacts keyring_facts(const DoctorContext& context) {
    const runtime::ScopedUser scoped_user(context.user);
    const Config& config = *context.config;
    admin::KeyringFacts facts{.path = config.keyring_file, .fault = context.keyring_fault};
    if (facts.path.empty()) {
        facts.public_address = public_address(context);
        facts.refuses_public_members = config.load_balancer && !accepts_public_members(config);
        for (const Network& each : config.gossip.allowed_networks) {
            facts.allowed_networks.push_back(each.text());
        }
        return facts;
    }
    if (!facts.fault.empty()) return facts;
    const auto keys = read_keyring(facts.path);
    if (keys) {
        facts.keys = keys_text(*keys);
    } else {
        facts.fault = keys.error().message;
    }
    return facts;
}

/// Whether the file exists, or may exist, and this user cannot read it; the proxy possibly can.
bool is_closed_to_us(const std::string& path) {
    return !runtime::may_access(path, R_OK) && geteuid() != 0 &&
           (runtime::may_access(path, F_OK) || !runtime::may_access(folder_of(path), X_OK));
}

void read_certificate_facts(admin::CertificateFacts& facts) {
    const auto chain = runtime::read_file(facts.chain_path, pem_bytes_max);
    const auto key = runtime::read_secret(facts.key_path, pem_bytes_max);
    for (const std::string& path : {facts.chain_path, facts.key_path}) {
        if (!is_closed_to_us(path)) continue;
        facts.is_hidden = true;
        facts.fault = "you may not read " + path;
        return;
    }
    if (!chain || !*chain) {
        facts.fault = chain ? facts.chain_path + " is not there" : chain.error().message;
        return;
    }
    if (!key || !*key) {
        facts.fault = key ? facts.key_path + " is not there" : key.error().message;
        return;
    }
    const auto read = read_pair(**chain, (*key)->text());
    if (!read) {
        facts.fault = facts.chain_path + " " + read.error().message;
        return;
    }
    facts.not_after = read->not_after;
    facts.not_before = read->not_before;
    facts.missing_issuer = read->missing_issuer;
    for (const service::Domain& domain : read->domains) facts.domains.push_back(domain.text());
}

/// nginx and HAProxy read the key as root. Their configuration check runs as the node's user,
/// unless scrimplb-activate runs it.
admin::CertificateFacts certificate_facts(const DoctorContext& context) {
    const LoadBalancerConfig& given = context.config->load_balancer_config;
    admin::CertificateFacts facts{.chain_path = given.render.tls_chain_path,
                                  .key_path = given.render.tls_key_path,
                                  .now = runtime::unix_seconds()};
    read_certificate_facts(facts);
    if (!facts.fault.empty() || !given.rollout.activation_socket.empty()) return facts;
    const runtime::ScopedUser scoped_user(context.user);
    if (!runtime::may_access(facts.key_path, R_OK)) {
        facts.fault = context.user.name + " (the node's user) may not read " + facts.key_path +
                      ", and so cannot check a configuration that names it";
    }
    return facts;
}

admin::Diagnosis target_diagnosis(const DoctorContext& context) {
    const LoadBalancerConfig& given = context.config->load_balancer_config;
    const std::string& socket = given.rollout.activation_socket;
    if (socket.empty()) {
        return admin::judge_folder(
            "target", folder_facts(context, folder_of(given.generator_target), false), "");
    }
    const runtime::ScopedUser scoped_user(context.user);
    return admin::judge_helper({.socket = socket,
                                .user = context.user.name,
                                .exists = runtime::may_access(socket, F_OK),
                                .may_ask = runtime::may_access(socket, W_OK)});
}

}  // namespace

admin::Diagnoses examine_files(const DoctorContext& context) {
    const Config& config = *context.config;
    admin::Diagnoses found = {
        admin::judge_folder("state-dir", folder_facts(context, config.state_dir, true),
                            "there is no state-dir: after a restart the node can find the cluster "
                            "only through the seeds"),
        admin::judge_keyring(keyring_facts(context))};
    if (!context.has_target()) return found;
    found.push_back(target_diagnosis(context));
    const LoadBalancerConfig& given = config.load_balancer_config;
    const bool has_others =
        given.render.automatic_https || !given.tls.certificate_directory.empty();
    if (has_others && given.render.tls_chain_path == default_chain_path) return found;
    found.push_back(admin::judge_certificate(certificate_facts(context)));
    return found;
}

}  // namespace scrimp::app
