#pragma once
#include "catalog/lookup.h"
#include "formats/shared/schema/language.h"

namespace varpulis::connect {

/// The definition of the file that `schema` names. Imports are relative to its directory.
[[nodiscard]] Result<schema::Definition> read_schema_file(const catalog::ConnectorSettings& settings,
                                                          const schema::Language& language, bool follows_links);

}  // namespace varpulis::connect
