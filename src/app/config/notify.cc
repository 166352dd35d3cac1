// The keys `notify` and `notify-delay`.
#include <array>

#include "app/config/rows.h"
#include "base/strings.h"
#include "text/url.h"

namespace scrimp::app {

void read_notify(const Setting& key, NotifyTarget& to) {
    std::optional<proxy::Command> words;
    key.into(words);
    if (!words || words->empty()) return;
    const std::string& first = words->front();
    std::string_view rest = first;
    const auto scheme = take_scheme(rest);
    if (!scheme) {
        if (first.find('.') < first.find('/') && first.find('/') != std::string::npos &&
            !first.starts_with('.')) {
            key.refuse("looks like a URL without its scheme; begin it with https://");
        }
        to.command = *words;
        return;
    }
    // The value is not quoted, since the URL of a webhook is a secret.
    const bool is_known =
        scheme == "http" || scheme == "https" || scheme == "ntfy+http" || scheme == "ntfy+https";
    if (!is_known || words->size() > 1) {
        key.refuse("must be one URL that begins with https:// or http://, or a command");
    }
    to.url = *scheme + "://" + std::string(rest);
}

namespace {

constexpr auto notify_table = std::to_array<NodeRow>({
    {"notify", notify_type, no_default, Shown::Nothing, Needs::Reload,
     "where to send [notifications](operations.md#notifications)",
     [](const Setting& key, auto& to) { read_notify(key, to.config.notify); }},
    {"notify-delay", takes::duration(std::chrono::seconds{1}, std::chrono::hours{24}), R"("5m")",
     Shown::All, Needs::Reload, "how long a balancer must be unreachable before that is reported",
     [](const Setting& key, auto& to) { key.into(to.config.notify_delay); }},
});

}  // namespace

std::span<const NodeRow> notify_rows() {
    return notify_table;
}

}  // namespace scrimp::app
