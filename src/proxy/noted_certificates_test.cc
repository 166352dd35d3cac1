// The activation helper takes names of certificates from the daemon, and never a path.
#include <gtest/gtest.h>

#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/verify.h"

namespace scrimp::proxy {
namespace {

/// Whether a helper with its copies in `copies` accepts a text that names this certificate.
bool accepts_certificate(const Generator& generator, const std::string& name,
                         const std::string& folder, const std::string& copies) {
    const RenderOptions configured{.tls_chain_path = "/etc/ssl/chain.pem",
                                   .tls_key_path = "/etc/ssl/chain.pem",
                                   .target_path = "/var/lib/proxy/target",
                                   .certificate_copies = copies};
    const std::string path = folder + "/" + name + "-0123456789abcdef.pem";
    Certificates known({{.name = name,
                         .chain_path = path,
                         .key_path = path,
                         .fingerprint = "0123456789abcdef",
                         .not_after = 5,
                         .domains = {service::Domain::parse("a.example").value()}}});
    if (generator.certificate_list != nullptr) known.set_list_path(folder + "/abcdef.list");
    RenderOptions options = configured;
    options.certificates = std::make_shared<const Certificates>(known);
    std::string text = generator.render({}, options).value().text;
    text += input_note({}, options);
    return check_rendering(generator, text, configured).has_value();
}

TEST(NotedCertificates, are_accepted_only_as_the_helpers_own_copies) {
    for (const char* const name : {"nginx", "haproxy", "caddy"}) {
        const Generator& generator = *find_generator(name);
        EXPECT_TRUE(accepts_certificate(generator, "a.example.acme", "/copies", "/copies")) << name;
        EXPECT_FALSE(accepts_certificate(generator, "a", "/etc/ssl/private", "/copies")) << name;
        EXPECT_FALSE(accepts_certificate(generator, "../a", "/copies", "/copies")) << name;
        EXPECT_FALSE(accepts_certificate(generator, "a", "", "")) << name;
    }
}

}  // namespace
}  // namespace scrimp::proxy
