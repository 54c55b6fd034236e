#include "server/alert_values/limit_value.h"

#include <algorithm>
#include <cmath>
#include <ranges>

#include <fmt/ranges.h>

#include "data/any_case.h"
#include "table/file_key.h"
#include "table/table.h"
#include "vpl/syntax_equal.h"

namespace varpulis::server::alert_values {
namespace {

data::Value limit_arithmetic(std::string_view op, const data::Value& left, const data::Value& right) {
  const std::optional<double> a = number_in(left), b = number_in(right);
  if (!a || !b) return {};
  if (op == "+") return data::Value::real(*a + *b);
  if (op == "-") return data::Value::real(*a - *b);
  if (op == "*") return data::Value::real(*a * *b);
  // Whether a division of integers has a fraction depends on the language.
  const bool is_whole = left.kind() == data::Kind::integer && right.kind() == data::Kind::integer;
  if (op != "/" || *b == 0 || (is_whole && std::fmod(*a, *b) != 0)) return {};
  return data::Value::real(*a / *b);
}

}  // namespace

data::Value literal_of(const vpl::Expression& expression) {
  const vpl::Expression::Node& node = expression.node;
  if (const auto* const whole = std::get_if<vpl::IntegerLiteral>(&node)) return data::Value::integer(whole->value);
  if (const auto* const real = std::get_if<vpl::FloatLiteral>(&node)) return data::Value::real(real->value);
  if (const auto* const text = std::get_if<vpl::TextLiteral>(&node)) return data::Value::text(text->value);
  if (const auto* const truth = std::get_if<vpl::BoolLiteral>(&node)) return data::Value::boolean(truth->value);
  return {};
}

data::Value LimitValues::of(const vpl::Expression& expression) const {
  const vpl::Expression& inner = as_measure(expression);
  if (data::Value literal = literal_of(inner); !literal.is_missing()) return literal;
  const std::vector<std::string_view> path = path_of(inner);
  if (data::Value known = path.empty() ? data::Value() : of_path(path); !known.is_missing()) return known;
  if (data::Value result = emitted(inner); !result.is_missing() || !path.empty()) return result;
  if (const auto* const member = std::get_if<vpl::Member>(&inner.node)) return of_lookup(*member);
  return of_operation(operation_of(inner));
}

data::Value LimitValues::emitted(const vpl::Expression& expression) const {
  if (alert_.results.empty()) return {};
  for (const vpl::Argument* const each : rule_.emitted) {
    if (!vpl::syntax_equal(as_measure(*each->value), expression)) continue;
    const std::vector<std::string_view> path = path_of(expression);
    if (each->name) return alert_.results.front().field(each->name->text);
    if (!path.empty()) return alert_.results.front().field(path.back());
  }
  return {};
}

std::string LimitValues::field_name(std::span<const std::string_view> path) const {
  const std::string name = fmt::format("{}", fmt::join(path, "."));
  return plan_.sql.tables.empty() ? name : data::any_case_name(name);
}

data::Value LimitValues::of_path(const std::vector<std::string_view>& path) const {
  const bool has_alias = path.size() > 1 && rule_.aliases.contains(path.front());
  const std::string name = field_name(std::span(path).subspan(has_alias ? 1 : 0));
  for (const FlatEvent& event : std::views::reverse(alert_.events)) {
    if (has_alias && !event.step.empty() && event.step != path.front()) continue;
    if (data::Value value = event.field(name); !value.is_missing()) return value;
  }
  if (const catalog::Globals::Entry* const global = plan_.globals.find(path.front())) {
    data::Value value = global->value;
    for (const std::string_view member : std::span(path).subspan(1)) {
      const data::Value* const found = value.kind() == data::Kind::map ? value.as_map().find(member) : nullptr;
      value = found == nullptr ? data::Value() : *found;
    }
    return value;
  }
  // `.emit()` passes every field on.
  return rule_.emitted.empty() && !alert_.results.empty() ? alert_.results.front().field(name) : data::Value();
}

/// Null if the table has no such row, so that `coalesce` can tell that from an unknown value.
data::Value LimitValues::of_lookup(const vpl::Member& member) const {
  const auto* const index = std::get_if<vpl::Index>(&member.object->node);
  const std::vector<std::string_view> name =
      index == nullptr ? std::vector<std::string_view>() : path_of(*index->object);
  if (name.size() != 1) return {};
  const auto declared = std::ranges::find(plan_.tables, name.front(), &plan::DeclaredTable::name);
  if (declared == plan_.tables.end() || !declared->file) return {};
  const data::Value given = of(*index->index);
  if (given.is_missing()) return {};
  const data::Value key = table::file_key(given);
  const table::Table& file = *declared->file;
  const std::uint32_t id = file.keys().find(std::span(&key, 1));
  if (id == table::Table::none) return data::Value::null();
  const data::Map row = file.fields(id, file.current(id));
  const data::Value* const found = row.find(member.name.text);
  return found == nullptr ? data::Value::null() : *found;
}

data::Value LimitValues::of_operation(const Operation& operation) const {
  data::Array values;
  values.reserve(operation.operands.size());
  for (const vpl::Expression* const operand : operation.operands) {
    data::Value value = of(*operand);
    if (value.is_missing() || (operation.name == "coalesce" && !value.is_null())) return value;
    values.push_back(std::move(value));
  }
  if (operation.name == "array") return data::Value::array(std::move(values));
  if (values.size() == 1 && operation.name == "-") return limit_arithmetic("-", data::Value::integer(0), values[0]);
  if (values.size() == 2 && operation.name == "decimal") return values[0];  // SQL removes rounding errors with it
  return values.size() == 2 ? limit_arithmetic(operation.name, values[0], values[1]) : data::Value();
}

}  // namespace varpulis::server::alert_values
