#pragma once
// Exports a table of outputs as an Arrow stream that shares its numeric columns.
#include <map>

#include "data/batch.h"
#include "formats/shared/table/arrow_stream.h"

namespace varpulis::c_api {

/// What the engine does not retain of Arrow types: dictionary encoding, time units and zones. An output column gets
/// these from the first input column of its name, so that results can be joined with their input.
struct InputTypes {
  std::map<std::string, codec::ArrowField, std::less<>> by_name;
  std::optional<codec::ArrowField> event_time;  // for timestamps without such a column
};

/// `rows` is dense. The fields in `declared` come first, even if no row has them. `non_finite` counts the floats that
/// became null in JSON columns.
[[nodiscard]] Result<ArrowArrayStream> export_table(const data::Rows& rows, std::vector<std::string> declared,
                                                    const InputTypes& types, std::uint64_t& non_finite);

}  // namespace varpulis::c_api
