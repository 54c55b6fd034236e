#pragma once
#include <cstdint>
#include <string>

#include "catalog/evaluation.h"
#include "data/time_parser.h"

namespace varpulis::expr {

/// Which values are read as times. Those of a field that supplies the event time always are, except for `only_texts`.
enum class TimesIn : std::uint8_t { time_field, only_texts, texts, texts_and_numbers };

struct TimeOfValue {
  data::Value value;
  data::TimeParser::Doubt doubt = data::TimeParser::Doubt::none;
};

/// A place in a program that wants a time. Strings are parsed by the time parser of the input that they come from.
struct TimeSite {
  TimesIn times = TimesIn::texts;
  std::string field;           // the last name of what is read; empty: it is computed
  std::string type;            // of the event that an alias stands for; empty: the row's own
  bool or_event_time = false;  // what means no time is replaced by the row's time
  bool is_constant = false;    // the row's time must not influence the result
  bool keeps_null = false;     // even in the field `timestamp`
  bool keeps_text = false;     // a string becomes a typed text

  /// The time that `value`, computed for the i-th row, means; what means none stays as it is. Missing in a conflict.
  [[nodiscard]] TimeOfValue read(const data::Value& value, const data::Rows& rows, std::size_t i,
                                 const catalog::EvaluationContext& context) const;
  /// False: read() changes no string or number of these rows.
  [[nodiscard]] bool may_read(const catalog::EvaluationContext& context) const;
  [[nodiscard]] catalog::NoValue why_conflict(const data::Value& value) const;
};

}  // namespace varpulis::expr
