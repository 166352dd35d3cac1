#include "app/balancer/logrotate_rules.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

TEST(LogrotateRules, cover_only_the_logs_that_they_name) {
    const std::string rules =
        "/var/log/nginx/*.log {\n\tdaily\n}\n# /var/log/old.log\n/var/log/a.log "
        "\"/var/log/b.log\"{\n}";
    for (const char* log : {"/var/log/nginx/own.log", "/var/log/a.log", "/var/log/b.log"})
        EXPECT_TRUE(logrotate_covers(rules, log)) << log;
    for (const char* log :
         {"/var/log/nginx/own.json", "/var/log/nginx/x/y.log", "/var/log/old.log"})
        EXPECT_FALSE(logrotate_covers(rules, log)) << log;
}

}  // namespace
}  // namespace scrimp::app
