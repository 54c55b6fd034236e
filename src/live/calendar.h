#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"

namespace varpulis::live {

/// The time of day as the machine says it, without jumps that do not last. Times of arrival never go back, so a single wrong reading would move
/// those of all later events. For one thread at a time.
class Calendar {
 public:
  static constexpr std::int64_t step_max = 5 * ns_per_s;         // a smaller step is followed at once
  static constexpr std::int64_t believed_after = ns_per_minute;  // a larger one once it has lasted so long

  /// `date`: what the machine says, ns since 1970. `elapsed`: at the same moment, by a clock that cannot be set and goes on while the machine sleeps.
  [[nodiscard]] std::int64_t at(std::int64_t date, std::int64_t elapsed);
  /// That were seen, whether they lasted or not. The way back from one that did not is none.
  [[nodiscard]] std::uint64_t jumps() const { return jumps_; }
  /// What has happened since the last call, a sentence each.
  [[nodiscard]] std::vector<std::string> take_news();

 private:
  struct Jump {
    std::int64_t offset = 0, since = 0;
  };
  void tell(std::string text);

  std::optional<std::int64_t> offset_;  // date - elapsed, as it is believed
  std::optional<Jump> doubted_;
  std::uint64_t jumps_ = 0;
  std::vector<std::string> news_;
};

/// "40 d", "90 s": in the largest unit of which it has two.
[[nodiscard]] std::string rough_duration(std::int64_t ns);

}  // namespace varpulis::live
