#pragma once
#include <numeric>

#include "ops/patterns/match_results.h"
#include "pattern/chain/chain.h"

namespace varpulis::ops {

/// Presents the matches of a chain one at a time, so that they get the same ids and records as those of the general
/// matcher. An element is a step of the current match. The arguments must outlive this object.
class RecordedChainMatches final : public pattern::MatchElements {
 public:
  RecordedChainMatches(const pattern::ChainMatches& matches, const MatchEvents& events,
                       const catalog::PatternDescription& description)
      : matches_(matches), events_(events), description_(description), steps_(matches.rows.size()) {
    std::iota(steps_.begin(), steps_.end(), 0U);
  }

  void add_to(MatchResults& results) {
    for (match_ = 0; match_ < matches_.events.size(); ++match_) {
      captured_.clear();
      for (std::uint32_t slot = 0; description_.shares_positions && slot < description_.slots.size(); ++slot) {
        captured_.push_back(events_.slot_of_kept(slot, row_of(description_.slots[slot].step)));
      }
      const std::uint32_t event = matches_.events[match_], last = steps_.back();
      results.set_cause(this, {.index = event, .list = event});
      results.match(
          {.first = 0, .last = last, .events = last + 1, .of_step = steps_, .values = {}, .time = time_of(last)});
    }
    results.set_cause(nullptr, {});
  }

  [[nodiscard]] std::int64_t time_of(std::uint32_t element) const override { return origin(element).time; }
  [[nodiscard]] std::uint64_t position_of(std::uint32_t element) const override { return origin(element).position; }
  [[nodiscard]] std::uint64_t root_of(std::uint32_t element) const override { return origin(element).root; }
  [[nodiscard]] std::uint32_t row_of(std::uint32_t element) const override { return matches_.rows[element][match_]; }
  [[nodiscard]] std::uint32_t step_of(std::uint32_t element) const override { return element; }
  void elements_of(const pattern::Match&, std::vector<std::uint32_t>& into) const override { into = steps_; }
  [[nodiscard]] std::span<const data::Value> captured_of(const pattern::Match&) const override { return captured_; }
  [[nodiscard]] const data::Value& partition_of(const pattern::Match&) const override {
    return matches_.partitions[match_];
  }
  [[nodiscard]] const data::Value& key_of(const pattern::Match& match) const override { return partition_of(match); }

 private:
  [[nodiscard]] const pattern::EventOrigin& origin(std::uint32_t step) const {
    return matches_.origins[match_ * steps_.size() + step];
  }

  const pattern::ChainMatches& matches_;
  const MatchEvents& events_;
  const catalog::PatternDescription& description_;
  std::vector<std::uint32_t> steps_;
  std::vector<data::Value> captured_;
  std::size_t match_ = 0;
};

}  // namespace varpulis::ops
