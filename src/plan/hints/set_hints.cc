#include "plan/hints/set_hints.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/quoting.h"
#include "plan/hints/foreign_options.h"
#include "plan/hints/words.h"

namespace scrimp::plan {
namespace {

/// Options that are off unless they are set. Some would accept "off" as a name or a domain.
constexpr std::string_view removable_options =
    "allow|deny|basic-auth|forward-auth|client-ca|rate-limit|www|redirects|redirect-to|"
    "request-headers|response-headers|cors-origins|error-page|maintenance-page|host-header|"
    "sticky-cookie|canary";
/// Options whose value may look like a site.
constexpr std::string_view domain_options =
    "domains|redirect-to|host-header|cors-origins|application-host|name|error-page|"
    "maintenance-page|client-ca";

class SetRepair {
  public:
    SetRepair(std::string verb, CommandLine typed, const Grammar& grammar)
        : verb_(std::move(verb)), typed_(std::move(typed)), grammar_(grammar) {}

    std::optional<Hint> run() && {
        take_key_from_flag();
        std::vector<std::string> words = typed_.words;
        if (words.empty() || (words.size() == 1 && problem_.empty() && !is_option(words[0])))
            return std::nullopt;
        if (words.size() > 2 && is_one_of(words[0], "site|app") && looks_like_site(words[1])) {
            problem_ = "name the site directly after `" + verb_ + "`";
            words.erase(words.begin());
        }
        if (starts_with_site(words)) {
            site_ = words.front();
            words.erase(words.begin());
        }
        if (words.empty()) return std::nullopt;
        typed_key_ = words.front().substr(0, words.front().find('='));
        key_ = normalized_word(typed_key_);
        values_.assign(words.begin() + 1, words.end());
        if (typed_key_ != words.front())
            values_.insert(values_.begin(), words.front().substr(typed_key_.size() + 1));
        if (site_.empty()) return without_site();
        return with_site();
    }

  private:
    [[nodiscard]] bool is_option(const std::string& word) const {
        const std::string key = normalized_word(word.substr(0, word.find('=')));
        return key == "port" || find_flag(grammar_.site_options, key) != nullptr;
    }

    [[nodiscard]] bool starts_with_site(const std::vector<std::string>& words) const {
        if (words.size() > 1 && is_option(words[1])) return true;
        const std::string first = normalized_word(words[0].substr(0, words[0].find('=')));
        if (grammar_.has_setting(first) || is_option(first)) return false;
        if (looks_like_site(first) || looks_like_address(first)) return true;
        // An application's name, before an option of another tool.
        return words.size() > 1 && find_foreign_option("set", words[1], std::nullopt) != nullptr &&
               find_foreign_option("set", first, std::nullopt) == nullptr;
    }

    /// Reads `set SITE --key value` as `set SITE key value`.
    void take_key_from_flag() {
        const CommandSyntax& command = *grammar_.find_command(verb_);
        const auto is_key = [&command](const TypedFlag& flag) {
            return find_flag(command.flags, flag.name) == nullptr;
        };
        if (typed_.words.size() > 1 || std::ranges::count_if(typed_.flags, is_key) != 1) return;
        const auto found = std::ranges::find_if(typed_.flags, is_key);
        problem_ = fmt::format("there is no {} option for `{}`: write the key without dashes",
                               in_quotes(found->text()), verb_);
        const bool is_negated = found->name.starts_with("no-");
        typed_.words.push_back(found->name.substr(is_negated ? 3 : 0));
        if (is_negated || found->value) typed_.words.push_back(found->value.value_or("off"));
        typed_.flags.erase(found);
    }

