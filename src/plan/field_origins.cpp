#include "plan/field_origins.h"

#include <algorithm>

#include "catalog/key_fields.h"
#include "catalog/key_use.h"
#include "catalog/table.h"
#include "data/any_case.h"
#include "expr/sql_structure.h"

namespace varpulis::plan {
namespace {

// These bound the work in long chains and nested merges.
constexpr std::size_t field_origins_max = 64, traced_expressions_max = 1024;

bool is_supplied_by_engine(std::string_view field) {
  return data::name_matches(field, "timestamp") || field.starts_with('#') || field.starts_with(catalog::qualified_mark);
}

bool may_compute_field(const catalog::OperatorSpec& spec, const std::string& field) {
  if (spec.lineage().begins || spec.pattern()) return true;
  if ((field == "window_start" || field == "window_end") && spec.describe().find("window") != std::string::npos)
    return true;
  return std::ranges::count(spec.fields_added(), field) > 0;
}

/// Moves `rows` before the last operator that they have passed. Null: there is none.
const catalog::OperatorSpec* step_back(RowsAt& rows, catalog::OperatorSpecPtr& owner) {
  if (!rows.inner.empty()) {
    owner = std::move(rows.inner.back());
    rows.inner.pop_back();
    return owner.get();
  }
  if (!rows.type.empty() || rows.op == 0) return nullptr;
  --rows.op;
  return rows.stage->operators[rows.op].spec.get();
}

KeySource::Conversion conversion_by(const expr::Structure& call) {
  const std::string& function = call.name;
  if (function == "cast" && call.operands.size() > 1) {
    const std::string type = call.operands[1]->text();
    if (type == "\"varchar\"" && call.operands.size() == 2) return KeySource::Conversion::to_string;
    if (type == "\"int\"") return KeySource::Conversion::to_int;
  }
  if (call.operands.size() != 1) return KeySource::Conversion::none;
  if (function == "to_string" || function == "str") return KeySource::Conversion::to_string;
  if (function == "to_int" || function == "int" || function == "try_int") return KeySource::Conversion::to_int;
  return KeySource::Conversion::none;
}

/// The value that is being traced, as some rows have it.
struct TracedValue {
  KeySource source;
  bool has_alias = false;  // the field names the event itself, and the first member is a field

  [[nodiscard]] const std::string& field() const { return has_alias ? source.members.front() : source.input.field; }
  /// The same value if the field before the dot is an alias.
  [[nodiscard]] TracedValue after_alias() const {
    TracedValue rest{.source = source};
    rest.source.input.field = source.members.front();
    rest.source.members.erase(rest.source.members.begin());
    return rest;
  }
  [[nodiscard]] TracedValue without_alias() const { return has_alias ? after_alias() : *this; }
  [[nodiscard]] TracedValue named(std::string name) const {
    TracedValue renamed = without_alias();
    renamed.source.input.field = std::move(name);
    return renamed;
  }
};

}  // namespace

class FieldOrigins::Tracer {
 public:
  /// Without `follows_results`, the trace ends at the first operator that may compute the field.
  Tracer(const FieldOrigins& origins, bool follows_results) : origins_(origins), follows_results_(follows_results) {}

  void field(RowsAt rows, TracedValue value) {
    if (!follows_results_ && !found.is_complete) return;
    catalog::OperatorSpecPtr owner;
    while (const catalog::OperatorSpec* const spec = step_back(rows, owner)) {
      const std::optional<catalog::CarriedField> carried = spec->carried(value.field());
      if (!carried || carried->name.empty() || carried->name.starts_with(catalog::qualified_mark) ||
          may_compute_field(*spec, value.field()))
        return follows_results_ ? result(*spec, std::move(rows), value) : lose();
      if (!spec->passes_event() || carried->name != value.field()) value = value.named(carried->name);
    }
    if (!rows.type.empty()) return input(rows, value.without_alias());
    for (const Input& each : rows.stage->inputs) {
      if (each.type.empty()) lose();
      else input({.stage = rows.stage, .type = each.type}, value.without_alias());
    }
  }

