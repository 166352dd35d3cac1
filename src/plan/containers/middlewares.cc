#include "plan/containers/middlewares.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "plan/containers/definitions.h"

namespace scrimp::plan {
namespace {

/// Chains may name each other.
constexpr int middlewares_max = 64;

/// Settings that restrict nobody, ask for what the balancer does anyway, or are read with another.
constexpr auto needless = std::to_array<std::string_view>(
    {"basicauth.realm", "buffering.maxresponsebodybytes", "buffering.memrequestbodybytes",
     "buffering.memresponsebodybytes", "buffering.retryexpression", "compress", "contenttype",
     "forwardauth.trustforwardheader", "forwardauth.maxresponsebodysize", "ratelimit.burst",
     "ratelimit.period", "redirectregex.permanent", "redirectregex.replacement",
     "redirectscheme.permanent", "replacepathregex.replacement", "retry",
     "stripprefix.forceslash"});

/// Kinds of middlewares that admit everybody.
constexpr auto open_kinds = std::to_array<std::string_view>(
    {"addprefix", "buffering", "circuitbreaker", "compress", "contenttype", "errors", "grpcweb",
     "headers", "inflightreq", "passtlsclientcert", "ratelimit", "redirectregex", "redirectscheme",
     "replacepath", "replacepathregex", "retry", "stripprefix", "stripprefixregex"});

std::string option_of_kind(std::string_view kind) {
    if (kind == "basicauth" || kind == "digestauth") return "basic-auth";
    if (kind == "ipallowlist" || kind == "ipwhitelist") return "allow";
    return kind == "forwardauth" ? "forward-auth" : "";
}

std::string prefix_of(const std::string& middleware) {
    return middleware_label_prefix + middleware.substr(0, middleware.find('@')) + ".";
}

/// In a chain of a file, a name without a provider is one of the files.
std::string chained_names(const std::string& chain, const std::string& names) {
    std::string whole;
    for (const std::string& name : label_words(names)) {
        whole += name +
                 (chain.ends_with("@file") && name.find('@') == std::string::npos ? "@file," : ",");
    }
    return whole;
}

bool is_needless(std::string_view key) {
    return std::ranges::any_of(needless, [key](std::string_view each) {
        return key == each || (key.starts_with(each) && key[each.size()] == '.');
    });
}

class MiddlewareReader {
  public:
    MiddlewareReader(const Container& container, std::span<const Container> all)
        : container_(container), all_(all) {}

    Result<void> read(std::string_view names) {
        for (const std::string& name : label_words(lower(names))) {
            if (++count_ > middlewares_max)
                return fail("its middlewares refer to each other in a loop");
            const std::string prefix = prefix_of(name);
            const Result<Labels> settings = find(name);
            if (!settings) return tl::unexpected(settings.error());
            if (!labels_below(*settings, "basicauth.").empty()) {
                if (Result<void> users = read_users(prefix, *settings); !users) return users;
            }
            for (const auto& [key, value] : *settings) {
                if (key == "chain.middlewares") {
                    if (Result<void> chained = read(chained_names(name, value)); !chained)
                        return chained;
                } else if (key == "redirectregex.regex") {
                    const bool is_permanent =
                        is_label_true(label_at(*settings, "redirectregex.permanent"));
                    found.redirects.push_back(
                        {prefix + key, value, label_at(*settings, "redirectregex.replacement"),
                         static_cast<std::uint16_t>(is_permanent ? 301 : 302)});
                } else if (key == "replacepathregex.regex" &&
                           value.starts_with("^/.well-known/ca")) {
                    // Clients of calendars and contacts follow a redirect (RFC 6764).
                    found.redirects.push_back({prefix + key, value.substr(1),
                                               label_at(*settings, "replacepathregex.replacement"),
                                               301});
                } else if (!take_guard(key, value, *settings) &&
                           !take_other(key, value, *settings) && !is_needless(key)) {
                    return unsupported_label(prefix + key);
                }
            }
        }
        return {};
    }

    void add_guards(std::string_view names, std::vector<ForeignGuard>& guards) {
        for (const std::string& name : label_words(lower(names))) {
            const std::string label = "the middleware " + in_quotes(name);
            if (++count_ > middlewares_max) return guards.push_back({label, ""});
            const Result<Labels> settings = find(name);
            if (!settings) guards.push_back({label, ""});
            for (const auto& [key, value] : settings.value_or(Labels())) {
                const std::string kind = key.substr(0, key.find('.'));
                if (kind == "chain") {
                    add_guards(chained_names(name, value), guards);
                } else if (std::ranges::count(open_kinds, kind) == 0) {
                    guards.push_back({label, option_of_kind(kind)});
                }
            }
        }
    }

    Middlewares found;