    std::optional<Hint> without_site() {
        const bool is_setting = grammar_.has_setting(key_);
        const auto site = std::ranges::find_if(values_, looks_like_site);
        // Both have `compression`, for example, and the node's takes one value.
        const bool has_extra_site = is_option(key_) && values_.size() > 1 && site != values_.end();
        if (is_setting && !has_extra_site) return problem_.empty() ? std::nullopt : suggestion();
        const ForeignOption* const foreign = find_foreign_option("set", key_, std::nullopt);
        if (!is_option(key_) && foreign == nullptr) {
            std::vector<std::string_view> names;
            names.reserve(grammar_.settings.size());
            for (const std::string_view each : grammar_.settings)
                names.push_back(each.substr(each.rfind('.') + 1));
            if (correct_key(names, "a setting of the node")) return suggestion();
            if (!correct_key(option_names(), "a setting of the node")) return std::nullopt;
        }
        if (problem_.empty() && is_option(key_))
            problem_ = in_quotes(typed_key_) + " is an option of a site, so name the site first";
        site_ = "SITE";
        const bool may_be_value =
            verb_ == "set" && (is_one_of(key_, domain_options) ||
                               (foreign != nullptr && values_.size() == 1 && foreign->takes_value));
        if (site != values_.end() && !may_be_value) {
            site_ = *site;
            values_.erase(site);
        }
        return with_site();
    }

    std::optional<Hint> with_site() {
        if (is_option(key_)) return with_own_key();
        // As in `set SITE enable gzip`.
        if (switch_value(key_) && values_.size() == 1) {
            const std::string value = std::exchange(key_, normalized_word(values_[0]));
            problem_ = "the option comes before its value";
            typed_key_ = std::exchange(values_[0], *switch_value(value) ? "on" : "off");
            if (is_option(key_)) return with_own_key();
        }
        const std::string unknown = in_quotes(typed_key_) + " is not an option of a site";
        const bool is_on = verb_ == "set" && (values_.empty() || switch_value(values_[0]) != false);
        const ForeignOption* const row = find_foreign_option("set", key_, is_on);
        if (row != nullptr && row->applies_to_sites()) {
            problem_ = unknown;
            return with_foreign_key(*row, is_on);
        }
        if (grammar_.has_setting(key_)) {
            problem_ = unknown + ", but a setting of the node that applies to all sites";
            site_.clear();
            return suggestion();
        }
        if (correct_key(option_names(), "an option of a site")) return with_own_key();
        return Hint{unknown, advice("To list the options:\n$ scrimplb set {site}")};
    }

    std::optional<Hint> with_own_key() {
        if (verb_ == "set" && values_.size() == 1) correct_value();
        return problem_.empty() ? std::nullopt : suggestion();
    }

    void correct_value() {
        const std::string value = values_.front();
        const std::string invalid = fmt::format("{} is not a value for {}", in_quotes(value), key_);
        // "allow none" may also mean that nobody is allowed.
        const bool is_off =
            switch_value(value) == false || (is_one_of(value, "none") && key_ != "allow");
        std::string problem;
        if (is_off && is_one_of(key_, removable_options)) {
            problem = invalid;
            verb_ = "unset";
            values_.clear();
        } else if (key_ == "body-limit" && (is_off || is_one_of(value, "unlimited"))) {
            problem = invalid;
            values_ = {"0"};
        } else if (const auto user = corrected_user(key_, value)) {
            problem = basic_auth_syntax;
            values_ = {*user};
            if (!user->starts_with("file:")) note_ = asks_for_password;
        }
        if (problem_.empty()) problem_ = problem;
    }

