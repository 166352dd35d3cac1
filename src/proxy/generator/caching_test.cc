#include "proxy/generator/caching.h"

#include <gtest/gtest.h>

namespace scrimp::proxy {
namespace {

using SiteHeaders = std::vector<service::Header>;

TEST(Caching, only_headers_that_allow_reuse_are_lifetimes) {
    for (const service::Header& header :
         SiteHeaders{{"cache-control", "public, max-age=31536000"},
                     {"Cache-Control", "max-age=0, s-maxage=60"},
                     {"cdn-cache-control", "max-age=10"},
                     {"expires", "Thu, 31 Dec 2037 23:55:55 GMT"}}) {
        const ResponseHeaders headers = response_headers_of({.response_headers = {header}});
        EXPECT_EQ(headers.lifetimes, SiteHeaders{header});
        EXPECT_TRUE(headers.marks_errors) << header.value;
    }
    for (const service::Header& header : SiteHeaders{{"cache-control", "no-store"},
                                                     {"cache-control", "private, max-age=0"},
                                                     {"cache-control", ""},
                                                     {"expires", "0"},
                                                     {"strict-transport-security", "max-age=60"}}) {
        const ResponseHeaders headers = response_headers_of({.response_headers = {header}});
        EXPECT_EQ(headers.always, SiteHeaders{header});
        EXPECT_FALSE(headers.marks_errors) << header.value;
    }
}

TEST(Caching, a_folder_is_revalidated_unless_its_owner_sets_caching_headers) {
    const auto always = [](const SiteHeaders& own) {
        return response_headers_of({.response_headers = own, .folder = "/srv/www"}).always;
    };
    EXPECT_EQ(always({}), (SiteHeaders{{"Cache-Control", "no-cache"}}));
    EXPECT_EQ(always({{"cache-control", "max-age=60"}}), SiteHeaders{});
    EXPECT_EQ(always({{"expires", "Thu, 31 Dec 2037 23:55:55 GMT"}}), SiteHeaders{});
    EXPECT_EQ(always({{"cache-control", ""}}), (SiteHeaders{{"cache-control", ""}}));
    EXPECT_EQ(response_headers_of({}).always, SiteHeaders{});
}

}  // namespace
}  // namespace scrimp::proxy
