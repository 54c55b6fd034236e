#pragma once
#include <string>
#include <vector>

#include "base/result.h"
#include "formats/shared/table/arrow_abi.h"

namespace varpulis::codec {

enum class ArrowType : std::uint8_t {
  unsupported,
  null,
  boolean,
  // `width` bytes for each value.
  signed_integer,
  unsigned_integer,
  real,
  decimal,
  date,
  time,
  timestamp,
  duration,
  interval,
  fixed_bytes,
  // Strings and binary values. From here on `width` is that of an offset, or the size of a fixed list.
  bytes,
  bytes_view,
  // These have children.
  list,
  list_view,
  fixed_list,
  map,
  structure,
  sparse_union,
  dense_union,
  run_ends,
};

/// An element of a `bytes_view` array. A short value replaces the members behind `size`.
struct ArrowView {
  static constexpr std::uint32_t inline_max = 12;
  std::uint32_t size = 0, prefix = 0, buffer = 0, offset = 0;
};

/// An ArrowSchema with its format parsed.
struct ArrowField {
  /// An unknown format, or one that does not fit the children, gives `unsupported`. That fails only if it is read.
  [[nodiscard]] static ArrowField of(std::string name, std::string format, std::vector<ArrowField> children = {});
  [[nodiscard]] static Result<ArrowField> of(const ArrowSchema& schema, std::size_t depth = 0);

  [[nodiscard]] bool is_integer() const {
    return type == ArrowType::signed_integer || type == ArrowType::unsigned_integer;
  }
  [[nodiscard]] bool is_local_timestamp() const { return type == ArrowType::timestamp && format.ends_with(':'); }

  std::string name, format;
  ArrowType type = ArrowType::unsupported;
  std::size_t width = 0;
  std::int64_t unit_ns = 1;
  int scale = 0;              // of a decimal
  bool is_uuid = false;       // the extension type arrow.uuid
  std::vector<int> type_ids;  // of a union, by child
  std::vector<ArrowField> children;
  std::vector<ArrowField> dictionary;   // the type of the values, if the field itself holds indexes
  std::int64_t dictionary_id = 0;       // in an IPC file
  std::vector<ArrowField> as_duration;  // the other type of an int column that only metadata marks as a duration
};

inline constexpr std::string_view arrow_extension_key = "ARROW:extension:name", arrow_uuid_extension = "arrow.uuid";

/// Limits the nesting of every table schema, and with it all recursion over types.
[[nodiscard]] Result<void> check_schema_depth(std::size_t depth);

/// Element `index` of an array of signed integers with 1, 2, 4 or 8 bytes.
[[nodiscard]] std::int64_t load_integer(const void* array, std::size_t width, std::size_t index);

}  // namespace varpulis::codec
