#include "ops/sql/sort_keys.h"

#include "data/amount.h"
#include "data/compare.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {
namespace {

/// A total order: by kind, then by value. NaN follows the other numbers, and all maps are equivalent.
std::weak_ordering total_order(const data::Value& a, const data::Value& b) {
  if (const std::partial_ordering order = data::order(a, b); order != std::partial_ordering::unordered)
    return std::is_gt(order) <=> std::is_lt(order);
  if (a.is_number() && b.is_number()) return std::is_neq(data::order(a, a)) <=> std::is_neq(data::order(b, b));
  const auto rank = [](const data::Value& value) { return value.is_number() ? data::Kind::integer : value.kind(); };
  if (a.kind() != b.kind()) return rank(a) <=> rank(b);
  if (a.kind() != data::Kind::array) return a.is_true() <=> b.is_true();
  for (std::size_t i = 0; i < std::min(a.as_array().size(), b.as_array().size()); ++i) {
    if (const std::weak_ordering order = total_order(a.as_array()[i], b.as_array()[i]); std::is_neq(order))
      return order;
  }
  return a.as_array().size() <=> b.as_array().size();
}

}  // namespace

SortKeys::SortKeys(const catalog::BoundCall& call) {
  for (const catalog::BoundArgument& argument : call.arguments) {
    if (argument.name.starts_with("nulls_"))
      keys_.push_back({argument.expression, argument.descending, argument.name == "nulls_first"});
  }
}

std::vector<catalog::Parameter> SortKeys::parameters_with(std::vector<catalog::Parameter> others) {
  for (const std::string_view name : {"nulls_first", "nulls_last"})
    others.push_back({.name = name, .required = false, .repeated = true, .named = true});
  return others;
}

std::vector<data::ColumnPtr> SortKeys::evaluate(const data::Rows& rows, catalog::OperatorContext& context) const {
  std::vector<data::ColumnPtr> columns;
  columns.reserve(keys_.size());
  for (const Key& key : keys_) columns.push_back(data::for_comparison(ops::evaluate(*key.value, rows, context)));
  return columns;
}

void SortKeys::read(std::span<const data::ColumnPtr> columns, std::size_t row, data::Array& to) {
  to.clear();
  for (const data::ColumnPtr& column : columns)
    to.push_back(column->is_absent(row) ? data::Value::null() : column->value(row));
}

std::weak_ordering SortKeys::order(std::span<const data::Value> a, std::span<const data::Value> b) const {
  for (std::size_t k = 0; k < keys_.size(); ++k) {
    if (a[k].is_absent() != b[k].is_absent())
      return a[k].is_absent() == keys_[k].has_nulls_first ? std::weak_ordering::less : std::weak_ordering::greater;
    const std::weak_ordering order = keys_[k].is_descending ? total_order(b[k], a[k]) : total_order(a[k], b[k]);
    if (std::is_neq(order)) return order;
  }
  return std::weak_ordering::equivalent;
}

std::vector<std::string> SortKeys::describe() const {
  std::vector<std::string> parts;
  parts.reserve(keys_.size());
  for (const Key& key : keys_)
    parts.push_back(key.value->text() + (key.is_descending ? " desc" : "") +
                    (key.has_nulls_first ? " nulls first" : ""));
  return parts;
}

void SortKeys::collect_fields(catalog::FieldUse& use) const {
  for (const Key& key : keys_) key.value->collect_fields(use);
}

}  // namespace varpulis::ops
