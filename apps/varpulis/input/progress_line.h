#pragma once
#include <chrono>
#include <functional>

#include "apps/varpulis/cli/session.h"

namespace varpulis::app {

/// `[#####     ] 52 %  1,234,567 events, 2,345,678 a second`; without a share only the numbers.
[[nodiscard]] std::string progress_text(std::uint64_t events, double seconds, std::optional<double> share);

/// That line on standard error while a run takes more than a second, if that is a terminal.
class ProgressLine {
 public:
  explicit ProgressLine(Output& output);
  /// Cheap; draws at most every tenth of a second. `share`: of the input, where it is known.
  void update(std::uint64_t events, std::optional<double> share);
  void update(const std::function<std::string()>& text);
  void clear();

 private:
  using Clock = std::chrono::steady_clock;
  Output& output_;
  Clock::time_point start_ = Clock::now();
  Clock::time_point next_;
  std::string drawn_;  // the text that stands there
  std::size_t drawn_columns_ = 0;
};

}  // namespace varpulis::app
