#include "server/alert_values/rule_outline.h"

#include <algorithm>
#include <array>
#include <ranges>

#include "codec/json_value.h"
#include "data/any_case.h"
#include "data/text.h"
#include "expr/build.h"
#include "server/alert_values/limit_value.h"

namespace varpulis::server::alert_values {
namespace {

bool is_same_key(const data::Value& a, const data::Value& b) {
  if (a.is_absent() || b.is_absent()) return a.is_absent() && b.is_absent();
  if (a.is_number() && b.is_number() && a.kind() != b.kind()) return a.as_double() == b.as_double();
  return data::display(a) == data::display(b);
}

struct Ordering {
  std::string_view name, swapped, negated;
};
constexpr std::array<Ordering, 4> orderings{{{"<", ">", ">="}, {"<=", ">=", ">"}, {">", "<", "<="}, {">=", "<=", "<"}}};

/// Null: the operator is no ordering.
const Ordering* ordering_of(std::string_view name) {
  const auto found = std::ranges::find(orderings, name, &Ordering::name);
  return found == orderings.end() ? nullptr : &*found;
}

void add_and_operands(const vpl::Expression& condition, std::vector<Operation>& to) {
  Operation operation = operation_of(unwrapped(condition));
  if (operation.name != "and") return to.push_back(std::move(operation));
  for (const vpl::Expression* const operand : operation.operands) add_and_operands(*operand, to);
}

struct TracedField {
  std::string type, field;
  bool is_converted = false;
};

/// The input fields of a key, in the order of its parts.
struct KeyFields {
  std::vector<TracedField> fields;
  bool is_plain = true;  // the key consists of their values, and of nothing else
  bool is_lost = false;  // some part does not come from the input
};

class Outliner {
 public:
  Outliner(const engine::Compilation& program, std::vector<StreamClauses> streams, const AlertFacts& alert)
      : program_(program), plan_(*program.plan), origins_(plan_), streams_(std::move(streams)), alert_(alert) {}

  RuleOutline run() {
    add_selections();
    for (const StreamClauses& stream : streams_) {
      catalog::FieldUse use;
      for (const catalog::BoundOperator& op : stream.stage->operators) op.spec->collect_fields(use);
      for (const std::string& field : use.fields) outline_.fields_read.insert(field_name(field));
      for (const Clause& condition : stream.conditions) add_condition(stream, condition);
    }
    for (const plan::Stage& stage : plan_.stages) outline_.streams.insert(stage.name);
    for (const auto& [where, value] : constants_) {
      const auto selection = std::ranges::find(outline_.selections, where.first, &Selection::type);
      if (selection == outline_.selections.end() || value.is_missing()) continue;
      if (selection->values.find(where.second) == nullptr) selection->values.set(where.second, value);
    }
    return std::move(outline_);
  }

 private:
  [[nodiscard]] std::string field_name(std::string_view name) const {
    return plan_.sql.tables.empty() ? std::string(name) : data::any_case_name(data::unmarked(name));
  }
  [[nodiscard]] std::string type_name(const std::string& type) const {
    const auto table = std::ranges::find(plan_.sql.tables, type, &sema::SqlTable::type);
    return table != plan_.sql.tables.end() && table->any_case ? data::any_case_name(type) : type;
  }

  /// Empty unless the expression is a field whose values come from the input.
  [[nodiscard]] std::vector<TracedField> trace(const StreamClauses& stream, const plan::RowsAt& rows,
                                               const vpl::Expression& expression) const {
    std::vector<std::string_view> path = path_of(expression);
    if (path.empty() || plan_.globals.find(path.front()) != nullptr) return {};
    const auto alias = path.size() > 1 ? stream.aliases.find(path.front()) : stream.aliases.end();
    if (alias != stream.aliases.end()) path.erase(path.begin());
    const plan::KeyTrace traced =
        origins_.of_key(alias == stream.aliases.end() ? rows : alias->second, expr::field(std::string(path.front())));
    std::vector<TracedField> fields;
    for (const plan::KeySource& source : traced.sources) {
      if (!traced.is_complete || source.input.is_stream) continue;
      std::string name = source.path();
      for (const std::string_view member : std::span(path).subspan(1)) (name += '.') += member;
      fields.push_back(
          {type_name(source.input.type), field_name(name), source.conversion != plan::KeySource::Conversion::none});
    }
    return fields;
  }

