#pragma once
// Windows of time under `.watermark`. A row belongs to windows by its own timestamp, whenever it comes; a window comes out when the
// watermark passes its end, in the order (end, first timestamp, text of the key). Without `.watermark`, stream time takes its place for aligned
// windows that slide, are ranked or have empty results.
#include <fmt/format.h>

#include "catalog/group_emitter.h"
#include "catalog/late_observer.h"
#include "data/container_bytes.h"
#include "data/held_times.h"
#include "data/text.h"
#include "ops/event_time/arrival_windows.h"
#include "ops/event_time/closed_windows.h"
#include "ops/event_time/closing_prediction.h"
#include "ops/event_time/delayed_rows.h"
#include "ops/event_time/due_windows.h"
#include "ops/event_time/event_time_window.h"
#include "ops/event_time/key_time.h"
#include "ops/event_time/row_spellings.h"
#include "ops/rows/time_merge.h"
#include "ops/windows/empty_windows.h"
#include "ops/windows/shown_windows.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace event_time_windows {

using catalog::Deadline;
using catalog::Emitter;
using catalog::EmptyWindows;
using catalog::Firing;
using catalog::LateObserver;
using catalog::OperatorContext;
using catalog::PartitionKey;
using catalog::StateUsage;
using catalog::TimeStep;
using catalog::TimeSteps;

struct EventTimeWindowPlan {
  EventTimeWindow window;
  bool under_watermark = false;
  bool in_order =
      false;  // under `.watermark` without allowed lateness: no row is admitted that is older than the watermark
  bool per_key = false;     // each key has its own time
  bool tells_span = false;  // the rows of a window say when it began and ended
  bool has_delayed_input = false;
  bool holds_every_row = false;  // its readers wait for the oldest row, not for an aggregate
  std::string holds;
  std::optional<PartitionKey> partition;
  DigestPlanPtr digest = nullptr;
  std::uint8_t marks_of_rows = 0xff;  // those that released rows keep

  [[nodiscard]] std::string describe() const {
    return fmt::format("window({}{}) in event time{}{}", window.windows.text, window.time_text(),
                       window.is_ranked ? " for ranking" : "",
                       partition ? fmt::format(" by {}", partition->key->text()) : "");
  }
};

/// Passes rows on and keeps the last of them.
class ObservedResults final : public Emitter {
 public:
  explicit ObservedResults(Emitter& out) : out_(out) {}
  void emit(data::Rows rows) override {
    last_ = rows;
    out_.emit(std::move(rows));
  }
  [[nodiscard]] const data::Rows& last() const { return last_; }

 private:
  Emitter& out_;
  data::Rows last_;
};

template <typename Kind>
class EventTimeWindows final : public KeyTimed, public ContinuedWindows, public catalog::ShowsState {
 public:
  EventTimeWindows(Kind kind, const EventTimeWindowPlan& plan, std::unique_ptr<ClosedWindows> closed)
      : kind_(kind),
        keys_(plan.partition),
        closed_(std::move(closed)),
        empty_(plan.window.windows.empty),
        is_ranked_(plan.window.is_ranked),
        stamps_end_(plan.window.stamps_end),
        by_arrival_(plan.window.closes_keys_together() && !plan.under_watermark),
        has_delayed_input_(plan.has_delayed_input && !by_arrival_),
        holds_every_row_(plan.holds_every_row && Kind::has_grid),
        per_key_(plan.per_key),
        folds_((plan.in_order || by_arrival_) && closed_->folds()) {}