    std::optional<Hint> with_foreign_key(const ForeignOption& row, bool is_on) {
        note_ = row.note;
        key_ = row.ours;
        switch (row.effect) {
            case ForeignOption::Effect::Drop:
                return Hint{problem_, advice(row.note)};
            case ForeignOption::Effect::Scheme:
                return Hint{problem_, serve_with_scheme(row.ours)};
            case ForeignOption::Effect::Site:
                if (values_.size() == 1 && names_target(values_[0])) {
                    key_ = looks_like_target(values_[0]) ? "port" : "application-host";
                    break;
                }
                key_ = "domains";
                if (looks_like_site(site_) && site_.find_first_of(":/") == std::string::npos)
                    values_.insert(values_.begin(), site_);
                note_ = "The list replaces all domains of the site, so name each one to keep.";
                break;
            case ForeignOption::Effect::Target:
                key_ = !values_.empty() && values_[0].starts_with('/') &&
                               !values_[0].ends_with(".sock")
                           ? "folder"
                           : "port";
                break;
            case ForeignOption::Effect::Fixed:
                values_ = {std::string(row.value)};
                break;
            case ForeignOption::Effect::Rename:
                if (!row.takes_value || !is_on) break;
                // A second word after a user name is the password.
                if (values_.empty() || key_ == "basic-auth") values_.resize(1);
                if (row.value == "NAME=VALUE" && values_.size() == 2 &&
                    values_[0].find_first_of("=:") == std::string::npos)
                    values_ = {values_[0] + "=" + values_[1]};
                values_[0] = renamed_value(
                    row, values_[0].empty() ? std::nullopt : std::optional(values_[0]));
                break;
        }
        if (!is_on) note_ = {};
        if (!is_on && (verb_ == "unset" || row.effect == ForeignOption::Effect::Fixed)) {
            verb_ = "unset";
            values_.clear();
        }
        return with_own_key();
    }

    /// The scheme is part of the site, so `set` cannot change it.
    [[nodiscard]] std::string serve_with_scheme(std::string_view scheme) const {
        const std::size_t end = site_.find("://");
        const std::string site =
            fmt::format("{}://{}{}", scheme, site_.substr(end == std::string::npos ? 0 : end + 3),
                        scheme == "http" ? "" : ":PORT");
        return fmt::format(
            "The scheme is part of a site. Serve the site with {}://, and repeat any access "
            "options that it needs:\n{}The existing site is kept until you unserve it.\n",
            scheme, CommandLine{{"serve", site, "PORT"}, typed_.flags}.text());
    }

    [[nodiscard]] std::vector<std::string_view> option_names() const {
        std::vector<std::string_view> names{"port"};
        names.reserve(grammar_.site_options.size() + 1);
        for (const FlagSyntax& each : grammar_.site_options) names.emplace_back(each.name);
        return names;
    }

    bool correct_key(const std::vector<std::string_view>& names, std::string_view kind) {
        const auto corrected = corrected_word(key_, names);
        if (!corrected) return false;
        key_ = *corrected;
        problem_ =
            fmt::format("{} is not {}; did you mean '{}'?", in_quotes(typed_key_), kind, key_);
        return true;
    }

    [[nodiscard]] std::string advice(std::string_view text) const {
        CommandLine context{values_, typed_.flags};
        context.words.insert(context.words.begin(), site_);
        return fill_advice(text, context, grammar_);
    }

    [[nodiscard]] std::optional<Hint> suggestion() const {
        CommandLine command{{verb_}, typed_.flags};
        if (!site_.empty()) command.words.push_back(site_);
        command.words.push_back(key_);
        command.words.insert(command.words.end(), values_.begin(), values_.end());
        const FlagSyntax* const option = find_flag(grammar_.site_options, key_);
        const bool is_switch = option != nullptr && !option->takes_value;
        if (verb_ == "set" && values_.empty() && !is_switch) command.words.emplace_back("VALUE");
        return Hint{problem_, suggest_command(command) + advice(note_)};
    }

    std::string verb_;
    CommandLine typed_;
    const Grammar& grammar_;
    std::string site_;  ///< Empty for a setting of the node.
    std::string typed_key_;
    std::string key_;
    std::vector<std::string> values_;
    std::string problem_;  ///< Empty as long as the typed command is valid.
    std::string_view note_;
};

}  // namespace

std::optional<Hint> hint_for_set(const std::string& verb, CommandLine arguments,
                                 const Grammar& grammar) {
    return SetRepair(verb, std::move(arguments), grammar).run();
}

}  // namespace scrimp::plan
