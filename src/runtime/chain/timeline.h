#pragma once
#include <span>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::runtime {

/// Identifies a moment in its timeline. In a chain, it is the `deadline` key of the rows of a deadline or tick.
using MomentId = std::uint32_t;

/// One flow of rows through a chain: that of an event, a deadline or the tick of a timer.
struct Moment {
  std::uint32_t position = 0;
  std::uint32_t rank = 0;  // of the stage that has the deadline or timer
  catalog::DueTime due = {};
  /// The order key of its outputs: the deadline's own time, but not before a released row was due.
  std::int64_t key = EventTime::max().ns;
  bool is_release = false;
  bool is_tick = false;
};

/// The values of DueTime::sequence. At one time, the order is that of these functions.
namespace due_sequence {
inline constexpr std::uint64_t ranks = std::uint64_t{1} << 24U;
[[nodiscard]] constexpr std::uint64_t of_release(std::uint32_t rank) { return rank; }
[[nodiscard]] constexpr std::uint64_t of_inclusive_deadline(std::uint32_t rank) { return ranks + rank; }
[[nodiscard]] constexpr std::uint64_t of_tick(std::uint32_t rank) { return 2 * ranks + rank; }
[[nodiscard]] constexpr std::uint64_t of_event(std::uint64_t position) { return 3 * ranks + position; }
[[nodiscard]] constexpr std::uint64_t of_exclusive_deadline(std::uint32_t rank) {
  return (std::uint64_t{1} << 63U) + rank;
}
}  // namespace due_sequence

/// The moments of some positions in execution order. Each operator inserts its deadlines, which never reorders the others.
class Timeline {
 public:
  /// Starts again with one event for each position in [begin, end). The caller sets their due times.
  void reset(std::uint32_t begin, std::uint32_t end);

  [[nodiscard]] std::uint32_t first_position() const { return begin_; }
  /// The moments with smaller ids are the events, in order.
  [[nodiscard]] std::uint32_t events() const { return events_; }
  [[nodiscard]] std::size_t size() const { return moments_.size(); }
  [[nodiscard]] Moment& operator[](MomentId id) { return moments_[id]; }
  [[nodiscard]] const Moment& operator[](MomentId id) const { return moments_[id]; }
  [[nodiscard]] std::span<const MomentId> order() const { return order_; }
  /// By id: the index in order().
  [[nodiscard]] std::span<const std::uint32_t> indices() const { return indices_; }

  [[nodiscard]] MomentId moment_of(std::uint32_t position, std::int64_t deadline_key) const {
    return deadline_key == EventTime::max().ns ? position - begin_ : static_cast<MomentId>(deadline_key);
  }
  [[nodiscard]] MomentId moment_of(const data::Rows& rows, std::size_t i) const {
    return moment_of(rows.position(i), rows.deadline(i));
  }
  /// The rows with Moment::key in place of their moments.
  [[nodiscard]] data::Rows with_deadlines(data::Rows rows) const;

  /// Adds a moment before the one at `index`, which must not decrease. It has no index until commit().
  MomentId insert(std::uint32_t index, const Moment& moment) {
    inserted_at_.push_back(index);
    // Member by member: copying a temporary with narrow fields stalls store forwarding.
    Moment& added = moments_.emplace_back();
    added.position = moment.position;
    added.rank = moment.rank;
    added.due.time = moment.due.time;
    added.due.sequence = moment.due.sequence;
    added.key = moment.key;
    added.is_release = moment.is_release;
    added.is_tick = moment.is_tick;
    return static_cast<MomentId>(moments_.size() - 1);
  }
  void commit();

  /// Of a deadline: its own time, without the bound of a watermark, and for a release the arrival of its row. Lookups in
  /// tables need it, and only their components set it.
  void set_origin(MomentId id, catalog::DueTime origin) {
    origins_.resize(moments_.size() - events_, catalog::DueTime::never());
    origins_[id - events_] = origin;
  }
  [[nodiscard]] catalog::DueTime origin(MomentId id) const {
    const bool is_set = id - events_ < origins_.size() && origins_[id - events_] != catalog::DueTime::never();
    return is_set ? origins_[id - events_] : catalog::DueTime{{moments_[id].key}, moments_[id].due.sequence};
  }

 private:
  std::uint32_t begin_ = 0, events_ = 0;
  std::vector<Moment> moments_;            // by id
  std::vector<catalog::DueTime> origins_;  // by id, from events() on
  std::vector<MomentId> order_, merged_;
  std::vector<std::uint32_t> indices_;
  std::vector<std::uint32_t> inserted_at_;  // since the last commit()
};

/// Gives the i-th row the `deadline` key replacement(i, key), in the order of the rows. Does nothing if no row has one.
template <typename Replacement>
void replace_deadline_keys(data::Rows& rows, Replacement replacement) {
  if (rows.empty() || rows.keys->deadline.empty()) return;
  auto keys = std::make_shared<data::Keys>(*rows.keys);
  for (std::size_t i = 0; i < rows.size(); ++i) keys->deadline[rows.row(i)] = replacement(i, rows.deadline(i));
  rows.keys = std::move(keys);
}

}  // namespace varpulis::runtime
