#pragma once
#include "codec/decoder.h"
#include "formats/shared/table/arrow_stream.h"

namespace varpulis::codec {

/// Some rows of one column of a batch.
struct ArrowSlice {
  const ArrowArray& array;
  std::size_t begin, count;
  const ArrowBatchPtr& owner;

  [[nodiscard]] std::size_t first_slot() const { return begin + static_cast<std::size_t>(array.offset); }
};

/// Converts one column of an Arrow stream to the engine's columns. Common types are converted in bulk, and long strings
/// stay in the Arrow buffers. All others go through ArrowValues, which defines the result.
class ColumnImporter {
 public:
  /// `options` outlive it.
  ColumnImporter(ArrowField field, const DecodeOptions& options) : field_(std::move(field)), options_(options) {}

  [[nodiscard]] Result<data::ColumnPtr> convert(const ArrowSlice& slice, ReadCounts& counts);

 private:
  /// Null: the type or a value needs the general path.
  [[nodiscard]] data::ColumnPtr in_bulk(const ArrowField& field, const ArrowSlice& slice);
  [[nodiscard]] bool fill_from_dictionary(const ArrowSlice& slice, data::Column& column);

  ArrowField field_;
  const DecodeOptions& options_;
  // The last dictionary. Its batch is kept, so that no other dictionary can have the same addresses.
  ArrowBatchPtr dictionary_owner_;
  const ArrowArray* dictionary_array_ = nullptr;
  data::ColumnPtr dictionary_;
};

}  // namespace varpulis::codec
