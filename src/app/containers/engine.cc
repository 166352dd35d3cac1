#include "app/containers/engine.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "app/containers/connections.h"
#include "base/ascii.h"
#include "base/lines.h"
#include "plan/containers/translated_site.h"
#include "runtime/host/scoped_user.h"
#include "runtime/host/unix_stream.h"
#include "runtime/http/client.h"
#include "runtime/loop/timer.h"
#include "text/formats/yaml.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/url.h"

namespace scrimp::app {
namespace {

/// A busy engine takes seconds to inspect a container that it is starting.
constexpr Duration engine_answer_longest = std::chrono::seconds{10};
/// A list of a thousand containers has some 3 MB.
constexpr std::size_t engine_answer_bytes_max = std::size_t{32} << 20;
/// Of API 1.x. Docker 29 refuses clients that ask for less, earlier engines those that ask for more
/// than they have.
constexpr int api_minor_max = 44;

Result<runtime::UnixStream> open_socket(std::string_view socket) {
    const Instant until = runtime::now() + engine_answer_longest;
    const std::string scheme = take_scheme(socket).value_or("unix");
    if (scheme == "tcp" || scheme == "http") return connect_to_engine(socket, until);
    if (scheme != "unix") return fail("only unix:// and tcp:// are supported");
    int error = 0;
    auto stream = runtime::UnixStream::connect(std::string(socket), until, &error);
    if (error != 0) return fail(std::generic_category().message(error));
    return stream;
}

}  // namespace

struct ContainerEngine::Exchange {
    /// Returns when the head of the answer has come. With HTTP/1.0 it has no chunks.
    static Result<std::unique_ptr<Exchange>> begin(const std::string& socket,
                                                   const std::string& path) {
        auto stream = open_socket(socket);
        if (!stream) return tl::unexpected(stream.error());
        std::unique_ptr<Exchange> exchange(new Exchange{*std::move(stream)});
        Result<void> going =
            exchange->stream.write("GET " + path + " HTTP/1.0\r\nHost: engine\r\n\r\n");
        while (going && !exchange->reader.has_head()) going = exchange->read();
        return going.map([&exchange] { return std::move(exchange); });
    }

    Result<void> read() {
        return stream.read_some().and_then([this](const std::string& bytes) -> Result<void> {
            if (!bytes.empty()) return reader.take(bytes);
            return reader.has_head() && reader.end() ? Result<void>()
                                                     : fail("it has closed the connection");
        });
    }

    [[nodiscard]] Result<void> must_succeed() const {
        return reader.status() == 200 ? Result<void>()
                                      : fail("status " + std::to_string(reader.status()));
    }

