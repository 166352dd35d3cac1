#include "app/containers/settings_file.h"

#include "base/strings.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

void add_labels(const std::string& key, const Json& value, service::Labels& labels) {
    if (value.is_object() && !value.empty()) {
        for (const auto& each : value.items())
            add_labels((key.empty() ? "" : key + ".") + lower(each.key()), each.value(), labels);
    } else if (value.is_array() && !value.empty()) {
        for (const Json& each : value) add_labels(key, each, labels);
    } else {
        std::string& text = labels[key];
        if (!text.empty()) text += ",";
        if (!value.is_array())
            text += value.is_object() ? "true" : read_text(value).value_or(json_text(value));
    }
}

}  // namespace

service::Labels as_labels(const Json& settings) {
    service::Labels labels;
    add_labels("", settings, labels);
    return labels;
}

}  // namespace scrimp::app