  void begin_batch(const data::Rows& rows, OperatorContext& context) override {
    batch_ = rows.empty() ? Arrival{} : take(rows, context);
  }
  void take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext& context) override {
    watermark_ = std::max(watermark_, context.time.ns);
    for (std::uint32_t i = begin; i < end; ++i) arrive(batch_, i);
  }
  void end_batch(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    complete(rows, context, out);
  }
  [[nodiscard]] EventTime deadline_lower_bound() override {
    return due_.empty() ? EventTime::max() : EventTime{due_.earliest()};
  }

  void allow_groups(Emitter& out) override { out_ = &out; }
  void reach_floor(const TimeStep& step, OperatorContext& context) override { pass(step, context); }
  void take_keyed(std::uint32_t row, EventTime key_time, OperatorContext& context) override {
    const data::Rows& rows = *batch_.rows;
    const Firing firing{.position = rows.position(row), .deadline = {rows.deadline(row)}};
    close_key(batch_.slot[row], key_time, firing, rows.list(row), context);
    key_time_ = key_time.ns;
    arrive(batch_, row);
  }
  void reach_key(const KeyStep& step, OperatorContext& context) override {
    if (const std::uint32_t slot = keys_.find(step.key, step.row, step.hash); slot != data::KeyTable::none)
      close_key(slot, step.time, step.firing, std::nullopt, context);
  }
  void drop_fired_deadlines() override {
    constexpr std::size_t tolerated = 4096;
    if (due_.size() <= 2 * windows_.size() + tolerated) return;
    due_ = {};
    for (std::uint32_t slot = 0; slot < windows_.size(); ++slot) {
      if (windows_[slot].deadline != KeyRows::no_deadline) wait(slot);
    }
  }

  void advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    allow_groups(out);
    Arrival arrival;
    if (taken_) arrival = {.slot = *std::exchange(taken_, std::nullopt), .rows = &rows};
    else if (!rows.empty()) arrival = take(rows, context);
    if (by_arrival_) {
      advance_by_arrival(steps, rows, arrival, context);
      return complete(rows, context, out);
    }
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); },
        [&](const TimeStep& step) { pass(step, context); }, [&](std::uint32_t i) { arrive(arrival, i); });
    if (context.end_of_input) {
      const TimeStep last{.position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1,
                          .time = {watermark_},
                          .inferred = inferred_};
      pass(last, context);
    }
    complete(rows, context, out);
  }

  [[nodiscard]] std::vector<TimeStep> predict_closings(TimeSteps steps, const data::Rows& rows,
                                                       OperatorContext& context) override {
    if (!rows.empty()) taken_ = take(rows, context).slot;
    if constexpr (Kind::has_grid) {
      const std::int64_t last = steps.empty() ? watermark_ : steps.back().time.ns;
      ClosingPrediction<Kind> prediction(kind_, windows_, {.closed = closed_until_, .now = watermark_, .last = last},
                                         folds_);
      if (is_due_by(last)) prediction.add_open_windows();
      return prediction.run(steps, rows, taken_.value_or(nullptr), context.epoch.positions);
    }
    return {};
  }

  [[nodiscard]] std::optional<Deadline> next_deadline() override {
    const DueWindows::Entry* const next = front();
    if (next == nullptr) return std::nullopt;
    return Deadline{.time = {next->deadline},
                    .inclusive = Kind::inclusive,
                    .first = next->first,
                    .first_text = text_of(next->slot)};
  }

  void take_deadline(const Firing& firing, OperatorContext& context) override {
    if (const DueWindows::Entry* const next = front()) {
      const std::int64_t end = next->deadline;
      close_front(firing, context);
      while (is_ranked_ && is_due_by(end)) close_front(firing, context);
    }
  }

  [[nodiscard]] EventTime output_time_lower_bound() override {
    const auto last = [this](std::uint32_t slot) {
      const KeyRows& key = windows_[slot];
      if (key.deadline == KeyRows::no_deadline) return EventTime::max().ns;
      if (stamps_end_) return key.deadline - 1;
      if (holds_every_row_ && key.head < key.end()) return key.rows[key.head].time;
      // Asked after every row in a chain. Usually the next window ends with the newest row, which saves the search.
      if (Kind::has_grid && empty_.retained == 0 && key.head < key.end() && key.rows.back().time < key.deadline)
        return key.time_before(key.end());
      delayed_.settle(windows_);
      const WindowExtent extent = kind_.extent(key);
      return has_no_rows(key, extent) ? kind_.ends(key, extent).start : key.time_before(extent.end);
    };
    return {held_.smallest(static_cast<std::uint32_t>(windows_.size()), last)};
  }

  void finish(OperatorContext& context, Emitter& out) override {
    const Firing at_end{.position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1,
                        .deadline = EventTime::max(),
                        .inferred = false};
    // Empty windows continue only as far as some key has events, or the watermark would reach without its bound.
    empty_until_ = EventTime::min().ns;
    input_end_ = by_arrival_ || context.epoch.clock.empty() ? EventTime::min().ns : context.epoch.clock.back();
    for (const KeyRows& key : windows_) {
      if (!key.empty()) empty_until_ = std::max(empty_until_, key.time_before(key.end()));
    }
    allow_groups(out);
    while (front() != nullptr) close_front(at_end, context);
    empty_until_ = EventTime::max().ns;
    complete({}, context, out);
  }

  void show_state(catalog::StateViewer& viewer, OperatorContext& context) override {
    ShownWindows shown;
    empty_until_ = input_end_ = EventTime::min().ns;
    while (const DueWindows::Entry* const due = front()) {
      shown.expect(context.next_list, {.key = keys_.key(due->slot), .end = EventTime{windows_[due->slot].deadline}});
      closed_until_ = EventTime::min().ns;  // so that ranked keys do not share a list
      close_front({.deadline = EventTime::max()}, context);
    }
    complete({}, context, shown);
    shown.show(viewer);
  }

  [[nodiscard]] StateUsage usage() const override {
    return {.keys = keys_.size(),
            .rows = closed_->rows(),
            .bytes = closed_->bytes() + keys_.bytes() + due_.bytes() +
                     data::nested_bytes(windows_, [](const KeyRows& key) { return data::array_bytes(key.rows); })};
  }

  void save(state::SnapshotWriter& to) const override {
    keys_.save(to);
    closed_->save(to);
    const bool spelled = state::in_any_shard(to, keys_.spellings_differ());
    state::put_max(to, has_delayed_input_ ? closed_until_ : watermark_);
    state::put_max(to, inferred_);
    if (closes_keys_together()) state::put_max(to, closed_until_);
    std::uint64_t open = 0;
    for (const KeyRows& key : windows_) open += key.is_idle() ? 0U : 1U;
    state::begin_table(to, state::TableKind::some_slots, open);
    for (std::uint32_t slot = 0; slot < windows_.size(); ++slot) {
      const KeyRows& key = windows_[slot];
      if (key.is_idle()) continue;
      const state::Record record(to, {.slot = slot});
      state::put_slot(to, slot);
      to.put(std::uint64_t{key.rows.size() - key.head});
      for (std::uint32_t i = key.head; i < key.end(); ++i) {
        closed_->save_row(key.rows[i].id, to);
        if (spelled) to.put(spellings_.of_row(key.rows[i].id, keys_.key(slot)));
      }
      to.put(std::uint64_t{key.fed - key.head});
      to.put(key.stale);
      to.put(std::uint64_t{key.split > key.head ? key.split - key.head : 0});
      to.put(key.deadline);
      to.put(key.first);
      to.put(key.folded);
      to.put(key.folded_last);
      if (empty_.retained > 0) to.put(std::uint64_t{key.empty_windows});
      if (spelled) to.put(spellings_.of_folded(slot, keys_.key(slot)));
    }
  }

  Result<void> load(state::SnapshotReader& from) override {
    windows_.clear();
    due_ = {};
    held_.clear();
    spellings_ = {};
    VARPULIS_CHECK(keys_.load(from));
    VARPULIS_CHECK(closed_->load(from));
    VARPULIS_CHECK(from.get(watermark_));
    if (has_delayed_input_) closed_until_ = watermark_;
    VARPULIS_CHECK(from.get(inferred_));
    if (closes_keys_together()) VARPULIS_CHECK(from.get(closed_until_));
    std::uint64_t open = 0;
    VARPULIS_CHECK(from.get(open));
    windows_.resize(keys_.slot_end());
    for (std::uint64_t i = 0; i < open; ++i) VARPULIS_CHECK(load_key(from));
    return {};
  }

  void lengthen() override {
    for (std::uint32_t slot = 0; slot < windows_.size(); ++slot) {
      if (windows_[slot].deadline == KeyRows::no_deadline) continue;
      kind_.lengthen(windows_[slot]);
      wait(slot);
    }
  }

  Result<void> load_arrival_windows(const EventTimeWindow& window, state::SnapshotReader& from) override {
    VARPULIS_TRY(const EventTime time, read_arrival_windows(window, from, keys_, *closed_, windows_));
    closed_until_ = watermark_ = time.ns;
    for (std::uint32_t slot = 0; slot < windows_.size(); ++slot) {
      if (!windows_[slot].is_idle()) wait(slot);
    }
    return {};
  }

 private:
  /// The rows of a call, kept.
  struct Arrival {
    const std::uint32_t* slot = nullptr;  // null: all in slot 0
    const data::Rows* rows = nullptr;
  };

  [[nodiscard]] bool closes_keys_together() const { return is_ranked_ || empty_.retained > 0; }
  [[nodiscard]] bool has_no_rows(const KeyRows& key, const WindowExtent& extent) const {
    return empty_.retained > 0 && !key.folded && extent.begin == extent.end;
  }
  [[nodiscard]] bool is_due_by(std::int64_t time) {
    if (due_.empty() || due_.earliest() > time) return false;
    const DueWindows::Entry* const next = front();
    return next != nullptr && next->deadline <= time;
  }

  /// A row may open a window whose end stream time has passed; it comes out at the next position.
  void advance_by_arrival(TimeSteps steps, const data::Rows& rows, const Arrival& arrival, OperatorContext& context) {
    ForeignClosings foreign(context.notes);
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); }, context.epoch.positions,
        context.end_of_input,
        [&](const TimeStep& step) {
          watermark_ = step.time.ns;
          inferred_ = step.inferred;
        },
        [&] { return is_due_by(watermark_); },
        [&](std::uint32_t position) {
          pass({.position = position, .time = {watermark_}, .inferred = inferred_}, context);
        },
        [&](std::uint32_t i) {
          foreign.apply(rows.position(i), closed_until_);
          arrive(arrival, i);
        });
    foreign.apply(context.epoch.positions, closed_until_);
  }

  /// The time up to which the windows of a key are complete.
  [[nodiscard]] std::int64_t complete_until(const KeyRows& key, std::int64_t time) const {
    if (!by_arrival_ && !has_delayed_input_) return std::max(watermark_, key_time_);
    if constexpr (Kind::has_grid) {
      // The aggregates may hold rows of the key's next window already, so no earlier one can open.
      if (folds_ && time < key.first && key.deadline != KeyRows::no_deadline) {
        const std::int64_t start = kind_.start_of(key.deadline);
        return std::max(closed_until_, by_arrival_ ? start : std::min(start, watermark_));
      }
    }
    return closed_until_;
  }

  Arrival take(const data::Rows& rows, OperatorContext& context) {
    ids_.clear();
    closed_->keep(rows, context, ids_);
    const Arrival arrival{.slot = keys_.slots(rows, context), .rows = &rows};
    if (keys_.slot_end() > windows_.size()) windows_.resize(keys_.slot_end());
    for (std::uint32_t i = 0; keys_.spellings_differ() && i < rows.size(); ++i) {
      spellings_.row(ids_[i], keys_.column().value(i), keys_.key(arrival.slot[i]));
    }
    return arrival;
  }

  void arrive(const Arrival& arrival, std::uint32_t i) {
    const std::uint32_t slot = arrival.slot == nullptr ? 0 : arrival.slot[i];
    const std::int64_t time = arrival.rows->time(i).ns;
    KeyRows& key = windows_[slot];
    const std::int64_t until = complete_until(key, time);
    const RowPlace place = kind_.place(key, time, until);
    if (place != RowPlace::open) {
      if (place == RowPlace::late) late_.emplace_back(i, EventTime{std::max(watermark_, key_time_)});
      closed_->forget(ids_[i]);
      if (key.is_idle()) idle_.push_back(slot);
      return;
    }
    // Aggregates see rows in the order of arrival here, wherever an epoch ends.
    if (folds_ && (by_arrival_ || time < watermark_) && key.head < key.end() && time < key.rows.back().time) fold(slot);
    if (folds_ && !key.touched) {
      key.touched = true;
      touched_.push_back(slot);
    }
    const KeptRow row{.time = time, .id = ids_[i]};
    if (Kind::has_grid && key.deadline != KeyRows::no_deadline && delayed_.add(slot, key, row)) return;
    if (delayed_.may_overlap(time)) delayed_.settle(windows_);
    const std::uint32_t at = key.insert(row);
    if (!kind_.joined(key, at, until)) return;
    held_.hold(slot, time);
    wait(slot);
  }

  void wait(std::uint32_t slot) {
    KeyRows& key = windows_[slot];
    key.serial = ++serial_;
    due_.push({.deadline = key.deadline, .first = key.first, .serial = key.serial, .slot = slot});
  }

  void pass(const TimeStep& step, OperatorContext& context) {
    watermark_ = std::max(watermark_, step.time.ns);  // an added `.watermark` begins behind the emitted windows
    inferred_ = step.inferred;
    const auto reached = [&](std::int64_t deadline) {
      return watermark_ > deadline || ((Kind::inclusive || context.end_of_input) && watermark_ == deadline);
    };
    while (!due_.empty() && reached(due_.earliest())) {
      const DueWindows::Entry* const next = front();
      if (next == nullptr || !reached(next->deadline)) return;
      close_front({.position = step.position, .deadline = {next->deadline}, .inferred = step.inferred}, context);
    }
  }

  void close_front(const Firing& firing, OperatorContext& context) {
    const DueWindows::Entry* const due = front();
    const std::uint32_t slot = due->slot;
    const std::int64_t first = due->first;
    due_.pop();
    close_window(slot, first, firing, std::nullopt, context);
  }

  /// `cause`: the list of the row with which the windows come out.
  void close_key(std::uint32_t slot, EventTime time, const Firing& firing, std::optional<std::uint32_t> cause,
                 OperatorContext& context) {
    KeyRows& key = windows_[slot];
    while (key.deadline < time.ns || (Kind::inclusive && key.deadline == time.ns && !key.is_idle())) {
      key.serial = 0;  // invalidates its entry in `due_`
      close_window(slot, key.first, firing, cause, context);
    }
  }

  void close_window(std::uint32_t slot, std::int64_t first, const Firing& firing, std::optional<std::uint32_t> cause,
                    OperatorContext& context) {
    delayed_.settle(windows_);
    KeyRows& key = windows_[slot];
    const WindowExtent extent = kind_.extent(key);
    ClosingWindow window{.extent = extent, .ends = {}, .is_empty = has_no_rows(key, extent)};
    if (closed_->tells_span() || window.is_empty) window.ends = kind_.ends(key, extent);
    if (window.is_empty && window.ends.start > empty_until_ && window.ends.end > input_end_) {
      key.deadline = KeyRows::no_deadline;
      idle_.push_back(slot);
      return;
    }
    const std::int64_t end = key.deadline;
    if (context.history != nullptr && kind_.reaches_back_to(key) <= context.history->input_until.ns)
      window.marks = catalog::missing_history_marks();
    if (stamps_end_) window.time = end - 1;
    const bool continues_ranking = is_ranked_ && end == closed_until_;
    if (out_ != nullptr && results_ > 0 && !continues_ranking) end_group_if_full(context);
    if (results_ == 0) first_list_ = context.next_list;
    // The merging task puts the keys of all shards into one list.
    if (!continues_ranking || context.notes != nullptr || results_ == 0) list_ = context.next_list++;
    window.list = list_;
    if (context.notes != nullptr && cause) context.notes->inherit(list_, *cause);
    else if (context.notes != nullptr) context.notes->add(list_, {end}, first, tie_break_of(slot));
    closed_until_ = end;
    key.empty_windows = window.is_empty ? key.empty_windows + 1 : 0;
    const bool is_retained = key.empty_windows < empty_.retained;
    if (window.is_empty && !is_retained) expired_.push_back(results_);
    ++results_;
    if (keys_.spellings_differ()) {
      spelled_.push_back(spelling(slot));
      spellings_.folded(slot, is_retained ? spelled_.back() : keys_.key(slot), keys_.key(slot));
    }
    kind_.close(key, extent);
    if constexpr (Kind::has_grid) {
      if (is_retained) kind_.keep_open(key, end);
    }
    window.last = key.deadline == KeyRows::no_deadline;
    closed_->close(slot, key, window, firing);
    if (window.last) idle_.push_back(slot);
    else wait(slot);
  }

  void end_group_if_full(OperatorContext& context) {
    if (closed_->pending() < catalog::GroupEmitter::group_rows) return;
    if (auto* const groups = dynamic_cast<catalog::GroupEmitter*>(out_)) {
      emit_results(context, *groups);
      groups->end_group(first_list_);
    } else {
      out_ = nullptr;
    }
  }

  void emit_results(OperatorContext& context, Emitter& out) {
    ObservedResults results(out);
    closed_->flush(keys_, spelled_, context, expired_.empty() ? out : results);
    report_expired_keys(empty_, results.last(), expired_, context.effects);
    expired_.clear();
    results_ = 0;
    spelled_.clear();
  }

  /// What the windows closed in this call gave goes on; keys without rows are forgotten.
  void complete(const data::Rows& rows, OperatorContext& context, Emitter& out) {
    delayed_.settle(windows_);
    for (const std::uint32_t slot : touched_) {
      windows_[slot].touched = false;
      fold(slot);
    }
    touched_.clear();
    emit_results(context, out);
    out_ = nullptr;
    if (!late_.empty()) {
      data::Bitmap late(rows.size(), false);
      LateObserver* const observer = context.evaluation.late_observer;
      for (const auto& [i, watermark] : late_) {
        late.set(i);
        if (observer != nullptr) observer->late(context.stream, rows, i, watermark);
      }
      context.effects.late(rows.where(late));
      late_.clear();
    }
    for (const std::uint32_t slot : idle_) {
      if (!windows_[slot].is_idle()) continue;
      keys_.forget(slot);
      windows_[slot] = KeyRows();
    }
    idle_.clear();
  }

  /// The rows of the next window that the watermark has reached are complete.
  void fold(std::uint32_t slot) {
    delayed_.settle(windows_);
    KeyRows& key = windows_[slot];
    if (key.head == key.end()) return;
    const std::uint32_t window_end = kind_.extent(key).end;
    std::uint32_t end = key.head;
    while (end < window_end && (by_arrival_ || per_key_ || key.rows[end].time <= watermark_)) ++end;
    if (end == key.head) return;
    if (keys_.spellings_differ() && !key.folded) spellings_.folded(slot, spelling(slot), keys_.key(slot));
    closed_->fold(slot, key, end);
  }

  /// The key of a slot as the first row of its next window has it; of an empty window, as the one before had it.
  [[nodiscard]] data::Value spelling(std::uint32_t slot) const {
    const KeyRows& key = windows_[slot];
    if (key.folded || has_no_rows(key, kind_.extent(key))) return spellings_.of_folded(slot, keys_.key(slot));
    return spellings_.of_row(key.rows[kind_.extent(key).begin].id, keys_.key(slot));
  }

  [[nodiscard]] std::string text_of(std::uint32_t slot) const {
    const data::Value key = keys_.spellings_differ() ? spelling(slot) : keys_.key(slot);
    return key.is_missing() ? "default" : data::display(key);
  }
  /// Orders keys by their text, and those with the same text, such as 1 and "1", by kind.
  [[nodiscard]] std::string tie_break_of(std::uint32_t slot) const {
    std::string text = text_of(slot);
    if (keys_.key(slot).kind() == data::Kind::text) text.push_back('\0');
    return text;
  }

  /// The window that comes out next, or null.
  const DueWindows::Entry* front() {
    const auto renew = [this](const DueWindows::Entry& entry) {
      if (windows_[entry.slot].serial != entry.serial) return false;
      if (windows_[entry.slot].deadline == entry.deadline) return true;
      wait(entry.slot);
      return false;
    };
    return due_.front(renew, [this](std::uint32_t slot) { return tie_break_of(slot); });
  }

  Result<void> load_key(state::SnapshotReader& from) {
    std::uint64_t slot = 0, count = 0, fed = 0, split = 0;
    VARPULIS_CHECK(from.get(slot));
    VARPULIS_CHECK(from.get(count));
    if (slot >= windows_.size())
      return Error(ErrorCode::invalid_data, "corrupt snapshot: a window refers to an unknown key");
    KeyRows& key = windows_[slot];
    for (std::uint64_t i = 0; i < count; ++i) {
      KeptRow row;
      VARPULIS_CHECK(closed_->load_row(row, from));
      key.rows.push_back(row);
      if (!keys_.spellings_differ()) continue;
      data::Value spelling;
      VARPULIS_CHECK(from.get(spelling));
      spellings_.row(row.id, spelling, keys_.key(static_cast<std::uint32_t>(slot)));
    }
    VARPULIS_CHECK(from.get(fed));
    VARPULIS_CHECK(from.get(key.stale));
    VARPULIS_CHECK(from.get(split));
    VARPULIS_CHECK(from.get(key.deadline));
    VARPULIS_CHECK(from.get(key.first));
    VARPULIS_CHECK(from.get(key.folded));
    VARPULIS_CHECK(from.get(key.folded_last));
    if (empty_.retained > 0) {
      std::uint64_t empty_windows = 0;
      VARPULIS_CHECK(from.get(empty_windows));
      key.empty_windows = static_cast<std::uint32_t>(std::min<std::uint64_t>(empty_windows, empty_.retained));
    }
    if (keys_.spellings_differ()) {
      data::Value spelling;
      VARPULIS_CHECK(from.get(spelling));
      spellings_.folded(static_cast<std::uint32_t>(slot), spelling, keys_.key(static_cast<std::uint32_t>(slot)));
    }
    if ((count == 0 && !key.folded && empty_.retained == 0) || fed > count || split > count)
      return Error(ErrorCode::invalid_data, "corrupt snapshot: a window has inconsistent row counts");
    key.fed = static_cast<std::uint32_t>(fed);
    key.stale = closed_->resume(static_cast<std::uint32_t>(slot), key) || key.stale;
    key.split = static_cast<std::uint32_t>(split);
    wait(static_cast<std::uint32_t>(slot));
    return {};
  }

  Kind kind_;
  WindowKeys keys_;
  std::unique_ptr<ClosedWindows> closed_;
  std::vector<KeyRows> windows_;               // by slot
  std::optional<const std::uint32_t*> taken_;  // the slots of the rows that predict_closings() has already taken
  DueWindows due_;                             // entries whose serial is not that of their slot mean nothing any more
  DelayedRows delayed_;                        // empty between batches
  data::HeldTimes held_;
  RowSpellings spellings_;
  std::int64_t watermark_ = EventTime::min().ns;
  bool inferred_ = false;
  std::uint64_t serial_ = 0;
  std::int64_t closed_until_ = EventTime::min().ns;  // the end of the last window that came out
  EmptyWindows empty_;
  bool is_ranked_;
  bool stamps_end_;
  bool by_arrival_;         // keys close together without a watermark: a row is late only if its window has come out
  bool has_delayed_input_;  // likewise, and a checkpoint has `closed_until_` as its watermark
  bool holds_every_row_;
  bool per_key_;
  bool folds_;
  // Of one call:
  std::int64_t key_time_ = EventTime::min().ns;  // with `per_key_`: that of the arriving row's key
  Arrival batch_;
  Emitter* out_ = nullptr;                                 // null: all results wait for complete()
  std::int64_t empty_until_ = EventTime::max().ns;         // empty windows that begin later give no result
  std::int64_t input_end_ = EventTime::min().ns;           // unless they have ended by this time
  std::uint32_t results_ = 0;                              // windows closed and not yet emitted
  std::uint32_t first_list_ = 0;                           // of the first of them
  std::uint32_t list_ = 0;                                 // of the last of them
  std::vector<std::uint32_t> expired_;                     // those that were the last empty window of their key
  std::vector<std::uint32_t> touched_;                     // slots that rows came to
  std::vector<std::uint32_t> ids_;                         // of the rows that arrived
  std::vector<std::pair<std::uint32_t, EventTime>> late_;  // their numbers, and the watermark when they came
  std::vector<std::uint32_t> idle_;                        // slots that may be free now
  std::vector<data::Value> spelled_;                       // once spellings differ: the key of each window closed
};

}  // namespace event_time_windows
}  // namespace varpulis::ops