    runtime::UnixStream stream;
    runtime::HttpAnswerReader reader{engine_answer_bytes_max};
};

std::string usual_engine_socket() {
    const char* const named = std::getenv("DOCKER_HOST");
    if (named != nullptr && *named != '\0') return named;
    for (const char* const path :
         {"/run/docker.sock", "/var/run/docker.sock", "/run/podman/podman.sock"}) {
        if (runtime::may_access(path, F_OK)) return path;
    }
    return "/run/docker.sock";
}

ContainerEngine::ContainerEngine(std::string socket, std::string version,
                                 std::unique_ptr<Exchange> events)
    : socket_(std::move(socket)), version_(std::move(version)), events_(std::move(events)) {}
ContainerEngine::ContainerEngine(ContainerEngine&&) noexcept = default;
ContainerEngine::~ContainerEngine() = default;

Result<ContainerEngine> ContainerEngine::connect(const std::string& socket) {
    const auto ping = Exchange::begin(socket, "/_ping");
    if (!ping) return tl::unexpected(ping.error());
    std::string_view theirs = (*ping)->reader.header("Api-Version");
    const int minor = skip(theirs, "1.") ? ascii::parse_integer<int>(theirs).value_or(api_minor_max)
                                         : api_minor_max;
    const std::string version = "/v1." + std::to_string(std::min(minor, api_minor_max));
    const std::string filter = percent_encoded(R"({"type":["container","network","service"]})");
    return Exchange::begin(socket, version + "/events?filters=" + filter)
        .and_then([&](std::unique_ptr<Exchange> events) {
            return events->must_succeed().map(
                [&] { return ContainerEngine(socket, version, std::move(events)); });
        });
}

Result<void> ContainerEngine::ping() const {
    return Exchange::begin(socket_, "/_ping").and_then(&Exchange::must_succeed);
}

Result<Json> ContainerEngine::get(const std::string& path) const {
    const auto begun = Exchange::begin(socket_, version_ + path);
    if (!begun) return tl::unexpected(begun.error());
    Exchange& exchange = **begun;
    if (exchange.reader.status() == 404) return Json();
    Result<void> going = exchange.must_succeed();
    while (going && !exchange.reader.is_whole()) going = exchange.read();
    if (!going) return tl::unexpected(going.error());
    Json answer = Json::parse(exchange.reader.body(), nullptr, false);
    if (answer.is_discarded()) return fail("its answer is not JSON");
    return answer;
}

Result<std::set<std::string>> ContainerEngine::ids() const {
    return get("/containers/json?all=1").map([](const Json& list) {
        std::set<std::string> all;
        for (const Json& each : list) all.insert(plain_text_at(each, "Id"));
        return all;
    });
}

Result<void> ContainerEngine::inspect(const std::set<std::string>& ids,
                                      std::vector<plan::Container>& known) const {
    for (const std::string& id : ids) {
        const Result<Json> answer = get("/containers/" + percent_encoded(id) + "/json");
        if (!answer) return tl::unexpected(answer.error());
        std::erase_if(known, [&id](const plan::Container& each) { return each.id == id; });
        if (answer->is_null()) continue;
        plan::Container& container = known.emplace_back(plan::read_container(*answer));
        if (const auto yaml = container.labels.find(plan::multiports_label);
            yaml != container.labels.end())
            yaml->second = json_text(parse_yaml(yaml->second).value_or(Json()));
        if (container.proxy.kind != plan::ProxyKind::None) add_copied_files(container);
        if (container.swarm_service.empty()) continue;
        const Result<Json> swarm = get("/services/" + percent_encoded(container.swarm_service));
        if (swarm && swarm->is_null()) {
            known.pop_back();
            continue;
        }
        if (!swarm) {
            container.fault = "its deploy.labels cannot be read (" + swarm.error().message +
                              "), as on a worker of Swarm; move them to its labels, or add the "
                              "label scrimplb.enable=false";
        }
        add_swarm_service(container, swarm.value_or(Json()),
                          get("/networks/docker_gwbridge").value_or(Json()));
    }
    return {};
}

void ContainerEngine::add_copied_files(plan::Container& container) const {
    constexpr int deleted = 2;
    const Result<Json> changes = get("/containers/" + percent_encoded(container.id) + "/changes");
    if (!changes) {
        // The engine may have copied the main configuration file, so assume that it has.
        for (const char* const path : {"/etc/traefik/traefik.yml", "/etc/nginx/nginx.conf"})
            plan::add_unmounted_file(container.proxy, path);
        return;
    }
    for (const Json& each : *changes) {
        if (count_at(each, "Kind") != deleted)
            plan::add_unmounted_file(container.proxy, string_at(each, "Path"));
    }
}

int ContainerEngine::descriptor() const {
    return events_->stream.descriptor();
}

Result<std::vector<Json>> ContainerEngine::read_events() {
    events_->stream.set_deadline(runtime::now() + engine_answer_longest);
    if (const Result<void> read = events_->read(); !read) return tl::unexpected(read.error());
    if (events_->reader.is_whole()) return fail("it has closed the connection");
    std::string& body = events_->reader.body();
    const std::size_t whole = body.rfind('\n') + 1;
    std::vector<Json> events;
    for (std::string_view lines(body.data(), whole); !lines.empty();) {
        events.push_back(Json::parse(take_line(lines), nullptr, false));
    }
    body.erase(0, whole);
    return events;
}

}  // namespace scrimp::app
