#pragma once
#include <algorithm>

#include "base/clock.h"

namespace varpulis::live::testing {

/// Time passes where the program waits, and where the test says so.
class TestClock final : public Clock {
 public:
  [[nodiscard]] std::int64_t now() override { return now_; }
  [[nodiscard]] std::int64_t date() override { return date_at_start + now_; }
  [[nodiscard]] bool wait_until(std::int64_t moment) override {
    if (moment > stopped_at) return false;
    now_ = std::max(now_, moment);
    return true;
  }
  void pass(std::int64_t ns) { now_ += ns; }
  std::int64_t date_at_start = 0;
  std::int64_t stopped_at = INT64_MAX;  // then the program is asked to stop

 private:
  std::int64_t now_ = 0;
};

}  // namespace varpulis::live::testing
