#pragma once
#include <span>

#include "data/quantity.h"
#include "ops/trends/trend_plan.h"

namespace varpulis::ops {

/// Whether the sums and extremes of each partition are of numbers, of durations or of texts alone (data/quantity.h). Totals have no room for
/// that, so it goes by the live events of the steps: the first one's kind holds until no event of that kind is live.
class TrendKinds {
 public:
  /// An aggregate over a field.
  struct Measure {
    std::uint32_t output = 0;
    std::uint32_t column = 0;  // of TrendPlan::columns
    std::uint64_t steps = 0;   // as bits
  };
  explicit TrendKinds(const TrendPlan& plan);
  [[nodiscard]] std::span<const Measure> measures() const { return measures_; }

  /// An event of the steps of a measure, at `time`, when stream time is `now`. False: its number or duration is of the other kind.
  [[nodiscard]] bool take(std::uint32_t partition, std::size_t measure, data::Quantity kind, std::int64_t time,
                          std::int64_t now);
  /// By output; valid until the next call.
  [[nodiscard]] std::span<const data::Quantity> of(std::uint32_t partition, std::int64_t now);
  void forget(std::uint32_t partition);

  [[nodiscard]] std::uint64_t bytes() const { return seen_.size() * sizeof(Seen); }
  void save(std::uint32_t partition, state::SnapshotWriter& to) const;
  /// Of a state without kinds, what it has summed counts as numbers.
  [[nodiscard]] Result<void> load(std::uint32_t partition, std::int64_t now, state::SnapshotReader& from);

 private:
  struct Seen {
    data::Quantity kind = data::Quantity::other;  // of what counts: a number or a duration
    bool has_text = false;
    std::int64_t counted_at = 0, text_at = 0;  // the latest of each
  };
  [[nodiscard]] Seen& seen(std::uint32_t partition, std::size_t measure);
  [[nodiscard]] bool is_live(std::int64_t time, std::int64_t now) const;

  std::vector<Measure> measures_;
  std::optional<std::int64_t> within_;  // none: events are live until the partition begins anew
  std::vector<Seen> seen_;              // by partition, by measure
  std::vector<data::Quantity> by_output_;
};

}  // namespace varpulis::ops
