#include "app/activator/verifier.h"

#include <gtest/gtest.h>

#include <string>

#include "proxy/engines.h"
#include "proxy/generator/input_note.h"

namespace scrimp::app {
namespace {

class TextVerifierTest : public testing::Test {
  protected:
    [[nodiscard]] std::string text_with_folder(const std::string& folder) const {
        const service::Application site{.name = *service::Name::parse("files"),
                                        .listen_port = 443,
                                        .application_port = service::discard_port,
                                        .domains = {*service::Domain::parse("files.example")},
                                        .options = service::SharedOptions([&] {
                                            service::Options options;
                                            options.folder = folder;
                                            return options;
                                        }())};
        service::RoutingTable table;
        table.routes.push_back(
            {site, {{.member_name = "", .endpoint = *parse_ip("127.0.0.1", 9), .weight = 100}}});
        return nginx_.render(table, options_).value().text + proxy::input_note(table, options_);
    }

    const proxy::Generator& nginx_ = *proxy::find_generator("nginx");
    const proxy::RenderOptions options_{
        .tls_chain_path = "/c.pem", .tls_key_path = "/c.pem", .target_path = "/etc/lb"};
    TextVerifier verifier_{nginx_, options_};
};

TEST_F(TextVerifierTest, renders_a_text_once_for_its_check_and_its_activation) {
    const std::string text = text_with_folder("/srv/www");
    static int renderings = 0;
    proxy::Generator counting = nginx_;
    counting.render = [](const auto& table, const auto& options) {
        ++renderings;
        return proxy::find_generator("nginx")->render(table, options);
    };
    TextVerifier verifier(counting, options_);
    for (int request = 0; request < 2; ++request) {
        const auto paths = verifier.verify(text);
        ASSERT_TRUE(paths) << paths.error().message;
        EXPECT_EQ(paths->local, std::set<std::string>{"/srv/www"});
    }
    EXPECT_EQ(renderings, 1);
}

TEST_F(TextVerifierTest, verifies_every_text_that_differs_from_the_latest) {
    const std::string text = text_with_folder("/srv/www");
    const std::string other = text_with_folder("/srv/web");
    const std::size_t note_at = proxy::without_input_note(text).size();
    for (const std::string& changed :
         {"# edited\n" + text, text.substr(0, note_at), std::string(),
          std::string(proxy::without_input_note(other)) + text.substr(note_at)}) {
        ASSERT_TRUE(verifier_.verify(text));
        EXPECT_FALSE(verifier_.verify(changed));
        EXPECT_FALSE(verifier_.verify(changed));
    }
    EXPECT_EQ(verifier_.verify(other).value().local, std::set<std::string>{"/srv/web"});
}

}  // namespace
}  // namespace scrimp::app
