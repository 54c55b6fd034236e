#pragma once
#include <map>
#include <string>

#include "base/mutex.h"
#include "catalog/split_port.h"

namespace varpulis::connect {

/// The splits of a source whose batches a filter delays. A split is behind while it has delayed batches, whatever the
/// source reports, so the merge waits for them even after their round has ended.
class DelayedSplits final : public catalog::SplitPort {
 public:
  explicit DelayedSplits(catalog::SplitPort& port) : port_(port) {}

  void expect_rounds() override;
  bool begin_round() override { return port_.begin_round(); }
  void end_round(bool is_complete) override { port_.end_round(is_complete); }
  void set_state(std::string_view split, catalog::SplitState state) override;
  bool is_paused(std::string_view split) override;
  void select(std::string_view split) override;

  /// Notes a delayed batch with this SourcePlace::part, and returns its split.
  [[nodiscard]] std::string delay(const std::string& part);
  /// These enclose the SourcePort::take() of a delayed batch.
  void begin_delivery(const std::string& split);
  void end_delivery(const std::string& split);

 private:
  struct Split {
    catalog::SplitState state = catalog::SplitState::caught_up;  // as the source has reported it
    std::size_t delayed = 0;
  };
  void forward(const std::string& split) VARPULIS_REQUIRES(mutex_);

  catalog::SplitPort& port_;
  Mutex mutex_;
  std::map<std::string, Split> splits_ VARPULIS_GUARDED_BY(mutex_);
  std::string selected_ VARPULIS_GUARDED_BY(mutex_);
  bool has_rounds_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool is_delivering_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace varpulis::connect
