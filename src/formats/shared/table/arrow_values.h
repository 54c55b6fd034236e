#pragma once
#include "codec/decoder.h"
#include "formats/shared/table/arrow_field.h"
#include "formats/shared/table/random_access_file.h"

namespace varpulis::codec {

/// Limits the values of one column in one batch, since a few bytes can declare any number of them.
inline constexpr std::size_t batch_values_max = 1U << 25U;
/// Rows in a batch that has nested columns.
inline constexpr std::size_t nested_batch_rows = 1024;
[[nodiscard]] Error too_many_values();

[[nodiscard]] inline bool arrow_bit(const void* bits, std::size_t slot) {
  return ((load_element<std::uint8_t>(bits, slot / 8) >> (slot % 8)) & 1) != 0;
}
/// Of a type that has a validity buffer.
[[nodiscard]] inline bool may_have_nulls(const ArrowArray& array) {
  return array.null_count != 0 && array.buffers[0] != nullptr;
}
/// A string or binary value that is not null. A slot is an index plus the offset of the array.
[[nodiscard]] std::string_view arrow_bytes(const ArrowField& field, const ArrowArray& array, std::size_t slot);

/// Converts single elements of any Arrow type, within the limits of events.
class ArrowValues {
 public:
  /// Values out of range become null and count as `cells_unfit`. Both arguments outlive the object.
  ArrowValues(const DecodeOptions& options, ReadCounts& counts) : options_(options), counts_(counts) {}

  [[nodiscard]] data::Value at(const ArrowField& field, const ArrowArray& array, std::size_t index,
                               std::size_t depth = 0);
  /// After an error all values are null.
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  data::Value fail(Error error);
  data::Value scalar(const ArrowField& field, const ArrowArray& array, std::size_t slot);
  data::Value text(const ArrowField& field, std::string_view bytes);
  data::Value indirect(const ArrowField& field, const ArrowArray& array, std::size_t slot, std::size_t depth);
  data::Value structure(const ArrowField& field, const ArrowArray& array, std::size_t slot, std::size_t depth);
  data::Value list(const ArrowField& field, const ArrowArray& array, std::size_t slot, std::size_t depth);
  data::Value map(const ArrowField& field, const ArrowArray& array, std::size_t slot, std::size_t depth);
  std::size_t kept_members(std::size_t members);

  const DecodeOptions& options_;
  ReadCounts& counts_;
  std::size_t values_ = 0;  // strings count by their size
  std::optional<Error> error_;
};

}  // namespace varpulis::codec
