#pragma once
// Selects the independent pipelines whose spread a round checks.
#include "cluster/coordinator/view.h"

namespace varpulis::cluster {

/// It sweeps over all of them after a machine, a placement or a pipeline has changed. Otherwise, it returns only those
/// that are still uneven.
class BalanceSchedule {
 public:
  static constexpr std::int64_t interval = 500 * ns_per_ms;
  static constexpr std::size_t pipelines_max = 32;  // per interval

  /// Returns their ids. Until the interval has passed, this costs nothing.
  [[nodiscard]] std::vector<std::string> take_due(const View& view, const tenancy::Contents& contents,
                                                  std::int64_t now);
  void check_again(const std::string& pipeline) { uneven_.push_back(pipeline); }

 private:
  /// The record, the stamp in tenancy::PlacementIndex, and whether it keeps and accepts tasks.
  using MachineState = std::tuple<std::shared_ptr<const tenancy::Machine>, std::uint64_t, bool, bool, bool>;

  void begin_sweep(const View& view, const tenancy::Contents& contents);

  std::int64_t next_at_ = INT64_MIN;
  std::vector<MachineState> machines_;  // when the sweep began
  std::vector<std::string> sweep_, uneven_;
};

}  // namespace varpulis::cluster
