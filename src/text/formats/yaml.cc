#include "text/formats/yaml.h"

#include <memory>
#include <span>

#include <yaml.h>

namespace scrimp {
namespace {

constexpr int yaml_depth_max = 32;
/// With all aliases expanded; each value counts for some bytes more than its text.
constexpr std::size_t yaml_bytes_max = std::size_t{4} << 20;
constexpr std::size_t yaml_value_bytes = 64;

class YamlReader {
  public:
    explicit YamlReader(yaml_document_t& document) : document_(document) {}

    Result<Json> whole() {
        Json root = read(1, 0);
        if (bytes_ > yaml_bytes_max)
            return fail("is too large or too deeply nested once its aliases are expanded");
        return root;
    }

  private:
    Json read(int index, int depth) {
        const yaml_node_t* const node = yaml_document_get_node(&document_, index);
        bytes_ += depth > yaml_depth_max ? yaml_bytes_max : yaml_value_bytes;
        if (node == nullptr || bytes_ > yaml_bytes_max) return {};
        if (node->type == YAML_MAPPING_NODE) return read_mapping(*node, depth);
        if (node->type == YAML_SCALAR_NODE) {
            bytes_ += node->data.scalar.length;
            return std::string(reinterpret_cast<const char*>(node->data.scalar.value),
                               node->data.scalar.length);
        }
        Json list = Json::array();
        for (const int item :
             std::span(node->data.sequence.items.start, node->data.sequence.items.top))
            list.push_back(read(item, depth + 1));
        return list;
    }

    Json read_mapping(const yaml_node_t& node, int depth) {
        Json object = Json::object();
        for (const auto& pair :
             std::span(node.data.mapping.pairs.start, node.data.mapping.pairs.top)) {
            const std::string key = read_text(read(pair.key, depth + 1)).value_or("");
            Json value = read(pair.value, depth + 1);
            if (key != "<<") {
                object[key] = std::move(value);
                continue;
            }
            for (const Json& merged : value.is_array() ? value : Json::array({value})) {
                if (merged.is_object()) object.insert(merged.begin(), merged.end());
            }
        }
        return object;
    }

    yaml_document_t& document_;
    std::size_t bytes_ = 0;
};

}  // namespace

Result<Json> parse_yaml(const std::string& text) {
    yaml_parser_t parser;
    if (yaml_parser_initialize(&parser) == 0) return fail("needs more memory");
    const std::unique_ptr<yaml_parser_t, decltype(&yaml_parser_delete)> parsing(&parser,
                                                                                yaml_parser_delete);
    yaml_parser_set_input_string(&parser, reinterpret_cast<const unsigned char*>(text.data()),
                                 text.size());
    yaml_document_t document;
    if (yaml_parser_load(&parser, &document) == 0)
        return fail("is not valid YAML at line " + std::to_string(parser.problem_mark.line + 1));
    const std::unique_ptr<yaml_document_t, decltype(&yaml_document_delete)> loaded(
        &document, yaml_document_delete);
    return YamlReader(document).whole();
}

}  // namespace scrimp
