#include "input/parallel/part_reader.h"

#include <algorithm>
#include <deque>
#include <queue>

#include "input/parallel/part_cursor.h"
#include "input/parallel_reading.h"
#include "input/rewrite_check.h"
#include "input/schema_check.h"

namespace varpulis::codec {
namespace {

bool has_nested_values(const data::Rows& rows) {
  return std::ranges::any_of(rows.batch->columns, [](const data::ColumnPtr& each) { return !each->values.empty(); });
}

/// Hostile input names new fields all the time, and a join needs memory for every field in every row.
bool has_too_many_fields(const data::Rows& rows) {
  return rows.batch->columns.size() > data::TypeBuilder::fields_kept_max / 2;
}

class PartReader final : public EventReader {
 public:
  explicit PartReader(PartSources inputs) : parallel_(inputs.front()->source().parallel()) {
    for (std::unique_ptr<PartSource>& input : inputs) inputs_.emplace_back(std::move(input));
  }

  Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    if (request_.projection == nullptr) VARPULIS_CHECK(start(builder.projection()));
    release_previous_epoch();
    const Result<void> selected = select(positions_max);
    const bool has_events = !runs_.empty();
    if (has_events) {
      data::Epoch epoch = selected_epoch();
      place_epoch(epoch, builder.next_position(), builder.clock());
      if (parallel_->pool->threads() > 1 && std::ranges::any_of(epoch.types, has_nested_values))
        previous_ = epoch.types;
      builder.take(std::move(epoch));
    }
    builder.set_time_parser(time_parser_.current());
    if (!selected) return selected.error();
    return has_events;
  }

  [[nodiscard]] ReadCounts counts() const override {
    ReadCounts total;
    for (const Merged& input : inputs_) total += input.cursor.counts();
    return total;
  }
  [[nodiscard]] std::vector<Finding> findings() const override {
    std::vector<Finding> all;
    for (const Merged& input : inputs_) add_findings(all, input.cursor.findings());
    return all;
  }
  [[nodiscard]] std::vector<InputPlace> places() const override {
    std::vector<InputPlace> all;
    all.reserve(inputs_.size());
    for (const Merged& input : inputs_) all.push_back(input.cursor.place());
    return all;
  }
  Result<bool> resume(const std::vector<InputPlace>& places, Resumption& resumption) override {
    std::vector<InputPlace> unknown = places;
    RewriteCheck rewrites;
    for (Merged& input : inputs_) {
      VARPULIS_CHECK(input.cursor.parts().resume(unknown, resumption));
      rewrites.add(input.cursor.parts().source());
    }
    VARPULIS_CHECK(rewrites.verify(unknown));
    return true;
  }
  [[nodiscard]] std::optional<double> progress() const override {
    double sum = 0;
    for (const Merged& input : inputs_) {
      const std::optional<double> share = input.cursor.progress();
      if (!share) return std::nullopt;
      sum += *share;
    }
    return sum / static_cast<double>(inputs_.size());
  }

 private:
  struct Merged {
    explicit Merged(std::unique_ptr<PartSource> parts) : cursor(std::move(parts)) {}
    PartCursor cursor;
    std::uint32_t tail = 0;  // in tails_, if its current epoch is there
    bool has_begun = false;
  };
  /// The clock of an input's next event, and its number. An event that is behind its input's clock follows the
  /// previous one at once, as it would by its own time.
  using Head = std::pair<std::int64_t, std::size_t>;

  Result<void> start(const data::Projection& projection) {
    projection_ = projection;
    request_.projection = &projection_;
    SchemaCheck schemas;
    for (Merged& input : inputs_) {
      if (inputs_.size() > 1) VARPULIS_CHECK(schemas.add(input.cursor.parts().source(), projection));
      VARPULIS_CHECK(input.cursor.parts().prepare());
    }
    // The blocks of a single file keep the pool busy by themselves.
    PartSource& first = inputs_.front().cursor.parts();
    prefetches_ = inputs_.size() > 1 || !first.is_in_arrival_order() || first.source().splittable() == nullptr;
    if (prefetches_) {
      for (Merged& input : inputs_) input.cursor.prefetch(request_);
    } else {
      share_pool_among(1);
    }
    for (std::size_t i = 0; i < inputs_.size(); ++i) {
      VARPULIS_CHECK(add_head(i));
      inputs_[i].cursor.add_to(time_parser_);
    }
    return {};
  }

