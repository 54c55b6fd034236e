#pragma once
#include <deque>
#include <map>
#include <memory>
#include <vector>

#include "codec/reader.h"
#include "compare/run.h"

namespace varpulis::verify {

/// A recorded input, decoded once for many runs.
class RecordedEvents {
 public:
  /// One for each position of the live run.
  struct Item {
    const data::Rows* rows = nullptr;  // null: a tick, or an event that no stream reads
    std::uint32_t row = 0;
    bool is_tick = false, is_outlier = false;
    EventTime time;   // without `rows`, the same as `clock`
    EventTime clock;  // the engine clock after it
  };
  enum class Order : std::uint8_t {
    arrival,
    shifted,  // the same, at other positions
    time,
  };

  /// Reads up to `positions_max`.
  [[nodiscard]] static Result<RecordedEvents> read(codec::EventReader& reader, const data::Projection& projection,
                                                   std::size_t positions_max);

  [[nodiscard]] const std::vector<Item>& items() const { return items_; }
  /// The indices of the items with rows, in event-time order.
  [[nodiscard]] const std::vector<std::uint32_t>& by_time() const { return by_time_; }
  [[nodiscard]] bool is_cut() const { return is_cut_; }

  /// The input of a run, followed by `idle_ns` of idle time. This object outlives it.
  [[nodiscard]] compare::Run::Parts parts(std::shared_ptr<const plan::Plan> plan, Order order,
                                          std::int64_t idle_ns) const;

 private:
  class Reader;
  void add(const data::Epoch& epoch);

  std::deque<data::Rows> rows_;
  std::vector<Item> items_;
  std::vector<std::uint32_t> by_time_;
  std::map<std::size_t, data::WatermarkLimits> limits_;  // by the index of the item from which they apply
  std::shared_ptr<const data::TimeParser> time_parser_;
  bool is_cut_ = false;
};

}  // namespace varpulis::verify
