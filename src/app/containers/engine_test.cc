#include "app/containers/engine.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <filesystem>
#include <thread>

#include <gtest/gtest.h>

#include "plan/containers/unknowns.h"

namespace scrimp::app {
namespace {

/// A container engine on a Unix socket, with one container of the proxy's image.
class EngineWithProxy {
  public:
    /// `changes` is the status line and the body of the response for the changed files.
    EngineWithProxy(std::string image, std::string changes)
        : image_(std::move(image)), changes_(std::move(changes)) {
        EXPECT_NE(mkdtemp(folder_.data()), nullptr);
        sockaddr_un address{};
        address.sun_family = AF_UNIX;
        path().copy(address.sun_path, sizeof address.sun_path - 1);
        EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
        EXPECT_EQ(listen(listener_, 4), 0);
        thread_ = std::thread([this] { serve(); });
    }
    EngineWithProxy(const EngineWithProxy&) = delete;
    EngineWithProxy& operator=(const EngineWithProxy&) = delete;
    ~EngineWithProxy() {
        shutdown(listener_, SHUT_RDWR);
        thread_.join();
        close(listener_);
        std::error_code ignored;
        std::filesystem::remove_all(folder_, ignored);
    }

    [[nodiscard]] std::string path() const { return folder_ + "/sock"; }

  private:
    [[nodiscard]] std::string response_to(std::string_view request) const {
        if (request.find("/changes ") != std::string_view::npos) return changes_;
        const Json inspected{{"Id", "proxy"},
                             {"Name", "/proxy"},
                             {"Args", Json::array({"--entrypoints.websecure.address=:443"})},
                             {"Config", {{"Image", image_}}}};
        return "200 OK\r\n\r\n" + inspected.dump();
    }

    void serve() const {
        for (int client = 0; (client = accept(listener_, nullptr, nullptr)) >= 0; close(client)) {
            std::array<char, 1024> request{};
            if (read(client, request.data(), request.size() - 1) <= 0) continue;
            const std::string response = "HTTP/1.0 " + response_to(request.data());
            send(client, response.data(), response.size(), MSG_NOSIGNAL);
        }
    }

    std::string image_;
    std::string changes_;
    std::string folder_ = testing::TempDir() + "engine-XXXXXX";
    int listener_ = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    std::thread thread_;
};

TEST(ChangedFiles, an_error_of_the_engine_closes_the_sites_of_the_old_proxy) {
    const plan::Container web{.labels = {{"traefik.http.routers.r.rule", "Host(`a.org`)"},
                                         {"env.virtual_host", "a.org"}}};
    const auto unknowns_with = [&web](const char* image, const char* changes) {
        const EngineWithProxy fake(image, changes);
        std::vector<plan::Container> all;
        EXPECT_TRUE(ContainerEngine::connect(fake.path()).and_then([&all](const auto& engine) {
            return engine.inspect({"proxy"}, all);
        }));
        return plan::unknowns_of(web, all);
    };
    for (const char* const image : {"traefik:v3", "nginxproxy/nginx-proxy"}) {
        SCOPED_TRACE(image);
        EXPECT_TRUE(unknowns_with(image, "200 OK\r\n\r\nnull").empty());
        for (const char* const error :
             {"500 Error\r\n\r\n{}", "403 Forbidden\r\n\r\n", "200 OK\r\n\r\n[{"}) {
            const std::set<plan::Unknown> unknowns = unknowns_with(image, error);
            ASSERT_EQ(unknowns.size(), 1U) << error;
            EXPECT_EQ(unknowns.begin()->kind, plan::Unknown::Kind::Unread);
        }
    }
}

}  // namespace
}  // namespace scrimp::app
