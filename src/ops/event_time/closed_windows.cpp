#include "ops/event_time/closed_windows.h"

#include <set>

#include "data/column_builder.h"
#include "data/kept_events.h"
#include "data/result_marks.h"
#include "ops/rows/row_snapshot.h"
#include "ops/windows/window_fold.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using namespace catalog;
using catalog::WindowStep;

data::ColumnPtr column_of(std::span<const data::Value> values) {
  data::ColumnBuilder column;
  for (std::size_t i = 0; i < values.size(); ++i) column.value(i, values[i]);
  return column.finish(values.size());
}

/// What both kinds share: the kept rows. Those that leave do so in flush(); until then they may still be gathered.
class StoredWindows : public ClosedWindows {
 public:
  void forget(std::uint32_t id) final { store_.erase(id); }
  [[nodiscard]] std::uint64_t rows() const final { return store_.size(); }

  void save_row(std::uint32_t id, state::SnapshotWriter& to) const final {
    ops::save_row(store_, id, to);
  }
  Result<void> load_row(KeptRow& row, state::SnapshotReader& from) override {
    VARPULIS_TRY(row.id, ops::load_row(store_, from));
    row.time = store_.time(row.id).ns;
    return {};
  }

 protected:
  /// The rows of `key` before `place` leave.
  void drop(KeyRows& key, std::uint32_t place) {
    for (std::uint32_t i = key.head; i < place; ++i) store_.erase(key.rows[i].id);
    key.drop(place);
  }
  data::KeptEvents store_;
};

/// Keeps the values of the aggregates' arguments. A window is fed when it comes out: what is in it already stays, rows below its start
/// leave, rows up to its end join; only a late row among those fed before makes it begin anew.
class AggregatedWindows final : public StoredWindows {
 public:
  AggregatedWindows(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots, bool overlapping)
      : fold_(std::move(plan), roots, overlapping), overlapping_(overlapping) {
    std::vector<std::string> names;
    for (std::size_t a = 0; a < fold_.arguments(); ++a) names.push_back(fmt::format("{}", a));
    schema_ = std::make_shared<const data::Schema>(std::move(names));
  }

  void keep(const data::Rows& rows, OperatorContext& context, std::vector<std::uint32_t>& ids) override {
    auto batch = std::make_shared<data::Batch>();
    batch->rows = static_cast<std::uint32_t>(rows.size());
    batch->schema = schema_;
    batch->columns = fold_.evaluate_arguments(rows, context);
    const data::Rows arguments = with_type(with_events(rows, std::move(batch)), type_);
    indices_.resize(rows.size());
    for (std::uint32_t i = 0; i < rows.size(); ++i) indices_[i] = i;
    store_.add(arguments, indices_, ids);
  }

  [[nodiscard]] bool folds() const override { return !overlapping_; }
  void fold(std::uint32_t slot, KeyRows& key, std::uint32_t end) override {
    key.folded_last = key.time_before(end);
    key.folded = true;
    if (has_partial_row(key, key.head, end)) partial_slots_.insert(slot);
    for (std::uint32_t i = key.head; i < end; ++i) {
      added_.push_back(key.rows[i].id);
      step(slot, WindowStep::add);
    }
    drop(key, end);
  }

