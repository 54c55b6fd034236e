#include "ops/rowpatterns/recognizer.h"

#include "catalog/timed_operator.h"
#include "data/compare.h"
#include "ops/rowpatterns/attempt_tracer.h"
#include "ops/rowpatterns/match_rows.h"
#include "ops/rows/saturated_time.h"
#include "ops/rows/time_merge.h"
#include "state/closed_ends.h"

namespace varpulis::ops::rowpatterns {
namespace {

constexpr std::uint32_t prefetch_rows = 4;
constexpr std::string_view order_hint = "Hint: read the table from a stream with `.watermark(out_of_order: ...)`";

class Recognizer final : public catalog::TimedOperator {
 public:
  using Context = catalog::OperatorContext;

  Recognizer(std::shared_ptr<const Plan> plan, RootNumbers roots)
      : plan_(std::move(plan)),
        clause_(plan_->clause),
        search_(clause_.program, plan_->dependencies),
        store_(*plan_),
        table_(*plan_, store_),
        reader_(*plan_, store_, occasion_),
        results_(*plan_, store_, occasion_, roots),
        tracer_(plan_->observer == nullptr ? nullptr : std::make_unique<AttemptTracer>(*plan_, store_, occasion_)) {}

  void advance(catalog::TimeSteps steps, const data::Rows& rows, Context& context, catalog::Emitter& out) override {
    if (!plan_->has_deadlines()) return Operator::advance(steps, rows, context, out);
    begin_batch(rows, context);
    bool is_inferred = false;
    const auto on_time = [&](const catalog::TimeStep& step) {
      stream_time_ = std::max(stream_time_, step.time.ns);
      is_inferred = step.inferred;
    };
    const auto is_due = [&] { return table_.is_due(stream_time_); };
    const auto on_due = [&](std::uint32_t position) {
      while (is_due())
        take_deadline({.position = position, .deadline = deadline_lower_bound(), .inferred = is_inferred}, context);
    };
    for_each_position(
        steps, rows.size(), [&](std::uint32_t i) { return rows.position(i); }, context.epoch.positions,
        context.end_of_input, on_time, is_due, on_due, [&](std::uint32_t i) { take_rows(i, i + 1, context); });
    end_batch(rows, context, out);
  }

  void begin_batch(const data::Rows& rows, Context& context) override {
    rows_ = &rows;
    occasion_ = {.context = &context};
    reader_.begin_batch();
    if (tracer_) tracer_->begin_batch();
    if (!rows.empty()) ids_ = table_.find_or_add(store_.begin_batch(rows, context), rows.size());
  }

  void take_rows(std::uint32_t begin, std::uint32_t end, Context& context) override {
    for (std::uint32_t i = begin; i < end; ++i) {
      if (i + 2 * prefetch_rows < ids_.size()) table_.prefetch(ids_[i + prefetch_rows], ids_[i + 2 * prefetch_rows]);
      occasion_.position = rows_->position(i);
      occasion_.deadline = rows_->deadline(i);
      occasion_.flags = rows_->flags(i);
      occasion_.list = rows_->list(i);
      take_row(i, context);
      if (store_.state_bytes() > context.evaluation.state_max) evict(context.evaluation.state_max);
    }
  }

  void take_deadline(const catalog::Firing& firing, Context& context) override {
    const PartitionTable::Turn turn = *table_.next_deadline();
    occasion_ = {.context = &context,
                 .position = firing.position,
                 .deadline = firing.deadline.ns,
                 .flags = firing.inferred ? data::Keys::inferred : std::uint8_t{0},
                 .due = turn.time,
                 .first = turn.first};
    closed_.add(key_class(turn.slot), turn.time);
    close(turn.slot, turn.time - 1);
  }

  void end_batch(const data::Rows& rows, Context& context, catalog::Emitter& out) override {
    if (!late_.empty()) context.effects.late(rows.where(std::exchange(late_, {})));
    results_.emit(context, out);
    traced_results_ = 0;
    table_.end_batch();
  }

  void finish(Context& context, catalog::Emitter& out) override {
    const data::Rows no_rows;
    begin_batch(no_rows, context);
    const std::vector<PartitionTable::Turn> turns = table_.by_last_row();
    for (std::uint32_t i = 0; i < turns.size(); ++i) {
      if (i + 2 * prefetch_rows < turns.size())
        table_.prefetch(turns[i + prefetch_rows].slot, turns[i + 2 * prefetch_rows].slot);
      occasion_ = {.context = &context, .due = turns[i].time, .first = turns[i].first};
      close(turns[i].slot, INT64_MAX);
    }
    end_batch(no_rows, context, out);
  }

