#include "service/application/guard_rules.h"

#include <algorithm>
#include <iterator>

#include "base/sorted.h"
#include "service/application/option_values.h"

namespace scrimp::service {
namespace {

using Networks = std::vector<Network>;
using Credentials = std::vector<Credential>;
using LoginOption = std::optional<ForwardAuth>;
using LinkOption = std::optional<std::vector<ShareLink>>;

/// The intersection. Two networks either contain one another or have nothing in common.
Networks in_both(const Networks& a, const Networks& b) {
    Networks common;
    for (const Network& one : a) {
        for (const Network& other : b) {
            if (other.includes(one)) {
                common.push_back(one);
            } else if (one.includes(other)) {
                common.push_back(other);
            }
        }
    }
    sort_and_deduplicate(common);
    return common;
}

template <class Value>
std::vector<Value> united(const std::vector<Value>& a, const std::vector<Value>& b) {
    std::vector<Value> all;
    std::ranges::set_union(a, b, std::back_inserter(all));
    return all;
}

template <class Value>
std::vector<Value> shared_by(const std::vector<Value>& a, const std::vector<Value>& b) {
    std::vector<Value> common;
    std::ranges::set_intersection(a, b, std::back_inserter(common));
    return common;
}

bool covers(const Networks& outer, const Networks& inner) {
    return std::ranges::all_of(inner, [&](const Network& each) {
        return std::ranges::any_of(outer,
                                   [&](const Network& around) { return around.includes(each); });
    });
}

template <auto combine>
std::optional<Networks> merge_networks(std::span<const Networks* const> lists) {
    Networks merged = *lists.front();
    for (const Networks* const each : lists.subspan(1)) {
        merged = combine(merged, *each);
        if (merged.empty() || merged.size() > guard_networks_max) return std::nullopt;
    }
    return merged;
}

std::optional<Credentials> merge_credentials(std::span<const Credentials* const> lists) {
    Credentials common = *lists.front();
    for (const Credentials* const each : lists) common = shared_by(common, *each);
    return common.empty() ? *lists.front() : common;
}

std::optional<LoginOption> merge_logins(std::span<const LoginOption* const> logins) {
    ForwardAuth merged = **logins.front();
    for (const LoginOption* const each : logins) {
        merged.headers = united(merged.headers, (*each)->headers);
        merged.open_paths = shared_by(merged.open_paths, (*each)->open_paths);
        if (merged.headers.size() > headers_max) return std::nullopt;
    }
    return merged;
}

std::optional<LinkOption> merge_links(std::span<const LinkOption* const> lists) {
    std::vector<ShareLink> common = lists.front()->value();
    for (const LinkOption* const each : lists) common = shared_by(common, each->value());
    return LinkOption(std::move(common));
}

}  // namespace

namespace guard_rule {

constexpr GuardRule<Networks> allow = {
    GuardKind::Address, merge_networks<in_both>,
    [](const Networks& value, const Networks& other) { return !covers(other, value); }};

constexpr GuardRule<Networks> deny = {
    GuardKind::Absolute, merge_networks<united<Network>>,
    [](const Networks& value, const Networks& other) { return !covers(value, other); }};

constexpr GuardRule<Credentials> password = {
    GuardKind::Login, merge_credentials, [](const Credentials& value, const Credentials& other) {
        return !std::ranges::includes(other, value);
    }};

constexpr GuardRule<LoginOption> login_service = {
    GuardKind::Login, merge_logins, [](const LoginOption& value, const LoginOption& other) {
        return value->application != other->application || value->path != other->path ||
               !std::ranges::includes(other->open_paths, value->open_paths);
    }};

constexpr GuardRule<std::string> authorities = {
    GuardKind::Absolute,
    [](std::span<const std::string* const> values) { return std::optional(*values.front()); },
    [](const std::string& value, const std::string& other) { return value != other; }};

constexpr GuardRule<LinkOption> links = {
    GuardKind::Link, merge_links, [](const LinkOption& value, const LinkOption& other) {
        return !std::ranges::includes(other.value(), value.value());
    }};

}  // namespace guard_rule
}  // namespace scrimp::service
