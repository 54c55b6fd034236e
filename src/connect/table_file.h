#pragma once
// The rows of `table T = file(...)`.
#include "catalog/lookup.h"

namespace varpulis::connect {

/// See catalog::LookupSupport::read_table. Of several rows with one key, the first is used.
[[nodiscard]] Result<catalog::TableFile> read_table_file(const catalog::ConnectorSettings& settings,
                                                         const catalog::PermissionsPtr& permissions,
                                                         std::span<const std::string> key_columns);

}  // namespace varpulis::connect
