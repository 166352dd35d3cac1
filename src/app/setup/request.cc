#include "app/setup/request.h"

#include <array>
#include <functional>
#include <optional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/write.hpp>

#include "admin/judgement/words.h"
#include "app/certificates/handshakes.h"
#include "app/certificates/pair.h"
#include "plan/sites/test_request.h"
#include "runtime/drivers/health_driver.h"
#include "service/health/visitor_request.h"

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

service::CheckOutcome run_socket_check(const service::Check& check, const std::string& path) {
    namespace reason = service::reason;
    boost::asio::io_context loop;
    boost::asio::local::stream_protocol::socket socket(loop);
    boost::system::error_code error;
    socket.connect(path, error);
    if (error) return {.reason = service::reason_with_words(reason::unreachable, error.message())};
    // A server may respond before it has read the request, so a failed write decides nothing.
    boost::asio::write(socket, boost::asio::buffer(service::check_request(check, {})), error);
    std::string received;
    std::array<char, 2048> chunk{};
    std::optional<service::CheckOutcome> outcome;
    std::function<void(const boost::system::error_code&, std::size_t)> take;
    take = [&](const boost::system::error_code& failure, std::size_t bytes) {
        received.append(chunk.data(), bytes);
        received.resize(std::min(received.size(), service::check_answer_bytes_max));
        outcome = service::judge_check_answer(check, received);
        if (outcome) return;
        if (!failure) return socket.async_read_some(boost::asio::buffer(chunk), take);
        outcome = {.reason = service::reason_with_words(reason::code_mismatch,
                                                        service::closed_without_response)};
    };
    take({}, 0);
    loop.run_for(check.timeout);
    return outcome.value_or(service::CheckOutcome{.reason = std::string(reason::timeout)});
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
