#include "admin/views/survey.h"

#include <algorithm>
#include <array>
#include <concepts>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

#include "text/dates.h"
#include "text/json_writer.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// Microseconds as milliseconds with three decimal places.
std::string exact_milliseconds(std::int64_t us) {
    std::array<char, 32> text{};
    const int length =
        std::snprintf(text.data(), text.size(), "%.3f", static_cast<double>(us) / 1000);
    return {text.data(), static_cast<std::size_t>(length)};
}

template <class Value>
void write_known(JsonWriter& json, std::string_view name, const std::optional<Value>& value) {
    json.key(name);
    if (!value) return json.raw("null");
    if constexpr (std::same_as<Value, bool>) {
        json.value(*value);
    } else {
        json.raw(exact_milliseconds(*value));
    }
}

/// What is known about a member that did not answer.
std::string silence_text(const SurveyRow& member) {
    switch (member.pinged) {
        case Pinged::NotYet:
            return "no response to this query, and no gossip ping has been sent to it yet";
        case Pinged::Answered:
            return "responds to UDP pings, but not to this query: it cannot reach this node, or it "
                   "runs "
                   "another program or an older version";
        case Pinged::Unanswered:
            return "did not respond to this query or to the latest UDP ping";
    }
    return "";
}

void write_surveyed_member(JsonWriter& json, const SurveyRow& member) {
    json.begin_object();
    json.field("name", member.name);
    json.field("address", member.address);
    json.field("role", service::name_of(member.role));
    json.field("state", swim::name_of(member.state));
    json.field("self", member.self);
    json.field("answered", member.answered);
    write_known(json, "rtt_ms", member.round_trip_us);
    write_known(json, "clock_offset_ms", member.clock_offset_us);
    json.begin_object("ways");
    write_known(json, "udp_to", member.ways.udp_to);
    write_known(json, "udp_from", member.ways.udp_from);
    write_known(json, "tcp_to", member.ways.tcp_to);
    write_known(json, "tcp_from", member.ways.tcp_from);
    json.end_object();
    if (member.answered || member.self) {
        json.field("version", member.version);
        json.list_field("keys", member.keys);
        json.field("seals", member.seals);
    } else {
        json.field("note", silence_text(member));
    }
    json.end_object();
}

void write_keys(JsonWriter& json, const SurveyView& view) {
    json.begin_list();
    for (const KeyRow& row : keys_of(view)) {
        json.begin_object();
        json.field("fingerprint", row.fingerprint);
        json.field("held", row.held);
        json.field("seals", row.seals);
        json.field("members", view.members.size());
        json.list_field("lacked_by", row.lacked_by);
        json.end_object();
    }
    json.end_list();
}

void write_unreadable(JsonWriter& json, const SurveyView& view) {
    json.begin_list();
    for (const UnreadableRow& row : view.unreadable) {
        json.begin_object();
        json.field("address", row.address);
        if (!row.member.empty()) json.field("member", row.member);
        json.field("reason", row.reason);
        json.field("times", row.times);
        json.field("at", rfc3339(row.at));
        json.end_object();
    }
    json.end_list();
}

std::string passage_text(std::optional<bool> open) {
    if (!open) return "?";
    return *open ? "open" : "BLOCKED";
}

std::string clock_text(const std::optional<std::int64_t>& offset_us) {
    if (!offset_us) return "?";
    const std::chrono::microseconds size(std::abs(*offset_us));
    const std::string_view sign = size < std::chrono::milliseconds{1} ? ""
                                  : *offset_us < 0                    ? "-"
                                                                      : "+";
    return std::string(sign) + rough_text(size);
}

std::vector<const SurveyRow*> others_of(const SurveyView& view) {
    std::vector<const SurveyRow*> others;
    for (const SurveyRow& member : view.members) {
        if (!member.self) others.push_back(&member);
    }
    return others;
}

/// Permits, certificates and ACME need clocks that agree to the second. The measurement itself may
/// be wrong by half a round trip.
constexpr std::int64_t clock_offset_max_us = 1'000'000;

/// "UDP port 9999 in the firewall or the security group of b2".
std::string door(std::string_view protocol, std::uint16_t port, const std::string& whose) {
    return std::string(protocol) + " port " + std::to_string(port) +
           " in the firewall or the security group of " + whose;
}

/// One protocol is blocked. The other one is open, or nothing would be known about the member.
void add_blocked(std::vector<Hint>& hints, const SurveyView& view, const SurveyRow& member,
                 std::string_view protocol, std::optional<bool> to, std::optional<bool> from) {
    const bool is_shut_there = to == false;
    const bool is_shut_here = from == false;
    if (!is_shut_there && !is_shut_here) return;
    const std::string_view other = protocol == "UDP" ? "TCP" : "UDP";
    const std::string there = door(protocol, member.port, member.name);
    const std::string here = door(protocol, view.own_port, "this node");
    std::string sentence(protocol);
    if (is_shut_there && is_shut_here) {
        sentence += " is blocked both ways, " + std::string(other) + " works: open " + there +
                    ", and " + here;
    } else if (is_shut_there) {
        sentence += " from this node to that node is blocked, " + std::string(other) +
                    " works: open " + there;
    } else {
        sentence += " from that node to this node is blocked, " + std::string(other) +
                    " works: open " + here;
    }
    hints.push_back({member.name, sentence});
}

