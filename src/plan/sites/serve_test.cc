#include "plan/sites/serve.h"

#include "plan/sites/machine_test.h"
#include "plan/sites/upstream_host.h"

namespace scrimp::plan {
namespace {

using tests::NamedTexts;

struct ServeCase {
    std::string site;
    std::string target;
    NamedTexts expected;
    std::string flags = "{}";
    NamedTexts files{};
    std::vector<DomainFacts> domains{};
    bool keeps_guards = false;
    bool is_for_all_backends = false;
};

Result<ServePlan> planned(const ServeCase& row) {
    const MachineFacts machine = tests::machine_with(row.files);
    return make_serve_request(
               tests::site_of(row.site),
               row.target.empty() ? std::nullopt : std::optional(tests::target_of(row.target)),
               tests::values_of(row.flags))
        .and_then([&](const ServeRequest& request) {
            return plan_serve(request,
                              {.machine = machine,
                               .domains = row.domains,
                               .kept_guards = row.keeps_guards ? KeptGuards::All : KeptGuards::None,
                               .is_for_all_backends = row.is_for_all_backends});
        });
}

void expect_all(const std::vector<ServeCase>& rows) {
    for (const ServeCase& row : rows) {
        SCOPED_TRACE("serve " + row.site + " " + row.target + " " + row.flags);
        tests::expect_plan(planned(row), row.expected);
    }
}

constexpr const char* shop = "{'domains':['a.x'],'application-port':80}";

TEST(ServePlanner, writes_every_typed_part) {
    expect_all({
        {"a.x", "80", {{"a.x", shop}}},
        {"https://a.x:443/", "http://localhost:80", {{"a.x", shop}}},
        {"b.x,a.x",
         "https://nas.lan",
         {{"b.x",
           "{'domains':['b.x','a.x'],'application-port':443,'application-host':'nas.lan','protocol'"
           ":'https'}"}}},
        {"http://a.x",
         "80",
         {{"a.x-80",
           "{'name':'a.x-80','domains':['a.x'],'application-port':80,'listen-port':80}"}}},
        {"http://a.x:81",
         "80",
         {{"a.x-81",
           "{'name':'a.x-81','domains':['a.x'],'application-port':80,'listen-port':81,'plain-http':"
           "true}"}}},
        {"a.x/docs",
         "/srv",
         {{"a.x-docs",
           "{'name':'a.x-docs','domains':['a.x'],'paths':['/docs'],'folder':'/"
           "srv','strip-prefix':true}"}}},
        {"a.x", "unix:/run/a", {{"a.x", "{'domains':['a.x'],'application-socket':'/run/a'}"}}},
        {"udp://a.x:443",
         "80",
         {{"a.x", "{'domains':['a.x'],'application-port':80,'listen-port':443,'protocol':'udp'}"}}},
        {"a.x", "", {{"a.x", "{'domains':['a.x'],'redirect-to':'b.x'}"}}, "{'redirect-to':'b.x'}"},
        {"a.x/v1",
         "80",
         {{"a.x-v1", "{'name':'api','domains':['a.x'],'application-port':80,'paths':'/v1,/v2'}"}},
         "{'paths':'/v1,/v2','name':'api'}"},
        {"a.x",
         "80",
         {{"a.x", "{'domains':['a.x'],'application-port':80,'application-host':'::1'}"}},
         "{'application-host':'::1'}"},
        {"a.x",
         "nas:80",
         {{"a.x", "{'domains':['a.x'],'application-port':80,'application-host':'NAS'}"}},
         "{'application-host':'NAS'}"},
    });
}

TEST(ServePlanner, says_that_a_final_slash_excludes_the_url_without_it) {
    expect_all({{"a.x/api/",
                 "80",
                 {{"a.x-api-",
                   "{'domains':['a.x'],'application-port':80,'paths':['/api/'],"
                   "'name':'a.x-api-'}"},
                  {"note", "does not include the URL a.x/api."}}}});
}

TEST(ServePlanner, rejects_a_flag_that_contradicts_a_typed_part) {
    expect_all({
        {"a.x:8443", "80", {{"error", "--listen-port contradicts"}}, "{'listen-port':'9443'}"},
        {"a.x/admin", "80", {{"error", "--paths contradicts"}}, "{'paths':'/'}"},
        {"https://a.x:81", "80", {{"error", "--plain-http contradicts"}}, "{'plain-http':'true'}"},
        {"http://a.x:81", "80", {{"error", "--no-plain-http"}}, "{'plain-http':'false'}"},
        {"a.x", "https://80", {{"error", "--protocol contradicts"}}, "{'protocol':'grpc'}"},
        {"a.x", "nas:80", {{"error", "--application-host"}}, "{'application-host':'tv'}"},
        {"a.x", "/srv/a", {{"error", "--folder contradicts"}}, "{'folder':'/srv/b'}"},
        {"https://a.x:80", "80", {{"error", "port 80 has no TLS"}}},
        {"https://a.x:25", "tcp://25", {{"error", "speaks tcp"}}},
        {"tcp://a.x:25", "udp://25", {{"error", "speaks udp"}}},
        {"tcp://a.x:25", "/srv", {{"error", "speaks http"}}},
        {"a.x:25/mail", "tcp://25", {{"error", "tcp has no paths"}}},
    });
}

TEST(ServePlanner, replaces_only_the_same_site) {
    const std::string tcp =
        "{'name':'a.x-7','domains':['a.x'],'listen-port':7,'application-port':7,'protocol':'tcp'}";
    const std::string edited = "{'domains':['a.x'],'application-port':80,'hsts':false}";
    expect_all({
        {"a.x",
         "81",
         {{"old", "{'name':'shop','domains':['a.x'],'application-port':81}"}},
         "{}",
         {{"old", "{'name':'shop','domains':['a.x'],'application-port':80,'hsts':false}"}}},
        {"a.x",
         "80",
         {{"one", shop}},
         "{}",
         {{"two", "{'domains':['a.x'],'application-port':81}"}, {"one", shop}}},
        {"a.x:7",
         "udp://7",
         {{"a.x-7-udp",
           "{'name':'a.x-7-udp','domains':['a.x'],'listen-port':7,'application-port':7,'protocol':'"
           "udp'}"}},
         "{}",
         {{"a.x-7", tcp}},
         {{.domain = "a.x", .applications = {{"a.x-7", service::Protocol::Tcp, {}, {"here"}}}}}},
        {"a.x/b/c",
         "81",
         {{"a.x-b-c-2",
           "{'name':'a.x-b-c-2','domains':['a.x'],'application-port':81,'paths':['/b/c']}"}},
         "{}",
         {{"a.x-b-c",
           "{'name':'a.x-b-c','domains':['a.x'],'application-port':80,'paths':['/b-c']}"}}},
        {"a.x", "80", {{"edited", "keep"}}, "{}", {{"edited", edited}}},
        {"a.x",
         "81",
         {{"edited", "{'domains':['a.x'],'application-port':81}"}},
         "{}",
         {{"edited", edited}}},
        {"a.x", "80", {{"error", "belongs to a container"}}, "{}", {{"container", shop}}},
        {"a.x", "80", {{"error", "in /d/main.json"}}, "{}", {{"main", shop}}},
    });
}

TEST(ServePlanner, shares_a_domain_with_another_application_of_this_machine) {
    const std::string root = "{'domains':['a.x'],'application-port':80,'paths':['/']}";
    const std::string api =
        "{'name':'a.x-api','domains':['a.x'],'application-port':81,'paths':['/api']}";
    const std::vector<DomainFacts> routed = {
        {.domain = "a.x", .applications = {{.name = "a.x", .machines = {"here"}}}}};
    expect_all({
        {"a.x/api",
         "81",
         {{"a.x", root}, {"a.x-api", api}, {"note", "keeps the other paths"}},
         "{}",
         {{"a.x", shop}},
         routed},
        {"a.x", "80", {{"a.x", root}}, "{}", {{"a.x-api", api}}},
        {"a.x/api",
         "81",
         {{"error", "label scrimplb.paths=/"}},
         "{}",
         {{"container", shop}},
         routed},
        {"a.x/api", "81", {{"error", "to it in /d/main.json"}}, "{}", {{"main", shop}}, routed},
        {"a.x/api", "81", {{"error", "it is broken"}}, "{}", {{"broken", shop}}, routed},
    });
}

TEST(ServePlanner, fits_in_with_other_machines) {
    const auto on_b1 = [](RoutedApplication application) {
        if (application.machines.empty()) application.machines = {"b1"};
        return std::vector<DomainFacts>{
            {.domain = "a.x",
             .balancer = "lb1",
             .applications = {{"rival", {}, {}, {"b2"}, false}, std::move(application)}},
            {.domain = "a.x", .balancer = "lb2"}};
    };
    expect_all({
        {"a.x",
         "80",
         {{"a.x", "{'name':'shop','domains':['a.x'],'application-port':80}"}},
         "{}",
         {},
         on_b1({"shop"})},
        {"a.x",
         "80",
         {{"a.x", "{'name':'rival','domains':['a.x'],'application-port':80,'paths':['/']}"}},
         "{}",
         {},
         on_b1({.name = "api", .paths = {"/api"}})},
        {"a.x", "80", {{"error", "Omit --name"}}, "{'name':'mine'}", {}, on_b1({"shop"})},
        {"a.x",
         "80",
         {{"error", "add --protocol https"}},
         "{}",
         {},
         on_b1({"shop", service::Protocol::Https})},
        {"a.x/api", "80", {{"error", "set a.x paths /"}}, "{}", {}, on_b1({"shop"})},
        {"a.x",
         "80",
         {{"error", "/etc/blog.conf"}},
         "{}",
         {},
         {{.foreign_file = "/etc/blog.conf"}}},
        {"https://a.x:8080",
         "80",
         {{"error", "has no TLS on lb1"}},
         "{}",
         {},
         {{.balancer = "lb1", .has_tls = false}}},
        {"http://a.x", "80", {{"error", "add --plain-http"}}, "{}", {}, {{.balancer = "lb1"}}},
    });
}

TEST(ServePlanner, names_only_the_given_guards_for_a_new_site) {
    const auto names = [](const ServeCase& row, const char* key) {
        return std::ranges::count(planned(row).value().named.at(0).keys, key) > 0;
    };
    EXPECT_TRUE(names({"a.x", "80", {}, "{'allow':'10.0.0.0/8'}"}, "allow"));
    EXPECT_FALSE(names({"a.x", "80", {}, "{'allow':'10.0.0.0/8'}"}, "basic-auth"));
    EXPECT_TRUE(names({"a.x", "80", {}, "{}", {{"a.x", shop}}}, "basic-auth"));
}

TEST(ServePlanner, names_the_guards_of_other_backends_only_for_all_backends_of_the_same_site) {
    const auto names_allow = [](const char* site, bool is_for_all_backends) {
        const DomainFacts domain{
            .domain = "a.x", .applications = {{.name = "a.x", .paths = {"/"}, .machines = {"b1"}}}};
        const ServeCase row{site, "80", {}, "{}", {}, {domain}, true, is_for_all_backends};
        return std::ranges::count(planned(row).value().named.at(0).keys, "allow") > 0;
    };
    EXPECT_TRUE(names_allow("a.x", true));
    EXPECT_FALSE(names_allow("a.x", false));
    EXPECT_FALSE(names_allow("a.x/api", true));
}

TEST(ServePlanner, keeps_the_omitted_guards_in_a_script) {
    const auto file = [](const std::string& members) {
        return "{'domains':['a.x'],'application-port':80," + members + "}";
    };
    const auto row = [&file](const std::string& before, const char* flags,
                             const std::string& after) {
        return ServeCase{"a.x",
                         "80",
                         {{"a.x", file(after)}, {"note", "the site keeps"}},
                         flags,
                         {{"a.x", file(before)}},
                         {},
                         true};
    };
    const std::string office = "'allow':['10.0.0.0/8']";
    const std::string admin = "'path-options':[{'path':'/admin'," + office + "}]";
    const std::string ann = "'basic-auth':['ann:$apr1$days$ugQ5/sOM5Lpxdq3zg9UjP0']";
    const std::string either = office + "," + ann + ",'satisfy':'any'";
    expect_all({
        row(office + ",'hsts':false", "{}", office),
        row(admin, "{}", admin),
        row(either, "{}", either),
        row(either, "{'allow':['1.0.0.0/8']}", "'allow':['1.0.0.0/8']," + ann),
        row("'deny':['1.0.0.0/8']", "{'deny':['2.0.0.0/8']}", "'deny':['2.0.0.0/8','1.0.0.0/8']"),
    });
}

TEST(ServePlanner, takes_one_of_several_paths_out_of_its_application) {
    const NamedTexts files = {{"a.x",
                               "{'domains':['a.x'],'application-port':80,'paths':['/a','/b'],"
                               "'path-options':[{'path':'/b','allow':['10.0.0.0/8']}]}"}};
    expect_all({
        {"a.x/a",
         "81",
         {{"a.x",
           "{'domains':['a.x'],'application-port':80,'paths':['/b'],'allow':['10.0.0.0/8']}"},
          {"a.x-a", "{'name':'a.x-a','domains':['a.x'],'application-port':81,'paths':['/a']}"}},
         "{}",
         files,
         {},
         true},
        {"a.x/b",
         "81",
         {{"a.x", "{'domains':['a.x'],'application-port':80,'paths':['/a']}"},
          {"a.x-b",
           "{'name':'a.x-b','domains':['a.x'],'application-port':81,'paths':['/b'],"
           "'allow':['10.0.0.0/8']}"}},
         "{}",
         files,
         {},
         true},
    });
}

TEST(UpstreamHost, follows_the_typed_address_and_the_listeners) {
    enum Role : std::uint8_t { Balancer, Tunnelled, Backend };
    struct Row {
        Role role;
        const char* typed;
        const char* listener;
        const char* host;
        bool has_note = false;
    };
    for (const Row& row : std::vector<Row>{
             {Tunnelled, "192.168.1.10:80", "192.168.1.10", "192.168.1.10"},
             {Balancer, "172.17.0.1:80", "", "172.17.0.1"},
             {Backend, "192.168.1.10:80", "192.168.1.10", "192.168.1.10"},
             {Tunnelled, "192.168.1.10:80", "0.0.0.0", ""},
             {Backend, "10.0.0.5:80", "10.0.0.5", ""},
             {Backend, "192.168.1.20:80", "0.0.0.0", "192.168.1.20"},
             {Tunnelled, "80", "192.168.1.10", "192.168.1.10"},
             {Balancer, "80", "10.0.0.5", ""},
             {Balancer, "localhost:80", "::1", "::1"},
             {Tunnelled, "80", "::1", ""},
             {Tunnelled, "0.0.0.0:80", "127.0.0.1", "127.0.0.1"},
             {Backend, "80", "127.0.0.1", ""},
             {Balancer, "127.0.0.1:80", "", "127.0.0.1"},
             {Balancer, "127.0.0.1:80", "::", ""},
             {Backend, "127.0.0.1:80", "127.0.0.1", "", true},
         }) {
        NetworkFacts network{row.role == Balancer, row.role == Tunnelled, *parse_ip("10.0.0.5")};
        for (const char* const own : {"10.0.0.5", "192.168.1.10", "172.17.0.1"})
            network.own_addresses.push_back(*parse_ip(own));
        if (const auto listener = parse_ip(row.listener, 80)) network.tcp_listeners = {*listener};
        std::vector<std::string> notes;
        const PortTarget typed = std::get<PortTarget>(tests::target_of(row.typed));
        EXPECT_EQ(with_upstream_host(typed, false, network, notes).host, row.host)
            << row.typed << " at " << row.listener;
        EXPECT_EQ(!notes.empty(), row.has_note) << row.typed;
    }
}

}  // namespace
}  // namespace scrimp::plan
