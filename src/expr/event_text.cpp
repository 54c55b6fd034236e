#include "expr/event_text.h"

#include "data/raw_line.h"
#include "data/text.h"
#include "expr/batch_budget.h"
#include "expr/code_writer.h"
#include "expr/limit_error.h"
#include "expr/node.h"

namespace varpulis::expr {
namespace {

void append_value_lines(std::string& out, const data::Value& value) {
  if (out.size() > data::computed_text_bytes_max + 1) return;
  if (value.kind() == data::Kind::array) {
    for (const data::Value& element : value.as_array()) append_value_lines(out, element);
  } else if (value.kind() == data::Kind::map) {
    for (const auto& entry : value.as_map().entries()) append_value_lines(out, entry.second);
  } else if (!value.is_absent()) {
    data::append_display(out, value);
    out += '\n';
  }
}

std::string_view raw_line_of(const data::Column* column, std::size_t row) {
  const bool has_line =
      column != nullptr && column->kind == data::ColumnKind::text && !column->is_missing(row) && !column->is_null(row);
  return has_line ? column->texts[row].view() : std::string_view();
}

/// Removes the value from `begin` on if the line contains it. Repeated text would let `a*b` match the line `b a`.
void drop_if_in_line(std::string& out, std::size_t begin, std::string_view line) {
  static constexpr std::size_t searched_bytes_max = 16U << 10U;  // the search can take quadratic time
  const std::string_view value = std::string_view(out).substr(begin, out.size() - begin - 1);
  if (line.substr(0, searched_bytes_max).find(value) != std::string_view::npos) out.resize(begin);
}

/// Looks up the columns of a batch once for all its rows.
class EventTextWriter {
 public:
  explicit EventTextWriter(const data::Batch& batch) : batch_(batch), raw_lines_(batch.find(data::raw_line_field)) {
    columns_.reserve(batch.columns.size());
    for (std::size_t i = 0; i < batch.columns.size(); ++i) {
      const std::string_view name = batch.schema->name(i);
      columns_.push_back(name.starts_with('#') || name.starts_with("prev(") ? nullptr : batch.columns[i].get());
    }
  }

  [[gnu::flatten]] void append(std::string& out, std::size_t row) const {
    const std::size_t before = out.size();
    const std::string_view line = raw_line_of(raw_lines_, row);
    if (!line.empty()) out.append(line) += '\n';
    batch_.for_each_field(row, [&](std::size_t index) {
      const data::Column* const column = columns_[index];
      if (column == nullptr || column->is_null(row) || out.size() > data::computed_text_bytes_max + 1) return;
      const std::size_t begin = out.size();
      if (column->kind == data::ColumnKind::text) out.append(column->texts[row].view()) += '\n';
      else append_value_lines(out, column->value(row));
      if (!line.empty()) drop_if_in_line(out, begin, line);
    });
    if (out.size() > before) out.pop_back();
  }

 private:
  const data::Batch& batch_;
  const data::Column* raw_lines_;
  std::vector<const data::Column*> columns_;  // null for internal ones
};

class EventText final : public Node {
 public:
  Datum run(const Scope& scope) const override {
    auto column = std::make_shared<data::Column>();
    auto arena = std::make_shared<data::TextArena>();
    column->kind = data::ColumnKind::text;
    column->rows = static_cast<std::uint32_t>(scope.size());
    column->texts.resize(scope.size());
    const EventTextWriter writer(*scope.rows.batch);
    std::string lines;
    for (std::size_t i = 0; i < scope.size(); ++i) {
      lines.clear();
      if (!BatchBudget::is_exhausted()) writer.append(lines, scope.rows.row(i));
      if (lines.size() > data::computed_text_bytes_max) {
        if (column->present.empty()) column->present.assign(scope.size(), true);
        column->present.reset(i);
        lines.clear();
      }
      BatchBudget::charge(lines.size());
      column->texts[i] = arena->add(lines);
    }
    column->owners.push_back(std::move(arena));
    return data::ColumnPtr(std::move(column));
  }
  catalog::NoValue why(const Scope&) const override { return limit_error(data::ValueLimit::text_bytes); }
  void compile(CodeWriter& to, Register into) const override {
    to.append({.opcode = Opcode::field, .a = into, .b = to.field(reference_)});
  }
  Structure structure() const override { return {.form = Structure::Form::field, .name = reference_.name}; }
  Effort effort() const override { return Effort::costly; }
  void collect_fields(catalog::FieldUse& use) const override { reference_.collect_fields(use); }
  void write(std::string& out) const override { out += "event_text()"; }

 private:
  FieldReference reference_{.name = std::string(FieldReference::all_values), .global = std::nullopt};
};

}  // namespace

ExpressionPtr event_text() { return std::make_shared<EventText>(); }

data::Value event_text_value(const data::Batch& batch, std::size_t row) {
  std::string lines;
  EventTextWriter(batch).append(lines, row);
  return lines.size() <= data::computed_text_bytes_max ? data::Value::text(lines) : data::Value();
}

}  // namespace varpulis::expr
