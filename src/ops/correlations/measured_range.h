#pragma once
#include <map>
#include <set>
#include <unordered_map>

#include "data/compare.h"
#include "ops/correlations/settings.h"
#include "sums/exact_sum.h"

namespace varpulis::ops::correlations {

/// Orders events by time, then by arrival.
struct Stamp {
  std::int64_t time = INT64_MIN;
  std::uint64_t serial = 0;  // from 1
  friend auto operator<=>(const Stamp&, const Stamp&) = default;
};

struct Entry {
  data::Value value;
  std::uint64_t root = 0;
};
using Entries = std::map<Stamp, Entry>;

/// The measure of the entries in (after, last]. Each entry that enters or leaves costs O(log n) at most.
class MeasuredRange {
 public:
  explicit MeasuredRange(const Settings& settings) : settings_(settings) {}
  MeasuredRange(const MeasuredRange&) = delete;
  MeasuredRange& operator=(const MeasuredRange&) = delete;
  ~MeasuredRange() { sum_.release(); }

  /// Returns the number of entries that entered or left.
  std::int64_t move(const Entries& entries, Stamp after, Stamp last);
  /// Call for every entry that is inserted or erased.
  void update(const Entries::value_type& entry, bool is_inserted);

  [[nodiscard]] data::Value metric();
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] Stamp last() const { return last_; }

 private:
  struct Hash {
    std::size_t operator()(const data::Value& value) const { return data::hash(value); }
  };
  struct Equal {
    bool operator()(const data::Value& a, const data::Value& b) const { return data::same_key(a, b); }
  };

  void change(const data::Value& value, bool enters);
  void change_ranks(double number, bool enters);
  [[nodiscard]] data::Value percentile();

  sums::ExactSum sum_;
  const Settings& settings_;
  Stamp after_, last_;
  std::uint64_t size_ = 0;
  std::unordered_map<data::Value, std::uint64_t, Hash, Equal> counts_;
  std::multiset<double> lower_, upper_;  // split at the percentile
};

}  // namespace varpulis::ops::correlations