  [[nodiscard]] std::optional<catalog::Deadline> next_deadline() override {
    const PartitionTable::Turn* const turn = table_.next_deadline();
    if (turn == nullptr) return std::nullopt;
    return catalog::Deadline{.time = {turn->time}, .first = turn->first};
  }
  [[nodiscard]] EventTime deadline_lower_bound() override { return {table_.deadline_lower_bound()}; }
  [[nodiscard]] EventTime output_time_lower_bound() override { return {table_.earliest_start()}; }
  [[nodiscard]] catalog::StateUsage usage() const override { return table_.usage(); }

  void save(state::SnapshotWriter& to) const override {
    state::put_max(to, stream_time_);
    results_.save(to);
    closed_.save(to);
    table_.save(to);
  }
  Result<void> load(state::SnapshotReader& from) override {
    VARPULIS_CHECK(from.get(stream_time_));
    VARPULIS_CHECK(results_.load(from));
    VARPULIS_CHECK(closed_.load(from));
    return table_.load(from);
  }

 private:
  using Outcome = rowpattern::Search::Outcome;

  [[nodiscard]] std::uint32_t key_class(std::uint32_t id) const { return data::key_class(data::hash(table_.key(id))); }

  /// A checkpoint has no search stack, so the first use of a partition rebuilds it.
  Partition& open(std::uint32_t id) {
    Partition& partition = table_.touch(id);
    if (partition.is_restored) [[unlikely]] {
      search_.begin(partition);
      static_cast<void>(search(partition, INT64_MIN));
      partition.is_restored = false;
    }
    return partition;
  }

  void take_row(std::uint32_t i, const Context& context) {
    const std::uint32_t id = ids_[i];
    Partition& partition = open(id);
    const std::int64_t last = partition.is_empty() ? INT64_MIN : partition.rows.back().time;
    std::int64_t time = rows_->time(i).ns;
    // One event from a fast clock must not make the rest of its partition late.
    if (context.epoch.is_outlier(occasion_.position, {time}))
      time = std::max(last, context.epoch.clock[occasion_.position]);
    if (time < last) return reject(i);
    if (closed_.any_after(time) && time < closed_.until(key_class(id))) {
      occasion_.report(
          catalog::Counter::out_of_order, "out of order",
          fmt::format("MATCH_RECOGNIZE received a row after its time had passed, so matches may be missing or "
                      "wrong. {}",
                      order_hint));
    }
    if (plan_->ignores_idle_rows && partition.is_empty() && (store_.possible(i) & clause_.program.first_variables) == 0)
      return store_.skip(i);
    const bool was_idle = partition.start == partition.size();
    if (time > last) settle_ties(partition);
    Row& row = partition.rows.emplace_back();
    row.time = time;
    store_.add(i, row);
    if (clause_.tie_breakers.empty()) search_.expose_rows(partition);
    run(partition, id, INT64_MIN);
    table_.update(id, was_idle);
  }

  void reject(std::uint32_t i) {
    store_.skip(i);
    if (late_.empty()) {
      late_ = data::Bitmap(rows_->size(), false);
      occasion_.context->effects.warn_once(
          *rows_, i, "late",
          fmt::format("MATCH_RECOGNIZE drops rows that are older than the last row of their partition. {}",
                      order_hint));
    }
    late_.set(i);
  }

  /// No further row up to `time` will arrive.
  void close(std::uint32_t id, std::int64_t time) {
    Partition& partition = open(id);
    if (partition.rows.back().time <= time) settle_ties(partition);
    run(partition, id, time);
    table_.update(id, false);
  }

  void settle_ties(Partition& partition) {
    if (partition.end == partition.size()) return;
    if (partition.end + 1 < partition.size()) store_.sort(std::span(partition.rows).subspan(partition.end));
    search_.expose_rows(partition);
  }

  [[nodiscard]] rowpattern::Horizon horizon_of(const Partition& partition, std::int64_t closed) const {
    const std::int64_t deadline = clause_.within ? later_by(partition.start_time(), *clause_.within) : INT64_MAX;
    return {.deadline = deadline, .is_complete = deadline <= closed || deadline < partition.rows.back().time};
  }

  Outcome search(Partition& partition, std::int64_t closed) {
    const rowpattern::Horizon horizon = horizon_of(partition, closed);
    reader_.enter(partition, horizon);
    return search_.run(partition, horizon, reader_);
  }

  /// Decides one start row after another, until a search has to wait.
  void run(Partition& partition, std::uint32_t id, std::int64_t closed) {
    while (partition.start < partition.end) {
      const Outcome outcome = search(partition, closed);
      if (outcome == Outcome::waiting || (outcome == Outcome::matched && !reader_.select_match())) return;
      const std::uint32_t next = outcome == Outcome::matched ? accept(partition, id) : pass_over(partition, outcome);
      if (tracer_) [[unlikely]]
        trace(partition, outcome, next, closed);
      search_.move_start(partition, next, outcome);
      erase_rows_before(partition, next - std::min(next, plan_->history));
    }
  }

