#include "app/certificates/files.h"

#include <gtest/gtest.h>
#include <stdlib.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>

#include "app/certificates/made_certificates_test.h"
#include "app/certificates/pair.h"
#include "app/certificates/watch.h"
#include "base/scratch_directory_test.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

TEST(CertificatePair, is_one_if_the_key_is_the_certificates_own) {
    const Made a = make("DNS:b.example,DNS:*.A.example,IP:127.0.0.1,DNS:b.example");
    const auto facts = read_pair(a.chain, a.key);
    ASSERT_TRUE(facts) << facts.error().message;
    ASSERT_EQ(facts->domains.size(), 3u);
    EXPECT_EQ(facts->domains[0].text(), "*.a.example");
    EXPECT_EQ(facts->domains[1].text(), "127.0.0.1");
    EXPECT_EQ(facts->domains[2].text(), "b.example");
    EXPECT_LT(std::abs(facts->not_after - (std::time(nullptr) + 30 * 86400)), 100);
    const Made rsa = make("DNS:b.example", "rsa:2048");
    EXPECT_TRUE(read_pair(rsa.chain, rsa.key));
    EXPECT_EQ(read_pair(a.chain, rsa.key).error().message, "has a key that does not match it");
}

TEST(CertificatePair, tells_of_an_issuer_whose_certificate_is_missing) {
    const ScratchDirectory scratch;
    const std::string request = "cd " + scratch.path().string() +
                                " && openssl req -x509 -nodes -days 30 -newkey ec -pkeyopt "
                                "ec_paramgen_curve:P-256 ";
    const std::string commands =
        request + "-subj '/O=Example/CN=Example CA 3' -keyout ca.key -out ca.pem 2>/dev/null && " +
        request +
        "-subj /CN=a -addext subjectAltName=DNS:a.example -CA ca.pem -CAkey ca.key "
        "-keyout a.key -out a.pem 2>/dev/null";
    ASSERT_EQ(std::system(commands.c_str()), 0);
    const std::string alone = contents_of(scratch.path() / "a.pem");
    const std::string issuer = contents_of(scratch.path() / "ca.pem");
    EXPECT_EQ(read_chain(alone)->missing_issuer, "Example CA 3");
    EXPECT_EQ(read_chain(alone + issuer)->missing_issuer, "");
    EXPECT_EQ(read_chain(alone + make("DNS:b.example").chain)->missing_issuer, "Example CA 3");
    EXPECT_EQ(read_chain(make("DNS:a.example").chain)->missing_issuer, "");
}

TEST(CertificatePair, tells_what_is_wrong_and_nothing_of_the_key) {
    const Made a = make("DNS:a.example");
    const auto fault = [&](const std::string& chain, const std::string& key) {
        return read_pair(chain, key).error().message;
    };
    EXPECT_EQ(fault("", a.key), "contains no PEM certificate");
    EXPECT_EQ(fault(a.chain.substr(0, 200), a.key), "is not a PEM certificate, or is damaged");
    EXPECT_EQ(fault(a.chain, ""), "has a key that is damaged or not in PEM format");
    EXPECT_EQ(fault(a.chain, a.key.substr(0, 100)),
              "has a key that is damaged or not in PEM format");
    const Made nameless = make("URI:https://a.example");
    EXPECT_EQ(fault(nameless.chain, nameless.key), "names no domain (subjectAltName)");
    const ScratchDirectory scratch;
    const std::string locked = scratch.path() / "k";
    std::ofstream(locked) << a.key;
    const std::string lock = "openssl pkey -traditional -aes128 -passout pass:x -in " + locked +
                             " -out " + locked + ".2";
    ASSERT_EQ(std::system(lock.c_str()), 0);
    EXPECT_EQ(fault(a.chain, contents_of(locked + ".2")),
              "has a password-protected key; remove the password");
    const Made unsupported = make("DNS:a.example", "ed25519");
    EXPECT_EQ(fault(unsupported.chain, unsupported.key),
              "is of an unsupported type; use RSA or ECDSA");
}

TEST_F(CertificateFilesTest, an_operators_file_is_not_named_like_one_from_acme) {
    const Made made = make("DNS:a.example");
    put("x.acme.pem", made.chain + made.key);
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), (Known{{"a.example", "x.acme_"}}));
}

