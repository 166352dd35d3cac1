#include "text/formats/yaml.h"

#include <algorithm>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <yaml.h>

#include "base/assert.h"
#include "text/formats/budget.h"

namespace scrimp {
namespace {

constexpr std::size_t yaml_directives_max = 32;

std::string yaml_name(const yaml_char_t* name) {
    return name == nullptr ? "" : reinterpret_cast<const char*>(name);
}

/// A copy of what we use of a libyaml event.
struct YamlEvent {
    yaml_event_type_t type = YAML_NO_EVENT;
    std::size_t line = 0;
    std::string text;
    /// The anchor that the node defines, or that an alias refers to.
    std::string anchor;
    std::size_t tag_bytes = 0;
    /// For an alias, the index of the first event of its node.
    std::size_t target = 0;

    [[nodiscard]] bool opens() const {
        return type == YAML_MAPPING_START_EVENT || type == YAML_SEQUENCE_START_EVENT;
    }
    [[nodiscard]] bool closes() const {
        return type == YAML_MAPPING_END_EVENT || type == YAML_SEQUENCE_END_EVENT;
    }
};

/// Owns a libyaml parser. Call only one of the two functions on an object.
class YamlParser {
  public:
    explicit YamlParser(const std::string& text) : text_(text) {
        const int is_initialized = yaml_parser_initialize(&parser_);
        SCRIMP_ASSERT(is_initialized != 0);
        yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()),
                                     text.size());
    }
    ~YamlParser() { yaml_parser_delete(&parser_); }
    YamlParser(const YamlParser&) = delete;
    YamlParser& operator=(const YamlParser&) = delete;

    /// libyaml compares each directive with all earlier ones before it returns the first event.
    [[nodiscard]] bool has_too_many_directives() {
        std::size_t count = 0;
        yaml_token_t token;
        while (count <= yaml_directives_max && yaml_parser_scan(&parser_, &token) != 0) {
            const yaml_token_type_t type = token.type;
            yaml_token_delete(&token);
            if (type == YAML_STREAM_START_TOKEN) continue;
            if (type != YAML_TAG_DIRECTIVE_TOKEN && type != YAML_VERSION_DIRECTIVE_TOKEN) break;
            ++count;
        }
        return count > yaml_directives_max;
    }

    [[nodiscard]] Result<YamlEvent> next_event() {
        yaml_event_t event;
        if (yaml_parser_parse(&parser_, &event) == 0)
            return fail_at_line("is not valid YAML", error_line());
        YamlEvent copy;
        copy.type = event.type;
        copy.line = event.start_mark.line + 1;
        const auto copy_names = [&copy](const auto& node) {
            copy.anchor = yaml_name(node.anchor);
            copy.tag_bytes = yaml_name(node.tag).size();
        };
        if (event.type == YAML_ALIAS_EVENT) copy.anchor = yaml_name(event.data.alias.anchor);
        if (event.type == YAML_MAPPING_START_EVENT) copy_names(event.data.mapping_start);
        if (event.type == YAML_SEQUENCE_START_EVENT) copy_names(event.data.sequence_start);
        if (event.type == YAML_SCALAR_EVENT) {
            copy_names(event.data.scalar);
            copy.text.assign(reinterpret_cast<const char*>(event.data.scalar.value),
                             event.data.scalar.length);
        }
        yaml_event_delete(&event);
        return copy;
    }

  private:
    [[nodiscard]] std::size_t error_line() const {
        if (parser_.error != YAML_READER_ERROR) return parser_.problem_mark.line + 1;
        // For an encoding error, libyaml reports only an offset.
        const std::string_view before = text_.substr(0, parser_.problem_offset);
        return 1 + static_cast<std::size_t>(std::ranges::count(before, '\n'));
    }

    std::string_view text_;
    yaml_parser_t parser_{};
};

