#include "proxy/haproxy/passwords.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include <fmt/format.h>

#include "proxy/generator/concurrency.h"
#include "proxy/haproxy/extra_files.h"
#include "proxy/haproxy/lua.h"
#include "proxy/haproxy/rules.h"

namespace scrimp::proxy {
namespace {

/// All threads share the script's state under one lock, so the hash is computed by a rule between
/// the two actions. The state consists only of deadlines, because HAProxy does not resume an action
/// whose client has left.
constexpr std::string_view password_script = R"lua(-- Times are in seconds.
local remembered_for, wait_max, hash_time_max = 86400, 30, 1
local quick_guesses, refill_time, slow_interval, slow_queue = 10, 10, 1, 16
local delay_per_failure, poll_interval = 0.005, 0.01
local entries_max = 5000

local function now()
    local time = core.now()
    return time.sec + time.usec / 1e6
end

local function sleep(seconds)
    if seconds > 0 then core.msleep(math.ceil(seconds * 1000)) end
end

-- Maps keys to deadlines, and keeps at least the newest entries_max of them.
local function deadlines()
    local newer, older, count = {}, {}, 0
    return {
        left = function(key) return math.max(0, (newer[key] or older[key] or 0) - now()) end,
        set = function(key, seconds)
            if count == entries_max then newer, older, count = {}, newer, 0 end
            if not newer[key] then count = count + 1 end
            newer[key] = now() + seconds
        end}
end
-- A bucket is empty at its deadline. Each failure adds refill_time.
local right, wrong, buckets, turns = deadlines(), deadlines(), deadlines(), deadlines()
local next_hash = 0

local function recent_failures(key) return math.ceil(buckets.left(key) / refill_time) end

local function result_of(attempt)
    return right.left(attempt) > 0 and "right" or wrong.left(attempt) > 0 and "wrong"
end

-- Returns the wait in the client's queue, or nil if that is full. Equal attempts share a turn.
local function slow_turn(client, attempt)
    if turns.left(attempt) == 0 then
        local wait = turns.left(client) + slow_interval
        if wait > slow_queue * slow_interval then return nil end
        turns.set(client, wait)
        turns.set(attempt, wait)
    end
    return turns.left(attempt)
end

-- Returns a known result, "busy", or "unknown" when this request may compute its hash.
local function wait_for_turn(txn, check, connections_max)
    local deadline, has_queued = now() + wait_max, false
    while not result_of(check.attempt) do
        local failures, seen = recent_failures(check.client), next_hash
        local delay = (failures + recent_failures(check.network)) * delay_per_failure
        -- Waiting requests must leave some of the site's connections to logged-in users.
        local is_crowded = txn.f:be_conn() > connections_max * (delay > 0 and 0.5 or 0.9)
        if now() > deadline or is_crowded and (delay > 0 or now() < seen) then return "busy" end
        if failures >= quick_guesses and not has_queued then
            local wait = slow_turn(check.client, check.attempt)
            if not wait then return "busy" end
            sleep(wait)
            has_queued = true
        elseif now() < seen then
            sleep(math.min(seen - now(), poll_interval + delay))
        else
            sleep(delay)  -- A client with fewer failures takes the turn in the meantime.
            if next_hash == seen then
                next_hash, check.cpu_time = now() + 2 * hash_time_max, os.clock()
                return "unknown"
            end
        end
    end
    return result_of(check.attempt)
end

core.register_action("scrimp_password", {"http-req"}, function(txn, application, connections_max)
    local client = txn:get_var("txn.scrimp_client")
    local credentials = txn.f:http_auth_user() .. ":" .. txn.f:http_auth_pass()
    local check = {
        client = application .. " " .. client, network = txn:get_var("txn.scrimp_network"),
        attempt = txn.c:sha2(txn.f:be_name() .. " " .. client .. " " .. credentials, 256)}
    txn:set_priv(check)
    txn:set_var("txn.scrimp_password", wait_for_turn(txn, check, tonumber(connections_max)))
end, 2)

core.register_action("scrimp_password_hashed", {"http-req"}, function(txn)
    local check = txn:get_priv()
    -- HAProxy's clock stands still during the hash. The pause after it lasts as long as the hash.
    next_hash = now() + 2 * math.min(os.clock() - check.cpu_time, hash_time_max) + 0.001
    local is_right = txn:get_var("txn.scrimp_password") == "matches"
    local results = is_right and right or wrong
    results.set(check.attempt, remembered_for)
    if is_right then return end
    for _, key in ipairs({check.client, check.network}) do
        buckets.set(key, math.min(buckets.left(key) + refill_time, quick_guesses * refill_time))
    end
end)
)lua";

/// A waiting request keeps its buffers, so memory is the limit if there is no global `maxconn`.
constexpr std::uint32_t waiting_requests_without_maxconn = 2000;

}  // namespace

void write_haproxy_password_script(Text& text, const RenderOptions& options,
                                   const service::RoutingTable& table) {
    if (!uses_shared_lua(table)) return;
    const std::string path = write_haproxy_file(text, options, password_script);
    text.line("global");
    write_haproxy_rule(text, haproxy_if_lua);
    write_haproxy_rule(text, "lua-load " + path);
    write_haproxy_rule(text, ".endif");
    text.blank();
}

void write_haproxy_users(Text& text, std::string_view name, const service::Options& options) {
    if (options.basic_auth.empty()) return;
    text.blank();
    text.line(fmt::format("userlist {}", name));
    for (const auto& who : options.basic_auth) {
        write_haproxy_rule(text, fmt::format("user {} password {}", haproxy_quoted(who.user),
                                             haproxy_quoted(who.hash)));
    }
}

void write_haproxy_password_check(Text& text, const HaproxyBackend& backend,
                                  std::string_view exempt) {
    const auto rule = [&text](std::string_view words) { write_haproxy_rule(text, words); };
    const auto result_is = [](std::string_view result) {
        return fmt::format("{{ var(txn.scrimp_password) -m str {} }}", result);
    };
    const auto ask_unless = [&](std::string_view condition) {
        rule(fmt::format("http-request auth realm {} unless {}{}",
                         backend.route.application.name.text(), condition, exempt));
    };
    const std::string hash_matches = fmt::format("{{ http_auth({}) }}", backend.name);
    rule(haproxy_if_lua);
    // An IPv6 /64 is one client. Addresses in ::/8 embed IPv4 addresses (mapped and NAT64).
    write_haproxy_variable(text, "client", "src,ipmask(32,64)");
    write_haproxy_variable(text, "client", "src if { src ::/8 }");
    write_haproxy_variable(text, "network", "src,ipmask(24,48)");
    rule(fmt::format(
        "http-request lua.scrimp_password {} {} unless !{{ http_auth_pass -m found }}{}",
        backend.route.application.name.folded(),
        backend.request_capacity == 0 ? waiting_requests_without_maxconn
                                      : site_share(backend.request_capacity).total,
        exempt));
    rule(
        "http-request return status 429 content-type text/plain string 'Too Many Requests' "
        "hdr Retry-After 10 if " +
        result_is("busy"));
    write_haproxy_variable(
        text, "password", fmt::format("str(matches) if {} {}", result_is("unknown"), hash_matches));
    rule("http-request lua.scrimp_password_hashed if " + result_is("unknown matches"));
    ask_unless(result_is("right matches"));
    rule(".else");
    ask_unless(hash_matches);
    rule(".endif");
}

}  // namespace scrimp::proxy
