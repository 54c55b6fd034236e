#pragma once
#include "formats/parquet/column_reader.h"
#include "formats/shared/table/arrow_stream.h"

namespace varpulis::formats::parquet {

/// The Arrow array of a node, whose type is `field`. `leaves` begin with the first one of the node and lose their values.
[[nodiscard]] Result<codec::ArrowData> assemble(const SchemaNode& node, const codec::ArrowField& field,
                                                std::span<LeafBatch> leaves);

}  // namespace varpulis::formats::parquet
