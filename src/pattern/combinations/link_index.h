#pragma once
#include <unordered_map>
#include <vector>

#include "pattern/combinations/candidate_log.h"
#include "pattern/events.h"

namespace varpulis::pattern {

/// The candidates of one log by their Events::link. It catches up with the log when it is asked, and has no saved state.
class LinkIndex {
 public:
  /// Finds the candidates that may be in a match with an event of this key, in order. Where a key is missing, it adds one
  /// that cannot, so that the condition reports the cause. False: all of them may be.
  [[nodiscard]] bool find(const CandidateLog& log, std::uint32_t step, const IndexKey& key, Events& events,
                          std::vector<std::size_t>& found);
  [[nodiscard]] std::uint64_t bytes() const {
    return data::array_bytes(previous_) + latest_.size() * 6 * sizeof(std::uint64_t);
  }

 private:
  void catch_up(const CandidateLog& log, std::uint32_t step, Events& events);

  // Candidates are counted from 1, as by CandidateLog::pushed(); 0: none.
  std::uint64_t skipped_ = 0;                                // before those of `previous_`
  std::vector<std::uint64_t> previous_;                      // the one before with the same hash
  std::unordered_map<std::uint64_t, std::uint64_t> latest_;  // by hash
  std::uint64_t latest_missing_ = 0, latest_irregular_ = 0;
};

}  // namespace varpulis::pattern
