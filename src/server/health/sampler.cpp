#include "server/health/sampler.h"

namespace varpulis::server {

void HealthSampler::poll() {
  if (remaining_.empty()) {
    numbers_.sweep();
    remaining_ = directory_.programs({});
  }
  for (std::size_t i = 0; i < pipelines_per_poll && !remaining_.empty(); ++i) {
    numbers_.sample(remaining_.back()->id);
    remaining_.pop_back();
  }
}

}  // namespace varpulis::server
