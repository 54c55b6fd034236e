#pragma once
// `.to` a series of Parquet, Arrow or Avro files, with a two-phase commit.
//
// Rows are numbered and appended to segments in a hidden staging directory. A checkpoint syncs the open segment and
// records the row count. Once it is stored, each closed segment that it covers is converted and renamed into place.
#include "catalog/sink.h"
#include "formats/shared/table/staged_rows.h"

namespace varpulis::connect {

/// The format that `format` names. Null: it is not written as whole files.
[[nodiscard]] const codec::FormatDescriptor* table_sink_format(const catalog::ConnectorSettings& settings);
/// The same with `timestamp_unit`. Errors: the unit is invalid, or does not apply to the format.
[[nodiscard]] Result<codec::TableFileFormat> table_file_format(const catalog::ConnectorSettings& settings);
[[nodiscard]] Result<void> check_table_file_sink(const catalog::ConnectorSettings& settings);
[[nodiscard]] Result<std::unique_ptr<catalog::Sink>> open_table_file_sink(const catalog::ConnectorSettings& settings,
                                                                          const catalog::SinkHost& host);

}  // namespace varpulis::connect
