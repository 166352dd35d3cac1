#include "problems/container_fixes.h"

#include <array>
#include <string_view>
#include <utility>
#include "base/ascii.h"

namespace scrimp::problems {
namespace {

constexpr std::string_view container_restart = "docker compose restart scrimplb";

/// Each of these is followed by one of our units.
constexpr auto unit_commands = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"systemctl start ", container_restart},
    {"systemctl restart ", container_restart},
    {"systemctl enable --now ", container_restart},
    {"systemctl stop ", "docker compose stop scrimplb"},
    {"systemctl status ", "docker compose ps scrimplb"},
    {"journalctl -u ", "docker compose logs scrimplb"},
});

constexpr auto other_commands = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"sudo scrimplb", "scrimplb"},
    {"start it (with systemd", "start it (on the host"},
    {"Turn it on as root with", "Turn it on as root on the host with"},
    // The hash table must grow too. At boot, both settings are skipped unless the module is loaded.
    {"systemctl start scrimplb-conntrack`",
     "sed -i 'p;s/_max=/_buckets=/' /etc/sysctl.d/zz-conntrack.conf && "
     "echo nf_conntrack >/etc/modules-load.d/conntrack.conf && sysctl --system` on the host"},
    {"sudo usermod -aG scrimplb $USER",
     "scrimplb set admin-listen 127.0.0.1:9990 && docker compose exec scrimplb cat "
     "/data/state/admin-token"},
    {"9990:/run/scrimplb/admin.sock", "9990:127.0.0.1:9990"},
});

void replace_phrase(std::string& text, std::string_view phrase, std::string_view replacement) {
    for (auto at = text.find(phrase); at != std::string::npos; at = text.find(phrase, at + 1)) {
        const char next = text[at + phrase.size()];
        if (!ascii::is_alphanumeric_or("-", next)) text.replace(at, phrase.size(), replacement);
    }
}

}  // namespace

std::string with_container_commands(std::string text, const std::vector<std::string>& units) {
    if (text.find("docker compose") != std::string::npos) return text;
    for (const auto& [command, replacement] : unit_commands) {
        for (const std::string& unit : units) {
            for (const char* const type : {".socket", ""})
                replace_phrase(text, std::string(command).append(unit).append(type), replacement);
        }
    }
    for (const auto& [command, replacement] : other_commands)
        replace_phrase(text, command, replacement);
    return text;
}

}  // namespace scrimp::problems