TEST_F(CertificateFilesTest, are_found_in_each_layout) {
    const Made made = make("DNS:a.example,DNS:*.a.example");
    for (const char* name : {"live/bot/fullchain.pem", "certificates/_.lego.crt", "flat.pem"}) {
        put(name, make("DNS:" + fs::path(name).stem().string() + ".example").chain);
    }
    // Three pairs, and what lies about beside them.
    const Made bot = make("DNS:bot.example");
    put("live/bot/fullchain.pem", bot.chain);
    put("live/bot/privkey.pem", bot.key);
    put("live/README", "hello");
    const Made lego = make("DNS:*.lego.example");
    put("certificates/_.lego.crt", lego.chain);
    put("certificates/_.lego.key", lego.key);
    put("certificates/_.lego.issuer.crt", lego.chain);
    put("certificates/_.lego.json", "{}");
    put("flat.pem", made.chain);
    put("flat.key", made.key);
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), (Known{{"bot.example", "bot"},
                                   {"*.lego.example", "_.lego"},
                                   {"a.example", "flat"},
                                   {"*.a.example", "flat"}}));
    EXPECT_TRUE(files.faults().empty());
    const std::string copy = files.certificates().all()[0].chain_path;
    EXPECT_EQ(fs::status(copy).permissions(), fs::perms::owner_read | fs::perms::owner_write);
    EXPECT_EQ(fs::status(paths_.copies).permissions(), fs::perms::owner_all);
    // `live` itself may be the directory.
    paths_.directory += "/live";
    CertificateFiles live(paths_);
    EXPECT_EQ(known(live), (Known{{"bot.example", "bot"}}));
}

TEST_F(CertificateFilesTest, of_a_renewal_take_effect_when_both_are_there) {
    const Made old = make("DNS:a.example");
    const Made renewed = make("DNS:a.example,DNS:b.example");
    put("a.crt", old.chain);
    put("a.key", old.key);
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), (Known{{"a.example", "a"}}));
    const proxy::Certificate before = files.certificates().all()[0];
    put("a.crt", renewed.chain);
    EXPECT_EQ(known(files), (Known{{"a.example", "a"}}));
    EXPECT_EQ(files.certificates().all()[0], before);
    EXPECT_EQ(contents_of(before.chain_path), old.chain + "\n" + old.key);
    ASSERT_EQ(files.faults().size(), 1u);
    EXPECT_NE(files.faults()[0].find("key that does not match it; the previous one stays in use"),
              std::string::npos);
    // Also for who starts in between.
    CertificateFiles restarted(paths_);
    EXPECT_EQ(known(restarted), (Known{{"a.example", "a"}}));
    put("a.key", renewed.key);
    EXPECT_EQ(known(files), (Known{{"a.example", "a"}, {"b.example", "a"}}));
    EXPECT_NE(files.certificates().all()[0].fingerprint, before.fingerprint);
    EXPECT_TRUE(files.faults().empty());
    EXPECT_TRUE(fs::exists(before.chain_path));
    fs::remove(fs::path(paths_.directory) / "a.crt");
    EXPECT_EQ(known(files).size(), 2u);  // Perhaps it is there again in a moment.
    EXPECT_EQ(known(files, 11), Known{});
    // What has expired may still be named by the text that the proxy has.
    files.refresh(std::time(nullptr) + 59 * 86400);
    EXPECT_TRUE(fs::exists(before.chain_path));
    files.refresh(std::time(nullptr) + 61 * 86400);
    EXPECT_FALSE(fs::exists(before.chain_path));
}

TEST_F(CertificateFilesTest,
       of_half_a_renewal_give_way_to_what_was_in_force_and_not_to_the_longest) {
    const Made replaced = make("DNS:a.example", "rsa:2048", "365");
    const Made in_force = make("DNS:b.example");
    put("a.key", replaced.key);
    put("a.crt", replaced.chain);
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), (Known{{"a.example", "a"}}));
    put("a.key", in_force.key);
    put("a.crt", in_force.chain);
    EXPECT_EQ(known(files), (Known{{"b.example", "a"}}));
    put("a.key", make("DNS:c.example").key);
    std::ofstream(paths_.copies + "/x.pem.new") << "half a copy";
    CertificateFiles restarted(paths_);
    EXPECT_FALSE(fs::exists(paths_.copies + "/x.pem.new"));
    EXPECT_EQ(known(restarted), (Known{{"b.example", "a"}}));
}

