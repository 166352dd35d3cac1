// `scrimplb apps` and `scrimplb weight`.
#include <cstdio>
#include <memory>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "admin/views/answers.h"
#include "app/cli/ask_node.h"
#include "base/ascii.h"
#include "service/application/application.h"
#include "text/json.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

constexpr const char* apps_footer =
    "In a balancer's JSON output, `state` is `served`, `unserved` (no backend is available),\n"
    "`refused` (the balancer rejects the application), `left-out` (the proxy rejects it) or\n"
    "`failing-open` (only unhealthy backends are left, and they receive the requests).\n"
    "Examples:\n"
    "  scrimplb apps\n"
    "  scrimplb apps --format json | jq -r '.applications[] | select(.state != \"served\")'\n";

constexpr const char* weight_footer =
    "The weight is kept across restarts. `default` restores the configured weight.\n"
    "Examples:\n"
    "  scrimplb weight shop       # print the weight\n"
    "  scrimplb weight shop 10    # a tenth of the requests of a backend with weight 100\n";

constexpr const char* default_word = "default";

struct WeightWords {
    AdminOptions admin{};
    std::string application{};
    std::string weight{};
};

/// Returns 0 if `text` is not a valid weight.
int weight_of(const std::string& text) {
    const int weight = ascii::parse_integer<int>(text).value_or(0);
    return weight >= 1 && weight <= service::announced_weight_max ? weight : 0;
}

/// The error for an invalid weight; empty if it is valid.
std::string weight_complaint(const std::string& text) {
    if (text == default_word || weight_of(text) > 0) return {};
    return "must be a number from 1 to " + std::to_string(service::announced_weight_max) +
           ", or default";
}

int print_weight(const WeightWords& words) {
    const std::string target = "/v1/weight?application=" + percent_encoded(words.application);
    if (words.admin.format == "json") return ask_and_print(words.admin, target);
    const auto answer = ask_node(words.admin, target).and_then([](const auto& got) {
        return parse_struct<admin::WeightAnswer>(got.body);
    });
    if (!answer) return report_error(answer.error().message);
    std::string text = std::to_string(answer->weight);
    if (answer->weight != answer->configured)
        text += " (by hand; the configuration says " + std::to_string(answer->configured) + ")";
    std::puts(text.c_str());
    return 0;
}

int say_weight(const WeightWords& words) {
    if (words.weight.empty()) return print_weight(words);
    if (words.admin.format == "json")
        return report_error("--format applies only when the weight is shown", exit_usage);
    Json body = {{"application", words.application}};
    if (words.weight != default_word) body["weight"] = weight_of(words.weight);
    return act_and_print(words.admin, "/v1/weight", body);
}

}  // namespace

void add_application_verbs(CLI::App& cli, Verbs& verbs) {
    const auto asked = std::make_shared<AdminOptions>();
    CLI::App* const apps = cli.add_subcommand("apps", "List the applications and their states");
    apps->alias("ls");
    apps->footer(apps_footer);
    add_where(*apps, asked);
    add_format(*apps, asked->format);
    add_watch(*apps, asked);
    verbs.push_back({apps, [asked] { return ask_and_print(*asked, "/v1/applications"); }});

    const auto said = std::make_shared<WeightWords>();
    CLI::App* const weight = cli.add_subcommand(
        "weight", "Show or set this backend's share of an application's requests");
    weight->footer(weight_footer);
    weight->add_option("app", said->application, "An application or a site")
        ->type_name("APP")
        ->required();
    weight
        ->add_option("weight", said->weight,
                     "1 to 100, relative to the other backends, or `default`")
        ->type_name("N")
        ->check(weight_complaint);
    add_where(*weight, {said, &said->admin});
    add_format(*weight, said->admin.format);
    verbs.push_back({weight, [said] { return say_weight(*said); }});
}

}  // namespace scrimp::app
