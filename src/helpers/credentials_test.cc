#include "helpers/credentials.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <map>

namespace scrimp::helpers {
namespace {

Environment of(std::map<std::string, std::string> variables) {
    return [variables = std::move(variables)](const char* name) -> std::optional<std::string> {
        const auto found = variables.find(name);
        if (found == variables.end()) return std::nullopt;
        return found->second;
    };
}

Result<Credentials> find(const Environment& environment, const CredentialsPlace& place = {}) {
    HttpClient client(std::chrono::seconds{5});
    return find_credentials(client, place, environment);
}

/// Files of AWS's tools in a directory of the test's own, as the environment names them.
class AwsFiles {
  public:
    AwsFiles(const std::string& credentials, const std::string& config) {
        write("AWS_SHARED_CREDENTIALS_FILE", credentials);
        write("AWS_CONFIG_FILE", config);
        // Nothing but the files is asked, and nobody outside this machine by mistake.
        variables["AWS_EC2_METADATA_DISABLED"] = "True";
        variables["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = "http://127.0.0.1:1";
    }
    ~AwsFiles() {
        for (const char* variable : {"AWS_SHARED_CREDENTIALS_FILE", "AWS_CONFIG_FILE"}) {
            std::remove(variables[variable].c_str());
        }
    }
    AwsFiles(const AwsFiles&) = delete;
    AwsFiles& operator=(const AwsFiles&) = delete;

    std::map<std::string, std::string> variables{};

  private:
    void write(const char* variable, const std::string& text) {
        const std::string path = testing::TempDir() + variable + std::to_string(getpid());
        std::ofstream(path) << text;
        variables[variable] = path;
    }
};

std::string id_of(const AwsFiles& files, const CredentialsPlace& place = {}) {
    const auto found = find(of(files.variables), place);
    return found ? found->key.access_key_id : found.error().message;
}

TEST(ProfileKeys, are_both_or_none) {
    const auto all = keys_of({{"aws_access_key_id", "ID"},
                              {"aws_secret_access_key", "a/b+c=d"},
                              {"aws_session_token", "t"}});
    ASSERT_TRUE(all && *all);
    EXPECT_EQ((*all)->access_key_id, "ID");
    EXPECT_EQ((*all)->secret_access_key, "a/b+c=d");
    EXPECT_EQ((*all)->session_token, "t");
    EXPECT_EQ(keys_of({{"region", "x"}}), std::nullopt);
    EXPECT_EQ(keys_of({{"aws_access_key_id", "ID"}}).error().message,
              "lacks aws_access_key_id or aws_secret_access_key");
}

TEST(Credentials, of_a_profile_are_in_either_file_of_the_aws_tools) {
    const std::string keys = "\naws_secret_access_key=s\naws_access_key_id=";
    AwsFiles files("[default]" + keys + "shared\n[x]\nregion=r\n",
                   "[default]" + keys + "configured\n[profile x]" + keys + "x\n");
    EXPECT_EQ(id_of(files), "shared");
    EXPECT_EQ(id_of(files, {.profile = "x"}), "x");
    files.variables["AWS_PROFILE"] = "x";
    EXPECT_EQ(id_of(files), "x");
    EXPECT_TRUE(id_of(files, {.file = files.variables["AWS_SHARED_CREDENTIALS_FILE"]})
                    .ends_with("has no aws_access_key_id"));
}

TEST(Credentials, are_the_same_however_their_file_was_saved) {
    const std::string plain =
        "[default]\nAWS_ACCESS_KEY_ID = ID # mine\nAWS_SECRET_ACCESS_KEY = \"s/e+c\"\n";
    std::string wide = "\xff\xfe";
    std::string windows = "\xef\xbb\xbf";
    for (const char c : plain) {
        wide.append({c, '\0'});
        windows.append(c == '\n' ? "\r" : "").append(1, c);
    }
    for (const std::string& text : {plain, wide, windows}) {
        const AwsFiles files(text, "");
        const auto found = find(of(files.variables));
        ASSERT_TRUE(found) << found.error().message;
        EXPECT_EQ(found->key.access_key_id, "ID");
        EXPECT_EQ(found->key.secret_access_key, "s/e+c");
    }
}

TEST(Credentials, are_found_however_their_profile_is_named) {
    const std::string keys = "\naws_secret_access_key=s\naws_access_key_id=";
    AwsFiles old("[x]" + keys + "x\naws_security_token = t\n", "");
    old.variables["AWS_DEFAULT_PROFILE"] = "x";
    EXPECT_EQ(find(of(old.variables))->key.session_token, "t");
    AwsFiles home("[default]" + keys + "home\n", "");
    const std::string path = home.variables["AWS_SHARED_CREDENTIALS_FILE"];
    home.variables["HOME"] = path.substr(0, path.rfind('/'));
    home.variables["AWS_SHARED_CREDENTIALS_FILE"] = "~" + path.substr(path.rfind('/'));
    EXPECT_EQ(id_of(home), "home");
    EXPECT_EQ(id_of(home, {.file = home.variables["AWS_SHARED_CREDENTIALS_FILE"]}), "home");
    home.variables["AWS_SHARED_CREDENTIALS_FILE"] = path;
}

TEST(Credentials, that_cannot_be_used_are_explained) {
    const std::string id = "AKIAIOSFODNN7EXAMPLE";
    const auto expect = [](const std::string& text, std::string_view why) {
        const AwsFiles files(text, "");
        const std::string said =
            id_of(files, {.file = files.variables.at("AWS_SHARED_CREDENTIALS_FILE")});
        EXPECT_NE(said.find(why), std::string::npos) << said;
    };
    expect("", "is empty");
    expect("Access key ID,Secret access key\nID,s\n", "line 1: invalid INI");
    expect("default:\n  aws_access_key_id: ID\n", "add the line [default]");
    expect("[Default]\naws_access_key_id = ID\n", "no profile 'default', but 'Default'");
    expect("[default]\naccess_key = ID\n", "has no aws_access_key_id, but 'access_key'");
    expect("[default]\nsource_profile = x\n", "has 'source_profile', which is not supported");
    expect("[default]\naws_access_key_id = ${KEY}\naws_secret_access_key = s\n",
           "has a placeholder for a key");
    expect("[default]\naws_access_key_id = sec\naws_secret_access_key = " + id + "\n",
           "the wrong way round");
}

TEST(Credentials, that_a_profile_means_are_replaced_by_no_other_role) {
    const auto ends_there = [](AwsFiles& files, std::string_view why) {
        const std::string said = id_of(files);
        EXPECT_TRUE(said.starts_with("no credentials: ")) << said;
        EXPECT_NE(said.find(why), std::string::npos) << said;
    };
    AwsFiles half("[default]\naws_access_key_id = ID\n", "");
    ends_there(half, "lacks aws_access_key_id or aws_secret_access_key");
    AwsFiles role("", "[default]\nrole_arn = arn:x\ncredential_source = Ec2InstanceMetadata\n");
    ends_there(role, "has 'role_arn', which is not supported");
    AwsFiles process("[default]\ncredential_process = /bin/true\n", "");
    ends_there(process, "has 'credential_process'");
    AwsFiles other("[default]\nregion = x\n", "");
    other.variables["AWS_PROFILE"] = "mine";
    ends_there(other, "there is no profile 'mine'");
    // Nothing is meant here: the instance's turn comes.
    AwsFiles region("", "[default]\nregion = x\n");
    EXPECT_TRUE(id_of(region).ends_with("instance role: AWS_EC2_METADATA_DISABLED is true"));
}

TEST(InstanceService, is_where_the_environment_says) {
    EXPECT_EQ(instance_service(of({})), "http://169.254.169.254");
    EXPECT_EQ(instance_service(of({{"AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "IPv6"}})),
              "http://[fd00:ec2::254]");
    EXPECT_EQ(instance_service(of({{"AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "IPv6"},
                                   {"AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1/"}})),
              "http://127.0.0.1:1");
}

TEST(CredentialsAnswer, gives_the_keys_and_never_what_it_could_not_read) {
    const auto key = parse_credentials_answer(
        R"({"Code":"Success","AccessKeyId":"ID","SecretAccessKey":"s","Token":"t"})");
    ASSERT_TRUE(key);
    EXPECT_EQ(key->access_key_id, "ID");
    EXPECT_EQ(key->secret_access_key, "s");
    EXPECT_EQ(key->session_token, "t");
    EXPECT_EQ(parse_credentials_answer(R"({"SecretAccessKey":"hidden)").error().message,
              "the answer is not a JSON object");
    EXPECT_EQ(
        parse_credentials_answer(R"({"Code":"AssumeRoleUnauthorizedAccess"})").error().message,
        "the response contains no access keys ('AssumeRoleUnauthorizedAccess')");
}

TEST(Credentials, of_the_environment_come_first) {
    const auto found = find(of({{"AWS_ACCESS_KEY_ID", "ID"},
                                {"AWS_SECRET_ACCESS_KEY", "s"},
                                {"AWS_SESSION_TOKEN", "t"},
                                {"AWS_SHARED_CREDENTIALS_FILE", "/nonexistent"}}));
    ASSERT_TRUE(found);
    EXPECT_EQ(found->key.session_token, "t");
    EXPECT_EQ(found->source, "the environment");
}

TEST(Credentials, of_a_profile_that_is_configured_come_from_there_alone) {
    const auto found = find(of({{"AWS_ACCESS_KEY_ID", "ID"}, {"AWS_SECRET_ACCESS_KEY", "s"}}),
                            {.profile = "p", .file = "/nonexistent"});
    ASSERT_FALSE(found);
    EXPECT_EQ(found.error().message,
              "no credentials: '/nonexistent': cannot be opened (No such file or directory); "
              "name a file that the user of scrimplb can read");
}

TEST(Credentials, that_are_nowhere_are_explained_place_by_place) {
    const auto found = find(of({{"AWS_ACCESS_KEY_ID", "ID"},
                                {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://example.com/x"},
                                {"AWS_EC2_METADATA_DISABLED", "true"}}));
    ASSERT_FALSE(found);
    EXPECT_EQ(found.error().message,
              "no credentials; environment: AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is "
              "not; file: neither AWS_SHARED_CREDENTIALS_FILE nor HOME is set; container: "
              "AWS_CONTAINER_CREDENTIALS_FULL_URI must be https, or http to a loopback or "
              "link-local address; instance role: AWS_EC2_METADATA_DISABLED is true");
}

TEST(Credentials, of_a_web_identity_are_not_supported_and_the_instance_is_no_substitute) {
    const auto found = find(of({{"AWS_WEB_IDENTITY_TOKEN_FILE", "/var/run/secrets/token"},
                                {"AWS_EC2_METADATA_DISABLED", "true"}}));
    ASSERT_FALSE(found);
    EXPECT_EQ(found.error().message,
              "no credentials: AWS_WEB_IDENTITY_TOKEN_FILE is set, a role of a Kubernetes service "
              "account (IRSA), which is not supported; use EKS Pod Identity, or keys in the "
              "environment or a file");
    EXPECT_TRUE(find(of({{"AWS_WEB_IDENTITY_TOKEN_FILE", "/var/run/secrets/token"},
                         {"AWS_ACCESS_KEY_ID", "ID"},
                         {"AWS_SECRET_ACCESS_KEY", "s"}})));
}

TEST(Credentials, are_asked_for_only_where_nobody_listens_in) {
    for (const char* url : {"https://anywhere.example/", "http://localhost:1234/",
                            "http://127.0.0.1/", "http://169.254.170.23/v1", "http://[::1]/",
                            "http://[fe80::1]/", "http://[fd00:ec2::23]/v1"}) {
        EXPECT_TRUE(is_fit_for_credentials(url)) << url;
    }
    for (const char* url :
         {"http://example.com/", "http://10.0.0.1/", "http://[fd00::1]/", "ftp://127.0.0.1/",
          "http://127.0.0.1.example.com/", "http://127.0.0.1@example.com/", ""}) {
        EXPECT_FALSE(is_fit_for_credentials(url)) << url;
    }
}

}  // namespace
}  // namespace scrimp::helpers
