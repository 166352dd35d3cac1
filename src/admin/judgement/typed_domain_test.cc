#include "admin/judgement/typed_domain.h"

#include <gtest/gtest.h>

namespace scrimp::admin {

TEST(TypedDomain, has_the_letters_that_people_type) {
    EXPECT_EQ(typed_domain("xn--mnchen-3ya.example"), "münchen.example");
    EXPECT_EQ(typed_domain("*.shop.XN--BCHER-KVA.example"), "*.shop.bücher.example");
    EXPECT_EQ(typed_domain("xn--r8jz45g.xn--zckzah"), "例え.テスト");
    EXPECT_EQ(typed_domain("xn--e1afmkfd.xn--80akhbyknj4f"), "пример.испытание");
    EXPECT_EQ(typed_domain("shop.example"), "shop.example");
    EXPECT_EQ(typed_domain(""), "");
}

TEST(TypedDomain, stays_in_punycode_where_it_could_be_taken_for_another) {
    for (const char* const domain :
         {"xn--80ak6aa92e.com",        // Cyrillic letters that read "apple".
          "xn--pple-43d.com",          // A Cyrillic letter before Latin ones.
          "xn--mgbh0fb.xn--kgbechtv",  // From right to left.
          "xn--", "xn--a", "xn--99999999", "xn--a-\x01", "xn--mnchen-3y\xc3"}) {
        EXPECT_EQ(typed_domain(domain), domain);
    }
}

}  // namespace scrimp::admin
