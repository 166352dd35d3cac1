#include "admin/dashboard/dashboard.h"

#include <string>

#include "admin/http/http.h"

namespace scrimp::admin {

std::string_view dashboard_style() {
    constexpr std::string_view start_tag = "<style>";
    const std::size_t start = dashboard_html.find(start_tag) + start_tag.size();
    return dashboard_html.substr(start, dashboard_html.find("</style>") - start);
}

Response html_page(std::string_view html, const std::string& tag) {
    const auto only = [](std::string_view what, std::string_view hash) {
        return std::string(what) + " 'sha256-" + std::string(hash) + "'; ";
    };
    const std::string policy = "default-src 'none'; connect-src 'self'; img-src data:; " +
                               only("style-src", dashboard_style_hash) +
                               only("script-src", dashboard_script_hash) +
                               "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
                               "require-trusted-types-for 'script'; trusted-types 'none'";
    return {.content_type = "text/html; charset=utf-8",
            .body = std::string(html),
            .headers = {{"Content-Security-Policy", policy}, {"ETag", tag}}};
}

Response dashboard_page() {
    // Computed once, since anyone may request the page, and often.
    static const std::string tag = entity_tag(dashboard_html);
    return html_page(dashboard_html, tag);
}

}  // namespace scrimp::admin
