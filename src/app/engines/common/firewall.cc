#include "app/engines/common/firewall.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string_view>

#include <fmt/format.h>

#include "admin/reach/ban_rules.h"
#include "admin/reach/closed_ports.h"
#include "base/ascii.h"
#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"
#include "service/tunnel/addresses.h"
#include "service/tunnel/rules.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

struct Firewall {
    std::string_view name;
    std::string_view lists;  ///< The command that prints its rules.
    /// It drops by default if a line has both texts of a pair.
    std::array<std::array<std::string_view, 2>, 3> drops;
    std::string_view opens;      ///< With PORT and KIND.
    std::string_view opens_for;  ///< Also with ADDRESS, VERSION (4 or 6) and SIX (6 or nothing).
    std::string_view opens_on;   ///< With INTERFACE.
    std::string_view then;
};

/// The first two are front ends of the others.
constexpr std::array firewalls{
    Firewall{"ufw",
             "env LC_ALL=C ufw status verbose",
             {{{"Default:", "deny (incoming)"}, {"Default:", "reject (incoming)"}}},
             "ufw allow PORT/KIND",
             "ufw allow from ADDRESS to any port PORT proto KIND",
             "ufw allow in on INTERFACE",
             ""},
    Firewall{"firewalld",
             "firewall-cmd --list-all",
             {{{"target:", "default"}, {"target:", "DROP"}, {"target:", "REJECT"}}},
             "firewall-cmd --permanent --add-port=PORT/KIND",
             "firewall-cmd --permanent --add-rich-rule='rule family=ipvVERSION source "
             "address=ADDRESS port port=PORT protocol=KIND accept'",
             "firewall-cmd --permanent --zone=trusted --add-interface=INTERFACE",
             ""},
    Firewall{"iptables",
             "iptables -S",
             {{{"-P INPUT", "DROP"}, {"-A INPUT -j", "DROP"}, {"-A INPUT -j", "REJECT"}}},
             "iptables -I INPUT -p KIND --dport PORT -j ACCEPT",
             "ipSIXtables -I INPUT -s ADDRESS -p KIND --dport PORT -j ACCEPT",
             "iptables -I INPUT -i INTERFACE -j ACCEPT",
             "; and save the rules"},
    Firewall{"nftables",
             "nft list ruleset",
             {{{"hook input", "policy drop"}}},
             "add 'KIND dport PORT accept' to its input chain",
             "add 'ipSIX saddr ADDRESS KIND dport PORT accept' to its input chain",
             "add 'iifname INTERFACE accept' to its input chain",
             ""},
};

/// `firewall-cmd --reload` would discard the rules that are not permanent, so the command is
/// repeated for the running firewall instead.
std::string with_runtime_rule(std::string command) {
    if (!command.starts_with("firewall-cmd")) return command;
    std::string runtime = command;
    replace_all(runtime, " --permanent", "");
    return command + "; " + runtime;
}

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

struct ActiveFirewall {
    const Firewall& kind;
    std::string rules;
};

/// Removes the nftables tables whose heading begins with `heading`.
void erase_tables(std::string& rules, const std::string& heading) {
    for (std::size_t begin = 0; (begin = rules.find(heading, begin)) != std::string::npos;)
        rules.erase(begin, rules.find("\n}", begin) - begin);
}

/// Our tables name ports and the tunnel's interface, but do not open them in another table.
std::string without_own_tables(std::string rules) {
    for (const char* const name : {service::tunnel_table_name, service::fallback_table_name})
        erase_tables(rules, fmt::format("table ip {} {{", name));
    for (const char* const name : {admin::closed_ports_table, admin::ban_table})
        erase_tables(rules, fmt::format("table inet {} {{", name));
    return rules;
}

std::string listed_rules(const Firewall& firewall, const AskProgram& ask) {
    std::vector<std::string> argv;
    for (std::string_view words = firewall.lists; !words.empty();)
        argv.emplace_back(take_word(words));
    return without_own_tables(ask(argv).value_or(""));
}