TEST_F(CertificateFilesTest, stay_while_their_directory_cannot_be_read_also_after_a_restart) {
    const Made made = make("DNS:a.example");
    put("live/a/fullchain.pem", made.chain);
    put("live/a/privkey.pem", made.key);
    const Known all{{"a.example", "a"}};
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), all);
    const fs::path live = fs::path(paths_.directory) / "live";
    fs::rename(live, live.string() + ".away");
    fs::create_symlink(live, live);  // Root may read whatever is not in a circle.
    for (const int seconds : {0, 60}) EXPECT_EQ(known(files, seconds), all);
    CertificateFiles restarted(paths_);
    EXPECT_EQ(known(restarted), all);
    ASSERT_EQ(restarted.faults().size(), 1u);
    EXPECT_EQ(restarted.faults()[0].rfind(live.string() + " cannot be read: ", 0), 0u);
    // What was removed meanwhile is not there when it can be looked at again.
    fs::remove(live);
    EXPECT_EQ(known(restarted), Known{});
    EXPECT_TRUE(restarted.faults().empty());
    fs::remove_all(paths_.directory);
    EXPECT_EQ(known(files, 60), all);
    ASSERT_EQ(files.faults().size(), 1u);
    EXPECT_EQ(files.faults()[0].rfind(paths_.directory + " cannot be read: ", 0), 0u);
}

TEST_F(CertificateFilesTest, are_read_as_people_and_windows_save_them) {
    const auto windows = [](const std::string& text) {
        std::string saved = "\xef\xbb\xbf";
        for (const char c : text) saved.append(c == '\n' ? "\r" : "").append(1, c);
        return saved;
    };
    const auto wide = [](const std::string& text) {
        std::string saved = "\xff\xfe";
        for (const char c : text) saved.append({c, '\0'});
        return saved;
    };
    const Made a = make("DNS:a.example");
    const Made b = make("DNS:b.example");
    const Made c = make("DNS:c.example");
    const Made d = make("DNS:d.example");
    put("a.CRT", windows(a.chain));
    put("a.KEY", windows(a.key));
    put("b.crt", wide(b.chain));
    put("b.key", wide(b.key));
    put("c.pem", windows(c.key + c.chain));
    // As Windows exports a certificate: its bytes, without PEM.
    put("d.pem.txt", d.chain);
    const std::string from = paths_.directory + "/d.pem.txt";
    const std::string command =
        "openssl x509 -outform der -in " + from + " -out " + paths_.directory + "/d.cer";
    ASSERT_EQ(std::system(command.c_str()), 0);
    put("d.key", d.key);
    CertificateFiles files(paths_);
    EXPECT_EQ(
        known(files),
        (Known{{"a.example", "a"}, {"b.example", "b"}, {"c.example", "c"}, {"d.example", "d"}}));
    EXPECT_TRUE(files.faults().empty()) << files.faults()[0];
}

