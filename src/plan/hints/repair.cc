#include "plan/hints/repair.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/endpoint.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "plan/hints/foreign_options.h"
#include "plan/hints/words.h"

namespace scrimp::plan {
namespace {

/// With one of these flags, `serve` needs no port.
constexpr std::string_view target_flags = "redirect-to|folder|application-socket";

class CommandRepair {
  public:
    CommandRepair(const CommandSyntax& command, const CommandLine& typed, const Grammar& grammar)
        : command_(command),
          verb_(command.name.substr(0, command.name.find(' '))),
          typed_(typed),
          grammar_(grammar),
          fixed_{.words = typed.words, .after_dashes = typed.after_dashes} {}

    Repair run() && {
        for (const TypedFlag& flag : typed_.flags) {
            if (!add_flag(flag)) return {{unknown_flag(flag), help("options")}, true};
        }
        if (verb_ == "serve") {
            if (std::optional<Hint> other = order_serve_arguments()) return {*other, true};
        }
        const bool is_changed = !problem_.empty() || fixed_.words != typed_.words;
        if (fixed_.words.size() > command_.arguments_max) {
            if (command_.arguments_max > 0) return {{problem_, help("arguments")}, true};
            return {{problem_, fmt::format("`scrimplb {}` takes no arguments.\n", command_.name)},
                    true};
        }
        while (fixed_.words.size() + fixed_.after_dashes.size() < command_.required.size())
            fixed_.words.push_back(command_.required[fixed_.words.size()]);
        std::vector<std::string> name;
        for (std::string_view rest = command_.name; !rest.empty();)
            name.emplace_back(take_word(rest));
        CommandLine context = typed_;
        context.words.insert(context.words.begin(), fixed_.words.begin(), fixed_.words.end());
        fixed_.words.insert(fixed_.words.begin(), name.begin(), name.end());
        return {{problem_, suggest_command(fixed_) + fill_advice(notes_, context, grammar_)},
                is_changed};
    }

  private:
    [[nodiscard]] std::string unknown_flag(const TypedFlag& flag) const {
        return fmt::format("there is no {} option for `{}`", in_quotes(flag.text()), command_.name);
    }

    [[nodiscard]] std::string help(std::string_view topic) const {
        return fmt::format("To see the {} of this command:\n  scrimplb help {}\n", topic,
                           command_.name);
    }

    /// Returns false if the flag has no known meaning.
    bool add_flag(TypedFlag flag) {
        if (add_own_flag(flag)) return true;
        if (problem_.empty()) problem_ = unknown_flag(flag);
        if (std::ranges::count(grammar_.proxies, flag.name) > 0)
            return add_own_flag({"proxy", flag.name});
        std::string_view positive = flag.name;
        const bool is_negated = skip(positive, "no-") || skip(positive, "disable-");
        if (is_negated && find_foreign_option(verb_, flag.name, true) == nullptr)
            flag = {std::string(positive), "off"};
        if (skip(positive, "enable-")) flag.name = std::string(positive);
        const bool is_on = switch_value(flag.value.value_or("")).value_or(true);
        if (const ForeignOption* const row = find_foreign_option(verb_, flag.name, is_on))
            return add_foreign_flag(*row, flag, is_on);
        std::vector<std::string_view> names;
        names.reserve(command_.flags.size());
        for (const FlagSyntax& each : command_.flags) names.emplace_back(each.name);
        const auto corrected = corrected_word(flag.name, names);
        // A value for a flag that takes none shows that another flag was meant.
        if (!corrected || (!find_flag(command_.flags, *corrected)->takes_value && flag.value &&
                           !switch_value(*flag.value)))
            return false;
        return add_own_flag({std::string(*corrected), flag.value});
    }

