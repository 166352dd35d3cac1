// Finds out whether OpenSSL can use a directory of CA certificates in place of a bundle.
//
// update-ca-certificates writes each trusted certificate into the bundle, and also links it into
// the bundle's directory as HASH.NUMBER. Some systems have no such links, and some operators edit
// or replace only the bundle.
#pragma once

#include <string>

namespace scrimp::app {

/// Returns true if the files HASH.NUMBER beside the PEM file `bundle` contain the same
/// certificates. Returns false if the bundle is empty or cannot be read.
[[nodiscard]] bool has_hashed_copies(const std::string& bundle);

}  // namespace scrimp::app
