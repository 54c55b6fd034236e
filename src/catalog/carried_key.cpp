#include "catalog/carried_key.h"

#include <numeric>

#include "catalog/key_fields.h"
#include "data/column_builder.h"

namespace varpulis::catalog {
namespace {

class HoldKey final : public Operator {
 public:
  explicit HoldKey(ExpressionPtr key) : key_(std::move(key)) {}
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    data::Rows dense = compact(rows);
    dense.batch = with_key_column(*dense.batch, key_values(*key_, dense, context.evaluation));
    out.emit(std::move(dense));
  }

 private:
  ExpressionPtr key_;
};

class HoldKeySpec final : public OperatorSpec {
 public:
  explicit HoldKeySpec(ExpressionPtr key) : key_(std::move(key)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<HoldKey>(key_); }
  [[nodiscard]] std::string describe() const override { return fmt::format("partition_by({})", key_->text()); }
  void collect_fields(FieldUse& use) const override { key_->collect_fields(use); }
  [[nodiscard]] FieldUse fields_read(FieldUse of_output) const override {
    of_output.fields.erase(std::string(key_column));
    collect_fields(of_output);
    return of_output;
  }
  [[nodiscard]] StateScope state_scope() const override { return StateScope::nothing(); }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    return is_of_hidden_key(field) ? carried_key(key_, field) : OperatorSpec::carried(field);
  }

 private:
  ExpressionPtr key_;
};

}  // namespace

const InheritedKey* InheritedKey::of(const BoundExpression& key) { return dynamic_cast<const InheritedKey*>(&key); }

data::ColumnPtr InheritedKey::evaluate(const data::Rows& rows, EvaluationContext& context) const {
  if (!origin_.is_hidden) return written_->evaluate(rows, context);
  const std::size_t column = rows.batch->schema->find(key_column);
  if (column == data::Schema::npos) return data::repeat(data::Value(), rows.size());
  return gather(rows.batch->columns[column], rows.selection);
}

NoValue InheritedKey::explain(const data::Rows& rows, std::size_t i, EvaluationContext& context) const {
  if (!origin_.is_hidden) return written_->explain(rows, i, context);
  return {.cause = NoValueCause::missing_field, .text = fmt::format("the key `{}` is missing", text())};
}

std::span<const ExpressionPtr> InheritedKey::elements() const {
  return origin_.is_hidden ? std::span<const ExpressionPtr>() : written_->elements();
}

void InheritedKey::collect_fields(FieldUse& use) const {
  if (origin_.is_hidden) use.fields.emplace(key_column);
  else written_->collect_fields(use);
}

bool is_hidden_key(const BoundExpression& key) {
  const InheritedKey* const inherited = InheritedKey::of(key);
  return inherited != nullptr && inherited->origin().is_hidden;
}

bool is_pattern_key(const BoundExpression& key) {
  const InheritedKey* const inherited = InheritedKey::of(key);
  return inherited != nullptr && inherited->origin().is_of_pattern;
}

const BoundExpression& written_key(const BoundExpression& key) {
  const InheritedKey* const inherited = InheritedKey::of(key);
  return *(inherited == nullptr ? &key : &*inherited->written());
}

std::string key_state_text(const BoundExpression& key) {
  std::string text = key.text();
  if (const InheritedKey* const inherited = InheritedKey::of(key)) {
    if (inherited->origin().is_of_pattern) text += pattern_key_mark;
    else if (inherited->origin().is_lost) text += carried_key_mark;
  }
  return text;
}

PartitionKey key_of_results(const PatternDescription& pattern, bool has_field) {
  const InheritedKey::Origin origin{.is_of_pattern = true, .is_hidden = !has_field};
  return {.key = std::make_shared<InheritedKey>(pattern.partition, origin), .field = pattern.partition_field};
}

OperatorSpecPtr hold_key(ExpressionPtr key) { return std::make_shared<HoldKeySpec>(std::move(key)); }

data::ColumnPtr key_values(const BoundExpression& key, const data::Rows& rows, const EvaluationContext& context) {
  EvaluationContext quiet = context.quiet();
  if (key.elements().empty()) return key.evaluate(rows, quiet);
  std::vector<data::ColumnPtr> parts;
  for (const ExpressionPtr& part : key.elements()) parts.push_back(part->evaluate(rows, quiet));
  return composite_keys(parts, rows.size());
}

data::BatchPtr with_hidden_column(const data::Batch& batch, std::string_view name, data::ColumnPtr values) {
  auto result = std::make_shared<data::Batch>(batch);
  if (result->shapes.empty()) {
    data::Shape& visible = result->shapes.emplace_back(batch.columns.size());
    std::iota(visible.begin(), visible.end(), 0U);
  }
  if (const std::size_t column = batch.schema->find(name); column != data::Schema::npos) {
    result->columns[column] = std::move(values);
    for (data::Shape& shape : result->shapes) std::erase(shape, column);
    return result;
  }
  std::vector<std::string> names = batch.schema->names();
  names.emplace_back(name);
  result->schema = std::make_shared<const data::Schema>(std::move(names));
  result->columns.push_back(std::move(values));
  return result;
}

std::string hidden_key_part(std::string_view field) { return fmt::format("{} {}", key_column, field); }

std::optional<CarriedField> carried_key(const ExpressionPtr& key, std::string_view field) {
  if (!key) return std::nullopt;
  std::string name(field);
  if (!is_hidden_key(*key)) name = field == key_column ? traceable_field(*key) : name.substr(key_column.size() + 1);
  if (name.empty()) return std::nullopt;
  return CarriedField{.name = std::move(name), .instead = {}};
}

}  // namespace varpulis::catalog
