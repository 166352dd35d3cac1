// Asks for a password of `basic-auth`, and makes its hash.
#pragma once

#include <string>

#include "base/result.h"

namespace scrimp::app {

/// "USER:HASH". A person types the password twice. Without a terminal it is the next line of
/// standard input.
[[nodiscard]] Result<std::string> ask_credential(const std::string& user);

}  // namespace scrimp::app
