#include "app/setup/share.h"

#include <array>
#include <cstdio>

#include <fmt/format.h>

#include "app/setup/machine_facts.h"
#include "app/setup/set_option.h"
#include "plan/sites/share.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"
#include "service/application/share_links.h"
#include "text/dates.h"

namespace scrimp::app {
namespace {

Result<plan::SharedSite> read_shared_site(const service::Site& site, const LocalNode& node) {
    return read_machine(node, site, std::nullopt, {.dry_run = true})
        .and_then([&site](const MachineState& machine) {
            return plan::SharedSite::find(site, machine.facts);
        });
}

Result<void> confirm_private(const plan::SharedSite& site, const CommandOptions& command) {
    const std::string effect = fmt::format(
        "The first link makes {} private: everybody then needs a link, including you and webhooks",
        site.label());
    if (command.dry_run) {
        command.report("would ask", effect);
        return {};
    }
    if (is_confirmed(effect)) return {};
    return fail(effect +
                ". Nothing was changed. If you intend that, repeat the command with "
                "--make-private");
}

void print_link(const plan::SharedSite& site, const service::NewShareLink& made,
                const CommandOptions& command) {
    command.report("link", site.url_with(made.key));
    command.report("for apps", fmt::format("{}: {}", service::share_key_header, made.key));
    command.report("ends", made.link.expires == 0 ? "never" : rfc3339(made.link.expires));
    command.report("note", "the key is not stored, so it cannot be shown again");
}

}  // namespace

Result<int> share(const ShareRequest& request, const LocalNode& node, const CommandOptions& command,
                  void (*made)(const std::string& url)) {
    const Result<plan::SharedSite> site = read_shared_site(request.site, node);
    if (!site) return tl::unexpected(site.error());
    if (site->is_public() && !request.makes_private) {
        if (const Result<void> confirmed = confirm_private(*site, command); !confirmed)
            return tl::unexpected(confirmed.error());
    }
    const std::int64_t now = runtime::unix_seconds();
    const std::int64_t seconds = request.lifetime / std::chrono::seconds{1};
    std::array<std::byte, service::share_secret_bytes> secret{};
    runtime::fill_from_kernel(secret);
    const service::NewShareLink link =
        service::make_share_link(request.name, secret, seconds == 0 ? 0 : now + seconds);
    for (const std::string& note : site->notes_on_adding(request.name))
        command.report("note", note);
    Result<int> status = set_options(site->adding(link.link, now), node, command);
    if (!status || command.dry_run) return status;
    print_link(*site, link, command);
    made(site->url_with(link.key));
    return status;
}

Result<int> unshare(const service::Site& site, const std::vector<std::string>& names,
                    const LocalNode& node, const CommandOptions& command) {
    return read_shared_site(site, node).and_then([&](const plan::SharedSite& found) {
        return found.removing(names).and_then([&](const plan::SetRequest& request) {
            for (const std::string& note : found.notes_on_removing(names))
                command.report("note", note);
            return set_options(request, node, command);
        });
    });
}

Result<int> print_links(const service::Site& site, const LocalNode& node, bool as_json) {
    return read_shared_site(site, node).map([as_json](const plan::SharedSite& found) {
        const std::int64_t now = runtime::unix_seconds();
        std::fputs((as_json ? found.json_listing(now) : found.listing(now)).c_str(), stdout);
        return 0;
    });
}

}  // namespace scrimp::app