std::optional<ActiveFirewall> dropping_firewall(const AskProgram& ask) {
    for (const Firewall& firewall : firewalls) {
        std::string rules = listed_rules(firewall, ask);
        // ufw cannot list its rules on a machine without the program sysctl.
        const bool is_of_ufw = rules.find("-A ufw-before-input") != std::string::npos;
        if (drops_by_default(firewall, rules))
            return ActiveFirewall{is_of_ufw ? firewalls.front() : firewall, std::move(rules)};
    }
    return std::nullopt;
}

/// The addresses and networks in a rule, but for those that stand for everybody.
std::vector<Network> networks_in(std::string rule) {
    std::ranges::replace_if(rule, [](char c) { return !ascii::is_alphanumeric_or(".:/", c); }, ' ');
    std::vector<Network> networks;
    for (std::string_view words = rule; !words.empty();) {
        const std::string_view word = take_word(words);
        const auto address = parse_ip(word);
        const auto network =
            address ? network_of(*address, address->is_ipv4() ? 32 : 128) : parse_network(word);
        if (network && network->prefix > 0) networks.push_back(*network);
    }
    return networks;
}

/// Whether a rule names the port, and `holds` for that rule's networks.
bool has_rule(std::string_view rules, std::uint16_t port,
              const std::function<bool(const std::vector<Network>&)>& holds) {
    while (!rules.empty()) {
        const std::string rule = " " + std::string(take_line(rules));
        if (names_port(rule, port) && holds(networks_in(rule))) return true;
    }
    return false;
}

/// The commands that the port lacks, with KIND in them.
std::vector<std::string> missing_rules(const ActiveFirewall& firewall, const FirewallPort& port) {
    std::vector<std::string> commands;
    if (port.from.empty() && !names_port(firewall.rules, port.number))
        commands.emplace_back(firewall.kind.opens);
    for (const Endpoint& machine : port.from) {
        const auto admits = [&](const auto& networks) { return is_allowed(machine, networks); };
        if (has_rule(firewall.rules, port.number, admits)) continue;
        std::string& command = commands.emplace_back(firewall.kind.opens_for);
        replace_all(command, "ADDRESS", machine.ip_text());
        replace_all(command, "VERSION", machine.is_ipv4() ? "4" : "6");
        replace_all(command, "SIX", machine.is_ipv4() ? "" : "6");
    }
    for (std::string& command : commands) replace_all(command, "PORT", std::to_string(port.number));
    return commands;
}

/// A rule for incoming packets, in the notation of any of the firewalls.
struct InputRule {
    std::string text;
    std::vector<std::string> words{};  ///< In lower case.

    /// `choices` are separated by spaces.
    [[nodiscard]] bool has(std::string_view choices) const {
        while (!choices.empty()) {
            if (std::ranges::count(words, take_word(choices)) > 0) return true;
        }
        return false;
    }
    [[nodiscard]] bool accepts() const { return has("accept allow"); }
};

std::vector<InputRule> input_rules(std::string_view listing) {
    std::vector<InputRule> rules;
    bool is_in_chain = false;
    while (!listing.empty()) {
        const std::string_view line = trimmed(take_line(listing));
        const bool begins_chain = line.find("hook input") != std::string_view::npos;
        is_in_chain = begins_chain || (is_in_chain && line != "}");
        const bool is_input = is_in_chain || line.starts_with("-A INPUT ") ||
                              line.starts_with("-A ufw-user-input ") ||
                              line.starts_with("-A ts-input ") ||
                              line.find(" IN ") != std::string_view::npos;
        if (begins_chain || !is_input) continue;
        std::string plain = lower(line);
        std::ranges::replace_if(
            plain, [](char c) { return !ascii::is_alphanumeric_or(".:!-", c); }, ' ');
        InputRule rule{one_line(line, line.size())};
        for (std::string_view rest = plain; !rest.empty();) {
            const std::string_view word = trimmed(take_word(rest), "-");
            // The numbers after these words are counters, not ports.
            if (word == "packets" || word == "bytes") {
                take_word(rest);
            } else if (!word.empty()) {
                rule.words.emplace_back(word);
            }
        }
        rules.push_back(std::move(rule));
    }
    return rules;
}

bool is_unconditional(const InputRule& rule) {
    constexpr std::string_view plain_words =
        " a input ufw-user-input p m j tcp udp multiport dport dports drop deny reject reject-with "
        "tcp-reset icmp-port-unreachable in anywhere counter ";
    return std::ranges::all_of(rule.words, [&](const std::string& word) {
        return parse_port(word) || plain_words.find(" " + word + " ") != std::string_view::npos;
    });
}

