#pragma once
// The order of values by which `.order_by` sorts and `.top` ranks.
#include <cmath>

#include "catalog/operator.h"
#include "data/column.h"
#include "data/compare.h"

namespace varpulis::ops {

/// The values of a key to sort by. Warns of numbers in strings that sort differently as text.
[[nodiscard]] data::ColumnPtr evaluate_sort_key(const catalog::BoundExpression& key, const data::Rows& rows,
                                                catalog::OperatorContext& context);

/// Values of one class have an order among themselves; those of the last class have none, not even with each other.
enum class OrderClass : std::uint8_t { numbers, texts, timestamps, durations, unordered };
inline constexpr std::size_t ordered_classes = 4;

[[nodiscard]] inline OrderClass order_class(const data::Column& column, std::size_t row) {
  if (column.is_absent(row)) return OrderClass::unordered;
  switch (column.kind) {
    case data::ColumnKind::number: {
      const bool is_nan = !column.is_integer(row) && std::isnan(column.as_reals()[row]);
      return is_nan ? OrderClass::unordered : OrderClass::numbers;
    }
    case data::ColumnKind::text: return OrderClass::texts;
    case data::ColumnKind::timestamp: return OrderClass::timestamps;
    case data::ColumnKind::duration: return OrderClass::durations;
    case data::ColumnKind::boolean: return OrderClass::unordered;
    case data::ColumnKind::dynamic: break;
  }
  const data::Value& value = column.values[row];
  switch (value.kind()) {
    case data::Kind::integer: return OrderClass::numbers;
    case data::Kind::real: return std::isnan(value.as_real()) ? OrderClass::unordered : OrderClass::numbers;
    case data::Kind::text: return OrderClass::texts;
    case data::Kind::timestamp: return OrderClass::timestamps;
    case data::Kind::duration: return OrderClass::durations;
    default: return OrderClass::unordered;
  }
}

/// `a < b` for two rows of one ordered class.
class SortsBefore {
 public:
  explicit SortsBefore(const data::Column& column) : column_(column) {}
  bool operator()(std::uint32_t a, std::uint32_t b) const {
    switch (column_.kind) {
      case data::ColumnKind::number:
        if (column_.numbers == data::Numbers::integers) return column_.as_integers()[a] < column_.as_integers()[b];
        if (column_.numbers == data::Numbers::reals) return column_.as_reals()[a] < column_.as_reals()[b];
        break;
      case data::ColumnKind::text: return column_.texts[a].view() < column_.texts[b].view();
      case data::ColumnKind::timestamp: return column_.as_integers()[a] < column_.as_integers()[b];
      case data::ColumnKind::duration: return column_.words[a] < column_.words[b];
      default: break;
    }
    return data::order(column_.value(a), column_.value(b)) < 0;
  }

 private:
  const data::Column& column_;
};

}  // namespace varpulis::ops
