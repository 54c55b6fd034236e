#pragma once
// Samples the values of the fields that a task's sources declare with `partitioned_by`. All tasks keep the smallest
// hashes, so a key that reaches two of them is likely to be in both samples or in neither.
#include <map>
#include <tuple>

#include "data/batch.h"
#include "plan/plan.h"

namespace varpulis::live {

/// Of event types that meet in some stream. Unrelated topics may assign the same value to different tasks.
struct KeySample {
  std::string connector = {};              // of the first declaration
  std::string declarations = {};           // for messages; identifies the sample
  std::vector<std::uint64_t> hashes = {};  // ascending

  static auto wire_members(auto& of) { return std::tie(of.connector, of.declarations, of.hashes); }
};

/// Arguments named `now` are Clock::now().
class KeySampler {
 public:
  static constexpr std::size_t hashes_max = 64;  // of one sample in one period
  static constexpr std::int64_t period = 5 * ns_per_minute;

  KeySampler(const plan::Plan& plan, std::int64_t now);

  /// Skips missing, null and empty keys, which producers spread over all partitions.
  void observe(const data::Epoch& epoch, std::int64_t now);
  /// Of this period and the previous one.
  [[nodiscard]] std::vector<KeySample> samples(std::int64_t now);

 private:
  struct Field {
    std::string name;
    std::size_t sample = 0;
  };

  void renew(std::int64_t now);

  std::map<std::string, Field> fields_;  // by event type
  std::vector<KeySample> current_, previous_;
  std::int64_t period_begin_;
};

}  // namespace varpulis::live
