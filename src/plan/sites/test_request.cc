#include "plan/sites/test_request.h"

#include <chrono>
#include <utility>

#include "base/replace.h"

namespace scrimp::plan {
namespace {

/// The first response of a version that has just started can be slow, and a proxy may first try
/// several backends that do not respond.
constexpr Duration test_request_timeout = std::chrono::seconds{8};

}  // namespace

service::Check test_request(std::uint16_t port, bool tls, std::string host, std::string path) {
    replace_all(host, "*", "any");
    return {.kind = service::CheckKind::Http,
            .tls = tls,
            .port = port,
            .path = std::move(path),
            .host = std::move(host),
            .headers = {{"User-Agent", "scrimplb-serve"}},
            .statuses = {{100, 499}},
            .timeout = test_request_timeout};
}

}  // namespace scrimp::plan
