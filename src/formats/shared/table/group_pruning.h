#pragma once
#include "formats/shared/table/row_filters.h"
#include "formats/shared/table/table_envelope.h"

namespace varpulis::codec {

/// For each row group whose statistics prove that no row passes the filters, its latest event time.
/// Empty unless every row has the same type and a time of its own: a row without one inherits it from the row before.
[[nodiscard]] std::map<std::size_t, EventTime> prunable_groups(const TableInput& input, const TableEnvelope& envelope,
                                                               const DecodeOptions& options, const RowFilters& filters);

}  // namespace varpulis::codec