  void share_pool_among(std::size_t inputs) {
    request_.blocks_ahead = blocks_ahead_for(parallel_->pool->threads()) / std::max<std::size_t>(inputs, 1);
    request_.precompute = nullptr;
    // Joined epochs lose the results.
    if (inputs > 1 || !parallel_->precompute) return;
    request_.precompute = [parallel = parallel_.get()](data::Epoch& epoch) {
      if (epoch.positions >= parallel->epoch_events_min) parallel->precompute(epoch);
    };
  }

  Result<void> add_head(std::size_t index) {
    PartCursor& cursor = inputs_[index].cursor;
    VARPULIS_TRY(const bool has_events, cursor.load(request_));
    if (has_events) heads_.emplace(cursor.tail().epoch->clock[cursor.tail().begin], index);
    else if (inputs_[index].has_begun) share_pool_among(--active_);
    return {};
  }

  /// Fills runs_ and tails_.
  Result<void> select(std::size_t positions_max) {
    // After each epoch the driver asks all inputs for their findings.
    constexpr std::size_t events_per_input = 8;
    const std::size_t events_min = std::max(parallel_->epoch_events_min, events_per_input * inputs_.size());
    for (std::size_t events = 0; events < positions_max;) {
      // As late as possible, because loading reports the bad records before the next event.
      if (const std::optional<std::size_t> index = std::exchange(headless_, std::nullopt))
        VARPULIS_CHECK(add_head(*index));
      if (heads_.empty()) break;
      const std::size_t index = headless_.emplace(heads_.top().second);
      heads_.pop();
      PartCursor& cursor = inputs_[index].cursor;
      const EpochRun run{.tail = tail_of(inputs_[index]), .count = run_length(index, positions_max - events)};
      runs_.push_back(run);
      cursor.advance(run.count);
      events += run.count;
      if (cursor.tail().epoch) continue;
      const bool needs_no_join = runs_.size() == 1 && events >= events_min;
      if (needs_no_join || std::ranges::any_of(tails_[run.tail].epoch->types, has_too_many_fields)) break;
    }
    return {};
  }

  std::uint32_t tail_of(Merged& input) {
    if (input.tail < tails_.size() && tails_[input.tail].epoch == input.cursor.tail().epoch) return input.tail;
    if (!std::exchange(input.has_begun, true)) share_pool_among(++active_);
    if (prefetches_) input.cursor.prefetch(request_);
    tails_.push_back(input.cursor.tail());
    return input.tail = static_cast<std::uint32_t>(tails_.size() - 1);
  }

  /// How many events of an input, just taken off the heap, precede those of all others.
  [[nodiscard]] std::uint32_t run_length(std::size_t index, std::size_t most) const {
    const auto& [epoch, begin] = inputs_[index].cursor.tail();
    const std::span clocks(epoch->clock.data() + begin, std::min<std::size_t>(epoch->positions - begin, most));
    const auto is_first = [&](std::int64_t clock) { return heads_.empty() || Head(clock, index) < heads_.top(); };
    const auto end = is_first(clocks.back()) ? clocks.end() : std::ranges::find_if_not(clocks, is_first);
    return static_cast<std::uint32_t>(end - clocks.begin());
  }

  data::Epoch selected_epoch() {
    const bool is_whole = runs_.size() == 1 && runs_[0].count == tails_[0].epoch->positions;
    data::Epoch epoch = is_whole ? std::move(*tails_[0].epoch) : join_epochs(tails_, runs_);
    runs_.clear();
    tails_.clear();
    return epoch;
  }

  /// Freeing nested values one by one can take longer than the program does, so the pool drops the last reference.
  void release_previous_epoch() {
    if (previous_.empty()) return;
    while (!releasing_.empty() && releasing_.front().is_done()) releasing_.pop_front();
    if (releasing_.size() > parallel_->pool->threads()) releasing_.pop_front();
    releasing_.push_back(parallel_->pool->submit([rows = std::exchange(previous_, {})]() mutable { rows.clear(); },
                                                 os::ThreadPool::Priority::urgent));
  }

  std::shared_ptr<const ParallelReading> parallel_;
  data::Projection projection_;
  PartRequest request_;
  std::deque<Merged> inputs_;
  InputTimeParser time_parser_;
  bool prefetches_ = false;
  std::size_t active_ = 0;  // inputs that have begun and not ended
  std::priority_queue<Head, std::vector<Head>, std::greater<>> heads_;
  std::optional<std::size_t> headless_;  // the input of the latest run
  std::vector<EpochTail> tails_;
  std::vector<EpochRun> runs_;
  std::vector<data::Rows> previous_;
  std::deque<os::ThreadPool::Task> releasing_;
};

}  // namespace

std::unique_ptr<EventReader> make_part_reader(PartSources inputs) {
  return std::make_unique<PartReader>(std::move(inputs));
}

}  // namespace varpulis::codec
