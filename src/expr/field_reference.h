#pragma once
// Names that mean a field of the current event, and what they mean in a batch.
#include <cstddef>
#include <optional>
#include <string>

#include "catalog/evaluation.h"
#include "data/batch.h"

namespace varpulis::expr {

/// A field by name; with a slot the variable of that name, whatever fields there are. `timestamp` is the event's time where it has no such field.
struct FieldReference {
  /// Names the event's time alone; no program can write it.
  static constexpr std::string_view event_time = "#time";
  /// Names the value of `event_text()`.
  static constexpr std::string_view all_values = "#values";
  /// Precedes the names of an `event_field()`.
  static constexpr std::string_view first_of = "#first ";
  std::string name;
  std::optional<std::size_t> global;

  [[nodiscard]] bool is_time() const { return !global && (name == "timestamp" || name == event_time); }
  void collect_fields(catalog::FieldUse& use) const;
};

/// A FieldReference in a batch.
struct BoundField {
  const data::Column* column = nullptr;
  const data::Value* global = nullptr;
  const data::Keys* keys = nullptr;  // whose time it is where there is no field
  const data::Batch* whole = nullptr;     // set for FieldReference::all_values and first_of
  const std::string* first_of = nullptr;  // FieldReference::name
  /// `row` counts in the batch.
  [[nodiscard]] data::Value value(std::size_t row) const;
};
[[nodiscard]] BoundField bind(const FieldReference& reference, const data::Rows& rows, const catalog::EvaluationContext& context);

/// `alias.name`, as expr::qualified() explains.
struct QualifiedReference {
  std::string alias, name;
  bool alias_is_event = false;
  bool null_safe = false;

  void collect_fields(catalog::FieldUse& use) const;
};

/// A QualifiedReference in a batch.
struct BoundQualified {
  const QualifiedReference* reference = nullptr;
  const data::Column* dotted = nullptr;  // "alias.name"
  const data::Column* joined = nullptr;  // "alias_name"
  const data::Column* own = nullptr;     // "name"
  BoundField alias;
  /// The i-th of `rows`. Sets `is_of_json` if the value comes from a string that holds a JSON object.
  [[nodiscard]] data::Value value(const data::Rows& rows, std::size_t i, bool& is_of_json) const;
};
[[nodiscard]] BoundQualified bind(const QualifiedReference& reference, const data::Rows& rows, const catalog::EvaluationContext& context);

}  // namespace varpulis::expr
