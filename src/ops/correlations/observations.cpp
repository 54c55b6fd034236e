#include "ops/correlations/observations.h"

#include "ops/rows/evaluate.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/original_events.h"

namespace varpulis::ops::correlations {

Observations::Observations(const Settings& settings, const data::Rows& rows, catalog::OperatorContext& context)
    : settings_(settings), rows_(rows), effects_(context.effects) {
  if (rows.empty()) return;
  if (settings.clock) clock_ = evaluate(*settings.clock, rows, context);
  if (settings.key) keys_ = evaluate_key(*settings.key, rows, context, [this](std::size_t i) { return !is_tick(i); });
  if (settings.value) values_ = evaluate(*settings.value, rows, context);
  for (const std::string& field : settings.kept) kept_.push_back(rows.batch->find(field));
}

std::optional<Observation> Observations::read(std::size_t i) const {
  if (is_tick(i)) return std::nullopt;
  Observation row{.time = rows_.time(i).ns,
                  .root = rows_.root(i),
                  .position = rows_.keys->first_position + rows_.position(i),
                  .key = keys_ ? keys_->value(i) : data::Value(),
                  .value = values_ ? values_->value(i) : data::Value()};
  if (!settings_.accepts(row.value)) {
    effects_.count(catalog::Counter::type_error);
    effects_.warn_once(
        rows_, i, "correlate value",
        fmt::format(".correlate skips rows in which `{}` is missing or has the wrong type. Hint: convert "
                    "the value, or filter these rows",
                    settings_.value->text()));
    return std::nullopt;
  }
  data::Array kept;
  for (const data::Column* column : kept_)
    kept.push_back(column == nullptr ? data::Value() : column->value(rows_.row(i)));
  row.kept = data::Value::array(std::move(kept));
  if (settings_.keeps_evidence()) row.original = original_events(rows_, i);
  if (settings_.records()) {
    const auto& steps = settings_.stream.pattern->steps;
    row.input = static_cast<std::uint64_t>(std::ranges::find(steps, rows_.type_of(i), &catalog::PatternStep::type) -
                                           steps.begin());
  }
  return row;
}

}  // namespace varpulis::ops::correlations
