#include "plan/containers/unknowns.h"

#include <gtest/gtest.h>

#include "plan/containers/fixture_test.h"

namespace scrimp::plan::container_fixture {
namespace {

TEST(TraefikUnknowns, name_what_was_not_read) {
    const std::string entry = "entrypoints.websecure.address=:443;";
    const auto with_files = [&](const std::set<std::string>& unmounted) {
        Container proxy = traefik_with(entry + "providers.file.directory=/rules/",
                                       "http.middlewares.zip.compress=true");
        proxy.proxy.unmounted_files = unmounted;
        return proxy;
    };
    const auto publishing = [&](const char* inner) {
        Container proxy = traefik_with(entry);
        proxy.proxy.published[inner] = {"", 8080};
        return proxy;
    };
    const auto given = [](const std::string& dynamic) {
        return Container{.status = std::string(given_status),
                         .proxy = {.traefik = {.dynamic_settings = pairs(dynamic)}}};
    };
    const std::string router =
        "http.routers.x.rule=Host(`a.org`) && PathPrefix(`/x`); http.routers.x.";
    // An empty text stands for no unknown.
    for (auto [all, words] : std::vector<std::pair<std::vector<Container>, std::string>>{
             {{traefik_with(entry)}, ""},
             {{with_files({"/traefik.toml"})}, "such as /traefik.toml"},
             {{with_files({"/rules/a.yml"})}, "/rules/a.yml in proxy"},
             {{with_files({"/rules/a.yml"}), given("http.middlewares.a.compress=true")}, ""},
             {{with_files({"/plugins-storage/a/.traefik.yml"})}, ""},
             {{publishing("443/tcp")}, ""},
             {{publishing("8080/tcp")}, "publishes no port for its sites"},
             {{traefik_with(entry), given(router + "middlewares=lan")}, "the router x@file"},
             {{traefik_with(entry, router + "service=noop@internal")}, "the router x@file"},
             {{traefik_with(entry, router + "middlewares=zip; http.middlewares.zip.compress=true")},
              ""},
             {{traefik_with(entry,
                            "http.routers.x.rule=Host(`b.org`); http.routers.x.middlewares=lan")},
              ""}}) {
        all.push_back(labelled("r.rule=Host(`a.org`); r.tls=true"));
        std::string found;
        for (const Unknown& each : unknowns_of(all.back(), all)) found += each.text;
        EXPECT_TRUE(words.empty() ? found.empty() : found.find(words) != std::string::npos)
            << found << "\nexpected: " << words;
    }
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