  void add_key_part(const StreamClauses& stream, const Clause& part, KeyFields& key) const {
    const Operation list = operation_of(unwrapped(*part.expression));
    for (const vpl::Expression* const element : list.name == "array" ? list.operands : Expressions{part.expression}) {
      Expressions paths;
      add_paths(*element, paths);
      key.is_plain = key.is_plain && !path_of(*element).empty();
      for (const vpl::Expression* const path : paths) {
        const std::vector<TracedField> fields = trace(stream, part.rows, *path);
        key.is_plain = key.is_plain && !fields.empty() && std::ranges::none_of(fields, &TracedField::is_converted);
        key.is_lost = key.is_lost || (fields.empty() && plan_.globals.find(path_of(*path).front()) == nullptr);
        key.fields.insert(key.fields.end(), fields.begin(), fields.end());
      }
    }
  }

  [[nodiscard]] KeyFields key_of(const StreamClauses& stream, const std::vector<Clause>& parts) const {
    KeyFields key;
    for (const Clause& part : parts) add_key_part(stream, part, key);
    return key;
  }

  /// What a rule without a key correlates its steps by, or else looks up.
  [[nodiscard]] std::vector<Clause> implied_key(const StreamClauses& stream) const {
    std::vector<Clause> correlated, looked_up = stream.lookup_keys;
    for (const Clause& condition : stream.conditions) {
      Expressions keys;
      add_lookup_keys(*condition.expression, keys);
      for (const vpl::Expression* const key : keys) looked_up.push_back({key, condition.rows});
      std::vector<Operation> conjuncts;
      add_and_operands(*condition.expression, conjuncts);
      for (const Operation& each : conjuncts) {
        if (each.name != "==" || condition.alias.empty()) continue;
        const auto is_field = [&](const auto* side) { return !trace(stream, condition.rows, *side).empty(); };
        const auto has_alias = [](const auto* side) { return path_of(*side).size() > 1; };
        if (!std::ranges::all_of(each.operands, is_field) || std::ranges::none_of(each.operands, has_alias)) continue;
        for (const vpl::Expression* const side : each.operands) correlated.push_back({side, condition.rows});
      }
    }
    return correlated.empty() ? looked_up : correlated;
  }

  [[nodiscard]] KeyFields key_of_alert() const {
    KeyFields given = key_of(streams_.front(), streams_.front().alert_key);
    if (!given.fields.empty() && !given.is_lost) return given;
    for (const StreamClauses& stream : streams_) {
      if (stream.partition_key.empty()) continue;
      KeyFields key = key_of(stream, stream.partition_key);
      key.is_plain = key.is_plain && streams_.front().alert_key.empty();
      if (!key.is_lost) return key;
    }
    if (!alert_.key.empty()) return {};
    for (const StreamClauses& stream : streams_) {
      if (KeyFields key = key_of(stream, implied_key(stream)); !key.fields.empty())
        return {.fields = std::move(key.fields), .is_plain = false};
    }
    return {};
  }

  /// The values of the key's fields, from a stored event or else from the text of the key. Empty: they are unknown.
  [[nodiscard]] data::Array key_values(const std::vector<std::string>& fields, bool is_plain) const {
    for (const FlatEvent& event : std::views::reverse(alert_.events)) {
      data::Array values(fields.size());
      std::ranges::transform(fields, values.begin(), [&](const std::string& field) { return event.field(field); });
      if (std::ranges::none_of(values, &data::Value::is_missing)) return values;
    }
    if (!is_plain || alert_.key.empty()) return {};
    const data::Value parts = codec::parse_json(alert_.key);
    if (parts.kind() == data::Kind::array && parts.as_array().size() == fields.size()) return parts.as_array();
    return fields.size() == 1 ? data::Array{data::Value::text(alert_.key)} : data::Array();
  }

  void add_selections() {
    const KeyFields key = key_of_alert();
    const bool has_key = !key.fields.empty() || !alert_.key.empty();
    for (const std::string& input : streams_.front().stage->input_types) {
      Selection selection{.type = type_name(input)};
      std::vector<std::string> fields;
      for (const TracedField& each : key.fields) {
        if (each.type == selection.type && std::ranges::count(fields, each.field) == 0) fields.push_back(each.field);
      }
      const data::Array values = key_values(fields, key.is_plain);
      if (has_key && (fields.empty() || values.empty())) continue;
      for (std::size_t i = 0; i < fields.size(); ++i) selection.values.set(fields[i], values[i]);
      outline_.selections.push_back(std::move(selection));
    }
  }

