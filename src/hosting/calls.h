#pragma once
// The requests that Worker::call() sends to one program. A cluster forwards each of them by its `name` and its
// wire_members(), so both are stable, and new members go last.
#include <tuple>
#include <variant>

#include "engine/state_view.h"
#include "hosting/backfill_status.h"
#include "hosting/runner.h"
#include "letters/letters.h"
#include "letters/replay.h"
#include "live/recent_events.h"
#include "state/saved_state.h"

namespace varpulis::hosting {

// To a running program.

struct SnapshotCall {
  static constexpr std::string_view name = "snapshot";
  using Answer = Snapshot;
  std::string program;
  static auto wire_members(auto& of) { return std::tie(of.program); }
};
/// Lists entries of a snapshot of the state. Further errors: those of engine::needs_state().
struct InspectCall {
  static constexpr std::string_view name = "inspect";
  using Answer = engine::StatePage;
  std::string program;
  engine::StateQuery query = {};
  engine::StateShare share = {};
  static auto wire_members(auto& of) { return std::tie(of.program, of.query, of.share); }
};
/// Replaces the state. Streams that the snapshot lacks start empty.
struct RestoreCall {
  static constexpr std::string_view name = "restore";
  using Answer = std::uint64_t;  // the events that the snapshot has seen
  std::string program, snapshot;
  static auto wire_members(auto& of) { return std::tie(of.program, of.snapshot); }
};
/// Needs Worker::keeps_state(). Further errors: `limit_exceeded` if too many replays wait, and `io` for the file.
struct ReplayLettersCall {
  static constexpr std::string_view name = "replay-letters";
  using Answer = letters::Replayed;
  std::string program;
  Replay replay = {};
  static auto wire_members(auto& of) { return std::tie(of.program, of.replay); }
};
/// Starts to warm up a version from the sources, in place of any other backfill. A reload with the same `source`
/// completes it.
struct StartBackfillCall {
  static constexpr std::string_view name = "start-backfill";
  using Answer = BackfillStatus;
  std::string program, id, source;
  EventTime from;
  std::vector<std::string> streams;  // in addition to the new and reset ones
  static auto wire_members(auto& of) { return std::tie(of.program, of.id, of.source, of.from, of.streams); }
};
/// A backfill that gets no such call for a minute is discarded.
struct BackfillStatusCall {
  static constexpr std::string_view name = "backfill-status";
  using Answer = BackfillStatus;
  std::string program;
  static auto wire_members(auto& of) { return std::tie(of.program); }
};

// To a program of the worker, in any state.

/// Answered between two steps, so a busy program answers late.
struct NumbersCall {
  static constexpr std::string_view name = "numbers";
  using Answer = Numbers;
  std::string program;
  static auto wire_members(auto& of) { return std::tie(of.program); }
};
/// To an independent task. Each call renews or ends the hold on its idle clock.
struct TaskProgressCall {
  static constexpr std::string_view name = "task-progress";
  using Answer = TaskProgress;
  std::string program;
  bool holds_clock = false;
  static auto wire_members(auto& of) { return std::tie(of.program, of.holds_clock); }
};
struct RecentCall {
  static constexpr std::string_view name = "recent";
  using Answer = Recent;
  std::string program;
  static auto wire_members(auto& of) { return std::tie(of.program); }
};
/// Further errors: `unsupported` if the worker records no input.
struct RecentEventsCall {
  static constexpr std::string_view name = "recent-events";
  using Answer = live::RecentEvents;
  std::string program;
  live::Stretch stretch;
  static auto wire_members(auto& of) { return std::tie(of.program, of.stretch); }
};
/// Likewise.
struct RecordedInputCall {
  static constexpr std::string_view name = "recorded-input";
  static constexpr std::size_t bytes_max = std::size_t{8} << 20U;
  using Answer = live::RecordedInput;
  std::string program;
  static auto wire_members(auto& of) { return std::tie(of.program); }
};
/// As StreamSamples::ask(). Further errors: `not_found` if there is no such stream or event type.
struct SampleCall {
  static constexpr std::string_view name = "sample";
  using Answer = Sample;
  std::string program, stream;
  static auto wire_members(auto& of) { return std::tie(of.program, of.stream); }
};
struct ListCheckpointsCall {
  static constexpr std::string_view name = "list-checkpoints";
  using Answer = std::vector<CheckpointFile>;  // the newest first
  std::string program;
  static auto wire_members(auto& of) { return std::tie(of.program); }
};
/// The state that another version would inherit: that of the running version, or else that of the newest checkpoint,
/// which may predate the stored version.
struct StatePartsCall {
  static constexpr std::string_view name = "state-parts";
  using Answer = std::vector<state::BlobName>;  // empty: there is no state
  std::string program;
  static auto wire_members(auto& of) { return std::tie(of.program); }
};

// To any program, even one that was never started. Both see all dead letters that it has found so far.

struct ReadLettersCall {
  static constexpr std::string_view name = "read-letters";
  using Answer = letters::Letters::Page;
  std::string program;
  letters::Filter filter = {};
  std::size_t offset = 0, letters_max = 0;
  static auto wire_members(auto& of) { return std::tie(of.program, of.filter, of.offset, of.letters_max); }
};
struct RemoveLettersCall {
  static constexpr std::string_view name = "remove-letters";
  using Answer = std::uint64_t;  // how many
  std::string program;
  letters::Filter filter = {};
  static auto wire_members(auto& of) { return std::tie(of.program, of.filter); }
};

template <typename... Each>
struct CallList {
  /// One of the calls, with the callback for its answer.
  using Pending = std::variant<std::pair<Each, Runner::Done<typename Each::Answer>>...>;
};
using Calls = CallList<SnapshotCall, RestoreCall, ReplayLettersCall, NumbersCall, RecentCall, RecentEventsCall,
                       SampleCall, ListCheckpointsCall, ReadLettersCall, RemoveLettersCall, RecordedInputCall,
                       TaskProgressCall, StatePartsCall, StartBackfillCall, BackfillStatusCall, InspectCall>;

}  // namespace varpulis::hosting