  [[nodiscard]] bool tells_span() const override { return fold_.plan().tells_span; }
  void close(std::uint32_t slot, KeyRows& key, const ClosingWindow& window, const Firing& firing) override {
    const WindowExtent& extent = window.extent;
    if (tells_span()) {
      start_.push_back(window.ends.start);
      end_.push_back(window.ends.end);
    }
    if (window.is_empty) stamps_.empty.push_back(static_cast<std::uint32_t>(slots_.size()));
    std::uint32_t evictions = 0;
    if (key.fed > key.head && (key.stale || key.fed <= extent.begin)) {
      step(slot, WindowStep::clear);
      key.fed = extent.begin;
    } else if (key.fed > key.head) {
      evictions = extent.begin - key.head;
      for (std::uint32_t i = key.head; i < extent.begin; ++i) evicted_.push_back(key.rows[i].id);
    } else {
      key.fed = extent.begin;
    }
    key.stale = false;
    for (std::uint32_t i = key.fed; i < extent.end; ++i) {
      added_.push_back(key.rows[i].id);
      if (i + 1 < extent.end) step(slot, WindowStep::add);
    }
    const bool joins = key.fed < extent.end;
    const bool clears = window.last || extent.next == extent.end;
    step(slot, static_cast<std::uint8_t>((joins ? WindowStep::add : 0) | WindowStep::emit | (clears ? WindowStep::clear : 0)), evictions);
    key.fed = extent.end;
    slots_.push_back(slot);
    stamps_.position.push_back(firing.position);
    stamps_.time.push_back(window.time.value_or(window.is_empty ? window.ends.start : key.time_before(extent.end)));
    stamps_.list.push_back(window.list);
    stamps_.deadline.push_back(firing.deadline.ns);
    const bool is_partial = partial_slots_.erase(slot) > 0 || has_partial_row(key, extent.begin, extent.end);
    stamps_.flags.push_back(static_cast<std::uint8_t>((firing.inferred ? data::Keys::inferred : 0) |
                                                      (is_partial ? data::partial_result : 0) | window.marks));
    key.folded = false;
    drop(key, window.last ? key.end() : clears ? extent.next : extent.begin);
  }

  void flush(const WindowKeys& keys, std::span<const data::Value> spelled, OperatorContext& context, Emitter& out) override {
    if (!script_.steps.empty()) {
      script_.slots = keys.slot_end();
      script_.added = static_cast<std::uint32_t>(added_.size());
      script_.evicted = static_cast<std::uint32_t>(evicted_.size());
      script_.emitted = static_cast<std::uint32_t>(slots_.size());
      std::vector<data::ColumnPtr> joining(fold_.arguments()), leaving(fold_.arguments());
      for (std::size_t a = 0; a < joining.size(); ++a) {
        joining[a] = store_.gather(schema_->name(a), added_);
        if (overlapping_ && fold_.wants_evicted(a)) leaving[a] = store_.gather(schema_->name(a), evicted_);
      }
      if (!fold_.plan().hides_partition() || !stamps_.empty.empty())
        stamps_.key = spelled.empty() ? keys.keys_of(slots_) : column_of(spelled);
      if (tells_span()) stamps_.span = {.start = time_column(std::exchange(start_, {})), .end = time_column(std::exchange(end_, {}))};
      fold_.run(script_, joining, leaving, std::move(stamps_), context, out);
      script_ = {};
      stamps_ = {};
      added_.clear();
      evicted_.clear();
      slots_.clear();
    }
    store_.end();
  }

  [[nodiscard]] std::size_t pending() const override { return script_.steps.size(); }
  [[nodiscard]] std::uint64_t bytes() const override { return store_.bytes() + fold_.bytes(); }
  void save(state::SnapshotWriter& to) const override {
    fold_.save(to, [this](state::SnapshotWriter& notes) {
      notes.put(std::uint64_t{fold_.arguments()});
      for (std::size_t a = 0; a < fold_.arguments(); ++a) notes.put(fold_.argument_text(a));
      state::begin_table(notes, state::TableKind::some_slots, partial_slots_.size());
      for (const std::uint32_t slot : partial_slots_) {
        const state::Record record(notes, {.slot = slot});
        state::put_slot(notes, slot);
      }
    });
  }
  Result<void> load(state::SnapshotReader& from) override {
    WindowFold::Saved saved;
    VARPULIS_CHECK(fold_.load(from, &saved));
    partial_slots_.clear();
    if (saved.notes) VARPULIS_CHECK(load_notes(state::SnapshotReader(*saved.notes), saved.arguments));
    lacks_calls_ = saved.lacks_calls;
    find_saved_arguments(saved.arguments);
    return {};
  }
  Result<void> load_row(KeptRow& row, state::SnapshotReader& from) override {
    if (has_same_arguments_) {
      VARPULIS_CHECK(StoredWindows::load_row(row, from));
    } else {
      VARPULIS_CHECK(load_changed_row(row, from));
    }
    has_partial_rows_ = has_partial_rows_ || store_.type(row.id) == partial_type;
    return {};
  }
  [[nodiscard]] bool resume(std::uint32_t slot, const KeyRows& key) override {
    if (lacks_calls_ && key.folded) partial_slots_.insert(slot);
    if (lacks_calls_ || lacks_arguments_) return key.fed > key.head;
    std::vector<std::uint32_t> fed;
    for (std::uint32_t i = key.head; i < key.fed; ++i) fed.push_back(key.rows[i].id);
    for (std::size_t a = 0; !fed.empty() && a < fold_.arguments(); ++a) {
      if (fold_.wants_evicted(a) && fold_.has_missed(a, *store_.gather(schema_->name(a), fed))) return true;
    }
    return false;
  }
  void note_lacking_rows(std::uint32_t slot) override { partial_slots_.insert(slot); }

