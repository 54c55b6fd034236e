// Reordering under `.watermark`. Waiting rows are one queue in (timestamp, arrival) order and a heap of those that came after a later one:
// in-order rows cost a push and a pop, late ones O(log late rows). What an epoch brings and releases is never stored; fields of rows that
// wait longer lie in KeptEvents.
#include "ops/event_time/reorder.h"

#include <algorithm>

#include "catalog/stepwise_operator.h"
#include "ops/event_time/released_rows.h"
#include "ops/rows/row_snapshot.h"
#include "ops/rows/time_merge.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

struct Waiting {
  std::int64_t time;
  std::uint64_t arrival;
  std::uint32_t row;  // its id in the store; of rows of this epoch their number | Reorder::arriving

  friend bool operator<(const Waiting& a, const Waiting& b) { return a.time != b.time ? a.time < b.time : a.arrival < b.arrival; }
};

/// Rows in (timestamp, arrival) order.
class WaitingRows {
 public:
  [[nodiscard]] bool empty() const { return head_ == queue_.size() && late_.empty(); }
  [[nodiscard]] std::size_t size() const { return queue_.size() - head_ + late_.size(); }
  /// Whether a row with this timestamp is the last one so far.
  [[nodiscard]] bool is_last(std::int64_t time) const { return head_ == queue_.size() || time >= queue_.back().time; }
  void add_last(const Waiting& row) { queue_.push_back(row); }
  void add_late(const Waiting& row) {
    late_.push_back(row);
    std::ranges::push_heap(late_, later);
  }
  /// Requires !empty().
  [[nodiscard]] const Waiting& first() const { return late_is_first() ? late_.front() : queue_[head_]; }
  Waiting take_first() { return late_is_first() ? take_late() : queue_[head_++]; }
  /// Takes the rows up to `time`, in order.
  template <typename Use>
  void take_until(std::int64_t time, Use use) {
    for (;;) {
      // As long as no late row comes in between, the queue alone decides.
      const Waiting* const limit = late_.empty() ? nullptr : &late_.front();
      while (head_ < queue_.size() && queue_[head_].time <= time && (limit == nullptr || queue_[head_] < *limit)) use(queue_[head_++]);
      if (limit == nullptr || limit->time > time) return;
      use(take_late());
    }
  }
  /// The rows that were added last, youngest first, as long as `use` says so.
  template <typename Use>
  void for_each_added_last(Use use) {
    for (std::size_t i = queue_.size(); i > head_ && use(queue_[i - 1]); --i) {}
  }
  /// Gives back the room of rows taken; between epochs.
  void compact() {
    if (2 * head_ < queue_.size()) return;
    queue_.erase(queue_.begin(), queue_.begin() + static_cast<std::ptrdiff_t>(head_));
    head_ = 0;
  }
  [[nodiscard]] std::vector<Waiting> in_order() const {
    std::vector<Waiting> rows(queue_.begin() + static_cast<std::ptrdiff_t>(head_), queue_.end());
    rows.insert(rows.end(), late_.begin(), late_.end());
    std::ranges::sort(rows, std::less<>());
    return rows;
  }

 private:
  static bool later(const Waiting& a, const Waiting& b) { return b < a; }
  [[nodiscard]] bool late_is_first() const { return !late_.empty() && (head_ == queue_.size() || late_.front() < queue_[head_]); }
  Waiting take_late() {
    std::ranges::pop_heap(late_, later);
    const Waiting row = late_.back();
    late_.pop_back();
    return row;
  }
  std::vector<Waiting> queue_;  // those before head_ were taken
  std::size_t head_ = 0;
  std::vector<Waiting> late_;   // a heap, first row on top
};

