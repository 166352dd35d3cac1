#include "app/api/routes.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "admin/http/http.h"
#include "admin/views/lists.h"
#include "app/balancer/deliveries.h"
#include "app/balancer/generations.h"
#include "app/config/fields.h"
#include "proxy/engines.h"
#include "proxy/generator/line_diff.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {
namespace {

admin::Response text_or_problem(const Result<std::string>& text) {
    if (!text) return admin::problem(404, text.error().message);
    return {.content_type = std::string(admin::text_type), .body = *text};
}

/// The value of a query parameter; empty if it is missing.
std::string given(const admin::Request& request, const std::string& name) {
    const auto found = request.query.find(name);
    return found == request.query.end() ? "" : found->second;
}

admin::GenerationsView generations_view(const Generations& generations) {
    admin::GenerationsView view{.now = runtime::unix_seconds()};
    const std::string served = generations.served();
    const std::string& pinned = generations.history().pinned();
    for (const Generation& generation : generations.history().generations()) {
        view.generations.push_back({.name = generation.name,
                                    .at = generation.at,
                                    .revision = generation.revision,
                                    .bytes = generation.bytes,
                                    .why = generation.why,
                                    .served = generation.name == served,
                                    .pinned = generation.name == pinned});
    }
    return view;
}

admin::Response history_page(const Generations& generations, const admin::Request& request) {
    const Result<admin::Format> format = admin::format_of(request);
    if (!format) return admin::problem(400, format.error().message);
    const admin::GenerationsView view = generations_view(generations);
    if (*format == admin::Format::Json) return {.body = admin::generations_json(view)};
    return text_or_problem(admin::generations_text(view));
}

/// The text, without secrets if the request has `redacted`.
admin::Response proxy_text(const Generations& generations, const admin::Request& request,
                           const Result<std::string>& text) {
    if (!text || given(request, "redacted") != "true") return text_or_problem(text);
    if (const Result<void> possible = generations.check_redactable(); !possible)
        return admin::problem(409, possible.error().message);
    return text_or_problem(proxy::without_secrets(*text));
}

using Reply = std::shared_ptr<runtime::HttpReply>;

/// Sends the text to which `request` led.
Generations::Shown sender(const Generations& generations, const admin::Request& request,
                          const Reply& reply) {
    return read_only_step(reply, [&generations, request, reply](const Result<std::string>& text) {
        reply->send(admin::tagged(request, proxy_text(generations, request, text)));
    });
}

/// Returns the name of a generation in the heading of a diff. `typed` may be a prefix.
std::string diff_heading(const Generations& generations, const std::string& typed) {
    if (typed.empty()) return "next";
    return generations.history().find(typed).map(&Generation::name).value_or(typed);
}

/// Compares `from` with `to`. The default of `from` is the generation that is served. While the
/// proxy takes a new one, it is not known which it serves; then the latest one recorded is used.
/// The default of `to` is what would be rendered now.
void send_diff(Generations& generations, const admin::Request& request, const Reply& reply) {
    std::string from = given(request, "from");
    if (from.empty()) from = generations.served();
    const std::vector<Generation>& kept = generations.history().generations();
    if (from.empty() && !kept.empty()) from = kept.front().name;
    const std::string to = given(request, "to");
    const Generations::Shown send = sender(generations, request, reply);
    if (from.empty()) return send(tl::unexpected(generations.history().find(from).error()));
    const auto compare_with = [=, &generations](const Result<std::string>& before) {
        if (!before) return send(before);
        const auto compare = [=, &generations](const Result<std::string>& after) {
            if (!after) return send(after);
            send(proxy::line_diff(diff_heading(generations, from), *before,
                                  diff_heading(generations, to), *after));
        };
        generations.show(to, read_only_step(reply, compare));
    };
    generations.show(from, read_only_step(reply, compare_with));
}

struct RollbackRequest {
    std::string generation;
    bool drop_guards = false;
    bool is_dry_run = false;
};

Result<RollbackRequest> read_rollback(const std::string& body) {
    RollbackRequest wish;
    const Result<void> read = read_body(body, [&](Fields& fields) {
        wish.generation = fields.text("generation").value_or("");
        wish.drop_guards = fields.flag("drop-guards").value_or(false);
        wish.is_dry_run = fields.flag("dry-run").value_or(false);
        if (wish.generation.empty()) {
            fields.refuse("generation",
                          "must name a generation; scrimplb config history lists them");
        }
    });
    if (!read) return tl::unexpected(read.error());
    return wish;
}

void roll_back(boost::asio::io_context& loop, Generations& generations, Deliveries& deliveries,
               const admin::Request& request, const Reply& reply) {
    const auto wish = read_rollback(request.body);
    if (!wish) return reply->send(admin::problem(400, wish.error().message));
    const auto access = std::make_shared<std::vector<std::string>>();
    const auto reviewed = [access, is_dry_run = wish->is_dry_run](const auto& lines) {
        *access = lines;
        return !is_dry_run;
    };
    generations.pin(
        wish->generation, wish->drop_guards,
        [&loop, &deliveries, reply, access, asked = *wish](const Result<Generation>& pinned) {
            if (!pinned && !asked.is_dry_run)
                return reply->send(admin::problem(409, pinned.error().message));
            AdminProgress progress(reply);
            for (const std::string& line : *access) progress.report("access: " + line);
            if (!pinned) return progress.finish(false, pinned.error().message);
            if (asked.is_dry_run) {
                return progress.finish(true, "would roll back to generation " + pinned->name +
                                                 ", if the proxy accepts it; nothing was changed");
            }
            if (!pinned->name.starts_with(asked.generation)) progress.report(pinned->why);
            progress.report("going back to generation " + pinned->name);
            const std::string generation = "generation " + pinned->name;
            await_delivery(
                loop, progress,
                {.parts = {deliveries.watch_pin(pinned->name)},
                 .done = generation + " is pinned",
                 .success = [generation] { return generation + " is served and pinned"; },
                 .says_kept = false});
        },
        reviewed);
}

void unpin(boost::asio::io_context& loop, Generations& generations, Deliveries& deliveries,
           const Reply& reply) {
    generations.unpin([&loop, &deliveries, reply](const Result<std::string>& unpinned) {
        if (!unpinned) return reply->send(admin::problem(409, unpinned.error().message));
        await_delivery(loop, AdminProgress(reply),
                       {.parts = {deliveries.watch(), deliveries.watch_storage()},
                        .done = "unpinned",
                        .success = [done = *unpinned] { return done; }});
    });
}

}  // namespace

