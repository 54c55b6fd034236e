#include "server/health/sampler.h"

#include <fmt/format.h>

namespace varpulis::server {

std::vector<std::string> HealthSampler::poll() {
  std::vector<std::string> warnings;
  if (remaining_.empty()) {
    numbers_.sweep();
    remaining_ = directory_.programs({});
  }
  for (std::size_t i = 0; i < pipelines_per_poll && !remaining_.empty(); ++i) {
    const tenancy::Program& program = *remaining_.back();
    numbers_.record_rates(program);
    numbers_.sample(program.id);
    for (const std::string& warning : numbers_.take_warnings(program.id))
      warnings.push_back(fmt::format("pipeline {}: {}", program.name, warning));
    remaining_.pop_back();
  }
  return warnings;
}

}  // namespace varpulis::server
