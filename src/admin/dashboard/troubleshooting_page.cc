#include "admin/dashboard/troubleshooting_page.h"

#include <string_view>

#include <fmt/format.h>

#include "admin/dashboard/dashboard.h"

namespace scrimp::admin {
namespace {

constexpr std::string_view troubleshooting_frame = R"(<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Troubleshooting · Scrimp LB</title>
<link rel="icon" href="data:,">
<style>{style}</style>
</head>
<body>
<header id="bar"><a href="/">Back to the dashboard</a></header>
<main class="manual">
<section>
<h1>Troubleshooting</h1>
<p class="lead">The dashboard and <code>scrimplb status</code> show a code with each problem. Look up
that code on this page. To check the machine itself (ports, firewall, files and clock), run
<code>sudo scrimplb doctor</code>.</p>
</section>
{areas}</main>
</body>
</html>
)";

/// Escapes `text`, and turns each span in backticks into a <code> element.
std::string inline_html(std::string_view text) {
    std::string html;
    bool is_code = false;
    for (const char letter : text) {
        switch (letter) {
            case '&':
                html += "&amp;";
                break;
            case '<':
                html += "&lt;";
                break;
            case '>':
                html += "&gt;";
                break;
            case '"':
                html += "&quot;";
                break;
            case '`':
                html += is_code ? "</code>" : "<code>";
                is_code = !is_code;
                break;
            default:
                html += letter;
        }
    }
    if (is_code) html += "</code>";
    return html;
}

std::string problem_kind_html(const ProblemKind& kind) {
    return fmt::format(
        "<article id=\"{0}\">\n"
        "<h3>{1} <a class=\"problem-code\" href=\"#{0}\">{0}</a></h3>\n"
        "<p>{2}</p>\n"
        "</article>\n",
        inline_html(kind.code), inline_html(kind.title), inline_html(kind.help));
}

}  // namespace

std::string troubleshooting_html(std::span<const problems::Area> areas) {
    std::string sections;
    for (const problems::Area& area : areas) {
        sections += fmt::format("<section>\n<h2>{}</h2>\n", inline_html(area.title));
        for (const ProblemKind* const kind : area.kinds) sections += problem_kind_html(*kind);
        sections += "</section>\n";
    }
    return fmt::format(troubleshooting_frame, fmt::arg("style", dashboard_style()),
                       fmt::arg("areas", sections));
}

Response troubleshooting_page() {
    // The page is built only once, because clients without a token can request it.
    static const std::string html = troubleshooting_html(problems::catalogue());
    static const std::string tag = entity_tag(html);
    return html_page(html, tag);
}

}  // namespace scrimp::admin
