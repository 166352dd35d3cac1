// Finds out whether OpenSSL can use a directory of CA certificates in place of a bundle.
//
// update-ca-certificates writes each trusted certificate into the bundle, and also links it into
// the bundle's directory as HASH.NUMBER. Some systems have no such links, and some operators edit
// or replace only the bundle.
#pragma once

#include <string>

#include "proxy/generator/backend_trust.h"

namespace scrimp::app {

/// Compares the PEM file `bundle` with the files HASH.NUMBER beside it. They never match if the
/// bundle is empty, or if any of the files cannot be read.
[[nodiscard]] proxy::CaDirectory scan_ca_directory(const std::string& bundle);

}  // namespace scrimp::app