 private:
  /// The type of a stored row that lacks an argument, because an earlier version of the program did not need it.
  static constexpr std::string_view partial_type = "partial";

  [[nodiscard]] bool has_partial_row(const KeyRows& key, std::uint32_t begin, std::uint32_t end) const {
    for (std::uint32_t i = begin; has_partial_rows_ && i < end; ++i) {
      if (store_.type(key.rows[i].id) == partial_type) return true;
    }
    return false;
  }

  Result<void> load_notes(state::SnapshotReader from, std::vector<std::string>& arguments) {
    arguments.clear();
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    for (; count > 0; --count) VARPULIS_CHECK(from.get(arguments.emplace_back()));
    VARPULIS_CHECK(from.get(count));
    for (std::uint64_t slot = 0; count > 0; --count) {
      VARPULIS_CHECK(from.get(slot));
      partial_slots_.insert(static_cast<std::uint32_t>(slot));
    }
    return {};
  }

  void find_saved_arguments(std::vector<std::string> saved) {
    saved_names_.assign(fold_.arguments(), {});
    has_same_arguments_ = saved.size() == fold_.arguments();
    lacks_arguments_ = false;
    for (std::size_t a = 0; a < fold_.arguments(); ++a) {
      const auto found = std::ranges::find(saved, fold_.argument_text(a));
      if (found != saved.end()) {
        saved_names_[a] = fmt::format("{}", found - saved.begin());
        found->clear();  // equal arguments with function calls each have their own values
      }
      lacks_arguments_ = lacks_arguments_ || found == saved.end();
      has_same_arguments_ = has_same_arguments_ && saved_names_[a] == schema_->name(a);
    }
  }

  Result<void> load_changed_row(KeptRow& row, state::SnapshotReader& from) {
    data::KeptEvents saved;
    VARPULIS_TRY(const std::uint32_t id, ops::load_row(saved, from));
    const data::Map before = saved.map(id);
    data::Map values;
    for (std::size_t a = 0; a < saved_names_.size(); ++a) {
      if (const data::Value* const value = before.find(saved_names_[a])) values.set(schema_->name(a), *value);
    }
    const std::string_view type = lacks_arguments_ ? partial_type : std::string_view(saved.type(id));
    row.id = store_.add(type, saved.time(id), saved.root(id), saved.flags(id), values, {});
    row.time = saved.time(id).ns;
    return {};
  }

  void step(std::uint32_t slot, std::uint8_t what, std::uint32_t evictions = 0) {
    script_.steps.push_back({.slot = slot, .evictions = evictions, .what = what});
  }

  WindowFold fold_;
  bool overlapping_;
  data::SchemaPtr schema_;  // an argument is a field named by its number
  std::shared_ptr<const std::string> type_ = std::make_shared<const std::string>();
  std::vector<std::uint32_t> indices_;
  std::set<std::uint32_t> partial_slots_;  // some aggregate lacks rows that were folded into the open window
  bool has_partial_rows_ = false;
  // Of the last load():
  std::vector<std::string> saved_names_;  // by argument: its field in the saved rows; empty: they lack it
  bool has_same_arguments_ = true, lacks_arguments_ = false, lacks_calls_ = false;
  // Since the last flush():
  WindowScript script_;
  std::vector<std::uint32_t> added_, evicted_;  // ids
  std::vector<std::uint32_t> slots_;            // by emitting step
  WindowStamps stamps_;
  data::Buffer<std::int64_t> start_, end_;      // likewise, if tells_span()
};

