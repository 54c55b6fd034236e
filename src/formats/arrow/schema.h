#pragma once
#include "formats/arrow/flat_table.h"
#include "formats/shared/table/arrow_field.h"

namespace varpulis::formats::arrow {

/// The columns of a `Schema` table of Schema.fbs.
[[nodiscard]] Result<std::vector<codec::ArrowField>> parse_schema(const FlatTable& schema);

}  // namespace varpulis::formats::arrow