/// The reason for the silence is not known, so the hint lists the likely ones.
void add_silence(std::vector<Hint>& hints, const SurveyView& view, const SurveyRow& member) {
    const bool is_told_below = std::ranges::any_of(
        view.unreadable, [&](const UnreadableRow& row) { return row.member == member.name; });
    if (member.answered || member.pinged != Pinged::Unanswered || is_told_below) return;
    hints.push_back(
        {member.name,
         "no response over UDP or TCP, or to the latest gossip ping: check that the node is "
         "running, and open " +
             door("UDP and TCP", member.port, member.name) + ", and port " +
             std::to_string(view.own_port) + " in this node's firewall" +
             (view.own_key.empty()
                  ? ""
                  : "; also check that it has this node's gossip key, " + view.own_key)});
}

/// The median of the clock offsets. With two clocks, ours is taken as correct.
std::int64_t common_offset(const SurveyView& view) {
    std::vector<std::int64_t> offsets{0};
    for (const SurveyRow& member : view.members) {
        if (member.clock_offset_us) offsets.push_back(*member.clock_offset_us);
    }
    std::ranges::sort(offsets);
    const std::int64_t low = offsets[(offsets.size() - 1) / 2];
    const std::int64_t high = offsets[offsets.size() / 2];
    return std::abs(low) <= std::abs(high) ? low : high;
}

std::string clock_sentence(std::int64_t offset_us, std::string_view whose) {
    return "its clock is " + rough_text(std::chrono::microseconds(std::abs(offset_us))) +
           (offset_us < 0 ? " behind " : " ahead of ") + std::string(whose) +
           ": permits and certificates need the correct time; synchronise the clock with NTP";
}

void add_clocks(std::vector<Hint>& hints, const SurveyView& view) {
    const std::int64_t common = common_offset(view);
    const bool ours_is_common = std::abs(common) <= clock_offset_max_us;
    for (const SurveyRow& member : view.members) {
        if (!member.self && !member.clock_offset_us) continue;
        const std::int64_t offset = member.clock_offset_us.value_or(0) - common;
        if (std::abs(offset) <= clock_offset_max_us) continue;
        hints.push_back(
            {member.name, clock_sentence(offset, ours_is_common ? "that of this node"
                                                                : "those of most others")});
    }
}

std::string share_text(std::size_t part, std::size_t all) {
    return std::to_string(part) + " of " + std::to_string(all);
}

template <class Wanted>
std::vector<std::string> names_where(const SurveyView& view, Wanted wanted) {
    std::vector<std::string> names;
    for (const SurveyRow& member : view.members) {
        if (wanted(member)) names.push_back(member.name);
    }
    return names;
}

}  // namespace

std::string survey_json(const SurveyView& view) {
    const std::vector<Hint> hints = hints_of(view);
    JsonWriter json;
    json.begin_object();
    json.field("degraded", !hints.empty());
    json.begin_list("hints");
    for (const Hint& hint : hints) {
        json.begin_object();
        json.field("about", hint.about);
        json.field("sentence", hint.sentence);
        json.end_object();
    }
    json.end_list();
    json.begin_list("members");
    for (const SurveyRow& member : view.members) write_surveyed_member(json, member);
    json.end_list();
    json.key("keys");
    write_keys(json, view);
    json.key("unreadable");
    write_unreadable(json, view);
    json.end_object();
    return std::move(json).take();
}

std::string rtt_text(const SurveyView& view) {
    std::vector<const SurveyRow*> others = others_of(view);
    if (others.empty()) return "there is no other member\n";
    std::ranges::stable_sort(others, [](const SurveyRow* a, const SurveyRow* b) {
        // Members without a time come last.
        return std::pair(!a->round_trip_us, a->round_trip_us) <
               std::pair(!b->round_trip_us, b->round_trip_us);
    });
    TextTable table({"NAME", "ADDRESS", "ROUND TRIP", "MEASURED"});
    for (const SurveyRow* member : others) {
        const bool is_timed = member->round_trip_us.has_value();
        table.add({member->name, member->address,
                   is_timed ? exact_milliseconds(*member->round_trip_us) + " ms" : "?",
                   member->answered ? "now"
                   : is_timed       ? "by gossip's latest ping"
                                    : "no answer"});
    }
    return table.text();
}

bool is_timed(const SurveyView& view) {
    return std::ranges::all_of(view.members, [](const SurveyRow& member) {
        return member.self || member.round_trip_us.has_value();
    });
}

