// The response of /v1/name: whether this node's name is its own in the cluster.
#pragma once

#include <string>

#include "text/struct_fields.h"

namespace scrimp::app {

struct NameStatus {
    std::string name{};
    std::string contested_by{};  ///< The IP address of another node with this name, or empty.
    /// The other node exists and this node keeps its name, so only the operator can fix it.
    bool is_permanent = false;
};

inline void visit_fields(StructFields& json, NameStatus& status) {
    json.required("name", status.name);
    json.unless_empty("contested_by", status.contested_by);
    json.required("permanent", status.is_permanent);
}

}  // namespace scrimp::app
