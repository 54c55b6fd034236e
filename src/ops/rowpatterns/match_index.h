#pragma once
// Keeps the cost of a navigation or an aggregate independent of the length of the match.
#include "ops/rowpatterns/plan.h"

namespace varpulis::ops::rowpatterns {

/// An aggregate that can give rows back, by returning to a snapshot of its accumulator.
class Fold {
 public:
  explicit Fold(const catalog::AggregateDescriptor& aggregate) : accumulator_(aggregate.make({})) {}

  [[nodiscard]] std::uint32_t size() const { return size_; }
  [[nodiscard]] const catalog::Accumulator& accumulator() const { return *accumulator_; }
  void add(const data::Value& value, bool may_rewind);
  /// Afterwards, size() is at most `size`.
  void rewind(std::uint32_t size);
  [[nodiscard]] std::uint64_t resident_bytes() const;

 private:
  struct Snapshot {
    std::uint32_t size = 0;
    std::string bytes;
  };

  std::unique_ptr<catalog::Accumulator> accumulator_;
  std::uint32_t size_ = 0;
  std::vector<Snapshot> snapshots_;
};

/// The rows of each set of variables in one match, as offsets from its start, and the aggregates over them.
class MatchIndex {
 public:
  explicit MatchIndex(const Plan& plan) : plan_(plan), offsets_(plan.sets.size()) {}

  /// The first `unchanged` rows are mapped as in the previous call.
  void update(std::span<const Row> match, std::uint32_t unchanged);
  /// The number of rows of a reading among the first `length`.
  [[nodiscard]] std::uint32_t count(std::uint32_t reading, std::uint32_t length) const;
  [[nodiscard]] std::uint32_t offset(std::uint32_t reading, std::uint32_t i) const {
    return plan_.set_of[reading] == Plan::none ? i : offsets_[plan_.set_of[reading]][i];
  }
  [[nodiscard]] Fold& fold(std::uint32_t reading) {
    return folds_.try_emplace(reading, *plan_.bound.aggregates[reading]).first->second;
  }
  [[nodiscard]] std::uint64_t resident_bytes() const;

 private:
  const Plan& plan_;
  std::uint32_t length_ = 0;
  std::vector<std::vector<std::uint32_t>> offsets_;  // by set
  std::map<std::uint32_t, Fold> folds_;              // by reading
};

}  // namespace varpulis::ops::rowpatterns
