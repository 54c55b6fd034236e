#include "ops/patterns/match_events.h"

#include <algorithm>

#include "base/hinted_message.h"
#include "catalog/evaluate.h"
#include "catalog/field_hint.h"
#include "catalog/field_path.h"
#include "data/resident_bytes.h"
#include "ops/patterns/match_items.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/passed_over.h"
#include "ops/rows/row_builder.h"

namespace varpulis::ops {

using data::Value;

namespace {

/// What a column has of the events of an item, if that is numbers of one kind: events of other types may lack the field.
pattern::Events::Numbers numbers_of(const data::Column* column, std::uint32_t item, std::span<const std::uint64_t> items) {
  if (column == nullptr) return {.is_missing = true};
  if (!column->complete()) {
    std::size_t count = 0, missing = 0, nulls = 0;
    for (std::size_t event = 0; event < items.size(); ++event) {
      if ((items[event] >> item & 1U) == 0) continue;
      ++count;
      missing += static_cast<std::size_t>(column->is_missing(event));
      nulls += static_cast<std::size_t>(column->is_null(event));
    }
    if (missing + nulls > 0) return {.is_missing = missing == count};
  }
  if (column->kind != data::ColumnKind::number) return {};
  if (column->numbers == data::Numbers::integers) return {.integers = column->as_integers()};
  return column->numbers == data::Numbers::reals ? pattern::Events::Numbers{.reals = column->as_reals()} : pattern::Events::Numbers{};
}

/// Once for each field of a step, however many aggregates are over it.
void report_passed_over(const catalog::PatternDescription& pattern, std::span<const std::uint64_t> items, const data::Rows& rows, catalog::Effects& effects) {
  using enum catalog::SequenceValue::Kind;
  for (auto value = pattern.values.begin(); value != pattern.values.end(); ++value) {
    const auto is_alike = [&](const catalog::SequenceValue& other) {
      return other.takes_numbers() && other.step == value->step && other.field == value->field;
    };
    if (!value->takes_numbers() || std::any_of(pattern.values.begin(), value, is_alike)) continue;
    report_of_steps(value->field, items, std::uint64_t{1} << value->step, rows, effects);
  }
  for (const catalog::SequenceValue& value : pattern.values) {
    if (value.kind != distinct_count || value.computed) continue;
    const std::string_view field = catalog::FieldPath::field(value.field);
    const data::Column* const column = rows.batch->find(field);
    if (column == nullptr || (field.size() == value.field.size() && column->no_nulls())) continue;
    for (std::size_t i = 0; i < items.size(); ++i) {
      if ((items[i] >> value.step & 1U) == 0 ||
          !catalog::FieldPath::follow(column->value(rows.row(i)), value.field).is_null())
        continue;
      warn_of_counted_null(std::string_view(value.name).substr(0, value.name.size() - 1), rows, i, effects);
      break;
    }
  }
}

/// Fills `to` with what `of` says of each selected row.
template <typename T, typename Of>
void select(const data::Selection& selection, data::Buffer<T>& to, Of of) {
  const auto size = static_cast<std::uint32_t>(selection.size());
  to.resize(size);
  T* const out = to.data();
  if (selection.is_all()) {
    for (std::uint32_t i = 0; i < size; ++i) out[i] = of(i);
  } else {
    const std::uint32_t* const rows = selection.rows();
    for (std::uint32_t i = 0; i < size; ++i) out[i] = of(rows[i]);
  }
}

}  // namespace

MatchEvents::MatchEvents(std::shared_ptr<const MatchPlan> plan)
    : plan_(std::move(plan)),
      kept_([shared = plan_](std::string_view field) { return shared->keeps(field); }, plan_->keeps_whole_events),
      evaluations_(plan_->items()),
      keys_(plan_->key_columns.size()),
      slots_(plan_->description->slots.size()),
      lookups_(plan_->items()) {
  for (std::uint32_t item = 0; item < plan_->items(); ++item) {
    const catalog::StepCondition& condition = plan_->condition(item);
    if (condition.residual) evaluations_[item].residual = condition.residual->row_evaluation();
    if (condition.to_previous) evaluations_[item].to_previous = condition.to_previous->row_evaluation();
    if (plan_->programs.front().condition(item).limit) evaluations_[item].limit = condition.limit->limit->row_evaluation();
  }
  if (const auto& limit = plan_->description->computed_limit) time_limit_ = limit->expression->row_evaluation();
  for (const catalog::SequenceValue& value : plan_->description->values) {
    computed_.push_back(value.computed ? std::make_unique<ElementEvaluation>(value) : nullptr);
  }
}

MatchEvents::~MatchEvents() = default;

void MatchEvents::begin(const data::Rows& rows, catalog::OperatorContext& context) {
  context_ = &context;
  for (const std::unique_ptr<ElementEvaluation>& each : computed_) {
    if (each) each->begin(context.evaluation);
  }
  screen_.begin(context.evaluation);
  index_keys_.begin(rows, context.evaluation);
  warned_.clear();
  if (rows.empty()) return;
  rows_ = &rows;
  const std::size_t size = rows.size();
  const data::Keys& keys = *rows.keys;
  items_.resize(size);
  select(rows.selection, times_, [of = keys.time.data()](std::uint32_t row) { return of[row]; });
  select(rows.selection, positions_, [of = keys.position.data(), first = keys.first_position](std::uint32_t row) { return first + of[row]; });
  if (!keys.root.empty()) select(rows.selection, roots_, [of = keys.root.data()](std::uint32_t row) { return of[row]; });
  select(rows.selection, ids_, [](std::uint32_t row) { return KeptRows::id_of(row); });
  items = items_.data();
  row_ids = ids_.data();
  times = times_.data();
  positions = positions_.data();
  roots = keys.root.empty() ? positions : roots_.data();  // rows of the input are their own roots
  if (plan_->description->siblings == catalog::Siblings::together) find_siblings();
  find_items(*plan_, rows, context, items_.data());
  report_passed_over(*plan_->description, {items_.data(), size}, rows, context.effects);
  for (const std::unique_ptr<ElementEvaluation>& each : computed_) {
    if (each) each->report_failures(rows, items_.data(), context);
  }
  if (plan_->description->partition) {
    const std::uint64_t steps = plan_->programs.front().step_bits();
    partition_column = evaluate_key(*plan_->description->partition, rows, context,
                                    [&](std::size_t i) { return (items_[i] & steps) != 0; });
  }
  for (std::size_t k = 0; k < keys_.size(); ++k) keys_[k] = ops::evaluate(*plan_->key_columns[k], rows, context);
  find_lookups();
  for (std::size_t s = 0; s < slots_.size(); ++s) slots_[s] = rows.batch->find(plan_->description->slots[s].field);
  if (plan_->compares_numbers()) find_numbers();
  for (Evaluations& each : evaluations_) {
    if (each.residual) each.residual->begin(rows, context.evaluation);
    if (each.to_previous) each.to_previous->begin(rows, context.evaluation);
    if (each.limit) each.limit->begin(rows, context.evaluation);
  }
  if (time_limit_) time_limit_->begin(rows, context.evaluation);
  kept_.begin(rows.batch, rows.selection);
  references_of_event_.resize(rows.batch->rows);
  std::fill(references_of_event_.begin(), references_of_event_.end(), 0U);
  place_.resize(rows.batch->rows);
  event_of_row_.resize(rows.batch->rows);
}

void MatchEvents::find_siblings() {
  constexpr std::size_t few = 16;
  follows_sibling_.resize(rows_->size());
  follows_sibling = follows_sibling_.data();
  for (std::size_t i = 0; i < rows_->size(); ++i) {
    if (std::exchange(last_position_, positions_[i]) != positions_[i]) {
      roots_there_.clear();
      many_roots_there_.clear();
    }
    const std::uint64_t root = roots[i];
    const bool is_known = many_roots_there_.contains(root) || std::ranges::find(roots_there_, root) != roots_there_.end();
    follows_sibling_[i] = is_known ? 1 : 0;
    if (is_known) continue;
    if (roots_there_.size() < few) {
      roots_there_.push_back(root);
    } else {
      many_roots_there_.insert(root);
    }
  }
}

void MatchEvents::find_lookups() {
  for (std::uint32_t item = 0; item < plan_->items(); ++item) {
    const pattern::Condition& condition = plan_->programs.front().condition(item);
    if (condition.keys.empty()) continue;
    Lookup& lookup = lookups_[item];
    lookup.columns.clear();
    if (partition_column) lookup.columns.push_back(partition_column);
    for (const pattern::Equality& each : condition.keys) lookup.columns.push_back(keys_[each.column]);
    lookup.hashes = data::KeyTable(lookup.columns.size()).hashes(lookup.columns, rows_->size());
  }
  lookups = lookups_;
}

void MatchEvents::find_numbers() {
  key_numbers_.clear();
  const std::span<const std::uint64_t> all(items_.data(), items_.size());
  for (std::size_t k = 0; k < keys_.size(); ++k) key_numbers_.push_back(numbers_of(keys_[k].get(), plan_->key_items[k], all));
  slot_columns_.clear();
  slot_numbers_.clear();
  for (const catalog::CapturedField& slot : plan_->description->slots) {
    const std::size_t column = rows_->batch->schema->find(slot.field);
    slot_columns_.push_back(column == data::Schema::npos ? nullptr : data::gather(rows_->batch->columns[column], rows_->selection));
    slot_numbers_.push_back(numbers_of(slot_columns_.back().get(), slot.step, all));
  }
  key_numbers = key_numbers_;
  slot_numbers = slot_numbers_;
}

Value MatchEvents::slot(std::uint32_t slot, std::uint32_t event) const {
  return slots_[slot] == nullptr ? Value() : slots_[slot]->value(rows_->row(event));
}

bool MatchEvents::evaluate(catalog::RowEvaluation& evaluation, const catalog::BoundExpression& expression, std::uint32_t row,
                           std::span<const Value> captured, const MatchCause& cause) {
  auto* const outer = std::exchange(context_->evaluation.suspects, &suspects_);
  const Value value = evaluation.evaluate(row, captured);
  context_->evaluation.suspects = outer;
  if (!suspects_.empty()) [[unlikely]] {
    suspects_.clear();
    const data::Rows of_cause = cause.is_row() ? *rows_ : row_of_deadline();
    for (const catalog::Remark& remark : evaluation.remarks(row, captured)) {
      catalog::report_remark(remark, of_cause, cause.is_row() ? cause.index : 0, context_->effects);
    }
  }
  if (value.kind() == data::Kind::boolean) return value.as_boolean();
  if (value.is_null()) return false;
  catalog::Effects& effects = context_->effects;
  const data::Rows of_deadline = cause.is_row() ? data::Rows() : row_of_deadline();
  const data::Rows& rows = cause.is_row() ? *rows_ : of_deadline;
  const std::size_t at = cause.is_row() ? cause.index : 0;
  const catalog::NoValue why = value.is_missing() ? evaluation.explain(row, captured) : catalog::NoValue();
  if (why.cause == catalog::NoValueCause::absent_key) return false;
  effects.count(catalog::Counter::condition_without_value);
  if (!value.is_missing()) {
    effects.count(catalog::Counter::type_error);
    effects.warn_once(rows, at, fmt::format("condition is {}: {}", data::name(value.kind()), expression.text()),
                      catalog::non_boolean_warning(expression.text(), data::name(value.kind())));
    return false;
  }
  if (why.cause != catalog::NoValueCause::missing_field) {
    effects.count(catalog::Counter::type_error);
    if (cause.is_row()) effects.failed(rows, at);
  }
  // Only the first warning of a topic is shown, and formatting one costs more than the condition.
  if (std::ranges::count(warned_, std::pair(&expression, why.cause)) > 0) return false;
  if (cause.is_row()) warned_.emplace_back(&expression, why.cause);
  effects.warn_once(rows, at, fmt::format("condition `{}`: {}", expression.text(), catalog::name(why.cause)),
                    catalog::no_value_warning(fmt::format("condition `{}`", expression.text()), why, rows));
  return false;
}

/// A row without event that stands where the deadline does.
data::Rows MatchEvents::row_of_deadline() const {
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context_->epoch.first_position;
  keys->position.push_back(cause_.position);
  keys->time.push_back(cause_.deadline);
  keys->deadline.push_back(cause_.deadline);
  data::Rows row;
  row.keys = std::move(keys);
  row.selection = data::Selection::all(1);
  return row;
}

bool MatchEvents::holds(std::uint32_t item, std::uint32_t event, std::span<const Value> captured) {
  return evaluate(*evaluations_[item].residual, *plan_->condition(item).residual, event, captured, {.index = event});
}

Value MatchEvents::time_limit(std::uint32_t event, std::span<const Value> captured) {
  Value limit = time_limit_->evaluate(event, captured);
  if (limit.kind() == data::Kind::duration) return limit;
  const std::string cause = limit.is_missing() ? without_hint(time_limit_->explain(event, captured).text)
                                               : fmt::format("expected a duration, found {}", data::name(limit.kind()));
  catalog::Effects& effects = context_->effects;
  effects.count(catalog::Counter::invalid_time_limit);
  effects.failed(*rows_, event);
  effects.warn_once(*rows_, event, "time limit",
                    fmt::format("`.within({})` has no valid value: {}; such partial matches are dropped. Hint: give a "
                                "default with `coalesce`, and a unit as in `hours * 1h`",
                                plan_->description->computed_limit->expression->text(), cause));
  return {};
}

/// It reads no row.
Value MatchEvents::limit(std::uint32_t item, std::span<const Value> captured) { return evaluations_[item].limit->evaluate(0, captured); }

bool MatchEvents::related(std::uint32_t step, std::uint32_t event, std::span<const Value> captured) {
  return evaluate(*evaluations_[step].to_previous, *plan_->condition(step).to_previous, event, captured, {.index = event});
}

// ---- Copies ----

std::uint32_t MatchEvents::keep_to_compare(std::uint32_t event) {
  const std::uint32_t row = rows_->row(event);
  if (references_of_event_[row]++ == 0) {
    place_[row] = static_cast<std::uint32_t>(kept_events_.size());
    event_of_row_[row] = event;
    kept_events_.push_back(row);
  }
  return KeptRows::id_of(row);
}

void MatchEvents::release(std::uint32_t row) {
  if (KeptRows::is_of_epoch(row)) {
    --references_of_event_[row & ~KeptRows::id_of(0)];
  } else if (--references_[row] == 0) {
    kept_.erase(row);
    if (row < earlier_.size()) earlier_[row] = nullptr;
  }
}

void MatchEvents::end() {
  // An event that was given up again may have been taken and counted a second time: it stands where it was put last.
  std::vector<std::uint32_t> still;
  std::vector<std::uint32_t> ids;
  for (std::uint32_t at = 0; at < kept_events_.size(); ++at) {
    const std::uint32_t row = kept_events_[at];
    if (references_of_event_[row] == 0 || place_[row] != at) continue;
    place_[row] = static_cast<std::uint32_t>(ids.size());
    still.push_back(row);
    ids.push_back(KeptRows::id_of(row));
  }
  kept_.keep(ids);
  settled_ = ids;
  for (std::size_t k = 0; k < ids.size(); ++k) {
    if (references_.size() <= ids[k]) references_.resize(ids[k] + 1);
    references_[ids[k]] = references_of_event_[still[k]];
    if (plan_->compares_kept_rows) unbatched_.push_back(ids[k]);
  }
  if (unbatched_.size() > unbatched_max_) forget_unbatched();
  ++epoch_;
  kept_events_.clear();
  kept_.end();
  rows_ = nullptr;
  context_ = nullptr;
}

void MatchEvents::forget_unbatched() {
  std::vector<bool> seen(references_.size());
  std::erase_if(unbatched_, [&](std::uint32_t row) {
    const bool goes = seen[row] || references_[row] == 0 || (row < earlier_.size() && earlier_[row] != nullptr);
    seen[row] = true;
    return goes;
  });
  unbatched_max_ = 2 * unbatched_.size() + 1024;
}

std::uint32_t MatchEvents::settled(std::uint32_t row) const {
  return KeptRows::is_of_epoch(row) ? settled_[place_[row & ~KeptRows::id_of(0)]] : row;
}

std::uint32_t MatchEvents::adopt(std::uint32_t id) {
  if (references_.size() <= id) references_.resize(id + 1);
  references_[id] = 0;
  if (plan_->compares_kept_rows) unbatched_.push_back(id);
  return id;
}

std::uint64_t MatchEvents::resident_bytes() const {
  const std::uint64_t kept = kept_.resident_bytes();
  // Rows that conditions have read again also have a copy in a batch.
  const std::uint64_t per_row = kept / std::max<std::size_t>(references_.size(), 1);
  const std::uint64_t batched =
      data::sampled_bytes(earlier_.size(), [&](std::size_t row) { return earlier_[row] ? per_row : 0; });
  return kept + batched + data::array_bytes(references_) + data::array_bytes(earlier_) +
         data::array_bytes(place_in_earlier_) + data::array_bytes(unbatched_);
}

Value MatchEvents::argument(std::uint32_t value, std::uint32_t row) const {
  const std::vector<std::uint32_t>& further = plan_->description->values[value].call.further;
  if (further.empty()) return field_of(value, row);
  data::Array all{field_of(value, row)};
  for (const std::uint32_t other : further) all.push_back(field_of(other, row));
  return Value::array(std::move(all));
}

Value MatchEvents::field_of(std::uint32_t value, std::uint32_t row) const {
  const std::string& field = plan_->description->values[value].field;
  if (row == pattern::none) return {};
  if (computed_[value]) return computed_[value]->of(kept_, row);
  if (field.empty()) return Value::map(kept_.whole(row));
  const std::string_view begin = catalog::FieldPath::field(field);
  Value found = kept_.value(begin, row);
  return begin.size() == field.size() ? found : catalog::FieldPath::follow(found, field);
}

Value MatchEvents::slot_of_kept(std::uint32_t slot, std::uint32_t row) const {
  return row == pattern::none ? Value() : kept_.value(plan_->description->slots[slot].field, row);
}

/// A row's evaluations read the rows of one batch, made when the first of them is asked for; it goes with the last of its rows.
struct MatchEvents::EarlierRows {
  data::Rows rows;
  std::vector<Evaluations> evaluations;       // by item, made when they are needed
  std::vector<std::uint64_t> begun;           // by item, residual and relation: the epoch whose context they know
};

bool MatchEvents::is_true_for_kept(std::uint32_t item, bool to_previous, std::uint32_t row, std::span<const Value> captured) {
  const catalog::BoundExpression& condition = *(to_previous ? plan_->condition(item).to_previous : plan_->condition(item).residual);
  if (KeptRows::is_of_epoch(row)) {
    const Evaluations& own = evaluations_[item];
    return evaluate(*(to_previous ? own.to_previous : own.residual), condition, event_of_row_[row & ~KeptRows::id_of(0)], captured, cause_);
  }
  if (earlier_.size() < references_.size()) {
    earlier_.resize(references_.size());
    place_in_earlier_.resize(references_.size());
  }
  if (earlier_[row] == nullptr) {
    auto batch = std::make_shared<EarlierRows>();
    RowBuilder builder;
    for (const std::uint32_t each : unbatched_) {
      if (references_[each] == 0 || earlier_[each] != nullptr) continue;
      earlier_[each] = batch;
      place_in_earlier_[each] = builder.rows();
      builder.add(kept_.map(each));
    }
    unbatched_.clear();
    auto keys = std::make_shared<data::Keys>();
    keys->position.resize(builder.rows());
    keys->time.resize(builder.rows());
    batch->rows.selection = data::Selection::all(builder.rows());
    batch->rows.batch = builder.finish();
    batch->rows.keys = std::move(keys);
    batch->evaluations.resize(plan_->items());
    batch->begun.resize(2 * plan_->items());
  }
  EarlierRows& batch = *earlier_[row];
  std::unique_ptr<catalog::RowEvaluation>& evaluation =
      to_previous ? batch.evaluations[item].to_previous : batch.evaluations[item].residual;
  if (evaluation == nullptr) evaluation = condition.row_evaluation();
  if (std::exchange(batch.begun[2 * item + (to_previous ? 1 : 0)], epoch_) != epoch_) {
    batch.rows.type = std::make_shared<const std::string>(plan_->type(item));
    evaluation->begin(batch.rows, context_->evaluation);
  }
  return evaluate(*evaluation, condition, place_in_earlier_[row], captured, cause_);
}

bool MatchEvents::related_kept(std::uint32_t step, std::uint32_t row, std::span<const Value> captured) {
  return is_true_for_kept(step, true, row, captured);
}

bool MatchEvents::holds_for_kept(std::uint32_t item, std::uint32_t row, std::span<const Value> captured) {
  return is_true_for_kept(item, false, row, captured);
}

}  // namespace varpulis::ops
