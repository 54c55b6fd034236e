// The one operator that reorders rows: for `.watermark`, for SQL, and between operators that hold rows and their readers.
// A row that is released in the batch in which it arrives is never stored.
#include "ops/event_time/reorder.h"

#include <algorithm>
#include <set>

#include "catalog/timed_operator.h"
#include "ops/event_time/released_rows.h"
#include "ops/event_time/waiting_budget.h"
#include "ops/event_time/waiting_rows.h"
#include "ops/rows/evaluate.h"
#include "ops/rows/row_snapshot.h"
#include "ops/rows/saturated_time.h"
#include "ops/rows/time_merge.h"
#include "state/keyed_items.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class Reorder final : public TimedOperator {
 public:
  explicit Reorder(const ReorderPlan& plan)
      : by_due_time_(plan.key == SortKey::due_time),
        keeps_peers_(plan.keeps_peers_together),
        delay_(plan.keeps_peers_together ? 1 : plan.lag),
        new_time_(plan.new_time) {}

  void begin_batch(const data::Rows& rows, OperatorContext& context) override {
    rows_ = new_time_ && !rows.empty() ? with_new_time(data::compact(rows), context) : rows;
    released_.reserve(rows.size());
    first_list_ = context.next_list;
  }

  void take_rows(std::uint32_t begin, std::uint32_t end, OperatorContext& context) override {
    watermark_ = std::max(watermark_, context.time.ns);
    for (std::uint32_t i = begin; i < end; ++i)
      take(i, by_due_time_ && i > begin && rows_.list(i) == rows_.list(i - 1), context);
  }

  void take_deadline(const Firing& firing, OperatorContext& context) override {
    release_first(firing, context);
    while (by_due_time_ && !waiting_.empty() && waiting_.first().continues_list) release_first(firing, context);
  }

  void end_batch(const data::Rows&, OperatorContext& context, Emitter& out) override {
    const data::Rows rows = std::exchange(rows_, {});
    store_.fill(rows, late_rows_, late_ids_);
    late_rows_.clear();
    late_ids_.clear();
    store_arrivals(rows);
    waiting_.compact();
    const bool is_unchanged = passed_at_once_ == rows.size() && released_.size() == rows.size();
    if (!released_.empty()) out.emit(is_unchanged ? rows : released_.gather(store_, rows, context));
    released_.clear();
    passed_at_once_ = 0;
  }

  void advance(TimeSteps steps, const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    begin_batch(rows, context);
    const auto on_time = [&](const TimeStep& step) {
      watermark_ = std::max(watermark_, step.time.ns);
      while (!waiting_.empty() && deadline_lower_bound().ns <= watermark_)
        release_first({.position = step.position, .deadline = deadline_lower_bound(), .inferred = step.inferred},
                      context);
    };
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); }, on_time,
        [&](std::uint32_t i) { take(i, false, context); });
    end_batch(rows, context, out);
  }

  [[nodiscard]] std::optional<Deadline> next_deadline() override {
    if (waiting_.empty()) return std::nullopt;
    const WaitingRow& next = waiting_.first();
    return Deadline{.time = deadline_lower_bound(),
                    .release = true,
                    .first = static_cast<std::int64_t>(next.arrival),
                    .row_due = next.due};
  }
  [[nodiscard]] EventTime deadline_lower_bound() override {
    if (waiting_.empty()) return EventTime::max();
    return by_due_time_ ? EventTime::min() : EventTime{later_by(waiting_.first().time, delay_)};
  }
  [[nodiscard]] EventTime output_time_lower_bound() override {
    if (waiting_.empty()) return EventTime::max();
    return {by_due_time_ ? *times_.begin() : waiting_.first().time};
  }

  void finish(OperatorContext& context, Emitter& out) override {
    const std::uint32_t position = std::max<std::uint32_t>(context.epoch.positions, 1) - 1;
    begin_batch({}, context);
    // Time never passes the last peers, which follow the results of all deadlines.
    while (!waiting_.empty())
      release_first({.position = position, .deadline = keeps_peers_ ? EventTime::max() : waiting_.first().key.time},
                    context);
    end_batch({}, context, out);
  }

  void add_accounts(std::vector<BudgetAccount*>& to) override { to.push_back(&budget_.account()); }
  [[nodiscard]] StateUsage usage() const override {
    return {.keys = 0, .rows = waiting_.size(), .bytes = store_.bytes() + waiting_.size() * sizeof(WaitingRow)};
  }

  void save(state::SnapshotWriter& to) const override {
    const std::vector<WaitingRow> rows = waiting_.in_order();
    state::put_max(to, watermark_);
    save_table(rows, to, [&](const WaitingRow& row) {
      to.put(row.arrival);
      save_row(store_, row.row, to);
    });
    state::put_max(to, arrivals_);
    save_due_times(rows, to);
    budget_.account().save(to);
  }

  Result<void> load(state::SnapshotReader& from) override {
    waiting_ = {};
    store_ = {};
    times_.clear();
    VARPULIS_CHECK(from.get(watermark_));
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    std::vector<WaitingRow> rows;
    for (std::uint64_t i = 0; i < count; ++i) {
      WaitingRow& row = rows.emplace_back();
      VARPULIS_CHECK(from.get(row.arrival));
      VARPULIS_TRY(row.row, load_row(store_, from));
      row.key.time = store_.time(row.row);
      row.time = row.key.time.ns;
      if (by_due_time_) row.due = row.key;
    }
    VARPULIS_CHECK(from.get(arrivals_));
    VARPULIS_CHECK(load_due_times(rows, from));
    for (WaitingRow& row : rows) {
      if (by_due_time_) row.key = row.due;
      if (by_due_time_) times_.insert(row.time);
      waiting_.add_last(row);
    }
    return budget_.account().load(from, 0);
  }

 private:
  static constexpr std::uint32_t arriving = ReleasedRows::arriving;
  static constexpr std::string_view due_section = "due times";

  data::Rows with_new_time(data::Rows dense, OperatorContext& context) const {
    const data::ColumnPtr times = evaluate(*new_time_, dense, context);
    auto keys = std::make_shared<data::Keys>(*dense.keys);
    for (std::size_t i = 0; i < dense.size(); ++i) {
      const data::Value time = times->value(i);
      if (time.kind() == data::Kind::timestamp) keys->time[i] = time.as_time().ns;
    }
    dense.keys = std::move(keys);
    return dense;
  }

  void take(std::uint32_t i, bool continues_list, OperatorContext& context) {
    const std::int64_t time = rows_.time(i).ns;
    const std::uint32_t position = rows_.position(i);
    if (context.notes != nullptr)
      arrivals_ = std::max(arrivals_, (context.epoch.first_position + position) * ReleasedRows::arrivals_per_position);
    const DueTime key = by_due_time_ ? context.due : DueTime{.time = {time}};
    const bool is_ready = by_due_time_ ? key <= context.overdue : later_by(time, delay_) <= watermark_;
    if (is_ready && (waiting_.empty() || key < waiting_.first().key)) {
      ++passed_at_once_;
      released_.push_back({.row = i | arriving,
                           .position = position,
                           .deadline = rows_.deadline(i),
                           .inferred = false,
                           .continues_list = continues_list});
      return;
    }
    WaitingRow row{.key = key,
                   .arrival = arrivals_++,
                   .due = context.due,
                   .time = time,
                   .row = i | arriving,
                   .continues_list = continues_list};
    if (by_due_time_) times_.insert(time);
    if (waiting_.is_last(key)) {
      waiting_.add_last(row);
    } else {
      // Its place in the heap will change, so it gets its id now.
      late_rows_.push_back(i);
      row.row = late_ids_.emplace_back(store_.reserve());
      waiting_.add_late(row);
    }
    for (std::uint64_t excess = budget_.excess(waiting_.size(), rows_, i, context); excess > 0; --excess)
      release_first({.position = position, .deadline = {rows_.deadline(i)}}, context);
  }

  void release_first(const Firing& firing, OperatorContext& context) {
    const WaitingRow& row = waiting_.first();
    if (context.notes != nullptr) {
      context.notes->add(first_list_ + static_cast<std::uint32_t>(released_.size()), {row.time},
                         static_cast<std::int64_t>(row.arrival));
    }
    released_.push_back({.row = row.row,
                         .position = firing.position,
                         .deadline = firing.deadline.ns,
                         .inferred = firing.inferred,
                         .continues_list = row.continues_list});
    if (by_due_time_) times_.erase(times_.find(row.time));
    waiting_.remove_first();
  }

  /// Rows of this batch that go on waiting move into the store.
  void store_arrivals(const data::Rows& rows) {
    std::vector<std::uint32_t> indices, ids;
    waiting_.for_each_added_last([&](const WaitingRow& row) {
      if ((row.row & arriving) == 0) return false;
      indices.push_back(row.row & ~arriving);
      return true;
    });
    store_.add(rows, indices, ids);
    std::size_t i = 0;
    waiting_.for_each_added_last([&](WaitingRow& row) {
      if (i == ids.size()) return false;
      row.row = ids[i++];
      return true;
    });
  }

  template <typename Save>
  void save_table(std::span<const WaitingRow> rows, state::SnapshotWriter& to, Save save_one) const {
    state::begin_table(to, state::TableKind::keyed, rows.size());
    for (const WaitingRow& row : rows) {
      data::Array whole;  // only the next operator knows the key (runtime/resharding.cpp)
      if (to.outline() != nullptr) {
        whole = {data::Value::text(store_.type(row.row)), data::Value::map(store_.map(row.row)),
                 data::Value::map(store_.hidden(row.row))};
      }
      const state::Record record(to, {.key = whole, .order = {row.time, static_cast<std::int64_t>(row.arrival)}});
      save_one(row);
    }
  }

  /// An optional section, which earlier releases ignore. Its table is parallel to that of the rows.
  void save_due_times(std::span<const WaitingRow> rows, state::SnapshotWriter& to) const {
    const auto is_delayed = [&](const WaitingRow& row) { return by_due_time_ || row.due.time.ns >= row.time; };
    if (!state::in_any_shard(to, std::ranges::any_of(rows, is_delayed))) return;
    to.section(due_section);
    save_table(rows, to, [&](const WaitingRow& row) {
      to.put(static_cast<std::int64_t>(static_cast<std::uint64_t>(row.due.time.ns) -
                                       static_cast<std::uint64_t>(row.time)));
      to.put(row.due.sequence);
      to.put(row.continues_list);
    });
  }

  static Result<void> load_due_times(std::span<WaitingRow> rows, state::SnapshotReader& from) {
    if (from.at_end() || !state::SnapshotReader(from).section(due_section)) return {};
    VARPULIS_CHECK(from.section(due_section));
    std::uint64_t count = 0;
    VARPULIS_CHECK(from.get(count));
    if (count != rows.size())
      return Error(ErrorCode::invalid_data, "corrupt snapshot: the due times do not match the waiting rows");
    for (WaitingRow& row : rows) {
      std::int64_t delay = 0;
      VARPULIS_CHECK(from.get(delay));
      VARPULIS_CHECK(from.get(row.due.sequence));
      VARPULIS_CHECK(from.get(row.continues_list));
      row.due.time.ns =
          static_cast<std::int64_t>(static_cast<std::uint64_t>(row.time) + static_cast<std::uint64_t>(delay));
    }
    return {};
  }

  const bool by_due_time_, keeps_peers_;
  const std::uint64_t delay_;  // ns
  const ExpressionPtr new_time_;
  WaitingRows waiting_;
  std::multiset<std::int64_t> times_;  // of the waiting rows, if they are sorted by due time
  data::KeptEvents store_;
  WaitingBudget budget_;
  std::int64_t watermark_ = EventTime::min().ns;
  std::uint64_t arrivals_ = 0;
  // Of one batch:
  data::Rows rows_;
  ReleasedRows released_;
  std::size_t passed_at_once_ = 0;
  std::uint32_t first_list_ = 0;                     // of the released rows
  std::vector<std::uint32_t> late_rows_, late_ids_;  // its rows in the heap, and their ids
};

class ReorderSpec final : public OperatorSpec {
 public:
  explicit ReorderSpec(ReorderPlan plan) : plan_(std::move(plan)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Reorder>(plan_); }
  [[nodiscard]] std::string describe() const override { return plan_.text; }
  void collect_fields(FieldUse& use) const override {
    if (plan_.new_time) plan_.new_time->collect_fields(use);
  }
  [[nodiscard]] OperatorFlags flags() const override {
    return {.needs_time = true, .holds_rows = true, .sorts_by = plan_.key, .frontier_lag = plan_.lag};
  }
  [[nodiscard]] EventTime earliest_deadline(EventTime row) const override { return row; }
  [[nodiscard]] StateScope state_scope() const override { return {.rows = plan_.scope}; }
  [[nodiscard]] std::string state_bound() const override { return plan_.holds; }
  [[nodiscard]] std::size_t budget_shares() const override { return 1; }

 private:
  ReorderPlan plan_;
};

}  // namespace

OperatorSpecPtr reorder(ReorderPlan plan) { return std::make_shared<ReorderSpec>(std::move(plan)); }

}  // namespace varpulis::ops
