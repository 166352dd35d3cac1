#include "app/cli/cli.h"

#include <gtest/gtest.h>

#include "app/cli/terminal.h"

namespace scrimp::app {

using Words = std::vector<std::string>;

/// Returns the first line of the error.
static std::string usage_error(const Words& words) {
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command_line(words), 2);
    const std::string error = testing::internal::GetCapturedStderr();
    return error.substr(0, error.find('\n')).erase(0, error.find(' ') + 1);
}

TEST(CommandLine, reads_flags_as_go_writes_them) {
    for (const Words& words : {Words{"-config-file", "/-odd.json", "-enumerate-network=F"},
                               Words{"-config-file=/-odd.json", "-enumerate-network=false"}})
        EXPECT_NE(usage_error(words).find("/-odd.json"), std::string::npos);
}

TEST(CommandLine, answers_questions_about_itself_with_success) {
    testing::internal::CaptureStdout();
    EXPECT_EQ(run_command_line({"-version"}), 0);
    EXPECT_EQ(testing::internal::GetCapturedStdout(), "scrimplb " SCRIMP_VERSION "\n");
    testing::internal::CaptureStdout();
    EXPECT_EQ(run_command_line({"--help-all"}), 0);
    const std::string help = testing::internal::GetCapturedStdout();
    for (const char* word : {"Examples:", "--config-file", "validate", "wire", "check-nginx"}) {
        EXPECT_NE(help.find(word), std::string::npos) << word;
    }
    EXPECT_LT(help.find("\nTroubleshooting:\n  status "), help.find("\nDeployments:\n  deploy "));
    EXPECT_EQ(help.find("Others:"), std::string::npos) << "a verb is in no group";
}

TEST(CommandLine, shows_each_command_s_own_examples) {
    for (const std::string verb : {"keygen", "keyring", "leave", "reload", "undrain", "wire"}) {
        testing::internal::CaptureStdout();
        EXPECT_EQ(run_command_line({verb, "--help"}), 0);
        EXPECT_NE(testing::internal::GetCapturedStdout().find("\n  scrimplb " + verb),
                  std::string::npos)
            << verb;
    }
}

TEST(CommandLine, has_a_short_help_and_the_verbs_of_other_programs) {
    const auto said = [](const Words& words) {
        testing::internal::CaptureStdout();
        EXPECT_EQ(run_command_line(words), 0);
        return testing::internal::GetCapturedStdout();
    };
    EXPECT_EQ(said({"version"}), said({"--version"}));
    EXPECT_NE(said({"help", "deploy"}).find(" app -- command...\n"), std::string::npos);
    EXPECT_EQ(said({"help", "rm"}), said({"unserve", "--help"}));
    EXPECT_EQ(said({"help", "ls"}), said({"apps", "--help"}));
    EXPECT_NE(said({"help"}).find("\n  logs "), std::string::npos);
    EXPECT_EQ(said({"help"}).find("\n  rtt "), std::string::npos);
    EXPECT_EQ(said({"help", "serve"}).find("Other options:"), std::string::npos)
        << "a flag is in no group";
}

TEST(CommandLine, suggests_a_spelling_or_a_page_and_never_a_command) {
    EXPECT_EQ(usage_error({"statsu"}), "there is no command 'statsu'. Did you mean 'status'?");
    EXPECT_EQ(usage_error({"config", "histroy"}),
              "there is no command 'config histroy'. Did you mean 'history'?");
    EXPECT_EQ(usage_error({"seed", "show"}), "there is no command 'seed show'.");
    EXPECT_EQ(usage_error({"qwertz", "a.example", "80"}), "there is no command 'qwertz'.");
    EXPECT_EQ(usage_error({"remove", "a.example"}),
              "there is no command 'remove'. See `scrimplb help unserve`.");
    EXPECT_EQ(usage_error({"serve", "a.example", "80", "--ssl"}),
              "`scrimplb serve` has no flag '--ssl'. See /usr/share/doc/scrimplb/tls.md.");
    EXPECT_EQ(usage_error({"serve", "a.example", "80", "--helth-check", "/"}),
              "`scrimplb serve` has no flag '--helth-check'. Did you mean 'health-check'?");
    EXPECT_TRUE(usage_error({"set", "a.example", "alow", "::1"})
                    .starts_with("'alow' is not an option of a site. Did you mean 'allow'?"));
    EXPECT_EQ(usage_error({"set", "allow", "::1"}),
              "'allow' is an option of a site, so name the site first");
}

