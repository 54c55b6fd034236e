#include "runtime/state_peaks.h"

#include <algorithm>

namespace varpulis::runtime {

StatePeaks::StatePeaks(const plan::Plan& plan, std::uint64_t limit_bytes)
    : peaks_(plan.stages.size()), limit_bytes_(limit_bytes) {}

bool StatePeaks::schedule(const data::Epoch& epoch) {
  // A sample visits every stage, so the number of positions between samples grows with the stages.
  const std::uint64_t interval_min = 256 * peaks_.size();
  const std::uint64_t interval_max = std::max<std::uint64_t>(4 * interval_min, 65'536);
  const std::uint64_t interval =
      limit_bytes_ == UINT64_MAX ? std::clamp(positions_ / 16, interval_min, interval_max) : interval_min;
  const std::uint64_t unsampled = positions_ - sampled_positions_;

  const std::int64_t from = positions_ == 0 ? epoch.clock[0] : clock_;
  clock_ = std::max(from, epoch.clock.back());
  const std::uint64_t advance_ns = static_cast<std::uint64_t>(clock_) - static_cast<std::uint64_t>(from);
  // A jump may expire all state added since the last sample. The epoch after it establishes the new pace.
  const bool jumps = !follows_jump_ && unsampled >= interval_min / 4 && advance_ns > std::uint64_t{ns_per_s} &&
                     advance_ns / 4 > elapsed_ns_;
  follows_jump_ = jumps;

  const bool is_due = jumps || unsampled >= interval;
  if (is_due) {
    sampled_positions_ = positions_;
    elapsed_ns_ = 0;
  }
  if (!jumps) elapsed_ns_ += advance_ns;
  positions_ += epoch.positions;
  return is_due;
}

void StatePeaks::record(std::span<const std::uint64_t> sample, EffectSink& sink) {
  std::uint64_t total = 0, largest_bytes = 0;
  std::uint32_t largest = 0;
  for (std::uint32_t rank = 0; rank < peaks_.size(); ++rank) {
    std::uint64_t bytes = 0;
    for (std::size_t i = rank; i < sample.size(); i += peaks_.size()) bytes += sample[i];
    update(rank, bytes);
    total += bytes;
    if (bytes > largest_bytes) largest = rank;
    largest_bytes = std::max(largest_bytes, bytes);
  }
  if (total <= limit_bytes_) return;
  sink.warning(largest, fmt::format("the program's state uses more than {} MB of memory (--max-state-memory), and this "
                                    "stream has the largest share. Hint: bound the state with `.within`, smaller "
                                    "windows or fewer keys, or raise the limit; --stats shows each stream's peak",
                                    limit_bytes_ / 1'000'000));
  limit_bytes_ = UINT64_MAX;
}

std::uint64_t StatePeaks::update(std::uint32_t rank, std::uint64_t bytes) {
  return peaks_[rank] = std::max(peaks_[rank], bytes);
}

}  // namespace varpulis::runtime
