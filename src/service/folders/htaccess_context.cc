#include "service/folders/htaccess_context.h"

#include <algorithm>

#include "service/application/option_values.h"
#include "service/table/places.h"

namespace scrimp::service {

bool HtaccessContext::has_consent() const {
    return std::ranges::count(site.publish, folder + ".htaccess") > 0;
}

std::string HtaccessContext::request_for(const std::string& path) const {
    return request_text(path, root + path.substr(std::min(site.prefix.size(), path.size())),
                        path.ends_with('/') ? path_kind::directory : path_kind::file,
                        "GET " + path);
}

RequestTest HtaccessContext::reject(HtaccessNotice::Kind kind, int line) const {
    if (!has_consent()) notices.insert({folder, kind, line});
    return RequestTest(!has_consent());
}

RequestTest HtaccessContext::settle(const RequestTest& scope, const RequestTest& for_stranger,
                                    const RequestTest& for_listed, int line,
                                    std::string_view name) const {
    using enum HtaccessNotice::Kind;
    const RequestTest denied = is_url_within(url()) & scope & for_stranger;
    if (denied.is_never()) return for_stranger;
    const auto denies = [&](const std::string& path) { return denied.matches(request_for(path)); };
    const bool is_login = for_stranger != for_listed;
    const bool is_whole =
        folder == "/" ? denies(url()) || denies(url() + (site.is_php ? "index.php" : "index.html"))
                      : denies(url() + "a") && denies(url() + "a.txt");
    if (has_consent()) {
        const bool is_open = !scope.is_exact() || (is_whole && !is_login);
        return is_open ? RequestTest(false) : for_listed.certain();
    }
    if (!is_login) {
        const auto kind = is_whole ? Denial : Partial;
        notices.insert({folder, denied.is_exact() ? kind : Unsupported, line});
        return for_stranger;
    }
    const auto is_replaced_at = [&](const std::string& path) {
        return (denies(path) || denies(path + "/")) &&
               (path == site.top || !denies(path.substr(0, path.rfind('/') + 1)));
    };
    if (std::ranges::any_of(site.passed, is_replaced_at)) return for_listed;
    if (std::ranges::none_of(site.guarded, is_replaced_at)) {
        std::string path(without_slash(url().append(name)));
        if (is_path_within(site.top, path)) path = site.top;
        const bool can_be_guarded = is_replaced_at(path) && parse_path(path + "/");
        notices.insert({folder, Login, line, can_be_guarded ? path + "/" : ""});
    }
    return for_stranger;
}

}  // namespace scrimp::service
