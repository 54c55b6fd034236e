#include "ops/windows/aggregate_plan.h"

#include <unordered_map>

#include "catalog/evaluate.h"
#include "catalog/key_fields.h"
#include "catalog/sql_names.h"
#include "data/text.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {

using namespace catalog;

namespace {

/// An aggregate without value is null.
data::ColumnPtr null_for_missing(data::ColumnPtr column) {
  if (column->all_present()) return column;
  data::ColumnBuilder builder;
  for (std::size_t i = 0; i < column->rows; ++i) {
    column->is_missing(i) ? builder.null(i) : builder.value(i, column->value(i));
  }
  return builder.finish(column->rows);
}

/// One element of keys that are lists.
data::ColumnPtr element_of(const data::Column& groups, std::size_t place) {
  data::ColumnBuilder builder;
  for (std::size_t i = 0; i < groups.rows; ++i) {
    const data::Value key = groups.value(i);
    if (key.kind() == data::Kind::array && place < key.as_array().size()) builder.value(i, key.as_array()[place]);
  }
  return builder.finish(groups.rows);
}

/// The texts by which groups are shown.
data::ColumnPtr group_texts(const data::ColumnPtr& groups) {
  if (groups->kind == data::ColumnKind::text && groups->complete()) return groups;
  data::ColumnBuilder texts;
  std::string text;
  for (std::size_t i = 0; i < groups->rows; ++i) {
    text.clear();
    if (groups->is_missing(i)) text = "default";
    else data::append_display(text, groups->value(i));
    texts.text(i, text);
  }
  return texts.finish(groups->rows);
}

}  // namespace

std::string AggregatePlan::describe() const {
  std::vector<std::string> texts;
  for (const Item& item : items) texts.push_back(fmt::format("{}: {}", item.alias, item.text));
  const std::string by = partition ? fmt::format(" by {}", partition->key->text()) : "";
  return fmt::format("aggregate({}){}", fmt::join(texts, ", "), by);
}

void AggregatePlan::collect_fields(FieldUse& use) const {
  for (const BoundAggregate& call : calls) {
    for (const ExpressionPtr& argument : call.arguments) {
      if (!argument) continue;
      argument->collect_fields(use);
      // count(x) is the way to ask whether events have x.
      if (call.descriptor->name != "count") use.aggregated.push_back(argument);
    }
  }
  if (partition) partition->key->collect_fields(use);
}

KeyUse AggregatePlan::key_use() const {
  KeyUse use;
  if (partition) use.keys.push_back(partition->key);
  std::unordered_map<std::string, ExpressionPtr> picked;  // the arguments of which a call returns a value, by `#k`
  for (std::size_t k = 0; k < calls.size(); ++k) {
    if (calls[k].arguments.empty() || !calls[k].arguments.front()) continue;
    const std::string_view name = without_sql_prefix(calls[k].descriptor->name);
    if (name == "count_distinct") use.keys.push_back(calls[k].arguments.front());
    if (name == "first" || name == "last") picked.emplace(fmt::format("#{}", k), calls[k].arguments.front());
  }
  for (const Item& item : items) {
    if (const auto found = picked.find(item.expression->text()); found != picked.end())
      use.fields.emplace_back(item.alias, found->second);
  }
  return use;
}

bool AggregatePlan::asks_for_span(const FieldUse& use) const {
  return std::ranges::any_of(window_span_names, [&](std::string_view name) {
    return use.fields.contains(name) && std::ranges::find(items, name, &Item::alias) == items.end();
  });
}

std::shared_ptr<const AggregatePlan> with_projection(const std::shared_ptr<const AggregatePlan>& plan, const FieldUse& of_output) {
  const bool asks_for_span = !plan->tells_span && plan->asks_for_span(of_output);
  const bool hides_some = plan->partition && !of_output.everything;
  if (!hides_some && !asks_for_span) return nullptr;
  auto less = std::make_shared<AggregatePlan>(*plan);
  less->tells_span = plan->tells_span || asks_for_span;
  if (!hides_some) return less;
  less->shows_text = of_output.fields.contains("_partition");
  less->shows_key = of_output.fields.contains(plan->partition->field);
  less->shown_keys.clear();
  const std::vector<std::string> keys = fields_of_key(written_key(*plan->partition->key));
  for (std::size_t k = 0; keys.size() > 1 && k < keys.size(); ++k) {
    if (of_output.fields.contains(keys[k])) less->shown_keys.emplace_back(keys[k], k);
  }
  return less;
}

