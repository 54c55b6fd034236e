#include "sql/table_columns.h"

#include <set>

#include "sql/codes.h"
#include "sql/limits.h"
#include "sql/signatures.h"
#include "sql/vpl_nodes.h"

namespace varpulis::sql {
namespace {

/// Replaces the names in computed columns with the values of the columns.
class ColumnSubstitution {
 public:
  ColumnSubstitution(const TableDefinition& table, std::vector<NamedExpression>& values, Diagnostics& diagnostics)
      : table_(table), values_(values), diagnostics_(diagnostics) {}

  /// False after an error.
  bool run(std::size_t column) {
    column_ = column;
    Expression& value = values_[column].value;
    if (!substitute(value)) return false;
    return height_of(value) <= expression_height_max || fail_too_large();
  }

 private:
  bool substitute(Expression& part) {
    if (part.kind == Expression::Kind::column) return substitute_column(part);
    const bool is_clock = part.kind == Expression::Kind::call && part.operands.empty() &&
                          is_among(part.text, {"CURRENT_TIMESTAMP", "CURRENT_ROW_TIMESTAMP", "LOCALTIMESTAMP", "NOW"});
    if (is_clock) part = row_time_call(part.at);
    return std::ranges::all_of(part.operands, [this](Expression& each) { return substitute(each); });
  }

  bool substitute_column(Expression& part) {
    const Identifier name = part.path.front();
    const ColumnDefinition* const found = table_.find(name);
    const auto index = found == nullptr ? column_ : static_cast<std::size_t>(found - table_.columns.data());
    if (found == nullptr || (found->kind == ColumnDefinition::Kind::computed && index >= column_)) {
      diagnostics_.error(code::unknown_name, name.at, fmt::format("unknown column `{}`", name.text)).help =
          "a computed column can use the stored columns of its table, and earlier computed columns";
      return false;
    }
    Expression value = values_[index].value;
    if (part.path.size() > 1 && value.kind != Expression::Kind::column) {
      diagnostics_.error(code::invalid, part.at, fmt::format("column `{}` has no fields", name.text)).help =
          "declare it as ROW<...>";
      return false;
    }
    copied_nodes_ += node_count(value);
    if (copied_nodes_ > program_columns_max) return fail_too_large();
    value.path.insert(value.path.end(), part.path.begin() + 1, part.path.end());
    part = std::move(value);
    return true;
  }

  static std::size_t node_count(const Expression& value) {
    std::size_t count = 1 + value.text.size() / sizeof(Expression);
    for (const Expression& operand : value.operands) count += node_count(operand);
    return count;
  }

  static std::size_t height_of(const Expression& value) {
    std::size_t below = 0;
    for (const Expression& operand : value.operands) below = std::max(below, height_of(operand));
    return below + 1;
  }

  bool fail_too_large() {
    const Identifier& name = values_[column_].name;
    diagnostics_.error(code::too_large, name.at, fmt::format("the computed column `{}` is too large", name.text)).help =
        "compute it in a view";
    return false;
  }

  const TableDefinition& table_;
  std::vector<NamedExpression>& values_;
  Diagnostics& diagnostics_;
  std::size_t column_ = 0, copied_nodes_ = 0;
};

std::string decoded_type_name(const ColumnType& type) {
  const CastType* const cast = find_cast_type(type.name);
  if (cast == nullptr) return "any";
  if (cast->result == Type::string) return "str";
  if (cast->bits > 0) return "int";
  return cast->target == "double" ? "float" : "any";
}

void add_fields_read(const Expression& value, std::set<std::string>& fields) {
  if (value.kind == Expression::Kind::column) fields.insert(value.path.front().text);
  for (const Expression& operand : value.operands) add_fields_read(operand, fields);
}

}  // namespace

Expression field_reference(std::string name, SourceSpan at) {
  return {.kind = Expression::Kind::column, .at = at, .path = {{.text = std::move(name), .at = at, .is_quoted = true}}};
}

Expression row_time_call(SourceSpan at) { return {.kind = Expression::Kind::call, .at = at, .text = "PROCTIME"}; }

Expression cast_to_column_type(Expression value, const ColumnType& type) {
  if (find_cast_type(type.name) == nullptr || value.kind == Expression::Kind::null) return value;
  const SourceSpan at = value.at;
  std::vector<Expression> operands =
      nodes::list(std::move(value), Expression{.kind = Expression::Kind::string, .at = at, .text = type.name});
  if (is_among(type.name, {"DECIMAL", "NUMERIC"})) {
    operands.insert(operands.end(), type.arguments.begin(), type.arguments.end());
    if (type.arguments.empty()) operands.push_back({.kind = Expression::Kind::number, .at = at, .text = "10"});
  }
  return {.kind = Expression::Kind::call, .at = at, .text = "CAST", .operands = std::move(operands)};
}

std::vector<NamedExpression> column_values(const TableDefinition& table,
                                           const std::function<Expression(const ColumnDefinition&)>& stored,
                                           Diagnostics& diagnostics) {
  std::vector<NamedExpression> values;
  values.reserve(table.columns.size());
  for (const ColumnDefinition& column : table.columns) {
    const bool is_computed = column.kind == ColumnDefinition::Kind::computed;
    values.push_back({column.name, is_computed ? column.value : cast_to_column_type(stored(column), column.type)});
  }
  ColumnSubstitution substitution(table, values, diagnostics);
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (table.columns[i].kind == ColumnDefinition::Kind::computed && !substitution.run(i)) break;
  }
  return values;
}

vpl::EventDeclaration event_declaration(const TableDefinition& table, const std::vector<NamedExpression>& values) {
  vpl::EventDeclaration event;
  event.name = {table.name.text, table.name.at};
  std::set<std::string> fields;
  for (const NamedExpression& each : values) add_fields_read(each.value, fields);
  const auto declare = [&](const std::string& name, std::string type, SourceSpan at) {
    vpl::Type named{.node = vpl::NamedType{std::move(type)}, .at = at};
    event.fields.push_back({.name = {name, at}, .type = std::move(named), .at = at});
  };
  for (const ColumnDefinition& column : table.columns) {
    if (fields.erase(column.name.text) > 0) declare(column.name.text, decoded_type_name(column.type), column.name.at);
  }
  for (const std::string& metadata : fields) declare(metadata, "any", table.name.at);
  return event;
}

}  // namespace varpulis::sql