TEST(CommandLine, says_what_is_missing) {
    EXPECT_EQ(usage_error({"config"}),
              "a command is needed: history, diff, render, rollback, unpin");
    EXPECT_EQ(usage_error({"explain"}), "subject is required");
}

TEST(CommandLine, rejects_what_would_be_dropped_or_misread) {
    for (const auto& [words, cause] : std::initializer_list<std::pair<Words, const char*>>{
             {{"serve", "a.example", "80", "--cache=10m"}, "--cache is a switch"},
             {{"serve", "a.example", "80", "--drop-guards="}, "--drop-guards is a switch"},
             {{"serve", "a.example", "80", "--cache", "--no-cache"}, "several different"},
             {{"serve", "a.example", "80", "--name", "--cache"}, "--name needs a value"},
             {{"serve", "a.example", "80", "--allow=", "::1"}, "--allow needs a value"},
             {{"serve", "a.example", "80", "\u2014allow", "::1"}, "typographic dash"},
             {{"serve", "a.example", "80", "--basic-auth=“ann”"}, "typographic quote"},
             {{"serve", "tcp", "22"}, "is not a domain"},
             {{"serve", "a.example", "--redirect-to", "off"}, "is not a switch"},
             {{"set", "a.example", "basic-auth", "on"}, "is not a switch"},
             {{"set", "a.example", "forward-auth", "false"}, "is not a switch"},
             {{"set", "a.example", "host-header", "none"}, "is not a switch"},
             {{"join", "scrimp_0123"}, "takes the address of a node"},
             {{"drain", ""}, "an argument is empty"},
             {{"drain", "shop", "--target", ""}, "--target needs a value"},
             {{"drain", "shop", "--target", "1", "--target=2"}, "--target is given twice"},
             {{"logs", "shop", "-n", "0x10"}, "is not a whole number"},
             {{"--config-file", "/a.json", "status"}, "write --config-file after the command"}})
        EXPECT_NE(usage_error(words).find(cause), std::string::npos) << cause;
}

TEST(CommandLine, colours_states_and_nothing_else) {
    EXPECT_EQ(painted("down   a.test  it is down\nup     b.test\n"),
              "\x1b[31mdown\x1b[0m   a.test  it is down\n\x1b[32mup\x1b[0m     b.test\n");
    EXPECT_EQ(painted("NAME  STATE\nb1    dead\n\n"), "NAME  STATE\nb1    \x1b[31mdead\x1b[0m\n\n");
    EXPECT_EQ(painted(""), "");
}

TEST(CommandLine, refuses_what_it_does_not_know_with_status_2) {
    for (const Words& words : {Words{"-config-fil", "x"}, Words{"vaildate", "x"}, Words{"validate"},
                               Words{"wire"}, Words{"validate", "a", "b"}}) {
        testing::internal::CaptureStderr();
        EXPECT_EQ(run_command_line(words), 2);
        EXPECT_FALSE(testing::internal::GetCapturedStderr().empty());
    }
}

TEST(CommandLine, tells_a_hook_that_is_called_otherwise_than_its_client_does) {
    const auto said = [](const Words& words) {
        testing::internal::CaptureStderr();
        EXPECT_EQ(run_command_line(words), 2);
        return testing::internal::GetCapturedStderr();
    };
    EXPECT_NE(said({"challenge", "certbot", "add"}).find("CERTBOT_TOKEN is not set"),
              std::string::npos);
    EXPECT_NE(said({"challenge", "dehydrated", "--", "deploy_challenge", "a.test", "token"})
                  .find("not by 2 words"),
              std::string::npos);
    EXPECT_EQ(run_command_line({"challenge", "dehydrated", "--", "startup_hook"}), 0);
}

TEST(CommandLine, names_a_missing_configuration_file) {
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command_line({"-config-file", "/no/such/scrimp.json"}), 2);
    const std::string said = testing::internal::GetCapturedStderr();
    EXPECT_NE(said.find("/no/such/scrimp.json"), std::string::npos) << said;
}

TEST(CommandLine, takes_the_last_of_an_option_that_is_given_twice) {
    testing::internal::CaptureStderr();
    EXPECT_EQ(run_command_line({"--config-file", "/a.json", "-config-file", "/b.json"}), 2);
    const std::string said = testing::internal::GetCapturedStderr();
    EXPECT_NE(said.find("/b.json"), std::string::npos) << said;
}

}  // namespace scrimp::app
