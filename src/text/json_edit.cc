#include "text/json_edit.h"

#include <algorithm>
#include <ranges>
#include <utility>
#include <vector>

#include "base/strings.h"
#include "text/edited_text.h"
#include "text/json_tokens.h"
#include "text/json_writer.h"

namespace scrimp {
namespace {

/// Offsets in the text.
struct MemberSpan {
    std::string key{};
    std::size_t begin = 0;
    std::size_t value = 0;
    std::size_t end = 0;
    std::size_t comma = std::string::npos;
};

Json nested(std::span<const std::string> path, Json value) {
    for (const std::string& key : std::views::reverse(path))
        value = Json::object({{key, std::move(value)}});
    return value;
}

/// The text has passed parse_edited_json().
class JsonEditor {
  public:
    explicit JsonEditor(std::string text) : text_(std::move(text)) {}

    std::string with(std::span<const std::string> path, const Json& value) && {
        edit(next_token(0), path, value);
        return std::move(text_);
    }

  private:
    [[nodiscard]] std::size_t next_token(std::size_t at) const {
        while (true) {
            const std::string_view rest = std::string_view(text_).substr(at);
            const std::size_t size = json_comment_size(rest) + space_size(rest);
            if (size == 0) return at;
            at += size;
        }
    }

    [[nodiscard]] std::size_t token_end(std::size_t at) const {
        if (text_[at] == '"') return at + json_string_size(std::string_view(text_).substr(at));
        const std::size_t end = text_.find_first_not_of("+-.0123456789Eaeflnrstu", at);
        return std::min(std::max(at + 1, end), text_.size());
    }

    [[nodiscard]] std::size_t value_end(std::size_t at) const {
        for (int depth = 0; at < text_.size(); at = next_token(token_end(at))) {
            if (text_[at] == '{' || text_[at] == '[') ++depth;
            if (text_[at] == '}' || text_[at] == ']') --depth;
            if (depth <= 0) break;
        }
        return token_end(at);
    }

    [[nodiscard]] std::vector<MemberSpan> members_of(std::size_t object) const {
        std::vector<MemberSpan> members;
        for (std::size_t at = next_token(token_end(object)); text_[at] == '"';) {
            MemberSpan& member = members.emplace_back(MemberSpan{.begin = at});
            member.key = lower(trimmed(text_.substr(at, token_end(at) - at), "\""));
            member.value = next_token(token_end(next_token(token_end(at))));
            member.end = value_end(member.value);
            at = next_token(member.end);
            if (text_[at] == ',') member.comma = std::exchange(at, next_token(at + 1));
        }
        return members;
    }

    /// The line end and the indentation before `at`; empty if its line has more.
    [[nodiscard]] std::string line_start_before(std::size_t at) const {
        const std::size_t before = text_.find_last_not_of(" \t", at - 1);
        return text_[before] == '\n' ? text_.substr(before, at - before) : "";
    }

    /// After the comment that the last member has in its line.
    void add(std::size_t object, const std::vector<MemberSpan>& members,
             const std::string& member) {
        if (members.empty()) return void(text_.insert(token_end(object), member));
        const MemberSpan& last = members.back();
        const bool has_comma = last.comma != std::string::npos;
        const std::size_t close = value_end(object) - 1;
        const std::string own_line = line_start_before(close);
        const std::string start = line_start_before(last.begin);
        text_.insert(close - own_line.size(), (own_line.empty() ? " "
                                               : start.empty()  ? own_line + "  "
                                                                : start) +
                                                  member);
        if (!has_comma) text_.insert(last.end, ",");
    }

    void remove(const MemberSpan& member, const MemberSpan* previous) {
        if (member.comma != std::string::npos) text_.erase(member.comma, 1);
        const std::size_t begin =
            member.begin - (text_[member.end] == '\n' ? line_start_before(member.begin).size() : 0);
        text_.erase(begin, member.end - begin);
        if (member.comma == std::string::npos && previous != nullptr)
            text_.erase(previous->comma, 1);
    }

    void edit(std::size_t object, std::span<const std::string> path, const Json& value) {
        const std::vector<MemberSpan> members = members_of(object);
        const auto found = std::ranges::find(members, path.front(), &MemberSpan::key);
        const std::string written = json_text(nested(path.subspan(1), value));
        if (found == members.end()) {
            if (!value.is_null()) add(object, members, json_string(path.front()) + ": " + written);
        } else if (path.size() > 1 && text_[found->value] == '{') {
            edit(found->value, path.subspan(1), value);
        } else if (!value.is_null()) {
            text_.replace(found->value, found->end - found->value, written);
        } else if (path.size() == 1) {
            remove(*found, found == members.begin() ? nullptr : &*std::prev(found));
        }
    }

    std::string text_;
};

void set_member(Json& object, std::span<const std::string> path, const Json& value) {
    const auto found = object.find(path.front());
    if (path.size() > 1 && found != object.end() && found->is_object())
        return set_member(*found, path.subspan(1), value);
    if (!value.is_null()) object[path.front()] = nested(path.subspan(1), value);
    if (value.is_null() && path.size() == 1) object.erase(path.front());
}

}  // namespace

Result<std::string> with_member(std::string_view bytes, std::span<const std::string> path,
                                const Json& value) {
    const JsonLimits limits{.bytes_max = std::string::npos / 4};
    Result<Json> wanted = parse_edited_json(bytes, limits);
    if (!wanted) return tl::unexpected(wanted.error());
    if (!wanted->is_object()) return fail("is not a JSON object");
    set_member(*wanted, path, value);
    std::string text = JsonEditor(decode_text(bytes).value_or("")).with(path, value);
    // A key may be written with escapes.
    if (parse_edited_json(text, limits).value_or(Json()) == *wanted) return text;
    return fail("has a form that cannot be changed in place; use an editor");
}

}  // namespace scrimp
