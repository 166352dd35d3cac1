#include "proxy/engines.h"

#include <gtest/gtest.h>

namespace scrimp::proxy {

TEST(ProxySecrets, are_removed_from_headers_and_passwords) {
    const std::vector<std::pair<const char*, const char*>> lines{
        {"+  proxy_set_header X-Token \"secret; $x\";", "+  proxy_set_header X-Token (left out)"},
        {"  add_header X-Key \"$6$secret\" always;", "  add_header X-Key (left out)"},
        {"-#: [{\"basic-auth\":[\"joe:$2y$05$hash\"]}]", "-#: (left out)"},
        {"  grpc_set_header X-A secret;", "  grpc_set_header X-A (left out)"},
        {"  add_header X-Key \"secret\" always;", "  add_header X-Key (left out)"},
        {"    http-request set-header X-A 'secret'", "    http-request set-header X-A (left out)"},
        {"    user 'joe' password '$6$salt$hash'", "    user 'joe' password (left out)"},
        {R"x({"username": "joe", "password": "c2Vj\"cmV0"}, {"password": "x"})x",
         R"x({"username": "joe", "password": "(left out)"}, {"password": "(left out)"})x"},
        {R"x("headers": {"request": {"set": {"X-A": ["sec\"ret"], "B": ["{http.vars.c}"]}}})x",
         R"x("headers": {"request": {"set": {"X-A": ["(left out)"], "B": ["{http.vars.c}"]}}})x"}};
    for (const auto& [line, shown] : lines) EXPECT_EQ(without_secrets(line), shown);
}

TEST(ProxySecrets, leave_everything_else_as_it_is) {
    const std::string text =
        "server 10.0.0.7:80;\n\n  proxy_set_header Host $host;\n"
        "    http-request set-header X-Real-IP %[src]\n  add_header X-B $scrimp_b always;\n"
        "{\"match\": [{\"host\": [\"shop.example\"]}]}\n";
    EXPECT_EQ(without_secrets(text), text);
    EXPECT_EQ(without_secrets("a\nb"), "a\nb");
}

}  // namespace scrimp::proxy