    /// Returns false if the command has no such flag.
    bool add_own_flag(TypedFlag flag) {
        const FlagSyntax* const syntax = find_flag(command_.flags, flag.name);
        if (syntax == nullptr) return false;
        if (!syntax->takes_value && flag.value) {
            const bool is_on = switch_value(*flag.value).value_or(true);
            if (problem_.empty()) problem_ = flag.text() + " takes no value";
            flag = {is_on ? flag.name : "no-" + flag.name};
            if (find_flag(command_.flags, flag.name) == nullptr) return true;
        }
        if (syntax->takes_value && !flag.value) flag.value = "VALUE";
        if (const auto user = corrected_user(flag.name, flag.value.value_or(""))) {
            if (problem_.empty()) problem_ = basic_auth_syntax;
            flag.value = user;
        }
        fixed_.flags.push_back(std::move(flag));
        return true;
    }

    bool add_foreign_flag(const ForeignOption& row, const TypedFlag& flag, bool is_on) {
        const std::string ours(row.ours);
        const bool has_value = flag.value && !switch_value(*flag.value);
        if (!row.note.empty() && notes_.find(row.note) == std::string::npos)
            notes_.append(row.note).append("\n");
        switch (row.effect) {
            case ForeignOption::Effect::Site:
            case ForeignOption::Effect::Target:
                if (has_value) {
                    // `--host` and `--url` name the site in some tools, and the target in others.
                    const bool is_site =
                        row.effect == ForeignOption::Effect::Site && !names_target(*flag.value);
                    (is_site ? sites_ : targets_).push_back(*flag.value);
                }
                return verb_ == "serve";
            case ForeignOption::Effect::Scheme:
                scheme_ = ours;
                if (has_value && parse_port(*flag.value)) listen_port_ = *flag.value;
                return verb_ == "serve";
            case ForeignOption::Effect::Fixed:
                if (!is_on || has_user_for(ours)) return true;
                return add_own_flag({ours, std::string(row.value)});
            case ForeignOption::Effect::Rename:
                if (!row.takes_value) return add_own_flag({ours, flag.value});
                return !is_on || add_own_flag({ours, renamed_value(row, flag.value)});
            case ForeignOption::Effect::Drop:
                break;
        }
        return true;
    }

    /// In `--user ann --password x`, the password adds no second user.
    [[nodiscard]] bool has_user_for(const std::string& ours) const {
        return std::ranges::any_of(typed_.flags, [&](const TypedFlag& each) {
            const ForeignOption* const row = find_foreign_option(verb_, each.name, true);
            return each.name == ours || (row != nullptr && row->ours == ours &&
                                         row->effect == ForeignOption::Effect::Rename);
        });
    }

    /// Sorts the arguments into domains and the target. Returns a hint if the user did not mean to
    /// add one site.
    std::optional<Hint> order_serve_arguments() {
        const bool has_site = std::ranges::any_of(typed_.words, looks_like_site);
        for (const std::string& word : typed_.words) {
            if (switch_value(word) == false) {
                return Hint{"", fill_advice("To stop serving a site:\n$ scrimplb unserve {site}",
                                            typed_, grammar_)};
            }
            if (is_one_of(word, "to|at|on|port|->|=>")) continue;
            const bool has_port = word.find(':') != std::string::npos;
            const bool is_target =
                looks_like_target(word) ||
                (targets_.empty() && (looks_like_site(word) ? has_port && !sites_.empty()
                                                            : has_site || !sites_.empty()));
            (is_target ? targets_ : sites_).push_back(word);
        }
        if (has_stray_word())
            return Hint{problem_, fill_advice(notes_, typed_, grammar_) + help("options")};
        const bool needs_target = std::ranges::none_of(
            fixed_.flags, [](const TypedFlag& each) { return is_one_of(each.name, target_flags); });
        if (needs_target && targets_.empty()) take_port_of_site();
        // As in `serve SITE 192.168.1.20 5000`.
        if (targets_.size() == 2 && parse_port(targets_[1]) && !looks_like_target(targets_[0]))
            targets_ = {targets_[0] + ":" + targets_[1]};
        if (targets_.size() > 1 && !std::ranges::all_of(targets_, looks_like_target))
            return Hint{problem_, help("arguments")};
        if (needs_target && targets_.empty()) targets_ = {"PORT"};
        if (!targets_.empty()) simplify_target(targets_.front());
        fixed_.words = {site_argument()};
        fixed_.words.insert(fixed_.words.end(), targets_.begin(), targets_.end());
        return std::nullopt;
    }

