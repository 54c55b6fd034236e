#include "expr/event_field.h"

#include "base/split.h"
#include "codec/json_value.h"
#include "data/text.h"
#include "expr/by_row.h"
#include "expr/code_writer.h"
#include "expr/node.h"

namespace varpulis::expr {
namespace {

/// Calls `visit(field, path)` for each field that can hold one of the names, in order of precedence. `path` is the
/// rest of the name, beginning with its dot.
template <typename Visit>
void for_each_holder(std::string_view names, Visit visit) {
  constexpr std::size_t none = std::string_view::npos;
  for (const std::string_view name : split_at(names, '\n')) {
    visit(name, std::string_view());
    const std::size_t first = name.find('.');
    if (first == none) continue;
    // As in the expression `a.b`.
    const std::size_t second = std::min(name.find('.', first + 1), name.size());
    std::string joined(name.substr(0, second));
    joined[first] = '_';
    visit(joined, name.substr(second));
    for (std::size_t dot = name.rfind('.'); dot != none && dot > 0; dot = name.rfind('.', dot - 1))
      visit(name.substr(0, dot), name.substr(dot));
  }
}

data::Value value_below(const data::Value& value, std::string_view path);

data::Value values_below(const data::Array& elements, std::string_view path) {
  data::Array found;
  bool has_null = false;
  for (const data::Value& element : elements) {
    data::Value value = value_below(element, path);
    if (value.kind() == data::Kind::array) found.insert(found.end(), value.as_array().begin(), value.as_array().end());
    else if (value.is_absent()) has_null = has_null || value.is_null();
    else found.push_back(std::move(value));
  }
  if (!found.empty()) return data::Value::array(std::move(found));
  return has_null ? data::Value::null() : data::Value();
}

/// The step `.[key=text]` continues only in a map whose member `key` is that string.
data::Value value_if_selected(const data::Value& map, std::string_view path) {
  const std::size_t equals = path.find('='), end = path.find(']');
  if (!path.starts_with(".[") || end == std::string_view::npos || equals > end) return {};
  const data::Value* const entry = map.as_map().find(path.substr(2, equals - 2));
  const std::string_view rest = path.substr(end + 1);
  if (entry == nullptr || entry->kind() != data::Kind::text || (!rest.empty() && rest[0] != '.')) return {};
  return entry->as_text() == path.substr(equals + 1, end - equals - 1) ? value_below(map, rest) : data::Value();
}

data::Value value_below(const data::Value& value, std::string_view path) {
  if (path.empty()) return value;
  if (value.kind() == data::Kind::text) return value_below(codec::json_object_in(value.as_text()), path);
  if (value.kind() == data::Kind::array) return values_below(value.as_array(), path);
  if (value.kind() != data::Kind::map) return {};
  // A key can contain dots.
  for (std::size_t end = 0; end < path.size();) {
    end = std::min(path.find('.', end + 1), path.size());
    const data::Value* const entry = value.as_map().find(path.substr(1, end - 1));
    if (entry == nullptr) continue;
    if (data::Value found = value_below(*entry, path.substr(end)); !found.is_missing()) return found;
  }
  return value_if_selected(value, path);
}

struct HolderColumn {
  std::size_t index;
  std::string_view path;
};

std::vector<HolderColumn> holder_columns(std::string_view names, const data::Batch& batch) {
  std::vector<HolderColumn> holders;
  for_each_holder(names, [&](std::string_view name, std::string_view path) {
    const std::size_t index = batch.schema->find(name);
    if (index == data::Schema::npos) return;
    const data::Column& column = *batch.columns[index];
    if (column.all_present() || column.present.any()) holders.push_back({index, path});
  });
  return holders;
}

data::Value first_held_value(const std::vector<HolderColumn>& holders, const data::Batch& batch, std::size_t row) {
  bool has_null = false;
  for (const HolderColumn& holder : holders) {
    data::Value value = value_below(batch.columns[holder.index]->value(row), holder.path);
    if (!value.is_absent()) return value;
    has_null = has_null || value.is_null();
  }
  return has_null ? data::Value::null() : data::Value();
}

class EventField final : public Node {
 public:
  explicit EventField(const std::vector<std::string>& names) {
    for (const std::string& name : names) {
      names_.append(name).append("\n");
      text_ += text_.empty() ? "event_field(" : ", ";
      data::append_json_text(text_, name);
    }
    text_ += ')';
  }

  Datum run(const Scope& scope) const override {
    const data::Batch& batch = *scope.rows.batch;
    const std::vector<HolderColumn> holders = holder_columns(names_, batch);
    if (holders.empty()) return data::Value();
    if (holders[0].path.empty()) {
      const data::ColumnPtr& first = scope.column(holders[0].index);
      if (holders.size() == 1 || first->complete()) return first;
    }
    return by_row(scope.size(), [&](std::size_t i) { return first_held_value(holders, batch, scope.rows.row(i)); });
  }
  catalog::NoValue why(const Scope&) const override {
    return {catalog::NoValueCause::missing_field, fmt::format("field `{}` is missing", split_at(names_, '\n')[0])};
  }
  data::Bitmap lacking(const Scope& scope, const data::Bitmap& missing) const override {
    return lacking_field(scope, missing);
  }
  void compile(CodeWriter& to, Register into) const override {
    const FieldReference reference{.name = std::string(FieldReference::first_of) + names_, .global = std::nullopt};
    to.append({.opcode = Opcode::field, .a = into, .b = to.field(reference)});
  }
  Structure structure() const override { return {.form = Structure::Form::call, .name = text_}; }
  Effort effort() const override { return Effort::costly; }
  void collect_fields(catalog::FieldUse& use) const override { collect_event_fields(names_, use); }
  void write(std::string& out) const override { out += text_; }

 private:
  std::string names_, text_;
};

}  // namespace

ExpressionPtr event_field(const std::vector<std::string>& names) { return std::make_shared<EventField>(names); }

data::Value event_field_value(std::string_view names, const data::Batch& batch, std::size_t row) {
  return first_held_value(holder_columns(names, batch), batch, row);
}

void collect_event_fields(std::string_view names, catalog::FieldUse& use) {
  for_each_holder(names, [&](std::string_view name, std::string_view) {
    if (!use.fields.contains(name)) use.fields.emplace(name);
  });
}

}  // namespace varpulis::expr