class Reorder final : public Operator {
 public:
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    watermark_ = std::max(watermark_, context.time.ns);
    advance({}, rows, context, out);
  }

  void advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    released_.reserve(rows.size());
    std::size_t at_once = 0;
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); },
        [&](const TimeStep& step) { release(step, context); },
        [&](std::uint32_t i) { at_once += take(rows, i, context) ? 1U : 0U; });
    if (at_once < rows.size() || released_.size() > at_once) return end_batch(rows, context, out);
    context.next_list -= static_cast<std::uint32_t>(at_once);  // the rows keep their lists
    released_.clear();
    if (!rows.empty()) out.emit(rows);
  }

  void take_rows(const data::Rows& rows, std::uint32_t begin, std::uint32_t end, OperatorContext& context) {
    watermark_ = std::max(watermark_, context.time.ns);
    for (std::uint32_t i = begin; i < end; ++i) take(rows, i, context);
  }

  void take_deadline(const Firing& firing, OperatorContext& context) {
    release(waiting_.take_first(), firing, context);
  }

  void end_batch(const data::Rows& rows, OperatorContext& context, Emitter& out) {
    store_.fill(rows, late_rows_, late_ids_);
    late_rows_.clear();
    late_ids_.clear();
    store_arrivals(rows);
    waiting_.compact();
    if (released_.empty()) return;
    context.next_list -= static_cast<std::uint32_t>(released_.size());  // gather() takes the same numbers
    out.emit(released_.gather(store_, rows, context));
    released_.clear();
  }

  [[nodiscard]] std::optional<Deadline> next_deadline() override {
    if (waiting_.empty()) return std::nullopt;
    const Waiting& next = waiting_.first();
    return Deadline{.time = {next.time}, .release = true, .first = static_cast<std::int64_t>(next.arrival)};
  }

  void fire(const Firing& firing, OperatorContext& context, Emitter& out) override {
    take_deadline(firing, context);
    end_batch({}, context, out);
  }

  [[nodiscard]] EventTime output_time_lower_bound() override { return waiting_.empty() ? EventTime::max() : EventTime{waiting_.first().time}; }

  void finish(OperatorContext& context, Emitter& out) override {
    if (waiting_.empty()) return;
    const std::uint32_t position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1;
    while (!waiting_.empty()) take_deadline({.position = position, .deadline = {waiting_.first().time}}, context);
    end_batch({}, context, out);
  }

  [[nodiscard]] StateUsage usage() const override {
    return {.keys = 0, .rows = waiting_.size(), .bytes = store_.bytes() + waiting_.size() * sizeof(Waiting)};
  }

  void save(state::SnapshotWriter& to) const override {
    state::put_max(to, watermark_);
    state::begin_table(to, state::TableKind::keyed, waiting_.size());
    for (const Waiting& row : waiting_.in_order()) {
      data::Array whole;  // only the next operator knows the key (runtime/resharding.cpp)
      if (to.outline() != nullptr) {
        whole = {data::Value::text(store_.type(row.row)), data::Value::map(store_.map(row.row)),
                 data::Value::map(store_.hidden(row.row))};
      }
      const state::Record record(to, {.key = whole, .order = {row.time, static_cast<std::int64_t>(row.arrival)}});
      to.put(row.arrival);
      save_row(store_, row.row, to);
    }
    state::put_max(to, arrivals_);
  }

  Result<void> load(state::SnapshotReader& from) override {
    waiting_ = {};
    store_ = {};
    VARPULIS_CHECK(from.get(watermark_));
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    for (std::uint64_t i = 0; i < count; ++i) {
      Waiting row{};
      VARPULIS_CHECK(from.get(row.arrival));
      VARPULIS_TRY(row.row, load_row(store_, from));
      row.time = store_.time(row.row).ns;
      waiting_.add_last(row);
    }
    return from.get(arrivals_);
  }

 private:
  static constexpr std::uint32_t arriving = ReleasedRows::arriving;

  /// True: the row passes at once.
  bool take(const data::Rows& rows, std::uint32_t i, OperatorContext& context) {
    const std::int64_t time = rows.time(i).ns;
    if (context.notes != nullptr)
      arrivals_ =
          std::max(arrivals_, (context.epoch.first_position + rows.position(i)) * ReleasedRows::arrivals_per_position);
    if (time <= watermark_) {
      released_.push_back(
          {.row = i | arriving, .position = rows.position(i), .deadline = rows.deadline(i), .inferred = false});
      ++context.next_list;
      return true;
    }
    if (waiting_.is_last(time)) {
      waiting_.add_last({.time = time, .arrival = arrivals_++, .row = i | arriving});
    } else {
      // Its place in the heap will change, so it gets its id now.
      late_rows_.push_back(i);
      late_ids_.push_back(store_.reserve());
      waiting_.add_late({.time = time, .arrival = arrivals_++, .row = late_ids_.back()});
    }
    return false;
  }

  void release(const Waiting& row, const Firing& firing, OperatorContext& context) {
    if (context.notes != nullptr)
      context.notes->add(context.next_list, {row.time}, static_cast<std::int64_t>(row.arrival));
    ++context.next_list;
    released_.push_back(
        {.row = row.row, .position = firing.position, .deadline = firing.deadline.ns, .inferred = firing.inferred});
  }

  void release(const TimeStep& step, OperatorContext& context) {
    watermark_ = std::max(watermark_, step.time.ns);
    waiting_.take_until(watermark_, [&](const Waiting& row) {
      release(row, {.position = step.position, .deadline = {row.time}, .inferred = step.inferred}, context);
    });
  }

  /// Rows of this epoch that go on waiting move into the store.
  void store_arrivals(const data::Rows& rows) {
    std::vector<std::uint32_t> indices, ids;
    waiting_.for_each_added_last([&](const Waiting& row) {
      if ((row.row & arriving) == 0) return false;
      indices.push_back(row.row & ~arriving);
      return true;
    });
    store_.add(rows, indices, ids);
    std::size_t i = 0;
    waiting_.for_each_added_last([&](Waiting& row) {
      if (i == ids.size()) return false;
      row.row = ids[i++];
      return true;
    });
  }

  WaitingRows waiting_;
  data::KeptEvents store_;
  ReleasedRows released_;                            // of one batch
  std::vector<std::uint32_t> late_rows_, late_ids_;  // likewise: its rows in the heap, and their ids
  std::int64_t watermark_ = EventTime::min().ns;
  std::uint64_t arrivals_ = 0;
};