std::optional<CarriedField> carried_field(const AggregatePlan& plan, std::string_view field) {
  if (!plan.partition) return std::nullopt;
  const ExpressionPtr& partition = plan.partition->key;
  if (is_of_hidden_key(field)) return carried_key(plan.carries_key ? partition : nullptr, field);
  const std::vector<std::string> keys = fields_of_key(written_key(*partition));
  if (keys.empty()) return std::nullopt;
  const auto item = std::ranges::find(plan.items, field, &AggregatePlan::Item::alias);
  if (item == plan.items.end()) {
    const bool is_shown = (plan.shows_key && field == plan.partition->field) ||
                          std::ranges::any_of(plan.shown_keys, [&](const auto& each) { return each.first == field; });
    if (!is_shown) return std::nullopt;
    if (is_hidden_key(*partition))
      return carried_key(partition, field == plan.partition->field ? std::string(key_column) : hidden_key_part(field));
    return CarriedField{.name = std::string(field), .instead = {}};
  }
  if (is_hidden_key(*partition)) return std::nullopt;  // the input's fields may differ from the key
  for (std::size_t k = 0; k < plan.calls.size(); ++k) {
    const BoundAggregate& call = plan.calls[k];
    const bool picks_one = call.descriptor->name == "first" || call.descriptor->name == "last";
    if (!picks_one || item->expression->text() != fmt::format("#{}", k)) continue;
    if (call.arguments.size() != 1 || !call.arguments[0]) continue;
    const auto key = std::ranges::find(keys, field_named_by(*call.arguments[0]));
    if (key != keys.end()) return CarriedField{.name = *key, .instead = {}};
  }
  return std::nullopt;
}

std::size_t arguments_given(const BoundAggregate& call) {
  std::size_t given = call.arguments.size();
  while (given > 0 && !call.arguments[given - 1] && (given > call.constants.size() || call.constants[given - 1].is_missing())) --given;
  return given;
}

AggregateEvents::Layout AggregateEvents::layout(bool has_groups, bool has_span) const {
  Layout layout;
  std::unordered_map<std::string, std::size_t> readable;
  std::size_t columns = 0;
  for (std::size_t k = 0; k < plan_->calls.size(); ++k) readable.emplace(fmt::format("#{}", k), columns++);
  if (has_span) {
    for (const std::string_view name : window_span_names) {
      const bool is_alias = std::ranges::find(plan_->items, name, &AggregatePlan::Item::alias) != plan_->items.end();
      layout.reads_span.push_back(!is_alias);
      if (!is_alias) readable.emplace(name, columns++);
    }
  }
  std::vector<std::string> made;
  std::unordered_map<std::string, std::size_t> places;
  const auto place = [&](const std::string& name) {
    const auto [found, is_new] = places.try_emplace(name, made.size());
    if (is_new) made.push_back(name);
    return found->second;
  };
  for (const AggregatePlan::Item& item : plan_->items) {
    FieldUse use;
    item.expression->collect_fields(use);
    std::vector<std::string> names;
    Layout::Read& read = layout.read.emplace_back();
    for (const std::string& field : use.fields) {
      const auto found = readable.find(field);
      if (found == readable.end()) continue;
      names.push_back(field);
      read.columns.push_back(found->second);
    }
    read.names = std::make_shared<const data::Schema>(std::move(names));
    readable.emplace(item.alias, columns++);
    layout.item.push_back(place(item.alias));
  }
  if (has_groups) {
    if (plan_->shows_text) layout.text = place("_partition");
    for (const auto& [name, element] : plan_->shown_keys) {
      if (!places.contains(name)) layout.elements.emplace_back(place(name), element);
    }
    const std::string& field = plan_->partition->field;
    if (plan_->shows_key && !field.empty() && !places.contains(field)) layout.key = place(field);
  }
  layout.made = std::make_shared<const data::Schema>(std::move(made));
  return layout;
}

