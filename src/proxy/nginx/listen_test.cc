#include "proxy/nginx/servers.h"

#include <gtest/gtest.h>

#include "proxy/nginx/nginx.h"
#include "proxy/nginx/verify.h"

namespace scrimp::proxy {
namespace {

RenderOptions behind(std::vector<Network> balancers) {
    return {.tls_chain_path = "/etc/ssl/chain.pem",
            .tls_key_path = "/etc/ssl/key.pem",
            .proxy_protocol_from = std::move(balancers)};
}

std::string listening(const RenderOptions& options) {
    Text text;
    write_nginx_listen(text, options, 443, " ssl");
    return text.take();
}

TEST(NginxListen, asks_everybody_but_this_machine_for_the_header_behind_a_balancer) {
    EXPECT_EQ(listening(behind({})), "listen 443 ssl;\nlisten [::]:443 ssl;\n");
    EXPECT_EQ(listening(behind({*parse_network("10.0.0.0/8")})),
              "listen 443 ssl proxy_protocol;\n"
              "listen 127.0.0.1:443 ssl;\n"
              "listen [::]:443 ssl proxy_protocol;\n"
              "listen [::1]:443 ssl;\n"
              "set_real_ip_from 10.0.0.0/8;\n"
              "real_ip_header proxy_protocol;\n");
}

TEST(NginxListen, has_no_header_for_udp) {
    const RenderOptions options = behind({*parse_network("10.0.0.0/8")});
    Text text;
    write_nginx_udp_listen(text, options, 53);
    EXPECT_EQ(text.take(), "listen 53 udp reuseport;\nlisten [::]:53 udp reuseport;\n");
}

TEST(NginxListen, is_read_again_by_who_activates_it) {
    const RenderOptions options = behind({*parse_network("10.0.0.0/8")});
    const auto checked = check_nginx_rendering(render_nginx({}, options)->text, options);
    EXPECT_TRUE(checked) << checked.error().message;
}

}  // namespace
}  // namespace scrimp::proxy
