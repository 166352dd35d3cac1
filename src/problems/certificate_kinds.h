// The kinds of problems that concern TLS certificates.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind certificate_expired{
    "certificate-expired", ProblemSeverity::Error, "A certificate has expired",
    "Browsers reject the site. For an automatic certificate, `scrimplb status` shows why the "
    "renewal fails. Otherwise, renew the certificate and check the log of your ACME client."};

inline constexpr std::array certificate_kinds{&certificate_expired};

}  // namespace scrimp::problems
