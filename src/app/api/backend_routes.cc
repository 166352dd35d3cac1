#include "app/api/routes.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "admin/http/http.h"
#include "app/api/router.h"
#include "app/backend/backend.h"
#include "app/config/fields.h"

namespace scrimp::app {
namespace {

using Reply = std::shared_ptr<runtime::HttpReply>;

struct Wish {
    std::optional<std::string> application{};
    std::optional<bool> wait{};
    std::optional<bool> on{};
    std::string reason{};
};

/// `is_maintenance` allows the keys `on` and `reason`, `may_wait` the key `wait`.
Result<Wish> read_wish(const std::string& body, bool is_maintenance, bool may_wait) {
    Wish wish;
    const Result<void> read = read_body(body, [&](Fields& fields) {
        wish.application = fields.text("application");
        if (may_wait) wish.wait = fields.flag("wait");
        if (!is_maintenance) return;
        wish.on = fields.flag("on");
        wish.reason = fields.text("reason").value_or("");
        if (fields.is_given("node")) {
            fields.refuse("node", "is for a load balancer; a backend takes out what is its own");
        }
        if (!fields.is_given("on")) fields.refuse("on", "must be true or false");
    });
    if (!read) return tl::unexpected(read.error());
    return wish;
}

void drain(Backend& backend, const Wish& wish, const Reply& reply) {
    const auto progress = std::make_shared<AdminProgress>(reply);
    if (wish.wait.value_or(false)) {
        return backend.drain(
            wish.application,
            [progress](bool safe, const std::string& sentence) {
                progress->finish(safe, sentence);
            },
            [progress](const std::string& sentence) { progress->report(sentence); });
    }
    const Result<void> withdrawn = backend.withdraw(wish.application);
    progress->finish(withdrawn.has_value(),
                     withdrawn ? "draining is announced; the same with --wait tells when it is "
                                 "safe to stop"
                               : withdrawn.error().message);
}

void make_ready(Backend& backend, const Wish& wish, const Reply& reply) {
    AdminProgress progress(reply);
    const Result<void> resumed = backend.resume(wish.application);
    progress.finish(resumed.has_value(),
                    resumed ? "the drain has ended: load balancers send new requests again"
                            : resumed.error().message);
}

Backend::Said finish_with(const Reply& reply) {
    return [progress = AdminProgress(reply)](const Result<std::string>& said) mutable {
        progress.finish(said.has_value(), said ? *said : said.error().message);
    };
}

void maintain(Backend& backend, const Wish& wish, const Reply& reply) {
    backend.set_maintenance(*wish.on, wish.application, wish.reason, finish_with(reply));
}

}  // namespace

void add_backend_pages(HttpRouter& router, Backend* backend, bool is_balancer) {
    using Act = void (*)(Backend&, const Wish&, const Reply&);
    const auto add = [&](const std::string& path, Act act, bool is_maintenance, bool may_wait) {
        const auto answer = [=](const admin::Request& request, const Reply& reply) {
            if (backend == nullptr) {
                return reply->send(admin::problem(
                    404,
                    "this node is a load balancer: run this on the backend that serves the "
                    "application, or take that out here: scrimplb maintenance on --node NAME",
                    admin::reason::wrong_role));
            }
            const Result<Wish> wish = read_wish(request.body, is_maintenance, may_wait);
            if (!wish) return reply->send(admin::problem(400, wish.error().message));
            act(*backend, *wish, reply);
        };
        router.post(path, answer, "/v1/status");
    };
    add("/v1/drain", drain, false, true);
    add("/v1/ready", make_ready, false, false);
    // On a balancer, app/api/routes.h has this route.
    if (!is_balancer) add("/v1/maintenance", maintain, true, false);
}

void add_weight_page(HttpRouter& router, Backend* backend) {
    router.post("/v1/weight", [backend](const admin::Request& request, const auto& reply) {
        if (backend == nullptr) {
            return reply->send(admin::problem(
                404, "this node is a load balancer: a weight is said on the backend that has it",
                admin::reason::wrong_role));
        }
        std::string application;
        std::optional<std::uint8_t> weight;
        const Result<void> read = read_body(request.body, [&](Fields& fields) {
            application = fields.text("application").value_or("");
            if (application.empty()) fields.refuse("application", "must name one");
            if (const auto said = fields.number("weight", 1, service::announced_weight_max)) {
                weight = static_cast<std::uint8_t>(*said);
            }
        });
        if (!read) return reply->send(admin::problem(400, read.error().message));
        backend->set_weight(application, weight, finish_with(reply));
    });
}

}  // namespace scrimp::app
