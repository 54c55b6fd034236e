#pragma once
#include "ops/correlations/measured_range.h"

namespace varpulis::ops::correlations {

/// The measure of the `rows` rows in (after, last].
struct Measurement {
  data::Value metric;
  Stamp after, last;
  std::uint64_t rows = 0;
};

/// Events in time order, and the measure of the timespan that ends at any of them.
class EventBuffer {
 public:
  explicit EventBuffer(const Settings& settings) : settings_(settings) {}

  void insert(Stamp stamp, Entry entry);
  void erase_first();
  /// `last` is the stamp of an entry. With Settings::at_end, all entries up to it count.
  [[nodiscard]] Measurement measure(Stamp last);
  /// Appends the entries to measure after `inserted`: itself, and the later ones whose timespan includes it.
  /// False: some were omitted to keep the amortized cost constant.
  [[nodiscard]] bool affected_by(Stamp inserted, std::vector<Stamp>& stamps) const;

  [[nodiscard]] const Entries& entries() const { return entries_; }
  [[nodiscard]] Stamp last() const { return entries_.rbegin()->first; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  [[nodiscard]] Stamp start_of(Stamp last) const;
  [[nodiscard]] std::int64_t steps_in_order(Stamp after, Stamp last) const;
  [[nodiscard]] std::uint64_t bytes_of(const Entry& entry) const;

  const Settings& settings_;
  Entries entries_;
  std::map<std::pair<std::uint64_t, Stamp>, std::uint64_t> roots_by_step_;  // for Measure::sequence
  // One range follows the latest event, and one the late events, so that a lagging sender moves neither far.
  std::unique_ptr<MeasuredRange> head_, late_;
  std::int64_t debt_ = 0;  // steps of `late_` that insertions have not yet paid for
  std::uint64_t bytes_ = 0;
};

}  // namespace varpulis::ops::correlations
