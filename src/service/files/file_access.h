// What the reader of application files needs from the machine. The defaults use no I/O.
#pragma once

#include <functional>
#include <string>

#include "base/result.h"
#include "service/input/domain.h"
#include "text/json.h"

namespace scrimp::service {

struct FileAccess {
    /// Replaces the path in each of the object's file_keys() with that file's contents.
    std::function<Result<void>(Json&)> load_named_files = [](Json&) { return Result<void>(); };
    ToPunycode to_punycode = [](const std::string& domain) { return Result<std::string>(domain); };
};

}  // namespace scrimp::service
