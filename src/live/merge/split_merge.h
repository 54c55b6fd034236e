#pragma once
// Orders the events of several splits by time. It reads no clock: the order follows from the sequence of batches and
// wait lists, provided that all releasable events are taken after each of them.
#include <functional>
#include <list>
#include <map>
#include <memory>

#include "live/wait_list.h"

namespace varpulis::live {

/// Releases the earliest head of all splits, unless an awaited split is empty. Equal times are ordered by
/// Batch::broker_time(), and then keep the order of push(). An event costs O(log splits).
class SplitMerge {
 public:
  /// The split name of a sorted batch from an independent task. Its batches overlap in time, so each becomes a split.
  static constexpr std::string_view sorted_split = "\nsorted ";
  [[nodiscard]] static bool is_sorted(const SplitKey& split) { return split.split.starts_with(sorted_split); }

  /// Consecutive events of one split. The caller's subclass holds their contents.
  struct Batch {
    virtual ~Batch() = default;
    [[nodiscard]] std::size_t left() const { return times.size() - next; }
    /// When the next event reached its broker, or else the pipeline.
    [[nodiscard]] virtual std::int64_t broker_time() const { return INT64_MAX; }

    SplitKey split;
    std::vector<std::int64_t> times;
    std::size_t next = 0;      // the first event that was not released
    std::uint64_t serial = 0;  // set by push()
    bool breaks_ties = false;  // false: broker_time() does not affect its order, as in the journals of earlier releases
  };
  /// The events from Batch::next on that precede all others, as long as they have the same broker time.
  struct Run {
    Batch* batch = nullptr;  // null: nothing can be released
    std::size_t count = 0;
    std::size_t group = 0;
    bool is_fast = false;  // one event of a fast clock, which would hold up its split
  };

  /// Compares each head with this many events behind it, to release those of fast clocks at once. An awaited split
  /// then counts as empty until it has them.
  void set_lookahead(std::size_t events);
  void wait_for(WaitList list);
  [[nodiscard]] const WaitList& wait_list() const { return list_; }
  [[nodiscard]] SplitKey split_of(std::string_view connector, std::string_view part) const;

  /// False: a batch of this split would be released at once, so its times need not be read.
  [[nodiscard]] bool must_queue(const SplitKey& split) const;
  /// While it is suspended, nothing is released.
  void suspend(bool is_suspended) { is_suspended_ = is_suspended; }
  /// Lets `change` alter the times of the queued batches, split by split in the order of push().
  void retime(const std::function<void(Batch&)>& change);
  /// The batch has at least one event.
  void push(std::unique_ptr<Batch> batch);
  [[nodiscard]] Run peek(std::size_t count_max) const;
  /// Removes the first events of the last peek(), and destroys the batch after its last one.
  void pop(const Run& run, std::size_t count);

  [[nodiscard]] bool empty() const { return batch_count_ == 0; }
  /// Whether an awaited split is empty. Events that are released meanwhile may be ahead of those to come.
  [[nodiscard]] bool is_waiting() const { return empty_awaited_ > 0; }
  [[nodiscard]] const std::optional<Horizon>& horizon() const { return list_.horizon; }
  /// Whether any queued events wait only for the horizon, which is their normal state.
  [[nodiscard]] bool is_drained() const;
  /// Whether there is a horizon, and idle time may advance to `clock`.
  [[nodiscard]] bool horizon_admits(std::int64_t clock) const;
  /// The time of the split's last queued event.
  [[nodiscard]] std::optional<std::int64_t> last_time(const SplitKey& split) const;
  /// In the order of push().
  [[nodiscard]] std::vector<Batch*> batches() const;

 private:
  /// A head is fast while the other splits are before this time. The serial of its batch makes the key unique.
  using Suspicion = std::pair<double, std::uint64_t>;
  struct Queue {
    std::list<std::unique_ptr<Batch>> batches;
    std::size_t events = 0, group = 0;
    std::optional<Suspicion> suspicion;        // its key in suspects_
    const WaitList::Split* awaited = nullptr;  // in list_
  };
  struct Head {
    std::int64_t time = 0, broker_time = INT64_MAX;
    std::uint64_t serial = 0;
    Queue* queue = nullptr;

    [[nodiscard]] bool operator>(const Head& other) const {
      if (time != other.time) return time > other.time;
      return broker_time != other.broker_time ? broker_time > other.broker_time : serial > other.serial;
    }
  };
  struct Group {
    std::vector<Head> heads;  // a binary min-heap
    int empty_unreachable = 0;
  };
  static constexpr std::size_t unlisted_group = 0, sorted_group = 1, fixed_groups = 2;

  [[nodiscard]] static Head head_of(Queue& queue);
  static void replace_top(std::vector<Head>& heads, Head head);
  [[nodiscard]] std::size_t group_of(const SplitKey& split) const;
  [[nodiscard]] std::int64_t time_limit(std::size_t group) const;
  void add_head(Queue& queue);
  void count_empty(const Queue& queue, int change);
  void set_size(Queue& queue, std::size_t events);
  [[nodiscard]] bool is_held(std::size_t group) const;
  void examine_head(Queue& queue);
  /// The queue whose head has a fast clock, or null. Requires a suspect.
  [[nodiscard]] Queue* fast_queue() const;

  WaitList list_;
  std::map<SplitKey, Queue> queues_;  // awaited or not empty
  std::vector<Group> groups_ = std::vector<Group>(fixed_groups);
  int empty_awaited_ = 0, empty_behind_ = 0;
  bool is_suspended_ = false;
  std::size_t batch_count_ = 0;
  std::uint64_t serials_ = 0;
  std::size_t lookahead_ = 0;
  std::map<Suspicion, Queue*> suspects_;  // their heads are far ahead of the events behind them
  mutable std::vector<double> times_;     // scratch space
};

}  // namespace varpulis::live
