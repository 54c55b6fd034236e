#include "data/time_steps.h"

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
  return add_time_steps(steps, times);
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
