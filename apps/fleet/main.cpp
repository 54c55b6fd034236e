// `./dev sim --fleet`: the figures of a simulated cluster of 1,000 workers, for bench/results/cluster.md. Built with the tests.
#include "sim/fleet/fleet.h"

#include <cstdio>

#include "os/cpu_time.h"

int main() {
  if (!varpulis::os::thread_cpu_time()) {
    fmt::print(stderr, "this system cannot measure the CPU time of a thread. Hint: run the simulation on Linux\n");
    return 1;
  }
  const auto processor_time = [] { return varpulis::os::thread_cpu_time().value_or(0); };
  const auto note = [](std::string_view what, double value, std::string_view unit) {
    fmt::print("{:>12.2f} {:<3} {}\n", value, unit, what);
    static_cast<void>(std::fflush(stdout));
  };
  const std::vector<std::string> failures = varpulis::sim::run_fleet({.processor_time = processor_time, .note = note});
  for (const std::string& failure : failures) fmt::print(stderr, "{}\n", failure);
  return failures.empty() ? 0 : 1;
}
