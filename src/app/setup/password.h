// Asks for a password of `basic-auth`, and makes its hash.
#pragma once

#include <string>

#include "base/result.h"

namespace scrimp::app {

/// "USER:HASH". A person types the password twice. Without a terminal it is the next line of
/// standard input. The salt is made of user and domain, since the backends of a site must announce
/// equal hashes.
[[nodiscard]] Result<std::string> ask_credential(const std::string& user,
                                                 const std::string& domain);

}  // namespace scrimp::app
