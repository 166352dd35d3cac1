#include "admin/judgement/cache_notes.h"

#include <fmt/format.h>

#include "base/lines.h"
#include "base/strings.h"

namespace scrimp::admin {
namespace {

std::string cause_and_fix_of(proxy::CacheOutcome reason, std::string_view site) {
    const auto marked = [](std::string_view word) {
        return fmt::format(
            "the application sends `Cache-Control: {}`. Make it send `public, max-age=10` for "
            "pages that are the same for all guests",
            word);
    };
    using enum proxy::CacheOutcome;
    switch (reason) {
        case Unknown:
        case Cached:
            break;
        case SetCookie:
            return "the application sets a cookie. Make it start a session only when a visitor "
                   "needs one, such as at the login";
        case Private:
            return marked("private");
        case NoStore:
            return marked("no-store");
        case NoCache:
            return "the application sends `no-cache`, `must-revalidate` or a past `Expires`. Make "
                   "it send `Cache-Control: public, max-age=10` for pages that are the same for "
                   "all guests";
        case NoLifetime:
            return fmt::format(
                "the application sends no lifetime or `max-age=0`, so pages are kept only for "
                "outages. To serve copies at all times, run `scrimplb set {} cache-lifetime 10s`",
                site);
        case Status:
            return "the application responds with a status that is never stored, such as a "
                   "temporary redirect";
        case Size:
            return "the application sends a stream or a very large response. If it is a small "
                   "one, make the application send `Content-Length`";
        case Vary:
            return "the application's `Vary` header says that each visitor gets another response. "
                   "Remove that header from public pages";
        case Age:
            return "the application sends an `Age` header, so it has a cache of its own. Turn one "
                   "of the two caches off";
        case DiskFull:
            return "the balancer's disk is nearly full. Free some space on it";
        case Cookie:
            return "visitors send a cookie that may identify them. That is normal for logged-in "
                   "users; otherwise, stop setting cookies for guests";
        case Header:
            return "requests have `Authorization` or an unknown header that may identify the "
                   "visitor. If a proxy or CDN in front of the balancer adds one, remove it there";
    }
    return "";
}

}  // namespace

std::string uncached_note(std::string_view statement, proxy::CacheOutcome reason,
                          std::string_view site) {
    const std::string text = cause_and_fix_of(reason, site);
    return text.empty() ? "" : fmt::format("{}, because {}.", statement, text);
}

proxy::CacheOutcome cache_reason_in(std::string_view head) {
    while (!head.empty()) {
        std::string_view value = take_line(head);
        if (equal_but_for_case(take_until(value, ':'), "X-Cache-Reason"))
            return proxy::cache_reason_named(trimmed(value));
    }
    return proxy::CacheOutcome::Unknown;
}

}  // namespace scrimp::admin
