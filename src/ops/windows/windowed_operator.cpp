#include "ops/windows/windowed_operator.h"

#include "catalog/group_emitter.h"
#include "ops/windows/shown_windows.h"
#include "ops/windows/window_history.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using namespace catalog;

namespace {

constexpr std::uint64_t idle_keys_per_window = 3;
constexpr std::uint64_t idle_keys_min = 1024;

}  // namespace

std::string WindowPlan::describe() const {
  return fmt::format("window({}{}){}", text, event_time ? event_time->time_text() : "",
                     partition ? fmt::format(" by {}", partition->key->text()) : "");
}

OperatorFlags WindowPlan::flags() const {
  const bool is_timed = policy->needs_time();
  return {.needs_time = is_timed,
          .holds_rows = policy->holds_rows(),
          .needs_order = !is_timed,
          .takes_timestamp_order = is_timed,
          .is_time_window = is_timed,
          .waits_without_limit = event_time ? event_time->gap > 0 : !is_single_row,
          .longest_wait = event_time ? event_time->longest_wait() : 0};
}

std::string WindowPlan::state_key() const { return fmt::format("window({}){}", text, partition_state_text(partition)); }

StateScope WindowPlan::state_scope() const {
  if (!partition) return {.hint = "add `.partition_by` before the window, and combine the keys in a later stream"};
  const AlignedWindows* const aligned = event_time ? event_time->aligned() : nullptr;
  const bool tumbles = aligned != nullptr && aligned->grid.is_from_epoch() && !policy->gives_early_results();
  return {.rows = StateScope::Rows::of_one_key,
          .key = partition->key,
          .keys = {partition->key},
          .needs_whole_key = policy->needs_time(),
          .inherits_turns = true,
          .tumbling_size = tumbles ? aligned->grid.size : 0};
}

HistoryUse WindowPlan::history_use() const {
  return event_time ? window_history_use(*event_time, event_time->is_aligned, policy->slides()) : HistoryUse();
}

std::optional<StateConversion> WindowPlan::conversion_from(std::string_view saved_key, std::string_view key) const {
  if (!event_time) return std::nullopt;
  const auto change = length_change(*event_time, event_time->is_aligned, policy->slides(), saved_key, key);
  if (!change) return std::nullopt;
  const auto load = [added = change->added](Operator& op, state::SnapshotReader& from) -> Result<void> {
    VARPULIS_CHECK(op.load(from));
    dynamic_cast<WindowedOperator&>(op).lengthen(added);
    return {};
  };
  return StateConversion{.load = load, .missing_until = change->missing_until};
}

/// An outlier would close the window that all senders share, and open one that lasts until time reaches the outlier.
data::KeysPtr WindowedOperator::without_outlier_times(data::Keys keys, const data::Epoch& epoch) {
  for (std::size_t i = 0; i < keys.time.size(); ++i) {
    if (epoch.is_outlier(keys.position[i], {keys.time[i]})) keys.time[i] = epoch.clock[keys.position[i]];
  }
  return std::make_shared<const data::Keys>(std::move(keys));
}

WindowedOperator::WindowedOperator(const std::shared_ptr<const WindowPlan>& plan, bool tells_spans)
    : keys_(plan->partition), policy_(plan->policy->make(tells_spans)), is_sliding_(plan->policy->slides()) {
  changes_.tells_spans = tells_spans;
  if (plan->holds_every_row) policy_->hold_every_row();
  if (plan->event_time && plan->event_time->stamps_end) policy_->stamp_ends();
}

void WindowedOperator::begin_changes(const data::Rows& rows, OperatorContext& context) {
  WindowRows seen;
  data::KeysPtr row_keys;
  if (!rows.empty()) {
    row_keys = gather(rows.keys, rows.selection);
    if (!keys_.has_keys() && !context.epoch.outliers.empty())
      row_keys = without_outlier_times(*row_keys, context.epoch);
    seen.count = rows.size();
    seen.slot = keys_.slots(rows, context);
    seen.key_hash = keys_.hashes();
    seen.position = row_keys->position.data();
    seen.time = row_keys->time.data();
    seen.deadline = row_keys->deadline.empty() ? nullptr : row_keys->deadline.data();
    seen.flags = row_keys->flags.empty() ? nullptr : row_keys->flags.data();
    if (context.notes != nullptr && !context.notes->turns.empty() && !row_keys->list.empty())
      seen.list = row_keys->list.data();
    seen.first_position = row_keys->first_position;
    if (keys_.spellings_differ() && !spellings_.followed()) spellings_ = initial_spellings();
  }
  seen.slots = keys_.slot_end();
  changes_.begin(context.next_list);
  changes_.notes = context.notes;
  changes_.history = context.history;
  if (context.history != nullptr) policy_->follow_history();
  seen_ = seen;
  seen_keys_ = std::move(row_keys);
}

void WindowedOperator::apply_changes(const data::Rows& rows, OperatorContext& context, Emitter& out) {
  changes_.script.slots = seen_.slots;
  changes_.script.added = static_cast<std::uint32_t>(changes_.joining.empty() ? seen_.count : changes_.joining.size());
  changes_.script.emitted = static_cast<std::uint32_t>(changes_.slot.size());
  if (changes_.out_of_order > 0) context.effects.count(Counter::out_of_order, changes_.out_of_order);
  if (spellings_.followed()) spelled_keys_ = spellings_.follow(changes_, rows.empty() ? nullptr : &keys_.column());
  consume(rows, changes_, context, out);
  seen_keys_.reset();
}

