#pragma once
// Infers one static schema that holds every value of a set of dynamically typed records.
#include <map>
#include <vector>

#include "data/value.h"
#include "formats/shared/table/table_writer.h"

namespace varpulis::codec {

/// A column, or a part of a nested one.
struct TableField {
  std::string name = {};
  ExportedType type = ExportedType::null;
  bool has_large_integers = false;        // that a double cannot represent
  std::vector<TableField> children = {};  // in order of first appearance
  std::map<std::string, std::size_t, std::less<>> child_index = {};

  /// The index of a child, or children.size(). `guess` is tried first.
  [[nodiscard]] std::size_t find(std::string_view child, std::size_t guess) const;
};

/// Ints widen to floats if that is exact. Any other mix of types, and any nested value beyond the limits, is `json`.
class TableSchema {
 public:
  static constexpr std::size_t fields_max = 4096;  // at all levels together
  static constexpr std::size_t members_max = 256;  // of a nested record
  static constexpr std::size_t depth_max = 16;
  /// A last, `json` column with the top-level fields that have no column, including a field of this name.
  static constexpr std::string_view overflow_column = "_more";

  void add(const data::Map& record);
  /// The record type. Without records it has the columns `event_type` and `timestamp`.
  [[nodiscard]] TableField finish() &&;

 private:
  void widen(TableField& field, const data::Value& value, std::size_t depth);
  [[nodiscard]] bool widen_members(TableField& record, const data::Map& members, std::size_t depth);

  TableField root_{.type = ExportedType::record};
  std::size_t fields_ = 0;
  bool overflows_ = false;
};

}  // namespace varpulis::codec