/// Describes a rule that drops the port for everybody before any rule accepts it, if there is one.
std::string dropping_rule(const FirewallPort& port, const AskProgram& ask) {
    const std::string number = std::to_string(port.number);
    for (const Firewall& firewall : firewalls) {
        for (const InputRule& rule : input_rules(listed_rules(firewall, ask))) {
            if (!rule.has(number) || rule.has(port.is_tcp ? "udp" : "tcp")) continue;
            if (rule.has("drop deny reject") && is_unconditional(rule)) {
                // Without the rule, a port that only the balancers need could be open to everybody.
                return fmt::format("{} drops port {}: {} its rule '{}'", firewall.name, number,
                                   port.from.empty() ? "delete" : "allow the other nodes before",
                                   rule.text);
            }
            if (!rule.has("drop deny reject") && !rule.has("log")) break;
        }
    }
    return "";
}

/// Looks for rules that may allow the port's visitors although they do not name the port.
void note_wider_rules(const InputRule& rule, admin::PortRules& port) {
    if (!rule.accepts() || rule.has("lo established icmp icmpv6 ipv6-icmp") ||
        rule.has(service::tunnel_interface))
        return;
    for (const std::string_view word : rule.words) {
        const std::size_t separator = word.find_first_of(":-");
        const auto first = parse_port(word.substr(0, separator));
        const auto last = parse_port(word.substr(separator + 1));
        port.is_uncertain |= separator != std::string_view::npos && first && last &&
                             *first <= port.port && port.port <= *last;
    }
    const std::vector<Network> networks = networks_in(rule.text);
    const bool has_port = rule.has("dport dports sport") ||
                          (ascii::is_digit(rule.text.front()) && !parse_ip(rule.words.front()));
    if (has_port) return;
    const auto is_private = [](const Network& each) {
        return admin::is_private_address(each.base.ip_text());
    };
    const auto is_one_machine = [](const Network& each) {
        return each.prefix == (each.base.is_ipv4() ? 32 : 128);
    };
    if (rule.has("tailscale0 wg0 docker0 podman0") || std::ranges::any_of(networks, is_private)) {
        port.allows_private = true;
    } else if (std::ranges::none_of(networks, is_one_machine)) {
        port.is_uncertain = true;
    }
}

/// Lists only the rules that apply to the family of `address`.
AskProgram asking_for_family(const Endpoint& address, const AskProgram& ask) {
    return [&ask, is_ipv4 = address.is_ipv4()](std::vector<std::string> argv) {
        if (!is_ipv4 && argv.front() == "iptables") argv.front() = "ip6tables";
        return ask(argv).map([is_ipv4](std::string rules) {
            replace_all(rules, "ufw6-", "ufw-");
            erase_tables(rules, is_ipv4 ? "table ip6 " : "table ip ");
            return rules;
        });
    };
}

/// Returns true unless the rule clearly does not open the port to everybody.
bool may_open(const InputRule& rule, const admin::PublicPort& port) {
    const std::string number = std::to_string(port.address.port);
    if (rule.has(port.is_udp ? "tcp" : "udp") && !rule.has(port.is_udp ? "udp" : "tcp"))
        return false;
    const bool leaves_chain =
        (rule.has("j g jump goto") && !rule.has("drop reject log return accept ts-input") &&
         rule.text.find("-j ufw-") == std::string::npos) ||
        rule.text.find("-j ufw-user-limit-accept") != std::string::npos;
    if (!rule.accepts() && !rule.has("limit") && !leaves_chain) return false;
    if (rule.has("drop reject log")) return false;
    // These rules can match the port or the client without naming them.
    if (rule.text.find_first_of("@!") != std::string::npos || rule.has("match-set") ||
        (rule.has("established") && rule.has("new")))
        return true;
    if (rule.has(number)) {
        const std::vector<Network> networks = networks_in(rule.text);
        // A network that contains our address is probably the rule's destination.
        return networks.empty() || is_allowed(port.address, networks);
    }
    InputRule accepting = rule;
    accepting.words.emplace_back("accept");
    admin::PortRules wider{.port = port.address.port};
    note_wider_rules(accepting, wider);
    return wider.is_uncertain || (!rule.has("dport dports") && rule.has(port.address.ip_text()));
}