std::string reachability_text(const SurveyView& view) {
    const std::vector<const SurveyRow*> others = others_of(view);
    std::string text;
    if (!others.empty()) {
        TextTable table(
            {"NAME", "ADDRESS", "UDP TO", "UDP FROM", "TCP TO", "TCP FROM", "CLOCK", "VERSION"});
        for (const SurveyRow* member : others) {
            const SurveyWays& ways = member->ways;
            table.add({member->name, member->address, passage_text(ways.udp_to),
                       passage_text(ways.udp_from), passage_text(ways.tcp_to),
                       passage_text(ways.tcp_from), clock_text(member->clock_offset_us),
                       member->answered ? member->version : "?"});
        }
        text = table.text();
    }
    for (const SurveyRow* member : others) {
        if (member->answered || member->pinged == Pinged::Unanswered) continue;
        text += member->name + ": " + silence_text(*member) + "\n";
    }
    const std::vector<Hint> hints = hints_of(view);
    for (const Hint& hint : hints) text += hint.about + ": " + hint.sentence + "\n";
    return hints.empty() ? text + "nothing is blocked, and no clock is wrong\n" : text;
}

std::vector<Hint> hints_of(const SurveyView& view) {
    std::vector<Hint> hints;
    if (view.alone) {
        hints.push_back(
            {"this node", "No other machine is connected. Run `scrimplb status` to see why."});
    }
    for (const SurveyRow& member : view.members) {
        add_blocked(hints, view, member, "UDP", member.ways.udp_to, member.ways.udp_from);
        add_blocked(hints, view, member, "TCP", member.ways.tcp_to, member.ways.tcp_from);
        if (!member.self) add_silence(hints, view, member);
    }
    hints.insert(hints.end(), view.blocked_ports.begin(), view.blocked_ports.end());
    add_clocks(hints, view);
    for (const UnreadableRow& row : view.unreadable) {
        hints.push_back({row.member.empty() ? row.address : row.member,
                         row.sentence + ", the last " + age_text(view.now, row.at) + " ago"});
    }
    return hints;
}

std::vector<KeyRow> keys_of(const SurveyView& view) {
    std::map<std::string_view, KeyRow> rows;
    for (const SurveyRow& member : view.members) {
        for (const std::string& key : member.keys) {
            KeyRow& row = rows[key];
            row.fingerprint = key;
            ++row.held;
            row.seals += member.seals && key == member.keys.front() ? 1U : 0U;
        }
    }
    std::vector<KeyRow> sorted;
    for (auto& [key, row] : rows) sorted.push_back(std::move(row));
    std::ranges::stable_sort(sorted, std::ranges::greater{}, &KeyRow::held);
    if (sorted.size() > keys_told_max) sorted.resize(keys_told_max);
    for (KeyRow& row : sorted) {
        row.lacked_by = names_where(view, [&](const SurveyRow& member) {
            return std::ranges::find(member.keys, row.fingerprint) == member.keys.end();
        });
    }
    std::ranges::stable_sort(sorted, std::ranges::greater{}, &KeyRow::seals);
    return sorted;
}

bool are_keys_shared(const SurveyView& view, const std::string& fingerprint) {
    const std::vector<KeyRow> rows = keys_of(view);
    if (fingerprint.empty()) {
        return view.unreadable.empty() && std::ranges::all_of(rows, [](const KeyRow& row) {
                   return row.seals == 0 || row.lacked_by.empty();
               });
    }
    return view.offline.empty() && std::ranges::any_of(rows, [&](const KeyRow& row) {
               return row.fingerprint == fingerprint && row.lacked_by.empty();
           });
}

std::string keys_text(const SurveyView& view) {
    const std::size_t all = view.members.size();
    TextTable table({"KEY", "HELD BY", "ENCRYPTS AT", "MISSING AT"});
    for (const KeyRow& row : keys_of(view)) {
        table.add({row.fingerprint, share_text(row.held, all), share_text(row.seals, all),
                   shortened_list(row.lacked_by)});
    }
    std::string text =
        table.empty() ? "gossip is not encrypted: no member has a key\n" : table.text();
    const auto silent =
        names_where(view, [](const SurveyRow& member) { return !member.self && !member.answered; });
    if (!silent.empty()) text += "no answer: " + shortened_list(silent) + "\n";
    if (!view.offline.empty() && !table.empty()) {
        text += "offline, so its keys are not known: " + shortened_list(view.offline) +
                "; start it, or if it is gone for good: scrimplb force-leave " +
                view.offline.front() + "\n";
    }
    const auto plain = names_where(
        view, [](const SurveyRow& member) { return !member.keys.empty() && !member.seals; });
    if (!plain.empty())
        text += "has a key, but sends unencrypted gossip: " + shortened_list(plain) + "\n";
    for (const UnreadableRow& row : view.unreadable) {
        text += "not understood: " + (row.member.empty() ? "" : row.member + ": ") + row.sentence +
                "\n";
    }
    return text;
}

}  // namespace scrimp::admin
