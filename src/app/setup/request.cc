#include "app/setup/request.h"

#include <boost/asio/io_context.hpp>

#include "admin/judgement/words.h"
#include "app/certificates/handshakes.h"
#include "app/certificates/pair.h"
#include "plan/sites/test_request.h"
#include "runtime/drivers/health_driver.h"

namespace scrimp::app {
namespace {

constexpr Duration handshake_timeout = std::chrono::seconds{8};
constexpr Duration connection_longest = std::chrono::seconds{2};

}  // namespace

service::CheckOutcome run_check_once(const service::Check& check, const Endpoint& to) {
    boost::asio::io_context loop;
    service::CheckOutcome outcome;
    const runtime::CheckRun run(loop, check, to, [&](const service::CheckOutcome& ended) {
        outcome = ended;
        loop.stop();
    });
    loop.run();
    return outcome;
}

Result<void> try_connection(const Endpoint& to) {
    const service::CheckOutcome outcome =
        run_check_once({.is_remote = true, .port = to.port, .timeout = connection_longest}, to);
    return outcome.well ? Result<void>() : fail(admin::reason_words(outcome.reason));
}

Result<TestResponse> try_request(const Endpoint& to, bool tls, const std::string& host,
                                 const std::string& path) {
    service::Check request = plan::test_request(to.port, tls, host, path);
    request.is_remote = request.keeps_head = true;
    request.statuses = {{200, 999}};
    const service::CheckOutcome outcome = run_check_once(request, to);
    if (!outcome.well) return fail(admin::reason_words(outcome.reason));
    return TestResponse{outcome.status(), outcome.head};
}

std::vector<service::Domain> presented_names(const Endpoint& to, const std::string& host) {
    boost::asio::io_context loop;
    std::vector<service::Domain> names;
    const runtime::Command command(
        loop, handshakes_command({.sites = {{host, to.text()}}}, handshake_timeout),
        [&](const Result<runtime::CommandEnd, runtime::StartFault>& end) {
            const auto facts = read_chain(presented_chains(end, 1).front());
            if (facts) names = facts->domains;
            loop.stop();
        });
    loop.run();
    return names;
}

}  // namespace scrimp::app