  /// `source` says what happens to the value of the expression afterwards.
  void expression(const RowsAt& rows, const catalog::ExpressionPtr& traced, KeySource source) {
    using Form = expr::Structure::Form;
    ++expressions_;
    const expr::Structure part = expr::structure_of(traced);
    if (expressions_ > traced_expressions_max || part.form == Form::variable || part.read_as_time) return lose();
    if (part.form == Form::call) return call(rows, part, std::move(source));
    if (const expr::Structure sql = expr::sql_structure_of(traced); sql.form == Form::call)
      return call(rows, sql, std::move(source));
    if (part.form == Form::member && !part.operands.empty()) {
      source.members.insert(source.members.begin(), part.name.substr(part.name.find('.') + 1));
      return expression(rows, part.operands.front(), std::move(source));
    }
    if (!traced->elements().empty()) return list(rows, traced->elements(), source);
    // SQL wraps its values in nodes that only the text sees through.
    source.input.field = catalog::field_named_by(*traced);
    if (!source.input.field.empty() && source.input.field.find('.') == std::string::npos)
      return field(rows, {.source = std::move(source)});
    qualified(rows, *traced, {.source = std::move(source), .has_alias = !part.event_fields.empty()});
  }

  KeyTrace found;

 private:
  void lose() { found.is_complete = false; }

  /// `a.b`, or a field with a dot in its name.
  void qualified(const RowsAt& rows, const catalog::BoundExpression& traced, TracedValue value) {
    const catalog::Dependence reads = traced.dependence();
    if (reads.members.empty() && !value.source.input.field.empty()) return field(rows, std::move(value));
    if (reads.members.size() != 1) return lose();
    const auto& [alias, name] = reads.members.front();
    const std::string text = traced.text();
    if (text != fmt::format("{}.{}", alias, name) && text != fmt::format("{}?.{}", alias, name)) return lose();
    value.source.input.field = alias;
    value.source.members.insert(value.source.members.begin(), name);
    field(rows, std::move(value));
  }

  void list(const RowsAt& rows, std::span<const catalog::ExpressionPtr> elements, const KeySource& whole) {
    if (!whole.members.empty() || whole.conversion != KeySource::Conversion::none) return lose();
    for (std::size_t i = 0; i < elements.size(); ++i)
      expression(rows, elements[i], {.part = fmt::format("{}[{}]", whole.part, i)});
  }

  void call(const RowsAt& rows, const expr::Structure& part, KeySource source) {
    if (part.name == "coalesce") {
      for (const catalog::ExpressionPtr& operand : part.operands) expression(rows, operand, source);
      return;
    }
    const KeySource::Conversion conversion = conversion_by(part);
    if (conversion == KeySource::Conversion::none || !source.members.empty()) return lose();
    if (source.conversion == KeySource::Conversion::none) source.conversion = conversion;  // the last one decides
    expression(rows, part.operands.front(), std::move(source));
  }

  /// A field that `spec` makes of `rows`.
  void result(const catalog::OperatorSpec& spec, RowsAt rows, const TracedValue& value) {
    const catalog::KeyUse use = catalog::key_use_of(spec);
    if (use.pattern && of_step(*use.pattern, *rows.stage, value)) return;
    if (!use.sources.empty()) return of_join(use.sources, *rows.stage, value);
    rows.inner.insert(rows.inner.end(), use.before.begin(), use.before.end());
    bool is_defined = false;
    for (const auto& [name, definition] : use.fields) {
      if (name != value.field()) continue;
      is_defined = true;
      expression(rows, definition, value.without_alias().source);
    }
    if (is_defined) return;
    const std::optional<catalog::CarriedField> key = spec.carried(value.field());
    if (!key || key->name.empty() || !spec.lineage().begins) return lose();
    field(std::move(rows), value.named(key->name));
  }

