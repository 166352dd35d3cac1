#include "plan/hints/hints.h"

#include <gtest/gtest.h>

#include "base/lines.h"
#include "base/strings.h"
#include "plan/hints/words.h"

namespace scrimp::plan {
namespace {

/// Names that end with "=" take a value.
std::vector<FlagSyntax> hint_flags(std::string_view names) {
    std::vector<FlagSyntax> flags;
    while (!names.empty()) {
        const std::string_view name = take_word(names);
        flags.push_back({std::string(trimmed(name, "=")), name.ends_with('=')});
    }
    return flags;
}

/// A part of the program's grammar. tests/e2e/hints_test.py checks all rows with the real one.
Grammar hint_grammar() {
    const std::string options =
        "allow= deny= basic-auth= body-limit= read-timeout= redirect-to= response-headers= "
        "health-check= domains= listen-port= protocol= compression hsts";
    const std::string change = "config-file= dry-run";
    const auto view = hint_flags("config-file= format= watch");
    return {{{"", {}, hint_flags("config-file= version")},
             {"serve",
              {},
              hint_flags(change +
                         " allow= basic-auth= health-check= redirect-to= listen-port= protocol= "
                         "compression no-compression"),
              {"DOMAIN"},
              2},
             {"set", {}, hint_flags(change), {"SITE"}, 99},
             {"unset", {}, hint_flags(change), {"SITE"}, 99},
             {"unserve", {"rm"}, hint_flags(change), {"DOMAIN"}, 1},
             {"status", {}, view},
             {"apps", {"ls"}, view},
             {"members", {}, view},
             {"explain", {}, view, {"SUBJECT"}, 1},
             {"logs", {}, hint_flags("f follow lines="), {}, 1},
             {"deploy", {}, hint_flags("config-file="), {"APP", "COMMAND"}, 99},
             {"leave"},
             {"drain", {}, {}, {}, 1},
             {"reload"},
             {"validate", {}, {}, {}, 1},
             {"join", {}, {}, {"ADDRESS"}, 99},
             {"setup"},
             {"setup balancer", {}, hint_flags("proxy= tunnel"), {}, 1},
             {"setup backend", {}, hint_flags("tunnel"), {}, 1},
             {"config"},
             {"config history"},
             {"config render", {}, {}, {}, 1},
             {"maintenance"},
             {"maintenance on", {}, view, {}, 1},
             {"maintenance off", {}, view, {}, 1}},
            hint_flags(options),
            {"compression", "load-balancer-config.notify", "automatic-https.email", "tunnel.mtu"},
            {"nginx"}};
}

using HintFunction = std::optional<Hint> (*)(std::span<const std::string>, const Grammar&);

/// The whole text of the hint, or "none".
std::string hint_text(HintFunction find, std::string_view line) {
    std::vector<std::string> words;
    while (!line.empty()) words.emplace_back(take_word(line));
    const std::optional<Hint> hint = find(words, hint_grammar());
    return hint ? hint->problem + "\n" + hint->advice : "none";
}

/// Each row has a command line, and the first command of its hint without "scrimplb".
void expect_commands(HintFunction find,
                     const std::vector<std::pair<std::string_view, std::string_view>>& rows) {
    for (const auto& [typed, expected] : rows) {
        const std::string text = hint_text(find, typed);
        const std::string_view indent = "\n  scrimplb ";
        const std::size_t at = text.find(indent);
        std::string_view command = text;
        if (at != std::string::npos) command.remove_prefix(at + indent.size());
        EXPECT_EQ(take_line(command), expected) << typed << "\n" << text;
    }
}

TEST(Hints, translate_the_commands_of_other_tools) {
    expect_commands(hint_for_rejected,
                    {{"certs", "apps"},
                     {"renew a.x", "explain a.x"},
                     {"cert renew --cert-name a.x", "explain a.x"},
                     {"block 203.0.113.7", "set SITE deny 203.0.113.7"},
                     {"ban a.x 10.0.0.0/8 ::1", "set a.x deny 10.0.0.0/8 ::1"},
                     {"kick b1", "leave"},
                     {"disable shop", "maintenance on shop"},
                     {"tunnel status", "status"},
                     {"passwd a.x ann:secret", "set a.x basic-auth ann"},
                     {"redirect a.x b.x", "serve a.x --redirect-to b.x"},
                     {"reverse-proxy --from a.x --to localhost:80", "serve a.x localhost:80"},
                     {"file-server --root /srv --domain a.x", "serve a.x /srv"},
                     {"site add a.x 80 --allow 10.0.0.0/8", "serve a.x 80 --allow 10.0.0.0/8"},
                     {"add site a.x 80", "serve a.x 80"},
                     {"funnel 80", "serve DOMAIN 80"},
                     {"app logs a.x --tail 5", "logs a.x --lines 5"},
                     {"a.x logs", "logs a.x"},
                     {"node ls", "members"},
                     {"list nodes", "members"},
                     {"list-sites", "apps"},
                     {"bodylimit a.x 5m", "set a.x body-limit 5m"},
                     {"drain node b1", "maintenance on --node b1 --all-balancers"},
                     {"serve a.x --proxy 10.0.0.5:80", "serve a.x 10.0.0.5:80"},
                     {"restart nginx", "reload"},
                     {"remove a.x", "unserve a.x"},
                     {"gzip a.x off", "set a.x compression off"},
                     {"-s reload", "reload"},
                     {"-t", "validate"},
                     {"certs --help", "apps"}});
}

TEST(Hints, correct_the_arguments_of_our_commands) {
    expect_commands(hint_for_rejected,
                    {{"apps a.x", "explain a.x"},
                     {"status --json", "status --format json"},
                     {"maintenance a.x on", "maintenance on a.x"},
                     {"maintenance disable a.x", "maintenance off a.x"},
                     {"setup lb --nginx", "setup balancer --proxy nginx"},
                     {"install nginx", "setup balancer --proxy nginx"},
                     {"setup --tunnel", "setup balancer --tunnel"},
                     {"config show", "config render"},
                     {"serve a.x --host 10.0.0.5 --port 80", "serve a.x 10.0.0.5:80"},
                     {"deploy a.x", "deploy a.x -- systemctl restart SERVICE"},
                     {"serve a.x 25565 --tcp", "serve tcp://a.x:25565 25565"},
                     {"serve a.x 53/udp", "serve udp://a.x:53 53"},
                     {"serve a.x 22 --tcp=2222", "serve tcp://a.x:2222 22"},
                     {"serve a.x 80 --no-tls", "serve http://a.x 80"},
                     {"serve a.x 80 --ssl", "serve a.x 80"},
                     {"serve a.x 80 --ssl off", "serve http://a.x 80"},
                     {"serve a.x 80 --no-gzip", "serve a.x 80 --no-compression"},
                     {"serve a.x 80 --user ann --password x", "serve a.x 80 --basic-auth ann"},
                     {"serve a.x 80 --helth-check /up", "serve a.x 80 --health-check /up"},
                     {"serve 80 a.x", "serve a.x 80"},
                     {"serve a.x www.a.x 80", "serve a.x,www.a.x 80"},
                     {"serve a.x users.txt 80", "help serve"},
                     {"serve a.x:80", "serve a.x 80"},
                     {"serve a.x 8080:80", "serve a.x 8080"},
                     {"serve a.x 10.0.0.5 80", "serve a.x 10.0.0.5:80"},
                     {"serve a.x off", "unserve a.x"},
                     {"serve status", "apps"},
                     {"serve a.x 80 --allow nobody", "none"}});
}

TEST(Hints, correct_the_keys_and_values_of_set) {
    expect_commands(hint_for_accepted,
                    {{"set a.x websocket on", "set a.x read-timeout 1h"},
                     {"set a.x https off", "serve http://a.x PORT"},
                     {"set shop gzip off", "set shop compression off"},
                     {"set a.x client_max_body_size 5m", "set a.x body-limit 5m"},
                     {"set a.x auth ann secret", "set a.x basic-auth ann"},
                     {"set a.x add_header X-A b", "set a.x response-headers X-A=b"},
                     {"set a.x alias b.x", "set a.x domains a.x b.x"},
                     {"set a.x email a@b.x", "set email a@b.x"},
                     {"set a.x alow ::1", "set a.x allow ::1"},
                     {"set a.x nonsense 1", "set a.x"},
                     {"set body-limit 5m a.x", "set a.x body-limit 5m"},
                     {"set compression off a.x", "set a.x compression off"},
                     {"set redirect-to b.x", "set SITE redirect-to b.x"},
                     {"set site a.x hsts off", "set a.x hsts off"},
                     {"set notfy x", "set notify x"},
                     {"unset a.x whitelist", "unset a.x allow"}});
}

TEST(Hints, stop_commands_that_would_do_something_else) {
    expect_commands(hint_for_accepted, {{"set a.x redirect-to off", "unset a.x redirect-to"},
                                        {"set a.x basic-auth off", "unset a.x basic-auth"},
                                        {"set a.x basic-auth on", "set a.x basic-auth USER"},
                                        {"set notify off", "unset notify"},
                                        {"serve tcp 22", "serve tcp://DOMAIN:22 22"},
                                        {"join scrimp_0123", "setup backend"}});
}

TEST(Hints, leave_valid_commands_alone) {
    for (const char* const valid : {"set a.x",
                                    "set auth",
                                    "set cache allow ::1",
                                    "set a.x hsts off",
                                    "set a.x hsts",
                                    "set a.x allow=::1",
                                    "set A.X Body_Limit 5m",
                                    "set a.x port 81",
                                    "set compression off",
                                    "set tunnel.mtu 1200",
                                    "set notify https://a.x/b",
                                    "set a.x health-check off",
                                    "set a.x basic-auth ann",
                                    "set a.x basic-auth ann:$6$x",
                                    "set a.x basic-auth file:/u",
                                    "set a.x allow none",
                                    "unset a.x allow deny",
                                    "unset email",
                                    "serve status 80",
                                    "serve https://tcp 80",
                                    "join 10.0.0.5",
                                    "deploy a.x -- set a.x ssl on"})
        EXPECT_EQ(hint_text(hint_for_accepted, valid), "none") << valid;
}

TEST(Hints, name_only_a_word_that_was_typed) {
    EXPECT_TRUE(hint_text(hint_for_rejected, "cert renew").starts_with("there is no 'cert' "));
    EXPECT_TRUE(
        hint_text(hint_for_rejected, "config edit").starts_with("there is no 'config edit"));
    EXPECT_TRUE(hint_text(hint_for_rejected, "drain node b1").starts_with("\n"));
}

TEST(Hints, keep_the_node_and_the_dry_run) {
    expect_commands(hint_for_rejected,
                    {{"block ::1 a.x --dry-run --config-file /c",
                      "set a.x deny ::1 --dry-run --config-file /c"},
                     {"renew a.x --dry-run", "explain a.x"},
                     {"restart a.x --config-file /c",
                      "deploy a.x --config-file /c -- systemctl restart SERVICE"}});
}

TEST(Hints, suggest_no_command_without_a_flag_that_may_be_a_guard) {
    expect_commands(hint_for_rejected, {{"serve a.x 80 --ssl --staff-only", "help serve"},
                                        {"add a.x 80 --staff-only", "help serve"}});
}

TEST(Hints, do_not_repeat_secrets) {
    for (const char* const typed :
         {"serve a.x 80 --password secret", "serve a.x 80 --auth ann:secret",
          "set a.x password secret", "set a.x basic-auth ann:secret", "passwd a.x ann secret",
          "serve a.x 80 --basic-auth ann:secret", "setup backend --token secret"})
        EXPECT_EQ(hint_text(hint_for_rejected, typed).find("secret"), std::string::npos) << typed;
}

TEST(Hints, correct_typing_errors_but_not_other_words) {
    const std::vector<std::string_view> words{"setup", "set", "status", "join", "ls", "hsts"};
    for (const char* const typo : {"stauts", "STATUS", "statu", "sttus", "statuss", "stat"})
        EXPECT_EQ(corrected_word(typo, words), "status") << typo;
    for (const char* const other : {"stop", "cert", "down", "ps", "https", "get", ""})
        EXPECT_EQ(corrected_word(other, words), std::nullopt) << other;
}

TEST(Hints, quote_arguments_for_a_shell) {
    for (const auto& [word, quoted] :
         std::vector<std::pair<std::string, std::string>>{{"a.x/b,c:1", "a.x/b,c:1"},
                                                          {"", "''"},
                                                          {"*.a.x", "'*.a.x'"},
                                                          {"it's $x", R"('it'\''s $x')"},
                                                          {"münchen.x", "'münchen.x'"},
                                                          {"a\x1b", R"('a'$'\x1b''')"}})
        EXPECT_EQ(shell_quoted(word), quoted);
}

}  // namespace
}  // namespace scrimp::plan
