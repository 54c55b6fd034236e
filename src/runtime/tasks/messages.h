#pragma once
// What the merging task and a task send each other. An epoch, or the end of input, takes one request, and one `resume`
// for each point at which the tasks need something from each other.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "plan/missing_history.h"
#include "runtime/chain/trace.h"
#include "runtime/effect_buffer.h"
#include "runtime/stage_runner.h"
#include "runtime/tasks/wire.h"

namespace varpulis::runtime {

/// Precedes the type of the rows in RegionInput::raw that are DividedInput::whole.
inline constexpr char undivided_mark = '\x01';

/// Raise it with every change of the messages, of a task's snapshot, or of the routing of rows.
inline constexpr std::uint64_t task_protocol_version = 3;

/// The saved state of one operator in one task.
struct OperatorState {
  std::uint32_t rank = 0, op = 0, version = 0;
  std::string bytes;
};

/// What expressions read besides their rows. Sent when it changes.
struct TaskEnvironment {
  std::vector<data::Value> variables;  // the mutable ones, in order
  data::Value time_parser;             // codec::time_parser_value()
  std::vector<plan::LateStart> late_starts = {};
};

struct StageInput {
  std::vector<catalog::TimeStep> steps;
  std::string time;  // StageTime::save() before the epoch; empty: the steps are enough
};

struct RegionInput {
  std::vector<data::Rows> raw;
  std::vector<Produced> front;      // as plan::TaskRegion::front
  std::vector<StageInput> stages;   // as plan::TaskRegion::stages
  std::vector<data::Rows> foreign;  // resume: what the other tasks have published
};

struct TaskRequest {
  enum class Kind : std::uint8_t { epoch, finish, resume, save, load };

  Kind kind = Kind::epoch;
  std::uint64_t first_position = 0;
  std::uint32_t positions = 0;
  bool reports_late_rows = false, reports_stage_rows = false;
  std::optional<TaskEnvironment> environment = std::nullopt;
  std::vector<catalog::TimeStep> clock = {};  // exact wherever the task can have a row
  std::vector<data::Rows> timeline = {};      // for stepped regions: the events of all tasks, without fields
  std::vector<RegionInput> regions = {};
  std::vector<OperatorState> states = {};                // load
  std::vector<std::uint32_t> outliers = {};              // as in data::Epoch
  std::vector<data::LimitChange> watermark_limits = {};  // likewise
};

/// What the merging task knows of an operator between epochs.
struct OperatorStatus {
  catalog::StateUsage usage;
  std::optional<catalog::Deadline> deadline;
  EventTime lower_bound = EventTime::max();  // Operator::output_time_lower_bound(); only in stepped regions
};

struct StageOutput {
  EffectBuffer effects;
  std::vector<catalog::ShardNotes::Turn> turns;
  StageRunner::Counts counts;  // since the previous output
  std::vector<OperatorStatus> operators;
  Produced produced;  // of an exported stage
  Produced finished;  // likewise: what its operators still held at the end of input
};

struct RegionOutput {
  std::optional<std::uint32_t> waits_at;  // the rank of the stage that needs a `resume`
  data::Rows published;
  std::vector<StageOutput> stages;  // only in the last reply of an epoch
  ChainTrace trace;
};

/// A call of an observer.
struct ObservedRows {
  std::string stream;
  data::Rows rows;
  EventTime watermark;  // of a late row
};

struct TaskReply {
  std::uint64_t first_position = 0;
  std::uint32_t positions = 0;
  std::vector<RegionOutput> regions = {};
  std::vector<ObservedRows> late_rows = {}, stage_rows = {};
  std::vector<OperatorState> states = {};  // save
  std::string load_error = {};

  /// The epoch needs a `resume`.
  [[nodiscard]] bool waits() const {
    return std::ranges::any_of(regions, [](const RegionOutput& region) { return region.waits_at.has_value(); });
  }
};

[[nodiscard]] std::string encode(TaskRequest request);
[[nodiscard]] std::string encode(TaskReply reply);
/// Both check the form of a message, but not that it fits a plan. Match records lack their pattern.
[[nodiscard]] Result<TaskRequest> decode_request(std::string_view bytes, WireNames& known);
[[nodiscard]] Result<TaskReply> decode_reply(std::string_view bytes, WireNames& known);

/// The reply to `save` of the task that has this snapshot.
[[nodiscard]] Result<std::string> save_reply(std::string snapshot);

[[nodiscard]] Error corrupt_task_message(std::string_view fault);

/// The positions and timestamps of rows, without their fields.
[[nodiscard]] data::Rows without_fields(const data::Rows& rows);
/// One row without fields for each step.
[[nodiscard]] data::Rows rows_of_steps(catalog::TimeSteps steps);

}  // namespace varpulis::runtime