/// The events of the first document's nodes. This replaces libyaml's loader, which takes quadratic
/// time in the number of anchors and cannot be stopped. The scanner is quadratic in the nesting
/// depth, but it looks at most 1,024 characters ahead of the event at which we stop.
Result<std::vector<YamlEvent>> record_yaml_events(const std::string& text) {
    YamlParser parser(text);
    DocumentBudget budget;
    std::vector<YamlEvent> events;
    std::map<std::string, std::size_t> anchors;
    std::size_t depth = 0;
    while (true) {
        Result<YamlEvent> event = parser.next_event();
        if (!event) return tl::unexpected(event.error());
        const yaml_event_type_t type = event->type;
        if (type == YAML_STREAM_START_EVENT || type == YAML_DOCUMENT_START_EVENT) continue;
        if (type == YAML_STREAM_END_EVENT || type == YAML_DOCUMENT_END_EVENT) return events;
        if (event->opens() && ++depth > DocumentBudget::depth_max)
            return fail_too_deep(event->line);
        if (event->closes()) {
            --depth;
        } else if (const auto spent = budget.spend(event->tag_bytes); !spent) {
            // Tags count because libyaml copies the prefix of a %TAG directive into each of them.
            return tl::unexpected(spent.error());
        }
        if (type == YAML_ALIAS_EVENT) {
            const auto found = anchors.find(event->anchor);
            if (found == anchors.end()) return fail_at_line("has an undefined alias", event->line);
            event->target = found->second;
        } else if (!event->anchor.empty()) {
            anchors[event->anchor] = events.size();
        }
        events.push_back(std::move(*event));
    }
}

/// Builds the tree from recorded events. An alias replays the events of its node.
class YamlExpander {
  public:
    explicit YamlExpander(std::span<const YamlEvent> events) : events_(events) {}

    /// Reads the node that starts at the index `at`, and moves `at` past it. `key_bytes` is the
    /// length of all the keys above the node.
    Result<Json> read(std::size_t& at, std::size_t depth, std::size_t key_bytes) {
        const YamlEvent& event = events_[at++];
        if (event.type == YAML_ALIAS_EVENT) {
            std::size_t target = event.target;
            return read(target, depth, key_bytes);
        }
        if (const auto spent = budget_.spend(key_bytes + event.text.size()); !spent)
            return tl::unexpected(spent.error());
        if (!event.opens()) return Json(event.text);
        if (depth == DocumentBudget::depth_max) return fail_too_deep(event.line);
        return event.type == YAML_MAPPING_START_EVENT ? read_mapping(at, depth + 1, key_bytes)
                                                      : read_sequence(at, depth + 1, key_bytes);
    }

  private:
    Result<Json> read_sequence(std::size_t& at, std::size_t depth, std::size_t key_bytes) {
        Json list = Json::array();
        while (!events_[at].closes()) {
            Result<Json> item = read(at, depth, key_bytes);
            if (!item) return item;
            list.push_back(std::move(*item));
        }
        ++at;
        return list;
    }

    Result<Json> read_mapping(std::size_t& at, std::size_t depth, std::size_t key_bytes) {
        Json::object_t members;
        std::size_t merge_line = 0;
        while (!events_[at].closes()) {
            const std::size_t line = events_[at].line;
            Result<Json> key = read(at, depth, 0);
            if (!key) return key;
            if (!key->is_string()) return fail_at_line("has a key that is not a string", line);
            const auto& name = key->get_ref<const std::string&>();
            Result<Json> value = read(at, depth, key_bytes + name.size());
            if (!value) return value;
            if (!members.emplace(name, std::move(*value)).second)
                return fail_at_line("has a duplicate key", line);
            if (name == "<<") merge_line = line;
        }
        ++at;
        if (auto merge = members.extract("<<"); merge && !merge_into(members, merge.mapped()))
            return fail_at_line("has a merge key (<<) whose value is not a mapping", merge_line);
        return Json(std::move(members));
    }

    /// `source` is a mapping or a list of mappings. Existing members take precedence, followed by
    /// earlier mappings of the list.
    static bool merge_into(Json::object_t& members, Json& source) {
        const std::span<Json> mappings =
            source.is_array() ? std::span(source.get_ref<Json::array_t&>()) : std::span(&source, 1);
        for (Json& mapping : mappings) {
            if (!mapping.is_object()) return false;
            members.merge(mapping.get_ref<Json::object_t&>());
        }
        return true;
    }

    std::span<const YamlEvent> events_;
    DocumentBudget budget_;
};

}  // namespace

Result<Json> parse_yaml(const std::string& text) {
    if (YamlParser(text).has_too_many_directives())
        return fail("has more than " + std::to_string(yaml_directives_max) + " YAML directives");
    const Result<std::vector<YamlEvent>> events = record_yaml_events(text);
    if (!events) return tl::unexpected(events.error());
    if (events->empty()) return Json();
    std::size_t at = 0;
    return YamlExpander(*events).read(at, 0, 0);
}

}  // namespace scrimp
