// Stateless operators that add one value per row: expressions, and the position of a row in its list.
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/projection.h"
#include "ops/sql/column_adder.h"

namespace varpulis::ops {
namespace {

/// `.top` does not order booleans.
data::ColumnPtr with_booleans_as_numbers(data::ColumnPtr column) {
  if (column->kind != data::ColumnKind::boolean && column->kind != data::ColumnKind::dynamic) return column;
  data::ColumnBuilder numbers;
  for (std::size_t i = 0; i < column->rows; ++i) {
    const data::Value value = column->value(i);
    numbers.value(i, value.kind() == data::Kind::boolean ? data::Value::integer(value.is_true() ? 1 : 0) : value);
  }
  return numbers.finish(column->rows);
}

class SqlAttachSpec final : public ColumnAdderSpec, public std::enable_shared_from_this<SqlAttachSpec> {
 public:
  SqlAttachSpec(std::vector<std::string> names, const std::vector<OutputField>& fields, bool are_sort_keys)
      : ColumnAdderSpec(std::move(names)), fields_("SELECT", fields), are_sort_keys_(are_sort_keys) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<Attach>(shared_from_this());
  }
  [[nodiscard]] std::string describe() const override { return fmt::format("attach({})", fields_.describe()); }
  void collect_fields(catalog::FieldUse& use) const override { fields_.collect_fields(use); }
  [[nodiscard]] std::optional<catalog::CarriedField> carried(std::string_view field) const override {
    const std::optional<catalog::CarriedField> own = fields_.carried(field);
    return own && !are_sort_keys_ ? own : ColumnAdderSpec::carried(field);
  }

 private:
  class Attach final : public catalog::Operator {
   public:
    explicit Attach(std::shared_ptr<const SqlAttachSpec> spec) : spec_(std::move(spec)) {}
    void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
      const data::Rows dense = data::compact(rows);
      std::vector<data::ColumnPtr> columns = spec_->fields_.apply(dense, context)->columns;
      if (spec_->are_sort_keys_) std::ranges::transform(columns, columns.begin(), with_booleans_as_numbers);
      out.emit(spec_->with_columns(dense, columns));
    }

   private:
    std::shared_ptr<const SqlAttachSpec> spec_;
  };

  Projection fields_;
  bool are_sort_keys_;
};

class SqlNumberSpec final : public ColumnAdderSpec, public std::enable_shared_from_this<SqlNumberSpec> {
 public:
  using ColumnAdderSpec::ColumnAdderSpec;

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<Number>(shared_from_this());
  }
  [[nodiscard]] std::string describe() const override { return fmt::format("number({})", fields_added().front()); }
  void collect_fields(catalog::FieldUse&) const override {}

 private:
  class Number final : public catalog::Operator {
   public:
    explicit Number(std::shared_ptr<const SqlNumberSpec> spec) : spec_(std::move(spec)) {}
    void process(const data::Rows& rows, catalog::OperatorContext&, catalog::Emitter& out) override {
      data::ColumnBuilder numbers;
      for_each_list(rows, [&](std::size_t begin, std::size_t end) {
        for (std::size_t i = begin; i < end; ++i) numbers.integer(i, static_cast<std::int64_t>(i - begin + 1));
      });
      out.emit(spec_->with_columns(data::compact(rows), std::array{numbers.finish(rows.size())}));
    }

   private:
    std::shared_ptr<const SqlNumberSpec> spec_;
  };
};

catalog::OperatorSpecPtr bind_sql_attach(const catalog::BoundCall& call, Diagnostics& diagnostics) {
  const std::vector<OutputField> fields = output_fields(call.arguments, call.name, diagnostics);
  std::vector<std::string> names(fields.size());
  std::ranges::transform(fields, names.begin(), &OutputField::name);
  return std::make_shared<SqlAttachSpec>(std::move(names), fields, call.name == "sql.sort_keys");
}

catalog::OperatorSpecPtr bind_sql_number(const catalog::BoundCall& call, Diagnostics&) {
  return std::make_shared<SqlNumberSpec>(added_names(call));
}

}  // namespace

catalog::OperatorDescriptor sql_attach_operator() {
  return {.name = "sql.attach", .traits = {.open_arguments = true}, .bind = &bind_sql_attach};
}

catalog::OperatorDescriptor sql_sort_keys_operator() {
  return {.name = "sql.sort_keys", .traits = {.open_arguments = true}, .bind = &bind_sql_attach};
}

catalog::OperatorDescriptor sql_number_operator() {
  return {.name = "sql.number", .parameters = {added_names_parameter}, .bind = &bind_sql_number};
}

}  // namespace varpulis::ops
