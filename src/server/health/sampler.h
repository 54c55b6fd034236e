#pragma once
// Samples pipelines in the background, so that their history exists before a client asks for their health.
#include <memory>
#include <string>
#include <vector>

#include "server/known_numbers.h"
#include "tenancy/directory.h"

namespace varpulis::server {

class HealthSampler {
 public:
  static constexpr std::size_t pipelines_per_poll = 100;

  /// Both outlive it.
  HealthSampler(const tenancy::Directory& directory, KnownNumbers& numbers)
      : directory_(directory), numbers_(numbers) {}

  /// Once per second, on one thread. Does not block. Returns warnings for the log.
  [[nodiscard]] std::vector<std::string> poll();

 private:
  const tenancy::Directory& directory_;
  KnownNumbers& numbers_;
  std::vector<std::shared_ptr<const tenancy::Program>> remaining_;  // of this round
};

}  // namespace varpulis::server
