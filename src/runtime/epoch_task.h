#pragma once
#include <list>
#include <map>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "runtime/constant_index.h"
#include "runtime/effect_buffer.h"
#include "runtime/idle_gaps.h"
#include "runtime/input_rows.h"
#include "runtime/raw_rows.h"
#include "runtime/row_count_before.h"
#include "runtime/shared_time.h"
#include "runtime/stage_observer.h"
#include "runtime/stage_time.h"

namespace varpulis::runtime {

/// What the stages of one shard have made of an epoch so far. Each stage writes its own entries only.
struct ShardWork {
  ShardWork(std::size_t stages, bool is_one_of_several) : produced(stages), effects(stages), notes(is_one_of_several ? stages : 0) {}
  ProducedRows produced;                     // by rank
  std::vector<EffectBuffer> effects;         // by rank
  std::vector<catalog::ShardNotes> notes;    // by rank; of divided components; empty where there is one shard

  /// Forgets all of it, for the next epoch.
  void clear() {
    produced.clear();
    for (EffectBuffer& each : effects) each.clear();
    for (catalog::ShardNotes& each : notes) each = {};
  }
};

/// The input of a stage in one shard, collected before any shard runs the stage.
struct ExchangedInput {
  data::Rows rows;
  data::Rows for_others;
};

/// What all shards of a divided component start from.
struct DividedInput {
  std::vector<std::vector<data::Rows>> raw;                // by shard: its rows of the input
  const plan::Division* division = nullptr;                // not null: some stages read `whole` instead
  std::vector<data::Rows> whole;                           // all rows of the types for which plan::reads_all_rows()
  std::vector<std::vector<catalog::TimeStep>> steps;       // by rank; of its stages that follow time
  std::map<std::uint32_t, StageTime>
      times;  // by rank: before the epoch; of stepped stages and those under `.watermark`
  std::map<std::uint32_t, std::vector<ExchangedInput>> exchanged;  // by rank and shard; of plan::Division::exchanging
};

/// An epoch on its way through the stages.
struct EpochTask {
  /// `from` and `types` outlive the task. Without `with_times`, for graphs in which nothing asks for them, arrivals have no times. `used` is the work of
  /// an earlier task of the same graph, cleared, or empty.
  EpochTask(const data::Epoch& from, RawTypes& types, std::size_t stages, std::size_t shard_count, bool with_times, StageObserver* looks_on,
            std::vector<ShardWork> used = {})
      : epoch(from),
        arrivals(epoch, with_times),
        stage_observer(looks_on),
        raw(types, epoch),
        shards(used.empty() ? works(shard_count, stages) : std::move(used)) {}
  /// The task keeps the epoch itself.
  EpochTask(std::unique_ptr<const data::Epoch> from, RawTypes& types, std::size_t stages, std::size_t shard_count, bool with_times)
      : owned(std::move(from)), epoch(*owned), arrivals(epoch, with_times), stage_observer(nullptr), raw(types, epoch), shards(works(shard_count, stages)) {}
  EpochTask(const EpochTask&) = delete;
  EpochTask& operator=(const EpochTask&) = delete;

  std::unique_ptr<const data::Epoch> owned;
  const data::Epoch& epoch;
  Arrivals arrivals;
  StageObserver* stage_observer;
  bool in_order = false;               // no event is earlier than one before it; checked only where needed
  RawRows raw;                         // of the epoch, and of ticks that fall into it
  std::list<std::vector<SelectedRows>> selected_rows;  // what `selected` points at
  std::vector<const SelectedRows*> selected;  // by rank; null, or the vector empty: the stage looks at all rows of its types
  std::list<SharedTime> shared_times;
  std::vector<const SharedTime*> shared_time;  // by rank; null, or the vector empty: the stage advances its own time
  EffectBuffer together;               // of stages that were run together
  IdleGaps pauses;                    // likewise
  RowCountBefore ranks;                      // of raw rows, where streams take them by type
  std::vector<std::pair<std::uint32_t, std::uint64_t>> ticks_passed_over;  // by rank of the timer's stage
  std::vector<DividedInput> divided;   // by component; empty where rows are not divided
  std::vector<ShardWork> shards;       // components that are not divided run in the first one
  /// The size of the state before the epoch, by shard and then rank. Empty: the epoch is not sampled.
  std::vector<std::uint64_t> state_bytes;

  [[nodiscard]] std::size_t stage_count() const { return shards.front().effects.size(); }
  [[nodiscard]] const SharedTime* shared_time_of(std::uint32_t rank) const {
    return shared_time.empty() ? nullptr : shared_time[rank];
  }
  /// Before the stages run: some have nothing left to do.
  void set_done(std::span<const std::uint32_t> stages) {
    done_.resize(stage_count(), false);
    for (const std::uint32_t rank : stages) done_[rank] = true;
  }
  [[nodiscard]] bool is_done(std::uint32_t rank) const { return !done_.empty() && done_[rank]; }

 private:
  std::vector<bool> done_;  // by rank; empty: none is

  static std::vector<ShardWork> works(std::size_t shard_count, std::size_t stages) {
    std::vector<ShardWork> works;
    works.reserve(shard_count);
    for (std::size_t shard = 0; shard < shard_count; ++shard) works.emplace_back(stages, shard_count > 1);
    return works;
  }
};

}  // namespace varpulis::runtime
