// Any bytes as a member's call: one that decodes is written and read as the same, and the readers
// of bodies take whatever it carries.
#include "fuzz.h"
#include "service/queries/backend_report.h"
#include "service/queries/calls.h"
#include "service/queries/rotation_report.h"
#include "service/sites/site_records.h"
#include "service/sites/ties.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const auto call = service::decode_call(fuzz::view(data, size));
    if (!call) return 0;
    const Bytes written = service::encode_call(*call);
    const auto again = service::decode_call(written);
    SCRIMP_ASSERT(again && service::encode_call(*again) == written);
    if (const auto read = read_struct<service::RotationReport>(call->body)) {
        const Json report = struct_json(*read);
        SCRIMP_ASSERT(struct_json(read_struct<service::RotationReport>(report).value()) == report);
    }
    (void)read_struct<service::BackendReport>(call->body);
    (void)service::read_site_records(call->body);
    (void)service::read_holders(call->body);
    return 0;
}
