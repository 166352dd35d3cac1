#include "plan/sites/set.h"

#include "plan/sites/machine_test.h"
#include "plan/sites/path_inheritance.h"

namespace scrimp::plan {
namespace {

using tests::NamedTexts;

struct SetCase {
    NamedTexts files;
    std::string site;
    std::string change;  ///< Options as JSON, or a target.
    NamedTexts expected;
};

SetRequest request_of(const std::string& site, const std::string& change) {
    if (change.starts_with('{')) return {tests::site_of(site), {}, tests::values_of(change)};
    return {tests::site_of(site), tests::target_of(change)};
}

void expect_all(const std::vector<SetCase>& rows) {
    for (const SetCase& row : rows) {
        SCOPED_TRACE("set " + row.site + " " + row.change);
        const MachineFacts machine = tests::machine_with(row.files);
        tests::expect_plan(plan_set(request_of(row.site, row.change), machine), row.expected);
    }
}

/// An application on a.x with further members.
std::string with(const std::string& members = "") {
    return "{'domains':['a.x'],'application-port':80" + (members.empty() ? "" : "," + members) +
           "}";
}

std::string twin_with(const std::string& members = "") {
    return with("'name':'twin','listen-port':80" + (members.empty() ? "" : "," + members));
}

std::string admin_with(const std::string& members) {
    return "'path-options':[{'path':'/admin'," + members + "}]";
}

constexpr const char* office = "'allow':['10.0.0.0/8']";
constexpr const char* set_office = "{'allow':['10.0.0.0/8']}";
constexpr const char* ann = "'basic-auth':['ann:$1$salt$0123456789012345678901']";
constexpr const char* bob = "'basic-auth':['bob:$1$salt$0123456789012345678901']";

TEST(SetPlanner, unsets_the_lifetimes_that_would_keep_the_cache_on) {
    const std::string lifetime = "'cache-lifetime':'10s'";
    const std::string both = "'cache':true," + lifetime;
    const std::string unset = "{'cache':null}";
    expect_all({
        {{{"a", with(both)}}, "a.x", unset, {{"a", with()}}},
        {{{"a", with(lifetime)}}, "a.x", unset, {{"a", with()}}},
        {{{"a", with()}}, "a.x", unset, {{"a", "keep"}}},
        {{{"a", with(both + "," + admin_with(lifetime))}}, "a.x", unset, {{"a", with()}}},
        {{{"a", with(both + "," + admin_with(both))}},
         "a.x",
         unset,
         {{"a", with(admin_with(both))}}},
        {{{"a", with(admin_with(both))}}, "a.x/admin", unset, {{"a", with()}}},
        {{{"a", with(lifetime + "," + admin_with("'cache':false"))}},
         "a.x/admin",
         unset,
         {{"a", with(lifetime)}}},
    });
}

TEST(SetPlanner, changes_the_site_that_receives_the_url) {
    const NamedTexts shared = {{"root", with("'paths':['/']")},
                               {"api", with("'name':'api','paths':['/api']")}};
    expect_all({
        {{{"a", with()}}, "a.x/", set_office, {{"a", with(office)}}},
        {{{"a", with(office)}}, "a.x", set_office, {{"a", "keep"}}},
        {{{"a", with(office)}}, "a.x", "{'allow':null}", {{"a", with()}}},
        {{{"a", with()}}, "a.x/admin/*", set_office, {{"a", with(admin_with(office))}}},
        {{{"a", with(admin_with(office))}}, "a.x/admin", "{'allow':null}", {{"a", with()}}},
        {{{"a", with(admin_with(office))}}, "a.x", "{'path-options':null}", {{"a", with()}}},
        {{{"a", twin_with()}}, "a.x", set_office, {{"a", twin_with(office)}}},
        {shared,
         "a.x",
         "{'hsts':false}",
         {{"root", with("'paths':['/'],'hsts':false")},
          {"note", "keep their own options: a.x/api"}}},
        {shared,
         "api",
         "{'hsts':false}",
         {{"api", with("'name':'api','paths':['/api'],'hsts':false")}}},
        {{{"a", "[" + with() + "," + with("'name':'b','listen-port':8443") + "]"}},
         "a.x:8443",
         "{'hsts':false}",
         {{"a", "[" + with() + "," + with("'name':'b','listen-port':8443,'hsts':false") + "]"}}},
        {{{"a", "{'$schema':'s','applications':[" + with() + "]}"}},
         "a.x",
         set_office,
         {{"a", "{'$schema':'s','applications':[" + with(office) + "]}"}}},
        {{{"a", with()}},
         "a.x",
         "{'domains':['b.x']}",
         {{"a", "{'name':'a.x','domains':['b.x'],'application-port':80}"}}},
    });
}

TEST(SetPlanner, fails_if_a_typed_part_matches_nothing) {
    expect_all({
        {{{"a", with()}}, "b.x", set_office, {{"error", "does not serve b.x"}}},
        {{{"a", twin_with()}}, "https://a.x", set_office, {{"error", "serves only http://a.x"}}},
        {{{"a", with()}}, "a.x:8443", set_office, {{"error", "serves only a.x"}}},
        {{{"a", with("'paths':['/api']")}}, "a.x", set_office, {{"error", "serves only a.x/api"}}},
        {{{"a", with()}}, "a.x,b.x", set_office, {{"error", "different sites"}}},
        {{{"a", with(office)}}, "a.x/admin", "{'allow':null}", {{"error", "inherits allow"}}},
        {{{"a", with()}}, "a.x/admin", "81", {{"error", "scrimplb serve a.x/admin 81"}}},
        {{{"a", with()}}, "a.x/admin", "{'request-headers':7}", {{"error", "request-headers"}}},
        {{{"container", with()}}, "a.x", set_office, {{"container", "keep"}}},
        {{{"container", with()}}, "a.x", "{'weight':5}", {{"error", "label scrimplb.weight"}}},
        {{{"main", with()}}, "a.x", set_office, {{"error", "is defined in /d/main.json"}}},
        {{{"broken", with()}}, "a.x", set_office, {{"error", "it is broken"}}},
    });
}

TEST(SetPlanner, moves_a_site_to_another_target) {
    const std::string tcp = with("'name':'t','listen-port':7,'protocol':'tcp'");
    const NamedTexts both = {{"t", tcp},
                             {"u", with("'name':'u','listen-port':7,'protocol':'udp'")}};
    const std::string moved =
        "{'name':'u','domains':['a.x'],'listen-port':7,'protocol':'udp','application-port':81}";
    expect_all({
        {{{"a", with("'application-host':'nas'")}},
         "a.x",
         "81",
         {{"a", "{'domains':['a.x'],'application-port':81,'application-host':'nas'}"}}},
        {{{"a", with("'application-host':'nas'")}}, "a.x", "localhost:80", {{"a", with()}}},
        {{{"a", with("'application-host':'::1'")}},
         "a.x",
         "/srv",
         {{"a", "{'domains':['a.x'],'folder':'/srv'}"}}},
        {{{"a", with("'protocol':'https'")}}, "a.x", "http://80", {{"a", with()}}},
        {both, "a.x:7", "81", {{"error", "udp://a.x:7"}}},
        {both, "a.x:7", "udp://81", {{"u", moved}}},
        {both, "udp://a.x:7", "81", {{"u", moved}}},
    });
    EXPECT_TRUE(request_of("a.x", "81").affects_connection());
    EXPECT_TRUE(request_of("a.x", "{'protocol':'https'}").affects_connection());
    EXPECT_FALSE(request_of("a.x", set_office).affects_connection());
}

TEST(SetPlanner, gives_a_new_guard_to_the_twin) {
    const NamedTexts open = {{"a", with()}, {"t", twin_with()}};
    const NamedTexts guarded = {{"a", with(ann)}, {"t", twin_with(ann)}};
    const std::string lan = "'allow':['192.168.0.0/16']";
    const std::string set_bob = std::string("{") + bob + "}";
    expect_all({
        {open,
         "a.x/admin",
         set_office,
         {{"a", with(admin_with(office))},
          {"t", twin_with(admin_with(office))},
          {"note", "http://a.x/admin reaches"}}},
        {open,
         "https://a.x",
         set_office,
         {{"a", with(office)}, {"note", "own options: http://a.x"}}},
        {open, "a.x", "{'hsts':false}", {{"a", with("'hsts':false")}}},
        {open,
         "a.x",
         "{'rate-limit':'5/s'}",
         {{"a", with("'rate-limit':'5/s'")}, {"t", twin_with("'rate-limit':'5/s'")}}},
        {guarded, "a.x", set_bob, {{"a", with(bob)}, {"t", twin_with(bob)}}},
        {guarded, "a.x", "{'basic-auth':null}", {{"a", with()}}},
        {{{"a", with(lan)}, {"t", twin_with(lan)}}, "a.x", set_office, {{"a", with(office)}}},
        {{{"a", with()}, {"t", twin_with("'application-host':'nas'")}},
         "a.x",
         set_office,
         {{"a", with(office)}}},
        {open, "a.x", "{'client-ca':'/ca.pem'}", {{"error", "requires TLS"}}},
        {{{"a", with()}, {"container", twin_with()}},
         "a.x",
         set_office,
         {{"a", with(office)}, {"container", "keep"}}},
        {{{"a", with()}, {"main", twin_with()}},
         "a.x",
         set_office,
         {{"error", "http://a.x reaches the same application"}}},
    });
}

TEST(SetPlanner, copies_the_headers_of_the_site_to_a_path_but_not_its_bans) {
    const std::string policy = "'response-headers':{'x-a':'1'}";
    const std::string copied =
        policy + "," + admin_with("'response-headers':{'x-a':'1','x-b':'2'}");
    const std::string banned = "'deny':['1.0.0.0/8']," + admin_with("'deny':['2.0.0.0/8']");
    expect_all({
        {{{"a", with(policy)}},
         "a.x/admin",
         "{'response-headers':{'x-b':'2'}}",
         {{"a", with(copied)}, {"note", "also keeps"}}},
        {{{"a", with(policy)}},
         "a.x/admin",
         "{'response-headers':{'x-a':'9'}}",
         {{"a", with(policy + "," + admin_with("'response-headers':{'x-a':'9'}"))}}},
        {{{"a", with(copied)}},
         "a.x",
         "{'response-headers':{'x-c':'3'}}",
         {{"a", with("'response-headers':{'x-c':'3'}," +
                     admin_with("'response-headers':{'x-b':'2','x-c':'3'}"))}}},
        {{{"a", with(copied)}},
         "a.x",
         "{'response-headers':null}",
         {{"a", with(admin_with("'response-headers':{'x-b':'2'}"))}}},
        {{{"a", with("'deny':['1.0.0.0/8']")}},
         "a.x/admin",
         "{'deny':['2.0.0.0/8']}",
         {{"a", with(banned)}}},
        {{{"a", with(admin_with("'deny':['2.0.0.0/8']"))}},
         "a.x",
         "{'deny':['1.0.0.0/8']}",
         {{"a", with(banned)}, {"note", "a.x/admin keeps its own deny"}}},
        {{{"a", with(admin_with(ann))}},
         "a.x",
         std::string("{") + bob + "}",
         {{"a", with(bob + ("," + admin_with(ann)))},
          {"note", "a.x/admin keeps its own basic-auth"}}},
    });
}

TEST(SetPlanner, changes_only_the_typed_one_of_several_paths) {
    const std::string paths = "'name':'app','paths':['/admin','/api'],";
    const NamedTexts open = {{"a", with(paths + "'hsts':false")}};
    const NamedTexts guarded = {{"a", with(paths + office)}};
    const std::string whole = with(paths + "'hsts':false," + office);
    expect_all({
        {open,
         "a.x/admin",
         set_office,
         {{"a", with(paths + "'hsts':false," + admin_with(office))}}},
        {open, "a.x", set_office, {{"a", whole}}},
        {open, "app", set_office, {{"a", whole}}},
        {open, "a.x/admin", "81", {{"error", "scrimplb serve a.x/admin 81"}}},
        {open, "a.x/admin", "{'weight':5}", {{"error", "scrimplb set app weight VALUE"}}},
        {guarded, "a.x/api", "{'allow':null}", {{"a", with(paths + admin_with(office))}}},
        {{{"a", with(std::string("'paths':['/','/admin'],") + office)}},
         "a.x/admin",
         "{'allow':null}",
         {{"error", "inherits allow"}}},
    });
}

TEST(SetPlanner, adds_and_removes_single_entries) {
    const auto expect_edit = [](const std::string& members, const char* site, const char* key,
                                const std::string& added, const std::string& removed,
                                const NamedTexts& expected) {
        SCOPED_TRACE(members + " + " + added + " - " + removed);
        const SetRequest request{.site = tests::site_of(site),
                                 .options = {{key, true}},
                                 .edit = ListEdit{tests::json_of(added), tests::json_of(removed)}};
        const MachineFacts machine = tests::machine_with({{"a", with(members)}});
        tests::expect_plan(plan_set(request, machine), expected);
    };
    const std::string lan = "['192.168.0.0/16']";
    const std::string both = "'allow':['10.0.0.0/8','192.168.0.0/16']";
    const std::string ban = "'deny':" + lan;
    expect_edit(office, "a.x", "allow", lan, "null", {{"a", with(both)}});
    expect_edit(both, "a.x", "allow", lan, "null", {{"a", "keep"}});
    expect_edit(both, "a.x", "allow", "null", lan, {{"a", with(office)}});
    expect_edit(office, "a.x", "allow", "null", lan, {{"a", "keep"}, {"note", "does not list"}});
    expect_edit(office, "a.x", "allow", "null", "['10.0.0.0/8']", {{"error", "unset a.x allow"}});
    expect_edit(office, "a.x", "allow", "null", "['10.0.0.1/32']", {{"error", "still include"}});
    expect_edit(ann, "a.x", "basic-auth", "null", "['ann']", {{"error", "the last entry"}});
    expect_edit(ban, "a.x", "deny", "null", lan, {{"a", with()}});
    expect_edit(ban, "a.x/admin", "deny", "null", lan, {{"error", "Remove it there"}});
    expect_edit(office, "a.x/admin", "allow", lan, "null",
                {{"a", with(office + ("," + admin_with(both)))}});
    expect_edit(both + "," + admin_with(both), "a.x", "allow", "null", lan,
                {{"a", with(office + ("," + admin_with(office)))}, {"note", "changes too"}});
    expect_edit("", "a.x", "domains", "null", "['a.x']", {{"error", "scrimplb unserve a.x"}});
    expect_edit("'response-headers':{'x-a':'1','x-b':'2'}", "a.x", "response-headers",
                "{'x-c':'3'}", "['X-A']",
                {{"a", with("'response-headers':{'x-b':'2','x-c':'3'}")}});
}

TEST(SetPlanner, says_what_a_written_path_replaces) {
    const auto application =
        tests::application_of(tests::json_of(with("'response-headers':{'x-a':'1','x-b':'1'}," +
                                                  admin_with("'response-headers':{'x-a':'2'}"))));
    EXPECT_EQ(replaced_on_paths(application, "a.x"),
              std::vector<std::string>{
                  "a.x/admin overrides the site's response-headers, so it does not inherit x-b"});
}

TEST(SetPlanner, names_the_typed_domains_and_their_www_siblings) {
    const MachineFacts machine = tests::machine_with(
        {{"a", "{'name':'app','domains':['a.x','b.x','www.a.x'],'application-port':80}"}});
    const auto named = [&machine](const char* site) {
        std::string sites;
        const SetPlan plan = plan_set(request_of(site, set_office), machine).value();
        for (const NamedSite& each : plan.named) sites += each.site.text() + " ";
        return sites;
    };
    EXPECT_EQ(named("a.x/admin"), "a.x/admin www.a.x/admin ");
    EXPECT_EQ(named("b.x"), "b.x ");
    EXPECT_EQ(named("app"), "a.x b.x www.a.x ");
    EXPECT_TRUE(machine.applications[0].is_candidate_for(tests::site_of("app")));
    EXPECT_TRUE(machine.applications[0].is_candidate_for(tests::site_of("c.x,b.x")));
    EXPECT_FALSE(machine.applications[0].is_candidate_for(tests::site_of("c.x")));
}

}  // namespace
}  // namespace scrimp::plan