void AggregateEvents::report_overflows(std::span<const data::ColumnPtr> results, const data::Rows& rows,
                                       Effects& effects) const {
  for (std::size_t k = 0; k < plan_->calls.size(); ++k) {
    const BoundAggregate& call = plan_->calls[k];
    const data::Column& sums = *results[k];
    const bool is_sql = call.descriptor->name.starts_with(sql_prefix);
    if (sums.all_present() || (!is_sql && call.descriptor->name != "sum")) continue;
    for (std::size_t i = 0; i < sums.rows; ++i) {
      if (!sums.is_missing(i)) continue;
      const std::string argument = call.arguments[0]->text();
      effects.count(Counter::type_error);
      effects.warn_once(rows, i, fmt::format("overflow: {}", argument),
                        is_sql ? fmt::format("`{}({})` is null, because it overflows or its values have different "
                                             "types. Hint: CAST the argument to DOUBLE or VARCHAR",
                                             without_sql_prefix(call.descriptor->name), argument)
                               : fmt::format("`sum({0})` does not fit in 64 bits and is null. Hint: write "
                                             "`sum(float({0}))` for a rounded result",
                                             argument));
    }
  }
}

data::Rows AggregateEvents::make(std::vector<data::ColumnPtr> results, data::KeysPtr keys, const data::ColumnPtr& groups, const WindowSpan& span,
                                 OperatorContext& context) {
  const bool has_groups = groups != nullptr, has_span = static_cast<bool>(span);
  std::optional<Layout>& known = layouts_[(has_groups ? 1U : 0U) + (has_span ? 2U : 0U)];
  if (!known) known = layout(has_groups, has_span);
  const std::size_t count = keys->position.size();
  auto computed = std::make_shared<data::Batch>();
  computed->rows = static_cast<std::uint32_t>(count);
  for (std::size_t s = 0; s < known->reads_span.size(); ++s) {
    if (known->reads_span[s]) results.push_back(s == 0 ? span.start : span.end);
  }
  auto output = std::make_shared<data::Batch>();
  output->rows = computed->rows;
  output->schema = known->made;
  output->columns.resize(known->made->size());
  data::Rows rows;
  rows.keys = std::move(keys);
  rows.selection = data::Selection::all(count);
  rows.type = plan_->type;
  rows.batch = computed;
  report_overflows(results, rows, context.effects);
  for (std::size_t i = 0; i < plan_->items.size(); ++i) {
    const AggregatePlan::Item& item = plan_->items[i];
    computed->schema = known->read[i].names;
    computed->columns.clear();
    for (const std::size_t column : known->read[i].columns) computed->columns.push_back(results[column]);
    data::ColumnPtr column = evaluate(*item.expression, rows, context);
    if (!column->all_present()) {
      report_errors(*item.expression, *column, rows, context.evaluation, context.effects, "item", item.alias);
      column = null_for_missing(std::move(column));
    }
    if (i + 1 < plan_->items.size()) results.push_back(column);
    output->columns[known->item[i]] = std::move(column);
  }
  if (known->text) output->columns[*known->text] = group_texts(groups);
  for (const auto& [place, element] : known->elements) output->columns[place] = element_of(*groups, element);
  if (known->key) output->columns[*known->key] = groups;
  rows.batch = std::move(output);
  if (plan_->carries_key && has_groups) rows.batch = with_key_column(*rows.batch, groups);
  if (has_span) rows.batch = with_window_span(std::move(rows.batch), span);
  return rows;
}

void report_left_out(const AggregatePlan& plan, std::size_t call, std::uint64_t left_out, const data::Rows& rows, std::size_t i,
                     OperatorContext& context) {
  const std::string_view function = plan.calls[call].descriptor->name;
  context.effects.count(Counter::left_out_of_array, left_out);
  context.effects.warn_once(
      rows, i, fmt::format("left out {}", call),
      fmt::format("{}() omitted {} values because its array is full. Hint: {}use a smaller window",
                  without_sql_prefix(function), left_out, function.starts_with(sql_prefix) ? "" : "raise `max:`, or "));
}

}  // namespace varpulis::ops
