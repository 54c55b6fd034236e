#pragma once
// The cluster at one moment: what the directory says, and what the workers have last reported.
#include <memory>
#include <string>
#include <vector>

#include "cluster/protocol.h"
#include "tenancy/contents.h"

namespace varpulis::cluster {

struct MachineView {
  /// From the leader to the worker; see WorkerPaths.
  struct Path {
    bool is_interrupted = false;  // no probe has got through for some seconds
    bool is_unreachable = false;  // for the whole timeout, or the worker's port is closed
    bool is_forwarded = false;    // calls get through only by way of another worker
    std::uint64_t version = 0;    // changes when the calls in flight may be stuck on a broken connection
  };

  std::shared_ptr<const tenancy::Machine> record;
  std::shared_ptr<const Report> report = nullptr;  // the last one; null: none has come since it registered
  Endpoint endpoint = {};
  std::int64_t silence = 0;  // ns
  bool is_silent = false;    // for longer than the time-out, or it has said that it ends
  bool is_cut_off = false;   // from the stream, likewise
  bool has_ailing = false;   // its report has a program that is spent, or whose journal waits
  std::size_t programs = 0;  // that are placed on it, or on their way to it
  Path path = {};

  [[nodiscard]] const std::string& id() const { return record->id; }
  [[nodiscard]] bool is_lost() const { return is_silent || path.is_unreachable; }
  [[nodiscard]] bool lacks_disk() const { return report && report->lacks_disk; }
  /// `affinity` is empty, the id of a machine, or a label.
  [[nodiscard]] bool suits(const std::string& affinity) const;
  /// Why it gets no further program; empty: it can. `source`: the machine from which that would move.
  [[nodiscard]] hosting::Cause refusal(bool is_replicated, const MachineView* source = nullptr) const;
};

struct PlacementView {
  std::shared_ptr<const tenancy::Placement> record;
  std::shared_ptr<const tenancy::Program> program = nullptr;  // null: it was removed
  Task::Wish wish = Task::Wish::run;
  // Null: that machine has said nothing of this generation.
  std::shared_ptr<const TaskReport> at_owner = nullptr, at_target = nullptr;
  std::size_t failures = 0;  // of starts and moves in a row
  bool may_try = true;       // false: the last of them was too recent
  std::string trouble = {};  // the cause of that one
  bool has_routes = false;   // set only if it was removed or has no machine

  [[nodiscard]] bool is_in(TaskReport::Phase phase) const { return at_owner && at_owner->phase == phase; }
  /// Includes readers.
  [[nodiscard]] bool is_independent_task() const {
    return program && program->partitioning.is_independent && tenancy::is_task(record->program);
  }
  /// It takes events, as far as its owner has said.
  [[nodiscard]] bool runs() const {
    return is_in(TaskReport::Phase::open) && at_owner->status &&
           at_owner->status->state == hosting::Status::State::running;
  }
};

/// One program, with its machine if it has one.
struct Located {
  PlacementView placement;
  std::optional<MachineView> machine;

  [[nodiscard]] const MachineView* owner() const { return machine ? &*machine : nullptr; }
};

struct View {
  using Counts = std::map<std::string, std::size_t, std::less<>>;  // programs, by machine

  std::vector<MachineView> machines;          // by id
  std::vector<PlacementView> placements;      // the oldest first
  std::map<std::string, Counts> spread = {};  // of the tenants whose new programs are to be spread
  std::map<std::string, Counts> tasks = {};   // of the pipelines that have a task in `placements`
  /// All tasks and readers of the independent pipelines in `tasks` and `uneven`.
  std::map<std::string, std::vector<PlacementView>, std::less<>> independent = {};
  std::vector<std::string> uneven = {};  // the independent pipelines to balance now

  /// Null: there is none.
  [[nodiscard]] const MachineView* machine(std::string_view id) const;
  [[nodiscard]] const PlacementView* placement_of(std::string_view program) const;
};

/// `program` as from Contents::program_of().
[[nodiscard]] Task::Wish wish_for(const tenancy::Program* program, const tenancy::Contents& contents,
                                  std::int64_t date);
/// How a program is, for the interfaces of a server. `owner` may be null.
[[nodiscard]] hosting::Status status_of(const PlacementView& placement, const MachineView* owner);
/// Why it does not run although it should; empty: it does, or need not.
[[nodiscard]] hosting::Cause trouble_of(const PlacementView& placement, const MachineView* owner);

}  // namespace varpulis::cluster