  void add_condition(const StreamClauses& stream, const Clause& condition) {
    const std::size_t before = comparisons_;
    add_comparisons(stream, condition, *condition.expression, condition.is_negated);
    // A step such as `status == "failed"` is one of several kinds of events that belong on the chart.
    if (condition.is_negated || (condition.is_of_step && comparisons_ == before)) return;
    std::vector<Operation> conjuncts;
    add_and_operands(*condition.expression, conjuncts);
    for (const Operation& each : conjuncts) {
      if (each.name != "==") continue;
      add_constant(trace(stream, condition.rows, *each.operands.front()), literal_of(unwrapped(*each.operands.back())));
      add_constant(trace(stream, condition.rows, *each.operands.back()), literal_of(unwrapped(*each.operands.front())));
    }
  }

  void add_constant(const std::vector<TracedField>& fields, const data::Value& value) {
    for (const TracedField& each : fields) {
      if (value.is_missing() || each.is_converted) continue;
      data::Value& known = constants_.try_emplace({each.type, each.field}, value).first->second;
      if (!is_same_key(known, value)) known = {};
    }
  }

  void add_comparisons(const StreamClauses& stream, const Clause& clause, const vpl::Expression& part, bool negated) {
    const auto [name, operands] = operation_of(unwrapped(part));
    const auto add = [&](const vpl::Expression* field, std::string_view comparison, const vpl::Expression* limit) {
      add_threshold(stream, trace(stream, clause.rows, as_measure(*field)),
                    negated ? ordering_of(comparison)->negated : comparison, *limit);
    };
    if (name == "and" || name == "or" || name == "not") {
      for (const vpl::Expression* const each : operands)
        add_comparisons(stream, clause, *each, negated != (name == "not"));
    } else if (name == "between" && operands.size() == 3) {
      add(operands[0], ">=", operands[1]);
      add(operands[0], "<=", operands[2]);
    } else if (const Ordering* const ordering = ordering_of(name); ordering != nullptr && operands.size() == 2) {
      const std::size_t before = comparisons_;
      add(operands[0], ordering->name, operands[1]);
      if (comparisons_ == before) add(operands[1], ordering->swapped, operands[0]);
    }
  }

  void add_threshold(const StreamClauses& stream, const std::vector<TracedField>& fields, std::string_view comparison,
                     const vpl::Expression& limit) {
    if (fields.empty() || reads_previous(limit)) return;
    const data::Value value = LimitValues(plan_, stream, alert_of(stream)).of(limit);
    const std::optional<double> number = number_in(value);
    Expressions paths;
    add_paths(limit, paths);
    if (!number && (paths.empty() || !value.is_absent())) return;  // a time or a string
    const std::string text(paths.empty() ? std::string_view() : program_.sources.text(limit.at));
    for (const TracedField& each : fields) {
      if (each.is_converted) continue;
      ++comparisons_;
      const auto is_known = [&](const Threshold& other) {
        return other.type == each.type && other.field == each.field &&
               ((number && other.value == number) || (!text.empty() && other.expression == text));
      };
      const auto known = std::ranges::find_if(outline_.thresholds, is_known);
      if (known == outline_.thresholds.end())
        outline_.thresholds.push_back({each.type, each.field, comparison, number, text});
      else if (!known->value) known->value = number;
    }
  }

  /// What an earlier stream emits is in the alert's events, not in its results.
  [[nodiscard]] const AlertFacts& alert_of(const StreamClauses& stream) {
    if (&stream == &streams_.front()) return alert_;
    upstream_.events = alert_.events;
    upstream_.results.clear();
    for (const FlatEvent& event : alert_.events) {
      if (event.type == stream.stage->name) upstream_.results = {event};
    }
    return upstream_;
  }

  const engine::Compilation& program_;
  const plan::Plan& plan_;
  const plan::FieldOrigins origins_;
  const std::vector<StreamClauses> streams_;
  const AlertFacts& alert_;
  AlertFacts upstream_;
  std::map<std::pair<std::string, std::string>, data::Value> constants_;  // by type and field; missing: several
  std::size_t comparisons_ = 0;
  RuleOutline outline_;
};

}  // namespace

bool Selection::includes(const FlatEvent& event) const {
  return data::name_matches(type, event.type) && std::ranges::all_of(values.entries(), [&](const auto& entry) {
           return is_same_key(event.field(entry.first), entry.second);
         });
}

RuleOutline RuleOutline::of(const engine::Compilation& program, std::string_view rule, const AlertFacts& alert) {
  std::vector<StreamClauses> streams = clauses_of_rule(program, rule);
  return streams.empty() ? RuleOutline() : Outliner(program, std::move(streams), alert).run();
}

}  // namespace varpulis::server::alert_values