/// A key whose window closed is likely to come again, so its slot stays as it is for a while. There are never many more of these than
/// windows; they go in turns, at a cost in proportion to the keys that came since.
void WindowedOperator::forget_idle_keys() {
  const std::uint64_t known_max = idle_keys_per_window * policy_->occupied();
  if (keys_.size() <= idle_keys_min + known_max) return;
  std::vector<std::uint32_t> idle;
  while (keys_.size() - idle.size() > known_max) {
    if (next_idle_ >= keys_.slot_end()) next_idle_ = 0;
    if (keys_.holds(next_idle_) && policy_->rows(next_idle_) == 0) idle.push_back(next_idle_);
    ++next_idle_;
  }
  keys_.forget(idle);
}

/// Rows that are in windows now have the one spelling that the table knows.
WindowSpellings WindowedOperator::initial_spellings() const {
  WindowSpellings spellings;
  spellings.begin();
  for (std::uint32_t slot = 0; slot < keys_.slot_end(); ++slot) {
    if (const std::uint64_t rows = policy_->rows(slot); rows > 0) spellings.hold(slot, keys_.key(slot), rows);
  }
  return spellings;
}

data::ColumnPtr WindowedOperator::emitted_keys() const {
  if (spellings_.followed()) return spelled_keys_;
  const WindowScript& script = changes_.script;
  // Where each step is that of a row, the rows that made windows come out have the keys already.
  if (!keys_.has_keys() || script.steps.size() != script.added || !changes_.joining.empty() || script.added == 0) {
    return keys_.keys_of({changes_.slot.data(), changes_.slot.size()});
  }
  if (script.emitted == script.added) return keys_.column_pointer();
  if (changes_.emitting_rows.size() == script.emitted)
    return data::gather(keys_.column(), changes_.emitting_rows.data(), script.emitted);
  data::Buffer<std::uint32_t> rows;
  rows.reserve(script.emitted);
  for (std::uint32_t i = 0; i < script.added; ++i) {
    if ((script.steps[i].what & WindowStep::emit) != 0) rows.push_back(i);
  }
  return data::gather(keys_.column(), rows.data(), rows.size());
}

void WindowedOperator::process(const data::Rows& rows, OperatorContext& context, Emitter& out) {
  begin_changes(rows, context);
  policy_->arrive(seen_, changes_);
  end_batch(rows, context, out);
}

void WindowedOperator::advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) {
  const WindowEpoch epoch{.positions = context.epoch.positions, .end_of_input = context.end_of_input};
  begin_changes(rows, context);
  policy_->advance(steps, seen_, epoch, changes_);
  end_batch(rows, context, out);
}

void WindowedOperator::begin_batch(const data::Rows& rows, OperatorContext& context) {
  begin_changes(rows, context);
  policy_->begin_steps(rows.empty() ? WindowRows{.slots = 0} : seen_);  // only rows create windows
}

void WindowedOperator::take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext&) {
  policy_->arrive_range(seen_, begin, end, changes_);
}

void WindowedOperator::take_deadline(const Firing& firing, OperatorContext&) { policy_->fire(firing, changes_); }

void WindowedOperator::end_batch(const data::Rows& rows, OperatorContext& context, Emitter& out) {
  apply_changes(rows, context, out);
  forget_idle_keys();
}

EventTime WindowedOperator::deadline_lower_bound() {
  const std::optional<Deadline> next = policy_->next_deadline();
  return next ? next->time : EventTime::max();
}

void WindowedOperator::finish(OperatorContext& context, Emitter& out) {
  auto* const groups = dynamic_cast<GroupEmitter*>(&out);
  for (bool is_full = true; is_full;) {
    const std::uint32_t first = context.next_list;
    begin_changes({}, context);
    policy_->finish(changes_, groups == nullptr ? SIZE_MAX : GroupEmitter::group_rows);
    is_full = groups != nullptr && changes_.slot.size() >= GroupEmitter::group_rows;
    apply_changes({}, context, out);
    if (is_full) groups->end_group(first);
  }
  if (const std::uint64_t open = policy_->left_open(); open > 0) context.effects.count(catalog::Counter::left_open, open);
}

void WindowedOperator::show_state(catalog::StateViewer& viewer, OperatorContext& context) {
  ShownWindows shown;
  begin_changes({}, context);
  for (std::uint32_t slot = 0; slot < keys_.slot_end(); ++slot) {
    const std::uint32_t stale = policy_->stale_rows(slot);
    if (policy_->rows(slot) <= stale) continue;
    const WindowPolicy::Open open = policy_->open_window(slot);
    shown.expect(context.next_list,
                 {.key = keys_.key(slot), .end = open.end == 0 ? std::nullopt : std::optional(EventTime{open.end})});
    changes_.step(slot, is_sliding_ ? WindowStep::emit : WindowStep::emit | WindowStep::clear, stale);
    changes_.emitted_by_deadline(slot, {.deadline = EventTime::max()}, open.last, {});
    changes_.span(open.start, open.end);
  }
  apply_changes({}, context, shown);
  shown.show(viewer);
}

void WindowedOperator::save(state::SnapshotWriter& to) const {
  std::vector<std::uint32_t> in_use;
  in_use.reserve(keys_.size());
  for (std::uint32_t slot = 0; slot < keys_.slot_end(); ++slot) {
    if (policy_->rows(slot) > 0) in_use.push_back(slot);
  }
  keys_.save(in_use, to);
  policy_->save(to);
  if (state::in_any_shard(to, spellings_.followed()) && !spellings_.followed()) initial_spellings().save(to);
  else spellings_.save(to);
}

Result<void> WindowedOperator::load(state::SnapshotReader& from) {
  VARPULIS_CHECK(keys_.load(from));
  VARPULIS_CHECK(policy_->load(from));
  return spellings_.load(from);
}

}  // namespace varpulis::ops