class ReleasedWindows : public StoredWindows {
 public:
  explicit ReleasedWindows(bool tells_span, std::uint8_t marks_of_rows = 0xff)
      : tells_span_(tells_span), marks_of_rows_(marks_of_rows) {}
  [[nodiscard]] bool tells_span() const override { return tells_span_; }
  void fold(std::uint32_t, KeyRows&, std::uint32_t) override {}
  void keep(const data::Rows& rows, OperatorContext&, std::vector<std::uint32_t>& ids) override {
    indices_.resize(rows.size());
    for (std::uint32_t i = 0; i < rows.size(); ++i) indices_[i] = i;
    store_.add(rows, indices_, ids);
  }

  void close(std::uint32_t, KeyRows& key, const ClosingWindow& window, const Firing& firing) override {
    for (std::uint32_t i = window.extent.begin; i < window.extent.end; ++i) released_.push_back(key.rows[i].id);
    stamp(window, firing);
    drop(key, window.last ? key.end() : window.extent.next);
  }

  void flush(const WindowKeys&, std::span<const data::Value>, OperatorContext& context, Emitter& out) override {
    if (!released_.empty()) {
      data::KeptEvents::Gathered gathered = store_.gather(released_);
      data::Keys& keys = *gathered.keys;
      keys.first_position = context.epoch.first_position;
      for (std::uint8_t& marks : keys.flags) marks &= marks_of_rows_;
      keys.list.resize(released_.size());
      keys.deadline.resize(released_.size());
      if (std::ranges::any_of(stamps_, [](const Stamp& stamp) { return stamp.marks != 0; }))
        keys.flags.resize(released_.size(), 0);
      data::Buffer<std::int64_t> start, end;
      std::size_t i = 0;
      for (const Stamp& stamp : stamps_) {
        for (; i < stamp.rows_end; ++i) {
          keys.position[i] = stamp.firing.position;
          keys.list[i] = stamp.list;
          keys.deadline[i] = stamp.firing.deadline.ns;
          if (stamp.marks != 0) keys.flags[i] |= stamp.marks;
          if (!tells_span_) continue;
          start.push_back(stamp.ends.start);
          end.push_back(stamp.ends.end);
        }
      }
      if (tells_span_) {
        const WindowSpan span{.start = time_column(std::move(start)), .end = time_column(std::move(end))};
        gathered.rows.batch = with_window_span(std::move(gathered.rows.batch), span);
      }
      released_.clear();
      stamps_.clear();
      complete(gathered.rows, context);
      out.emit(std::move(gathered.rows));
    }
    stamps_.clear();
    store_.end();
  }

  [[nodiscard]] std::size_t pending() const override { return released_.size(); }
  [[nodiscard]] std::uint64_t bytes() const override { return store_.bytes(); }
  void save(state::SnapshotWriter&) const override {}
  Result<void> load(state::SnapshotReader&) override { return {}; }

 protected:
  virtual void complete(data::Rows& /*released*/, OperatorContext& /*context*/) {}
  void stamp(const ClosingWindow& window, const Firing& firing) {
    stamps_.push_back(
        {.rows_end = released_.size(),
         .list = window.list,
         .firing = firing,
         .ends = window.ends,
         .marks = static_cast<std::uint8_t>((firing.inferred ? data::Keys::inferred : 0) | window.marks)});
  }
  /// Gives the stamped windows their rows.
  void release(WindowDigest::Release rows) {
    released_ = std::move(rows.ids);
    std::size_t end = 0;
    for (std::size_t emission = 0; emission < stamps_.size(); ++emission) {
      while (end < released_.size() && rows.emission[end] == emission) ++end;
      stamps_[emission].rows_end = end;
    }
  }

