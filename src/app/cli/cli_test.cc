#include "app/cli/cli.h"

#include <gtest/gtest.h>

#include "app/cli/terminal.h"

namespace scrimp::app {

using Words = std::vector<std::string>;

TEST(CommandLine, reads_flags_as_go_writes_them) {
    EXPECT_EQ(rewrite_go_flags({"-config-file", "a.json", "-enumerate-network"}),
              (Words{"--config-file", "a.json", "--enumerate-network"}));
    EXPECT_EQ(rewrite_go_flags({"-config-file=-odd-.json"}), (Words{"--config-file=-odd-.json"}));
    EXPECT_EQ(rewrite_go_flags({"-enumerate-network=false", "-version"}),
              (Words{"--enumerate-network=false", "--version"}));
}

TEST(CommandLine, leaves_other_words_alone) {
    const Words words{"--config-file", "x", "-h", "-", "validate", "--", "-looks-like-a-flag"};
    EXPECT_EQ(rewrite_go_flags(words), words);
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

TEST(CommandLine, suggests_the_verb_that_was_meant) {
    const auto said = [](const Words& words) {
        testing::internal::CaptureStderr();
        EXPECT_EQ(run_command_line(words), 2);
        return testing::internal::GetCapturedStderr();
    };
    const std::string use = "Use this command:\n  scrimplb ";
    EXPECT_EQ(said({"statsu"}),
              "scrimplb: there is no 'statsu'; did you mean 'status'?\n" + use + "status\n");
    EXPECT_EQ(
        said({"config", "histroy"}),
        "scrimplb: there is no 'histroy'; did you mean 'history'?\n" + use + "config history\n");
    EXPECT_EQ(said({"maint", "onn", "a b"}),
              "scrimplb: there is no 'onn'; did you mean 'on'?\n" + use + "maintenance on 'a b'\n");
    EXPECT_EQ(said({"history"}),
              "scrimplb: there is no 'history'; did you mean 'config history'?\n" + use +
                  "config history\n");
    EXPECT_EQ(
        said({"qwertz"}),
        "scrimplb: there is no 'qwertz' command\nTo list all commands:\n  scrimplb --help-all\n");
}

TEST(CommandLine, says_what_is_missing) {
    const auto said = [](const Words& words) {
        testing::internal::CaptureStderr();
        EXPECT_EQ(run_command_line(words), 2);
        return testing::internal::GetCapturedStderr();
    };
    EXPECT_EQ(said({"config"}),
              "scrimplb config: one of these words is needed: history diff render rollback unpin\n"
              "Run with --help for more information: scrimplb config --help\n");
    EXPECT_EQ(said({"explain"}),
              "scrimplb: subject is required\n"
              "Run with --help for more information: scrimplb explain --help\n");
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
