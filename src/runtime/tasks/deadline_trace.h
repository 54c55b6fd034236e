#pragma once
// Where deadlines run one by one, a stream of the merging task depends on the order of the tasks' deadlines and on the
// oldest rows that they hold. Each task records both, and the merging task replays the merged traces.
#include <array>
#include <optional>
#include <vector>

#include "plan/task_split.h"
#include "runtime/graph_state.h"

namespace varpulis::runtime {

inline constexpr std::array produced_parts = {&Produced::rows, &Produced::routed, &Produced::late};

struct TraceEntry {
  std::uint32_t position = 0;
  std::optional<catalog::Deadline> deadline = std::nullopt;  // none: the events up to the position have been processed
  std::uint32_t rank = 0;                                    // of the deadline's stage
  catalog::ShardNotes::Turn turn = {};                       // breaks ties between tasks
  std::vector<std::pair<std::uint32_t, Produced>> produced = {};  // by rank; what the deadline has caused
  std::vector<EventTime> lower_bounds = {};                       // afterwards; as traced_holders()
};

struct OperatorPlace {
  std::uint32_t rank = 0, op = 0;
};

/// The operators of the tasks whose buffered rows delay a deadline of the merging task.
[[nodiscard]] std::vector<OperatorPlace> traced_holders(const plan::Plan& plan, const plan::TaskRegion& region);

class TraceRecorder {
 public:
  /// Both outlive the recorder.
  TraceRecorder(GraphState& state, const plan::TaskRegion& region);

  /// The merging task may need the lower bounds after any row.
  [[nodiscard]] bool needs_each_row() const { return needs_each_row_; }
  /// Otherwise, the time before which neither a row with this timestamp nor the buffered rows delay anything.
  [[nodiscard]] EventTime harmless_until(EventTime row) const;
  [[nodiscard]] EventTime harmless_until();

  void add_firing(TraceEntry entry, std::uint32_t op, const ProducedRows& produced);
  void add_events(std::uint32_t last_position, const ProducedRows& produced);
  [[nodiscard]] std::vector<TraceEntry> take_entries() { return std::exchange(entries_, {}); }
  /// The rows that events have caused in a stage.
  [[nodiscard]] Produced take_rows(std::uint32_t rank);

 private:
  [[nodiscard]] std::vector<EventTime> lower_bounds();

  GraphState& state_;
  const plan::TaskRegion& region_;
  std::vector<OperatorPlace> holders_;
  std::vector<const catalog::OperatorSpec*> delayed_;  // operators of the merging task
  bool needs_each_row_ = false;
  std::vector<TraceEntry> entries_;
  std::map<std::uint32_t, std::vector<Produced>> rows_;
};

/// The merged trace of one epoch.
class TraceReplay {
 public:
  /// `lower_bounds`: where the scheduler reads those of traced_holders().
  TraceReplay(std::vector<TraceEntry> entries, std::vector<EventTime*> lower_bounds)
      : entries_(std::move(entries)), lower_bounds_(std::move(lower_bounds)) {}
  /// The rows that events have caused in a stage.
  void add_rows(std::uint32_t rank, Produced produced) { rows_.push_back({.rank = rank, .all = std::move(produced)}); }

  /// The next deadline, if it is due at this position.
  [[nodiscard]] const TraceEntry* due_at(std::uint32_t position) const;
  /// The position of the next deadline; UINT32_MAX: there is none.
  [[nodiscard]] std::uint32_t next_firing();
  /// Replays due_at().
  void fire(ProducedRows& produced);
  /// Replays the events before the position `end`. False: they have caused no rows.
  bool pass(std::uint32_t end, ProducedRows& produced);

 private:
  struct StageRows {
    std::uint32_t rank = 0;
    Produced all;
    std::array<std::size_t, produced_parts.size()> next = {};
  };

  std::vector<TraceEntry> entries_;
  std::vector<EventTime*> lower_bounds_;
  std::size_t next_ = 0, next_firing_ = 0;
  std::vector<StageRows> rows_;
};

}  // namespace varpulis::runtime
