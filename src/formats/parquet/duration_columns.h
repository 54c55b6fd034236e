#pragma once
#include "formats/shared/table/arrow_field.h"

namespace varpulis::formats::parquet {

/// Sets ArrowField::as_duration from FileMetadata::arrow_schema. That is optional, so an invalid one is ignored.
void mark_duration_columns(std::string_view arrow_schema, std::vector<codec::ArrowField>& columns);

}  // namespace varpulis::formats::parquet
