#include "service/acme/ledger.h"

#include <array>
#include <ranges>

#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, OrderPause& pause) {
    json.optional("until", pause.until);
    json.optional("reason", pause.reason, any_text);
}

static void visit_fields(StructFields& json, DomainRecord& record) {
    json.optional("order", record.order, any_text);
    json.optional("pause", record.pause);
    json.optional("refusals", record.refusals);
    json.optional("is_outdated", record.is_outdated);
    json.optional("failed", record.failed);
    json.optional("doubt", record.doubt, any_text);
    json.optional("retry_at", record.retry_at);
}

static void visit_fields(StructFields& json, PublishedValue& published) {
    json.optional("domain", published.domain, any_text);
    json.optional("name", published.name, any_text);
    json.optional("value", published.value, any_text);
    json.optional("at", published.at);
    json.optional("withdraw_at", published.withdraw_at);
}

static void visit_fields(StructFields& json, PlacedOrder& order) {
    json.optional("at", order.at);
    json.optional("domain", order.domain, any_text);
    json.optional("is_renewal", order.is_renewal);
    json.optional("is_refused", order.is_refused);
}

static void visit_fields(StructFields& json, OrderLedger& ledger) {
    json.optional("directory", ledger.directory, any_text);
    json.optional("email", ledger.email, any_text);
    json.optional("account", ledger.account, any_text);
    json.optional("pause", ledger.pause);
    json.optional("domains", ledger.domains);
    json.optional("orders", ledger.orders);
    json.optional("published", ledger.published);
}

namespace {

bool is_at_or_under(const std::string& domain, const std::string& parent) {
    return domain == parent || domain.ends_with("." + parent);
}

struct OrderLimit {
    std::size_t most;
    std::int64_t seconds;
    bool is_for_public_only;
    /// Whether an earlier order counts against the next one.
    bool (*counts)(const PlacedOrder& earlier, const NextOrder& next);
    std::string_view words;
};

/// Let's Encrypt's are, in this order: 300 orders, 5 failed validations, 5 certificates, and 50
/// new ones. New names leave room for renewals, and orders that will probably fail for the others.
constexpr std::array order_limits{
    OrderLimit{250, 3 * hour_seconds, false, [](const auto&, const auto&) { return true; },
               "orders in 3 hours"},
    OrderLimit{150, 3 * hour_seconds, false,
               [](const auto& earlier, const auto& next) {
                   return !earlier.is_renewal && !next.is_renewal;
               },
               "orders for new names in 3 hours"},
    OrderLimit{50, 3 * hour_seconds, false,
               [](const auto& earlier, const auto& next) {
                   const bool is_unlikely = next.is_retry || (next.is_doubted && !next.is_renewal);
                   return is_unlikely && !next.is_hurried && earlier.is_refused &&
                          earlier.is_renewal == next.is_renewal;
               },
               "refused orders in 3 hours"},
    OrderLimit{75, 3 * hour_seconds, false,
               [](const auto& earlier, const auto& next) {
                   return next.is_retry && next.is_renewal && earlier.is_refused &&
                          earlier.is_renewal;
               },
               "refused renewals in 3 hours"},
    OrderLimit{4, hour_seconds, false,
               [](const auto& earlier, const auto& next) {
                   return next.is_doubted && earlier.domain == next.domain;
               },
               "orders an hour for a name that fails its check"},
    OrderLimit{5, hour_seconds, false,
               [](const auto& earlier, const auto& next) { return earlier.domain == next.domain; },
               "orders for one name in an hour"},
    OrderLimit{4, week_seconds, true,
               [](const auto& earlier, const auto& next) {
                   return earlier.domain == next.domain && !earlier.is_refused;
               },
               "certificates for one name in a week"},
    OrderLimit{40, week_seconds, true,
               [](const auto& earlier, const auto& next) {
                   return !earlier.is_renewal && !next.is_renewal && !earlier.is_refused &&
                          is_at_or_under(earlier.domain, next.registered);
               },
               "new names under one domain in a week"}};

}  // namespace

std::optional<OrderPause> OrderLedger::limit_for(const NextOrder& order, bool is_public) const {
    for (const OrderLimit& limit : order_limits) {
        if (limit.is_for_public_only && !is_public) continue;
        std::size_t count = 0;
        for (const PlacedOrder& earlier : std::views::reverse(orders)) {
            if (earlier.at + limit.seconds <= order.at) break;
            if (!limit.counts(earlier, order) || ++count < limit.most) continue;
            return OrderPause{earlier.at + limit.seconds,
                              "this balancer limits itself to " + std::to_string(limit.most) + " " +
                                  std::string(limit.words) +
                                  ", to stay within the certificate authority's rate limit"};
        }
    }
    return std::nullopt;
}

std::string encode_ledger(const OrderLedger& ledger) {
    return json_text(struct_json(ledger, {{"version", 1}})) + "\n";
}

Result<OrderLedger> parse_ledger(std::string_view text) {
    const Result<Json> json = parse_json(text, {.bytes_max = text.size()});
    if (!json) return tl::unexpected(json.error());
    std::size_t skipped = 0;
    auto ledger = read_struct<OrderLedger>(*json, &skipped);
    if (!ledger || skipped > 0) return fail("a member has the wrong type");
    return *std::move(ledger);
}

}  // namespace scrimp::service
