#include "app/certificates/pair.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

const std::string path = "/var/lib/scrimplb/certificates/shop-0123456789abcdef.pem";

std::string reason(const std::string& said) {
    const auto found = find_refusal(path, said);
    return found ? found->reason + (found->is_unread ? " (unread)" : "") : "none";
}

TEST(CertificateRefusal, is_found_in_what_each_proxy_says) {
    EXPECT_EQ(reason("scrimplb check-nginx: exited with status 1: 2026/12/21 00:56:37 [emerg] "
                     "7#7: SSL_CTX_use_certificate(\"" +
                     path + "\") failed (SSL: error:0A00018F:SSL routines::ee key too small)\n" +
                     "nginx: configuration file /etc/nginx/nginx.conf test failed\n"),
              "ee key too small");
    EXPECT_EQ(reason("[ALERT]    (7) : config : parsing [/etc/haproxy/lb.cfg:7] : 'bind :443' in "
                     "section 'frontend' : 'crt-list' : error processing line 1 in file '/x.list' "
                     ": unable to load SSL certificate into SSL Context '" +
                     path + "'.\n"),
              "unable to load SSL certificate into SSL Context '" + path + "'.");
    EXPECT_EQ(reason("Error: loading tls app module: x509: unsupported elliptic curve\ncaddy "
                     "refuses the certificate in " +
                     path + ": x509: unsupported elliptic curve\n"),
              "caddy refuses the certificate in " + path + ": x509: unsupported elliptic curve");
}

TEST(CertificateRefusal, is_none_where_another_is_named_or_a_warning_given) {
    EXPECT_EQ(reason("7#7: SSL_CTX_use_certificate(\"/other.pem\") failed"), "none");
    EXPECT_EQ(reason("[warn] 7#7: \"ssl_stapling\" ignored, issuer certificate not found for "
                     "certificate \"" +
                     path + "\"\n"),
              "none");
}

TEST(CertificateRefusal, tells_a_file_that_could_not_be_read) {
    EXPECT_EQ(reason("7#7: cannot load certificate \"" + path +
                     "\": BIO_new_file() failed (SSL: error:8000000D:system library::Permission "
                     "denied:calling fopen(" +
                     path + ", r) error:10080002:BIO routines::system lib)"),
              "system lib (unread)");
    EXPECT_EQ(reason("'crt-list' : unable to stat SSL certificate from file '" + path +
                     "' : No such file or directory."),
              "unable to stat SSL certificate from file '" + path +
                  "' : No such file or directory. (unread)");
}

}  // namespace
}  // namespace scrimp::app
