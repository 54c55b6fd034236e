#pragma once
// The cluster link as a transport of transfer/migration.h. The target worker, or the leader, pulls from the owner.
// The owner resumes only when its workload no longer has the move.
#include <deque>

#include "cluster/link.h"
#include "hosting/transfer.h"

namespace varpulis::cluster {

inline constexpr std::size_t call_pieces_bytes_max = std::size_t{1} << 20U;

struct PullCall {
  static constexpr std::string_view name = "pull";
  /// `save` is no step of a move: before a backup, a checkpoint goes to the store.
  enum class Step : std::uint8_t { begin, more, catch_up, hand_over, save };
  struct Answer {
    std::deque<hosting::Piece> pieces = {};
    bool has_more = false;
  };

  std::string program;
  std::uint32_t move = 0;    // Task::leaves_as
  std::string version = {};  // the fingerprint of the text that the standby runs
  std::uint64_t count = 0;   // of the calls before: one that comes twice, or too late, is refused
  Step step = Step::begin;
};
/// The next pieces of a state that enters the cluster and is not replicated.
struct PushCall {
  static constexpr std::string_view name = "push";
  using Answer = hosting::StateImport::Progress;
  std::string program;
  std::uint64_t generation = 0, count = 0;  // `count` as in PullCall
  bool is_restore = false;
  std::vector<hosting::Piece> pieces = {};
  bool keeps_routes = false;  // of a restore
};
struct RenewRowNumbersCall {
  static constexpr std::string_view name = "renew-row-numbers";
  using Answer = Nothing;
  std::string program;
};
auto members(Wire /*wire*/, A<PushCall> auto& of) {
  return std::tie(of.program, of.generation, of.count, of.is_restore, of.pieces, of.keeps_routes);
}
auto members(Wire /*wire*/, A<RenewRowNumbersCall> auto& of) { return std::tie(of.program); }
auto members(Wire /*wire*/, A<PullCall> auto& of) {
  return std::tie(of.program, of.move, of.version, of.count, of.step);
}
auto members(Wire /*wire*/, A<PullCall::Answer> auto& of) { return std::tie(of.pieces, of.has_more); }
auto members(Wire /*wire*/, A<hosting::Piece> auto& of) { return std::tie(of.kind, of.bytes); }

/// The next pieces of an export, as many as one answer takes.
[[nodiscard]] Result<PullCall::Answer> next_pieces(hosting::StateExport& from);
[[nodiscard]] std::optional<hosting::Piece> take_first(std::deque<hosting::Piece>& pieces);

/// The export of another worker.
class Pull final : public hosting::StateExport {
 public:
  using Send = std::function<Result<PullCall::Answer>(const PullCall& call)>;
  Pull(Scheduler& scheduler, PullCall first, Send send)
      : scheduler_(scheduler), call_(std::move(first)), send_(std::move(send)) {}

  Result<std::optional<hosting::Piece>> next() override;
  Result<void> catch_up() override { return fetch(PullCall::Step::catch_up); }
  Result<void> hand_over() override { return fetch(PullCall::Step::hand_over); }
  /// The owner's next workload resumes it.
  Result<void> call_back() override { return {}; }

 private:
  [[nodiscard]] Result<void> fetch(PullCall::Step step);

  Scheduler& scheduler_;
  PullCall call_;
  const Send send_;
  PullCall::Answer answer_{.has_more = true};
};

}  // namespace varpulis::cluster
