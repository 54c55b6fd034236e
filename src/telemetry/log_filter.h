#pragma once
// Which lines of a log are wanted.
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "telemetry/record.h"

namespace varpulis::telemetry {

class LogFilter {
 public:
  /// From this level on, for every part that logs.
  explicit LogFilter(LogLevel level) : level_(level) {}
  /// `info`, or with levels for targets: `info,http=debug`. `http` also stands for `http.client`; the longest one counts. Errors: a level that is
  /// none.
  [[nodiscard]] static Result<LogFilter> parse(std::string_view text);

  [[nodiscard]] bool wants(LogLevel level, std::string_view target) const;

 private:
  LogLevel level_;
  std::vector<std::pair<std::string, LogLevel>> targets_;  // longest first
};

}  // namespace varpulis::telemetry
