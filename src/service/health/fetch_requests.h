// What the daemon writes to scrimplb-fetch for each of the arguments in check.h.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "text/struct_fields.h"

namespace scrimp::service {

struct PostRequest {
    std::string url{};
    std::vector<std::string> headers{};  ///< "Name: value".
    std::string body{};                  ///< Base64.
    bool connects_only = false;          ///< Only checks that the server can be reached.
};
void visit_fields(StructFields& json, PostRequest& request);

struct TlsCheckRequest : PostRequest {
    std::string to{};
    std::string target{};
    std::uint32_t milliseconds = 0;
    std::string ca_file{};
    bool proxy_protocol = false;
};
void visit_fields(StructFields& json, TlsCheckRequest& request);

struct PresentedRequest {
    struct Site {
        std::string name;
        std::string to;
    };
    bool proxy_protocol = false;
    std::vector<Site> sites{};
};
void visit_fields(StructFields& json, PresentedRequest& request);

}  // namespace scrimp::service
