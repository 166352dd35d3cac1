#include <gtest/gtest.h>

#include <ctime>
#include <filesystem>
#include <fstream>

#include "app/certificates/files.h"
#include "app/certificates/made_certificates_test.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

class CertificateFaults : public CertificateFilesTest {
  protected:
    void put_pair(const std::string& name, const Made& made) const {
        put(name + ".crt", made.chain);
        put(name + ".key", made.key);
    }
    void put_fallback(const Made& made) const {
        std::ofstream(paths_.fallback_chain) << made.chain;
        std::ofstream(paths_.fallback_key) << made.key;
    }
    /// As nginx says it.
    static bool refuse(CertificateFiles& files, const std::string& path) {
        return files.handle_refusal("7#7: SSL_CTX_use_certificate(\"" + path +
                                        "\") failed (SSL: error:0A00018F:SSL routines::ee key too "
                                        "small)",
                                    std::time(nullptr));
    }
    static std::string only_fault(const CertificateFiles& files) {
        return files.faults().size() == 1 ? files.faults()[0]
                                          : std::to_string(files.faults().size()) + " faults";
    }
};

TEST_F(CertificateFaults, of_form_are_not_handed_on_to_the_proxy) {
    const Made one = make("DNS:a.example");
    const Made issuer = make("DNS:b.example");
    // `cat a.crt issuer.crt` of a file without a line's end, and a key that Windows saved.
    put_pair("a",
             {one.chain.substr(0, one.chain.size() - 1) + issuer.chain, "\xef\xbb\xbf" + one.key});
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), (Known{{"a.example", "a"}}));
    EXPECT_EQ(contents_of(files.certificates().all()[0].chain_path),
              one.chain + issuer.chain + "\n" + one.key);
    EXPECT_TRUE(files.faults().empty());
}

TEST_F(CertificateFaults, that_only_the_proxy_sees_leave_the_one_before_in_force) {
    put_pair("a", make("DNS:a.example"));
    put_pair("b", make("DNS:b.example"));
    CertificateFiles files(paths_);
    known(files);
    const proxy::Certificates before = files.certificates();
    const Made weak = make("DNS:a.example", "rsa:1024");
    put_pair("a", weak);
    known(files);
    ASSERT_NE(files.certificates(), before);
    const auto path_of = [&](const std::string& name) {
        for (const auto& each : files.certificates().all()) {
            if (each.name == name) return each.chain_path;
        }
        return std::string();
    };
    EXPECT_FALSE(refuse(files, "/somebody/elses.pem"));
    ASSERT_TRUE(refuse(files, path_of("a")));
    known(files);
    EXPECT_EQ(files.certificates(), before);
    EXPECT_EQ(
        only_fault(files),
        paths_.directory +
            "/a.crt is refused by the proxy (ee key too small); the previous one stays in use");
    EXPECT_EQ(files.faults_by_domain(),
              (std::map<service::Domain, std::string>{
                  {*service::Domain::parse("a.example"), only_fault(files)}}));
    // It is tried again when the proxy may be another one, and after a restart.
    known(files, 3601);
    EXPECT_NE(files.certificates(), before);
    ASSERT_TRUE(refuse(files, path_of("a")));
    CertificateFiles restarted(paths_);
    known(restarted);
    EXPECT_NE(restarted.certificates(), before);
    // And it is taken up as soon as it is mended.
    known(files);
    EXPECT_EQ(files.certificates(), before);
    put_pair("a", make("DNS:a.example,DNS:c.example"));
    EXPECT_EQ(known(files), (Known{{"a.example", "a"}, {"b.example", "b"}, {"c.example", "a"}}));
    EXPECT_TRUE(files.faults().empty());
}

TEST_F(CertificateFaults, of_one_without_another_before_leave_it_out) {
    put_pair("a", make("DNS:a.example", "rsa:1024"));
    put_pair("b", make("DNS:b.example"));
    CertificateFiles files(paths_);
    known(files);
    for (const auto& each : files.certificates().all()) {
        if (each.name == "a") refuse(files, each.chain_path);
    }
    EXPECT_EQ(known(files), (Known{{"b.example", "b"}}));
    EXPECT_EQ(only_fault(files), paths_.directory +
                                     "/a.crt is refused by the proxy (ee key too "
                                     "small); it is not used");
}

