#include "pattern/combinations/link_index.h"

namespace varpulis::pattern {

void LinkIndex::catch_up(const CandidateLog& log, std::uint32_t step, Events& events) {
  const std::uint64_t dropped = log.pushed() - log.size();
  // Starting again is amortized by the candidates that have left.
  if (dropped - skipped_ >= std::min<std::uint64_t>(log.size(), previous_.size())) {
    *this = LinkIndex();
    skipped_ = dropped;
  }
  for (std::uint64_t before = skipped_ + previous_.size(); before < log.pushed(); ++before) {
    const IndexKey key = events.link(step, log[log.first_behind(before)].row);
    std::uint64_t& latest = key.kind == IndexKey::Kind::hashed    ? latest_[key.hash]
                            : key.kind == IndexKey::Kind::missing ? latest_missing_
                                                                  : latest_irregular_;
    previous_.push_back(std::exchange(latest, before + 1));
  }
}

bool LinkIndex::find(const CandidateLog& log, std::uint32_t step, const IndexKey& key, Events& events,
                     std::vector<std::size_t>& found) {
  catch_up(log, step, events);
  const std::uint64_t dropped = log.pushed() - log.size();
  if (key.kind == IndexKey::Kind::irregular || latest_irregular_ > dropped) return false;
  found.clear();
  if (key.kind == IndexKey::Kind::missing) {
    found.push_back(log.end() - 1);
    return true;
  }
  const auto latest = latest_.find(key.hash);
  for (std::uint64_t at = latest == latest_.end() ? 0 : latest->second; at > dropped; at = previous_[at - 1 - skipped_])
    found.push_back(log.first_behind(at - 1));
  if (latest_missing_ > dropped) found.push_back(log.first_behind(latest_missing_ - 1));
  std::ranges::sort(found);
  return true;
}

}  // namespace varpulis::pattern
