#include "proxy/nginx/blocking.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/strings.h"
#include "proxy/generator/ban_files.h"
#include "proxy/generator/defaults.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// The names that these programs give in User-Agent. No search engine's main crawler is among them.
constexpr auto crawler_names = std::to_array<std::string_view>(
    {// AI crawlers and assistants.
     "AI2Bot", "Amazon(?:bot|BuyForMe|-kendra|-QBusiness)", "Amzn-(?:SearchBot|User)",
     "anthropic-ai", "AzureAI-SearchBot", "bedrockbot", "Bytespider", "CCBot", "ChatGLM-Spider",
     "ChatGPT-User", "Claude(?:Bot|-User|-SearchBot|-Web)", "cohere-(?:ai|training)", "DeepSeekBot",
     "Diffbot", "DoubaoBot", "DuckAssistBot", "ERNIEBot", "FacebookBot", "Gemini-Deep-Research",
     "Google(?:Other|-?Agent|-CloudVertexBot|-NotebookLM|-GeminiNotebook)", "GPTBot", "GrokBot",
     "ImagesiftBot", "Kimi(?:Bot|-Agent|-SearchBot|-User)",
     "meta-(?:externalagent|externalfetcher|webindexer)", "MistralAI-", "MoonshotBot",
     "OAI-SearchBot", "omgili", "PanguBot", "Perplexity(?:Bot|-User)", "QwenBot", "TikTokSpider",
     "Timpibot", "TongyiBot", "Webzio", "xAI-Grok", "YiyanBot", "YouBot",
     // Scrapers.
     "AhrefsBot", "Barkrowler", "BLEXBot", "Crawl4AI", "DataForSeoBot", "DotBot", "Firecrawl",
     "img2dataset", "MJ12bot", "Scrapy", "SemrushBot"});

/// The first expression recognizes the usual browsers, which saves them the slower ones. A program
/// that names its home page, or no browser engine, is not a browser even if it begins with
/// "Mozilla". The leading space lets PCRE skip to the beginnings of words.
constexpr std::string_view crawler_maps = R"nginx(map " $http_user_agent" $scrimp_agent {{
    "~^ Mozilla/5[.]0 [(](?:Windows|Macintosh|X11|Linux|Android|iPhone|iPad)[^()]*+[)] (?:AppleWebKit/[\d.]++ [(]KHTML, like Gecko[)]|Gecko/[\d.]++)(?: (?:Chrome|Safari|Firefox|Version|Mobile|Edg|CriOS)(?:/[\w.]++)?+)++$" browser;
    "~*[ (;](?:{})" crawler;
    "~*compatible|http|bot[/;)]|feed|rss" '';
    "~*^ Mozilla/.*(?:AppleWebKit|Gecko)/" browser;
}}
map $uri $scrimp_is_content {{
    default 1;
    /robots.txt '';
    "~^/[.]well-known/" '';
}}
map $scrimp_agent $scrimp_crawler {{
    crawler $scrimp_is_content;
}})nginx";

constexpr std::string_view challenge_maps =
    R"nginx(# Only a browser that opens a page can pass the challenge.
map $scrimp_agent$cookie_{} $scrimp_untested {{
    browser $scrimp_opens_page;
}}
map "$request_method $http_sec_fetch_dest$http_authorization$http_scrimplb_key $http_accept\n$uri" $scrimp_opens_page {{
    "~*(?:rss|atom)[+]xml|\n.*(?:/api/|/(?:feed|rss|atom)s?/?$|[.](?:xml|rss|atom|ics|json)$)" '';
    "~^GET (?:document | .*text/html.*\n)" $scrimp_is_content;
    # A scraper that poses as a browser often accepts any type, and so does an app that loads a file.
    "~*^GET  (?:[*]/[*])?\n(?!.*[.](?!html?$|php$)\w+$)" $scrimp_is_content;
}})nginx";

/// Groups the names by their first letters, so that PCRE tries only a few of them for each word.
std::string crawler_pattern() {
    std::map<std::string, std::vector<std::string_view>> by_initial;
    for (const std::string_view name : crawler_names)
        by_initial[lower(name.substr(0, 1))].push_back(name.substr(1));
    std::vector<std::string> groups;
    groups.reserve(by_initial.size());
    for (const auto& [initial, rests] : by_initial)
        groups.push_back(fmt::format("{}(?:{})", initial, fmt::join(rests, "|")));
    return fmt::to_string(fmt::join(groups, "|"));
}

