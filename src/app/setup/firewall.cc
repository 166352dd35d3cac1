#include "app/setup/firewall.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/replace.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

struct Firewall {
    std::string_view name;
    std::string_view lists;  ///< The command that prints its rules.
    /// It drops by default if a line has both texts of a pair.
    std::array<std::array<std::string_view, 2>, 3> drops;
    std::string_view opens;  ///< With PORT and KIND.
    std::string_view then;
};

/// The first two are front ends of the others.
constexpr std::array firewalls{
    Firewall{"ufw",
             "env LC_ALL=C ufw status verbose",
             {{{"Default:", "deny (incoming)"}, {"Default:", "reject (incoming)"}}},
             "ufw allow PORT/KIND",
             ""},
    Firewall{"firewalld",
             "firewall-cmd --list-all",
             {{{"target:", "default"}, {"target:", "DROP"}, {"target:", "REJECT"}}},
             "firewall-cmd --permanent --add-port=PORT/KIND",
             "; firewall-cmd --reload"},
    Firewall{"iptables",
             "iptables -S",
             {{{"-P INPUT", "DROP"}, {"-A INPUT -j", "DROP"}, {"-A INPUT -j", "REJECT"}}},
             "iptables -I INPUT -p KIND --dport PORT -j ACCEPT",
             "; and save the rules"},
    Firewall{"nftables",
             "nft list ruleset",
             {{{"hook input", "policy drop"}}},
             "add 'KIND dport PORT accept' to its input chain",
             ""},
};

bool drops_by_default(const Firewall& firewall, std::string_view rules) {
    while (!rules.empty()) {
        const std::string_view line = take_line(rules);
        const auto has = [line](std::string_view text) {
            return !text.empty() && line.find(text) != std::string_view::npos;
        };
        for (const auto& pair : firewall.drops) {
            if (std::ranges::all_of(pair, has)) return true;
        }
    }
    return false;
}

bool names_port(std::string rules, std::uint16_t port) {
    std::ranges::replace_if(rules, [](char c) { return !ascii::is_alphanumeric_or(".", c); }, ' ');
    rules += ' ';
    const auto has = [&](const std::string& word) {
        return rules.find(' ' + word + ' ') != std::string::npos;
    };
    return has(std::to_string(port)) || (port == 80 && has("http")) ||
           (port == 443 && has("https"));
}

}  // namespace

std::string firewall_doubt(const std::vector<FirewallPort>& ports, const AskProgram& ask) {
    for (const Firewall& firewall : firewalls) {
        std::vector<std::string> argv;
        for (std::string_view words = firewall.lists; !words.empty();) {
            argv.emplace_back(take_word(words));
        }
        const std::string rules = ask(argv).value_or("");
        if (!drops_by_default(firewall, rules)) continue;
        std::vector<std::string> blocked;
        std::string remedy;
        for (const FirewallPort& port : ports) {
            if (names_port(rules, port.number)) continue;
            blocked.push_back(std::to_string(port.number));
            for (const std::string_view kind : {"tcp", "udp"}) {
                if (kind == "udp" && !port.is_udp_too) continue;
                remedy.append(remedy.empty() ? "" : "; ").append(firewall.opens);
                replace_all(remedy, "PORT", blocked.back());
                replace_all(remedy, "KIND", kind);
            }
        }
        if (blocked.empty()) return "";
        return std::string(firewall.name) + " has no rule for port " + shortened_list(blocked) +
               ": " + remedy + std::string(firewall.then);
    }
    return "";
}

}  // namespace scrimp::app
