#pragma once
// Keeps the type of a scalar in the JSON of an event, which is what journals, checkpoints and dead letters store:
// `{"$varpulis": MARK, "value": PLAIN}`. This is a stored format; docs/guide/tables.md lists the marks.
#include <optional>
#include <string>

#include "data/value.h"

namespace varpulis::codec {

inline constexpr std::string_view annotation_key = "$varpulis";

struct Annotation {
  /// Marks of numbers. A duration is an int of nanoseconds or a float of seconds.
  static constexpr std::string_view duration = "duration", rounded = "rounded";
  /// The mark of a cell of a sheet that can be a duration.
  static constexpr std::string_view elapsed = "elapsed";

  /// Of a typed text, a timestamp or a duration.
  [[nodiscard]] static std::optional<Annotation> of(const data::Value& value);

  [[nodiscard]] bool is(std::string_view name) const {
    return mark.kind() == data::Kind::text && mark.as_text() == name;
  }
  /// A typed text, or else `plain`.
  [[nodiscard]] data::Value value() const;
  [[nodiscard]] data::Value as_map() const;

  data::Value mark, plain;
};

/// False: the value needs no annotation, and nothing was appended.
bool append_annotated(std::string& json, const data::Value& value);
/// The value of a map that is an annotation. Any other value is returned unchanged.
[[nodiscard]] data::Value resolve_annotation(const data::Value& value);
/// Converts a number with the mark `duration`. As in Arrow, a negative duration is an int of nanoseconds.
[[nodiscard]] data::Value duration_of_number(const data::Value& number);

}  // namespace varpulis::codec