  [[gnu::noinline]] void trace(const Partition& partition, Outcome outcome, std::uint32_t next, std::int64_t closed) {
    using End = catalog::RowAttempt::End;
    const std::span<const std::uint64_t> outputs = results_.roots(std::exchange(traced_results_, results_.size()));
    if (outcome == Outcome::matched) return tracer_->matched(partition, next, outputs);
    const bool has_expired = clause_.within && closed != INT64_MAX;
    tracer_->failed(partition, horizon_of(partition, closed), has_expired ? End::within : End::input_ended, outputs);
  }

  /// Returns the next start row, as pass_over() does.
  std::uint32_t accept(Partition& partition, std::uint32_t id) {
    using rowpattern::Skip;
    results_.add_match(partition, reader_, plan_->bound.description->records_matches ? table_.key(id) : data::Value());
    ++partition.matches;
    const std::uint32_t start = partition.start, end = partition.at.row;
    partition.covered = std::max(partition.covered, end);
    if (start == end || clause_.skip == Skip::to_next_row) return start + 1;
    if (clause_.skip == Skip::past_last_row) return end;
    std::optional<std::uint32_t> target;
    for (std::uint32_t row = start; row < end && (!target || clause_.skip == Skip::to_last); ++row) {
      if ((clause_.skip_target & rowpattern::only(partition.rows[row].variable)) != 0) target = row;
    }
    if (target && *target > start) return *target;
    occasion_.report(
        catalog::Counter::invalid_skip, "invalid skip",
        fmt::format("the target of AFTER MATCH SKIP is {} a match, so the search continues at the next row. "
                    "Hint: skip to a variable that every match has after its first row",
                    target ? "the first row of" : "absent from"));
    return start + 1;
  }

  std::uint32_t pass_over(const Partition& partition, Outcome outcome) {
    if (outcome == Outcome::abandoned) {
      occasion_.report(
          catalog::Counter::search_abandoned, "step limit",
          fmt::format("MATCH_RECOGNIZE abandoned a search at the limit of {} steps, so a match may be missing. "
                      "Hint: make the conditions of repeated variables exclude each other, or add WITHIN",
                      rowpattern::Search::backtracks_max));
    }
    if (clause_.rows == rowpattern::RowsPerMatch::all_with_unmatched && partition.start >= partition.covered)
      results_.add_unmatched(partition.rows[partition.start]);
    return partition.start + 1;
  }

  void erase_rows_before(Partition& partition, std::uint32_t row) {
    partition.index.reset();
    for (; partition.first < row; ++partition.first) store_.erase(partition.rows[partition.first]);
    if (2 * partition.first < partition.size()) return;  // keeps the cost of moving rows linear
    search_.erase_rows(partition, partition.first);
    partition.covered -= std::min(partition.covered, std::exchange(partition.first, 0));
  }

  /// Frees a quarter of the limit, because it has to sort the partitions.
  void evict(std::uint64_t limit) {
    std::uint64_t evicted = 0;
    for (const PartitionTable::Turn& turn : table_.by_last_row()) {
      if (store_.state_bytes() <= limit - limit / 4) break;
      Partition& partition = table_.touch(turn.slot);
      partition.is_restored = false;
      search_.expose_rows(partition);
      search_.move_start(partition, partition.end, Outcome::abandoned);
      erase_rows_before(partition, partition.end);
      table_.update(turn.slot, false);
      ++evicted;
    }
    occasion_.report(
        catalog::Counter::run_evicted, "evicted",
        fmt::format("MATCH_RECOGNIZE reached the memory limit of {} MB and evicts the least recently active "
                    "partitions, whose matches may be missing or wrong. Hint: add WITHIN, or raise "
                    "--max-state-memory",
                    limit / 1'000'000),
        evicted);
  }

  const std::shared_ptr<const Plan> plan_;
  const rowpattern::Clause& clause_;
  const rowpattern::Search search_;
  Occasion occasion_;
  RowStore store_;
  PartitionTable table_;
  MatchReader reader_;
  MatchRows results_;
  std::unique_ptr<AttemptTracer> tracer_;  // null without an observer
  state::ClosedEnds closed_;
  std::int64_t stream_time_ = INT64_MIN;
  // Of the current batch:
  const data::Rows* rows_ = nullptr;
  data::Buffer<std::uint32_t> ids_;
  data::Bitmap late_;  // empty: no row is late
  std::size_t traced_results_ = 0;
};

}  // namespace

std::unique_ptr<catalog::Operator> make_recognizer(std::shared_ptr<const Plan> plan, RootNumbers roots) {
  return std::make_unique<Recognizer>(std::move(plan), roots);
}

}  // namespace varpulis::ops::rowpatterns
