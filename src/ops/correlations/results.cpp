#include "ops/correlations/results.h"

#include <numeric>

#include "catalog/carried_key.h"
#include "catalog/missing_history.h"
#include "catalog/unknown_position.h"
#include "data/column_builder.h"
#include "data/fingerprint.h"

namespace varpulis::ops::correlations {

Results::Results(const Settings& settings, RootNumbers roots)
    : settings_(settings),
      roots_(roots),
      metric_schema_(std::make_shared<const data::Schema>(std::vector{std::string(catalog::metric_field)})) {}

data::Rows Results::single_row(const data::Value& metric, const catalog::OperatorContext& context) const {
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context.epoch.first_position;
  keys->position.push_back(occasion_.position);
  keys->time.push_back(0);
  return {.batch = std::make_shared<const data::Batch>(
              data::Batch{.schema = metric_schema_, .columns = {data::repeat(metric, 1)}, .rows = 1}),
          .keys = std::move(keys),
          .selection = data::Selection::all(1),
          .type = std::make_shared<const std::string>(context.stream)};
}

bool Results::satisfies(const data::Value& metric, const catalog::OperatorContext& context) {
  if (!settings_.stream.condition) return true;
  const auto test = [&] {
    catalog::EvaluationContext quiet = context.evaluation.quiet();
    return settings_.stream.condition->evaluate(single_row(metric, context), quiet)->value(0).is_true();
  };
  if (metric.kind() != data::Kind::integer) return test();
  const auto [verdict, is_new] = verdicts_.try_emplace(metric.as_integer());
  if (is_new) verdict->second = test();
  return verdict->second;
}

void Results::add(const Timeline& timeline, const data::Value& key, const Measurement& measured) {
  pending_.push_back({.occasion = occasion_,
                      .time = settings_.at_end ? timeline.anchor : measured.last.time,
                      .key = key,
                      .kept = timeline.kept,
                      .metric = measured.metric,
                      .excerpt = timeline.evidence.excerpt(measured.after, measured.last, measured.rows)});
}

data::BatchPtr Results::batch() const {
  auto batch = std::make_shared<data::Batch>();
  batch->rows = static_cast<std::uint32_t>(pending_.size());
  std::vector<std::string> names;
  const auto add_column = [&](std::string_view name, auto value_of) {
    data::ColumnBuilder column;
    for (std::size_t i = 0; i < pending_.size(); ++i) column.value(i, value_of(pending_[i]));
    names.emplace_back(name);
    batch->columns.push_back(column.finish(pending_.size()));
  };
  for (std::size_t field = 0; field < settings_.kept.size(); ++field) {
    add_column(settings_.kept[field], [&](const Pending& each) {
      return field < each.kept.as_array().size() ? each.kept.as_array()[field] : data::Value();
    });
  }
  add_column(catalog::metric_field, [](const Pending& each) { return each.metric; });
  if (settings_.passes_evidence || settings_.carries_key) {
    data::Shape& visible = batch->shapes.emplace_back(names.size());
    std::iota(visible.begin(), visible.end(), 0U);
  }
  if (settings_.passes_evidence)
    add_column(catalog::original_events_column, [](const Pending& each) { return each.excerpt.packed(); });
  if (settings_.carries_key) add_column(catalog::key_column, [](const Pending& each) { return each.key; });
  batch->schema = std::make_shared<const data::Schema>(std::move(names));
  return batch;
}

catalog::MatchRecord Results::record(const data::Rows& rows, std::size_t i) {
  Pending& result = pending_[i];
  const auto excerpt = std::make_shared<Excerpt>(std::move(result.excerpt));
  if (excerpt->events.empty()) {  // a record needs an event, so the result substitutes for one
    excerpt->events.push_back({.position = catalog::unknown_position,
                               .time = result.time,
                               .fields = data::Value::map(data::row_as_map(*rows.batch, i))});
  }
  const catalog::PatternPtr& pattern = settings_.stream.pattern;
  std::string identity = pattern->rule;
  data::append_bytes(identity, data::hash(result.key));
  data::append_bytes(identity, static_cast<std::uint64_t>(result.time));
  data::append_bytes(identity, excerpt->events.back().position);
  catalog::MatchRecord record{.id = data::fingerprint(identity),
                              .stream = *rows.type,
                              .pattern = pattern,
                              .root = rows.root(i),
                              .time = {result.time},
                              .partition = result.key,
                              .left_out = excerpt->left_out};
  if (settings_.at_end) record.deadline = record.time;
  for (const Excerpt::Event& event : excerpt->events) {
    record.events.push_back({.position = event.position,
                             .time = {event.time},
                             .step = event.input < pattern->steps.size() ? static_cast<std::uint32_t>(event.input) : 0,
                             .fields = {excerpt, &event.fields.as_map()}});
  }
  return record;
}

void Results::emit(catalog::OperatorContext& context, catalog::Emitter& out) {
  if (!verdicts_.empty()) verdicts_.clear();
  if (pending_.empty()) return;
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context.epoch.first_position;
  for (const Pending& result : pending_) {
    keys->position.push_back(result.occasion.position);
    keys->deadline.push_back(result.occasion.deadline);
    keys->flags.push_back(result.occasion.flags);
    keys->time.push_back(result.time);
    keys->list.push_back(context.next_list++);
    keys->root.push_back(roots_.next());
  }
  data::Rows rows{.batch = batch(),
                  .keys = std::move(keys),
                  .selection = data::Selection::all(pending_.size()),
                  .type = std::make_shared<const std::string>(context.stream)};
  for (std::size_t i = 0; i < rows.size() && settings_.records(); ++i)
    context.effects.matched(rows, i, record(rows, i));
  pending_.clear();
  catalog::mark_partial(rows, context);
  out.emit(std::move(rows));
}

}  // namespace varpulis::ops::correlations
