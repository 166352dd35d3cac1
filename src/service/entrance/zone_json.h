// A DnsZone as a member of a request to scrimplb-fetch.
#pragma once

#include "service/entrance/records.h"
#include "text/struct_fields.h"

namespace scrimp::service {

inline void visit_fields(StructFields& json, DnsZone& zone) {
    json.optional("provider", zone.provider, any_text);
    json.optional("name", zone.name, any_text);
    json.optional("config", zone.config);
}

}  // namespace scrimp::service
