#pragma once
#include <cstdint>
#include <vector>

#include "data/large_memory.h"
#include "data/resident_bytes.h"
#include "ops/rows/saturated_time.h"
#include "ops/rows/time_queue.h"

namespace varpulis::ops {

/// The live rows of a join without their fields: a list in order of arrival for every key and source, and all of them by time. An entry
/// stands for a row; its id is used again after the row has left.
class JoinBuffer {
 public:
  static constexpr std::uint32_t none = 0xffffffff;

  struct Entry {
    std::int64_t time = 0;
    std::uint64_t sequence = 0;  // order of arrival
    std::uint64_t position = 0;  // in the whole input
    std::uint32_t key = 0;
    std::uint32_t source = 0;
    std::uint32_t row = none;    // id of the kept fields; none when they cannot be wanted any more
    std::uint32_t older = none;  // of the same key and source
    std::uint32_t newer = none;
    bool live = false;
    bool matched = false;        // was part of a result
  };

  /// The rows of one key and source.
  struct List {
    std::uint32_t oldest = none;
    std::uint32_t newest = none;
    std::uint32_t size = 0;
  };

  explicit JoinBuffer(std::size_t sources) : sources_(sources) {}

  /// Makes room for keys below `keys`.
  void reserve_keys(std::size_t keys) {
    if (lists_.size() < keys * sources_) lists_.resize(keys * sources_);
  }
  void reserve_rows(std::size_t rows) { entries_.reserve(rows); }
  /// Asks for the memory of a key of which a row comes soon.
  void prefetch(std::uint32_t key) const { __builtin_prefetch(&lists_[key * sources_], 1); }
  [[nodiscard]] const List& list(std::uint32_t key, std::size_t source) const { return lists_[key * sources_ + source]; }
  [[nodiscard]] Entry& entry(std::uint32_t id) { return entries_[id]; }
  [[nodiscard]] const Entry& entry(std::uint32_t id) const { return entries_[id]; }
  [[nodiscard]] std::uint32_t rows_of_key(std::uint32_t key) const {
    std::uint32_t rows = 0;
    for (std::size_t s = 0; s < sources_; ++s) rows += list(key, s).size;
    return rows;
  }
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] std::uint64_t keys() const { return keys_; }
  [[nodiscard]] std::uint64_t bytes() const {
    return entries_.size() * sizeof(Entry) + by_time_.size() * sizeof(TimeQueue::Item) + data::array_bytes(lists_);
  }

  /// Whether this row, and every row that arrived before it, is earlier than `time`.
  [[nodiscard]] bool is_all_before(const Entry& entry, std::int64_t time) const {
    return later_by(entry.time, disorder_) < time;
  }

  /// Adds a row at the new end of its list.
  std::uint32_t add(std::uint32_t key, std::uint32_t source, std::int64_t time, std::uint32_t row, std::uint64_t position);
  /// Takes a row out of its list before its time.
  void remove(std::uint32_t id) { unlink(entries_[id], id); }
  /// Removes all rows that are older than `horizon`; calls leave(entry) for each, in order of time.
  template <typename Leave>
  void expire(std::int64_t horizon, Leave leave) {
    constexpr std::size_t entry_ahead = 16, key_ahead = 8;
    while (!by_time_.empty() && by_time_.front().time < horizon) {
      const std::uint32_t id = by_time_.front().id;
      if (const TimeQueue::Item* const soon = by_time_.behind(entry_ahead)) __builtin_prefetch(&entries_[soon->id], 1);
      if (const TimeQueue::Item* const soon = by_time_.behind(key_ahead)) prefetch(entries_[soon->id].key);
      by_time_.pop();
      if (entries_[id].live) {
        leave(entries_[id]);
        unlink(entries_[id], id);
      }
      free_.push_back(id);
    }
  }
  /// No row has fields but the newest ones of each list. Not for hot paths.
  [[nodiscard]] bool has_latest_only() const;
  /// Forgets all rows.
  void clear() { *this = JoinBuffer(sources_); }
  /// Calls use(id) for all live rows, oldest arrival first. Not for hot paths.
  template <typename Use>
  void for_each(Use use) const {
    for (const std::uint32_t id : in_order_of_arrival()) use(id);
  }

 private:
  void unlink(Entry& entry, std::uint32_t id);
  [[nodiscard]] std::vector<std::uint32_t> in_order_of_arrival() const;

  std::size_t sources_;
  data::LargeVector<Entry> entries_;
  std::vector<std::uint32_t> free_;
  std::vector<List> lists_;                // by key and source
  TimeQueue by_time_;                      // also of entries that left early: their ids are free when their time comes
  std::uint64_t next_sequence_ = 0;
  std::uint64_t size_ = 0;
  std::int64_t greatest_time_ = INT64_MIN;
  std::uint64_t disorder_ = 0;             // the most by which a row was earlier than one before it
  std::uint64_t keys_ = 0;                 // with live rows
};

}  // namespace varpulis::ops
