#pragma once
// A partition key stays with its row. Operators evaluate the expression of `.partition_by` for as long as the row has
// its fields. An operator that replaces these fields passes the value on in the hidden column `key_column`.
#include <vector>

#include "catalog/operator.h"

namespace varpulis::catalog {

/// In no row's order of fields, so outputs never have it. A pattern or trend fills it if it is read.
inline constexpr std::string_view key_column = match_partition;

/// In state keys, these follow a key that earlier releases did not apply, or evaluated for rows without its fields.
inline constexpr std::string_view pattern_key_mark = " (pattern key)";
inline constexpr std::string_view carried_key_mark = " (carried key)";
/// Follows the `per:` of a throttle that earlier releases combined with the partition key.
inline constexpr std::string_view overridden_key_mark = " (only key)";
/// Added to the state version of a window with a pattern's key. Lower versions have no table of keys for it.
inline constexpr std::uint32_t pattern_key_state_version = 4;

/// A key that an earlier operator has computed. Its text is that of the written key.
class InheritedKey final : public BoundExpression {
 public:
  struct Origin {
    bool is_of_pattern = false;
    bool is_hidden = false;  // read from `key_column`
    bool is_lost = false;    // the written key would have another value
  };
  InheritedKey(ExpressionPtr written, Origin origin) : written_(std::move(written)), origin_(origin) {}
  /// Null: `key` is a written key.
  [[nodiscard]] static const InheritedKey* of(const BoundExpression& key);

  [[nodiscard]] const ExpressionPtr& written() const { return written_; }
  [[nodiscard]] const Origin& origin() const { return origin_; }

  [[nodiscard]] data::ColumnPtr evaluate(const data::Rows& rows, EvaluationContext& context) const override;
  [[nodiscard]] NoValue explain(const data::Rows& rows, std::size_t i, EvaluationContext& context) const override;
  [[nodiscard]] std::span<const ExpressionPtr> elements() const override;
  void collect_fields(FieldUse& use) const override;
  [[nodiscard]] std::string text() const override { return written_->text(); }

 private:
  ExpressionPtr written_;
  Origin origin_;
};

[[nodiscard]] bool is_hidden_key(const BoundExpression& key);
[[nodiscard]] bool is_pattern_key(const BoundExpression& key);
[[nodiscard]] const BoundExpression& written_key(const BoundExpression& key);
/// The text of a key in OperatorSpec::state_key().
[[nodiscard]] std::string key_state_text(const BoundExpression& key);
/// The key of the results of a partitioned pattern or trend. `has_field`: they have its value as a field.
[[nodiscard]] PartitionKey key_of_results(const PatternDescription& pattern, bool has_field);

/// Implemented by specs whose operators replace the fields of a row.
class CarriesKey {
 public:
  /// The same operator, whose results have the key of their input rows in `key_column`. Null: it cannot.
  [[nodiscard]] virtual OperatorSpecPtr carrying(const ExpressionPtr& key) const = 0;

 protected:
  ~CarriesKey() = default;
};

/// Implemented by the spec of `.fork`.
class HasBranches {
 public:
  using Branches = std::vector<std::vector<BoundOperator>>;
  [[nodiscard]] virtual Branches branches() const = 0;
  [[nodiscard]] virtual OperatorSpecPtr with_branches(Branches branches) const = 0;

 protected:
  ~HasBranches() = default;
};

/// Passes rows on with their key in `key_column`.
[[nodiscard]] OperatorSpecPtr hold_key(ExpressionPtr key);

/// The key of each row, dense. Reports nothing, because the first operator that used the key has done so.
[[nodiscard]] data::ColumnPtr key_values(const BoundExpression& key, const data::Rows& rows,
                                         const EvaluationContext& context);
/// The batch with a column, dense, that is in no row's order of fields.
[[nodiscard]] data::BatchPtr with_hidden_column(const data::Batch& batch, std::string_view name,
                                                data::ColumnPtr values);
/// The batch with `keys`, one for each of its rows, in `key_column`.
[[nodiscard]] inline data::BatchPtr with_key_column(const data::Batch& batch, data::ColumnPtr keys) {
  return with_hidden_column(batch, key_column, std::move(keys));
}

// In OperatorSpec::carried(), `key_column` is the hidden key, and hidden_key_part(f) is its component f.
[[nodiscard]] std::string hidden_key_part(std::string_view field);
[[nodiscard]] inline bool is_of_hidden_key(std::string_view field) { return field.starts_with(key_column); }
/// OperatorSpec::carried() for such a field, of an operator that carries `key`. Null `key`: it carries none.
[[nodiscard]] std::optional<CarriedField> carried_key(const ExpressionPtr& key, std::string_view field);

}  // namespace varpulis::catalog
