// Proves the DNS provider by a TXT value that is added, read and removed, and looks up the public
// address as the node does.
#include <unistd.h>

#include <array>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "app/doctor/doctor.h"
#include "providers/addresses.h"
#include "providers/helper.h"
#include "runtime/host/command.h"
#include "runtime/loop/kernel_random.h"

namespace scrimp::app {
namespace {

/// Returns why the provider fails, or "". The helper reads each change back.
std::string prove_dns_provider(const PublicDns& dns, const std::string& name) {
    std::array<std::byte, 8> chance{};
    runtime::fill_from_kernel(chance);
    const std::string value = "doctor-" + to_hex(chance);
    const service::RecordsRequest request{
        .zone = dns.zone,
        .changes = {{.name = name, .type = "TXT", .add = {value}, .ttl = dns.ttl},
                    {.name = name, .type = "TXT", .remove = {value}}}};
    boost::asio::io_context loop{1};
    std::string fault;
    const auto ended = [&](const Result<runtime::CommandEnd, runtime::StartFault>& end) {
        loop.stop();
        const auto result = service::parse_records_result(end ? end->output : "");
        fault = result ? result->reason : runtime::describe_end(providers::fetch_program, end);
    };
    const runtime::Command command(
        loop,
        {.argv = {std::string(providers::fetch_program), std::string(service::records_argument)},
         .timeout = std::chrono::seconds{service::records_seconds_max},
         .input = service::encode_records(request),
         .errors_apart = true},
        ended);
    loop.run();
    return fault;
}

Result<Endpoint> ask_public_resolver(const std::string& name, const Json& settings) {
    boost::asio::io_context loop{1};
    Result<Endpoint> address = fail("no answer within 20 s");
    // Opening cannot fail, because the configuration was accepted.
    const auto source = *(*providers::find_resolver(name))->open(settings, loop);
    source->resolve([&](const Result<Endpoint>& found) {
        address = found;
        loop.stop();
    });
    loop.run_for(plugins_longest);
    return address;
}

}  // namespace

admin::Diagnoses examine_public_dns(const DoctorContext& context) {
    const LoadBalancerConfig& balancer = context.config->load_balancer_config;
    const PublicDns& dns = balancer.public_dns;
    if (!context.is_balancer() || dns.zone.provider.empty()) return {};
    const runtime::ScopedUser scoped_user(context.user);
    admin::PublicDnsFacts facts{.provider = dns.zone.provider,
                                .name = dns.names.empty()
                                            ? std::string(service::challenge_label) + dns.zone.name
                                            : "_scrimplb." + dns.names[0]};
    const Json& config = dns.zone.config;
    for (const auto& [key, value] : config.items()) {
        const bool is_file = key.ends_with("-file") && value.is_string();
        if (is_file && ::geteuid() != context.user.id &&
            !runtime::may_access(value.get<std::string>(), R_OK)) {
            facts.may_try = false;
        }
    }
    if (facts.may_try) facts.fault = prove_dns_provider(dns, facts.name);
    if (dns.names.empty()) return admin::judge_public_dns(facts);
    for (const auto& [name, settings] : dns.resolvers) {
        facts.addresses.push_back(ask_public_resolver(name, settings));
    }
    if (dns.resolvers.empty()) {
        facts.addresses.push_back(providers::enumerate_network().and_then([&](const auto& all) {
            return providers::choose_public_address(all, balancer.floating_address.address);
        }));
    }
    return admin::judge_public_dns(facts);
}

}  // namespace scrimp::app
