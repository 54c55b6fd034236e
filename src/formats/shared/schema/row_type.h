#pragma once
// The type of output rows, from which sinks derive a schema. It only grows, so that each version reads older rows.
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "data/value.h"

namespace varpulis::schema {

/// The namespace or package of derived schemas. Schemas in any other are never extended.
inline constexpr std::string_view derived_namespace = "varpulis.derived";
inline constexpr std::size_t derived_nodes_max = 2000;

/// Every type is nullable.
struct RowType {
  enum class Kind : std::uint8_t { null, boolean, integer, real, text, time, list, map, record };

  Kind kind = Kind::null;
  std::string name = {};               // of the field, or of the root record
  std::uint32_t number = 0;            // of a Protobuf field; 0: unassigned
  bool is_widened = false;             // from int to float, since the number was assigned
  std::vector<RowType> children = {};  // the fields of a record, or the one item type of a list or map

  /// Extends the type to hold the value. Errors: the value conflicts with it.
  [[nodiscard]] Result<void> widen(const data::Value& value);
};

[[nodiscard]] bool is_identifier(std::string_view name);
/// Valid and distinct names, in the same order. Names that are valid already stay.
[[nodiscard]] std::vector<std::string> as_identifiers(std::vector<std::string> names);

}  // namespace varpulis::schema
