#pragma once
// What is known of a value before the events arrive.
#include <compare>
#include <cstdint>

#include "sql/expression_syntax.h"

namespace varpulis::sql {

struct Type {
  /// `time_column`: the column that supplies the event time, as the input has it: a string, a number or a timestamp.
  enum class Kind : std::uint8_t { unknown, boolean, number, string, timestamp, interval, time_column };
  /// The SQL types that have no values of their own at run time.
  enum class Form : std::uint8_t {
    plain,
    date,          // a timestamp at midnight
    exact,         // an integer, or a literal with `scale` digits after the point
    decimal,       // the float nearest to a number with `scale` digits after the point
    open_decimal,  // a decimal whose digits are found at run time; its text has at least `scale`
  };

  Kind kind = Kind::unknown;
  Form form = Form::plain;
  std::uint8_t scale = 0;
  const std::vector<Identifier>* labels = nullptr;  // of CLASSIFIER(): the variables, in the syntax tree

  static const Type unknown, boolean, number, string, timestamp, interval, time_column, date, integer;

  [[nodiscard]] static Type decimal(std::int64_t scale, bool is_open = false);
  [[nodiscard]] bool is_decimal() const { return form >= Form::decimal; }
  [[nodiscard]] bool has_known_scale() const { return form == Form::exact || form == Form::decimal; }
  friend auto operator<=>(const Type&, const Type&) = default;
};

inline constexpr Type Type::unknown{};
inline constexpr Type Type::boolean{Kind::boolean};
inline constexpr Type Type::number{Kind::number};
inline constexpr Type Type::string{Kind::string};
inline constexpr Type Type::timestamp{Kind::timestamp};
inline constexpr Type Type::interval{Kind::interval};
inline constexpr Type Type::time_column{Kind::time_column};
inline constexpr Type Type::date{Kind::timestamp, Form::date};
inline constexpr Type Type::integer{Kind::number, Form::exact};

inline constexpr std::int64_t decimal_scale_max = 38;

/// The type of a value that has one of the two types.
[[nodiscard]] Type common_type(Type a, Type b);

}  // namespace varpulis::sql
