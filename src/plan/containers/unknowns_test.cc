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

std::string unknown_texts(const Container& traefik, const std::string& labels) {
    const std::vector all{traefik, labelled(labels)};
    std::string found;
    for (const Unknown& each : unknowns_of(all.back(), all)) found += each.text;
    return found;
}

TEST(TraefikUnknowns, include_a_file_router_only_if_it_wins_requests_for_another_service) {
    const std::string entries =
        "entrypoints.web.address=:80; entrypoints.websecure.address=:443; "
        "entrypoints.ops.address=:9000";
    const std::string common =
        "http.middlewares.tls.redirectscheme.scheme=https; http.routers.x.service=other; "
        "http.routers.x.rule=Host(`a.org`) && PathPrefix(`/app/admin`); http.routers.x.";
    for (const auto& [setting, is_reported] : std::vector<std::pair<std::string, bool>>{
             {"tls=true", true},
             {"service=other@docker", true},
             {"rule=PathPrefix(`/`); http.routers.x.priority=999", true},
             {"middlewares=tls; http.routers.x.tls=true", true},
             {"middlewares=tls", false},
             {"service=s@docker", false},
             {"service=api@internal", false},
             {"priority=1", false},
             {"entrypoints=web", false},
             {"entrypoints=ops", false},
             {"rule=Host(`b.org`) && PathPrefix(`/app/admin`)", false},
             {"rule=Host(`a.org`) && PathPrefix(`/other/admin`)", false}}) {
        const std::string found = unknown_texts(
            traefik_with(entries, common + setting),
            "r.rule=Host(`a.org`) && PathPrefix(`/app`); r.tls=true; s.server.port=80");
        EXPECT_EQ(!found.empty(), is_reported) << setting << ": " << found;
    }
    const Container with_acme =
        traefik_with(entries, common + "rule=PathPrefix(`/.well-known/acme-challenge/`)");
    EXPECT_EQ(unknown_texts(with_acme, "r.rule=Host(`a.org`)"), "");
}

TEST(TraefikUnknowns, include_an_unpublished_entry_point_only_if_it_was_the_only_way_to_a_site) {
    const std::string second = "traefik.http.routers.b.";
    const std::string both =
        "r.entrypoints=web; " + second + "rule=Host(`a.org`); " + second + "entrypoints=websecure";
    struct Row {
        const char* published;
        std::string labels;
        bool is_reported;
    };
    for (const Row& row : std::vector<Row>{
             {"80/tcp", "r.entrypoints=websecure", true},
             {"80/tcp", "r.tls=true", true},
             {"443/tcp", "r.entrypoints=web", true},
             {"80/tcp", both + "; r.middlewares=a; m.a.ipallowlist.sourcerange=::1", true},
             {"80/tcp", "r.entrypoints=websecure; scrimplb.allow=10.0.0.0/8", false},
             {"80/tcp", "r.entrypoints=web,websecure", false},
             {"80/tcp", "", false},
             {"80/tcp", both, false},
             {"443/tcp", both, false},
             {"443/tcp", "r.entrypoints=websecure", false}}) {
        Container traefik =
            traefik_with("entrypoints.web.address=:80; entrypoints.websecure.address=:443");
        traefik.proxy.published[row.published] = {"", 8000};
        const std::string found = unknown_texts(traefik, "r.rule=Host(`a.org`);" + row.labels);
        EXPECT_EQ(!found.empty(), row.is_reported) << row.published << row.labels << ": " << found;
    }
}

}  // namespace
}  // namespace scrimp::plan::container_fixture