  /// `alias.field` or `alias_field` of a match.
  bool of_step(const catalog::PatternDescription& pattern, const Stage& stage, const TracedValue& value) {
    const std::string& name = value.source.input.field;
    bool is_found = false;
    for (const catalog::PatternStep& step : pattern.steps) {
      const bool is_named = name == step.alias || (step.is_named_by_type && name == step.type);
      if (is_named && !value.source.members.empty()) {
        field(rows_of_step(stage, step), value.after_alias());
        is_found = true;
      } else if (!step.alias.empty() && !value.has_alias && name.starts_with(step.alias + "_")) {
        field(rows_of_step(stage, step), value.named(name.substr(step.alias.size() + 1)));
        is_found = true;
      }
    }
    return is_found;
  }

  void of_join(std::span<const catalog::JoinSource> sources, const Stage& stage, const TracedValue& value) {
    for (const catalog::JoinSource& source : sources) {
      if (!value.source.members.empty() && std::ranges::count(source.prefixes, value.source.input.field) > 0)
        return field({.stage = &stage, .type = source.type}, value.after_alias());
    }
    // A bare name is a field of the first source that has it.
    field({.stage = &stage, .type = sources.front().type}, value.without_alias());
    lose();
  }

  void input(const RowsAt& rows, const TracedValue& value) {
    const auto stream = origins_.streams_.find(rows.type);
    const bool is_stream = stream != origins_.streams_.end() && stream->second != rows.stage;
    const bool is_generated = origins_.generated_.contains(rows.type) || origins_.producers_.contains(rows.type);
    const bool is_hidden = is_supplied_by_engine(value.field());
    ++inputs_;
    if (inputs_ > field_origins_max) return lose();
    if (is_generated) {
      lose();
      auto [producer, end] = origins_.producers_.equal_range(rows.type);
      for (; follows_results_ && producer != end; ++producer) field(producer->second, value);
      return;
    }
    if (is_hidden && (!is_stream || !follows_results_)) return lose();
    if (!is_hidden) {
      found.sources.push_back(value.source);
      found.sources.back().input = {.type = rows.type, .field = value.field(), .is_stream = is_stream};
    }
    if (is_stream) field({.stage = stream->second, .op = stream->second->operators.size()}, value);
  }

  const FieldOrigins& origins_;
  bool follows_results_;
  std::size_t inputs_ = 0, expressions_ = 0;
};

std::string KeySource::path() const {
  std::string text = input.field;
  for (const std::string& member : members) (text += '.') += data::unmarked(member);
  return text;
}

FieldOrigins::FieldOrigins(const Plan& plan) {
  for (const Stage& stage : plan.stages) {
    streams_.emplace(stage.name, &stage);
    for (const std::string& route : stage.routes) generated_.emplace(route);
    if (stage.settings.event_time) generated_.emplace(stage.settings.event_time->late_to);
    if (stage.is_table)
      producers_.emplace(catalog::changes_type(stage.name), RowsAt{.stage = &stage, .op = stage.operators.size()});
    for (std::size_t op = 0; !stage.routes.empty() && op < stage.operators.size(); ++op) {
      const std::optional<catalog::EmittedEvents> emitted = stage.operators[op].spec->emitted();
      if (emitted && std::ranges::count(stage.routes, emitted->type) > 0)
        producers_.emplace(emitted->type, RowsAt{.stage = &stage, .op = op + 1});
    }
  }
  for (const Timer& timer : plan.timers) generated_.emplace(timer.type);
}

std::vector<InputField> FieldOrigins::of(const RowsAt& rows, const std::vector<std::string>& fields) const {
  Tracer tracer(*this, false);
  for (const std::string& field : fields) tracer.field(rows, {.source = {.input = {.field = field}}});
  std::vector<InputField> found(tracer.found.is_complete ? tracer.found.sources.size() : 0);
  for (std::size_t i = 0; i < found.size(); ++i) found[i] = std::move(tracer.found.sources[i].input);
  return found;
}

KeyTrace FieldOrigins::of_key(const RowsAt& rows, const catalog::ExpressionPtr& key) const {
  Tracer tracer(*this, true);
  tracer.expression(rows, key, {});
  return std::move(tracer.found);
}

}  // namespace varpulis::plan
