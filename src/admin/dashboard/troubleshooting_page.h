// The page at `/troubleshooting`, to which the dashboard links each problem's code. The node serves
// it so that the help matches the node's version and needs no internet connection.
#pragma once

#include <span>
#include <string>

#include "admin/http/http.h"
#include "problems/catalogue.h"

namespace scrimp::admin {

/// Returns an HTML document in the dashboard's style. Each problem's code is the ID of its section.
[[nodiscard]] std::string troubleshooting_html(std::span<const problems::Area> areas);

/// Returns the document for the whole catalogue. It contains no data of this node and no script.
[[nodiscard]] Response troubleshooting_page();

}  // namespace scrimp::admin