 private:
  struct Stamp {
    std::size_t rows_end;
    std::uint32_t list;
    Firing firing;
    WindowEnds ends;
    std::uint8_t marks;
  };
  bool tells_span_;
  std::uint8_t marks_of_rows_;
  std::vector<std::uint32_t> indices_;
  std::vector<std::uint32_t> released_;  // ids, since the last flush()
  std::vector<Stamp> stamps_;
};

/// The rows from KeyRows::head to KeyRows::fed are in the digest's window.
class DigestedWindows final : public ReleasedWindows {
 public:
  DigestedWindows(bool tells_span, const DigestPlan& plan) : ReleasedWindows(tells_span), digest_(make_digest(plan)) {}

  void keep(const data::Rows& rows, OperatorContext& context, std::vector<std::uint32_t>& ids) override {
    ReleasedWindows::keep(rows, context, ids);
    digest_->admit(rows, std::span(ids).last(rows.size()), context);
  }

  void close(std::uint32_t slot, KeyRows& key, const ClosingWindow& window, const Firing& firing) override {
    const WindowExtent& extent = window.extent;
    if (std::exchange(key.stale, false) || extent.begin > key.head || key.fed > extent.end) {
      script_.steps.push_back({.slot = slot, .evictions = 0, .what = WindowStep::clear});
      key.fed = extent.begin;
    }
    for (; key.fed < extent.end; ++key.fed) {
      joining_.push_back(key.rows[key.fed].id);
      script_.steps.push_back({.slot = slot, .evictions = 0, .what = WindowStep::add});
    }
    const bool clears = window.last || extent.next >= extent.end;
    script_.steps.push_back({.slot = slot, .evictions = 0, .what = WindowStep::emit});
    script_.steps.push_back({.slot = slot,
                             .evictions = clears ? 0 : extent.next - extent.begin,
                             .what = clears ? WindowStep::clear : std::uint8_t{0}});
    stamp(window, firing);
    drop(key, window.last ? key.end() : extent.next);
  }

  void flush(const WindowKeys& keys, std::span<const data::Value> spelled, OperatorContext& context,
             Emitter& out) override {
    digest_->admit_loaded(store_, std::exchange(loaded_, {}), context);
    script_.slots = keys.slot_end();
    release(digest_->run(script_, joining_));
    script_.steps.clear();
    joining_.clear();
    ReleasedWindows::flush(keys, spelled, context, out);
  }

  [[nodiscard]] std::size_t pending() const override { return script_.steps.size(); }
  [[nodiscard]] std::uint64_t bytes() const override { return store_.bytes() + digest_->bytes(); }
  Result<void> load_row(KeptRow& row, state::SnapshotReader& from) override {
    VARPULIS_CHECK(ReleasedWindows::load_row(row, from));
    loaded_.push_back(row.id);
    return {};
  }
  [[nodiscard]] bool resume(std::uint32_t /*slot*/, const KeyRows& /*key*/) override { return true; }

 protected:
  void complete(data::Rows& released, OperatorContext& context) override { digest_->complete(released, context); }

 private:
  std::unique_ptr<WindowDigest> digest_;
  std::vector<std::uint32_t> loaded_;  // ids that the digest has yet to see
  // Since the last flush():
  WindowScript script_;
  std::vector<std::uint32_t> joining_;
};

}  // namespace

std::unique_ptr<ClosedWindows> aggregated_windows(std::shared_ptr<const AggregatePlan> plan, RootNumbers roots, bool overlapping) {
  return std::make_unique<AggregatedWindows>(std::move(plan), roots, overlapping);
}

std::unique_ptr<ClosedWindows> released_windows(bool tells_span, std::uint8_t marks_of_rows,
                                                const DigestPlanPtr& digest) {
  if (digest) return std::make_unique<DigestedWindows>(tells_span, *digest);
  return std::make_unique<ReleasedWindows>(tells_span, marks_of_rows);
}

}  // namespace varpulis::ops
