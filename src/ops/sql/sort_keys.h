#pragma once
// The keys of an ORDER BY, and SQL's order of their values.
#include <compare>

#include "catalog/operator.h"

namespace varpulis::ops {

class SortKeys {
 public:
  /// The arguments `nulls_first` and `nulls_last`, in the order in which they are written.
  explicit SortKeys(const catalog::BoundCall& call);
  [[nodiscard]] static std::vector<catalog::Parameter> parameters_with(std::vector<catalog::Parameter> others);

  [[nodiscard]] std::size_t size() const { return keys_.size(); }
  [[nodiscard]] std::vector<data::ColumnPtr> evaluate(const data::Rows& rows, catalog::OperatorContext& context) const;
  /// Replaces `to` with the keys of one row of evaluate().
  static void read(std::span<const data::ColumnPtr> columns, std::size_t row, data::Array& to);
  [[nodiscard]] std::weak_ordering order(std::span<const data::Value> a, std::span<const data::Value> b) const;

  [[nodiscard]] std::vector<std::string> describe() const;
  void collect_fields(catalog::FieldUse& use) const;

 private:
  struct Key {
    catalog::ExpressionPtr value;
    bool is_descending = false, has_nulls_first = false;
  };
  std::vector<Key> keys_;
};

}  // namespace varpulis::ops