void add_config_pages(HttpRouter& router, Generations* generations, Deliveries* deliveries) {
    const auto wrong_role = [] {
        return admin::problem(404, "this node is a backend; it configures no proxy",
                              admin::reason::wrong_role);
    };
    const auto get = [&](const char* path, auto page) {
        router.get(path, [generations, page, wrong_role](const admin::Request& request) {
            return generations == nullptr ? wrong_role() : page(*generations, request);
        });
    };
    // Texts are read from the disk, which may take its time.
    const auto get_text = [&](const char* path, auto send) {
        router.get_later(path, [generations, send, wrong_role](const admin::Request& request,
                                                               const Reply& reply) {
            generations == nullptr ? reply->send(wrong_role()) : send(*generations, request, reply);
        });
    };
    get("/v1/config/history", history_page);
    get_text("/v1/config/diff", send_diff);
    get_text("/v1/config/render",
             [](Generations& asked, const admin::Request& request, const Reply& reply) {
                 asked.show(given(request, "generation"), sender(asked, request, reply));
             });
    get("/v1/config/redacted", [](const Generations& asked, const admin::Request&) {
        return text_or_problem(asked.render_without_secrets());
    });
    if (generations == nullptr) return;
    const std::string history = "/v1/config/history";
    router.post(
        "/v1/config/rollback",
        [&loop = router.loop(), generations, deliveries](const auto& request, const auto& reply) {
            roll_back(loop, *generations, *deliveries, request, reply);
        },
        history);
    router.post(
        "/v1/config/unpin",
        [&loop = router.loop(), generations, deliveries](const auto&, const auto& reply) {
            unpin(loop, *generations, *deliveries, reply);
        },
        history);
}

}  // namespace scrimp::app
