#include "app/config/sections.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "app/config/fields.h"
#include "app/config/rows.h"
#include "runtime/http/server.h"
#include "service/admission/permit.h"

namespace scrimp::app {
namespace {

constexpr const char* socket_name = "challenges.sock";

void read_challenge_nodes(const Setting& key, LoadBalancerConfig& to) {
    const auto& nodes = to.challenges.nodes = key.fields.texts(key.spec.name);
    if (!nodes) return;
    if (nodes->size() > service::scope_entries_max) {
        key.refuse("has more than " + std::to_string(service::scope_entries_max) + " entries");
    }
    for (const std::string& node : *nodes) {
        const Result<void> checked = service::check_pattern(node);
        if (!checked) key.refuse("'" + node + "' " + checked.error().message);
    }
}

void read_challenge_socket(const Setting& key, LoadBalancerConfig& to) {
    std::string& socket = to.challenges.socket;
    key.into(socket);
    if (socket.size() > runtime::socket_path_bytes_max || !is_plain_path(socket)) {
        key.refuse("must have at most " + std::to_string(runtime::socket_path_bytes_max) +
                   " bytes, letters, digits and /._-+@,=~ only, because the path is written into "
                   "the proxy configuration");
    }
}

constexpr auto acme_table = std::to_array<BalancerRow>({
    {"challenges", takes::list(takes::text, service::scope_entries_max),
     in_words("`[\"*\"]`; none with `admission` or `require-permit`"), Shown::All, Needs::Restart,
     "name patterns of the nodes that may [publish ACME "
     "challenges](certificates.md#restrict-acme-challenges)",
     read_challenge_nodes},
    {"challenge-socket", takes::path, in_words("`challenges.sock` beside the admin socket"),
     Shown::All, Needs::Restart, "the socket from which the proxy fetches ACME challenge responses",
     read_challenge_socket},
});

}  // namespace

std::span<const BalancerRow> acme_rows() {
    return acme_table;
}

/// nginx ends the path at a colon, HAProxy at a space; a dollar begins a variable.
bool is_plain_path(std::string_view path) {
    return std::ranges::all_of(path, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               std::string_view("/._-+@,=~").find(c) != std::string_view::npos;
    });
}

service::ChallengePolicy challenge_policy(const ChallengeSettings& given,
                                          const service::AdmissionConfig& admission) {
    if (given.nodes) return {*given.nodes, given.answers_own};
    const bool restricted = !admission.rules.empty() || admission.require_permit;
    return {restricted ? std::vector<std::string>() : std::vector<std::string>{"*"},
            given.answers_own};
}

std::string challenge_socket_of(const ChallengeSettings& given,
                                const service::AdmissionConfig& admission,
                                const std::string& admin_socket) {
    if (challenge_policy(given, admission).nodes.empty() && !given.answers_own) return "";
    return challenge_socket_path(given, admin_socket);
}

std::string challenge_socket_path(const ChallengeSettings& given, const std::string& admin_socket) {
    std::filesystem::path path = given.socket;
    if (path.empty()) {
        if (admin_socket.empty()) return "";
        path = std::filesystem::path(admin_socket).parent_path() / socket_name;
    }
    std::error_code ignored;
    const std::string absolute = std::filesystem::absolute(path, ignored).string();
    const bool fits = absolute.size() <= runtime::socket_path_bytes_max && is_plain_path(absolute);
    return fits ? absolute : "";
}

}  // namespace scrimp::app
