// A domain as people type it: "xn--mnchen-3ya.example" as "münchen.example".
//
// A member may announce any domain, so a label stays in punycode (RFC 3492) if a reader could take
// it for another: if it mixes scripts, has only letters that look Latin, or is of a script that is
// written from right to left. Browsers have the same rule.
//
// libidn2 could decode too, but is loaded only while a configuration is read (runtime/host/idn.h).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace scrimp::admin {

/// In UTF-8. Text that is no domain stays unchanged.
[[nodiscard]] std::string typed_domain(std::string_view domain);
[[nodiscard]] std::vector<std::string> typed_domains(const std::vector<std::string>& domains);

}  // namespace scrimp::admin
