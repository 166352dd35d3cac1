// The keys of every provider and resolver that has some. A new key is a row in setting_rows.cc.
//
// The daemon, scrimplb-fetch, the schema, the manual's tables and the redaction all follow the
// rows.
#pragma once

#include "seed/settings.h"

namespace scrimp::seed {

// Providers.
extern const SettingRows manual_rows;
extern const SettingRows file_rows;
extern const SettingRows s3_rows;
extern const SettingRows http_rows;
extern const SettingRows etcd_rows;
extern const SettingRows dns_rows;
extern const SettingRows exec_rows;

// Resolvers.
extern const SettingRows static_rows;
extern const SettingRows interface_rows;
extern const SettingRows ec2_rows;
extern const SettingRows cloud_rows;  ///< Of the other clouds.
extern const SettingRows dns_resolver_rows;
extern const SettingRows exec_resolver_rows;

}  // namespace scrimp::seed
