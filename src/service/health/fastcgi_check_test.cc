#include "service/health/fastcgi_check.h"

#include <random>
#include <string>

#include <gtest/gtest.h>

namespace scrimp::service {
namespace {

std::string padded_record(char type, const std::string& content) {
    return std::string{1, type, 0, 1, 0, static_cast<char>(content.size()), 2, 0} + content + "..";
}

std::string fastcgi_verdict(const std::string& received) {
    const auto outcome = judge_check_answer(
        {.kind = CheckKind::Http, .statuses = {{200, 499}}, .script = "/srv/index.php"}, received);
    if (!outcome) return "incomplete";
    return outcome->well ? "well" : std::string(words_of_reason(outcome->reason));
}

TEST(FastCgiCheck, reads_the_status_from_records_in_any_pieces) {
    const std::string response = padded_record(7, "PHP Warning\r\n\r\n") +
                                 padded_record(6, "Status: 50") + padded_record(6, "3 No\r\n\r\n");
    for (std::size_t size = 0; size < response.size() - 2; ++size)
        EXPECT_EQ(fastcgi_verdict(response.substr(0, size)), "incomplete") << size;
    EXPECT_EQ(fastcgi_verdict(response), "503");
    EXPECT_EQ(fastcgi_verdict(padded_record(6, "Content-type: text/html\r\n\r\nHello")), "well");
}

TEST(FastCgiCheck, tells_an_unreadable_script_from_the_applications_own_404) {
    const std::string head = "Status: 404 Not Found\r\n\r\n";
    EXPECT_EQ(fastcgi_verdict(padded_record(6, head + "No such page")), "well");
    EXPECT_EQ(fastcgi_verdict(padded_record(6, head + "File not found.\n")),
              "it cannot read /srv/index.php");
    EXPECT_EQ(fastcgi_verdict("HTTP/1.1 400 Bad Request\r\n"), "it does not speak FastCGI");
}

TEST(FastCgiCheck, passes_no_damaged_error_response_as_another_status) {
    std::mt19937 random(120);
    for (int round = 0; round < 3000; ++round) {
        std::string response = padded_record(6, "Status: 500 Error\r\n\r\nbody");
        response[random() % 8] = static_cast<char>(random());
        response.resize(random() % (response.size() + 1));
        ASSERT_NE(fastcgi_verdict(response), "well") << round;
    }
}

}  // namespace
}  // namespace scrimp::service
