#pragma once
// The interface of table file writers. Their input is what ArrowExport (arrow_export.h) produces.
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include "base/result.h"
#include "formats/shared/table/arrow_abi.h"
#include "formats/shared/table/arrow_field.h"

namespace varpulis::codec {

/// The types of exported columns, all nullable. Durations are in ns, timestamps in UTC. `json` is text that holds values
/// of several types. A list has one child, and a record at least one.
enum class ExportedType : std::uint8_t { null, boolean, integer, real, text, json, timestamp, duration, list, record };

/// The metadata of a `json` column: the canonical extension type.
inline constexpr std::string_view arrow_json_extension = "arrow.json";

[[nodiscard]] inline ExportedType exported_type(const ArrowSchema& schema) {
  switch (schema.format[0]) {
    case 'b': return ExportedType::boolean;
    case 'l': return ExportedType::integer;
    case 'g': return ExportedType::real;
    case 'u': return schema.metadata == nullptr ? ExportedType::text : ExportedType::json;
    case 't': return schema.format[1] == 's' ? ExportedType::timestamp : ExportedType::duration;
    case '+': return schema.format[1] == 'l' ? ExportedType::list : ExportedType::record;
    default: return ExportedType::null;
  }
}

/// The values are those of `TimeUnit` in both Parquet and Arrow.
enum class TimestampUnit : std::uint8_t { ms = 1, us, ns };

/// Of a timestamp or a duration.
[[nodiscard]] inline TimestampUnit exported_unit(const ArrowSchema& schema) {
  return schema.format[2] == 'm' ? TimestampUnit::ms : schema.format[2] == 'u' ? TimestampUnit::us : TimestampUnit::ns;
}

/// Reads an exported array, whose offset is always 0. Each accessor requires its type.
class ExportedArray {
 public:
  explicit ExportedArray(const ArrowArray& array) : array_(&array) {}

  [[nodiscard]] std::size_t size() const { return static_cast<std::size_t>(array_->length); }
  [[nodiscard]] ExportedArray child(std::size_t index) const { return ExportedArray(*array_->children[index]); }
  [[nodiscard]] bool is_null(std::size_t row) const { return array_->n_buffers == 0 || !bit(0, row); }
  [[nodiscard]] bool boolean(std::size_t row) const { return bit(1, row); }
  /// Also of timestamps and durations.
  [[nodiscard]] std::int64_t integer(std::size_t row) const { return element<std::int64_t>(row); }
  [[nodiscard]] double real(std::size_t row) const { return element<double>(row); }
  /// The elements of a list are the rows [offset(row), offset(row + 1)) of its child.
  [[nodiscard]] std::size_t offset(std::size_t row) const { return element<std::uint32_t>(row); }
  [[nodiscard]] std::string_view text(std::size_t row) const {
    return {buffer(2) + offset(row), offset(row + 1) - offset(row)};
  }
  [[nodiscard]] const char* buffer(std::size_t index) const { return static_cast<const char*>(array_->buffers[index]); }

 private:
  [[nodiscard]] bool bit(std::size_t index, std::size_t row) const {
    return (static_cast<unsigned char>(buffer(index)[row / 8]) & (1U << (row % 8))) != 0;
  }
  template <typename Number>
  [[nodiscard]] Number element(std::size_t row) const {
    Number number = 0;
    std::memcpy(&number, buffer(1) + row * sizeof number, sizeof number);
    return number;
  }

  const ArrowArray* array_;
};

/// Writes one file. Each call appends its next bytes to `out`, which the caller may empty between calls.
class TableWriter {
 public:
  virtual ~TableWriter() = default;
  /// `schema` is a record that fits all rows of the file. It outlives the writer.
  [[nodiscard]] virtual Result<void> begin(const ArrowSchema& schema, std::string& out) = 0;
  /// One row group or block, with at least one row.
  [[nodiscard]] virtual Result<void> write(const ArrowArray& rows, std::string& out) = 0;
  [[nodiscard]] virtual Result<void> finish(std::string& out) = 0;
};

}  // namespace varpulis::codec
