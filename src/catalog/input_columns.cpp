#include "catalog/input_columns.h"

#include <numeric>
#include <ranges>

#include <fmt/ranges.h>

#include "data/any_case.h"
#include "data/column_builder.h"
#include "data/text.h"

namespace varpulis::catalog {
namespace {

/// Makes each shape list only the fields that its rows have, so that values added to a column stay hidden.
void narrow_shapes(const data::Batch& from, data::Batch& to) {
  std::map<data::Shape, std::uint32_t> numbers;
  to.shapes.clear();
  to.shape_of_row.resize(from.rows);
  data::Shape shape;
  for (std::uint32_t row = 0; row < from.rows; ++row) {
    shape.clear();
    from.for_each_field(row, [&](std::size_t column) { shape.push_back(static_cast<std::uint32_t>(column)); });
    const auto [known, is_new] = numbers.try_emplace(shape, static_cast<std::uint32_t>(to.shapes.size()));
    if (is_new) to.shapes.push_back(shape);
    to.shape_of_row[row] = known->second;
  }
}

/// An envelope has its `timestamp` outside the fields. Expressions find it only in that spelling.
data::ColumnPtr or_event_time(const data::ColumnPtr& column, const data::Rows& rows) {
  if (column && column->all_present()) return column;
  data::ColumnBuilder filled;
  for (std::uint32_t row = 0; row < rows.batch->rows; ++row)
    filled.value(
        row, column && !column->is_missing(row) ? column->value(row) : data::Value::timestamp({rows.keys->time[row]}));
  return filled.finish(rows.batch->rows);
}

void report_ambiguous_column(const data::Rows& rows, const std::string& field, Effects& effects) {
  const data::Batch& batch = *rows.batch;
  const std::string_view name = data::unmarked(field);
  const std::vector<std::size_t> matches = data::matching_columns(*batch.schema, field);
  for (std::size_t i = 0; matches.size() > 1 && i < rows.size(); ++i) {
    const auto is_present = [&](std::size_t column) { return !batch.columns[column]->is_missing(rows.row(i)); };
    const auto text = [&](std::size_t column) { return data::display(batch.columns[column]->value(rows.row(i))); };
    const auto used = std::ranges::find_if(matches, is_present);
    if (used == matches.end() || batch.schema->name(*used) == name) continue;
    // An equal value may be the hidden column of an earlier stream.
    const auto other = std::find_if(
        used + 1, matches.end(), [&](std::size_t column) { return is_present(column) && text(column) != text(*used); });
    if (other == matches.end()) continue;
    effects.warn_once(rows, i, fmt::format("ambiguous column: {}", name),
                      fmt::format("column `{0}` is ambiguous: an event has both `{1}` and `{2}`, and `{1}` is used. "
                                  "Hint: write the exact name, such as \"{2}\"",
                                  name, batch.schema->name(*used), batch.schema->name(*other)));
    return;
  }
}

class ColumnAliases final : public Operator {
 public:
  explicit ColumnAliases(InputColumns columns) : columns_(std::move(columns)) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    Aliases aliases;
    for (const auto& [name, field] : columns_) {
      data::ColumnPtr column = data::resolve_column(*rows.batch, field);
      if (name != "timestamp" && data::name_matches(field, "timestamp")) column = or_event_time(column, rows);
      if (!column || column.get() == rows.batch->find(name)) continue;
      report_ambiguous_column(rows, field, context.effects);
      aliases.emplace_back(name, std::move(column));
    }
    data::Rows result = rows;
    if (!aliases.empty()) result.batch = with_aliases(*rows.batch, aliases);
    out.emit(std::move(result));
  }

 private:
  using Aliases = std::vector<std::pair<std::string_view, data::ColumnPtr>>;

  data::BatchPtr with_aliases(const data::Batch& input, const Aliases& aliases) {
    auto batch = std::make_shared<data::Batch>(input);
    std::vector<std::string> names = input.schema->names();
    for (const auto& [name, column] : aliases) {
      if (const std::size_t own = input.schema->find(name); own != data::Schema::npos) {
        batch->columns[own] = column;
      } else {
        names.emplace_back(name);
        batch->columns.push_back(column);
      }
    }
    if (names.size() < input.columns.size() + aliases.size()) {
      narrow_shapes(input, *batch);
    } else if (input.shapes.empty()) {
      data::Shape& visible = batch->shapes.emplace_back(input.columns.size());
      std::iota(visible.begin(), visible.end(), 0U);
    }
    if (!schema_ || schema_->names() != names) schema_ = std::make_shared<const data::Schema>(std::move(names));
    batch->schema = schema_;
    return batch;
  }

  InputColumns columns_;
  data::SchemaPtr schema_;  // reused, because later operators cache by its address
};

class InputColumnsSpec final : public OperatorSpec {
 public:
  explicit InputColumnsSpec(InputColumns columns) : columns_(std::move(columns)) {}

  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<ColumnAliases>(columns_); }
  [[nodiscard]] std::string describe() const override {
    return fmt::format("{}({})", input_columns_name, fmt::join(std::views::keys(columns_), ", "));
  }
  void collect_fields(FieldUse& use) const override {
    for (const auto& [name, field] : columns_) use.fields.insert(field);
  }
  [[nodiscard]] StateScope state_scope() const override { return {.rows = StateScope::Rows::none}; }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    const auto found = columns_.find(field);
    return OperatorSpec::carried(found == columns_.end() ? field : found->second);
  }

 private:
  InputColumns columns_;
};

}  // namespace

OperatorSpecPtr input_columns(InputColumns columns) { return std::make_shared<InputColumnsSpec>(std::move(columns)); }

}  // namespace varpulis::catalog