  private:
    [[nodiscard]] Result<Labels> find(const std::string& name) const {
        const std::string subject = "the middleware " + in_quotes(name);
        Result<Labels> in_file = find_in_dynamic_files(
            "http.middlewares." + name.substr(0, name.find('@')) + ".", all_, subject);
        if (name.ends_with("@file")) {
            // That file may have a stricter one than the labels, or a later one than other files.
            for (const Container& each : all_) {
                const std::string& error = each.proxy.traefik.dynamic_error;
                if (!error.empty() && (in_file == Labels() || each.status == given_status))
                    return fail(fmt::format("{} is unknown, since {}", subject, error));
            }
            if (in_file != Labels()) return in_file;
        }
        Result<Labels> settings = labels_below(container_.labels, prefix_of(name));
        if (settings->empty()) settings = find_in_labels(prefix_of(name), all_, subject);
        if (settings == Labels()) settings = in_file;
        if (settings != Labels()) return settings;
        return fail(subject +
                    " is in no label on this machine; define it by labels, or copy its file to " +
                    given_folder);
    }

    Result<void> read_users(const std::string& prefix, const Labels& settings) {
        const std::string path = label_at(settings, "basicauth.usersfile");
        const std::string file = find_user_file(path, all_);
        if (!path.empty() && file.empty()) {
            return fail(prefix + "basicauth.usersfile cannot be read; copy " + path + " to " +
                        given_folder);
        }
        const auto users = label_words(label_at(settings, "basicauth.users") + "," + file);
        if (users.empty()) return fail(prefix + "basicauth has no user; is a variable not set?");
        if (!set_once(found.site.users, users))
            return unsupported_label(prefix + "basicauth.users");
        return {};
    }

    /// Returns false for a second, different middleware of one kind, which would replace the first.
    template <class Value>
    static bool set_once(Value& member, const Value& value) {
        if (member == Value()) member = value;
        return member == value;
    }

    bool take_guard(std::string_view key, const std::string& value, const Labels& settings) {
        if (key == "basicauth.users" || key == "basicauth.usersfile")
            return true;  // See read_users().
        if (key == "ipallowlist.sourcerange" || key == "ipwhitelist.sourcerange") {
            return found.site.allow_only(label_words(value));
        }
        if (key == "forwardauth.authresponseheaders")
            return settings.contains("forwardauth.address");
        if (key != "forwardauth.address") return false;
        std::string_view path = value;
        const bool is_plain = skip(path, "http://");
        if (!is_plain && !skip(path, "https://")) return false;
        std::string_view port = take_until(path, '/');
        const std::string host(take_until(port, ':'));
        const AuthService auth{
            .host = host,
            .port = std::string(port.empty() ? (is_plain ? "80" : "443") : port),
            .path = "/" + std::string(path),
            .headers = label_words(label_at(settings, "forwardauth.authresponseheaders"))};
        return set_once(found.site.auth, std::optional(auth));
    }

    bool take_other(std::string_view key, const std::string& value, const Labels& settings) {
        OptionValues& options = found.site.options;
        if (key == "redirectscheme.scheme") return found.redirects_to_tls = lower(value) == "https";
        if (key == "redirectscheme.port") return value == "443";
        if (key == "stripprefix.prefixes" ||
            (key == "stripprefixregex.regex" &&
             ascii::is_alphanumeric_or("/_-", trimmed(value, "^")))) {
            return std::exchange(found.stripped, label_words(trimmed(value, "^"))).empty();
        }
        if (key == "buffering.maxrequestbodybytes")
            return set_once(options["body-limit"], Json(value));
        if (key == "basicauth.removeheader") {
            if (is_label_true(value)) options["request-headers"]["authorization"] = nullptr;
            return true;
        }
        if (skip(key, "headers."))
            return take_header_setting(key, labels_below(settings, "headers."), found);
        if (key != "ratelimit.average") return false;
        const std::string period = label_at(settings, "ratelimit.period");
        const bool is_minute = period == "1m" || period == "60s" || period == "60";
        if (!is_minute && !period.empty() && period != "1s" && period != "1") return false;
        Json limit{{"rate", value + (is_minute ? "/m" : "/s")}};
        if (settings.contains("ratelimit.burst"))
            limit["burst"] = label_at(settings, "ratelimit.burst");
        return set_once(options["rate-limit"], limit);
    }

    const Container& container_;
    std::span<const Container> all_;
    int count_ = 0;
};

}  // namespace

Result<Middlewares> read_middlewares(std::string_view names, const Container& container,
                                     std::span<const Container> all) {
    MiddlewareReader reader(container, all);
    return reader.read(names).map([&reader] { return std::move(reader.found); });
}

std::vector<ForeignGuard> middleware_guards(std::string_view names, const Container& container,
                                            std::span<const Container> all) {
    std::vector<ForeignGuard> guards;
    MiddlewareReader(container, all).add_guards(names, guards);
    return guards;
}

}  // namespace scrimp::plan
