#include "proxy/generator/table_diff.h"

#include <algorithm>
#include <compare>
#include <iterator>
#include <tuple>
#include <utility>
#include <vector>

#include "text/text_format.h"

namespace scrimp::proxy {
namespace {

/// Room for three or four applications in a log line.
constexpr std::size_t description_bytes_max = 300;
/// More upstreams of one application, such as those of a failed rack, are only counted.
constexpr std::size_t upstreams_told_max = 4;
constexpr std::size_t nodes_told_max = 4;

using Upstreams = std::span<const service::Upstream>;

std::string counted_upstreams(std::size_t count) {
    return std::to_string(count) + (count == 1 ? " upstream" : " upstreams");
}

bool is_same(const service::Upstream& a, const service::Upstream& b) {
    return a.member_name == b.member_name && a.endpoint == b.endpoint;
}

/// The upstreams in `from` that are missing in `others`. Both are sorted by member and endpoint.
std::vector<const service::Upstream*> without(Upstreams from, Upstreams others) {
    std::vector<const service::Upstream*> left;
    auto other = others.begin();
    for (const service::Upstream& each : from) {
        const auto less = [](const service::Upstream& a, const service::Upstream& b) {
            return std::tie(a.member_name, a.endpoint) < std::tie(b.member_name, b.endpoint);
        };
        while (other != others.end() && less(*other, each)) ++other;
        if (other == others.end() || !is_same(*other, each)) left.push_back(&each);
    }
    return left;
}

/// Calls `visit(before, after)` for each application; one of the two is null if only the other
/// table has it.
template <class Visit>
void side_by_side(const Routes& before, const Routes& after, Visit visit) {
    auto a = before.begin();
    auto b = after.begin();
    while (a != before.end() || b != after.end()) {
        const auto order = a == before.end()  ? std::strong_ordering::greater
                           : b == after.end() ? std::strong_ordering::less
                                              : (*a)->application <=> (*b)->application;
        visit(order <= 0 ? *a : nullptr, order >= 0 ? *b : nullptr);
        if (order <= 0) ++a;
        if (order >= 0) ++b;
    }
}

void append_upstreams(std::string& line, char sign,
                      const std::vector<const service::Upstream*>& upstreams) {
    if (upstreams.size() > upstreams_told_max) {
        line += std::string(line.empty() ? "" : ", ") + sign + counted_upstreams(upstreams.size());
        return;
    }
    for (const service::Upstream* each : upstreams) {
        line += std::string(line.empty() ? "" : ", ") + sign + each->endpoint.text() + " (" +
                each->member_name + ")";
    }
}

/// Empty if nothing changed.
std::string described(const service::Route* before, const service::Route* after) {
    if (after == nullptr) return "gone";
    if (before == nullptr) return "new, " + counted_upstreams(after->upstreams.size());
    if (before->upstreams == after->upstreams) return {};
    std::string line;
    append_upstreams(line, '+', without(after->upstreams, before->upstreams));
    append_upstreams(line, '-', without(before->upstreams, after->upstreams));
    return line.empty() ? "other weights" : line;
}

/// Unchanged lines shown around a change, as in diff(1).
constexpr int context_lines = 3;

using DiffLines = std::vector<std::string_view>;

DiffLines split_lines(std::string_view text) {
    DiffLines lines;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size() - 1) + 1;
        lines.push_back(text.substr(0, end));
        text.remove_prefix(end);
    }
    return lines;
}

/// One line of the result. The sign is ' ' for both texts, '-' for removed and '+' for added.
struct Edit {
    char sign;
    std::string_view line;
};

/// The furthest point on each diagonal after 0, 1, 2 … changes.
class Paths {
  public:
    Paths(const DiffLines& before, const DiffLines& after) : before_(before), after_(after) {}

    bool find() {
        const int most = line_changes_max;
        std::vector<int> furthest(static_cast<std::size_t>(2 * most + 3), 0);
        const auto at = [&](int k) -> int& {
            return furthest[static_cast<std::size_t>(k + most + 1)];
        };
        for (int changes = 0; changes <= most; ++changes) {
            rounds_.emplace_back(furthest.begin() + (most - changes),
                                 furthest.begin() + (most + changes + 3));
            for (int k = -changes; k <= changes; k += 2) {
                const bool down = k == -changes || (k != changes && at(k - 1) < at(k + 1));
                int x = down ? at(k + 1) : at(k - 1) + 1;
                while (is_same(x, x - k)) ++x;
                at(k) = x;
                if (x >= size(before_) && x - k >= size(after_)) return true;
            }
        }
        return false;
    }

    /// Valid only after find() has returned true.
    [[nodiscard]] std::vector<Edit> edits() const {
        std::vector<Edit> reversed;
        int x = size(before_);
        int y = size(after_);
        for (int changes = static_cast<int>(rounds_.size()) - 1; changes >= 0; --changes) {
            const auto& round = rounds_[static_cast<std::size_t>(changes)];
            const auto at = [&](int k) { return round[static_cast<std::size_t>(k + changes + 1)]; };
            const int k = x - y;
            const bool down = k == -changes || (k != changes && at(k - 1) < at(k + 1));
            const int from_k = down ? k + 1 : k - 1;
            const int from_x = at(from_k);
            const int from_y = from_x - from_k;
            for (; x > from_x && y > from_y; --y) {
                reversed.push_back({' ', before_[static_cast<std::size_t>(--x)]});
            }
            if (changes == 0) break;
            if (down) {
                reversed.push_back({'+', after_[static_cast<std::size_t>(--y)]});
            } else {
                reversed.push_back({'-', before_[static_cast<std::size_t>(--x)]});
            }
        }
        std::ranges::reverse(reversed);
        return reversed;
    }

