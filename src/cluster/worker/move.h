#pragma once
// A state goes from one worker to another. The directory says that it should, and the target pulls:
//
//   1. the newest checkpoint and the journal, in rounds, until its standby keeps up;
//   2. the rest: the source stops at the end of an epoch, and stands still from then on.
//
// The target syncs it and reports that. The coordinator's write to the directory is the moment of change; the source goes
// on only when the directory has called the move off.
#include "cluster/link.h"
#include "hosting/transfer.h"

namespace varpulis::cluster {

struct PullCall {
  static constexpr std::string_view name = "pull";
  /// `save` is no step of a move: before a backup, a checkpoint goes to the store.
  enum class Step : std::uint8_t { begin, more, catch_up, hand_over, save };
  struct Answer {
    std::vector<hosting::Piece> pieces = {};
    bool has_more = false;
  };

  std::string program;
  std::uint32_t move = 0;    // Task::leaves_as
  std::string version = {};  // the fingerprint of the text that the standby runs
  std::uint64_t count = 0;   // of the calls before: one that comes twice, or too late, is refused
  Step step = Step::begin;
};
auto members(Wire /*wire*/, A<PullCall> auto& of) {
  return std::tie(of.program, of.move, of.version, of.count, of.step);
}
auto members(Wire /*wire*/, A<PullCall::Answer> auto& of) { return std::tie(of.pieces, of.has_more); }
auto members(Wire /*wire*/, A<hosting::Piece> auto& of) { return std::tie(of.kind, of.bytes); }

/// The next pieces of an export, as many as one answer takes.
[[nodiscard]] Result<PullCall::Answer> next_pieces(hosting::StateExport& from);

/// The target's side. Waits until `into` is complete. `is_wanted` false: it ends with an error.
[[nodiscard]] Result<void> pull_state(Link& link, Scheduler& scheduler, const Task& task, hosting::StateImport& into,
                                      const std::function<bool()>& is_wanted);

}  // namespace varpulis::cluster