    /// Returns true if a word would become a domain or a further target without being meant as one.
    [[nodiscard]] bool has_stray_word() const {
        const auto follows_flag = [this](const std::string& word) {
            return std::ranges::count(typed_.after_flags, word) > 0;
        };
        if (targets_.size() > 1 && std::ranges::any_of(targets_, follows_flag)) return true;
        if (sites_.size() == 1) return follows_flag(sites_[0]) && !looks_like_site(sites_[0]);
        return std::ranges::any_of(sites_, [&](const std::string& site) {
            const bool is_related = site == sites_[0] || site.ends_with("." + sites_[0]) ||
                                    sites_[0].ends_with("." + site);
            return follows_flag(site) || !looks_like_site(site) || !is_related;
        });
    }

    /// `serve shop.example:8080` most likely names the application's port.
    void take_port_of_site() {
        if (sites_.size() != 1 || !scheme_.empty()) return;
        std::string& site = sites_.front();
        const std::size_t colon = site.rfind(':');
        if (colon == std::string::npos || !parse_port(site.substr(colon + 1))) return;
        targets_ = {site.substr(colon + 1)};
        if (site.find("://") == std::string::npos) site.erase(colon);
    }

    /// Handles Docker's "8080:80" and "25565/tcp", and a host without a port.
    void simplify_target(std::string& target) {
        for (const char* const scheme : {"tcp", "udp"}) {
            if (target.ends_with(fmt::format("/{}", scheme)) && !target.starts_with('/')) {
                target.erase(target.rfind('/'));
                scheme_ = scheme;
            }
            if (target.starts_with(fmt::format("{}://", scheme))) scheme_ = scheme;
        }
        const std::size_t colon = target.find(':');
        if (colon != std::string::npos && parse_port(target.substr(0, colon))) {
            target.erase(colon);
            notes_ += "The port is the one on this machine, not the one inside a container.\n";
        }
        if (parse_ip(target) && colon == std::string::npos) target += ":PORT";
    }

    /// The domains with the scheme. A TCP or UDP site listens on the target's port by default.
    std::string site_argument() {
        if (sites_.empty()) sites_ = {"DOMAIN"};
        const bool has_listen_port =
            std::ranges::count(fixed_.flags, "listen-port", &TypedFlag::name) > 0;
        for (const TypedFlag& flag : fixed_.flags) {
            if (flag.name == "protocol" && !has_listen_port && is_one_of(*flag.value, "tcp|udp"))
                scheme_ = lower(*flag.value);
        }
        std::string all;
        for (std::string site : sites_) {
            if (const std::size_t end = site.find("://"); end != std::string::npos) {
                if (scheme_.empty()) scheme_ = site.substr(0, end);
                site.erase(0, end + 3);
            }
            if (listen_port_.empty() && is_one_of(scheme_, "tcp|udp") && !targets_.empty())
                listen_port_ = targets_[0].substr(targets_[0].rfind(':') + 1);
            if (!listen_port_.empty() && !has_listen_port &&
                site.find_first_of(":/") == std::string::npos)
                site.append(":").append(listen_port_);
            all.append(all.empty() ? "" : ",").append(scheme_);
            all.append(scheme_.empty() ? "" : "://").append(site);
        }
        return all;
    }

    const CommandSyntax& command_;
    const std::string verb_;
    const CommandLine& typed_;
    const Grammar& grammar_;
    CommandLine fixed_;
    std::string problem_;
    std::string notes_;
    // The parts of a `serve` command.
    std::vector<std::string> sites_;
    std::vector<std::string> targets_;
    std::string scheme_;
    std::string listen_port_;
};

}  // namespace

Repair repair_command(const CommandSyntax& command, const CommandLine& arguments,
                      const Grammar& grammar) {
    return CommandRepair(command, arguments, grammar).run();
}

}  // namespace scrimp::plan
