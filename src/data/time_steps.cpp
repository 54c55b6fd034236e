#include "data/time_steps.h"

#include "data/buffer.h"

namespace varpulis::data {
namespace {

[[gnu::always_inline]] inline TimeSteps add_time_steps(TimeSteps steps, std::span<const std::int64_t> times) {
  for (std::size_t i = 1; i < times.size(); ++i) {
    steps.back += times[i] < times[i - 1] ? 1U : 0U;
    steps.forward += times[i] > times[i - 1] ? 1U : 0U;
  }
  return steps;
}

#if defined(__x86_64__) && defined(__GNUC__)
// SSE2 cannot compare 64-bit integers.
[[gnu::target("avx2")]] TimeSteps add_time_steps_avx2(TimeSteps steps, std::span<const std::int64_t> times) {
  using Lanes [[gnu::vector_size(32)]] = std::int64_t;
  Lanes back{}, forward{};
  std::size_t i = 0;
  for (; i + 8 < times.size(); i += 8) {
    fetch_ahead(&times[i]);
    for (std::size_t half = 0; half < 8; half += 4) {
      Lanes before, after;
      std::memcpy(&before, &times[i + half], sizeof before);
      std::memcpy(&after, &times[i + half + 1], sizeof after);
      back -= after < before;
      forward -= after > before;
    }
  }
  steps.back += static_cast<std::uint64_t>(back[0] + back[1] + back[2] + back[3]);
  steps.forward += static_cast<std::uint64_t>(forward[0] + forward[1] + forward[2] + forward[3]);
  return add_time_steps(steps, times.subspan(i));
}
#endif

}  // namespace

TimeSteps count_time_steps(std::int64_t previous, std::span<const std::int64_t> times) {
  if (times.empty()) return {};
  const TimeSteps first{.back = times[0] < previous ? 1U : 0U, .forward = times[0] > previous ? 1U : 0U};
#if defined(__x86_64__) && defined(__GNUC__)
  if (__builtin_cpu_supports("avx2") != 0) return add_time_steps_avx2(first, times);
#endif
  return add_time_steps(first, times);
}

}  // namespace varpulis::data