TEST_F(CertificateFilesTest, are_named_if_their_keys_are_missing) {
    const Made made = make("DNS:a.example");
    put("a.pem", made.chain);
    put("issuers.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), Known{});
    const std::string in = paths_.directory + "/a";
    EXPECT_EQ(files.faults(),
              std::vector{in + ".pem is left out: its key is missing; save it as " + in + ".key"});
}

TEST_F(CertificateFilesTest, are_refused_beyond_their_bounds) {
    const Made made = make("DNS:a.example");
    const auto refusal = [&](const std::string& chain, const std::string& key) {
        put("a.crt", chain);
        put("a.key", key);
        CertificateFiles files(paths_);
        EXPECT_EQ(known(files), Known{});
        return files.faults().size() == 1 ? files.faults()[0] : "";
    };
    const std::string in = paths_.directory + "/a";
    EXPECT_EQ(refusal(made.chain + std::string(70'000, '\n'), made.key),
              in + ".crt is larger than 65536 bytes; it is not used");
    EXPECT_EQ(refusal(made.chain, made.key + std::string(20'000, '\n')),
              in + ".key is larger than 16384 bytes; it is not used");
    for (std::size_t i = 0; i < certificates_max; ++i) {
        put("b" + std::to_string(i) + ".crt", "x");
        put("b" + std::to_string(i) + ".key", "x");
    }
    put("c.crt", made.chain);
    put("c.key", made.key);
    CertificateFiles files(paths_);
    files.refresh(0);
    EXPECT_EQ(std::ranges::count(files.faults(), paths_.directory +
                                                     "/c.crt: left out: there are more than 1000 "
                                                     "certificates"),
              1);
}

TEST_F(CertificateFilesTest, are_listed_in_a_file_for_a_proxy_that_wants_one) {
    const Made made = make("DNS:a.example");
    put("a.crt", made.chain);
    put("a.key", made.key);
    paths_.list = [](const proxy::Certificates& known, std::string_view fallback) {
        return std::string(fallback) + " " + known.all()[0].fingerprint;
    };
    CertificateFiles files(paths_);
    files.refresh(0);
    const std::string first = files.certificates().list_path();
    EXPECT_EQ(contents_of(first),
              paths_.fallback_chain + " " + files.certificates().all()[0].fingerprint);
    EXPECT_EQ(fs::path(first).parent_path(), paths_.copies);
    files.refresh(0);
    EXPECT_EQ(files.certificates().list_path(), first);
    // That before stays, for a generation that names it.
    const Made renewed = make("DNS:a.example");
    put("a.crt", renewed.chain);
    put("a.key", renewed.key);
    files.refresh(0);
    EXPECT_NE(files.certificates().list_path(), first);
    EXPECT_TRUE(fs::exists(first));
    // What cannot be listed is not in force; root writes where nobody else may.
    const proxy::Certificates before = files.certificates();
    fs::rename(paths_.copies, paths_.copies + ".away");
    std::ofstream(paths_.copies) << "in the way";
    put("a.crt", made.chain);
    put("a.key", made.key);
    files.refresh(0);
    EXPECT_EQ(files.certificates(), before);
    EXPECT_FALSE(files.faults().empty());
}

TEST_F(CertificateFilesTest, that_are_broken_are_told_of_and_hinder_no_others) {
    const Made made = make("DNS:a.example");
    put("good.crt", made.chain);
    put("good.key", made.key);
    put("live/b/fullchain.pem", "nonsense");
    put("live/b/privkey.pem", made.key);
    put("live/a b/fullchain.pem", made.chain);
    put("live/good/fullchain.pem", made.chain);
    put("live/keyless/fullchain.pem", made.chain);
    CertificateFiles files(paths_);
    EXPECT_EQ(known(files), (Known{{"a.example", "good"}}));
    std::string all;
    for (const std::string& line : files.faults()) all += line + "\n";
    const std::string live = paths_.directory + "/live/";
    EXPECT_EQ(all, live +
                       "a b/fullchain.pem: left out: a name may contain only letters, digits, '.', "
                       "'_' and '-'\n" +
                       live + "good/fullchain.pem: left out: " + paths_.directory +
                       "/good.crt has the same name\n" + live +
                       "b/fullchain.pem contains no PEM certificate; it is not used\n" + live +
                       "keyless/privkey.pem is not there; it is not used\n");
}

TEST_F(CertificateFilesTest, of_the_fallback_say_which_names_it_is_for) {
    fs::create_directories(paths_.directory);
    paths_.copies.clear();
    CertificateFiles files(paths_);
    files.refresh(0);
    EXPECT_FALSE(files.certificates().fallback());
    const Made made = make("DNS:*.a.example");
    std::ofstream(paths_.fallback_chain) << made.chain;
    files.refresh(0);  // As for who may not read the key.
    ASSERT_TRUE(files.certificates().fallback());
    EXPECT_EQ(files.certificates().fallback()->domains[0].text(), "*.a.example");
    std::ofstream(paths_.fallback_key) << made.key;
    files.refresh(0);
    EXPECT_TRUE(files.certificates().fallback());
    EXPECT_TRUE(files.faults().empty());
    const auto fault = [&](const std::string& chain) {
        std::ofstream(paths_.fallback_chain) << chain;
        files.refresh(0);
        return files.faults().size() == 1 ? files.faults()[0] : "";
    };
    const std::string before = "; assuming that it covers the same domains as before";
    EXPECT_EQ(fault(make("DNS:b.example").chain), "tls-chain-location: " + paths_.fallback_chain +
                                                      " has a key that does not match it" + before);
    EXPECT_EQ(fault("nonsense"), "tls-chain-location: " + paths_.fallback_chain +
                                     " contains no PEM certificate" + before);
    EXPECT_EQ(files.certificates().fallback()->domains[0].text(), "*.a.example");
    fs::remove(paths_.fallback_chain);
    files.refresh(0);
    EXPECT_TRUE(files.faults().empty());
}

TEST(CertificateWatch, warns_three_weeks_a_week_and_a_day_before_the_end) {
    constexpr std::int64_t day = 86400;
    EXPECT_EQ(expiry_words(22 * day), "");
    EXPECT_EQ(expiry_words(21 * day), "expires within 21 days");
    EXPECT_EQ(expiry_words(7 * day), "expires within 7 days");
    EXPECT_EQ(expiry_words(day), "expires within 1 day");
    EXPECT_EQ(expiry_words(0), "has expired, so clients reject it");
    EXPECT_EQ(validity_text(20 * day, 10 * day), "until 1970-01-21, 10 days");
    EXPECT_EQ(validity_text(10 * day, 12 * day), "expired 2 days ago");
}

}  // namespace
}  // namespace scrimp::app
