// `scrimplb token`: an operator's keys, and the permits that they sign.
#include <chrono>
#include <cstdio>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/command_flags.h"
#include "app/cli/verb.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "service/admission/permit.h"
#include "text/canonical.h"
#include "text/dates.h"

namespace scrimp::app {
namespace {

constexpr const char* token_footer =
    "On each balancer, add your signing key's public key to the permit-public-keys setting. On\n"
    "the backend, store the permit in the permit setting, or save it in a file and set\n"
    "permit-file.\n"
    "Examples:\n"
    "  scrimplb token keygen --output permits.key\n"
    "  scrimplb token new --key permits.key --node 'shop-*' --domains '*.example.com' --expires "
    "90d\n";

/// Room for a key with white space around it.
constexpr std::size_t key_file_bytes_max = 1024;

struct TokenOptions {
    std::string output{};
    std::string key_path{};
    std::string node{};
    std::vector<std::string> domains{};
    std::vector<std::string> ports{};
    std::vector<std::string> cidrs{};
    Duration expires{};
    std::string permit{};
};

Result<service::PermitKey> read_key(const std::string& path) {
    const auto read = runtime::read_edited_secret(path, key_file_bytes_max);
    if (!read) return tl::unexpected(read.error());
    if (!*read) return fail(path + ": there is no such file; scrimplb token keygen makes one");
    std::string text = (**read).text();
    // A mail program may have broken the line.
    std::erase_if(text, [](char c) { return c == '\n' || c == ' '; });
    const auto key = service::parse_permit_key(text);
    if (!key) return fail(path + ": it " + key.error().message);
    return key;
}

int make_key(const TokenOptions& options) {
    const auto there = runtime::read_private_file(options.output, key_file_bytes_max);
    if (!there || *there) {
        return report_error(options.output + " already exists; name another file", exit_failed);
    }
    service::PermitKey secret;
    runtime::fill_from_kernel(std::as_writable_bytes(std::span(secret)));
    const Result<void> written =
        runtime::replace_private_file(options.output, service::permit_key_text(secret) + "\n");
    if (!written) return report_error(options.output + ": " + written.error().message, exit_failed);
    std::printf("%s\n", service::permit_key_text(service::public_key_of(secret)).c_str());
    return 0;
}

Result<service::Permit> permit_of(const TokenOptions& options) {
    service::Permit permit;
    permit.node = options.node;
    if (const Result<void> good = service::check_pattern(options.node); !good) {
        return fail("--node: " + good.error().message);
    }
    for (const std::string& domain : options.domains) {
        if (const Result<void> good = service::check_pattern(domain); !good) {
            return fail("--domains: '" + domain + "' " + good.error().message);
        }
        permit.scope.domains.push_back(lower(domain));
    }
    for (const std::string& port : options.ports) {
        const auto range =
            canonical::port_range(port).and_then(read_text).and_then(service::parse_port_range);
        if (!range) return fail("--ports: '" + port + "' " + range.error().message);
        permit.scope.ports.push_back(*range);
    }
    const Result<std::vector<Network>> networks = canonical::networks(options.cidrs);
    if (!networks) return fail("--cidrs: " + networks.error().message);
    permit.networks = *networks;
    if (options.expires > Duration())
        permit.expires = runtime::unix_seconds() + options.expires / std::chrono::seconds{1};
    return permit;
}

int make_permit(const TokenOptions& options) {
    const auto permit = permit_of(options);
    if (!permit) return report_error(permit.error().message, exit_usage);
    const auto secret = read_key(options.key_path);
    if (!secret) return report_error(secret.error().message, exit_failed);
    const auto text = service::sign_permit(*permit, *secret);
    if (!text) return report_error(text.error().message, exit_usage);
    std::printf("%s\n", text->c_str());
    return 0;
}

template <class T, class Spell>
std::string listed(const std::vector<T>& items, const char* all, Spell spell) {
    std::string text;
    for (const T& item : items) text.append(text.empty() ? "" : " ").append(spell(item));
    return text.empty() ? all : text;
}

int show_permit(const TokenOptions& options) {
    const auto permit = service::read_permit(options.permit);
    if (!permit) return report_error("the permit " + permit.error().message, exit_failed);
    const auto itself = [](const std::string& text) { return text; };
    std::printf("node     %s\n", permit->node.c_str());
    std::printf("cidrs    %s\n", listed(permit->networks, "every", [](const Network& n) {
                                     return n.text();
                                 }).c_str());
    std::printf("domains  %s\n", listed(permit->scope.domains, "every", itself).c_str());
    std::printf("ports    %s\n",
                listed(permit->scope.ports, "every", service::port_range_text).c_str());
    std::printf("expires  %s\n", permit->expires ? rfc3339(*permit->expires).c_str() : "never");
    std::printf("The signature is not checked here: each balancer verifies it with its keys.\n");
    return 0;
}

}  // namespace

void add_token_verbs(CLI::App& cli, Verbs& verbs) {
    auto options = std::make_shared<TokenOptions>();
    CLI::App* const token =
        cli.add_subcommand("token", "Create permits that limit which domains a node may announce");
    token->require_subcommand(1);
    token->footer(token_footer);

    CLI::App* const keygen =
        token->add_subcommand("keygen", "Generate a signing key, and print its public key");
    keygen->add_option("--output", options->output, "The file to write the secret key to")
        ->type_name("FILE")
        ->required();
    verbs.push_back({keygen, [options] { return make_key(*options); }});

    CLI::App* const made = token->add_subcommand("new", "Sign a permit and print it");
    made->add_option("--key", options->key_path, "The secret signing key")
        ->type_name("FILE")
        ->required();
    made->add_option("--node", options->node, "A pattern of node names, such as 'shop-*'")
        ->type_name("PATTERN")
        ->required();
    made->add_option("--domains", options->domains,
                     "Domain patterns, separated by commas (default: all)")
        ->type_name("PATTERN,...")
        ->delimiter(',');
    made->add_option("--ports", options->ports,
                     "Ports and ranges, such as 8000-8999 (default: all)")
        ->type_name("PORT,...")
        ->delimiter(',');
    made->add_option("--cidrs", options->cidrs, "The nodes' networks (default: all)")
        ->type_name("CIDR,...")
        ->delimiter(',');
    add_duration(*made, "--expires",
                 "The permit's lifetime, such as 90d or 12h (default: unlimited)", options->expires,
                 std::chrono::days{36'500});
    verbs.push_back({made, [options] { return make_permit(*options); }});

    CLI::App* const shown =
        token->add_subcommand("show", "Show what a permit allows, without verifying its signature");
    shown->add_option("permit", options->permit, "A permit")->type_name("PERMIT")->required();
    verbs.push_back({shown, [options] { return show_permit(*options); }});
}

}  // namespace scrimp::app