TEST_F(CertificateFaults, of_the_fallback_have_a_copy_serve_in_its_place) {
    fs::create_directories(paths_.directory);
    const Made good = make("DNS:a.example");
    put_fallback(good);
    CertificateFiles files(paths_);
    const auto chain_path = [&](CertificateFiles& of) {
        known(of);
        return of.certificates().fallback() ? of.certificates().fallback()->chain_path : "";
    };
    EXPECT_EQ(chain_path(files), paths_.fallback_chain);
    const std::string in_force = "; the previous one stays in use";
    std::ofstream(paths_.fallback_chain) << "nonsense";
    const std::string copy = chain_path(files);
    EXPECT_EQ(contents_of(copy), good.chain + "\n" + good.key);
    EXPECT_EQ(only_fault(files), "tls-chain-location: " + paths_.fallback_chain +
                                     " contains no PEM certificate" + in_force);
    fs::remove(paths_.fallback_chain);
    EXPECT_EQ(chain_path(files), copy);
    EXPECT_EQ(only_fault(files),
              "tls-chain-location: " + paths_.fallback_chain + " is not there" + in_force);
    CertificateFiles restarted(paths_);
    EXPECT_EQ(chain_path(restarted), copy);
    put_fallback(good);
    EXPECT_EQ(chain_path(files), paths_.fallback_chain);
    EXPECT_TRUE(files.faults().empty());
    // One that the proxy refuses is first tried in our own form.
    const Made weak = make("DNS:a.example", "rsa:1024");
    put_fallback(weak);
    EXPECT_EQ(chain_path(files), paths_.fallback_chain);
    ASSERT_TRUE(refuse(files, paths_.fallback_chain));
    const std::string weak_copy = chain_path(files);
    EXPECT_EQ(contents_of(weak_copy), weak.chain + "\n" + weak.key);
    ASSERT_TRUE(refuse(files, weak_copy));
    EXPECT_EQ(chain_path(files), copy);
    EXPECT_EQ(only_fault(files), "tls-chain-location: " + paths_.fallback_chain +
                                     " is refused by the proxy (ee key too small)" + in_force);
}

TEST_F(CertificateFaults, are_none_in_what_clients_of_authorities_leave_about) {
    const Made a = make("DNS:a.example");
    const Made b = make("DNS:b.example");
    const Made c = make("DNS:c.example");
    const Made d = make("DNS:d.example");
    // lego --pem
    put("certificates/a.crt", a.chain);
    put("certificates/a.key", a.key);
    put("certificates/a.pem", a.chain + a.key);
    put("certificates/a.issuer.crt", b.chain);
    put("certificates/a.json", "{}");
    // HAProxy's way, and mkcert's
    put("b.pem", b.key + b.chain);
    put("c.example+1.pem", c.chain);
    put("c.example+1-key.pem", c.key);
    // certbot
    for (const char* name : {"cert.pem", "chain.pem", "fullchain.pem"}) {
        put(std::string("live/d/") + name, d.chain);
    }
    put("live/d/privkey.pem", d.key);
    put("live/README", "This directory contains your keys and certificates.");
    put("dhparam.pem", "-----BEGIN DH PARAMETERS-----\n");
    // acme.sh, uacme and dehydrated before the first certificate
    put("e.example_ecc/fullchain.cer", a.chain);
    put("e.example_ecc/e.example.key", a.key);
    put("private/key.pem", a.key);
    put("f.example/privkey.pem", a.key);
    put("f.example/cert.csr", "");
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), (Known{{"a.example", "a"},
                                   {"b.example", "b"},
                                   {"c.example", "c.example_1"},
                                   {"d.example", "d"}}));
    EXPECT_TRUE(files.faults().empty()) << files.faults()[0];
    // The directory may be that of one certificate.
    paths_.directory += "/live/d";
    CertificateFiles one(paths_);
    EXPECT_EQ(known(one), (Known{{"d.example", "d"}}));
}

}  // namespace
}  // namespace scrimp::app