void write_status_jump(Text& text, std::string_view condition, int status,
                       std::string_view location) {
    write_line_if(text, condition, fmt::format("return {};", status));
    text.line(fmt::format("error_page {} = {};", status, location));
}

std::string ban_file_test(const RenderOptions& options, std::string_view name) {
    return "-f " + nginx_quoted(fmt::format("{}/{}", ban_folder(options.target_path), name));
}

void write_blocked_page(Text& text, std::string_view location, std::string_view page) {
    text.open(fmt::format("location {}", location));
    text.line(fmt::format("set $scrimp_blocked {};", nginx_blocked_mark));
    text.line("types {}");  // The URL's extension must not select the type.
    text.line(fmt::format("default_type \"{}\";", unavailable_page_type));
    text.line("add_header Cache-Control no-store always;");
    text.line(fmt::format("return 403 '{}';", page));
    text.close();
}

}  // namespace

void NginxBlocking::add(const service::Options& options) {
    bots = std::max(bots, options.bots.value_or(service::Bots::Allow));
    has_links |= options.share.has_value();
}

bool tests_ban_files(const RenderOptions& options) {
    return !options.target_path.empty() && options.http_port != 0 && !options.is_cache_origin;
}

NginxBlocking nginx_blocking(const service::RoutingTable& table, const RenderOptions& options) {
    NginxBlocking blocking{.has_bans = !table.bans->empty() || tests_ban_files(options)};
    for (const service::Route& route : table.routes) blocking.add(*route.application.options);
    return blocking;
}

void write_blocking_variables(Text& text, const service::RoutingTable& table,
                              const RenderOptions& options) {
    const NginxBlocking blocking = nginx_blocking(table, options);
    if (blocking.any()) write_nginx_variable(text, "scrimp_blocked", "");
    if (!table.bans->empty()) write_ban_list(text, *table.bans);
    if (blocking.bots != service::Bots::Allow)
        text.line(fmt::format(crawler_maps, crawler_pattern()));
    if (blocking.bots == service::Bots::Challenge)
        text.line(fmt::format(challenge_maps, browser_cookie));
}

void write_ban_list(Text& text, std::span<const Network> bans) {
    text.open(nginx_ban_list);
    for (const Network& each : bans) text.line(each.text() + " 1;");
    text.close();
}

void write_ban_probe(Text& text, const RenderOptions& options) {
    if (!tests_ban_files(options)) return;
    text.open(fmt::format("location = {}", ban_probe_path));
    write_line_if(text, "$scrimp_local = 0", "return 404;");
    text.line("access_log off;");
    text.line(nginx_uncached_files);
    write_line_if(text, ban_file_test(options, ban_probe_file),
                  fmt::format("return 200 {};", ban_probe_success));
    text.line("return 200 missing;");
    text.close();
}

void write_blocking(Text& text, const RenderOptions& options, bool has_bans, service::Bots bots) {
    // nginx has formatted $remote_addr itself, so a forwarded header cannot name another file.
    if (tests_ban_files(options))
        write_line_if(text, ban_file_test(options, "$remote_addr"), "return 434;");
    if (has_bans) write_line_if(text, "$scrimp_banned", "return 434;");
    if (has_bans || tests_ban_files(options)) text.line("error_page 434 = @scrimp_blocked;");
    if (bots != service::Bots::Allow)
        write_status_jump(text, "$scrimp_crawler", 435, "@scrimp_blocked");
    if (bots == service::Bots::Challenge)
        write_status_jump(text, "$scrimp_untested", 436, "@scrimp_browser_check");
}

void write_stranger_rejection(Text& text, std::string_view variable) {
    write_status_jump(text, fmt::format("{} = ''", variable), 433, "@scrimp_stranger");
}

void write_blocking_locations(Text& text, const NginxBlocking& blocking) {
    if (blocking.has_bans || blocking.bots != service::Bots::Allow)
        write_blocked_page(text, "@scrimp_blocked", blocked_page);
    if (blocking.bots == service::Bots::Challenge)
        write_blocked_page(text, "@scrimp_browser_check", browser_check_page);
    if (blocking.has_links) write_blocked_page(text, "@scrimp_stranger", stranger_page);
}

}  // namespace scrimp::proxy