class StepwiseReorder final : public StepwiseOperator {
 public:
  void begin_batch(const data::Rows& rows, OperatorContext&) override { rows_ = &rows; }
  void take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext& context) override {
    inner_.take_rows(*rows_, begin, end, context);
  }
  void take_deadline(const Firing& firing, OperatorContext& context) override { inner_.take_deadline(firing, context); }
  void end_batch(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    inner_.end_batch(rows, context, out);
  }
  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    inner_.process(rows, context, out);
  }
  void advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    inner_.advance(steps, rows, context, out);
  }
  void finish(OperatorContext& context, Emitter& out) override { inner_.finish(context, out); }
  [[nodiscard]] std::optional<Deadline> next_deadline() override { return inner_.next_deadline(); }
  [[nodiscard]] EventTime deadline_lower_bound() override { return inner_.output_time_lower_bound(); }
  [[nodiscard]] EventTime output_time_lower_bound() override { return inner_.output_time_lower_bound(); }
  [[nodiscard]] StateUsage usage() const override { return inner_.usage(); }
  void save(state::SnapshotWriter& to) const override { inner_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return inner_.load(from); }

 private:
  Reorder inner_;
  const data::Rows* rows_ = nullptr;
};

template <typename Made>
class ReorderSpec final : public OperatorSpec {
 public:
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Made>(); }
  [[nodiscard]] std::string describe() const override { return "reorder()"; }
  void collect_fields(FieldUse&) const override {}
  [[nodiscard]] bool needs_time() const override { return true; }
  [[nodiscard]] bool holds_rows() const override { return true; }
  [[nodiscard]] EventTime earliest_deadline(EventTime row) const override { return row; }
  [[nodiscard]] StateScope state_scope() const override { return {.rows = StateScope::Rows::any}; }
  [[nodiscard]] std::string state_bound() const override { return "the rows within the out-of-order bound"; }
};

}  // namespace

OperatorSpecPtr reorder() { return std::make_shared<ReorderSpec<Reorder>>(); }
OperatorSpecPtr stepwise_reorder() { return std::make_shared<ReorderSpec<StepwiseReorder>>(); }

}  // namespace varpulis::ops