bool blocks_strangers(const admin::PublicPort& port, const AskProgram& ask) {
    const std::optional<ActiveFirewall> firewall =
        dropping_firewall(asking_for_family(port.address, ask));
    // firewalld lists only its default zone, and does not list the ports of its services.
    return firewall && firewall->kind.name != "firewalld" &&
           std::ranges::none_of(input_rules(firewall->rules),
                                [&port](const InputRule& rule) { return may_open(rule, port); });
}

/// Describes the rule of `close-port` that blocks visitors, if there is one.
std::string own_closing_rule(const FirewallPort& port, const AskProgram& ask) {
    const std::string rule =
        fmt::format("{} dport {} goto closed", port.is_tcp ? "tcp" : "udp", port.number);
    if (!port.from.empty() ||
        ask({"nft", "list", "ruleset"}).value_or("").find(rule) == std::string::npos)
        return "";
    return fmt::format("Scrimp LB has closed port {0}: scrimplb close-port {0} --undo",
                       port.number);
}

AskProgram asking_once(const AskProgram& ask) {
    return [&ask, known = std::map<std::vector<std::string>, Result<std::string>>()](
               const std::vector<std::string>& argv) mutable {
        if (!known.contains(argv)) known.emplace(argv, ask(argv));
        return known.at(argv);
    };
}

}  // namespace

admin::FirewallRules read_firewall(admin::FirewallRules request, const AskProgram& ask) {
    const AskProgram once = asking_once(ask);
    for (admin::PublicPort& each : request.public_ports)
        each.is_blocked = blocks_strangers(each, once);
    for (admin::PortRules& each : request.ports) {
        each.closed = firewall_doubt({{each.port, each.is_udp, !each.is_udp}}, once);
        if (each.closed.empty()) continue;
        // The first firewall with rules is the front end of the others.
        for (const Firewall& firewall : firewalls) {
            const std::vector<InputRule> rules = input_rules(listed_rules(firewall, once));
            for (const InputRule& rule : rules) note_wider_rules(rule, each);
            if (!rules.empty()) break;
        }
    }
    return request;
}

std::string firewall_doubt(const std::vector<FirewallPort>& ports, const AskProgram& ask) {
    const AskProgram once = asking_once(ask);
    for (const FirewallPort& port : ports) {
        if (std::string rule = own_closing_rule(port, once); !rule.empty()) return rule;
        if (std::string rule = dropping_rule(port, once); !rule.empty()) return rule;
    }
    const std::optional<ActiveFirewall> firewall = dropping_firewall(once);
    if (!firewall) return "";
    std::vector<std::string> blocked;
    std::string remedy;
    const auto add = [&remedy](std::string command, std::string_view kind) {
        replace_all(command, "KIND", kind);
        remedy.append(remedy.empty() ? "" : "; ").append(with_runtime_rule(std::move(command)));
    };
    for (const FirewallPort& port : ports) {
        const std::vector<std::string> commands = missing_rules(*firewall, port);
        if (!commands.empty()) blocked.push_back(std::to_string(port.number));
        for (const std::string& command : commands) {
            if (port.is_tcp) add(command, "tcp");
            if (port.is_udp) add(command, "udp");
        }
    }
    if (blocked.empty()) return "";
    return std::string(firewall->kind.name) + " has no rule for port " + shortened_list(blocked) +
           ": " + remedy + std::string(firewall->kind.then);
}

std::string interface_doubt(const std::string& interface, const AskProgram& ask) {
    const std::optional<ActiveFirewall> firewall = dropping_firewall(ask);
    if (!firewall) return "";
    const Firewall& kind = firewall->kind;
    if (firewall->rules.find(interface) != std::string::npos) return "";
    // It lists only its default zone.
    if (kind.name == "firewalld" && ask({"firewall-cmd", "--get-zone-of-interface=" + interface}))
        return "";
    std::string remedy(kind.opens_on);
    replace_all(remedy, "INTERFACE", interface);
    return std::string(kind.name) + " has no rule for the interface " + interface + ": " +
           with_runtime_rule(remedy) + std::string(kind.then);
}

}  // namespace scrimp::app