  private:
    static int size(const DiffLines& lines) { return static_cast<int>(lines.size()); }
    [[nodiscard]] bool is_same(int x, int y) const {
        return x < size(before_) && y < size(after_) && y >= 0 &&
               before_[static_cast<std::size_t>(x)] == after_[static_cast<std::size_t>(y)];
    }

    const DiffLines& before_;
    const DiffLines& after_;
    std::vector<std::vector<int>> rounds_;  ///< The furthest points before each round.
};

std::string hunks(const std::vector<Edit>& edits) {
    std::string out;
    const int count = static_cast<int>(edits.size());
    const auto sign = [&](int i) { return edits[static_cast<std::size_t>(i)].sign; };
    int old_line = 1;
    int new_line = 1;
    int next = 0;
    while (next < count) {
        int first = next;
        while (first < count && sign(first) == ' ') ++first;
        if (first == count) break;
        const int begin = std::max(next, first - context_lines);
        int last = first;  // The last change of this hunk.
        for (int i = first; i < count && i - last <= 2 * context_lines; ++i) {
            if (sign(i) != ' ') last = i;
        }
        const int end = std::min(count, last + context_lines + 1);
        old_line += begin - next;
        new_line += begin - next;
        std::string body;
        int olds = 0;
        int news = 0;
        for (int i = begin; i < end; ++i) {
            const Edit& edit = edits[static_cast<std::size_t>(i)];
            (body += edit.sign) += edit.line;
            if (!body.ends_with('\n')) body += "\n\\ No newline at end of file\n";
            olds += edit.sign != '+' ? 1 : 0;
            news += edit.sign != '-' ? 1 : 0;
        }
        const auto range = [](int line, int lines) {
            return std::to_string(lines == 0 ? line - 1 : line) + "," + std::to_string(lines);
        };
        out += "@@ -" + range(old_line, olds) + " +" + range(new_line, news) + " @@\n" + body;
        old_line += olds;
        new_line += news;
        next = end;
    }
    return out;
}

}  // namespace

bool takes_out(const Routes& before, const Routes& after) {
    bool found = false;
    side_by_side(before, after, [&](const service::Route* old, const service::Route* now) {
        if (found || old == nullptr) return;
        found = !without(old->upstreams, now == nullptr ? Upstreams() : Upstreams(now->upstreams))
                     .empty();
    });
    return found;
}

bool hands_over(const Routes& before, const Routes& after) {
    using Place = std::pair<Endpoint, std::string_view>;  ///< With the application's name.
    std::vector<Place> left;
    std::vector<Place> taken;
    side_by_side(before, after, [&](const service::Route* old, const service::Route* now) {
        const Upstreams olds = old == nullptr ? Upstreams() : Upstreams(old->upstreams);
        const Upstreams news = now == nullptr ? Upstreams() : Upstreams(now->upstreams);
        for (const service::Upstream* each : without(olds, news))
            left.emplace_back(each->endpoint, old->application.name.text());
        for (const service::Upstream* each : without(news, olds))
            taken.emplace_back(each->endpoint, now->application.name.text());
    });
    std::ranges::sort(left);
    std::ranges::sort(taken);
    // An application that only has other domains or options now is in both.
    std::vector<Place> gone;
    std::vector<Place> come;
    std::ranges::set_difference(left, taken, std::back_inserter(gone));
    std::ranges::set_difference(taken, left, std::back_inserter(come));
    return std::ranges::any_of(gone, [&](const Place& each) {
        return std::ranges::binary_search(come, each.first, {}, &Place::first);
    });
}

std::string describe_difference(const Routes& before, const Routes& after) {
    std::string text;
    std::size_t untold = 0;
    side_by_side(before, after, [&](const service::Route* old, const service::Route* now) {
        const std::string change = described(old, now);
        if (change.empty()) return;
        const std::string line = (now ? now : old)->application.name.text() + ": " + change;
        if (!text.empty() && text.size() + line.size() > description_bytes_max) {
            ++untold;
            return;
        }
        text += (text.empty() ? "" : "; ") + line;
    });
    if (untold > 0) {
        text += "; and " + std::to_string(untold) + " more application" + (untold == 1 ? "" : "s");
    }
    return text;
}

std::string nodes_of(Upstreams upstreams) {
    std::vector<std::string_view> names;
    for (const service::Upstream& each : upstreams) names.emplace_back(each.member_name);
    std::ranges::sort(names);
    const auto repeated = std::ranges::unique(names);
    names.erase(repeated.begin(), repeated.end());
    return shortened_list(names, nodes_told_max);
}

Routes routes_of(const service::RoutingTable& table) {
    Routes routes;
    routes.reserve(table.routes.size());
    for (const service::Route& route : table.routes) routes.push_back(&route);
    return routes;
}

std::string line_diff(std::string_view old_name, std::string_view old_text,
                      std::string_view new_name, std::string_view new_text) {
    if (old_text == new_text) return {};
    const DiffLines before = split_lines(old_text);
    const DiffLines after = split_lines(new_text);
    const std::string heading =
        "--- " + std::string(old_name) + "\n+++ " + std::string(new_name) + "\n";
    Paths paths(before, after);
    if (!paths.find()) {
        return heading + "more than " + std::to_string(line_changes_max) +
               " lines differ: " + std::to_string(before.size()) + " lines before, " +
               std::to_string(after.size()) + " after\n";
    }
    return heading + hunks(paths.edits());
}

}  // namespace scrimp::proxy
