#include "admin/dashboard/troubleshooting_page.h"

#include <array>
#include <string>

#include <gtest/gtest.h>

#include "admin/dashboard/dashboard.h"

namespace scrimp::admin {

TEST(TroubleshootingPage, has_one_anchor_for_each_code) {
    const std::string html = troubleshooting_page().body;
    for (const problems::Area& area : problems::catalogue()) {
        for (const ProblemKind* const kind : area.kinds) {
            const std::string anchor = " id=\"" + std::string(kind->code) + '"';
            EXPECT_NE(html.find(anchor), std::string::npos) << kind->code;
            EXPECT_EQ(html.find(anchor), html.rfind(anchor)) << kind->code;
        }
    }
}

TEST(TroubleshootingPage, escapes_text_and_marks_commands_as_code) {
    static constexpr ProblemKind kind{"example", ProblemSeverity::Note, "A <b> & \"c\"",
                                      "Run `echo {} >file && ls`, then `unclosed"};
    static constexpr std::array kinds{&kind};
    const std::string html = troubleshooting_html(std::array{problems::Area{"Area", kinds}});
    EXPECT_NE(html.find("<h3>A &lt;b&gt; &amp; &quot;c&quot; <a"), std::string::npos);
    EXPECT_NE(html.find("<p>Run <code>echo {} &gt;file &amp;&amp; ls</code>, then "
                        "<code>unclosed</code></p>"),
              std::string::npos);
}

TEST(TroubleshootingPage, has_the_style_and_policy_of_the_dashboard_and_no_script) {
    const Response page = troubleshooting_page();
    EXPECT_EQ(page.headers.at("Content-Security-Policy"),
              dashboard_page().headers.at("Content-Security-Policy"));
    EXPECT_NE(page.headers.at("ETag"), dashboard_page().headers.at("ETag"));
    EXPECT_NE(dashboard_style().find(":root"), std::string::npos);
    EXPECT_NE(page.body.find("<style>" + std::string(dashboard_style()) + "</style>"),
              std::string::npos);
    EXPECT_EQ(page.body.find("<script"), std::string::npos);
}

}  // namespace scrimp::admin
