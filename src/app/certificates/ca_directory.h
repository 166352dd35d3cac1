// Finds out whether OpenSSL can use a directory of CA certificates in place of a bundle.
//
// update-ca-certificates writes each trusted certificate into the bundle, and also links it into
// the bundle's directory as HASH.NUMBER. Some systems have no such links, and some operators edit
// or replace only the bundle.
#pragma once

#include <string>

#include "proxy/generator/backend_trust.h"

namespace scrimp::app {

struct CaDirectoryScan {
    proxy::CaDirectory directory{};
    std::string stamp{};  ///< Changes whenever the bundle or the list of links changes.
};

/// Compares the PEM file `bundle` with the files HASH.NUMBER beside it. An empty or unreadable
/// bundle never matches. Returns `previous` without reading any file if its stamp is current.
[[nodiscard]] CaDirectoryScan scan_ca_directory(const std::string& bundle,
                                                const CaDirectoryScan& previous = {});

}  // namespace scrimp::app
